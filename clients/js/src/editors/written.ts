// Classifies what a local transaction has written. Ask before Yjs collects its deleted content.
import * as Y from "yjs";
import { tailsSince } from "../document/updates.js";

function itemsOf(transaction: Y.Transaction): Y.Item[] {
  const { doc, beforeState, deleteSet } = transaction;
  const structs: unknown[] = tailsSince(doc, beforeState).flatMap((tail) => tail.structs);
  Y.iterateDeletedStructs(transaction, deleteSet, (struct) => structs.push(struct));
  return structs.filter((struct) => struct instanceof Y.Item);
}

/** Whether it inserts or deletes characters. Those of a deleted node do not count: editors remove the nodes that they cannot show. */
export const changesCharacters = (transaction: Y.Transaction): boolean =>
  itemsOf(transaction).some(
    ({ content, parent }) =>
      content instanceof Y.ContentString && !(parent as Y.AbstractType<unknown>)._item?.deleted,
  );

/** Whether it does more than delete formats, which Yjs does by itself where they are redundant. */
export const writesContent = (transaction: Y.Transaction): boolean =>
  itemsOf(transaction).some(
    ({ content, deleted }) => !(deleted && content instanceof Y.ContentFormat),
  );
