// The local edits that the hub has not acknowledged, and how they relate to what the hub has.
import * as Y from "yjs";
import { clocksOf, stateOf } from "../document/incarnation.js";
import type { Declaration } from "../writing/move_log.js";
import type { Places } from "../document/paths.js";
import type { Mark } from "../writing/tentative/marks.js";
import type { Restoration } from "../writing/restorations.js";
import { deletionsFrom, inside, rangeOf, standsOn, updateOf, without } from "../document/updates.js";
import type { Units, Whole } from "../document/updates.js";
import { isViewMark } from "../document/view_mark.js";

/** An update, with how it was made. */
export interface Edit {
  update: Uint8Array;
  marks: Mark[];
  /** It may hold other clients' structs. */
  relayed: boolean;
  /** It holds the writes that views made in one turn. Each is an edit of its own. */
  viaView: boolean;
  /** Those of its view writes that change several values. Earlier releases stored them only under a schema. */
  wholes?: Whole[] | undefined;
  /** An edit with moves is not merged with others, since the hub compares its copies with their sources. */
  declared?: Declaration | undefined;
  /** If it is a batch: the transactions and turns that were merged into it, in order. */
  members?: Member[] | undefined;
  /** It holds content that the hub has lost. */
  restores: boolean;
  /** It is an undo or redo. The list elements that it restores replace others only where it has marks. */
  isUndo?: boolean | undefined;
  /** What it restores, if it is an undo or redo of the object's history. It is not merged with others. */
  restored?: Restoration[] | undefined;
  /** It was reapplied over a value that its author had not seen, so it is not undone if the hub rejects that value. */
  blind?: boolean | undefined;
  /** The earlier view that it was made in, if it destroys something that was absent there. The hub then decides. */
  madeIn?: string | undefined;
  /** Its author could not see some stored edits, so a rebuild reports the values that those take away. */
  unaware?: boolean | undefined;
  /** It was in the queue at the last rebuild, so it precedes what a stale tab has stored since. */
  rebased?: boolean | undefined;
  /** It cannot be sent as it is; see `Part`. */
  hollow?: boolean;
  /** Recorded if it is stored or was reapplied. */
  places?: Places | undefined;
  /** If it came from the storage: the other tab or earlier session that wrote it. */
  writer?: string | undefined;
  /**
   * It is provisional: it was reapplied on top of another tab's edit, which the hub may still reject.
   * Then it is shown but never sent, and the next rebuild starts from this edit again.
   */
  original?: Original | undefined;
}

interface Original extends Edit {
  /** Given if the edit was made in another incarnation than its provisional copy. */
  incarnation?: string | undefined;
  /** The earlier edits that gave way for good. It may refer to their units, which only they lead to the rivals. */
  past: Edit[];
}

export type Member = Pick<Edit, "update" | "viaView" | "wholes" | "isUndo" | "blind" | "declared">;

export interface Queued extends Edit {
  /** Counts the local changes; of merged ones the first. 0: it precedes all of them. */
  number: number;
  /** Its number on the current channel, or 0 if it awaits no answer there. */
  sequence: number;
  /** The hub or another tab may know it, so it is not merged with others. */
  fixed: boolean;
  /** This tab has sent it, on any channel. */
  wasSent: boolean;
  /** The keys of its records in the storage. */
  keys: string[];
  /** It is another tab's edit that does not fit the document. The next rebuild applies it. */
  unapplied?: boolean;
  /** The incarnation of an unapplied edit, if that is not the document's. */
  incarnation?: string | undefined;
  /** It is unapplied, and was made on a copy with another view than the stored one. */
  inOtherView?: boolean;
  /** In a partial copy: the units that arrived with content while this was the newest edit. */
  arrived?: Units[];
  /** How often the hub has rejected it for a cause that a rebuild removes. */
  setbacks: number;
}

export function queued({ update, marks, relayed, viaView, restores, isUndo, restored, blind = false, hollow = false, wholes, declared, members, places, madeIn, unaware, rebased, writer, original }: Edit, number: number): Queued {
  return { update, marks, relayed, viaView, restores, isUndo, restored, blind, hollow, wholes, declared, members, places, madeIn, unaware, rebased, writer, original, number, sequence: 0, fixed: false, wasSent: false, keys: [], setbacks: 0 };
}

/** The edit that deletes `units`. */
export const deletionOf = (units: Units[]): Edit => ({ update: updateOf([], deletionsFrom(units)), marks: [], relayed: false, viaView: false, restores: false });

/** The incarnation in which the next rebuild finds the IDs of `item`, if that is not the document's. */
export const incarnationOf = ({ original, incarnation }: Queued): string | undefined => original?.incarnation ?? incarnation;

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
