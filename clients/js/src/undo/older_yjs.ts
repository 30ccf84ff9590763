// A repair for Yjs before 13.6.31. It changes nothing with later versions.
import * as Y from "yjs";
import { tailsSince } from "../document/updates.js";

const isItem = (struct: unknown): struct is Y.Item => struct instanceof Y.Item;

/**
 * Moves the members that an undo has restored in `transaction` into their own map's chain.
 *
 * When it restores a removed map, Yjs can link a member's copy behind an item of the removed map.
 * Other clients would then store the copy in the removed map, and never show it.
 */
export function relinkRestoredMembers(transaction: Y.Transaction): void {
  const { doc, beforeState } = transaction;
  for (const item of tailsSince(doc, beforeState).flatMap(({ structs }) =>
    structs.filter(isItem),
  )) {
    if (!item.left || item.left.parent === item.parent) continue;
    const isDisplaced = (other: Y.Item): boolean =>
      other.parent === item.parent &&
      other.parentSub === item.parentSub &&
      !other.right &&
      other.id.clock < (beforeState.get(other.id.client) ?? 0);
    const displaced =
      [...doc.store.clients.values()].flat().filter(isItem).find(isDisplaced) ?? null;
    item.left.right = null;
    item.left = displaced;
    item.origin = displaced?.lastId ?? null;
    if (displaced) displaced.right = item;
    displaced?.delete(transaction);
  }
}
