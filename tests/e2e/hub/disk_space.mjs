// One hub on a small volume: the reserve for edits, and deleting on a full disk.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { copyFileSync, readFileSync, renameSync, rmSync, statSync, truncateSync } from "node:fs";
import test from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import { until } from "../../support/until.mjs";
import { isReady, noise, overfill, request, reuseSpace, succeeds } from "../support/space_support.mjs";
import { run, Running, startHub, syncer, temporaryDirectory } from "../support/support.mjs";
import { MIB, mountVolume } from "../support/volume.mjs";

const VIDEO = randomBytes(6 * MIB);
const PHOTO = randomBytes(MIB + 1);

async function volumeFor(t, bytes = 32 * MIB) {
  const volume = await mountVolume(bytes);
  t.after(volume.close);
  return volume;
}

async function hubOn(t, options) {
  const hub = await startHub({ ...options, more: ["--threads", "2"] });
  t.after(() => hub.stop());
  return hub;
}

/** Returns the paths of two files. The photo lies behind the video in the database. */
async function populate(hub) {
  for (const url of ["album", "board"]) await succeeds(hub, "POST", "", { url });
  const upload = async (path, bytes) => `${path}/${(await succeeds(hub, "POST", path, bytes)).json.file}`;
  return { video: await upload("/album/files", VIDEO), photo: await upload("/board/files", PHOTO) };
}

function sql({ data, through = [] }, statement) {
  const script = "import sqlite3, sys; db = sqlite3.connect(sys.argv[1], timeout=10); print(*(db.execute(sys.argv[2]).fetchone() or [])); db.commit()";
  const [program, ...words] = [...through, "python3", "-c", script, `${data}/syncline.db`, statement];
  return execFileSync(program, words, { encoding: "utf8" }).trim();
}
const fileKeys = (options) => Number(sql(options, "SELECT count(*) FROM object WHERE url LIKE '~files/%'"));

async function assertRecovers(hub, volume, photo) {
  await until(async () => volume.free() > 3 * MIB && (await isReady(hub)), "free space");
  await succeeds(hub, "PUT", "/board/data/note", noise(100_000));
  assert.ok((await succeeds(hub, "GET", photo)).bytes.equals(PHOTO));
  await hub.stop();
  const copy = `${temporaryDirectory()}/syncline.db`;
  copyFileSync(`${volume.path}/syncline.db`, copy);
  const { status, stdout, stderr } = await run(["check", copy]);
  assert.equal(status, 0, stdout + stderr);
  assert.equal(sql(volume.options, "PRAGMA integrity_check"), "ok");
}

test("uploads leave space for edits, and a rejected one leaves nothing", async (t) => {
  const volume = await volumeFor(t);
  const hub = await hubOn(t, volume.options);
  for (const url of ["album", "board"]) await succeeds(hub, "POST", "", { url });
  await overfill(hub, { bytes: 26 * MIB, count: 1 });
  assert.ok(statSync(`${volume.path}/syncline.db`).size < MIB, "an announced size is rejected before the first part");
  await overfill(hub, { count: 40 });
  await until(() => volume.free() > 28 * MIB && fileKeys(volume.options) === 0, "the space of the rejected uploads");
  await succeeds(hub, "POST", "/album/files", Buffer.alloc(16 * MIB));
});

test("of uploads that do not fit together, the first one is stored", async (t) => {
  const hub = await hubOn(t, (await volumeFor(t)).options);
  const ann = syncer(hub, "ann");
  t.after(() => ann.close());
  const album = await ann.create("comm://local/album", {});
  const video = new Uint8Array(15 * MIB);
  let sent = 0;
  const second = () => assert.rejects(album.upload(video, { onProgress: ({ bytes }) => (sent = bytes) }), { reason: "storage" });
  const [first] = await Promise.all([album.upload(video), second()]);
  assert.deepEqual([first.size, sent], [video.length, 0]);
});

test("an upload gets the space of a failed upload or a deletion right before it", async (t) => {
  const hub = await hubOn(t, (await volumeFor(t)).options);
  await succeeds(hub, "POST", "", { url: "album" });
  await reuseSpace(hub, hub, 19 * MIB);
});

const FILLERS = {
  "another program": (hub, volume) => volume.fill(),
  async edits(hub, volume) {
    // The hub is ready again when its largest failed write would fit. One object's snapshot could need more than a deletion frees.
    const pages = Array.from({ length: 16 }, (_, n) => `page${n}`);
    for (const url of pages) await succeeds(hub, "POST", "", { url });
    volume.fill(2 * MIB);
    let count = 0;
    const edit = (size) => request(hub, "PUT", `/${pages[count++ % pages.length]}/data/${randomBytes(8).toString("hex")}`, noise(size));
    for (const size of [200_000, 10_000]) while ((await edit(size)).status < 300);
    assert.equal(await isReady(hub), false);
  },
};

for (const [filler, fill] of Object.entries(FILLERS)) {
  for (const what of ["a file", "an object with files", "a large object"]) {
    test(`deleting ${what} frees a disk that was filled by ${filler}`, async (t) => {
      // The large object is also in its history, and for a moment in the log.
      const volume = await volumeFor(t, 48 * MIB);
      const hub = await hubOn(t, volume.options);
      if (what === "a large object") await succeeds(hub, "POST", "", { url: "large", data: { text: noise(5 * MIB) } });
      const { video, photo } = await populate(hub);
      await until(() => statSync(`${volume.path}/syncline.db-wal`).size < 2.1 * MIB, "a short log");
      await fill(hub, volume);
      await succeeds(hub, "DELETE", { "a file": video, "an object with files": "/album", "a large object": "/large" }[what]);
      await assertRecovers(hub, volume, photo);
    });
  }
}

for (const edited of ["other objects", "the same object"]) {
  test(`deletions succeed beside a stream of rejected edits of ${edited}`, async (t) => {
    const volume = await volumeFor(t);
    const hub = await hubOn(t, volume.options);
    const boards = ["board", ..."abcdefg"];
    for (const url of boards) await succeeds(hub, "POST", "", { url });
    const albums = new Map();
    for (let number = 0; number < 16; number++) {
      const url = `album${number}`;
      await succeeds(hub, "POST", "", { url });
      const upload = async () => (await succeeds(hub, "POST", `/${url}/files`, randomBytes(100))).json.file;
      albums.set(url, [await upload(), await upload(), await upload()]);
    }
    await FILLERS.edits(hub, volume);
    const note = noise(30_000);
    let rejected = 0;
    const edit = async (url) => (await request(hub, "PUT", `/${url}/data/${randomBytes(8).toString("hex")}`, note)).status >= 500 && rejected++;
    for (const [album, files] of albums) {
      let isOver = false;
      const streams = boards.map(async (board) => {
        while (!isOver) await edit(edited === "other objects" ? board : album);
      });
      try {
        for (const path of [`/${album}/files/${files[0]}`, `/${album}/files/${files[1]}`, `/${album}`]) await succeeds(hub, "DELETE", path);
      } finally {
        isOver = true;
        await Promise.all(streams);
      }
    }
    assert.ok(rejected > albums.size, `only ${rejected} edits were rejected`);
    volume.vacate();
    await until(() => fileKeys(volume.options) === 0, "the erasure");
    for (const album of albums.keys()) assert.equal((await request(hub, "GET", `/${album}`)).status, 410);
  });
}

test("a hub starts on a disk that was filled while it was stopped", async (t) => {
  const volume = await volumeFor(t);
  const first = await hubOn(t, volume.options);
  const { video, photo } = await populate(first);
  await first.stop();
  volume.fill();
  const hub = await hubOn(t, volume.options);
  await succeeds(hub, "DELETE", video);
  await assertRecovers(hub, volume, photo);
});

/** Starts a hub, and kills it once it has shortened the log that it drains. Returns whether a part is left. */
async function killDuringDrain({ path, options }) {
  const size = (suffix) => statSync(`${path}/syncline.db${suffix}`, { throwIfNoEntry: false })?.size;
  const left = () => size("-wal") ?? size("-drain") ?? 0;
  const before = left();
  const hub = new Running(["hub", "--listen", "127.0.0.1:0", "--data", options.data], {}, undefined, options.through);
  while (left() >= before && !hub.stderr.includes("listening") && hub.child.exitCode === null) await nextTurn();
  await hub.stop("SIGKILL");
  return size("-drain") !== undefined;
}

for (const crash of ["no crash", "a crash after the rename", "kills on the way"]) {
  const isInterrupted = crash === "a crash after the rename";
  test(`a log that an earlier version had no space to checkpoint is drained, with ${crash}`, async (t) => {
    const first = await hubOn(t, {});
    const { video, photo } = await populate(first);
    await first.stop();
    // These edits are only in the log, and need new pages in the database.
    const second = await hubOn(t, { data: first.data });
    const notes = Object.fromEntries([..."abcdefgh"].map((key) => [key, noise(100_000)]));
    for (const [key, text] of Object.entries(notes)) await succeeds(second, "PUT", `/board/data/${key}`, text);
    await second.stop("SIGKILL");
    const volume = await volumeFor(t);
    const database = `${volume.path}/syncline.db`;
    for (const suffix of ["", "-wal", "-shm"]) copyFileSync(`${first.data}/syncline.db${suffix}`, database + suffix);
    if (isInterrupted) {
      const lastFrame = readFileSync(`${database}-wal`).subarray(-(24 + 4096));
      truncateSync(database, lastFrame.readUInt32BE(4) * 4096);
      renameSync(`${database}-wal`, `${database}-drain`);
    }
    volume.fill(isInterrupted ? 32_768 : 0);
    if (crash === "kills on the way") {
      let kills = 0;
      while (kills < 8 && (await killDuringDrain(volume))) kills++;
      t.diagnostic(`${kills} kills interrupted the drain`);
    }

    const hub = await hubOn(t, volume.options);
    if (crash !== "kills on the way") assert.match(hub.stderr, /emptied the write-ahead log/);
    assert.deepEqual((await succeeds(hub, "GET", "/board/data")).json, notes);
    await succeeds(hub, "DELETE", video);
    await assertRecovers(hub, volume, photo);
  });
}

test("a database with an unfinished drain is not backed up", async (t) => {
  const hub = await hubOn(t, {});
  await hub.stop("SIGKILL");
  renameSync(`${hub.data}/syncline.db-wal`, `${hub.data}/syncline.db-drain`);
  assert.match((await run(["backup", `${temporaryDirectory()}/copy.db`, "--data", hub.data])).stderr, /start the hub once/);
});

for (const how of ["copied over", "removed", "restored"]) {
  test(`an unfinished drain is kept out of a database that was ${how}`, async (t) => {
    const first = await hubOn(t, {});
    const [database, backup] = [`${first.data}/syncline.db`, `${temporaryDirectory()}/copy.db`];
    await succeeds(first, "POST", "", { url: "board", data: { note: "old" } });
    assert.equal((await run(["backup", backup, "--data", first.data])).status, 0);
    await succeeds(first, "PUT", "/board/data/note", noise(100_000));
    await first.stop("SIGKILL");
    renameSync(`${database}-wal`, `${database}-drain`);
    const drain = readFileSync(`${database}-drain`);
    if (how === "copied over") copyFileSync(backup, database);
    if (how === "removed") rmSync(database);
    if (how !== "restored") {
      const { stderr } = await run(["hub", "--listen", "127.0.0.1:0", "--data", first.data]);
      assert.match(stderr, /syncline\.db-drain belongs to another database than .*syncline\.db;/);
      assert.ok(readFileSync(database).equals(how === "removed" ? Buffer.alloc(0) : readFileSync(backup)));
    }
    const { status, stderr } = await run(["restore", backup, "--data", first.data]);
    assert.equal(status, 0, stderr);
    assert.ok(readFileSync(`${database}.replaced-drain`).equals(drain));
    assert.deepEqual((await succeeds(await hubOn(t, { data: first.data }), "GET", "/board/data")).json, { note: "old" });
  });
}

test("a deleted file leaves no key and none of its bytes, and neither does an orphan", async (t) => {
  const first = await hubOn(t, {});
  const { video, photo } = await populate(first);
  await succeeds(first, "DELETE", video);
  const keysOfPhoto = 6;
  await until(() => fileKeys(first) === keysOfPhoto, "the erasure");
  await first.stop();
  const database = readFileSync(`${first.data}/syncline.db`);
  for (let at = 0; at < VIDEO.length; at += 16_384) assert.ok(!database.includes(VIDEO.subarray(at, at + 16)));

  // Earlier versions left empty keys. The part of the second file has no record.
  sql(first, "INSERT INTO object(url) VALUES ('~files/record/1/a'), ('~files/part/1/a/0'), ('~files/part/1/a/1'), ('~files/part/1/b/7')");
  const hub = await hubOn(t, { data: first.data });
  await until(() => fileKeys(hub) === keysOfPhoto, "the sweep");
  assert.ok((await succeeds(hub, "GET", photo)).bytes.equals(PHOTO));
});
