// Reporting an edit: describes, by path and value, those of its writes that the new document lacks.
import * as Y from "yjs";
import { idKey, isLive, placeIn, placeOf } from "../document/insertions.js";
import { deletedBy, Paths, removalsIn } from "../document/paths.js";
import { itemAt, structsIn } from "../document/updates.js";
import type { Units } from "../document/updates.js";
import { memberOf } from "../writing/tentative/rivals.js";
import type { Edit, Queued } from "../queue/edit.js";
import { writesOvertaken } from "../rejected/overtaken.js";
import { isMemberSequence } from "../rejected/overtaken_groups.js";
import type { Effect } from "../rejected/resume/timeline.js";
import { isRemoval, writesOf } from "../rejected/writes.js";
import type { Write, WriteFilter } from "../rejected/writes.js";
import type { AbsentUnits } from "./absent_units.js";
import type { DocumentPair } from "./document_pair.js";
import type { Type } from "./targets.js";

export class LostWrites {
  /** For each undone edit that has lost a removal: describes it again if that is outdated. */
  private readonly removals = new Map<Edit, () => unknown>();

  constructor(
    private readonly docs: DocumentPair,
    private readonly absent: AbsentUnits,
  ) {}

  /** The writes of a rejected edit that the hub lacks. `reviseRemovals` may change the array later. */
  ofRejected(edit: Edit, isRepeated: boolean): Write[] {
    const { before, ids, targets, context } = this.docs;
    const isThere = (id: Y.ID): boolean => targets.item(id)?.deleted === false;
    // A restore has put an earlier value in the place of such a member.
    const isReplaced = (id: Y.ID): boolean =>
      ids.crossesRestore && ids.isDropped(id) && typeof itemAt(before, id)?.parentSub === "string";
    const isBack = (id: Y.ID): boolean => isThere(id) || this.mayBeMasked(id) || isReplaced(id);
    const wasKept = (id: Y.ID): boolean =>
      isLive(before, id) || (isRepeated && !Y.isDeleted(context.queue.deleted, id));
    // A later description must not see the sources that stand for the copies by then.
    const missing = new Map<string, boolean>();
    const inserted = (id: Y.ID): boolean =>
      missing.get(idKey(id)) ??
      missing
        .set(
          idKey(id),
          !isThere(id) && (wasKept(id) || !ids.find(id) || this.absent.unmade.has(idKey(id))),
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
    return lost;
  }

  /** Takes the removals that later edits have made after all out of the results of `ofRejected`. */
  reviseRemovals(): void {
    for (const revise of this.removals.values()) revise();
  }

  /** The values that a reapplied edit has lost, although its author still sees them. */
  lostOf(edit: Edit, structs: Y.Item[]): Write[] {
    const { before, ids, context } = this.docs;
    // The hub also deletes what it rejects in part, and a compaction makes it forget that.
    // A partial copy keeps an edit whose place it lacks in the queue, and cannot show it.
    const isUnplaced = (units: Units): boolean =>
      context.views.before !== "" &&
      structsIn(before, units).some((struct) => struct instanceof Y.GC);
    const mayBeRejected = ({ client, clock, len }: Units): boolean =>
      (ids.isDropped(Y.createID(client, clock)) || isUnplaced({ client, clock, len })) &&
      !Y.isDeleted(context.queue.deleted, Y.createID(client, clock));
    const isShown = (units: Units): boolean =>
      units.clock >= Y.getState(before.store, units.client) ||
      structsIn(before, units).some(({ deleted }) => !deleted) ||
      mayBeRejected(units);
    // A member that was undone is reported even if a later edit overwrote it, since that edit may be rejected too.
    const isLost = (id: Y.ID, len: number): boolean =>
      this.absent.undone.has(idKey(id)) ||
      ids.absent({ client: id.client, clock: id.clock, len }).some(isShown);
    // Describing writes is costly, and usually none is lost.
    const any = structs.some(
      ({ id, length, content }) => !(content instanceof Y.ContentDeleted) && isLost(id, length),
    );
    const writes = any ? this.describe(edit, { inserted: isLost, deleted: () => false }) : [];
    // What has no recorded place was inside a container of the edit, which the hub has accepted and deleted since.
    return edit.places?.size ? writes.filter(({ root }) => root !== "") : writes;
  }

  /** The values of `edit` that stored edits, which its author could not see, have taken away. */
  vanished(edit: Edit): Write[] {
    const { targets, context } = this.docs;
    return this.describe(edit, {
      inserted: (id) =>
        !Y.isDeleted(context.queue.deleted, id) && targets.item(id)?.deleted !== false,
      deleted: () => false,
    });
  }

  /** The deletions of `edit` that cannot be made, since the new view hides their places. */
  maskedRemovals(edit: Edit): Write[] {
    return this.docs.isNarrowed
      ? this.describe(edit, { inserted: () => false, deleted: (id) => this.mayBeMasked(id) })
      : [];
  }

  /** The deletions of `edit` inside list elements that the new document lacks. */
  unplacedRemovals({ update, places }: Edit): Write[] {
    return deletedBy(update)
      .flatMap((units) => [...removalsIn(units, places)])
      .filter(([, { parent }]) => !this.docs.targets.typeOf(parent))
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

  /** The writes of `edits` inside records that another client has moved or removed. */
  overtaken(edits: Queued[], cancelled: Effect): Write[] {
    const { before, ids, targets, context } = this.docs;
    const { views } = context;
    const wasAccepted = (id: Y.ID): boolean =>
      (id.clock < ids.end(id.client) || ids.find(id) !== null) &&
      !this.absent.unmade.has(idKey(id));
    const isGone = (id: Y.ID): boolean => wasAccepted(id) && targets.item(id)?.deleted !== false;
    // Another view may lack the whole list. A hidden element stays in it.
    const hasList = (id: Y.ID): boolean => {
      const { parent } = placeOf(itemAt(before, id));
      return (
        targets.item(id) !== null || (parent instanceof Y.ID && targets.typeOf(parent) !== null)
      );
    };
    // A member may be masked in another view, and a new one may have lost to a concurrent value.
    const counts = (id: Y.ID): boolean =>
      itemAt(before, id)?.parentSub === null
        ? views.before === views.now || hasList(id)
        : views.before === views.now && !Y.isDeleted(context.queue.written, id);
    // The edits of a list or text that a restore has dropped are resumed in the restored one.
    const isRolledBack = (id: Y.ID): boolean =>
      ids.crossesRestore && isMemberSequence(itemAt(before, id)) && ids.find(id) === null;
    return writesOvertaken(
      edits.filter(({ unapplied }) => !unapplied),
      before,
      (id) => isGone(id) && counts(id) && !isRolledBack(id),
      cancelled,
    );
  }

  /** Whether the hub may have a unit, although the new document has it as deleted. */
  private mayBeMasked(old: Y.ID): boolean {
    if (!this.docs.isNarrowed) return false;
    const item = this.docs.targets.item(old);
    return (
      !item ||
      (item.parentSub !== null && memberOf(item.parent as Type, item.parentSub) === undefined)
    );
  }

  private describe(edit: Edit, filter: WriteFilter): Write[] {
    const { before, doc } = this.docs;
    const paths = new Paths(doc);
    const writes = writesOf(edit.update, before, filter, (struct) => {
      const target = this.docs.targetOf(struct, edit);
      const stored = edit.places?.get(idKey(struct.id));
      return target
        ? { ...paths.locate(placeIn(target.parent, target.key)), key: target.key }
        : stored;
    });
    if (writes.length > 0) writes[0]!.origin!.source.edits = [edit];
    return writes;
  }
}
