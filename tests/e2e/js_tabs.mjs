// JavaScript clients that share a storage, when one of them rebuilds the object.
import assert from "node:assert/strict";
import { join } from "node:path";
import test from "node:test";
import { fileStorage } from "@syncline/client/file-storage";
import { offlineSyncer } from "./js_support.mjs";
import { holds, startHub, syncer, temporaryDirectory, unique, when } from "./support.mjs";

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
  return { theirs, tab, one: tabs[0], two: tabs[1] };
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
  two.object.on("refused", ({ edit }) => refusals.push(edit.writes[0].value));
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
