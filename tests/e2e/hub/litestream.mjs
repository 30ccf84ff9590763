// Continuous backup with Litestream, as the runbook describes it. The third argument is its program.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { existsSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import process from "node:process";
import test from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { until } from "../../support/until.mjs";
import { seededChance } from "../support/chance.mjs";
import { digest } from "../support/files_support.mjs";
import { tokenIssuer } from "../support/providers.mjs";
import { noise, request, succeeds } from "../support/space_support.mjs";
import { command, killChildren, run, Running, startHub, temporaryDirectory } from "../support/support.mjs";
import { MIB, mountVolume } from "../support/volume.mjs";

const LITESTREAM = process.argv[3];
const GUIDE = readFileSync(new URL("../../../docs/guides/runbook.md", import.meta.url), "utf8");

test.afterEach(killChildren);

/** Starts Litestream with the guide's configuration, on folders of the test. */
function replicate(hub, through = [], folder = temporaryDirectory()) {
  const config = join(folder, "litestream.yml");
  writeFileSync(config, /```yaml\n([^`]*)```/.exec(GUIDE)[1].replace("/var/lib/syncline", hub.data).replace("/mnt/backups", folder));
  const copier = new Running(["replicate", "-config", config], {}, undefined, through, LITESTREAM);
  Object.assign(copier, { config, folder, replica: join(folder, "syncline") });
  /** Restores the replica into a new data directory. Returns it, or null if Litestream fails, with its `complaint`. */
  copier.restore = async () => {
    const [file, data] = [join(temporaryDirectory(), "replica.db"), temporaryDirectory()];
    const fetched = await run(["restore", "-config", config, "-o", file, join(hub.data, "syncline.db")], {}, undefined, LITESTREAM);
    copier.complaint = fetched.stdout + fetched.stderr;
    if (fetched.status !== 0) return null;
    for (const words of [["restore", file, "--data", data], ["check", "--data", data]]) {
      const { status, stderr } = await run(words);
      assert.equal(status, 0, stderr);
    }
    return data;
  };
  return copier;
}

/** Returns the data of "plan" in the replica, or null. */
async function replicated(copier) {
  const data = await copier.restore();
  if (!data) return null;
  const hub = await startHub({ data });
  const { status, json } = await request(hub, "GET", "/plan/data");
  await hub.stop();
  return status === 200 ? json : null;
}

test("the replica of a busy hub has every acknowledged note and file", async () => {
  const hub = await startHub();
  const books = Array.from({ length: 20 }, (_, at) => `book${at}`);
  for (const url of ["plan", ...books]) await succeeds(hub, "POST", "", { url, data: {} });
  const copier = replicate(hub);
  await until(() => replicated(copier), "the replica");

  const [notes, files] = [books.map(() => ({})), books.map(() => ({}))];
  const chance = seededChance();
  let [noteCount, fileCount] = [0, 0];
  async function saveNote() {
    const [key, book, text] = [`note${noteCount}`, noteCount++ % books.length, noise(20_000)];
    await succeeds(hub, "PUT", `/${books[book]}/data/${key}`, text);
    notes[book][key] = digest(text);
  }
  async function uploadFile() {
    const [book, bytes] = [fileCount++ % books.length, randomBytes(chance.from(1, 3e6))];
    files[book][(await succeeds(hub, "POST", `/${books[book]}/files`, bytes)).json.file] = digest(bytes);
  }
  async function repeat(write, longestPauseMs) {
    for (; noteCount < 4000; await sleep(chance.below(longestPauseMs))) await write();
  }
  const start = Date.now();
  await Promise.all([repeat(uploadFile, 2000), ...Array.from({ length: 5 }, () => repeat(saveNote, 160))]);
  const seconds = Math.round((Date.now() - start) / 1000);
  await hub.stop();
  // Litestream copies the rest before it exits.
  await copier.stop();
  assert.doesNotMatch(hub.stderr, /locked/);

  const restored = await startHub({ data: (await copier.restore()) ?? assert.fail(copier.complaint) });
  const digestsOf = (entries) => Object.fromEntries(entries.map(([key, content]) => [key, digest(content)]));
  for (const [book, url] of books.entries()) {
    const get = (path) => succeeds(restored, "GET", `/${url}${path}`);
    assert.deepEqual(digestsOf(Object.entries((await get("/data")).json)), notes[book]);
    const stored = (await get("/files")).json.files.map(async ({ file }) => [file, (await get(`/files/${file}`)).bytes]);
    assert.deepEqual(digestsOf(await Promise.all(stored)), files[book]);
  }
  console.log(`${noteCount} notes and ${fileCount} files in ${seconds} s, none lost`);
});

test("the replica is whole although Litestream was stopped while the log wrapped", async () => {
  const hub = await startHub();
  await succeeds(hub, "POST", "", { url: "plan", data: {} });
  const log = join(hub.data, "syncline.db-wal");
  // SQLite's checkpoint sequence number.
  const wraps = () => readFileSync(log).readUInt32BE(12);
  let count = 0;
  const saveNote = () => succeeds(hub, "POST", "", { url: `note${count++}`, data: { text: noise(16_000) } });
  let copier = replicate(hub);
  async function catchUp() {
    await succeeds(hub, "PUT", "/plan/data/count", count);
    await until(async () => (await replicated(copier))?.count === count, "the replica", 60_000);
  }
  for (let stops = 0; stops < 3; stops++) {
    for (let notes = 0; notes < 60; notes++) await saveNote();
    await catchUp();
    await copier.stop();
    for (const before = wraps(); wraps() === before; ) await saveNote();
    copier = replicate(hub, [], copier.folder);
    // Small writes, so that the new log stays shorter than the one that Litestream has copied.
    for (let keys = 0; keys < 15; keys++, await sleep(200)) await succeeds(hub, "PUT", "/plan/data/keys", keys);
    await catchUp();
  }
  await hub.stop();
  await copier.stop();
  const restored = await startHub({ data: (await copier.restore()) ?? assert.fail(copier.complaint) });
  for (let at = 0; at < count; at++) await succeeds(restored, "GET", `/note${at}/data/text`);
});

test("the replica is whole after both programs were killed", async () => {
  const hub = await startHub();
  await succeeds(hub, "POST", "", { url: "plan", data: { count: 0, items: [] } });
  const copier = replicate(hub);
  let [count, isKilled] = [0, false];
  async function write() {
    for (; ; count++) {
      await succeeds(hub, "POST", "/plan/edit", { ops: [{ op: "set", pointer: "/count", value: count + 1 }, { op: "add", pointer: "/items/-", value: count }] });
      if (count % 200 === 0) await succeeds(hub, "POST", "/plan/files", Buffer.from(noise(3e6)));
      // A deletion makes the hub try to empty the log that Litestream is reading.
      if (count % 500 === 0) await succeeds(hub, "POST", "", { url: "draft" }).then(() => succeeds(hub, "DELETE", "/draft"));
    }
  }
  const writing = write().catch((error) => assert.ok(isKilled, error));
  let seen;
  await Promise.race([writing, until(async () => (seen = await replicated(copier))?.count > 3000, "writes in the replica", 300_000)]);
  isKilled = true;
  await Promise.all([hub.stop("SIGKILL"), copier.stop("SIGKILL"), writing]);
  assert.doesNotMatch(hub.stderr, /locked/);

  const restored = await replicated(copier);
  console.log(`${count} requests acknowledged, ${restored.count} in the replica`);
  assert.ok(restored.count >= seen.count);
  assert.deepEqual(restored.items, [...Array(restored.count).keys()]);
});

test("on a full disk, deleting frees space once Litestream has stopped", async (t) => {
  const volume = await mountVolume(32 * MIB);
  t.after(volume.close);
  const hub = await startHub(volume.options);
  for (const url of ["plan", "album"]) await succeeds(hub, "POST", "", { url });
  await succeeds(hub, "POST", "/album/files", Buffer.from(noise(6 * MIB)));
  const copier = replicate(hub, volume.options.through);
  await until(() => replicated(copier), "the replica");
  volume.fill();
  await until(async () => (await request(hub, "PUT", "/plan/data/note", noise(100_000))).status === 500, "a full disk");
  await copier.stop();
  await until(async () => (await request(hub, "DELETE", "/album")).status === 204, "the deletion");
  await until(async () => (await request(hub, "PUT", "/plan/data/note", 1)).status === 204, "free space");
  await hub.stop();
});

test("restore changes nothing beside a running Litestream", async () => {
  const hub = await startHub();
  await succeeds(hub, "POST", "", { url: "plan", data: { count: 1 } });
  const backup = join(temporaryDirectory(), "backup.db");
  await run(["backup", backup, "--data", hub.data]);
  const copier = replicate(hub);
  await until(() => replicated(copier), "the replica");
  await hub.stop();
  const { status, stderr } = await run(["restore", backup, "--data", hub.data]);
  assert.deepEqual([status, /Litestream.*stop it first/.test(stderr)], [1, true], stderr);
  await copier.stop();
  assert.equal((await run(["restore", backup, "--data", hub.data])).status, 0);
});

/** Installs the guide's script for this hub. Returns a function that runs the guide's cron job, and resolves to its mail or null. */
function scheduleTrial(hub, copier, keyFile) {
  const bin = temporaryDirectory();
  const script = /#!\/bin\/bash[^`]*/.exec(GUIDE)[0].replace("/etc/syncline/key.json", keyFile).replace("/etc/litestream.yml", copier.config).replace("/var/lib/syncline", hub.data);
  writeFileSync(join(bin, "check-replica"), script, { mode: 0o755 });
  const mailbox = join(bin, "mailbox");
  writeFileSync(join(bin, "mail"), `#!/bin/sh\n{ echo "$*"; cat; } >${mailbox}\n`, { mode: 0o755 });
  symlinkSync(resolve(command), join(bin, "syncline"));
  symlinkSync(resolve(LITESTREAM), join(bin, "litestream"));
  const [, path, job] = /^PATH=(.*)\n17 \* \* \* \* syncline (.*)$/m.exec(GUIDE);
  return async () => {
    const scratch = temporaryDirectory();
    await new Running(["-c", job], { ...hub.env, PATH: `${bin}:${path}`, TMPDIR: scratch }, undefined, [], "/bin/sh").exited;
    assert.deepEqual(readdirSync(scratch), [], "no copy of the data is left");
    return existsSync(mailbox) ? readFileSync(mailbox, "utf8") : null;
  };
}

const spoil = (file) => writeFileSync(file, readFileSync(file, "latin1").replaceAll("Confidential", "Confidentiax"), "latin1");

test("the guide's trial restore alerts for a stale or damaged replica, and only then", async () => {
  const { keyFile } = tokenIssuer();
  /** Replicates a hub with one object. `prepare` gets the stopped hub. */
  async function setUp(prepare = () => {}) {
    const first = await startHub();
    await succeeds(first, "POST", "", { url: "plan", data: { title: "Confidential" } });
    await first.stop();
    prepare(first);
    const hub = await startHub({ data: first.data, more: ["--auth", keyFile] });
    const copier = replicate(hub);
    await until(() => existsSync(join(copier.replica, "ltx/9")), "the replica's snapshot");
    return { copier, trial: scheduleTrial(hub, copier, keyFile) };
  }
  const situations = {
    async "current, and then stale"() {
      const { copier, trial } = await setUp();
      for (let hour = 0; hour < 2; hour++) assert.equal(await trial(), null);
      await copier.stop();
      assert.match(await trial(), /failed its trial restore ops@example.org\n[^]*the replica is stale/);
    },
    async "damaged in its store"() {
      const { copier, trial } = await setUp();
      await until(() => copier.restore(), "the replica");
      for (const name of readdirSync(copier.replica, { recursive: true })) if (name.endsWith(".ltx")) spoil(join(copier.replica, name));
      assert.match(await trial(), /failed its trial restore[^]*checksum/);
    },
    async "with damage that Litestream cannot notice"() {
      const { trial } = await setUp(({ data }) => spoil(join(data, "syncline.db")));
      assert.match(await trial(), /failed its trial restore[^]*yjs:\/\/local\/plan/);
    },
  };
  await Promise.all(Object.values(situations).map((check) => check()));
});
