// The rows that a hub stores for queries: they make a restart warm, and are never out of date.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import test from "node:test";
import { Chance } from "../../property/support.mjs";
import { until } from "../../support/until.mjs";
import { identity, Site, urlOf } from "../cli/operators/site.mjs";
import { metric } from "../support/rest_client.mjs";
import { createIssues } from "./tenants/fairness.mjs";
import { at } from "./tenants/suite.mjs";

const SEED = Number(process.env.SYNCLINE_FIRST_SEED ?? 1);

const sourcesOf = (site) => Promise.all(["cache", "stored_row", "object"].map((source) => metric(site.hub, `query_objects_total{source="${source}"}`)));
const totalOf = async (user, options) => (await user.readList("acme/*", { ...options, count: true, limit: 1 })).total;
const filesHave = (site, text) => readdirSync(site.data).some((name) => readFileSync(join(site.data, name)).includes(text));

/** Each has a row afterwards, and none is loaded. */
async function storeRows(site) {
  // A stop stores a snapshot of each edited object, which deletes its row.
  await site.restart();
  const bob = site.connect("bob");
  await bob.subscribe((await bob.list("acme/*"))[0].url);
  for (const options of [{ where: { "/done": true } }, { search: "any" }]) await totalOf(bob, options);
  await bob.close();
  await site.restart();
}

test("after a restart, other attributes and searches read no object", async (t) => {
  const site = await Site.open(t);
  await createIssues(site, "acme", 40, { place: { city: "Köln" }, body: "A long text. ".repeat(100) });
  await storeRows(site);
  const bob = site.connect("bob");
  assert.equal(await totalOf(bob, { search: "koln long" }), 40);
  assert.equal(await totalOf(bob, { where: { "/n": { less_than: 7 }, "/place/city": "Köln", "/missing": { exists: false }, owner: identity("ann") } }), 7);
  assert.deepEqual(await sourcesOf(site), [40, 40, 0]);
  assert.equal(await totalOf(bob, { where: { "/body": { like: "A long*" } } }), 40);
  assert.equal(await totalOf(bob, { search: "koln", searchIn: ["/body"] }), 0);
  assert.equal(await metric(site.hub, "query_seconds_count"), 4);
  assert.ok((await metric(site.hub, "query_cache_bytes")) > 0);
});

test("a stored row shows nothing that the rules hide", async (t) => {
  const site = await Site.open(t);
  const rules = [{ effect: "allow", actions: ["read", "subscribe"], who: "*" }, { effect: "deny", actions: "read", who: identity("carl"), path: "/salary" }];
  await site.create("acme/ann", { salary: "plenty" }, { access: { version: 2, rules } });
  await storeRows(site);
  for (const [name, total] of [["carl", 0], ["bob", 1], ["carl", 0]]) {
    const user = site.connect(name);
    assert.deepEqual([await totalOf(user, { search: "plenty" }), await totalOf(user, { where: { "/salary": "plenty" } })], [total, total]);
  }
});

test("erased text leaves the rows", async (t) => {
  const site = await Site.open(t);
  // Only a row has them in lower case.
  for (const name of ["erased", "deleted"]) await site.create(`acme/${name}`, { text: `TOPSECRET${name}` });
  await storeRows(site);
  assert.ok(filesHave(site, "topsecreterased") && filesHave(site, "topsecretdeleted"));
  await site.ann("DELETE", at("acme/erased", "data/text"));
  await site.ann("POST", at("acme/erased", "compact"), { erase_history: true });
  await site.ann("DELETE", at("acme/deleted"));
  await until(() => !filesHave(site, "topsecret"), "the erasure", 60_000);
});

test(`no row is stale after a kill (seed ${SEED})`, async (t) => {
  const [site, chance] = [await Site.open(t), new Chance(SEED)];
  await createIssues(site, "acme", 60);
  for (let round = 1; round <= 8; round++) {
    await site.restart("SIGKILL");
    const [bob, ends] = [site.connect("bob", { timeout: 1000 }), chance.from(0, 39)];
    const work = Array.from({ length: 40 }, (_, step) =>
      step % 10 ? site.ann("PUT", at(`acme/${chance.from(0, 59)}`, "data/round"), round) : totalOf(bob, step % 20 ? { search: "a" } : { where: { "/round": step } }));
    const settled = Promise.allSettled(work);
    await work[ends];
    await site.stop("SIGKILL");
    await bob.close();
    await settled;
    await site.ok("check", ...site.storage);

    await site.start();
    const carl = site.connect("carl");
    const { entries } = await carl.readList("acme/*", { where: { "/round": round } });
    await carl.close();
    const values = await Promise.all(Array.from({ length: 60 }, (_, n) => site.ann("GET", at(`acme/${n}`, "data"))));
    assert.deepEqual(entries.map(({ url }) => url), values.filter((value) => value.round === round).map(({ n }) => urlOf(`acme/${n}`)).sort());
  }
});
