// Tenants on two hubs. Objects are created on one, and written through the other.
import assert from "node:assert/strict";
import test from "node:test";
import { until } from "../../support/until.mjs";
import { Cluster } from "../cli/operators/cluster.mjs";
import { createIssues, testFairness, uncached } from "../hub/tenants/fairness.mjs";
import { at, openWithTenants, testTenants } from "../hub/tenants/suite.mjs";
import { ready } from "../support/nats.mjs";
import { metric } from "../support/rest_client.mjs";

testTenants(Cluster);
testFairness(Cluster);

test("the restart of one hub leaves the other's cache warm, and true", async (t) => {
  const site = await openWithTenants(Cluster, t, {});
  await createIssues(site, "acme", 100);
  await site.restart();
  const bob = site.connect("bob");
  const total = async () => (await bob.readList("acme/*", { where: { "/done": true }, count: true, limit: 1 })).total;
  assert.equal(await total(), 25);
  const before = await uncached(site.hub);
  await site.ann("PUT", at("acme/1", "data/done"), true, site.hubs[0]);
  await site.hubs[0].stop();
  await site.startHub(0);
  await ready(...site.hubs);
  await until(async () => (await metric(site.hub, "cluster_hubs")) === 2, "the other hub");
  await site.ann("PUT", at("acme/2", "data/done"), true, site.hubs[0]);
  await until(async () => (await total()) === 27, "both edits");
  assert.ok((await uncached(site.hub)) - before < 20);
});
