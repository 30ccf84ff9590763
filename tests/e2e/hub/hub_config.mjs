// Wrong configurations, `hub --check-config`, and the options of the log.
import assert from "node:assert/strict";
import { existsSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import test from "node:test";
import { SignJWT } from "jose";
import { makeCertificate, makeKey, reload, signToken, startProvider, writeTemporary } from "../support/identity_provider.mjs";
import { configWith, startLoginHub, statusOf } from "../support/login_support.mjs";
import { tokenIssuer } from "../support/providers.mjs";
import { run, Running, startHub, temporaryDirectory } from "../support/support.mjs";

const JWKS = "https://127.0.0.1:1/jwks";
const check = (config, ...more) => run(["hub", "--check-config", "--config", writeTemporary(config), ...more]);
const pemOf = ({ publicKey }) => publicKey.export({ type: "spki", format: "pem" });

test("--check-config opens no port and no data, and fetches nothing", async (t) => {
  const provider = await startProvider();
  const running = await startHub();
  t.after(() => running.stop());
  const data = join(temporaryDirectory(), "data");
  const { cert, key } = makeCertificate();
  const more = ["--data", data, "--listen", `127.0.0.1:${running.port}`, "--tls-cert", cert, "--tls-key", key];
  const result = await check(configWith({ jwks_url: provider.url, audience: "notes" }), ...more);
  assert.deepEqual(result, { status: 0, stdout: "ok: the configuration is valid", stderr: "" });
  assert.deepEqual([existsSync(data), provider.fetches], [false, 0]);
});

test("--check-config prints warnings, and checks the options too", async () => {
  const { status, stderr } = await check({ auth: { jwks_url: JWKS, issuer: "login" } });
  assert.equal(status, 0);
  assert.match(stderr, /has no grants/);
  assert.match((await check({}, "--listen", "0.0.0.0:4455")).stderr, /listens on loopback only/);
  assert.match((await check({}, "--origin", "example.org")).stderr, /invalid origin/);
  assert.match((await check({}, "--origin", "https://a*.org")).stderr, /matches no page/);
  assert.match((await check({}, "--log-level", "loud")).stderr, /invalid --log-level "loud"/);
});

test("a wrong configuration is reported with the key and the cause", async () => {
  for (const [auth, why] of [
    [{}, /auth: no keys: set jwks_url, key_files or secret/],
    [{ jwks_url: "http://login.example.org/jwks" }, /auth.jwks_url: http:\/\/ is allowed only for localhost/],
    [{ jwks_url: "http://localhost:80@login.example.org/" }, /auth.jwks_url: .*user name/],
    [{ jwks_url: "login.example.org" }, /auth.jwks_url: expected a URL/],
    [{ jwks_uri: JWKS }, /auth: unknown field "jwks_uri": expected one of jwks_url, /],
    [{ secret: "hunter2" }, /auth.secret: expected a string of at least 32 bytes\n/],
    [{ key_files: "missing.pem" }, /auth.key_files: cannot read .*missing.pem/],
    [{ jwks_url: JWKS, grants: [{ who: "*", object: "**", role: "editor" }] }, /auth.grants\[0\].role: .*"editor"/],
  ]) {
    const { status, stdout, stderr } = await check(configWith(auth));
    assert.deepEqual([status, stdout], [2, ""], stderr);
    assert.match(stderr, why);
  }
  const data = join(temporaryDirectory(), "data");
  const config = writeTemporary({ auth: 1 });
  const started = await run(["hub", "--listen", "127.0.0.1:0", "--data", data, "--config", config]);
  assert.deepEqual([started.status, existsSync(data)], [2, false]);
  assert.match(started.stderr, /auth: expected a JSON object/);
});

test("each secret can come from the environment", async (t) => {
  const secret = "a secret of more than thirty-two bytes";
  const hook = { env: "HOOK_SECRET" };
  const config = {
    auth: { secret: { env: "LOGIN_SECRET" }, authorize_url: "https://127.0.0.1:1/authorize", authorize_secret: hook },
    links: { secret: { env: "LOGIN_SECRET" } },
    webhooks: [{ url: "http://127.0.0.1:1/hook", secret: [hook], objects: "none" }],
  };
  const env = { LOGIN_SECRET: secret, HOOK_SECRET: `whsec_${Buffer.from(secret).toString("base64")}` };
  const checkWith = (file, variables) => run(["hub", "--check-config", "--config", writeTemporary(file)], variables);
  const valid = await checkWith(config, env);
  assert.deepEqual([valid.status, /line end/.test(valid.stderr)], [0, false], valid.stderr);
  for (const [name, places] of [["LOGIN_SECRET", ["auth.secret", "links.secret"]], ["HOOK_SECRET", ["auth.authorize_secret", "webhooks[0].secret"]]]) {
    for (const end of ["\n", "\r\n", "\r"]) {
      const { stderr } = await checkWith(config, { ...env, [name]: env[name] + end });
      for (const place of places) assert.ok(stderr.includes(`${place}: the environment variable ${name} ends with a line end`), stderr);
      assert.ok(!stderr.includes(env[name]));
    }
  }
  for (const [file, variables, why] of [
    [config, { ...env, HOOK_SECRET: "" }, /auth.authorize_secret: the environment variable HOOK_SECRET is not set/],
    [config, { ...env, LOGIN_SECRET: "hunter2" }, /secret: expected a string of at least 32 bytes\n/],
    [{ links: { secret: { env: "LOGIN_SECRET", default: "" } } }, env, /links.secret: expected a string, or \{"env"/],
  ]) {
    const { status, stderr } = await checkWith(file, variables);
    assert.deepEqual([status, why.test(stderr), stderr.includes("hunter2")], [2, true, false], stderr);
  }

  const file = writeTemporary(configWith({ secret: config.auth.secret }));
  const signed = (key) => new SignJWT({ sub: "ann" }).setProtectedHeader({ alg: "HS256" }).setExpirationTime("1h").sign(Buffer.from(key));
  for (const [own, other] of [[secret, `${secret}\n`], [`${secret}\n`, secret]]) {
    const hub = await startHub({ through: ["env", `LOGIN_SECRET=${own}`], more: ["--config", file] });
    t.after(() => hub.stop());
    assert.deepEqual([await statusOf(hub, await signed(own)), await statusOf(hub, await signed(other))], [200, 401]);
    assert.equal(/warning hub: .*LOGIN_SECRET ends with a line end/.test(hub.stderr), own !== secret, hub.stderr);
  }
});

test("SIGHUP applies all files or none", async (t) => {
  const [first, second] = [makeKey(), makeKey()];
  const own = tokenIssuer();
  const hub = await startLoginHub(t, { key_files: writeTemporary(pemOf(first)) }, ["--auth", own.keyFile]);
  const tokens = [await signToken(first, { sub: "a" }), await signToken(second, { sub: "a" }), own.tokenOf("b")];
  const statuses = () => Promise.all(tokens.map((token) => statusOf(hub, token)));
  writeFileSync(join(dirname(hub.config), "second.pem"), pemOf(second));
  const next = configWith({ key_files: "second.pem" });

  writeFileSync(hub.config, JSON.stringify(next));
  writeFileSync(own.keyFile, "{");
  assert.match(await reload(hub), /error hub: reload failed, keeping the old configuration: .*key.json/);
  assert.deepEqual(await statuses(), [200, 401, 200]);

  writeFileSync(hub.config, JSON.stringify({ ...next, limits: { connections: 0 } }));
  writeFileSync(own.keyFile, pemOf(makeKey()));
  assert.match(await reload(hub), /reload failed.*limits.connections/);
  assert.deepEqual(await statuses(), [200, 401, 200]);

  writeFileSync(hub.config, JSON.stringify(next));
  assert.match(await reload(hub), /configuration reloaded/);
  assert.deepEqual(await statuses(), [401, 200, 401]);
});

test("SIGHUP does not turn authentication off", async (t) => {
  const hub = await startLoginHub(t, { key_files: writeTemporary(pemOf(makeKey())) });
  writeFileSync(hub.config, "{}");
  assert.match(await reload(hub), /reload failed.*auth: turning authentication on or off needs a restart/);
  assert.equal(await statusOf(hub, ""), 401);
});

test("SIGHUP says that changed limits need a restart", async (t) => {
  const auth = { key_files: writeTemporary(pemOf(makeKey())) };
  const hub = await startLoginHub(t, auth);
  assert.doesNotMatch(await reload(hub), /limits/);
  writeFileSync(hub.config, JSON.stringify({ ...configWith(auth), limits: { connections: 5 } }));
  assert.match(await reload(hub), /limits: the change takes effect at the next start[^]*configuration reloaded/);
});

test("JSON logs have one object per line, and the level debug adds requests", async () => {
  const { keyFile, tokenOf } = tokenIssuer();
  const config = writeTemporary({});
  const more = ["--log-format", "json", "--log-level", "debug", "--auth", keyFile, "--config", config];
  const hub = await startHub({ more });
  await fetch(`http://127.0.0.1:${hub.port}/api/v1/objects?token=${tokenOf("alice")}`);
  writeFileSync(config, JSON.stringify({ limits: {}, groups: { ['"\u00e9'.repeat(3000)]: 1 } }));
  await reload(hub);
  await hub.stop();
  const records = hub.stderr.trimEnd().split("\n").map((line) => JSON.parse(line));
  for (const record of records) {
    assert.deepEqual(Object.keys(record), ["time", "level", "component", "message"]);
    assert.equal(new Date(record.time).toISOString(), record.time);
  }
  const messages = (wanted) => records.filter(({ level }) => level === wanted).map(({ message }) => message);
  assert.match(messages("debug").join("\n"), /^GET \/api\/v1\/objects from 127.0.0.1:\d+: 200$/m);
  assert.ok(messages("error")[0].length > 1000, "a long message is shortened, and stays JSON");
  assert.doesNotMatch(hub.stderr, /eyJ/);

  const failed = await check({ auth: 1 }, "--log-format", "json");
  assert.deepEqual([failed.status, JSON.parse(failed.stderr).level], [2, "error"]);
});

test("a log level hides the lines below it", async () => {
  const hub = new Running(["hub", "--listen", "127.0.0.1:0", "--data", temporaryDirectory(), "--log-level", "warning"]);
  await hub.until(({ stderr }) => stderr.includes("warning hub: no authentication"), "a warning");
  await hub.stop();
  assert.doesNotMatch(hub.stderr, / info /);
});
