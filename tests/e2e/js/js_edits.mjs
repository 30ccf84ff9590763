// What counts as one edit in JavaScript, and that a real hub accepts all of it or none.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import test from "node:test";
import { liveText } from "@syncline/client";
import { fileStorage } from "@syncline/client/file-storage";
import * as Y from "yjs";
import { denying, offlineSyncer } from "../support/js_support.mjs";
import { objectPath, restClient } from "../support/rest_client.mjs";
import { startHub, syncer, syncerDefaults, temporaryDirectory, unique, when } from "../support/support.mjs";

syncerDefaults.strictLists = false;

const hub = await startHub();
const owner = syncer(hub, "owner");
test.after(async () => {
  await owner.close();
  await hub.stop();
});

const POSITIVE = { properties: { n: { minimum: 0 } } };

async function subscriber(t, url, options) {
  const writer = offlineSyncer(hub, "writer");
  t.after(() => writer.close());
  await writer.goOnline();
  const object = await writer.subscribe(url, options);
  object.on("rejected", () => {});
  return { writer, object };
}

/** Runs `write` offline, while the owner denies an action at a path. Returns the writer's object once it equals the hub's. */
async function denied(t, initial, denial, write) {
  const { url } = await owner.create(unique(), initial, { access: "open" });
  const { writer, object } = await subscriber(t, url);
  await writer.goOffline();
  await write(object.value, object);
  await owner.setAccess(url, denying(writer.identity, ...denial));
  await writer.goOnline();
  assert.deepEqual(await owner.read(url), object.toJSON());
  return object;
}

const BOARD = { todo: [{ id: "b" }, { id: "a" }], done: [], slots: { left: { id: "c" }, right: null }, point: { x: 0, y: 0 }, cells: [1, 2] };
const NO_DONE = ["add", "/done/*"];
const NO_REMOVAL = ["remove", "/todo/*"];
const EDITS = {
  "a pop and a push": [NO_DONE, ({ todo, done }) => done.push(todo.pop())],
  "a push and a splice": [NO_REMOVAL, ({ todo, done }) => (done.push(todo[0]), todo.splice(0, 1))],
  "a push and a filter": [NO_DONE, (board) => (board.done.push(board.todo[0]), (board.todo = board.todo.filter(({ id }) => id !== "b")))],
  "a move into a new record": [NO_DONE, ({ todo, done }) => (done.push({ cards: [] }), done[0].cards.push(todo.pop()))],
  "a move out of a map": [NO_DONE, ({ slots, done }) => (done.push(slots.left), delete slots.left)],
  "a move between members": [["write", "/slots/right"], ({ slots }) => ((slots.right = slots.left), (slots.left = null))],
  "a sort without the right to add": [["add", "/todo/*"], ({ todo }) => todo.sort((a, b) => a.id.localeCompare(b.id))],
  "a sort without the right to remove": [NO_REMOVAL, ({ todo }) => todo.sort((a, b) => a.id.localeCompare(b.id))],
  "an assignment of several members": [["write", "/point/y"], (board) => (board.point = { x: 1, y: 1 })],
  "an assignment and an overwrite of its member": [["write", "/point/y"], (board) => ((board.point = { x: 1, y: 1 }), (board.point.y = 2))],
  "a change of a record and its move": [NO_DONE, ({ todo, done }) => ((todo[1].id = "z"), done.push(todo.pop()))],
  "a change of a list and its replacement": [["change", "/cells"], (board) => (board.cells.splice(0, 1, 5, 6), (board.cells = null))],
  "an assignment of an element": [["add", "/cells/*"], ({ cells }) => ((cells[0] = 5), (cells[0] = 6))],
};

for (const [name, [denial, edit]] of Object.entries(EDITS)) {
  for (const observed of [false, true]) {
    test(`${name} is rejected whole, and the rest of the turn stays${observed ? ", with an undo history" : ""}`, async (t) => {
      const object = await denied(t, BOARD, denial, (board, object) => {
        if (observed) new Y.UndoManager(object.data);
        board.before = 1;
        edit(board);
        board.after = 2;
      });
      assert.deepEqual(object.toJSON(), { ...BOARD, before: 1, after: 2 });
      assert.deepEqual(object.rejected.map(({ error }) => error.reason), ["denied"]);
    });
  }
}

for (const name of ["a pop and a push", "a push and a splice", "a move out of a map"]) {
  test(`${name} is rejected whole by a rule that the client knows`, async (t) => {
    const { url } = await owner.create(unique(), BOARD, { access: "open" });
    const [denial, edit] = name === "a move out of a map" ? [["remove", "/slots/left"], EDITS[name][1]] : EDITS[name];
    await owner.setAccess(url, denying("*", ...denial));
    const { object } = await subscriber(t, url);
    edit(object.value);
    await object.flush();
    assert.deepEqual([object.toJSON(), await owner.read(url)], [BOARD, BOARD]);
    assert.deepEqual(object.rejected.map(({ error }) => error.reason), ["denied"]);
  });
}

test("an invalid value undoes its transaction, and so does the program's own exception", async (t) => {
  const { url } = await owner.create(unique(), BOARD, { access: "open" });
  const { object } = await subscriber(t, url);
  const { point } = object.value;
  assert.throws(() => object.transact(() => ((point.x = 1), (point.y = new Date()))), { code: 400 });
  assert.deepEqual(object.toJSON(), BOARD);
  assert.throws(() => object.transact(() => ((point.y = 2), assert.fail())), assert.AssertionError);
  await object.flush();
  assert.deepEqual((await owner.read(url)).point, { x: 0, y: 0 });
});

test("a move of plain JSON is rejected whole", async (t) => {
  const object = await denied(t, { todo: [], done: [] }, NO_DONE, ({ todo, done }, { data }) => {
    data.get("todo").push([{ id: "a" }]);
    done.push(todo.pop());
  });
  assert.deepEqual(object.toJSON(), { todo: [{ id: "a" }], done: [] });
});

test("a move into a rejected list is undone, and the rest of its turn stays", async (t) => {
  const object = await denied(t, BOARD, ["add", "/later"], async (board) => {
    await (board.later = []);
    board.later.push(board.todo.pop());
    board.after = 2;
  });
  assert.deepEqual(object.toJSON(), { ...BOARD, after: 2 });
});

test("a denied write between two writes of a new record leaves the record", async (t) => {
  const object = await denied(t, BOARD, NO_DONE, (board) => {
    board.card = { title: "a" };
    board.done.push(1);
    board.card.title = "b";
    board.card.tags = [];
  });
  assert.deepEqual(object.toJSON(), { ...BOARD, card: { title: "b", tags: [] } });
});

test("a long offline queue keeps the boundaries of its edits", async (t) => {
  const object = await denied(t, { wallet: 1000, pot: 0, cards: [], point: { x: 0, y: 0 } }, ["write", "/pot"], async (board, object) => {
    for (let n = 1; n <= 300; ++n) {
      object.transact(() => (--board.wallet, ++board.pot));
      await (board.point = { x: n, y: n });
      if (n % 100 === 1) await board.cards.push({ title: "new" });
    }
    for (const card of board.cards) await (card.title = "renamed");
    assert.ok(object.pending < 150);
  });
  assert.deepEqual(object.toJSON(), { wallet: 1000, pot: 0, cards: new Array(3).fill({ title: "renamed" }), point: { x: 300, y: 300 } });
});

test("many denied edits take few attempts", async (t) => {
  const keys = Array.from({ length: 200 }, (_, n) => `key${n}`);
  const object = await denied(t, { locked: {}, free: [] }, ["write", "/locked"], async ({ locked, free }) => {
    for (const key of keys) await free.push((locked[key] = key));
  });
  assert.deepEqual([object.toJSON(), object.rejected.flatMap(({ writes }) => writes).length], [{ locked: {}, free: keys }, keys.length]);
  assert.ok(object.channel < 10, `${object.channel} channels`);
});

test("many denied edits in a partial copy take few attempts, and a member that it lacks is left to the hub", async (t) => {
  const keys = Array.from({ length: 50 }, (_, n) => `key${n}`);
  const { url } = await owner.create(unique(), { locked: {}, fixed: { shown: 1, unseen: 1 } }, { access: "open" });
  const { writer, object } = await subscriber(t, url, { only: ["/locked", "/fixed/shown"] });
  await writer.goOffline();
  for (const key of keys) await (object.value.locked[key] = key);
  object.value.fixed.unseen = 2;
  const { rules } = denying(writer.identity, "write", "/locked");
  await owner.setAccess(url, { rules: [...rules, { effect: "deny", actions: "add", who: writer.identity, path: "/fixed/*" }] });
  await writer.goOnline();
  assert.deepEqual(await owner.read(url, "/locked"), {});
  assert.match(object.rejected.at(-1).error.message, /may not overwrite .fixed.unseen .* not subscribed$/);
  assert.ok(object.channel < 10, `${object.channel} channels`);
});

test("denied typing is deleted without a rebuild", async (t) => {
  let before;
  const object = await denied(t, { notes: liveText("a") }, ["write", "/notes"], (_, { doc, data }) => {
    before = doc;
    for (const letter of "bc") data.get("notes").insert(1, letter);
  });
  assert.deepEqual([object.toJSON(), object.doc === before], [{ notes: "a" }, true]);
});

test("a REST write with one denied member changes nothing", async () => {
  const { url } = await owner.create(unique(), BOARD, { access: denying("hyperty://example.org/writer", "write", "/point/y") });
  const response = await restClient(hub, "writer").send("PUT", `${objectPath(url)}/data/point`, JSON.stringify({ x: 1, y: 1 }));
  assert.deepEqual([response.status, await owner.read(url)], [403, BOARD]);
});

for (const event of ["a compaction", "a rejection"]) {
  test(`moving records of a selection loses nothing after a wider selection and ${event}`, async (t) => {
    const staff = ["Ann", "Bea", "Cem"].map((name, id) => ({ id, name, salary: 100 + id }));
    const { url } = await owner.create(unique(), { staff, n: 1 }, { access: "open", schema: POSITIVE });
    const { writer, object } = await subscriber(t, url, { only: ["/n", "/staff/*/id", "/staff/*/name"] });
    await writer.goOffline();
    if (event === "a rejection") await (object.value.n = -1);
    object.value.staff.reverse();
    await writer.subscribe(url);
    if (event === "a compaction") await owner.compact(url);
    await writer.goOnline();
    assert.deepEqual([await owner.read(url, "/staff"), object.rejected.at(-1).error.reason], [staff, "hidden"]);
  });
}

test("both users see each other's presence after a rejection", async (t) => {
  const original = await owner.create(unique(), { n: 1 }, { access: "open", schema: POSITIVE });
  const { object } = await subscriber(t, original.url);
  const namesIn = ({ awareness }) => [...awareness.getStates().values()].map(({ name }) => name).sort().join();
  const seesBoth = (copy) => when(() => namesIn(copy) === "Ann,Ben", (check) => copy.awareness.on("change", check), "both names");
  original.awareness.setLocalState({ name: "Ann" });
  object.awareness.setLocalState({ name: "Ben" });
  await seesBoth(object);
  Object.assign(object.value, { n: -1, title: "Plan" });
  await object.flush();
  assert.equal(namesIn(object), "Ann,Ben");
  await seesBoth(original);
});

test("a user's presence shows once after a compaction", async (t) => {
  const original = await owner.create(unique(), { n: 1 }, { access: "open" });
  const { object } = await subscriber(t, original.url);
  const states = () => [...object.awareness.getStates().values()].filter(({ name }) => name);
  const sees = (cursor) => when(() => states().some((state) => state.cursor === cursor), (check) => object.awareness.on("change", check), "the cursor");
  original.awareness.setLocalState({ name: "Ann", cursor: 1 });
  await sees(1);
  const rebuilt = [original, object].map((copy) => new Promise((resolve) => copy.on("rebuilt", resolve)));
  await owner.compact(original.url);
  await Promise.all(rebuilt);
  original.awareness.setLocalStateField("cursor", 2);
  await sees(2);
  assert.deepEqual(states(), [{ name: "Ann", cursor: 2 }]);
});

test("a rejection is logged with its path and reason, unless it has a listener", async (t) => {
  const { mock } = t.mock.method(console, "warn", () => {});
  const object = await owner.create(unique(), { n: 1 }, { schema: POSITIVE });
  object.transact(() => Object.assign(object.value, { n: -1, map: {} }));
  object.value.map.inner = 1;
  await assert.rejects(object.flush(), { code: 422 });
  object.on("rejected", () => {});
  object.value.n = -2;
  await object.flush();
  const lines = mock.calls.map((call) => call.arguments[0].match(/ at (.*?\))/)[1]);
  assert.deepEqual(lines, ['"/n" was rejected (422 schema)', '"/map/inner" was rejected (409 depends_on_refused)']);
});

for (const online of [true, false]) {
  test(`two creators of one XML fragment keep both contents and one template, ${online ? "online" : "offline"}`, async (t) => {
    const holding = (type, child) => (type.insert(0, [child]), type);
    const element = (name, text) => holding(new Y.XmlElement(name), new Y.XmlText(text));
    const original = await owner.create(unique(), {}, { access: "open" });
    const { writer, object } = await subscriber(t, original.url);
    if (!online) await writer.goOffline();
    for (const [{ value }, name] of [[original, "Ann"], [object, "Ben"]]) {
      value.body ??= holding(new Y.XmlFragment(), element("h1", "Title"));
      value.body.push([element("p", name)]);
    }
    await original.flush();
    await writer.goOnline();
    assert.match(await owner.read(original.url, "/body"), /^<h1>Title<.h1><p>(Ann<.p><p>Ben|Ben<.p><p>Ann)<.p>$/);
  });
}

const bytesReceived = ({ socket }) => socket._socket.bytesRead;
const picture = (bytes) => new Uint8Array(randomBytes(bytes));

test("rejections and rivals do not download the object, and the confirmed state stays bounded", async (t) => {
  const original = await owner.create(unique(), { n: 1, picture: picture(300_000) }, { access: "open", schema: POSITIVE });
  const { writer, object } = await subscriber(t, original.url);
  const before = bytesReceived(writer);
  // The queue is never empty meanwhile.
  for (let n = 2, earlier; n <= 60; ++n) {
    Object.assign(object.value, { n, sketch: picture(50_000) });
    [earlier] = [object.flush(), await earlier];
  }
  await object.flush();
  assert.ok(object.replica.recovery.confirmed.updates.reduce((sum, { length }) => sum + length, 0) < 1_600_000);
  object.value.n = -1;
  await object.flush();
  assert.ok(bytesReceived(writer) - before < 10_000);
  await writer.goOffline();
  (object.value.votes ??= {}).ben = true;
  (original.value.votes ??= {}).ann = true;
  await original.flush();
  await writer.goOnline();
  assert.deepEqual([object.value.n, object.value.votes], [60, { ann: true, ben: true }]);
  assert.ok(bytesReceived(writer) < 10_000);
});

test("rejections in a partial copy do not download it", async (t) => {
  const initial = { shown: { n: 1, picture: picture(300_000) }, other: 1 };
  const { url } = await owner.create(unique(), initial, { access: "open", schema: { properties: { shown: POSITIVE } } });
  const { writer, object } = await subscriber(t, url, { only: ["/shown"] });
  const before = bytesReceived(writer);
  for (const n of [-1, 2, -2]) {
    object.value.shown.n = n;
    await object.flush();
  }
  assert.deepEqual([object.value.shown.n, object.value.other, object.rejected.length], [2, undefined, 2]);
  assert.ok(bytesReceived(writer) - before < 10_000);
});

test("the rejection of a stored edit does not download the object", async (t) => {
  const { url } = await owner.create(unique(), { n: 1, picture: picture(300_000) }, { access: "open", schema: POSITIVE });
  const file = join(temporaryDirectory(), "client.db");
  const first = offlineSyncer(hub, "writer", fileStorage(file));
  await first.goOnline();
  const { value } = await first.subscribe(url);
  await first.goOffline();
  value.n = -1;
  await first.close();
  const second = offlineSyncer(hub, "writer", fileStorage(file));
  t.after(() => second.close());
  const object = await second.subscribe(url);
  await Promise.all([object.once("rejected"), second.goOnline()]);
  assert.equal(object.value.n, 1);
  assert.ok(bytesReceived(second) < 10_000);
});
