// History in a cluster: through any hub, after a failover, and in a backup.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { until } from "../../support/until.mjs";
import { appendUpdate } from "../support/frames.mjs";
import { ready, RECOVERY, startMember, startNats, urlsOf } from "../support/nats.mjs";
import { objectPath, restClient } from "../support/rest_client.mjs";
import { asking, startHub, syncer, temporaryDirectory } from "../support/support.mjs";

const directory = temporaryDirectory();
const config = join(directory, "hub.json");
writeFileSync(config, JSON.stringify({ history: ["**"] }));
const nats = await startNats();
test.after(() => Promise.all(nats.map((server) => server.kill())));

const url = "comm://example.org/log";
const large = "x".repeat(90_000);

/** Makes the versions up to `last`. Each third fills a segment. */
async function write(client, last) {
  for (let n = (await client.history(url)).last + 1; n <= last; ++n)
    await client.edit(url, [{ op: "set", pointer: "", value: { n, large: `${n}${large}` } }]);
}

async function verify(client, last) {
  assert.equal((await client.history(url)).versions.length, last);
  for (let n = 1; n <= last; ++n) assert.equal(await client.readAt(url, n, "/n"), n);
  assert.equal(await client.readAt(url, "three", "/n"), 3);
  assert.deepEqual((await client.list()).map((entry) => entry.url), [url]);
}

test("versions and names survive the death of their hub, a backup and a restore", async (t) => {
  const connect = (hub) => {
    const client = syncer(hub, "alice");
    t.after(() => client.close());
    return client;
  };
  const [first, second] = await Promise.all([0, 1].map((i) => startMember(urlsOf(nats, i), { more: ["--config", config] })));
  await ready(first, second);
  await connect(first).create(url, { n: 1 });
  const alice = connect(second);
  await write(alice, 10);
  await alice.nameVersion(url, 3, "three");
  await verify(alice, 10);
  assert.equal(await first.metric("cluster_objects_owned"), 1);

  await write(alice, 13);
  await first.stop("SIGKILL");
  await until(() => alice.history(url).catch(() => false), "the failover", RECOVERY);
  await write(alice, 20);
  await verify(alice, 20);

  const backup = join(directory, "backup.db");
  const { ok } = asking(second);
  assert.match(await ok(["backup", backup, "--cluster", urlsOf(nats)]), /^backed up 1 object /);
  assert.match(await ok(["check", backup]), /^ok: 1 object /);
  const named = ["--cluster-name", "restored"];
  assert.match(await ok(["restore", backup, "--cluster", urlsOf(nats), ...named]), /^restored 1 object /);
  const restored = await startMember(urlsOf(nats), { more: ["--config", config, ...named] });
  await ready(restored);
  await write(connect(restored), 24);
  await verify(connect(restored), 24);
  await restored.stop();

  const data = temporaryDirectory();
  await ok(["restore", backup, "--data", data]);
  const single = await startHub({ data, more: ["--config", config] });
  await verify(connect(single), 20);
  await single.stop();

  assert.deepEqual(await alice.revert(url, "three"), { version: 21, changed: true });
  assert.equal(await alice.read(url, "/n"), 3);
  await alice.delete(url);
  await alice.create(url, { n: 1 });
  assert.equal((await alice.history(url)).versions.length, 1);
  await second.stop();
  assert.doesNotMatch(second.stderr, /history/);
});

test("a rejected write is a version only while a 0.3 hub, which would count it, is a member", async (t) => {
  const hub = await startMember(urlsOf(nats), { more: ["--config", config, "--cluster-name", "mixed"] });
  t.after(() => hub.stop());
  await ready(hub);
  const [alice, bob] = ["alice", "bob"].map((name) => restClient(hub, name));
  const rules = [
    { effect: "allow", actions: ["read", "subscribe", "history"], who: "*" },
    { effect: "allow", actions: "write", who: "*", path: "/n" },
  ];
  await alice.send("POST", "/api/v1/objects", JSON.stringify({ url, data: { n: 1 }, access: { rules } }));
  let client = 0;
  const lastAfterRejection = async () => {
    assert.equal((await bob.send("POST", `${objectPath(url)}/update`, appendUpdate(++client, 0, "list", true))).status, 403);
    return (await (await alice.send("GET", `${objectPath(url)}/history`)).json()).last;
  };
  // The record of the hub "old" (docs/internals/formats.md). It has no thread once it is gone.
  const announce = (threads) => nats[0].request("syncline.mixed.hubs.old", `\x01\x03old${String.fromCharCode(threads)}\x00\x00\x01`);
  const hasMembers = async (count) => (await hub.metric("cluster_hubs")) === count;

  assert.equal(await lastAfterRejection(), 1);
  await until(async () => (await announce(1)) && hasMembers(2), "the older hub");
  assert.equal(await lastAfterRejection(), 2);
  await announce(0);
  await until(() => hasMembers(1), "the older hub to leave");
  assert.equal(await lastAfterRejection(), 2);
});
