// A syncer's status and its event `rejected`, across closed objects, reloads and tabs.
import assert from "node:assert/strict";
import test from "node:test";
import "fake-indexeddb/auto";
import { indexedDbStorage } from "@syncline/client";
import { offlineSyncer } from "../support/js_support.mjs";
import { startHub, syncer, unique, when, within } from "../support/support.mjs";

const hub = await startHub();
const bob = syncer(hub, "bob");
test.after(() => bob.close().then(() => hub.stop()));

const counts = (status) => status && `${status.unsent} ${status.rejected}`;

/** Starts one of Ann's tabs, offline. `labels` has each status that a page would show. */
function tab(t, database, options) {
  const ann = offlineSyncer(hub, "ann", database && indexedDbStorage(database), options);
  t.after(() => ann.close());
  ann.labels = [counts(ann.syncStatus)];
  ann.on("syncStatus", (status) => ann.labels.push(counts(status)));
  ann.shows = (expected) => when(() => ann.labels.at(-1) === expected, (check) => ann.on("syncStatus", check), `the status ${expected}`);
  return ann;
}

const issue = async () => (await bob.create(unique(), { title: "Leak" }, { access: "open" })).url;

for (const hasStorage of [true, false]) {
  test(`a write counts at once, and until it is acknowledged, ${hasStorage ? "with" : "without"} a storage`, async (t) => {
    const ann = tab(t, hasStorage ? unique() : undefined);
    assert.deepEqual(ann.labels, [hasStorage ? null : "0 0"]);
    await ann.goOnline();
    const [one, two] = [await ann.subscribe(await issue()), await ann.subscribe(await issue())];
    await ann.shows("0 0");
    await ann.goOffline();
    one.value.title = "Flood";
    assert.equal(counts(ann.syncStatus), "1 0");
    assert.equal(ann.syncStatus, ann.syncStatus);
    await ann.shows("1 0");
    one.value.status = "doing";
    two.data.set("title", "Crack");
    await ann.shows("2 0");
    await ann.goOnline();
    await ann.shows("0 0");
  });

  test(`an edit goes from unsent to rejected, ${hasStorage ? "with" : "without"} a storage`, async (t) => {
    const ann = tab(t, hasStorage ? unique() : undefined);
    await ann.goOnline();
    const object = await ann.subscribe(await issue());
    await ann.goOffline();
    object.value.title = "Flood";
    await ann.shows("1 0");
    const seen = [];
    for (const name of ["pending", "rebuilt", "changed", "rejected"]) object.on(name, () => seen.push(counts(ann.syncStatus)));
    ann.labels.length = 0;
    await bob.setAccess(object.url, "owner");
    await ann.goOnline();
    await ann.shows("0 1");
    assert.ok(seen.length > 0 && ![...seen, ...ann.labels].includes("0 0"), String([seen, ann.labels]));
    await bob.setAccess(object.url, "open");
    await when(() => object.mayWrite === "all", (check) => object.on("access", check), "the right");
    await ann.resume(object.rejected[0]);
    await ann.shows("0 0");
    assert.equal(await bob.read(object.url, "/title"), "Flood");
  });
}

test("objects that were made offline count until the hub has them", async (t) => {
  const ann = tab(t, unique());
  await ann.create(unique(), { title: "Leak" });
  await ann.unsubscribe((await ann.open(unique())).url);
  await ann.shows("2 0");
  await ann.goOnline();
  await ann.shows("0 0");
});

test("the status and the event cover a closed object after a reload", async (t) => {
  const [database, url] = [unique(), await issue()];
  const before = tab(t, database);
  await before.goOnline();
  const object = await before.subscribe(url);
  await before.goOffline();
  object.value.title = "Flood";
  await before.unsubscribe(url);
  assert.equal(counts(before.syncStatus), "1 0");
  await before.close();
  await bob.setAccess(url, "owner");

  const ann = tab(t, database);
  const reported = ann.once("rejected");
  await ann.goOnline();
  const event = await within(reported, "the event");
  assert.deepEqual([event.url, event.error.code, [event.edit]], [url, 403, await ann.rejected()]);
  await ann.shows("0 1");
  assert.ok(ann.labels[0] === null && !ann.labels.includes("0 0"), String(ann.labels));
  await ann.close();

  const later = tab(t, database);
  await later.shows("0 1");
  assert.deepEqual(later.labels, [null, "0 1"]);
  later.discard((await later.rejected())[0]);
  await later.shows("0 0");
});

test("a tab follows the work of another one", async (t) => {
  const [database, accepted, denied] = [unique(), await issue(), await issue()];
  const [writer, watcher] = [tab(t, database), tab(t, database)];
  await writer.goOnline();
  const objects = [await writer.subscribe(accepted), await writer.subscribe(denied)];
  await watcher.shows("0 0");
  await writer.goOffline();
  for (const object of objects) object.value.title = "Flood";
  await watcher.shows("2 0");
  watcher.labels.length = 0;
  await bob.setAccess(denied, "owner");
  await writer.goOnline();
  await watcher.shows("0 1");
  assert.ok(!watcher.labels.includes("0 0"), String(watcher.labels));
  writer.discard((await writer.rejected())[0]);
  await watcher.shows("0 0");
});

test("two tabs keep one rejected edit for a creation whose URL is taken", async (t) => {
  const [database, url] = [unique(), unique()];
  const tabs = [tab(t, database), tab(t, database)];
  await tabs[0].create(url, { steps: ["mop"] });
  await tabs[0].save();
  const objects = await Promise.all(tabs.map((each) => each.subscribe(url)));
  await bob.create(url, { steps: [] }, { access: "open" });
  await Promise.all(tabs.map((each) => each.goOnline()));
  for (const object of objects) await when(() => object.value.steps.length === 0, (check) => object.on("changed", check), "the hub's object");
  for (const each of tabs) await each.save();
  assert.deepEqual((await tab(t, database).rejected()).map(({ error }) => error.reason), ["exists"]);
});

test("closing does not count lost edits as saved, and a wipe leaves none", async (t) => {
  const ann = tab(t);
  await ann.goOnline();
  const object = await ann.subscribe(await issue());
  await ann.goOffline();
  object.value.title = "Flood";
  await ann.close();
  await ann.shows("1 0");
  assert.equal(counts(ann.syncStatus), "1 0");
  await ann.wipe();
  await ann.shows("0 0");
});

test("a copy that the hub has lost counts after a reload, until it is forgotten", async (t) => {
  const database = unique();
  let own = await startHub();
  t.after(() => own.stop());
  const start = () => offlineSyncer(own, "ann", indexedDbStorage(database));
  const shows = (ann, expected) => when(() => counts(ann.syncStatus) === expected, (check) => ann.on("syncStatus", check), `the status ${expected}`);
  const first = start();
  await first.goOnline();
  const { url } = await first.create(unique(), { title: "Leak" });
  await first.flush();
  await first.goOffline();
  await own.stop();
  own = await startHub({ port: own.port });
  await first.goOnline({ flush: false });
  await shows(first, "1 0");
  await first.close();
  const second = start();
  t.after(() => second.close());
  await shows(second, "1 0");
  await second.forget(url);
  await shows(second, "0 0");
});
