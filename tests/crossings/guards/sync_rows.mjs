// The messages that a client of the sync protocol sends, as "TYPE" or "TYPE OP".
import { createHash, randomBytes } from "node:crypto";
import { join } from "node:path";
import * as encoding from "lib0/encoding";
import { encode } from "../../../clients/js/dist/protocol/codec.js";
import { interrupt } from "../../e2e/cli/operators/maintain.mjs";
import { objectPath } from "../../e2e/support/rest_client.mjs";
import { Running, temporaryDirectory } from "../../e2e/support/support.mjs";
import { FILE, firstState, NO_BYTES } from "./cell.mjs";
import { identity, token } from "./hub.mjs";
import * as is from "./kinds.mjs";
import { query } from "./query_row.mjs";

const fieldsOf = (fields, cell) => (typeof fields === "function" ? fields(cell) : fields);

/** A request about the cell's object. `fields` may be a function of the cell. */
const request = (type, kind, fields, reframe) => ({ ...kind, run: (cell) => cell.bob.call(type, { url: cell.url, ...fieldsOf(fields, cell) }, reframe) });
const onChannel = (type, kind, fields) => ({ ...kind, run: async (cell) => cell.bob.call(type, { channel: await cell.subscribe(), ...fields }) });
const withOp = (type, op, kind, values = {}) => ({ [`${type} ${op}`]: request(type, kind, { op, arguments: values }) });

/** A message without a reply. A later request shows that the session has survived it. */
const notice = (type, kind, fields) => ({
  ...kind,
  async run(cell) {
    const session = await cell.bob.session();
    session.send(type, { channel: kind.needs && (await cell.subscribe()), ...fields });
    await session.call("list", { glob: cell.url, after: "", limit: 1 });
  },
});

const update = (type, { relayed = false, inPieces = false } = {}) => ({
  ...is.UPDATE,
  async run(cell) {
    const fields = { channel: await cell.subscribe(), sequence: 1, relayed, update: cell.update, tentative: NO_BYTES };
    const session = await cell.bob.session();
    if (inPieces) session.send("piece", { last: true, bytes: encode({ type, request: 0, ...fields }) });
    else session.send(type, fields);
    await session.next((message) => ["ack", "update_refused"].includes(message.type));
  },
});

const fileFields = (cell, op, more) => ({ url: cell.url, op, file: cell.file ?? "", offset: 0, size: 0, media_type: "", bytes: NO_BYTES, ...more });
const file = (op, kind, more) => ({ [`file ${op}`]: request("file", kind, (cell) => fileFields(cell, op, more)) });

/** Begins an upload before the guard is set. A guard that is there from the start must also reject the later step. */
async function beginUpload(cell) {
  cell.file = await cell.bob.call("file", fileFields(cell, "begin")).then(({ value }) => value.file, () => "0".repeat(32));
}

/** Announces an attached file of one part. */
function attachment(cell) {
  const sha256 = (...parts) => createHash("sha256").update(Buffer.concat(parts)).digest();
  const proof = Buffer.concat([randomBytes(16), sha256(Buffer.alloc(32), sha256(FILE))]);
  return fileFields(cell, "attach", { file: sha256(proof).toString("hex", 0, 16), size: FILE.length, bytes: proof });
}

/** The JavaScript codec lacks `timed_execute`, which is type 30. */
const withDeadline = (frame) => Buffer.concat([Uint8Array.of(30), frame.subarray(1), encoding.encode((out) => encoding.writeVarUint(out, Date.now() + 600_000))]);

/** An operator's command restores a deleted item and file as far as `op`. Bob sends that message in its place. */
const restore = (op, kind) => ({
  [`maintain ${op}`]: {
    async prepare(cell) {
      const { ann, hub, path, url } = cell;
      const backup = join(temporaryDirectory(), "backup.db");
      await cell.addFile();
      await new Running(["backup", backup, "--only", url, "--data", hub.data], {}, undefined, hub.volume?.options.through).exited;
      await cell.addVersion();
      await ann.http("DELETE", `${path}/files/${cell.file}`);
      cell.held = await interrupt(hub, token("ann", "admin"), ["restore", backup, "--only", url, "--replace"], (message) => message.op === op);
    },
    run: ({ bob, held }) => bob.call("maintain", held),
    ...kind,
  },
});

/** The same for the tombstone of an object below the cell's. The hub has it already, so it stores nothing. */
async function holdTombstone(cell) {
  const { ann, hub, url } = cell;
  const backup = join(temporaryDirectory(), "backup.db");
  for (const name of ["kept", "deleted"]) await ann.http("POST", "/api/v1/objects", { url: `${url}/${name}` });
  await ann.http("DELETE", objectPath(`${url}/deleted`));
  await new Running(["backup", backup, "--only", `${url}/*`, "--data", hub.data], {}, undefined, hub.volume?.options.through).exited;
  cell.held = await interrupt(hub, token("ann", "admin"), ["restore", backup, "--only", "**"], ({ op }) => op === "restore_tombstone");
}

const SUBSCRIBE = { since: null, state_vector: NO_BYTES, live: true };
const ROOT = { root: "data", kind: "map" };
const CALL = { method: "ping", parameters: null };

export const SYNC_ROWS = {
  hello: { run: ({ bob }) => bob.session() },
  ping: notice("ping", {}, { nonce: 1 }),
  pong: notice("pong", {}, { nonce: 1 }),
  create: request("create", is.CREATE, ({ newUrl, schema }) => ({ url: newUrl, nonce: "", schema, access: "owner", state: firstState(), invite: [], durable: true })),
  "create, without rules": request("create", is.CREATE, ({ newUrl, schema }) => ({ url: newUrl, nonce: "", schema, access: null, state: firstState(), invite: [], durable: true })),
  delete: request("delete", is.MANAGE),
  subscribe: request("subscribe", is.READ, SUBSCRIBE),
  partial_subscribe: request("partial_subscribe", is.READ, { ...SUBSCRIBE, only: ["/secret"] }),
  unsubscribe: onChannel("unsubscribe", is.READ),
  update: update("update"),
  "update, relayed": update("update", { relayed: true }),
  tentative_update: update("tentative_update"),
  whole_update: update("whole_update"),
  piece: update("update", { inPieces: true }),
  presence: notice("presence", is.READ, { awareness: Uint8Array.of(1, 7, 1, 2, ...Buffer.from("{}")) }),
  event: onChannel("event", is.EVENT, { name: "ping", value: null, by: "" }),
  read: request("read", is.READ, { ...ROOT, pointer: "" }),
  describe: request("describe", is.READ),
  list: request("list", {}, ({ url }) => ({ glob: url, after: "", limit: 10 })),
  watch_list: request("watch_list", {}, ({ url }) => ({ list: 1, glob: url, after: "", limit: 10, only: ["/secret"] })),
  watch_query: query(async ({ bob, url }, options) => (await bob.call("watch_query", { list: 1, glob: url, after: "", limit: 10, only: [], options })).summary.total),
  unwatch_list: notice("unwatch_list", {}, { list: 1 }),
  edit: request("edit", is.EDIT, { ...ROOT, ops: [{ op: "set", pointer: "/items/-", value: "new" }] }),
  conditional_edit: request("conditional_edit", is.EDIT, { ...ROOT, ops: [{ op: "add", pointer: "/items/-", value: "new", from: "" }] }),
  set_access: request("set_access", is.MANAGE, { access: "private", if_epoch: 0 }),
  set_schema: request("set_schema", is.MIGRATE, (cell) => {
    const { operations, ...fields } = cell.migration();
    return { ...fields, ops: operations.map((op) => ({ ...op, from: "" })), if_epoch: 0, dry_run: false, once: false };
  }),
  invite: request("invite", is.MANAGE, { identity: identity("carl") }),
  set_member: request("set_member", is.MANAGE, (cell) => ({ identity: cell.identity, role: "editor", remove: false })),
  "set_member, a group": request("set_member", is.MANAGE, { identity: "group:other", role: "editor", remove: false }),
  "set_member, leaving": request("set_member", is.LEAVE, (cell) => ({ identity: cell.identity, role: null, remove: true })),
  "set_member, removing": request("set_member", is.REMOVE_MEMBER, { identity: identity("dora"), role: null, remove: true }),
  kick: request("kick", is.MANAGE, { identity: identity("carl"), reason: "" }),
  transfer: request("transfer", is.MANAGE, { to: identity("carl"), at_once: true, leave: false, if_epoch: 0 }),
  take_over: request("take_over", is.ACCEPT),
  decline: request("decline", is.GRANT, { what: "invitation", reason: "" }),
  heard: request("heard", is.GRANT, { what: "invitation", by: identity("carl") }),
  handle: onChannel("handle", is.READ, { actions: ["execute:ping"] }),
  answer: notice("answer", is.READ, { question: 1, ok: true, value: null, code: 0, reason: "", message: "" }),
  execute: request("execute", is.EXECUTE, CALL),
  timed_execute: request("execute", is.EXECUTE, CALL, withDeadline),
  compact: request("compact", is.MANAGE, { mode: 0 }),
  id_map: request("id_map", is.READ, { incarnation: "0" }),
  ...withOp("history", "list", is.HISTORY),
  ...withOp("history", "read", is.HISTORY, { at: 1 }),
  ...withOp("history", "export", is.HISTORY, { at: 1 }),
  ...withOp("history", "name", is.NAME, { at: 1, name: "draft" }),
  ...withOp("history", "revert", is.REVERT, { at: 1 }),
  "history revert, only": request("history", is.REVERT, { op: "revert", arguments: { at: 1, only: ["/items"] } }),
  ...withOp("history", "files", is.HISTORY, { files: ["0".repeat(32)] }),
  ...withOp("inspect", "subscribers", is.READ),
  ...withOp("inspect", "rules", is.READ),
  ...withOp("inspect", "check", is.READ, { path: "/secret" }),
  ...withOp("inspect", "entry", is.READ, ["/secret"]),
  ...withOp("inspect", "row", is.READ, { query: { order: ["/secret"], search: "class" }, only: ["/secret"] }),
  ...withOp("maintain", "usage", is.USAGE),
  ...withOp("maintain", "erase_history", is.ERASE_HISTORY),
  ...withOp("maintain", "list_all", is.LIST_ALL),
  ...withOp("maintain", "tenants", is.LIST_ALL),
  ...withOp("maintain", "begin_tenant_deletion", is.LIST_ALL, { name: "acme" }),
  ...withOp("maintain", "delete", { needs: ["operator"] }),
  ...withOp("maintain", "purge", { needs: ["operator"] }),
  ...withOp("maintain", "erase_identity", is.REWRITE, { identity: identity("ann") }),
  ...restore("restore_begin", { needs: ["operator"] }),
  ...restore("restore_put", is.REWRITE),
  ...restore("restore_commit", { ...is.REWRITE, leaves: ["old"] }),
  ...restore("restore_tombstone", { needs: ["operator"], prepare: holdTombstone }),
  ...file("begin", { needs: ["write"] }),
  "file begin, with content": request("file", is.UPLOAD, (cell) => fileFields(cell, "begin", { size: FILE.length, bytes: FILE })),
  "file attach": request("file", is.UPLOAD, attachment),
  ...file("write", { ...is.UPLOAD, prepare: beginUpload }, { bytes: FILE }),
  ...file("finish", { needs: ["write"], prepare: beginUpload }),
  ...file("abort", { ...is.GRANT, prepare: beginUpload }),
  ...file("describe", is.DOWNLOAD),
  ...file("read", is.DOWNLOAD),
  ...file("link", is.DOWNLOAD),
  ...file("delete", is.DELETE_FILE),
  ...file("list", is.LIST_FILES),
};
