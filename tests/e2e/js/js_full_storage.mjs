// A JavaScript program starts on a full disk, or over its IndexedDB quota, shows its stored objects and sends its edits.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import process from "node:process";
import test from "node:test";
import { promisify } from "node:util";
import { startBrowser } from "../support/client_page.mjs";
import { startHub, syncer, unique } from "../support/support.mjs";
import { MIB, mountVolume } from "../support/volume.mjs";

const hub = await startHub();
const owner = syncer(hub, "owner");
test.after(async () => {
  await owner.close();
  await hub.stop();
});

/** One run of the program, in Node or in a page. It returns the list that it has found, and how `save()` has ended. */
async function visit({ Syncer, storage, WebSocket }, { hubUrl, url, online, item, staysOpen }) {
  function NoNetwork() {
    setTimeout(() => this.onclose?.({ code: 1006 }));
  }
  const client = new Syncer({ url: hubUrl, identity: "hyperty://example.org/ann", WebSocket: online ? WebSocket : NoNetwork, storage });
  client.on("storageError", () => {});
  const object = await client.subscribe(url);
  const { list } = object.toJSON();
  if (item) object.value.list.push(item);
  // The digits differ for each item, and IndexedDB cannot compress them.
  if (item) object.value.padding = Array.from({ length: 20_000 }, (_, i) => Math.abs(Math.sin(20_000 * list.length + i))).join();
  if (online) await client.flush();
  const saved = await client.save().then(() => "saved", ({ code }) => code);
  if (!staysOpen) await client.close();
  return [list, saved];
}

/** Calls `body` in a process that has a fileStorage on `volume`. */
async function runOn({ options }, body, argument) {
  const program = `import { Syncer } from "@syncline/client"; import { fileStorage } from "@syncline/client/file-storage"; import { WebSocket } from "ws";
    const storage = fileStorage(${JSON.stringify(`${options.data}/ann.db`)});
    console.log(JSON.stringify(await (${body})({ Syncer, storage, WebSocket }, ${JSON.stringify(argument)})));`;
  const [command, ...words] = [...options.through, process.execPath, "--input-type=module", "-e", program];
  return JSON.parse((await promisify(execFile)(command, words)).stdout);
}

test("a file that has no room for its rewrite still accepts a small write", async (t) => {
  const volume = await mountVolume(4 * MIB);
  t.after(volume.close);
  async function write({ storage }, sizes) {
    for (const [key, size] of sizes) await storage.write([{ url: "a://b", key, value: new Uint8Array(size) }]);
    return (await storage.keys()).length;
  }
  await runOn(volume, write, [["kept", 200_000], ["shrunk", MIB], ["shrunk", 1]]);
  volume.fill(64 * 1024);
  assert.equal(await runOn(volume, write, [["new", 10_000]]), 3);
  assert.equal(existsSync(`${volume.path}/ann.db.new`), false);
});

test("a program with a fileStorage starts on a full disk", async (t) => {
  const volume = await mountVolume(4 * MIB);
  t.after(volume.close);
  const { url } = await owner.create(unique(), { list: [] }, { access: "open" });
  const run = (options) => runOn(volume, visit, { hubUrl: hub.url, url, ...options });
  await run({ online: true });
  await run({ item: "stored" });
  volume.fill();
  assert.deepEqual((await run({}))[0], ["stored"]);
  assert.deepEqual(await run({ online: true, item: "online" }), [["stored"], 500]);
  assert.deepEqual(await owner.read(url, "/list"), ["stored", "online"]);

  volume.vacate();
  await run({ online: true });
  assert.deepEqual(await run({}), [["stored", "online"], "saved"]);
  assert.deepEqual(await owner.read(url, "/list"), ["stored", "online"]);
});

/** Stores the objects at `urls` for the user `name`, and calls the method `end`. Returns how that has ended. */
async function useAs({ Syncer, storage, WebSocket }, { hubUrl, name, urls = [], end = "close" }) {
  const client = new Syncer({ url: hubUrl, identity: `hyperty://example.org/${name}`, WebSocket, storage });
  client.on("storageError", () => {});
  for (const url of urls) await client.subscribe(url);
  const outcome = await client[end]().then(() => "done", ({ code, message }) => `${code} ${message}`);
  await client.close();
  return outcome;
}

// The deletions of one object fit into the file's last block, and those of 40 do not.
for (const [end, count, other] of [["signOut", 40], ["wipe", 40], ["signOut", 1], ["signOut", 40, "bob"]]) {
  test(`on a full disk, ${end} with ${count} stored objects ${other ? "fails beside another user's" : "deletes them"}`, async (t) => {
    const volume = await mountVolume(4 * MIB);
    t.after(volume.close);
    const create = async () => (await owner.create(`${unique()}-${"x".repeat(60)}`, { text: "private" }, { access: "open" })).url;
    const urls = await Promise.all(Array.from({ length: count }, create));
    const run = (name, options) => runOn(volume, useAs, { hubUrl: hub.url, name, ...options });
    if (other) await run(other, { urls: urls.slice(0, 1) });
    await run("ann", { urls });
    volume.fill();
    assert.match(await run("ann", { end }), other ? /^500 .*ENOSPC/ : /^done$/);
    assert.equal(/private|example.org\/ann/.test(readFileSync(`${volume.path}/ann.db`, "latin1")), !!other);
    const countObjects = async ({ storage }) => (await storage.keys()).filter(([, key]) => key === "object").length;
    assert.equal(await runOn(volume, countObjects), other ? count + 1 : 0);
  });
}

test("a page starts over its quota, also with the edits that the last page could not write", async (t) => {
  const browser = await startBrowser();
  t.after(browser.stop);
  const { url } = await owner.create(unique(), { list: [] }, { access: "open" });
  const page = await browser.tab();
  const session = await page.context().newCDPSession(page);
  async function run(options) {
    await page.reload();
    return page.evaluate(`(${visit})({ ...syncline, storage: syncline.indexedDbStorage(), WebSocket }, ${JSON.stringify({ hubUrl: hub.url, url, ...options })})`);
  }
  // At the start, since Chromium caches the free space.
  await session.send("Storage.overrideQuotaForOrigin", { origin: browser.origin, quotaSize: 4 * MIB });
  await run({ online: true });
  await run({ item: "stored" });
  await page.evaluate(async () => {
    const filler = globalThis.syncline.indexedDbStorage("filler");
    const add = (key) => filler.write([{ url: "filler", key, value: crypto.getRandomValues(new Uint8Array(60_000)) }]);
    for (let n = 0; await add(`${n}`).then(() => true, () => false); ) ++n;
  });
  assert.deepEqual(await run({ item: "rescued", staysOpen: true }), [["stored"], 500]);
  assert.deepEqual((await run({}))[0], ["stored", "rescued"]);
  assert.deepEqual(await run({ online: true, item: "online", staysOpen: true }), [["stored", "rescued"], 500]);
  assert.deepEqual(await owner.read(url, "/list"), ["stored", "rescued", "online"]);

  await session.send("Storage.overrideQuotaForOrigin", { origin: browser.origin });
  await run({ online: true });
  assert.deepEqual(await run({}), [["stored", "rescued", "online"], "saved"]);
  assert.deepEqual(await owner.read(url, "/list"), ["stored", "rescued", "online"]);
});
