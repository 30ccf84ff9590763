// Finds the queued writes inside records that another client has moved or removed. The object lacks them, so
// their author must be told. A client cannot always tell a move from a removal.
import * as Y from "yjs";
import { SynclineError } from "../error.js";
import { idKey } from "../insertions.js";
import type { Edit } from "../queue/queue.js";
import { writesOf } from "../recovery/writes.js";
import type { Write } from "../recovery/writes.js";
import { idsOf, itemAt, rangeOf, structsIn, unitsIn } from "../updates.js";

/** The error for a move, or for writes inside an element, that another client's move has overtaken. */
export function movedMeanwhile(what: "a move was" | "writes were", url: string): SynclineError {
  return new SynclineError(409, "moved_meanwhile", `${what} undone because another client has moved, changed or removed the record in ${url}`);
}

const holderOf = (item: Y.Item): Y.Item | null => (item.parent as Y.AbstractType<unknown>)._item;
/** A shared type in a list, or a map in a map. */
const isRecord = (struct: unknown): struct is Y.Item =>
  struct instanceof Y.Item && !struct.deleted && struct.content instanceof Y.ContentType && (struct.parentSub === null ? struct.parent instanceof Y.Array : struct.content.type instanceof Y.Map);

/** By update: the IDs of the records that it writes in. */
const surroundings = new WeakMap<Uint8Array, Y.ID[]>();

function recordsAround(update: Uint8Array, doc: Y.Doc): Y.ID[] {
  if (!surroundings.has(update)) {
    const { structs, ds } = Y.decodeUpdate(update);
    const holders = new Set<Y.Item>();
    for (const struct of [...structs.map(rangeOf), ...unitsIn(ds)].flatMap((units) => structsIn(doc, units))) {
      for (let holder = struct instanceof Y.Item ? holderOf(struct) : null; holder && !holders.has(holder); holder = holderOf(holder)) holders.add(holder);
    }
    surroundings.set(update, [...holders].filter(isRecord).map(({ id }) => id));
  }
  return surroundings.get(update)!;
}

/** The writes of `edit`, which `doc` has applied, inside the live records of `doc` that are gone. */
export function writesOvertaken({ update, relayed }: Edit, doc: Y.Doc, isGone: (element: Y.ID) => boolean): Write[] {
  const gone = new Set(relayed ? [] : recordsAround(update, doc).filter(isGone).map((id) => itemAt(doc, id)).filter(isRecord));
  if (gone.size === 0) return [];
  const isInside = (id: Y.ID): boolean => {
    let holder = itemAt(doc, id);
    do holder = holder && holderOf(holder);
    while (holder && !gone.has(holder));
    return holder !== null;
  };
  const isShown = (id: Y.ID, len: number): boolean => structsIn(doc, { ...id, len }).some(({ deleted }) => !deleted);
  return writesOf(update, doc, { inserted: (id, len) => isInside(id) && isShown(id, len), deleted: isInside });
}

/**
 * The writes of `queue` inside the records that `updates`, which `doc` lacks, remove. `accepted` has the hub's clocks at
 * a catch-up. Otherwise only possible moves count: more would fill the rejected edits of a game that removes its entities.
 */
export function overtakenBy(updates: Uint8Array[], queue: readonly Edit[], doc: Y.Doc, accepted?: Map<number, number>): Write[] {
  if (queue.length === 0) return [];
  const removing = updates.map((update) => Y.decodeUpdate(update)).filter(({ structs }) => accepted || structs.length > 0);
  const removed = removing.flatMap(({ ds }) => unitsIn(ds)).flatMap((units) => structsIn(doc, units)).filter(isRecord);
  const records = new Set(removed.filter(({ parentSub }) => accepted || parentSub === null).map(({ id }) => idKey(id)));
  const isAccepted = ({ update }: Edit): boolean => {
    const ids = idsOf(update);
    return ids.length > 0 && ids.every(({ client, to }) => to <= (accepted?.get(client) ?? 0));
  };
  const writesIn = (edit: Edit): Write[] => {
    const writes = writesOvertaken(edit, doc, (id) => records.has(idKey(id)));
    return writes.length > 0 && isAccepted(edit) ? [] : writes;
  };
  return records.size === 0 ? [] : queue.flatMap(writesIn);
}
