// A transaction that is still open: what it has made and deleted, and how to take that back. Until it
// ends Yjs has told nobody, and has neither merged nor collected anything
// (docs/internals/decisions/0019-javascript-checks-whole-transactions.md).
import * as Y from "yjs";
import { idKey } from "../document/insertions.js";
import { cutsCharacter } from "../document/sequences.js";
import { clientsOf } from "../document/single_writes.js";
import { WriteLog } from "./write_log.js";

export const parentOf = (item: Y.Item): Y.AbstractType<any> => item.parent as Y.AbstractType<any>;

export class Draft {
  /** Also what it deleted again. */
  readonly made = new Set<Y.Item>();
  /** Of what was there before. */
  readonly deleted = new Set<Y.Item>();

  /** `clocks`: the state vector from which on its items count. */
  constructor(
    private readonly transaction: Y.Transaction,
    private readonly clocks = transaction.beforeState,
  ) {
    for (const [, structs, first] of this.grown()) {
      for (const struct of structs.slice(first)) if (struct instanceof Y.Item) this.made.add(struct);
    }
    Y.iterateDeletedStructs(transaction, transaction.deleteSet, (struct) => {
      if (struct instanceof Y.Item && !this.made.has(struct)) this.deleted.add(struct);
    });
  }

  /** Not where it may have cut a character in two: Yjs has overwritten both halves. */
  get reversible(): boolean {
    return !cutsCharacter(this.transaction);
  }

  /** Leaves the document as it was, and the transaction with nothing to tell. */
  takeBack(): void {
    const { transaction } = this;
    const { store } = transaction.doc;
    for (const item of this.made) unlink(item);
    for (const item of this.deleted) {
      item.deleted = false;
      resize(item, item.length);
    }
    for (const [client, structs, first] of this.grown()) {
      structs.length = first;
      if (first === 0) store.clients.delete(client);
    }
    const { marks, moves, replacements } = WriteLog.of(transaction.doc);
    marks.rolledBack();
    moves.rolledBack();
    // These ids will be used again, so nothing may name them: no type that the caller still holds, nothing that was undone.
    for (const { id, content } of this.made) {
      replacements?.delete(idKey(id));
      if (content instanceof Y.ContentType) Object.assign(content.type, content.type._copy());
      if (content instanceof Y.ContentDoc) content.doc._item = null;
    }
    for (const structs of store.clients.values()) {
      for (const item of structs as Y.Item[]) {
        if (item.redone && item.redone.clock >= Y.getState(store, item.redone.client)) item.redone = null;
      }
    }
    transaction._mergeStructs = transaction._mergeStructs.filter((struct) => !this.made.has(struct as Y.Item));
    const { changed, deleteSet, subdocsAdded, subdocsLoaded, subdocsRemoved } = transaction;
    for (const notes of [changed, deleteSet.clients, subdocsAdded, subdocsRemoved]) notes.clear();
    for (const subdocument of subdocsLoaded) if (!subdocument._item) subdocsLoaded.delete(subdocument);
  }

  /** The clients that it made something under, their structs, and the index of the first new one. */
  private *grown(): Iterable<[number, (Y.Item | Y.GC)[], number]> {
    const { doc } = this.transaction;
    for (const client of clientsOf(this.transaction)) {
      const structs = doc.store.clients.get(client)!;
      const before = this.clocks.get(client) ?? 0;
      if (Y.getState(doc.store, client) > before) yield [client, structs, Y.findIndexSS(structs, before)];
    }
  }
}

export function unlink(item: Y.Item): void {
  const { left, right, parentSub: key } = item;
  const parent = parentOf(item);
  if (left) left.right = right;
  if (right) right.left = left;
  if (key === null && !left) parent._start = right;
  if (key !== null && !right) {
    if (left) parent._map.set(key, left);
    else parent._map.delete(key);
  }
  resize(item, item.deleted ? 0 : -item.length);
}

/** Of the list that an item stands in, which also forgets the indexes that it remembers. */
export function resize(item: Y.Item, by: number): void {
  const parent = parentOf(item);
  if (item.parentSub === null && item.countable) parent._length += by;
  parent._searchMarker?.splice(0);
}
