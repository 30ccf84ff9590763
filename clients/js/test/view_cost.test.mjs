// The work of views and listeners follows the change. These tests count reads, and not time.
import assert from "node:assert/strict";
import { mock } from "node:test";
import * as Y from "yjs";
import { liveText, UndoHistory } from "../dist/index.js";
import { observe } from "../dist/object-observe.js";
import { documentOf } from "../dist/document/updates.js";
import { MapNode } from "../dist/view/map_node.js";
import { nodeOf } from "../dist/view/node.js";
import { pair } from "./pair.mjs";
import { repeat } from "./scenario.mjs";

const records = (length) => Array.from({ length }, (_, id) => ({ id }));

/** Counts the reads of `holder[key]` in `counter.reads`. */
function countReads(counter, holder, key) {
  let value = holder[key];
  Object.defineProperty(holder, key, {
    get: () => (++counter.reads, value),
    set(next) {
      value = next;
    },
  });
}

/** Counts the walks over the 100th item from each end. */
function countWalks(...types) {
  const counter = { reads: 0 };
  for (const type of types) {
    const items = [];
    for (let item = type._start; item; item = item.right) items.push(item);
    for (const item of [items[100], items.at(-100)])
      for (const side of ["left", "right"]) countReads(counter, item, side);
  }
  return counter;
}

pair(
  "an edit walks no list, at its writer or its reader",
  { list: records(1000) },
  async ({ alice, bob, mine: { list }, shared }) => {
    const history = new UndoHistory(alice);
    for (const object of [alice, bob]) object.on("changed", () => object.value);
    list[500].seen = true;
    await shared();
    const counter = countWalks(alice.data.get("list"), bob.data.get("list"));
    for (const edit of [
      () => list.push({ id: -1 }),
      () => history.undo(),
      () => list.splice(400, 1),
      () => list.splice(600, 0, liveText("a")),
      () => (list[600] += "b"),
      () => (list[450] = { ...list[450], done: true }),
      () => [300, 500, 700].forEach((at) => (list[at].done = true)),
    ]) {
      history.endStep();
      edit();
      await bob.once("changed");
      assert.equal(counter.reads, 0, String(edit));
    }
  },
);

pair(
  "a keystroke does not read the text again",
  { notes: liveText() },
  async ({ alice, bob, mine, theirs, shared }) => {
    const text = alice.data.get("notes");
    alice.transact(() => records(1000).forEach(() => text.insert(0, "a")));
    await shared();
    text.insert(500, "b");
    await shared();
    const counter = countWalks(text, bob.data.get("notes"));
    for (const edit of [
      () => text.insert(501, "c"),
      () => text.delete(500, 1),
      () => (mine.notes = mine.notes.replace("c", "cd")),
    ]) {
      edit();
      await bob.once("changed");
      assert.equal(counter.reads, 0, String(edit));
    }
    assert.equal(theirs.notes, `${"a".repeat(500)}cd${"a".repeat(500)}`);
  },
);

pair(
  "a deep observer's path passes no distant sibling",
  { list: records(100), byId: { ...records(100) } },
  async ({ mine }) => {
    const [counter, paths] = [{ reads: 0 }, []];
    mine.list.shift();
    for (const holder of [mine.list, mine.byId]) countReads(counter, nodeOf(holder).target, 10);
    observe(mine, (changes) => paths.push(...changes.map(({ path }) => path)), { deep: true });
    mine.list[50].done = mine.byId[50].done = true;
    await null;
    assert.deepEqual(
      [counter.reads, paths],
      [
        0,
        [
          ["byId", "50"],
          ["list", 50],
        ],
      ],
    );
  },
);

pair(
  "a view that was only read in a failed transaction shows none of it",
  { list: [1] },
  async ({ alice, mine }) => {
    const body = (data) => {
      data.get("list").push([2]);
      alice.value.when = new Date();
    };
    assert.throws(() => alice.transact(body), { code: 400 });
    assert.deepEqual([...mine.list], [1]);
  },
);

for (const seed of [1, 2, 3, 4]) {
  pair(
    `views and change records follow random concurrent edits, with the seed ${seed}`,
    { list: records(300), notes: liveText() },
    async ({ alice, mine }) => {
      let state = seed;
      const below = (end) => ((state = (Math.imul(state, 1103515245) + 12345) >>> 0) >>> 8) % end;
      const edit = (data) => {
        const type = data.get(below(2) ? "list" : "notes");
        const at = below(type.length + 1);
        const element = type.get?.(at);
        if (below(4) === 0) type.delete(at, Math.min(1 + below(3), type.length - at));
        else if (type instanceof Y.Text) type.insert(at, below(2) ? `${below(99)}` : "😀");
        else if (element instanceof Y.Map && below(2)) element.set("n", below(99));
        else if (element instanceof Y.Text) element.insert(0, "x");
        else type.insert(at, [below(99), below(99), new Y.Text("t"), new Y.Map()].slice(below(4)));
      };
      // Records cannot be replayed if an observer writes before they are made.
      const isPlain = seed % 2 === 1;
      const [other, mirror] = [new Y.Doc(), alice.toJSON()];
      [alice.doc.clientID, other.clientID] = [1, 2];
      if (isPlain)
        alice.on("changed", (changes) => changes.forEach((change) => repeat(mirror, change)));
      else alice.data.observeDeep(() => below(8) === 0 && [1, 2].forEach(() => edit(alice.data)));
      const send = (from, to) =>
        Y.applyUpdate(to, Y.encodeStateAsUpdate(from, Y.encodeStateVector(to)));
      for (let round = 0; round < 80; ++round) {
        send(alice.doc, other);
        for (let count = below(12); count > 0; --count)
          edit(below(3) ? other.getMap("data") : alice.data);
        mine.list[below(mine.list.length)] = round;
        send(other, alice.doc);
        assert.equal(JSON.stringify(mine), JSON.stringify(alice));
      }
      if (isPlain) assert.deepEqual(mirror, alice.toJSON());
    },
  );
}

const TASKS = records(400).map(({ id }) => ({ id, done: false }));

pair(
  "removing scattered records does not shift the structs for each, and leaves what Yjs does",
  { list: TASKS },
  async ({ alice, bob, mine, shared }) => {
    const plain = new Y.Doc();
    Y.applyUpdate(plain, Y.encodeStateAsUpdate(bob.doc));
    bob.doc.on("update", (update) => Y.applyUpdate(plain, update));
    let splices = 0;
    for (const structs of [alice, bob].flatMap(({ doc }) => [...doc.store.clients.values()])) {
      structs.splice = (...given) => (++splices, Array.prototype.splice.apply(structs, given));
    }
    mine.list = mine.list.filter(({ id }) => id % 2);
    await shared();
    assert.ok(splices < 10, `${splices} splices`);
    for (const { doc } of [alice, bob])
      assert.deepEqual(Y.encodeStateAsUpdate(doc), Y.encodeStateAsUpdate(plain));
  },
);

pair("the removal of many scattered records can be undone", { list: TASKS }, ({ alice, mine }) => {
  const history = new UndoHistory(alice);
  mine.list = mine.list.filter(({ id }) => id % 2);
  history.undo();
  assert.deepEqual(alice.toJSON().list, TASKS);
});

pair(
  "a rebuild refreshes no unchanged record, and adds none to a WeakMap",
  { list: TASKS },
  async ({ alice, bob, mine, theirs, shared }) => {
    const spies = [
      mock.method(MapNode.prototype, "refresh"),
      mock.method(WeakMap.prototype, "set"),
    ];
    let rebuilds = 0;
    for (const object of [alice, bob]) object.on("rebuilt", () => ++rebuilds);
    for (const [at, view] of [mine, theirs].entries()) {
      view.tags = [];
      view.tags.push(at);
    }
    await Promise.all([alice.flush(), bob.flush()]);
    const calls = spies.map((spy) => spy.mock.callCount());
    mock.restoreAll();
    await shared();
    assert.ok(rebuilds > 0);
    assert.ok(
      calls.every((count) => count < TASKS.length / 2),
      `${calls} calls`,
    );
  },
);

pair(
  "a view finds its unchanged records in another document without a search",
  { list: TASKS.map((task) => ({ task })) },
  ({ alice, mine }) => {
    const [doc, { tree }, { task }] = [
      documentOf([Y.encodeStateAsUpdate(alice.doc)]),
      nodeOf(mine),
      mine.list[200],
    ];
    const searches = mock.method(doc.store.clients, "get");
    tree.reload(doc);
    assert.ok(searches.mock.callCount() < 10, `${searches.mock.callCount()} searches`);
    assert.equal(nodeOf(task).type, doc.getMap("data").get("list").get(200).get("task"));
    tree.reload(alice.doc);
  },
);
