// The work of the JavaScript client's recoveries, counted in calls, against a real hub.
import assert from "node:assert/strict";
import test from "node:test";
import * as Y from "yjs";
import { Reapplier } from "../../../clients/js/dist/recovery/reapply.js";
import { Translation } from "../../../clients/js/dist/recovery/translation.js";
import { Version } from "../../../clients/js/dist/document/version.js";
import { offlineSyncer } from "../support/js_support.mjs";
import { startHub, syncer, syncerDefaults, unique } from "../support/support.mjs";

syncerDefaults.strictLists = false;

const hub = await startHub();
const [owner, writer] = [syncer(hub, "owner"), offlineSyncer(hub, "writer")];
test.after(async () => {
  await Promise.all([owner.close(), writer.close()]);
  await hub.stop();
});

const schema = { properties: { rows: { items: { properties: { title: { type: "string" } } } }, cells: { items: { type: "string" } }, title: { type: "string" } } };
const records = (count) => Array.from({ length: count }, (_, n) => ({ id: `r${n}`, title: `Task ${n}` }));

/** Returns the writer's copy of a new object, which is offline, and the owner's. */
async function openOffline(initial) {
  const theirs = await owner.create(unique(), initial, { access: "open", schema });
  await writer.goOnline();
  const ours = await writer.subscribe(theirs.url);
  ours.on("rejected", () => {});
  await writer.goOffline();
  return [ours, theirs];
}

/** Counts the calls of a method during `work`. A mock would record a stack for each. */
async function callsOf(holder, name, work) {
  const method = holder[name];
  let calls = 0;
  holder[name] = function (...all) {
    ++calls;
    return method.apply(this, all);
  };
  await work().finally(() => (holder[name] = method));
  return calls;
}

async function assertLinear(workFor) {
  const [few, many] = [await workFor(30), await workFor(150)];
  assert.ok(few > 0 && many <= 7 * few, `${few} for 30, and ${many} for 150`);
}

test("a catch-up does not pass over the queue for each update", async () => {
  await assertLinear(async (count) => {
    const [ours, theirs] = await openOffline({ rows: records(2 * count), cells: Array(2 * count).fill(""), added: {} });
    for (let n = 0; n < count; ++n) {
      ours.transact(() => (ours.value.added[n] = { title: (ours.value.cells[n] = ours.value.rows[n].title = "ours") }));
      theirs.transact(() => (theirs.value.added[count + n] = { title: (theirs.value.cells[count + n] = theirs.value.rows.pop().title) }));
    }
    await theirs.flush();
    let reads = 0;
    const { outbox } = ours.replica;
    outbox.replace(outbox.items.map((item) => new Proxy(item, { get: (_, key) => (key !== "sequence" && ++reads, item[key]) })));
    const lookups = await callsOf(ours.doc.store.clients, "get", writer.goOnline);
    assert.deepEqual([ours.toJSON(), ours.rejected], [await owner.read(ours.url), []]);
    return reads + lookups;
  });
});

const IMPORTS = {
  "new rows": ({ rows }, n, title) => rows.push({ id: `new${n}`, title }),
  "changed rows": ({ rows }, n, title) => (rows[n].title = title),
};
for (const [name, write] of Object.entries(IMPORTS)) {
  test(`a rejection among ${name} does not replay the accepted ones`, async () => {
    const [ours] = await openOffline({ rows: records(200) });
    for (let n = 0; n < 200; ++n) write(ours.value, n, n % 10 === 0 ? null : "imported");
    const reads = await callsOf(Reapplier.prototype, "read", writer.goOnline);
    assert.ok(reads >= 200 && reads <= 600, `${reads} edits were read`);
    assert.deepEqual([ours.rejected.length, ours.value.rows.filter(({ title }) => title === "imported").length], [20, 180]);
    assert.deepEqual(ours.toJSON(), await owner.read(ours.url));
  });
}

const BETWEEN_REJECTIONS = {
  moves: ({ rows }) => rows.push(rows.shift()),
  removals: ({ rows }) => rows.shift(),
  "moves of changed rows": async ({ rows }) => {
    rows[0].title = "moved";
    await new Promise(setImmediate);
    rows.push(rows.shift());
  },
};
for (const [name, write] of Object.entries(BETWEEN_REJECTIONS)) {
  test(`rejections between ${name} do not build the document for each`, async () => {
    const [ours] = await openOffline({ rows: records(1000) });
    for (let n = 0; n < 10; ++n) {
      ours.value.rows[500].title = null;
      await write(ours.value);
    }
    const built = await callsOf(Y.Item.prototype, "integrate", writer.goOnline);
    assert.ok(built >= 2900 && built < 7000, `${built} items were built`);
    assert.deepEqual([ours.rejected.length, ours.value.rows[0].id, ours.toJSON()], [10, "r10", await owner.read(ours.url)]);
  });
}

test("a rejection does not pass over the queue", async () => {
  await assertLinear(async (count) => {
    const [ours] = await openOffline({ rows: [] });
    for (let n = 0; n < 5 * count; ++n) ours.transact(() => ours.value.rows.push({ id: `new${n}`, title: n % 10 === 0 ? null : "imported" }));
    let reads = 0;
    const { outbox } = ours.replica;
    outbox.replace(outbox.items.map((item) => new Proxy(item, { get: (_, key) => (++reads, item[key]) })));
    await writer.goOnline();
    assert.deepEqual([ours.rejected.length, ours.toJSON()], [count / 2, await owner.read(ours.url)]);
    return reads;
  });
});

test("one rejection builds the document once, and translates no unchanged ID", async () => {
  const [ours] = await openOffline({ title: "Plan", rows: records(300) });
  ours.value.title = null;
  let built;
  const translated = await callsOf(Translation.prototype, "runsIn", async () => (built = await callsOf(Y.Item.prototype, "integrate", writer.goOnline)));
  assert.equal(ours.value.title, "Plan");
  assert.ok(translated < 50 && built >= 900 && built < 950, `${translated} IDs were translated, and ${built} items built`);
});

test("resuming a report for each record does not read the list for each", async () => {
  await assertLinear(async (count) => {
    const [ours, theirs] = await openOffline({ rows: records(count), done: [] });
    for (const row of ours.value.rows) row.title = "ours";
    theirs.value.done.push(...theirs.value.rows.splice(0).slice(count / 2));
    await theirs.flush();
    await writer.goOnline();
    assert.equal(ours.rejected.length, count);
    const reads = await callsOf(Version.prototype, "member", () => Promise.all(ours.rejected.map((edit) => writer.resume(edit))));
    assert.deepEqual([...ours.toJSON().rows, ...ours.toJSON().done], records(count).map(({ id }) => ({ id, title: "ours" })));
    return reads;
  });
});

/** Returns both copies of a list of 1,000 records, after the hub has rejected each of the writer's `edits`. */
async function rejectEach(edits) {
  const [ours, theirs] = await openOffline({ rows: records(1000) });
  for (const edit of edits) ours.transact(() => edit(ours.value.rows));
  await owner.setSchema(ours.url, { properties: { rows: { minItems: 1000, items: { properties: { title: { maxLength: 8 } } } } } });
  await writer.goOnline();
  assert.equal(ours.rejected.length, edits.length);
  await owner.setSchema(ours.url, {});
  return [ours, theirs];
}

test("resuming an edit of a list reads only the elements near it", async () => {
  const edits = [
    (rows) => (rows[300].title = "A long title"),
    (rows) => rows.push({ id: "new", title: "A long title" }),
    (rows) => rows.splice(600, 1),
    (rows) => rows.splice(700, 1, "text", { title: "A long title" }),
  ];
  const [ours, theirs] = await rejectEach(edits);
  theirs.value.rows.splice(500, 3);
  await theirs.flush();
  await writer.ping();
  for (const edit of ours.rejected) {
    const reads = await callsOf(Y.ContentType.prototype, "getContent", () => writer.resume(edit));
    assert.ok(reads < 50, `${reads} elements were read for ${JSON.stringify(edit.writes)}`);
  }
  const expected = records(1000);
  for (const edit of edits) edit(expected);
  expected.splice(500, 3);
  assert.deepEqual(ours.toJSON().rows, expected);
});

test("a resumed removal finds its element far from its index", async () => {
  const [ours, theirs] = await rejectEach([(rows) => rows.splice(900, 1)]);
  theirs.value.rows.splice(0, 400);
  await theirs.flush();
  await writer.ping();
  await writer.resume(ours.rejected[0]);
  assert.deepEqual(ours.toJSON().rows, records(1000).filter((_, n) => n >= 400 && n !== 900));
});

test("merging many records that two users have created does not decode the edit for each", async () => {
  await assertLinear(async (count) => {
    const [ours, theirs] = await openOffline({ byId: {} });
    for (const each of [ours, theirs]) each.transact(() => records(count).forEach((record) => (each.value.byId[record.id] = record)));
    await theirs.flush();
    const structs = await callsOf(Y.UpdateDecoderV1.prototype, "readInfo", writer.goOnline);
    assert.deepEqual([Object.values(ours.toJSON().byId), ours.rejected], [records(count), []]);
    return structs;
  });
});
