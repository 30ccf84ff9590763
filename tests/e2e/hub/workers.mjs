// The work on a large document runs on the hub's worker threads, not on those that serve clients.
// The tests compare the CPU time of threads with each other, so the machine's speed does not matter.
import assert from "node:assert/strict";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import * as Y from "yjs";
import { joinRoom } from "../support/frames.mjs";
import { run, startHub, temporaryDirectory, within } from "../support/support.mjs";

const ROWS = 40_000;
const doc = new Y.Doc();
const row = (id) => new Y.Map(Object.entries({ id, name: `row ${id}`, done: id % 3 === 0 }));
doc.getMap("data").set("rows", Y.Array.from(Array.from({ length: ROWS }, (_, id) => row(id))));
const state = Y.encodeStateAsUpdate(doc);

const data = temporaryDirectory();
// A state is compressed on the thread of its connection, in parts, which would blur the comparison.
const options = { data, more: ["--no-compression"] };
let hub = await startHub(options);
test.after(() => hub.stop());

/** `{ name, nanoseconds }` of each of the hub's threads, by thread id. */
function threads() {
  const folder = `/proc/${hub.child.pid}/task`;
  const read = (id, file) => readFileSync(`${folder}/${id}/${file}`, "utf8").trim();
  const entry = (id) => [id, { name: read(id, "comm"), nanoseconds: Number.parseInt(read(id, "schedstat")) }];
  return new Map(readdirSync(folder).map(entry));
}

/** Asserts that the workers spend more time on `work` than any other thread does. */
async function assertOnWorkers(work) {
  const before = threads();
  await work();
  let workers = 0;
  let other = 0;
  for (const [id, { name, nanoseconds }] of threads()) {
    const spent = nanoseconds - (before.get(id)?.nanoseconds ?? 0);
    if (name === "syncline-worker") workers += spent;
    else other = Math.max(other, spent);
  }
  assert.ok(workers > other, `the workers ran for ${workers} ns, another thread for ${other} ns`);
}

test("a large update", async () => {
  let onStatus;
  const stored = new Promise((resolve) => (onStatus = resolve));
  const writer = await joinRoom(hub, "table", { onStatus });
  await assertOnWorkers(async () => {
    writer.update(state);
    assert.equal(await within(stored, "acknowledgement"), true);
  });
  writer.close();
});

test("an import", async () => {
  const file = join(temporaryDirectory(), "table.yjs");
  writeFileSync(file, state);
  await assertOnWorkers(async () => {
    const { status, stderr } = await run(["import", "copy", file, "--format", "yjs-v1", "--access", "open"], hub.env);
    assert.equal(status, 0, stderr);
  });
});

test("the first join after a restart", async () => {
  await hub.stop();
  hub = await startHub(options);
  let reader;
  await assertOnWorkers(async () => (reader = await joinRoom(hub, "table")));
  assert.deepEqual(Y.encodeStateVectorFromUpdate(reader.state), Y.encodeStateVector(doc));
  reader.close();
});

test("an export as JSON", async () => {
  await assertOnWorkers(async () => {
    const response = await fetch(`http://127.0.0.1:${hub.port}/api/v1/objects/table/data`);
    assert.equal((await response.json()).rows.length, ROWS);
  });
});
