// A relay's gossip port takes WebSockets, also over TLS, beside plain streams.
import assert from "node:assert/strict";
import { createHmac, randomBytes } from "node:crypto";
import { once } from "node:events";
import { copyFileSync, readFileSync } from "node:fs";
import net from "node:net";
import test from "node:test";
import { WebSocket } from "ws";
import { makeCertificate, reload, writeTemporary } from "../support/identity_provider.mjs";
import { run, startHub, temporaryDirectory, within } from "../support/support.mjs";

const network = randomBytes(32);
const root = makeCertificate({ name: "root" });
const leaf = makeCertificate({ name: "first", issuer: root });
const [cert, key] = [leaf.cert, leaf.key].map((path) => writeTemporary(readFileSync(path, "utf8")));
const more = ["--relay", "--gossip", "127.0.0.1:0", "--network", network.toString("base64"), "--tls-cert", cert, "--tls-key", key];
const relay = await startHub({ mode: "peer", more });
const port = Number(/gossip on net:\S+:(\d+)~/.exec(relay.stderr)[1]);
test.after(async () => assert.equal((await relay.stop()).status, 0, relay.stderr));

const mac = (bytes) => createHmac("sha512", network).update(bytes).digest().subarray(0, 32);

/** Begins the secret handshake, checks the relay's answer, and resolves to the WebSocket. */
async function greet(url, options) {
  const socket = new WebSocket(url, { ca: readFileSync(root.cert), origin: "https://app.example.org", ...options });
  socket.once("upgrade", (response) => (socket.certificate = response.socket.getPeerCertificate?.()));
  await within(once(socket, "open"), "a WebSocket");
  const own = randomBytes(32);
  socket.send(mac(own));
  socket.send(own);
  const [hello] = await within(once(socket, "message"), "the relay's hello");
  assert.deepEqual(hello.subarray(0, 32), mac(hello.subarray(32)));
  return socket;
}

/** Sends `bytes`. The result's `dropped` resolves when the relay has closed the connection. */
async function connect(bytes) {
  const socket = net.connect(port, "127.0.0.1").on("error", () => {}).resume();
  const dropped = new Promise((resolve) => socket.on("close", resolve));
  await once(socket, "connect");
  socket.write(bytes);
  return { dropped };
}

test("the handshake works over ws: and wss:, and local programs still use no TLS", async () => {
  for (const url of [`ws://127.0.0.1:${port}/`, `wss://localhost:${port}/`]) (await greet(url)).terminate();
  assert.equal((await run(["peers"], relay.env)).status, 0);
});

test("a hello that arrives in pieces is read as TLS, whatever its second piece begins with", async () => {
  const slow = net.createServer({ noDelay: true }, (near) => {
    const far = net.connect({ port, host: "127.0.0.1", noDelay: true }).on("error", () => {});
    far.pipe(near.on("error", () => {}));
    near.once("data", (hello) => {
      const cut = hello.findIndex((byte, at) => at >= 7 && byte >= 65 && byte <= 90);
      near.pause().unshift(hello.subarray(cut));
      far.write(hello.subarray(0, cut));
      setTimeout(() => near.pipe(far), 100);
    });
  });
  await once(slow.listen(0, "127.0.0.1"), "listening");
  (await greet(`wss://localhost:${slow.address().port}/`)).terminate();
  slow.close();
});

test("silence, garbage and unfinished handshakes are dropped, and keep no peer out", async () => {
  const starts = ["", "GET / HTTP/1.1\r\n", Buffer.from([22, 3, 1, 2, 0, 1, 0, 1]), randomBytes(64)];
  const idle = [];
  for (let count = 0; count < 400; count++) idle.push(await connect(starts[count % starts.length]));
  const unfinished = await greet(`ws://127.0.0.1:${port}/`);
  await within(Promise.all([once(unfinished, "close"), ...idle.map(({ dropped }) => dropped)]), "the end of every connection");
});

test("SIGHUP reads a renewed certificate", async () => {
  const renewed = makeCertificate({ name: "second", issuer: root });
  copyFileSync(renewed.cert, cert);
  copyFileSync(renewed.key, key);
  await reload(relay);
  const socket = await greet(`wss://localhost:${port}/`);
  assert.equal(socket.certificate.subject.CN, "second");
  socket.terminate();
});

test("a certificate needs its key and a gossip port", async () => {
  for (const [flags, why] of [
    [["--tls-cert", cert, "--tls-key", key], /--gossip/],
    [["--gossip", "127.0.0.1:0", "--tls-cert", cert], /--tls-key/],
    [["--gossip", "127.0.0.1:0", "--tls-cert", cert, "--tls-key", cert], /expected a PRIVATE KEY/],
  ]) {
    const { status, stderr } = await run(["peer", "--listen", "127.0.0.1:0", "--data", temporaryDirectory(), ...flags]);
    assert.equal(status, 2, stderr);
    assert.match(stderr, why);
  }
});
