// The command reaches a hub through a proxy that adds TLS, and nobody else who says that they are the hub.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import test from "node:test";
import { createServer } from "node:tls";
import { asking, Running, startHub, temporaryDirectory, unique } from "../support/support.mjs";

const directory = temporaryDirectory();
const [key, certificate] = ["key.pem", "certificate.pem"].map((name) => join(directory, name));
execFileSync(
  "openssl",
  ["req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2", "-subj", "/CN=hub"]
    .concat("-addext", "subjectAltName=DNS:localhost", "-keyout", key, "-out", certificate),
  { stdio: "ignore" },
);

const hub = await startHub();
const proxy = createServer({ key: readFileSync(key), cert: readFileSync(certificate) }, (client) => {
  const upstream = connect(hub.port, "127.0.0.1");
  client.pipe(upstream).pipe(client);
  client.on("error", () => upstream.destroy());
  upstream.on("error", () => client.destroy());
}).listen(0, "127.0.0.1");
await once(proxy, "listening");
const { port } = proxy.address();
test.after(async () => {
  proxy.close();
  await hub.stop();
});

const trusting = { SYNCLINE_HUB: `wss://localhost:${port}`, SSL_CERT_FILE: certificate };
const { ok, fails } = asking({ env: trusting });

test("objects are made, written, read and watched", async () => {
  const url = unique();
  const text = "x".repeat(3_000_000);
  await ok(["create", url, "--access", "open", "--data", "-"], JSON.stringify({ n: 1, text }));
  const watch = new Running(["watch", url, "/n"], trusting);
  await watch.until(({ stderr }) => stderr.includes("watching"), "its beginning");
  await ok(["set", url, "/n", "2"]);
  await watch.until(({ lines }) => lines.length > 0, "a line");
  await watch.stop();
  assert.equal(await ok(["get", url, "/text"]), JSON.stringify(text));
});

test("a syncer with a data file does so, too", async () => {
  const url = unique();
  const data = ["--data", join(temporaryDirectory(), "mine.db")];
  await ok(["create", url, "--access", "open", "--data", '{"n":1}']);
  await ok(["set", url, "/n", "2", ...data]);
  assert.equal(await ok(["get", url, "/n"]), "2");
});

test("SSL_CERT_FILE may have a BOM, or be UTF-16", async () => {
  const text = `\ufeff${readFileSync(certificate, "utf8").replaceAll("\n", "\r\n")}`;
  for (const encoding of ["utf8", "utf16le"]) {
    const file = join(directory, `${encoding}.pem`);
    writeFileSync(file, text, encoding);
    await asking({ env: { ...trusting, SSL_CERT_FILE: file } }).ok(["ls", "--json"]);
  }
});

test("whoever cannot prove to be the hub hears nothing", async () => {
  await fails(["ls", "--hub", `wss://127.0.0.1:${port}`], /certificate is not for 127\.0\.0\.1/);
  await fails(["ls", "--hub", `wss://127.0.0.1:${hub.port}`], /does not speak TLS: use ws:\/\//);
  const strangers = asking({ env: { ...trusting, SSL_CERT_FILE: join(directory, "nothing.pem") } });
  await strangers.fails(["ls"], /not signed by a trusted authority: .*SSL_CERT_FILE/);
});
