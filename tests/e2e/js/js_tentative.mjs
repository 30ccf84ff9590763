// Two JavaScript clients create or replace the same value at once, against a real hub.
import assert from "node:assert/strict";
import { join } from "node:path";
import test from "node:test";
import { setTimeout } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { replace, toShared, UndoHistory } from "@syncline/client";
import { fileStorage } from "@syncline/client/file-storage";
import * as Y from "yjs";
import { decode, encode } from "../../../clients/js/dist/protocol/codec.js";
import { offlineSyncer } from "../support/js_support.mjs";
import { holds, startHub, syncer, syncerDefaults, temporaryDirectory, unique, within } from "../support/support.mjs";

syncerDefaults.strictLists = false;

const hub = await startHub();
const owner = syncer(hub, "owner");
const sessions = [owner];
test.after(async () => {
  await Promise.all(sessions.map((each) => each.close()));
  await hub.stop();
});

function session(file, options) {
  sessions.push(offlineSyncer(hub, "alice", file && fileStorage(file), options));
  return sessions.at(-1);
}

/** Replaces `from` by `to` in a member, after converting its string to a text. */
function edit({ data }, key, from, to) {
  data.doc.transact(() => {
    const text = data.set(key, new Y.Text(data.get(key)));
    const at = text.toString().indexOf(from);
    text.delete(at, from.length);
    text.insert(at, to);
  });
}

/** Each has the initial content, the write that reaches the hub first, the second write, and the result. */
const RACES = {
  "a missing list": [{}, ({ value }) => (value.tags = ["a"]), ({ value }) => ((value.tags = []), value.tags.push("b")), { tags: ["a", "b"] }],
  "a null list, through Yjs": [{ tags: null }, ({ data }) => data.set("tags", Y.Array.from(["a"])), ({ data }) => data.set("tags", new Y.Array()).push(["b"]), { tags: ["a", "b"] }],
  "nested defaults": [
    {},
    ({ value }) => (value.meta = { theme: "dark", tags: ["x", "a"], pos: [1, 2], kind: 1 }),
    ({ value }) => ((value.meta = { theme: "light", size: 2, tags: ["x"], pos: [3, 4], kind: { of: [1] } }), value.meta.tags.push("b")),
    { meta: { theme: "dark", size: 2, tags: ["x", "a", "b"], pos: [1, 2], kind: 1 } },
  ],
  "records with one key": [
    {},
    ({ value }) => (value.cards = [{ id: 1, a: 1 }]),
    ({ value }) => ((value.cards = [{ id: 1, a: 0 }, { id: 2 }]), (value.cards[0].b = 2)),
    { cards: [{ id: 1, a: 1, b: 2 }, { id: 2 }] },
  ],
  "records with different keys": [{}, ({ value }) => (value.card = { id: 1, a: 1 }), ({ value }) => (value.card = { id: 2, b: 2 }), { card: { id: 2, b: 2 } }],
  "a member of a map of the same transaction": [
    {},
    ({ data }) => data.set("map", toShared({ list: ["a"] })),
    (object) => object.transact((data) => data.set("map", new Y.Map()).set("list", new Y.Array()).push(["b"])),
    { map: { list: ["a", "b"] } },
  ],
  "a converted string": [{ note: "one 😀 two three" }, (object) => edit(object, "note", "one", "first"), (object) => edit(object, "note", "two", "2"), { note: "first 😀 2 three" }],
  "an initial text": [{}, ({ data }) => data.set("note", new Y.Text("Title: a")), ({ data }) => data.set("note", new Y.Text("Title:")).insert(6, " b"), { note: "Title: a b" }],
  "a list that the second writer deletes again": [{}, ({ value }) => (value.tags = ["a"]), ({ data }) => (data.set("tags", Y.Array.from(["a"])), data.delete("tags")), { tags: ["a"] }],
  "a list that both delete and create again": [{ tags: ["old"] }, ...["a", "b"].map((tag) => ({ value }) => (delete value.tags, (value.tags ??= []).push(tag))), { tags: ["a", "b"] }],
  "a queue that the first writer has emptied": [{}, ({ value }) => ((value.q = ["a", "b"]), value.q.splice(0)), ({ value }) => (value.q = ["c", "d"]), { q: ["c", "d"] }],
  "a missing list of one number": [{}, ({ value }) => (value.ids = [1]), ({ value }) => (value.ids = [2]), { ids: [1, 2] }],
  "missing lists of numbers with different lengths": [{}, ({ value }) => (value.ids = [1, 2]), ({ value }) => (value.ids = [3, 4, 5]), { ids: [1, 2, 3, 4, 5] }],
  "one cell of a few numbers": [{ cells: [0, 0, 0] }, ({ value }) => (value.cells = [1, 0, 0]), ({ value }) => (value.cells = [2, 0, 0]), { cells: [1, 0, 0] }],
  "numbers that both map": [{ cells: [1, 2, 3] }, ...[1, 2].map((step) => ({ value }) => (value.cells = value.cells.map((n) => n + step))), { cells: [2, 3, 4] }],
  "one cell": [{ cells: ["-", "-", "x"] }, ({ value }) => (value.cells[0] = "a"), ({ value }) => (value.cells[0] = "b"), { cells: ["a", "-", "x"] }],
  "one cell many times, and its neighbour": [
    { cells: ["-", "-", "x"] },
    ({ value }) => (value.cells[1] = "a"),
    ({ value }) => Array.from({ length: 9 }, (_, n) => (value.cells[0] = value.cells[1] = `b${n}`)),
    { cells: ["b8", "a", "x"] },
  ],
  "a converted element": [
    { lines: ["one two"] },
    ({ value, data }) => ((value.lines[0] = new Y.Text("one two")), data.get("lines").get(0).insert(0, "0 ")),
    ({ value, data }) => ((value.lines[0] = new Y.Text("one two")), data.get("lines").get(0).delete(3, 4)),
    { lines: ["0 one"] },
  ],
};

/** Each makes both writes, and returns the second writer's object. */
const ORDERS = {
  "at the same time": async ({ theirs, mine, alice, first, second }) => {
    alice.socket.pause();
    first(theirs);
    await theirs.flush();
    second(mine);
    alice.socket.resume();
    return mine;
  },
  "with the hub's answer first": async ({ theirs, mine, alice, first, second }) => {
    const [deliver] = alice.socket.listeners("message");
    // Losing the other's update leaves the decision to the hub.
    alice.socket.removeAllListeners("message").on("message", (data, ...rest) => new Uint8Array(data)[0] === UPDATED && !mine.pending || deliver.call(alice.socket, data, ...rest));
    first(theirs);
    await theirs.flush();
    await alice.ping();
    second(mine);
    return mine;
  },
  offline: async ({ theirs, mine, alice, first, second }) => {
    await alice.goOffline();
    second(mine);
    first(theirs);
    await theirs.flush();
    await alice.goOnline();
    return mine;
  },
  "across a reload": (race) => afterReload(race, false),
  "across a reload and a compaction": (race) => afterReload(race, true),
};
const UPDATED = 40;

async function afterReload({ theirs, mine, alice, first, second, file }, compacts) {
  await alice.goOffline();
  second(mine);
  await alice.close();
  first(theirs);
  await theirs.flush();
  if (compacts) await Promise.all([theirs.once("rebuilt"), owner.compact(theirs.url)]);
  const next = session(file);
  const object = await next.subscribe(theirs.url);
  await next.goOnline();
  return object;
}

async function shared(initial, options) {
  const file = join(temporaryDirectory(), "client.db");
  const theirs = await owner.create(unique(), initial, { access: "open" });
  const alice = session(file, options);
  await alice.goOnline();
  return { theirs, alice, file, mine: await alice.subscribe(theirs.url) };
}

for (const [name, [initial, first, second, expected]] of Object.entries(RACES)) {
  for (const [order, play] of Object.entries(ORDERS)) {
    test(`${name}, ${order}`, async () => {
      const race = await shared(initial);
      const object = await play({ ...race, first, second });
      await within(object.flush(), "the acknowledgement");
      assert.deepEqual(await owner.read(object.url), expected);
      for (const each of [object, race.theirs]) await holds(each, (content) => isDeepStrictEqual(content, expected), "the merged content");
      assert.deepEqual([object.value, object.rejected], [expected, []]);
    });
  }
}

for (const [order, play] of Object.entries(ORDERS)) {
  test(`a list does not lose to one that was created and removed, ${order}`, async () => {
    const kept = ({ value }) => (value.tags = ["kept"]);
    const removed = ({ value }) => ((value.tags = ["removed"]), delete value.tags);
    for (const [first, second] of [[removed, kept], [kept, removed]]) {
      for (const client of [100, 300]) {
        const race = await shared({});
        [race.theirs.doc.clientID, race.mine.doc.clientID] = [200, client];
        const object = await play({ ...race, first, second });
        await within(object.flush(), "the acknowledgement");
        assert.deepEqual([await owner.read(object.url), object.rejected], [{ tags: ["kept"] }, []]);
      }
    }
  });
}

test("the hub accepts the edit of a 0.5 client whose container loses to a removed one", async () => {
  const { theirs, mine, alice } = await shared({});
  [theirs.doc.clientID, mine.doc.clientID] = [200, 100];
  const { socket } = alice;
  const send = socket.send.bind(socket);
  // Such a client lists only the container, 100:0.
  socket.send = (frame) => send(encode({ ...decode(frame), tentative: Uint8Array.of(1, 100, 1, 0, 1) }));
  socket.removeAllListeners("message");
  theirs.transact((data) => (data.set("draft", new Y.Map()), data.delete("draft")));
  await theirs.flush();
  mine.transact((data) => (data.set("draft", new Y.Map()), data.set("title", "Plan")));
  await holds(theirs, ({ title }) => title === "Plan", "her title");
  await alice.goOffline();
});

test("a default that was undone and redone keeps its content", async () => {
  const race = await shared({});
  const first = ({ value }) => ((value.notes = { a: 1, b: "his" }), delete value.notes.b);
  const second = (object) => {
    const history = new UndoHistory(object);
    object.value.notes = { a: 1, b: "her" };
    history.undo();
    history.redo();
  };
  assert.deepEqual((await ORDERS.offline({ ...race, first, second })).toJSON().notes, { a: 1, b: "her" });
});

test("other content that was taken for a late default can be resumed", async () => {
  const race = await shared({});
  const first = ({ value }) => {
    value.notes = { hint: "his", tags: ["same", "his"], body: new Y.Text("same his") };
    value.notes = { tags: ["same"], body: "same " };
  };
  const second = ({ value }) => (value.notes = { hint: "her", tags: ["same", "her"], body: new Y.Text("same her") });
  const object = await ORDERS.offline({ ...race, first, second });
  assert.deepEqual(object.toJSON().notes, { tags: ["same"], body: "same " });
  await race.alice.resume(object.rejected[0]);
  assert.deepEqual([object.toJSON().notes, object.rejected], [{ hint: "her", tags: ["same", "her"], body: "same her" }, []]);
});

test("a list that is deleted and created again in one turn is no rival of itself", async () => {
  for (const compacts of [false, true]) {
    const second = ({ value }) => (delete value.tags, (value.tags = ["new"]));
    const object = await afterReload({ ...(await shared({ tags: ["old"] })), first() {}, second }, compacts);
    assert.deepEqual([await owner.read(object.url), object.rejected], [{ tags: ["new"] }, []]);
  }
});

test("a list that its creator has replaced leaves nothing in a rival", async () => {
  // The order of the client IDs must not matter.
  for (let round = 0; round < 6; ++round) {
    const { theirs, mine, alice } = await shared({});
    alice.socket.pause();
    theirs.value.tags = ["a"];
    await theirs.flush();
    mine.value.tags = ["old"];
    await setTimeout(1);
    replace(mine.value, "tags", ["new"]);
    alice.socket.resume();
    await mine.flush();
    assert.deepEqual(await owner.read(theirs.url), { tags: ["new"] });
  }
});

test("a list that is created again merges with its rival if the move of its record is rejected", async () => {
  const { theirs, mine, alice } = await shared({ cards: [{ id: 1 }, { id: 2 }] });
  // The history keeps the content of the moved record in the document.
  new UndoHistory(mine);
  alice.socket.pause();
  theirs.value.cards[0].tags = ["a"];
  await theirs.flush();
  const { cards } = mine.value;
  for (const write of [() => (cards[0].tags = ["old"]), () => delete cards[0].tags, () => (cards[0].tags = ["b"]), () => cards.push(cards.shift())]) {
    write();
    await setTimeout(1);
  }
  alice.socket.resume();
  await mine.flush();
  assert.deepEqual(await owner.read(theirs.url), { cards: [{ id: 1, tags: ["a", "b"] }, { id: 2 }] });
  assert.deepEqual(mine.rejected.map(({ error }) => error.reason), ["moved_meanwhile"]);
});

test("a view stays valid and writable during a merge, and never loses its own content", async () => {
  const { theirs, mine } = await shared({});
  const refusals = [];
  mine.on("rejected", (refusal) => refusals.push(refusal));
  theirs.value.log = ["theirs"];
  mine.value.log = [];
  const { log } = mine.value;
  for (let n = 0; n < 50; ++n) {
    log.push(n);
    await setTimeout(1);
    assert.deepEqual(mine.value.log.filter((each) => each !== "theirs"), [...Array(n + 1).keys()]);
  }
  await Promise.all([mine.flush(), theirs.flush()]);
  const stored = await owner.read(mine.url, "/log");
  assert.deepEqual([stored.filter((each) => each !== "theirs"), stored.length, refusals], [[...Array(50).keys()], 51, []]);
  assert.equal(mine.value.log, log);
});
