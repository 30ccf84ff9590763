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
