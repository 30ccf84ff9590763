// Reads an update as insertions and deletions, each with the place that it affects.
import * as Y from "yjs";
import { listIn } from "../base/maps.js";
import { firstEndingAfter, inOrder, itemAt, rangeOf } from "./updates.js";
import type { Units } from "./updates.js";

export interface Place {
  /** The ID of the parent type's item, the name of a root type, or null if it cannot be found. */
  parent: Y.ID | string | null;
  /** The key in a map; null in a list or text. */
  key: string | null;
}

/** @shortKeys */
export interface Insertion extends Place {
  /** As decoded from the update: not part of any document. */
  struct: Y.Item;
}

export interface Deletion extends Place {
  id: Y.ID;
}

/** The insertions of `update`, each after those that it depends on. `doc` has what the update builds on. */
export function insertionsOf(
  update: Uint8Array,
  doc: Y.Doc,
  { structs }: ReturnType<typeof Y.decodeUpdate> = Y.decodeUpdate(update),
): Insertion[] {
  const insertions: Insertion[] = [];
  const clients = new Map<number, { clock: number; len: number; at: number }[]>();
  // Yjs forgets the place of everything inside a deleted type, but the update still names a neighbour.
  const placeAt = (id: Y.ID): Place => {
    const item = itemAt(doc, id);
    const ranges = item ? [] : (clients.get(id.client) ?? []);
    const range = ranges[firstEndingAfter(ranges, id.clock)];
    return range && range.clock <= id.clock ? insertions[range.at]! : placeOf(item);
  };
  for (const struct of inOrder(structs)) {
    if (!(struct instanceof Y.Item)) continue;
    const neighbour = struct.origin ?? struct.rightOrigin;
    const { parent, key } = neighbour
      ? placeAt(neighbour)
      : { parent: struct.parent as Y.ID | string, key: struct.parentSub };
    const { client, clock } = struct.id;
    listIn(clients, client).push({
      clock,
      len: struct.length,
      at: insertions.length,
    });
    insertions.push({ struct, parent, key });
  }
  return insertions;
}

/**
 * The deletions of `update`, one per ID. It leaves out those inside a type that is deleted in `doc`,
 * and those of the update's own tombstones, of which hot keys make millions.
 */
export function deletionsOf(update: Uint8Array, doc: Y.Doc): Deletion[] {
  const { structs, ds } = Y.decodeUpdate(update);
  const empty: typeof ds.clients = new Map();
  for (const struct of structs) {
    const { client, clock } = struct.id;
    const isEmpty =
      struct instanceof Y.GC ||
      (struct instanceof Y.Item && struct.content instanceof Y.ContentDeleted);
    if (isEmpty) listIn(empty, client).push({ clock, len: struct.length });
  }
  const deletions: Deletion[] = [];
  for (const [client, ranges] of ds.clients) {
    const holes = empty.get(client) ?? [];
    for (const { clock, len } of ranges) {
      for (let at = clock; at < clock + len; ++at) {
        const hole = holes[firstEndingAfter(holes, at)];
        const id = Y.createID(client, at);
        const item = itemAt(doc, id);
        if (hole && hole.clock <= at) at = hole.clock + hole.len - 1;
        else if (item && !(item.parent as Y.AbstractType<unknown>)._item?.deleted)
          deletions.push({ id, ...placeOf(item) });
      }
    }
  }
  return deletions;
}

export const idKey = ({ client, clock }: Y.ID): string => `${client}:${clock}`;

/** Equal for equal places. */
export function placeKey({ parent, key }: Place): string {
  return JSON.stringify([parent instanceof Y.ID ? [idKey(parent)] : parent, key]);
}

export const idsIn = ({ client, clock, len }: Units): Y.ID[] =>
  Array.from({ length: len }, (_, at) => Y.createID(client, clock + at));

/** The ID of each unit of a struct. */
export const unitsOf = (struct: Y.Item): Y.ID[] => idsIn(rangeOf(struct));

/** The items of a type, with the deleted and overwritten ones. */
export function* itemsIn(type: Y.AbstractType<unknown>): Generator<Y.Item> {
  for (let item = type._start; item; item = item.right) yield item;
  for (const last of type._map.values())
    for (let item: Y.Item | null = last; item; item = item.left) yield item;
}

/** Whether the update carries the insertion's content. It does not if its own transaction deleted it. */
export const hasContent = ({ struct }: Insertion): boolean =>
  !(struct.content instanceof Y.ContentDeleted);

export const isLive = (doc: Y.Doc, id: Y.ID): boolean => itemAt(doc, id)?.deleted === false;

export function placeOf(item: Y.Item | null): Place {
  if (!item) return { parent: null, key: null };
  return placeIn(item.parent as Y.AbstractType<unknown>, item.parentSub);
}

export function placeIn(type: Y.AbstractType<unknown>, key: string | null): Place {
  return { parent: type._item?.id ?? Y.findRootTypeKey(type), key };
}

/** The element, character or member's value with this ID. */
export function valueAt(doc: Y.Doc, id: Y.ID): unknown {
  const item = itemAt(doc, id);
  return item?.content.getContent()[id.clock - item.id.clock];
}
