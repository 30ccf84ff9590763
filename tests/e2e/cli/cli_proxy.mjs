// The command reaches a hub through an office's HTTP proxy: a mock, or with the argument "tinyproxy" Debian's.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer as httpServer } from "node:http";
import { connect } from "node:net";
import { join } from "node:path";
import test from "node:test";
import { createServer as tlsServer } from "node:tls";
import { freePort } from "../support/free_ports.mjs";
import { asking, run, startHub, temporaryDirectory, unique, when } from "../support/support.mjs";

const directory = temporaryDirectory();
const [key, certificate] = ["key.pem", "certificate.pem"].map((name) => join(directory, name));
const request = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=hub -addext subjectAltName=DNS:localhost";
execFileSync("openssl", [...request.split(" "), "-keyout", key, "-out", certificate], { stdio: "ignore" });

async function portOf(server) {
  await once(server.listen(0, "127.0.0.1").unref(), "listening");
  return server.address().port;
}

function relay(client, port) {
  const upstream = connect(port, "127.0.0.1");
  client.pipe(upstream).pipe(client);
  client.on("error", () => upstream.destroy());
  upstream.on("error", () => client.destroy());
}

function startMock() {
  const server = httpServer().on("connect", ({ url, headers }, client) => {
    if (headers["proxy-authorization"] !== `Basic ${btoa("ann:top-secret")}`) {
      client.on("error", () => {}).end("HTTP/1.1 407 Proxy Authentication Required\r\n\r\n");
      return;
    }
    client.write("HTTP/1.0 200 Connection established\r\n\r\n");
    relay(client, Number(url.split(":")[1]));
  });
  return portOf(server);
}

async function startTinyproxy() {
  const program = execFileSync("tools/debian_server.sh", ["tinyproxy", "tinyproxy-bin"], { encoding: "utf8" }).trim();
  const port = await freePort();
  const config = join(directory, "tinyproxy.conf");
  writeFileSync(config, `Listen 127.0.0.1\nPort ${port}\nBasicAuth ann top-secret\nLogLevel Info\n`);
  const child = spawn(program, ["-d", "-c", config], { stdio: ["ignore", "pipe", "inherit"] });
  process.on("exit", () => child.kill("SIGKILL"));
  let log = "";
  child.stdout.on("data", (text) => (log += text));
  const subscribe = (check) => {
    child.stdout.on("data", check);
    return () => child.stdout.off("data", check);
  };
  await when(() => log.includes("Accepting connections"), subscribe, "tinyproxy");
  child.unref();
  child.stdout.unref();
  return port;
}

const hub = await startHub();
const handshakes = [];
const gateway = tlsServer({ key: readFileSync(key), cert: readFileSync(certificate) }, (client) => {
  client.once("data", (head) => handshakes.push(String(head)));
  relay(client, hub.port);
});
const secureHub = `wss://localhost:${await portOf(gateway)}`;
const address = `127.0.0.1:${await (process.argv[3] === "tinyproxy" ? startTinyproxy() : startMock())}`;
const proxy = `http://ann:top%2Dsecret@${address}`;
test.after(() => hub.stop());

const NO_PROXIES = { http_proxy: "", https_proxy: "", HTTPS_PROXY: "", no_proxy: "", NO_PROXY: "" };
const office = (env) => asking({ env: { ...NO_PROXIES, SYNCLINE_HUB: secureHub, SSL_CERT_FILE: certificate, ...env } });
const LIST = ["ls", "--json"];

test("a large object passes the tunnel, with and without TLS", async () => {
  for (const SYNCLINE_HUB of [secureHub, hub.url]) {
    const { ok } = office({ SYNCLINE_HUB, SYNCLINE_PROXY: proxy });
    const [url, text] = [unique(), "x".repeat(1_000_000)];
    await ok(["create", url, "--data", "-"], JSON.stringify({ text }));
    assert.equal(await ok(["get", url, "/text"]), JSON.stringify(text));
  }
});

test("the certificate must name the hub", async () => {
  await office().fails(["ls", "--proxy", proxy, "--hub", secureHub.replace("localhost", "127.0.0.1")], /certificate is not for/);
});

test("a rejected login is named, without its password", async () => {
  await office().fails(["ls", "--proxy", `http://${address}`], /through the proxy at .* requires a login/);
  await office().fails(["ls", "--proxy", `http://ann:other-secret@${address}`], /^(?!.*secret).*rejected the Basic login/);
});

test("a data file works offline behind a 407, and syncs after a login", async () => {
  const [url, data] = [unique(), ["--data", join(directory, "ann.db")]];
  const { ok } = asking(hub);
  await ok(["create", url]);
  await ok(["get", url, ...data]);
  const { status, stderr } = await run(["set", url, "/n", "2", ...data, "--proxy", `http://${address}`], hub.env);
  assert.equal(status, 0);
  assert.match(stderr, /saved in .*407/);
  await ok(["get", url, ...data, "--proxy", proxy]);
  assert.equal(await ok(["get", url, "/n"]), "2");
});

test("only `env` reads the environment", async () => {
  const fromEnv = [...LIST, "--proxy", "env"];
  await office({ https_proxy: address }).ok(LIST);
  await office({ https_proxy: proxy }).ok(fromEnv);
  await office({ http_proxy: address }).ok(fromEnv);
  await office({ http_proxy: address, SYNCLINE_HUB: hub.url }).fails(fromEnv, /407/);
  await office({ HTTPS_PROXY: address, no_proxy: "host,localhost:1," }).fails(fromEnv, /407/);
  for (const list of ["*", "a.invalid, LocalHost", ".localhost", new URL(secureHub).host]) {
    await office({ https_proxy: address, no_proxy: list }).ok(fromEnv);
  }
});

test("headers reach the hub's gateway, and the proxy's login does not", async () => {
  const url = unique();
  for (const command of [["create", url], ["get", url, "--data", join(directory, "headers.db")]]) {
    await office().ok([...command, "--proxy", proxy, "--header", "X-Key: a:b", "--header", "Cookie:c=d, e"]);
    const [head] = handshakes.splice(0).slice(-1);
    assert.match(head, /\r\nX-Key: a:b\r\nCookie: c=d, e\r\n/);
    assert.doesNotMatch(head, /proxy-authorization/i);
  }
});

test("invalid options are usage errors that show no secret", async () => {
  const invalid = {
    "--proxy": [`socks5://a:secret@${address}`, `https://${address}`, "http://a:secret", `http://a:secret%@${address}`, `${proxy}/a.pac`],
    "--header": ["secret", ":secret", "Bearer secret:1", "A: secret\r\nB: c", "HOST: secret", "Sec-WebSocket-Key: secret"],
  };
  for (const [option, values] of Object.entries(invalid)) {
    for (const value of values) {
      const { status, stderr } = await run(["ls", option, value], hub.env);
      assert.equal(status, 2, value);
      assert.doesNotMatch(stderr, /secret/);
    }
  }
});
