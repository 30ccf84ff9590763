// Hidden paths and partial subscriptions on a real hub: the JavaScript client, REST, the command and Yjs clients.
import assert from "node:assert/strict";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { fileStorage } from "@syncline/client/file-storage";
import { WebSocket } from "ws";
import * as Y from "yjs";
import { offlineSyncer } from "../support/js_support.mjs";
import { as, asking, holds, startHub, syncer, syncerDefaults, temporaryDirectory, unique, within } from "../support/support.mjs";

syncerDefaults.strictLists = false;

const id = (name) => `hyperty://example.org/${name}`;
const config = join(temporaryDirectory(), "hub.json");
writeFileSync(config, JSON.stringify({ history: ["**"], access: { rules: [{ effect: "deny", actions: "read", who: id("intern"), path: "/budget" }] } }));
const hub = await startHub({ more: ["--config", config] });
const dealer = syncer(hub, "dealer");
const sessions = [dealer];
test.after(async () => {
  await Promise.all(sessions.map((each) => each.close()));
  await hub.stop();
});

const rules = (...narrow) => ({
  combine: "first-applicable",
  rules: [
    { effect: "allow", actions: ["read", "subscribe", "write", "administer"], who: "owner" },
    ...narrow,
    { effect: "allow", actions: ["read", "subscribe", "write", "history"], who: "*" },
  ],
});
const hide = (path, actions = "read") => ({ effect: "deny", actions, who: "*", path });
const CARDS = rules({ effect: "allow", actions: ["read", "write"], who: "self", path: "/hands/*" }, hide("/hands/*", ["read", "write"]));
const deal = () => dealer.create(unique(), { table: [], hands: { [id("alice")]: ["secret ace"], [id("bob")]: ["two"] } }, { access: CARDS });

async function session(name, storage) {
  sessions.push(offlineSyncer(hub, name, storage));
  // The tests read the rejected edits from their objects.
  sessions.at(-1).on("rejected", () => {});
  await sessions.at(-1).goOnline();
  return sessions.at(-1);
}

async function rest(name, method, url, route, body, headers) {
  const address = `http://127.0.0.1:${hub.port}/api/v1/objects/${encodeURIComponent(url)}${route}${route.includes("?") ? "&" : "?"}identity=${id(name)}`;
  const response = await fetch(address, { method, headers, body: body instanceof Uint8Array ? body : JSON.stringify(body) });
  const text = await response.text();
  return { status: response.status, text, json: () => JSON.parse(text) };
}

/** Resolves once `object` has what the hub had when this was called. */
async function current(client, object) {
  await within(object.flush(), "the flush");
  await client.describe(object.url);
  return object.toJSON();
}

test("a player sees the table and their own hand, plays, and sees all when the rules open", async () => {
  const game = await deal();
  const bob = await session("bob");
  const frames = [];
  bob.socket.on("message", (frame) => frames.push(Buffer.from(frame)));
  const his = await bob.subscribe(game.url);
  const { value } = his;
  game.value.hands[id("alice")].push("secret king");
  await game.flush();
  await dealer.compact(game.url);
  value.table.push(value.hands[id("bob")].pop());
  assert.deepEqual(await current(bob, his), { table: ["two"], hands: { [id("bob")]: [] } });
  assert.ok(!Buffer.concat(frames).includes("secret"));

  const changed = his.once("changed");
  await dealer.setAccess(game.url, "open");
  assert.deepEqual((await within(changed, "the grant")).map(({ type, cause }) => [type, cause]), [["add", "view_changed"]]);
  assert.deepEqual([...value.hands[id("alice")]], ["secret ace", "secret king"]);
});

test("no REST route shows a hidden value", async () => {
  const { url } = await deal();
  const hers = `/data/hands/${encodeURIComponent(id("alice").replaceAll("/", "~1"))}`;
  assert.deepEqual((await rest("bob", "GET", url, "/data")).json(), { table: [], hands: { [id("bob")]: ["two"] } });
  assert.equal((await rest("dealer", "GET", url, hers)).status, 200);
  assert.equal((await rest("bob", "GET", url, hers)).status, 404);
  for (const route of ["/update", "/update?at=1", "/data?at=1", "/history"]) {
    const { status, text } = await rest("bob", "GET", url, route);
    assert.equal(status, 403, route);
    assert.match(text, /partial_read/);
  }
  assert.equal((await rest("bob", "POST", url, "/revert", { at: 1 })).status, 403);
  const check = await rest("bob", "POST", url, "/check", { action: "read", path: `/hands/${id("alice").replaceAll("/", "~1")}` });
  assert.deepEqual([check.json().exists, check.json().decisions[0].allow], [false, false]);
  assert.equal((await rest("bob", "PUT", url, `${hers}/0`, "x", { "if-match": "*" })).status, 412);
});

test("a REST write changes only what its writer can read", async () => {
  const form = await dealer.create(unique(), { form: { name: "a", pay: "secret" } }, { access: rules(hide("/form/pay")) });
  for (const name of ["b", "c"]) assert.equal((await rest("bob", "PUT", form.url, "/data", { form: { name } })).status, 204);
  for (const [route, body] of [["/data/form/pay", "secret"], ["/data/form/pay", "other"], ["/data/form", 1]]) {
    const { status, text } = await rest("bob", "PUT", form.url, route, body);
    assert.deepEqual([status, /hidden/.test(text)], [403, true], text);
  }
  assert.equal((await rest("bob", "DELETE", form.url, "/data/form/pay")).status, 404);
  assert.deepEqual(await dealer.read(form.url), { form: { name: "c", pay: "secret" } });
  assert.equal(Object.keys((await dealer.describe(form.url)).state_vector).length, 2);
});

test("a schema error does not quote a hidden value", async () => {
  const schema = { properties: { form: { enum: [{ name: "a", pay: 7777 }] }, age: { type: "number" } } };
  const form = await dealer.create(unique(), { form: { name: "a", pay: 7777 } }, { access: rules(hide("/form/pay")), schema });
  const hidden = await rest("bob", "PUT", form.url, "/data/form/name", "b");
  assert.deepEqual([hidden.status, hidden.text.includes("7777")], [422, false]);
  assert.match((await rest("bob", "PUT", form.url, "/data/age", "old")).text, /\/age must be a number/);
});

test("the command reads a part, and cannot export", async () => {
  const { url } = await deal();
  const { json, fails } = asking(hub);
  assert.deepEqual((await json(["get", url, ...as("bob")])).hands, { [id("bob")]: ["two"] });
  await fails(["export", url, "-o", join(temporaryDirectory(), "game.yjs"), ...as("bob")], /hide a part/);
});

test("a Yjs client that may not read everything is rejected, also later", async () => {
  const room = await dealer.create("yjs-table", { secret: 1 }, { access: "open" });
  const connect = () => new WebSocket(`${hub.url}/y/yjs-table?identity=${id("bob")}`).on("open", function () {
    this.send(Uint8Array.of(0, 0, 1, 0));
  });
  const early = connect();
  await once(early, "message");
  const closed = once(early, "close");
  await dealer.setAccess(room.url, rules(hide("/secret")));
  assert.equal((await within(closed, "the close"))[0], 4403);
  const late = connect().on("message", (frame) => assert.ok(!frame.includes("secret")));
  const [code, reason] = await within(once(late, "close"), "the rejection");
  assert.equal(code, 4403);
  assert.match(String(reason), /only a part/);
});

test("a hub's own rules hide a path in every object", async () => {
  const { url } = await dealer.create(unique(), { title: "a", budget: 1 }, { access: "open" });
  assert.deepEqual((await (await session("intern")).subscribe(url)).toJSON(), { title: "a" });
});

test("creator and root work for reading", async () => {
  const access = rules({ effect: "allow", actions: "read", who: "creator", path: "/notes/*" }, hide("/notes/*"), { effect: "deny", actions: "read", who: "*", root: "log" });
  const board = await dealer.create(unique(), { notes: { first: "secret" } }, { access });
  board.doc.getText("log").insert(0, "secret");
  await board.flush();
  const bob = await session("bob");
  const his = await bob.subscribe(board.url);
  his.value.notes.mine = { text: "a" };
  assert.deepEqual(await current(bob, his), { notes: { mine: { text: "a" } } });
  assert.deepEqual([[...his.doc.share.keys()], (await bob.describe(board.url)).roots], [["data"], { data: "map" }]);
  await dealer.edit(board.url, [{ op: "replace", pointer: "/notes/mine", value: "secret" }]);
  assert.deepEqual(await current(bob, his), { notes: {} });
});

test("a plain value loses its hidden members, and cannot be replaced without them", async () => {
  const doc = new Y.Doc();
  doc.getMap("data").set("form", { name: "a", pay: "secret" });
  const { url } = await dealer.create(unique(), doc, { access: rules(hide("/form/pay", ["read", "write"])) });
  const bob = await session("bob");
  const his = await bob.subscribe(url);
  for (const write of [(value) => (value.form.name = "b"), (value) => delete value.form]) {
    write(his.value);
    assert.deepEqual(await current(bob, his), { form: { name: "a" } });
  }
  assert.equal(his.rejected.length, 2);
  assert.deepEqual(await dealer.read(url), { form: { name: "a", pay: "secret" } });
});

test("undo does not remove a record that has gained a hidden member", async () => {
  const board = await dealer.create(unique(), { staff: [] }, { access: rules(hide("/staff/*/pay", ["read", "write"])) });
  const bob = await session("bob");
  const his = await bob.subscribe(board.url);
  const history = new Y.UndoManager(his.data);
  his.data.get("staff").push([new Y.Map([["name", "a"]])]);
  await holds(board, () => board.value.staff.length === 1, "the record");
  board.value.staff[0].pay = 1;
  await board.flush();
  history.undo();
  assert.deepEqual(await current(bob, his), { staff: [{ name: "a" }] });
  assert.deepEqual(await dealer.read(board.url), { staff: [{ name: "a", pay: 1 }] });
});

test("a document that the program persists returns with its edits and deletes nothing", async () => {
  for (const isGranted of [false, true]) {
    const game = await deal();
    const first = await session("bob");
    const doc = new Y.Doc();
    Y.applyUpdate(doc, Y.encodeStateAsUpdate((await first.subscribe(game.url)).doc));
    await first.close();
    doc.getMap("data").get("table").push(["offline"]);
    if (isGranted) await dealer.setAccess(game.url, "open");
    assert.equal((await rest("dealer", "POST", game.url, "/update", Y.encodeStateAsUpdate(doc))).status, 409);
    const bob = await session("bob");
    const { hands } = await current(bob, await bob.subscribe(game.url, { doc }));
    assert.equal(id("alice") in hands, isGranted);
    assert.deepEqual(await dealer.read(game.url), { table: ["offline"], hands: { [id("alice")]: ["secret ace"], [id("bob")]: ["two"] } });
  }
});

const world = () => dealer.create(unique(), { rooms: { kitchen: { n: 0 }, cellar: { n: 0 } }, players: [], other: 1 }, { access: "open" });

test("only selects paths, and a later call changes them", async () => {
  const all = await world();
  const bob = await session("bob");
  const his = await bob.subscribe(all.url, { only: ["/rooms/kitchen", "/players"] });
  assert.deepEqual(his.toJSON(), { rooms: { kitchen: { n: 0 } }, players: [] });
  his.value.rooms = { kitchen: { n: 1 } };
  assert.equal(await bob.subscribe(all.url, { only: ["/rooms/cellar"] }), his);
  assert.deepEqual(his.toJSON(), { rooms: { cellar: { n: 0 } } });
  for (const only of ["/rooms", ["rooms"], ["/ro*"], [1], ["/a~b"]]) await assert.rejects(bob.subscribe(all.url, { only }), { code: 400 });
  await bob.subscribe(all.url);
  assert.deepEqual(his.toJSON(), { rooms: { kitchen: { n: 1 }, cellar: { n: 0 } }, players: [], other: 1 });
  assert.deepEqual(his.rejected, []);
});

test("a storage keeps the selection, and edits of a path that it no longer has", async () => {
  const all = await world();
  const file = join(temporaryDirectory(), "client.db");
  const first = await session("bob", fileStorage(file));
  const his = await first.subscribe(all.url, { only: ["/rooms/kitchen"] });
  await first.goOffline();
  his.value.rooms.kitchen.n = 1;
  await first.save();
  await first.close();

  const second = offlineSyncer(hub, "bob", fileStorage(file));
  sessions.push(second);
  const again = await second.subscribe(all.url, { only: ["/rooms/cellar"] });
  assert.deepEqual(again.toJSON(), { rooms: { kitchen: { n: 1 } } });
  await second.goOnline();
  await holds(again, () => "cellar" in again.value.rooms, "the cellar");
  assert.deepEqual([await current(second, again), again.rejected], [{ rooms: { cellar: { n: 0 } } }, []]);
  assert.deepEqual(await dealer.read(all.url, "/rooms"), { kitchen: { n: 1 }, cellar: { n: 0 } });
});

/** Lets Bob `edit` offline and then runs `meanwhile`. Returns the hub's content and Bob's rejected writes. */
async function afterOffline({ initial, access = "open", only, edit, meanwhile }) {
  const { url } = await dealer.create(unique(), initial, { access });
  const bob = await session("bob");
  const his = await bob.subscribe(url, { only });
  await bob.goOffline();
  his.transact(() => edit(his.value));
  await meanwhile?.(url, bob, his);
  await bob.goOnline();
  await current(bob, his);
  const rejected = his.rejected.flatMap(({ writes }) => writes.map(({ type, path }) => `${type} ${path.join("/")}`));
  return { stored: await dealer.read(url), rejected: rejected.sort() };
}

test("a removal and an addition merge offline, unless they are a move", async () => {
  const staff = { initial: { staff: [{ id: 1, pay: 1 }, { id: 2, pay: 2 }], old: [] }, access: rules(hide("/staff/*/pay")) };
  const replaced = await afterOffline({ ...staff, edit: (value) => value.staff.splice(1, 1, { id: 3 }) });
  assert.deepEqual(replaced, { stored: { staff: [{ id: 1, pay: 1 }, { id: 3 }], old: [] }, rejected: [] });
  for (const meanwhile of [undefined, (url) => dealer.setAccess(url, "open")]) {
    const moved = await afterOffline({ ...staff, edit: (value) => value.old.push(value.staff.shift()), meanwhile });
    assert.deepEqual(moved, { stored: staff.initial, rejected: ["splice old", "splice staff"] });
  }
});

test("deletions in a path that leaves the copy are applied or reported", async () => {
  const room = { initial: { a: { old: 1, items: [1] }, b: 0 }, edit: ({ a }) => delete a.old && a.items.shift() };
  const compact = (url) => dealer.compact(url);
  for (const then of [() => {}, compact]) {
    const left = await afterOffline({ ...room, only: ["/a"], meanwhile: (url, bob) => bob.subscribe(url, { only: ["/b"] }).then(() => then(url)) });
    assert.deepEqual(left, { stored: { a: { items: [] }, b: 0 }, rejected: [] });
    const hidden = await afterOffline({ ...room, meanwhile: (url) => dealer.setAccess(url, rules(hide("/a", ["read", "write"]))).then(() => then(url)) });
    assert.deepEqual(hidden, { stored: room.initial, rejected: ["delete a/old", "splice a/items"] });
  }
});

test("an edit from before a grant or a wider selection keeps the members of a plain value", async () => {
  const note = { title: "Draft", body: "ten pages" };
  const initial = { notes: { one: { $type: "value", value: note } }, list: [{ $type: "value", value: note }], n: 0 };
  const widenings = [
    { only: ["/*/*/title", "/n"], widen: (url, bob) => bob.subscribe(url) },
    { access: rules(hide("/*/*/body")), widen: (url) => dealer.setAccess(url, "open") },
  ];
  for (const { widen, ...start } of widenings) {
    for (const isCompacted of [false, true]) {
      for (const place of [({ notes }) => notes.one, ({ list }) => list[0]]) {
        const meanwhile = async (url, bob, his) => {
          his.transact(() => (place(his.value).title = "Last"));
          his.transact(() => (his.value.n = 1));
          await widen(url, bob);
          if (isCompacted) await dealer.compact(url);
        };
        const { stored, rejected } = await afterOffline({ ...start, initial, edit: (value) => (place(value).title = "Final"), meanwhile });
        assert.deepEqual(stored, { notes: { one: note }, list: [note], n: 1 });
        assert.notDeepEqual(rejected, []);
      }
    }
  }
});

test("an edit of a plain value that both views show whole outlasts the change", async () => {
  const initial = { note: { $type: "value", value: { title: "Draft" } }, pay: 1 };
  const result = await afterOffline({ initial, access: rules(hide("/pay")), edit: ({ note }) => (note.title = "Final"), meanwhile: (url) => dealer.setAccess(url, "open") });
  assert.deepEqual(result, { stored: { note: { title: "Final" }, pay: 1 }, rejected: [] });
});

test("a creator can edit the record that a revert has restored", async () => {
  const access = rules({ effect: "allow", actions: ["read", "write"], who: "creator", path: "/tickets/*" }, hide("/tickets/*", ["read", "write"]));
  const { url } = await dealer.create(unique(), { tickets: {} }, { access });
  const bob = await session("bob");
  const his = await bob.subscribe(url);
  his.value.tickets.one = { text: "no sound" };
  await his.flush();
  await dealer.edit(url, [{ op: "delete", pointer: "/tickets/one" }]);
  await holds(his, () => !his.value.tickets.one, "the removal");
  await dealer.revert(url, 2);
  await holds(his, () => his.value.tickets.one, "the revert");
  his.value.tickets.one.text = "solved";
  await his.flush();
  assert.deepEqual(await dealer.read(url), { tickets: { one: { text: "solved" } } });
});
