// Compares a Y.Array with the element IDs that its view last saw.
//
// Yjs keeps the order of its items, so one pass over both finds the exact
// splices. Unlike a Yjs event, this works at any time and across documents that share IDs.
import * as Y from "yjs";
import { liveItems } from "../live_items.js";
import type { Splice } from "../observe/splices.js";
import { itemAt } from "../updates.js";

export interface ListChanges {
  /** In order. Each index assumes that the earlier splices were made. */
  splices: (Splice & { ids: Y.ID[] })[];
  /** The elements that are shared types but no containers, such as live texts, by final index. */
  texts: [number, Y.AbstractType<unknown>][];
}

export function listChanges(list: Y.Array<unknown>, known: Y.ID[]): ListChanges {
  const { splices, texts }: ListChanges = { splices: [], texts: [] };
  let next = 0; // in `known`
  let index = 0; // in the list
  const current = (): ListChanges["splices"][number] => {
    const last = splices.at(-1);
    if (!last || last.index + last.items.length < index) splices.push({ index, count: 0, items: [], ids: [] });
    return splices.at(-1)!;
  };
  const isNext = ({ id, length }: Y.Item): boolean => {
    const candidate = known[next];
    return candidate?.client === id.client && candidate.clock >= id.clock && candidate.clock < id.clock + length;
  };
  // A rejected element is missing from the rebuilt document, without a tombstone.
  const isGone = (item: Y.Item | null): boolean => item?.parent !== list || item.deleted;
  const dropMissing = (): void => {
    for (; next < known.length && isGone(itemAt(list.doc!, known[next]!)); ++next) ++current().count;
  };

  for (const item of liveItems(list)) {
    const { client, clock } = item.id;
    const values = item.content.getContent();
    for (let at = 0; at < values.length; ++at, ++index) {
      if (!isNext(item)) dropMissing();
      if (isNext(item) && known[next]!.clock === clock + at) {
        ++next;
        const value = values[at];
        if (value instanceof Y.Text || value instanceof Y.XmlFragment) texts.push([index, value as Y.AbstractType<unknown>]);
      } else {
        const splice = current();
        splice.items.push(values[at]);
        splice.ids.push(Y.createID(client, clock + at));
      }
    }
  }
  if (next < known.length) current().count += known.length - next;
  return { splices, texts };
}

/** The IDs of a list's elements. */
export function elementIds(list: Y.Array<unknown>): Y.ID[] {
  return listChanges(list, []).splices[0]?.ids ?? [];
}
