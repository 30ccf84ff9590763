// One hub on a full XFS, btrfs and ext4, and NATS on a small volume. It mounts image files, so it needs root.
import assert from "node:assert/strict";
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { appendFileSync, rmSync, statfsSync, statSync } from "node:fs";
import process from "node:process";
import test from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { until } from "../../support/until.mjs";
import { NatsServer, ready, startMember } from "../support/nats.mjs";
import { isReady, request, succeeds } from "../support/space_support.mjs";
import { run, startHub, temporaryDirectory } from "../support/support.mjs";
import { MIB } from "../support/volume.mjs";

// The mounts end with this namespace, even after a kill.
if (!process.env.SYNCLINE_OWN_MOUNTS) {
  assert.equal(process.getuid(), 0, "mounting an image file needs root");
  const env = { ...process.env, SYNCLINE_OWN_MOUNTS: "1", PATH: `${process.env.PATH}:/usr/sbin` };
  const words = [process.execPath, ...process.execArgv, ...process.argv.slice(1)];
  process.exit(spawnSync("unshare", ["--mount", ...words], { stdio: "inherit", env }).status ?? 1);
}

const FORMATS = { xfs: [], btrfs: [], ext4: ["-m0", "-b4096"] };
const PHOTO = randomBytes(MIB);

function mount(t, path, ...source) {
  execFileSync("mount", [...source, path]);
  t.after(() => execFileSync("umount", ["--lazy", path]));
  return path;
}

function mountImage(t, type) {
  const image = `${temporaryDirectory()}/image`;
  execFileSync("truncate", ["--size=320M", image]);
  execFileSync(`mkfs.${type}`, ["-q", ...FORMATS[type], image]);
  return mount(t, temporaryDirectory(), "-o", "loop", image);
}

/** Takes all space, as another program might. A sync returns some, so this takes several rounds. */
function fill(volume) {
  const { bavail, bsize } = statfsSync(volume);
  // It may get only a part: the free space of btrfs is an estimate.
  spawnSync("fallocate", [`--length=${bavail * bsize - 8 * MIB}`, `${volume}/large`]);
  execFileSync("sync", ["--file-system", volume]);
  for (const size of [65_536, 4096, 65_536, 4096]) {
    assert.throws(() => {
      for (;;) appendFileSync(`${volume}/rest`, randomBytes(size));
    }, /ENOSPC/);
    execFileSync("sync", ["--file-system", volume]);
  }
}

async function hubOn(t, data) {
  const hub = await startHub({ data });
  t.after(() => hub.stop());
  return hub;
}

const upload = async (hub, bytes) => `/album/files/${(await succeeds(hub, "POST", "/album/files", bytes)).json.file}`;

async function populatedHub(t, type) {
  const hub = await hubOn(t, mountImage(t, type));
  await succeeds(hub, "POST", "", { url: "album" });
  const files = { video: await upload(hub, randomBytes(6 * MIB)), photo: await upload(hub, PHOTO) };
  await until(() => statSync(`${hub.data}/syncline.db-wal`).size < 2.1 * MIB, "a short log");
  return { hub, ...files };
}

async function assertRecovers(hub, photo) {
  assert.ok((await succeeds(hub, "GET", photo)).bytes.equals(PHOTO));
  rmSync(`${hub.data}/large`);
  execFileSync("sync", ["--file-system", hub.data]);
  await until(() => isReady(hub), "free space");
  await succeeds(hub, "PUT", "/album/data/title", "Rome");
  await hub.stop();
  const { status, stdout, stderr } = await run(["check", "--data", hub.data]);
  assert.equal(status, 0, stdout + stderr);
}

/** Holds a read transaction, as a backup does. Returns the function that ends it. */
async function startReading(t, { data }) {
  const script = "import sqlite3, sys; db = sqlite3.connect(sys.argv[1]); db.executescript('BEGIN; SELECT * FROM object'); print(); sys.stdin.read()";
  const reader = spawn("python3", ["-uc", script, `${data}/syncline.db`], { stdio: ["pipe", "pipe", "inherit"] });
  t.after(() => reader.kill());
  await once(reader.stdout, "data");
  return () => {
    reader.stdin.end();
    return once(reader, "exit");
  };
}

for (const type of Object.keys(FORMATS)) {
  test(`${type}: a hub starts on a full disk, and deletes`, async (t) => {
    const { hub: first, video, photo } = await populatedHub(t, type);
    await first.stop();
    fill(first.data);
    const hub = await hubOn(t, first.data);
    await succeeds(hub, "DELETE", video);
    await assertRecovers(hub, photo);
  });

  test(`${type}: a running hub rejects an edit on a full disk, and deletes`, async (t) => {
    const { hub, video, photo } = await populatedHub(t, type);
    fill(hub.data);
    assert.equal((await request(hub, "PUT", "/album/data/title", randomBytes(2 * MIB).toString("hex"))).status, 500);
    await succeeds(hub, "DELETE", video);
    await assertRecovers(hub, photo);
  });

  test(`${type}: a hub deletes after the disk was filled during a backup`, async (t) => {
    const { hub, video, photo } = await populatedHub(t, type);
    const endReading = await startReading(t, hub);
    await upload(hub, randomBytes(20 * MIB));
    fill(hub.data);
    await endReading();
    await succeeds(hub, "DELETE", video);
    await until(() => statSync(`${hub.data}/syncline.db-wal`).size < 10 * MIB, "the checkpoint");
    await assertRecovers(hub, photo);
  });
}

test("NATS: an upload gets the space of a deleted file only once the disk has it back", async (t) => {
  const server = new NatsServer({ directory: mount(t, temporaryDirectory(), "-t", "tmpfs", "-o", "size=200m", "none") });
  await server.start();
  t.after(() => server.kill());
  const hub = await startMember(server.url, { threads: 1 });
  t.after(() => hub.stop("SIGKILL"));
  await ready(hub);
  const boards = Array.from({ length: 32 }, (_, number) => `board${number}`);
  for (const url of ["album", ...boards]) await succeeds(hub, "POST", "", { url });
  let isOver = false;
  // NATS keeps a block on its disk while one edit in it is left.
  const edit = async () => {
    for (let count = 0; !isOver; count++) {
      await succeeds(hub, "PUT", `/${boards[count % boards.length]}/data/count`, count);
      await sleep(20);
    }
  };
  const replaceVideo = async () => {
    const video = Buffer.alloc(116 * MIB);
    await succeeds(hub, "DELETE", await upload(hub, video));
    await until(() => upload(hub, video).catch(() => sleep(5000, false)), "the space of the deleted file", 400_000);
  };
  await Promise.all([edit(), replaceVideo().finally(() => (isOver = true))]);
  assert.doesNotMatch(server.log, /no space left/);
});
