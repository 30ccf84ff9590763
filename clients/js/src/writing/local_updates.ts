// Turns the local transactions of a document into updates for the hub.
//
// It encodes them itself instead of listening to "update", because Yjs would then encode every write
// of a view, although all writes of a turn leave as one update.
import * as Y from "yjs";
import { listIn } from "../base/maps.js";
import { collectInBulk, collectInBulkAfter } from "../document/bulk_deletions.js";
import type { Container } from "../document/json.js";
import { followSequences } from "../document/sequences.js";
import { clientsOf, SingleWrites } from "../document/single_writes.js";
import { isolateListeners } from "../document/transactions.js";
import { idsOfTail, tailsSince, updateOfTails } from "../document/updates.js";
import type { Deletions, Ids, Tail } from "../document/updates.js";
import type { HotKeys } from "./hot_keys.js";
import { WriteLog } from "./write_log.js";

/** The events that Yjs emits for a transaction. */
const EVENTS = [
  "beforeAllTransactions",
  "beforeTransaction",
  "beforeObserverCalls",
  "afterTransaction",
  "afterTransactionCleanup",
  "update",
  "updateV2",
  "afterAllTransactions",
] as const;
/** How many listeners of those events this package adds. */
const OWN_LISTENERS = 4 + SingleWrites.LISTENERS;

/** @shortKeys */
export interface UpdateSink {
  /** Called before the view writes of a turn are handed over, so that the view can complete them. */
  sealing(): void;
  /** Called at the end of each transaction, before its observers run. */
  transacted(transaction: Y.Transaction): void;
  /** Whether a transaction stays local. Asked before its observers run. */
  ignores(transaction: Y.Transaction): boolean;
  /** `clients`: the update's range of IDs for each client. Without a `transaction`, it has the view writes of a turn. */
  captured(update: Uint8Array, clients: Ids[], transaction?: Y.Transaction): void;
}

/** The view writes of one turn: the clocks before them, and their deletions. */
interface Batch {
  clocks: Map<number, number>;
  deletions: Deletions;
}

export class LocalUpdates {
  private batch: Batch | null = null;
  /** The transaction that this turn's unobserved writes share. Yjs never opens or finishes it. */
  private quiet: Y.Transaction | null = null;
  /** Transactions that yield no update of their own. */
  private readonly skipped = new Set<Y.Transaction>();
  private writing = false;
  private stopped = false;
  private readonly hot: HotKeys;

  constructor(
    private readonly doc: Y.Doc,
    private readonly sink: UpdateSink,
  ) {
    this.hot = WriteLog.of(doc).hot;
    isolateListeners(doc);
    followSequences(doc);
    doc.on("beforeAllTransactions", this.onFirstTransaction);
    doc.on("beforeObserverCalls", this.onTransaction);
    doc.on("afterTransactionCleanup", this.onCleanup);
  }

  /** Whether view writes are waiting for the end of the turn. */
  get batching(): boolean {
    return this.batch !== null;
  }

  /** Runs a write of a view. If `body` returns, the write joins this turn's update. */
  write(body: (transaction: Y.Transaction) => void): void {
    // Inside another transaction, the write is part of that one.
    if (this.doc._transaction) return body(this.doc._transaction);
    this.writing = true;
    this.hot.singleWrites.transact((transaction) => {
      this.writing = false;
      body(transaction);
      this.join(transaction);
    });
  }

  /**
   * Changes `type` without a transaction of its own, which would cost most of the time. That is
   * possible while nothing observes the type or the document. Returns false otherwise.
   */
  writeQuietly(type: Container, change: () => void): boolean {
    const { doc } = this;
    if (!doc.gc || doc._transactionCleanups.length > 0 || this.isObserved(type)) return false;
    const quiet = (this.quiet ??= new Y.Transaction(doc, null, true));
    this.open(quiet);
    doc._transaction = quiet;
    try {
      change();
    } finally {
      doc._transaction = null;
    }
    // Yjs registers and destroys subdocuments at the end of a transaction.
    const { subdocsAdded, subdocsLoaded, subdocsRemoved } = quiet;
    if (subdocsAdded.size + subdocsRemoved.size > 0)
      doc.transact((next) => Object.assign(next, { subdocsAdded, subdocsLoaded, subdocsRemoved }));
    return true;
  }

  /** Hands over the view writes of this turn now. */
  readonly seal = (): void => {
    this.sink.sealing();
    const { batch, doc, quiet } = this;
    if (!batch) return;
    this.batch = this.quiet = null;
    const overwritten = Y.mergeDeleteSets(quiet ? [quiet.deleteSet] : []);
    collectInBulk(doc, overwritten);
    Y.tryGc(overwritten, doc.store, doc.gcFilter);
    const tails = tailsSince(doc, batch.clocks);
    if (quiet) this.hot.adoptMaps(tails);
    const deletions =
      batch.deletions.clients.size > 0
        ? Y.mergeDeleteSets([batch.deletions, overwritten])
        : overwritten;
    const update = updateOfTails(tails, deletions);
    if (update) this.sink.captured(update, tails.map(idsOfTail));
  };

  stop(): void {
    if (this.stopped) return;
    this.stopped = true;
    this.seal();
    this.doc.off("beforeAllTransactions", this.onFirstTransaction);
    this.doc.off("beforeObserverCalls", this.onTransaction);
    this.doc.off("afterTransactionCleanup", this.onCleanup);
  }

  private isObserved(container: Container): boolean {
    let listeners = container._eH.l.length;
    for (let type: Container["parent"] = container; type; type = type.parent)
      listeners += type._dEH.l.length;
    for (const event of EVENTS) listeners += this.doc._observers.get(event)?.size ?? 0;
    return listeners > OWN_LISTENERS;
  }

  /** Returns this turn's batch, which begins with `transaction` if there is none yet. */
  private open(transaction: Y.Transaction): Batch {
    if (!this.batch) queueMicrotask(this.seal);
    return (this.batch ??= {
      clocks:
        transaction === this.quiet ? transaction.beforeState : new Map(transaction.beforeState),
      deletions: { clients: new Map() },
    });
  }

  private join(transaction: Y.Transaction): void {
    this.skipped.add(transaction);
    if (
      !this.batch &&
      transaction.deleteSet.clients.size === 0 &&
      tailsOf(transaction).length === 0
    )
      return;
    const { clients } = this.open(transaction).deletions;
    for (const [client, ranges] of transaction.deleteSet.clients) {
      const all = listIn(clients, client);
      for (const { clock, len } of ranges) {
        const last = all.at(-1);
        if (last && last.clock + last.len === clock) last.len += len;
        else all.push({ clock, len });
      }
    }
  }

  private readonly onFirstTransaction = (): void => {
    if (!this.writing) this.seal();
  };

  private readonly onTransaction = (transaction: Y.Transaction): void => {
    collectInBulkAfter(transaction);
    if (this.sink.ignores(transaction)) this.skipped.add(transaction);
    this.hot.adoptMaps(tailsOf(transaction));
    this.sink.transacted(transaction);
  };

  private readonly onCleanup = (transaction: Y.Transaction): void => {
    if (this.skipped.delete(transaction)) return;
    const tails = tailsOf(transaction);
    const update = updateOfTails(tails, transaction.deleteSet);
    if (!update) return;
    // An observer started this transaction, possibly after a view write, which must leave first.
    if (transaction !== this.doc._transactionCleanups[0]) this.seal();
    this.sink.captured(update, tails.map(idsOfTail), transaction);
  };
}

function tailsOf(transaction: Y.Transaction): Tail[] {
  return tailsSince(transaction.doc, transaction.beforeState, clientsOf(transaction));
}
