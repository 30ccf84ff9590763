// The column of a tenant that has reached its limit of bytes.
import { randomBytes } from "node:crypto";
import { objectPath } from "../../e2e/support/rest_client.mjs";
import { until } from "../../support/until.mjs";
import { DELAYED } from "./cell.mjs";
import { TENANT_BYTES, token } from "./hub.mjs";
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
