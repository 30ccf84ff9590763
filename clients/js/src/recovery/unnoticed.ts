// Finds rejections that this client was not told of: the answer was lost, or went to another client
// that resent the same content. The hub then has the ID of a value, and still the value that it overwrote.
import * as Y from "yjs";
import type { MessageOf } from "../protocol/codec.js";
import {
  contains,
  deleteSetOfAll,
  idsOf,
  itemAt,
  structsIn,
  unitsIn,
} from "../document/updates.js";
import type { Struct } from "../document/updates.js";
import type { Edit } from "../queue/edit.js";

/** Whether the hub may have rejected a member's value in `doc`, which has not applied `missing` yet. */
export function holdsRejected(
  doc: Y.Doc,
  queue: readonly Edit[],
  { missing, complete, state_vector }: MessageOf<"subscribed">,
): boolean {
  if (doc.store.clients.size === 0 || (complete && queue.length === 0)) return false;
  const clocks = Y.decodeStateVector(state_vector);
  // A part of the log lacks the older deletions, so it says nothing about the values that precede it.
  const queued = complete
    ? queue
        .flatMap(({ update }) => idsOf(update))
        .filter(({ client, from }) => from < (clocks.get(client) ?? 0))
    : null;
  if (queued?.length === 0) return false;
  const deleted = deleteSetOfAll(missing.map(({ update }) => update));
  const isKept = (id?: Y.ID): boolean =>
    id !== undefined && id.clock < (clocks.get(id.client) ?? 0) && !Y.isDeleted(deleted, id);
  return unitsIn(deleted).some((units) =>
    structsIn(doc, units).some((item) => {
      if (!(item instanceof Y.Item) || item.parentSub === null) return false;
      const id = Y.createID(units.client, Math.max(units.clock, item.id.clock));
      return (
        isKept(
          id.clock > item.id.clock ? Y.createID(id.client, id.clock - 1) : item.left?.lastId,
        ) &&
        (!queued || contains(queued, id))
      );
    }),
  );
}

/** The live items of `doc` that `structs` would have replaced, had the hub not rejected them. Applying them would delete them, and set no value. */
export function keptAgainst(structs: Struct[], doc: Y.Doc): Y.Item[] {
  const isGone = (id: Y.ID): boolean =>
    id.clock < Y.getState(doc.store, id.client) && !itemAt(doc, id);
  return structs.flatMap((struct) => {
    const old =
      struct instanceof Y.Item && struct.origin && isGone(struct.id)
        ? itemAt(doc, struct.origin)
        : null;
    return old && !old.deleted ? [old] : [];
  });
}
