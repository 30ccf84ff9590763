// Asks the hub again about an insertion whose answer was lost.
//
// The hub keeps a denied element or character as a tombstone, which looks like one that another client has deleted.
// If it gets that insertion again, it rejects the former with `refused_before`, and acknowledges the latter.
import * as Y from "yjs";
import { recordsAround } from "../document/records_around.js";
import {
  deleteSetOfAll,
  deletionsFrom,
  itemAt,
  originAt,
  rangeOf,
  sliceOf,
  unitsInserted,
  updateOf,
} from "../document/updates.js";
import type { Struct } from "../document/updates.js";
import { plainEdit } from "../queue/edit.js";
import type { Edit } from "../queue/edit.js";
import { hasReached } from "../rejected/overtaken.js";
import type { Translation } from "./translation.js";

/** An edit that repeats one insertion among `structs` that `doc` has as a tombstone, or null. It changes nothing at the hub. */
export function repeatedInsertion(structs: Struct[], doc: Y.Doc, ids: Translation): Edit | null {
  for (const struct of structs) {
    if (!(struct instanceof Y.Item) || !struct.countable || !ids.hasReached(struct.id)) continue;
    for (const { clock, len, to } of ids.runsIn(rangeOf(struct))) {
      const [old, item] = [{ client: struct.id.client, clock, len }, itemAt(doc, to)];
      if (!item?.deleted || item.parentSub !== null || ids.yieldsAny(old)) continue;
      const copy = new Y.Item(
        to,
        null,
        originAt(item, to.clock),
        null,
        item.rightOrigin,
        item.parent,
        null,
        sliceOf(struct, old).content,
      );
      return plainEdit(updateOf([copy], deletionsFrom([])));
    }
  }
  return null;
}

/**
 * Whether the hub's `updates` delete a record that a queued edit inserts, and an unsent one writes in. If the hub has
 * denied the record, applying them to `doc` would report that write as overtaken.
 */
export function deletesUsedRecord(
  updates: Uint8Array[],
  queue: readonly Edit[],
  doc: Y.Doc,
  clocks: Map<number, number>,
): boolean {
  const reached = new Set(queue.filter((edit) => !edit.relayed && hasReached(edit, clocks)));
  if (reached.size === 0) return false;
  const inserted = deletionsFrom([...reached].flatMap(({ update }) => unitsInserted(update)));
  const used = queue
    .flatMap((edit) => (reached.has(edit) ? [] : recordsAround(edit.update, doc)))
    .filter((id) => Y.isDeleted(inserted, id));
  if (used.length === 0) return false;
  const deleted = deleteSetOfAll(updates);
  return used.some((id) => Y.isDeleted(deleted, id));
}
