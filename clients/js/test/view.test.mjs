// Views against a fake hub. tests/e2e/js/js_views.mjs has the property test, rejections and rules.
import assert from "node:assert/strict";
import * as Y from "yjs";
import { toShared } from "../dist/index.js";
import { pair } from "./pair.mjs";
import { ARRAY_RECORDS, changeArray, INDEX_RECORDS, recording, turn } from "./records.mjs";
import { ALICE, BOARD, BOB, scenario, until } from "./scenario.mjs";

pair(
  "the writes of one turn leave as one message and are readable at once",
  { list: [] },
  async ({ hub, alice, mine, theirs, shared }) => {
    const { data } = alice;
    mine.title = "Plan";
    mine.list.push({ tags: [] });
    mine.list[0].tags.push("urgent");
    assert.equal(data.get("title"), "Plan");
    assert.equal(alice.pending, 1);
    await turn();
    await shared();
    assert.equal(hub.count("whole_update"), 1);
    assert.deepEqual(theirs, { title: "Plan", list: [{ tags: ["urgent"] }] });
  },
);

pair(
  "a write reaches every kind of Yjs listener, also one that is added in the same turn",
  { inner: { n: 0 } },
  ({ alice, mine }) => {
    const inner = alice.data.get("inner");
    for (const [on, off] of [
      [(listener) => inner.observe(listener), (listener) => inner.unobserve(listener)],
      [
        (listener) => alice.data.observeDeep(listener),
        (listener) => alice.data.unobserveDeep(listener),
      ],
      ...["update", "afterTransaction"].map((name) => [
        (listener) => alice.doc.on(name, listener),
        (listener) => alice.doc.off(name, listener),
      ]),
    ]) {
      const seen = [];
      const listener = () => seen.push(inner.get("n"));
      mine.inner.n = "unobserved";
      on(listener);
      mine.inner.n = "observed";
      off(listener);
      assert.deepEqual(seen, ["observed"]);
    }
  },
);

pair("any string is a key", {}, async ({ mine, theirs, shared }) => {
  const keys = [
    "",
    "a.b",
    "a/b",
    "__proto__",
    "constructor",
    "toString",
    "length",
    "0",
    "\u{1f600}",
  ];
  for (const key of keys) mine[key] = Object.fromEntries([[key, key]]);
  await shared();
  for (const key of keys) assert.deepEqual(Object.entries(theirs[key]), [[key, key]]);
  assert.equal(Object.getPrototypeOf(theirs), Object.prototype);
  for (const key of keys) delete mine[key];
  assert.deepEqual(Object.keys(mine), []);
});

pair(
  "a removed value keeps its content, and is live again when it is inserted",
  { a: { list: [{ n: 1 }] } },
  async ({ mine, theirs, shared }) => {
    const [held, heldRemotely] = [mine.a, theirs.a];
    delete mine.a;
    await shared();
    assert.deepEqual([held, heldRemotely], [{ list: [{ n: 1 }] }, { list: [{ n: 1 }] }]);
    const [item] = held.list;
    held.list.push({ n: 2 });
    assert.deepEqual(mine, {});
    mine.b = held;
    item.n = 3;
    await shared();
    assert.equal(mine.b, held);
    assert.deepEqual(theirs, { b: { list: [{ n: 3 }, { n: 2 }] } });
  },
);

pair(
  "elements keep their identity through swaps, sorting, filtering and moves",
  { list: [{ n: 1 }, { n: 2 }, { n: 3 }], done: [] },
  async ({ mine, theirs, shared }) => {
    const [one, two, three] = mine.list;
    [mine.list[0], mine.list[1]] = [mine.list[1], mine.list[0]];
    assert.deepEqual(
      [two, one, three].map((item) => mine.list.indexOf(item)),
      [0, 1, 2],
    );
    mine.list.sort((a, b) => b.n - a.n);
    mine.list = mine.list.filter((item) => item !== two);
    mine.done.push(three);
    const [copy] = mine.done;
    mine.list.shift();
    one.first = three.original = copy.copy = true;
    await shared();
    assert.deepEqual(theirs, {
      list: [{ n: 1, first: true }],
      done: [{ n: 3, original: true, copy: true }],
    });
  },
);

pair(
  "a value that cannot be shared throws at its line and changes nothing",
  { a: { list: [1] } },
  ({ alice, mine }) => {
    const ring = {};
    ring.self = ring;
    for (const [write, message] of [
      [() => (mine.a.when = new Date()), /cannot share a Date at \/a\/when/],
      [() => mine.a.list.splice(0, 1, 2, { f() {} }), /a function at \/a\/list\/1\/f/],
      [() => mine.a.list.push(1n), /a bigint/],
      [() => (mine.ring = ring), /a cycle at \/ring\/self/],
      [() => (mine.a.root = mine), /a cycle/],
      [() => (mine.a.list.name = 1), /property "name" of an array/],
      [() => (mine[Symbol("key")] = 1), /Symbol\(key\)/],
      [() => Object.defineProperty(mine, "a", { get: () => 1 }), /accessor/],
      [() => Object.freeze(mine), /frozen/],
    ]) {
      assert.throws(write, { code: 400, message });
    }
    assert.throws(() => (mine.a.list.length = -1), RangeError);
    assert.deepEqual([mine, alice.pending], [{ a: { list: [1] } }, 0]);
  },
);

pair("local changes give the records of ES7", { list: [1, 2, 3] }, ({ mine }) => {
  const [root, splices, indexes] = [
    recording(mine),
    recording(mine.list, Array.observe),
    recording(mine.list),
  ];
  changeArray(mine.list);
  mine.a = 1;
  mine.a = 1;
  mine.a = null;
  delete mine.a;
  assert.deepEqual(splices(), ARRAY_RECORDS);
  assert.deepEqual(indexes(), INDEX_RECORDS);
  assert.deepEqual(root(), [
    { type: "add", name: "a" },
    { type: "update", name: "a", oldValue: 1 },
    { type: "delete", name: "a", oldValue: null },
  ]);
});

pair(
  "remote changes give records with their exact place",
  { title: "Plan", list: [0, 0, 0, { n: 1 }] },
  async ({ mine, theirs, shared }) => {
    const list = recording(theirs.list, Array.observe);
    const deep = recording(theirs, (target, callback) =>
      Object.observe(target, callback, { deep: true, acceptTypes: ["update"] }),
    );
    mine.list.splice(1, 1);
    mine.list.push("last");
    await shared();
    mine.list[0] = 7;
    mine.list[2].n = 2;
    await shared();
    assert.deepEqual(list(), [
      { type: "splice", index: 1, removed: [0], addedCount: 0 },
      { type: "splice", index: 3, removed: [], addedCount: 1 },
      { type: "update", name: "0", oldValue: 0 },
    ]);
    assert.deepEqual(deep().at(-1), { type: "update", name: "n", oldValue: 1, path: ["list", 2] });
  },
);

pair(
  "a live text reads as a string, merges assignments, and stays live when its holder moves",
  { list: [{ text: new Y.Text("plan") }, {}] },
  async ({ alice, bob, mine, theirs }) => {
    mine.list[0].text = "our plan";
    theirs.list[0].text = "plan B";
    await until(alice, () => mine.list[0].text === "our plan B");
    await until(bob, () => theirs.list[0].text === "our plan B");
    const textAt = (index) => alice.data.get("list").get(index).get("text");
    textAt(0).format(0, 3, { bold: true });
    const delta = textAt(0).toDelta();
    mine.list.reverse();
    mine.list.unshift(mine.list.pop());
    assert.deepEqual(textAt(0).toDelta(), delta);
  },
);

pair(
  "plain JSON that was stored through Yjs can be written through the view",
  {},
  async ({ alice, mine, theirs, shared }) => {
    alice.data.set("plain", { list: [{ n: 1 }] });
    const { list } = mine.plain;
    list[0].n = 2;
    list.push(3);
    await shared();
    assert.deepEqual(theirs.plain, { list: [{ n: 2 }, 3] });
  },
);

pair(
  "writes through the view and through Yjs mix in transactions and observers",
  { list: [] },
  ({ alice, mine }) => {
    alice.transact((data) => {
      data.get("list").push([toShared({})]);
      mine.list.push("view");
      data.get("list").get(0).set("late", true);
      data.get("list").insert(0, ["first"]);
      mine.list.splice(2, 0, "between");
    });
    assert.deepEqual(mine.list, ["first", { late: true }, "between", "view"]);
    alice.on("changed", () => (mine.count = mine.list.length));
    mine.list.pop();
    alice.data.get("list").delete(0);
    assert.equal(mine.count, 2);
  },
);

pair(
  "a write is sent although other listeners of the document throw",
  {},
  async ({ alice, mine, theirs, shared }) => {
    const fail = () => assert.fail("a listener's bug");
    const events = [
      "beforeTransaction",
      "beforeObserverCalls",
      "afterTransactionCleanup",
      "update",
    ];
    for (const [index, event] of events.entries()) {
      alice.doc.on(event, fail);
      assert.throws(() => (mine[event] = true), /a listener's bug/);
      assert.throws(() => alice.data.set(String(index), true), /a listener's bug/);
      alice.doc.off(event, fail);
    }
    await shared();
    assert.equal(Object.keys(theirs).length, 2 * events.length);
  },
);

scenario("a reader's write throws, and so does a write after the end", async (_, syncer) => {
  const alices = syncer(ALICE);
  const alice = await alices.create(BOARD, { list: [1] });
  const { value } = await syncer(BOB).subscribe(BOARD);
  assert.throws(() => value.list.pop(), { code: 403 });
  assert.deepEqual(value, { list: [1] });
  alice.value.last = true;
  await alices.unsubscribe(BOARD);
  assert.equal((await alices.read(BOARD)).last, true);
  assert.throws(() => (alice.value.late = true), { reason: "unsubscribed" });
});

scenario("subscribing in the turn of an unsubscribe gives a live object", async (_, syncer) => {
  const alice = await syncer(ALICE).create(BOARD, {});
  const bobs = syncer(BOB);
  void bobs.subscribe(BOARD);
  for (const state of ["opening", "open"]) {
    const left = bobs.unsubscribe(BOARD);
    const bob = await bobs.subscribe(BOARD);
    await left;
    alice.value.state = state;
    await until(bob, () => bob.value.state === state);
  }
  const [bob] = await Promise.all([bobs.subscribe(BOARD), bobs.subscribe(BOARD)]);
  await bobs.unsubscribe(BOARD);
  assert.equal(bob.ended.reason, "unsubscribed");

  // The answer to an abandoned subscription must not reach the next one.
  const abandoned = assert.rejects(bobs.subscribe(BOARD), { reason: "unsubscribed" });
  void bobs.unsubscribe(BOARD);
  const again = await bobs.subscribe(BOARD, { doc: new Y.Doc() });
  await abandoned;
  alice.value.state = "again";
  await until(again, () => again.value.state === "again");
});
