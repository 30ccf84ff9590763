// What an operator sees of a single hub: readiness, metrics, warnings, backups and webhook pauses.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { chmodSync, copyFileSync, writeFileSync } from "node:fs";
import https from "node:https";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import test from "node:test";
import { until } from "../../support/until.mjs";
import { makeCertificate, reload, startProvider, writeTemporary } from "../support/identity_provider.mjs";
import { openRoom, startLoginHub, statusOf } from "../support/login_support.mjs";
import { tokenIssuer } from "../support/providers.mjs";
import { asking, run, startHub, temporaryDirectory } from "../support/support.mjs";
import { startReceiver, writeConfig } from "../support/webhook_receiver.mjs";

const get = (hub, path) => fetch(hub.url.replace("ws", "http") + path);

test("a hub is not ready before it has the provider's keys, and counts rejections", async (t) => {
  const provider = await startProvider();
  provider.status = 500;
  const hub = await startLoginHub(t, { jwks_url: provider.url });
  assert.equal((await (await get(hub, "/readyz")).json()).error.reason, "keys_unavailable");
  provider.status = 200;
  await until(async () => (await get(hub, "/readyz")).ok, "readiness");
  provider.status = 500;
  await reload(hub);
  assert.equal((await get(hub, "/readyz")).status, 200, "cached keys still serve");

  assert.equal(await statusOf(hub, "wrong"), 401);
  assert.equal(await (await openRoom(t, hub, "room?token=wrong")).closed, 4401);
  const metrics = await (await get(hub, "/metrics")).text();
  assert.match(metrics, /^syncline_logins_rejected_total 2$/m);
  assert.match(metrics, /^syncline_http_errors_total\{status="401"\} 1$/m);
});

/** Returns the path of an expired copy of a certificate. Only `openssl ca` takes past dates in every version. */
function expiredYesterday({ cert, key }) {
  const cwd = temporaryDirectory();
  const daysAgo = (days) => new Date(Date.now() - days * 86_400_000).toISOString().replace(/[-:T]|\.\d+/g, "");
  writeFileSync(join(cwd, "index"), "");
  writeFileSync(join(cwd, "config"), "[ca]\ndefault_ca=ca\ndatabase=index\nserial=serial\npolicy=names\n[names]\ncommonName=supplied\n");
  const options = "ca -batch -config config -md sha256 -create_serial -notext -outdir . -out cert.pem".split(" ");
  const dates = ["-startdate", daysAgo(2), "-enddate", daysAgo(1)];
  execFileSync("openssl", [...options, ...dates, "-cert", cert, "-keyfile", key, "-ss_cert", cert], { cwd, stdio: "pipe" });
  return join(cwd, "cert.pem");
}

test("an expired certificate shows in /readyz and the metrics", async (t) => {
  const valid = makeCertificate();
  const cert = expiredYesterday(valid);
  const hub = await startHub({ more: ["--tls-cert", cert, "--tls-key", valid.key] });
  t.after(() => hub.stop());
  const body = (path) =>
    new Promise((resolve) => https.get(`https://127.0.0.1:${hub.port}${path}`, { rejectUnauthorized: false }, (response) => resolve(text(response))));
  const daysLeft = async () => Math.round((/^syncline_tls_certificate_expiry_timestamp_seconds (\d+)$/m.exec(await body("/metrics"))[1] - Date.now() / 1000) / 86_400);
  assert.match(await body("/readyz"), /certificate_expired/);
  assert.equal(await daysLeft(), -1);
  copyFileSync(valid.cert, cert);
  await reload(hub);
  assert.match(await body("/readyz"), /"ready"/);
  assert.equal(await daysLeft(), 2);
});

test("the hub warns of secrets that all users can read", async () => {
  const { keyFile } = tokenIssuer();
  const { cert, key } = makeCertificate();
  const config = writeTemporary({ auth: { secret: "s".repeat(32) } });
  const warned = async () => {
    const { stderr } = await run(["hub", "--check-config", "--auth", keyFile, "--config", config, "--tls-cert", cert, "--tls-key", key]);
    return [keyFile, config, key, cert].map((file) => stderr.includes(`${file}: all users can read`));
  };
  assert.deepEqual(await warned(), [false, false, false, false]);
  for (const file of [keyFile, config, key, cert]) chmodSync(file, 0o644);
  assert.deepEqual(await warned(), [true, true, true, false]);
});

test("a named directory wins over SYNCLINE_CLUSTER, and no empty backup replaces a full one", async () => {
  const [hub, empty] = await Promise.all([startHub(), startHub()]);
  await asking(hub).ok(["create", "plan"]);
  await Promise.all([hub.stop(), empty.stop()]);
  // It is no valid URL, so a command that uses it fails.
  const env = { SYNCLINE_CLUSTER: "unused" };
  const [backup, target] = [join(temporaryDirectory(), "b.db"), temporaryDirectory()];
  const output = async (...args) => (await run(args, env)).stdout;
  assert.equal(await output("backup", backup, "--data", hub.data), `backed up 1 object to ${backup}`);
  assert.equal(await output("restore", backup, "--data", target), `restored 1 object to ${target}`);
  assert.match((await run(["backup", backup, "--data", empty.data])).stderr, /the source has no objects/);
  assert.match(await output("check", backup), /^ok: 1 object/);
  assert.match((await run(["backup", backup, "--data", hub.data, "--cluster", "unused"])).stderr, /the data directory is ignored/);
});

test("a hub with --data does not join a cluster that only SYNCLINE_CLUSTER names", async () => {
  const data = ["--data", temporaryDirectory()];
  const hub = (...args) => run(["hub", "--listen", "127.0.0.1:0", ...args], { SYNCLINE_CLUSTER: "unused", SYNCLINE_HUB_DATA: data[1] });
  for (const args of [data, [...data, "--check-config"]]) {
    const { status, stderr } = await hub(...args);
    assert.equal(status, 2);
    assert.match(stderr, /unset SYNCLINE_CLUSTER to serve the directory, or omit --data/);
  }
  assert.match((await hub("--check-config")).stderr, /invalid NATS URL/, "without --data, the variable counts");
  assert.equal((await hub(...data, "--cluster", "nats://127.0.0.1", "--check-config")).status, 0);
});

test("a Retry-After date pauses the webhooks of all threads", async (t) => {
  const receiver = await startReceiver(t);
  Object.assign(receiver, { status: 429, headers: { "retry-after": new Date(Date.now() + 300_000).toUTCString() } });
  const other = await startReceiver(t);
  const hub = await startHub({ more: ["--threads", "4", "--config", writeConfig({ webhooks: [receiver.config, other.config] })] });
  t.after(() => hub.stop());
  await asking(hub).ok(["create", "first"]);
  await hub.until(({ stderr }) => stderr.includes("status 429"), "a failed delivery");
  for (let i = 0; i < 12; ++i) await asking(hub).ok(["create", `room${i}`]);
  await until(() => other.events.length === 13, "the events of the other receiver");
  assert.equal(receiver.attempts.length, 1);
});
