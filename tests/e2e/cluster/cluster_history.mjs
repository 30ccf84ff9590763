// History in a cluster: through any hub, after a failover, and in a backup.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { until } from "../../support/until.mjs";
import { ready, RECOVERY, startMember, startNats, urlsOf } from "../support/nats.mjs";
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
