// Finds the list elements of a document by their keys. A program may resume a report for each of thousands
// of records, so the index outlives a patch, and reads only the structs that are new since its last search.
import * as Y from "yjs";
import { valueIn } from "../../base/maps.js";
import { KEY_NAMES } from "../../document/content.js";
import { identityOf, keyMemberOf } from "../../document/element_index.js";
import { idKey, valueAt } from "../../document/insertions.js";
import { openTransaction } from "../../document/transactions.js";
import { itemAt, tailsSince } from "../../document/updates.js";
import { CURRENT, kindOf, valueOf } from "../../document/version.js";
import type { Element, Type } from "../../document/version.js";

export type Found = Omit<Element, "index">;

/** `ids` has, by identity, the elements that may have had it below `clocks`. */
const indexes = new WeakMap<
  Y.Doc,
  { clocks: Map<number, number>; ids: Map<string, Map<string, Y.ID>> }
>();

export const isKeyed = (identity: string): boolean =>
  KEY_NAMES.some((name) => identity.startsWith(`${name}:`));

/** The live elements of all lists in `root` that have a keyed identity. Must run in a transaction. */
export function keyedRecords(root: Type, identity: string): Found[] {
  const doc = root.doc!;
  const isInRoot = (type: Type | null): boolean =>
    !!type && ["map", "array"].includes(kindOf(type)) && (type === root || isInRoot(type.parent));
  return [...(candidatesIn(doc).get(identity)?.values() ?? [])].flatMap((id) => {
    const [item, value] = [itemAt(doc, id), valueAt(doc, id)];
    const list = item?.parent as Type;
    return item?.parentSub === null &&
      !item.deleted &&
      isInRoot(list) &&
      identityOf(value, CURRENT) === identity
      ? [{ list, id, value }]
      : [];
  });
}

function candidatesIn(doc: Y.Doc): Map<string, Map<string, Y.ID>> {
  const transaction = openTransaction(doc)!;
  const index = valueIn(indexes, doc, () => ({ clocks: new Map(), ids: new Map() }));
  const add = (record: unknown, id: Y.ID): void => {
    if (!keyMemberOf(record, CURRENT)) return;
    const identity = identityOf(record, CURRENT);
    valueIn(index.ids, identity, () => new Map()).set(idKey(id), id);
  };
  for (const { structs } of tailsSince(doc, transaction.meta.get(indexes) ?? index.clocks)) {
    for (const item of structs) {
      if (!(item instanceof Y.Item)) continue;
      const { id, parentSub, content } = item;
      const holder = (item.parent as Type)._item;
      if (parentSub !== null) {
        if (holder && KEY_NAMES.includes(parentSub)) add({ [parentSub]: valueOf(item) }, holder.id);
      } else if (content instanceof Y.ContentAny || content instanceof Y.ContentJSON) {
        content.arr.forEach((value, at) => add(value, Y.createID(id.client, id.clock + at)));
      }
    }
  }
  // A transaction that is taken back frees its IDs, so the next one reads them again.
  index.clocks = new Map(transaction.beforeState);
  transaction.meta.set(indexes, Y.decodeStateVector(Y.encodeStateVector(doc)));
  return index.ids;
}
