// JavaScript writers that overwrite the same fields for ever, against a real hub: sizes stay flat.
import assert from "node:assert/strict";
import { statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { toShared } from "@syncline/client";
import { fileStorage } from "@syncline/client/file-storage";
import * as Y from "yjs";
import { denying, offlineSyncer } from "../support/js_support.mjs";
import { holds, startHub, syncer, temporaryDirectory, unique } from "../support/support.mjs";

const hub = await startHub();
const [alice, bob] = [syncer(hub, "alice"), syncer(hub, "bob")];
const sessions = [alice, bob];
test.after(async () => {
  await Promise.all(sessions.map((each) => each.close()));
  await hub.stop();
});

function session(file) {
  sessions.push(offlineSyncer(hub, "alice", file && fileStorage(file)));
  return sessions.at(-1);
}

const NAMES = ["a", "b", "c", "d", "e"];
const world = () => Object.fromEntries(NAMES.map((name) => [name, { x: 0, y: 0, pos: { x: 0, y: 0 }, vector: [0, 0], path: [{ x: 0 }] }]));
const clientsOf = ({ doc }) => [...doc.store.clients.keys()].filter((id) => id < 2 ** 32).length;

/** The size of what a Yjs client downloads, which must hold the writer's content. */
async function downloadSize(object) {
  await object.flush();
  const update = new Uint8Array(await (await fetch(`http://127.0.0.1:${hub.port}/api/v1/objects/${encodeURIComponent(object.url)}/update`)).arrayBuffer());
  const doc = new Y.Doc();
  Y.applyUpdate(doc, update);
  assert.deepEqual(doc.getMap("data").toJSON(), object.toJSON());
  assert.deepEqual([object.value, object.rejected], [object.toJSON(), []]);
  return update.length;
}

const each = (write) => (object, n) => NAMES.forEach((name) => write(object.value[name], n, object.data.get(name)));
const everything = each((entity, n) => {
  entity.x = entity.y = entity.vector[0] = entity.vector[1] = n;
  entity.pos = { x: n, y: n };
  entity.path[0] = { x: n };
});
const WRITERS = {
  "members of a view": each((entity, n) => (entity.x = entity.y = n)),
  "nested values of a view": each((entity, n) => (entity.pos = { x: n, y: [n] })),
  "elements of a view": each(({ vector }, n) => (vector[0] = vector[1] = n)),
  "an observed view": (object, n) => (n === 0.5 && object.on("changed", () => {}), everything(object, n)),
  "a view in transact": (object, n) => object.transact(() => everything(object, n)),
  "Y.Map.set": each((_, n, map) => map.set("x", n)),
  "Y.Map.set of nested types in transact": (object, n) => object.transact(() => each((_, n, map) => map.set("pos", toShared({ x: n })))(object, n)),
};

async function play(object, frames, write = everything) {
  for (let frame = 0; frame < frames; ++frame) await write(object, frame + 0.5);
}

function assertFlat(early, late) {
  assert.ok(late <= 1.5 * early, `${early} bytes grew to ${late}`);
}

for (const [name, write] of Object.entries(WRITERS)) {
  test(`overwriting ${name} keeps another client's object flat`, async () => {
    const { url } = await bob.create(unique(), world(), { access: "open" });
    const object = await alice.subscribe(url);
    await play(object, 10, write);
    const [early, own] = [await downloadSize(object), Y.encodeStateAsUpdate(object.doc).length];
    await play(object, 100, write);
    assertFlat(early, await downloadSize(object));
    assertFlat(own, Y.encodeStateAsUpdate(object.doc).length);
  });
}

test("a key that is written four times, or is the only one, gets no client ID", async () => {
  const object = await alice.create(unique(), {});
  for (let n = 0; n < 4; ++n) for (const key of NAMES) await (object.value[key] = n);
  for (let n = 0; n < 50; ++n) object.value.inOneTurn = n;
  for (let n = 0; n < 50; ++n) object.data.set("only", n);
  assert.equal(clientsOf(object), 1);
  for (const key of NAMES) object.value[key] = 4;
  assert.equal(clientsOf(object), 1 + NAMES.length);
  object.doc.clientID = 7;
  object.data.set("a", 5);
  assert.equal(Y.getState(object.doc.store, 7), 1);
  assert.equal(new Y.Doc().getMap("data").set, Y.Map.prototype.set);
});

test("an interruption by another writer costs no new ID, and the IDs of deleted maps are reused", async () => {
  const object = await alice.create(unique(), world(), { access: "open" });
  const theirs = await bob.subscribe(object.url);
  await play(object, 10);
  await object.flush();
  await holds(theirs, ({ e }) => e.x === 9.5, "Alice's writes");
  theirs.value.a.x = "bob";
  await holds(object, ({ a }) => a.x === "bob", "Bob's write");
  const before = clientsOf(object);
  await play(object, 10);
  assert.equal(clientsOf(object), before);
  for (let round = 0; round < 20; ++round) {
    Object.assign(object.value, world());
    await play(object, 6);
  }
  assert.ok(clientsOf(object) <= 2 * before, `${before} client IDs grew to ${clientsOf(object)}`);
  await downloadSize(object);
});

test("page loads that each drag a few values add about as many client IDs as with plain Yjs", async () => {
  const [{ url }, loads] = [await bob.create(unique(), world(), { access: "open" }), 60];
  for (let load = 0; load < loads; ++load) {
    await play(await alice.subscribe(url), 20, each((entity, n) => (entity.x = entity.y = load + n)));
    await alice.unsubscribe(url);
  }
  const object = await alice.subscribe(url);
  assert.ok(clientsOf(object) <= loads + 30, `${clientsOf(object)} client IDs after ${loads} loads`);
  // A session that goes on still becomes flat.
  await play(object, 200);
  const early = await downloadSize(object);
  await play(object, 300);
  assert.ok((await downloadSize(object)) < early + 1000);
});

test("the outbox stays flat offline", async () => {
  const peaks = [];
  for (const frames of [20, 200]) {
    const writer = session();
    await writer.goOnline();
    const object = await writer.create(unique(), world());
    await writer.goOffline();
    await play(object, frames);
    // The size rises and falls between two merges.
    let peak = 0;
    await play(object, 10, (_, n) => {
      everything(object, n);
      peak = Math.max(peak, object.replica.outbox.items.reduce((sum, { update }) => sum + update.length, 0));
    });
    peaks.push(peak);
    await writer.goOnline();
    await downloadSize(object);
  }
  assertFlat(...peaks);
});

for (const online of [true, false]) {
  test(`the storage stays flat ${online ? "online" : "offline"}`, async () => {
    const peaks = [];
    for (const frames of [20, 200]) {
      const [url, file] = [unique(), join(temporaryDirectory(), "client.db")];
      const writer = session(file);
      if (online) await writer.goOnline();
      const object = await writer.open(url, { initial: world() });
      await play(object, frames);
      if (online) await writer.flush();
      // Offline, the size rises and falls between two merges.
      let peak = 0;
      for (let frame = 0; !online && frame < 20; ++frame) {
        everything(object, -frame - 0.5);
        await writer.save();
        peak = Math.max(peak, [...(await fileStorage(file).read(url)).values()].reduce((sum, { length }) => sum + length, 0));
      }
      await writer.close();
      peaks.push(online ? statSync(file).size : peak);
      await session(file).goOnline();
      assert.deepEqual(await alice.read(url), object.toJSON());
    }
    // A file keeps up to 4 KiB of old records, and the queue as much of overwritten values.
    assertFlat(peaks[0] + 4096, peaks[1]);
  });
}

for (const creation of ["online", "offline", "before a restart"]) {
  test(`under rules, a denied overwrite spares the allowed value of an object created ${creation}`, async () => {
    const [url, file] = [unique(), join(temporaryDirectory(), "client.db")];
    let writer = session(file);
    if (creation !== "offline") await writer.goOnline();
    let object = await writer.create(url, { note: "", locked: 0 }, { access: denying("*", "write", "/locked") });
    if (creation === "online") await writer.goOffline();
    if (creation === "before a restart") {
      await writer.close();
      writer = session(file);
      object = await writer.subscribe(url);
    }
    object.on("rejected", () => {});
    // The overwrites amount to 200 KiB.
    object.transact(() => (object.value.note = "allowed"));
    for (let n = 1; n <= 20; ++n) object.transact(() => Object.assign(object.value, { note: `${n}`.padEnd(10240), locked: n }));
    await writer.goOnline();
    assert.deepEqual(await alice.read(url), { note: "allowed", locked: 0 });
  });
}

test("under hub-wide rules alone, a denied overwrite spares the creator's allowed value", async (t) => {
  const config = join(temporaryDirectory(), "hub.json");
  writeFileSync(config, JSON.stringify({ access: { version: 1, ...denying("*", "write", "/locked") } }));
  const guarded = await startHub({ more: ["--config", config] });
  const writer = offlineSyncer(guarded, "alice");
  t.after(() => writer.close().then(() => guarded.stop()));
  await writer.goOnline();
  const object = await writer.create(unique(), { note: "", locked: 0 }, { access: "open" });
  await writer.read(object.url);
  await writer.goOffline();
  object.on("rejected", () => {});
  object.transact(() => (object.value.note = "allowed"));
  for (let n = 1; n <= 20; ++n) object.transact(() => Object.assign(object.value, { note: `${n}`.padEnd(10240), locked: n }));
  await writer.goOnline();
  assert.deepEqual(await writer.read(object.url), { note: "allowed", locked: 0 });
});

test("a tab sends the rest of a merged edit whose first part another tab has sent", async () => {
  const [url, file] = [unique(), join(temporaryDirectory(), "client.db")];
  const first = session(file);
  await first.goOnline();
  const object = await first.open(url, { initial: { ...world(), log: [], old: 1 } });
  await first.goOffline();
  object.value.log.push("first");
  await first.save();
  await session(file).goOnline();
  object.value.log.push("second");
  delete object.value.old;
  await play(object, 30);
  const expected = object.toJSON();
  await first.goOnline();
  assert.deepEqual([await alice.read(url), object.value], [expected, expected]);
});

test("undo and redo work on hot keys, whose transactions are local", async () => {
  const object = await alice.create(unique(), world());
  await play(object, 10);
  const [before, history, local] = [object.toJSON(), new Y.UndoManager(object.data), new Set()];
  object.doc.on("afterTransaction", (transaction) => local.add(transaction.local));
  await play(object, 3);
  const after = object.toJSON();
  history.undo();
  assert.deepEqual(object.value, before);
  history.redo();
  assert.deepEqual([object.value, [...local]], [after, [true]]);
  await downloadSize(object);
});

test("listeners of the document receive each single write whole, also with an observer that writes", async () => {
  const object = await alice.create(unique(), world());
  await play(object, 10);
  const copy = new Y.Doc();
  Y.applyUpdate(copy, Y.encodeStateAsUpdate(object.doc));
  const sizes = [];
  object.doc.on("update", (update) => (sizes.push(update.length), Y.applyUpdate(copy, update)));
  const olds = [];
  object.on("changed", (changes) => olds.push(...changes.filter(({ path }) => path.join() === "a,x").map(({ old }) => old)));
  object.data.get("b").observe(() => object.data.get("c").set("pos", toShared({ x: sizes.length })));
  await play(object, 3);
  object.data.get("a").set("x", 7);
  assert.deepEqual([copy.getMap("data").toJSON(), olds], [object.toJSON(), [9.5, 0.5, 1.5, 2.5]]);
  assert.ok(Math.max(...sizes) < 250, `an update of ${Math.max(...sizes)} bytes`);
  await downloadSize(object);
});

test("a view sees hot writes and deletions that were made through Yjs in the same transaction", async () => {
  const object = await alice.create(unique(), world());
  await play(object, 10);
  object.transact((data) => {
    object.value.a.x = 1;
    data.get("a").delete("x");
    assert.equal(object.value.a.x, undefined);
    object.value.a.y = 1;
    data.get("a").set("x", 2);
    assert.equal(object.value.a.x, 2);
  });
});

test("a forbidden transaction rolls its hot writes back", async () => {
  const rules = [
    { effect: "allow", actions: ["read", "subscribe", "write"], who: "*" },
    { effect: "deny", actions: "write", who: "*", path: "/locked" },
  ];
  const { url } = await bob.create(unique(), { ...world(), locked: 0 }, { access: { rules } });
  const object = await alice.subscribe(url);
  for (let n = 0; n < 8; ++n) {
    everything(object, n + 1);
    const before = object.toJSON();
    assert.throws(() => object.transact((data) => (everything(object, -1), data.set("locked", 1))), { code: 403 });
    assert.throws(() => (object.value.locked = 1), { code: 403 });
    assert.deepEqual([object.toJSON(), object.value], [before, before]);
  }
  await downloadSize(object);
});

test("a schema rejects one hot value of a turn, and the others stay", async () => {
  const point = { required: ["x", "y"], properties: { x: { type: "number" } } };
  const object = await alice.create(unique(), world(), { schema: { additionalProperties: { properties: { pos: point } } } });
  await play(object, 10);
  await object.flush();
  const expected = object.toJSON();
  for (const name of NAMES) {
    object.value[name].pos = { x: name === "c" ? "text" : 1, y: 1 };
    object.value[name].x = expected[name].x = 1;
    if (name !== "c") expected[name].pos = { x: 1, y: 1 };
  }
  await assert.rejects(object.flush(), { code: 422 });
  assert.deepEqual([object.value, await alice.read(object.url)], [expected, expected]);
  const set = (key, value) => ({ type: "set", root: "data", path: ["c", "pos", key], value });
  assert.deepEqual(object.rejected.map(({ writes }) => new Set(writes)), [new Set([set("x", "text"), set("y", 1)])]);
});
