// Webhooks and quotas in a cluster.
import assert from "node:assert/strict";
import test from "node:test";
import { until } from "../../support/until.mjs";
import { NatsServer, ready, RECOVERY, startMember } from "../support/nats.mjs";
import { metric, restClient } from "../support/rest_client.mjs";
import { unique } from "../support/support.mjs";
import { startReceiver, writeConfig } from "../support/webhook_receiver.mjs";

const nats = await new NatsServer().start();
test.after(() => nats.kill());

async function startHubs(t, name, threads, config) {
  const more = ["--cluster-name", name, "--config", writeConfig(config)];
  const hubs = await Promise.all(threads.map((count) => startMember(nats.url, { threads: count, more })));
  t.after(async () => {
    for (const hub of hubs) if (!hub.over) assert.equal((await hub.stop()).status, 0, hub.stderr);
  });
  await ready(...hubs);
  return hubs;
}

const backlog = (hub) => metric(hub, 'webhook_backlog{webhook="0"}');

test("the owner sends each event once, and others send those of an owner that dies or stops", async (t) => {
  const receiver = await startReceiver(t);
  const hubs = await startHubs(t, "hooks", [2, 1, 3, 2], { webhooks: [{ ...receiver.config, debounce_ms: 50 }] });
  const [killed, stopped, ...survivors] = hubs;
  const drained = (some) =>
    until(async () => (await Promise.all(some.map(backlog))).every((size) => size === 0), "empty backlogs");
  const urls = Array.from({ length: 12 }, () => unique());
  const other = restClient(survivors[0], "bob");
  for (const [i, url] of urls.entries()) {
    await restClient(i < 8 ? killed : stopped, "alice").create(url);
    await other.set(url, "n", 0);
  }
  await drained(hubs);
  assert.equal(receiver.events.length, 2 * urls.length);
  assert.equal(await metric(killed, 'webhook_deliveries_total{webhook="0"}'), 16);

  receiver.status = 503;
  for (const [i, url] of urls.entries())
    assert.equal((await (i % 2 ? restClient(survivors[1], "alice").remove(url) : other.set(url, "n", 1))).status, 204);
  await until(() => receiver.attempts.length > receiver.events.length, "a failed attempt");
  await killed.stop("SIGKILL");
  assert.equal((await stopped.stop()).status, 0, stopped.stderr);
  receiver.status = 204;
  await until(() => urls.every((url) => receiver.types(url).length === 3), "the owed events", RECOVERY);
  await drained(survivors);
  for (const [i, url] of urls.entries()) {
    assert.equal(receiver.types(url)[2], i % 2 ? "object.deleted" : "object.changed");
    if (i % 2 === 0) assert.deepEqual(await other.read(url), { n: 1 });
  }
  for (const attempt of receiver.attempts) assert.deepEqual(receiver.events.find(({ id }) => id === attempt.id), attempt);
});

test("a new hub sends the events that a cluster owed when its last hub was killed", async (t) => {
  const receiver = await startReceiver(t);
  const config = { webhooks: [{ ...receiver.config, debounce_ms: 600_000 }] };
  const [first] = await startHubs(t, "restarted", [1], config);
  const [rest, url] = [restClient(first, "alice"), unique()];
  await rest.create(url);
  assert.equal((await rest.set(url, "n", 1)).status, 204);
  await first.stop("SIGKILL");
  await startHubs(t, "restarted", [2], config);
  await receiver.next("object.changed", url, RECOVERY);
  assert.deepEqual(receiver.types(url), ["object.created", "object.changed"]);
});

test("each hub applies the quotas to its own clients, wherever the object is", async (t) => {
  const hubs = await startHubs(t, "quotas", [2, 2], { quotas: { updates: { limit: 2, seconds: 3600 } } });
  const url = unique();
  await restClient(hubs[0], "alice").create(url);
  for (const hub of hubs) {
    const statuses = [];
    for (const n of [1, 2, 3]) statuses.push((await restClient(hub, "alice").set(url, "n", n)).status);
    assert.deepEqual(statuses, [204, 204, 429]);
  }
});
