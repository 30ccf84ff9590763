// The manual's access recipes: each allowed and each forbidden write, through every route that writes content.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import { Syncer } from "@syncline/client";
import { WebSocket } from "ws";
import * as Y from "yjs";
import { objectPath } from "../e2e/support/rest_client.mjs";
import { startHub, within } from "../e2e/support/support.mjs";
import { writeConfig } from "../e2e/support/webhook_receiver.mjs";
import { identity, token, writeKey } from "./guards/hub.mjs";
import { User } from "./guards/user.mjs";
import { YJS_ROWS } from "./guards/yjs_rows.mjs";

const guide = readFileSync(new URL("../../docs/guides/access-recipes.md", import.meta.url), "utf8");
const RULES = Object.fromEntries([...guide.matchAll(/file (\w+)\.json -->\n```json\n([^`]*)/g)].map(([, name, json]) => [name, JSON.parse(json)]));

const NAMES = ["ann", "bob", "mia", "eve"];
const [ANN, BOB, MIA, EVE] = NAMES.map(identity);
const hub = await startHub({ more: ["--auth", writeKey(), "--config", writeConfig({ groups: { acme: [ANN, BOB], "acme-admins": [ANN] }, history: ["**"] })] });
const users = Object.fromEntries(NAMES.map((name) => [name, Object.assign(new User(hub, token(name)), { syncer: new Syncer({ url: hub.url, token: token(name), WebSocket }) })]));
test.after(async () => {
  for (const user of Object.values(users)) user.close();
  await Promise.all(Object.values(users).map((user) => user.syncer.close()));
  await hub.stop();
});

const draft = { author: BOB, state: "draft", sum: 20 };
/** Ann creates each object. A write is [user, path, value]; without a value, it is a removal. */
const RECIPES = {
  chat: {
    data: { messages: [{ id: "m1", author: BOB, text: "hi" }, { id: "m2", author: EVE, text: "ho" }] },
    members: { [MIA]: "moderator", [BOB]: "viewer" },
    allowed: [
      ["bob", ["messages", 2], { id: "m3", author: BOB, text: "again" }],
      ["bob", ["messages", 0, "text"], "hello"],
      ["bob", ["messages", 0]],
      ["mia", ["messages", 0]],
    ],
    denied: [
      ["bob", ["messages", 2], { id: "m3", author: MIA, text: "forged" }],
      ["bob", ["messages", 2], { id: "m3", author: [MIA, BOB], text: "forged" }],
      ["bob", ["messages", 2], { id: "m3", author: { [BOB]: true }, text: "forged" }],
      ["bob", ["messages", 2], { id: "m3", author: identity("*"), text: "forged" }],
      ["bob", ["messages", 0, "author"], MIA],
      ["bob", ["messages", 0, "author"], [MIA, BOB]],
      ["bob", ["messages", 0, "author"]],
      ["bob", ["messages", 1, "text"], "forged"],
      ["bob", ["messages", 1]],
      ["mia", ["messages", 0, "text"], "forged"],
      ["bob", ["moderators"], [BOB]],
    ],
  },
  costs: {
    data: { expenses: { taxi: draft, hotel: { ...draft, state: "sent" }, train: { ...draft, approved: true, receipt: "a" } } },
    allowed: [
      ["bob", ["expenses", "bus"], draft],
      ["bob", ["expenses", "bus"], { ...draft, state: "sent" }],
      ["bob", ["expenses", "taxi", "sum"], 25],
      ["bob", ["expenses", "taxi", "receipt"], { file: "a", size: 1 }],
      ["bob", ["expenses", "taxi", "state"], "sent"],
      ["bob", ["expenses", "taxi"]],
      ["ann", ["expenses", "hotel", "approved"], true],
    ],
    denied: [
      ["bob", ["expenses", "bus"], { ...draft, approved: true }],
      ["bob", ["expenses", "bus"], { ...draft, state: "paid" }],
      ["bob", ["expenses", "bus"], { ...draft, author: [MIA, BOB] }],
      ["bob", ["expenses", "taxi", "author"], MIA],
      ["bob", ["expenses", "taxi", "state"], "paid"],
      ["bob", ["expenses", "taxi", "state"]],
      ["bob", ["expenses", "taxi", "approved"], true],
      ["bob", ["expenses", "hotel", "state"], "draft"],
      ["bob", ["expenses", "hotel"]],
      ["bob", ["expenses", "hotel", "receipt"], "late"],
      ["bob", ["expenses", "hotel", "sum"], 900],
      ["bob", ["expenses", "train", "sum"], 900],
      ["bob", ["expenses", "train", "receipt"]],
      ["eve", ["expenses", "taxi", "author"], EVE],
    ],
  },
  ballot: {
    data: { open: true, votes: { [MIA]: "no" } },
    isPartial: true,
    allowed: [["bob", ["votes", BOB], "yes"]],
    denied: [["bob", ["votes", EVE], "yes"], ["mia", ["votes", MIA], "yes"], ["bob", ["open"], false]],
  },
  board: {
    data: { cards: ["plan"] },
    allowed: [["bob", ["cards", 1], "build"]],
    denied: [["eve", ["cards", 1], "spam"]],
  },
};

const pointerOf = (keys) => keys.map((key) => `/${String(key).replaceAll("/", "~1")}`).join("");
const valueAt = (tree, keys) => keys.reduce((parent, key) => parent[key], tree);

/** Returns a copy of `tree` with the write, as `map` and spreads make it. */
function written(tree, [key, ...rest], value) {
  const next = rest.length > 0 ? written(tree[key], rest, value) : value;
  if (!Array.isArray(tree)) return Object.fromEntries(Object.entries({ ...tree, [key]: next }).filter(([, member]) => member !== undefined));
  if (next === undefined) return tree.filter((_, index) => index !== key);
  return key < tree.length ? tree.map((element, index) => (index === key ? next : element)) : [...tree, next];
}

function mergePatch(tree, [key, ...rest], value) {
  if (Array.isArray(tree)) return written(tree, [key, ...rest], value);
  return { [key]: rest.length > 0 ? mergePatch(tree[key], rest, value) : value ?? null };
}

async function yjsUpdate({ path, keys, value }) {
  const doc = new Y.Doc();
  Y.applyUpdate(doc, await users.ann.http("GET", `${path}/update`));
  const before = Y.encodeStateVector(doc);
  const parent = keys.slice(0, -1).reduce((type, key) => type.get(key), doc.getMap("data"));
  if (value === undefined) parent.delete(keys.at(-1));
  else if (parent instanceof Y.Array) parent.push([value]);
  else parent.set(keys.at(-1), value);
  return Y.encodeStateAsUpdate(doc, before);
}

/** Runs `edit` on a live copy, and throws a late rejection too. */
const live = (edit) => async (write) => {
  const object = await write.user.syncer.subscribe(write.url);
  let rejection;
  object.on("rejected", (refusal) => (rejection = refusal.error ?? refusal));
  await edit(object, write);
  await object.flush();
  if (rejection) throw rejection;
};

const operation = ({ pointer, value }) => ({ op: value === undefined ? "delete" : "set", pointer, value });
const ROUTES = {
  "PUT and DELETE": ({ user, path, pointer, value }) => user.http(value === undefined ? "DELETE" : "PUT", `${path}/data${pointer}`, value),
  "PUT of the tree": async ({ user, path, keys, value }) => user.http("PUT", `${path}/data`, written(await user.http("GET", `${path}/data`), keys, value)),
  "JSON Patch": ({ user, path, pointer, value }) =>
    user.http("PATCH", `${path}/data`, [{ op: value === undefined ? "remove" : "add", path: pointer, value }], { "Content-Type": "application/json-patch+json" }),
  "Merge Patch": ({ user, path, data, keys, value }) => user.http("PATCH", `${path}/data`, mergePatch(data, keys, value), { "Content-Type": "application/merge-patch+json" }),
  "POST edit": (write) => write.user.http("POST", `${write.path}/edit`, { ops: [operation(write)] }),
  edit: (write) => write.user.syncer.edit(write.url, [operation(write)]),
  import: async (write) => write.user.http("POST", `${write.path}/update`, await yjsUpdate(write)),
  "y-websocket": async (write) => YJS_ROWS["Yjs update"].run({ bob: write.user, room: write.room, update: await yjsUpdate(write) }),
  view: live((object, { keys, value }) => {
    const [parent, key] = [valueAt(object.value, keys.slice(0, -1)), keys.at(-1)];
    if (value !== undefined) parent[key] = value;
    else if (typeof key === "number") parent.splice(key, 1);
    else delete parent[key];
  }),
  map: live((object, { keys, value }) => void (object.value[keys[0]] = written(object.toJSON(), keys, value)[keys[0]])),
  update: live((object, { keys, value }) => object.update(`/${keys[0]}`, (old) => written({ [keys[0]]: old }, keys, value)[keys[0]])),
};

/** Replaces the whole record that holds the value. A recipe need not allow that, but it must not open a way around. */
function replaceRecord({ user, url, data, keys, value }) {
  const record = keys.slice(0, 2);
  return user.syncer.edit(url, [{ op: "replace", pointer: pointerOf(record), value: valueAt(written(data, keys, value), record) }]);
}

let objects = 0;
async function create(recipe, creator = users.ann) {
  const room = `${recipe}/${++objects}`;
  const url = `yjs://local/${room}`;
  const { data, members = {} } = RECIPES[recipe];
  await creator.http("POST", "/api/v1/objects", { url, data, access: RULES[recipe] });
  for (const [member, role] of Object.entries(members)) await creator.syncer.setMember(url, member, role);
  return { room, url, path: objectPath(url), data };
}

async function check(recipe, route, [name, keys, value], isAllowed) {
  const object = await create(recipe);
  const appends = typeof keys.at(-1) === "number" && value !== undefined;
  const pointer = pointerOf(appends ? [...keys.slice(0, -1), "-"] : keys);
  const error = await within(route({ ...object, user: users[name], keys, pointer, value }), "answer").then(() => null, (thrown) => thrown);
  const what = `${name} writes ${JSON.stringify(value)} to ${pointer}: ${error?.message ?? "accepted"}`;
  assert.equal(error && error.code, isAllowed ? null : 403, what);
  assert.deepEqual(await users.ann.http("GET", `${object.path}/data`), isAllowed ? written(object.data, keys, value) : object.data, what);
}

test("each recipe of the guide is tested", () => assert.deepEqual(Object.keys(RULES), Object.keys(RECIPES)));

for (const [recipe, { allowed, denied, isPartial }] of Object.entries(RECIPES)) {
  for (const [name, route] of Object.entries(ROUTES)) {
    test(`${recipe} through ${name}`, () => Promise.all([
      // A Yjs provider cannot hold a partial copy.
      ...allowed.map((write) => check(recipe, route, write, !(isPartial && name === "y-websocket"))),
      ...denied.map((write) => check(recipe, route, write, false)),
    ]));
  }
  test(`${recipe} through replacing a record, and a revert`, async () => {
    await Promise.all(denied.filter(([, keys]) => keys.length > 2).map((write) => check(recipe, replaceRecord, write, false)));
    await assert.rejects(users.bob.http("POST", `${(await create(recipe)).path}/revert`, { at: 1 }), { code: 403 });
  });
}

test("the owner deletes each object, and a writer does not", async () => {
  for (const recipe of Object.keys(RECIPES)) {
    const { path } = await create(recipe);
    await assert.rejects(users.bob.http("DELETE", path), { code: 403 });
    await users.ann.http("DELETE", path);
  }
});

test("only the owner of an approval deletes a receipt", async () => {
  const { path, url } = await create("costs");
  const { file } = await users.bob.http("POST", `${path}/files`, Buffer.from("receipt"));
  await assert.rejects(users.bob.http("DELETE", `${path}/files/${file}`), { code: 403 });
  await assert.rejects(users.bob.call("file", { url, op: "delete", file, offset: 0, size: 0, media_type: "", bytes: new Uint8Array() }), { code: 403 });
  await users.ann.http("DELETE", `${path}/files/${file}`);
});

test("only members list a board and use its files, even if another user has created it", async () => {
  const { path, url } = await create("board", users.eve);
  const listed = async (user) => (await user.http("GET", `/api/v1/objects?glob=${url}`)).objects.length;
  assert.deepEqual([await listed(users.bob), await listed(users.mia)], [1, 0]);
  const { file } = await users.bob.http("POST", `${path}/files`, Buffer.from("photo"));
  for (const request of [["GET", `${path}/data`], ["GET", `${path}/files/${file}`], ["POST", `${path}/files`, Buffer.from("spam")], ["PUT", `${path}/access`, "open"]])
    await assert.rejects(users.eve.http(...request), { code: 403 });
});
