// Large tables on a hub with little memory, for the tests of its limit.
import assert from "node:assert/strict";
import { request, succeeds } from "./space_support.mjs";
import { errorOf } from "./memory_support.mjs";

export const rowsOf = (length) => Array.from({ length }, (_, id) => ({ id, name: `row ${id}`, sum: id, done: true }));

/** Stores the objects "table0" and so on. Each takes about 5 MB when it is loaded. */
export async function storeTables(hub, count) {
  await succeeds(hub, "POST", "", { url: "table0", data: { rows: rowsOf(8000) } });
  const { bytes } = await succeeds(hub, "GET", "/table0/update");
  for (let n = 1; n < count; n++) await succeeds(hub, "POST", `/table${n}/update`, bytes);
}

/** Sends a request that may get 503 `memory`. Returns the response, or null for that error. */
export async function unlessShort(hub, ...words) {
  const response = await request(hub, ...words).catch((error) => assert.fail(`${error.cause ?? error}\n${hub.stderr.slice(-2000)}`));
  if (response.status < 300) return response;
  assert.equal(errorOf(response), "503 memory", `${words.slice(0, 2)}: ${response.bytes}`);
  return null;
}

export async function metricOf(hub, name) {
  const page = await (await fetch(`http://127.0.0.1:${hub.port}/metrics`)).text();
  return Number(new RegExp(`^syncline_${name} (\\d+)`, "m").exec(page)[1]);
}
