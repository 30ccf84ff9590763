// Finds the items of a Yjs list without passing the deleted ones at its ends. A queue collects those for ever.
import type * as Y from "yjs";
import { itemAt } from "./updates.js";

type List = Pick<Y.AbstractType<unknown>, "doc" | "_start" | "_length">;

/** The first item that the last search of each list found. */
const starts = new WeakMap<List, Y.ID>();

/** The items that hold the list's elements, in order. */
export function liveItems(list: List): Y.Item[] {
  const start = starts.get(list);
  const known = start && itemAt(list.doc!, start);
  // A rollback frees IDs for other items.
  const first = known?.parent === list && known.parentSub === null ? known : list._start;
  const items = itemsAround(first, list._length, (item) =>
    !item.deleted && item.countable ? item.length : 0,
  );
  if (items[0]) starts.set(list, items[0].id);
  return items;
}

/** The items that count, in order. Searches both ways from `start`, until their counts add up to `missing`. */
export function itemsAround(
  start: Y.Item | null,
  missing: number,
  countOf: (item: Y.Item) => number,
): Y.Item[] {
  const [before, after]: [Y.Item[], Y.Item[]] = [[], []];
  const visit = (item: Y.Item, found: Y.Item[]): void => {
    const count = countOf(item);
    if (count > 0) found.push(item);
    missing -= count;
  };
  for (
    let left = start?.left, right = start;
    missing > 0 && (left || right);
    left = left?.left, right = right?.right ?? null
  ) {
    if (right) visit(right, after);
    if (left) visit(left, before);
  }
  return before.length > 0 ? before.reverse().concat(after) : after;
}
