// A new hub takes its share of the objects while editors and programs write to them.
import assert from "node:assert/strict";
import test from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { until } from "../../support/until.mjs";
import { NatsServer, ready, RECOVERY, startMember } from "../support/nats.mjs";
import { hocuspocus, yWebsocket } from "../support/providers.mjs";
import { as, asking, syncer } from "../support/support.mjs";
import { startReceiver, writeConfig } from "../support/webhook_receiver.mjs";

const ROOMS = Array.from({ length: 12 }, (_, i) => `room${i}`);

test("edits, histories and webhook events survive the moves to a new hub", async (t) => {
  const nats = await new NatsServer().start();
  const receiver = await startReceiver(t);
  receiver.status = 500;
  const more = ["--config", writeConfig({ history: ["**"], webhooks: [receiver.config] })];
  const hubs = [await startMember(nats.url, { more })];
  const program = syncer(hubs[0], "alice");
  t.after(async () => {
    await program.close();
    for (const hub of hubs) assert.equal((await hub.stop()).status, 0, hub.stderr);
    await nats.kill();
  });
  await ready(hubs[0]);

  const objects = await Promise.all(ROOMS.map((room) => program.open(room, { initial: {}, access: "open" })));
  const editors = ROOMS.map((room, i) => (i % 2 ? yWebsocket : hocuspocus)(t, hubs[0].url, room).doc.getMap("data"));
  const name = (room, version, text) => asking(hubs[0]).ok(["name", room, text, "--at", version, ...as("alice")]);
  for (const room of ROOMS) await name(room, "1", "start");
  const put = (room, key) => hubs.at(-1).fetch(`/api/v1/objects/${room}/data/${key}`, { method: "PUT", body: "1" });
  let rounds = 0;
  const write = async () => {
    ++rounds;
    for (const object of objects) object.value[`program${rounds}`] = 1;
    for (const editor of editors) editor.set(`editor${rounds}`, 1);
    for (const response of await Promise.all(ROOMS.map((room) => put(room, `rest${rounds}`)))) assert.equal(response.status, 204);
    await sleep(50);
  };
  await write();

  hubs.push(await startMember(nats.url, { threads: 3, more }));
  await ready(...hubs);
  await until(() => write().then(async () => (await hubs[1].metric("cluster_objects_owned")) >= 5), "the new hub's share", RECOVERY);
  await write();
  assert.equal((await hubs[0].metric("cluster_takeovers_total")) + (await hubs[1].metric("cluster_takeovers_total")), 0);
  assert.ok((await hubs[0].metric("cluster_moves_total")) <= 7);

  receiver.status = 204;
  for (const [i, room] of ROOMS.entries()) {
    await until(() => editors[i].size === 3 * rounds && Object.keys(objects[i].toJSON()).length === 3 * rounds, `all edits of ${room}`);
    await name(room, "2", "later");
    assert.deepEqual(await asking(hubs[1]).json(["get", room, "--at", "start", ...as("alice")]), {});
    await receiver.next("object.created", `yjs://local/${room}`, RECOVERY);
  }
});
