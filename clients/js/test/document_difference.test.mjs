// The change records of a rebuild.
import assert from "node:assert/strict";
import test from "node:test";
import { isDeepStrictEqual } from "node:util";
import * as prng from "lib0/prng";
import * as Y from "yjs";
import { difference } from "../dist/document/document_difference.js";
import { fill, liveText, plain, toShared } from "../dist/document/json.js";
import { documentOf } from "../dist/document/updates.js";
import { repeat } from "./scenario.mjs";

const FACTS = { by: null, local: false, cause: "refused" };

/** The roots of two documents with the same content. */
function copiesOf(content) {
  const doc = new Y.Doc();
  fill(doc.getMap("data"), content);
  return [doc, documentOf([Y.encodeStateAsUpdate(doc)])].map((each) => each.getMap("data"));
}

test("only the records that differ become JSON", (t) => {
  const record = (id) => ({ id, size: { width: 1 }, tags: [{ name: "a" }] });
  const [before, after] = copiesOf({ list: Array.from({ length: 200 }, (_, id) => record(id)) });
  after.get("list").get(100).set("id", -1);
  const conversions = ["toJSON", "entries"].map((name) => t.mock.method(Y.Map.prototype, name));
  assert.deepEqual(difference(before, after, "refused"), [
    { type: "splice", path: ["list"], index: 100, removed: 1, inserted: [record(-1)], ...FACTS },
  ]);
  assert.equal(conversions.flatMap(({ mock }) => mock.calls).length, 3);
});

test("old members come first, then new ones, then changes further down", () => {
  const [before, after] = copiesOf({ inner: { n: 1 }, notes: liveText("a"), gone: 1, kept: 1 });
  after.set("added", 1);
  after.get("inner").set("n", 2);
  after.get("notes").insert(1, "b");
  after.set("kept", 2);
  after.delete("gone");
  const records = difference(before, after, "refused").map(({ type, path }) => `${type} ${path}`);
  assert.deepEqual(records, [
    "delete gone",
    "update kept",
    "add added",
    "update inner,n",
    "splice notes",
  ]);
});

test('a list element keeps its member "__proto__"', () => {
  const [before, after] = copiesOf({ list: [{ id: 1 }] });
  after.get("list").get(0).set("__proto__", 2);
  assert.equal(
    JSON.stringify(difference(before, after, "refused")[0].inserted),
    '[{"id":1,"__proto__":2}]',
  );
});

test("a list gets the shortest splice of its JSON, whatever the kinds and histories of its elements", () => {
  for (let seed = 1; seed <= 500; ++seed) {
    const random = prng.create(seed);
    const pick = (...all) => prng.oneOf(random, all);
    const value = () =>
      pick(
        null,
        1,
        "a",
        liveText("a"),
        [1],
        { a: 1 },
        toShared([1]),
        toShared({ a: 1 }),
        toShared({ a: [{ b: 1 }] }),
      );
    const edit = (type) => {
      const key = type instanceof Y.Map ? pick("a", "b") : prng.int32(random, 0, type.length);
      const old = type.get(key);
      if ((old instanceof Y.Map || old instanceof Y.Array) && pick(true, true, false))
        return edit(old);
      if (old !== undefined && prng.bool(random)) type.delete(key);
      if (prng.bool(random))
        return type instanceof Y.Map ? type.set(key, value()) : type.insert(key, [value()]);
    };
    const [before, after] = copiesOf({ list: Array.from({ length: 4 }, value) });
    for (let count = 0; count < 4; ++count) edit(pick(before, after).get("list"));

    const mirror = plain(before);
    for (const change of difference(before, after, "refused")) {
      const removed = mirror.list.slice(change.index, change.index + change.removed);
      for (const end of [0, -1])
        assert.ok(!isDeepStrictEqual(removed.at(end), change.inserted.at(end)), `seed ${seed}`);
      repeat(mirror, change);
    }
    assert.deepEqual(mirror, plain(after), `seed ${seed}`);
  }
});
