// The versions of a document between its rejected edits.
import assert from "node:assert/strict";
import test from "node:test";
import * as Y from "yjs";
import { fill } from "../dist/document/json.js";
import { surroundingsOf } from "../dist/rejected/resume/patch_builder.js";
import { Timeline } from "../dist/rejected/resume/timeline.js";
import { documentOf, rangeOf, unitsIn } from "../dist/document/updates.js";

/** Makes `valid` and then `rejected` on `content`. Returns their timeline, and the JSON before and after the latter. */
function timelineOf(content, valid, rejected) {
  const local = new Y.Doc();
  const data = local.getMap("data");
  fill(data, content);
  const [confirmed, queue] = [[Y.encodeStateAsUpdate(local)], []];
  local.on("update", (update) => queue.push({ update }));
  for (const edit of [valid, rejected]) local.transact(() => edit(data));
  const effects = queue
    .map(({ update }) => Y.decodeUpdate(update))
    .map(({ structs, ds }) => ({ inserted: structs.map(rangeOf), deleted: unitsIn(ds) }));
  const rebuilt = documentOf([...confirmed, queue[0].update]);
  const timeline = new Timeline(
    local,
    { confirmed, queue, rebuilt },
    [effects[1]],
    effects.flatMap(({ deleted }) => deleted),
  );
  return { timeline, local, expected: [rebuilt.getMap("data").toJSON(), data.toJSON()] };
}

const records = Array.from({ length: 200 }, (_, id) => ({ id, tags: [id], size: { hours: id } }));
const EDITS = {
  "a list that only a valid edit has changed": [
    (data) => data.get("list").delete(100),
    (data) => data.set("title", null),
  ],
  "a list around the rejected edit": [
    (data) => data.get("list").delete(100),
    (data) => data.get("list").get(150).set("id", null),
  ],
  "a map around it": [
    (data) => data.get("byId").delete("100"),
    (data) => data.get("byId").get("150").get("tags").push([null]),
  ],
  "a list around several": [
    (data) => data.get("list").insert(0, [1, 2]),
    (data) => [199, 5, 6].forEach((at) => data.get("list").get(at).get("size").delete("hours")),
  ],
  "a list between two changed types": [
    (data) => data.get("list").delete(0),
    (data) => [data, data.get("list").get(0).get("size")].forEach((map) => map.set("hours", null)),
  ],
};

for (const [name, [valid, rejected]] of Object.entries(EDITS)) {
  test(`a timeline does not copy ${name}`, () => {
    const { timeline, local, expected } = timelineOf(
      { title: "Plan", list: records, byId: { ...records } },
      valid,
      rejected,
    );
    assert.deepEqual(
      [0, 1].map((count) => timeline.after(count).json(timeline.doc.get("data"))),
      expected,
    );
    assert.deepEqual(local.getMap("data").toJSON(), expected[1]);
    const { length } = [...timeline.doc.store.clients.values()].flat();
    assert.ok(length < 40, `${length} structs`);
  });
}

test("the first search for a key finds what the index finds", () => {
  const content = {
    list: [{ id: 1 }, { id: "1" }, { key: 1 }, { id: 2, parts: [{ id: 1 }] }],
    done: [{ id: 1 }],
  };
  const { timeline, local } = timelineOf(
    content,
    (data) => data.get("list").push([{ id: 1 }]),
    (data) => data.get("done").delete(0),
  );
  const [before, record] = [timeline.after(0), local.getMap("data").get("list").get(0)];
  const surroundings = surroundingsOf(before);
  const [first, second] = [0, 1].map(() =>
    surroundings.namesakes(timeline.doc.get("data"), record, before).map(({ id }) => id),
  );
  assert.equal(first.length, 4);
  assert.deepEqual(first, second);
});
