// Lets a rebase take an edit back out of its new document, until the hub has accepted it.
// That document has no observers yet, and nothing outside the rebase refers to its items.
import * as Y from "yjs";
import { cutsCharacter } from "../document/sequences.js";
import { deletionsFrom, rangeOf, tailsSince } from "../document/updates.js";
import type { Units } from "../document/updates.js";
import { parentOf, resize, unlink } from "../writing/draft.js";

export class Savepoint {
  /** False if the change has done something final, such as cutting a character in two. */
  isReversible = true;
  /** Those before the change. Unset if there was none. */
  private clocks: Map<number, number> | undefined;
  /** The earlier units that it has deleted. They keep their content until `release`. */
  private readonly deleted: Units[] = [];

  constructor(private readonly doc: Y.Doc) {}

  record<T>(change: () => T): T {
    const { doc } = this;
    const { gcFilter } = doc;
    const isEarlier = ({ id }: Y.Item): boolean => id.clock < (this.clocks!.get(id.client) ?? 0);
    const note = (transaction: Y.Transaction): void => {
      this.clocks ??= transaction.beforeState;
      this.isReversible &&=
        !cutsCharacter(transaction) &&
        transaction.subdocsAdded.size + transaction.subdocsRemoved.size === 0;
      Y.iterateDeletedStructs(transaction, transaction.deleteSet, (item) => {
        if (!(item instanceof Y.Item)) return;
        if (isEarlier(item)) return void this.deleted.push(rangeOf(item));
        // An earlier container stays for now, but what is new in it must be sent as if Yjs had collected both.
        const holder = parentOf(item)._item;
        if (!holder?.deleted || !isEarlier(holder) || !doc.gc || !gcFilter(holder)) return;
        unlink(item);
        item.gc(doc.store, true);
      });
    };
    doc.on("afterTransaction", note);
    doc.gcFilter = (item) => !(this.isReversible && isEarlier(item)) && gcFilter(item);
    const result = change();
    doc.off("afterTransaction", note);
    doc.gcFilter = gcFilter;
    return result;
  }

  /** Makes the change final. */
  release(): void {
    const { doc, deleted } = this;
    if (doc.gc && deleted.length > 0) Y.tryGc(deletionsFrom(deleted), doc.store, doc.gcFilter);
  }

  /** Undoes the change. All later changes of the document must have been undone. */
  takeBack(): void {
    const { doc, clocks } = this;
    if (!clocks) return;
    // It only serves to split items, and never ends.
    const transaction = new Y.Transaction(doc, null, true);
    for (const {
      client,
      clock,
      offset,
      structs: [first],
    } of tailsSince(doc, clocks)) {
      const structs = doc.store.clients.get(client)!;
      if (first instanceof Y.GC) first.length = offset;
      else
        Y.iterateDeletedStructs(
          transaction,
          deletionsFrom([{ client, clock, len: first!.length - offset }]),
          () => {},
        );
      while ((structs.at(-1)?.id.clock ?? -1) >= clock) {
        const struct = structs.pop();
        if (struct instanceof Y.Item) unlink(struct);
      }
      if (clock === 0) doc.store.clients.delete(client);
    }
    Y.iterateDeletedStructs(transaction, deletionsFrom(this.deleted), (struct) => {
      (struct as Y.Item).deleted = false;
      resize(struct as Y.Item, struct.length);
    });
  }
}
