// Carries updates into a document, each in a transaction of its own.
import * as Y from "yjs";
import { undisturbed } from "../base/error.js";
import { applyKeystroke, keystrokeIn } from "../document/keystrokes.js";
import { Remote } from "../document/remote.js";
import { clientsOf } from "../document/single_writes.js";
import { openTransaction } from "../document/transactions.js";
import { tailsSince, updateOfTails } from "../document/updates.js";

export class Pipe {
  private readonly waiting: { update: Uint8Array | Y.Item; origin: unknown }[] = [];

  constructor(private readonly target: Y.Doc) {}

  /**
   * Queues the changes of another document's ending transaction until the next `flush`. They will be local in the
   * target, unless `origin` is a `Remote`. With a listener of "update", Yjs would encode each echo too.
   */
  add(transaction: Y.Transaction, origin: unknown): void {
    const { doc, beforeState, deleteSet } = transaction;
    const tails = tailsSince(doc, beforeState, clientsOf(transaction));
    const update = keystrokeIn(tails, deleteSet) ?? updateOfTails(tails, deleteSet);
    if (update) this.waiting.push({ update, origin });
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
        if (update instanceof Y.Item) applyKeystroke(update, transaction);
        else Y.applyUpdate(target, update);
        transaction.local = !(origin instanceof Remote);
        // Yjs drops its cached indexes only after a remote transaction, and `applyUpdate` does not correct them.
        for (const type of transaction.changed.keys()) type._searchMarker?.splice(0);
      };
      undisturbed(() => target.transact(apply, origin));
    }
  };
}
