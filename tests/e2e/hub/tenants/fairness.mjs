// What keeps one tenant's lists and leftovers from hurting another, on a hub and in a cluster.
import assert from "node:assert/strict";
import process from "node:process";
import { describe, it } from "node:test";
import * as Y from "yjs";
import { until } from "../../../support/until.mjs";
import { jsonLines, noise, tokenOf, urlOf } from "../../cli/operators/site.mjs";
import { metric } from "../../support/rest_client.mjs";
import { at, FULL, openWithTenants, reload, restartWith, retryWhileFull, usageOf } from "./suite.mjs";

const DONE = { where: { "/done": true }, count: true };
const range = (length) => [...Array(length).keys()];

/** Every fourth is done. */
export const createIssues = (site, tenant, count, more) => Promise.all(range(count).map((n) => site.create(`${tenant}/${n}`, { n, done: n % 4 === 0, ...more })));

/** Resolves to the objects that the queries of `hub` have found in no cache. */
export async function uncached(hub) {
  const [stored, read] = await Promise.all(["stored_row", "object"].map((source) => metric(hub, `query_objects_total{source="${source}"}`)));
  return stored + read;
}

/** Resolves to the answer's JSON. */
const rest = (hub, name, path, body) =>
  fetch(`${hub.url.replace("ws", "http")}/api/v1/${path}`, { method: body ? "POST" : "GET", body: JSON.stringify(body), headers: { Authorization: `Bearer ${tokenOf(name)}` } }).then((response) => response.json());

/** Repeats `step` until the tenant is full, and resolves to the number of successes. */
async function stepsUntilFull(step) {
  for (let n = 0; n < 1000; n++) if (await step(n).then(() => false, (error) => error.reason === FULL.reason || Promise.reject(error))) return n;
  return Infinity;
}

const TESTS = {
  async "a query without memory for its objects fails"(site) {
    await createIssues(site, "acme", 40, { text: noise(40_000) });
    await restartWith(site, { pattern: "*/**", limits: { memory_bytes: 600_000 } });
    const bob = site.connect("bob");
    for (let n = 0; await bob.subscribe(`acme/${n}`).catch(() => false); n++);
    const outcome = await bob.readList("acme/*", DONE).then(({ total }) => total, ({ reason }) => reason);
    // Each hub of a cluster has a limit of its own.
    assert.ok(outcome === "memory" || (site.hubs.length > 1 && outcome === 10), String(outcome));
    if (outcome === "memory") await site.fails(["ls", "acme/*", "--where", '{"/done":true}'], 1, /bytes of memory/);
    await bob.close();
    const carl = site.connect("carl");
    assert.equal((await until(() => carl.readList("acme/*", DONE).catch(() => null), "the memory", 60_000)).total, 10);
  },

  async "lists count for their tenant's memory, and give it back"(site) {
    await createIssues(site, "acme", 20, { text: noise(12_000) });
    await site.create("globex/plan", { text: "Plan" });
    await restartWith(site, { pattern: "*/**", limits: { memory_bytes: 2e6 } });
    const [bob, lists, page] = [site.connect("bob"), [], { only: ["/text"] }];
    const open = () => bob.watchList("acme/*", page).then((list) => void lists.push(list), ({ code, reason }) => `${code} ${reason}`);
    await until(async () => (await open()) === "503 memory" && (await rest(site.hub, "bob", "query", { glob: "acme/*", ...page })).error?.reason === "memory", "the limit");
    assert.ok(lists.length >= 3 && lists.length <= 8, `${lists.length} lists`);
    assert.equal((await bob.readList("globex/*", page)).entries[0].value.text, "Plan");
    assert.ok((await metric(site.hub, "list_bytes")) > lists.length * 240_000);
    assert.ok((await metric(site.hub, "memory_refusals_total")) >= 2);
    assert.ok((await usageOf(site))[0].list_bytes > lists.length * 240_000);

    for (const list of lists) list.close();
    await until(async () => (await metric(site.hub, "list_bytes")) === 0, "the memory");
    assert.equal((await rest(site.hub, "bob", "query", { glob: "acme/*", ...page })).objects.length, 20);
  },

  async "a damaged object is listed, but neither matches nor counts"(site) {
    await createIssues(site, "acme", 8);
    await site.create("acme/broken", { done: true });
    await site.ann("PUT", at("acme/broken", "data/text"), "about to be damaged");
    await site.stop();
    await site.damage(urlOf("acme/broken"), "about to be damaged");
    await site.start();
    const { entries, total } = await site.connect("bob").readList("acme/*", DONE);
    assert.deepEqual([total, entries.map(({ error }) => error?.code)], [2, [undefined, undefined, 500]]);
    const { status, stdout, stderr } = await site.run(["ls", "acme/*", "--where", '{"/done":true}', "--json"]);
    assert.deepEqual([status, jsonLines(stdout).map(({ url }) => url)], [1, ["acme/0", "acme/4"].map(urlOf)]);
    assert.match(stderr, /cannot test \S+acme\/broken/);
    await site.fails(["ls", "acme/*", "--where", '{"/done":true}', "--count", "--limit", "1"], 1, /cannot test \S+acme\/broken/);
  },

  async "a change of plan leaves the caches warm"(site) {
    await createIssues(site, "acme", 20);
    const bob = site.connect("bob");
    const list = await bob.watchList("acme/*", DONE);
    const before = await uncached(site.hub);
    reload(site, { pattern: "*/**", overrides: { acme: { objects: 77 } } });
    await until(async () => (await usageOf(site))[0].limits.objects === 77, "the plan");
    assert.deepEqual([(await bob.readList("acme/*", DONE)).total, list.total, await uncached(site.hub)], [5, 5, before]);
  },

  async "empty files count as bytes"(site) {
    await restartWith(site, { pattern: "*/**", limits: { total_bytes: 10_000 } });
    await site.create("acme/album");
    assert.ok((await stepsUntilFull(() => site.ann("POST", at("acme/album", "files"), Buffer.alloc(0)))) <= 20);
  },

  async "deleted objects count as bytes until an operator purges them"(site) {
    await restartWith(site, { pattern: "*/**", limits: { total_bytes: 4000 } });
    const deleted = await stepsUntilFull(async (n) => {
      await site.create(`acme/${n}`);
      await site.ann("DELETE", at(`acme/${n}`));
      // A hub learns what another has stored only when it counts.
      if (site.hubs.length > 1) await rest(site.hubs[0], "operator", "tenants");
    });
    assert.ok(deleted < 25, `${deleted} objects`);
    await site.create("archive/log", { text: "first" });
    await site.ann("POST", at("archive/log", "files"), Buffer.from("photo"));
    await site.ann("DELETE", at("archive/log"));
    await site.create("globex/plan");
    assert.deepEqual((await usageOf(site)).map(({ name }) => name), ["globex"]);
    await until(() => /acme is full.*syncline purge/.test(site.hub.stderr), "the hint");
    assert.equal(await metric(site.hub, "tenants_full"), 1);

    await site.fails(["purge", "**"], 1, /\*\*=admin/, "ann");
    assert.match(await site.ok("purge", "acme/**", "--dry-run"), new RegExp(`\n${deleted} objects would be purged$`));
    await assert.rejects(site.ann("GET", at("acme/0")), { code: 410 });
    await until(async () => (await site.run(["purge", "**"])).status === 0, "the erasure of the file");
    await site.restart();
    await assert.rejects(site.ann("GET", at("acme/0")), { code: 404 });
    assert.deepEqual(await site.stores([urlOf("archive/log"), urlOf("globex/plan")]), [urlOf("globex/plan")]);
    await retryWhileFull(() => site.create("acme/0", { n: 1 }), "space");
    assert.deepEqual(await site.ann("GET", at("acme/0", "data")), { n: 1 });
  },

  async "subdocuments obey the cap of their own tenant"(site) {
    await restartWith(site, { pattern: "*/**", overrides: { few: { objects: 3 } } });
    await site.create("acme/book");
    const added = await stepsUntilFull((n) => {
      const doc = new Y.Doc();
      doc.getMap("pages").set(`page${n}`, new Y.Doc({ guid: `few/${n}` }));
      return site.ann("POST", at("acme/book", "update"), Y.encodeStateAsUpdate(doc));
    });
    assert.ok(added === 3 || (site.hubs.length > 1 && added < 1000), `${added} subdocuments`);
  },

  async "objects outside the pattern share the default limits"(site) {
    for (const room of ["lobby", "hall", "acme/plan"]) await site.create(room);
    await restartWith(site, { pattern: "*/**", limits: { objects: 2 } });
    await until(() => site.hubs.every(({ stderr }) => /outside the tenants' pattern is full.*"\(outside\)"/.test(stderr)), "the warning");
    await assert.rejects(site.create("comm://example.org/acme/plan"), { ...FULL, message: /outside the tenants' pattern/ });
    await site.create("acme/more");
    const { tenants, outside } = await rest(site.hub, "operator", "tenants");
    assert.deepEqual([tenants.map(({ name }) => name), (await usageOf(site)).length, outside.objects], [["acme"], 1, 2]);
    assert.match(await site.ok("tenants"), /\n\(outside\) +2 \/ 2 /);
    await site.fails(["delete-tenant", "(outside)"], 1, /no tenant/);

    reload(site, { pattern: "*/**", limits: { objects: 2 }, overrides: { "(outside)": { objects: null } } });
    await retryWhileFull(() => site.create("garden"), "the override");
  },
};

export function testFairness(Site) {
  describe("fairness", { concurrency: 4 }, () => {
    for (const [name, body] of Object.entries(TESTS).filter(([each]) => each.match(process.argv[3])))
      it(name, async (t) => body(await openWithTenants(Site, t, {})));
  });
}
