// Finds what keeps a queued edit from being sent as it was made. No check changes a document.
import * as Y from "yjs";
import { idKey, insertionsOf, isLive, placeOf } from "../document/insertions.js";
import {
  deletionsFrom,
  inside,
  itemAt,
  needs,
  outside,
  rangeOf,
  standsOn,
  structsIn,
  unitAt,
  unitsIn,
} from "../document/updates.js";
import type { Decoded, Deletions, Struct, Units } from "../document/updates.js";
import type { Foresight } from "../writing/foresight.js";
import { meetsRemovedRival } from "../writing/tentative/rivals.js";
import type { Edit, Queued } from "../queue/edit.js";
import type { AbsentUnits } from "./absent_units.js";
import type { DocumentPair } from "./document_pair.js";
import type { Type } from "./targets.js";

export class EditChecks {
  constructor(
    private readonly docs: DocumentPair,
    private readonly absent: AbsentUnits,
  ) {}

  /** Whether the edit can be sent as it is. */
  fits(edit: Queued, structs: Y.Item[], ds: Deletions): boolean {
    const { doc, ids, context } = this.docs;
    const units = structs.map(rangeOf);
    if (edit.hollow || !units.every((each) => ids.keeps(each)) || !standsOn(edit.update, doc))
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
      (context.views.now !== "" && edit.setbacks === 0) || structsIn(doc, each).every(hasContainer);
    const needed = structs.flatMap(needs).flatMap((id) => (id ? [unitAt(id)] : []));
    const deleted = unitsIn(ds);
    return (
      [...units, ...needed].every(isIntact) &&
      [...needed, ...deleted].every(isUnmoved) &&
      deleted.every((each) => this.absent.originalsOf(each).length === 0)
    );
  }

  /** Whether the hub lacks a move of `edit` whose source is gone, or has changes that the mover lacked. */
  hasOutdatedMove(edit: Edit): boolean {
    return this.absent.sourcesOf(edit)?.isOutdated ?? false;
  }

  /** Whether an edit that the hub never had writes into a rejected container, or moves an element of a rejected move on. */
  lacksPlace(edit: Queued, { structs, ds }: Decoded): boolean {
    const { before, ids, targets, context } = this.docs;
    // Another tab's turn cannot be divided without its document.
    if (edit.relayed || (edit.unapplied && edit.viaView)) return false;
    const isRemovedAlone = (element: Struct): boolean =>
      element instanceof Y.Item && !isInside(element, ds);
    if (
      structs.length > 0 &&
      inside(unitsIn(ds), this.absent.moved).some((units) =>
        structsIn(before, units).some(isRemovedAlone),
      )
    )
      return true;
    const own = deletionsFrom(structs.map(rangeOf));
    const holderOf = (id: Y.ID): unknown =>
      edit.unapplied ? edit.places?.get(idKey(id))?.parent : placeOf(itemAt(before, id)).parent;
    // A container that another client has deleted takes only the writes in it along, as it does without a rebuild.
    const isDeletedByOther = (holder: unknown): boolean =>
      holder instanceof Y.ID &&
      !targets.typeOf(holder) &&
      !this.absent.unmade.has(idKey(holder)) &&
      (holder.clock < ids.end(holder.client) ||
        ids.isDropped(holder) ||
        ids.cancelled.has(idKey(holder)) ||
        !!ids.find(holder) ||
        isDeletedByOther(holderOf(holder)));
    return structs.some((struct) => {
      const parent = holderOf(struct.id);
      if (
        !(parent instanceof Y.ID) ||
        Y.isDeleted(own, parent) ||
        targets.typeOf(parent) ||
        isDeletedByOther(parent)
      )
        return false;
      // Nothing is missing if the author's copy has deleted the container too.
      return (
        this.docs.isUnsent(struct) &&
        (edit.unapplied ? !Y.isDeleted(context.queue.deleted, parent) : isLive(before, parent))
      );
    });
  }

  /** The hub's rejection of an edit that it never had, if the rules are known to forbid one of its values. */
  foresee({ update, relayed }: Edit): ReturnType<Foresight["rejection"]> {
    const { before, targets, context } = this.docs;
    const { rules, views, url } = context;
    if (relayed || !rules.judges) return null;
    const { structs, ds } = Y.decodeUpdate(update);
    for (const struct of structs) {
      const { parent: holder, key } = placeOf(itemAt(before, struct.id));
      const parent = targets.typeOf(holder);
      // The kind of a root's sequence is not known.
      if (
        !parent ||
        (key === null && !parent._item) ||
        !this.docs.isUnsent(struct) ||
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

  /** Whether the new document already lacks something that `edit` removes. Overwriting a member has its effect in any case. */
  removesInVain(edit: Edit, structs: Y.Item[], deleted: Deletions): boolean {
    const { ids } = this.docs;
    if (deleted.clients.size === 0) return false;
    // The hub has made the deletions of an edit that it has accepted.
    if (structs.length > 0 && !structs.some((struct) => this.docs.isUnsent(struct))) return false;
    const overwritten = structs.flatMap((struct) =>
      struct.origin && typeof this.docs.targetOf(struct, edit)?.key === "string"
        ? [unitAt(struct.origin)]
        : [],
    );
    const isThere = (units: Units): boolean =>
      ids.isLive(units) ||
      (units.len === 1 && this.absent.originalsOf(units).some((each) => ids.isLive(each)));
    return !outside(
      unitsIn(deleted),
      deletionsFrom([...structs.map(rangeOf), ...overwritten]),
    ).every(isThere);
  }

  /** Whether these are the structs of a reapplied edit that the new document has as it was first made. */
  hasOriginal(structs: Y.Item[]): boolean {
    const values = structs.filter(({ content }) => !(content instanceof Y.ContentDeleted));
    return (
      values.length > 0 &&
      values.every(
        (struct) =>
          this.docs.ids.originalsOf(rangeOf(struct)).length > 0 && !this.docs.isAbsent(struct),
      )
    );
  }

  /** Whether `struct` fills a gap in which this rebase has made units. If the hub rejects those, it must not get the filler instead. */
  coversMade(struct: Struct): boolean {
    const { doc, context } = this.docs;
    const { client, clock } = struct.id;
    return (
      struct instanceof Y.GC &&
      clock < Y.getState(doc.store, client) &&
      context.made.has(Y.createID(client, clock + struct.length - 1))
    );
  }

  /** Whether `struct` sets a member that its author has removed since, and that has a value which the author has not seen. */
  private buriesUnseen(struct: Y.Item): boolean {
    const { before, ids, targets } = this.docs;
    const old = itemAt(before, struct.id);
    if (
      !old?.deleted ||
      old.parentSub === null ||
      !(old.parent as Type)._map.get(old.parentSub)!.deleted ||
      ids.hasReached(struct.id)
    )
      return false;
    const value = targets.typeOf(placeOf(old).parent)?._map.get(old.parentSub);
    return (
      value?.deleted === false &&
      !(old.parent as Type)._item?.deleted &&
      !itemAt(before, value.lastId)
    );
  }

  /** Whether `edit` sets a member that an earlier edit has set again. As it is, it would be concurrent with that one. */
  private isOvertaken({ update }: Edit): boolean {
    const { doc, targets, context } = this.docs;
    return (
      !context.made.isEmpty &&
      insertionsOf(update, doc).some(({ struct, parent, key }) => {
        const last = key === null ? undefined : targets.typeOf(parent)?._map.get(key);
        return last !== undefined && context.made.has(last.lastId) && this.docs.isAbsent(struct);
      })
    );
  }
}

/** Yjs collects the structs of a deleted container, but a savepoint keeps them. */
const hasContainer = (struct: Struct): boolean =>
  struct instanceof Y.Item && !(struct.parent as Type)._item?.deleted;

function isInside({ parent }: Y.Item, containers: Deletions): boolean {
  const holder = (parent as Type)._item;
  return holder !== null && Y.isDeleted(containers, holder.id);
}
