// Finds what a sequence of an old document has in common with the same sequence of a rebuilt one.
import { equalityDeep } from "lib0/function";
import * as Y from "yjs";
import { itemAt } from "../document/updates.js";
import type { Units } from "../document/updates.js";

/** The new ID of an old unit. A wrong answer only makes the difference larger. */
export type Translate = (id: Y.ID) => Y.ID;

/** `len` old units, which equal those of the new `item` from `offset` on. */
export interface MatchingRun extends Units {
  item: Y.Item;
  offset: number;
}

/** Returns runs that have the same order in both. The arguments are the live items of the two sequences. */
export function matchingRuns(
  olds: Y.Item[],
  nows: Y.Item[],
  next: Y.Doc,
  translate: Translate,
): MatchingRun[] {
  const indexes = new Map(nows.map((item, index) => [item, index]));
  const runs: MatchingRun[] = [];
  /** The place in `nows` behind the last run. */
  let end = { index: 0, offset: 0 };
  for (const old of olds) {
    const values = valuesOf(old);
    for (let at = 0; at < old.length;) {
      const id = Y.createID(old.id.client, old.id.clock + at);
      const to = translate(id);
      const item = itemAt(next, to);
      const index = item && indexes.get(item);
      const offset = item ? to.clock - item.id.clock : 0;
      const isAhead =
        typeof index === "number" &&
        (index > end.index || (index === end.index && offset >= end.offset));
      const len =
        isAhead && old.content.constructor === item!.content.constructor
          ? commonLength(values, at, valuesOf(item!), offset)
          : 0;
      if (len > 0) {
        runs.push({ client: id.client, clock: id.clock, len, item: item!, offset });
        end = { index: index!, offset: offset + len };
      }
      at += len || (startsPair(values, at) ? 2 : 1);
    }
  }
  return runs;
}

/** Whether two values of a member are equal, or are shared types of one kind. */
export const haveAlikeValues = (a: Y.Item, b: Y.Item): boolean =>
  a.content.constructor === b.content.constructor &&
  isAlike(valuesOf(a)[a.length - 1], valuesOf(b)[b.length - 1]);

function valuesOf({ content }: Y.Item): ArrayLike<unknown> {
  if (content instanceof Y.ContentString) return content.str;
  if (content instanceof Y.ContentFormat) return [[content.key, content.value]];
  return content instanceof Y.ContentDoc ? [content.doc.guid] : content.getContent();
}

function isAlike(a: unknown, b: unknown): boolean {
  if (!(a instanceof Y.AbstractType && b instanceof Y.AbstractType)) return equalityDeep(a, b);
  const nameOf = (type: unknown): unknown =>
    (type as Y.XmlElement).nodeName ?? (type as Y.XmlHook).hookName;
  return a.constructor === b.constructor && nameOf(a) === nameOf(b);
}

/** It does not end inside a surrogate pair, where Yjs would replace both halves. */
function commonLength(a: ArrayLike<unknown>, i: number, b: ArrayLike<unknown>, j: number): number {
  const most = Math.min(a.length - i, b.length - j);
  let length = 0;
  while (
    length < most &&
    (a[i + length] === b[j + length] || isAlike(a[i + length], b[j + length]))
  )
    ++length;
  return length > 0 && startsPair(a, i + length - 1) ? length - 1 : length;
}

const startsPair = (values: ArrayLike<unknown>, at: number): boolean =>
  typeof values === "string" && values.codePointAt(at)! > 0xffff;
