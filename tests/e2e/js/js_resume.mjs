// What only JavaScript's `resume` has to handle. tests/conformance/resumes.mjs has the rest.
import assert from "node:assert/strict";
import { join } from "node:path";
import test from "node:test";
import { setImmediate } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { fileStorage } from "@syncline/client/file-storage";
import * as Y from "yjs";
import { decodeRecord, encodeRecord } from "../../../clients/js/dist/base/records.js";
import { User } from "../../crossings/guards/user.mjs";
import { offlineSyncer } from "../support/js_support.mjs";
import { startHub, syncer, syncerDefaults, temporaryDirectory, unique, within } from "../support/support.mjs";

syncerDefaults.strictLists = false;

const hub = await startHub();
const bob = syncer(hub, "bob");
test.after(() => Promise.all([bob.close(), hub.stop()]));

test("the rejections of updates reach a client that has left their channel meanwhile", async (t) => {
  const url = unique();
  const user = new User(hub, "", "hyperty://example.org/reader");
  t.after(() => user.close());
  await bob.create(url, {});
  const session = await user.session();
  const { channel } = await session.call("subscribe", { url, since: null, state_vector: new Uint8Array(), live: true });
  const last = session.next(({ sequence }) => sequence === 20);
  for (let sequence = 1; sequence <= 20; sequence++) {
    const doc = new Y.Doc();
    doc.getMap("data").set("n", sequence);
    session.send("update", { channel, sequence, relayed: false, update: Y.encodeStateAsUpdate(doc) });
  }
  session.send("unsubscribe", { channel });
  await assert.rejects(within(last, "the last rejection"), { code: 403 });
});

const newStorage = () => fileStorage(join(temporaryDirectory(), "client.db"));

/** Ann tags a card while Bob moves it. */
async function overtake(t, storage, options) {
  const url = unique();
  const his = await bob.create(url, { todo: [{ id: 1, tags: [] }], done: [] }, { access: "open" });
  const ann = offlineSyncer(hub, "ann", storage);
  t.after(() => ann.close());
  await ann.goOnline();
  const hers = await ann.subscribe(url, options);
  hers.on("rejected", () => {});
  await ann.goOffline();
  hers.value.todo[0].tags.push("new");
  his.value.done.push(his.value.todo.pop());
  await his.flush();
  await ann.goOnline();
  return { url, ann, hers, edit: hers.rejected[0] };
}

test("two calls resume an edit once", async (t) => {
  const { ann, hers, edit } = await overtake(t, newStorage());
  const results = await Promise.allSettled([ann.resume(edit), ann.resume(edit)]);
  assert.deepEqual([results.map(({ reason }) => reason?.code), hers.toJSON().done], [[undefined, 404], [{ id: 1, tags: ["new"] }]]);
});

test("resume opens a closed object, and keeps the edit if that is gone", async (t) => {
  const { url, ann, edit } = await overtake(t);
  await ann.unsubscribe(url);
  await ann.resume(edit);
  assert.deepEqual([(await ann.subscribe(url)).toJSON().done, await ann.rejected(url)], [[{ id: 1, tags: ["new"] }], []]);

  const other = await overtake(t);
  await other.ann.unsubscribe(other.url);
  await bob.delete(other.url);
  await assert.rejects(other.ann.resume(other.edit), ({ code }) => code === 404 || code === 410);
  assert.deepEqual(await other.ann.rejected(other.url), [other.edit]);
});

/** Ann makes `work` offline and is kicked. Bob removes the member `shape`, and lets her in again. */
async function workWhileKicked(t, storage, work) {
  const url = unique();
  const initial = { shape: { x: 0 }, tags: [], title: "Plan", notes: { $type: "text", text: "Beam: " } };
  const his = await bob.create(url, initial, { access: "open" });
  const ann = offlineSyncer(hub, "ann", storage);
  t.after(() => ann.close());
  await ann.goOnline();
  const hers = await ann.subscribe(url);
  hers.on("rejected", () => {});
  await ann.goOffline();
  await work(hers);
  delete his.value.shape;
  await his.flush();
  await bob.kick(url, ann.identity);
  await Promise.all([hers.once("ended"), ann.goOnline({ flush: false })]);
  await bob.setMember(url, ann.identity, "editor");
  return { url, ann, edit: (await ann.rejected(url))[0] };
}

test("a report has its typed characters as text, also after a restart", async (t) => {
  const file = join(temporaryDirectory(), "client.db");
  const { ann, edit } = await workWhileKicked(t, fileStorage(file), ({ data, doc }) => {
    const notes = data.get("notes");
    for (const key of "corrodex") notes.insert(notes.length, key);
    notes.delete(notes.length - 1, 1);
    notes.insert(notes.length, "d 😀");
    for (const key of "ko") doc.getText("log").insert(0, key);
  });
  assert.deepEqual([edit.writes.length > 9, edit.text], [true, "corroded 😀\nok"]);
  await ann.close();
  const again = offlineSyncer(hub, "ann", fileStorage(file));
  t.after(() => again.close());
  assert.equal((await again.rejected())[0].text, edit.text);
});

test("a report whose other edits were resumed repeats those neither again nor after a restart", async (t) => {
  const file = join(temporaryDirectory(), "client.db");
  const { url, ann, edit } = await workWhileKicked(t, fileStorage(file), ({ value }) => {
    value.tags.push("new");
    value.shape.x = 1;
  });
  for (let round = 0; round < 2; ++round) await assert.rejects(ann.resume(edit), { code: 404 });
  await ann.flush();
  await ann.close();
  const again = syncer(hub, "ann", { storage: fileStorage(file) });
  t.after(() => again.close());
  const [left] = await again.rejected();
  assert.deepEqual([left.id, left.writes.map(({ path }) => path)], [edit.id, [["shape", "x"]]]);
  await assert.rejects(again.resume(left), { code: 404 });
  assert.deepEqual(await bob.read(url, "/tags"), ["new"]);
});

test("a partial copy does not put back a record that has left it", async (t) => {
  const { ann, hers, edit } = await overtake(t, undefined, { only: ["/todo"] });
  await assert.rejects(ann.resume(edit), { reason: "ambiguous_key" });
  assert.deepEqual(hers.toJSON().todo, []);
});

test("a report in the form of 0.3.0 is listed, and is not resumed without its kinds", async (t) => {
  const storage = newStorage();
  const write = storage.write.bind(storage);
  const withoutPatch = (bytes) => encodeRecord(Object.fromEntries(Object.entries(decodeRecord(bytes)).filter(([name]) => name !== "patch")));
  storage.write = (changes) => write(changes.map((change) => (change.key.includes("rejected/") ? { ...change, value: withoutPatch(change.value) } : change)));
  const { url, ann, edit } = await overtake(t, storage);
  await ann.close();
  const again = offlineSyncer(hub, "ann", storage);
  t.after(() => again.close());
  const object = await again.subscribe(url);
  await assert.rejects(again.resume(object.rejected[0]), { reason: "not_resumable" });
  assert.deepEqual(object.rejected[0].writes, edit.writes);
});

test("two tabs that have queued one edit report it once", async (t) => {
  const url = unique();
  const his = await bob.create(url, { todo: [{ id: 1, tags: [] }], done: [] }, { access: "open" });
  const storage = newStorage();
  const one = offlineSyncer(hub, "ann", storage);
  await one.goOnline();
  const first = await one.subscribe(url);
  await one.goOffline();
  first.value.todo[0].tags.push("new");
  await one.save();
  const two = offlineSyncer(hub, "ann", storage);
  t.after(() => Promise.all([one.close(), two.close()]));
  const second = await two.subscribe(url);
  his.value.done.push(his.value.todo.pop());
  await his.flush();
  for (const [tab, object] of [[two, second], [one, first]]) {
    object.on("rejected", () => {});
    await tab.goOnline();
    for (const edit of object.rejected) await tab.resume(edit);
    await tab.flush();
  }
  assert.deepEqual(await bob.read(url, "/done"), [{ id: 1, tags: ["new"] }]);
});

/** Only the hub knows whether Ann is a member, so she sends her edits. */
const MEMBERS_WRITE_ROWS = {
  version: 2,
  rules: [
    { effect: "allow", actions: ["read", "subscribe"], who: "*" },
    { effect: "allow", actions: "write", who: "*", path: "/title" },
    { effect: "allow", actions: "write", who: "member:editor", path: "/rows" },
  ],
};

for (const holdsFirst of [false, true]) {
  test(`rejections free the documents that they replace${holdsFirst ? ", also if the program holds the first" : ""}`, async (t) => {
    const url = unique();
    await bob.create(url, { rows: Array.from({ length: 9 }, (_, n) => ({ n })) }, { access: MEMBERS_WRITE_ROWS });
    const ann = syncer(hub, "ann");
    t.after(() => ann.close());
    const hers = await ann.subscribe(url);
    hers.on("rejected", () => {});
    const held = holdsFirst ? [hers.doc] : [];
    const replaced = [];
    for (let index = 0; index < 5; ++index) {
      replaced.push(new WeakRef(hers.doc));
      hers.value.rows.splice(index, 1);
      await ann.flush();
    }
    assert.equal(hers.rejected.length, 5);
    await setImmediate();
    setFlagsFromString("--expose-gc");
    runInNewContext("gc")();
    // The object still refers to its last transaction, and so to that document.
    assert.deepEqual(replaced.slice(0, -1).flatMap((each) => each.deref()?.clientID ?? []), held.map(({ clientID }) => clientID));
  });
}

test("an assignment by index stays one step", async (t) => {
  const url = unique();
  const his = await bob.create(url, { row: ["a", "b", "c"] }, { access: "members" });
  const setRole = (role) => bob.setMember(url, "hyperty://example.org/ann", role);
  await setRole("editor");
  const ann = offlineSyncer(hub, "ann");
  t.after(() => ann.close());
  await ann.goOnline();
  const hers = await ann.subscribe(url);
  hers.on("rejected", () => {});
  await ann.goOffline();
  hers.value.row[1] = "hers";
  await setRole("viewer");
  await ann.goOnline();
  his.value.row[1] = "his";
  await his.flush();
  await setRole("editor");
  await ann.read(url);
  await assert.rejects(ann.resume(hers.rejected[0]), { code: 404 });
  assert.deepEqual(await bob.read(url, "/row"), ["a", "his", "c"]);
});
