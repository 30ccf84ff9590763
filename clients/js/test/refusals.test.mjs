// What the hub refuses, what was written in documents that were kept, and what a hub has lost: nothing
// else may go with it.
import assert from "node:assert/strict";
import { WebSocket } from "ws";
import * as Y from "yjs";
import { SynclineError } from "../dist/index.js";
import { unmarked } from "../dist/document/incarnation.js";
import { updateOf } from "../dist/document/updates.js";
import { ALICE, BOARD, BOB, repeat, scenario, until } from "./scenario.mjs";

/** With a listener, `flush` does not fail for a rejection. */
const listening = (syncer) => (syncer.on("rejected", () => {}), syncer);

scenario("a forbidden write throws beforehand and is refused by the room when forced", async (hub, syncer) => {
  await syncer(ALICE).create(BOARD, { title: "Plan" });
  const bob = await syncer(BOB).subscribe(BOARD);
  assert.throws(() => bob.transact((data) => data.set("title", "mine")), { code: 403, reason: "denied" });

  const before = bob.doc;
  const refused = bob.once("rejected");
  before.transact(() => before.getMap("data").set("title", "mine"));
  const { error, paths, doc } = await refused;
  assert.ok(error instanceof SynclineError);
  assert.equal(error.code, 403);
  assert.equal(error.rule, "owner");
  assert.deepEqual(paths, ["/title"]);
  assert.equal(doc, bob.doc);
  assert.notEqual(doc, before);
  assert.notEqual(doc.clientID, before.clientID);
  assert.deepEqual(bob.toJSON(), { title: "Plan" });
  assert.deepEqual(hub.rooms.get(BOARD).doc.getMap("data").toJSON(), { title: "Plan" });
  assert.equal(bob.pending, 0);
});

scenario("what a refusal undoes is told as a change, and so is what others did meanwhile", async (hub, syncer) => {
  const initial = { title: "Plan", map: { kept: 1 }, list: [1, 2, 3], text: new Y.Text("one two"), plain: 1 };
  const alice = await listening(syncer(ALICE)).create(BOARD, initial);
  const bob = await listening(syncer(BOB)).subscribe(BOARD);
  // What bob heard, repeated on a copy, is what he has.
  const copy = bob.toJSON();
  const records = [];
  bob.on("changed", (changes) => changes.forEach((change) => (repeat(copy, change), records.push(change))));
  bob.doc.transact(() => {
    bob.data.set("title", "mine");
    bob.data.delete("plain");
    bob.data.get("map").set("more", [1]);
    bob.data.get("list").insert(1, ["mine"]);
    bob.data.get("text").insert(3, "\u{1f600}");
  });
  const rebuilt = bob.once("rebuilt");
  // Alice writes while bob waits for the room's state.
  const { subscribe } = hub;
  hub.subscribe = (...all) => {
    hub.subscribe = subscribe;
    alice.transact((data) => data.get("map").set("meanwhile", true));
    alice.transact((data) => data.get("text").insert(3, "\u{1f601}"));
    alice.flush().then(() => hub.subscribe(...all));
  };
  await rebuilt;
  await bob.flush();
  assert.deepEqual(bob.toJSON(), alice.toJSON());
  assert.deepEqual(copy, alice.toJSON());
  const undone = records.find(({ path, local }) => path[0] === "title" && !local);
  const facts = { by: null, local: false, cause: "refused" };
  assert.deepEqual(undone, { type: "update", path: ["title"], old: "mine", new: "Plan", ...facts });
});

scenario("what builds on a refused change goes with it, the rest stays", async (hub, syncer) => {
  await syncer(ALICE).create(BOARD, { title: "Plan" });
  const bob = await syncer(BOB).subscribe(BOARD);
  hub.rooms.get(BOARD).access = "open";
  hub.silent = true;
  bob.doc.transact(() => bob.data.set("kept", 1)); // taken, the answer is lost
  while (hub.count("whole_update") < 1) await new Promise(setImmediate);
  hub.silent = false;
  hub.rooms.get(BOARD).access = "owner";
  const refusals = [];
  bob.on("rejected", ({ error }) => refusals.push(error.reason));
  bob.doc.transact(() => bob.data.set("title", "mine"));
  bob.doc.transact(() => bob.data.set("title", "mine again"));
  await bob.flush();
  assert.deepEqual(bob.toJSON(), { title: "Plan", kept: 1 });
  assert.ok(refusals.includes("denied"), String(refusals));
});

scenario("a change that breaks the schema is refused alone, with what builds on it", async (hub, syncer) => {
  const alices = syncer(ALICE);
  const schema = { properties: { n: { type: "number" } } };
  const alice = await alices.create(BOARD, { n: 1, text: new Y.Text() }, { schema });
  const refusals = [];
  alice.on("rejected", ({ error }) => refusals.push(error.reason));
  for (const where of ["online", "offline"]) {
    if (where === "offline") {
      hub.dropAll();
      await alices.once("state");
    }
    alice.transact((data) => data.get("text").insert(0, "b"));
    alice.transact((data) => data.set("n", "two"));
    alice.transact((data) => data.get("text").insert(0, "a"));
    await alice.flush();
    assert.deepEqual(refusals.splice(0), ["schema"], where);

    alice.transact((data) => data.set("n", "two"));
    alice.transact((data) => data.set("n", 2)); // in the place of what is not there
    alice.transact((data) => data.set(where, true));
    await alice.flush();
    assert.deepEqual(refusals.splice(0), ["schema", "depends_on_refused"], where);
  }
  assert.deepEqual(alice.toJSON(), { n: 1, text: "abab", online: true, offline: true });
  assert.deepEqual(hub.rooms.get(BOARD).doc.getMap("data").toJSON(), alice.toJSON());
});

scenario("whatever is refused of many changes, the object comes again once", async (hub, syncer) => {
  const alices = syncer(ALICE);
  const schema = { properties: Object.fromEntries([0, 1, 2, 3, 4].map((i) => [`n${i}`, { type: "number" }])) };
  const alice = await alices.create(BOARD, { text: new Y.Text() }, { schema });
  const heard = { rebuilt: 0, rejected: 0 };
  for (const name of Object.keys(heard)) alice.on(name, () => ++heard[name]);
  hub.dropAll();
  await alices.once("state");
  for (let i = 0; i < 5; ++i) {
    alice.transact((data) => data.set(`n${i}`, "wrong"));
    alice.transact((data) => data.get("text").insert(i, `${i}`));
  }
  await alice.flush();
  assert.deepEqual(heard, { rebuilt: 1, rejected: 5 });
  assert.deepEqual(alice.toJSON(), { text: "01234" });
  const room = hub.rooms.get(BOARD).doc;
  assert.deepEqual(room.getMap("data").toJSON(), alice.toJSON());

  // Nothing counts on the ids of the last one: whoever kept it hears again that it is refused.
  const before = Y.encodeStateVector(room);
  alice.transact((data) => data.set("n0", "wrong"));
  await alice.flush();
  assert.deepEqual(Y.encodeStateVector(room), before);
});

scenario("the object comes again also where the last answer is that a change was taken in part", async (hub, syncer) => {
  const alice = await listening(syncer(ALICE)).create(BOARD, { n: 1 });
  hub.whole_update = (session, { channel, sequence }) => {
    const facts = { code: 409, reason: "client_id_taken", message: "", rule: "", paths: [], deletes: new Uint8Array([0]), epoch: 1 };
    session.send({ type: "update_refused", channel, sequence, ...facts, correction: sequence === 1 ? 2 : 1 });
  };
  alice.transact((data) => data.set("a", 1));
  alice.transact((data) => data.set("b", 1));
  await alice.flush();
  assert.deepEqual(alice.toJSON(), { n: 1 });
});

scenario("marks that another Yjs client brought to the hub with a kept document are nobody's", async (hub, syncer) => {
  const alices = listening(syncer(ALICE));
  const alice = await alices.create(BOARD, { title: "Plan" });
  const [doc, kept] = [new Y.Doc(), new Y.Doc()];
  doc.on("update", (update) => Y.applyUpdate(kept, update));
  const bobs = listening(syncer(BOB));
  const bob = await bobs.subscribe(BOARD, { doc });
  bob.data.set("title", "mine");
  await bob.flush();
  await bobs.unsubscribe(BOARD);
  const room = hub.rooms.get(BOARD);
  room.access = "open";
  const other = { identity: BOB, channels: new Map([[1, room]]), send() {} };
  const state = Y.encodeStateAsUpdate(kept);
  assert.notEqual(unmarked(state), state);
  hub.whole_update(other, { channel: 1, sequence: 1, update: state });
  await until(alice, () => alice.data.get("title") === "mine");

  let rebuilt = 0;
  const writes = async (object, name) => {
    object.on("rebuilt", () => ++rebuilt);
    object.data.set(name, true);
    await object.flush();
    assert.equal(room.doc.getMap("data").get(name), true);
  };
  hub.dropAll();
  await alices.once("state");
  await writes(alice, "live");
  await writes(await listening(syncer(BOB)).subscribe(BOARD), "new");
  assert.equal(rebuilt, 0);
  // Here the mark may be its own: what was refused is looked for once.
  kept.getMap("data").set("offline", true);
  const again = await bobs.subscribe(BOARD, { doc: kept });
  await writes(again, "kept");
  assert.equal(rebuilt, 1);
  await bobs.unsubscribe(BOARD);
  await writes(await bobs.subscribe(BOARD, { doc: again.doc }), "once more");
  assert.equal(rebuilt, 1);
  assert.equal(room.doc.getMap("data").get("offline"), true);
  for (const { type, update } of hub.received) if (type === "whole_update") assert.equal(unmarked(update), update);
});

scenario("a document that comes with changes brings them, also those made while it subscribes", async (hub, syncer) => {
  await syncer(ALICE).create(BOARD, { title: "Plan", old: 1 }, { access: "open" });
  const doc = new Y.Doc();
  doc.getMap("data").set("before", 1);
  const bobs = syncer(BOB);
  const subscribed = bobs.subscribe(BOARD, { doc });
  doc.getMap("data").set("meanwhile", 1);
  const bob = await subscribed;
  await bob.flush();
  const room = hub.rooms.get(BOARD).doc.getMap("data");
  assert.deepEqual(room.toJSON(), { title: "Plan", old: 1, before: 1, meanwhile: 1 });

  await bobs.unsubscribe(BOARD);
  doc.getMap("data").delete("old"); // no clock tells of it
  await (await bobs.subscribe(BOARD, { doc })).flush();
  assert.deepEqual(room.toJSON(), { title: "Plan", before: 1, meanwhile: 1 });
});

scenario("a document that was kept waits for the hub as long as it takes, and so does flush", async (hub, syncer) => {
  await syncer(ALICE).create(BOARD, { title: "Plan" }, { access: "open" });
  let offline = true;
  class Switched extends WebSocket {
    constructor(url, ...more) {
      super(offline ? "ws://127.0.0.1:1" : url, ...more);
    }
  }
  const bobs = syncer(BOB, { WebSocket: Switched, timeout: 50 });
  const doc = new Y.Doc();
  doc.getMap("data").set("before", 1);
  const subscribed = bobs.subscribe(BOARD, { doc });
  const flushed = bobs.flush();
  await assert.rejects(bobs.subscribe(`${BOARD}/2`), { code: 408 }); // without one nothing would be lost
  doc.getMap("data").set("offline", 1);
  offline = false;
  const { subscribe } = hub;
  hub.subscribe = (session, message) => {
    hub.subscribe = subscribe;
    hub.refuse(session, message, 503, "busy");
  };
  bobs.reconnect();
  await flushed;
  const room = hub.rooms.get(BOARD).doc.getMap("data");
  assert.equal(room.get("before"), 1);
  await (await subscribed).flush();
  assert.deepEqual(room.toJSON(), { title: "Plan", before: 1, offline: 1 });
  await assert.rejects(bobs.subscribe(`${BOARD}/3`, { doc: new Y.Doc() }), { code: 404 });
});

scenario("of a document that comes with changes only what breaks the schema is undone", async (hub, syncer) => {
  const schema = { properties: { n: { type: "number" }, title: { type: "string" } } };
  const alice = await syncer(ALICE).create(BOARD, { n: 1, title: "Plan" }, { access: "open", schema });
  const [earlier, doc] = [new Y.Doc(), new Y.Doc()];
  Y.applyUpdate(earlier, Y.encodeStateAsUpdate(alice.doc));
  for (const [key, value] of [["n", 2], ["a", 1], ["n", "wrong"], ["b", 2]]) earlier.getMap("data").set(key, value);
  Y.applyUpdate(doc, Y.encodeStateAsUpdate(earlier)); // as a storage gives it back
  for (const [key, value] of [["c", 3], ["title", 5], ["d", 4]]) doc.getMap("data").set(key, value);
  const bob = await syncer(BOB).subscribe(BOARD, { doc });
  const refused = [];
  bob.on("rejected", ({ paths }) => refused.push(...paths));
  await bob.flush();
  assert.deepEqual(refused.sort(), ["/n", "/title"]);
  assert.deepEqual(bob.toJSON(), { n: 1, title: "Plan", a: 1, b: 2, c: 3, d: 4 });
  assert.deepEqual(hub.rooms.get(BOARD).doc.getMap("data").toJSON(), bob.toJSON());
});

scenario("also of what a storage brings late only what breaks the schema is undone", async (hub, syncer) => {
  const schema = { properties: { n: { type: "number" } } };
  const alice = await listening(syncer(ALICE)).create(BOARD, { n: 1, list: [] }, { access: "open", schema });
  const kept = new Y.Doc();
  Y.applyUpdate(kept, Y.encodeStateAsUpdate(alice.doc));
  kept.getMap("data").set("n", "wrong");
  kept.getMap("data").get("list").push(["offline"]);
  const bob = await listening(syncer(BOB)).subscribe(BOARD, { doc: new Y.Doc() });
  Y.applyUpdate(bob.doc, Y.encodeStateAsUpdate(kept), "storage");
  await bob.flush();
  assert.deepEqual(bob.toJSON(), { n: 1, list: ["offline"] });
  assert.deepEqual(hub.rooms.get(BOARD).doc.getMap("data").toJSON(), bob.toJSON());
});

scenario("a document for what is followed in another one is refused, not forgotten", async (_, syncer) => {
  const alices = syncer(ALICE);
  const alice = await alices.create(BOARD, {});
  await assert.rejects(alices.subscribe(BOARD, { doc: new Y.Doc() }), { code: 409, reason: "exists" });
  assert.equal(await alices.subscribe(BOARD, { doc: alice.doc }), alice);
});

scenario("a document that comes with changes nobody may make here is as the room's, and says so", async (hub, syncer) => {
  await syncer(ALICE).create(BOARD, { title: "Plan" });
  const doc = new Y.Doc();
  doc.getMap("data").set("mine", 1);
  const bob = await syncer(BOB).subscribe(BOARD, { doc });
  const refused = bob.once("rejected");
  await bob.flush();
  const { error } = await refused;
  assert.equal(error.code, 403);
  assert.match(error.message, /bob may not write .*board: its owner is .*alice, and the token or the rules/);
  assert.deepEqual(bob.toJSON(), { title: "Plan" });
  assert.equal(hub.count("whole_update"), 0);
});

scenario("what was deleted offline comes back where one may only read by now; formats that Yjs tidied do not matter", async (_, syncer) => {
  const alice = await syncer(ALICE).create(BOARD, { title: "Plan", text: new Y.Text("one two") });
  alice.transact((data) => data.get("text").format(0, 3, { bold: true }));
  await alice.flush();
  const bobs = syncer(BOB);
  const kept = () => {
    const doc = new Y.Doc();
    Y.applyUpdate(doc, Y.encodeStateAsUpdate(alice.doc));
    return doc;
  };
  const tidied = kept();
  tidied.transact((transaction) => {
    const formats = [...tidied.store.clients.values()].flat().filter(({ content }) => content instanceof Y.ContentFormat);
    assert.equal(formats.length, 2);
    formats.forEach((item) => item.delete(transaction));
  });
  const same = await bobs.subscribe(BOARD, { doc: tidied });
  const refused = [];
  same.on("rejected", ({ error }) => refused.push(error.code));
  await same.flush();
  assert.equal(same.doc, tidied);
  assert.deepEqual(refused, []);
  await bobs.unsubscribe(BOARD);

  const doc = kept();
  doc.getMap("data").delete("title");
  doc.getMap("data").get("text").delete(0, 2);
  const bob = await bobs.subscribe(BOARD, { doc });
  bob.on("rejected", ({ error }) => refused.push(error.code));
  await bob.flush();
  assert.deepEqual(bob.toJSON(), { title: "Plan", text: "one two" });
  assert.deepEqual(refused, [403]);
});

scenario("a room that lost what was in it gets it back in messages that the hub takes", async (hub, syncer) => {
  hub.messageBytes = 2000;
  const alice = await syncer(ALICE).create(BOARD, {});
  for (let i = 0; i < 50; ++i) alice.transact((data) => data.set(`k${i}`, "x".repeat(100)));
  alice.transact((data) => data.delete("k7"));
  // Yjs makes one struct of each of these.
  alice.transact((data) => (data.set("list", new Y.Array()), data.set("text", new Y.Text())));
  for (let i = 0; i < 50; ++i) alice.transact((data) => data.get("list").push([`${i}`.repeat(50)]));
  for (let i = 0; i < 50; ++i) alice.transact((data) => data.get("text").insert(i * 21, `${"\u{1f600}".repeat(10)}.`));
  await alice.flush();
  const whole = alice.toJSON();
  const room = hub.rooms.get(BOARD);
  room.doc = new Y.Doc();
  hub.dropAll();
  while (room.doc.getMap("data").size < 51) await new Promise(setImmediate);
  await alice.flush();
  assert.deepEqual(alice.toJSON(), whole);
  assert.deepEqual(room.doc.getMap("data").toJSON(), whole);
  assert.equal(hub.tooLong, 0);
});

for (const page of ["this page", "an earlier one"]) {
  scenario(`refusals of what ${page} wrote do not keep a copy from bringing back what a room has lost`, async (hub, syncer) => {
    const schema = { properties: { n: { type: "number" } } };
    const alices = syncer(ALICE);
    let alice = await alices.create(BOARD, { n: 1, list: [] }, { schema });
    const room = hub.rooms.get(BOARD);
    const backup = Y.encodeStateAsUpdate(room.doc);
    alice.transact((data) => data.get("list").push(["acknowledged"]));
    await alice.flush();
    const { subscribe } = hub;
    const write = (data) => {
      for (const word of ["between", "the", "wrong", "ones"]) {
        data.set("n", "wrong");
        data.get("list").push([word]);
      }
    };
    const refused = [];
    const hear = () => alice.on("rejected", ({ error }) => refused.push(error.reason));
    if (page !== "this page") {
      alices.close();
      write(alice.data);
      const doc = new Y.Doc();
      Y.applyUpdate(doc, Y.encodeStateAsUpdate(alice.doc));
      alice = await syncer(ALICE).subscribe(BOARD, { doc });
    }
    hear();
    const asked = new Promise((resolve) => (hub.subscribe = resolve)); // for the whole object
    if (page === "this page") {
      write(alice.data);
      alice.data.set("n", "wrong");
    }
    await asked;
    Object.assign(room, { doc: new Y.Doc(), seq: 0, log: [] });
    room.add(ALICE, backup);
    hub.subscribe = subscribe;
    hub.dropAll();
    await alice.flush();
    assert.deepEqual(alice.toJSON(), { n: 1, list: ["acknowledged", "between", "the", "wrong", "ones"] });
    assert.deepEqual(room.doc.getMap("data").toJSON(), alice.toJSON());
    assert.deepEqual(refused, page === "this page" ? ["schema", "depends_on_refused"] : ["schema"]);
  });
}

scenario("what was taken of a change that is refused in part comes back, too, where the room has lost it", async (hub, syncer) => {
  await syncer(ALICE).create(BOARD, { list: [] }, { access: "open" });
  const bob = await syncer(BOB).subscribe(BOARD);
  const room = hub.rooms.get(BOARD);
  const backup = Y.encodeStateAsUpdate(room.doc);
  const { whole_update: update, subscribe } = hub;
  hub.whole_update = (session, message) => {
    const { structs, ds } = Y.decodeUpdate(message.update);
    const taken = structs.map((struct) => (struct.parentSub === "locked" ? new Y.GC(struct.id, struct.length) : struct));
    if (structs.every((struct, at) => struct === taken[at])) return update.call(hub, session, message);
    room.add(BOB, updateOf(taken, ds));
    const { channel, sequence } = message;
    const facts = { code: 403, reason: "denied", message: "no", rule: "", paths: ["/locked"], deletes: new Uint8Array([0]), epoch: 1 };
    session.send({ type: "update_refused", channel, sequence, ...facts, correction: 1 });
    hub.answered(session, room, message);
  };
  const refused = [];
  bob.on("rejected", ({ error }) => refused.push(error.reason));
  const asked = new Promise((resolve) => (hub.subscribe = resolve)); // for the whole object
  bob.value.locked = 1;
  bob.value.list.push("allowed");
  await asked;
  Object.assign(room, { doc: new Y.Doc(), seq: 0, log: [] });
  room.add(ALICE, backup);
  hub.subscribe = subscribe;
  hub.dropAll();
  await bob.flush();
  assert.deepEqual(bob.toJSON(), { list: ["allowed"] });
  assert.deepEqual(room.doc.getMap("data").toJSON(), bob.toJSON());
  assert.deepEqual(refused, ["denied"]);
});

scenario("what was sent between refused changes goes again where only the refusals were heard", async (hub, syncer) => {
  const words = ["between", "the", "wrong", "ones"];
  const schema = { properties: Object.fromEntries(words.map((word) => [word, { type: "number" }])) };
  const alice = await syncer(ALICE).create(BOARD, { the: 1, list: [] }, { schema });
  const room = hub.rooms.get(BOARD);
  const backup = Y.encodeStateAsUpdate(room.doc);
  const refused = [];
  alice.on("rejected", ({ error }) => refused.push(error.reason));
  hub.answered = () => {};
  for (const word of words) {
    alice.transact((data) => data.get("list").push([word]));
    alice.transact((data) => data.set(word, "wrong"));
  }
  alice.transact((data) => data.get("list").push(["last"]));
  while (hub.count("whole_update") < 13) await new Promise(setImmediate); // with the ids of what was refused
  delete hub.answered;
  Object.assign(room, { doc: new Y.Doc(), seq: 0, log: [] });
  room.add(ALICE, backup);
  hub.dropAll();
  await alice.flush();
  assert.deepEqual(alice.toJSON(), { the: 1, list: [...words, "last"] });
  assert.deepEqual(room.doc.getMap("data").toJSON(), alice.toJSON());
  assert.deepEqual(refused, ["schema", "schema", "schema", "schema"]);
});

scenario("the edits after a rejected list item of a kept document stay", async (hub, syncer) => {
  const alice = await listening(syncer(ALICE)).create(BOARD, { list: [1, 2] }, { access: "open" });
  const room = hub.rooms.get(BOARD);
  room.breaks = (update) => {
    const after = new Y.Doc();
    for (const each of [Y.encodeStateAsUpdate(room.doc), update]) Y.applyUpdate(after, each);
    return after.getMap("data").get("list").toArray().includes("wrong") ? "list" : undefined;
  };
  const doc = new Y.Doc();
  Y.applyUpdate(doc, Y.encodeStateAsUpdate(alice.doc));
  const list = doc.getMap("data").get("list");
  list.push(["wrong"]);
  list.delete(1);
  list.push([3]);
  const bob = await listening(syncer(BOB)).subscribe(BOARD, { doc });
  await bob.flush();
  assert.deepEqual(bob.toJSON(), { list: [1, 3] });
  assert.deepEqual(room.doc.getMap("data").toJSON(), bob.toJSON());
});

scenario("what only somebody else can bring back is waited for, a while", async (hub, syncer) => {
  const update = hub.whole_update;
  const { setTimeout } = globalThis;
  globalThis.setTimeout = (task, pause, ...more) => setTimeout(task, pause === 1000 ? 0 : pause, ...more);
  try {
    for (const returns of ["soon", "late"]) {
      const url = `${BOARD}/${returns}`;
      const [alices, bobs] = [syncer(ALICE), syncer(BOB)];
      const alice = await alices.create(url, { list: ["first"] }, { access: "open" });
      const room = hub.rooms.get(url);
      const backup = Y.encodeStateAsUpdate(room.doc);
      const bob = await bobs.subscribe(url);
      const refused = [];
      bob.on("rejected", ({ error }) => refused.push(error.reason));
      alice.transact((data) => data.get("list").push(["alice"]));
      await until(bob, () => bob.data.get("list").length === 2);
      alices.close();
      hub.dropAll();
      Object.assign(room, { doc: new Y.Doc(), seq: 0, log: [] });
      room.add(ALICE, backup);
      await bobs.once("state");
      bob.transact((data) => data.get("list").push(["after"]));
      bob.transact((data) => data.get("list").insert(0, ["before"]));

      let asked = 0;
      const back = new Promise((resolve) => {
        hub.whole_update = (session, message) => {
          const has = ([client, end]) => end <= Y.getState(room.doc.store, client);
          const isWhole = [...Y.parseUpdateMeta(message.update).to].every(has);
          if (session.identity !== BOB || !message.relayed || isWhole) return update.call(hub, session, message);
          const facts = { code: 409, reason: "client_id_taken", message: "", rule: "", paths: [], deletes: new Uint8Array([0]), epoch: 1 };
          session.send({ type: "update_refused", channel: message.channel, sequence: message.sequence, ...facts, correction: 2 });
          if (++asked === 3 && returns === "soon") resolve();
        };
        if (returns === "late") bob.flush().then(resolve);
      });
      await back;
      assert.deepEqual(bob.toJSON().list, returns === "soon" ? ["before", "first", "alice", "after"] : ["before", "first", "after"]);
      const again = await syncer(ALICE).subscribe(url, { doc: alice.doc });
      await Promise.all([again.flush(), bob.flush()]);
      // A reapplied item is concurrent with the one that comes back late, so their order is open.
      const all = ["after", "alice", "before", "first"];
      assert.deepEqual(room.doc.getMap("data").toJSON().list.sort(), all);
      await until(bob, () => bob.data.get("list").length === all.length);
      assert.deepEqual(refused, returns === "soon" ? [] : ["client_id_taken"]);
    }
  } finally {
    globalThis.setTimeout = setTimeout;
  }
});

scenario("whoever built on what nobody brings back is not kept from writing", async (hub, syncer) => {
  const [alices, bobs] = [listening(syncer(ALICE)), listening(syncer(BOB))];
  const alice = await alices.create(BOARD, { list: [] }, { access: "open" });
  const room = hub.rooms.get(BOARD);
  const backup = Y.encodeStateAsUpdate(room.doc);
  const bob = await bobs.subscribe(BOARD);
  alice.transact((data) => data.get("list").push(["alice"]));
  await until(bob, () => bob.data.get("list").length === 1);
  bob.transact((data) => data.get("list").push(["on that"]));
  await bob.flush();
  alices.close().catch(() => {});
  hub.dropAll();
  Object.assign(room, { doc: new Y.Doc(), seq: 0, log: [] });
  room.add(ALICE, backup);
  const update = hub.whole_update;
  hub.whole_update = (session, message) => {
    const clients = [...Y.parseUpdateMeta(message.update).from.keys()];
    const isHers = clients.includes(alice.doc.clientID);
    if (!isHers && !room.lacksFor(message.update)) return update.call(hub, session, message);
    const [reason, correction] = isHers && clients.length === 1 ? ["client_id_taken", 2] : ["gap", 0];
    const facts = { code: 409, reason, message: "", rule: "", paths: [], deletes: new Uint8Array([0]), epoch: 1 };
    session.send({ type: "update_refused", channel: message.channel, sequence: message.sequence, ...facts, correction });
  };
  const { setTimeout } = globalThis;
  globalThis.setTimeout = (task, pause, ...more) => setTimeout(task, pause === 1000 ? 0 : pause, ...more);
  try {
    bob.transact((data) => data.set("n", 1));
    await bob.flush();
  } finally {
    globalThis.setTimeout = setTimeout;
  }
  assert.deepEqual(bob.toJSON(), { list: [], n: 1 });
  assert.deepEqual(room.doc.getMap("data").toJSON(), bob.toJSON());
});

scenario("a page that ends before it could undo a refused change leaves it to the next one", async (hub, syncer) => {
  const schema = { properties: { n: { type: "number" }, m: { type: "number" } } };
  const alices = listening(syncer(ALICE));
  const alice = await alices.create(BOARD, { n: 1, list: [] }, { schema });
  const { subscribe } = hub;
  const asked = new Promise((resolve) => (hub.subscribe = resolve)); // for the whole object
  for (const key of ["n", "m"]) alice.transact((data) => data.set(key, "wrong"));
  alice.transact((data) => data.get("list").push(["later"]));
  await asked;
  const doc = new Y.Doc();
  Y.applyUpdate(doc, Y.encodeStateAsUpdate(alice.doc)); // as a storage gives it back
  alices.close().catch(() => {});
  hub.subscribe = subscribe;

  const again = await listening(syncer(ALICE)).subscribe(BOARD, { doc });
  await again.flush();
  assert.deepEqual(again.toJSON(), { n: 1, list: ["later"] });
  for (const key of ["n", "m"]) again.transact((data) => data.set(key, 2));
  await again.flush();
  assert.deepEqual(again.toJSON(), { n: 2, m: 2, list: ["later"] });
  assert.deepEqual(hub.rooms.get(BOARD).doc.getMap("data").toJSON(), again.toJSON());
});

scenario("a change that no message can carry is refused here, and nothing else is", async (hub, syncer) => {
  hub.messageBytes = 2000;
  const alices = syncer(ALICE);
  const alice = await alices.create(BOARD, { title: "Plan" });
  const refused = alice.once("rejected");
  alice.transact((data) => data.set("before", 1));
  alice.transact((data) => data.set("title", "x".repeat(3000)));
  alice.transact((data) => data.set("after", 1));
  await alice.flush();
  const { error } = await refused;
  assert.deepEqual([error.code, error.reason], [413, "too_large"]);
  assert.deepEqual(alice.toJSON(), { title: "Plan", before: 1, after: 1 });
  assert.deepEqual(hub.rooms.get(BOARD).doc.getMap("data").toJSON(), alice.toJSON());

  hub.dropAll();
  await alices.once("state");
  const again = alice.once("rejected");
  alice.transact((data) => data.set("title", "x".repeat(3000)));
  alice.transact((data) => data.set("offline", 1));
  alices.reconnect();
  assert.equal((await again).doc, alice.doc);
  await alice.flush();
  assert.deepEqual(alice.toJSON(), { title: "Plan", before: 1, after: 1, offline: 1 });
  await assert.rejects(alices.create(`${BOARD}/2`, { title: "x".repeat(3000) }), { code: 413, reason: "too_large" });
  assert.deepEqual([hub.tooLong, hub.astray], [0, 0]);
});
