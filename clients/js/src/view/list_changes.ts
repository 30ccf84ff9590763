// Compares a Y.Array with the element IDs that its view last saw.
//
// Yjs keeps the order of its items, so one pass over both finds the exact
// splices. Unlike a Yjs event, this works at any time and across documents that share IDs.
import * as Y from "yjs";
import { liveItems } from "../document/live_items.js";
import { indexerOf, stepsOf } from "../document/sequences.js";
import { itemAt } from "../document/updates.js";
import type { Splice } from "./observe/splices.js";

export interface ListChanges {
  /** In order. Each index assumes that the earlier splices were made. */
  splices: (Splice & { ids: Y.ID[] })[];
  /** The elements that are shared types but no containers, such as live texts, by final index. */
  texts: [number, unknown][];
}

export function listChanges(list: Y.Array<unknown>, known: Y.ID[]): ListChanges {
  const { splices, texts }: ListChanges = { splices: [], texts: [] };
  let next = 0; // in `known`
  let index = 0; // in the list
  const isNext = ({ id, length }: Y.Item): boolean => {
    const candidate = known[next];
    return (
      candidate?.client === id.client &&
      candidate.clock >= id.clock &&
      candidate.clock < id.clock + length
    );
  };
  // A rejected element is missing from the rebuilt document, without a tombstone.
  const isGone = (item: Y.Item | null): boolean => item?.parent !== list || item.deleted;
  const dropMissing = (): void => {
    for (; next < known.length && isGone(itemAt(list.doc!, known[next]!)); ++next)
      ++spliceAt(splices, index).count;
  };

  for (const item of liveItems(list)) {
    const { client, clock } = item.id;
    const values = item.content.getContent();
    for (let at = 0; at < values.length; ++at, ++index) {
      if (!isNext(item)) dropMissing();
      if (isNext(item) && known[next]!.clock === clock + at) {
        ++next;
        const value = values[at];
        if (value instanceof Y.Text || value instanceof Y.XmlFragment) texts.push([index, value]);
      } else {
        const splice = spliceAt(splices, index);
        splice.items.push(values[at]);
        splice.ids.push(Y.createID(client, clock + at));
      }
    }
  }
  if (next < known.length) spliceAt(splices, index).count += known.length - next;
  return { splices, texts };
}

/** As `listChanges` without the pass, for a view that shows the list as it was before `transaction`. That has changed `texts` in it. */
export function listChangesIn(
  list: Y.Array<unknown>,
  transaction: Y.Transaction,
  texts: Y.Text[],
): ListChanges {
  const splices: ListChanges["splices"] = [];
  for (const { index, removed, inserted, id } of transaction.changed.has(list as never)
    ? stepsOf(list, transaction)
    : []) {
    const splice = spliceAt(splices, index);
    splice.count += removed;
    for (let at = 0; at < inserted.length; ++at) {
      splice.items.push(inserted[at]);
      splice.ids.push(Y.createID(id.client, id.clock + at));
    }
  }
  return {
    splices,
    texts: texts
      .map((text): [number, unknown] => [indexerOf(list)(text._item!), text])
      .sort(([a], [b]) => a - b),
  };
}

/** The last splice if it reaches `index`, or else a new one. */
function spliceAt(splices: ListChanges["splices"], index: number): ListChanges["splices"][number] {
  const last = splices.at(-1);
  if (!last || last.index + last.items.length < index)
    splices.push({ index, count: 0, items: [], ids: [] });
  return splices.at(-1)!;
}

/** The IDs of a list's elements. */
export function elementIds(list: Y.Array<unknown>): Y.ID[] {
  return listChanges(list, []).splices[0]?.ids ?? [];
}
