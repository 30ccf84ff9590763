// Uses what the program read as the base of a list assignment.
import type { ListNode } from "../view/list_node.js";
import { nodeOf } from "../view/node.js";
import { readings } from "../view/readings.js";
import type { ListReading } from "../view/readings.js";
import { open } from "./kinds.js";
import type { ListSplice } from "./list_plan.js";
import { matchLists } from "./match.js";
import { forEachGap, longestChain, unpaired } from "./sequence.js";
import type { Pairing } from "./sequence.js";

/** What the views and snapshots of one record have in common. */
function identityOf(value: unknown): object | undefined {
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
    const from = [next, next + 1].find((at) => identityOf(before[at]) === identity) ?? (indexes ??= new Map(Array.from(before, (old, at) => [identityOf(old), at]))).get(identity);
    if (from === undefined || taken[from]) return;
    taken[from] = 1;
    pairing[to] = from;
    next = from + 1;
  });
  return pairing;
}

/** Returns the elements to assign: `given`, with the insertions and removals that other clients made since `base`. */
export function rebased(node: ListNode, given: unknown[], base: ListReading): Pick<ListSplice, "items" | "known" | "bases"> {
  const { ids, target } = node;
  const snapshot = Object.isFrozen(base.values);
  if (!snapshot && ids.length === base.ids.length && ids.every((id, at) => id === base.ids[at])) return { items: given };
  const now = new Map(ids.map((id, at) => [id, at]));
  const sources = matchLists(base.values, given, open, pairByIdentity(base.values, given));
  const identical = pairByIdentity(target, given);
  const known = sources.map((from, to) => now.get(base.ids[from]!) ?? identical[to]!);

  // An addition goes behind the nearest element before it that the program kept, or replaced in place.
  const anchors = longestChain(known);
  forEachGap(longestChain(sources), base.ids.length, (from, fromEnd, to, toEnd) => {
    if (fromEnd - from === toEnd - to) for (; to < toEnd; ++from, ++to) if (known[to]! < 0) anchors[to] = now.get(base.ids[from]!) ?? -1;
  });
  const [read, assigned, anchored] = [new Set(base.ids), new Set(known), new Set(anchors)];
  const entries: [value: unknown, known: number, base?: unknown][] = [];
  const addBehind = (anchor: number): void => {
    for (let at = anchor + 1; at < ids.length && !anchored.has(at); ++at) {
      if (readings.addedByOthers.has(ids[at]!) && !read.has(ids[at]!) && !assigned.has(at)) entries.push([target[at], at]);
    }
  };
  addBehind(-1);
  const holes: number[] = [];
  sources.forEach((from, to) => {
    if (readings.removedByOthers.has(base.ids[from]!)) return;
    if (!(to in given)) holes.push(entries.length);
    entries.push([given[to], known[to]!, snapshot ? base.values[from] : undefined]);
    if (anchors[to]! >= 0) addBehind(anchors[to]!);
  });
  const items = entries.map(([value]) => value);
  for (const at of holes) Reflect.deleteProperty(items, at);
  return { items, known: Int32Array.from(entries, ([, at]) => at), bases: entries.map(([, , from]) => from) };
}
