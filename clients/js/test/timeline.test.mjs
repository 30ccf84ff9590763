// The versions of a document between its rejected edits.
import assert from "node:assert/strict";
import test from "node:test";
import * as Y from "yjs";
import { fill } from "../dist/json.js";
import { Timeline } from "../dist/resume/timeline.js";
import { documentOf, rangeOf, unitsIn } from "../dist/updates.js";

test("a timeline does not copy a list that only a valid edit has changed", () => {
  const local = new Y.Doc();
  const data = local.getMap("data");
  fill(data, { title: "Plan", list: Array.from({ length: 200 }, (_, id) => ({ id })) });
  const [confirmed, queue] = [[Y.encodeStateAsUpdate(local)], []];
  local.on("update", (update) => queue.push({ update }));
  data.get("list").delete(100);
  data.set("title", null);

  const [valid, rejected] = queue.map(({ update }) => Y.decodeUpdate(update)).map(({ structs, ds }) => ({ inserted: structs.map(rangeOf), deleted: unitsIn(ds) }));
  const rebuilt = documentOf([...confirmed, queue[0].update]);
  const timeline = new Timeline(local, { confirmed, queue, rebuilt }, [rejected], [...valid.deleted, ...rejected.deleted]);
  const versions = [0, 1].map((count) => timeline.after(count).json(timeline.doc.get("data")));
  assert.deepEqual(versions, [rebuilt.getMap("data").toJSON(), data.toJSON()]);
  const { length } = [...timeline.doc.store.clients.values()].flat();
  assert.ok(length < 10, `${length} structs`);
});
