// Roles and partial reverts beside a release that has neither.
import assert from "node:assert/strict";
import test from "node:test";
import { writeTemporary } from "../e2e/support/identity_provider.mjs";
import { NatsServer, ready, RECOVERY, startMember } from "../e2e/support/nats.mjs";
import { until } from "../e2e/support/providers.mjs";
import { killChildren, startHub, within } from "../e2e/support/support.mjs";
import { NEW, OLD } from "./versions.mjs";

const BOB = "hyperty://example.org/bob";
test.after(killChildren);

function connect(t, version, hub, identity = "hyperty://example.org/ann") {
  const client = version.connect(hub, identity);
  t.after(() => client.close());
  return client;
}

test("an old hub refuses roles, and does not take a partial revert for a whole one", async (t) => {
  const ann = connect(t, NEW, await startHub({ executable: OLD.executable, more: ["--config", writeTemporary({ history: ["**"] })] }));
  const board = await ann.create("board", { title: "Plan" });
  board.value.note = "stays";
  await board.flush();
  await assert.rejects(ann.setMember("board", BOB, "editor"), { code: 400, reason: "unknown_message" });
  await assert.rejects(ann.members("board"), { code: 400, reason: "unknown_message" });
  await assert.rejects(ann.setAccess("board", "members"), { code: 400 });
  await assert.rejects(ann.revert("board", 1, { only: ["/title"] }), { code: 400 });
  assert.deepEqual(await ann.read("board"), { title: "Plan", note: "stays" });
});

const RULES = { version: 2, rules: [{ effect: "allow", actions: ["read", "subscribe", "write", "administer"], who: ["owner", "member:editor"] }, { effect: "allow", actions: ["read", "subscribe"], who: "member:viewer" }] };

for (const [name, access] of Object.entries({ "the preset": "members", "a rule set": RULES })) {
  test(`an old client writes only while it is an editor, under ${name}`, async (t) => {
    const hub = await startHub();
    const ann = connect(t, NEW, hub);
    await ann.create("board", {}, { access });
    await ann.setMember("board", BOB, "editor");
    const board = await connect(t, OLD, hub, BOB).subscribe("board");
    board.value.title = "allowed";
    await board.flush();
    await within(Promise.all([board.once("access"), ann.setMember("board", BOB, "viewer")]), "change of access");
    assert.throws(() => (board.value.title = "denied"), { code: 403 });
    assert.deepEqual(await ann.read("board"), { title: "allowed" });
  });
}

test("a cluster has no roles until its last old hub has left", async (t) => {
  const nats = await new NatsServer().start();
  t.after(() => nats.kill());
  const [old, hub] = [await startMember(nats.url, { executable: OLD.executable }), await startMember(nats.url)];
  await ready(old, hub);
  const ann = connect(t, NEW, hub);
  await connect(t, NEW, old).create("theirs", {});
  await ann.create("ours", {});
  const changes = ["theirs", "ours"].flatMap((url) => [() => ann.setMember(url, BOB, "editor"), () => ann.setAccess(url, "members")]);
  for (const change of changes) await assert.rejects(change(), { code: 503, reason: "upgrading" });
  const created = await hub.fetch(`/api/v1/objects?identity=${ann.identity}`, { method: "POST", body: JSON.stringify({ url: "other", access: "members" }) });
  assert.equal(created.status, 503);
  // Nor does the old hub pass such rules on.
  await assert.rejects(connect(t, NEW, old).setAccess("ours", "members"));
  await old.stop();
  await until(async () => (await hub.metric("cluster_hubs")) === 1, "the old hub to leave", RECOVERY);
  for (const change of changes) await change();
  for (const url of ["theirs", "ours"]) assert.equal(await connect(t, NEW, hub, BOB).can(url, "write"), true);
});

test("an old hub refuses a group, and an object that has one", async (t) => {
  const hub = await startHub();
  const ann = connect(t, NEW, hub);
  for (const url of ["shared", "other"]) await ann.create(url, {}, { access: "open" });
  await ann.setMember("shared", "group:acme", "viewer");
  await Promise.all([ann.close(), hub.stop()]);
  const old = await startHub({ executable: OLD.executable, data: hub.data });
  const later = connect(t, NEW, old);
  await assert.rejects(later.read("shared"), { reason: "storage" });
  await until(() => old.stderr.includes("newer version"), "the cause in the log");
  await assert.rejects(later.setMember("other", "group:acme", "viewer"), { code: 400 });
  assert.deepEqual(await later.read("other"), {});
});

test("a cluster has no groups as members until its last old hub has left", async (t) => {
  const nats = await new NatsServer().start();
  t.after(() => nats.kill());
  const [old, hub] = [await startMember(nats.url, { executable: OLD.executable }), await startMember(nats.url)];
  await ready(old, hub);
  const ann = connect(t, NEW, hub);
  await ann.create("teams", {});
  await assert.rejects(ann.setMember("teams", "group:acme", "viewer"), { code: 503, reason: "upgrading" });
  await assert.rejects(connect(t, NEW, old).setMember("teams", "group:acme", "viewer"));
  await old.stop();
  await until(async () => (await hub.metric("cluster_hubs")) === 1, "the old hub to leave", RECOVERY);
  await ann.setMember("teams", "group:acme", "viewer");
});
