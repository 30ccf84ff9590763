// Making an edit: writes it into the new document, and returns it in that document's IDs.
import * as Y from "yjs";
import { clocksOf } from "../document/incarnation.js";
import { idKey, isLive } from "../document/insertions.js";
import {
  deleteUnits,
  deletionsFrom,
  inside,
  itemAt,
  outside,
  rangeOf,
  unitsIn,
  updateSince,
} from "../document/updates.js";
import type { Decoded, Deletions, Units } from "../document/updates.js";
import { recreateDerived } from "../writing/peers/derived_containers.js";
import type { Mark } from "../writing/tentative/marks.js";
import { memberOf } from "../writing/tentative/rivals.js";
import type { Edit, Exhaustive, Queued } from "../queue/edit.js";
import { mergeWholes } from "../queue/wholes.js";
import type { AbsentUnits } from "./absent_units.js";
import type { DocumentPair } from "./document_pair.js";
import type { RivalMerges } from "./rival_merges.js";
import type { Target } from "./targets.js";

/** @shortKeys */
export interface Rewritten {
  /** Null if nothing has changed. */
  edit: Edit | null;
  /** The new document has all of its values. */
  isComplete: boolean;
  deletes: boolean;
  /** A concurrent change has taken the place of one of its writes. */
  gaveWay: boolean;
}

interface Transacted {
  wholes: Edit["wholes"];
  madeIn: Edit["madeIn"];
  transaction: Y.Transaction;
  masked: Units[];
}

export class EditWriter {
  /** The edit that is being made has overwritten a value which its author had not seen. */
  private isBlind = false;

  constructor(
    private readonly docs: DocumentPair,
    private readonly absent: AbsentUnits,
    private readonly merges: RivalMerges,
  ) {}

  /** Applies `edit` with its own IDs. Returns what the hub needs of it, if anything. */
  apply(edit: Edit, structs: Y.Item[], decoded: Decoded): Edit | null {
    const { doc } = this.docs;
    // An edit without values may still use up clocks, which the next one continues.
    const hasUnits =
      structs.length > 0 ||
      decoded.structs.some(
        ({ id, length }) => id.clock + length > Y.getState(doc.store, id.client),
      );
    const { transaction, wholes, madeIn } = this.transact(edit, structs, decoded.ds, () =>
      Y.applyUpdate(doc, edit.update),
    );
    const isNeeded = transaction.deleteSet.clients.size > 0 || hasUnits || this.docs.isNarrowed;
    return isNeeded ? this.remade(edit, { wholes, madeIn }) : null;
  }

  /** Makes the writes of `edit` under new IDs. `gaveWay`: it is already known to have given way. */
  rewrite(edit: Queued, structs: Y.Item[], ds: Deletions, gaveWay: boolean): Rewritten {
    const { doc, context } = this.docs;
    this.isBlind = false;
    let isComplete = true;
    const isUnplaced = (struct: Y.Item): boolean =>
      this.docs.isUnsent(struct) && !this.docs.targetOf(struct, edit);
    const { transaction, masked, wholes, madeIn } = this.transact(edit, structs, ds, (open) => {
      isComplete = structs.map((struct) => this.insert(struct, edit, open)).every(Boolean);
      gaveWay ||= !isComplete && structs.some(isUnplaced);
      this.delete(
        isComplete ? unitsIn(ds) : this.absent.standingDeletions(edit, structs, ds),
        edit,
        open,
      );
    });
    const { beforeState, deleteSet } = transaction;
    // The hub takes a named deletion as one that its author has seen.
    const named = deletionsFrom(outside(unitsIn(deleteSet), deletionsFrom(masked)));
    const update = updateSince(doc, beforeState, named);
    const marks = edit.marks.flatMap((mark) => this.translate(mark, beforeState));
    const blind = edit.blind || this.isBlind;
    const made =
      update && this.remade(edit, { update, marks, wholes, relayed: false, blind, madeIn });
    if (made) context.made.addEdit(transaction, marks);
    return { edit: made, isComplete, deletes: deleteSet.clients.size > 0, gaveWay };
  }

  private transact(
    edit: Edit,
    structs: Y.Item[],
    ds: Deletions,
    change: (transaction: Y.Transaction) => void,
  ): Transacted {
    const { doc, context } = this.docs;
    return doc.transact((transaction) => {
      change(transaction);
      // Yjs collects the content of deleted containers when the transaction ends.
      const masked = this.maskedAmong(transaction.deleteSet, edit, structs, ds);
      // Wholes may overlap only in units that are not made, such as the first copy of a record that was moved twice.
      const wholes = edit.wholes && edit.wholes.length > 1 ? mergeWholes(edit.wholes) : edit.wholes;
      return {
        transaction,
        masked,
        wholes: wholes?.map((whole) => this.docs.translated(whole)),
        madeIn: edit.madeIn ?? (masked.length > 0 ? context.views.before : undefined),
      };
    });
  }

  /** `edit` in the IDs of the new document, with `changes`. */
  private remade(
    edit: Edit,
    changes: Partial<Edit> & Exhaustive<Pick<Edit, "wholes" | "madeIn">>,
  ): Exhaustive<Edit> {
    const { ids } = this.docs;
    const moves = edit.declared?.moves
      .map(({ from, to }) => ({ from: ids.find(from)!, to: ids.find(to)! }))
      .filter(({ from, to }) => from && to);
    return {
      update: edit.update,
      marks: edit.marks,
      relayed: edit.relayed,
      viaView: edit.viaView,
      restores: edit.restores,
      isUndo: edit.isUndo,
      blind: edit.blind,
      restored: edit.restored?.flatMap((each) => ids.restorationsFor(each)),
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

  /** Returns whether the new document has all of the content of `struct` now. */
  private insert(struct: Y.Item, edit: Edit, transaction: Y.Transaction): boolean {
    const { before, ids } = this.docs;
    if (struct.content instanceof Y.ContentDeleted) {
      // A tombstone is not made, but its target leads to that of the value behind it. Its container may be new.
      if (!itemAt(before, struct.id)) this.docs.targetOf(struct, edit);
      return true;
    }
    recreateDerived(struct, () =>
      this.docs.isAbsent(struct) ? this.docs.targetOf(struct, edit) : null,
    );
    let [rest, restClock, complete] = [struct.content, struct.id.clock, true];
    for (const gap of ids.absent(rangeOf(struct))) {
      const end = gap.clock + gap.len;
      let { clock } = gap;
      while (clock < end && ids.isDropped(Y.createID(gap.client, clock))) ++clock;
      const old = Y.createID(gap.client, clock);
      const target = clock < end ? this.docs.targetOf(struct, edit, old) : null;
      const made =
        target !== null &&
        (target.key === null
          ? !this.absent.undone.has(idKey(old))
          : this.maySet(struct, target, edit));
      complete &&= made && clock === gap.clock;
      if (!made) continue;

      const content = clock > restClock ? rest.splice(clock - restClock) : rest;
      if (end < struct.id.clock + struct.length)
        [rest, restClock] = [content.splice(end - clock), end];
      this.integrate(struct, old, content, target, transaction);
    }
    return complete;
  }

  /** Puts `content` at a target in the new document. It is the part of `struct` that begins at the unit `old`. */
  private integrate(
    struct: Y.Item,
    old: Y.ID,
    content: Y.Item["content"],
    { parent, key, left }: Target,
    transaction: Y.Transaction,
  ): void {
    const { doc, ids, targets, context } = this.docs;
    const id = ids.allocate(old);
    const state = Y.getState(doc.store, id.client);
    if (id.clock > state)
      new Y.GC(Y.createID(id.client, state), id.clock - state).integrate(transaction, 0);
    const right =
      key !== null ? null : left ? targets.beside(left, "right") : (parent._start?.id ?? null);
    if (key !== null && left && !Y.compareIDs(left, struct.origin && ids.find(struct.origin)))
      this.isBlind = true;
    context.made.add(id);
    const item = new Y.Item(id, null, left, null, right, parent, key, content);
    item.getMissing(transaction, doc.store); // finds the neighbours by their IDs
    item.integrate(transaction, 0);
  }

  /** Whether a member is set again. That displaces its value at the hub. */
  private maySet(struct: Y.Item, target: Target, edit: Edit): boolean {
    const { before, ids, context } = this.docs;
    if (this.absent.overwritesUndone(struct, edit)) {
      this.absent.undone.add(idKey(struct.lastId));
      return false;
    }
    const old = itemAt(before, struct.id);
    const holder = old?.parent as Y.AbstractType<unknown> | undefined;
    if (!holder || holder._item?.deleted) return true;
    const last = holder._map.get(target.key!)!;
    const isSet = memberOf(target.parent, target.key!) !== undefined;
    // Another tab may have reapplied the overwritten value, and so displaced a concurrent one.
    if (isSet && this.hasSeen(struct.id, target)) return true;
    // A concurrent value that has won stays, unless it is another tab's and may still be rejected.
    const winner = ids.find(last.lastId);
    if (winner ? !context.made.has(winner) : ids.isDropped(last.lastId)) return false;
    return !isSet || !this.merges.leavesRival(old!, struct.content instanceof Y.ContentType);
  }

  /** Whether the member's value at `target` is the one that the old unit `id` was written over. */
  private hasSeen(id: Y.ID, { parent, left }: Target): boolean {
    const { before, ids, targets } = this.docs;
    const old = itemAt(before, id);
    const origin =
      old && (id.clock > old.id.clock ? Y.createID(id.client, id.clock - 1) : old.origin);
    return (
      origin !== null &&
      Y.compareIDs(left, ids.find(origin) ?? targets.nearest(origin, "left", parent))
    );
  }

  private delete(deletes: Units[], { unapplied }: Queued, transaction: Y.Transaction): void {
    const { before, ids } = this.docs;
    if (deletes.length === 0) return;
    const all = this.absent.withOriginals(deletes);
    const deleted = deletionsFrom(all);
    // Deleting a container deletes this client's content, but not the rival that it was merged into.
    const spared = deletionsFrom(
      this.merges.merged
        .filter((mark) => Y.isDeleted(deleted, mark))
        .flatMap((mark) => [mark, mark.content]),
    );
    const stays = (old: Y.ID, to: Y.ID): boolean => {
      if (ids.yields(old.client, old.clock)) return Y.isDeleted(spared, old);
      // Of a doubled unit, the author has deleted only the original.
      return (
        !unapplied &&
        to.client !== old.client &&
        isLive(before, to) &&
        itemAt(before, old)?.deleted === true
      );
    };
    const runs = all.flatMap((each) =>
      ids.runsIn(each).filter(({ clock, to }) => !stays(Y.createID(each.client, clock), to)),
    );
    deleteUnits(
      transaction,
      runs.map(({ to, len }) => ({ client: to.client, clock: to.clock, len })),
    );
  }

  /** The units that an edit has `deleted` and not `named`, although the old document has their IDs. Its author had them masked. */
  private maskedAmong(
    deleted: Deletions,
    { madeIn }: Edit,
    structs: Y.Item[],
    named: Deletions,
  ): Units[] {
    const { before, context } = this.docs;
    if (!madeIn && (context.views.before === "" || context.views.before === context.views.now))
      return [];
    const seen = [...structs.map(rangeOf), ...this.absent.withOriginals(unitsIn(named))];
    const unnamed = outside(unitsIn(deleted), deletionsFrom(this.docs.translated(seen)));
    if (unnamed.length === 0) return [];
    // The old document shows what its own view does not mask.
    const had =
      madeIn && madeIn !== context.views.before
        ? [...clocksOf(before)].map(([client, len]) => ({ client, clock: 0, len }))
        : unitsIn(Y.createDeleteSetFromStructStore(before.store));
    return inside(
      unnamed,
      deletionsFrom(this.docs.translated(outside(had, deletionsFrom(context.queue.arrived)))),
    );
  }

  /** The marks for those units of `mark` that were made after `clocks`. */
  private translate(mark: Mark, clocks: Map<number, number>): Mark[] {
    const made = (units: Units) =>
      this.docs.ids
        .runsIn(units)
        .filter(({ to, len }) => to.clock + len > (clocks.get(to.client) ?? 0));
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
    const { doc, targets } = this.docs;
    const { parent, parentSub, content } = itemAt(doc, id)!;
    const isMember =
      parentSub !== null &&
      content instanceof Y.ContentType &&
      targets.rivals.has(parent as Y.AbstractType<unknown>);
    return isMember ? [{ kind: "creation", ...id, len: 1, content: { ...id, len: 0 } }] : [];
  }
}
