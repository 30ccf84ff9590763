// Who a JavaScript client is, and what it finds: users that share a storage, stale tokens, and unused rooms.
import assert from "node:assert/strict";
import { createHmac, randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { Syncer } from "@syncline/client";
import { fileStorage } from "@syncline/client/file-storage";
import { WebSocket } from "ws";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";
import { NoNetwork, offlineSyncer } from "./js_support.mjs";
import { startHub, syncer, temporaryDirectory, unique, when } from "./support.mjs";

const [secret, keyFile] = [randomBytes(32), join(temporaryDirectory(), "key.json")];
writeFileSync(keyFile, JSON.stringify({ kty: "oct", k: secret.toString("base64url") }), { mode: 0o600 });
const [hub, guarded] = [await startHub(), await startHub({ more: ["--auth", keyFile] })];
const sessions = [];
const track = (each) => (sessions.push(each), each);
test.after(async () => {
  await Promise.all(sessions.map((each) => each.close()));
  await Promise.all([hub.stop(), guarded.stop()]);
});

function tokenOf(name, seconds = 600) {
  const claims = { sub: `hyperty://example.org/${name}`, exp: Math.floor(Date.now() / 1000) + seconds, syncline: { grants: [{ object: "**", role: "writer" }] } };
  const text = [{ alg: "HS256" }, claims].map((part) => Buffer.from(JSON.stringify(part)).toString("base64url")).join(".");
  return `${text}.${createHmac("sha256", secret).update(text).digest("base64url")}`;
}

const newStorage = () => fileStorage(join(temporaryDirectory(), "client.db"));
const start = (options) => track(new Syncer({ url: guarded.url, WebSocket, timeout: 5000, ...options }));
const reaches = (each, state) => when(() => each.state === state, (check) => each.on("state", check), `state "${state}"`);

test("each identity and hub has its own part of a storage", async () => {
  const [storage, diary, chat] = [newStorage(), unique(), unique()];
  const alice = track(offlineSyncer(hub, "alice", storage));
  await alice.goOnline();
  await alice.open(diary, { initial: { text: "private" }, access: "private" });
  const { value } = await alice.open(chat, { initial: { messages: [] }, access: "open" });
  await alice.goOffline();
  value.messages.push("unsent");
  await alice.close();

  const bob = track(offlineSyncer(hub, "bob", storage));
  await bob.goOnline();
  await assert.rejects(bob.subscribe(diary), { code: 403 });
  assert.deepEqual((await bob.subscribe(chat)).value, { messages: [] });
  const elsewhere = track(offlineSyncer({ url: "ws://localhost:1" }, "bob", storage));
  assert.deepEqual((await elsewhere.open(diary)).value, {});
  await track(offlineSyncer(hub, "alice", storage)).goOnline();
  assert.deepEqual(await bob.read(chat), { messages: ["unsent"] });
});

test("a second hub on the same host has its own part, and a hub that moves keeps its part", async (t) => {
  const [storage, url, data] = [newStorage(), unique(), temporaryDirectory()];
  const first = await startHub({ data });
  const alice = track(offlineSyncer(first, "alice", storage));
  await alice.goOnline();
  const { value } = await alice.open(url, { initial: { list: ["first"] } });
  await alice.goOffline();
  value.list.push("unsent");
  await Promise.all([alice.close(), first.stop()]);

  const moved = await startHub({ data });
  t.after(() => moved.stop());
  const listAt = async (at) => (await start({ url: at.url, identity: alice.identity, storage }).open(url, { initial: { list: [] } })).toJSON().list;
  assert.deepEqual([await listAt(hub), await listAt(moved)], [[], ["first", "unsent"]]);
});

test("a token names the user of a storage, also offline", async () => {
  const [storage, url] = [newStorage(), unique()];
  const alice = start({ storage, token: tokenOf("alice") });
  await alice.open(url, { initial: { text: "private" }, access: "private" });
  await alice.close();
  const offline = async (token) => (await start({ storage, token, WebSocket: NoNetwork }).open(url)).toJSON();
  assert.deepEqual(await offline(() => Promise.reject(new Error("no network"))), { text: "private" });
  assert.deepEqual(await offline(tokenOf("bob")), {});
  assert.deepEqual(await offline(() => tokenOf("alice", -600)), { text: "private" });
});

test("tokens with a numeric subject, or none, name different users offline", async () => {
  const storage = newStorage();
  const urls = [unique(), unique()];
  const offline = (payload) => start({ storage, token: `e30.${Buffer.from(payload).toString("base64url")}.`, WebSocket: NoNetwork });
  for (const [url, first, renewed, other] of [
    [urls[0], '{"sub":9007199254740993,"exp":1}', '{"sub":9007199254740993,"exp":2}', '{"sub":9007199254740992,"exp":1}'],
    [urls[1], '{"uid":"a","exp":1}', '{"uid":"a","exp":2}', '{"uid":"b","exp":1}'],
  ]) {
    const writer = offline(first);
    await writer.open(url, { initial: { text: "private" } });
    await writer.close();
    assert.deepEqual((await offline(other).open(url)).toJSON(), {});
    assert.deepEqual((await offline(renewed).open(url)).toJSON(), { text: "private" });
  }
});

test("stored edits are not sent when the token function changes to another user", async () => {
  let [name, socket] = ["alice"];
  const Socket = function (...all) {
    return (socket = new WebSocket(...all));
  };
  const changing = start({ storage: newStorage(), token: () => tokenOf(name), WebSocket: Socket });
  const object = await changing.open(unique(), { access: "open" });
  name = "bob";
  socket.terminate();
  object.value.by = "alice";
  await reaches(changing, "refused");
  const carol = start({ token: tokenOf("carol") });
  assert.deepEqual(await carol.read(object.url), {});
  name = "alice";
  await object.flush();
  assert.deepEqual(await carol.read(object.url), { by: "alice" });
});

test("after a 401 a token function is asked again, and a fixed token is not", async () => {
  let stale = 1;
  await start({ token: () => tokenOf("alice", stale-- > 0 ? -600 : 600) }).list();
  let seconds = -600;
  const [late, fixed] = [start({ token: () => tokenOf("alice", seconds) }), start({ token: tokenOf("alice", seconds) })];
  await Promise.all([late, fixed].map((each) => assert.rejects(each.list(), { code: 401 })));
  assert.deepEqual([late.state, late.retryAt > 0, fixed.state, fixed.retryAt], ["refused", true, "refused", 0]);
  seconds = 600;
  await reaches(late, "connected");
});

test("open fills a room that a Yjs client has only looked at, once", async (t) => {
  const provider = new WebsocketProvider(`${hub.url}/y`, "looked-at", new Y.Doc(), { WebSocketPolyfill: WebSocket, disableBc: true });
  t.after(() => (provider.destroy(), provider.doc.destroy()));
  await when(() => provider.synced, (check) => provider.on("sync", check), "the first sync");
  const offline = track(offlineSyncer(hub, "carol", newStorage()));
  const initial = { title: "Plan", steps: ["first"] };
  (await offline.open("looked-at", { initial })).value.steps.push("carol");
  const [alice, bob] = ["alice", "bob"].map((name) => track(syncer(hub, name)));
  const objects = await Promise.all([alice, bob].map((each) => each.open("looked-at", { initial })));
  objects[0].value.steps.push("alice");
  await Promise.all([offline.goOnline(), ...objects.map((object) => object.flush())]);
  const { title, steps } = await bob.read("looked-at");
  assert.deepEqual([title, steps.sort(), objects.flatMap(({ rejected }) => rejected)], ["Plan", ["alice", "carol", "first"], []]);

  const { url } = await alice.create(unique(), {}, { access: "open" });
  assert.deepEqual((await bob.open(url, { initial })).value, {});
});
