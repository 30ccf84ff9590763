// Compares a document and its queue with what the hub has.
import * as Y from "yjs";
import { clocksOf, stateOf } from "../document/incarnation.js";
import { deletionsFrom, inside, rangeOf, standsOn, updateOf, without } from "../document/updates.js";
import { isViewMark } from "../document/view_mark.js";
import type { Queued } from "./edit.js";

/** Whether a document has structs that neither the room has nor the queue brings. */
export function hasMore(doc: Y.Doc, roomStateVector: Uint8Array, queue: readonly Pick<Queued, "update">[]): boolean {
  const known = clocksAfter(queue, roomStateVector);
  return [...clocksOf(doc)].some(([client, clock]) => clock > (known.get(client) ?? 0) && !isViewMark(client, clock));
}

/** What a document has deleted and none of these updates deletes, as an update; null for nothing. */
export function deletedAlone(doc: Y.Doc, updates: Uint8Array[]): Uint8Array | null {
  const deletions = without(stateOf(doc, Y.encodeStateVector(doc)), new Map(), [...updates, impliedIn(doc)]);
  return Y.decodeUpdate(deletions).ds.clients.size > 0 ? deletions : null;
}

/**
 * Whether `deletions` take anything away of what `state` has. Formats do not count: Yjs tidies them
 * up by itself, also for somebody who only reads.
 */
export function takesAway(deletions: Uint8Array, state: Uint8Array): boolean {
  const content = Y.decodeUpdate(state).structs.filter((struct) => !(struct instanceof Y.Item && struct.content.constructor === Y.ContentFormat));
  return inside(content.map(rangeOf), Y.decodeUpdate(deletions).ds).length > 0;
}

/**
 * What a document has and neither the room has nor the queue brings, as one update that needs nothing
 * else, and the queue that comes after it. So the room judges each queued change by itself; not where
 * others have built on one already, or the room has lost some between them: then the update has them all.
 */
export function lacking(
  doc: Y.Doc,
  roomStateVector: Uint8Array,
  queue: Queued[],
): { update: Uint8Array; queue: Queued[] } {
  const update = beyond(doc, roomStateVector, queue);
  const isAll = !hasMore(doc, roomStateVector, [{ update }, ...queue]);
  if (isAll && standsOn(update, Y.decodeStateVector(roomStateVector))) return { update, queue };
  // The document may lack some writes of a provisional edit.
  return { update: without(stateOf(doc, roomStateVector), new Map(), [impliedIn(doc)]), queue: queue.filter(({ original }) => original) };
}

/** The content of `doc` between the hub's state and the queue, with the deletions that the queue does not make. */
export function beyond(doc: Y.Doc, hubStateVector: Uint8Array, queue: readonly Pick<Queued, "update">[]): Uint8Array {
  const known = clocksAfter(queue, hubStateVector);
  const ends = new Map<number, number>();
  for (const { update } of queue) {
    for (const [client, clock] of Y.parseUpdateMeta(update).from) {
      if (clock > (known.get(client) ?? 0)) ends.set(client, Math.min(clock, ends.get(client) ?? clock));
    }
  }
  return without(stateOf(doc, Y.encodeStateVector(known)), ends, [...queue.map(({ update }) => update), impliedIn(doc)]);
}

/**
 * The deletions that follow from other changes: of overwritten members, and of the content of deleted
 * containers. They are never sent alone, since the hub may reject the change that they follow from.
 */
function impliedIn(doc: Y.Doc): Uint8Array {
  const isImplied = (struct: Y.Item | Y.GC): boolean =>
    !(struct instanceof Y.Item) || (struct.parentSub !== null && struct.right !== null) || (struct.parent as Y.AbstractType<unknown>)._item?.deleted === true;
  // A view mark stays, so that the hub knows which deletions stand for hidden values.
  const structs = [...doc.store.clients.values()].flatMap((all) => all.filter((struct) => struct.deleted && isImplied(struct) && !isViewMark(struct.id.client, struct.length)));
  return updateOf([], deletionsFrom(structs.map(rangeOf)));
}

/** The room's clocks once it has taken of the queue what it can: where something is missing, no more. */
export function clocksAfter(queue: readonly Pick<Queued, "update">[], roomStateVector: Uint8Array): Map<number, number> {
  const clocks = Y.decodeStateVector(roomStateVector);
  for (const { update } of queue) {
    const { from, to } = Y.parseUpdateMeta(update);
    for (const [client, end] of to) {
      const known = clocks.get(client) ?? 0;
      if (from.get(client)! <= known) clocks.set(client, Math.max(known, end));
    }
  }
  return clocks;
}
