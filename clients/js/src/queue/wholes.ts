// Divides the update of a turn into its edits. If the hub accepted only some writes of an edit, a value
// would be half assigned, or a moved record would be removed but not inserted.
import * as Y from "yjs";
import { hasContent, insertionsOf } from "../insertions.js";
import { deletionsFrom, firstEndingAfter, inside, outside, rangeOf, unitsIn } from "../updates.js";
import type { Deletions, Units } from "../updates.js";
import { partsOf } from "./parts.js";
import type { Part } from "./parts.js";

/** Units that one edit has inserted and deleted. Wholes that overlap are one edit. */
export type Whole = Units[];

export const hasSeveralUnits = (whole: Whole): boolean => whole.length > 1 || (whole[0]?.len ?? 0) > 1;

/** The edits of `update`, which `doc` has applied. `marked`: its tentative units. */
export function editsOf(update: Uint8Array, recorded: Whole[], marked: Deletions, doc: Y.Doc): Part[] {
  const { structs, ds } = Y.decodeUpdate(update);
  const own = deletionsFrom(structs.map(rangeOf));
  const parts = partsOf(update, doc, null);
  // A part cannot be cut, so it joins all wholes that it has units of.
  const values = parts.filter(({ head }) => head).map((part) => [...outside(part.structs.map(rangeOf), ds), ...outside(part.deletes, own)]);
  const wholes = mergeWholes([...recorded, ...overwritesIn(update, marked, doc), ...values]);
  // The parts lack the deletions inside deleted containers. They stay out if the turn has also
  // deleted the edit's new values, since alone they would leave their places empty.
  const dropped = deletionsFrom(inside(unitsIn(ds), own));
  const intact = wholes.filter((whole) => inside(whole, dropped).length === 0);
  const deletes = inside(outside(unitsIn(ds), deletionsFrom(parts.flatMap((part) => part.deletes))), deletionsFrom(intact.flat()));
  return joinWholes([...parts, { head: null, structs: [], deletes, hollow: false }], wholes);
}

/** Pairs each member and each `marked` element of `update` with the value that it overwrites. Views do not record these. */
export function overwritesIn(update: Uint8Array, marked: Deletions, doc: Y.Doc): Whole[] {
  const { ds } = Y.decodeUpdate(update);
  return insertionsOf(update, doc).flatMap((insertion) => {
    const { id, origin, length } = insertion.struct;
    if (insertion.key === null && !Y.isDeleted(marked, id)) return [];
    const value = { ...id, len: hasContent(insertion) ? 1 : length };
    return [origin && Y.isDeleted(ds, origin) ? [{ ...origin, len: 1 }, value] : [value]];
  });
}

/** Joins each whole with those that delete its units, since an update has only their net change. */
export function mergeWholes(wholes: Whole[]): Whole[] {
  const labels = new Labels<number>();
  for (const ranges of rangesOf(wholes).values()) {
    let [end, current] = [0, 0];
    for (const { clock, len, whole } of ranges) {
      if (clock < end) labels.join(whole, current);
      else current = whole;
      end = Math.max(end, clock + len);
    }
  }
  const groups = groupBy([...wholes.keys()], (at) => labels.resolve(at));
  return [...groups.values()].map((indexes) => unitsIn(deletionsFrom(indexes.flatMap((at) => wholes[at]!))));
}

/** Joins the parts that belong to the same one of `wholes`, which are disjoint. */
function joinWholes(single: Part[], wholes: Whole[]): Part[] {
  const ranges = rangesOf(wholes);
  const labelled = single.flatMap((part) => label(part, ranges));
  const [parts, labels] = [labelled.map(([part]) => part), labelled.map(([part, whole]): unknown => whole ?? part)];
  const byClient = groupBy([...parts.keys()], (at) => parts[at]!.head?.id.client);
  byClient.delete(undefined);

  // The clocks of a part have no gap, so it also takes the writes that its client made in between.
  const aliases = new Labels<unknown>();
  const positions = new Map<unknown, number>();
  for (const indexes of byClient.values()) {
    const last = new Map(indexes.map((at) => [labels[at], at]));
    let [end, current]: [number, unknown] = [-1, undefined];
    for (const at of indexes) {
      if (at > end) current = labels[at];
      else aliases.join(labels[at], current);
      end = Math.max(end, last.get(labels[at])!);
    }
  }
  // A hot key has a client of its own and can go anywhere. The writes of other clients keep their order.
  for (const indexes of [...byClient.values()].sort((a, b) => a.length - b.length)) for (const at of indexes) positions.set(aliases.resolve(labels[at]), at);

  const groups = [...groupBy([...parts.keys()], (at) => aliases.resolve(labels[at]))];
  const positionOf = ([name, indexes]: (typeof groups)[number]): number => positions.get(name) ?? indexes[0]!;
  return groups.sort((a, b) => positionOf(a) - positionOf(b)).map(([, indexes]) => joined(indexes.map((at) => parts[at]!)));
}

function joined(parts: Part[]): Part {
  return {
    head: parts.find(({ head }) => head)?.head ?? null,
    structs: parts.flatMap(({ structs }) => structs),
    deletes: parts.flatMap(({ deletes }) => deletes),
    hollow: parts.some(({ hollow }) => hollow),
  };
}

/** Sorted, by client. */
type Ranges = Map<number, { clock: number; len: number; whole: number }[]>;

function rangesOf(wholes: Whole[]): Ranges {
  const ranges: Ranges = new Map();
  wholes.forEach((units, whole) => {
    for (const { client, clock, len } of units) (ranges.get(client) ?? ranges.set(client, []).get(client)!).push({ clock, len, whole });
  });
  for (const own of ranges.values()) own.sort((a, b) => a.clock - b.clock);
  return ranges;
}

/** Returns `part` with the index of its whole. A deletion is cut where its units belong to different writes. */
function label(part: Part, ranges: Ranges): [Part, number | undefined][] {
  const runAt = ({ client, clock }: Pick<Units, "client" | "clock">): { end: number; whole?: number } => {
    const own = ranges.get(client) ?? [];
    const next = own[firstEndingAfter(own, clock)];
    return next && next.clock <= clock ? { end: next.clock + next.len, whole: next.whole } : { end: next?.clock ?? Infinity };
  };
  if (part.structs.length > 0) return [[part, part.head ? runAt(part.head.id).whole : undefined]];
  return part.deletes.flatMap(({ client, clock, len }) => {
    const pieces: [Part, number | undefined][] = [];
    for (const last = clock + len; clock < last; ) {
      const { end, whole } = runAt({ client, clock });
      pieces.push([{ ...part, deletes: [{ client, clock, len: Math.min(end, last) - clock }] }, whole]);
      clock = end;
    }
    return pieces;
  });
}

/** Disjoint sets of labels. */
class Labels<T> {
  private readonly parents = new Map<T, T>();

  join(one: T, other: T): void {
    const [from, to] = [this.resolve(one), this.resolve(other)];
    if (from !== to) this.parents.set(from, to);
  }

  resolve(one: T): T {
    let root = one;
    while (this.parents.has(root)) root = this.parents.get(root)!;
    if (root !== one) this.parents.set(one, root);
    return root;
  }
}

function groupBy<K>(indexes: number[], keyOf: (at: number) => K): Map<K, number[]> {
  const groups = new Map<K, number[]>();
  for (const at of indexes) (groups.get(keyOf(at)) ?? groups.set(keyOf(at), []).get(keyOf(at))!).push(at);
  return groups;
}
