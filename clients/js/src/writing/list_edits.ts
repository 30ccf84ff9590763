// Edits a Y.Array by element ID. Unlike an index, an ID is found without walking the list, and fixes
// the origin of a new element. The functions that write need an open transaction.
import * as Y from "yjs";
import { idKey } from "../document/insertions.js";
import { itemAt } from "../document/updates.js";
import { WriteLog } from "./write_log.js";

type List = Y.Array<unknown>;

/** Removes adjacent elements, and inserts others in their place. */
export interface ListEdit {
  /** The element before the place, or null at the start. */
  left: Y.ID | null;
  removed: Y.ID[];
  values: unknown[];
  /** Receive the IDs of `values`. */
  ids: Y.ID[];
  /** Whether the one value is a new version of the one removed element, and yields to a rival. */
  replaces: boolean;
}

export function storedAt(list: List, id: Y.ID): unknown {
  const item = itemAt(list.doc!, id);
  return item?.content.getContent()[id.clock - item.id.clock];
}

/** Returns the new element's ID. */
export function replaceElement(list: List, old: Y.ID, value: unknown, tentative: boolean): Y.ID {
  const log = WriteLog.of(list.doc!);
  let id = log.hot.replaceElement(old, value);
  if (!id) {
    id = insert(list, old, [value])[0]!;
    remove(list, [old]);
  }
  if (!tentative) return id;
  log.marks.replaced(id);
  log.replacements?.add(idKey(id));
  return id;
}

/** Makes `edits`, which are in the order of the list. */
export function editList(list: List, edits: ListEdit[]): void {
  cutEvenly(list, edits, 0, edits.length);
  for (const { left, removed, values, ids, replaces } of edits) {
    if (removed.length === 1 && values.length === 1) {
      Object.assign(ids[0]!, replaceElement(list, removed[0]!, values[0], replaces));
      continue;
    }
    // The new elements are anchored to the ones that they replace.
    if (values.length > 0)
      insert(list, removed.at(-1) ?? left, values).forEach((id, at) => Object.assign(ids[at]!, id));
    remove(list, removed);
  }
}

/** Splitting an item copies its values. Splitting in halves first keeps many edits of one long item from being quadratic. */
function cutEvenly(list: List, edits: ListEdit[], from: number, to: number): void {
  if (to - from < 16) return;
  const middle = (from + to) >> 1;
  const id = edits[middle]!.removed[0] ?? edits[middle]!.left;
  if (id && id.clock >= 0) endingAt(list, id);
  cutEvenly(list, edits, from, middle);
  cutEvenly(list, edits, middle, to);
}

/** Visits the items of a range of IDs, split off from their neighbours. */
function visit(
  list: List,
  { client, clock }: Y.ID,
  len: number,
  each: (item: Y.Item) => void,
): void {
  Y.iterateDeletedStructs(
    list.doc!._transaction!,
    { clients: new Map([[client, [{ clock, len }]]]) },
    (struct) => struct instanceof Y.Item && each(struct),
  );
}

/** Returns the item of the element `id`, split off from its neighbours. */
export function isolate(list: List, id: Y.ID): Y.Item | null {
  visit(list, id, 1, () => {});
  return itemAt(list.doc!, id);
}

function endingAt(list: List, id: Y.ID): Y.Item {
  const item = itemAt(list.doc!, id)!;
  if (item.lastId.clock > id.clock) visit(list, item.id, id.clock - item.id.clock + 1, () => {});
  return item;
}

function remove(list: List, ids: Y.ID[]): void {
  for (let at = 0, length = 1; at < ids.length; at += length, length = 1) {
    const first = ids[at]!;
    while (
      ids[at + length]?.client === first.client &&
      ids[at + length]!.clock === first.clock + length
    )
      ++length;
    visit(list, first, length, (item) => item.delete(list.doc!._transaction!));
  }
  list._searchMarker?.splice(0);
}

function insert(list: List, after: Y.ID | null, values: unknown[]): Y.ID[] {
  const { clientID, store, _transaction: transaction } = list.doc!;
  const start = Y.getState(store, clientID);
  let left = after && endingAt(list, after);
  const right = left ? left.right : list._start;
  const ids: Y.ID[] = [];
  for (let at = 0, clock = start; at < values.length; clock = Y.getState(store, clientID)) {
    let end = at;
    while (end < values.length && !contentOf(values[end])) ++end;
    const content =
      end > at ? new Y.ContentAny(values.slice(at, end)) : contentOf(values[end++])!();
    left = new Y.Item(
      Y.createID(clientID, clock),
      left,
      left?.lastId ?? null,
      right,
      right?.id ?? null,
      list,
      null,
      content,
    );
    left.integrate(transaction!, 0);
    for (; at < end; ++at) ids.push(Y.createID(clientID, clock++));
  }
  list._searchMarker?.splice(0);
  return ids;
}

/** Returns null for JSON, of which several values share one item. */
function contentOf(value: unknown): (() => Y.Item["content"]) | null {
  if (value instanceof Y.AbstractType) return () => new Y.ContentType(value);
  if (value instanceof Y.Doc) return () => new Y.ContentDoc(value);
  return value instanceof Uint8Array ? () => new Y.ContentBinary(value) : null;
}
