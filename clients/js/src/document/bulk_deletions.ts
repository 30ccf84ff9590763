// Keeps the removal of many scattered records linear. Yjs merges the collected members of each record
// with a splice of its own, which shifts all later structs. This merges them in one pass beforehand.
import * as Y from "yjs";
import type { Deletions } from "./updates.js";

/** With fewer deleted ranges of one client, Yjs's splices cost less than a pass over its structs. */
const RANGES_MIN = 128;

/** Call it before the observers of `transaction` run. */
export function collectInBulkAfter(transaction: Y.Transaction): void {
  const { doc, deleteSet } = transaction;
  if (!doc.gc || ![...deleteSet.clients.values()].some(({ length }) => length >= RANGES_MIN))
    return;
  // The listener is added now so that it runs last: the others read deleted content, or keep it for an undo.
  // Yjs's cleanup of formats reads it even later.
  doc.once(
    "afterTransaction",
    (ended) =>
      ended === transaction && !ended._needFormattingCleanup && collectInBulk(doc, deleteSet),
  );
}

/** Does the costly part of `Y.tryGc`, which must follow. `deleteSet` is sorted. */
export function collectInBulk(doc: Y.Doc, deleteSet: Deletions): void {
  for (const [client, { length }] of deleteSet.clients)
    if (length >= RANGES_MIN) collect(doc, deleteSet, client);
}

function collect(doc: Y.Doc, deleteSet: Deletions, client: number): void {
  const structs = doc.store.clients.get(client)!;
  // From right to left, as in Yjs.
  for (const { clock, len } of [...deleteSet.clients.get(client)!].reverse()) {
    for (
      let at = Y.findIndexSS(structs, clock);
      at < structs.length && structs[at]!.id.clock < clock + len;
      ++at
    ) {
      const struct = structs[at];
      if (struct instanceof Y.Item && struct.deleted && !struct.keep && doc.gcFilter(struct))
        struct.gc(doc.store, false);
    }
  }
  let length = 0;
  for (const struct of structs) {
    const left = structs[length - 1];
    if (struct instanceof Y.GC && left instanceof Y.GC && Y.isDeleted(deleteSet, struct.id))
      left.mergeWith(struct);
    else structs[length++] = struct;
  }
  structs.length = length;
}
