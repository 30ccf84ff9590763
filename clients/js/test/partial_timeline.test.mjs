// Seeded: a timeline that copies only the changed types gives the patches of one that copies the whole document.
import assert from "node:assert/strict";
import test from "node:test";
import * as prng from "lib0/prng";
import * as Y from "yjs";
import { SynclineError } from "../dist/base/error.js";
import { queued } from "../dist/queue/edit.js";
import { Rebase } from "../dist/recovery/rebase.js";
import { describe } from "../dist/rejected/resume/describe.js";
import { documentOf } from "../dist/document/updates.js";

const invalid = {
  kind: "rejected",
  error: new SynclineError(422, "schema", "invalid"),
  paths: [],
  partly: false,
};
const origin = { maps: new Map(), whyLost: new SynclineError(409, "depends_on_refused", "lost") };

function typesIn(value) {
  if (!(value instanceof Y.AbstractType)) return [];
  const children =
    value instanceof Y.Map ? [...value.values()] : value instanceof Y.Array ? value.toArray() : [];
  return [value, ...children.flatMap(typesIn)];
}

class Author {
  made = 0;

  constructor(seed) {
    this.random = prng.create(seed);
  }

  upTo(max) {
    return prng.int32(this.random, 0, max);
  }

  /** Some records have no key, and some share theirs. */
  record(depth) {
    const members = [["n", ++this.made]];
    if (this.upTo(3)) members.push(["id", this.upTo(3) ? this.made : 1]);
    if (depth > 0)
      members.push([
        "list",
        Y.Array.from(Array.from({ length: this.upTo(3) }, () => this.value(depth - 1))),
      ]);
    if (depth > 0 && this.upTo(1))
      members.push(["map", this.record(depth - 1)], ["text", new Y.Text("abc")]);
    return new Y.Map(members);
  }

  value(depth) {
    return this.upTo(2) ? this.record(depth) : ++this.made;
  }

  edit(doc) {
    const type = prng.oneOf(this.random, typesIn(doc.getMap("data")));
    const key = prng.oneOf(this.random, ["n", "id", "map", "other"]);
    if (type instanceof Y.Map)
      return this.upTo(3) ? type.set(key, this.value(1)) : type.delete(key);
    if (type.length > 0 && this.upTo(1)) return type.delete(this.upTo(type.length - 1), 1);
    return type.insert(this.upTo(type.length), type instanceof Y.Text ? "x" : [this.value(1)]);
  }
}

/** The order of a patch's `names` and `holds` means nothing. */
const normalized = (parts) =>
  JSON.parse(
    JSON.stringify(parts, (key, value) =>
      key === "names" || key === "holds" ? [...value].sort() : value,
    ),
  );

test("a partial timeline gives the same patches as a whole one", () => {
  let reports = 0;
  for (let seed = 1; seed <= 300; ++seed) {
    const [author, room] = [new Author(seed), new Y.Doc()];
    for (const key of ["a", "b"]) room.getMap("data").set(key, author.record(3));
    for (let n = 0; n < 4; ++n) author.edit(room);
    const [confirmed, items] = [[Y.encodeStateAsUpdate(room)], []];
    const local = documentOf(confirmed);
    // An undo manager keeps deleted content.
    if (seed % 2) new Y.UndoManager(local.getMap("data"));
    local.on("update", (update) =>
      items.push(
        queued(
          { update, marks: [], relayed: false, viaView: false, restores: false },
          items.length + 1,
        ),
      ),
    );
    for (let n = author.upTo(5); n >= 0; --n)
      local.transact(() => [author.edit(local), author.upTo(3) || author.edit(local)]);

    const outcomes = new Map(items.filter(() => author.upTo(1)).map((item) => [item, invalid]));
    const hub = {
      url: "comm://example.org/board",
      rules: { judges: false },
      incarnation: "a",
      updates: confirmed,
    };
    const { doc, rejected } = new Rebase(local, hub, items, outcomes, origin).proceed({
      items,
      awaited: -1,
      base: confirmed,
    });
    const content = local.getMap("data").toJSON();
    const [partial, whole] = [doc, undefined].map((rebuilt) =>
      normalized(describe(rejected, () => ({ confirmed, queue: items, rebuilt }))),
    );
    assert.deepEqual([seed, partial, local.getMap("data").toJSON()], [seed, whole, content]);
    reports += rejected.length;
  }
  assert.ok(reports > 300, `${reports} reports`);
});
