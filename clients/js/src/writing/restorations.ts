// Deleted units, and the copies of them that an undo or redo has inserted.
// docs/internals/decisions/0105-undo-across-rebuilds.md says what they are needed for.
import * as Y from "yjs";
import { itemAt } from "../document/updates.js";
import type { Units } from "../document/updates.js";

/** The deleted units, and the first of their copies. */
export interface Restoration extends Units {
  copy: Y.ID;
}

/** By the transactions of an undo history. */
export const restorations = new WeakMap<Y.Transaction, Restoration[]>();

/** The removed elements that another client had moved first. Restoring one would double it. */
export const overtakenRemovals = new WeakMap<Y.Doc, Units[]>();

export function noteOvertaken({ client, clock }: Y.ID, doc: Y.Doc): void {
  (overtakenRemovals.get(doc) ?? overtakenRemovals.set(doc, []).get(doc)!).push({
    client,
    clock,
    len: 1,
  });
}

/** What stands for a unit, after any number of undone deletions. */
export function latestCopy(doc: Y.Doc, id: Y.ID): Y.ID {
  for (let item = itemAt(doc, id); item?.redone; item = itemAt(doc, id))
    id = Y.createID(item.redone.client, item.redone.clock + id.clock - item.id.clock);
  return id;
}
