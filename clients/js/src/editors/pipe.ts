// Carries updates into a document, each in a transaction of its own.
import * as Y from "yjs";
import { undisturbed } from "../base/error.js";
import { Remote } from "../document/remote.js";
import { openTransaction } from "../document/transactions.js";

export class Pipe {
  private readonly waiting: { update: Uint8Array; origin: unknown }[] = [];

  constructor(private readonly target: Y.Doc) {}

  /** Queues an update until the next `flush`. It will be a local change of the target, unless `origin` is a `Remote`. */
  add(update: Uint8Array, origin: unknown): void {
    this.waiting.push({ update, origin });
  }

  hasMade(transaction: Y.Transaction): boolean {
    return transaction.meta.has(this);
  }

  /** Applies the queued updates. An exception of the target's listeners is reported as uncaught. */
  readonly flush = (): void => {
    const { target, waiting } = this;
    // An open transaction has another origin, and its owner may still take it back.
    if (openTransaction(target)) return void target.once("afterAllTransactions", this.flush);
    while (waiting.length > 0) {
      const { update, origin } = waiting.shift()!;
      const apply = (transaction: Y.Transaction): void => {
        transaction.meta.set(this, true);
        Y.applyUpdate(target, update);
        transaction.local = !(origin instanceof Remote);
      };
      undisturbed(() => target.transact(apply, origin));
    }
  };
}
