// Differences: of a copy that was made anew from the one before, as change records, and of a live
// text from what it should read.
import { equalityDeep } from "lib0/function";
import * as Y from "yjs";
import type { Cause, Change, Path } from "./changes.js";
import { SynclineError } from "./error.js";
import { plain } from "./json.js";
import { isText, units } from "./sequences.js";

export { isText, units };

/**
 * What leads from one tree to the other, parents first: members one by one, a list or text by one
 * splice. Whose changes these were nobody can tell.
 */
export function difference(from: Y.Map<unknown>, to: Y.Map<unknown>, cause: Cause): Change[] {
  const changes: Change[] = [];
  const facts = { by: null, local: false, cause };

  const splice = (path: Path, before: unknown[] | string, after: unknown[] | string): void => {
    const { index, removed, inserted } = spliceOf(before, after);
    if (removed > 0 || inserted.length > 0) changes.push({ type: "splice", path, index, removed, inserted, ...facts });
  };

  const maps = (path: Path, before: Y.Map<unknown>, after: Y.Map<unknown>): void => {
    const within: (() => void)[] = [];
    for (const key of new Set([...before.keys(), ...after.keys()])) {
      const at = [...path, key];
      const was = before.get(key);
      const is = after.get(key);
      if (was instanceof Y.Map && is instanceof Y.Map) within.push(() => maps(at, was, is));
      else if (was instanceof Y.Array && is instanceof Y.Array) within.push(() => splice(at, was.toJSON(), is.toJSON()));
      else if (was instanceof Y.Text && is instanceof Y.Text) within.push(() => splice(at, units(was), units(is)));
      else if (!after.has(key)) changes.push({ type: "delete", path: at, old: plain(was), ...facts });
      else if (!before.has(key)) changes.push({ type: "add", path: at, new: plain(is), ...facts });
      else if (!equalityDeep(plain(was), plain(is))) {
        changes.push({ type: "update", path: at, old: plain(was), new: plain(is), ...facts });
      }
    }
    within.forEach((compare) => compare());
  };
  maps([], from, to);
  return changes;
}

/**
 * Makes a live text read `value`, by a change of what differs alone: what others type meanwhile
 * stays. `cursor`: where it stands in `value` after typing, which tells the new one of equal letters.
 * Throws 400 where the text is in no document yet.
 */
export function rewrite(text: Y.Text, value: string, cursor = value.length): void {
  // Until then Yjs reads it as empty.
  if (!text.doc) throw new SynclineError(400, "malformed", "cannot rewrite a Y.Text that is not in a document yet");
  const before = units(text);
  const longer = Math.max(0, value.length - before.length);
  const { index, removed, inserted } = spliceOf(before, value, cursor - longer);
  text.doc.transact(() => {
    text.delete(index, removed);
    text.insert(index, inserted);
  });
}

/** The one splice that leads from `before` to `after`, at `indexMax` or before it. It cuts no character in two. */
export function spliceOf<T extends unknown[] | string>(
  before: T,
  after: T,
  indexMax = Infinity,
): { index: number; removed: number; inserted: T } {
  const shorter = Math.min(before.length, after.length);
  let index = commonLength(before, after, Math.min(shorter, indexMax), false);
  if (isHalf(before[index - 1], 0xd800)) --index;
  let end = commonLength(before, after, shorter - index, true);
  if (end > 0 && isHalf(before.at(-end), 0xdc00)) --end;
  return { index, removed: before.length - end - index, inserted: after.slice(index, after.length - end) as T };
}

/** How many units, up to `max`, are equal at one end. It bisects, since engines compare whole strings far faster than characters. */
function commonLength(a: unknown[] | string, b: unknown[] | string, max: number, atEnd: boolean): number {
  let equal = 0;
  for (let next = max; equal < max; next = (equal + max + 1) >> 1) {
    const part = (all: unknown[] | string): unknown => (atEnd ? all.slice(-next, all.length - equal) : all.slice(equal, next));
    if (equalityDeep(part(a), part(b))) equal = next;
    else max = next - 1;
  }
  return equal;
}

/** Whether a splice next to it would cut a character: `first` is 0xd800 for its first half, 0xdc00 for its second. */
function isHalf(unit: unknown, first: number): boolean {
  return typeof unit === "string" && unit.length === 1 && (unit.charCodeAt(0) & 0xfc00) === first;
}
