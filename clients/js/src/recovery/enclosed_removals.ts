// Describes what a rejected edit has deleted inside a container that a later edit has removed. The old document has
// forgotten those places. If the container is back, its removal can be resumed only after these deletions.
import * as Y from "yjs";
import { deletionsOf, isLive } from "../document/insertions.js";
import { deleteSetOf, itemAt } from "../document/updates.js";
import type { Queued } from "../queue/edit.js";
import { writesOf } from "../rejected/writes.js";
import type { TracedWrite } from "../rejected/writes.js";
import type { DocumentPair } from "./document_pair.js";
import type { Type } from "./targets.js";

/** The new document must be complete. */
export function enclosedRemovals(item: Queued, { before, doc, ids }: DocumentPair): TracedWrite[] {
  const { update, unapplied } = item;
  if (unapplied) return [];
  const deleted = deleteSetOf(update);
  const isEnclosed = (id: Y.ID): boolean => {
    const old = itemAt(before, id);
    if (old && !(old.parent as Type)._item?.deleted) return false;
    if (!isLive(doc, id) || !Y.compareIDs(ids.find(id), id)) return false;
    const container = (itemAt(doc, id)!.parent as Type)._item;
    return container !== null && !Y.isDeleted(deleted, container.id);
  };
  // Describing writes is costly, and usually there are none.
  if (!deletionsOf(update, doc).some(({ id }) => isEnclosed(id))) return [];
  const writes = writesOf(update, doc, { inserted: () => false, deleted: isEnclosed });
  // Their patch is made together with those of the old document's other edits.
  for (const { origin } of writes) Object.assign(origin!.source, { doc: before, edits: [item] });
  return writes;
}
