// Skipping an edit: remembers the units that a rebase has not made.
//
// Later edits were written on top of those units. They may overwrite, delete or move one, and must
// then act on what the new document has in its place.
import * as Y from "yjs";
import { idKey } from "../document/insertions.js";
import {
  deletionsFrom,
  inside,
  itemAt,
  outside,
  rangeOf,
  structsIn,
  unitAt,
  unitsIn,
} from "../document/updates.js";
import type { Deletions, Units } from "../document/updates.js";
import type { Edit } from "../queue/edit.js";
import { partsOf } from "../queue/parts.js";
import type { DocumentPair } from "./document_pair.js";
import { newContainers, Sources } from "./sources.js";
import type { Type } from "./targets.js";
import { entriesIn } from "./translation.js";

/**
 * A decoded edit. `totals` are those of its structs that set a counter's running total.
 * @shortKeys
 */
export interface EditContent {
  structs: Y.Item[];
  ds: Deletions;
  totals: Y.Item[];
}

export class AbsentUnits {
  /** The last IDs of the values that were rejected or must not be made. */
  readonly undone = new Set<string>();
  /** The records of absent edits, except the copies of moved ones. Moving such a record only inserts it. */
  readonly unmade = new Set<string>();
  /** The edits that have those, or copies for which their sources stand. */
  readonly unmadeEdits = new Set<Edit>();
  /** By ID, for each value that was not made: what it had replaced. Deleting the value deletes that instead. */
  private readonly replaced = new Map<number, Map<number, Units[]>>();
  /** The list elements of absent edits that also removed some. Those are back, so moving one of these again would double it. */
  moved: Deletions = deletionsFrom([]);

  constructor(private readonly docs: DocumentPair) {}

  /**
   * Notes the units of a skipped edit that the new document lacks. Returns whether there are any.
   * `invalid`: they are at fault, and so is what was computed from them.
   */
  add(edit: Edit, { structs, ds, totals }: EditContent, invalid: boolean): boolean {
    const { before, targets } = this.docs;
    const absent = structs.filter((struct) => this.docs.isAbsent(struct));
    if (invalid)
      for (const struct of absent)
        if (!totals.includes(struct)) this.undone.add(idKey(struct.lastId));
    if (absent.length === 0) return false;
    // The hub keeps a denied element as a tombstone.
    const isUnmade = (struct: Y.Item): boolean =>
      this.docs.isAbsent(struct) || (invalid && targets.item(struct.id)?.deleted === true);
    const containers = newContainers(edit, structs, before, (source) =>
      this.unmade.has(idKey(source)),
    ).filter(isUnmade);
    for (const { id } of containers) this.unmade.add(idKey(id));
    if (containers.length > 0) this.unmadeEdits.add(edit);
    this.noteAbsent(edit);
    this.noteMoved(edit, absent, ds);
    return true;
  }

  /** Makes later edits in the copies of an absent edit go to their sources, if those exist. */
  returnToSources(edit: Edit): void {
    const { ids, targets } = this.docs;
    const copies = new Set(edit.declared?.moves.map(({ to }) => idKey(to)));
    // A copy replaces no neighbour.
    for (const { to } of edit.declared?.moves ?? []) this.replaced.get(to.client)?.delete(to.clock);
    const returned: Units[] = [];
    for (const [copy, source] of this.sourcesOf(edit)?.pairs() ?? []) {
      if (ids.find(copy)) continue;
      ids.give(copy, source);
      this.undone.delete(idKey(copy));
      if (!copies.has(idKey(copy))) continue;
      targets.returned.add(idKey(copy));
      returned.push(unitAt(copy));
    }
    if (returned.length === 0) return;
    this.moved = deletionsFrom(outside(unitsIn(this.moved), deletionsFrom(returned)));
    this.unmadeEdits.add(edit);
  }

  /** Null if the edit moves nothing that the hub can have had. */
  sourcesOf({ update, declared }: Edit): Sources | null {
    const { before, doc, ids } = this.docs;
    const moves = declared?.moves.filter(({ from }) => !this.unmade.has(idKey(from)));
    return moves?.length ? new Sources(update, moves, before, doc, ids) : null;
  }

  /** What the absent values among `units` would have replaced. */
  originalsOf(units: Units): Units[] {
    return entriesIn(this.replaced, units).flatMap(([, originals]) => originals);
  }

  withOriginals(units: Units[]): Units[] {
    return units.flatMap((each) => [each, ...this.originalsOf(each)]);
  }

  /** Whether `struct` is a transaction's write over an invalid member, from which it may have been computed. */
  overwritesUndone(struct: Y.Item, edit: Edit): boolean {
    if (
      edit.viaView ||
      edit.blind ||
      !struct.origin ||
      !this.undone.has(idKey(struct.origin)) ||
      !this.docs.isAbsent(struct)
    )
      return false;
    return typeof this.docs.targetOf(struct, edit)?.key === "string";
  }

  /** The deletions of an edit that lacks some values: all, except of what those would have replaced, and of its content. */
  standingDeletions(edit: Edit, structs: Y.Item[], deleted: Deletions): Units[] {
    const { before, doc, ids } = this.docs;
    const own = deletionsFrom(structs.map(rangeOf));
    const absent = structs
      .filter((struct) => this.docs.isAbsent(struct))
      .map((struct) => ({ origin: struct.origin, target: this.docs.targetOf(struct, edit) }));
    // The old document may lack what another tab's edit replaces.
    const foreign = absent.flatMap(({ origin }) =>
      origin && !itemAt(before, origin) ? [unitAt(origin)] : [],
    );
    const replaced = outside([...this.noteAbsent(edit), ...foreign], own);
    const holders = deletionsFrom(this.docs.translated(this.withOriginals(replaced)));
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
      ids.runsIn(units).flatMap(({ clock, len, to }) =>
        inside(
          structsIn(doc, { ...to, len })
            .filter((struct) => struct instanceof Y.Item && stays(struct))
            .map(rangeOf),
          deletionsFrom([{ ...to, len }]),
        ).map((each) => ({ ...each, client: units.client, clock: each.clock - to.clock + clock })),
      ),
    );
    return outside(unitsIn(deleted), deletionsFrom([...replaced, ...outside(kept, own)]));
  }

  /** Notes the values of `edit` that the new document lacks. Returns the units that they would have replaced. */
  private noteAbsent(edit: Edit): Units[] {
    const { before } = this.docs;
    const marked = deletionsFrom(edit.marks);
    const moves = edit.declared?.moves ?? [];
    const [sources, copies] = [
      deletionsFrom(moves.map(({ from }) => unitAt(from))),
      deletionsFrom(moves.map(({ to }) => unitAt(to))),
    ];
    return partsOf(edit.update, before, edit.viaView).flatMap(({ head, deletes }) => {
      if (!head || !this.docs.isAbsent(head)) return [];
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
        edit.isUndo && itemAt(before, head.id)?.parentSub === null && !Y.isDeleted(marked, head.id);
      if (head.content instanceof Y.ContentString || isElementOfUndo) return deletes;
      if (!this.replaced.has(client)) this.replaced.set(client, new Map());
      this.replaced.get(client)!.set(clock, this.withOriginals(originals));
      return deletes;
    });
  }

  private noteMoved(edit: Edit, absent: Y.Item[], deleted: Deletions): void {
    const { before, doc } = this.docs;
    const isElement = (struct: unknown): boolean =>
      struct instanceof Y.Item && struct.parent instanceof Y.Array;
    const runs = this.docs.translated(unitsIn(deleted));
    const isBack = runs.some((units) =>
      structsIn(doc, units).some((struct) => isElement(struct) && !struct.deleted),
    );
    if (!isBack && inside(unitsIn(deleted), this.moved).length === 0) return;
    const elements = absent
      .filter((struct) => isElement(itemAt(before, struct.id)) && this.docs.targetOf(struct, edit))
      .map(rangeOf);
    // Deleting a replacement deletes its original instead.
    this.moved = deletionsFrom([
      ...unitsIn(this.moved),
      ...elements.filter((units) => this.originalsOf(units).length === 0),
    ]);
  }

  /** The former value of the member that `struct` sets, if an earlier edit has deleted it. That edit may be rejected. */
  private deletedUnder({ id, origin }: Y.Item): Units[] {
    const { before, context } = this.docs;
    const isMember = typeof itemAt(before, id)?.parentSub === "string";
    return isMember && origin && Y.isDeleted(context.queue.deleted, origin) ? [unitAt(origin)] : [];
  }
}
