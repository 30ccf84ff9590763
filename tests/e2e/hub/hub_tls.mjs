// A hub with --tls-cert and --tls-key, on two threads.
import assert from "node:assert/strict";
import { createPrivateKey, randomBytes } from "node:crypto";
import { once } from "node:events";
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import net from "node:net";
import { text } from "node:stream/consumers";
import test from "node:test";
import tls from "node:tls";
import { WebSocket } from "ws";
import { until } from "../../support/until.mjs";
import { makeCertificate, makeKey, reload, writeTemporary } from "../support/identity_provider.mjs";
import { answers, openRoom } from "../support/login_support.mjs";
import { hocuspocus, tokenIssuer } from "../support/providers.mjs";
import { asking, run, Running, startHub, temporaryDirectory, unique, within } from "../support/support.mjs";

const read = (path) => readFileSync(path, "utf8");
const root = makeCertificate({ name: "root" });
const intermediate = makeCertificate({ name: "intermediate", issuer: root });
const leaf = makeCertificate({ name: "first", issuer: intermediate });
const files = { cert: writeTemporary(read(leaf.cert) + read(intermediate.cert)), key: writeTemporary(read(leaf.key)) };
const flags = ({ cert, key }) => ["--tls-cert", cert, "--tls-key", key];
const ca = read(root.cert);

const config = writeTemporary({ limits: { handshake_seconds: 3 } });
const hub = await startHub({ more: [...flags(files), "--threads", "2", "--config", config] });
hub.url = `wss://localhost:${hub.port}`;
test.after(async () => assert.equal((await hub.stop()).status, 0, hub.stderr));
const { ok, fails } = asking({ env: { SYNCLINE_HUB: hub.url, SSL_CERT_FILE: root.cert } });

async function connect(options = {}) {
  const socket = tls.connect({ host: "127.0.0.1", port: hub.port, ca, ...options });
  await within(once(socket, "secureConnect"), "a handshake");
  return socket;
}

/** Sends a request, half-closes the connection, and resolves to the whole response. */
async function get(path, options) {
  const socket = await connect(options);
  socket.end(`GET ${path} HTTP/1.1\r\nHost: localhost\r\n\r\n`);
  return within(text(socket), `a response from ${path}`);
}

async function commonName() {
  const socket = await connect();
  const { subject } = socket.getPeerCertificate();
  socket.destroy();
  return subject.CN;
}

test("HTTPS works with TLS 1.2 and 1.3, and a chain of certificates", async () => {
  for (const maxVersion of ["TLSv1.2", "TLSv1.3"])
    assert.match(await get("/healthz", { maxVersion }), /^HTTP\/1.1 200/);
  const old = { minVersion: "TLSv1", maxVersion: "TLSv1.1", ciphers: "DEFAULT:@SECLEVEL=0" };
  await assert.rejects(connect(old), /alert protocol version/);
});

test("WebSockets move to all threads", async (t) => {
  const options = (i) => ({ ca, maxVersion: i % 2 ? "TLSv1.2" : "TLSv1.3" });
  const rooms = Array.from({ length: 16 }, (_, i) => openRoom(t, hub, `room-${i}`, [], options(i)));
  await Promise.all((await Promise.all(rooms)).map(answers));
  const sessions = [...(await get("/metrics")).matchAll(/^syncline_thread_sessions\{.*\} (\d+)$/gm)];
  assert.deepEqual(
    sessions.map(([, count]) => count > 0),
    [true, true],
  );
});

test("large messages arrive whole, also at a reader that stops for a while", async (t) => {
  const sockets = [];
  class Trusting extends WebSocket {
    constructor(url) {
      super(url, { ca });
      sockets.push(this);
    }
  }
  const reader = hocuspocus(t, hub.url, "large", { WebSocketPolyfill: Trusting });
  await until(() => reader.synced, "the reader");
  sockets[0].pause();
  const writer = hocuspocus(t, hub.url, "large", { WebSocketPolyfill: Trusting });
  await until(() => writer.synced, "the writer");
  const content = randomBytes(4_000_000).toString("hex");
  writer.doc.getMap("data").set("text", content);
  await until(() => !writer.hasUnsyncedChanges, "the acknowledgement");
  assert.ok((await ok(["get", "large", "/text"])) === JSON.stringify(content));
  assert.ok((await get(`/api/v1/objects/${encodeURIComponent("yjs://local/large")}/data/text`)).includes(content));
  sockets[0].resume();
  await until(() => reader.doc.getMap("data").get("text") === content, "the text");
  assert.equal(sockets.length, 2);

  const url = unique();
  await ok(["create", url, "--data", "-"], JSON.stringify({ text: content.slice(0, 3_000_000) }));
  assert.equal((await ok(["get", url, "/text"])).length, 3_000_002);
});

test("plain HTTP gets an explanation; other bytes and silence end the connection", async () => {
  const response = await fetch(`http://127.0.0.1:${hub.port}/healthz`);
  assert.deepEqual([response.status, await response.text()], [400, "this port uses TLS: use https:// or wss://\n"]);
  await fails(["ls", "--hub", `ws://127.0.0.1:${hub.port}`], /this port uses TLS/);
  const ends = [Buffer.alloc(100, 1), Buffer.of(22, 3, 1), Buffer.alloc(0)].map((bytes) => {
    const socket = net.connect(hub.port, "127.0.0.1").resume();
    socket.write(bytes);
    return once(socket, "close");
  });
  await within(Promise.all(ends), "the end of the connections");
});

test("SIGHUP changes the certificate for new connections, but only to a matching pair", async (t) => {
  const socket = await openRoom(t, hub, "stays", [], { ca });
  const next = makeCertificate({ name: "second", issuer: root, key: makeKey("RS256") });
  writeFileSync(files.cert, `\ufeff${read(next.cert).replaceAll("\n", "\r\n")}`, "utf16le");
  assert.match(await reload(hub), /reload failed.*the key does not match the first certificate/);
  assert.equal(await commonName(), "first");
  copyFileSync(next.key, files.key);
  assert.match(await reload(hub), /configuration reloaded/);
  assert.equal(await commonName(), "second");
  await answers(socket);
});

test("wrong files stop the start with the option and the cause", async () => {
  const locked = { type: "pkcs8", format: "pem", cipher: "aes-128-cbc", passphrase: "secret" };
  const encrypted = (type) => writeTemporary(createPrivateKey(read(leaf.key)).export({ ...locked, type }));
  for (const [args, why] of [
    [flags({ ...leaf, key: root.key }), /--tls-key \S+: the key does not match the first certificate in --tls-cert/],
    [flags({ cert: leaf.key, key: leaf.cert }), /--tls-cert \S+: expected a CERTIFICATE, but found: PRIVATE KEY/],
    [flags({ ...leaf, key: encrypted("pkcs8") }), /--tls-key \S+: the key is encrypted/],
    [flags({ ...leaf, key: encrypted("sec1") }), /--tls-key \S+: the key is encrypted/],
    [flags({ ...leaf, cert: writeTemporary(read(leaf.cert).slice(0, 200)) }), /--tls-cert \S+: PEM block 1 is damaged/],
    [flags({ ...leaf, key: `${leaf.key}.missing` }), /--tls-key: cannot read .*No such file/],
    [["--tls-cert", leaf.cert], /--tls-cert requires --tls-key/],
  ]) {
    const { status, stderr } = await run(["hub", "--listen", "127.0.0.1:0", "--data", temporaryDirectory(), ...args]);
    assert.notEqual(status, 0);
    assert.match(stderr, why);
  }
});

test("a public port with TLS gets no warning; one file may hold the certificate and the key", async () => {
  const both = writeTemporary(read(leaf.key) + read(leaf.cert));
  const args = ["--data", temporaryDirectory(), "--auth", tokenIssuer().keyFile, ...flags({ cert: both, key: both })];
  const exposed = new Running(["hub", "--listen", "0.0.0.0:0", ...args]);
  await exposed.until(({ stderr }) => stderr.includes("listening on"), "its address");
  await exposed.stop();
  assert.match(exposed.stderr, /TLS is on; the certificate expires on \d{4}-\d\d-\d\d/);
  assert.doesNotMatch(exposed.stderr, /nothing is encrypted/);
});
