// Finds the queued edits that would cost a plain value the parts which an earlier view had stripped.
// Such a value has one ID in all views, so only its content shows what its writer lacked.
import { equalityDeep } from "lib0/function";
import * as Y from "yjs";
import { deletionsFrom, idsOf, inside, itemAt, outside, unitsIn } from "../document/updates.js";
import type { Deletions, Units } from "../document/updates.js";
import type { Queued } from "../queue/edit.js";

/** The plain value with this ID, in a list of one. The list is empty if `doc` has none there. */
function plainAt(doc: Y.Doc, id: Y.ID | null): unknown[] {
  const item = id && itemAt(doc, id);
  return item?.content instanceof Y.ContentAny ? [item.content.arr[id!.clock - item.id.clock]] : [];
}

const unitsOf = ({ update }: Queued): Units[] =>
  idsOf(update).map(({ client, from, to }) => ({ client, clock: from, len: to - from }));

export class UnseenParts {
  /** The hub's state in the old view, with the content of what was deleted. */
  private readonly seen = new Y.Doc({ gc: false });
  private readonly own: Deletions;
  private readonly rejected: Units[] = [];

  /** `former`: the hub's state in the old view, as far as it is known. An unknown value counts as different. */
  constructor(former: readonly Uint8Array[], queue: readonly Queued[]) {
    this.seen.transact(() => former.forEach((update) => Y.applyUpdate(this.seen, update)));
    this.own = deletionsFrom(queue.flatMap(unitsOf));
  }

  /** Whether `edit` replaces or removes a plain value that is different in `doc`, or one that such an edit has written. */
  areDroppedBy(edit: Queued, doc: Y.Doc, newId: (old: Y.ID) => Y.ID | null): boolean {
    const deleted = unitsIn(Y.decodeUpdate(edit.update).ds);
    const differs = ({ client, clock, len }: Units): boolean => {
      for (let at = clock; at < clock + len; ++at) {
        const old = Y.createID(client, at);
        // Another tab may have reapplied the value under a new ID before the view changed.
        const [before, [now]] = [
          [...plainAt(this.seen, old), ...plainAt(this.seen, newId(old))],
          plainAt(doc, newId(old)),
        ];
        if (
          before.length > 0
            ? now !== undefined && !equalityDeep(before[0], now)
            : typeof now === "object" && now !== null
        )
          return true;
      }
      return false;
    };
    return (
      outside(deleted, this.own).some(differs) ||
      inside(deleted, deletionsFrom(this.rejected)).length > 0
    );
  }

  noteRejected(edit: Queued): void {
    this.rejected.push(...unitsOf(edit));
  }
}
