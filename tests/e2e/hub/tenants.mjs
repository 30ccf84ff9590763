// Tenants on one hub.
import assert from "node:assert/strict";
import { statSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { until } from "../../support/until.mjs";
import { startBrowser } from "../support/inspector_support.mjs";
import { noise, Site, tokenOf } from "../cli/operators/site.mjs";
import { run } from "../support/support.mjs";
import { testFairness } from "./tenants/fairness.mjs";
import { at, manyRules, openWithTenants, reload, testTenants } from "./tenants/suite.mjs";
import { writeConfig } from "../support/webhook_receiver.mjs";

testTenants(Site);
testFairness(Site);

test("a wrong section names its place and cause", async () => {
  const pattern = "orgs/*/**";
  const sections = [
    [[], /tenants.*expected a JSON object/],
    [{}, /tenants\.pattern/],
    ...["orgs/*", "orgs/**", "*/x/*/**", "orgs/a*/**", "/orgs/*/**", 7].map((wrong) => [{ pattern: wrong }, /tenants\.pattern.*expected a glob/]),
    [{ pattern, limit: {} }, /"limit"/],
    [{ pattern, limits: { bytes: 1 } }, /"bytes"/],
    ...[-1, 1.5, "10 GB", 1e30].map((wrong) => [{ pattern, limits: { total_bytes: wrong } }, /tenants\.limits\.total_bytes/]),
    [{ pattern, limits: { memory_bytes: 0 } }, /tenants\.limits\.memory_bytes/],
    [{ pattern, overrides: [] }, /tenants\.overrides/],
    [{ pattern, overrides: { acme: { written_bytes: 5 } } }, /tenants\.overrides\.acme\.written_bytes/],
    ...["", "a/b", "ac*"].map((name) => [{ pattern, overrides: { [name]: {} } }, /tenants\.overrides: invalid tenant name/]),
    ...[" orgs/*/**", "orgs /*/**", "orgs/*/** "].map((wrong) => [{ pattern: wrong }, /tenants\.pattern.*stray space/]),
    ...["acme ", "\tacme", "acme\u00a0"].map((name) => [{ pattern, overrides: { [name]: {} } }, /stray space/]),
    [{ pattern, overrides: { "café": {}, "caf%C3%A9": {} } }, /two keys name the tenant/],
  ];
  for (const [tenants, why] of sections) {
    const { status, stderr } = await run(["hub", "--check-config", "--config", writeConfig({ tenants })]);
    assert.notEqual(status, 0, JSON.stringify(tenants));
    assert.match(stderr, why);
  }
});

test("a wrong section leaves the old one in effect, and a new pattern applies to loaded objects", async (t) => {
  const site = await openWithTenants(Site, t, { objects: 1 });
  await site.create("acme/eu/a");
  const board = await site.connect("ann").subscribe("acme/eu/a");
  reload(site, { pattern: "*/**", limits: { objects: "many" } });
  await site.hub.until(({ stderr }) => stderr.includes("tenants.limits.objects"), "the error");
  await assert.rejects(site.create("acme/eu/b"), { code: 413, reason: "tenant_full" });

  reload(site, { pattern: "acme/*/**", limits: { total_bytes: 1 } });
  await until(async () => (await site.ok("tenants", "--json")).includes('"name":"eu"'), "the new pattern");
  await assert.rejects(site.ann("PUT", at(board.url, "data/text"), "more"), { code: 413, message: /the tenant eu / });

  reload(site, undefined);
  await until(async () => /no tenants/.test((await site.run(["tenants"])).stderr), "a hub without tenants");
  await site.ann("PUT", at(board.url, "data/text"), "more");
});

test("earlier versions of large rules do not pile up on the disk", async (t) => {
  const site = await openWithTenants(Site, t, {});
  await site.create("acme/plan", {}, { access: manyRules(900) });
  for (let n = 0; n < 100; n++) await site.setRole(at("acme/plan"), `user${n}`, "editor");
  await site.stop();
  assert.ok(statSync(join(site.data, "syncline.db")).size < 30e6);
});

const open = await startBrowser();

test("the inspector shows an operator the tenants, full ones first", async (t) => {
  const site = await openWithTenants(Site, t, { total_bytes: 50_000 }, { large: { total_bytes: null } });
  await site.create("large/a", { text: noise(200_000) });
  await site.create("<b>small/a", { text: noise(60_000) });
  await site.create("empty/a");
  const { page } = await open(t, site.hub, { token: tokenOf("operator") });
  const names = () => page.getByRole("region", { name: "Tenants" }).locator("td:nth-child(-n+2)").allTextContents();
  await until(async () => String(await names()) === "<b>small,full,large,ok,empty,ok", "the tenants");
  await page.getByLabel("Find a tenant").fill("LAR");
  assert.deepEqual(await names(), ["large", "ok"]);

  const user = await open(t, site.hub, { token: tokenOf("ann") });
  await user.sees("Objects in memory");
  assert.equal(await user.page.getByRole("heading", { name: "Tenants" }).count(), 0);
});
