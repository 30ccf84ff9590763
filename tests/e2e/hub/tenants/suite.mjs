// What holds for tenants on a hub and in a cluster. A further argument of the script selects tests by a pattern.
import assert from "node:assert/strict";
import process from "node:process";
import { describe, it } from "node:test";
import { isDeepStrictEqual } from "node:util";
import * as Y from "yjs";
import { until } from "../../../support/until.mjs";
import { memoryStorage } from "../../support/memory_storage.mjs";
import { interrupt } from "../../cli/operators/maintain.mjs";
import { identity, jsonLines, noise, tokenOf, urlOf } from "../../cli/operators/site.mjs";
import { hocuspocus, yWebsocket } from "../../support/providers.mjs";
import { releasedClient, skip } from "../../support/released_client.mjs";
import { metric } from "../../support/rest_client.mjs";
import { within } from "../../support/support.mjs";
import { writeConfig } from "../../support/webhook_receiver.mjs";

export const FULL = { code: 413, reason: "tenant_full" };
const LIMIT = 100_000;

export const at = (room, action = "") => [encodeURIComponent(room), action].filter(Boolean).join("/");

/** Each rule has about 1 kB, and allows everything. */
export const manyRules = (length) => ({ version: 2, rules: Array.from({ length }, () => ({ name: noise(900), effect: "allow", actions: ["read", "write", "invite", "administer"], who: "*" })) });

/** The first segment names the tenant. Only "archive" has histories. */
export const openWithTenants = (Site, t, limits, overrides) => Site.open(t, { history: ["archive/**"], tenants: { pattern: "*/**", limits, overrides } });

export function reload(site, tenants) {
  writeConfig({ ...site.config, tenants }, site.configFile);
  for (const hub of site.hubs) hub.child.kill("SIGHUP");
}

export function restartWith(site, tenants) {
  writeConfig({ ...site.config, tenants }, site.configFile);
  return site.restart();
}

export const usageOf = async (site) => jsonLines(await site.ok("tenants", "--json"));
const sumOf = async (site, name) => (await Promise.all(site.hubs.map((hub) => metric(hub, name)))).reduce((a, b) => a + b);
const haveFull = (site, count) => until(async () => (await sumOf(site, "tenants_full")) === count * site.hubs.length, `${count} full tenants`);
export const retryWhileFull = (request, what) => until(() => request().then(() => true, (error) => error.reason !== "tenant_full" && Promise.reject(error)), what);
const holds = (site, room, data) => until(async () => isDeepStrictEqual(await site.ann("GET", at(room, "data")), data), JSON.stringify(data));

/** A cluster takes the object over once it knows its owner to be dead. */
async function killAndRestart(site, room) {
  await site.restart("SIGKILL");
  await until(() => site.ann("GET", at(room)).catch((error) => error.reason !== "cluster" && Promise.reject(error)), "the takeover", 90_000);
}

async function fill(site, tenant = "acme") {
  await site.create(`${tenant}/filler`, { text: noise(2 * LIMIT) });
  await haveFull(site, 1);
}

const waitingEdits = (loadClient) => async (site) => {
  await site.create("acme/plan", { cards: ["a"] });
  const bob = site.connect("bob", { Client: (await loadClient()).Syncer, storage: memoryStorage() });
  const plan = await bob.subscribe("acme/plan");
  const [reasons, rejected] = [[], []];
  bob.on("throttled", ({ reason }) => reasons.push(reason));
  plan.on("rejected", (error) => rejected.push(error));
  await fill(site);
  for (const card of ["b", "c"]) {
    plan.value.cards.push(card);
    await bob.save();
  }
  await until(() => reasons.includes("tenant_full"), "the notice");
  assert.deepEqual(await site.ann("GET", at("acme/plan", "data")), { cards: ["a"] });

  await site.ann("DELETE", at("acme/filler"));
  await holds(site, "acme/plan", { cards: ["a", "b", "c"] });
  await within(bob.flush(), "flush");
  assert.deepEqual(rejected, []);
};

const TESTS = {
  async "a full tenant reads, shrinks and deletes, and stops no other"(site) {
    for (const room of ["acme/plan", "globex/plan", "lobby"]) await site.create(room, { text: "a longer text", old: 1 });
    await fill(site);
    await assert.rejects(site.ann("PUT", at("acme/plan", "data/more"), "text"), FULL);
    await assert.rejects(site.ann("POST", at("acme/plan", "files"), Buffer.from("photo")), FULL);
    await assert.rejects(site.create("acme/new"), FULL);
    await site.fails(["set", "acme/plan", "/more", "1"], 1, /the tenant acme .*total_bytes/);
    await site.ann("DELETE", at("acme/plan", "data/old"));
    await site.ann("PUT", at("acme/filler", "data/text"), "short");
    for (const room of ["globex/plan", "lobby"]) await site.ann("PUT", at(room, "data/more"), "text");
    assert.ok((await sumOf(site, 'tenant_refusals_total{limit="total_bytes"}')) >= 4);
    assert.match(site.hub.stderr, /the tenant acme is full/);

    // Shrinking the filler has made space, without a compaction.
    await retryWhileFull(() => site.ann("PUT", at("acme/plan", "data/more"), "text"), "space");
    await haveFull(site, 0);
  },

  async "settings and compactions do not make a full tenant grow"(site) {
    for (const room of ["archive/plan", "archive/rules"]) await site.create(room, { text: "draft" });
    await site.ann("PUT", at("archive/rules", "access"), manyRules(60));
    await fill(site, "archive");
    await assert.rejects(site.ann("PUT", at("archive/plan", "access"), manyRules(60)), FULL);
    await assert.rejects(site.ann("PUT", at("archive/plan", "schema"), { schema: { description: noise(50_000) } }), FULL);
    await assert.rejects(site.ann("POST", at("archive/plan", "compact")), { ...FULL, message: /unless it erases/ });
    await site.ann("PUT", at("archive/rules", "access"), manyRules(50));
    await site.ann("PUT", at("archive/plan", "access"), "private");
    await site.ann("POST", at("archive/plan", "compact"), { erase_history: true });
  },

  async "subdocuments count as objects"(site, t) {
    t.mock.method(console, "warn", () => {});
    await site.create("few/book");
    const addPages = (doc, ...names) => doc.transact(() => names.forEach((name) => doc.getMap("pages").set(name, new Y.Doc({ guid: `few/${name}` }))));
    const imported = new Y.Doc();
    addPages(imported, "a", "b");
    await assert.rejects(site.ann("POST", at("few/book", "update"), Y.encodeStateAsUpdate(imported)), { ...FULL, message: /2 objects/ });
    await assert.rejects(site.ann("POST", at("few/other", "update"), Y.encodeStateAsUpdate(imported)), FULL);

    const notices = [];
    const provider = hocuspocus(t, site.hub.url, "few/book", { token: tokenOf("bob"), onStateless: ({ payload }) => notices.push(payload) });
    await until(() => provider.synced, "the provider");
    addPages(provider.doc, "c", "d");
    provider.doc.getMap("pages").set("count", 2);
    await until(() => notices.join().includes("tenant_full"), "the notice");
    assert.equal((await usageOf(site))[0].objects, 1);
    reload(site, { pattern: "*/**" });
    await until(async () => (await usageOf(site))[0].objects === 3 && !provider.hasUnsyncedChanges, "the subdocuments");
  },

  async "schemas count for a tenant's memory"(site) {
    await restartWith(site, { pattern: "*/**", limits: { memory_bytes: 4e6 } });
    const schema = { properties: { kind: { enum: Array.from({ length: 10_000 }, (_, n) => [n]) } } };
    const bob = site.connect("bob");
    await bob.create("acme/a", {}, { schema });
    await assert.rejects(bob.create("acme/b", {}, { schema }), { code: 503, reason: "memory" });
    await bob.create("acme/b", {});
    await assert.rejects(site.bob("PUT", at("acme/b", "schema"), { schema }), { code: 503, reason: "memory" });
    await bob.create("globex/a", {}, { schema });
  },

  async "a tenant is still full after a restart"(site) {
    await fill(site);
    await killAndRestart(site, "acme/filler");
    await haveFull(site, 1);
    await assert.rejects(site.ann("PUT", at("acme/filler", "data/more"), 1), FULL);
  },

  async "files do not pass the limit"(site) {
    await site.create("acme/plan");
    const upload = (bytes) => site.ann("POST", at("acme/plan", "files"), Buffer.alloc(bytes));
    await assert.rejects(upload(LIMIT + 1), FULL);
    const outcomes = await Promise.allSettled([1, 2, 3, 4].map(() => upload(0.4 * LIMIT)));
    assert.deepEqual(outcomes.map(({ reason }) => reason?.code ?? 201).sort(), [201, 201, 413, 413]);
  },

  "a syncer's edits wait, and arrive by themselves": waitingEdits(() => import("@syncline/client")),
  ...(!skip && { "so do those of a released client": waitingEdits(releasedClient) }),

  async "an offline creation and its file wait for a larger plan"(site) {
    const bob = site.connect("bob", { storage: memoryStorage() });
    await fill(site);
    await bob.setOnline(true);
    await bob.setOnline(false);
    const note = await bob.create("acme/note", { title: "Leak" }, { access: "open" });
    note.value.photo = await note.attach(new Blob(["pixels"]));
    const told = new Promise((resolve) => bob.on("throttled", resolve));
    await bob.setOnline(true);
    assert.equal((await within(told, "the notice")).reason, "tenant_full");

    reload(site, { pattern: "*/**", limits: { total_bytes: LIMIT }, overrides: { acme: { total_bytes: null } } });
    await within(bob.flush(), "flush");
    assert.equal(String(await site.ann("GET", at("acme/note", `files/${note.value.photo.file}`))), "pixels");
    assert.deepEqual(bob.syncStatus, { unsent: 0, rejected: 0 });
  },

  async "Yjs providers stay connected, and are asked for their edits"(site, t) {
    const warn = t.mock.method(console, "warn", () => {});
    await site.create("acme/page");
    const [token, notices] = [tokenOf("bob"), []];
    const onStateless = ({ payload }) => notices.push(JSON.parse(payload).syncline.error.reason);
    const providers = [yWebsocket(t, site.hub.url, "acme/page", { token }), hocuspocus(t, site.hub.url, "acme/page", { token, onStateless }), yWebsocket(t, site.hub.url, "acme/new", { token })];
    await until(() => providers.every(({ synced }) => synced), "the providers");
    await fill(site);
    for (const [index, { doc }] of providers.entries()) for (const value of [1, 2, 3]) doc.getMap("data").set(`key${index}`, value);
    await until(() => notices.includes("tenant_full") && warn.mock.calls.some(({ arguments: all }) => /tenant_full/.test(all.join())), "the notices");
    assert.ok(providers[1].hasUnsyncedChanges);
    assert.deepEqual(await site.ann("GET", at("acme/page", "data")), {});

    await site.ann("DELETE", at("acme/filler"));
    await holds(site, "acme/page", { key0: 3, key1: 3 });
    await until(() => site.operator("GET", at("acme/new", "data/key2")).catch(() => 0).then((value) => value === 3), "the new room");
    await until(() => !providers[1].hasUnsyncedChanges, "the confirmations");
    assert.deepEqual([notices, providers.flatMap(({ closes }) => closes)], [["tenant_full"], []]);
  },

  async "a provider's deletion does not overtake its waiting edits, and can make room for them"(site, t) {
    const stored = { todo: ["card"], done: [], old: noise(4000) };
    await site.create("acme/page", stored);
    const notices = [];
    const provider = hocuspocus(t, site.hub.url, "acme/page", { token: tokenOf("bob"), onStateless: ({ payload }) => notices.push(payload) });
    const data = provider.doc.getMap("data");
    await until(() => provider.synced, "the provider");
    await fill(site);
    data.get("done").push([`card ${"with a note".repeat(20)}`]);
    data.get("todo").delete(0);
    // One for each of the two updates, and one for the answer to the hub's question.
    await until(async () => (await sumOf(site, 'tenant_refusals_total{limit="total_bytes"}')) >= 3, "the refusals");
    assert.deepEqual(await site.ann("GET", at("acme/page", "data")), stored);

    data.delete("old");
    await holds(site, "acme/page", data.toJSON());
    await until(() => !provider.hasUnsyncedChanges, "the confirmations");
    assert.equal(notices.length, 1);
  },

  async "the limit of objects stops only creations"(site) {
    for (const room of ["few/a", "few/b"]) await site.create(room);
    await assert.rejects(site.create("few/c"), { ...FULL, message: /2 objects/ });
    await site.ann("PUT", at("few/a", "data/more"), "text");
    await site.ann("DELETE", at("few/b"));
    await retryWhileFull(() => site.create("few/c"), "the creation");
  },

  async "a tenant's users share its rate, and outsiders cannot use it up"(site) {
    for (const room of ["slow/a", "acme/a"]) await site.create(room);
    const headers = { Authorization: `Bearer ${tokenOf("reader")}` };
    const write = (options) => fetch(`${site.hub.url.replace("ws", "http")}/api/v1/objects/${at("slow/a", "data/text")}`, { method: "PUT", body: JSON.stringify(noise(8000)), ...options });
    for (let n = 0; n < 3; n++) assert.equal((await write({ headers })).status, 403);
    for (const user of [site.ann, site.bob]) await user("PUT", at("slow/a", "data/text"), noise(8000));
    const limited = await write({ headers: { Authorization: `Bearer ${tokenOf("carl")}` } });
    assert.deepEqual([limited.status, (await limited.json()).error.reason], [429, "quota_written_bytes"]);
    assert.ok(Number(limited.headers.get("Retry-After")) > 60);
    await site.bob("PUT", at("acme/a", "data/text"), noise(8000));

    const dora = site.connect("dora");
    const told = new Promise((resolve) => dora.on("throttled", resolve));
    (await dora.subscribe("slow/a")).value.text = "waits";
    assert.equal((await within(told, "the notice")).reason, "quota_written_bytes");
    reload(site, { pattern: "*/**" });
    await holds(site, "slow/a", { text: "waits" });
    assert.equal(await sumOf(site, 'tenant_refusals_total{limit="written_bytes"}'), 2);
  },

  async "a tenant's idle objects make room in its memory, and open ones do not"(site) {
    const rooms = Array.from({ length: 8 }, (_, n) => `tight/${n}`);
    await restartWith(site, { pattern: "*/**" });
    for (const room of [...rooms, "other/0"]) await site.create(room, { text: noise(400_000) });
    await restartWith(site, { pattern: "*/**", limits: { memory_bytes: 1_500_000 } });
    for (const room of rooms) await site.ann("GET", at(room, "data"));
    const bob = site.connect("bob");
    const outcomes = [];
    for (const room of rooms) outcomes.push(await bob.subscribe(room).then(() => "open", ({ code, reason }) => `${code} ${reason}`));
    assert.deepEqual(new Set(outcomes), new Set(["open", "503 memory"]));
    await bob.subscribe("other/0");
  },

  async "the usage loads no object, and agrees with ls"(site) {
    await restartWith(site, { pattern: "*/**" });
    for (const room of ["acme/a", "acme/b/c", "acme/gone", "archive/a", "café/a", "lobby"]) await site.create(room, { text: noise(40_000) });
    await site.ann("DELETE", at("acme/gone"));
    await site.ann("POST", at("acme/a", "files"), Buffer.alloc(1234));
    for (let n = 0; n < 12; n++) await site.ann("PUT", at("archive/a", "data/text"), noise(100_000));
    await site.restart();

    const rows = await usageOf(site);
    assert.deepEqual(rows.map(({ name, objects, file_bytes: files, unmeasured }) => [name, objects, files, unmeasured]), [["acme", 2, 1234, 0], ["archive", 1, 0, 0], ["caf%C3%A9", 1, 0, 0]]);
    assert.equal(await sumOf(site, "objects_loaded"), 0);
    for (const { name, total_bytes: total } of rows) {
      const sum = jsonLines(await site.ok("ls", `${urlOf(name)}/**`, "--usage", "--json")).reduce((all, one) => all + one.stored_bytes + one.history_bytes + one.file_bytes, 0);
      assert.ok(Math.abs(total - sum) < sum / 5, `${name} has ${total} bytes, and ls ${sum}`);
    }
    assert.match(await site.ok("tenants"), /^TENANT +OBJECTS +TOTAL .*\nacme +2 +\d+ /);
    await site.fails(["tenants"], 1, /\*\*=admin/, "ann");
  },

  async "a deletion is audited, and can be repeated after a kill"(site) {
    const rooms = ["archive/a", "archive/b/c", "archive/private"];
    for (const room of [...rooms, "archive2/a"]) await site.create(room, { text: `the secret of ${room.split("/")[0]}.` }, { access: "private" });
    await site.ann("POST", at("archive/private", "files"), Buffer.from("a secret photo"));
    const left = async () => jsonLines(await site.ok("ls", "--json")).length;
    assert.equal(await site.ok("delete-tenant", "archive", "--dry-run"), `${rooms.map((room) => `${urlOf(room)}: would be deleted\n`).join("")}3 objects would be deleted`);
    await site.fails(["delete-tenant", "arch*"], 1, /invalid tenant name/);
    await site.fails(["delete-tenant", "archive"], 1, /\*\*=admin/, "ann");
    assert.equal(await left(), 4);

    await interrupt(site.hub, tokenOf("operator"), ["delete-tenant", "archive"], ({ url }) => url === urlOf(rooms[2]));
    const lines = () => site.hubs.flatMap(({ stderr }) => stderr.match(/action=delete.*outcome=ok.*/g) ?? []);
    assert.ok(lines().includes(`action=delete_tenant outcome=ok by="${identity("operator")}" target="archive"`), lines().join("\n"));
    await killAndRestart(site, rooms[2]);
    assert.match(await site.ok("delete-tenant", "archive"), /private: deleted/);
    await until(() => lines().includes(`action=delete outcome=ok by="${identity("operator")}" url="${urlOf(rooms[2])}"`), "the audit line");
    await site.ok("delete-tenant", "archive");
    assert.deepEqual((await usageOf(site)).map(({ name }) => name), ["archive2"]);
    await until(async () => (await site.stores(["the secret of archive.", "a secret photo"])).length === 0, "the erasure");
  },
};

export function testTenants(Site) {
  const overrides = { few: { objects: 2 }, slow: { written_bytes: { limit: 10_000, seconds: 86_400 } } };
  describe("tenants", { concurrency: 4 }, () => {
    for (const [name, body] of Object.entries(TESTS).filter(([each]) => each.match(process.argv[3])))
      it(name, async (t) => body(await openWithTenants(Site, t, { total_bytes: LIMIT }, overrides), t));
  });
}
