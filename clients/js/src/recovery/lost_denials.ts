// Asks the hub again about a reapplied insertion whose answer was lost.
//
// The hub keeps a denied element or character as a tombstone, which looks like one that another client has deleted.
// If it gets that insertion again, it rejects the former with `refused_before`, and acknowledges the latter.
import * as Y from "yjs";
import type { Edit } from "../queue/queue.js";
import { deletionsFrom, itemAt, originAt, rangeOf, sliceOf, structsIn, updateOf } from "../updates.js";
import type { Struct } from "../updates.js";
import type { Translation } from "./translation.js";

/**
 * An edit that repeats one insertion among `structs`, which `before` shows and `doc` has as a tombstone. It changes
 * nothing at the hub. Returns null if there is none, or if the structs keep their IDs and so are sent again anyway.
 */
export function repeatedInsertion(structs: Struct[], before: Y.Doc, doc: Y.Doc, ids: Translation): Edit | null {
  for (const struct of structs) {
    if (!(struct instanceof Y.Item) || !struct.countable || !ids.hasReached(struct.id) || ids.keeps(rangeOf(struct))) continue;
    for (const { clock, len, to } of ids.runsIn(rangeOf(struct))) {
      const [old, item] = [{ client: struct.id.client, clock, len }, itemAt(doc, to)];
      if (!item?.deleted || item.parentSub !== null || ids.yieldsAny(old) || structsIn(before, old).every(({ deleted }) => deleted)) continue;
      const copy = new Y.Item(to, null, originAt(item, to.clock), null, item.rightOrigin, item.parent, null, sliceOf(struct, old).content);
      return { update: updateOf([copy], deletionsFrom([])), marks: [], relayed: false, viaView: false, restores: false };
    }
  }
  return null;
}
