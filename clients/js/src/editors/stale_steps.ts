// Removes from an editor's undo history what a rebuild has taken out of its document.
import * as Y from "yjs";
import {
  deletionsFrom,
  inside,
  outside,
  rangeOf,
  structsIn,
  unitsIn,
} from "../document/updates.js";
import type { Units } from "../document/updates.js";
import { isUndoManager } from "../writing/restorations.js";

type Step = Y.UndoManager["undoStack"][number];

/** The part of `units` whose IDs `doc` has, if any. */
export function withinDocument(units: Units, doc: Y.Doc): Units[] {
  const len = Math.min(units.len, Y.getState(doc.store, units.client) - units.clock);
  return len > 0 ? [{ ...units, len }] : [];
}

/** A document does not know its undo managers, so each one is corrected when it begins to undo or redo. */
export class StaleSteps {
  /** The clients whose IDs may stand for other content than the steps mean. */
  private readonly renumbered = new Set<number>();
  /** Those that may have steps to redo. */
  private readonly managers = new Set<Y.UndoManager>();

  constructor(private readonly doc: Y.Doc) {
    doc.on("beforeTransaction", ({ origin }) => {
      if (!isUndoManager(origin)) return;
      this.managers.add(origin);
      this.correct(origin);
    });
  }

  /** Call it after a rebuild. The next edit clears the steps to redo, and older Yjs versions then throw for a missing ID. */
  correctKnown(): void {
    for (const manager of this.managers) {
      this.correct(manager);
      if (manager.redoStack.length === 0) this.managers.delete(manager);
    }
  }

  /** Ends the steps so far. Call it before the document gets new IDs, as after a compaction. */
  forget(): void {
    for (const client of this.doc.store.clients.keys()) this.renumbered.add(client);
  }

  private correct({ undoStack, redoStack }: Y.UndoManager): void {
    for (const stack of [undoStack, redoStack])
      stack.splice(0, stack.length, ...stack.filter((step) => this.trim(step)));
  }

  /** Leaves in `step` what the document still has of it. Returns false if it must be dropped. */
  private trim(step: Step): boolean {
    const inserted = unitsIn(step.insertions);
    const insertions = deletionsFrom(
      inserted
        .filter(({ client }) => !this.renumbered.has(client))
        .flatMap((units) => withinDocument(units, this.doc)),
    );
    // Undoing a rejected deletion would double its content.
    const deleted = unitsIn(step.deletions).flatMap((units) => this.deletedAmong(units));
    // A replacement may be there under other IDs. Undo would then show both the old and the new.
    if (outside(inserted, insertions).length > 0 && outside(deleted, step.insertions).length > 0)
      return false;
    Object.assign(step, { insertions, deletions: deletionsFrom(deleted) });
    return true;
  }

  /** The deleted parts of `units` whose content the document keeps. */
  private deletedAmong(units: Units): Units[] {
    const kept = structsIn(this.doc, units).filter(
      (struct) =>
        struct instanceof Y.Item && struct.deleted && !(struct.content instanceof Y.ContentDeleted),
    );
    return inside([units], deletionsFrom(kept.map(rangeOf)));
  }
}
