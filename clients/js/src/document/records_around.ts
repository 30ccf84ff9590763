// Finds the records that contain the writes of an update.
import * as Y from "yjs";
import { valueIn } from "../base/maps.js";
import { rangeOf, structsIn, unitsIn } from "./updates.js";

export const holderOf = (item: Y.Item): Y.Item | null =>
  (item.parent as Y.AbstractType<unknown>)._item;
/** A shared type in a list or map. So here a list or text that is a member counts as a record too. */
export const isRecord = (struct: unknown): struct is Y.Item =>
  struct instanceof Y.Item &&
  !struct.deleted &&
  struct.content instanceof Y.ContentType &&
  (struct.parentSub !== null || struct.parent instanceof Y.Array);

/** By document and update: the IDs of the records that it writes in. */
const known = new WeakMap<Y.Doc, WeakMap<Uint8Array, Y.ID[]>>();

export function recordsAround(update: Uint8Array, doc: Y.Doc): Y.ID[] {
  const surroundings = valueIn(known, doc, () => new WeakMap());
  if (!surroundings.has(update)) {
    const { structs, ds } = Y.decodeUpdate(update);
    const holders = new Set<Y.Item>();
    for (const struct of [...structs.map(rangeOf), ...unitsIn(ds)].flatMap((units) =>
      structsIn(doc, units),
    )) {
      for (
        let holder = struct instanceof Y.Item ? holderOf(struct) : null;
        holder && !holders.has(holder);
        holder = holderOf(holder)
      )
        holders.add(holder);
    }
    surroundings.set(
      update,
      [...holders].filter(isRecord).map(({ id }) => id),
    );
  }
  return surroundings.get(update)!;
}
