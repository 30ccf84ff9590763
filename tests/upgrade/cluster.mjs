// Replaces the hubs of a cluster with another version under load, as docs/guides/upgrading.md says, and back.
import assert from "node:assert/strict";
import { join } from "node:path";
import test from "node:test";
import { writeTemporary } from "../e2e/support/identity_provider.mjs";
import { NatsServer, ready, RECOVERY, startMember } from "../e2e/support/nats.mjs";
import { asking, temporaryDirectory } from "../e2e/support/support.mjs";
import { until } from "../support/until.mjs";
import { NEW, OLD } from "./versions.mjs";
import { Workload } from "./workload.mjs";

const more = ["--config", writeTemporary({ history: ["**"] })];

/** Starts a hub of each of `versions` on a new NATS server. A hub's successor has its address. */
async function startCluster(t, versions) {
  const nats = await new NatsServer().start();
  const hubs = [];
  const start = async (i, version) => {
    const port = hubs[i] && new URL(hubs[i].url).port;
    hubs[i] = await version.launch((options) => startMember(nats.url, { ...options, more, port }));
    await ready(...hubs.filter((hub) => !hub.over));
  };
  const stop = async (i, signal = "SIGTERM") => {
    const { status } = await hubs[i].stop(signal);
    if (signal === "SIGTERM") assert.equal(status, 0, hubs[i].stderr);
  };
  t.after(async () => {
    await Promise.all(hubs.map((hub) => hub.stop("SIGKILL")));
    await nats.kill();
  });
  for (const [i, version] of versions.entries()) await start(i, version);
  return { nats, hubs, start, stop };
}

/** Returns the workload, and `stage(name, change)`, which makes a change under its load. */
async function startWorkload(t, hubs) {
  const workload = new Workload(hubs);
  t.after(() => workload.close());
  await workload.open();
  const stage = async (name, change) => {
    try {
      await workload.during(change);
    } catch (error) {
      console.error(`failed at: ${name}`);
      for (const hub of hubs) console.error(`--- ${hub.url}\n${hub.stderr.replace(/^.* with 4403 .*\n/gm, "").slice(-4000)}`);
      throw error;
    }
    console.log(`${name}: ${workload.summary()} acknowledged, none lost`);
  };
  return { workload, stage };
}

test("a rolling upgrade loses nothing, and the other hubs serve while one is away", async (t) => {
  const { nats, hubs, start, stop } = await startCluster(t, [OLD, OLD, OLD]);
  const { workload, stage } = await startWorkload(t, hubs);
  const backup = join(temporaryDirectory(), "backup.db");
  let backedUp;
  await stage("backup", () => {
    backedUp = workload.boards.map((board) => board.acknowledged());
    return asking(OLD).ok(["backup", backup, "--cluster", nats.url]);
  });
  for (const i of hubs.keys()) {
    await stage(`upgrade of hub ${i}`, async () => {
      await stop(i);
      await workload.progress();
      await start(i, NEW);
    });
  }

  // Fresh hubs have nothing in memory, so they show what JetStream has.
  await Promise.all(hubs.map((_, i) => stop(i)));
  assert.match(await asking(NEW).ok(["check", "--cluster", nats.url]), /^ok: /);
  for (const i of hubs.keys()) await start(i, NEW);
  await workload.verify();

  const name = ["--cluster-name", "restored"];
  await asking(NEW).ok(["restore", backup, "--cluster", nats.url, ...name]);
  const restored = await NEW.launch((options) => startMember(nats.url, { ...options, more: name }));
  t.after(() => restored.stop("SIGKILL"));
  await ready(restored);
  for (const [i, board] of workload.boards.entries()) await board.verifyEntries(restored, backedUp[i]);
});

test("an old hub takes over what new hubs have written, and hands it back", async (t) => {
  const { nats, hubs, start, stop } = await startCluster(t, [OLD, NEW, NEW]);
  const { workload, stage } = await startWorkload(t, hubs);
  const takeOver = (stopped, signal, successor) => async () => {
    const owned = await Promise.all(stopped.map((i) => hubs[i].metric("cluster_objects_owned")));
    assert.ok(owned.some((count) => count > 0));
    await Promise.all(stopped.map((i) => stop(i, signal)));
    await workload.progress();
    for (const i of stopped) await start(i, successor);
    for (const i of stopped) await until(async () => (await hubs[i].metric("cluster_objects_owned")) > 1, "objects to move", RECOVERY);
  };
  await stage("mixed versions", () => {});
  await stage("crash of both new hubs", takeOver([1, 2], "SIGKILL", NEW));
  await stage("downgrade of hub 1", takeOver([1], "SIGTERM", OLD));
  await stage("crash of old hub 0", takeOver([0], "SIGKILL", NEW));
  await stage("downgrade of the others", takeOver([0, 2], "SIGTERM", OLD));
  await Promise.all(hubs.map((_, i) => stop(i)));
  for (const version of [OLD, NEW]) assert.match(await asking(version).ok(["check", "--cluster", nats.url]), /^ok: /);
});
