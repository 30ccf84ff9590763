// Divides the update of a turn into its edits. If the hub accepted only some writes of an edit, a value
// would be half assigned, or a moved record would be removed but not inserted.
import * as Y from "yjs";
import { listIn } from "../base/maps.js";
import { hasContent, insertionsOf } from "../document/insertions.js";
import { deletionsFrom, inside, outside, rangeOf, unitAt, unitsIn } from "../document/updates.js";
import type { Deletions, Struct, Units, Whole } from "../document/updates.js";
import { partsOf } from "./parts.js";
import type { Part } from "./parts.js";

export const hasSeveralUnits = (whole: Whole): boolean =>
  whole.length > 1 || (whole[0]?.len ?? 0) > 1;

/** The edits of `update`, which `doc` has applied. `marked`: its tentative units. `sources`: the elements that it moves. */
export function editsOf(
  update: Uint8Array,
  recorded: Whole[],
  marked: Deletions,
  sources: Deletions,
  doc: Y.Doc,
): Part[] {
  const decoded = Y.decodeUpdate(update);
  const { structs, ds } = decoded;
  const own = deletionsFrom(structs.map(rangeOf));
  const parts = partsOf(update, doc, null, decoded);
  const values = parts.filter((part) => part.structs.length > 0);
  const removals = parts.flatMap((part) => (part.structs.length > 0 ? [] : part.deletes));
  // A value cannot be cut, so it joins all wholes that it has units of.
  const wholeOf = ({ head, structs, deletes }: Part): Whole =>
    head ? [unitAt(head.id), ...outside(structs.map(rangeOf), ds), ...outside(deletes, own)] : [];
  const contents = values.flatMap(({ head, place }) =>
    place?.parent instanceof Y.ID && Y.isDeleted(own, place.parent)
      ? [[unitAt(place.parent), ...outside([rangeOf(head!)], ds)]]
      : [],
  );
  const wholes = [
    ...values.map(wholeOf),
    ...recorded,
    ...contents,
    ...(ds.clients.size > 0 ? overwritesIn(update, marked, doc) : []),
  ];
  const [removed, dropped] = [deletionsFrom(removals), deletionsFrom(inside(unitsIn(ds), own))];
  const unclaimed = deletionsFrom(
    outside(unitsIn(ds), deletionsFrom(values.flatMap(({ deletes }) => deletes))),
  );
  const edits = overlapping([...wholes.keys()], (at) => wholes[at]!).map((indexes) => {
    const whole = union(indexes.map((at) => wholes[at]!));
    // The removals lack the deletions inside deleted containers. Those stay out if the turn has also
    // deleted the edit's new values, since alone they would leave their places empty. A move must name them.
    const isHalf = inside(whole, dropped).length > 0 && inside(whole, sources).length === 0;
    return {
      indexes: indexes.filter((at) => at < values.length),
      deletes: inside(whole, isHalf ? removed : unclaimed),
    };
  });
  const alone = outside(removals, deletionsFrom(wholes.flat())).map((units) => ({
    indexes: [],
    deletes: [units],
  }));
  return joined(
    [...edits, ...alone].filter(({ indexes, deletes }) => indexes.length + deletes.length > 0),
    values,
  );
}

/** Pairs each member and each `marked` element of `update` with the value that it overwrites. Views do not record these. */
export function overwritesIn(update: Uint8Array, marked: Deletions, doc: Y.Doc): Whole[] {
  const { ds } = Y.decodeUpdate(update);
  return insertionsOf(update, doc).flatMap((insertion) => {
    const { id, origin, length } = insertion.struct;
    if (insertion.key === null && !Y.isDeleted(marked, id)) return [];
    const value = hasContent(insertion) ? unitAt(id) : rangeOf(insertion.struct);
    // A hot element's struct keeps the content of its overwritten values.
    while (value.len < length && Y.isDeleted(ds, Y.createID(id.client, id.clock + value.len - 1)))
      ++value.len;
    return [origin && Y.isDeleted(ds, origin) ? [unitAt(origin), value] : [value]];
  });
}

/** Joins each whole with those that delete its units, since an update has only their net change. */
export const mergeWholes = (wholes: Whole[]): Whole[] =>
  overlapping(wholes, (whole) => whole).map(union);

const union = (wholes: Whole[]): Whole => unitsIn(deletionsFrom(wholes.flat()));

/** Makes one part of each edit, which names its `values` by index. The parts are in the order in which they can be sent. */
function joined(edits: { indexes: number[]; deletes: Units[] }[], values: Part[]): Part[] {
  // A hot key has a client of its own and can go anywhere. So an edit stands at its last write of the busiest client.
  const counts = new Map<number | undefined, number>();
  for (const { head } of values)
    if (head) counts.set(head.id.client, (counts.get(head.id.client) ?? 0) + 1);
  const countAt = (at: number): number => counts.get(values[at]!.head?.id.client) ?? 0;
  const all = edits.map(({ indexes, deletes }) => {
    const parts = indexes.map((at) => values[at]!);
    const structs = parts.flatMap((part) => part.structs);
    const filled = withGaps(structs);
    return {
      position: indexes.reduce(
        (best, at) => (countAt(at) >= countAt(best) ? at : best),
        indexes[0] ?? values.length,
      ),
      head: parts.find(({ head }) => head)?.head ?? null,
      structs: filled,
      deletes: [...parts.flatMap((part) => part.deletes), ...deletes],
      hollow: filled.length > structs.length || parts.some(({ hollow }) => hollow),
    };
  });
  return all.sort((a, b) => a.position - b.position);
}

/** Puts GC structs in the place of other edits' writes, since the clocks of an update have no gap. */
function withGaps(structs: Struct[]): Struct[] {
  const ends = new Map<number, number>();
  return structs.flatMap((struct) => {
    const { client, clock } = struct.id;
    const end = ends.get(client) ?? clock;
    ends.set(client, clock + struct.length);
    return end < clock ? [new Y.GC(Y.createID(client, end), clock - end), struct] : [struct];
  });
}

/** Groups the things whose units overlap, directly or through others. Their order stays. */
function overlapping<T>(things: T[], unitsOf: (thing: T) => Units[]): T[][] {
  // A forest of indexes, with a tree for each group.
  const parents = [...things.keys()];
  const rootOf = (at: number): number => {
    while (parents[at] !== at) at = parents[at] = parents[parents[at]!]!;
    return at;
  };
  const ranges = things.flatMap((thing, at) =>
    unitsOf(thing).map(({ client, clock, len }) => ({ client, clock, len, at })),
  );
  let furthest: (typeof ranges)[number] | undefined;
  for (const range of ranges.sort((a, b) => a.client - b.client || a.clock - b.clock)) {
    const end = furthest?.client === range.client ? furthest.clock + furthest.len : 0;
    if (range.clock < end) parents[rootOf(range.at)] = rootOf(furthest!.at);
    if (range.clock + range.len > end) furthest = range;
  }
  const groups = new Map<number, T[]>();
  things.forEach((thing, at) => listIn(groups, rootOf(at)).push(thing));
  return [...groups.values()];
}
