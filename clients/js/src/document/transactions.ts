// Yjs's private state of transactions and listeners. A new Yjs may change it, so the layers above
// `writing` read it only through these functions. ESLint checks that.
import type * as Y from "yjs";
import { logError } from "../base/error.js";

/** The transaction whose body is running, if any. */
export const openTransaction = (doc: Y.Doc): Y.Transaction | null => doc._transaction;

/** The transactions that are open or whose observers still run, oldest first. */
export const unfinishedTransactions = (doc: Y.Doc): readonly Y.Transaction[] =>
  doc._transactionCleanups;

/** Whether `type` itself has a shallow or a deep observer. */
export const hasObservers = (type: Y.ContentType["type"]): boolean =>
  type._eH.l.length + type._dEH.l.length > 0;

/**
 * Makes the document call all listeners of an event, and throw the first error only when its
 * transactions are finished. Yjs would skip the other listeners and never finish a transaction again.
 */
export function isolateListeners(doc: Y.Doc): void {
  const errors: unknown[] = [];
  doc.emit = (name, args) => {
    const listeners = doc._observers.get(name);
    if (listeners) {
      for (const listener of [...listeners]) {
        try {
          listener(...args);
        } catch (error) {
          errors.push(error);
        }
      }
    }
    if (errors.length === 0 || doc._transactionCleanups.length > 0) return;
    const [first, ...others] = errors.splice(0);
    others.forEach(logError);
    throw first;
  };
}
