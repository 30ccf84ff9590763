// The operations of openapi.yaml. A name with a comma is a further form of one.
import assert from "node:assert/strict";
import { objectPath } from "../../e2e/support/rest_client.mjs";
import { ALLOWED, FILE, firstState } from "./cell.mjs";
import { identity } from "./hub.mjs";
import * as is from "./kinds.mjs";
import { query } from "./query_row.mjs";
import { User } from "./user.mjs";

const OBJECTS = "/api/v1/objects";
const JSON_PATCH = { "Content-Type": "application/json-patch+json" };
const MERGE_PATCH = { "Content-Type": "application/merge-patch+json" };

/** A route below the cell's object. `body` may be a function of the cell. */
function route(method, template, kind, body, headers) {
  const run = (cell) => {
    const values = { pointer: kind.pointer ?? "items", id: cell.file, version: 1, method: "ping", name: "ping", identity: encodeURIComponent(kind.member ?? cell.identity) };
    const path = cell.path + template.replace(/\{(\w+)\}/, (_, name) => values[name]);
    return cell.bob.http(method, path, typeof body === "function" ? body(cell) : body, headers);
  };
  return { [`${method} ${OBJECTS}/{object}${template}`]: { ...kind, run } };
}

const open = (path, instead) => ({ [`GET ${path}`]: { needs: ["nothing"], instead, run: ({ bob }) => bob.http("GET", path) } });

export const REST_ROWS = {
  [`GET ${OBJECTS}`]: { run: ({ bob, url }) => bob.http("GET", `${OBJECTS}?glob=${url}`) },
  "POST /api/v1/query": query(async ({ bob, url }, options) => (await bob.http("POST", "/api/v1/query", { glob: url, ...options })).total),
  [`GET ${OBJECTS}, all`]: { ...is.LIST_ALL, run: ({ bob, url }) => bob.http("GET", `${OBJECTS}?all=true&glob=${url}`) },
  "GET /api/v1/tenants": { ...is.LIST_ALL, run: ({ bob }) => bob.http("GET", "/api/v1/tenants") },
  "GET /api/v1/tenants/{tenant}": {
    ...is.LIST_ALL,
    prepare: ({ ann, url }) => ann.http("POST", OBJECTS, { url: `${url}/part` }),
    run: ({ bob, tenant }) => bob.http("GET", `/api/v1/tenants/${tenant}`),
  },
  [`POST ${OBJECTS}`]: { ...is.CREATE, run: ({ bob, newUrl, schema }) => bob.http("POST", OBJECTS, { url: newUrl, schema, data: { items: ["new"] } }) },
  [`POST ${OBJECTS}/{object}/update, creating`]: {
    ...is.CREATE,
    costs: ["creates", "updates", "bytes"],
    withoutSchema: true,
    run: ({ bob, newUrl }) => bob.http("POST", `${objectPath(newUrl)}/update`, firstState()),
  },
  [`PUT ${OBJECTS}/{object}/data`]: {
    ...is.EDIT,
    run: async ({ bob, path }) => bob.http("PUT", `${path}/data`, { ...(await bob.http("GET", `${path}/data`).catch(() => ({}))), items: ["old", "new"] }),
  },
  ...route("GET", "", is.READ),
  ...route("DELETE", "", is.MANAGE),
  ...route("GET", "/data", is.READ),
  ...route("GET", "/data?at=1", is.HISTORY),
  ...route("PATCH", "/data", is.EDIT, { items: ["old", "new"] }, MERGE_PATCH),
  ...route("GET", "/data/{pointer}", is.READ),
  ...route("PUT", "/data/{pointer}", is.EDIT, ["old", "new"]),
  ...route("DELETE", "/data/{pointer}", { ...is.EDIT, pointer: "items/0", costs: ["updates"], leaves: [] }),
  ...route("PATCH", "/data/{pointer}", is.EDIT, [{ op: "add", path: "/-", value: "new" }], JSON_PATCH),
  ...route("POST", "/edit", is.EDIT, { ops: [{ op: "add", pointer: "/items/-", value: "new" }] }),
  ...route("GET", "/update", { needs: ["read", "all paths"] }),
  ...route("GET", "/update?at=1", is.HISTORY),
  // For this token the object is missing, so the import would create it.
  ...route("POST", "/update", { ...is.IMPORT, instead: { "token for other objects": "403" } }, (cell) => cell.update),
  ...route("GET", "/files", is.LIST_FILES),
  ...route("POST", "/files", is.UPLOAD, FILE),
  ...route("GET", "/files/{id}", is.DOWNLOAD),
  ...route("GET", "/link/{id}", is.DOWNLOAD),
  // The link is made before the guard is set, and used without a token. A token that gets none fails there.
  [`GET ${OBJECTS}/{object}/files/{id}, by a link`]: {
    ...is.READ,
    async prepare(cell) {
      await cell.addFile();
      cell.link = cell.bob.http("GET", `${cell.path}/link/${cell.file}`);
      await cell.link.catch(() => {});
    },
    run: async ({ hub, link }) => assert.deepEqual(await new User(hub, "").http("GET", (await link).url), FILE),
  },
  ...route("DELETE", "/files/{id}", is.DELETE_FILE),
  ...route("POST", "/compact", is.MANAGE),
  [`POST ${OBJECTS}/{object}/compact, erasing`]: { ...is.ERASE_HISTORY, run: ({ bob, path }) => bob.http("POST", `${path}/compact`, { erase_history: true }) },
  ...route("GET", "/usage", is.USAGE),
  ...route("POST", "/erase-identity", is.REWRITE, { identity: identity("ann") }),
  ...route("GET", "/history", is.HISTORY),
  ...route("PUT", "/history/{version}", is.NAME, { name: "draft" }),
  ...route("DELETE", "/history/{version}", { ...is.NAME, prepare: ({ ann, path }) => ann.http("PUT", `${path}/history/1`, { name: "draft" }) }),
  ...route("POST", "/revert", { ...is.REVERT, costs: ["updates", "bytes"] }, { at: 1 }),
  [`POST ${OBJECTS}/{object}/revert, only`]: {
    ...is.REVERT,
    costs: ["updates", "bytes"],
    run: ({ bob, path }) => bob.http("POST", `${path}/revert`, { at: 1, only: ["/items"] }),
  },
  ...route("GET", "/subscribers", is.READ),
  ...route("GET", "/rules", is.READ),
  ...route("POST", "/check", is.READ, { path: "/secret" }),
  ...route("PUT", "/access", is.MANAGE, "private"),
  ...route("PUT", "/schema", is.MIGRATE, (cell) => cell.migration()),
  ...route("POST", "/invite", is.MANAGE, { identity: identity("carl") }),
  ...route("PUT", "/members/{identity}", is.MANAGE, { role: "editor" }),
  ...route("DELETE", "/members/{identity}", { ...is.REMOVE_MEMBER, member: identity("dora") }),
  ...route("POST", "/kick", is.MANAGE, { identity: identity("carl") }),
  ...route("POST", "/transfer", is.MANAGE, { to: identity("carl"), at_once: true }),
  // The route also accepts invitations, which a reader may do. The owner stays.
  ...route("POST", "/accept", { ...is.ACCEPT, instead: { "reader's token": ALLOWED } }),
  ...route("POST", "/decline", is.GRANT),
  ...route("POST", "/execute/{method}", is.EXECUTE),
  ...route("POST", "/event/{name}", is.EVENT),
  ...open("/healthz"),
  ...open("/readyz", { "full disk": "503 storage" }),
  ...open("/metrics"),
};
