// Who a JavaScript client is, and what it finds: users that share a storage, stale tokens, and unused rooms.
import assert from "node:assert/strict";
import { join } from "node:path";
import test from "node:test";
import { Syncer } from "@syncline/client";
import { fileStorage } from "@syncline/client/file-storage";
import { WebSocket } from "ws";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";
import { keyFile, tokenOf } from "../support/hub_key.mjs";
import { NoNetwork, offlineSyncer } from "../support/js_support.mjs";
import { memoryStorage } from "../support/memory_storage.mjs";
import { startHub, syncer, temporaryDirectory, unique, when, within } from "../support/support.mjs";

const [hub, guarded] = [await startHub(), await startHub({ more: ["--auth", keyFile] })];
const sessions = [];
const track = (each) => (sessions.push(each), each);
test.after(async () => {
  await Promise.all(sessions.map((each) => each.close()));
  await Promise.all([hub.stop(), guarded.stop()]);
});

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

/** Leaves Alice's copy of a new object in `storage`, with an unsent edit. Returns the object's URL. */
async function leaveUnsent(storage, options = {}) {
  const first = start({ storage, token: tokenOf("alice"), ...options });
  const { url } = await first.open(unique(), { initial: { list: [] }, access: "open" });
  await first.close();
  const second = start({ storage, token: tokenOf("alice"), ...options, WebSocket: NoNetwork });
  (await second.subscribe(url)).value.list.push("unsent");
  await second.close();
  return url;
}

test("a visitor without a token finds nothing offline, also if the user was named by the option identity", async () => {
  for (const options of [{}, { identity: "hyperty://example.org/alice" }]) {
    const storage = newStorage();
    const url = await leaveUnsent(storage, options);
    const objectsOf = (token) => start({ storage, token, WebSocket: NoNetwork }).objects();
    for (const token of ["", () => "", () => null]) assert.deepEqual(await objectsOf(token), []);
    assert.deepEqual(await objectsOf(tokenOf("alice", -600)), [url]);
  }
});

test("after a 401, a part that was stored without a subject opens only for its identity or an expired token", async () => {
  const [storage, url, identity] = [newStorage(), unique(), "hyperty://example.org/alice"];
  const offline = start({ storage, identity, WebSocket: NoNetwork });
  await offline.create(url, {});
  await offline.close();
  const objectsOf = (options) => start({ storage, ...options }).objects();
  assert.deepEqual([await objectsOf({}), await objectsOf({ identity }), await objectsOf({ token: tokenOf("alice", -600) })], [[], [url], [url]]);
});

for (const opensFirst of [false, true]) {
  test(`a user who signs in later gets her stored edits sent, with${opensFirst ? "" : "out"} the object open`, async () => {
    const storage = memoryStorage();
    const url = await leaveUnsent(storage);
    let token = "";
    const late = start({ storage, token: () => token });
    assert.deepEqual(await late.objects(), []);
    if (opensFirst) (await late.open(url, { initial: { list: [] }, access: "open" })).value.list.push("early");
    token = tokenOf("alice");
    await reaches(late, "connected");
    await late.flush();
    assert.deepEqual((await late.read(url, "/list")).sort(), opensFirst ? ["early", "unsent"] : ["unsent"]);
    await late.close();
    assert.deepEqual([await start({ storage }).objects(), await start({ storage, token }).objects()], [[], [url]]);
  });
}

for (const [who, hasUser, WebSocketOfFirst, expected] of [
  ["a visitor whom the hub rejects is not", true, WebSocket, ["unsent"]],
  ["an offline user is", true, NoNetwork, ["early", "unsent"]],
  ["a device's first visitor is", false, WebSocket, ["early"]],
]) {
  test(`an edit without a token by ${who} sent when a user signs in after a reload`, async () => {
    const storage = memoryStorage();
    const url = hasUser ? await leaveUnsent(storage) : unique();
    let token = "";
    const first = start({ storage, token, WebSocket: WebSocketOfFirst });
    (await first.open(url, { initial: { list: [] }, access: "open" })).value.list.push("early");
    await first.close();
    const reloaded = start({ storage, token: () => token });
    await reloaded.objects();
    token = tokenOf("alice");
    await reaches(reloaded, "connected");
    await reloaded.flush();
    assert.deepEqual((await reloaded.read(url, "/list")).sort(), expected);
  });
}

test("the edits of a user who has never connected are not sent with the next user's token", async () => {
  const [storage, url] = [memoryStorage(), unique()];
  let [name, Network] = ["alice", NoNetwork];
  const Socket = function (...all) {
    return new Network(...all);
  };
  const shared = start({ storage, token: () => tokenOf(name), WebSocket: Socket });
  (await shared.open(url, { access: "open" })).value.diary = "private";
  await shared.save();
  [name, Network] = ["bob", WebSocket];
  await within(new Promise((resolve) => shared.on("state", ({ error }) => error?.reason === "other_identity" && resolve())), "refusal");
  await shared.close();
  await assert.rejects(start({ token: tokenOf("bob") }).read(url), { code: 404 });
  const alice = start({ storage, token: tokenOf("alice") });
  await alice.flush();
  assert.deepEqual([await alice.read(url, "/diary"), (await alice.describe(url)).owner], ["private", "hyperty://example.org/alice"]);
});

test("a kick that any request shows deletes the stored copy", async () => {
  const [storage, owner] = [memoryStorage(), start({ token: tokenOf("bob") })];
  const { url } = await owner.create(unique(), { secret: 1 }, { access: "open" });
  const first = start({ storage, token: tokenOf("alice") });
  await first.subscribe(url);
  await first.close();
  await owner.kick(url, "hyperty://example.org/alice");
  const second = start({ storage, token: tokenOf("alice") });
  assert.deepEqual(await second.objects(), [url]);
  await assert.rejects(second.read(url), { reason: "kicked" });
  await second.close();
  assert.deepEqual((await storage.keys()).filter(([stored]) => stored.endsWith(url)), []);
});

test("stored edits are not sent if the hub names another user while the storage is being read", async () => {
  const storage = memoryStorage();
  const url = await leaveUnsent(storage);
  let token = () => Promise.reject(new Error("no network"));
  const { read } = storage;
  // The copy of the list of users is read last, so the last user is already selected by then.
  storage.lock = async () => {
    storage.read = async (...all) => {
      if (all[0] === "" && storage.read.calls++ === 1) {
        token = () => tokenOf("bob");
        await reaches(bob, "connected");
      }
      return read(...all);
    };
    Object.assign(storage, { lock: async () => () => {} }).read.calls = 0;
    return () => {};
  };
  const bob = start({ storage, token: () => token() });
  await bob.flush();
  assert.deepEqual([bob.identity, await bob.objects(), await bob.read(url, "/list")], ["hyperty://example.org/bob", [], []]);
});

test("a syncer without objects may change its user, but sends no waiting edit of the first", async () => {
  let [name, socket] = ["alice"];
  const Socket = function (...all) {
    return (socket = new WebSocket(...all));
  };
  const changing = start({ token: () => tokenOf(name), WebSocket: Socket });
  const { url } = await changing.create(unique(), {}, { access: "open" });
  await changing.unsubscribe(url);
  name = "bob";
  socket.terminate();
  await reaches(changing, "disconnected");
  const reading = changing.read(url);
  await assert.rejects(changing.edit(url, [{ op: "set", pointer: "/by", value: "alice" }]), { code: 401, reason: "other_identity" });
  assert.deepEqual([await reading, await changing.read(url), changing.identity], [{}, {}, "hyperty://example.org/bob"]);
});

/** A syncer of Alice, whose session has ended. `become` sets the token and the network, and waits for the next attempt's outcome. */
async function signedOut() {
  let [token, Network, socket] = [tokenOf("alice"), WebSocket];
  const Socket = function (...all) {
    return (socket = new Network(...all));
  };
  const page = start({ token: () => token, WebSocket: Socket });
  page.become = async (...next) => {
    [token, Network] = next;
    for (;;) {
      page.reconnect();
      const { state, error } = await within(page.once("state"), "an attempt");
      if (state !== "connecting") return error?.reason ?? state;
    }
  };
  await reaches(page, "connected");
  token = "";
  socket.terminate();
  while (page.state !== "refused") await page.become("", WebSocket);
  return page;
}

test("a request that waits offline after a 401 is not sent as the next user's", async () => {
  const { url } = await start({ token: tokenOf("carol") }).create(unique(), {}, { access: "open" });
  const page = await signedOut();
  await page.become("", NoNetwork);
  const refusal = assert.rejects(page.edit(url, [{ op: "set", pointer: "/by", value: "alice" }]), { code: 401, reason: "other_identity" });
  await page.become(tokenOf("bob"), WebSocket);
  await refusal;
  assert.deepEqual(await page.read(url), {});
});

test("a request that the next user makes while he connects is sent as his", async () => {
  const page = await signedOut();
  const signIn = page.become(tokenOf("bob"), WebSocket);
  const { owner } = await page.create(unique(), {});
  assert.deepEqual([await signIn, owner], ["connected", "hyperty://example.org/bob"]);
});

test("a document that is edited after a 401 is not sent as the next user's", async () => {
  const carol = start({ token: tokenOf("carol") });
  const { url } = await carol.create(unique(), {}, { access: "open" });
  const [page, doc] = [await signedOut(), new Y.Doc()];
  await page.become("", NoNetwork);
  doc.getMap("data").set("by", "alice");
  const refusal = assert.rejects(page.subscribe(url, { doc }), { code: 401, reason: "other_identity" });
  await page.become(tokenOf("bob"), WebSocket);
  await refusal;
  assert.deepEqual(await carol.read(url), {});
});

test("a kick deletes the copy that a closed tab has added to, and another denial keeps it", async () => {
  const [storage, owner] = [memoryStorage(), start({ token: tokenOf("carol") })];
  const [kicked, denied] = [await owner.create(unique(), {}, { access: "open" }), await owner.create(unique(), {}, { access: "open" })];
  const [tab, closed] = [start({ storage, token: tokenOf("alice") }), start({ storage, token: tokenOf("alice") })];
  const ends = [(await tab.subscribe(kicked.url)).once("ended"), (await tab.subscribe(denied.url)).once("ended")];
  await closed.subscribe(kicked.url);
  await closed.flush();
  kicked.value.text = "secret";
  await kicked.flush();
  await closed.read(kicked.url);
  await closed.close();
  await Promise.all([owner.kick(kicked.url, tab.identity), owner.setAccess(denied.url, "private"), ...ends]);
  assert.deepEqual(await tab.objects(), [denied.url]);
  await tab.close();
  assert.deepEqual(await storage.read(kicked.url), new Map());
});

test("objects() lists the open and the stored objects, and no other record", async () => {
  const alice = track(offlineSyncer(hub, "alice", newStorage()));
  const [closed, made] = ["comm://example.org/objects/a", "comm://example.org/objects/b"];
  await alice.goOnline();
  await alice.create(closed, {});
  await alice.watchList("comm://example.org/objects/*");
  await alice.unsubscribe(closed);
  await alice.goOffline();
  await alice.create(made, {});
  alice.subscribe(unique()).catch(() => {});
  assert.deepEqual(await alice.objects(), [closed, made]);
});

for (const [kind, storage] of [["watches", newStorage()], ["does not watch", memoryStorage(/^/)]]) {
  test(`wipe() deletes one user's data at every address, and a tab that ${kind} the storage does not restore it`, async () => {
    const [url, elsewhere] = [unique(), { url: "ws://elsewhere.invalid" }];
    const [bob, away, tab, leaving] = [["bob", hub], ["alice", elsewhere], ["alice", hub], ["alice", hub]].map(([name, at]) => track(offlineSyncer(at, name, storage)));
    await bob.objects();
    for (const each of [bob, away, tab]) await each.open(url, { initial: { by: each.identity } }).then(() => each.save());
    await away.close();
    tab.on("storageError", () => {});
    await leaving.wipe();
    await assert.rejects(tab.save(), { code: 503 });
    assert.deepEqual([leaving.state, tab.state], ["closed", "closed"]);
    await tab.close();
    for (const [name, key] of await storage.keys()) assert.doesNotMatch(Buffer.from((await storage.read(name)).get(key)).toString(), /alice/);
    assert.deepEqual(await bob.objects(), [url]);

    const again = track(offlineSyncer(hub, "alice", storage));
    assert.deepEqual((await again.open(url)).toJSON(), {});
    await again.save();
  });
}

test("wipe() works on a closed syncer, drops what a closing page has rescued, and reports a failure", async () => {
  const rescued = [];
  const storage = { ...memoryStorage(), rescue: (changes) => rescued.push(changes) };
  const alice = track(offlineSyncer(hub, "alice", storage));
  await alice.create(unique(), {});
  await alice.close();
  storage.failing.add("write");
  await assert.rejects(alice.wipe(), { code: 500, reason: "storage" });
  storage.failing.clear();
  await alice.wipe();
  assert.deepEqual([rescued.at(-1), await storage.keys()], [[], [["syncline://storage/users", "first"]]]);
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
