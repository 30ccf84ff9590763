// Uses what the program read as the base of a list assignment.
import { equal, fingerprint, isScalar, isTuple } from "../../document/content.js";
import type { Members } from "../../document/content.js";
import { isPlain } from "../../document/json.js";
import { recordKey } from "../../document/record_keys.js";
import { forEachGap, longestChain, pairInOrder, unpaired } from "../../document/sequence.js";
import type { Pairing } from "../../document/sequence.js";
import { open } from "./kinds.js";
import type { ListSplice } from "./list_plan.js";
import { areCells } from "./match.js";
import { WholeLists } from "./whole_list.js";
import type { ListNode } from "../list_node.js";
import { nodeOf } from "../node.js";
import { readings } from "../readings.js";
import type { ListReading } from "../readings.js";

/** What the views and snapshots of one record have in common. */
export function identityOf(value: unknown): object | undefined {
  const node = nodeOf(value) ?? readings.sourceOf(value);
  return node && (node.lastType ?? node);
}

/** Pairs the views and snapshots of the same records. */
export function pairByIdentity(before: readonly unknown[], after: readonly unknown[]): Pairing {
  const pairing = unpaired(after.length);
  const taken = new Uint8Array(before.length);
  let indexes: Map<unknown, number> | undefined;
  let next = 0;
  after.forEach((value, to) => {
    const identity = identityOf(value);
    if (!identity) return;
    // Most elements follow their predecessor, or the element after it.
    const from =
      [next, next + 1].find((at) => identityOf(before[at]) === identity) ??
      (indexes ??= new Map(Array.from(before, (old, at) => [identityOf(old), at]))).get(identity);
    if (from === undefined || taken[from]) return;
    taken[from] = 1;
    pairing[to] = from;
    next = from + 1;
  });
  return pairing;
}

/** What the program and the list have each made of the elements of a base. */
export interface Divergence {
  /** By given element: its index in the base. */
  sources: Pairing;
  /** By element of the base: its index in the list, or that of the cell that the program overwrites in its place. */
  places: Pairing;
  /** By index in the list: the element of the base that has moved there, or was stored again. */
  moved: Map<number, number>;
}

/** What an element has in common with its moved copy. */
export function nameOf(element: unknown): string {
  return (isPlain(element) && recordKey(element)) || fingerprint(element, open);
}

/** `keepsOwn`: this client's changes since `base` count like those of others. */
export function divergence(
  node: ListNode,
  given: readonly unknown[],
  base: ListReading,
  lists: WholeLists,
  keepsOwn: boolean,
): Divergence {
  const { ids, target } = node;
  const now = new Map(ids.map((id, at) => [id, at]));
  const known = pairByIdentity(base.values, given);
  const { sources, isRedrawn } = lists.match(node, base.values, given, known);
  const places = Int32Array.from(base.ids, (id) => now.get(id) ?? -1);
  const moved = new Map<number, number>();
  const isGone = (from: number): boolean =>
    places[from]! < 0 && (keepsOwn || readings.removedByOthers.has(base.ids[from]!));
  const gone = base.series ? [...places.keys()].filter(isGone) : [];
  if (gone.length === 0) return { sources, places, moved };

  const hasCells =
    areCells(base.values, given) ||
    (readings.aligned.has(given) && given.length === places.length && given.every(isScalar));
  if (hasCells)
    given.forEach((value, at) => (sources[at] = Object.is(value, base.values[at]) ? at : -1));
  if (hasCells || isRedrawn) {
    forEachGap(longestChain(places), ids.length, (at, atEnd, from, fromEnd) => {
      if (atEnd - at === fromEnd - from)
        for (; at < atEnd; ++at, ++from) if (sources[from]! < 0) places[from] = at;
    });
  } else {
    const read = new Set(places);
    const added = [...ids.keys()].filter((at) => !read.has(at));
    const pairs = pairInOrder(
      gone.map((from) => nameOf(base.values[from])),
      added.map((at) => nameOf(target[at])),
    );
    pairs.forEach((pair, n) => pair >= 0 && moved.set(added[n]!, gone[pair]!));
  }
  return { sources, places, moved };
}

/** Returns the elements to assign: `given`, with the insertions, removals and moves that other clients made since `base`. */
export function rebased(
  node: ListNode,
  given: unknown[],
  base: ListReading,
  lists: WholeLists,
  keepsOwn = false,
): Pick<ListSplice, "items" | "known" | "bases"> {
  const { ids, target } = node;
  if (!base.series && ids.length === base.ids.length && ids.every((id, at) => id === base.ids[at]))
    return { items: given };
  const { sources, places, moved } = divergence(node, given, base, lists, keepsOwn);
  const isGone = (from: number): boolean =>
    keepsOwn ? places[from]! < 0 : readings.removedByOthers.has(base.ids[from]!);
  const identical = pairByIdentity(target, given);
  const known = sources.map((from, to) =>
    places[from]! >= 0 || isGone(from) ? places[from]! : identical[to]!,
  );

  // An addition goes behind the nearest element before it that the program kept, or replaced in place.
  const anchors = longestChain(known);
  forEachGap(longestChain(sources), base.ids.length, (from, fromEnd, to, toEnd) => {
    if (fromEnd - from === toEnd - to)
      for (; to < toEnd; ++from, ++to) if (known[to]! < 0) anchors[to] = places[from]!;
  });
  const [read, assigned, anchored] = [new Set(places), new Set(known), new Set(anchors)];
  const kept = new Map(moved.size > 0 ? Array.from(sources, (from, to) => [from, given[to]]) : []);
  const entries: [value: unknown, known: number, base?: unknown][] = [];
  const addBehind = (anchor: number): void => {
    for (let at = anchor + 1; at < ids.length && !anchored.has(at); ++at) {
      if (read.has(at) || assigned.has(at)) continue;
      const from = moved.get(at);
      if (from !== undefined) {
        if (kept.has(from))
          entries.push([withChanges(target[at], base.values[from], kept.get(from)), at]);
      } else if (keepsOwn || readings.addedByOthers.has(ids[at]!)) entries.push([target[at], at]);
    }
  };
  addBehind(-1);
  const holes: number[] = [];
  sources.forEach((from, to) => {
    if (isGone(from)) return;
    if (!(to in given)) holes.push(entries.length);
    entries.push([given[to], known[to]!, base.series && base.values[from]]);
    if (anchors[to]! >= 0) addBehind(anchors[to]!);
  });
  const pairs = Int32Array.from(entries, ([, at]) => at);
  const chain = longestChain(pairs);
  // A move stores a copy, which must have the record's current content.
  const items = entries.map(([value, at, from], n) =>
    from && at !== chain[n] && given !== base.values ? withChanges(target[at], from, value) : value,
  );
  for (const at of holes) Reflect.deleteProperty(items, at);
  return { items, known: pairs, bases: entries.map(([, , from]) => from) };
}

/** `current`, with what differs between `read` and `given`. */
function withChanges(current: unknown, read: unknown, given: unknown): unknown {
  if (equal(read, given, open)) return current;
  const [list, base] = [nodeOf(current), Array.isArray(read) && readings.tagOf(read)];
  if (
    base &&
    list?.type &&
    Array.isArray(current) &&
    Array.isArray(given) &&
    !(isTuple(given) && given.length === base.values.length) &&
    !equal(read, current, open)
  ) {
    const { items, known, bases } = rebased(
      list as ListNode,
      given,
      base,
      new WholeLists(true),
      true,
    );
    return items.map((item, n) =>
      bases![n] ? withChanges(current[known![n]!], bases![n], item) : item,
    );
  }
  if (!isPlain(current) || !isPlain(read) || !isPlain(given)) return given;
  const members = Object.keys({ ...current, ...given }).flatMap((key): [string, unknown][] => {
    const [now, was, wanted] = [current, read, given].map((record) => (record as Members)[key]);
    const value = withChanges(now, was, wanted);
    return value === undefined ? [] : [[key, value]];
  });
  return Object.fromEntries(members);
}
