// Yjs overwrites both halves of a surrogate pair that an edit splits. Change records must say so.
import assert from "node:assert/strict";
import { liveText } from "../dist/index.js";
import { pair } from "./pair.mjs";
import { repeat } from "./scenario.mjs";

const EDITS = [
  ["an insertion", (text) => text.insert(2, "x"), "a\ufffdx\ufffd😁b"],
  ["the deletion of a first half", (text) => text.delete(1, 1), "a\ufffd😁b"],
  ["the deletion of a second half", (text) => text.delete(2, 1), "a\ufffd😁b"],
  ["a deletion across two pairs", (text) => text.delete(2, 2), "a\ufffd\ufffdb"],
  ["a format", (text) => text.format(0, 2, { bold: true }), "a\ufffd\ufffd😁b"],
  [
    "an insertion that is deleted again",
    (text) => (text.insert(2, "x"), text.delete(2, 1)),
    "a\ufffd\ufffd😁b",
  ],
  [
    "an insertion into a new pair",
    (text) => (text.insert(0, "😂"), text.insert(1, "x")),
    "\ufffdx\ufffda😀😁b",
  ],
  [
    "an insertion beside an assignment",
    (text, view) => (text.insert(4, "x"), (view.notes = "c 😀\ufffdx\ufffdb d")),
    "c 😀\ufffdx\ufffdb d",
  ],
];

for (const [name, edit, expected] of EDITS) {
  pair(
    `change records follow ${name} that splits a surrogate pair`,
    { notes: liveText("a😀😁b") },
    async ({ alice, bob, mine, shared }) => {
      const mirrors = [alice, bob].map((object) => {
        const mirror = object.toJSON();
        object.on("changed", (changes) => changes.forEach((change) => repeat(mirror, change)));
        return mirror;
      });
      alice.transact((data) => edit(data.get("notes"), mine));
      await shared();
      assert.deepEqual([...mirrors, bob.toJSON()], Array(3).fill({ notes: expected }));
    },
  );
}

pair(
  "an edit before a replacement character has only its own record",
  { notes: liveText("a\ufffdb") },
  ({ alice }) => {
    const splices = [];
    alice.on("changed", (changes) =>
      splices.push(...changes.map(({ index, removed, inserted }) => [index, removed, inserted])),
    );
    alice.data.get("notes").insert(1, "x");
    assert.deepEqual(splices, [[1, 0, "x"]]);
  },
);
