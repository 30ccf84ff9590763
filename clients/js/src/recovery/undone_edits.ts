// The queued removals and overwrites that were undone before they reached the hub.
//
// An undo inserts copies. Sending both edits would replace a record by its old content, without other
// users' later work. docs/internals/decisions/0105-undo-across-rebuilds.md has the rules.
import * as Y from "yjs";
import { identityOf } from "../document/element_index.js";
import { clocksOf } from "../document/incarnation.js";
import { idKey, idsIn, insertionsOf, isLive, placeKey, placeOf } from "../document/insertions.js";
import { holderOf } from "../document/records_around.js";
import {
  deletionsFrom,
  documentOf,
  inside,
  itemAt,
  outside,
  rangeOf,
  structsIn,
  tailsSince,
  unitAt,
  unitsIn,
  unitsInserted,
  updateOf,
} from "../document/updates.js";
import type { Deletions, Units } from "../document/updates.js";
import { CURRENT } from "../document/version.js";
import { viewOf } from "../document/view_mark.js";
import type { Restoration } from "../writing/restorations.js";
import type { Edit, Queued } from "../queue/edit.js";
import type { Effect } from "../rejected/resume/timeline.js";
import type { Context } from "./document_pair.js";
import type { Targets } from "./targets.js";
import type { Translation } from "./translation.js";

/** Whether an undo, which a hub with these `clocks` lacks, restores what a queued edit deletes. */
export function hasUndoneEdit(queue: readonly Edit[], clocks: Map<number, number>): boolean {
  const sources = deletionsFrom(
    queue
      .flatMap(({ restored }) => restored ?? [])
      .filter(({ copy }) => copy.clock >= (clocks.get(copy.client) ?? 0)),
  );
  return (
    sources.clients.size > 0 &&
    queue.some(
      ({ update, relayed }) =>
        !relayed && inside(unitsIn(Y.decodeUpdate(update).ds), sources).length > 0,
    )
  );
}

/**
 * Whether sending the undone edits in `queue` as they are might erase other clients' work. `doc` has applied the queue.
 * The hub has `clocks`, and `state` returns the updates that lead there.
 */
export function endangersOthers(
  queue: readonly Edit[],
  doc: Y.Doc,
  clocks: Map<number, number>,
  state: () => Uint8Array[],
): boolean {
  if ([...clocks].some(([client, clock]) => clock > Y.getState(doc.store, client))) return true;
  const hub = documentOf(state());
  const deleted = Y.createDeleteSetFromStructStore(hub.store);
  const edits = queue.map((edit) => ({ edit, ...Y.decodeUpdate(edit.update) }));
  const isUnsent = ({ id }: { id: Y.ID }): boolean => id.clock >= (clocks.get(id.client) ?? 0);
  for (const { edit, structs, ds } of edits) {
    // Only its effect shows whether the hub has a mere deletion.
    if (
      edit.relayed ||
      !(structs.length > 0 ? structs.some(isUnsent) : outside(unitsIn(ds), deleted).length > 0)
    )
      continue;
    if (inside(unitsIn(ds), deleted).length > 0) return true;
    // In a partial copy, a restored container lacks its absent parts.
    if (
      viewOf(clocks) &&
      edit.restored?.length &&
      structs.some((struct) => struct instanceof Y.Item && struct.content instanceof Y.ContentType)
    )
      return true;
  }
  // A write that has arrived in a removed value is deleted here, although no edit names it.
  const unnamed = outside(
    unitsIn(Y.createDeleteSetFromStructStore(doc.store)),
    Y.mergeDeleteSets([deleted, ...edits.map(({ ds }) => ds)]),
  );
  return unnamed.some(({ client, clock }) => clock < Y.getState(hub.store, client));
}

/** Whether the hub's `updates` set a member that `doc` has set and removed beyond the hub's `clocks`. Yjs may let that tombstone win. */
export function meetsUnsentTombstone(
  updates: Uint8Array[],
  doc: Y.Doc,
  clocks: Map<number, number>,
): boolean {
  const isTombstone = (struct: unknown): struct is Y.Item =>
    struct instanceof Y.Item && struct.deleted && struct.parentSub !== null && !struct.right;
  const places = new Set(
    tailsSince(doc, clocks)
      .flatMap(({ structs }) => structs.filter(isTombstone))
      .map((item) => placeKey(placeOf(item))),
  );
  return (
    places.size > 0 &&
    updates.some((update) =>
      insertionsOf(update, doc).some(
        (place) => !itemAt(doc, place.struct.id) && places.has(placeKey(place)),
      ),
    )
  );
}

/** @shortKeys */
interface QueuedEffect {
  /** Empty if the hub may have the edit. */
  inserted: Units[];
  deleted: Deletions;
  isUnsent: boolean;
}

const setOf = (ids: Iterable<Y.ID>): Deletions =>
  deletionsFrom(Array.from(ids, (id) => ({ ...id, len: 1 })));

const unitsWith = (set: Deletions, test: (id: Y.ID) => boolean): Units[] =>
  unitsIn(setOf(unitsIn(set).flatMap(idsIn).filter(test)));

function keyOfElement(struct: unknown): string | undefined {
  const record: unknown =
    struct instanceof Y.Item &&
    !struct.deleted &&
    struct.parentSub === null &&
    struct.content instanceof Y.ContentType &&
    struct.content.type;
  return record instanceof Y.Map ? identityOf(record, CURRENT) : undefined;
}

/** All IDs are those of the old document. */
export class UndoneEdits {
  /** The units whose deletion is left out. */
  private spared = setOf([]);
  /** The units that are not made: values that the undone edits put in the place of those. */
  private withdrawn = setOf([]);
  /** By each copy that is not made: its source, which is no such copy itself. */
  private readonly sources = new Map<string, Y.ID>();
  private copies = setOf([]);
  /** The copies for which a unit stands that has not yielded. */
  readonly cancelled: Units[] = [];

  /** The hub's units that `before` lacks, and the keys of the list elements among them. */
  private readonly unseen: Deletions;
  private readonly unseenKeys: Set<string>;

  /** `before` has applied `queue`, which has one tab's edits. The new document has the hub's state and nothing else yet, and `ids` leads there. */
  constructor(
    queue: readonly Queued[],
    private readonly before: Y.Doc,
    private readonly ids: Translation,
    private readonly targets: Targets,
    private readonly context: Pick<Context, "doc" | "queue">,
  ) {
    const hub = context.doc;
    const allOf = (doc: Y.Doc): Units[] =>
      Array.from(clocksOf(doc), ([client, len]) => ({ client, clock: 0, len }));
    this.unseen = deletionsFrom(outside(allOf(hub), deletionsFrom(this.atHub(allOf(before)))));
    this.unseenKeys = new Set(
      unitsIn(this.unseen)
        .flatMap((units) => structsIn(hub, units))
        .flatMap((struct) => keyOfElement(struct) ?? []),
    );
    const edits = queue.flatMap((edit) =>
      edit.relayed
        ? []
        : (edit.members ?? [edit]).map(({ update }) => ({
            ...Y.decodeUpdate(update),
            restored: edit.restored,
            unapplied: edit.unapplied,
          })),
    );
    const effects: QueuedEffect[] = [];
    for (const { structs, ds, restored, unapplied } of edits) {
      const inserted = structs.filter((struct) => struct instanceof Y.Item).map(rangeOf);
      // The hub may have a reapplied edit as it was first made.
      const hasReached = inserted.some(
        (units) => ids.hasReached(units) || ids.originalsOf(units).length > 0,
      );
      // An earlier rebase may have cancelled the edit, and filled its clocks for a later one.
      const wasCancelled =
        hasReached &&
        unapplied !== undefined &&
        this.atHub(inserted).length === 0 &&
        this.atHub(restored ?? unitsIn(ds)).some((id) => isLive(hub, id));
      // Only its effect shows whether the hub has a mere deletion. A restore hides that, but has undone the deletion too.
      const isUnsent =
        inserted.length > 0
          ? !hasReached || wasCancelled
          : ids.crossesRestore || unitsIn(ds).some((units) => this.isUndeleted(units));
      effects.push({ inserted: isUnsent ? inserted : [], deleted: ds, isUnsent });
      if (isUnsent && restored) this.cancel(restored, effects, wasCancelled);
    }
    for (const id of unitsIn(this.withdrawn).flatMap(idsIn)) this.give(id, null);
  }

  /** Whether a part of the edit is left out. */
  changes({ update }: Edit): boolean {
    const { structs, ds } = Y.decodeUpdate(update);
    const meets = (units: Units[], set: Deletions): boolean =>
      inside(units, set).length + inside(units, this.withdrawn).length > 0;
    return (
      meets(unitsIn(ds), this.spared) ||
      meets(structs.filter((struct) => struct instanceof Y.Item).map(rangeOf), this.copies)
    );
  }

  /** Lets the sources stand for the copies in `item`, and returns the rest of it. Call it when the edits before `item` are reapplied. */
  leaveOut(item: Queued): Queued {
    const { ids } = this;
    const { structs, ds } = Y.decodeUpdate(item.update);
    const deleted = outside(unitsIn(ds), this.spared);
    const replacements = deletionsFrom(item.marks.filter(({ kind }) => kind === "replacement"));
    for (const copy of inside(structs.map(rangeOf), this.copies).flatMap(idsIn)) {
      const source = this.sources.get(idKey(copy))!;
      const [now, yields] = [ids.find(source), ids.yields(source.client, source.clock)];
      // The copy of an unsent source that was not made is an ordinary write. It replaces what that would have replaced.
      if (now || yields || source.clock < ids.end(source.client)) this.give(copy, now);
      else if (Y.isDeleted(replacements, copy)) deleted.push(unitAt(source));
      if (now && !yields) this.cancelled.push(unitAt(copy));
    }
    for (const { copy, ...source } of item.restored ?? [])
      idsIn(source).forEach((id, at) => {
        if (ids.cancelled.has(idKey({ ...copy, clock: copy.clock + at })))
          this.targets.restored.add(idKey(id));
      });
    const moves = item.declared?.moves.filter(
      ({ from, to }) => !ids.yields(to.client, to.clock) && !Y.isDeleted(this.withdrawn, from),
    );
    return {
      ...item,
      update: updateOf(structs, deletionsFrom(deleted)),
      declared: moves && { ...item.declared!, moves },
      restored: undefined,
      hollow: true,
    };
  }

  /** The spared units that no later edit deletes through their copies. */
  get surviving(): Units[] {
    return this.sparedFrom(this.context.queue.deleted);
  }

  /** The spared units whose copies are not among `deletions`. */
  sparedFrom(deletions: Deletions): Units[] {
    const deleted = outside(inside(unitsIn(this.copies), deletions), this.spared);
    return outside(
      unitsIn(this.spared),
      setOf(deleted.flatMap(idsIn).map((id) => this.sourceOf(id))),
    );
  }

  /** The copies of `units` that were not made. */
  copiesOf(units: Units[]): Units[] {
    const set = deletionsFrom(units);
    return unitsWith(
      this.copies,
      (id) => this.ids.cancelled.has(idKey(id)) && Y.isDeleted(set, this.sourceOf(id)),
    );
  }

  /**
   * The removals and copies that are no writes, since they cancel out. The others count as they were made:
   * a copy of what `edits` have written, and a removal that `doc` shows as redone.
   */
  cancelledIn(edits: Edit[], doc: Y.Doc): Effect {
    const written = deletionsFrom(edits.flatMap(({ update }) => unitsInserted(update)));
    const isInPlace = (copy: Y.ID): boolean => {
      const item = itemAt(doc, copy);
      const holder = item && holderOf(item);
      return (
        item?.deleted === false ||
        (holder?.deleted === false && Y.isDeleted(this.copies, holder.id))
      );
    };
    const sources = setOf(
      unitsIn(this.copies)
        .flatMap(idsIn)
        .filter(isInPlace)
        .map((id) => this.sourceOf(id))
        .filter((id) => !Y.isDeleted(written, id)),
    );
    const cancels = (id: Y.ID): boolean => Y.isDeleted(sources, this.sourceOf(id));
    return { inserted: unitsWith(this.copies, cancels), deleted: unitsWith(this.spared, cancels) };
  }

  private give(old: Y.ID, now: Y.ID | null): void {
    this.ids.give(old, now);
    this.ids.cancelled.set(idKey(old), this.sourceOf(old));
  }

  private atHub(old: Units[]): Units[] {
    return old.flatMap((units) => this.ids.runsIn(units)).map(({ to, len }) => ({ ...to, len }));
  }

  /** Whether the hub shows some of `units`, or has never had them all. */
  private isUndeleted(units: Units): boolean {
    return (
      !this.ids.hasReached({ ...units, clock: units.clock + units.len - 1 }) ||
      this.atHub([units]).some((id) => !itemAt(this.context.doc, id)!.deleted)
    );
  }

  /** Cancels the restorations of the last of `effects`. */
  private cancel(restored: Restoration[], effects: QueuedEffect[], wasCancelled: boolean): void {
    const copyOf = new Map(
      restored.flatMap((each) =>
        idsIn(each).map(
          (id, at) => [idKey(id), Y.createID(each.copy.client, each.copy.clock + at)] as const,
        ),
      ),
    );
    const spared: Y.ID[] = [];
    const spare = (deleted: Y.ID): boolean => {
      const source = this.sourceOf(deleted);
      if (
        Y.isDeleted(this.withdrawn, source) ||
        !(this.ids.hasReached(source) || Y.isDeleted(this.context.queue.values, source))
      )
        return false;
      this.sources.set(idKey(copyOf.get(idKey(deleted))!), source);
      return spared.push(deleted) > 0;
    };
    let [open, first]: [Units[], number] = [restored, effects.length];
    for (let at = effects.length - 2; at >= 0 && open.length > 0; --at) {
      const { deleted, isUnsent } = effects[at]!;
      for (const id of inside(open, deleted).flatMap(idsIn))
        if ((isUnsent || wasCancelled || this.isSuperseded(copyOf.get(idKey(id))!)) && spare(id))
          first = at;
      open = outside(open, deleted);
    }
    // Another tab may have cancelled the removal already.
    for (const id of outside(open, this.context.queue.deleted).flatMap(idsIn))
      if (this.targets.item(this.sourceOf(id))?.deleted === false) spare(id);
    this.spared = deletionsFrom([...unitsIn(this.spared), ...unitsIn(setOf(spared))]);
    this.copies = deletionsFrom([
      ...unitsIn(this.copies),
      ...unitsIn(setOf(spared.map((id) => copyOf.get(idKey(id))!))),
    ]);
    this.withdraw(effects.slice(first));
  }

  private sourceOf(id: Y.ID): Y.ID {
    return this.sources.get(idKey(id)) ?? id;
  }

  /** Withdraws what these edits both insert and delete. */
  private withdraw(effects: QueuedEffect[]): void {
    const deleted = outside(
      effects.flatMap((each) => unitsIn(each.deleted)),
      this.spared,
    );
    const gone = [
      ...outside(deleted, this.copies),
      ...inside(deleted, this.copies)
        .flatMap(idsIn)
        .map((id) => ({ ...this.sourceOf(id), len: 1 })),
    ];
    this.withdrawn = deletionsFrom([
      ...unitsIn(this.withdrawn),
      ...inside(gone, deletionsFrom(effects.flatMap(({ inserted }) => inserted))),
    ]);
  }

  /** Whether another client has moved the record that `copy` restores or is in, or has set its key. */
  private isSuperseded(copy: Y.ID): boolean {
    for (
      let item = itemAt(this.before, copy);
      item && !this.ids.hasReached(item.lastId);
      item = (item.parent as Y.AbstractType<unknown>)._item
    ) {
      const { parent, key } = placeOf(item);
      const value = key === null ? undefined : this.targets.typeOf(parent)?._map.get(key);
      if (
        value
          ? !value.deleted && Y.isDeleted(this.unseen, value.lastId)
          : this.unseenKeys.has(keyOfElement(item) ?? "")
      )
        return true;
    }
    return false;
  }
}
