// An operator's steps on a cluster: restores, checks, full storage and strict accounts.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { describe, it } from "node:test";
import { until } from "../../support/until.mjs";
import { openRoom } from "../support/login_support.mjs";
import { NatsServer, ready, RECOVERY, startMember, startNats, urlsOf } from "../support/nats.mjs";
import { slowLink } from "../support/providers.mjs";
import { run, Running, startHub, temporaryDirectory } from "../support/support.mjs";

const ALICE = "identity=hyperty://example.org/alice";
/** Milliseconds; twice kStatisticsAge and kStreamCheckEvery of src/cluster/tuning.hpp. */
const TWO_MEASUREMENTS = 28_000;
const call = (hub, method, path, body) =>
  fetch(`${hub.url.replace("ws", "http")}/api/v1/objects${path}?${ALICE}`, { method, body: body && JSON.stringify(body) });
const status = async (...request) => (await call(...request)).status;
const blob = (bytes) => randomBytes(bytes * 0.75).toString("base64");

function notReady(hub, why, ms = RECOVERY) {
  return until(async () => why.test((await (await hub.fetch("/readyz")).json()).error?.message), `/readyz to report ${why}`, ms);
}

async function server(t, options) {
  const started = await new NatsServer(options).start();
  t.after(() => started.kill());
  return started;
}

async function member(t, urls, more = []) {
  const hub = await startMember(urls, { more });
  t.after(() => hub.stop());
  return hub;
}

/** Returns a backup of `count` objects, and the data directory that it is of. */
async function makeBackup(count) {
  const hub = await startHub();
  let next = 0;
  const creator = async () => {
    while (next < count) assert.equal(await status(hub, "POST", "", { url: `doc${next++}`, data: { text: blob(2000) } }), 201);
  };
  await Promise.all(Array.from({ length: 20 }, creator));
  await hub.stop();
  const file = join(temporaryDirectory(), "backup.db");
  assert.equal((await run(["backup", file, "--data", hub.data])).status, 0);
  return { file, data: hub.data };
}

describe("a cluster", { concurrency: true }, () => {
  it("serves no part of an interrupted restore, which resumes", async (t) => {
    const [backup, other, nats] = await Promise.all([makeBackup(900), makeBackup(1), server(t)]);
    const cluster = ["--cluster", nats.url];
    const restore = new Running(["restore", backup.file, ...cluster]);
    await until(async () => (await nats.request("$JS.API.STREAM.INFO.syncline_default_index")).state?.messages > 20, "some objects");
    await restore.stop("SIGKILL");

    const hub = await member(t, nats.url, ["--data", backup.data]);
    await notReady(hub, /restore of this cluster is not finished/);
    assert.match(hub.stderr, /has 900 objects that a hub in a cluster does not serve/);
    assert.equal(await status(hub, "POST", "", { url: "doc899" }), 503);
    assert.match((await run(["check", ...cluster])).stderr, /its restore is not finished/);
    assert.match((await run(["backup", other.file, ...cluster])).stderr, /its restore is not finished/);
    assert.match((await run(["restore", other.file, ...cluster])).stderr, /unfinished restore of another backup/);

    const resumed = await run(["restore", backup.file, ...cluster]);
    assert.match(resumed.stdout, /^restored 900 objects to the cluster "default"$/, resumed.stderr);
    await ready(hub);
    for (let i = 0; i < 900; i += 9) assert.equal((await (await call(hub, "GET", `/doc${i}/data`)).json()).text.length, 2000);
    assert.match((await run(["check"], { SYNCLINE_CLUSTER: nats.url })).stdout, /^ok: 900 objects in the cluster "default"/);

    await nats.request("$JS.API.STREAM.PURGE.syncline_default_log3");
    const damaged = await run(["check", ...cluster]);
    assert.equal(damaged.status, 1);
    assert.match(damaged.stdout, /^damaged: yjs:\/\/local\/doc\d+: its log is missing/);
  });

  /** Fills the storage behind `urls`, and checks what must go on. */
  async function survivesFullStorage(t, urls) {
    const first = await member(t, urls);
    await ready(first);
    let count = 0;
    const fill = async (hub) => {
      while ((await status(hub, "POST", "", { url: `doc${count}`, data: { text: blob(100_000) } })) === 201) assert.ok(++count < 500);
      await notReady(hub, /is full/);
    };
    await fill(first);
    // A new hub must store a lease, and a claim for each object that it reads.
    await first.stop("SIGKILL");
    const hub = await member(t, urls);
    await until(async () => (await status(hub, "GET", "/doc0/data")) === 200, "a read", RECOVERY);
    // Each hub estimates the limit. A slow fill stops just past the first one's estimate, and this one's may be higher.
    await notReady(hub, /is full/, TWO_MEASUREMENTS).catch(() => fill(hub));
    assert.equal(await status(hub, "PUT", "/doc0/data/more", 1), 500);
    const backup = await run(["backup", join(temporaryDirectory(), "b.db"), "--cluster", urls]);
    assert.match(backup.stdout, new RegExp(`^backed up ${count} objects`), backup.stderr);
    for (let i = 1; i < count; ++i) assert.equal(await status(hub, "DELETE", `/doc${i}`), 204);
    await ready(hub);
    assert.equal(await status(hub, "PUT", "/doc0/data/more", 1), 204);
  }

  it("reads, takes over, backs up and deletes while its servers are full", async (t) => {
    const nats = await startNats(undefined, { storage: "max_file_store: 4MB" });
    t.after(() => Promise.all(nats.map((one) => one.kill())));
    await survivesFullStorage(t, urlsOf(nats));
  });

  it("does the same on a single server, and restores nothing that does not fit", async (t) => {
    const [nats, backup] = await Promise.all([server(t, { storage: "max_file_store: 3MB" }), makeBackup(1500)]);
    assert.match((await run(["restore", backup.file, "--cluster", nats.url])).stderr, /NATS has \d+ left, so nothing was restored/);
    await survivesFullStorage(t, nats.url);
  });

  it("restores and backs up although answers are slow, or lost with their connection", async (t) => {
    const [nats, backup] = await Promise.all([server(t), makeBackup(3)]);
    // The first answer of each kind: a lookup, a created stream, a stored entry and a batch of entries.
    const kinds = [/stream_msg_get_response/, /stream_create_response/, /"stream":.*"seq":/, /Nats-Sequence/];
    const met = [];
    const disturbed = async (disturb) => {
      const left = new Set(kinds);
      const url = await slowLink(t, nats, (_, link, chunk) => {
        const kind = [...left].find((pattern) => pattern.test(chunk.toString("latin1")));
        if (!left.delete(kind)) return 0;
        met.push(kinds.indexOf(kind));
        return disturb(link);
      });
      return url.replace("ws", "nats");
    };
    // A hub gives up on an answer after 2 s.
    for (const [name, disturb] of Object.entries({ slow: () => 3500, lost: (link) => link.cut() })) {
      const command = async (...words) => run([...words, "--cluster", await disturbed(disturb), "--cluster-name", name]);
      met.length = 0;
      const restored = await command("restore", backup.file);
      assert.match(restored.stdout, /^restored 3 objects/, restored.stderr);
      const copied = await command("backup", join(temporaryDirectory(), "b.db"));
      assert.match(copied.stdout, /^backed up 3 objects/, copied.stderr);
      assert.equal(new Set(met).size, kinds.length);
    }
  });

  it("frees the space of an object that did not fit", async (t) => {
    const nats = await server(t, { storage: "max_file_store: 6MB" });
    const hub = await member(t, nats.url);
    await ready(hub);
    assert.equal(await status(hub, "POST", "", { url: "large", data: { text: blob(8_000_000) } }), 500);
    await until(async () => (await nats.request("$JS.API.INFO")).storage < 100_000, "the space to be freed", RECOVERY);
    await until(async () => (await status(hub, "POST", "", { url: "large", data: { n: 1 } })) === 201, "a smaller object", RECOVERY);
    assert.deepEqual(await (await call(hub, "GET", "/large/data")).json(), { n: 1 });
  });

  const account = (limits) => ({ config: `accounts { A { jetstream { ${limits} }, users: [{ user: a, password: a }] } }\nno_auth_user: a` });

  it("does the same in a full account", async (t) => survivesFullStorage(t, (await server(t, account("max_file: 2MB"))).url));

  it("warns if the account has no stream left for measuring the free space", async (t) => {
    const hub = await member(t, (await server(t, account("max_streams: 10"))).url);
    await hub.until(({ stderr }) => /warning.*raise max_streams by one/.test(stderr), "the warning");
    await ready(hub);
  });

  it("does the same in an account that requires max_bytes", async (t) =>
    survivesFullStorage(t, (await server(t, account("max_file: 20MB, max_bytes_required: true"))).url));

  it("is not ready without a stream, does not replace it, and shows clients no address", async (t) => {
    const nats = await server(t);
    const hub = await member(t, nats.url);
    await ready(hub);
    assert.equal(await status(hub, "POST", "", { url: "plan" }), 201);
    await nats.request("$JS.API.STREAM.DELETE.syncline_default_log3");
    await notReady(hub, /syncline_default_log3 is missing/);
    await notReady(await member(t, nats.url), /syncline_default_log3 is missing/);

    await nats.kill();
    const cutOff = await member(t, nats.url);
    await notReady(cutOff, /cannot reach NATS at 127/);
    const socket = await openRoom(t, cutOff, "room");
    assert.equal(await socket.closed, 1013);
    assert.equal(socket.closeReason, "the hub has no connection to NATS: see its log");
  });
});
