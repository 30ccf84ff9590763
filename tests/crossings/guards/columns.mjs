// The guards. `expect(row)` returns the error as "CODE" or "CODE REASON", DELAYED, or false if the row is allowed.
import { objectPath } from "../../e2e/support/rest_client.mjs";
import { ALL_WRITE, allow, DELAYED, deny } from "./cell.mjs";
import { DISK_COLUMNS } from "./disk_columns.mjs";
import { identity as identityOf, LIMITS, token } from "./hub.mjs";
import { FULL_TENANT, SHORT_MEMORY } from "./tenant_column.mjs";

const needs = (row, ...any) => any.some((need) => row.needs.includes(need));
/** Whether the row needs some right to the cell's object. */
const onObject = (row) => row.needs.length > 0 && !needs(row, "create", "grant", "operator");
const writes = (row) => onObject(row) && needs(row, "items", "write");

/** Has Bob write `values` to an object other than the cell's. */
async function writeElsewhere({ ann, bob, url }, values) {
  await ann.http("POST", "/api/v1/objects", { url: `${url}-other`, access: "open" });
  for (const value of values) await bob.http("PUT", `${objectPath(`${url}-other`)}/data/value`, value);
}

const rate = (quota, prepare) => ({
  name: `quota of ${quota}`,
  prepare,
  expect: (row) => row.costs.includes(quota) && (row.waits ? DELAYED : `429 quota_${quota}`),
});

/** Bob or his `group` has a role of the preset "members", which lacks the needs in `denied`. */
const member = (role, denied, group) => ({
  name: group ? `${role} through a group` : role,
  token: group && ((name) => token(name, "writer", "**", [group])),
  async prepare(cell) {
    await cell.setRole(group ? `group:${group}` : cell.identity, role);
    await cell.setRole(identityOf("carl"), "editor");
    await cell.ann.http("PUT", `${cell.path}/access`, "members");
  },
  expect: (row) => (needs(row, "operator") ? Boolean(group) : onObject(row) && needs(row, ...denied)) && "403",
});

export const COLUMNS = [
  { name: "no guard", expect: () => false },
  { name: "no token", token: () => "", hides: true, expect: () => "401" },
  { name: "token without an expiry", token: (name) => token(name, "admin", "**", [], { exp: undefined }), hides: true, expect: () => "401" },
  { name: "token with an expiry in milliseconds", token: (name) => token(name, "admin", "**", [], { exp: Date.now() }), hides: true, expect: () => "401" },
  {
    name: "token for other objects",
    // Another tenant's group may have the same name.
    token: (name) => token(name, "admin", "comm://elsewhere/**", ["acme"]),
    prepare: (cell) => cell.setRole("group:acme", "editor"),
    hides: true,
    expect: (row) => (needs(row, "create") ? "403" : row.needs.length > 0 && "404"),
  },
  {
    name: "reader's token",
    token: (name) => token(name, "reader"),
    expect: (row) => row.needs.some((need) => !["grant", "read", "all paths"].includes(need)) && "403",
  },
  { name: "writer's token", token, expect: (row) => needs(row, "operator") && "403" },
  { name: "token of a tenant's admin", token: (name) => token(name, "admin", "yjs://local/**"), expect: (row) => needs(row, "operator") && "403" },
  member("viewer", ["manage", "history", "write", "items"]),
  member("editor", ["manage"]),
  member("viewer", ["manage", "history", "write", "items"], "acme"),
  member("editor", ["manage"], "acme"),
  {
    name: "kick",
    prepare: ({ ann, path, identity }) => ann.http("POST", `${path}/kick`, { identity }),
    hides: true,
    expect: (row) => onObject(row) && (row.protocol === "yjs" ? "403" : "403 kicked"),
  },
  {
    name: "path rule",
    rules: ({ identity }) => [ALL_WRITE, deny("write", identity, { path: "/items" })],
    expect: (row) => onObject(row) && needs(row, "items") && "403",
  },
  { name: "at: allows others", rules: () => [allow("write", "at:/editors")], expect: (row) => writes(row) && "403" },
  { name: "at: allows Bob", rules: () => [allow("write", ["at:/editors", "at:/listed"])], expect: () => false },
  { name: "at: denies Bob", rules: () => [ALL_WRITE, deny("write", "at:/listed")], expect: (row) => writes(row) && "403" },
  {
    name: "hidden path",
    rules: ({ identity }) => [ALL_WRITE, deny("read", identity, { path: "/secret" })],
    hides: true,
    expect: (row) => needs(row, "all paths") && "403",
  },
  { name: "hub-wide rule", user: "intern", expect: (row) => needs(row, "items") && "403" },
  {
    name: "schema",
    schema: { type: "object", properties: { items: { type: "array", items: { const: "old" } } } },
    expect: (row) => needs(row, "items") && (row.leaves ?? ["new"]).includes("new") && !row.withoutSchema && "422",
  },
  {
    name: "quota of connections",
    before: ({ bob }) => bob.connect(),
    expect: (row) => row.protocol !== "rest" && "429",
  },
  rate("creates", ({ bob, url }) => bob.http("POST", "/api/v1/objects", { url: `${url}-other` })),
  rate("updates", (cell) => writeElsewhere(cell, Array(LIMITS.updates).keys())),
  rate("bytes", (cell) => writeElsewhere(cell, ["x".repeat(LIMITS.bytes * 1.5)])),
  FULL_TENANT,
  SHORT_MEMORY,
  ...DISK_COLUMNS,
];
