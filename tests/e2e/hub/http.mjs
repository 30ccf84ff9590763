// HTTP over real sockets: chunked bodies, half-closes, seeding races, root kinds and descriptors.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { readdirSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import test from "node:test";
import { WebSocket } from "ws";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";
import { asking, startHub, temporaryDirectory, when, within } from "../support/support.mjs";

const hub = await startHub();
test.after(async () => assert.equal((await hub.stop()).status, 0, hub.stderr));

const objectUrl = (name, rest, { port } = hub) =>
  `http://127.0.0.1:${port}/api/v1/objects/${encodeURIComponent(name)}${rest}`;

function updateOf(fill) {
  const doc = new Y.Doc();
  fill(doc);
  return Y.encodeStateAsUpdate(doc);
}

const textUpdate = (root, content) => updateOf((doc) => doc.getText(root).insert(0, content));

const post = (name, body, { headers, to } = {}) =>
  fetch(objectUrl(name, "/update?access=open", to), { method: "POST", body, headers });

async function ownHub(t, options) {
  const started = await startHub(options);
  t.after(() => started.stop());
  return started;
}

async function openRoom(t, name) {
  const options = { WebSocketPolyfill: WebSocket, disableBc: true };
  const provider = new WebsocketProvider(`${hub.url}/y`, name, new Y.Doc(), options);
  t.after(() => {
    provider.destroy();
    provider.doc.destroy();
  });
  await when(() => provider.synced, (check) => provider.on("sync", check), "sync");
  return provider.doc;
}

test("a streamed body of several megabytes is stored", async () => {
  await post("streamed", textUpdate("t", "x"));
  const piece = "x".repeat(50_000);
  const body = Readable.from(['"', ...Array(60).fill(piece), '"'].map((part) => Buffer.from(part)));
  const url = objectUrl("streamed", "/data/long");
  assert.equal((await fetch(url, { method: "PUT", body, duplex: "half" })).status, 204);
  assert.equal(await (await fetch(url)).json(), piece.repeat(60));
});

test("a client that half-closes gets every response in full", async () => {
  const long = "y".repeat(6_000_000);
  await post("half", textUpdate("t", long));
  const socket = connect(hub.port, "127.0.0.1");
  const head = (method, rest) => `${method} /api/v1/objects/half${rest} HTTP/1.1\r\nHost: localhost\r\n`;
  socket.end(`${head("PUT", "/data/n")}Content-Length: 1\r\n\r\n7${head("GET", "/data?root=t")}\r\n`);
  const responses = await within(text(socket), "end of the responses");
  assert.deepEqual(responses.match(/HTTP\/1\.1 \d+/g), ["HTTP/1.1 204", "HTTP/1.1 200"]);
  assert.ok(responses.endsWith(`"${long}"`));
});

for (const { name, open, status } of [
  { name: "a missing object", open: false, status: 201 },
  { name: "a room that a provider has opened", open: true, status: 201 },
]) {
  test(`of many clients that race to seed ${name}, one succeeds`, async (t) => {
    if (open) await openRoom(t, name);
    // Some seeds are larger than one part of an upload.
    const seeds = Array.from({ length: 20 }, (_, n) => `seed ${n};`.repeat(n % 10 ? 1 : 100_000));
    const headers = { "If-None-Match": "*" };
    const responses = await Promise.all(seeds.map((seed) => post(name, textUpdate("t", seed), { headers })));
    const statuses = responses.map((response) => response.status);
    assert.deepEqual([...statuses].sort(), [status, ...Array(19).fill(412)]);
    const stored = await (await fetch(objectUrl(name, "/data?root=t"))).json();
    assert.ok(stored === seeds[statuses.indexOf(status)], stored.slice(0, 100));
  });
}

test("concurrent increments with If-Match lose no update", async () => {
  await post("counter", updateOf((doc) => doc.getMap("data").set("n", 0)));
  const url = objectUrl("counter", "/data/n");
  async function increment() {
    const read = await fetch(url);
    const headers = { "If-Match": read.headers.get("ETag") };
    const { status } = await fetch(url, { method: "PUT", headers, body: String((await read.json()) + 1) });
    if (status === 412) return increment();
    assert.equal(status, 204);
  }
  await Promise.all(Array.from({ length: 8 }, increment));
  assert.equal(await (await fetch(url)).json(), 8);
});

test("no route writes text into an editor's XML root, before or after a restart", async (t) => {
  const file = join(temporaryDirectory(), "text.yjs");
  writeFileSync(file, textUpdate("default", "bare"));
  async function assertRejected(to) {
    const { fails } = asking(to);
    await fails(["set", "report", "", '"bare"', "--root", "default:text"], /its kind is xml/);
    await fails(["import", "report", file], /its kind is xml/);
    for (const response of [
      await fetch(objectUrl("report", "/data?root=default:text", to), { method: "PUT", body: '"bare"' }),
      await fetch(objectUrl("report", "/data/-?root=default:array", to), { method: "PUT", body: "1" }),
      await post("report", textUpdate("default", "bare"), { to }),
      await post("report", textUpdate("default", "bare"), { to, headers: { "If-Match": "*" } }),
    ]) {
      assert.equal(response.status, 422);
      assert.match((await response.json()).error.message, /its kind is xml/);
    }
    const read = await fetch(objectUrl("report", "/data?root=default", to));
    assert.equal(await read.json(), "<paragraph></paragraph>");
    return read.headers.get("ETag");
  }
  const first = await ownHub(t);
  const page = updateOf((doc) => doc.getXmlFragment("default").insert(0, [new Y.XmlElement("paragraph")]));
  await post("report", page, { to: first });
  const etag = await assertRejected(first);
  await first.stop();
  const second = await ownHub(t, { data: first.data });
  assert.equal(await assertRejected(second), etag);
});

test("the command and REST reach a provider's room by its name", async (t) => {
  const name = "notebook:/dir/a.ipynb";
  const shared = (await openRoom(t, name)).getText("t");
  await asking(hub).ok(["set", name, "", '"cell"', "--root", "t:text"]);
  await when(() => shared.toString() === "cell", (check) => shared.observe(check), "text");
  assert.equal(await (await fetch(objectUrl(name, "/data?root=t"))).json(), "cell");
});

test("a rejected token is reported to the client and logged without the token", async (t) => {
  const key = join(temporaryDirectory(), "key.json");
  writeFileSync(key, JSON.stringify({ kty: "oct", k: Buffer.alloc(32, 1).toString("base64url") }));
  const guarded = await ownHub(t, { more: ["--auth", key] });
  const response = await fetch(objectUrl("o", "/data?token=not-a-jwt", guarded));
  assert.equal(response.status, 401);
  const { message } = (await response.json()).error;
  await guarded.until(({ stderr }) => /rejected GET \S+ from 127\.0\.0\.1:\d+: .*\n/.test(stderr), "log line");
  assert.ok(guarded.stderr.includes(message), guarded.stderr);
  assert.doesNotMatch(guarded.stderr, /not-a-jwt/);
});

test("without file descriptors, new connections are refused until some are free", async (t) => {
  const full = await ownHub(t);
  const { pid } = full.child;
  const limit = (count) => execFileSync("prlimit", ["--pid", pid, `--nofile=${count}:`]);
  const health = () => fetch(`http://127.0.0.1:${full.port}/healthz`);
  const used = readdirSync(`/proc/${pid}/fd`).map(Number);
  let firstFree = 0;
  while (used.includes(firstFree)) firstFree++;
  limit(firstFree);
  const refused = Array.from({ length: 20 }, async () => {
    const socket = connect(full.port, "127.0.0.1");
    const [error] = await once(socket.resume(), "error");
    assert.equal(error.code, "ECONNRESET");
  });
  await within(Promise.all(refused), "refusal");
  await full.until(({ stderr }) => /refusing new connections.*ulimit -n/.test(stderr), "warning");
  limit(firstFree + 100);
  assert.equal((await health()).status, 200);
  assert.equal((await full.stop()).status, 0, full.stderr);
});
