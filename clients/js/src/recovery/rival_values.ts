// Finds the value that another client has put where a tentative write of an old document goes.
// docs/internals/decisions/0075-tentative-writes.md has the rules.
import * as Y from "yjs";
import { idKey, isLive, valueAt } from "../document/insertions.js";
import { itemAt } from "../document/updates.js";
import type { Units } from "../document/updates.js";
import { memberOf, replacedBy, startOfRange } from "../writing/tentative/rivals.js";
import type { Context } from "./document_pair.js";
import type { Run } from "./id_map.js";
import type { Target, Targets, Type } from "./targets.js";
import type { Translation } from "./translation.js";

/** Neither document has the element that a write replaces, so the write must not be made. */
export const UNPLACED = Symbol("unplaced");

export class RivalValues {
  private readonly doc: Y.Doc;

  constructor(
    private readonly before: Y.Doc,
    private readonly ids: Translation,
    private readonly targets: Targets,
    private readonly context: Pick<Context, "doc" | "made" | "queue">,
  ) {
    this.doc = context.doc;
  }

  /** The value of a member that the edit takes for new, or undefined. The edit has `deleted` what it had seen. */
  ofMember(target: Target, deleted: Units[]): unknown {
    const isLeft = ({ to, len }: Run): boolean =>
      to.client === target.left?.client &&
      to.clock <= target.left.clock &&
      target.left.clock < to.clock + len;
    const isSeen = deleted.some((units) => this.ids.runsIn(units).some(isLeft));
    return isSeen ? undefined : memberOf(target.parent, target.key!);
  }

  /** The value that another client has put in the place of the element that `struct` replaces, or undefined, or UNPLACED. */
  ofElement(struct: Y.Item, list: Type, tombstones: Map<string, Y.Item>): unknown {
    const { ids, targets, before } = this;
    const { id, origin, rightOrigin } = struct;
    const { tentative } = this.context.queue;
    if (!itemAt(before, id)) return this.ofUnappliedElement(struct, list, tombstones);
    const isLocal = (each: Y.ID): boolean => !ids.find(each) && each.clock >= ids.end(each.client);
    const old = replacedBy(before, origin, (each) => {
      const first = isLocal(each) ? startOfRange(tentative, each) : null;
      if (first === null) return null;
      // Yjs merges tombstones, also with one whose edit has been reapplied.
      const clock = Math.max(first, itemAt(before, each)!.id.clock);
      const found = ids.runsIn({ client: each.client, clock, len: each.clock - clock }).at(-1);
      return Math.max(first, ids.end(each.client), found ? found.clock + found.len : 0);
    });
    // No other client can have replaced an insertion that never reached the hub.
    if (!old || isLocal(old) || targets.item(old)?.deleted === false) return undefined;
    const left = ids.find(old) ?? targets.nearest(old, "left", list);
    const right =
      rightOrigin && (ids.find(rightOrigin) ?? targets.nearest(rightOrigin, "right", list));
    return this.valueInPlace(list, left, right);
  }

  /** As `ofElement`, for a struct that the old document lacks. The state of the first element that the edit replaced is the only sign. */
  private ofUnappliedElement(
    { origin, rightOrigin }: Y.Item,
    list: Type,
    tombstones: Map<string, Y.Item>,
  ): unknown {
    const { ids, targets } = this;
    const { tentative } = this.context.queue;
    let first = origin;
    while (first && tombstones.has(idKey(first))) {
      const tombstone = tombstones.get(idKey(first))!;
      // No other client can have replaced an element that this edit inserted.
      if ((startOfRange(tentative, first) ?? Infinity) > tombstone.id.clock) return undefined;
      first = tombstone.origin;
    }
    if (!first) return undefined;
    const isDeleted = targets.item(first)?.deleted;
    if (ids.cancelled.has(idKey(first)) && !isDeleted) return undefined;
    if (ids.yields(first.client, first.clock)) return null;
    if (isDeleted === false) return undefined;
    if (ids.isDropped(first)) return null;
    const [left, right] = [ids.find(first), rightOrigin && ids.find(rightOrigin)];
    if (left) return this.valueInPlace(list, left, right);
    return UNPLACED;
  }

  /** The live value that stands for the deleted element `left`, which `right` had followed, or undefined. */
  private valueInPlace(list: Type, left: Y.ID | null, right: Y.ID | null): unknown {
    // This client's own insertion may have come between the old element and its rival.
    const between = this.valueBetween(list, left, right);
    const behind = between === undefined ? this.valueBehind(left, right) : between;
    return behind === undefined ? this.valueBefore(left) : behind;
  }

  /** If the deleted unit `lost` was a replacement, the unseen value that has won before it, or undefined. */
  private valueBefore(lost: Y.ID | null): unknown {
    const isUnseen = ({ id }: Y.Item): boolean =>
      id.clock >= Y.getState(this.before.store, id.client) && !this.context.made.has(id);
    for (let at = lost && itemAt(this.doc, lost); at?.deleted && at.origin;) {
      const replaced: Y.Item | null = itemAt(this.doc, at.origin);
      for (
        let item = replaced?.deleted ? replaced.right : null;
        item && item !== at;
        item = item.right
      ) {
        if (!item.deleted && isUnseen(item)) return valueAt(this.doc, item.id) ?? null;
      }
      at = replaced;
    }
    return undefined;
  }

  /** The first live value behind the unit `right` that has `origin` as its origin, or undefined. */
  private valueBehind(origin: Y.ID | null, right: Y.ID | null): unknown {
    // A value that was overwritten several times follows its own tombstones.
    let tombstone = origin;
    for (let item = origin && right && itemAt(this.doc, right)!.right; item; item = item.right) {
      const isInsertion =
        this.context.made.has(item.id) && !this.context.made.tentative.has(idKey(item.id));
      if (
        isInsertion ||
        !(Y.compareIDs(item.origin, origin) || Y.compareIDs(item.origin, tombstone))
      )
        continue;
      if (!item.deleted) return valueAt(this.doc, item.id) ?? null;
      tombstone = item.lastId;
    }
    return undefined;
  }

  /** The first live value between two units of the new document, or undefined. Null stands for an end of `list`. */
  private valueBetween(list: Type, left: Y.ID | null, right: Y.ID | null): unknown {
    const { targets } = this;
    let unit = left ? targets.beside(left, "right") : (list._start?.id ?? null);
    for (; unit && !Y.compareIDs(unit, right); unit = targets.beside(unit, "right")) {
      if (isLive(this.doc, unit)) return valueAt(this.doc, unit) ?? null;
    }
    return undefined;
  }
}
