// The command of another platform, beside the one for this machine.
//
//     node tests/ports/interop.mjs PORTED-SYNCLINE NATIVE-SYNCLINE
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { execFileSync } from "node:child_process";
import { randomBytes, X509Certificate } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import test from "node:test";
import { as, Running, startHub, temporaryDirectory, unique, within } from "../e2e/support/support.mjs";
import { until } from "../support/until.mjs";

const windows = process.env.SYNCLINE_PORT === "windows";
const ported = { name: "ported", through: [] };
// Running puts the ported command after these words, and the shell drops it.
const native = { name: "native", through: ["sh", "-c", 'shift; exec "$0" "$@"', process.argv[3]] };
const OFFLINE = { env: { SYNCLINE_HUB: "ws://127.0.0.1:1" } };

async function run(side, hub, args, input) {
  const running = new Running(args, hub.env, input, side.through);
  const { status } = await within(running.exited, `end of ${running.name}`);
  return { status, stdout: running.lines.join("\n"), stderr: running.stderr };
}

async function ok(side, hub, args, input) {
  const { status, stdout, stderr } = await run(side, hub, args, input);
  assert.equal(status, 0, `${side.name}: syncline ${args.join(" ")}: ${stderr}`);
  return stdout;
}

const get = async (side, hub, url) => JSON.parse(await ok(side, hub, ["get", url]));

async function start(t, side, options) {
  const hub = await startHub({ port: 0, through: side.through, ...options });
  t.after(() => hub.stop("SIGKILL"));
  return hub;
}

/** Wine turns SIGINT into Ctrl-C. */
async function interrupt(running) {
  assert.deepEqual(await running.stop("SIGINT"), { status: 0, signal: null }, running.stderr);
}

function folder() {
  const made = join(temporaryDirectory(), "Grüße 日本");
  mkdirSync(made);
  return made;
}

for (const [first, second] of [[ported, native], [native, ported]]) {
  test(`a hub's directory moves from the ${first.name} to the ${second.name} command, also after kill -9`, async (t) => {
    const data = join(folder(), "данные");
    const url = unique();
    const hub = await start(t, first, { data });
    const initial = { text: "ü\r\n".repeat(500_000), large: 2 ** 53 - 1, small: 5e-324 };
    await ok(second, hub, ["create", url, "--access", "open", "--data", "-"], JSON.stringify(initial));
    await Promise.all([first, second].map((side) => ok(side, hub, ["set", url, `/${side.name}`, '"é 😀"', ...as(side.name)])));
    await hub.stop("SIGKILL");

    const moved = await start(t, second, { data, port: hub.port });
    assert.deepEqual(await get(first, moved, url), { ...initial, ported: "é 😀", native: "é 😀" });
    await interrupt(moved);
    assert.equal(existsSync(join(data, "syncline.db.lock")), false);
    for (const side of [first, second]) await ok(side, OFFLINE, ["check", "--data", data]);
  });

  test(`a backup of the ${first.name} command is restored by the ${second.name} one`, async (t) => {
    const url = unique();
    const backup = join(folder(), "sauvegardé.db");
    const hub = await start(t, first);
    await ok(first, hub, ["create", url, "--access", "open", "--data", '{"n":1}']);
    await ok(first, hub, ["backup", backup, "--data", hub.data]);
    await ok(first, hub, ["set", url, "/n", "2"]);
    await ok(first, hub, ["backup", backup, "--data", hub.data]);
    await ok(first, hub, ["set", url, "/n", "3"]);
    await interrupt(hub);
    await ok(second, hub, ["restore", backup, "--data", hub.data]);
    assert.deepEqual(await get(second, await start(t, second, { data: hub.data }), url), { n: 2 });
  });

  test(`an offline edit of the ${first.name} command is sent by the ${second.name} one`, async (t) => {
    const url = unique();
    const file = ["--data", join(folder(), "Åsa.db"), ...as("asa")];
    const hub = await start(t, native);
    await ok(native, hub, ["create", url, "--access", "open", "--data", "{}"]);
    await ok(first, hub, ["get", url, ...file]);
    await ok(first, OFFLINE, ["set", url, "/asa", "1", ...file]);
    await ok(native, hub, ["set", url, "/bob", "2", ...as("bob")]);
    await ok(second, hub, ["set", url, "/later", "3", ...file]);
    assert.deepEqual(await get(native, hub, url), { asa: 1, bob: 2, later: 3 });
  });

  test(`a ${first.name} peer shares an object with a ${second.name} one, and its directory moves`, async (t) => {
    const peer = { mode: "peer", more: ["--gossip", "127.0.0.1:0"] };
    const data = join(folder(), "pär");
    const [ann, bob] = [await start(t, first, { ...peer, data }), await start(t, second, peer)];
    const url = await ok(first, ann, ["create", "peer://self/plan", "--data", "{}"]);
    await ok(second, bob, ["join", await ok(first, ann, ["invite", url, "--ticket", "--role", "writer"])]);
    await Promise.all([ok(first, ann, ["set", url, "/ann", "1"]), ok(second, bob, ["set", url, "/bob", "2"])]);
    for (const one of [ann, bob]) await until(async () => Object.keys(await get(native, one, url)).length === 2, "both edits");
    await interrupt(ann);

    const moved = await start(t, second, { ...peer, data });
    const identity = ({ stderr }) => /identity (hyperty:\S+)/.exec(stderr)[1];
    assert.equal(identity(moved), identity(ann));
    assert.deepEqual(await get(second, moved, url), { ann: 1, bob: 2 });
  });
}

test("a second hub gets neither the directory nor the port", async (t) => {
  const hub = await start(t, ported);
  const sameData = await run(ported, hub, ["hub", "--listen", "127.0.0.1:0", "--data", hub.data]);
  assert.match(sameData.stderr, /in use by PID \d+/);
  const samePort = await run(ported, hub, ["hub", "--listen", `127.0.0.1:${hub.port}`, "--data", temporaryDirectory()]);
  assert.match(samePort.stderr, /port \d+ of 127.0.0.1 is in use/);
});

test("files with any name are read and written byte for byte", async (t) => {
  const hub = await start(t, native);
  const [url, copy] = [unique(), unique()];
  const [source, exported] = ["entrée.json", "sortie ✓.bin"].map((name) => join(folder(), name));
  const content = { text: "a\nb\r\nc\x1a" };
  writeFileSync(source, JSON.stringify(content));
  await ok(ported, hub, ["import", url, source]);
  await ok(ported, hub, ["export", url, "-o", exported]);
  await ok(ported, hub, ["import", copy, "-"], readFileSync(exported));
  assert.equal(await ok(ported, hub, ["get", copy]), JSON.stringify(content));
});

test("a directory of documents with any names is imported", async (t) => {
  const hub = await start(t, native);
  const [url, documents] = [unique(), folder()];
  mkdirSync(join(documents, "é"));
  await ok(native, hub, ["create", url, "--access", "open", "--data", '{"n":1}']);
  await ok(native, hub, ["export", url, "-o", join(documents, "é", "日本.yjs")]);
  await ok(ported, hub, ["import", "--from", "directory", documents]);
  assert.deepEqual(await get(native, hub, "é/日本"), { n: 1 });
});

test("a database that ends inside a page is repaired", async (t) => {
  const hub = await start(t, native);
  const [small, large] = [unique(), unique()];
  await ok(native, hub, ["create", small, "--access", "open", "--data", '{"n":1}']);
  await ok(native, hub, ["create", large, "--data", "-"], JSON.stringify({ text: randomBytes(100_000).toString("hex") }));
  await interrupt(hub);
  const file = join(hub.data, "syncline.db");
  // Otherwise the last page may be a free one.
  execFileSync("python3", ["-c", "import sqlite3, sys; db = sqlite3.connect(sys.argv[1]); db.execute('VACUUM'); db.close()", file]);
  truncateSync(file, statSync(file).size - 100);
  const { stderr } = await run(ported, OFFLINE, ["check", "--repair", "--data", hub.data]);
  assert.match(stderr, /1 of 2 objects damaged/);
  assert.deepEqual(await get(native, await start(t, native, { data: hub.data }), small), { n: 1 });
});

test("Ctrl-C ends a watch", async (t) => {
  const hub = await start(t, native);
  const url = unique();
  await ok(native, hub, ["create", url, "--access", "open", "--data", "{}"]);
  const watch = new Running(["watch", url], hub.env);
  await watch.until(({ stderr }) => stderr.includes("watching"), "its beginning");
  await ok(native, hub, ["set", url, "/n", "1"]);
  await watch.until(({ lines }) => lines.length > 0, "a line");
  await interrupt(watch);
});

/** Adds a certificate to the root store of the test's own Wine prefix, until the test ends. */
function trustInWine(t, file) {
  assert.ok(process.env.WINEPREFIX, "set WINEPREFIX, so that the test leaves your own prefix alone");
  const { raw, fingerprint } = new X509Certificate(readFileSync(file));
  const hash = fingerprint.replaceAll(":", "");
  const property = (id, bytes) => Buffer.concat([Buffer.from(Uint32Array.of(id, 1, bytes.length).buffer), bytes]);
  const blob = Buffer.concat([property(3, Buffer.from(hash, "hex")), property(32, raw)]).toString("hex");
  const key = `HKLM\\Software\\Microsoft\\SystemCertificates\\Root\\Certificates\\${hash}`;
  execFileSync("wine", ["reg", "add", key, "/v", "Blob", "/t", "REG_BINARY", "/d", blob, "/f"]);
  t.after(() => execFileSync("wine", ["reg", "delete", key, "/f"]));
}

test("a client on Windows trusts the system's certificate store", { skip: !windows }, async (t) => {
  const [key, certificate] = ["clé.pem", "certificat.pem"].map((name) => join(folder(), name));
  const request = ["req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2", "-subj", "/CN=hub"];
  execFileSync("openssl", [...request, "-addext", "subjectAltName=DNS:localhost", "-keyout", key, "-out", certificate], { stdio: "ignore" });
  const hub = await start(t, ported, { more: ["--tls-cert", certificate, "--tls-key", key] });
  const secure = { env: { SYNCLINE_HUB: `wss://localhost:${hub.port}` } };
  assert.match((await run(ported, secure, ["ls"])).stderr, /not signed by a trusted authority/);
  await ok(ported, { env: { ...secure.env, SSL_CERT_FILE: certificate } }, ["ls"]);
  trustInWine(t, certificate);
  await ok(ported, secure, ["ls"]);
});

test("what Windows lacks is a usage error", { skip: !windows }, async () => {
  for (const args of [["demo"], ["hub", "--cluster", "nats://127.0.0.1:1"]]) {
    const { status, stderr } = await run(ported, OFFLINE, args);
    assert.equal(status, 2);
    assert.match(stderr, /is only available on Linux/);
  }
});
