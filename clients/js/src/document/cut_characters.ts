// Remembers the surrogate pairs that a transaction cuts in two, so that a rollback can restore them.
// Yjs overwrites both halves with U+FFFD, and has no event for it.
import * as Y from "yjs";

/** The pair, by the content that begins with its second half. */
const pairs = new Map<unknown, string>();
/** How many `CutCharacters` are open. */
let readers = 0;
let isInstalled = false;

/** The wrapper changes no result, so other users of this Yjs are not affected. */
function install(): void {
  isInstalled = true;
  const { prototype } = Y.ContentString;
  const { splice } = prototype;
  prototype.splice = function (offset) {
    const { str } = this;
    const right = splice.call(this, offset);
    if (readers > 0 && (str.charCodeAt(offset - 1) & 0xfc00) === 0xd800)
      pairs.set(right, str.slice(offset - 1, offset + 1));
    return right;
  };
}

export class CutCharacters {
  /** How many items the transaction had split before. */
  private readonly start: number;

  /** Records until `close`. */
  constructor(private readonly transaction: Y.Transaction) {
    if (!isInstalled) install();
    this.start = transaction._mergeStructs.length;
    ++readers;
  }

  /** Joins the halves again. REQUIRES: the writes that have cut them were taken back. */
  mend(): void {
    const { _mergeStructs: splits, doc } = this.transaction;
    for (const right of splits.slice(this.start).reverse() as Y.Item[]) {
      const pair = pairs.get(right.content);
      if (!pair || !pairs.delete(right.content)) continue;
      const structs = doc.store.clients.get(right.id.client)!;
      const at = Y.findIndexSS(structs, right.id.clock);
      const left = structs[at - 1] as Y.Item;
      const [head, tail] = [left.content as Y.ContentString, right.content as Y.ContentString];
      head.str = head.str.slice(0, -1) + pair[0];
      tail.str = pair[1] + tail.str.slice(1);
      if (left.mergeWith(right)) structs.splice(at, 1);
    }
  }

  close(): void {
    if (--readers === 0 && pairs.size > 0) pairs.clear();
  }
}
