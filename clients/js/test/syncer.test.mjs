// The Syncer against a fake hub on a real WebSocket: the flows of docs/reference/protocol.md, and what goes
// wrong on the way.
import assert from "node:assert/strict";
import { once } from "node:events";
import test from "node:test";
import { WebSocket } from "ws";
import * as Y from "yjs";
import { rewrite, Syncer, SynclineError, toShared } from "../dist/index.js";
import { FakeHub } from "./fake_hub.mjs";
import { ALICE, BOARD, BOB, connected, repeat, scenario, uncaught, until, withoutTimeouts } from "./scenario.mjs";

scenario("a change made in one copy appears in the other, with its author", async (_, syncer) => {
  const alice = await syncer(ALICE).create(BOARD, { title: "Plan", steps: [{ text: "wood", done: false }] });
  const bob = await syncer(BOB).subscribe(BOARD);
  assert.deepEqual(bob.toJSON(), { title: "Plan", steps: [{ text: "wood", done: false }] });
  assert.equal(bob.owner, ALICE);
  assert.equal(bob.mayWrite, "none");

  const heard = bob.once("changed");
  alice.transact((data) => data.set("title", "Plan B"));
  assert.deepEqual(await heard, [
    { type: "update", path: ["title"], old: "Plan", new: "Plan B", by: ALICE, local: false },
  ]);
  await alice.flush();
  assert.equal(alice.pending, 0);
});

scenario("one observation covers what is created later", async (_, syncer) => {
  const alice = await syncer(ALICE).create(BOARD, {}, { access: "open" });
  const bob = await syncer(BOB).subscribe(BOARD);
  alice.transact((data) => data.set("deep", new Y.Map([["list", new Y.Array()]])));
  await until(bob, () => bob.data.has("deep"));
  const heard = alice.once("changed");
  bob.transact((data) => data.get("deep").get("list").push(["new"]));
  assert.deepEqual(await heard, [
    { type: "splice", path: ["deep", "list"], index: 0, removed: 0, inserted: ["new"], by: BOB, local: false },
  ]);
});

scenario("a change record has the old value as it was, here and elsewhere", async (_, syncer) => {
  const old = { map: { x: 1, deep: { list: [1, { y: 2 }] } }, list: ["a", "b"], text: "hello" };
  const alice = await syncer(ALICE).create(BOARD, { ...old, text: new Y.Text("hello there") }, { access: "open" });
  alice.transact((data) => data.get("text").delete(5, 6));
  alice.transact((data) => data.get("map").set("gone", 1));
  alice.transact((data) => data.get("map").delete("gone"));
  const bob = await syncer(BOB).subscribe(BOARD);
  for (const [writer, reader] of [[alice, bob], [bob, alice]]) {
    const heard = [writer.once("changed"), reader.once("changed")];
    writer.transact((data) => {
      data.get("map").set("x", 2); // not what it was
      data.get("list").push(["c"]);
      data.set("map", 5);
      data.delete("list");
      data.set("text", new Y.Text("bye"));
    });
    for (const records of await Promise.all(heard)) {
      const olds = Object.fromEntries(records.map((record) => [record.path[0], record.old]));
      assert.deepEqual(olds, old);
    }
    writer.transact((data) => Object.entries(old).forEach(([key, value]) => data.set(key, toShared(value))));
    await until(reader, () => reader.data.get("list")?.length === 2);
  }
});

scenario("an endless timeout is one", async (_, syncer) => {
  for (const timeout of [Infinity, 2 ** 31]) {
    const alices = syncer(ALICE, { timeout });
    await connected(alices);
    assert.deepEqual(await alices.list(), []);
    assert.ok((await alices.ping()) >= 0);
  }
});

scenario("an observer that throws is reported, and the copy goes on", async (hub, syncer) => {
  const alice = await syncer(ALICE).create(BOARD, {}, { access: "open" });
  const bobs = syncer(BOB);
  const bob = await bobs.subscribe(BOARD);
  bob.awareness.setLocalState({ user: "Bob" });
  const fail = () => {
    throw new Error("a bug of the view");
  };
  const errors = await uncaught(async () => {
    for (const session of hub.sessions) if (session.identity === BOB) session.socket.terminate();
    await bobs.once("state");
    bob.doc.getMap("data").observe(fail);
    bob.awareness.on("update", fail);
    for (const key of ["a", "b", "c"]) alice.transact((data) => data.set(key, 1)); // parts of one answer
    await alice.flush();
    await until(bob, () => bob.data.has("c"));
    bob.data.unobserve(fail);
    bob.transact((data) => data.set("d", 1));
    await bob.flush();
    bob.awareness.off("update", fail);
  });
  assert.deepEqual(new Set(errors), new Set(["a bug of the view"]));
  assert.deepEqual(bob.toJSON(), { a: 1, b: 1, c: 1, d: 1 });
  assert.deepEqual(hub.rooms.get(BOARD).doc.getMap("data").toJSON(), bob.toJSON());
});

scenario("what others write while the answer to create is lost is there, too", async (hub, syncer) => {
  hub.silent = true;
  const created = syncer(ALICE).create(BOARD, { title: "Plan" }, { access: "open" });
  while (!hub.rooms.has(BOARD)) await new Promise(setImmediate);
  const bob = await syncer(BOB).subscribe(BOARD);
  bob.transact((data) => data.set("by", "bob"));
  while (hub.count("whole_update") < 1) await new Promise(setImmediate);
  hub.silent = false;
  hub.dropAll();
  const alice = await created;
  await until(alice, () => alice.data.has("by"));
  alice.transact((data) => data.set("title", "Plan B"));
  await alice.flush();
  await until(bob, () => bob.data.get("title") === "Plan B");
  assert.equal(hub.created, 1);
});

scenario("an object that is given up before it is there stays nowhere", async (hub, syncer) => {
  await syncer(ALICE).create(BOARD, { title: "Plan" });
  const bobs = syncer(BOB);
  const subscribed = bobs.subscribe(BOARD);
  await bobs.unsubscribe(BOARD);
  await assert.rejects(subscribed, { reason: "unsubscribed" });
  while (hub.count("unsubscribe") < 1) await new Promise(setImmediate);
  assert.equal(hub.rooms.get(BOARD).members.size, 1);
});

scenario("whoever subscribes to what they are creating has that, or its error", async (_, syncer) => {
  await syncer(ALICE).create(BOARD, {});
  const bobs = syncer(BOB);
  const both = [bobs.create(BOARD, { mine: 1 }), bobs.subscribe(BOARD)];
  for (const each of both) await assert.rejects(each, { reason: "exists" });
  assert.deepEqual((await bobs.subscribe(BOARD)).toJSON(), {});
});

scenario("updates without an answer are sent again after a reconnect, and counted once", async (hub, syncer) => {
  const alices = syncer(ALICE);
  const alice = await alices.create(BOARD, { list: [] }, { access: "open" });
  const bob = await syncer(BOB).subscribe(BOARD);
  hub.silent = true;
  alice.transact((data) => data.get("list").push([1]));
  alice.transact((data) => data.get("list").push([2]));
  while (hub.count("whole_update") < 2) await new Promise(setImmediate);
  assert.equal(alice.pending, 2);
  hub.silent = false;
  hub.dropAll();
  await alices.once("state");
  alice.transact((data) => data.get("list").push([3]));
  alice.transact((data) => data.get("list").push([4]));
  await alice.flush();
  await until(bob, () => bob.toJSON().list.length === 4);
  assert.deepEqual(bob.toJSON().list, [1, 2, 3, 4]);
  assert.deepEqual(hub.rooms.get(BOARD).doc.getMap("data").toJSON().list, [1, 2, 3, 4]);
  // The two that were out go as they were, what was typed offline as one.
  assert.equal(hub.received.filter(({ type }) => type === "whole_update").length, 5);
});

scenario("what was made offline goes up in messages that the hub takes", async (hub, syncer) => {
  hub.messageBytes = 2000;
  const alices = syncer(ALICE);
  const alice = await alices.create(BOARD, {});
  hub.dropAll();
  await alices.once("state");
  for (let i = 0; i < 50; ++i) alice.transact((data) => data.set(`k${i}`, "x".repeat(100)));
  alices.reconnect();
  await alice.flush();
  assert.equal(hub.tooLong, 0);
  assert.deepEqual(hub.rooms.get(BOARD).doc.getMap("data").toJSON(), alice.toJSON());
  assert.ok(hub.count("whole_update") < 10, "they are merged all the same");
});

scenario("a hub that ends every connection after its welcome is asked more and more seldom", async (hub, syncer) => {
  hub.dropWelcomed = true;
  const alices = syncer(ALICE);
  const pauses = [];
  while (pauses.length < 5) {
    const { state } = await alices.once("state");
    if (state !== "disconnected") continue;
    pauses.push(alices.retryAt - Date.now());
    alices.reconnect();
  }
  assert.ok(pauses[4] > 1500, `pauses of ${pauses} ms`); // 2 to 4 s
});

scenario("a resume asks from the position and gets the log tail with its authors", async (hub, syncer) => {
  const alice = await syncer(ALICE).create(BOARD, {});
  const bob = await syncer(BOB).subscribe(BOARD);
  alice.transact((data) => data.set("a", 1));
  await until(bob, () => bob.toJSON().a === 1);
  const changes = [];
  bob.on("changed", (records) => changes.push(...records));
  hub.dropAll();
  alice.transact((data) => data.set("a", 2));
  await until(bob, () => bob.toJSON().a === 2);
  const last = hub.received.filter(({ type }) => type === "subscribe").at(-1);
  assert.equal(last.since.incarnation, "i1");
  assert.ok(last.since.seq >= 1);
  assert.deepEqual(changes.map(({ by }) => by), [ALICE]);
});

scenario("a gap is noticed and filled", async (hub, syncer) => {
  const alice = await syncer(ALICE).create(BOARD, {});
  const bob = await syncer(BOB).subscribe(BOARD);
  hub.loseUpdated = 1;
  alice.transact((data) => data.set("a", 1));
  alice.transact((data) => data.set("b", 2));
  await until(bob, () => bob.toJSON().b === 2);
  assert.deepEqual(bob.toJSON(), { a: 1, b: 2 });
});

scenario("create is repeated with its nonce when the answer was lost", async (hub, syncer) => {
  hub.silent = true;
  const creating = syncer(ALICE).create(BOARD, { title: "Plan" });
  while (hub.count("create") < 1) await new Promise(setImmediate);
  hub.silent = false;
  hub.dropAll();
  const alice = await creating;
  assert.deepEqual(alice.toJSON(), { title: "Plan" });
  assert.equal(hub.created, 1);
});

scenario("an object that was deleted and created again is not mixed with the old one", async (hub, syncer) => {
  const first = syncer(ALICE);
  await first.create(BOARD, { old: true }, { access: "open" });
  const bob = await syncer(BOB).subscribe(BOARD);
  // Bob does not hear of it.
  for (const session of hub.sessions) hub.rooms.get(BOARD).members.delete(session);
  hub.rooms.delete(BOARD);
  await syncer(ALICE).create(BOARD, { new: true });
  const refused = bob.once("rejected");
  hub.dropAll();
  assert.equal((await refused).error.reason, "recreated");
  assert.deepEqual(bob.toJSON(), { new: true });
});

scenario("a kept copy of a deleted object is not mixed into the new one at its URL, whenever it comes", async (hub, syncer) => {
  const alices = syncer(ALICE);
  await alices.create(BOARD, { old: true }, { access: "open" });
  const bobs = syncer(BOB);
  const kept = Y.encodeStateAsUpdate((await bobs.subscribe(BOARD)).doc); // as a storage has it
  await bobs.unsubscribe(BOARD);
  await alices.delete(BOARD);
  const alice = await alices.create(BOARD, { new: true }, { access: "open" });
  for (const late of [false, true]) {
    const doc = new Y.Doc();
    if (!late) Y.applyUpdate(doc, kept);
    const bob = await bobs.subscribe(BOARD, { doc });
    const refused = bob.once("rejected");
    if (late) Y.applyUpdate(doc, kept);
    assert.deepEqual([(await refused).error.code, (await refused).error.reason], [410, "recreated"]);
    bob.transact((data) => data.set("more", late));
    await bob.flush();
    assert.deepEqual(bob.toJSON(), { new: true, more: late });
    await until(alice, () => alice.data.get("more") === late);
    assert.deepEqual(alice.toJSON(), bob.toJSON());
    await bobs.unsubscribe(BOARD);
    // What came of it is one of the new object, and goes on.
    bob.data.set("offline", late);
    await (await bobs.subscribe(BOARD, { doc: bob.doc })).flush();
    await until(alice, () => alice.data.get("offline") === late);
    await bobs.unsubscribe(BOARD);
    alice.transact((data) => data.delete("offline"));
    await alice.flush();
  }
});

scenario("a deleted object may begin anew with a copy of what it was", async (hub, syncer) => {
  const alices = syncer(ALICE);
  const { doc } = await alices.create(BOARD, { title: "Plan" }, { access: "open" });
  await alices.delete(BOARD);
  await alices.create(BOARD, doc, { access: "open" });
  await alices.unsubscribe(BOARD);
  doc.getMap("data").set("offline", 1);
  const alice = await alices.subscribe(BOARD, { doc });
  await alice.flush();
  const room = hub.rooms.get(BOARD).doc;
  assert.deepEqual(room.getMap("data").toJSON(), { title: "Plan", offline: 1 });
  assert.ok([...room.store.clients.keys()].every((client) => client < 2 ** 32), "no mark is sent");
});

scenario("presence starts as an editor's binding expects it, and is back at once with the connection", async (hub, syncer) => {
  const alice = await syncer(ALICE).create(BOARD, {});
  const bobs = syncer(BOB);
  const bob = await bobs.subscribe(BOARD);
  const sees = (one, other, user) =>
    new Promise((resolve) => {
      const check = () => one.awareness.getStates().get(other.doc.clientID)?.user === user && resolve();
      one.awareness.on("change", check);
      check();
    });
  alice.awareness.setLocalStateField("user", "Alice");
  bob.awareness.setLocalStateField("user", "Bob");
  await Promise.all([sees(alice, bob, "Bob"), sees(bob, alice, "Alice")]);
  // Alice's connection stays: nobody tells her state again but the hub.
  const gone = sees(alice, bob, undefined);
  for (const session of hub.sessions) if (session.identity === BOB) session.socket.terminate();
  await Promise.all([gone, bobs.once("state")]);
  assert.equal(bob.awareness.getStates().size, 1);
  bobs.reconnect();
  await Promise.all([sees(alice, bob, "Bob"), sees(bob, alice, "Alice")]);
});

scenario("presence reaches the others and ends with the connection", async (_, syncer) => {
  const alice = await syncer(ALICE).create(BOARD, {});
  const bobs = syncer(BOB);
  const bob = await bobs.subscribe(BOARD);
  const heard = new Promise((resolve) => bob.awareness.on("change", resolve));
  alice.awareness.setLocalState({ user: { name: "Alice" } });
  await heard;
  assert.deepEqual(bob.awareness.getStates().get(alice.doc.clientID), { user: { name: "Alice" } });
  bobs.close();
  assert.equal(bob.ended.code, 503);
});

scenario("a presence too large for the room throws at its line, and the last one stays", async (_, syncer) => {
  const alice = await syncer(ALICE).create(BOARD, {});
  alice.awareness.setLocalState({ user: "Alice" });
  const large = () => alice.awareness.setLocalStateField("picture", "ä".repeat(40_000));
  assert.throws(large, { reason: "too_large", code: 413 });
  assert.deepEqual(alice.awareness.getLocalState(), { user: "Alice" });
});

scenario("delete tells every copy", async (_, syncer) => {
  const alices = syncer(ALICE);
  await alices.create(BOARD, {});
  const bobs = syncer(BOB);
  const bob = await bobs.subscribe(BOARD);
  const deleted = bob.once("deleted");
  await alices.delete(BOARD);
  assert.equal((await deleted).code, 410);
  assert.throws(() => bob.transact(() => {}), { code: 410 });
  await assert.rejects(bobs.subscribe(BOARD), { code: 404 });
});

scenario("unsubscribing ends the copy alone; subscribing again starts a new one", async (_, syncer) => {
  await syncer(ALICE).create(BOARD, { a: 1 });
  const bobs = syncer(BOB);
  const bob = await bobs.subscribe(BOARD);
  assert.equal(await bobs.subscribe(BOARD), bob);
  await bobs.unsubscribe(BOARD);
  const again = await bobs.subscribe(BOARD);
  assert.notEqual(again, bob);
  assert.deepEqual(again.toJSON(), { a: 1 });
});

scenario("a copy ends once the hub has what was written to it, or says what is lost", async (hub, syncer) => {
  const alices = syncer(ALICE);
  const alice = await alices.create(BOARD, {});
  hub.dropAll();
  while (alices.state === "connected") await new Promise(setImmediate);
  alice.transact((data) => data.set("offline", true));
  await alices.unsubscribe(BOARD);
  assert.deepEqual(hub.rooms.get(BOARD).doc.getMap("data").toJSON(), { offline: true });

  const bobs = syncer(ALICE, { timeout: 50 });
  const bob = await withoutTimeouts(() => bobs.subscribe(BOARD));
  hub.silent = true;
  bob.transact((data) => data.set("late", true));
  await assert.rejects(bobs.unsubscribe(BOARD), { code: 408, reason: "timeout" });
  assert.equal(bob.ended.reason, "unsubscribed");
});

scenario("a large object may take longer to arrive than an answer may", async (hub, syncer) => {
  await syncer(ALICE).create(BOARD, { text: "long ".repeat(100) });
  hub.pieceBytes = 100;
  let socket;
  class Watched extends WebSocket {
    constructor(...all) {
      socket = super(...all);
    }
  }
  const bob = await withoutTimeouts((clock) => {
    hub.afterPiece = () => once(socket, "message").then(() => clock.tick(60));
    return syncer(BOB, { WebSocket: Watched, timeout: 50 }).subscribe(BOARD);
  });
  assert.equal(bob.toJSON().text.length, 500);
  assert.equal(hub.count("subscribe"), 1);
});

scenario("flush ends with what was written before it, however much is written after", async (hub, syncer) => {
  const alices = syncer(ALICE);
  const alice = await alices.create(BOARD, {});
  const room = hub.rooms.get(BOARD).doc.getMap("data");
  hub.dropAll();
  await alices.once("state");
  alice.transact((data) => data.set("first", true));
  const flushed = alice.flush();
  let [count, end] = [0, Infinity];
  // There is always one more on its way.
  const write = () => alice.pending < 2 && count < end && alice.transact((data) => data.set("count", ++count));
  alice.on("pending", write);
  write();
  await flushed;
  assert.equal(room.get("first"), true);
  await alice.flush();

  // A copy that ends waits for those, too.
  end = count + 20;
  await alices.unsubscribe(BOARD);
  assert.equal(room.get("count"), end);
});

scenario("an answer that is longer than the hub takes is the asker's error, and no connection's end", async (hub, syncer) => {
  hub.messageBytes = 1000;
  const object = await syncer(ALICE).create(BOARD, {});
  object.handle("execute:all", () => "x".repeat(1000));
  while (hub.count("handle") < 1) await new Promise(setImmediate);
  hub.ask(BOARD, "execute:all");
  while (hub.count("answer") < 1) await new Promise(setImmediate);
  const { ok, code, reason } = hub.received.at(-1);
  assert.deepEqual({ ok, code, reason }, { ok: false, code: 413, reason: "too_large" });
  assert.equal(hub.tooLong, 0);
});

scenario("a reader's copy tidies up formats without asking the room", async (hub, syncer) => {
  const alice = await syncer(ALICE).create(BOARD, { t: new Y.Text("hello world, this is text") });
  const again = await syncer(ALICE).subscribe(BOARD);
  const bob = await syncer(BOB).subscribe(BOARD);
  const refused = [];
  bob.on("rejected", ({ error }) => refused.push(error));
  for (let i = 0; i < 200; ++i) {
    for (const [n, each] of [alice, again].entries()) {
      each.data.get("t").format((i * 7 + n * 5) % 15, 1 + (i % 9), { [i % 3 ? "bold" : "italic"]: (i + n) % 2 ? true : null });
    }
    if (i % 5 === 0) await again.flush();
  }
  await Promise.all([alice.flush(), again.flush()]);
  const shown = (data) => JSON.stringify(data.get("t").toDelta());
  const all = shown(hub.rooms.get(BOARD).doc.getMap("data"));
  for (const each of [alice, again, bob]) while (shown(each.data) !== all) await new Promise(setImmediate);
  assert.deepEqual(refused, []);
  assert.equal(bob.pending, 0);
});

scenario("formats that are taken away before the hub has answered go up, too", async (hub, syncer) => {
  const doc = new Y.Doc();
  doc.getText("t").insert(0, "bold", { bold: true });
  const alices = syncer(ALICE);
  const creating = alices.create(BOARD, doc);
  doc.getText("t").format(0, 4, { bold: null });
  await creating;
  await alices.flush();
  assert.deepEqual(hub.rooms.get(BOARD).doc.getText("t").toDelta(), [{ insert: "bold" }]);
});

scenario("requests: exists, read, list, ping", async (_, syncer) => {
  const alices = syncer(ALICE);
  await alices.create(BOARD, { a: 1 });
  await assert.rejects(syncer(BOB).create(BOARD, {}), { code: 409, reason: "exists" });
  assert.deepEqual(await alices.read(BOARD), { a: 1 });
  assert.deepEqual(await alices.list(), [{ url: BOARD, about: { owner: ALICE } }]);
  assert.ok((await alices.ping()) >= 0);
});

scenario("a ping waits for the first connection", async (_, syncer) => {
  assert.ok((await syncer(ALICE).ping()) >= 0);
});

scenario("a ping fails with the first connection attempt, and at once after it", async (hub, syncer) => {
  hub.refuseHello = [503, "unavailable"];
  const alices = syncer(ALICE);
  await assert.rejects(alices.ping(), { code: 503 });
  hub.refuseHello = null;
  alices.reconnect();
  await assert.rejects(alices.ping(), { code: 503 });
});

scenario("a ping that waits for the first connection ends with its syncer", async (_, syncer) => {
  const alices = syncer(ALICE);
  const ping = alices.ping();
  alices.close();
  await assert.rejects(ping, { code: 503 });
});

scenario("a ping ends with its connection", async (hub, syncer) => {
  hub.ping = () => {};
  const alices = syncer(ALICE);
  await connected(alices);
  const lost = alices.ping();
  hub.dropAll();
  await assert.rejects(lost, { code: 503 });
  await connected(alices);
  const closed = alices.ping();
  alices.close();
  await assert.rejects(closed, { code: 503 });
});

scenario("one object is one copy, however its URL is spelt", async (_, syncer) => {
  const alices = syncer("Hyperty://Example.org/alice");
  assert.equal(alices.identity, ALICE);
  const mine = await alices.create("comm://Example.org/my board", {});
  assert.equal(mine.url, "comm://example.org/my%20board");
  assert.equal(await alices.subscribe(mine.url), mine);
  assert.equal(await alices.subscribe("COMM://example.org/my%20b%6fard"), mine);
  await assert.rejects(alices.create(mine.url, {}), { code: 409 });
  mine.transact((data) => data.set("a", 1));
  await mine.flush();
  assert.deepEqual(await alices.read("comm://example.org/my board"), { a: 1 });
  await alices.unsubscribe("comm://EXAMPLE.org/my board");
  assert.equal(mine.ended.reason, "unsubscribed");
  await alices.delete("comm://EXAMPLE.org/my board");
});

scenario("an object begins with what it was given: bytes stay bytes, what would change is refused", async (_, syncer) => {
  const alices = syncer(ALICE);
  const bytes = new Uint8Array([1, 2, 3]);
  const given = { bytes, buffer: Buffer.from(bytes), list: [bytes], none: null };
  // Yjs holds a bigint from 13.6.27 on, and install/oldest_yjs.mjs runs an earlier one.
  if (!process.env.SYNCLINE_YJS) given.large = 2n ** 60n;
  await alices.create(BOARD, given);
  const seen = await syncer(BOB).subscribe(BOARD);
  assert.deepEqual(seen.toJSON(), { ...given, buffer: bytes });
  class Place {}
  for (const [value, what] of [
    [new Date(0), "Date"], [new Map(), "Map"], [new Place(), "Place"], [() => 1, "function"], [Symbol("x"), "symbol"],
    [2n ** 64n, "bigint"], [new Y.Doc(), "Doc"],
  ]) {
    const message = `cannot share a ${what} at /steps/0/when: use JSON, a Uint8Array or a Yjs type`;
    await assert.rejects(alices.create(`${BOARD}/2`, { steps: [{ when: value }] }), { code: 400, message });
  }
  for (const whole of [[1], "text", 5, null, new Y.Map()]) {
    await assert.rejects(alices.create(`${BOARD}/2`, whole), { code: 400, message: /invalid initial content/ });
  }
});

scenario("wrong arguments are named", async (hub, syncer) => {
  const alices = syncer(ALICE);
  const alice = await alices.create(BOARD, {});
  const says = (message) => ({ name: "SynclineError", code: 400, message });
  assert.throws(() => new Syncer(), says(/invalid hub URL/));
  assert.throws(() => new Syncer({ url: hub.url, WebSocket, identiy: ALICE }), says('unknown option "identiy"'));
  assert.throws(() => new Syncer({ url: hub.url, WebSocket, identity: "alice" }), says(/invalid identity "alice"/));
  for (const asked of ["create", "subscribe", "unsubscribe", "delete", "read", "describe", "sendEvent", "takeOver"]) {
    await assert.rejects(alices[asked](), says(/invalid object URL "undefined"/), asked);
  }
  await assert.rejects(alices.create(`${BOARD}/2`, {}, { acces: "open" }), says('unknown option "acces"'));
  await assert.rejects(alices.create(`${BOARD}/2`, {}, { invite: BOB }), says(/invalid option "invite"/));
  await assert.rejects(alices.subscribe(BOARD, { dok: new Y.Doc() }), says('unknown option "dok"'));
  await assert.rejects(alices.transfer(BOARD, BOB, { atonce: true }), says('unknown option "atonce"'));
  await assert.rejects(alices.invite(BOARD), says('missing argument "identity" for invite'));
  assert.deepEqual([alice.ended, hub.count("create")], [null, 1]);
});

scenario("a write to what nobody owns is refused in whole words", async (hub, syncer) => {
  hub.fill(1);
  const [[url, room]] = hub.rooms;
  room.access = "owner";
  const bob = await syncer(BOB).subscribe(url);
  const cause = "it has no owner, and the token or the rules allow this user only to read";
  assert.throws(() => bob.transact(() => {}), { message: `${BOB} may not write ${url}: ${cause}` });
});

scenario("a list is whole, however many objects there are", async (hub, syncer) => {
  hub.fill(2100);
  const alices = syncer(ALICE);
  const urls = (await alices.list()).map(({ url }) => url);
  assert.deepEqual(urls, [...hub.rooms.keys()]);
  const some = await alices.list("**", { after: urls[9], limit: 1500 });
  assert.deepEqual(some.map(({ url }) => url), urls.slice(10, 1510));
});

scenario("what is asked before the hub is there is sent when it is", async (hub, syncer) => {
  const { port } = hub.server.address();
  await hub.stop();
  const alices = syncer(ALICE);
  const creating = alices.create(BOARD, { a: 1 });
  await alices.once("state");
  const later = await FakeHub.start(port);
  try {
    assert.deepEqual((await creating).toJSON(), { a: 1 });
  } finally {
    alices.close();
    await later.stop();
    hub.stop = async () => {};
  }
});

scenario("a refused hello ends the attempts and every request", async (hub, syncer) => {
  hub.refuseHello = [401, "unauthenticated"];
  const alices = syncer(ALICE);
  await assert.rejects(alices.read(BOARD), { code: 401 });
  assert.equal(alices.state, "refused");
  // So do those that come later, until another attempt is made.
  await assert.rejects(alices.read(BOARD), { code: 401 });
  await assert.rejects(alices.create(BOARD, {}), { code: 401 });
  await assert.rejects(alices.subscribe(BOARD), { code: 401 });
  await assert.rejects(alices.ping(), { code: 503 });
  hub.refuseHello = null;
  alices.reconnect();
  assert.deepEqual((await alices.create(BOARD, { a: 1 })).toJSON(), { a: 1 });
});

scenario("whoever fetches tokens comes back when one has ended, whoever has only one does not", async (hub, syncer) => {
  let fetched = 0;
  const alices = syncer(ALICE, { token: () => `token ${++fetched}` });
  const bobs = syncer(BOB, { token: "the only one" });
  await Promise.all([connected(alices), connected(bobs)]);
  const next = [alices.once("state"), bobs.once("state")];
  for (const { socket } of hub.sessions) socket.close(4401);
  assert.deepEqual((await Promise.all(next)).map(({ state }) => state), ["disconnected", "refused"]);
  await connected(alices);
  assert.equal(fetched, 2);
});

scenario("a request that reaches no hub is over in time", async (hub, syncer) => {
  await hub.stop();
  const alices = syncer(ALICE, { timeout: 50 });
  await assert.rejects(alices.read(BOARD), { code: 408 });
  await assert.rejects(alices.subscribe(BOARD), { code: 408 });
  hub.stop = async () => {};
});

scenario("the trace tells the steps of the sequence chart", async (_, syncer) => {
  const steps = { [ALICE]: [], [BOB]: [] };
  const tracing = (identity) =>
    syncer(identity, { trace: ({ from, to, message }) => steps[identity].push(`${from} -> ${to}: ${message}`) });
  const alice = await tracing(ALICE).create(BOARD, {});
  const bob = await tracing(BOB).subscribe(BOARD);
  steps[ALICE].length = steps[BOB].length = 0;
  alice.transact((data) => data.set("a", 1));
  await alice.flush();
  await until(bob, () => bob.toJSON().a === 1);
  assert.deepEqual(steps[ALICE], [
    "hyperty -> object: change",
    "object -> syncer: report change",
    "syncer -> bus: post report change",
    "bus -> syncer: acknowledge",
  ]);
  assert.deepEqual(steps[BOB], [
    "bus -> syncer: post report change",
    "syncer -> object: change",
    "object -> hyperty: report change",
  ]);
});

scenario("the state is told: connecting, connected, disconnected, closed", async (hub, syncer) => {
  const states = [];
  const alices = syncer(ALICE);
  alices.on("state", ({ state }) => states.push(state));
  await connected(alices);
  hub.dropAll();
  await alices.once("state");
  assert.ok(alices.retryAt > 0);
  await connected(alices);
  alices.close();
  assert.deepEqual(states, ["connected", "disconnected", "connecting", "connected", "closed"]);
});

scenario("whoever closes while it connects has no connection", async (hub, syncer) => {
  let sockets = 0;
  class Counted extends WebSocket {
    constructor(...all) {
      super(...all);
      ++sockets;
    }
  }
  const alices = syncer(ALICE, { WebSocket: Counted });
  await connected(alices);
  alices.on("state", ({ state }) => {
    if (state === "disconnected") alices.reconnect();
    if (state === "connecting") alices.close();
  });
  hub.dropAll();
  while (alices.state !== "closed") await new Promise(setImmediate);
  assert.equal(sockets, 1);
});

scenario("two who rewrite a live text at once keep each other's letters", async (hub, syncer) => {
  const alice = await syncer(ALICE).create(BOARD, { title: new Y.Text("Our plan") }, { access: "open" });
  const bob = await syncer(BOB).subscribe(BOARD);
  alice.transact((data) => rewrite(data.get("title"), "Our good plan"));
  bob.transact((data) => rewrite(data.get("title"), "Our plan B"));
  for (const each of [alice, bob]) await until(each, () => each.toJSON().title === "Our good plan B");
});

test("a text is rewritten where it differs, next to the cursor, in whole characters", () => {
  for (const [before, after, cursor, ...delta] of [
    ["Plan", "Plan B", undefined, { retain: 4 }, { insert: " B" }],
    ["aa", "aaa", 1, { insert: "a" }],
    ["aa", "aaa", 2, { retain: 1 }, { insert: "a" }],
    ["aaa", "aa", 0, { delete: 1 }],
    ["aaa", "aa", 1, { retain: 1 }, { delete: 1 }],
    ["a cat sits", "a horse sits", 7, { retain: 2 }, { delete: 3 }, { insert: "horse" }],
    ["a😀", "a😁", 3, { retain: 1 }, { delete: 2 }, { insert: "😁" }],
    ["same", "same", 2],
    ["all", "", 0, { delete: 3 }],
    ["abc", "abX", 0, { delete: 3 }, { insert: "abX" }], // a wrong cursor makes the change larger, never wrong
  ]) {
    const text = new Y.Doc().getText();
    text.insert(0, before);
    const seen = [];
    text.observe((event) => seen.push(...event.delta));
    rewrite(text, after, cursor);
    assert.equal(text.toString(), after);
    assert.deepEqual(seen, delta, `${before} -> ${after}`);
  }
  assert.throws(() => rewrite(new Y.Text("abc"), "abd"), { code: 400, message: /not in a document yet/ });
});

scenario("unsubscribe succeeds if the connection ends before the hub answers", async (hub, syncer) => {
  const alices = syncer(ALICE);
  const board = await alices.create(BOARD, { title: "Plan" });
  hub.unsubscribe = () => hub.dropAll();
  await alices.unsubscribe(BOARD);
  assert.equal(hub.count("unsubscribe"), 1);
  assert.equal(board.ended.reason, "unsubscribed");
});
