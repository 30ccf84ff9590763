// Object.observe on observables and raw objects. view.test.mjs covers views.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import process from "node:process";
import test from "node:test";
import { observable } from "../dist/object-observe.js";
import { ARRAY_RECORDS, changeArray, INDEX_RECORDS, recording, turn } from "./records.mjs";

test("an observable reports every kind of change, in order", () => {
  const object = observable({ id: 1, nan: NaN });
  const records = recording(object);
  object.a = "b";
  object.id++;
  object.nan = NaN;
  Object.defineProperty(object, "a", { enumerable: false });
  Object.defineProperty(object, "id", { value: 3, writable: false });
  assert.throws(() => (object.id = 4), TypeError);
  delete object.a;
  delete object.missing;
  Object.setPrototypeOf(object, null);
  Object.preventExtensions(object);
  Object.preventExtensions(object);
  assert.deepEqual(records(), [
    { type: "add", name: "a" },
    { type: "update", name: "id", oldValue: 1 },
    { type: "reconfigure", name: "a" },
    { type: "reconfigure", name: "id", oldValue: 2 },
    { type: "delete", name: "a", oldValue: "b" },
    { type: "setPrototype", name: "__proto__", oldValue: Object.prototype },
    { type: "preventExtensions" },
  ]);
});

test("an observable array gives splices to Array.observe and index changes to Object.observe", () => {
  const array = observable([1, 2, 3]);
  const [splices, indexes] = [recording(array, Array.observe), recording(array)];
  changeArray(array);
  assert.deepEqual(splices(), ARRAY_RECORDS);
  assert.deepEqual(indexes(), INDEX_RECORDS);
});

test("records are frozen and carry the value that each change wrote", async () => {
  const object = observable({ a: null });
  const delivered = new Promise((resolve) => Object.observe(object, resolve));
  object.a = 1;
  object.a = null;
  const records = await delivered;
  assert.deepEqual(
    records.map(({ oldValue, newValue }) => [oldValue, newValue]),
    [
      [null, 1],
      [1, null],
    ],
  );
  assert.ok(records.every((record) => Object.isFrozen(record) && record.object === object));
});

test("callbacks run in the order of registration until nothing is pending, even if one throws", async (t) => {
  const logged = t.mock.method(console, "error", () => {});
  const [a, b] = [observable({}), observable({})];
  const calls = [];
  const first = (records) => {
    calls.push(`first ${records.map(({ name }) => name)}`);
    throw new Error("a bug");
  };
  Object.observe(b, first);
  Object.observe(a, (records) => {
    calls.push(`second ${records.map(({ name }) => name)}`);
    b.again = true;
  });
  Object.observe(a, first);
  a.x = 1;
  b.y = 1;
  a.z = 1;
  assert.deepEqual(calls, []);
  await null;
  assert.deepEqual(calls, ["first x,y,z", "second x,z", "first again"]);
  assert.equal(logged.mock.callCount(), 2);
});

test("observing again replaces the accept list, and queued records outlive unobserve", async () => {
  const object = observable({ a: 1 });
  const types = [];
  const callback = (records) => types.push(...records.map(({ type }) => type));
  Object.observe(object, callback, ["add"]);
  Object.observe(object, callback, { acceptTypes: ["delete"] });
  object.b = 1;
  delete object.a;
  Object.unobserve(object, callback);
  delete object.b;
  await turn();
  assert.deepEqual(types, ["delete"]);
});

for (const [kind, make] of [
  ["an observable", observable],
  ["a raw object", (value) => value],
]) {
  test(`performChange on ${kind} hides nested changes only from observers that accept its type`, () => {
    const object = make({ n: 0 });
    const accepting = (...types) =>
      recording(object, (target, callback) => Object.observe(target, callback, types));
    const [outer, inner, low] = [
      accepting("outer", "inner", "update"),
      accepting("inner", "update"),
      accepting("update"),
    ];
    const notifier = Object.getNotifier(object);
    notifier.performChange("outer", () => {
      notifier.performChange("inner", () => ({ n: ++object.n }));
      return { object: "ignored", by: 1 };
    });
    assert.throws(() => notifier.performChange("outer", () => (++object.n, assert.fail())));
    notifier.notify({ type: "update", name: "computed" });
    const [first, second, computed] = [
      { name: "n", oldValue: 0 },
      { name: "n", oldValue: 1 },
      { name: "computed" },
    ].map((fields) => ({ type: "update", ...fields }));
    assert.deepEqual(outer(), [{ type: "outer", by: 1 }, computed]);
    assert.deepEqual(inner(), [{ type: "inner", n: 1 }, second, computed]);
    assert.deepEqual(low(), [first, second, computed]);
    assert.throws(() => notifier.notify({}), TypeError);
  });
}

test("a deep observer receives changes of objects that are added later, with their path", () => {
  const root = observable({});
  const records = recording(root, (target, callback) =>
    Object.observe(target, callback, { deep: true }),
  );
  root.list = [{ done: false }];
  const [item] = root.list;
  item.done = true;
  root.list.pop();
  item.done = false;
  assert.deepEqual(
    records().map(({ type, path }) => [type, ...path]),
    [["add"], ["update", "list", 0], ["splice", "list"]],
  );
  assert.throws(() => Object.observe({}, () => {}, { deep: true }), /observable\(\)/);
});

test("frozen objects and cycles can be observed", () => {
  const frozen = Object.freeze({ inner: {} });
  assert.equal(observable(frozen).inner, frozen.inner);
  assert.equal(Object.getNotifier(frozen), null);
  const ring = observable({});
  ring.next = { back: ring };
  const records = recording(ring);
  ring.next.back.n = 1;
  assert.deepEqual(records(), [{ type: "add", name: "n" }]);
});

test("a raw object reports its net change without any further call", async () => {
  const [sealed, object] = [Object.seal({ a: 1 }), { a: 1, b: 2 }];
  const alive = setInterval(() => {}, 1000); // the poller does not keep the process alive
  Object.observe(sealed, () => {});
  const delivered = new Promise((resolve) => Object.observe(object, resolve));
  await turn();
  Object.freeze(sealed);
  object.a = 2;
  object.a = 3;
  delete object.b;
  assert.deepEqual(await delivered, [
    { object, type: "update", name: "a", oldValue: 1 },
    { object, type: "delete", name: "b", oldValue: 2 },
  ]);
  clearInterval(alive);
});

test("a raw array reports one splice for a change of its length", () => {
  const array = [1, 2, 3];
  const records = recording(array, Array.observe);
  array.splice(1, 1, "a", "b");
  assert.deepEqual(records(), [{ type: "splice", index: 1, removed: [2], addedCount: 2 }]);
  array[0] = 0;
  assert.deepEqual(records(), [{ type: "update", name: "0", oldValue: 1 }]);
});

test("a timer runs only while a raw object is observed, and holds neither the object nor the process", () => {
  const script = `
    import assert from "node:assert/strict";
    import { setTimeout as sleep } from "node:timers/promises";
    import { observable } from "${new URL("../dist/object-observe.js", import.meta.url)}";
    let timers = 0;
    const native = setTimeout;
    globalThis.setTimeout = (...all) => (++timers, native(...all));
    const proxy = Object.observe(observable({}), () => {});
    proxy.a = 1;
    await sleep(1);
    assert.equal(timers, 0);
    const raw = new WeakRef(Object.observe({}, () => {}));
    await sleep(1);
    assert.ok(timers > 0);
    gc();
    assert.equal(raw.deref(), undefined);
    globalThis.kept = Object.observe({}, () => {});`;
  execFileSync(process.execPath, ["--expose-gc", "--input-type=module", "--eval", script], {
    timeout: 60_000,
  });
});

test("invalid arguments throw TypeError", () => {
  for (const call of [
    () => Object.observe(1, () => {}),
    () => Object.observe({}),
    () =>
      Object.observe(
        {},
        Object.freeze(() => {}),
      ),
    () => Object.observe({}, () => {}, null),
    () => Array.unobserve([], 1),
    () => Object.getNotifier("text"),
    () => Object.deliverChangeRecords(),
    () => observable(null),
  ]) {
    assert.throws(call, TypeError);
  }
});
