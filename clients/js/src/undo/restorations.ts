// Deleted units, and the copies of them that an undo or redo has inserted.
// docs/internals/decisions/0105-undo-across-rebuilds.md says what they are needed for.
import type * as Y from "yjs";
import type { Units } from "../updates.js";

/** The deleted units, and the first of their copies. */
export interface Restoration extends Units {
  copy: Y.ID;
}

/** By the transactions of an undo history. */
export const restorations = new WeakMap<Y.Transaction, Restoration[]>();

/** The removed elements that another client had moved first. Restoring one would double it. */
export const overtakenRemovals = new WeakMap<Y.Doc, Units[]>();

export function noteOvertaken({ client, clock }: Y.ID, doc: Y.Doc): void {
  (overtakenRemovals.get(doc) ?? overtakenRemovals.set(doc, []).get(doc)!).push({ client, clock, len: 1 });
}
