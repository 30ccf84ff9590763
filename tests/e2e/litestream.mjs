// Continuous backup with Litestream, as the backup guide describes it. The third argument is its program.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import test from "node:test";
import { until } from "./providers.mjs";
import { noise, request, succeeds } from "./space_support.mjs";
import { killChildren, run, Running, startHub, temporaryDirectory } from "./support.mjs";
import { MIB, mountVolume } from "./volume.mjs";

const LITESTREAM = process.argv[3];
const GUIDE = readFileSync(new URL("../../docs/guides/backup.md", import.meta.url), "utf8");

test.afterEach(killChildren);

/** Starts Litestream with the guide's configuration, on folders of the test. */
function replicate(hub, through = []) {
  const folder = temporaryDirectory();
  const config = join(folder, "litestream.yml");
  writeFileSync(config, /```yaml\n([^`]*)```/.exec(GUIDE)[1].replace("/var/lib/syncline", hub.data).replace("/mnt/backups", folder));
  const copier = new Running(["replicate", "-config", config], {}, undefined, through, LITESTREAM);
  /** Restores the replica into a new data directory. Returns it, or null if there is no replica yet. */
  copier.restore = async () => {
    const [file, data] = [join(temporaryDirectory(), "replica.db"), temporaryDirectory()];
    const fetched = await run(["restore", "-config", config, "-o", file, join(hub.data, "syncline.db")], {}, undefined, LITESTREAM);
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
