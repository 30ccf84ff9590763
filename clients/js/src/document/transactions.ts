// Yjs's private state of transactions and listeners. A new Yjs may change it, so the layers above
// `writing` read it only through these functions. ESLint checks that.
import type * as Y from "yjs";

/** The transaction whose body is running, if any. */
export const openTransaction = (doc: Y.Doc): Y.Transaction | null => doc._transaction;

/** The transactions that are open or whose observers still run, oldest first. */
export const unfinishedTransactions = (doc: Y.Doc): readonly Y.Transaction[] =>
  doc._transactionCleanups;

/** Whether `type` itself has a shallow or a deep observer. */
export const hasObservers = (type: Y.ContentType["type"]): boolean =>
  type._eH.l.length + type._dEH.l.length > 0;
