// The columns of a tenant that has reached its limit of bytes, or of memory.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { objectPath } from "../../e2e/support/rest_client.mjs";
import { until } from "../../support/until.mjs";
import { DELAYED } from "./cell.mjs";
import { startGuardedHub, TENANT_BYTES, token } from "./hub.mjs";
import { User } from "./user.mjs";

function errorInFullTenant(row) {
  if (row.protocol === "yjs") return DELAYED;
  // A syncer sends these again by itself.
  if (row.name === "file attach" || (row.protocol === "sync" && row.waits && row.needs.includes("items"))) return "503 tenant_full";
  // These would add a snapshot to the history.
  if (/compact$|^PUT .*history|^history name/.test(row.name)) return "413 tenant_full";
  const addsItem = row.needs.includes("items") && row.leaves?.length !== 0;
  return (addsItem || /^(POST .*\/files|file (begin|write))/.test(row.name)) && "413 tenant_full";
}

export const FULL_TENANT = {
  name: "full tenant",
  inTenant: true,
  // The last write may pass the limit.
  prepare: ({ ann, url }) => ann.http("POST", "/api/v1/objects", { url: `${url}-filler`, data: { noise: randomBytes(2 * TENANT_BYTES).toString("base64") } }),
  // Carl reads in the full tenant, and writes once there is space. Bob has left, so nothing of his waits any more.
  async lift({ hub, ann, bob, carl, path, tenant, url }) {
    await carl.http("GET", `${path}/data`);
    bob.close();
    await ann.http("DELETE", objectPath(`${url}-filler`));
    const operator = new User(hub, token("ann", "admin"));
    await until(async () => (await operator.http("GET", `/api/v1/tenants/${tenant}`)).total_bytes < TENANT_BYTES, "space");
  },
  expect: errorInFullTenant,
};

export const SHORT_MEMORY = {
  name: "short memory",
  rows: /^(list|watch_list|watch_query|POST \/api\/v1\/query|GET \/api\/v1\/objects)$/,
  hub: () => startGuardedHub({}, { memory_bytes: 150_000 }),
  inTenant: true,
  // Ann keeps the object loaded, and her lists take the rest.
  async prepare(cell) {
    await cell.subscribe(cell.ann);
    cell.lists = 0;
    await assert.rejects(async () => {
      while (cell.lists < 100) await cell.ann.call("watch_list", { list: ++cell.lists, glob: cell.url, after: "", limit: 10, only: [] });
    }, { reason: "memory" });
  },
  async lift({ ann, lists, url }) {
    for (let list = 1; list <= lists; list++) (await ann.session()).send("unwatch_list", { list });
    await ann.call("watch_list", { list: lists + 1, glob: url, after: "", limit: 10, only: [] });
  },
  // A page of URLs is not kept in memory.
  expect: (row) => /watch|query/.test(row.name) && "503 memory",
};
