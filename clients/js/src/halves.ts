// What a room refused as a whole, though it may be one edit of many that breaks the schema: it goes
// again in halves, until what is refused is one edit.
import * as Y from "yjs";
import { cutInHalf, inOrder, updateOf } from "./updates.js";
import type { Struct } from "./updates.js";

/** What stands or falls together: a new list or map with what is in it, a value with the deletion of the one before. */
interface Edit {
  structs: Struct[];
  deletes: { client: number; clock: number; len: number }[];
}

/**
 * The same as two updates, the second after the first; null where it is one edit. `doc` has all of
 * it. `reach`: how many structs later something may come that is the same edit.
 */
export function halves(update: Uint8Array, doc: Y.Doc, reach = Infinity): Uint8Array[] | null {
  const edits = editsOf(update, doc, reach);
  if (edits.length === 1) edits.push(...restOfList(edits[0]!));
  if (edits.length < 2) return null;
  // Between clients, if it has several: then what one did need not wait for what another did.
  const clients = edits.map((edit) => edit.structs[0]?.id.client);
  const borders = [...clients.keys()].filter((at) => at > 0 && clients[at] !== clients[at - 1]);
  const middle = borders[borders.length >> 1] ?? edits.length >> 1;
  return [edits.slice(0, middle), edits.slice(middle)].map((half) => {
    const ranges = new Map<number, { clock: number; len: number }[]>();
    for (const { client, ...range } of half.flatMap((edit) => edit.deletes)) {
      const own = ranges.get(client);
      if (own) own.push(range);
      else ranges.set(client, [range]);
    }
    return updateOf(half.flatMap((edit) => edit.structs), { clients: ranges });
  });
}

/**
 * As `halves`; but an edit that took long is cut at last: a value that was written first and last of
 * all would take with it all that was written between.
 */
export function finerHalves(update: Uint8Array, doc: Y.Doc): Uint8Array[] | null {
  return halves(update, doc) ?? halves(withoutOverwritten(update, doc), doc, 1);
}

/**
 * The same with nothing under the ids of members' values that were overwritten later on: the last one
 * takes the place of what was there before. Else that would be gone, too, where the last one is refused.
 */
function withoutOverwritten(update: Uint8Array, doc: Y.Doc): Uint8Array {
  const { structs, ds } = Y.decodeUpdate(update);
  const isNew = isNewIn(update);
  const direct = structs.map((struct) => {
    const item: Y.Item | Y.GC = Y.getItem(doc.store, struct.id);
    if (!(struct instanceof Y.Item) || !(item instanceof Y.Item) || item.parentSub === null) return struct;
    if (item.right && isNew(item.right.id)) return new Y.GC(struct.id, struct.length);
    if (!struct.origin || !isNew(struct.origin)) return struct;
    let { left } = item;
    while (left && isNew(left.id)) left = left.left;
    return new Y.Item(struct.id, null, left?.lastId ?? null, null, null, item.parent, item.parentSub, struct.content);
  });
  return updateOf(direct, ds);
}

/** Tells of an id whether the update brings it. */
function isNewIn(update: Uint8Array): (id: Y.ID) => boolean {
  const { from, to } = Y.parseUpdateMeta(update);
  return ({ client, clock }) => from.has(client) && from.get(client)! <= clock && clock < to.get(client)!;
}

/** The second half of what somebody appended to a list bit by bit. A text is one value. */
function restOfList({ structs, deletes }: Edit): Edit[] {
  const [struct, ...more] = structs;
  if (more.length > 0 || !(struct instanceof Y.Item) || struct.content instanceof Y.ContentString) return [];
  const rest = cutInHalf(struct);
  return rest ? [{ structs: [rest], deletes: deletes.splice(0) }] : [];
}

/** Deletions that make no place for anything come last, each by itself. */
function editsOf(update: Uint8Array, doc: Y.Doc, reach: number): Edit[] {
  const { structs, ds: unsorted } = Y.decodeUpdate(update);
  const ds = Y.mergeDeleteSets([unsorted]);
  const { from } = Y.parseUpdateMeta(update);
  const isNew = isNewIn(update);
  const order = [...inOrder(structs)];
  const items = order.map(({ id }): Y.Item | Y.GC => Y.getItem(doc.store, id));
  const places = new Map(items.map((item, at) => [item, at]));
  const edits: Edit[] = [];
  const replaced = new Map<Y.Item, Edit>();
  let top: unknown = null;
  let last = -1; // of the structs that belong to the edit
  for (const [at, struct] of order.entries()) {
    const { client, clock } = struct.id;
    const item = items[at]!;
    const outermost = outermostOf(item, isNew);
    if (at > last && outermost !== top) edits.push({ structs: [], deletes: [] });
    top = outermost;
    const edit = edits.at(-1)!;
    edit.structs.push(struct);
    const joinWith = (next: Y.Item | null): void => {
      const place = (next && places.get(next)) ?? at;
      if (place - at <= reach) last = Math.max(last, place);
    };
    const isDeleted = Y.isDeleted(ds, struct.id);
    if (isDeleted) edit.deletes.push({ client, clock, len: struct.length });
    if (!(item instanceof Y.Item)) continue;
    // If a later update deleted this value, Yjs may have merged it with the one that it replaced.
    if (item.deleted && !isNew(item.id)) replaced.set(item, edit);
    if (isDeleted) {
      // What was written and overwritten here is empty by now: until the next value comes its member would have none.
      if (item.parentSub !== null) joinWith(item.right);
      continue;
    }
    for (const side of ["left", "right"] as const) {
      let near = item[side];
      for (; near?.deleted; near = near[side]) if (!isNew(near.id)) replaced.set(near, edit);
      // Either may stand for what was deleted between the two.
      const between = near !== item[side] && !(item.parent instanceof Y.Text);
      if (between) joinWith(near);
    }
  }
  for (const [client, ranges] of ds.clients) {
    const all = doc.store.clients.get(client)!;
    for (const range of ranges) {
      const end = Math.min(range.clock + range.len, from.get(client) ?? Infinity);
      for (let clock = range.clock; clock < end; ) {
        const item = all[Y.findIndexSS(all, clock)]!;
        const len = Math.min(end, item.id.clock + item.length) - clock;
        // What was in something that is deleted goes with that.
        if (item instanceof Y.Item && !parentOf(item)?.deleted) {
          let edit = replaced.get(item);
          if (!edit) edits.push((edit = { structs: [], deletes: [] }));
          edit.deletes.push({ client, clock, len });
        }
        clock += len;
      }
    }
  }
  return edits;
}

function parentOf(item: Y.Item): Y.Item | null {
  return (item.parent as Y.AbstractType<unknown>)._item;
}

/** The new list or map that something new is in, however deep; or itself. */
function outermostOf(struct: Y.Item | Y.GC, isNew: (id: Y.ID) => boolean): Y.Item | Y.GC {
  let outermost = struct;
  while (outermost instanceof Y.Item) {
    const parent = parentOf(outermost);
    if (!parent || !isNew(parent.id)) break;
    outermost = parent;
  }
  return outermost;
}
