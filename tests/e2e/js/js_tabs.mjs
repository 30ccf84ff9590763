// JavaScript clients that share a storage, when one of them rebuilds the object.
import assert from "node:assert/strict";
import { join } from "node:path";
import test from "node:test";
import { fileStorage } from "@syncline/client/file-storage";
import { offlineSyncer } from "../support/js_support.mjs";
import { holds, startHub, syncer, temporaryDirectory, unique, when } from "../support/support.mjs";

const hub = await startHub();
const owner = syncer(hub, "owner");
const sessions = [owner];
test.after(async () => {
  await Promise.all(sessions.map((each) => each.close()));
  await hub.stop();
});

const SCHEMA = { properties: { label: { maxLength: 3 } } };

/** Opens a new object in two offline tabs. `tab()` starts a further one. */
async function twoTabs(initial) {
  const theirs = await owner.create(unique(), initial, { access: "open", schema: SCHEMA });
  const storage = fileStorage(join(temporaryDirectory(), "client.db"));
  const tab = () => sessions[sessions.push(offlineSyncer(hub, "alice", storage)) - 1];
  const tabs = [tab(), tab()];
  for (const each of tabs) {
    await each.goOnline();
    each.object = await each.subscribe(theirs.url);
    await each.flush();
    await each.goOffline();
  }
  return { theirs, storage, tab, one: tabs[0], two: tabs[1] };
}

test("a rejected value among overwrites takes no other member along", async () => {
  for (let round = 0; round < 8; ++round) {
    const { theirs, one } = await twoTabs({ x: 0, y: 0, label: "" });
    for (let step = 1; step <= 5; ++step) Object.assign(one.object.value, { x: step, y: step });
    await (one.object.value.label = "too long");
    Object.assign(one.object.value, { x: 6, y: 6 });
    await one.goOnline();
    assert.deepEqual(await owner.read(theirs.url), { x: 6, y: 6, label: "" });
    assert.deepEqual(one.object.rejected.map(({ writes }) => writes), [[{ type: "set", root: "data", path: ["label"], value: "too long" }]]);
  }
});

test("an edit is rejected once, its tab is told, and that tab's later edits stay", async () => {
  const { theirs, one, two } = await twoTabs({ label: "old", list: [] });
  const refusals = [];
  two.object.on("rejected", ({ edit }) => refusals.push(edit.writes[0].value));
  await (two.object.value.label = "too long");
  two.object.value.list.push({ n: 1 });
  await two.save();
  await one.goOnline();
  await one.save();
  two.object.value.list[0].n = 2;
  await two.goOnline();
  const expected = { label: "old", list: [{ n: 2 }] };
  assert.deepEqual([await owner.read(theirs.url), two.object.value, refusals], [expected, expected, ["too long"]]);
  assert.deepEqual([one.object.rejected.length, two.object.rejected.length], [1, 1]);
});

test("the edits of a closed tab that missed a compaction are reapplied, or kept with their path", async () => {
  const { theirs, tab, one, two } = await twoTabs({ list: ["old"], map: { gone: 1 }, doomed: {} });
  delete theirs.value.map.gone;
  await theirs.flush();
  await one.goOnline();
  await holds(two.object, ({ map }) => !map.gone, "the other tab's download");
  delete theirs.value.doomed;
  await one.goOffline();
  await Promise.all([theirs.once("rebuilt"), owner.compact(theirs.url)]);
  await one.goOnline();
  await one.close();
  two.object.value.list.push("new");
  two.object.value.map.gone = 2;
  two.object.value.doomed.note = "keep";
  await two.close();
  const next = tab();
  await next.goOnline();
  assert.deepEqual(await owner.read(theirs.url), { list: ["old", "new"], map: { gone: 2 } });
  assert.deepEqual((await next.rejected()).map(({ writes }) => writes), [[{ type: "set", root: "data", path: ["doomed", "note"], value: "keep" }]]);
});

test("an offline tab follows the other's merged edits, and learns that they were acknowledged", async () => {
  const { theirs, one, two } = await twoTabs({ list: [] });
  const long = (n) => `${n}`.repeat(20_000);
  for (let n = 0; n < 30; ++n) {
    one.object.value.list.push(long(n));
    await holds(two.object, ({ list }) => list.length === n + 1, "the edit");
  }
  assert.ok(one.object.pending < 30 && two.object.pending <= one.object.pending + 1, `${one.object.pending} and ${two.object.pending} pending`);
  await one.goOnline();
  await when(() => two.object.pending === 0, (check) => two.object.on("pending", check), "an empty queue");
  assert.deepEqual(await owner.read(theirs.url), two.object.value);
});

test("two offline tabs that create one list keep both elements", async () => {
  const { theirs, one, two } = await twoTabs({});
  one.object.value.list = ["one"];
  two.object.value.list = ["two"];
  await Promise.all([one.save(), two.save()]);
  await Promise.all([one.goOnline(), two.goOnline()]);
  assert.deepEqual((await owner.read(theirs.url, "/list")).sort(), ["one", "two"]);
});

/** Makes the tab `one` rebuild the stored copy, while the other tab keeps the old one. */
const REBUILDS = {
  async "a rejection"({ one, two }) {
    await (two.object.value.label = "too long");
    two.object.value.list.push("early");
    await two.save();
    await one.goOnline();
  },
  async "three compactions"({ theirs, one }) {
    await one.goOnline();
    for (let round = 0; round < 3; ++round) await Promise.all([theirs.once("rebuilt"), one.object.once("rebuilt"), owner.compact(theirs.url)]);
  },
};

/** Returns tabs of which `two` has replaced the list and a cell on a stale copy. All of them are closed. */
async function withStaleReplacements(rebuild) {
  const tabs = await twoTabs({ label: "", list: ["old"], cells: ["a", "b"] });
  await rebuild(tabs);
  await tabs.one.close();
  const { value } = tabs.two.object;
  delete value.list;
  value.list = ["new"];
  value.cells[0] = "first";
  await tabs.two.close();
  return tabs;
}

for (const [cause, rebuild] of Object.entries(REBUILDS)) {
  test(`a reloaded tab shows its saved edits offline, after another tab has rebuilt the copy for ${cause}`, async () => {
    const { theirs, tab } = await withStaleReplacements(rebuild);
    const reloaded = [tab(), tab()];
    const objects = await Promise.all(reloaded.map((each) => each.subscribe(theirs.url)));
    for (const { value } of objects) assert.deepEqual(value, { label: "", list: ["new"], cells: ["first", "b"] });
    objects[0].value.list.push("later");
    objects[0].value.cells[0] = "second";
    for (const each of reloaded) await each.goOnline();
    assert.deepEqual(await owner.read(theirs.url), { label: "", list: ["new", "later"], cells: ["second", "b"] });
  });
}

test("if a saved edit must wait for the hub's ID map, the writes that it takes away are kept as rejected", async () => {
  const { theirs, storage, tab } = await withStaleReplacements(REBUILDS["three compactions"]);
  // An earlier release stores no maps.
  for (const [url, key] of await storage.keys()) if (key.endsWith("maps")) await storage.write([{ url, key, value: null }]);
  const reloaded = tab();
  const object = await reloaded.subscribe(theirs.url);
  object.value.list.push("later");
  object.value.cells[0] = "second";
  object.value.label = "new";
  await reloaded.goOnline();
  assert.deepEqual(await owner.read(theirs.url), { label: "new", list: ["new"], cells: ["first", "b"] });
  assert.deepEqual(object.rejected.flatMap(({ writes }) => writes.map(({ inserted }) => inserted)).sort(), [["later"], ["second"]]);
});

test("such writes are also kept if the tab is reloaded again, after another tab has sent the saved edit", async () => {
  const { theirs, storage, tab } = await withStaleReplacements(REBUILDS["three compactions"]);
  for (const [url, key] of await storage.keys()) if (key.endsWith("maps")) await storage.write([{ url, key, value: null }]);
  const [reloaded, other, again] = [tab(), tab(), tab()];
  const { value } = await reloaded.subscribe(theirs.url);
  await other.subscribe(theirs.url);
  await other.goOnline();
  await other.close();
  assert.deepEqual(value.list, ["old"]);
  value.list.push("later");
  value.cells[0] = "second";
  value.label = "new";
  await reloaded.close();
  const object = await again.subscribe(theirs.url);
  await again.goOnline();
  assert.deepEqual(await owner.read(theirs.url), { label: "new", list: ["new"], cells: ["first", "b"] });
  assert.deepEqual(object.rejected.flatMap(({ writes }) => writes.map(({ inserted }) => inserted)).sort(), [["later"], ["second"]]);
});

test("such writes are also kept if another tab sends them together with the saved edit", async () => {
  const { theirs, storage, tab } = await withStaleReplacements(REBUILDS["three compactions"]);
  for (const [url, key] of await storage.keys()) if (key.endsWith("maps")) await storage.write([{ url, key, value: null }]);
  const [reloaded, next] = [tab(), tab()];
  const { value } = await reloaded.subscribe(theirs.url);
  value.list.push("later");
  await reloaded.close();
  await next.goOnline();
  await next.flush(); // the first flush may begin before the tab has read the other's edit
  assert.deepEqual(await owner.read(theirs.url, "/list"), ["new"]);
  assert.deepEqual((await next.rejected()).flatMap(({ writes }) => writes.map(({ inserted }) => inserted)), [["later"]]);
});

test("a reloaded tab shows the lists that two tabs have created in an object that the hub does not have yet", async () => {
  const [url, storage] = [unique(), fileStorage(join(temporaryDirectory(), "client.db"))];
  const start = () => sessions[sessions.push(offlineSyncer(hub, "alice", storage)) - 1];
  const tabs = [start(), start()];
  const open = (tab) => tab.open(url, { initial: { label: "" }, access: "open" });
  const objects = [await open(tabs[0]), await open(tabs[1])];
  objects.forEach(({ value }, at) => (value.list = [`tab ${at}`]));
  await Promise.all([tabs[0].close(), tabs[1].close()]);
  tabs.push(start());
  const { value } = await open(tabs[2]);
  assert.deepEqual([...value.list].sort(), ["tab 0", "tab 1"]);
  await tabs[2].goOnline();
  assert.deepEqual((await owner.read(url, "/list")).sort(), ["tab 0", "tab 1"]);
});

for (const first of [0, 1]) {
  test(`an edit that a reloaded tab has reapplied offline is there once, if the original of tab ${first} arrives first`, async () => {
    const { theirs, tab, one, two } = await twoTabs({});
    const tabs = [one, two];
    for (const each of tabs) await each.goOnline();
    for (const { socket } of tabs) socket._socket.cork();
    tabs.forEach(({ object }, at) => (object.value.list = [`tab ${at}`]));
    await Promise.all(tabs.map((each) => each.save()));
    await tabs[1 - first].goOffline();
    const reloaded = tab();
    const { value } = await reloaded.subscribe(theirs.url);
    value.list.push("later");
    tabs[first].socket._socket.uncork();
    await tabs[first].object.flush();
    for (const each of [reloaded, tabs[1 - first]]) await each.goOnline();
    assert.deepEqual((await owner.read(theirs.url, "/list")).sort(), ["later", "tab 0", "tab 1"]);
  });
}
