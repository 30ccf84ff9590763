// The work that the JavaScript client gives IndexedDB, and its locks on a page without the Web Locks API.
import "fake-indexeddb/auto";
import assert from "node:assert/strict";
import test from "node:test";
import { indexedDbStorage } from "@syncline/client";
import { offlineSyncer } from "../support/js_support.mjs";
import { startHub, unique, within } from "../support/support.mjs";

Object.defineProperty(globalThis, "navigator", { value: {} });
const { IDBDatabase, IDBObjectStore } = globalThis;
const hub = await startHub();
test.after(() => hub.stop());

/** Counts the writing transactions that are open at once. */
function watchTransactions(t) {
  const counts = { open: 0, most: 0 };
  const begin = IDBDatabase.prototype.transaction;
  t.mock.method(IDBDatabase.prototype, "transaction", function (...given) {
    const transaction = begin.apply(this, given);
    if (transaction.mode === "readonly") return transaction;
    counts.most = Math.max(counts.most, ++counts.open);
    transaction.addEventListener("complete", () => --counts.open);
    return transaction;
  });
  return counts;
}

async function offlineWith(t, count) {
  const ann = offlineSyncer(hub, "ann", indexedDbStorage(unique()));
  t.after(() => ann.close());
  await ann.goOnline();
  const objects = [];
  const create = () => ann.create(unique(), { n: 0 });
  while (objects.length < count) objects.push(...(await Promise.all(Array.from({ length: Math.min(count, 20) }, create))));
  await ann.goOffline();
  await ann.save();
  return { ann, objects };
}

/** Two tabs whose clock moves only with `clock.now`. */
function twoTabs(t) {
  const [name, clock] = [unique(), { now: Date.now() }];
  for (const source of [Date, performance]) t.mock.method(source, "now", () => clock.now);
  return { first: indexedDbStorage(name), second: indexedDbStorage(name), clock };
}

/** Resolves when `storage` has tried to take or renew each of its leases. */
const round = async (storage) => (await storage.lock(unique()))();

test("400 stored objects reconnect with one transaction at a time for all leases", async (t) => {
  const { ann, objects } = await offlineWith(t, 400);
  for (const { value } of objects) value.n = 1;
  await ann.save();
  const counts = watchTransactions(t);
  await ann.goOnline();
  assert.ok(counts.most <= 2, `${counts.most} writing transactions at once`);
  await within(ann.save(), "the storage");
  assert.deepEqual(objects.filter(({ pending, value }) => pending > 0 || value.n !== 1), []);
});

test("an offline edit costs one read and one write", async (t) => {
  const { ann, objects } = await offlineWith(t, 1);
  const methods = ["get", "put", "getAll", "getAllKeys", "delete"].map((name) => t.mock.method(IDBObjectStore.prototype, name));
  for (let n = 1; n <= 10; ++n) {
    objects[0].value.n = n;
    await ann.save();
  }
  assert.deepEqual(methods.map(({ mock }) => mock.calls.length), [10, 10, 0, 0, 0]);
});

test("offline edits that overwrite nothing are not stored again and again", async (t) => {
  const { ann, objects } = await offlineWith(t, 1);
  const { mock } = t.mock.method(IDBObjectStore.prototype, "put");
  for (let n = 0; n < 200; ++n) {
    objects[0].value[`key${n}`] = "x".repeat(200);
    await ann.save();
  }
  const sizes = mock.calls.map((call) => call.arguments[0].length);
  const copies = sizes.reduce((sum, size) => sum + size) / (200 * sizes[0]);
  assert.ok(copies < 2, `each edit was stored ${copies} times`);
});

for (const rival of ["first", "second"]) {
  test(`a renewed lease keeps ${rival === "first" ? "its own" : "another"} tab waiting until its release`, async (t) => {
    const tabs = twoTabs(t);
    const release = await tabs.first.lock("a");
    let isGranted = false;
    const waiting = tabs[rival].lock("a").finally(() => (isGranted = true));
    for (let step = 0; step < 3; ++step) {
      tabs.clock.now += 2000;
      await round(tabs.first);
      await round(tabs[rival]);
    }
    assert.equal(isGranted, false);
    release();
    (await within(waiting, "the lease"))();
  });
}

test("a tab stops waiting for a lease that is never released", async (t) => {
  const { first, second, clock } = twoTabs(t);
  t.after(await first.lock("a"));
  const waiting = second.lock("a");
  for (let step = 0; step < 8; ++step) {
    clock.now += 2000;
    await round(first);
  }
  (await within(waiting, "the end of the wait"))();
});

test("the lease of a tab that has died expires", async (t) => {
  const { first, second, clock } = twoTabs(t);
  const release = await first.lock("a");
  const deletion = t.mock.method(IDBObjectStore.prototype, "delete", () => {});
  release();
  await first.close();
  assert.equal(deletion.mock.calls.length, 1);
  clock.now += 3001;
  (await within(second.lock("a"), "the lease"))();
});

test("a write notifies the watchers in its own tab and in others", async (t) => {
  const { first, second } = twoTabs(t);
  const seen = [first, second].map((storage) => new Promise((resolve) => t.after(storage.watch(resolve))));
  await first.write([{ url: "a", key: "k", value: new Uint8Array(1) }]);
  assert.deepEqual(await within(Promise.all(seen), "the notices"), Array(2).fill([{ url: "a", key: "k" }]));
});
