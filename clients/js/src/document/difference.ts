// The difference between two strings, and between a live text and what it should read.
import type * as Y from "yjs";
import { malformed } from "../base/error.js";
import { isText, units } from "./sequences.js";

export { isText, units };

/**
 * Makes a live text read `value`, by a change of what differs alone: what others type meanwhile
 * stays. `cursor`: where it stands in `value` after typing, which tells the new one of equal letters.
 * Throws 400 where the text is in no document yet.
 */
export function rewrite(text: Y.Text, value: string, cursor = value.length): void {
  // Until then Yjs reads it as empty.
  if (!text.doc) throw malformed("cannot rewrite a Y.Text that is not in a document yet");
  const before = units(text);
  const longer = Math.max(0, value.length - before.length);
  const { index, removed, inserted } = spliceOf(before, value, cursor - longer);
  text.doc.transact(() => {
    text.delete(index, removed);
    text.insert(index, inserted);
  });
}

/** The one splice that leads from `before` to `after`, at `indexMax` or before it. It cuts no character in two. */
export function spliceOf(before: string, after: string, indexMax = Infinity): { index: number; removed: number; inserted: string } {
  const shorter = Math.min(before.length, after.length);
  let index = commonLength(before, after, Math.min(shorter, indexMax), false);
  if (isHalf(before[index - 1], 0xd800)) --index;
  let end = commonLength(before, after, shorter - index, true);
  if (end > 0 && isHalf(before.at(-end), 0xdc00)) --end;
  return { index, removed: before.length - end - index, inserted: after.slice(index, after.length - end) };
}

/** How many units, up to `max`, are equal at one end. It bisects, since engines compare whole strings far faster than characters. */
function commonLength(a: string, b: string, max: number, atEnd: boolean): number {
  let equal = 0;
  for (let next = max; equal < max; next = (equal + max + 1) >> 1) {
    const part = (all: string): string => (atEnd ? all.slice(-next, all.length - equal) : all.slice(equal, next));
    if (part(a) === part(b)) equal = next;
    else max = next - 1;
  }
  return equal;
}

/** Whether a splice next to it would cut a character: `first` is 0xd800 for its first half, 0xdc00 for its second. */
function isHalf(unit: string | undefined, first: number): boolean {
  return unit !== undefined && (unit.charCodeAt(0) & 0xfc00) === first;
}
