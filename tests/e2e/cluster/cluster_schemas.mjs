// Changes of schema and minimum versions, through a hub that does not own the object.
import assert from "node:assert/strict";
import test from "node:test";
import { until } from "../../support/until.mjs";
import { NatsServer, ready, RECOVERY, startMember } from "../support/nats.mjs";
import { yWebsocket } from "../support/providers.mjs";
import { objectPath, restClient } from "../support/rest_client.mjs";
import { holds, killChildren, syncer, within } from "../support/support.mjs";

const SCHEMA = { required: ["title"], properties: { name: false } };
const operations = [{ op: "move", from: "/name", pointer: "/title" }];

test("another hub forwards schemas and versions, and enforces them after a takeover", async (t) => {
  const nats = await new NatsServer().start();
  const clients = [];
  t.after(async () => {
    await Promise.all(clients.map((client) => client.close()));
    killChildren();
    await nats.kill();
  });
  const [owner, other] = await Promise.all([0, 1].map(() => startMember(nats.url)));
  await ready(owner, other);
  await restClient(owner, "ann").send("POST", "/api/v1/objects", JSON.stringify({ url: "board", data: { name: "Plan" }, access: "open" }));
  clients.push(syncer(other, "ann", { appVersion: 2 }), syncer(other, "bob", { appVersion: 1 }));
  const [ann, bob] = clients;
  const [current, old] = await Promise.all(clients.map((client) => client.subscribe("board")));
  const [currentYjs, oldYjs] = [2, 1].map((version) => yWebsocket(t, other.url, "board", { params: { app_version: version } }));
  await until(() => currentYjs.synced && oldYjs.synced, "the providers");

  await assert.rejects(ann.setSchema("board", SCHEMA), { code: 422 });
  await assert.rejects(bob.setSchema("board", SCHEMA, { operations }), { code: 403 });
  for (const dryRun of [true, false]) assert.equal((await ann.setSchema("board", SCHEMA, { operations, dryRun })).changed, true);
  assert.deepEqual(current.toJSON(), { title: "Plan" });
  await holds(old, ({ title }) => title, "the new shape");

  const [ended, rest] = [old.once("ended"), restClient(other, "ann")];
  assert.equal((await rest.send("PUT", `${objectPath("board")}/schema`, JSON.stringify({ schema: SCHEMA, min_app_version: 2 }))).status, 200);
  assert.equal((await within(ended, "end of the old copy")).reason, "upgrade_required");
  await until(() => oldYjs.closes.includes(4403), "the old provider to be closed");
  oldYjs.disconnect();
  assert.deepEqual(currentYjs.closes, []);
  assert.equal(await other.metric("cluster_objects_owned"), 0);

  const checkEnforced = async (title) => {
    current.value.title = title;
    await until(() => currentYjs.doc.getMap("data").get("title") === title, "the new program's edit", RECOVERY);
    await assert.rejects(bob.subscribe("board"), { code: 403, reason: "upgrade_required" });
    assert.equal((await rest.set("board", "name", "old shape")).status, 422);
  };
  await checkEnforced("before the takeover");
  await owner.stop("SIGKILL");
  await checkEnforced("after the takeover");
});
