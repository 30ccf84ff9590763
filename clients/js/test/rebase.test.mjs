// Rebasing a queue on the hub's state, without a replica or a hub.
import assert from "node:assert/strict";
import test from "node:test";
import * as Y from "yjs";
import { SynclineError } from "../dist/error.js";
import { batchOf, divide } from "../dist/queue/batch.js";
import { queued } from "../dist/queue/queue.js";
import { rebase } from "../dist/recovery/rebase.js";
import { Translation } from "../dist/recovery/translation.js";
import { documentOf } from "../dist/updates.js";

const invalid = { kind: "rejected", error: new SynclineError(422, "schema", "n is no number"), paths: ["/n"], partly: false };
const origin = { maps: new Map(), whyLost: new SynclineError(409, "depends_on_refused", "lost") };
const contentOf = (doc) => doc.getMap("data").toJSON();

/** A copy of `{ n: 1 }` whose first edit the hub has rejected. The hub's state has `theirs` too. */
function scene(theirs = () => {}) {
  const room = new Y.Doc();
  room.getMap("data").set("n", 1);
  const before = documentOf([Y.encodeStateAsUpdate(room)]);
  theirs(room.getMap("data"));
  const items = [];
  before.on("update", (update) => items.push(queued({ update, marks: [], relayed: false, viaView: false, restores: false }, items.length + 1)));
  const data = before.getMap("data");
  data.set("n", "one");
  const hub = { url: "comm://example.org/board", rules: { judges: false }, incarnation: "a", updates: [Y.encodeStateAsUpdate(room)], later: [] };
  return { before, data, hub, queue: { items, outcomes: new Map([[items[0], invalid]]), done: [], awaited: -1, trialMax: 16 } };
}

test("a rebase returns the document, the queue, the new IDs and the rejected edits", () => {
  const { before, data, hub, queue } = scene();
  const list = data.set("list", Y.Array.from(["a"]));
  const result = rebase(before, hub, queue, origin);
  assert.deepEqual(contentOf(result.doc), { n: 1, list: ["a"] });
  assert.deepEqual(contentOf(documentOf([result.state, ...result.queue.map(({ update }) => update)])), { n: 1, list: ["a"] });
  assert.deepEqual(result.translate(list._item.id), result.doc.getMap("data").get("list")._item.id);
  assert.deepEqual(result.rejected, [{ error: invalid.error, paths: ["/n"], writes: [{ type: "set", root: "data", path: ["n"], value: "one" }] }]);
});

test("deleting a rejected value deletes the member, although its earlier deletion was rejected too", () => {
  const { before, data, hub, queue } = scene();
  data.delete("n");
  data.set("n", "two");
  for (const item of queue.items) queue.outcomes.set(item, invalid);
  data.delete("n");
  assert.deepEqual(contentOf(rebase(before, hub, queue, origin).doc), {});
});

test("a rebase changes no argument, and gives the same result again", () => {
  const { before, data, hub, queue } = scene();
  for (const key of ["a", "b"]) data.set(key, key);
  const members = queue.items.splice(1);
  queue.items.push({ ...members[0], update: Y.mergeUpdates(members.map(({ update }) => update)), members });
  const inputs = () => structuredClone([Y.encodeStateAsUpdate(before), hub, queue.items, queue.outcomes.size]);
  const given = inputs();
  const [first, second] = [1, 2].map(() => rebase(before, hub, queue, origin));
  assert.deepEqual(inputs(), given);
  assert.equal(first.queue.length, 2);
  assert.deepEqual([second.queue, second.rejected], [first.queue, first.rejected]);
});

test("reapplying ten times as many appended records looks up about ten times as many IDs", (t) => {
  const lookups = t.mock.method(Translation.prototype, "runsIn");
  const [few, many] = [20, 200].map((count) => {
    const { before, data, hub, queue } = scene();
    const list = data.set("list", Y.Array.from(["a"]));
    before.transact(() => Array.from({ length: count }, () => list.push([new Y.Map()])));
    lookups.mock.resetCalls();
    assert.equal(contentOf(rebase(before, hub, queue, origin).doc).list.length, count + 1);
    return lookups.mock.callCount();
  });
  assert.ok(many <= 12 * few, `${few} and ${many} lookups`);
});

test("dividing a batch of ten times as many new records reads their marks about ten times as often", () => {
  const [few, many] = [20, 200].map((count) => {
    const { before, data, queue } = scene();
    const marks = Array.from({ length: count }, (_, n) => ({ kind: "creation", ...data.set(`k${n}`, new Y.Map())._item.id, len: 1 }));
    let reads = 0;
    const counted = marks.map((mark) => new Proxy(mark, { get: (_, key) => (++reads, mark[key]) }));
    const edits = divide({ ...batchOf(queue.items.slice(1)), marks: counted }, before);
    assert.deepEqual(edits.map((edit) => edit.marks), marks.map((mark) => [mark]));
    return reads;
  });
  assert.ok(many <= 12 * few, `${few} and ${many} reads`);
});

test("a rebase has no result if the hub's updates do not lead to its clocks", () => {
  const { before, hub, queue } = scene();
  assert.equal(rebase(before, { ...hub, clocks: new Map([[7, 1]]) }, queue, origin), null);
});

test("an edit that is made during a trial finds the rival as the trial did", () => {
  const { before, data, hub, queue } = scene((theirs) => theirs.set("memo", new Y.Text("ab")));
  const memo = data.set("memo", new Y.Text("ab"));
  queue.items[1].marks = [{ kind: "creation", ...memo._item.id, len: 1, content: { ...memo._start.id, len: 2 } }];
  memo.insert(1, "-");
  const { items, outcomes, steps } = rebase(before, hub, { ...queue, awaited: 3 }, origin);
  assert.deepEqual(steps.map(({ edit }) => edit !== null), [false, false, true]);

  // The hub's text no longer contains "ab".
  outcomes.set(items[2], { kind: "accepted", sent: steps[2] });
  memo.delete(0, 1);
  const result = rebase(before, hub, { ...queue, items: [...items, queue.items[3]], outcomes, done: steps, awaited: 3 }, origin);
  assert.deepEqual(contentOf(result.doc), { n: 1, memo: "-b" });
  assert.equal(result.queue.length, 1);
});
