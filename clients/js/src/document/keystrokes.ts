// Copies typed characters to another document without encoding them, which costs more than inserting them.
import * as Y from "yjs";
import { deletionsFrom, originAt, updateOf } from "./updates.js";
import type { Deletions, Tail } from "./updates.js";

/** Returns a copy of the characters, if the change is one insertion behind another unit. It belongs to no document. */
export function keystrokeIn([tail, ...others]: Tail[], deletions: Deletions): Y.Item | null {
  if (others.length > 0 || deletions.clients.size > 0 || tail?.structs.length !== 1) return null;
  const { client, clock, structs, offset } = tail;
  const item = structs[0];
  if (!(item instanceof Y.Item && item.content instanceof Y.ContentString)) return null;
  const [id, origin] = [Y.createID(client, clock), originAt(item, clock)];
  const content = new Y.ContentString(item.content.str.slice(offset));
  return origin && new Y.Item(id, null, origin, null, item.rightOrigin, null, null, content);
}

/** Has the effect of an update with only this item. */
export function applyKeystroke(item: Y.Item, transaction: Y.Transaction): void {
  const { doc } = transaction;
  const isNext = Y.getState(doc.store, item.id.client) === item.id.clock;
  // `getMissing` also finds the neighbours by their IDs.
  if (isNext && item.getMissing(transaction, doc.store) === null) item.integrate(transaction, 0);
  else Y.applyUpdate(doc, updateOf([item], deletionsFrom([])));
}
