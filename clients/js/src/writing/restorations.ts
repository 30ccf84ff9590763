// Deleted units, and the copies of them that an undo or redo has inserted.
// docs/internals/decisions/0105-undo-across-rebuilds.md says what they are needed for.
import * as Y from "yjs";
import { itemAt } from "../document/updates.js";
import type { Units } from "../document/updates.js";

/** The deleted units, and the first of their copies. */
export interface Restoration extends Units {
  copy: Y.ID;
}

const RESTORED = Symbol("restored");

/** Records what a transaction of the undo history restores, for the edit that it becomes. */
export function noteRestored(transaction: Y.Transaction, restored: Restoration[]): void {
  transaction.meta.set(RESTORED, restored);
}

export function restoredBy(transaction: Y.Transaction): Restoration[] | undefined {
  return transaction.meta.get(RESTORED);
}

/** What stands for a unit, after any number of undone deletions. */
export function latestCopy(doc: Y.Doc, id: Y.ID): Y.ID {
  for (let item = itemAt(doc, id); item?.redone; item = itemAt(doc, id))
    id = Y.createID(item.redone.client, item.redone.clock + id.clock - item.id.clock);
  return id;
}

/** `instanceof Y.UndoManager` would add that class to every bundle. */
export function isUndoManager(origin: unknown): origin is Y.UndoManager {
  const { undoStack, trackedOrigins } = (origin ?? {}) as Partial<Y.UndoManager>;
  return Array.isArray(undoStack) && trackedOrigins instanceof Set;
}
