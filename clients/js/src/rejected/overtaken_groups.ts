// Divides overtaken work into reports, so that a write that cannot be resumed blocks no unrelated one. A report has the
// work in one record, and in the records that an edit has changed with it. src/sync/recovery/overtaken_groups.cpp does the same.
import * as Y from "yjs";
import { listIn } from "../base/maps.js";
import { idKey } from "../document/insertions.js";
import { deletionsFrom, inside, itemAt, rangeOf, structsIn, unitsIn } from "../document/updates.js";
import type { Units } from "../document/updates.js";
import { valueOf } from "../document/version.js";
import type { Type } from "../document/version.js";
import type { Edit, Member } from "../queue/edit.js";

/** The IDs of the shared types around a unit, outermost first. */
export function holdersOf(id: Y.ID, doc: Y.Doc): Y.ID[] {
  const holder = (itemAt(doc, id)?.parent as Type | undefined)?._item;
  return holder ? [...holdersOf(holder.id, doc), holder.id] : [];
}

/** The units that `update` inserts or deletes. */
export function unitsChangedBy(update: Uint8Array): Units[] {
  const { structs, ds } = Y.decodeUpdate(update);
  return [...structs.map(rangeOf), ...unitsIn(ds)];
}

/** The sets of units that stand or fall together. In a turn, each write is an edit. */
export function wholesOf({ update, viaView, wholes, declared }: Member): Units[][] {
  if (!viaView) return [unitsChangedBy(update)];
  return [
    ...(wholes ?? []),
    ...(declared?.moves ?? []).map(({ from, to }) => [from, to].map((id) => ({ ...id, len: 1 }))),
  ];
}

/** The `values` with equal keys, in the order of the first of each. */
export function groupBy<T>(values: T[], keyOf: (value: T) => unknown): T[][] {
  const groups = new Map<unknown, T[]>();
  for (const value of values) {
    const key = keyOf(value);
    listIn(groups, key).push(value);
  }
  return [...groups.values()];
}

/** A list, text or XML that is a map's member. */
export const isMemberSequence = (item: Y.Item | null): boolean =>
  item !== null && item.parentSub !== null && !(valueOf(item) instanceof Y.Map);

/** Disjoint sets of records. */
export class RecordGroups {
  private readonly leaders = new Map<string, string>();

  /** `doc` has applied the `edits`. */
  constructor(
    records: Y.ID[],
    edits: readonly Edit[],
    private readonly doc: Y.Doc,
  ) {
    for (const key of records.map(idKey)) this.leaders.set(key, key);
    if (records.length < 2) return;
    const all = deletionsFrom(records.map((id) => ({ ...id, len: 1 })));
    for (const whole of edits
      .filter(({ relayed }) => !relayed)
      .flatMap((edit) => (edit.members ?? [edit]).flatMap(wholesOf))) {
      const removed = inside(whole, all).flatMap(({ client, clock, len }) =>
        Array.from({ length: len }, (_, at) => Y.createID(client, clock + at)),
      );
      const around = whole
        .flatMap((units) => structsIn(doc, units))
        .flatMap(({ id }) => holdersOf(id, doc).slice(-1));
      const groups = [...removed, ...around].flatMap((id) => this.groupOf(id) ?? []);
      for (const group of groups) this.leaders.set(group, groups[0]!);
    }
  }

  /** Names the group of the outermost record that is or has the unit `id`. The records of a removed list stay apart. */
  groupOf(id: Y.ID): string | undefined {
    const { leaders } = this;
    const around = [...holdersOf(id, this.doc), id].filter((each) => leaders.has(idKey(each)));
    const record = around.find((each) => !isMemberSequence(itemAt(this.doc, each))) ?? around[0];
    let key: string | undefined = record && idKey(record);
    while (key && leaders.get(key) !== key)
      key = leaders.set(key, leaders.get(leaders.get(key)!)!).get(key);
    return key;
  }
}
