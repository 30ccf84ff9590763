// Changes of schema and minimum versions beside a release that has neither.
import assert from "node:assert/strict";
import test from "node:test";
import { writeTemporary } from "../e2e/support/identity_provider.mjs";
import { NatsServer, ready, RECOVERY, startMember } from "../e2e/support/nats.mjs";
import { until } from "../e2e/support/providers.mjs";
import { as, holds, killChildren, run, startHub, within } from "../e2e/support/support.mjs";
import { NEW, OLD } from "./versions.mjs";

const SCHEMA = { required: ["title"] };
const operations = [{ op: "move", from: "/name", pointer: "/title" }];
test.after(killChildren);

function connect(t, version, hub) {
  const client = version.connect(hub, "hyperty://example.org/ann");
  t.after(() => client.close());
  return client;
}

test("an old hub refuses what it cannot enforce", async (t) => {
  const hub = await startHub({ executable: OLD.executable });
  const ann = connect(t, NEW, hub);
  await ann.create("board", { name: "Plan" });
  await assert.rejects(ann.setSchema("board", SCHEMA, { operations }), { code: 400, reason: "unknown_message" });
  await assert.rejects(ann.create("other", {}, { minAppVersion: 2 }), { code: 400 });
  assert.equal((await run(["schema", "yjs://local/*", writeTemporary({}), ...as("ann")], hub.env)).status, 1);
  assert.deepEqual(await ann.read("board"), { name: "Plan" });
});

test("an old client follows a change of schema, until a minimum version turns it away", async (t) => {
  const hub = await startHub();
  const ann = connect(t, NEW, hub);
  const board = await connect(t, OLD, hub).create("board", { name: "Plan" });
  await ann.setSchema("board", SCHEMA, { operations });
  board.value.done = true;
  await holds(board, ({ title }) => title, "the new shape");
  await board.flush();
  assert.deepEqual(await ann.read("board"), { title: "Plan", done: true });
  const ended = board.once("ended");
  await ann.setSchema("board", SCHEMA, { minAppVersion: 2 });
  assert.equal((await within(ended, "end of the copy")).reason, "upgrade_required");
});

test("a cluster changes no schema until its last old hub has left", async (t) => {
  const nats = await new NatsServer().start();
  t.after(() => nats.kill());
  const [old, hub] = [await startMember(nats.url, { executable: OLD.executable }), await startMember(nats.url)];
  await ready(old, hub);
  const ann = connect(t, NEW, hub);
  await connect(t, NEW, old).create("theirs", { name: "Plan" });
  await ann.create("ours", { name: "Plan" });
  for (const url of ["theirs", "ours"]) await assert.rejects(ann.setSchema(url, SCHEMA, { operations }), { code: 503, reason: "upgrading" });
  const created = await hub.fetch(`/api/v1/objects?identity=${ann.identity}`, { method: "POST", body: JSON.stringify({ url: "other", min_app_version: 2 }) });
  assert.equal(created.status, 503);
  await old.stop();
  await until(async () => (await hub.metric("cluster_hubs")) === 1, "the old hub to leave", RECOVERY);
  for (const url of ["theirs", "ours"]) assert.equal((await ann.setSchema(url, SCHEMA, { operations })).changed, true);
});
