// The versions of a document between its rejected edits. Yjs forgets deleted content, so this joins the
// document with the updates that still have that. It is built only when an edit is reported.
import * as Y from "yjs";
import { deletionsFrom, inside, outside, rangeOf, unitsIn, updateOf } from "../updates.js";
import type { Struct, Units } from "../updates.js";
import { Version } from "./version.js";
import type { Type } from "./version.js";

/** The units that an edit has changed. */
export interface Effect {
  inserted: Units[];
  deleted: Units[];
}

export class Timeline {
  /** Has every unit. Its own deletion flags mean nothing. */
  readonly doc = new Y.Doc({ gc: false });
  /** The edit that has inserted an item, and the one that has deleted it. */
  private readonly insertedBy = new Map<unknown, number>();
  private readonly deletedBy = new Map<unknown, number>();
  private readonly live = new Set<unknown>();
  private readonly withdrawn = new Set<unknown>();

  /** `local` has made the `edits`. `updates` have its IDs. `withdrawn` has what their author has deleted in any edit. */
  constructor(local: Y.Doc, updates: Uint8Array[], edits: Effect[], withdrawn: Units[] = []) {
    const own = Y.decodeUpdate(Y.encodeStateAsUpdate(local));
    const structs = fullest([own.structs, ...updates.map((update) => Y.decodeUpdate(update).structs)].flat());
    Y.applyUpdate(this.doc, updateOf(structs, deletionsFrom([])));

    const labels: [Units[], (item: unknown) => unknown][] = [[outside(allUnits(local), own.ds), (item) => this.live.add(item)]];
    labels.push([withdrawn, (item) => this.withdrawn.add(item)]);
    edits.forEach(({ inserted, deleted }, at) => labels.push([inserted, (item) => this.insertedBy.set(item, at)], [deleted, (item) => this.deletedBy.set(item, at)]));
    // The first pass splits the items. The transaction never ends, so Yjs does not merge them again.
    const transaction = new Y.Transaction(this.doc, null, true);
    const known = deletionsFrom(allUnits(this.doc));
    const sets = labels.map(([units]) => deletionsFrom(inside(unitsIn(deletionsFrom(units)), known)));
    for (const set of sets) Y.iterateDeletedStructs(transaction, set, () => {});
    sets.forEach((set, at) => Y.iterateDeletedStructs(transaction, set, labels[at]![1]));
  }

  /** The document with the first `count` edits. */
  after(count: number): Version {
    return new Version((item) => {
      const inserted = this.insertedBy.get(item);
      const deleted = this.deletedBy.get(item);
      if (inserted !== undefined && inserted >= count) return false;
      // Reports are grouped by reason, so an overwrite may come before the value that it deletes.
      if (deleted !== undefined && deleted >= (inserted ?? 0)) return deleted >= count;
      return inserted === undefined ? this.live.has(item) : !this.isTakenOut(item);
    });
  }

  /** Removing rejected characters or elements has no effect, and so no report. They must not come back. */
  private isTakenOut(item: Y.Item): boolean {
    return item.parentSub === null && this.withdrawn.has(item) && !this.withdrawn.has((item.parent as Type)._item);
  }
}

const allUnits = ({ store }: Y.Doc): Units[] => Array.from(store.clients.keys(), (client) => ({ client, clock: 0, len: Y.getState(store, client) }));
const byId = (a: Struct, b: Struct): number => a.id.client - b.id.client || a.id.clock - b.id.clock;

/** Each unit once and without gaps: with its content if some struct has that, or else with its place. */
function fullest(structs: Struct[]): Struct[] {
  const rank = (struct: Struct): number => (struct instanceof Y.Item ? Number(struct.content instanceof Y.ContentDeleted) : 2);
  const ends = new Map<number, number>();
  for (const { id, length } of structs) ends.set(id.client, Math.max(ends.get(id.client) ?? 0, id.clock + length));
  const chosen: Struct[] = [];
  for (const wanted of [0, 1]) {
    const taken = deletionsFrom(chosen.map(rangeOf));
    const reached = new Map<number, number>();
    for (const struct of structs.filter((each) => rank(each) === wanted).sort(byId)) {
      const { client } = struct.id;
      const clock = Math.max(struct.id.clock, reached.get(client) ?? 0);
      const len = struct.id.clock + struct.length - clock;
      if (len <= 0) continue;
      reached.set(client, clock + len);
      for (const units of outside([{ client, clock, len }], taken)) chosen.push(slice(struct as Y.Item, units));
    }
  }
  const gaps = outside(Array.from(ends, ([client, len]) => ({ client, clock: 0, len })), deletionsFrom(chosen.map(rangeOf)));
  return [...chosen, ...gaps.map(({ client, clock, len }) => new Y.GC(Y.createID(client, clock), len))].sort(byId);
}

function slice(item: Y.Item, { client, clock, len }: Units): Y.Item {
  if (len === item.length) return item;
  const offset = clock - item.id.clock;
  const content = offset > 0 ? item.content.copy().splice(offset) : item.content.copy();
  if (len < content.getLength()) content.splice(len);
  return new Y.Item(Y.createID(client, clock), null, offset > 0 ? Y.createID(client, clock - 1) : item.origin, null, item.rightOrigin, item.parent, item.parentSub, content);
}
