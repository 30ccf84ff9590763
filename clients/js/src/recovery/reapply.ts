// Repeats the edits of an old document on a rebuilt one, in their order. It chooses how each edit is
// treated, and its parts do the work. docs/internals/decisions/0031-edits-after-a-rejection.md has the rules.
import { equalityDeep } from "lib0/function";
import * as Y from "yjs";
import { inOrder, rangeOf } from "../document/updates.js";
import type { Decoded } from "../document/updates.js";
import type { Edit, Queued } from "../queue/edit.js";
import type { Write } from "../rejected/writes.js";
import { AbsentUnits } from "./absent_units.js";
import type { EditContent } from "./absent_units.js";
import type { DocumentPair } from "./document_pair.js";
import { EditChecks } from "./edit_checks.js";
import { EditWriter } from "./edit_writer.js";
import { LostWrites } from "./lost_writes.js";
import { RejectedAmounts } from "./rejected_amounts.js";
import { RivalMerges } from "./rival_merges.js";

/** @shortKeys */
export interface Reapplied {
  /** What the hub needs, or null if it has everything that could be made. */
  edit: Edit | null;
  /** The writes that the new document lacks. */
  lost: Write[];
  /** It lacks a write or a deletion of the edit, because the new document has a concurrent change. */
  gaveWay?: boolean;
  /** The edit was undone, and so are the transactions that overwrite its values. */
  invalid?: boolean;
}

export class Reapplier {
  private readonly amounts: RejectedAmounts;
  /**
   * Grows whenever an edit leaves state outside the new document, such as a rival or an absent value.
   * A savepoint restores only the document, so it cannot take such an edit back.
   */
  notes = 0;

  readonly absent: AbsentUnits;
  readonly merges: RivalMerges;
  readonly checks: EditChecks;
  readonly losses: LostWrites;
  private readonly writer: EditWriter;

  constructor(readonly docs: DocumentPair) {
    this.amounts = new RejectedAmounts(docs);
    this.absent = new AbsentUnits(docs);
    this.merges = new RivalMerges(docs, this.absent);
    this.checks = new EditChecks(docs, this.absent);
    this.losses = new LostWrites(docs, this.absent);
    this.writer = new EditWriter(docs, this.absent, this.merges);
  }

  /** Makes the writes of `edit` that the new document lacks. That uses `decoded` up. */
  reapply(edit: Queued, decoded: Decoded = Y.decodeUpdate(edit.update)): Reapplied {
    if (!edit.unaware) return this.make(edit, decoded);
    const inVain = this.losses.unplacedRemovals(edit);
    const result = this.make(edit, decoded);
    const more = [...this.losses.vanished(edit), ...inVain].filter(
      (write) => !result.lost.some((each) => equalityDeep(each, write)),
    );
    return { ...result, lost: [...result.lost, ...more] };
  }

  /** Passes over an edit that was dealt with. */
  skip(edit: Edit): void {
    if (this.pass(edit, false)) this.absent.returnToSources(edit);
  }

  /**
   * Passes over a rejected edit. Its writes are lost, except those that the hub has accepted.
   * `isRepeated`: the hub had denied it before, so the old document may already have the hub's tombstones for it.
   */
  undo(
    edit: Edit,
    { invalid, isRepeated = false }: { invalid: boolean; isRepeated?: boolean },
  ): Reapplied {
    const isAbsent = this.pass(edit, invalid);
    const lost = this.losses.ofRejected(edit, isRepeated);
    if (isAbsent) this.absent.returnToSources(edit);
    return { edit: null, invalid, lost };
  }

  private make(edit: Queued, decoded: Decoded): Reapplied {
    const { structs, ds } = this.read(edit, decoded);
    // The original has made its own deletions. The copy's may name values that won against it.
    if (this.checks.hasOriginal(structs)) return { edit: null, lost: [] };
    const keepsIds =
      !decoded.structs.some((struct) => this.checks.coversMade(struct)) &&
      !this.merges.overwriting.has(edit) &&
      this.checks.fits(edit, structs, ds);
    if (keepsIds) {
      const needed = this.writer.apply(edit, structs, decoded);
      return { edit: needed, lost: [], gaveWay: !needed };
    }
    // Content that the hub has lost keeps its IDs, since other clients may restore it too.
    if (edit.restores) return { edit: null, lost: this.losses.lostOf(edit, structs) };
    if (!edit.relayed && structs.some((struct) => this.absent.overwritesUndone(struct, edit)))
      return this.undo(edit, { invalid: true });
    // In a turn without wholes, each write is an edit, so one missing place does not undo the rest.
    if ((!edit.viaView || edit.wholes?.length) && this.checks.lacksPlace(edit, decoded))
      return { ...this.undo(edit, { invalid: false }), gaveWay: true };

    // Both compare the edit with the new document, so they must precede its changes.
    const masked = this.losses.maskedRemovals(edit);
    const yields =
      structs.some((struct) => this.docs.ids.yieldsAny(rangeOf(struct))) ||
      this.checks.removesInVain(edit, structs, ds);
    const result = this.writer.rewrite(edit, structs, ds, yields);
    if (!result.isComplete) ++this.notes;
    const lost = result.isComplete && !result.deletes ? [] : this.losses.lostOf(edit, structs);
    return { edit: result.edit, lost: [...lost, ...masked], gaveWay: result.gaveWay };
  }

  /** Returns whether the new document lacks a part of `edit`. */
  private pass(edit: Edit, invalid: boolean): boolean {
    const content = this.read(edit);
    if (!this.absent.add(edit, content, invalid)) return false;
    ++this.notes;
    if (content.totals.some((total) => this.docs.isAbsent(total))) {
      this.amounts.reject(edit);
      this.merges.mergedEdits.add(edit);
    }
    return true;
  }

  /** Decodes an edit, and makes its tentative units yield to their rivals. */
  private read(edit: Edit, decoded = Y.decodeUpdate(edit.update)): EditContent {
    const structs = inOrder(decoded.structs).filter((struct) => struct instanceof Y.Item);
    this.notes += this.merges.yieldToRivals(edit, structs, decoded.ds);
    const totals = this.amounts.correct(edit, structs, decoded.ds);
    this.notes += totals.length;
    return { structs, ds: decoded.ds, totals };
  }
}
