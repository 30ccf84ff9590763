// Rejections whose answer is lost, or that come after a rebuild has given the edit or its neighbours new IDs.
import assert from "node:assert/strict";
import { join } from "node:path";
import test from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import { liveText, UndoHistory } from "@syncline/client";
import { fileStorage } from "@syncline/client/file-storage";
import { WebSocket } from "ws";
import { CORRECTION, decode } from "../../../clients/js/dist/protocol/codec.js";
import { denying, offlineSyncer } from "../support/js_support.mjs";
import { startHub, syncer, syncerDefaults, temporaryDirectory, unique, within } from "../support/support.mjs";

syncerDefaults.strictLists = false;

const hub = await startHub();
const bob = syncer(hub, "bob");
test.after(() => Promise.all([bob.close(), hub.stop()]));

const BOARD = { count: 0, todo: [{ id: 1 }], done: [] };
const LOCKED = denying("hyperty://example.org/ann", "write", "/locked");
const reasonsOf = ({ rejected }) => rejected.map(({ error }) => error.reason).sort();

async function open(t, storage) {
  const url = unique();
  const his = await bob.create(url, { ...BOARD, locked: { list: [], notes: liveText("a") } }, { access: "open", schema: { properties: { count: { type: "number" } } } });
  const ann = offlineSyncer(hub, "ann", storage);
  t.after(() => ann.close());
  await ann.goOnline();
  const hers = await ann.subscribe(url);
  hers.on("rejected", () => {});
  return { url, ann, hers, his };
}

/** Returns Ann's new syncer, which is offline, and its copy. */
async function restart(t, { url, ann: earlier }, storage) {
  await earlier.close();
  const ann = offlineSyncer(hub, "ann", storage);
  t.after(() => ann.close());
  const hers = await ann.subscribe(url);
  hers.on("rejected", () => {});
  return { ann, hers };
}

async function unlockAndResume(ann, hers) {
  await bob.setAccess(hers.url, "open");
  await ann.read(hers.url, "");
  for (const edit of hers.rejected) if (edit.error.reason !== "schema") await ann.resume(edit);
  await hers.flush();
}

/** Drops the first message that `matches`, and all later ones on its connection. Resolves at that message. */
function loseMessagesFrom(t, matches) {
  const { emit } = WebSocket.prototype;
  let deaf;
  return new Promise((resolve) => {
    t.mock.method(WebSocket.prototype, "emit", function (name, data, ...rest) {
      if (name === "message" && !deaf && matches(decode(new Uint8Array(data)))) resolve((deaf = new Set([this])));
      return (name !== "message" || !deaf?.has(this)) && emit.call(this, name, data, ...rest);
    });
  });
}

test("a report can be resumed after an undone push behind a reapplied one", async (t) => {
  const { url, ann, hers } = await open(t);
  const history = new UndoHistory(hers);
  hers.transact(() => (hers.value.count = "invalid"));
  hers.value.done.push("reapplied");
  await hers.flush();
  await ann.goOffline();
  await bob.setAccess(url, LOCKED);
  history.endStep();
  hers.value.done.push("undone");
  history.undo();
  hers.value.locked.notes += "b";
  await ann.goOnline();
  await unlockAndResume(ann, hers);
  assert.equal(await bob.read(url, "/locked/notes"), "ab");
});

test("a reapplied move stays if another write of its turn is rejected", async (t) => {
  const { url, ann, hers, his } = await open(t);
  await ann.goOffline();
  for (const object of [hers, his]) object.transact(() => (object.value.tags = []));
  await his.flush();
  hers.value.done.push(hers.value.todo.pop());
  hers.value.count = "invalid";
  await ann.goOnline();
  assert.deepEqual([reasonsOf(hers), await bob.read(url, "/done")], [["schema"], BOARD.todo]);
});

const INSERTIONS = {
  element: (locked) => locked.list.push(1, 2),
  record: (locked) => locked.list.push({ id: 2, tags: ["new"] }),
  text: (locked) => (locked.notes += "bc"),
};

for (const [kind, insert] of Object.entries(INSERTIONS)) {
  for (const [restarts, isOneTurn] of [[false, false], [false, true], [true, false], [true, true]]) {
    test(`a reapplied ${kind} of ${isOneTurn ? "the same" : "a later"} turn whose denial is lost is reported${restarts ? " after a restart" : ""}`, async (t) => {
      const storage = restarts ? fileStorage(join(temporaryDirectory(), "client.db")) : undefined;
      const opened = await open(t, storage);
      const { url } = opened;
      let { ann, hers } = opened;
      await ann.goOffline();
      await bob.setAccess(url, LOCKED);
      hers.value.count = "invalid";
      if (!isOneTurn) await nextTurn();
      insert(hers.value.locked);
      const { locked } = hers.toJSON();

      const lost = loseMessagesFrom(t, ({ reason, correction }) => reason === "denied" && correction === CORRECTION.deletes);
      ann.goOnline().catch(() => {});
      await within(lost, "the denial");
      await ann.goOffline();
      if (restarts) ({ ann, hers } = await restart(t, opened, storage));
      await ann.goOnline();
      assert.deepEqual(reasonsOf(hers), ["refused_before", "schema"]);
      await unlockAndResume(ann, hers);
      assert.deepEqual(await bob.read(url, "/locked"), locked);
    });
  }
}

const twoRecords = (locked) => [3, 4].map((id) => locked.list.push({ id }));

for (const [kind, insert, writesInto] of [...Object.entries(INSERTIONS), ["records", twoRecords], ["used record", twoRecords, true]]) {
  for (const [restarts, isOnline] of [[false, false], [false, true], [true, false], [true, true]]) {
    test(`a lost denial (${kind}) is reported${restarts ? " after a restart" : ""}, with a later ${isOnline ? "accepted" : "offline"} edit`, async (t) => {
      const storage = restarts ? fileStorage(join(temporaryDirectory(), "client.db")) : undefined;
      const opened = await open(t, storage);
      const { url, his } = opened;
      let { ann, hers } = opened;
      await ann.goOffline();
      await bob.setAccess(url, LOCKED);
      insert(hers.value.locked);
      const lost = loseMessagesFrom(t, ({ reason }) => reason === "denied");
      ann.goOnline().catch(() => {});
      await within(lost, "the denial");
      if (!isOnline) await ann.goOffline();
      const arrived = isOnline && within(his.once("changed"), "the later edit");
      hers.value.count = 1;
      if (isOnline) await arrived.then(() => ann.goOffline());
      // A write into a denied record was never sent.
      if (writesInto) hers.value.locked.list[0].note = "later";
      const { locked } = hers.toJSON();
      if (restarts) ({ ann, hers } = await restart(t, opened, storage));
      await ann.goOnline();
      assert.deepEqual([...new Set(reasonsOf(hers))], writesInto ? ["depends_on_refused", "refused_before"] : ["refused_before"]);
      await unlockAndResume(ann, hers);
      assert.deepEqual(await bob.read(url, ""), { ...BOARD, count: 1, locked });
    });
  }
}

test("a reapplied element whose acknowledgement is lost stays removed, without a report", async (t) => {
  const { url, ann, hers, his } = await open(t);
  const [lost, arrived] = [loseMessagesFrom(t, ({ type }) => type === "ack"), his.once("changed")];
  hers.transact(() => (hers.value.count = "invalid"));
  hers.value.done.push("new");
  await within(Promise.all([lost, arrived]), "the element");
  await ann.goOffline();
  his.value.done.pop();
  await his.flush();
  await ann.goOnline();
  assert.deepEqual([reasonsOf(hers), hers.toJSON().done, await bob.read(url, "/done")], [["schema"], [], []]);
});
