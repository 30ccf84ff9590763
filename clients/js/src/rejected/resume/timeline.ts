// The versions of a document between its rejected edits. Yjs forgets deleted content, so this joins the
// document with the updates that still have that. It is built only when an edit is reported.
import * as Y from "yjs";
import { idKey, itemsIn, placeOf } from "../../document/insertions.js";
import {
  deletionsFrom,
  inOrder,
  inside,
  itemAt,
  outside,
  rangeOf,
  sliceOf,
  structsIn,
  unitAt,
  unitsIn,
} from "../../document/updates.js";
import type { Deletions, Struct, Units } from "../../document/updates.js";
import { textOf, valueOf, Version } from "../../document/version.js";
import type { Type } from "../../document/version.js";
import type { Move } from "../../writing/move_log.js";
import type { Restoration } from "../../writing/restorations.js";
import type { Edit } from "../../queue/edit.js";
import { Ancestors } from "./ancestors.js";
import { copiesOf, undoneRemovals } from "./undone_removals.js";

/** The units that an edit has changed. */
export interface Effect {
  inserted: Units[];
  deleted: Units[];
}

/** What led to a document. It has the content that the document has deleted. */
export interface History {
  confirmed: Uint8Array[];
  queue: readonly Pick<Edit, "update" | "declared" | "restores" | "restored">[];
  /** The document that takes its place, if equal IDs have equal content in both. */
  rebuilt?: Y.Doc | undefined;
}

/** The versions around one edit. */
export interface Span {
  /** Where the edit has removed something and brought it back unchanged, this shows the copy, whose place may differ. */
  before: Version;
  after: Version;
  /** Whether an item is such a copy or its original, or inside one. */
  isKept: (item: Y.Item) => boolean;
  /** Leads from a unit of such a copy to the one that the hub has. Any other ID stays. */
  originalOf: (id: Y.ID) => Y.ID;
  /** Whether the edit has inserted an item that is gone again. The halves of a move with another edit stay listed. */
  isTransient: (item: Y.Item) => boolean;
}

export class Timeline {
  /**
   * Has every unit of the types that the edits change. Other types, and the other items of their ancestors, may be the local document's.
   * Its own deletion flags mean nothing. An item without the flag `keep` is in all versions.
   */
  readonly doc = new Y.Doc({ gc: false });
  /** The edit that has inserted an item, and the one that has deleted it. */
  private readonly insertedBy = new Map<unknown, number>();
  private readonly deletedBy = new Map<unknown, number>();
  /** The items that the local document has deleted, or lacks. */
  private readonly dead = new Set<unknown>();
  private readonly withdrawn = new Set<unknown>();
  /** The sources and copies of the queued moves. */
  private readonly moved = new Set<unknown>();
  /** By edit: the removals that it undoes itself. */
  private readonly undone: Restoration[][];

  /** `local` has made the `edits`, whose updates are in the history or among `more`. `withdrawn` has what their author has deleted in any edit. */
  constructor(
    local: Y.Doc,
    { confirmed, queue, rebuilt }: History,
    edits: (Effect & { restored?: Restoration[] })[],
    withdrawn: Units[] = [],
    more: Uint8Array[] = [],
  ) {
    const { doc } = this;
    const deleted = Y.createDeleteSetFromStructStore(local.store);
    const live = deletionsFrom(outside(allUnits(local), deleted));
    const moves = queue.flatMap(({ declared }) => declared?.moves ?? []);
    const types =
      rebuilt &&
      changedTypes(
        edits,
        moves.map(({ from }) => unitAt(from)),
        local,
        rebuilt,
      );
    const ancestors = new Ancestors(types ?? new Set());
    const own = types
      ? [...types].flatMap((type) => [...itemsIn(type)])
      : [...local.store.clients.values()].flat();
    const borrowed = new Map<Y.Item, Y.Item["content"]>();
    const structs = own.map((struct) => {
      const { content } = struct as Y.Item;
      if (
        !types ||
        struct.deleted ||
        !(content instanceof Y.ContentType) ||
        types.has(content.type) ||
        ancestors.has(content.type)
      )
        return copyOf(struct);
      // Integrating the type itself would take it from its document.
      const copy = copyOf(struct, new Y.ContentEmbed({})) as Y.Item;
      borrowed.set(copy, content);
      return copy;
    });
    if (types)
      for (const units of unitsIn(deleted))
        for (const struct of structsIn(rebuilt, units)) structs.push(copyOf(struct));
    const hasAll = types && edits.every(({ inserted }) => outside(inserted, live).length === 0);
    for (const update of new Set(
      hasAll ? [] : [...(types ? [] : confirmed), ...queue.map((edit) => edit.update), ...more],
    )) {
      for (const struct of Y.decodeUpdate(update).structs)
        if (outside([rangeOf(struct)], live).length > 0) structs.push(struct);
    }
    // A deleted item of another type may name a unit that was not copied. Its absence would hold up the item's whole client.
    for (const { client, len } of types ? allUnits(local) : [])
      structs.push(new Y.GC(Y.createID(client, 0), len));
    integrate(fullest(structs.concat(ancestors.copies())), doc);
    borrowed.forEach((content, item) => (item.content = content));

    const labels: [Units[], (item: unknown) => unknown][] = [
      [outside(allUnits(doc), live), (item) => this.dead.add(item)],
    ];
    labels.push([withdrawn, (item) => this.withdrawn.add(item)]);
    const halves = moves.flatMap(({ from, to }) => [unitAt(from), unitAt(to)]);
    const made = deletionsFrom(edits.flatMap(({ inserted }) => inserted));
    labels.push([inside(halves, made), (item) => this.moved.add(item)]);
    const superseded = supersededSources(edits, moves, withdrawn, doc);
    edits.forEach(({ inserted, deleted }, at) =>
      labels.push(
        [inserted, (item) => this.insertedBy.set(item, at)],
        [outside(deleted, superseded), (item) => this.deletedBy.set(item, at)],
      ),
    );
    // The parts of a report share one array.
    const lists = new Set([...queue, ...edits].map(({ restored }) => restored ?? []));
    const restorations = [...new Set([...lists].flat())];
    this.undone = edits.map((edit) => undoneRemovals(edit, restorations, doc));
    for (const link of this.undone.flat())
      labels.push([[link], () => {}], [[copiesOf(link)], () => {}]);
    // The first pass splits the items. The transaction never ends, so Yjs does not merge them again.
    const transaction = new Y.Transaction(this.doc, null, true);
    const known = deletionsFrom(allUnits(this.doc));
    const sets = labels.map(([units]) =>
      deletionsFrom(inside(unitsIn(deletionsFrom(units)), known)),
    );
    for (const set of sets) Y.iterateDeletedStructs(transaction, set, () => {});
    sets.forEach((set, at) =>
      Y.iterateDeletedStructs(transaction, set, (item) =>
        labels[at]![1](Object.assign(item, { keep: true })),
      ),
    );
    ancestors.addSiblings(doc);
  }

  /** The document with the first `count` edits. */
  after(count: number): Version {
    return new Version((item) => {
      if ((item.parent as Type).doc !== this.doc) return !item.deleted;
      if (!item.keep) return true;
      const inserted = this.insertedBy.get(item);
      const deleted = this.deletedBy.get(item);
      if (inserted !== undefined && inserted >= count) return false;
      // Reports are grouped by reason, so an overwrite may come before the value that it deletes.
      if (deleted !== undefined && deleted >= (inserted ?? 0)) return deleted >= count;
      return inserted === undefined ? !this.dead.has(item) : !this.isTakenOut(item);
    });
  }

  spanOf(at: number): Span {
    const [before, after] = [this.after(at), this.after(at + 1)];
    const kept = new Map<unknown, Restoration>();
    const contentOf = (items: Y.Item[], version: Version): string =>
      textOf(
        items
          .filter(({ content }) => content instanceof Y.ContentType)
          .map((item) => version.typed(valueOf(item))),
      );
    for (const link of this.undone[at]!) {
      const old = structsIn(this.doc, link) as Y.Item[];
      const now = structsIn(this.doc, copiesOf(link)) as Y.Item[];
      if (!old.every(before.shows) || !now.every(after.shows)) continue;
      if (contentOf(old, before) !== contentOf(now, after)) continue;
      for (const item of [...old, ...now]) kept.set(item, link);
    }
    const isKept = (item: Y.Item | null): boolean =>
      kept.size > 0 && item !== null && (kept.has(item) || isKept((item.parent as Type)._item));
    return {
      before:
        kept.size > 0 ? new Version((item) => (isKept(item) ? after : before).shows(item)) : before,
      after,
      isKept,
      originalOf: (id) => {
        const item = kept.size > 0 ? itemAt(this.doc, id) : null;
        const link = item && after.shows(item) && kept.get(item);
        return link ? Y.createID(link.client, link.clock + id.clock - link.copy.clock) : id;
      },
      isTransient: (item) =>
        this.insertedBy.get(item) === at &&
        !after.shows(item) &&
        (this.deletedBy.get(item) === at || !this.moved.has(item)),
    };
  }

  /** Whether an edit that was not rejected has moved or removed `item` itself, and not a container around it. */
  readonly isWithdrawn = (item: Y.Item): boolean =>
    this.withdrawn.has(item) &&
    !this.deletedBy.has(item) &&
    !this.withdrawn.has((item.parent as Type)._item);

  /** Removing a rejected character, element or new member has no effect, and so no report. They must not come back. */
  private isTakenOut(item: Y.Item): boolean {
    return (
      (item.parentSub === null || (!item.left && !item.right)) &&
      this.withdrawn.has(item) &&
      !this.withdrawn.has((item.parent as Type)._item)
    );
  }
}

const allUnits = ({ store }: Y.Doc): Units[] =>
  Array.from(store.clients.keys(), (client) => ({
    client,
    clock: 0,
    len: Y.getState(store, client),
  }));
const byId = (a: Struct, b: Struct): number => a.id.client - b.id.client || a.id.clock - b.id.clock;

/**
 * The types of `local` that have the units of `edits` or the `sources` of moves.
 * Null if only the confirmed state may have the content or place of an edit's unit.
 */
function changedTypes(
  edits: Effect[],
  sources: Units[],
  local: Y.Doc,
  rebuilt: Y.Doc,
): Set<Type> | null {
  const has = (doc: Y.Doc, all: Units[], test: (item: Y.Item) => boolean): boolean =>
    all.every(
      (units) =>
        units.clock + units.len <= Y.getState(doc.store, units.client) &&
        structsIn(doc, units).every((struct) => struct instanceof Y.Item && test(struct)),
    );
  const inserted = edits.flatMap((edit) => edit.inserted);
  const deleted = outside(
    edits.flatMap((edit) => edit.deleted),
    deletionsFrom(inserted),
  );
  if (
    !has(local, inserted, ({ parent }) => !(parent as Type)._item?.deleted) ||
    !has(rebuilt, deleted, (item) => !item.deleted)
  )
    return null;
  if (outside(deleted, deletionsFrom(allUnits(local))).length > 0) return null;
  const structs = [...inserted, ...deleted, ...sources].flatMap((units) => structsIn(local, units));
  return new Set(
    structs.flatMap((struct) => (struct instanceof Y.Item ? [struct.parent as Type] : [])),
  );
}

/** The sources of the `edits`' moves whose copy a valid edit has moved on or removed. The copy is taken out, so its source's removal must be too. */
function supersededSources(
  edits: Effect[],
  moves: Move[],
  withdrawn: Units[],
  doc: Y.Doc,
): Deletions {
  if (moves.length === 0) return deletionsFrom([]);
  const [inserted, deleted] = [
    deletionsFrom(edits.flatMap((edit) => edit.inserted)),
    deletionsFrom(edits.flatMap((edit) => edit.deleted)),
  ];
  const movedOn = new Set(
    moves.filter(({ from }) => !Y.isDeleted(deleted, from)).map(({ from }) => idKey(from)),
  );
  const removed = deletionsFrom(outside(withdrawn, deleted));
  const isRemovedAlone = (id: Y.ID): boolean => {
    const holder = (itemAt(doc, id)?.parent as Type | undefined)?._item;
    return Y.isDeleted(removed, id) && !(holder && Y.isDeleted(removed, holder.id));
  };
  const sources: Units[] = [];
  for (const { from, to } of [...moves].reverse()) {
    if (!(movedOn.has(idKey(to)) || isRemovedAlone(to)) || !Y.isDeleted(inserted, to)) continue;
    movedOn.add(idKey(from));
    sources.push(unitAt(from));
  }
  return deletionsFrom(sources);
}

/** A struct of a document, as an update would have it. */
function copyOf(struct: Struct, content?: Y.Item["content"]): Struct {
  if (!(struct instanceof Y.Item)) return struct;
  const { id, origin, rightOrigin, parentSub } = struct;
  return new Y.Item(
    id,
    null,
    origin,
    null,
    rightOrigin,
    (origin || rightOrigin ? null : placeOf(struct).parent) as Y.ID,
    parentSub,
    content ?? struct.content.copy(),
  );
}

/** As `Y.applyUpdate`, without the detour through bytes. It leaves out the structs that need a missing one. */
function integrate(structs: Struct[], doc: Y.Doc): void {
  doc.transact((transaction) => {
    for (const struct of inOrder(structs)) {
      if (struct instanceof Y.Item && typeof struct.parent === "string")
        struct.parent = doc.get(struct.parent);
      if (
        struct.id.clock === Y.getState(doc.store, struct.id.client) &&
        struct.getMissing(transaction, doc.store) === null
      )
        struct.integrate(transaction, 0);
    }
  });
}

/** Each unit once and without gaps: with its content if some struct has that, or else with its place. */
function fullest(structs: Struct[]): Struct[] {
  const [values, places]: [Struct[], Struct[]] = [[], []];
  const ends = new Map<number, number>();
  for (const struct of structs) {
    const { client, clock } = struct.id;
    ends.set(client, Math.max(ends.get(client) ?? 0, clock + struct.length));
    if (struct instanceof Y.Item)
      (struct.content instanceof Y.ContentDeleted ? places : values).push(struct);
  }
  const blanks: Struct[] = Array.from(
    ends,
    ([client, end]) => new Y.GC(Y.createID(client, 0), end),
  );
  return [values, places, blanks].reduce(withGapsFilled, []);
}

/** Adds those units of `candidates` that `chosen` lacks. Like `chosen`, the result is sorted and has no unit twice. */
function withGapsFilled(chosen: Struct[], candidates: Struct[]): Struct[] {
  const result: Struct[] = [];
  let next = 0;
  for (const struct of candidates.sort(byId)) {
    const { client, clock } = struct.id;
    const end = clock + struct.length;
    while (next < chosen.length && chosen[next]!.id.client < client) result.push(chosen[next++]!);
    for (;;) {
      const last = result.at(-1);
      const from = Math.max(clock, last?.id.client === client ? last.id.clock + last.length : 0);
      if (from >= end) break;
      const to = chosen[next]?.id.client === client ? Math.min(end, chosen[next]!.id.clock) : end;
      if (from >= to) result.push(chosen[next++]!);
      else
        result.push(
          struct instanceof Y.Item
            ? sliceOf(struct, { client, clock: from, len: to - from })
            : new Y.GC(Y.createID(client, from), to - from),
        );
    }
  }
  return result.concat(chosen.slice(next));
}
