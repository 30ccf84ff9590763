// The initial content of merged creations that is left out, because their rivals have deleted theirs.
// The two may have differed, so the writer gets a report.
import * as Y from "yjs";
import { isLive, itemsIn } from "../document/insertions.js";
import {
  deletionsFrom,
  inside,
  itemAt,
  outside,
  rangeOf,
  sliceOf,
  unitAt,
  updateOf,
} from "../document/updates.js";
import type { Struct, Units } from "../document/updates.js";
import type { Edit } from "../queue/edit.js";
import { writesOf } from "../rejected/writes.js";
import type { Write } from "../rejected/writes.js";

/** The unit `id` of `doc` and all units inside it. Null if `doc` lacks it, or one of them is not `initial`. */
export function uneditedUnits(doc: Y.Doc, id: Y.ID, initial: Units): Units[] | null {
  const inner = ({ content }: Y.Item): Units[] =>
    content instanceof Y.ContentType
      ? [...itemsIn(content.type)].flatMap((item) => [rangeOf(item), ...inner(item)])
      : [];
  if (!isLive(doc, id)) return null;
  const units = [unitAt(id), ...inner(itemAt(doc, id)!)];
  return outside(units, deletionsFrom([initial])).length === 0 ? units : null;
}

/** The writes of `edits`, which `doc` has applied, that insert the `dropped` units. */
export function droppedWrites(edits: readonly Edit[], doc: Y.Doc, dropped: Units[]): Write[] {
  if (dropped.length === 0) return [];
  const units = deletionsFrom(dropped);
  // A write describes a whole struct.
  const divide = (struct: Struct): Struct[] =>
    struct instanceof Y.Item
      ? [...inside([rangeOf(struct)], units), ...outside([rangeOf(struct)], units)]
          .sort((a, b) => a.clock - b.clock)
          .map((part) => sliceOf(struct, part))
      : [struct];
  return edits.flatMap(({ update, marks }) => {
    if (marks.length === 0) return [];
    const divided = updateOf(Y.decodeUpdate(update).structs.flatMap(divide), deletionsFrom([]));
    return writesOf(divided, doc, {
      inserted: (id) => Y.isDeleted(units, id),
      deleted: () => false,
    });
  });
}
