// Clients of the npm package @hocuspocus/provider, unchanged, against `/hocuspocus`: several documents on one connection, each with its token.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { HocuspocusProvider, HocuspocusProviderWebsocket } from "@hocuspocus/provider";
import { WebSocket } from "ws";
import { run, startHub, temporaryDirectory, when } from "../support/support.mjs";

const auth = join(temporaryDirectory(), "key.json");
writeFileSync(auth, JSON.stringify({ kty: "oct", k: randomBytes(32).toString("base64url") }));
const hub = await startHub({ more: ["--auth", auth] });
const open = await startHub();
const ends = [];
test.after(async () => {
  for (const end of ends.reverse()) end();
  assert.equal((await hub.stop()).status, 0, hub.stderr);
  assert.equal((await open.stop()).status, 0, open.stderr);
});

async function token(name, role, ...more) {
  const identity = `hyperty://example.org/${name}`;
  const made = await run(["token", "--auth", auth, "--identity", identity, "--grant", `**=${role}`, ...more]);
  assert.equal(made.status, 0, made.stderr);
  return made.stdout;
}

function connect(to = hub) {
  const socket = new HocuspocusProviderWebsocket({ url: `${to.url}/hocuspocus`, WebSocketPolyfill: WebSocket });
  socket.codes = [];
  socket.on("close", ({ event }) => socket.codes.push(event.code));
  ends.push(() => socket.destroy());
  return socket;
}

/** A document on a connection; `said` is what its provider reported. */
function follow(socket, name, word) {
  const said = { denied: [], scopes: [], stateless: [] };
  const provider = new HocuspocusProvider({
    websocketProvider: socket,
    name,
    token: word,
    onAuthenticationFailed: ({ reason }) => said.denied.push(reason),
    onAuthenticated: ({ scope }) => said.scopes.push(scope),
    onStateless: ({ payload }) => said.stateless.push(payload),
  });
  provider.attach();
  provider.said = said;
  ends.push(() => (provider.destroy(), provider.document.destroy()));
  return provider;
}

const on = (provider, ...names) => (check) => names.forEach((name) => provider.on(name, () => setImmediate(check)));
const stored = (provider) =>
  when(() => provider.isSynced && !provider.hasUnsyncedChanges, on(provider, "synced", "unsyncedChanges"), "the hub's word");
const text = (provider) => provider.document.getText("t").toString();
const reads = (provider, words) => when(() => text(provider) === words, (check) => provider.document.on("update", check), words);

test("without a valid token a document is denied, and the connection serves the others", async () => {
  const socket = connect();
  const denied = follow(socket, "secret", "forged");
  await when(() => denied.said.denied.length > 0, on(denied, "authenticationFailed"), "the refusal");
  assert.match(denied.said.denied[0], /token/);
  const mine = follow(socket, "notes", await token("alice", "writer"));
  await stored(mine);
  mine.document.getText("t").insert(0, "hello");
  await stored(mine);
  assert.deepEqual(mine.said.scopes, ["read-write"]);
  assert.deepEqual(socket.codes, [], "one connection for all of it");
});

test("a reader reads, and its writes reach nobody", async () => {
  const mine = follow(connect(), "read", await token("alice", "writer"));
  await stored(mine);
  mine.document.getText("t").insert(0, "hello");
  await stored(mine);
  const socket = connect();
  const reader = follow(socket, "read", await token("bob", "reader"));
  await reads(reader, "hello");
  assert.deepEqual(reader.said.scopes, ["readonly"]);
  reader.document.getText("t").insert(0, "no ");
  mine.document.getText("t").insert(5, "!");
  await reads(reader, "no hello!");
  assert.equal(text(mine), "hello!");
  assert.ok(reader.hasUnsyncedChanges, "it is told so");
  assert.deepEqual(socket.codes, []);
});

test("presence and stateless messages go to the document's other clients", async () => {
  const [a, b] = [follow(connect(), "talk", await token("alice", "writer")), follow(connect(), "talk", await token("bob", "writer"))];
  await Promise.all([stored(a), stored(b)]);
  a.awareness.setLocalStateField("user", { name: "Ann" });
  const seen = () => b.awareness.getStates().get(a.document.clientID)?.user?.name === "Ann";
  await when(seen, (check) => b.awareness.on("change", check), "Ann's presence");
  a.sendStateless("anybody there?");
  await when(() => b.said.stateless.length > 0, on(b, "stateless"), "the message");
  assert.deepEqual(b.said.stateless, ["anybody there?"]);
  assert.deepEqual(a.said.stateless, []);
});

test("when a token ends the provider comes back with another", async () => {
  const socket = connect();
  const mine = follow(socket, "long", () => token("alice", "writer", "--ttl", "2s"));
  await stored(mine);
  await when(() => socket.codes.length > 0, (check) => socket.on("close", () => setImmediate(check)), "the end");
  assert.equal(socket.codes[0], 4401);
  mine.document.getText("t").insert(0, "still here");
  const other = follow(connect(), "long", await token("bob", "reader"));
  await reads(other, "still here");
});

test("a hub without tokens takes them as they come, and it is the room of y-websocket clients", async () => {
  const mine = follow(connect(open), "my room/ä", "whatever");
  await stored(mine);
  mine.document.getMap("data").set("title", "Plan");
  await stored(mine);
  const got = await run(["get", "my room/ä", "/title"], open.env);
  assert.equal(got.stdout, '"Plan"', got.stderr);
});
