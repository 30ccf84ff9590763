// A hub rejects what would not fit into its memory, and goes on.
import assert from "node:assert/strict";
import { statSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import test from "node:test";
import { Syncer } from "@syncline/client";
import { WebSocket } from "ws";
import { until } from "../../support/until.mjs";
import { assertStayedWithin, deleteWhatCannotBeLoaded, errorOf, fill, keepLoaded, starter, withMemory } from "../support/memory_support.mjs";
import { noise, request, succeeds } from "../support/space_support.mjs";
import { as, run, startHub, temporaryDirectory, within } from "../support/support.mjs";
import { metricOf, rowsOf, storeTables, unlessShort } from "../support/tables.mjs";
import { MIB } from "../support/volume.mjs";
import { writeConfig } from "../support/webhook_receiver.mjs";

test("a hub outlives objects that fill it, also after a kill", async (t) => {
  const start = starter(t);
  let hub = await start(withMemory(512));
  const draw = () => noise(12 * MIB);
  assert.equal(await fill(hub, "first", draw), "413 object_full");
  const reader = await keepLoaded(t, hub, "first");
  assert.equal(await fill(hub, "second", draw), "503 memory");
  await succeeds(hub, "POST", "", { url: "small", data: { note: noise(50_000) } });
  await reader.close();
  assertStayedWithin(hub, 512);
  await hub.stop("SIGKILL");
  hub = await start(withMemory(512));
  await succeeds(hub, "GET", "/first/update");
  for (const url of ["first", "second", "small"]) await succeeds(hub, "PUT", `/${url}/data/k0`, 1);
  await succeeds(hub, "DELETE", "/first");
  for (const key of "abc") await succeeds(hub, "PUT", `/second/data/${key}`, draw());
  assertStayedWithin(hub, 512);
});

// An rlimit is best effort, so only this test has one: no request comes near it. `make soak` runs memory_rlimit.mjs.
for (const resource of ["data", "as"]) {
  test(`a hub under the rlimit ${resource} reads more tables than fit`, { skip: process.platform !== "linux" }, async (t) => {
    const [data, count] = [temporaryDirectory(), 80];
    const filler = await startHub({ data });
    await storeTables(filler, count);
    await filler.stop();
    const hub = await starter(t, ["prlimit", `--${resource}=${320 * MIB}`, "--core=0"], data)();
    for (let n = 0; n < count; n++) assert.equal((await succeeds(hub, "GET", `/table${n}/data/rows/1/name`)).json, "row 1");
    assert.equal(await metricOf(hub, "memory_limit_bytes"), 320 * MIB);
    assert.ok((await metricOf(hub, "objects_loaded")) < count);
  });
}

test("a hub reads and migrates more tables than fit", async (t) => {
  const [start, count] = [starter(t), 60];
  const filler = await start();
  await storeTables(filler, count);
  await filler.stop();
  const hub = await start(withMemory(192));
  for (let n = 0; n < count; n++) assert.equal((await succeeds(hub, "GET", `/table${n}/data/rows/1/name`)).json, "row 1");
  const migrated = await run(["schema", "table1*", writeConfig({ required: ["rows"] }), ...as("alice")], hub.env);
  assert.equal(migrated.status, 0, migrated.stderr);
  assertStayedWithin(hub, 192);
});

test("an object with a history cannot outgrow the limit", async (t) => {
  const hub = await starter(t)(withMemory(256, { history: ["**"] }));
  assert.match(await fill(hub, "album", () => noise(4 * MIB)), /^(413 object_full|503 memory)$/);
  await unlessShort(hub, "POST", "/album/revert", { at: 2 });
  await succeeds(hub, "DELETE", "/album");
  assertStayedWithin(hub, 256);
});

test("a revert to a large version waits until the hub has the memory for it", async (t) => {
  const start = starter(t);
  const options = withMemory(128, { history: ["large"] });
  let hub = await start(options);
  await storeTables(hub, 30);
  await succeeds(hub, "POST", "", { url: "large", data: { rows: rowsOf(18_000) } });
  await succeeds(hub, "DELETE", "/large/data/rows");
  await succeeds(hub, "POST", "/large/compact", {});
  await hub.stop();
  hub = await start(options);
  const reader = await keepLoaded(t, hub, "large");
  for (let n = 0; await unlessShort(hub, "GET", `/table${n}/data/rows/0`); n++) await reader.subscribe(`table${n}`, { only: ["/none"] });
  // This leaves room for the version, but not for the revert.
  for (let n = 0; n < 3; n++) await reader.unsubscribe(`table${n}`);
  assert.equal(errorOf(await request(hub, "POST", "/large/revert", { at: 1 })), "503 memory");
  await reader.close();
  await until(() => unlessShort(hub, "POST", "/large/revert", { at: 1 }), "the revert");
  assert.equal((await succeeds(hub, "GET", "/large/data/rows/17999/name")).json, "row 17999");
  assertStayedWithin(hub, 128);
});

test("open objects whose values are rewritten take little memory and disk", async (t) => {
  const hub = await starter(t)();
  const urls = ["a", "b", "c", "d"];
  for (const url of urls) await succeeds(hub, "POST", "", { url });
  await keepLoaded(t, hub, ...urls);
  for (let round = 0; round < 80; round++) await Promise.all(urls.map((url) => succeeds(hub, "PUT", `/${url}/data/report`, noise(100_000))));
  // The reports have 32 MB in all.
  assertStayedWithin(hub, 24);
  await hub.stop();
  assert.ok(statSync(join(hub.data, "syncline.db")).size < 6 * MIB);
});

test("one large table leaves room for other writes, and is compacted only if that fits", async (t) => {
  const start = starter(t);
  let hub = await start();
  await storeTables(hub, 30);
  await hub.stop();
  hub = await start(withMemory(256, { history: ["**"] }));
  await succeeds(hub, "POST", "", { url: "large" });
  await keepLoaded(t, hub, "large");
  let parts = 0;
  while ((await request(hub, "PUT", `/large/data/part${parts}`, rowsOf(1000))).status === 204) parts++;
  assert.ok(parts > 50, `${parts} parts`);

  const others = Array.from({ length: 30 }, (_, n) => `table${n}`);
  const reader = await keepLoaded(t, hub, ...others.slice(0, 8));
  for (const url of others.slice(0, 8)) await until(() => unlessShort(hub, "PUT", `/${url}/data/more`, rowsOf(500)), `a write to ${url}`);
  for (const url of others.slice(8)) if (await unlessShort(hub, "GET", `/${url}/data/rows/0`)) await reader.subscribe(url, { only: ["/none"] });
  assert.equal(errorOf(await request(hub, "POST", "/large/compact", {})), "503 memory");
  const ops = [{ op: "set", pointer: "/part1/0/sum", value: 7 }, { op: "test", pointer: "/part2/0/sum", value: 7 }];
  assert.equal(errorOf(await request(hub, "POST", "/large/edit", { ops })), "409 test_failed");

  await reader.close();
  await succeeds(hub, "DELETE", "/large/data/part0");
  await until(() => unlessShort(hub, "POST", "/large/compact", {}), "the compaction");
  assert.equal((await succeeds(hub, "GET", `/large/data/part${parts - 1}/999/name`)).json, "row 999");
  assertStayedWithin(hub, 256);
});

test("large messages that arrive at a full hub wait until they fit", async (t) => {
  const hub = await starter(t)(withMemory(128));
  const connect = (options) => {
    const Socket = class extends WebSocket {
      constructor(url, protocols) {
        super(url, protocols, options);
      }
    };
    const syncer = new Syncer({ url: hub.url, identity: "hyperty://example.org/alice", WebSocket: Socket });
    t.after(() => syncer.close());
    return syncer;
  };
  const notes = await Promise.all([true, true, false, false].map((perMessageDeflate, n) => connect({ perMessageDeflate }).create(`note${n}`, {})));
  const rows = Object.fromEntries(Array.from({ length: 2000 }, (_, n) => [`row${n}`, noise(2000)]));
  for (let n = 0; n < 40; n++) await until(() => unlessShort(hub, "POST", "", { url: `sheet${n}`, data: { rows } }), "the creation");
  const reader = connect();
  await assert.rejects(async () => {
    for (let n = 0; n < 40; n++) await reader.subscribe(`sheet${n}`);
  }, { reason: "memory" });

  const text = noise(4 * MIB);
  for (const note of notes) note.value.text = text;
  const bodies = [...Array(8).fill(noise(12 * MIB)), Array(900_000).fill(1)];
  const answers = await Promise.all(bodies.map((body) => request(hub, "PUT", "/note0/data/more", body)));
  assert.deepEqual(new Set(answers.map(errorOf)), new Set(["503 memory"]));
  await reader.close();
  for (const note of notes) await within(note.flush(), "the acknowledgement");
  for (const n of notes.keys()) await until(async () => (await unlessShort(hub, "GET", `/note${n}/data/text`))?.json === text, "the text");
  assertStayedWithin(hub, 128);
});

test("objects in use are not unloaded, so a further one gets 503 until they are closed", async (t) => {
  const start = starter(t);
  let hub = await start();
  await storeTables(hub, 30);
  await hub.stop();
  hub = await start(withMemory(64));
  const reader = new Syncer({ url: hub.url, identity: "hyperty://example.org/alice", WebSocket });
  t.after(() => reader.close());
  let n = 0;
  while (await unlessShort(hub, "GET", `/table${n}/data/rows/0`)) await reader.subscribe(`table${n++}`);
  assert.ok(n > 3);
  const ops = [{ op: "set", pointer: "/note", value: 1 }];
  assert.equal(errorOf(await request(hub, "POST", `/table${n}/edit`, { ops })), "503 memory");
  await assert.rejects(reader.edit(`table${n}`, ops), { code: 503, reason: "memory" });
  const migrated = await run(["schema", `table${n}`, writeConfig({ required: ["rows"] }), ...as("alice")], hub.env);
  assert.match(migrated.stderr, /slowing down[^]*too little memory/);
  assert.ok((await metricOf(hub, "memory_refusals_total")) > 0);
  await reader.close();
  await until(async () => (await metricOf(hub, "sessions")) === 0, "the end of the session");
  await succeeds(hub, "GET", `/table${n}/data/rows/0`);
});

test("a small hub converts Markdown that fits, and rejects what does not", async (t) => {
  const hub = await starter(t)(withMemory(512));
  const write = (paragraphs) => {
    const address = `http://127.0.0.1:${hub.port}/api/v1/objects/handbook/data?identity=hyperty://example.org/alice&as=markdown&editor=tiptap&root=default`;
    const text = "A paragraph has some words, and **bold** ones, in it to fill the line a little more.\n\n".repeat(paragraphs);
    return fetch(address, { method: "PUT", headers: { "Content-Type": "application/json" }, body: JSON.stringify(text) });
  };
  await succeeds(hub, "POST", "", { url: "handbook" });
  assert.equal((await write(12_000)).status, 204);
  assert.equal((await write(100_000)).status, 413);
});

test("a client's edit waits for the memory that deleted values free", async (t) => {
  const hub = await starter(t)(withMemory(64));
  const identity = "hyperty://example.org/alice";
  const syncer = new Syncer({ url: hub.url, identity, WebSocket });
  t.after(() => syncer.close());
  assert.equal(await fill(hub, "full", () => noise(MIB)), "503 memory");
  await keepLoaded(t, hub, "full");
  await succeeds(hub, "POST", "", { url: "board" });
  const board = await syncer.subscribe("board");
  const rejections = async () => /^syncline_updates_refused_total (\d+)/m.exec(await (await fetch(`http://127.0.0.1:${hub.port}/metrics`)).text())[1];
  const before = await rejections();
  board.data.set("picture", noise(5 * MIB));
  await until(async () => (await rejections()) !== before, "the rejection");
  // A document frees deleted values only once they are half of it, and the edit needs room for eight copies.
  for (let key = 0; (await request(hub, "DELETE", `/full/data/k${key}`)).status === 204 && key < 100; ) key++;
  await until(async () => (await request(hub, "GET", "/board/data/picture")).status === 200, "the edit");
});

test("only its owner deletes an object that is too large to load", (t) => deleteWhatCannotBeLoaded(starter(t)));

test("a rewrite that does not fit is rejected, and the object stays as it was", async (t) => {
  const hub = await starter(t)(withMemory(64));
  await fill(hub, "full", () => noise(MIB));
  const before = await succeeds(hub, "GET", "/full/data/k0");
  assert.equal(errorOf(await request(hub, "POST", "/full/compact", { erase_history: true })), "503 memory");
  assert.equal((await succeeds(hub, "GET", "/full/data/k0")).json, before.json);
  await succeeds(hub, "DELETE", "/full/data/k0");
});
