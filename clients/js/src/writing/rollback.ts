// Undoes the writes of a `transact` whose body throws. Until then it only notes where they begin.
// docs/internals/decisions/0154-one-behaviour.md has the rules.
import * as Y from "yjs";
import { CutCharacters } from "../document/cut_characters.js";
import { Draft, parentOf } from "./draft.js";

export class Rollback {
  /** Set once an exception has left a nested call. */
  private failure: { error: unknown } | null = null;
  private readonly steps: (() => void)[] = [];
  private readonly clocks: Map<number, number>;
  /** By client: how many ranges the transaction had deleted before. Null if it began with this call. */
  private readonly deletions: Map<number, number> | null = null;
  /** The parts of applied updates that wait for others. */
  private readonly pending: Pick<Y.Doc["store"], "pendingStructs" | "pendingDs">;
  /** An applied update makes a transaction remote. */
  private readonly wasLocal: boolean;
  private readonly cuts: CutCharacters;

  private constructor(
    private readonly transaction: Y.Transaction,
    isPart: boolean,
  ) {
    const { doc, deleteSet, beforeState } = transaction;
    const { clients, pendingStructs, pendingDs } = doc.store;
    this.clocks = isPart ? new Map() : beforeState;
    if (isPart) {
      for (const client of clients.keys()) this.clocks.set(client, Y.getState(doc.store, client));
      this.deletions = new Map(Array.from(deleteSet.clients, ([id, { length }]) => [id, length]));
    }
    this.pending = { pendingStructs: pendingStructs && { ...pendingStructs }, pendingDs };
    this.wasLocal = transaction.local;
    this.cuts = new CutCharacters(transaction);
  }

  /**
   * Runs `body` in the open `transaction`. If it throws, or a nested call has, `fail` gets the function that
   * takes all of its writes back. `isPart`: other code has opened the transaction, and keeps its own writes.
   */
  static run<R>(
    transaction: Y.Transaction,
    isPart: boolean,
    body: () => R,
    fail: (takeBack: () => void) => void,
  ): R {
    const outer = transaction.meta.get(Rollback) as Rollback | undefined;
    const rollback = outer ?? new Rollback(transaction, isPart);
    transaction.meta.set(Rollback, rollback);
    try {
      const result = body();
      if (!outer && rollback.failure) throw rollback.failure.error;
      return result;
    } catch (error) {
      if (outer) outer.failure ??= { error };
      else fail(() => rollback.takeBack());
      throw error;
    } finally {
      if (!outer) {
        transaction.meta.delete(Rollback);
        rollback.cuts.close();
      }
    }
  }

  /** If a rollback may follow, calls `save` now, and the function that it returns after the rollback. */
  static protect(doc: Y.Doc, save: () => () => void): void {
    (doc._transaction?.meta.get(Rollback) as Rollback | undefined)?.steps.unshift(save());
  }

  private takeBack(): void {
    const { transaction } = this;
    const { clients } = transaction.deleteSet;
    const earlier = Array.from(
      this.deletions ?? [],
      ([client, count]) => [client, clients.get(client)!.splice(0, count)] as const,
    );
    new Draft(transaction, this.clocks).takeBack();
    for (const [client, ranges] of earlier) clients.set(client, ranges);
    this.cuts.mend();
    Object.assign(transaction.doc.store, this.pending);
    transaction.local = this.wasLocal;
    if (this.deletions) listChanges(transaction);
    for (const step of this.steps) step();
  }
}

/** Notes again what the remaining writes of `transaction` have changed, as Yjs does at each write. */
function listChanges(transaction: Y.Transaction): void {
  const { changed, subdocsAdded, subdocsRemoved } = transaction;
  const { made, deleted } = new Draft(transaction);
  for (const item of [...made, ...deleted]) {
    const { content, parentSub } = item;
    const parent = parentOf(item);
    const holder = parent._item;
    if (!holder || !(holder.deleted || made.has(holder)))
      changed.set(parent, (changed.get(parent) ?? new Set<string | null>()).add(parentSub));
    if (content instanceof Y.ContentDoc && item.deleted !== made.has(item))
      (item.deleted ? subdocsRemoved : subdocsAdded).add(content.doc);
  }
}
