// Finds the elements that a rejected splice removes, in a list that may have changed since.
// src/object/resume/removed_elements.cpp has the same rules.
import * as Y from "yjs";
import { valueIn } from "../../base/maps.js";
import { isTuple, TUPLE_MAX } from "../../document/content.js";
import { keyMemberOf } from "../../document/element_index.js";
import { idKey } from "../../document/insertions.js";
import { Paths } from "../../document/paths.js";
import { itemAt } from "../../document/updates.js";
import { CURRENT, hashOf } from "../../document/version.js";
import type { Type } from "../../document/version.js";
import type { Removed, Splice } from "./patch.js";
import { unclear } from "./target.js";

/** Up to this distance, a search reads single elements. Beyond it, one copy of the list is cheaper. */
const NEARBY_MAX = 64;

/**
 * Returns a search for the elements of `splice`. The caller deletes each one that is found before it looks for the next.
 * The search returns an index, or -1 for an element that was changed or removed. Where its ID does not decide, it takes
 * the nearest equal element. The splices of one list share the cache `hashes`.
 * It throws 409 if it finds another client's element without a key by anything but its ID.
 */
export function removalSearch(
  list: Y.Array<unknown>,
  { index, size, seen, removed, inserted }: Splice,
  pointer: string,
  hashes: Map<unknown, string>,
): (element: Removed, near: number) => number {
  const { length } = list;
  const replaces = removed.length === inserted.length && list instanceof Y.Array;
  // The numbers of a position are overwritten, whatever they are now, unless the slot is gone or a neighbour has moved into it.
  const isPosition =
    replaces &&
    Math.max(index + removed.length, size ?? 0) <= length &&
    length <= TUPLE_MAX &&
    [list.toArray(), inserted.map(({ value }) => value)].every(isTuple) &&
    !CURRENT.elements(list)
      .slice(index, index + removed.length)
      .some(({ id }) => seen?.includes(idKey(id)));
  const hashFor = (value: unknown): string =>
    valueIn(hashes, value, () => hashOf(CURRENT.json(value)));
  const guess = (at: number): number => {
    if (at >= 0 && !keyMemberOf(list.get(at), CURRENT) && !isOwn(list, at)) throw unclear(pointer);
    return at;
  };

  return ({ hash, id, twins, move, moved }, near) => {
    // The writer's later edits of a copy have gone to its source, which may then equal the copy.
    const matches = (value: unknown): boolean =>
      moved ? moved.includes(hashOf(CURRENT.typed(value))) : hashFor(value) === hash;
    const item = id && itemAt(list.doc!, Y.createID(...id));
    // It is unknown after a compaction, and in a copy of the list.
    const isKnown = item?.parent === list;
    if (isKnown && !item.deleted) {
      const own = new Paths(list.doc!).indexOf(Y.createID(...id!));
      return matches(list.get(own)) ? own : -1;
    }
    const missing = isPosition && !move ? near : -1;
    if (missing >= 0 && (size ?? length) === length) return guess(near);
    const found = nearest(list, near, matches);
    if (found === undefined) return guess(missing);
    const isGone = isKnown && twins && list.toArray().filter(matches).length <= twins;
    return guess(isGone ? missing : found);
  };
}

/** Whether this document has inserted the element at `index`. */
function isOwn(list: Type, index: number): boolean {
  let item = list._start!;
  while (item.deleted || !item.countable || (index -= item.length) >= 0) item = item.right!;
  return item.id.client === list.doc!.clientID;
}

/** The index of the match that is nearest to `index`. */
function nearest(
  list: Y.Array<unknown>,
  index: number,
  matches: (value: unknown) => boolean,
): number | undefined {
  let values;
  for (let distance = 0; distance <= list.length; ++distance) {
    if (distance > NEARBY_MAX) values ??= list.toArray();
    for (const at of [index - distance, index + distance])
      if (at >= 0 && at < list.length && matches(values ? values[at] : list.get(at))) return at;
  }
  return undefined;
}
