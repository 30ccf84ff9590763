// Finds the items of a Yjs list without passing the deleted ones at its ends. A queue collects those for ever.
import * as Y from "yjs";
import { itemAt } from "./updates.js";

type List = Pick<Y.AbstractType<unknown>, "doc" | "_start" | "_length">;

/** The first item that the last search of each list found. */
const starts = new WeakMap<List, Y.ID>();
const removals = new WeakMap<Y.Transaction, Map<unknown, Set<Y.Item>>>();

/** The items that hold the list's elements, and its deleted items in `also`, in order. */
export function liveItems(list: List, also?: ReadonlySet<Y.Item>): Y.Item[] {
  const start = starts.get(list);
  const known = start && itemAt(list.doc!, start);
  // A rollback frees IDs for other items.
  let right = known?.parent === list && known.parentSub === null ? known : list._start;
  let left = right?.left ?? null;
  let missing = list._length + (also?.size ?? 0);
  const [before, after]: [Y.Item[], Y.Item[]] = [[], []];
  const visit = (item: Y.Item, found: Y.Item[]): void => {
    const count = item.deleted ? Number(also?.has(item) ?? false) : item.countable ? item.length : 0;
    if (count > 0) found.push(item);
    missing -= count;
  };
  for (; missing > 0 && (left || right); left = left?.left ?? null, right = right?.right ?? null) {
    if (right) visit(right, after);
    if (left) visit(left, before);
  }
  const items = before.length > 0 ? before.reverse().concat(after) : after;
  if (items[0]) starts.set(list, items[0].id);
  return items;
}

/** The items that were in the list before the event's transaction, and are deleted by it. */
export function removedItems(event: Y.YEvent<Y.AbstractType<unknown>>): ReadonlySet<Y.Item> | undefined {
  const { transaction } = event;
  let byList = removals.get(transaction);
  if (!byList) {
    const found = (byList = new Map<unknown, Set<Y.Item>>());
    Y.iterateDeletedStructs(transaction, transaction.deleteSet, (item) => {
      if (item instanceof Y.Item && item.parentSub === null && !event.adds(item)) found.set(item.parent, (found.get(item.parent) ?? new Set<Y.Item>()).add(item));
    });
    removals.set(transaction, byList);
  }
  return byList.get(event.target);
}
