// A call of the JavaScript client with default options succeeds only if it has done its job.
import "fake-indexeddb/auto";
import assert from "node:assert/strict";
import test from "node:test";
import { indexedDbStorage, Syncer } from "@syncline/client";
import { WebSocket } from "ws";
import * as Y from "yjs";
import { becomes, until } from "../../support/until.mjs";
import { offlineSyncer } from "../support/js_support.mjs";
import { memoryStorage } from "../support/memory_storage.mjs";
import { startHub, syncer, unique } from "../support/support.mjs";

const hub = await startHub();
const bob = syncer(hub, "bob");
test.after(() => bob.close().then(() => hub.stop()));
test.mock.method(console, "warn", () => {});

/** `hold` keeps the syncer's messages from the hub, although it stays connected. */
function start(t, options = {}) {
  const link = { hold: false };
  class Held extends WebSocket {
    send(...message) {
      if (!link.hold) super.send(...message);
    }
  }
  const ann = new Syncer({ url: hub.url, identity: "hyperty://example.org/ann", WebSocket: Held, ...options });
  ann.on("storageError", () => {});
  t.after(() => ann.close().catch(() => {}));
  return Object.assign(ann, { wiring: link });
}

/** Only the hub checks a JavaScript client's writes against the schema. */
const shopOf = (ann) => ann.create(unique(), { price: 1 }, { access: "open", schema: { properties: { price: { type: "number" } } } });

test("flushes that wait together fail once for a rejection that neither a listener nor a storage has", async (t) => {
  const ann = start(t);
  const [shop, other] = [await shopOf(ann), await shopOf(ann)];
  shop.value.price = "free";
  await Promise.all([assert.rejects(ann.flush(), { code: 422 }), assert.rejects(shop.flush(), { code: 422 }), other.flush()]);
  await ann.flush();

  shop.value.price = "later";
  await until(() => shop.rejected.length === 2, "the rejection");
  await assert.rejects(ann.flush(), { code: 422 });
  shop.value.price = "handled";
  await until(() => shop.rejected.length === 3, "the rejection");
  shop.rejected.forEach((edit) => ann.discard(edit));
  await ann.flush();
  await ann.close();
});

for (const keeper of ["syncer", "object", "storage", "failing storage"]) {
  test(`flush after a rejection that the ${keeper} gets`, async (t) => {
    const storage = keeper.endsWith("storage") ? memoryStorage() : undefined;
    const ann = start(t, { storage });
    const shop = await shopOf(ann);
    ({ syncer: ann, object: shop })[keeper]?.on("rejected", () => {});
    if (keeper === "failing storage") storage.failing.add("write");
    shop.value.price = "free";
    await (keeper === "failing storage" ? assert.rejects(ann.flush(), { code: 422 }) : ann.flush());
  });
}

test("close sends the last edits, and fails if the hub rejects one", async (t) => {
  const [ann, again] = [start(t), start(t)];
  const shop = await shopOf(ann);
  shop.value.price = 2;
  await ann.close();
  assert.equal(await bob.read(shop.url, "/price"), 2);

  (await again.subscribe(shop.url)).value.price = "free";
  await assert.rejects(again.close(), { code: 422 });
  assert.equal(again.state, "closed");
  await again.close();
});

for (const keeper of ["nothing", "a storage", "a failing storage", "the program"]) {
  test(`close with an unanswered edit that ${keeper} keeps`, async (t) => {
    const storage = keeper.endsWith("storage") ? memoryStorage() : undefined;
    const ann = start(t, { storage });
    const { url } = await shopOf(bob);
    const shop = await ann.subscribe(url, keeper === "the program" ? { doc: new Y.Doc() } : {});
    if (keeper === "a failing storage") storage.failing.add("write");
    ann.wiring.hold = true;
    shop.value.price = 2;
    const isLost = ["nothing", "a failing storage"].includes(keeper);
    await (isLost ? assert.rejects(ann.close(), { code: 409, reason: "unsent_edits", message: new RegExp(url) }) : ann.close());
    assert.equal(ann.state, "closed");
  });
}

for (const by of ["flush", "itself"]) {
  test(`a storage that fails at the start is read again by ${by}`, async (t) => {
    const [storage, url] = [memoryStorage(), unique()];
    const before = offlineSyncer(hub, "ann", storage);
    await before.goOnline();
    const issue = await before.create(url, {}, { access: "open" });
    await before.flush();
    await before.goOffline();
    issue.value.photo = await issue.attach(new Uint8Array(3000));
    await before.close();

    for (const method of ["keys", "read", "write"]) storage.failing.add(method);
    const ann = start(t, { storage });
    await assert.rejects(ann.flush(), { code: 500, reason: "storage" });
    assert.equal(ann.syncStatus, null);
    storage.failing.clear();
    await (by === "flush" ? ann.flush() : becomes(() => ann.syncStatus, { unsent: 0, rejected: 0 }));
    assert.equal((await (await bob.subscribe(url)).download((await bob.read(url)).photo)).size, 3000);
  });
}

test("a sign-out whose deletion outlasts the timeout succeeds, and empties the lists", async (t) => {
  const memory = memoryStorage();
  let isSigningOut = false;
  const write = async (changes) => {
    await memory.write(changes);
    if (isSigningOut && changes.some(({ key, value }) => key === "object" && !value)) await ann.once("storageError");
  };
  const ann = start(t, { storage: { ...memory, write, mayBlock: true }, timeout: 3000 });
  const { url } = await shopOf(ann);
  const list = await ann.watchList(url);
  await until(() => list.entries.length === 1, "the entry");
  isSigningOut = true;
  await ann.signOut();
  assert.deepEqual([list.entries, [...memory.records.values()].filter((record) => record.url === url)], [[], []]);
});

const NOTE = { title: "Trip", text: "gate 12" };
const PREVIEW = { only: ["/title"] };

for (const how of ["open", "closed", "unreadable", "another tab's"]) {
  test(`a preview leaves a whole stored copy whole, if that is ${how}`, async (t) => {
    const name = unique();
    const memory = memoryStorage();
    const storage = () => (how === "another tab's" ? indexedDbStorage(name) : memory);
    const { url } = await bob.create(unique(), NOTE);
    const ann = start(t, { storage: storage() });
    if (how === "another tab's") await ann.subscribe(url, PREVIEW).then(() => ann.save());
    const reader = how === "another tab's" ? start(t, { storage: storage() }) : ann;
    await reader.subscribe(url);
    await reader.save();
    if (how !== "open") await reader.unsubscribe(url);
    if (how === "unreadable") memory.failing.add("read");
    if (how === "another tab's") await until(() => ann.subscriptions.get(url).object.value.text, "the other paths");
    assert.deepEqual((await ann.subscribe(url, PREVIEW)).toJSON(), NOTE);
    memory.failing.clear();
    await ann.save();
    await ann.close();

    const offline = offlineSyncer(hub, "ann", storage());
    t.after(() => offline.close());
    assert.deepEqual((await offline.subscribe(url)).toJSON(), NOTE);
    await offline.goOnline();
    await offline.flush();
    await offline.forget(url);
    assert.deepEqual((await offline.subscribe(url, PREVIEW)).toJSON(), { title: "Trip" });
  });
}

test("indexedDbStorage asks once for persistent storage when it has unsent work, unless the program declines", async (t) => {
  const persist = t.mock.fn(async () => false);
  Object.defineProperty(globalThis, "navigator", { value: { storage: { persist } }, configurable: true });
  t.after(() => delete globalThis.navigator);
  const [{ url }, name] = [await shopOf(bob), unique()];
  const asked = [];
  for (const [options, edits] of [[{}, 0], [{ persist: false }, 1], [{}, 0], [{}, 2]]) {
    persist.mock.resetCalls();
    const ann = offlineSyncer(hub, "ann", indexedDbStorage(name, options));
    if (asked.length === 0) await ann.goOnline();
    const shop = await ann.subscribe(url);
    for (let count = 0; count < edits; count++) await (++shop.value.price, ann.save());
    await ann.close();
    asked.push(persist.mock.callCount());
  }
  assert.deepEqual(asked, [0, 0, 1, 1]);
  assert.throws(() => indexedDbStorage(name, { persistent: false }), { code: 400 });
});

test("a value that would not arrive as it is throws", async (t) => {
  const ann = start(t);
  const shop = await shopOf(ann);
  shop.awareness.setLocalState({ name: "Ann" });
  for (const value of [new Map([["a", 1]]), new Set([1])]) {
    assert.throws(() => shop.awareness.setLocalStateField("tags", value), { code: 400, message: /Map or Set/ });
    assert.deepEqual(shop.awareness.getLocalState(), { name: "Ann" });
    for (const call of [
      () => ann.sendEvent(shop.url, "moved", { value }),
      () => ann.execute(shop.url, "move", [value]),
      () => ann.setAccess(shop.url, { rules: value }),
      () => ann.setSchema(shop.url, { properties: value }),
      () => ann.create(unique(), {}, { schema: { properties: value } }),
    ])
      await assert.rejects(call, { code: 400, message: /Map or Set/ });
  }
  await assert.rejects(ann.sendEvent(shop.url, "moved", { then() {} }), { code: 400, message: /function/ });
});
