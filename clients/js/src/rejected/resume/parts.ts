// Divides the edits of one report into parts that do not depend on each other, so that `resume` can make each by itself.
// src/sync/recovery/edit_parts.hpp has the rules.
import * as Y from "yjs";
import { idKey, idsIn, placeKey, placeOf } from "../../document/insertions.js";
import { deletionsFrom, inside, itemAt, structsIn, unitAt } from "../../document/updates.js";
import type { Deletions, Units } from "../../document/updates.js";
import { kindOf } from "../../document/version.js";
import type { Type } from "../../document/version.js";
import type { Restoration } from "../../writing/restorations.js";
import { groupBy, unitsChangedBy, wholesOf } from "../overtaken_groups.js";
import type { TracedWrite, WriteSource } from "../writes.js";
import type { Effect } from "./timeline.js";

/** Some writes of a report, with the units that they change. */
export interface Part extends Effect {
  restored: Restoration[];
  writes: TracedWrite[];
}

/** Disjoint sets of places. */
class Places {
  private readonly leaders = new Map<string, string>();
  /** The place of what is inside each type, or null if each member or element has its own. */
  private readonly enclosing = new Map<Type, string | null>();

  constructor(
    private readonly doc: Y.Doc,
    private readonly changed: Deletions,
  ) {}

  /** Cuts `units` where their place changes. It leaves out those that the document lacks. */
  cut(units: Units[]): [place: string, units: Units][] {
    return units.flatMap(({ client, clock, len }) =>
      structsIn(this.doc, { client, clock, len }).flatMap((item): [string, Units][] => {
        if (!(item instanceof Y.Item)) return [];
        const from = Math.max(clock, item.id.clock);
        const end = Math.min(clock + len, item.id.clock + item.length);
        const piece = { client, clock: from, len: end - from };
        const place = this.placeAround(item);
        return place ? [[place, piece]] : idsIn(piece).map((id) => [idKey(id), unitAt(id)]);
      }),
    );
  }

  join(units: Units[]): void {
    const leaders = this.cut(inside(units, this.changed)).map(([place]) => this.leaderOf(place));
    for (const leader of leaders) if (leader !== leaders[0]) this.leaders.set(leader, leaders[0]!);
  }

  leaderOf(place: string): string {
    const { leaders } = this;
    for (let next; (next = leaders.get(place)); place = next)
      leaders.set(place, leaders.get(next) ?? next);
    return place;
  }

  /** Null for a list element that has a place of its own. */
  private placeAround(item: Y.Item): string | null {
    const outer = this.placeInside(item.parent as Type);
    return outer ?? (item.parentSub === null ? null : placeKey(placeOf(item)));
  }

  private placeInside(type: Type): string | null {
    if (!this.enclosing.has(type)) {
      const { _item: item } = type;
      const isOne =
        !["map", "array"].includes(kindOf(type)) || (item && Y.isDeleted(this.changed, item.id));
      const own = (): string =>
        item ? (this.placeAround(item) ?? idKey(item.id)) : `root ${Y.findRootTypeKey(type)}`;
      this.enclosing.set(type, isOne ? own() : item && this.placeInside(item.parent as Type));
    }
    return this.enclosing.get(type)!;
  }
}

/**
 * Returns the parts of `whole` in the order of their first writes. If the place of a write is unknown, that is only `whole`.
 * `doc` is that of a timeline with these `sources`.
 */
export function partsOf(whole: Part, sources: WriteSource[], doc: Y.Doc): Part[] {
  const { writes, inserted, deleted, restored } = whole;
  const isKnown = ({ origin }: TracedWrite): boolean =>
    origin?.source.doc === sources[0]!.doc && itemAt(doc, origin.id) !== null;
  if (!writes.every(isKnown)) return [whole];
  const places = new Places(doc, deletionsFrom([...inserted, ...deleted]));
  for (const { edits, updates } of sources) {
    const wholes =
      edits?.flatMap((edit) => (edit.members ?? [edit]).flatMap(wholesOf)) ??
      updates.map(unitsChangedBy);
    for (const units of wholes) places.join(units);
    // An undo stays with the removal that it reverts.
    for (const link of edits?.flatMap((edit) => edit.restored ?? []) ?? [])
      places.join([link, { ...link.copy, len: link.len }]);
  }

  // A new element stands behind the one that it replaces.
  const removed = deletionsFrom(deleted);
  for (const item of inserted.flatMap((units) => structsIn(doc, units)))
    if (item instanceof Y.Item && item.origin && Y.isDeleted(removed, item.origin))
      places.join([unitAt(item.id), unitAt(item.origin)]);

  const leaderOf = ({ origin }: TracedWrite): string =>
    places.leaderOf(places.cut([unitAt(origin!.id)])[0]![0]);
  // One write may list several elements.
  for (const write of writes)
    if (write.type === "splice" && !(typeof write.inserted === "string"))
      places.join([{ ...write.origin!.id, len: write.removed || write.inserted.length }]);
  const parts = new Map<string, Part>(
    groupBy(writes, leaderOf).map((group) => [
      leaderOf(group[0]!),
      { writes: group, inserted: [], deleted: [], restored },
    ]),
  );
  if (parts.size < 2) return [whole];
  const [first] = parts.values();
  for (const name of ["inserted", "deleted"] as const)
    for (const [place, units] of places.cut(whole[name]))
      (parts.get(places.leaderOf(place)) ?? first!)[name].push(units);
  return [...parts.values()];
}
