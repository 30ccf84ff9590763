// A hub whose NATS is missing, unsuitable, protected or full. The tests mostly wait, so they overlap.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, it } from "node:test";
import { fileURLToPath } from "node:url";
import { until } from "../../support/until.mjs";
import { findServer, NatsServer, ready, required, startMember, startNats, urlsOf } from "../support/nats.mjs";
import { operatorSetup } from "../support/nats_credentials.mjs";
import { run, temporaryDirectory } from "../support/support.mjs";

const IDENTITY = "identity=hyperty://example.org/alice";
const BOARD = "comm://example.org/board";
/** The least that the guide says a hub needs. */
const PERMISSIONS = '{ publish: ["syncline.default.>", "$JS.API.>"], subscribe: ["syncline.default.>"] }';

const create = (hub) => hub.fetch(`/api/v1/objects?${IDENTITY}`, { method: "POST", body: JSON.stringify({ url: BOARD }) });
const data = (hub, pointer, options) =>
  hub.fetch(`/api/v1/objects/${encodeURIComponent(BOARD)}/data${pointer}?${IDENTITY}`, options);
const write = (hub, key, value) => data(hub, `/${key}`, { method: "PUT", body: JSON.stringify(value) });

async function server(t, options) {
  const started = await new NatsServer(options).start();
  t.after(() => started.kill());
  return started;
}

async function member(t, urls, more = []) {
  const hub = await startMember(urls, { threads: 1, more });
  t.after(async () => assert.equal((await hub.stop()).status, 0, hub.stderr));
  return hub;
}

/** Waits until the hub's log and /readyz both give the reason. */
async function notReady(hub, reason) {
  await hub.until(({ stderr }) => reason.test(stderr), `${reason}`);
  await until(async () => {
    const response = await hub.fetch("/readyz");
    return response.status === 503 && reason.test((await response.json()).error.message);
  }, `/readyz to report ${reason}`);
  assert.equal((await hub.fetch("/healthz")).status, 200);
}

async function rejects(hub, reason) {
  await notReady(hub, reason);
  const response = await create(hub);
  assert.equal(response.status, 503);
  // Only the operator learns the addresses of the servers.
  const { message } = (await response.json()).error;
  assert.match(message, /NATS at/.test(hub.stderr) ? /^the hub has no connection to NATS: see its log$/ : reason);
}

async function accepts(hub) {
  await ready(hub);
  assert.equal((await write(hub, "a", 1)).status, 404);
  assert.equal((await create(hub)).status, 201);
}

describe("a hub in a cluster", { concurrency: true }, () => {
  it("rejects bad options without printing a secret", async () => {
    const cases = [
      [["--cluster", ""], /invalid NATS URL at position 1/],
      [["--cluster", "http://user:hunter2@127.0.0.1"], /invalid NATS URL at position 1/],
      [["--cluster", "nats://127.0.0.1,nats://user:hunter2@127.0.0.1:70000"], /invalid NATS URL at position 2/],
      [["--cluster", "nats://127.0.0.1", "--cluster-name", "a.b"], /invalid --cluster-name "a.b"/],
      [["--cluster", "nats://127.0.0.1", "--cluster-ca", "/no/such/file"], /cannot read \/no\/such\/file/],
      [["--cluster", "nats://127.0.0.1", "--cluster-key", "key.pem"], /must be given together/],
      [["--cluster-name", "a"], /need --cluster/],
    ];
    for (const [args, message] of cases) {
      const { status, stderr } = await run(["hub", "--listen", "127.0.0.1:0", ...args]);
      assert.equal(status, 2, stderr);
      assert.match(stderr, message);
      assert.doesNotMatch(stderr, /hunter2/);
    }
  });

  it("waits for an unreachable server, and reconnects after its restart", async (t) => {
    const late = await server(t);
    await late.kill();
    const hub = await member(t, late.url);
    await rejects(hub, /cannot reach NATS at 127\./);
    await late.start();
    await accepts(hub);
    await late.kill();
    await notReady(hub, /cannot reach NATS/);
    const waiting = write(hub, "a", 1);
    await late.start();
    assert.equal((await waiting).status, 204);
  });

  it("has a valid example configuration for NATS, with monitoring and protected routes", () => {
    const routes = [1, 2, 3].map((i) => [`NATS_ROUTE_${i}`, `nats://route:other@127.0.0.${i}:6222`]);
    const env = { NATS_NAME: "nats-1", NATS_HUB_PASSWORD: "secret", NATS_ROUTE_PASSWORD: "other", ...Object.fromEntries(routes) };
    const file = fileURLToPath(new URL("../../../packaging/nats/nats.conf", import.meta.url));
    const check = (given) => spawnSync(findServer().path, ["-t", "--config", file], { env: given, encoding: "utf8" });
    assert.equal(check(env).status, 0, check(env).stderr);
    assert.match(check({ ...env, NATS_ROUTE_PASSWORD: undefined }).stderr, /NATS_ROUTE_PASSWORD/);
    assert.match(readFileSync(file, "utf8"), /^http: 127\.0\.0\.1:8222$/m);
  });

  it("rejects a server that is too old", async (t) => {
    const { path, error } = findServer("--old");
    if (!path) return required ? assert.fail(error) : t.skip(error);
    await rejects(await member(t, (await server(t, { program: path })).url), /too old.*2\.14/);
  });

  it("rejects a server without JetStream", async (t) => {
    await rejects(await member(t, (await server(t, { jetstream: false })).url), /JetStream is not enabled/);
  });

  for (const [kind, settings, secret] of [
    ["password", `users: [{ user: hub, password: "hunter2,@", permissions: ${PERMISSIONS} }]`, "hub:hunter2%2C%40"],
    ["token", 'token: "hunter2"', "hunter2"],
  ]) {
    it(`logs in with a ${kind}, and never logs it`, async (t) => {
      const { url } = await server(t, { config: `authorization { ${settings} }` });
      const [right, wrong] = await Promise.all([secret, `${secret}x`].map((one) => member(t, url.replace("//", `//${one}@`))));
      await rejects(wrong, /rejects the credentials/);
      await accepts(right);
      assert.doesNotMatch(right.stderr + wrong.stderr, /hunter2/);
    });
  }

  it("logs in with a credentials file", async (t) => {
    const { config, credentials } = operatorSetup();
    const file = join(temporaryDirectory(), "hub.creds");
    writeFileSync(file, credentials);
    const { url } = await server(t, { config });
    await rejects(await member(t, url), /rejects the credentials/);
    await accepts(await member(t, url, ["--cluster-credentials", file]));
  });

  for (const first of [false, true]) {
    it(`verifies the server's certificate, and presents its own (handshake_first: ${first})`, async (t) => {
      const [key, certificate] = ["key.pem", "certificate.pem"].map((name) => join(temporaryDirectory(), name));
      const request = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=nats".split(" ");
      const names = ["-addext", "subjectAltName=DNS:localhost"];
      execFileSync("openssl", [...request, ...names, "-keyout", key, "-out", certificate], { stdio: "ignore" });
      const config = `tls { cert_file: "${certificate}", key_file: "${key}", ca_file: "${certificate}", verify: true, handshake_first: ${first} }`;
      const { port } = await server(t, { host: "127.0.0.1", port: -1, config });
      const own = ["--cluster-cert", certificate, "--cluster-key", key];
      const trust = ["--cluster-ca", certificate];
      await rejects(await member(t, `tls://localhost:${port}`, own), /cannot connect to NATS.*certificate/);
      await rejects(await member(t, `tls://127.0.0.1:${port}`, [...own, ...trust]), /cannot connect to NATS/);
      const hub = await member(t, `tls://localhost:${port}`, [...own, ...trust]);
      await accepts(hub);
      assert.equal((await write(hub, "large", "x".repeat(3_000_000))).status, 204);
      const backup = await run(["backup", join(temporaryDirectory(), "b.db"), "--cluster", `tls://localhost:${port}`, ...own, ...trust]);
      assert.equal(backup.status, 0, backup.stderr);

      // This server gives up on a silent client before the client does.
      const impatient = await server(t, { host: "127.0.0.1", port: -1, config: config.replace("verify", "timeout: 1, verify") });
      await rejects(await member(t, `tls://localhost:${impatient.port}`, own), /cannot connect to NATS.*certificate/);
      await accepts(await member(t, `tls://localhost:${impatient.port}`, [...own, ...trust]));
    });
  }

  it("acknowledges nothing that a full stream rejects, and recovers when there is space", async (t) => {
    const nats = await server(t);
    const hub = await member(t, nats.url);
    await accepts(hub);
    const limit = async (bytes) => {
      for (let i = 0; i < 8; ++i) await nats.updateStream(`syncline_default_log${i}`, { max_bytes: bytes });
    };
    await limit(50_000);
    const stored = {};
    const value = "x".repeat(10_000);
    let response;
    for (let i = 0; (response = await write(hub, `key${i}`, value)).ok; ++i) stored[`key${i}`] = value;
    assert.match((await response.json()).error.message, /could not be stored/);
    await notReady(hub, /log\d is full/);
    assert.equal(Object.keys(stored).length, 4);
    assert.deepEqual(await (await data(hub, "")).json(), stored);
    await limit(-1);
    await ready(hub);
    assert.equal((await write(hub, "more", value)).status, 204);
  });

  it("rejects streams of a newer format, or with settings that lose data", async (t) => {
    const nats = await server(t);
    await ready(await member(t, nats.url));
    await nats.updateStream("syncline_default_log3", { metadata: { syncline_format: "2" } });
    const hub = await member(t, nats.url);
    await rejects(hub, /newer version of Syncline \(format 2/);
    await nats.updateStream("syncline_default_log3", { metadata: { syncline_format: "1" }, discard: "old" });
    await rejects(hub, /unsafe setting: set discard to "new"/);
  });

  it("answers writes with 503 while JetStream has no quorum", async (t) => {
    const nats = await startNats();
    t.after(() => Promise.all(nats.map((one) => one.kill())));
    const hub = await member(t, urlsOf(nats));
    await accepts(hub);
    assert.equal((await nats[0].request("$JS.API.STREAM.INFO.syncline_default_log0")).config.num_replicas, 3);
    await Promise.all(nats.slice(1).map((one) => one.kill()));
    const response = await write(hub, "a", 1);
    assert.equal(response.status, 503);
    assert.match((await response.json()).error.message, /may still have been stored/);
    assert.equal((await hub.fetch("/readyz")).status, 503);
  });
});
