// Finds the queued edits that replace or remove a value which a restore has undone. Reapplying such an edit would
// miss the restored value, so its author gets a report instead.
// src/sync/recovery/overruled_edits.hpp has the same rules.
import * as Y from "yjs";
import { deletionsOf, idKey } from "../document/insertions.js";
import { deletionsFrom, itemAt, unitsIn } from "../document/updates.js";
import type { Decoded } from "../document/updates.js";
import type { Edit } from "../queue/edit.js";
import type { Reapplier } from "./reapply.js";
import type { Type } from "./targets.js";

/**
 * Whether `edit` replaces a list element that the restore has removed, or removes a member that now has another
 * value. Call it before `edit` is reapplied.
 */
export function isOverruled(edit: Edit, { structs, ds }: Decoded, reapplier: Reapplier): boolean {
  const { docs, absent } = reapplier;
  const { before, ids, targets } = docs;
  const items = structs.filter((struct) => struct instanceof Y.Item);
  if (items.length > 0 && items.every(({ lastId }) => ids.hasReached(lastId))) return false;

  const marked = deletionsFrom(edit.marks);
  // An earlier edit's replacement that was overruled has yielded to the restored element, or was undone.
  const isGone = (id: Y.ID): boolean =>
    !ids.find(id) &&
    (ids.isDropped(id) || ids.yields(id.client, id.clock) || absent.undone.has(idKey(id)));
  const replacesUndone = (item: Y.Item): boolean =>
    item.origin !== null &&
    Y.isDeleted(marked, item.id) &&
    Y.isDeleted(ds, item.origin) &&
    isGone(item.origin) &&
    docs.targetOf(item, edit)?.key === null;
  if (items.some(replacesUndone)) return true;

  const reached = deletionsFrom(docs.translated(absent.withOriginals(unitsIn(ds))));
  // The old document lacks another tab's edit, so only an origin shows that it sets a member.
  const overwritten = new Set(items.map(({ origin }) => origin && idKey(origin)));
  return deletionsOf(edit.update, before).some(({ id, parent, key }) => {
    const now = key !== null && targets.typeOf(parent)?._map.get(key);
    if (!now || now.deleted || Y.isDeleted(reached, now.lastId)) return false;
    const { lastId } = (itemAt(before, id)!.parent as Type)._map.get(key)!;
    return Y.isDeleted(ds, lastId) && !overwritten.has(idKey(lastId));
  });
}
