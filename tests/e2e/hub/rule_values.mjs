// Rules that depend on values, on each route: replacements, `new`, lists of identities and initial content.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { isDeepStrictEqual } from "node:util";
import { replace, SharedSet, Syncer } from "@syncline/client";
import { fileStorage } from "@syncline/client/file-storage";
import { WebSocket } from "ws";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";
import { nodeOf } from "../../../clients/js/dist/view/node.js";
import { as, holds, run, startHub, syncer, syncerDefaults, temporaryDirectory, unique, within } from "../support/support.mjs";

syncerDefaults.strictLists = false;

const id = (name) => `hyperty://example.org/${name}`;
const allow = (actions, path, more) => ({ effect: "allow", actions, who: "*", ...(path && { path }), ...more });
const deny = (...fields) => ({ ...allow(...fields), effect: "deny" });
const ordered = (...own) => ({ version: 2, combine: "first-applicable", rules: own });
const rules = (...own) => ordered(allow(["read", "write", "administer"], null, { who: "owner" }), ...own, allow(["read", "subscribe", "presence"]));
const plain = (value) => ({ $type: "value", value });
const setOf = (names) => Object.fromEntries(names.map((name) => [JSON.stringify(name), name]));

function fileWith(json) {
  const file = join(temporaryDirectory(), "file.json");
  writeFileSync(file, JSON.stringify(json));
  return file;
}

const HUB_RULES = ordered(
  allow("write", null, { who: id("lead") }),
  deny("write", ["/goal", "/tasks/*/done"]),
  deny("write", "/budget", { when: { new: { greater_than: 10 } } }),
  deny("write", "/**", { root: "minutes" }),
  deny("write", null, { who: id("guest") }),
);
const hub = await startHub({ more: ["--config", fileWith({ access: HUB_RULES, history: ["**/versioned-*"] })] });
const [owner, bob] = ["owner", "bob"].map((name) => syncer(hub, name));
test.after(async () => {
  await Promise.all([owner.close(), bob.close()]);
  await hub.stop();
});

async function request(url, route, body, { name = "bob", at = hub } = {}) {
  const address = `http://127.0.0.1:${at.port}/api/v1/objects${url ? `/${encodeURIComponent(url)}/${route}` : ""}`;
  const response = await fetch(`${address}?identity=${encodeURIComponent(id(name))}`, { method: "POST", body: body instanceof Uint8Array ? body : JSON.stringify(body) });
  const text = await response.text();
  assert.ok(response.ok || response.status === 403, text);
  return { ok: response.ok, text };
}

/** Whether Bob's syncer and the hub accept `edit`. */
async function accepts(url, edit) {
  const his = await bob.subscribe(url);
  let isRejected = false;
  his.on("rejected", () => (isRejected = true));
  try {
    edit(his.value, his);
  } catch (error) {
    assert.equal(error.code, 403, error);
    return false;
  }
  await within(his.flush().catch(() => {}), "the flush");
  return !isRejected;
}

/** Each replaces the value at `path` as Bob, or removes it, and returns whether that was accepted. */
const ROUTES = {
  sync: ({ url }, path, value) =>
    accepts(url, (root) => {
      const parent = path.slice(0, -1).reduce((at, key) => at[key], root);
      if (value === undefined) delete parent[path.at(-1)];
      else replace(parent, path.at(-1), value);
    }),
  rest: async ({ url }, path, value) => (await request(url, "edit", { ops: [{ op: value === undefined ? "delete" : "replace", pointer: `/${path.join("/")}`, value }] })).ok,
  async yjs(object, path, value) {
    const doc = new Y.Doc();
    const provider = new WebsocketProvider(`${hub.url}/y`, encodeURIComponent(object.url), doc, { WebSocketPolyfill: WebSocket, disableBc: true, params: { identity: id("bob") } });
    try {
      await within(new Promise((resolve) => provider.once("sync", resolve)), "the provider's sync");
      const [parent, key] = [path.slice(0, -1).reduce((at, step) => at.get(step), doc.getMap("data")), path.at(-1)];
      doc.transact(() => {
        if (parent instanceof Y.Array || value === undefined) parent.delete(key);
        if (parent instanceof Y.Array) parent.insert(key, [value]);
        else if (value !== undefined) parent.set(key, value);
      });
      const wanted = doc.getMap("data").toJSON();
      const outcome = new Promise((resolve) => {
        provider.once("connection-close", (event) => resolve(event?.code === 4403 ? false : event?.code));
        object.on("changed", () => isDeepStrictEqual(object.toJSON(), wanted) && resolve(true));
      });
      return await within(outcome, "the hub's decision");
    } finally {
      provider.destroy();
      doc.destroy();
    }
  },
};

/** `writes` has a path, a value and whether it passes. A rejected write must change nothing. */
async function onEachRoute(initial, access, writes) {
  for (const [route, write] of Object.entries(ROUTES)) {
    for (const [path, value, passes] of writes) {
      const object = await owner.create(unique(), initial, { access });
      const before = await owner.read(object.url);
      const isAccepted = await write(object, path, value);
      const hasChanged = !isDeepStrictEqual(await owner.read(object.url), before);
      assert.deepEqual([isAccepted, hasChanged], [passes, passes], `${route}: ${JSON.stringify([path, value])}`);
    }
  }
}

const PEN = { id: 1, item: "pen", paid: true };
const SHOP = [deny(["add", "change"], "/orders/*/paid"), allow(["add", "remove"], "/orders/*")];

test("a replacement is an edit, or a removal and an addition, but no mixture", async () => {
  const [first, laptop] = [["orders", 0], { id: 1, item: "laptop" }];
  for (const initial of [{ orders: [PEN] }, { orders: [plain(PEN)] }]) {
    await onEachRoute(initial, rules(...SHOP), [[first, { ...laptop, paid: true }, false], [first, laptop, true]]);
    await onEachRoute(initial, rules(...SHOP, allow("change", "/orders/*/item")), [[first, { ...laptop, paid: true }, true]]);
    await onEachRoute(initial, rules(deny("change", "/orders/*/item"), ...SHOP), [[first, laptop, false]]);
    // The hub's rules have version 2, which must not change what the object's rules mean.
    await onEachRoute(initial, { ...rules(...SHOP), version: 1 }, [[first, { ...laptop, paid: true }, true]]);
  }
});

test("the check route agrees about an edit of a plain record, and about new", async () => {
  const access = rules(deny("write", "/sum", { when: { new: 9 } }), allow("write", "/sum"), ...SHOP);
  const { url } = await owner.create(unique(), { sum: 1, orders: [plain(PEN), plain({ id: 2, item: "ink" })] }, { access });
  for (const [path, value, passes] of [["/orders/0/item", "x", false], ["/orders/1/item", "x", true], ["/sum", 9, false], ["/sum", 8, true]]) {
    const { text } = await request(url, "check", { action: "change", path, value });
    const { ok } = await request(url, "edit", { ops: [{ op: "set", pointer: path, value }] });
    assert.deepEqual([JSON.parse(text).decisions[0].allow, ok], [passes, passes], path);
  }
});

const LIMIT = rules(deny("write", "/*/*/sum", { when: { new: { greater_than: 1000 } } }), allow("write"));

test("new reads the scalar that an edit leaves at the rule's path", async () => {
  const sum = ["map", "a", "sum"];
  await onEachRoute({ map: { a: { sum: 5000 } }, list: [plain({ id: 1, sum: 1 })] }, LIMIT, [
    [sum, 1000, true],
    [sum, 1001, false],
    [sum, undefined, true],
    [sum, [1], false],
    [["map", "a", "note"], 2000, true],
    [["map", "a"], { sum: 1001 }, false],
    [["map", "b"], { sum: 1001 }, false],
    [["map", "b"], { sum: 7 }, true],
    [["list", 0], { id: 1, sum: 1001 }, false],
    [["list", 0], { id: 1, sum: 2 }, true],
  ]);
  const { url } = await owner.create(unique(), { map: { a: { sum: 999 } } }, { access: LIMIT });
  for (const passes of [true, false]) assert.equal((await request(url, "edit", { ops: [{ op: "increment", pointer: "/map/a/sum" }] })).ok, passes);
  for (const value of [2n ** 60n, NaN]) assert.equal(await accepts(url, ({ map }) => (map.a.sum = value)), false);
});

test("an edit of a text is denied however new is tested, unless another test decides", async () => {
  const edits = async (...own) => {
    const { url } = await owner.create(unique(), { title: { $type: "text", text: "a" } }, { access: rules(...own) });
    return accepts(url, (value) => (value.title = "a b"));
  };
  for (const when of [{ new: "a b" }, { not: { new: "a b" } }]) {
    assert.equal(await edits(allow("write", "/title", { when })), false);
    assert.equal(await edits(deny("write", "/title", { when }), allow("write")), false);
    assert.equal(await edits(deny("write", "/title", { when: { ...when, domain: "other.example" } }), allow("write")), true);
  }
});

test("records of a map do not change places without their hidden members", async () => {
  const access = rules(deny(["read", "write"], "/shifts/*/salary"), allow("write"));
  const seen = { a: { name: "Ann", tags: ["x"] }, b: { name: "Bea", tags: ["y", "z"], room: { floor: 1 } }, c: { name: "Cy" } };
  const initial = { shifts: { a: { ...seen.a, name: { $type: "text", text: "Ann" }, salary: 1 }, b: { ...seen.b, salary: 9 }, c: seen.c, d: plain({ name: "Di" }) } };
  const swap = (x, y) => ({ shifts }) => ([shifts[x], shifts[y]] = [shifts[y], shifts[x]]);
  const exchanged = ({ a, b, ...rest }) => ({ a: b, b: a, ...rest });
  const edits = [
    [(url) => accepts(url, (value, his) => his.transact(() => swap("a", "b")(value))), false],
    [(url) => accepts(url, swap("a", "b")), false],
    [(url) => accepts(url, swap("c", "b")), false],
    [(url) => accepts(url, (value) => (swap("a", "b")(value), (value.shifts.a.name = "Beatrix"))), false],
    [(url) => accepts(url, swap("b", "d")), false],
    [(url) => accepts(url, swap("c", "d")), false], // A client cannot know that neither has a salary.
    [(url) => accepts(url, ({ shifts: s }) => ([s.a, s.b, s.c] = [s.b, s.c, s.a])), false],
    [(url) => accepts(url, ({ shifts: s }) => ([s.a, s.b, s.c] = [s.c, s.a, s.b])), false],
    [(url) => accepts(url, ({ shifts }) => Object.assign(shifts, exchanged(nodeOf(shifts).snapshot()))), false],
    [(url) => accepts(url, (value) => (value.shifts = exchanged(value.shifts))), false],
    [(url) => accepts(url, ({ shifts }) => (shifts.a = shifts.b)), true],
    [(url) => accepts(url, ({ shifts }) => ((shifts.c = shifts.a), (shifts.a.name = "Al"), (shifts.a = shifts.c))), true],
    [(url) => accepts(url, ({ shifts }) => (shifts.a = { ...seen.c })), true],
    [(url) => accepts(url, ({ shifts: { a, b } }, his) => his.transact(() => ([a.name, b.name] = [b.name, a.name]))), true],
  ];
  for (const [edit, passes] of edits) {
    const { url } = await owner.create(unique(), initial, { access });
    const before = await owner.read(url);
    assert.equal(await edit(url), passes, String(edit));
    await bob.flush();
    assert.equal(isDeepStrictEqual(await owner.read(url), before), !passes, String(edit));
  }
});

test("a rejected swap restores a live text", async () => {
  const delta = [{ insert: "A", attributes: { bold: true } }];
  const hers = await owner.create(unique(), { a: { note: { $type: "text", delta }, pay: 1 }, b: { n: 1 } }, { access: rules(deny("read", "/*/pay"), allow("write")) });
  const his = await bob.subscribe(hers.url);
  const { value } = his;
  assert.throws(() => ([value.a, value.b] = [value.b, value.a]), { code: 403, reason: "hidden" });
  await his.flush();
  assert.deepEqual(await owner.read(hers.url), { a: { note: "A", pay: 1 }, b: { n: 1 } });
  assert.deepEqual(his.data.get("a").get("note").toDelta(), delta);
});

test("writes of single members are no swap", async () => {
  const access = rules(deny(["read", "write"], "/*/hand"), allow("write"));
  const edits = [
    (url) => accepts(url, ({ a, b }, his) => his.transact(() => ([a.turn, b.turn] = [false, true]))),
    (url) => bob.edit(url, [{ op: "set", pointer: "/a/turn", value: false }, { op: "set", pointer: "/b/turn", value: true }]),
    (url) => request(url, "edit", { ops: [{ op: "merge", pointer: "", value: { a: { turn: false }, b: { turn: true } } }] }),
  ];
  for (const edit of edits) {
    const { url } = await owner.create(unique(), { a: { turn: true, hand: 1 }, b: { turn: false, hand: 2 } }, { access });
    await edit(url);
    assert.deepEqual(await owner.read(url), { a: { turn: false, hand: 1 }, b: { turn: true, hand: 2 } }, String(edit));
  }
});

test("changed copies of records are no swap", async () => {
  const access = rules(deny(["read", "write"], "/players/*/hand"), allow("write"));
  const passed = { a: { turn: false }, b: { turn: true } };
  const pass = ({ players }) => ([players.a, players.b] = [{ ...players.a, turn: false }, { ...players.b, turn: true }]);
  const edits = [
    (url) => accepts(url, pass),
    (url) => accepts(url, (value, his) => his.transact(() => pass(value))),
    (url) => accepts(url, (value) => (value.players = passed)),
    (url) => request(url, "edit", { ops: [{ op: "set", pointer: "/players", value: passed }] }),
    (url) => bob.edit(url, Object.entries(passed).map(([key, value]) => ({ op: "set", pointer: `/players/${key}`, value }))),
  ];
  for (const edit of edits) {
    const { url } = await owner.create(unique(), { players: { a: { turn: true, hand: 1 }, b: { turn: false, hand: 2 } } }, { access });
    await edit(url);
    assert.deepEqual(await owner.read(url, "/players"), { a: { turn: false, hand: 1 }, b: { turn: true, hand: 2 } }, String(edit));
  }
});

test("whole records of a partial copy swap, and merge with a concurrent edit", async () => {
  const [initial, access] = [{ seats: { a: { n: 1 }, b: { n: 2 } }, secret: 1 }, rules(deny("read", "/secret"), allow("write"))];
  const swap = ({ value: { seats } }) => ([seats.a, seats.b] = [seats.b, seats.a]);
  for (const only of [null, ["/seats"]]) {
    const hers = await owner.create(unique(), initial, { access });
    const his = await bob.subscribe(hers.url, { only });
    swap(his);
    hers.value.seats.a.note = "x";
    await Promise.all([his.flush(), hers.flush()]);
    assert.deepEqual(await owner.read(hers.url, "/seats"), { a: { n: 2, note: "x" }, b: { n: 1 } });
  }
  const narrow = await bob.subscribe((await owner.create(unique(), initial, { access })).url, { only: ["/seats/*/n"] });
  assert.throws(() => swap(narrow), { code: 403, reason: "hidden", message: /write the members/ });
});

/** A WebSocket that never opens. */
class Unreachable extends EventTarget {
  close() {}
}

test("a hub-wide rule stops the swaps that it reaches into, also offline after a restart", async () => {
  const hiding = await startHub({ more: ["--config", fileWith({ access: ordered(deny("read", "/staff/*/pay", { who: id("bob") })) })] });
  const author = syncer(hiding, "owner");
  const swap = (map) => ([map.a, map.b] = [map.b, map.a]);
  const initial = { staff: { a: { n: 1, pay: 1 }, b: { n: 2, pay: 2 } }, seats: { a: { n: 1 }, b: { n: 2 } }, secret: 1 };
  for (const [access, only] of [["open", null], ["open", ["/staff", "/seats"]], [rules(deny("read", "/secret"), allow("write")), null]]) {
    const { url } = await author.create(unique(), initial, { access });
    const file = join(temporaryDirectory(), "bob.data");
    for (const [socket, n] of [[WebSocket, 2], [Unreachable, 1]]) {
      const reader = new Syncer({ url: hiding.url, identity: id("bob"), storage: fileStorage(file), WebSocket: socket });
      const { value } = await reader.subscribe(url, { only });
      assert.throws(() => swap(value.staff), { code: 403, reason: "hidden" });
      swap(value.seats);
      assert.equal(value.seats.a.n, n);
      await reader.close();
    }
  }
  await author.close();
  await hiding.stop();
});

test("a sibling's view edits the visible members of a record", async () => {
  const { url } = await owner.create(unique(), { a: { n: 1, pay: 1 }, b: { n: 2, pay: 2 } }, { access: rules(deny("read", "/*/pay"), allow("write")) });
  const his = await bob.subscribe(url);
  const { value } = his;
  const { b } = value;
  delete value.b;
  value.a = b;
  await his.flush();
  assert.deepEqual(await owner.read(url), { a: { n: 2, pay: 1 } });
});

const BANS = rules(deny("write", null, { who: "at:/banned" }), allow("write"));

test("at: takes each spelling of an identity, in a string, a list or a set", async () => {
  const spellings = [id("bob@mail|1"), "HYPERTY://Example.org/bob%40mail%7c1"];
  const lists = [...spellings, id("*@mail|1"), "*"].flatMap((entry) => [[entry], plain([entry]), setOf([entry])]);
  for (const [values, passes] of [[[...spellings, ...lists], false], [[id("*"), [id("bob")], [""], {}], true]]) {
    for (const banned of values) {
      const { url } = await owner.create(unique(), { banned }, { access: BANS });
      const { ok } = await request(url, "edit", { ops: [{ op: "set", pointer: "/n", value: 1 }] }, { name: "bob@mail|1" });
      assert.equal(ok, passes, JSON.stringify(banned));
    }
  }
  await onEachRoute({ banned: setOf([id("%62ob")]) }, BANS, [[["n"], 1, false]]);
});

test("each change of a long list or set counts at once", async () => {
  const others = Array.from({ length: 40 }, (_, i) => id(`user${i}`));
  const changes = [
    [others, (list) => list.push(id("bob")), (list) => list.pop()],
    [others, (list) => (list[3] = id("bob")), (list) => (list[3] = id("cy"))],
    [[{ $type: "text", text: id("cy") }, ...others], (list) => (list[0] = id("bob")), (list) => (list[0] = id("cy"))],
    [setOf(others), (set) => new SharedSet(set).add(id("bob")), (set) => new SharedSet(set).delete(id("bob"))],
  ];
  for (const [banned, ban, pardon] of changes) {
    const object = await owner.create(unique(), { banned }, { access: BANS });
    for (const [n, change] of [() => {}, ban, pardon, ban, pardon].entries()) {
      change(object.value.banned);
      await object.flush();
      assert.equal(await ROUTES.rest(object, ["n"], n), change !== ban, `${change}, step ${n}`);
    }
  }
});

test("so do a REST edit and a revert, also around a rollback and a compaction", async () => {
  const names = [id("bob"), ...Array.from({ length: 40 }, (_, i) => id(`user${i}`))];
  for (const [banned, key] of [[names, "0"], [setOf(names), JSON.stringify(id("bob")).replaceAll("/", "~1")]]) {
    const object = await owner.create(unique("versioned"), { banned }, { access: BANS });
    const { url } = object;
    const pardon = { op: "delete", pointer: `/banned/${key}` };
    const steps = [
      [() => {}, false],
      [() => assert.rejects(owner.edit(url, [pardon, { op: "test", pointer: "/banned", value: 0 }]), { code: 409 }), false],
      [() => request(url, "edit", { ops: [pardon] }, { name: "owner" }), true],
      [() => owner.revert(url, 1), false],
      [() => owner.compact(url), false],
      [() => owner.edit(url, [pardon]), true],
    ];
    for (const [n, [step, passes]] of steps.entries()) {
      await step();
      assert.equal(await ROUTES.rest(object, ["n"], n), passes, String(step));
    }
  }
});

test("self matches one's own entry of a set", async () => {
  const access = rules(allow(["read", "write"], "/likes/*", { who: "self" }), deny("read", "/likes/*"));
  const object = await owner.create(unique(), { likes: setOf([id("ann")]) }, { access });
  const key = JSON.stringify(id("bob"));
  assert.equal(await accepts(object.url, ({ likes }) => new SharedSet(likes).add(id("cy"))), false);
  assert.equal(await accepts(object.url, ({ likes }) => (likes[key] = id("cy"))), false);
  assert.equal(await accepts(object.url, ({ likes }) => new SharedSet(likes).add(id("bob"))), true);
  assert.equal(await accepts(object.url, ({ likes }) => (likes[key] = id("cy"))), false);
  assert.deepEqual(await bob.read(object.url, "/likes"), setOf([id("bob")]));
  assert.equal(await accepts(object.url, ({ likes }) => new SharedSet(likes).delete(id("bob"))), true);
  await holds(object, () => !(key in object.value.likes), "the removal");
});

test("a value that cannot match gets a warning, and such a test is refused", async () => {
  const [who, when] = [deny("write", null, { who: "at:/x" }), (tests, actions = "write") => deny(actions, "/y", { when: tests })];
  const cases = [
    [{ [id("bob")]: true }, who, /names no identity/],
    [[{ id: id("bob") }], who, /names no identity/],
    [["bob"], who, /"bob", which is no identity/],
    [["group:staff"], who, /is no identity/],
    [id("*"), who, /only in a list or a set/],
    [[id("bob")], deny("write", null, { who: "at:/x/first" }), /leads into a list/],
    [[1], when({ "at:/x": 1 }), /fails every test/],
    [5, when({ "at:/x": "1" }), /finds 5, which never matches "1"/],
    [5, when({ "at:/y": 1 }), /use "new"/],
    [5, when({ "at:/y": 1, new: 2, "at:/x": [null, 4] }), /^$/],
    ...[null, [], [id("*")], setOf([id("a@b")])].map((x) => [x, who, /^$/]),
  ];
  for (const [x, rule, warning] of cases) {
    const url = unique();
    const { text } = await request(null, null, { url, data: { x }, access: rules(rule) }, { name: "owner" });
    for (const { warnings = [] } of [JSON.parse(text), await owner.describe(url)]) assert.match(warnings.join(), warning);
  }
  for (const rule of [when({ new: { between: [9, 1] } }), when({ new: { greater_than: 1, less_than: "9" } }), when({ new: 1 }, "remove")])
    await assert.rejects(owner.create(unique(), {}, { access: rules(rule) }), { reason: "ineffective_rule", message: /never matches/ });
  const url = unique();
  const { stderr } = await run(["create", url, "--data", '{"x": ["secret"]}', "--access", fileWith(rules(who, deny("read", "/x"))), ...as("owner")], hub.env);
  assert.match(stderr, /"secret", which is no identity/);
  await hub.until(() => hub.stderr.includes(`${url}: rule 2, who`), "the warning");
  assert.doesNotMatch(hub.stderr, /secret/);
  assert.equal((await bob.describe(url)).warnings, undefined);
});

test("the hub's path rules judge initial content", async () => {
  const stateWith = (fill) => {
    const doc = new Y.Doc();
    fill(doc.getMap("data"), doc);
    return Y.encodeStateAsUpdate(doc);
  };
  const creations = [
    (url, data) => bob.create(url, data).then(() => true, ({ code }) => (code === 403 ? false : code)),
    async (url, data) => (await request(null, null, { url, data })).ok,
    async (url, data) => (await request(url, "update", stateWith((map) => Object.entries(data).forEach((entry) => map.set(...entry))))).ok,
  ];
  for (const create of creations) {
    for (const data of [{ goal: 1 }, { tasks: [{ done: true }] }, { budget: 11 }, { goal: "x".repeat(600_000) }]) {
      const url = unique();
      assert.equal(await create(url, data), false);
      await assert.rejects(owner.read(url), { code: 404 });
      assert.equal(await create(url, { tasks: [{ title: "a" }], budget: 10 }), true);
    }
  }
  assert.equal((await request(unique(), "update", stateWith((map) => (map.set("goal", 1), map.delete("goal"))))).ok, true);
  assert.equal((await request(unique(), "update", stateWith((_, doc) => doc.getText("minutes").insert(0, "a")))).ok, false);
  assert.equal((await request(null, null, { url: unique(), data: { goal: 1 } }, { name: "lead" })).ok, true);
  assert.equal((await request(null, null, { url: unique(), data: { title: 1 } }, { name: "guest" })).ok, true);
  const older = await startHub({ more: ["--config", fileWith({ access: { version: 1, rules: [deny("write", "/goal")] } })] });
  assert.equal((await request(null, null, { url: unique(), data: { goal: 1 } }, { at: older })).ok, true);
  await older.stop();
});
