// A hub that asks for tokens (`hub --auth`), with tokens that Node signed: the command, @syncline/client and y-websocket.
import assert from "node:assert/strict";
import { createHmac, createPublicKey, randomBytes, sign } from "node:crypto";
import { writeFileSync } from "node:fs";
import { request } from "node:http";
import { join } from "node:path";
import test from "node:test";
import { Syncer } from "@syncline/client";
import { WebSocket } from "ws";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";
import { makeKeyPair } from "../support/key_pair.mjs";
import { holds, run, Running, startHub, temporaryDirectory, unique, when, within } from "../support/support.mjs";

process.setMaxListeners(50);

const directory = temporaryDirectory();
function file(name, content) {
  const path = join(directory, name);
  writeFileSync(path, JSON.stringify(content));
  return path;
}

// One key of each kind; the hub has the public parts.
const pairs = {
  ES256: makeKeyPair("ec", { namedCurve: "P-256" }).privateKey,
  EdDSA: makeKeyPair("ed25519").privateKey,
  RS256: makeKeyPair("rsa", { modulusLength: 2048 }).privateKey,
};
const secret = randomBytes(32);
const secretKey = { kty: "oct", kid: "HS256", k: secret.toString("base64url") };
const jwkOf = (alg) => ({ ...createPublicKey(pairs[alg]).export({ format: "jwk" }), kid: alg });
const keys = { keys: [secretKey, ...Object.keys(pairs).map(jwkOf)] };

const coded = (value) => Buffer.from(JSON.stringify(value)).toString("base64url");
const signatures = {
  HS256: (text) => createHmac("sha256", secret).update(text).digest(),
  ES256: (text) => sign("sha256", text, { key: pairs.ES256, dsaEncoding: "ieee-p1363" }),
  EdDSA: (text) => sign(null, text, pairs.EdDSA),
  RS256: (text) => sign("sha256", text, pairs.RS256),
};
const identity = (name) => `hyperty://example.org/${name}`;
function token(name, role, { object = "**", seconds = 600, alg = "HS256", kid = alg, ...claims } = {}) {
  const now = Math.floor(Date.now() / 1000);
  const grants = role ? [{ object, role }] : [];
  const payload = { sub: identity(name), exp: now + seconds, syncline: { grants }, ...claims };
  const text = `${coded({ alg, kid })}.${coded(payload)}`;
  return `${text}.${signatures[alg](Buffer.from(text)).toString("base64url")}`;
}

const auth = file("keys.json", keys);
const config = file("hub.json", { groups: { staff: [identity("bob")] } });
const hub = await startHub({ more: ["--auth", auth, "--config", config] });
const ended = [];
test.after(async () => {
  for (const end of ended) end();
  assert.equal((await hub.stop()).status, 0, hub.stderr);
  assert.doesNotMatch(hub.stderr, /eyJ/, "no token is in the log");
});

const command = (args, word) => run(args, { ...hub.env, SYNCLINE_TOKEN: word });
async function ok(args, word) {
  const { status, stdout, stderr } = await command(args, word);
  assert.equal(status, 0, `syncline ${args.join(" ")}: ${stderr}`);
  return stdout;
}
async function fails(args, word, why) {
  const { status, stderr } = await command(args, word);
  assert.equal(status, 1, stderr);
  assert.match(stderr, why);
}

/** The code that a y-websocket connection is closed with. */
function closeOf(room, headers = {}) {
  const socket = new WebSocket(`${hub.url}/y/${room}`, { headers });
  socket.on("open", () => socket.send(Buffer.from([0, 0, 1, 0])));
  return within(new Promise((resolve) => socket.on("close", resolve)), `the end of /y/${room}`);
}

function follow(room, word) {
  const doc = new Y.Doc();
  const provider = new WebsocketProvider(`${hub.url}/y`, room, doc, {
    WebSocketPolyfill: WebSocket,
    disableBc: true,
    params: { token: word },
  });
  ended.push(() => (provider.destroy(), doc.destroy()));
  return provider;
}

test("tokens of all four algorithms let in, as whom they say", async () => {
  for (const alg of Object.keys(signatures)) {
    const url = unique(alg);
    await ok(["create", url, "--access", "owner"], token("alice", "writer", { alg }));
    assert.equal(JSON.parse(await ok(["info", url, "--json"], token("bob", "reader", { alg }))).owner, identity("alice"));
  }
});

test("without a valid one nobody gets in", async () => {
  const alice = token("alice", "admin");
  const [header, payload, signature] = alice.split(".");
  const forged = {
    none: "",
    malformed: "x.y.z",
    huge: "A".repeat(12_000),
    unsigned: `${coded({ alg: "none" })}.${payload}.`,
    changed: `${header}.${coded({ sub: identity("mallory"), syncline: { grants: [{ object: "**", role: "admin" }] } })}.${signature}`,
    expired: token("alice", "admin", { seconds: -1 }),
    early: token("alice", "admin", { nbf: Math.floor(Date.now() / 1000) + 100 }),
    "of an unknown key": token("alice", "admin", { kid: "other" }),
    "of another key": token("alice", "admin", { kid: "RS256" }),
  };
  // HS256 with the public RSA key as the secret.
  const text = `${coded({ alg: "HS256", kid: "RS256" })}.${payload}`;
  const pem = createPublicKey(pairs.RS256).export({ type: "spki", format: "pem" });
  forged["confused"] = `${text}.${createHmac("sha256", pem).update(text).digest("base64url")}`;
  for (const [what, word] of Object.entries(forged)) {
    assert.equal(await closeOf(`room?token=${encodeURIComponent(word)}`), 4401, what);
    await fails(["ls"], word, /token.*\$SYNCLINE_TOKEN/);
  }
  assert.equal(await closeOf("room?identity=hyperty://example.org/alice"), 4401);
  assert.equal(await closeOf("room", { Authorization: `Bearer ${forged.expired}` }), 4401);
});

test("a grant says what exists and how much of the rules holds", async () => {
  const url = unique();
  await ok(["create", url, "--access", "open", "--data", '{"n":1}'], token("alice", "writer"));
  const elsewhere = token("bob", "admin", { object: "comm://example.org/bobs/**" });
  await fails(["get", url], elsewhere, new RegExp(`there is no object at ${url}`));
  assert.equal(JSON.parse(`[${await ok(["ls", "--json"], elsewhere)}]`).length, 0);
  await fails(["create", url], elsewhere, /may not create/);
  await fails(["set", url, "/n", "2"], token("bob", "reader"), /may not write.*reader/);
  await ok(["set", url, "/n", "2"], token("bob", "writer"));
  await ok(["access", url, "private"], token("alice", "writer"));
  await fails(["get", url], token("bob", "writer"), /may not read/);
  await ok(["set", url, "/n", "3"], token("bob", "owner"));
  await ok(["delete", url], token("carol", "admin"));
});

test("what is somebody else's, no token makes its bearer's", async () => {
  const url = unique();
  await ok(["create", url, "--access", "owner"], token("ann", "owner"));
  await ok(["transfer", url, identity("bob")], token("ann", "owner"));
  await fails(["accept", url], token("bob", "reader"), /may not take over .* its token grants reader/);
  await ok(["accept", url], token("bob", "writer"));
  const own = ["--data", join(directory, "own.db")];
  await ok(["get", url, ...own], token("ann", "reader"));
  await fails(["set", url, "/a", "1", ...own], token("bob", "writer"), /belongs to .*ann, not to .*bob/);
});

test("watch ends with its token, since it has no other", async () => {
  const url = unique();
  await ok(["create", url, "--access", "owner"], token("alice", "writer"));
  const watch = new Running(["watch", url], { ...hub.env, SYNCLINE_TOKEN: token("bob", "reader", { seconds: 2 }) });
  assert.equal((await within(watch.exited, "its end")).status, 1);
  assert.match(watch.stderr, /the token has expired/);
  assert.doesNotMatch(watch.stderr, /reconnecting/);
});

test("syncline token makes what the hub takes", async () => {
  const own = file("own.json", secretKey);
  const make = (...more) => run(["token", "--auth", own, ...more]);
  const made = await make("--identity", identity("alice"), "--grant", "comm://example.org/**=writer", "--ttl", "5m");
  assert.equal(made.status, 0, made.stderr);
  const payload = JSON.parse(Buffer.from(made.stdout.split(".")[1], "base64url"));
  assert.equal(payload.sub, identity("alice"));
  assert.deepEqual(payload.syncline, { grants: [{ object: "comm://example.org/**", role: "writer" }] });
  assert.ok(Math.abs(payload.exp - Date.now() / 1000 - 300) < 30);
  const url = unique();
  await ok(["create", url], made.stdout);
  const room = await make("--identity", identity("bob"), "--grant", "my room=writer");
  assert.match(Buffer.from(room.stdout.split(".")[1], "base64url").toString(), /"yjs:\/\/local\/my%20room"/);

  for (const wrong of [["--grant", "comm://x/**"], ["--grant", "**=king"], ["--ttl", "soon"], ["--ttl", "-1h"]]) {
    const { status, stderr } = await make("--identity", identity("alice"), ...wrong);
    assert.equal(status, 2, stderr);
    assert.match(stderr, /^syncline: .*\n$/);
  }
  for (const [alg, pair] of Object.entries(pairs)) {
    const key = file(`${alg}.json`, { ...pair.export({ format: "jwk" }), kid: alg });
    const { stdout } = await run(["token", "--auth", key, "--identity", identity("alice"), "--grant", "**=reader"]);
    await ok(["info", url], stdout);
  }
  const verifying = await run(["token", "--auth", file("public.json", jwkOf("ES256")), "--identity", identity("alice")]);
  assert.equal(verifying.status, 1);
  assert.match(verifying.stderr, /needs the private key/);
});

test("y-websocket clients sync with a token, and cannot write with a reader's", async () => {
  const writer = follow("shared", token("alice", "writer"));
  await when(() => writer.synced, (check) => writer.on("sync", check), "first sync");
  writer.doc.getText("t").insert(0, "hello");
  const reader = follow("shared", token("bob", "reader"));
  await when(() => reader.doc.getText("t").toString() === "hello", (check) => reader.doc.on("update", check), "the text");
  const closed = within(new Promise((resolve) => reader.on("connection-close", resolve)), "the end of the reader");
  reader.doc.getText("t").insert(0, "no ");
  assert.equal((await closed).code, 4403);
  assert.equal(writer.doc.getText("t").toString(), "hello");
  assert.equal(await closeOf(`shared?token=${token("bob", "admin", { object: "comm://**" })}`), 4404);
  // The header of programs that are no browsers.
  const socket = new WebSocket(`${hub.url}/y/shared`, { headers: { Authorization: `Bearer ${token("bob", "reader")}` } });
  socket.on("open", () => socket.send(Buffer.from([0, 0, 1, 0])));
  await within(new Promise((resolve) => socket.on("message", resolve)), "an answer");
  socket.terminate();
});

test("the end of a token ends its connection", async () => {
  assert.equal(await closeOf(`shared?token=${token("alice", "writer", { seconds: 2 })}`), 4401);
});

test("a client with a function stays connected beyond its first token", async () => {
  let asked = 0;
  const states = [];
  const fresh = () => (++asked, token("alice", "writer", { seconds: 4 }));
  const alice = new Syncer({ url: hub.url, WebSocket, token: fresh });
  ended.push(() => alice.close().catch(() => {}));
  alice.on("state", ({ state }) => states.push(state));
  const url = unique();
  const mine = await alice.create(url, { n: 0 }, { access: "open" });
  assert.equal(alice.identity, identity("alice"), "the token's");
  const bob = new Syncer({ url: hub.url, WebSocket, identity: identity("bob"), token: token("bob", "writer") });
  ended.push(() => bob.close());
  const theirs = await bob.subscribe(url);
  await when(() => asked >= 3, (check) => tick(mine, check), "three tokens");
  await holds(theirs, ({ n }) => n > 0, "a change");
  assert.deepEqual(states.filter((state) => state === "disconnected"), []);
});

/** Writes now and then, for as long as the process lives. */
function tick(object, check) {
  let n = 0;
  const timer = setInterval(() => {
    object.transact((data) => data.set("n", ++n));
    check();
  }, 100);
  ended.push(() => clearInterval(timer));
}

test("pages: the hub's own, and listed ones", async () => {
  const status = (headers) =>
    within(
      new Promise((resolve, reject) => {
        request({ host: "127.0.0.1", port: hub.port, path: "/healthz", headers }, (response) => {
          response.resume();
          resolve(response.statusCode);
        })
          .on("error", reject)
          .end();
      }),
      "an answer",
    );
  assert.equal(await status({ Host: "hub.example.org" }), 200);
  assert.equal(await status({ Host: "hub.example.org", Origin: "https://hub.example.org" }), 200);
  assert.equal(await status({ Host: "hub.example.org", Origin: "https://evil.example" }), 403);
});

test("with --auth a hub listens on any address", async () => {
  const open = new Running(["hub", "--listen", "0.0.0.0:0", "--data", temporaryDirectory(), "--auth", auth]);
  await open.until(({ stderr }) => /listening on 0\.0\.0\.0:\d+/.test(stderr), "its address");
  assert.match(open.stderr, /warning hub: nothing is encrypted/);
  assert.equal((await open.stop()).status, 0);
});

test("SIGHUP: the files are read again, and what is wrong changes nothing", async () => {
  const url = unique();
  const rules = file("rules.json", {
    rules: [
      { effect: "allow", actions: ["read", "subscribe"], who: "*" },
      { effect: "allow", actions: "write", who: ["owner", "group:staff"] },
    ],
  });
  await ok(["create", url, "--access", rules], token("alice", "writer"));
  await ok(["set", url, "/n", "1"], token("bob", "writer"));
  await fails(["set", url, "/n", "1"], token("carol", "writer"), /may not write/);
  await ok(["set", url, "/n", "1"], token("carol", "writer", { groups: ["staff"] }));

  const reload = async (said) => {
    const before = hub.stderr.length;
    hub.child.kill("SIGHUP");
    await hub.until(({ stderr }) => said.test(stderr.slice(before)), String(said));
  };
  writeFileSync(config, '{"groups": {"staff": "nobody"}}');
  await reload(/keeping the old configuration: .*hub\.json: .*staff/);
  await ok(["set", url, "/n", "2"], token("bob", "writer"));
  file("hub.json", { groups: { staff: [identity("carol")] } });
  await reload(/configuration reloaded/);
  await fails(["set", url, "/n", "3"], token("bob", "writer"), /may not write/);
  await ok(["set", url, "/n", "3"], token("carol", "writer"));

  const socket = new WebSocket(`${hub.url}/y/revoked?token=${token("bob", "writer")}`);
  const revoked = within(new Promise((resolve) => socket.on("close", resolve)), "the end of a revoked token");
  await within(new Promise((resolve) => socket.on("open", resolve)), "a connection");
  file("keys.json", { keys: keys.keys.slice(1) });
  await reload(/configuration reloaded/);
  assert.equal(await revoked, 4401);
  await fails(["ls"], token("bob", "writer"), /matches none of this hub's keys/);
  await ok(["ls"], token("bob", "writer", { alg: "ES256" }));
});
