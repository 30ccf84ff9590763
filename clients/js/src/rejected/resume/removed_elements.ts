// Finds the elements that a rejected splice removes, in a list that may have changed since.
// src/object/list_place.cpp has the same rules.
import * as Y from "yjs";
import { SynclineError } from "../../base/error.js";
import { isTuple, TUPLE_MAX } from "../../document/content.js";
import { Paths } from "../../document/paths.js";
import { itemAt } from "../../document/updates.js";
import { CURRENT, hashOf } from "../../document/version.js";
import type { Removed, Splice } from "./patch.js";
import { CANNOT } from "./target.js";

/** Up to this distance, a search reads single elements. Beyond it, one copy of the list is cheaper. */
const NEARBY_MAX = 64;

/**
 * Returns a search for the elements of `splice`. The caller deletes each one that is found before it looks for the next.
 * The search returns an index, or -1 for an element that was changed or removed. It throws 409 if only a guess could
 * tell the element from an equal one.
 */
export function removalSearch(
  list: Y.Array<unknown>,
  { index, size, removed, inserted }: Splice,
  pointer: string,
): (element: Removed, near: number) => number {
  const { length } = list;
  const replaces = removed.length === inserted.length && list instanceof Y.Array;
  const hasOldSize = replaces && (size ?? length) === length;
  // The numbers of a position are overwritten, whatever they are now. In a shorter list, the slot may be gone.
  const isPosition =
    replaces &&
    Math.max(index + removed.length, size ?? 0) <= length &&
    length <= TUPLE_MAX &&
    [list.toArray(), inserted.map(({ value }) => value)].every(isTuple);
  /** For each value, how many more elements have it than the edit expects to leave. */
  const surplus = new Map<string, number>();

  return ({ hash, id, twins, move, moved }, near) => {
    // The writer's later edits of a copy have gone to its source, which may then equal the copy.
    const matches = (value: unknown): boolean =>
      moved ? moved.includes(hashOf(CURRENT.typed(value))) : hashOf(CURRENT.json(value)) === hash;
    const item = id && itemAt(list.doc!, Y.createID(...id));
    // It is unknown after a compaction, and in a copy of the list.
    const isKnown = item?.parent === list;
    if (isKnown && !item.deleted) {
      const own = new Paths(list.doc!).indexOf(Y.createID(...id!));
      if (matches(list.get(own))) return own;
    }
    const overwrites = isPosition && !move;
    if (overwrites && hasOldSize) return near;
    const found = nearest(list, near, matches);
    if (found >= 0 && twins) {
      const more = surplus.get(hash) ?? list.toArray().filter(matches).length - twins;
      const isThere = more > 0 || (!isKnown && hasOldSize && found === near);
      surplus.set(hash, more + Number(!isThere));
      if (isThere) return found;
      if (!isKnown)
        throw new SynclineError(
          409,
          "ambiguous_key",
          `${CANNOT} ${pointer} has equal elements, and one of them was changed or removed`,
        );
    } else if (found >= 0) return found;
    return overwrites ? near : -1;
  };
}

/** The index of the match that is nearest to `index`, or -1. */
function nearest(
  list: Y.Array<unknown>,
  index: number,
  matches: (value: unknown) => boolean,
): number {
  let values;
  for (let distance = 0; distance <= list.length; ++distance) {
    if (distance > NEARBY_MAX) values ??= list.toArray();
    for (const at of [index - distance, index + distance])
      if (at >= 0 && at < list.length && matches(values ? values[at] : list.get(at))) return at;
  }
  return -1;
}
