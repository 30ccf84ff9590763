// A hub rejects what would not fit into its memory, and goes on.
import assert from "node:assert/strict";
import process from "node:process";
import test from "node:test";
import { Syncer } from "@syncline/client";
import { WebSocket } from "ws";
import { deleteWhatCannotBeLoaded, errorOf, fill, withMemory } from "./memory_support.mjs";
import { until } from "./providers.mjs";
import { noise, request, succeeds } from "./space_support.mjs";
import { startHub, temporaryDirectory } from "./support.mjs";
import { MIB } from "./volume.mjs";

function starter(t, through = []) {
  const data = temporaryDirectory();
  return async (options = []) => {
    const hub = await startHub({ data, through, more: ["--threads", "2", ...options] });
    t.after(() => hub.stop("SIGKILL"));
    return hub;
  };
}

test("a hub under ulimit -d outlives objects that fill it, also after a kill", { skip: process.platform !== "linux" }, async (t) => {
  const start = starter(t, ["prlimit", `--data=${576 * MIB}`, "--core=0"]);
  let hub = await start();
  const draw = () => noise(12 * MIB);
  assert.equal(await fill(hub, "first", draw), "413 object_full");
  assert.equal(await fill(hub, "second", draw), "503 memory");
  await succeeds(hub, "POST", "", { url: "small", data: { note: noise(50_000) } });
  await hub.stop("SIGKILL");
  hub = await start();
  await succeeds(hub, "GET", "/first/update");
  for (const url of ["first", "second", "small"]) await succeeds(hub, "PUT", `/${url}/data/k0`, 1);
  await succeeds(hub, "DELETE", "/first");
  for (const key of "abc") await succeeds(hub, "PUT", `/second/data/${key}`, draw());
});

test("a client's edit waits for the memory that deleted values free", async (t) => {
  const hub = await starter(t)(withMemory(64));
  const identity = "hyperty://example.org/alice";
  const syncer = new Syncer({ url: hub.url, identity, WebSocket });
  t.after(() => syncer.close());
  assert.equal(await fill(hub, "full", () => noise(MIB)), "503 memory");
  await succeeds(hub, "POST", "", { url: "board" });
  const board = await syncer.subscribe("board");
  const rejections = async () => /^syncline_updates_refused_total (\d+)/m.exec(await (await fetch(`http://127.0.0.1:${hub.port}/metrics`)).text())[1];
  const before = await rejections();
  board.data.set("picture", noise(5 * MIB));
  await until(async () => (await rejections()) !== before, "the rejection");
  for (let key = 0; key < 10; key++) await succeeds(hub, "DELETE", `/full/data/k${key}`);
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
