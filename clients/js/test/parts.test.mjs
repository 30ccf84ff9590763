// Dividing an update into its single writes.
import assert from "node:assert/strict";
import test from "node:test";
import * as Y from "yjs";
import { partsOf } from "../dist/queue/parts.js";
import { deletionsFrom, updateOf } from "../dist/document/updates.js";

/** Makes `writes` on a copy of `hub`, and applies their parts to `hub`. Returns its content after each. */
function stages(hub, writes, { gc = true, viaView = false } = {}) {
  const doc = new Y.Doc({ gc });
  Y.applyUpdate(doc, Y.encodeStateAsUpdate(hub));
  writes(doc.getMap("data"));
  return partsOf(Y.encodeStateAsUpdate(doc, Y.encodeStateVector(hub)), doc, viaView).map(
    ({ structs, deletes }) => {
      Y.applyUpdate(hub, updateOf(structs, deletionsFrom(deletes)));
      return hub.getMap("data").toJSON();
    },
  );
}

function hubWith(content) {
  const hub = new Y.Doc();
  for (const [key, value] of Object.entries(content)) hub.getMap("data").set(key, value);
  return hub;
}

test("each write is a part, and a place has its old value until it has the new one", () => {
  for (const gc of [true, false]) {
    const hub = hubWith({
      n: 1,
      twice: 1,
      gone: 1,
      map: new Y.Map([["in", new Y.Map([["x", 1]])]]),
      list: Y.Array.from(["a", "b"]),
    });
    let content = hub.getMap("data").toJSON();
    const changes = [
      { n: 2 },
      { twice: 3 },
      { map: "none" },
      { list: ["a", "c"] },
      { new: { list: [1, 2], y: 1 } },
      { long: ["d", "e"] },
    ];
    const expected = changes.map((change) => (content = { ...content, ...change }));
    const { gone, ...last } = content;
    const writes = (data) => {
      data.set("n", 2);
      data.set("twice", 2);
      data.set("twice", 3);
      data.set("map", "none");
      data.delete("gone");
      data.get("list").delete(1);
      data.get("list").insert(1, ["c"]);
      data.set(
        "new",
        new Y.Map([
          ["list", Y.Array.from([1, 2])],
          ["y", 1],
        ]),
      );
      data.set("long", Y.Array.from(["d", "e"]));
    };
    assert.deepEqual(stages(hub, writes, { gc }), [...expected, last]);
  }
});

test("a part with the tombstone of an overwritten member is hollow", () => {
  const doc = new Y.Doc();
  for (const [key, value] of [
    ["a", 1],
    ["n", 1],
    ["b", 1],
    ["n", 2],
  ])
    doc.getMap("data").set(key, value);
  const parts = partsOf(Y.encodeStateAsUpdate(doc), doc, true);
  assert.deepEqual(
    parts.map(({ head, hollow }) => [head.content.getContent()[0], hollow]),
    [
      [1, false],
      [1, true],
      [2, false],
    ],
  );
});

test("appended elements are a part each, and a view's deletion belongs to the first", () => {
  const writes = (data) => {
    data.get("list").push([1, 2, 3]);
    data.get("list").delete(0);
  };
  const lists = (viaView) =>
    stages(hubWith({ list: Y.Array.from([0]) }), writes, { viaView }).map(({ list }) => list);
  assert.deepEqual(lists(true), [[1], [1, 2], [1, 2, 3]]);
  assert.deepEqual(lists(false), [
    [0, 1],
    [0, 1, 2],
    [1, 2, 3],
  ]);
});
