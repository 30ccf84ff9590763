// What the tests of a hub's memory limit share between one hub and a cluster.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { noise, request, succeeds } from "./space_support.mjs";
import { temporaryDirectory } from "./support.mjs";
import { MIB } from "./volume.mjs";

export const errorOf = ({ status, json }) => `${status} ${json?.error?.reason}`;

/** The options of a hub that has `mib` of memory. */
export function withMemory(mib) {
  const file = join(temporaryDirectory(), "hub.json");
  writeFileSync(file, JSON.stringify({ limits: { memory_bytes: mib * MIB } }));
  return ["--config", file];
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
