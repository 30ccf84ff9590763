// Rebasing a queue on the hub's state, without a replica or a hub.
import assert from "node:assert/strict";
import test from "node:test";
import * as prng from "lib0/prng";
import * as Y from "yjs";
import { SynclineError } from "../dist/base/error.js";
import { batchOf, divide } from "../dist/queue/batch.js";
import { queued } from "../dist/queue/edit.js";
import { Rebase } from "../dist/recovery/rebase.js";
import { Savepoint } from "../dist/recovery/savepoint.js";
import { Translation } from "../dist/recovery/translation.js";
import { documentOf } from "../dist/document/updates.js";

const invalid = {
  kind: "rejected",
  error: new SynclineError(422, "schema", "n is no number"),
  paths: ["/n"],
  partly: false,
};
const origin = { maps: new Map(), whyLost: new SynclineError(409, "depends_on_refused", "lost") };
const begin = (before, hub, { items, outcomes }) =>
  new Rebase(before, hub, items, outcomes, origin);
const rebase = (before, hub, queue) => begin(before, hub, queue).proceed(queue);
const contentOf = (doc) => doc.getMap("data").toJSON();

/** A copy of `{ n: 1 }` whose first edit the hub has rejected. The hub's state has `theirs` too. */
function scene(theirs = () => {}) {
  const room = new Y.Doc();
  room.getMap("data").set("n", 1);
  const before = documentOf([Y.encodeStateAsUpdate(room)]);
  theirs(room.getMap("data"));
  const items = [];
  before.on("update", (update) =>
    items.push(
      queued(
        { update, marks: [], relayed: false, viaView: false, restores: false },
        items.length + 1,
      ),
    ),
  );
  const data = before.getMap("data");
  data.set("n", "one");
  const hub = {
    url: "comm://example.org/board",
    rules: { judges: false },
    incarnation: "a",
    updates: [Y.encodeStateAsUpdate(room)],
  };
  return {
    before,
    data,
    hub,
    queue: { items, outcomes: new Map([[items[0], invalid]]), awaited: -1 },
  };
}

test("a rebase returns the document, the queue, the new IDs and the rejected edits", () => {
  const { before, data, hub, queue } = scene();
  const list = data.set("list", Y.Array.from(["a"]));
  const result = rebase(before, hub, queue);
  assert.deepEqual(contentOf(result.doc), { n: 1, list: ["a"] });
  assert.deepEqual(
    contentOf(documentOf([...result.state, ...result.queue.map(({ update }) => update)])),
    { n: 1, list: ["a"] },
  );
  assert.deepEqual(result.translate(list._item.id), result.doc.getMap("data").get("list")._item.id);
  assert.deepEqual(result.rejected, [
    {
      error: invalid.error,
      paths: ["/n"],
      writes: [{ type: "set", root: "data", path: ["n"], value: "one" }],
    },
  ]);
});

test("deleting a rejected value deletes the member, although its earlier deletion was rejected too", () => {
  const { before, data, hub, queue } = scene();
  data.delete("n");
  data.set("n", "two");
  for (const item of queue.items) queue.outcomes.set(item, invalid);
  data.delete("n");
  assert.deepEqual(contentOf(rebase(before, hub, queue).doc), {});
});

test("a rebase changes no argument, and gives the same result again", () => {
  const { before, data, hub, queue } = scene();
  for (const key of ["a", "b"]) data.set(key, key);
  const members = queue.items.splice(1);
  queue.items.push({
    ...members[0],
    update: Y.mergeUpdates(members.map(({ update }) => update)),
    members,
  });
  const inputs = () =>
    structuredClone([Y.encodeStateAsUpdate(before), hub, queue.items, queue.outcomes.size]);
  const given = inputs();
  const [first, second] = [1, 2].map(() => rebase(before, hub, queue));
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
    assert.equal(contentOf(rebase(before, hub, queue).doc).list.length, count + 1);
    return lookups.mock.callCount();
  });
  assert.ok(many <= 12 * few, `${few} and ${many} lookups`);
});

test("dividing a batch of ten times as many new records reads their marks about ten times as often", () => {
  const [few, many] = [20, 200].map((count) => {
    const { before, data, queue } = scene();
    const marks = Array.from({ length: count }, (_, n) => ({
      kind: "creation",
      ...data.set(`k${n}`, new Y.Map())._item.id,
      len: 1,
    }));
    let reads = 0;
    const counted = marks.map((mark) => new Proxy(mark, { get: (_, key) => (++reads, mark[key]) }));
    const edits = divide({ ...batchOf(queue.items.slice(1)), marks: counted }, before);
    assert.deepEqual(
      edits.map((edit) => edit.marks),
      marks.map((mark) => [mark]),
    );
    return reads;
  });
  assert.ok(many <= 12 * few, `${few} and ${many} reads`);
});

test("a rebase notices if the hub's updates do not lead to its clocks", () => {
  const { before, hub, queue } = scene();
  assert.equal(begin(before, hub, queue).isAt(new Map([[7, 1]])), false);
  assert.equal(begin(before, hub, queue).isAt(Y.parseUpdateMeta(hub.updates[0]).to), true);
});

test("an edit that is made during a trial finds the rival as the trial did", () => {
  const { before, data, hub, queue } = scene((theirs) => theirs.set("memo", new Y.Text("ab")));
  const memo = data.set("memo", new Y.Text("ab"));
  queue.items[1].marks = [
    { kind: "creation", ...memo._item.id, len: 1, content: { ...memo._start.id, len: 2 } },
  ];
  memo.insert(1, "-");
  const attempt = begin(before, hub, queue);
  const { items, steps } = attempt.proceed({ ...queue, awaited: 3 });
  assert.deepEqual(
    steps.map(({ item }) => item),
    [items[2]],
  );

  // The hub's text no longer contains "ab".
  attempt.outcomes.set(items[2], { kind: "accepted", sent: steps[0] });
  memo.delete(0, 1);
  const result = attempt.proceed({ items: [...items, queue.items[3]], awaited: 3 });
  assert.deepEqual(contentOf(result.doc), { n: 1, memo: "-b" });
  assert.equal(result.queue.length, 1);
});

/** Answers each trial as a hub does that rejects the `bad` edits. Returns the result, or null if a trial could not be taken back. */
function answer({ before, hub, queue }, bad) {
  const attempt = begin(before, hub, queue);
  for (;;) {
    const result = attempt.proceed({ ...queue, awaited: queue.items.length });
    if (!result.steps) return result;
    const rejected = result.steps.findIndex(({ item }) => bad.includes(item.number));
    const accepted = rejected < 0 ? result.steps : result.steps.slice(0, rejected);
    for (const sent of accepted) attempt.outcomes.set(sent.item, { kind: "accepted", sent });
    if (rejected < 0) continue;
    attempt.outcomes.set(result.steps[rejected].item, invalid);
    if (!attempt.rewind(accepted.map(({ edit }) => edit.update))) return null;
  }
}

test("a rebase goes on after rejections, and reports no removal that a later edit has made", () => {
  const given = scene();
  const { before, data } = given;
  const list = data.set("list", Y.Array.from(["a", "b", "c"]));
  for (const value of ["bad", "good"])
    before.transact(() => (list.insert(1, [value]), list.delete(0)));
  list.delete(2);
  list.push(["d"]);
  const { doc, rejected } = answer(given, [3, 5]);
  assert.deepEqual(contentOf(doc).list.sort(), ["b", "c", "d", "good"]);
  assert.deepEqual(
    rejected
      .slice(1)
      .map(({ writes }) => writes.map(({ removed, inserted }) => [removed, inserted])),
    [[[0, ["bad"]]], [[1, []]]],
  );
});

test("the confirmed state has the accepted edits and no rejected one, and the rest is not encoded again", (t) => {
  const given = scene((theirs) =>
    theirs.set("rows", Y.Array.from(Array.from({ length: 200 }, () => new Y.Map()))),
  );
  const list = given.data.set("list", Y.Array.from(["a"]));
  for (const value of ["bad", "b"]) list.push([value]);
  list.delete(0);
  const writes = t.mock.method(Y.Item.prototype, "write");
  const { doc, state } = answer(given, [3]);
  assert.ok(writes.mock.callCount() < 20, `${writes.mock.callCount()} encoded items`);
  assert.deepEqual(contentOf(documentOf(state)).list, ["b"]);
  assert.ok(Y.equalSnapshots(Y.snapshot(documentOf(state)), Y.snapshot(doc)));
});

test("a trial is taken back if it has deleted a container, but not if it has counted", () => {
  const resultOf = (write) => {
    const given = scene();
    given.data.set("map", new Y.Map([["a", 1]]));
    given.data.set("bad", true);
    write(given.data);
    return answer(given, [3]);
  };
  assert.deepEqual(contentOf(resultOf((data) => data.delete("map")).doc), { n: 1 });
  assert.equal(
    resultOf((data) => data.get("map").set("counter:0123456789ab", 1)),
    null,
  );
});

test("a document whose savepoints were taken back equals one that never had their changes", () => {
  const random = prng.create(1);
  const [doc, twin] = [new Y.Doc(), new Y.Doc()];
  const [map, list, text] = [doc.getMap("map"), doc.getArray("list"), doc.getText("text")];
  const anyIn = ({ length }) => prng.int32(random, 0, Math.max(0, length - 1));
  const writes = [
    () => map.set(prng.oneOf(random, ["a", "b"]), prng.word(random)),
    () => map.delete("a"),
    () => (map.set("c", new Y.Map([["a", 1]])), map.delete("c")),
    () =>
      map.set(
        "d",
        new Y.Map([
          ["a", 1],
          ["list", Y.Array.from([1, 2])],
        ]),
      ),
    () =>
      map
        .get("d")
        ?.get("list")
        .insert(1, [new Y.Map([["a", 1]])]),
    () => (
      map.get("d")?.set("a", new Y.Text("new")),
      map.get("d")?.get("list").push([3]),
      map.delete("d")
    ),
    () => list.push([1, 2]),
    () => list.insert(anyIn(list), [prng.word(random)]),
    () => list.length > 0 && list.delete(anyIn(list)),
    () => text.insert(anyIn(text), "word", { bold: prng.bool(random) }),
    () => text.delete(anyIn(text), 2),
  ];
  const shown = (each) => [
    each.getMap("map").toJSON(),
    each.getArray("list").toJSON(),
    each.getText("text").toDelta(),
    each.getArray("list").length,
    each.getText("text").length,
  ];
  const stored = (each) => Y.encodeStateAsUpdate(documentOf([Y.encodeStateAsUpdate(each)]));
  for (let round = 0; round < 200; ++round) {
    const accepted = prng.int32(random, 0, 3);
    const savepoints = Array.from({ length: 6 }, (_, at) => {
      if (at === accepted) Y.applyUpdate(twin, Y.encodeStateAsUpdate(doc));
      const savepoint = new Savepoint(doc);
      doc.clientID = prng.int32(random, 1, 2);
      savepoint.record(() => doc.transact(prng.oneOf(random, writes)));
      return savepoint;
    });
    for (const savepoint of savepoints.splice(accepted).reverse()) savepoint.takeBack();
    for (const savepoint of savepoints) savepoint.release();
    assert.deepEqual(
      [stored(doc), shown(doc)],
      [stored(twin), shown(documentOf([stored(twin)]))],
      `round ${round}`,
    );
    assert.ok(
      [...doc.store.clients.values()]
        .flat()
        .every(
          ({ deleted, content }) => !deleted || !content || content instanceof Y.ContentDeleted,
        ),
    );
  }
});
