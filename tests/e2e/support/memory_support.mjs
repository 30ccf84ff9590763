// What the tests of a hub's memory limit share between one hub and a cluster.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { Syncer } from "@syncline/client";
import { WebSocket } from "ws";
import { noise, request, succeeds } from "./space_support.mjs";
import { startHub, temporaryDirectory } from "./support.mjs";
import { MIB } from "./volume.mjs";

export const errorOf = ({ status, json }) => `${status} ${json?.error?.reason}`;

/** The options of a hub that has `mib` of memory, and the other `settings`. */
export function withMemory(mib, settings = {}) {
  const file = join(temporaryDirectory(), "hub.json");
  writeFileSync(file, JSON.stringify({ ...settings, limits: { memory_bytes: mib * MIB } }));
  return ["--config", file];
}

/** Returns a function that starts a hub with further options, on the same data each time. */
export function starter(t, through = [], data = temporaryDirectory()) {
  return async (options = []) => {
    const hub = await startHub({ data, through, more: ["--threads", "2", ...options] });
    t.after(() => hub.stop("SIGKILL"));
    return hub;
  };
}

/** Subscribes to an empty part of each object, so that the hub cannot unload it. */
export async function keepLoaded(t, hub, ...urls) {
  const syncer = new Syncer({ url: hub.url, identity: "hyperty://example.org/alice", WebSocket });
  t.after(() => syncer.close());
  for (const url of urls) await syncer.subscribe(url, { only: ["/none"] });
  return syncer;
}

/** Fails if the hub has ever used more than `mib`, apart from the pages of its program. */
export function assertStayedWithin(hub, mib) {
  if (process.platform !== "linux") return;
  const status = readFileSync(`/proc/${hub.child.pid}/status`, "utf8");
  const [peak, program] = ["VmHWM", "RssFile"].map((name) => new RegExp(`${name}:\\s+(\\d+)`).exec(status)[1] / 1024);
  assert.ok(peak - program <= mib, `the hub has used ${Math.round(peak - program)} of ${mib} MiB`);
}

/** Creates an object and adds values until one is rejected. Returns that error. */
export async function fill(hub, url, draw) {
  await succeeds(hub, "POST", "", { url });
  for (let key = 0; key < 100; key++) {
    const response = await request(hub, "PUT", `/${url}/data/k${key}`, draw());
    if (response.status !== 204) return errorOf(response);
  }
  assert.fail(`${url} has no limit`);
}

/** `start(options)` starts a hub on the same storage each time. */
export async function deleteWhatCannotBeLoaded(start) {
  const contents = { letters: () => "a".repeat(3 * MIB), noise: () => noise(3 * MIB) };
  let hub = await start([]);
  for (const [url, draw] of Object.entries(contents)) {
    await succeeds(hub, "POST", "", { url, access: "private" });
    for (let key = 0; key < 6; key++) await succeeds(hub, "PUT", `/${url}/data/k${key}`, draw());
  }
  await hub.stop("SIGTERM");
  hub = await start(withMemory(16));
  for (const url of Object.keys(contents)) {
    const byBob = await fetch(`${hub.url.replace(/^ws/, "http")}/api/v1/objects/${url}?identity=hyperty://example.org/bob`, { method: "DELETE" });
    assert.equal(byBob.status, 403);
    assert.equal(errorOf(await request(hub, "POST", "", { url })), "503 memory");
    assert.equal(errorOf(await request(hub, "GET", `/${url}/data/k0`)), "503 memory");
    await succeeds(hub, "DELETE", `/${url}`);
    assert.equal((await request(hub, "GET", `/${url}`)).status, 410);
    await succeeds(hub, "POST", "", { url, data: { fresh: true } });
  }
  await hub.stop("SIGTERM");
  hub = await start([]);
  for (const url of Object.keys(contents)) assert.deepEqual((await succeeds(hub, "GET", `/${url}/data`)).json, { fresh: true });
}
