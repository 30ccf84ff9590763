// A JavaScript client whose storage is cleared, fails, or meets its hub at another address.
import assert from "node:assert/strict";
import test from "node:test";
import { Syncer } from "@syncline/client";
import { WebSocket } from "ws";
import { NoNetwork, offlineSyncer } from "../support/js_support.mjs";
import { memoryStorage } from "../support/memory_storage.mjs";
import { startHub, syncer, temporaryDirectory, unique } from "../support/support.mjs";

const hub = await startHub();
const reader = syncer(hub, "reader");
const sessions = [reader];
test.after(async () => {
  await Promise.all(sessions.map((each) => each.close().catch(() => {})));
  await hub.stop();
});

function start(name, storage, at = hub) {
  const made = offlineSyncer(at, name, storage);
  sessions.push(made);
  return made;
}

async function openOnline(client, url, access = "open") {
  await client.goOnline();
  const object = await client.open(url, { initial: { list: ["first"] }, access });
  await client.flush();
  await client.save();
  return object;
}

for (const edits of [["before", "after"], ["before"], []]) {
  test(`save() writes a cleared storage again, with ${edits.length} unsent edits`, async () => {
    const [storage, url] = [memoryStorage(), unique()];
    const alice = start("alice", storage);
    const { value } = await openOnline(alice, url);
    await alice.goOffline();
    value.list.push(...edits.slice(0, 1));
    await alice.save();
    storage.records.clear();
    value.list.push(...edits.slice(1));
    await alice.save();

    const reloaded = start("alice", storage);
    assert.deepEqual((await reloaded.subscribe(url)).toJSON().list, ["first", ...edits]);
    await reloaded.goOnline();
    assert.deepEqual(await reader.read(url, "/list"), ["first", ...edits]);
  });
}

test("what a user writes to a cleared storage does not reach the next user", async () => {
  const [storage, url] = [memoryStorage(), unique()];
  const alice = start("alice", storage);
  const { value } = await openOnline(alice, url, "private");
  storage.records.clear();
  // Bob takes the place that Alice had.
  await openOnline(start("bob", storage), unique());
  await alice.goOffline();
  value.list.push("secret");
  await alice.save();
  assert.deepEqual((await start("bob", storage).open(url)).toJSON(), {});
  assert.deepEqual((await start("alice", storage).open(url)).toJSON(), { list: ["first", "secret"] });
});

test("save() fails on a storage that keeps nothing", async () => {
  const alice = start("alice", { ...memoryStorage(), write: async () => {} });
  alice.on("storageError", () => {});
  await assert.rejects(openOnline(alice, unique()), { code: 500, message: /does not keep/ });
});

for (const methods of [["write"], ["keys", "read", "write", "lock"]]) {
  test(`a client works online while ${methods} fail, and saves once they work`, async () => {
    const [storage, errors, { url }] = [memoryStorage(), new Set(), await reader.create(unique(), { list: [] }, { access: "open" })];
    for (const method of methods) storage.failing.add(method);
    const alice = start("alice", storage);
    alice.on("storageError", ({ message }) => errors.add(message));
    await alice.goOnline({ flush: false });
    const object = await alice.subscribe(url);
    object.value.list.push("online");
    await object.flush();
    assert.deepEqual(await reader.read(url, "/list"), ["online"]);
    await assert.rejects(alice.save(), { code: 500 });
    assert.deepEqual([...errors], ["storage failed: QuotaExceededError"]);

    storage.failing.clear();
    await alice.save();
    assert.deepEqual((await start("alice", storage).subscribe(url)).toJSON().list, ["online"]);
  });
}

test("saved edits follow their hub to another name, and never go to another hub", async (t) => {
  const [storage, url] = [memoryStorage(), unique()];
  const own = await startHub({ data: temporaryDirectory() });
  t.after(() => own.stop());
  const alice = start("alice", storage, own);
  const { value } = await openOnline(alice, url);
  await alice.goOffline();
  value.list.push("unsent");
  await alice.close();

  const listAt = async (address) => {
    const client = new Syncer({ url: address, identity: alice.identity, WebSocket, storage });
    await (await client.open(url, { initial: { list: [] } })).flush();
    return client.read(url, "/list").finally(() => client.close());
  };
  assert.deepEqual(await listAt(hub.url), []);
  assert.deepEqual(await listAt(own.url.replace("127.0.0.1", "localhost")), ["first", "unsent"]);
});

/** Opens `url` at `address`, appends `items` and closes again. Returns the list as it then is. */
async function visit(storage, url, address, { online, items = [], formerUrls }) {
  const client = new Syncer({ url: address, identity: "hyperty://example.org/alice", WebSocket: online ? WebSocket : NoNetwork, storage, formerUrls });
  const object = await client.open(url, { initial: { list: [] }, access: "open" });
  object.value.list.push(...items);
  if (online) await client.flush();
  await client.close();
  return object.toJSON().list;
}

for (const wasOnline of [true, false]) {
  test(`a hub that does not answer gets nothing of another, which the client has ${wasOnline ? "" : "never "}reached`, async (t) => {
    const [storage, url, home] = [memoryStorage(), unique(), await startHub()];
    t.after(() => home.stop());
    await visit(storage, url, hub.url, { online: wasOnline, items: ["first"] });
    await visit(storage, url, hub.url, { online: false, items: ["unsent"] });
    assert.deepEqual(await visit(storage, url, home.url, { online: false, items: ["home"] }), ["home"]);
    assert.deepEqual(await visit(storage, url, home.url, { online: true }), ["home"]);
    await visit(storage, url, hub.url, { online: true });
    assert.deepEqual(await reader.read(url, "/list"), ["first", "unsent"]);
  });
}

test("saved edits follow a hub that first does not answer at its new address", async () => {
  const [storage, both, old, moved] = [memoryStorage(), unique(), unique(), hub.url.replace("127.0.0.1", "localhost")];
  for (const url of [both, old]) await visit(storage, url, hub.url, { online: true, items: ["first"] });
  for (const url of [both, old]) await visit(storage, url, hub.url, { online: false, items: ["unsent"] });
  await visit(storage, both, moved, { online: false, items: ["later"] });
  await visit(storage, both, moved, { online: true });
  assert.deepEqual(await reader.read(old, "/list"), ["first", "unsent"]);
  await visit(storage, both, moved, { online: true });
  assert.deepEqual((await reader.read(both, "/list")).sort(), ["first", "later", "unsent"]);

  await visit(storage, old, moved, { online: false, items: ["back"] });
  await visit(storage, old, hub.url, { online: true });
  assert.deepEqual(await reader.read(old, "/list"), ["first", "unsent", "back"]);
});

test("edits under an address that has never answered get a warning, and formerUrls brings them along", async (t) => {
  const [storage, url, wrong, other] = [memoryStorage(), unique(), ["ws://one.invalid", "ws://two.invalid/hub"], "ws://other.invalid"];
  const { mock } = t.mock.method(console, "warn", () => {});
  const warned = () => mock.calls.map(({ arguments: [text] }) => /formerUrls: \["(.*)"\]/.exec(text)[1]).sort();
  await visit(storage, url, wrong[0], { online: false, items: ["one"] });
  await visit(storage, `${url}-2`, wrong[1], { online: false, items: ["two"] });
  await visit(storage, url, other, { online: false, items: ["other"] });
  mock.resetCalls();
  assert.deepEqual(await visit(storage, url, hub.url, { online: true }), []);
  assert.deepEqual(warned(), [...wrong, other].sort());

  mock.resetCalls();
  assert.deepEqual(await visit(storage, url, hub.url, { online: false, formerUrls: wrong }), ["one"]);
  assert.deepEqual(warned(), [other]);
  for (let starts = 0; starts < 2; ++starts) await visit(storage, url, hub.url, { online: true, formerUrls: wrong });
  assert.deepEqual([await reader.read(url, "/list"), await reader.read(`${url}-2`, "/list")], [["one"], ["two"]]);
  assert.deepEqual(await visit(storage, url, other, { online: false }), ["other"]);
});

test("formerUrls must be a list of hub URLs", () => {
  for (const formerUrls of [hub.url, ["no URL"], [7]]) assert.throws(() => new Syncer({ url: hub.url, formerUrls }), { code: 400 });
});

test("the list of users is also where the client of 6f027db reads it", async () => {
  const storage = memoryStorage(/^/);
  for (const name of ["alice", "bob"]) await openOnline(start(name, storage), unique());
  const users = await storage.read("syncline://storage/users");
  assert.equal(users.size, 2);
  assert.deepEqual(await storage.read(""), users);
});
