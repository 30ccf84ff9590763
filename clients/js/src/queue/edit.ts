// A local edit, from its capture until the hub acknowledges it.
import { baseOf } from "../document/incarnation.js";
import type { Places } from "../document/paths.js";
import { deletionsFrom, updateOf } from "../document/updates.js";
import type { Units, Whole } from "../document/updates.js";
import type { Declaration } from "../writing/move_log.js";
import type { Restoration } from "../writing/restorations.js";
import type { Mark } from "../writing/tentative/marks.js";

/**
 * `T` with every optional field spelled out. Code that copies an edit builds this type, so a new
 * field does not compile until each copy keeps it, or drops it by name.
 */
export type Exhaustive<T> = T & Record<keyof T, unknown>;

/** How an update was made. Merging, dividing or reapplying it makes another edit. */
interface Provenance {
  /** It may hold other clients' structs. */
  relayed: boolean;
  /** It holds content that the hub has lost. */
  restores: boolean;
  /** It holds the writes that views made in one turn. Each is an edit of its own. */
  viaView: boolean;
  /** Its view writes that change several values. An older record has them only under a schema. */
  wholes?: Whole[] | undefined;
  /** If it is a batch: the transactions and turns that were merged into it, in order. */
  members?: Member[] | undefined;
  /** It is an undo or redo. Its list elements replace others only where it has marks. */
  isUndo?: boolean | undefined;
  /** What it restores, if it is an undo or redo of the object's history. Prevents merging. */
  restored?: Restoration[] | undefined;
  /** It cannot be sent as it is; see `Part`. */
  hollow?: boolean | undefined;
}

/** What one rebuild leaves for the next to know. */
interface RebuildNotes {
  /** It was reapplied over a value that its author had not seen, so it does not depend on that value. */
  blind?: boolean | undefined;
  /** The view that it was made in, if it destroys something that was hidden there. The hub then decides. */
  madeIn?: string | undefined;
  /** It was in the queue at the last rebuild, so it precedes what a stale tab has stored since. */
  rebased?: boolean | undefined;
  /**
   * It is provisional: it was reapplied on top of another tab's edit, which the hub may still reject.
   * Then it is shown but never sent, and the next rebuild starts from this edit again.
   */
  original?: Original | undefined;
}

export interface Edit extends Readonly<Provenance & RebuildNotes> {
  update: Uint8Array;
  /** Its tentative units, until the hub has accepted them. */
  marks: Mark[];
  /** Moves prevent merging, since the hub compares their copies with their sources. */
  declared?: Declaration | undefined;
  /** Its author could not see some stored edits, so a rebuild reports the values that those take away. */
  unaware?: boolean | undefined;
  /** Recorded if it is stored or was reapplied. */
  places?: Places | undefined;
  /** If it came from the storage: the other tab or earlier session that wrote it. */
  writer?: string | undefined;
}

interface Original extends Edit {
  /** Given if the edit was made in another incarnation than its provisional copy. */
  incarnation?: string | undefined;
  /** The earlier edits that gave way for good. Only they lead from their units to the rivals. */
  past: Edit[];
}

export type Member = Pick<Edit, "update" | "viaView" | "wholes" | "isUndo" | "blind" | "declared">;

/** Where an edit was made that does not fit the document. */
export interface Unapplied {
  /** Given if it is not the document's incarnation. */
  readonly incarnation: string | undefined;
  /** Its copy had another view than the stored one. */
  readonly inOtherView: boolean;
}

/** An edit with its state in this tab's queue. That state is not stored. */
export interface Queued extends Edit {
  /** Counts the local changes; of merged ones the first. 0: it precedes all of them. */
  number: number;
  /** Its number on the current channel, or 0 if it awaits no answer there. */
  sequence: number;
  /** The hub or another tab may know it, so it is not merged with others. */
  fixed: boolean;
  /** This tab has sent it on any channel, or holds it back behind an undo that waits. */
  wasSent: boolean;
  /** The keys of its records in the storage. */
  keys: string[];
  /** Set if the document lacks the edit, which is usually another tab's. The next rebuild applies it. */
  unapplied?: Unapplied;
  /** In a partial copy: the units that arrived with content while this was the newest edit. */
  arrived?: Units[];
  /** How often the hub has rejected it for a cause that a rebuild removes. */
  setbacks: number;
}

/** Names each field, because a spread would give the items different hidden classes in V8. */
export function queued(edit: Edit, number: number): Queued & Exhaustive<Edit> {
  return {
    update: edit.update,
    marks: edit.marks,
    relayed: edit.relayed,
    viaView: edit.viaView,
    restores: edit.restores,
    isUndo: edit.isUndo,
    restored: edit.restored,
    blind: edit.blind ?? false,
    hollow: edit.hollow ?? false,
    wholes: edit.wholes,
    declared: edit.declared,
    members: edit.members,
    places: edit.places,
    madeIn: edit.madeIn,
    unaware: edit.unaware,
    rebased: edit.rebased,
    writer: edit.writer,
    original: edit.original,
    number,
    sequence: 0,
    fixed: false,
    wasSent: false,
    keys: [],
    setbacks: 0,
  };
}

/** An edit that the client makes by itself. */
export const plainEdit = (update: Uint8Array): Edit => ({
  update,
  marks: [],
  relayed: false,
  viaView: false,
  restores: false,
});

/** The edit that deletes `units`. */
export const deletionOf = (units: Units[]): Edit => plainEdit(updateOf([], deletionsFrom(units)));

/** The incarnation of the IDs in `item.update`, if that is not the document's. */
export const otherIncarnation = (item: Queued): string | undefined => item.unapplied?.incarnation;

/** The same for the next rebuild, which starts from the original of a provisional edit. */
export const incarnationOf = (item: Queued): string | undefined =>
  item.original?.incarnation ?? otherIncarnation(item);

/** Selects the edits that end with a replaced document: all but those that other tabs have made in the hub's object. */
export const endsWithDocument =
  (hubIncarnation: string) =>
  (item: Queued): boolean =>
    baseOf(otherIncarnation(item) ?? "") !== baseOf(hubIncarnation);
