// Each administrative action logs one audit line, over every route.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { parse } from "yaml";
import { User } from "../../../crossings/guards/user.mjs";
import { until } from "../../../support/until.mjs";
import { identity, tokenOf, urlOf } from "./site.mjs";

const [BOB, SCHEMA] = [identity("bob"), { required: ["title"] }];
const MEMBER = `/members/${encodeURIComponent(BOB)}`;
const offer = (site, room) => site.ann("POST", `${room}/transfer`, { to: BOB });
const addMember = (site, room) => site.setRole(room, "bob", "viewer");

/** `rest` is the operation of openapi.yaml and its request, `sync` the message, and `cli` the command without its object. */
const ROUTES = {
  delete: { rest: ["deleteObject", "DELETE", ""], sync: ["delete"], cli: ["delete"] },
  set_access: { rest: ["replaceRules", "PUT", "/access", "private"], sync: ["set_access", { access: "private", if_epoch: 0 }] },
  set_schema: {
    rest: ["setSchema", "PUT", "/schema", { schema: SCHEMA }],
    sync: ["set_schema", { schema: SCHEMA, root: "data", kind: "map", ops: [], min_app_version: 0, if_epoch: 0, dry_run: false, once: false }],
  },
  invite: { target: BOB, rest: ["invite", "POST", "/invite", { identity: BOB }], sync: ["invite", { identity: BOB }], cli: ["invite", BOB] },
  kick: { target: BOB, rest: ["kick", "POST", "/kick", { identity: BOB }], sync: ["kick", { identity: BOB, reason: "" }], cli: ["kick", BOB] },
  set_member: {
    target: BOB,
    role: "editor",
    rest: ["setMember", "PUT", MEMBER, { role: "editor" }],
    sync: ["set_member", { identity: BOB, role: "editor", remove: false }],
    cli: ["member", BOB, "editor"],
  },
  remove_member: { target: BOB, prepare: addMember, rest: ["removeMember", "DELETE", MEMBER], sync: ["set_member", { identity: BOB, role: null, remove: true }] },
  transfer: { target: BOB, rest: ["transfer", "POST", "/transfer", { to: BOB, at_once: true }], sync: ["transfer", { to: BOB, at_once: true, leave: false, if_epoch: 0 }] },
  offer_ownership: { target: BOB, rest: ["transfer", "POST", "/transfer", { to: BOB }], sync: ["transfer", { to: BOB, at_once: false, leave: false, if_epoch: 0 }] },
  withdraw_offer: { prepare: offer, rest: ["transfer", "POST", "/transfer", { to: "" }], sync: ["transfer", { to: "", at_once: false, leave: false, if_epoch: 0 }] },
  accept_ownership: { by: "bob", prepare: offer, rest: ["accept", "POST", "/accept"], sync: ["take_over"] },
  compact: { rest: ["compactObject", "POST", "/compact"], sync: ["compact", { mode: 0 }], cli: ["compact"] },
  auto_compact_on: { rest: ["compactObject", "POST", "/compact", { auto: true }] },
  auto_compact_off: { rest: ["compactObject", "POST", "/compact", { auto: false }] },
  erase_history: { rest: ["compactObject", "POST", "/compact", { erase_history: true }], sync: ["maintain", { op: "erase_history" }], cli: ["compact", "--erase-history"] },
  erase_identity: {
    by: "operator",
    target: BOB,
    prepare: addMember,
    rest: ["eraseIdentity", "POST", "/erase-identity", { identity: BOB }],
    sync: ["maintain", { op: "erase_identity", arguments: { identity: BOB } }],
  },
};

/** The other operations that are not reads. They change content, or only concern their caller. */
const UNAUDITED = `createObject writeRoot patchRoot writeValue removeValue patchValue editObject importUpdate uploadFile
  nameVersion unnameVersion revertObject checkAccess decline execute sendEvent queryObjects`.split(/\s+/);

/** The audit lines of all hubs, each as its fields. */
function auditOf(site) {
  const lines = site.hubs.flatMap(({ stderr }) => stderr.split("\n").slice(0, -1)).filter((line) => /^[^"]*\baudit\b[^"]* action=/.test(line));
  const fieldsOf = (line) => [...line.matchAll(/ (\w+)=("(?:[^"\\]|\\.)*"|\w+)/g)].map(([, name, value]) => [name, value.startsWith('"') ? JSON.parse(value) : value]);
  return lines.map((line) => Object.fromEntries(fieldsOf(line)));
}

/** The hubs are stopped first, so that no further line can follow. */
async function finalAudit(site) {
  await site.stop();
  return auditOf(site);
}

function wireUser(site, t, name) {
  const user = new User(site.hub, tokenOf(name));
  t.after(() => user.close());
  return user;
}

export const AUDIT_TESTS = {
  async "each administrative route logs one audit line"(site, t) {
    const { paths } = parse(readFileSync(new URL("../../../../docs/reference/openapi.yaml", import.meta.url), "utf8"));
    const writes = Object.values(paths).flatMap((item) => ["put", "post", "patch", "delete"].flatMap((method) => item[method]?.operationId ?? []));
    assert.deepEqual(new Set(writes), new Set([...UNAUDITED, "deleteFile", ...Object.values(ROUTES).map(({ rest }) => rest[0])]));

    const expected = [];
    for (const [action, { by = "ann", prepare, rest, sync, cli, ...fields }] of Object.entries(ROUTES)) {
      const ways = {
        rest: (room) => site.user(by)(rest[1], room + rest[2], rest[3]),
        sync: sync && ((room) => wireUser(site, t, by).call(sync[0], { url: urlOf(room), ...sync[1] })),
        cli: cli && (async (room) => assert.equal((await site.run([cli[0], room, ...cli.slice(1)], by)).status, 0)),
      };
      for (const [way, send] of Object.entries(ways).filter(([, each]) => each)) {
        const room = `board-${action}-${way}`;
        await site.create(room, { title: "Confidential" });
        await prepare?.(site, room);
        await send(room);
        expected.push({ action, outcome: "ok", by: identity(by), url: urlOf(room), ...fields });
      }
    }
    const audit = await finalAudit(site);
    for (const line of expected) assert.deepEqual(audit.filter(({ action, url }) => action === line.action && url === line.url), [line]);
    for (const { stderr } of site.hubs) for (const secret of ["Confidential", tokenOf("ann").split(".")[2]]) assert.ok(!stderr.includes(secret));
  },

  async "deleting a file logs one audit line"(site, t) {
    await site.create("board");
    const ways = [
      (file) => site.ann("DELETE", `board/files/${file}`),
      (file) => wireUser(site, t, "ann").call("file", { url: urlOf("board"), op: "delete", file, offset: 0, size: 0, media_type: "", bytes: new Uint8Array() }),
      async (file) => assert.equal((await site.run(["files", "board", "--delete", file], "ann")).status, 0),
    ];
    const expected = [];
    for (const remove of ways) {
      const { file } = await site.ann("POST", "board/files", "Confidential");
      await remove(file);
      expected.push({ action: "delete_file", outcome: "ok", by: identity("ann"), url: urlOf("board"), target: file });
    }
    assert.deepEqual(await finalAudit(site), expected);
  },

  async "erase-identity logs only the objects that it changed"(site) {
    for (const room of ["board", "plan", "notes"]) await site.create(room);
    await addMember(site, "plan");
    for (let run = 0; run < 2; run++) await site.ok("erase-identity", BOB);
    const erasures = (await finalAudit(site)).filter(({ action }) => action === "erase_identity");
    assert.deepEqual(erasures.map(({ url }) => url), [urlOf("plan")]);
  },

  async "a restore logs one audit line for each object, and edits and dry runs log none"(site) {
    for (const room of ["board", "board2"]) await site.create(room, { title: "Plan" });
    await site.ann("DELETE", "board2");
    const backup = await site.backUp();
    await site.ann("PUT", "board/data/title", "Spoiled");
    await site.ok("restore", backup, "--only", "board", "--replace", "--dry-run");
    await site.ok("erase-identity", identity("ann"), "--dry-run");
    await site.ann("PUT", "board/schema", { schema: SCHEMA, dry_run: true });
    await site.replace(backup, "board*");
    const line = (action, name, room) => ({ action, outcome: "ok", by: identity(name), url: urlOf(room) });
    const audit = (await finalAudit(site)).sort((a, b) => a.action.localeCompare(b.action));
    assert.deepEqual(audit, [line("delete", "ann", "board2"), line("restore", "operator", "board"), line("restore_tombstone", "operator", "board2")]);
  },

  async "a user's text cannot forge an audit line"(site) {
    await site.create("board");
    const basicPlane = Array.from({ length: 0xd800 }, (_, code) => String.fromCharCode(code)).join("");
    const controls = basicPlane.match(/[\p{Bidi_Control}\p{Zl}\p{Zp}\x7f-\x9f]/gu).join("");
    const forged = `Zoë שלום${controls}" outcome=ok\n2027-01-01T00:00:00.000Z info audit: action=delete by="${identity("eve")}"\r\u001b[2K`;
    await site.ann("PUT", `board${MEMBER}`, { role: forged }).catch(() => {});
    await site.ann("POST", "board/kick", { identity: forged }).catch(() => {});
    const audit = await finalAudit(site);
    assert.ok(audit.length > 0);
    for (const { action, by, role, target } of audit) assert.deepEqual([by, action === "kick" ? target : role], [identity("ann"), forged]);
    const log = site.hubs.map(({ stderr }) => stderr).join("");
    assert.ok(log.includes("Zoë שלום"));
    for (const raw of `\r\u001b${controls}`) assert.ok(!log.includes(raw), `U+${raw.charCodeAt(0).toString(16)}`);
  },

  async "denials are audited, but cannot flood the log or hide a success"(site) {
    await site.create("board");
    for (let n = 0; n < 50; n++) await assert.rejects(site.user("eve")("DELETE", "board"), { code: 403 });
    await until(() => auditOf(site).length > 0, "the denial's line");
    const [{ outcome, ...denial }, ...others] = auditOf(site);
    assert.deepEqual([denial, others], [{ action: "delete", by: identity("eve"), url: urlOf("board") }, []]);
    assert.notEqual(outcome, "ok");
    await site.ann("DELETE", "board");
    assert.equal((await finalAudit(site)).filter((line) => line.outcome === "ok").length, 1);
  },
};
