// Transactions for one write, whose cost does not grow with the number of client IDs.
//
// Yjs builds a state vector at the start and at the end of each transaction. With a client ID per hot
// key, that takes far longer than the write. Consecutive single writes therefore share `beforeState`,
// and their `afterState` lists only the IDs that they wrote under.
import * as Y from "yjs";

/** Documents with fewer client IDs use ordinary transactions. */
const CLIENTS_MIN = 16;

/** The key of `transaction.meta` for the client IDs of a single write. */
const WRITTEN = Symbol("written");

/** The client IDs that an open or just ended transaction may have written under. */
export function clientsOf(transaction: Y.Transaction): Iterable<number> {
  const { doc, local, meta } = transaction;
  // Until Yjs has finished a transaction, those of its observers count as part of it.
  return (
    (local &&
      doc._transactionCleanups.length === 1 &&
      (meta.get(WRITTEN) as Set<number> | undefined)) ||
    doc.store.clients.keys()
  );
}

export class SingleWrites {
  /** How many listeners this class adds to a document. */
  static readonly LISTENERS = 2;

  /** The state vector, except for the clocks of `written`. Null after any other transaction. */
  private clocks: Map<number, number> | null = null;
  private written = new Set<number>();
  private opening = false;
  /** Limits the next state vector that Yjs builds to these clients. */
  private only: Iterable<number> | null = null;

  constructor(private readonly doc: Y.Doc) {
    const { clients } = doc.store;
    const forEach: typeof clients.forEach = (visit, self) => {
      const { only } = this;
      this.only = null;
      if (!only) return Map.prototype.forEach.call(clients, visit, self);
      for (const client of only)
        if (clients.has(client)) visit(clients.get(client)!, client, clients);
    };
    Object.defineProperty(clients, "forEach", { value: forEach, configurable: true });
    doc.on("beforeAllTransactions", () => {
      if (!this.opening) return;
      this.opening = false;
      const transaction = doc._transaction!;
      transaction.beforeState = this.clocks ??= transaction.beforeState;
      transaction.meta.set(WRITTEN, this.written);
    });
    doc.on("beforeTransaction", ({ meta }) => {
      if (!meta.has(WRITTEN)) this.clocks = null;
    });
  }

  /** Notes a write under another client ID than the main one. */
  note(client: number): void {
    this.written.add(client);
  }

  /** As `doc.transact`. The transaction's `beforeState` is valid until the next call. */
  transact(body: (transaction: Y.Transaction) => void): void {
    const { doc, clocks } = this;
    if (doc._transactionCleanups.length > 0 || doc.store.clients.size < CLIENTS_MIN)
      return doc.transact(body);
    if (clocks) {
      for (const client of this.written)
        if (doc.store.clients.has(client)) clocks.set(client, Y.getState(doc.store, client));
      this.only = [];
    }
    this.written = new Set([doc.clientID]);
    this.opening = true;
    doc.transact((transaction) => {
      try {
        body(transaction);
      } finally {
        // Applying an update inside the transaction makes it remote.
        if (transaction.local) this.only = this.written;
        else this.clocks = null;
      }
    });
  }
}
