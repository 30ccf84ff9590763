// Repeats the edits of an old document on a rebuilt one, in their order.
// docs/internals/decisions/0031-edits-after-a-rejection.md explains the rules.
import { equalityDeep } from "lib0/function";
import * as Y from "yjs";
import { clocksOf } from "../document/incarnation.js";
import { idKey, insertionsOf, isLive, placeIn, placeOf, valueAt } from "../document/insertions.js";
import { deletedBy, Paths, removalsIn } from "../document/paths.js";
import {
  deleteUnits,
  deletionsFrom,
  inOrder,
  inside,
  itemAt,
  needs,
  outside,
  rangeOf,
  standsOn,
  structsIn,
  tailsSince,
  unitAt,
  unitsIn,
  updateSince,
} from "../document/updates.js";
import type { Decoded, Deletions, Struct, Units } from "../document/updates.js";
import type { Views } from "../document/view_mark.js";
import type { Edit, Exhaustive, Queued } from "../queue/edit.js";
import { partsOf } from "../queue/parts.js";
import { mergeWholes } from "../queue/wholes.js";
import { writesOvertaken } from "../rejected/overtaken.js";
import { isRemoval, writesOf } from "../rejected/writes.js";
import type { Write, WriteFilter } from "../rejected/writes.js";
import type { Foresight } from "../writing/foresight.js";
import { recreateDerived } from "../writing/peers/derived_containers.js";
import type { Creation, Mark } from "../writing/tentative/marks.js";
import { mergeCreation } from "../writing/tentative/merge.js";
import { meetsRemovedRival, memberOf, sameKind } from "../writing/tentative/rivals.js";
import type { IdMap } from "./id_map.js";
import { RejectedAmounts } from "./rejected_amounts.js";
import { RivalValues, UNPLACED } from "./rival_values.js";
import { newContainers, Sources } from "./sources.js";
import { Targets } from "./targets.js";
import type { Target, Type } from "./targets.js";
import { entriesIn, Translation } from "./translation.js";

export interface Reapplied {
  /** What the hub needs, or null if it has everything that could be made. */
  edit: Edit | null;
  /** The writes that the new document lacks. */
  lost: Write[];
  /** It lacks a write or a deletion of the edit, because the new document has a concurrent change. */
  gaveWay?: boolean;
  /** The edit was undone, and so are the transactions that overwrite its values. */
  invalid?: boolean;
}

/** The units that one rebase has made under new IDs. */
export class Made {
  /** The first clock, by client. */
  private readonly from = new Map<number, number>();
  /** The last IDs of the tentative writes among them. */
  readonly tentative = new Set<string>();

  get isEmpty(): boolean {
    return this.from.size === 0;
  }

  add({ client, clock }: Y.ID): void {
    if (!this.from.has(client)) this.from.set(client, clock);
  }

  /** `transaction` has made an edit with these marks. */
  addEdit({ doc, beforeState }: Y.Transaction, marks: Mark[]): void {
    for (const tail of tailsSince(doc, beforeState)) this.add(tail);
    for (const { client, clock, len } of marks)
      this.tentative.add(idKey(Y.createID(client, clock + len - 1)));
  }

  has({ client, clock }: Y.ID): boolean {
    return clock >= (this.from.get(client) ?? Infinity);
  }
}

/** What the reappliers of one rebase share. */
export interface Context {
  url: string;
  /** The new document. It begins with the hub's state. */
  doc: Y.Doc;
  made: Made;
  views: Views;
  rules: Pick<Foresight, "judges" | "forbids" | "rejection">;
  /** The units that all queued edits together have written, deleted and marked, and what has arrived with content since they were made. A backlog has dropped the content of the written units that are not among `values`. */
  queue: {
    written: Deletions;
    values: Deletions;
    deleted: Deletions;
    tentative: Deletions;
    arrived: Units[];
  };
}

export class Reapplier {
  readonly ids: Translation;
  readonly targets: Targets;
  private readonly doc: Y.Doc;
  private readonly rivals: RivalValues;
  private readonly amounts = new RejectedAmounts();
  /** The last IDs of the values that were rejected or must not be made. */
  private readonly undone = new Set<string>();
  /** The records of absent edits, except the copies of moved ones. Moving such a record only inserts it. */
  private readonly unmade = new Set<string>();
  /** The edits that have those, or copies for which their sources stand. */
  readonly unmadeEdits = new Set<Edit>();
  /** By ID, for each value that was not made: what it had replaced. Deleting the value deletes that instead. */
  private readonly replaced = new Map<number, Map<number, Units[]>>();
  /** The list elements of absent edits that also removed some. Those are back, so moving one of these again would double it. */
  private moved: Deletions = deletionsFrom([]);
  /** The creations that were merged into a rival. */
  private readonly merged: Creation[] = [];
  /** The edits that have those creations, or a counter's rejected amount. A stale tab's later edits depend on them. */
  readonly mergedEdits = new Set<Edit>();
  /** The edits whose creation does not merge into its rival: it is another record, has lost a claim, or was replaced since. */
  private readonly overwriting = new Set<Edit>();
  /** For each undone edit that has lost a removal: describes it again if that is outdated. */
  private readonly removals = new Map<Edit, () => unknown>();
  /** The edit that is being made has overwritten a value which its author had not seen. */
  private isBlind = false;
  /** Grows with each edit that leaves more than its changes of the new document, such as a rival or an absent value. */
  notes = 0;
  /** The units that the old document has deleted, and for whose restored copies they stand. */
  surviving: Deletions = deletionsFrom([]);

  /** `before` has applied the edits, as far as it can. `map` leads to the new IDs if the hub has compacted the object. */
  constructor(
    readonly before: Y.Doc,
    map: IdMap | null,
    private readonly context: Context,
  ) {
    this.doc = context.doc;
    this.ids = new Translation(this.doc, map);
    this.targets = new Targets(before, this.doc, this.ids);
    this.rivals = new RivalValues(before, this.ids, this.targets, context);
  }

  /** Makes the writes of `edit` that the new document lacks. That uses `decoded` up. */
  reapply(edit: Queued, decoded: Decoded = Y.decodeUpdate(edit.update)): Reapplied {
    if (!edit.unaware) return this.make(edit, decoded);
    const inVain = this.unplacedRemovals(edit);
    const result = this.make(edit, decoded);
    // Stored edits that its author could not see may have taken its values away.
    const vanished = this.describe(edit, {
      inserted: (id) =>
        !Y.isDeleted(this.context.queue.deleted, id) && this.targets.item(id)?.deleted !== false,
      deleted: () => false,
    });
    return {
      ...result,
      lost: [
        ...result.lost,
        ...[...vanished, ...inVain].filter(
          (write) => !result.lost.some((each) => equalityDeep(each, write)),
        ),
      ],
    };
  }

  /** The deletions of `edit` inside list elements that the new document lacks. */
  private unplacedRemovals({ update, places }: Edit): Write[] {
    return deletedBy(update)
      .flatMap((units) => [...removalsIn(units, places)])
      .filter(([, { parent }]) => !this.targets.typeOf(parent))
      .map(
        ([
          ,
          {
            key,
            root,
            path,
            removal: [index, removed],
          },
        ]) =>
          key === null
            ? { type: "splice", root, path, index, removed, inserted: [] }
            : { type: "delete", root, path },
      );
  }

  private make(edit: Queued, decoded: Decoded): Reapplied {
    const { structs, ds } = this.read(edit, decoded);
    // The original has made its own deletions. The copy's may name values that won against it.
    if (this.hasOriginal(structs)) return { edit: null, lost: [] };
    const transact = (change: (transaction: Y.Transaction) => void) =>
      this.doc.transact((transaction) => {
        change(transaction);
        // Yjs collects the content of deleted containers when the transaction ends.
        const masked = this.maskedAmong(transaction.deleteSet, edit, structs, ds);
        // Wholes may overlap only in units that are not made, such as the first copy of a record that was moved twice.
        const wholes = (
          edit.wholes && edit.wholes.length > 1 ? mergeWholes(edit.wholes) : edit.wholes
        )?.map((whole) => this.translated(whole));
        return {
          transaction,
          masked,
          wholes,
          madeIn: edit.madeIn ?? (masked.length > 0 ? this.context.views.before : undefined),
        };
      });
    if (
      !decoded.structs.some((struct) => this.coversMade(struct)) &&
      this.fits(edit, structs, ds)
    ) {
      // An edit without values may still use up clocks, which the next one continues.
      const hasUnits =
        structs.length > 0 ||
        decoded.structs.some(
          ({ id, length }) => id.clock + length > Y.getState(this.doc.store, id.client),
        );
      const { transaction, wholes, madeIn } = transact(() => Y.applyUpdate(this.doc, edit.update));
      const isNeeded = transaction.deleteSet.clients.size > 0 || hasUnits || this.isNarrowed;
      return {
        edit: isNeeded ? this.remade(edit, { wholes, madeIn }) : null,
        lost: [],
        gaveWay: !isNeeded,
      };
    }
    // Content that the hub has lost keeps its IDs, since other clients may restore it too.
    if (edit.restores) return { edit: null, lost: this.lostOf(edit, structs) };
    if (!edit.relayed && structs.some((struct) => this.overwritesUndone(struct, edit)))
      return this.undo(edit, { invalid: true });
    // In a turn without wholes, each write is an edit.
    if ((!edit.viaView || edit.wholes?.length) && this.lacksPlace(edit, decoded))
      return { ...this.undo(edit, { invalid: false }), gaveWay: true };
    const unmade = this.isNarrowed
      ? this.describe(edit, { inserted: () => false, deleted: this.mayBeMasked })
      : [];
    this.isBlind = false;
    let gaveWay =
      structs.some((struct) => this.ids.yieldsAny(rangeOf(struct))) ||
      this.removesInVain(edit, structs, ds);
    let complete = true;
    const { transaction, masked, wholes, madeIn } = transact((transaction) => {
      complete = structs.map((struct) => this.insert(struct, edit, transaction)).every(Boolean);
      if (!complete) ++this.notes;
      gaveWay ||=
        !complete &&
        structs.some((struct) => this.isUnsent(struct) && !this.targetOf(struct, struct.id, edit));
      this.delete(
        complete ? unitsIn(ds) : this.standingDeletions(edit, structs, ds),
        edit,
        transaction,
      );
    });
    // The hub takes a named deletion as one that its author has seen.
    const update = updateSince(
      this.doc,
      transaction.beforeState,
      deletionsFrom(outside(unitsIn(transaction.deleteSet), deletionsFrom(masked))),
    );
    const marks = edit.marks.flatMap((mark) => this.translate(mark, transaction.beforeState));
    const made =
      update &&
      this.remade(edit, {
        update,
        marks,
        wholes,
        relayed: false,
        blind: edit.blind || this.isBlind,
        madeIn,
      });
    if (made) this.context.made.addEdit(transaction, marks);
    const lost =
      complete && transaction.deleteSet.clients.size === 0 ? [] : this.lostOf(edit, structs);
    return { edit: made, lost: [...lost, ...unmade], gaveWay };
  }

  /** `edit` in the IDs of the new document, with `changes`. */
  private remade(
    edit: Edit,
    changes: Partial<Edit> & Exhaustive<Pick<Edit, "wholes" | "madeIn">>,
  ): Exhaustive<Edit> {
    const moves = edit.declared?.moves
      .map(({ from, to }) => ({ from: this.ids.find(from)!, to: this.ids.find(to)! }))
      .filter(({ from, to }) => from && to);
    return {
      update: edit.update,
      marks: edit.marks,
      relayed: edit.relayed,
      viaView: edit.viaView,
      restores: edit.restores,
      isUndo: edit.isUndo,
      blind: edit.blind,
      restored: edit.restored?.flatMap((each) => this.ids.restorationsFor(each)),
      declared: moves && { ...edit.declared!, moves },
      // Reapplying has resolved these.
      members: undefined,
      hollow: undefined,
      unaware: undefined,
      // `Rebase` sets these when it queues the edit.
      places: undefined,
      writer: undefined,
      rebased: undefined,
      original: undefined,
      ...changes,
    };
  }

  /** Whether the hub lacks a move of `edit` whose source is gone, or has changes that the mover lacked. */
  hasOutdatedMove(edit: Edit): boolean {
    return this.sourcesOf(edit)?.isOutdated ?? false;
  }

  /** The writes of `edits` inside records that another client has moved or removed. */
  overtaken(edits: Queued[]): Write[] {
    const { views } = this.context;
    const wasAccepted = (id: Y.ID): boolean =>
      (id.clock < this.ids.end(id.client) || this.ids.find(id) !== null) &&
      !this.unmade.has(idKey(id));
    const isGone = (id: Y.ID): boolean =>
      wasAccepted(id) && this.targets.item(id)?.deleted !== false;
    // Another view may lack the whole list. A hidden element stays in it.
    const hasList = (id: Y.ID): boolean => {
      const { parent } = placeOf(itemAt(this.before, id));
      return (
        this.targets.item(id) !== null ||
        (parent instanceof Y.ID && this.targets.typeOf(parent) !== null)
      );
    };
    // A member may be masked in another view, and a new one may have lost to a concurrent value.
    const counts = (id: Y.ID): boolean =>
      itemAt(this.before, id)?.parentSub === null
        ? views.before === views.now || hasList(id)
        : views.before === views.now && !Y.isDeleted(this.context.queue.written, id);
    return writesOvertaken(
      edits.filter(({ unapplied }) => !unapplied),
      this.before,
      (id) => isGone(id) && counts(id),
    );
  }

  /** Whether an edit that the hub never had writes into a rejected container, or moves an element of a rejected move on. */
  lacksPlace(edit: Queued, { structs, ds }: Decoded): boolean {
    // Another tab's turn cannot be divided without its document.
    if (edit.relayed || (edit.unapplied && edit.viaView)) return false;
    const isRemovedAlone = (element: Struct): boolean =>
      element instanceof Y.Item && !isInside(element, ds);
    if (
      structs.length > 0 &&
      inside(unitsIn(ds), this.moved).some((units) =>
        structsIn(this.before, units).some(isRemovedAlone),
      )
    )
      return true;
    const own = deletionsFrom(structs.map(rangeOf));
    const holderOf = (id: Y.ID): unknown =>
      edit.unapplied
        ? edit.places?.get(idKey(id))?.parent
        : placeOf(itemAt(this.before, id)).parent;
    // A container that another client has deleted takes only the writes in it along, as it does without a rebuild.
    const isDeletedByOther = (holder: unknown): boolean =>
      holder instanceof Y.ID &&
      !this.targets.typeOf(holder) &&
      !this.unmade.has(idKey(holder)) &&
      (holder.clock < this.ids.end(holder.client) ||
        this.ids.isDropped(holder) ||
        !!this.ids.find(holder) ||
        isDeletedByOther(holderOf(holder)));
    return structs.some((struct) => {
      const parent = holderOf(struct.id);
      if (
        !(parent instanceof Y.ID) ||
        Y.isDeleted(own, parent) ||
        this.targets.typeOf(parent) ||
        isDeletedByOther(parent)
      )
        return false;
      // Nothing is missing if the author's copy has deleted the container too.
      return (
        this.isUnsent(struct) &&
        (edit.unapplied
          ? !Y.isDeleted(this.context.queue.deleted, parent)
          : isLive(this.before, parent))
      );
    });
  }

  /** The hub's rejection of an edit that it never had, if the rules are known to forbid one of its values. */
  foresee({ update, relayed }: Edit): ReturnType<Foresight["rejection"]> {
    const { rules, views, url } = this.context;
    if (relayed || !rules.judges) return null;
    const { structs, ds } = Y.decodeUpdate(update);
    for (const struct of structs) {
      const { parent: holder, key } = placeOf(itemAt(this.before, struct.id));
      const parent = this.targets.typeOf(holder);
      // The kind of a root's sequence is not known.
      if (
        !parent ||
        (key === null && !parent._item) ||
        !this.isUnsent(struct) ||
        Y.isDeleted(ds, struct.id)
      )
        continue;
      const changes =
        key === null ? parent instanceof Y.Text : parent._map.get(key)?.deleted === false;
      // The hub may have a member that a partial copy lacks.
      const mayChange = changes || (key !== null && views.now !== "");
      // A container may merge with the one that is there.
      if (mayChange && struct.content instanceof Y.ContentType) continue;
      const rejection = rules.rejection(parent, key, changes ? "change" : "add", url);
      if (rejection && (!mayChange || rules.forbids(parent, key, "change"))) return rejection;
    }
    return null;
  }

  /** Passes over an edit that was dealt with. */
  skip(edit: Edit): void {
    if (this.pass(edit, false)) this.returnToSources(edit);
  }

  /** Returns whether the new document lacks a part of `edit`. */
  private pass(edit: Edit, invalid: boolean): boolean {
    const { structs, ds, totals } = this.read(edit);
    const absent = structs.filter((struct) => this.isAbsent(struct));
    if (invalid)
      for (const struct of absent)
        if (!totals.includes(struct)) this.undone.add(idKey(struct.lastId));
    if (absent.length === 0) return false;
    ++this.notes;
    // The hub keeps a denied element as a tombstone.
    const isUnmade = (struct: Y.Item): boolean =>
      this.isAbsent(struct) || (invalid && this.targets.item(struct.id)?.deleted === true);
    const containers = newContainers(edit, structs, this.before, (source) =>
      this.unmade.has(idKey(source)),
    ).filter(isUnmade);
    for (const { id } of containers) this.unmade.add(idKey(id));
    if (containers.length > 0) this.unmadeEdits.add(edit);
    if (totals.some((total) => this.isAbsent(total))) {
      this.amounts.reject(edit);
      this.mergedEdits.add(edit);
    }
    this.noteAbsent(edit);
    this.noteMoved(edit, absent, ds);
    return true;
  }

  /** Makes later edits in the copies of an absent edit go to their sources, if those exist. */
  private returnToSources(edit: Edit): void {
    const copies = new Set(edit.declared?.moves.map(({ to }) => idKey(to)));
    // A copy replaces no neighbour.
    for (const { to } of edit.declared?.moves ?? []) this.replaced.get(to.client)?.delete(to.clock);
    const returned: Units[] = [];
    for (const [copy, source] of this.sourcesOf(edit)?.pairs() ?? []) {
      if (this.ids.find(copy)) continue;
      this.ids.give(copy, source);
      this.undone.delete(idKey(copy));
      if (!copies.has(idKey(copy))) continue;
      this.targets.returned.add(idKey(copy));
      returned.push(unitAt(copy));
    }
    if (returned.length === 0) return;
    this.moved = deletionsFrom(outside(unitsIn(this.moved), deletionsFrom(returned)));
    this.unmadeEdits.add(edit);
  }

  private sourcesOf({ update, declared }: Edit): Sources | null {
    const moves = declared?.moves.filter(({ from }) => !this.unmade.has(idKey(from)));
    return moves?.length ? new Sources(update, moves, this.before, this.doc, this.ids) : null;
  }

  private noteMoved(edit: Edit, absent: Y.Item[], deleted: Deletions): void {
    const isElement = (struct: unknown): boolean =>
      struct instanceof Y.Item && struct.parent instanceof Y.Array;
    const runs = this.translated(unitsIn(deleted));
    const isBack = runs.some((units) =>
      structsIn(this.doc, units).some((struct) => isElement(struct) && !struct.deleted),
    );
    if (!isBack && inside(unitsIn(deleted), this.moved).length === 0) return;
    const elements = absent
      .filter(
        (struct) =>
          isElement(itemAt(this.before, struct.id)) && this.targetOf(struct, struct.id, edit),
      )
      .map(rangeOf);
    // Deleting a replacement deletes its original instead.
    this.moved = deletionsFrom([
      ...unitsIn(this.moved),
      ...elements.filter((units) => this.originalsOf(units).length === 0),
    ]);
  }

  /**
   * Passes over a rejected edit. Its writes are lost, except those that the hub has accepted.
   * `isRepeated`: the hub had denied it before, so the old document may already have the hub's tombstones for it.
   */
  undo(
    edit: Edit,
    { invalid, isRepeated = false }: { invalid: boolean; isRepeated?: boolean },
  ): Reapplied {
    const isAbsent = this.pass(edit, invalid);
    const isThere = (id: Y.ID): boolean => this.targets.item(id)?.deleted === false;
    const isBack = (id: Y.ID): boolean => isThere(id) || this.mayBeMasked(id);
    const wasKept = (id: Y.ID): boolean =>
      isLive(this.before, id) || (isRepeated && !Y.isDeleted(this.context.queue.deleted, id));
    // A later description must not see the sources that stand for the copies by then.
    const missing = new Map<string, boolean>();
    const inserted = (id: Y.ID): boolean =>
      missing.get(idKey(id)) ??
      missing
        .set(
          idKey(id),
          !isThere(id) && (wasKept(id) || !this.ids.find(id) || this.unmade.has(idKey(id))),
        )
        .get(idKey(id))!;
    const lost: Write[] = [];
    const describe = (): void => {
      const back: Y.ID[] = [];
      const writes = this.describe(edit, {
        inserted,
        deleted: (id) => isBack(id) && back.push(id) > 0,
      });
      lost.length = 0;
      for (const write of writes.length > 0
        ? writes
        : this.describe(edit, { inserted: () => true, deleted: () => true }))
        lost.push(write);
      if (writes.some(isRemoval)) this.removals.set(edit, () => back.every(isBack) || describe());
      else this.removals.delete(edit);
    };
    describe();
    if (isAbsent) this.returnToSources(edit);
    return { edit: null, invalid, lost };
  }

  /** Takes the removals that later edits have made after all out of the `lost` writes that `undo` has returned. */
  reviseRemovals(): void {
    for (const revise of this.removals.values()) revise();
  }

  /** The new ID for a unit that a view shows. A plain value that yielded to a different one has none, and keeps its old ID. */
  readonly shownAt = (old: Y.ID): Y.ID => {
    if (this.ids.keeps(unitAt(old))) return old;
    const id = this.targets.returned.has(idKey(old)) ? null : this.ids.find(old);
    if (!id || !this.ids.yields(old.client, old.clock)) return id ?? old;
    const [ours, theirs] = [valueAt(this.before, old), valueAt(this.doc, id)];
    return sameKind(ours, theirs) || equalityDeep(ours, theirs) ? id : old;
  };

  /** Whether the new document already lacks something that `edit` removes. Overwriting a member has its effect in any case. */
  private removesInVain(edit: Edit, structs: Y.Item[], deleted: Deletions): boolean {
    if (deleted.clients.size === 0) return false;
    // The hub has made the deletions of an edit that it has accepted.
    if (structs.length > 0 && !structs.some((struct) => this.isUnsent(struct))) return false;
    const overwritten = structs.flatMap((struct) =>
      struct.origin && typeof this.targetOf(struct, struct.id, edit)?.key === "string"
        ? [unitAt(struct.origin)]
        : [],
    );
    const isThere = (units: Units): boolean =>
      this.ids.isLive(units) ||
      (units.len === 1 && this.originalsOf(units).some((each) => this.ids.isLive(each)));
    return !outside(
      unitsIn(deleted),
      deletionsFrom([...structs.map(rangeOf), ...overwritten]),
    ).every(isThere);
  }

  /** Whether these are the structs of a reapplied edit that the new document has as it was first made. */
  private hasOriginal(structs: Y.Item[]): boolean {
    const values = structs.filter(({ content }) => !(content instanceof Y.ContentDeleted));
    return (
      values.length > 0 &&
      values.every(
        (struct) => this.ids.originalsOf(rangeOf(struct)).length > 0 && !this.isAbsent(struct),
      )
    );
  }

  /** Whether the new document may lack a part that the old one had. */
  private get isNarrowed(): boolean {
    return this.context.views.now !== "" && this.context.views.now !== this.context.views.before;
  }

  /** The units that an edit has `deleted` and not `named`, although the old document has their IDs. Its author had them masked. */
  private maskedAmong(
    deleted: Deletions,
    { madeIn }: Edit,
    structs: Y.Item[],
    named: Deletions,
  ): Units[] {
    if (
      !madeIn &&
      (this.context.views.before === "" || this.context.views.before === this.context.views.now)
    )
      return [];
    const seen = [
      ...structs.map(rangeOf),
      ...unitsIn(named).flatMap((each) => [each, ...this.originalsOf(each)]),
    ];
    const unnamed = outside(unitsIn(deleted), deletionsFrom(this.translated(seen)));
    if (unnamed.length === 0) return [];
    // The old document shows what its own view does not mask.
    const had =
      madeIn && madeIn !== this.context.views.before
        ? [...clocksOf(this.before)].map(([client, len]) => ({ client, clock: 0, len }))
        : unitsIn(Y.createDeleteSetFromStructStore(this.before.store));
    return inside(
      unnamed,
      deletionsFrom(this.translated(outside(had, deletionsFrom(this.context.queue.arrived)))),
    );
  }

  /** The new IDs of those old units that the new document has. */
  private translated(units: Units[]): Units[] {
    return units
      .flatMap((each) => this.ids.runsIn(each))
      .map(({ to, len }) => ({ client: to.client, clock: to.clock, len }));
  }

  /** Whether the hub may have a unit, although the new document has it as deleted. */
  private readonly mayBeMasked = (old: Y.ID): boolean => {
    if (!this.isNarrowed) return false;
    const item = this.targets.item(old);
    return (
      !item ||
      (item.parentSub !== null && memberOf(item.parent as Type, item.parentSub) === undefined)
    );
  };

  /** Decodes an edit, and makes its tentative units yield to their rivals. */
  private read(
    edit: Edit,
    decoded = Y.decodeUpdate(edit.update),
  ): { structs: Y.Item[]; ds: Deletions; totals: Y.Item[] } {
    const structs = inOrder(decoded.structs).filter((struct) => struct instanceof Y.Item);
    const creations = new Map(
      edit.marks.flatMap((mark) =>
        mark.kind === "creation" ? [[idKey(mark), mark] as const] : [],
      ),
    );
    const replacements = deletionsFrom(edit.marks.filter(({ kind }) => kind === "replacement"));
    const tombstones = new Map(
      structs
        .filter(({ lastId }) => Y.isDeleted(decoded.ds, lastId))
        .map((struct) => [idKey(struct.lastId), struct]),
    );
    for (const struct of structs) {
      const { id, content } = struct;
      // The target of a struct that the old document lacks leads to those of later ones.
      if (!itemAt(this.before, id)) this.targetOf(struct, id, edit);
      if (edit.marks.length === 0 || !this.isAbsent(struct)) continue;
      const creation = creations.get(idKey(id));
      const target =
        creation || Y.isDeleted(replacements, id) ? this.targetOf(struct, id, edit) : null;
      if (!target) continue;
      const rival =
        target.key === null
          ? this.rivals.ofElement(struct, target.parent, tombstones)
          : this.rivals.ofMember(
              target,
              unitsIn(decoded.ds).flatMap((each) => [each, ...this.originalsOf(each)]),
            );
      if (rival !== undefined) ++this.notes;
      if (rival === UNPLACED) this.undone.add(idKey(id));
      else if (creation && sameKind(content.getContent()[0], rival))
        this.merge(creation, struct.origin, edit, rival as Type);
      else if (target.key === null && rival !== undefined) this.ids.give(id, null);
    }
    const totals = this.amounts.correct(edit, structs, decoded.ds, (struct) =>
      this.targetOf(struct, struct.id, edit),
    );
    this.notes += totals.length;
    return { structs, ds: decoded.ds, totals };
  }

  private merge(creation: Creation, origin: Y.ID | null, edit: Edit, rival: Type): void {
    // A creation that a later edit deletes, moves or overwrites for good still merges, since the hub may reject that edit.
    const old = itemAt(this.before, creation);
    const isReplaced =
      isOverwritten(old) && this.leavesRival(old!, true) && !Y.isDeleted(this.surviving, creation);
    const pairs: [ours: Y.ID, theirs: Y.ID | null][] = [];
    const wasDeleted =
      origin !== null &&
      !this.ids.yields(origin.client, origin.clock) &&
      Y.compareIDs(this.ids.find(origin), rival._item!.id);
    const merges =
      !isReplaced &&
      mergeCreation(creation, edit.update, rival, wasDeleted, (ours, theirs) => {
        // Another tab has already added this unit to the rival, so it would be paired with its own copy.
        if (!this.ids.find(ours) || this.ids.yields(ours.client, ours.clock))
          pairs.push([ours, theirs]);
      });
    const items = pairs.flatMap(([, theirs]) => (theirs ? [itemAt(this.doc, theirs)!] : []));
    // Where only the first writer of a member succeeds, the second must get the hub's rejection.
    const isFinal = ({ parent, parentSub, content }: Y.Item): boolean =>
      parentSub !== null &&
      !(content instanceof Y.ContentType) &&
      this.context.rules.forbids(parent as Type, parentSub, "change");
    if (!merges || (this.context.rules.judges && items.some(isFinal)))
      return void this.overwriting.add(edit);
    for (const pair of pairs) this.ids.give(...pair);
    for (const { content } of items)
      if (content instanceof Y.ContentType) this.targets.rivals.add(content.type);
    this.merged.push(creation);
    this.mergedEdits.add(edit);
  }

  /** Whether the member's value at `target` is the one that the old unit `id` was written over. */
  private hasSeen(id: Y.ID, { parent, left }: Target): boolean {
    const old = itemAt(this.before, id);
    const origin =
      old && (id.clock > old.id.clock ? Y.createID(id.client, id.clock - 1) : old.origin);
    return (
      origin !== null &&
      Y.compareIDs(left, this.ids.find(origin) ?? this.targets.nearest(origin, "left", parent))
    );
  }

  /** Whether the edit can be sent as it is. */
  private fits(edit: Queued, structs: Y.Item[], ds: Deletions): boolean {
    const { ids, doc } = this;
    const units = structs.map(rangeOf);
    if (
      edit.hollow ||
      this.overwriting.has(edit) ||
      !units.every((each) => ids.keeps(each)) ||
      !standsOn(edit.update, doc)
    )
      return false;
    const isUnmoved = (each: Units): boolean =>
      ids.keeps(each) ||
      ids.runsIn(each).every(({ clock, to }) => Y.compareIDs(to, Y.createID(each.client, clock)));
    if (edit.restores) return unitsIn(ds).every(isUnmoved);
    if (this.isOvertaken(edit) || meetsRemovedRival(edit.update, doc, edit.marks)) return false;
    if (!edit.relayed && structs.some((struct) => this.buriesUnseen(struct))) return false;
    // The hub has GC structs in the place of what it rejected in part.
    // A partial copy also has them for what it does not get, where the hub may accept the edit.
    const isIntact = (each: Units): boolean =>
      (this.context.views.now !== "" && edit.setbacks === 0) ||
      structsIn(doc, each).every(hasContainer);
    const needed = structs.flatMap(needs).flatMap((id) => (id ? [unitAt(id)] : []));
    const deleted = unitsIn(ds);
    return (
      [...units, ...needed].every(isIntact) &&
      [...needed, ...deleted].every(isUnmoved) &&
      deleted.every((each) => this.originalsOf(each).length === 0)
    );
  }

  /** Whether `struct` fills a gap in which this rebase has made units. If the hub rejects those, it must not get the filler instead. */
  private coversMade(struct: Struct): boolean {
    const { client, clock } = struct.id;
    return (
      struct instanceof Y.GC &&
      clock < Y.getState(this.doc.store, client) &&
      this.context.made.has(Y.createID(client, clock + struct.length - 1))
    );
  }

  /** Whether `struct` sets a member that its author has removed since, and that has a value which she has not seen. */
  private buriesUnseen(struct: Y.Item): boolean {
    const old = itemAt(this.before, struct.id);
    if (
      !old?.deleted ||
      old.parentSub === null ||
      !(old.parent as Type)._map.get(old.parentSub)!.deleted ||
      this.ids.hasReached(struct.id)
    )
      return false;
    const value = this.targets.typeOf(placeOf(old).parent)?._map.get(old.parentSub);
    return (
      value?.deleted === false &&
      !(old.parent as Type)._item?.deleted &&
      !itemAt(this.before, value.lastId)
    );
  }

  /** Whether `edit` sets a member that an earlier edit has set again. As it is, it would be concurrent with that one. */
  private isOvertaken({ update }: Edit): boolean {
    return (
      !this.context.made.isEmpty &&
      insertionsOf(update, this.doc).some(({ struct, parent, key }) => {
        const last = key === null ? undefined : this.targets.typeOf(parent)?._map.get(key);
        return last !== undefined && this.context.made.has(last.lastId) && this.isAbsent(struct);
      })
    );
  }

  /** Returns whether the new document has all of the content of `struct` now. */
  private insert(struct: Y.Item, edit: Edit, transaction: Y.Transaction): boolean {
    if (struct.content instanceof Y.ContentDeleted) {
      // A tombstone is not made, but its target leads to that of the value behind it. Its container may be new.
      if (!itemAt(this.before, struct.id)) this.targetOf(struct, struct.id, edit);
      return true;
    }
    recreateDerived(struct, () =>
      this.isAbsent(struct) ? this.targetOf(struct, struct.id, edit) : null,
    );
    const { ids, doc } = this;
    let [rest, restClock, complete] = [struct.content, struct.id.clock, true];
    for (const gap of ids.absent(rangeOf(struct))) {
      const end = gap.clock + gap.len;
      let { clock } = gap;
      while (clock < end && ids.isDropped(Y.createID(gap.client, clock))) ++clock;
      const old = Y.createID(gap.client, clock);
      const target = clock < end ? this.targetOf(struct, old, edit) : null;
      const made =
        target !== null &&
        (target.key === null ? !this.undone.has(idKey(old)) : this.maySet(struct, target, edit));
      complete &&= made && clock === gap.clock;
      if (!made) continue;

      const content = clock > restClock ? rest.splice(clock - restClock) : rest;
      if (end < struct.id.clock + struct.length)
        [rest, restClock] = [content.splice(end - clock), end];
      const id = ids.allocate(old);
      const state = Y.getState(doc.store, id.client);
      if (id.clock > state)
        new Y.GC(Y.createID(id.client, state), id.clock - state).integrate(transaction, 0);
      const { parent, key, left } = target;
      const right =
        key !== null
          ? null
          : left
            ? this.targets.beside(left, "right")
            : (parent._start?.id ?? null);
      if (key !== null && left && !Y.compareIDs(left, struct.origin && ids.find(struct.origin)))
        this.isBlind = true;
      this.context.made.add(id);
      const item = new Y.Item(id, null, left, null, right, parent, key, content);
      item.getMissing(transaction, doc.store); // finds the neighbours by their IDs
      item.integrate(transaction, 0);
    }
    return complete;
  }

  /** Whether `struct` is a transaction's write over an invalid member, from which it may have been computed. */
  private overwritesUndone(struct: Y.Item, edit: Edit): boolean {
    if (
      edit.viaView ||
      edit.blind ||
      !struct.origin ||
      !this.undone.has(idKey(struct.origin)) ||
      !this.isAbsent(struct)
    )
      return false;
    return typeof this.targetOf(struct, struct.id, edit)?.key === "string";
  }

  /** Whether a member is set again. That displaces its value at the hub. */
  private maySet(struct: Y.Item, target: Target, edit: Edit): boolean {
    if (this.overwritesUndone(struct, edit)) {
      this.undone.add(idKey(struct.lastId));
      return false;
    }
    const old = itemAt(this.before, struct.id);
    const holder = old?.parent as Y.AbstractType<unknown> | undefined;
    if (!holder || holder._item?.deleted) return true;
    const last = holder._map.get(target.key!)!;
    const isSet = memberOf(target.parent, target.key!) !== undefined;
    // Another tab may have reapplied the overwritten value, and so displaced a concurrent one.
    if (isSet && this.hasSeen(struct.id, target)) return true;
    // A concurrent value that has won stays, unless it is another tab's and may still be rejected.
    const winner = this.ids.find(last.lastId);
    if (winner ? !this.context.made.has(winner) : this.ids.isDropped(last.lastId)) return false;
    return !isSet || !this.leavesRival(old!, struct.content instanceof Y.ContentType);
  }

  /** Whether a later edit has deleted the member that `old` sets, or created it again. Then `old` must not take another client's value along. */
  private leavesRival(old: Y.Item, isContainer: boolean): boolean {
    const last = old.parentSub === null ? old : (old.parent as Type)._map.get(old.parentSub)!;
    return (
      last.deleted ||
      (last !== old && isContainer && Y.isDeleted(this.context.queue.tentative, last.id))
    );
  }

  /** Notes the values of `edit` that the new document lacks. Returns the units that they would have replaced. */
  private noteAbsent(edit: Edit): Units[] {
    const marked = deletionsFrom(edit.marks);
    const moves = edit.declared?.moves ?? [];
    const [sources, copies] = [
      deletionsFrom(moves.map(({ from }) => unitAt(from))),
      deletionsFrom(moves.map(({ to }) => unitAt(to))),
    ];
    return partsOf(edit.update, this.before, edit.viaView).flatMap(({ head, deletes }) => {
      if (!head || !this.isAbsent(head)) return [];
      // A new element does not replace a neighbour that has moved away.
      const originals =
        deletes.length === 0
          ? this.deletedUnder(head)
          : Y.isDeleted(copies, head.id)
            ? deletes
            : outside(deletes, sources);
      if (originals.length === 0) return deletes;
      const { client, clock } = head.lastId;
      const isElementOfUndo =
        edit.isUndo &&
        itemAt(this.before, head.id)?.parentSub === null &&
        !Y.isDeleted(marked, head.id);
      if (head.content instanceof Y.ContentString || isElementOfUndo) return deletes;
      if (!this.replaced.has(client)) this.replaced.set(client, new Map());
      this.replaced.get(client)!.set(
        clock,
        originals.flatMap((each) => [each, ...this.originalsOf(each)]),
      );
      return deletes;
    });
  }

  /** The former value of the member that `struct` sets, if an earlier edit has deleted it. That edit may be rejected. */
  private deletedUnder({ id, origin }: Y.Item): Units[] {
    const isMember = typeof itemAt(this.before, id)?.parentSub === "string";
    return isMember && origin && Y.isDeleted(this.context.queue.deleted, origin)
      ? [unitAt(origin)]
      : [];
  }

  /** The deletions of an edit that lacks some values: all, except of what those would have replaced, and of its content. */
  private standingDeletions(edit: Edit, structs: Y.Item[], deleted: Deletions): Units[] {
    const own = deletionsFrom(structs.map(rangeOf));
    const absent = structs
      .filter((struct) => this.isAbsent(struct))
      .map((struct) => ({ origin: struct.origin, target: this.targetOf(struct, struct.id, edit) }));
    // The old document may lack what another tab's edit replaces.
    const foreign = absent.flatMap(({ origin }) =>
      origin && !itemAt(this.before, origin) ? [unitAt(origin)] : [],
    );
    const replaced = outside([...this.noteAbsent(edit), ...foreign], own);
    const holders = deletionsFrom(
      this.translated(replaced.flatMap((each) => [each, ...this.originalsOf(each)])),
    );
    const stays = (item: Y.Item | null): boolean =>
      item !== null &&
      (Y.isDeleted(holders, item.id) ||
        absent.some(
          ({ target }) =>
            item.parentSub !== null &&
            target?.parent === item.parent &&
            target.key === item.parentSub,
        ) ||
        stays((item.parent as Type)._item));
    const kept = unitsIn(deleted).flatMap((units) =>
      this.ids.runsIn(units).flatMap(({ clock, len, to }) =>
        inside(
          structsIn(this.doc, { ...to, len })
            .filter((struct) => struct instanceof Y.Item && stays(struct))
            .map(rangeOf),
          deletionsFrom([{ ...to, len }]),
        ).map((each) => ({ ...each, client: units.client, clock: each.clock - to.clock + clock })),
      ),
    );
    return outside(unitsIn(deleted), deletionsFrom([...replaced, ...outside(kept, own)]));
  }

  private originalsOf(units: Units): Units[] {
    return entriesIn(this.replaced, units).flatMap(([, originals]) => originals);
  }

  private delete(deletes: Units[], { unapplied }: Queued, transaction: Y.Transaction): void {
    if (deletes.length === 0) return;
    const all = deletes.flatMap((each) => [each, ...this.originalsOf(each)]);
    const deleted = deletionsFrom(all);
    // Deleting a container deletes this client's content, but not the rival that it was merged into.
    const spared = deletionsFrom(
      this.merged
        .filter((mark) => Y.isDeleted(deleted, mark))
        .flatMap((mark) => [mark, mark.content]),
    );
    const stays = (old: Y.ID, to: Y.ID): boolean => {
      if (this.ids.yields(old.client, old.clock)) return Y.isDeleted(spared, old);
      // Of a doubled unit, the author has deleted only the original.
      return (
        !unapplied &&
        to.client !== old.client &&
        isLive(this.before, to) &&
        itemAt(this.before, old)?.deleted === true
      );
    };
    const runs = all.flatMap((each) =>
      this.ids.runsIn(each).filter(({ clock, to }) => !stays(Y.createID(each.client, clock), to)),
    );
    deleteUnits(
      transaction,
      runs.map(({ to, len }) => ({ client: to.client, clock: to.clock, len })),
    );
  }

  /** The marks for those units of `mark` that were made after `clocks`. */
  private translate(mark: Mark, clocks: Map<number, number>): Mark[] {
    const made = (units: Units) =>
      this.ids.runsIn(units).filter(({ to, len }) => to.clock + len > (clocks.get(to.client) ?? 0));
    if (mark.kind === "replacement")
      return made(mark).map(({ to, len }) => ({ ...mark, ...to, len }));
    const [[head], runs] = [made(mark), made(mark.content)];
    if (!head) return runs.flatMap(({ to }) => this.innerCreation(to));
    const [first] = runs;
    const content = first
      ? {
          ...mark.content,
          client: first.to.client,
          clock: first.to.clock - first.clock + mark.content.clock,
        }
      : { ...head.to, len: 0 };
    return [
      first ? { ...mark, ...head.to, content } : { kind: "creation", ...head.to, len: 1, content },
    ];
  }

  /** A container of the initial content that was added to a rival may meet a rival of its own. */
  private innerCreation(id: Y.ID): Mark[] {
    const { parent, parentSub, content } = itemAt(this.doc, id)!;
    const isMember =
      parentSub !== null &&
      content instanceof Y.ContentType &&
      this.targets.rivals.has(parent as Y.AbstractType<unknown>);
    return isMember ? [{ kind: "creation", ...id, len: 1, content: { ...id, len: 0 } }] : [];
  }

  /** Whether `struct` has content that never reached the hub. */
  private isUnsent(struct: Struct): struct is Y.Item {
    return (
      struct instanceof Y.Item &&
      struct.id.clock >= this.ids.end(struct.id.client) &&
      !this.ids.isDropped(struct.id) &&
      this.isAbsent(struct)
    );
  }

  private isAbsent(struct: Y.Item): boolean {
    return (
      !(struct.content instanceof Y.ContentDeleted) && this.ids.absent(rangeOf(struct)).length > 0
    );
  }

  private lostOf(edit: Edit, structs: Y.Item[]): Write[] {
    const { before } = this;
    // The hub also deletes what it rejects in part, and a compaction makes it forget that.
    // A partial copy keeps an edit whose place it lacks in the queue, and cannot show it.
    const isUnplaced = (units: Units): boolean =>
      this.context.views.before !== "" &&
      structsIn(before, units).some((struct) => struct instanceof Y.GC);
    const mayBeRejected = ({ client, clock, len }: Units): boolean =>
      (this.ids.isDropped(Y.createID(client, clock)) || isUnplaced({ client, clock, len })) &&
      !Y.isDeleted(this.context.queue.deleted, Y.createID(client, clock));
    const isShown = (units: Units): boolean =>
      units.clock >= Y.getState(before.store, units.client) ||
      structsIn(before, units).some(({ deleted }) => !deleted) ||
      mayBeRejected(units);
    // A member that was undone is reported even if a later edit overwrote it, since that edit may be rejected too.
    const isLost = (id: Y.ID, len: number): boolean =>
      this.undone.has(idKey(id)) ||
      this.ids.absent({ client: id.client, clock: id.clock, len }).some(isShown);
    // Describing writes is costly, and usually none is lost.
    const any = structs.some(
      ({ id, length, content }) => !(content instanceof Y.ContentDeleted) && isLost(id, length),
    );
    const writes = any ? this.describe(edit, { inserted: isLost, deleted: () => false }) : [];
    // What has no recorded place was inside a container of the edit, which the hub has accepted and deleted since.
    return edit.places?.size ? writes.filter(({ root }) => root !== "") : writes;
  }

  private describe(edit: Edit, filter: WriteFilter): Write[] {
    const paths = new Paths(this.doc);
    return writesOf(edit.update, this.before, filter, (struct) => {
      const target = this.targetOf(struct, struct.id, edit);
      const stored = edit.places?.get(idKey(struct.id));
      return target
        ? { ...paths.locate(placeIn(target.parent, target.key)), key: target.key }
        : stored;
    });
  }

  private targetOf(struct: Y.Item, id: Y.ID, { places }: Edit): Target | null {
    return this.targets.of(struct, id, places?.get(idKey(struct.id)));
  }
}

/** Yjs collects the structs of a deleted container, but a savepoint keeps them. */
const hasContainer = (struct: Struct): boolean =>
  struct instanceof Y.Item && !(struct.parent as Type)._item?.deleted;

function isInside({ parent }: Y.Item, containers: Deletions): boolean {
  const holder = (parent as Type)._item;
  return holder !== null && Y.isDeleted(containers, holder.id);
}

/** Whether a later write has replaced `item` in a live container. A concurrent value may also follow it, but has another origin. */
function isOverwritten(item: Y.Item | null): boolean {
  return (
    item?.deleted === true &&
    !(item.parent as Type)._item?.deleted &&
    Y.compareIDs(item.right?.origin ?? null, item.lastId)
  );
}
