// The change records that lead from a document to the rebuilt one that takes its place.
// It compares shared types directly, so only the values in the records become JSON.
import { equalityDeep } from "lib0/function";
import * as Y from "yjs";
import type { Cause, Change, Path } from "./changes.js";
import { spliceOf } from "./difference.js";
import { plain } from "./json.js";
import { units } from "./sequences.js";
import { valueOf } from "./version.js";

type Splice = { index: number; removed: number; inserted: unknown[] | string };

/** Parents come first. Each member gets a record, and each list or text one splice. The records name no author. */
export function difference(from: Y.Map<unknown>, to: Y.Map<unknown>, cause: Cause): Change[] {
  const changes: Change[] = [];
  const facts = { by: null, local: false, cause };

  const addSplice = (path: Path, splice: Splice): void => {
    if (splice.removed > 0 || splice.inserted.length > 0)
      changes.push({ type: "splice", path, ...splice, ...facts });
  };

  const compareMaps = (path: Path, before: Y.Map<unknown>, after: Y.Map<unknown>): void => {
    const within: (() => void)[] = [];
    before.forEach((was, key) => {
      const is = after.get(key);
      if (was instanceof Y.Map && is instanceof Y.Map)
        within.push(() => compareMaps([...path, key], was, is));
      else if (was instanceof Y.Array && is instanceof Y.Array)
        within.push(() => addSplice([...path, key], listSplice(was.toArray(), is.toArray())));
      else if (was instanceof Y.Text && is instanceof Y.Text)
        within.push(() => addSplice([...path, key], spliceOf(units(was), units(is))));
      else if (!after.has(key))
        changes.push({ type: "delete", path: [...path, key], old: plain(was), ...facts });
      else if (!haveSameJson(was, is))
        changes.push({
          type: "update",
          path: [...path, key],
          old: plain(was),
          new: plain(is),
          ...facts,
        });
    });
    after.forEach((is, key) => {
      if (!before.has(key))
        changes.push({ type: "add", path: [...path, key], new: plain(is), ...facts });
    });
    within.forEach((compare) => compare());
  };
  compareMaps([], from, to);
  return changes;
}

function listSplice(before: unknown[], after: unknown[]): Splice {
  const shorter = Math.min(before.length, after.length);
  let [index, end] = [0, 0];
  while (index < shorter && haveSameJson(before[index], after[index])) ++index;
  while (index + end < shorter && haveSameJson(before.at(-1 - end), after.at(-1 - end))) ++end;
  return {
    index,
    removed: before.length - end - index,
    inserted: after.slice(index, after.length - end).map(plain),
  };
}

function haveSameJson(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (a instanceof Y.Map && b instanceof Y.Map) return haveSameMembers(a, b);
  if (!(a instanceof Y.Array && b instanceof Y.Array)) return equalityDeep(plain(a), plain(b));
  const elements = b.toArray();
  return (
    a.length === b.length && a.toArray().every((element, at) => haveSameJson(element, elements[at]))
  );
}

function haveSameMembers(a: Y.Map<unknown>, b: Y.Map<unknown>): boolean {
  let count = 0;
  for (const item of a._map.values()) {
    if (item.deleted) continue;
    const other = b._map.get(item.parentSub!);
    if (!other || other.deleted || !haveSameJson(valueOf(item), valueOf(other))) return false;
    ++count;
  }
  // `size` passes all members.
  return count === b._map.size || count === b.size;
}
