// The local changes that the room has not acknowledged yet, in the order they were made, and what
// becomes of them while they wait: few are made of many, what is refused leaves its ids, and the
// rest is replayed on the room's state.
import * as Y from "yjs";
import { clocksOf, stateOf } from "./incarnation.js";
import { finerHalves } from "./halves.js";
import { addWhatBuildsOn, emptied, idsOf, standsOn, updateOf, without } from "./updates.js";
import type { Ids } from "./updates.js";

export interface Queued {
  update: Uint8Array;
  /** Counts the local changes; of merged ones the first. 0: what the room was found to lack. */
  number: number;
  /** Its number on the current channel; 0: not sent on it. */
  sequence: number;
  /** It went out once, perhaps on an earlier channel: the room may know it, so it stays as it is. */
  sent: boolean;
  relayed: boolean;
  /** It came from the storage. Another tab or an earlier session may have sent it. */
  restored: boolean;
  /** It holds the writes that views made in one turn. Each of them is an edit of its own. */
  viaView: boolean;
  /** Whose ids are used up where the content is refused. */
  own: ReadonlySet<number>;
  /** Its content was refused; the ids are left, because later ones count on. */
  refused: boolean;
}

/** Groups `items` into runs of neighbours that are all `mergeable`, of at most `bytesMax` together. */
export function runsOf(items: Queued[], bytesMax: number, mergeable: (item: Queued) => boolean): Queued[][] {
  const runs: Queued[][] = [];
  let bytes = 0;
  for (const item of items) {
    const last = runs.at(-1)?.at(-1);
    const joins = last && [last, item].every((each) => !each.sent && !each.relayed && !each.refused && mergeable(each));
    if (joins && bytes + item.update.length <= bytesMax) {
      runs.at(-1)?.push(item);
      bytes += item.update.length;
    } else {
      runs.push([item]);
      bytes = item.update.length;
    }
  }
  return runs;
}

/** One item that does what a run of them does. */
export function merged(run: Queued[], merge: (updates: Uint8Array[]) => Uint8Array): Queued {
  return run.length === 1 ? run[0]! : { ...run[0]!, update: merge(run.map(({ update }) => update)) };
}

/** What is left of an item that was refused: its ids. Others' stay free: they may still bring what was there. */
export function withoutContent(item: Queued): Queued[] {
  const ids = idsOf(item.update).filter(({ client }) => item.own.has(client));
  return ids.length > 0 ? [{ ...item, update: emptied(ids), refused: true, sequence: 0 }] : [];
}

/** Whether a document has structs that neither the room has nor the queue brings. */
export function hasMore(doc: Y.Doc, roomStateVector: Uint8Array, queue: Pick<Queued, "update">[]): boolean {
  const known = clocksAfter(queue, roomStateVector);
  return [...clocksOf(doc)].some(([client, clock]) => clock > (known.get(client) ?? 0));
}

/** What a document has deleted and none of these updates deletes, as an update; null for nothing. */
export function deletedAlone(doc: Y.Doc, updates: Uint8Array[]): Uint8Array | null {
  const deletions = without(stateOf(doc, Y.encodeStateVector(doc)), new Map(), updates);
  return Y.decodeUpdate(deletions).ds.clients.size > 0 ? deletions : null;
}

/**
 * Whether `deletions` take anything away of what `state` has. Formats do not count: Yjs tidies them
 * up by itself, also for somebody who only reads.
 */
export function takesAway(deletions: Uint8Array, state: Uint8Array): boolean {
  const { clients } = Y.decodeUpdate(deletions).ds;
  return Y.decodeUpdate(state).structs.some((struct) => {
    if (struct instanceof Y.Item && struct.content.constructor === Y.ContentFormat) return false;
    const { client, clock: from } = struct.id;
    return clients.get(client)?.some(({ clock, len }) => clock < from + struct.length && from < clock + len);
  });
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
  const known = clocksAfter(queue, roomStateVector);
  const ends = new Map<number, number>();
  for (const { update } of queue) {
    for (const [client, clock] of Y.parseUpdateMeta(update).from) {
      if (clock > (known.get(client) ?? 0)) ends.set(client, Math.min(clock, ends.get(client) ?? clock));
    }
  }
  const more = stateOf(doc, Y.encodeStateVector(known));
  const update = without(more, ends, queue.map((each) => each.update));
  const isAll = !hasMore(doc, roomStateVector, [{ update }, ...queue]);
  if (isAll && standsOn(update, Y.decodeStateVector(roomStateVector))) return { update, queue };
  return { update: stateOf(doc, roomStateVector), queue: [] };
}

/**
 * The deletions of values that others took the place of. These do it by themselves wherever they come;
 * where they were refused, the value before them has to stay.
 */
export function replacedIn(doc: Y.Doc): Uint8Array {
  const clients = new Map<number, { clock: number; len: number }[]>();
  for (const [client, structs] of doc.store.clients) {
    const isReplaced = (struct: Y.Item | Y.GC): boolean =>
      struct instanceof Y.Item && struct.parentSub !== null && struct.right !== null;
    const ranges = structs.filter(isReplaced).map(({ id: { clock }, length }) => ({ clock, len: length }));
    if (ranges.length > 0) clients.set(client, ranges);
  }
  return updateOf([], { clients });
}

/** The room's clocks once it has taken of the queue what it can: where something is missing, no more. */
function clocksAfter(queue: Pick<Queued, "update">[], roomStateVector: Uint8Array): Map<number, number> {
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

/**
 * Makes `doc` of the room's state, `base`, and of what can be replayed on it, which is returned. What
 * builds on what is not there, or on what is `gone`, is left out, and that alone. `before`: the
 * document that has all of the queue.
 */
export function replay(
  queue: Queued[],
  base: Uint8Array[],
  gone: Ids[],
  before: Y.Doc,
  doc: Y.Doc,
): Queued[] {
  for (const update of base) Y.applyUpdate(doc, update);
  const known = clocksOf(doc);
  const has = (client: number, clock: number): boolean => clock <= (known.get(client) ?? 0);
  const kept: Queued[] = [];
  const left = [...queue];
  while (left.at(-1)?.refused) left.pop(); // nothing counts on these ids
  left.reverse();
  for (let item = left.pop(); item; item = left.pop()) {
    const { update } = item;
    const ids = idsOf(update);
    if (item.refused && ids.every(({ client, to }) => has(client, to))) continue; // the room has them
    if (standsOn(update, known) && !addWhatBuildsOn(gone, update)) {
      Y.applyUpdate(doc, update);
      kept.push(item);
      for (const { client, to } of ids) if (!has(client, to)) known.set(client, to);
      continue;
    }
    const follows = ids.every(({ client, from }) => has(client, from));
    const parts = follows ? finerHalves(update, before) : null;
    if (parts) left.push(...parts.reverse().map((part) => ({ ...item, update: part })));
    else if (follows) left.push(...withoutContent(item));
  }
  return kept;
}
