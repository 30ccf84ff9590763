// Records which units the view writes of a turn have changed together, since all of them leave as one update.
// The removal of a record and its insertion elsewhere are one edit.
import type { Whole } from "../document/updates.js";
import type { ViewNode } from "./node.js";

/**
 * One call or assignment.
 * @shortKeys
 */
export interface ViewWrite {
  readonly units: Whole;
  readonly turn: object;
  noted: boolean;
  /** The units of the write that it was last joined with. */
  partner: Whole | null;
}

export class Edits {
  private wholes: Whole[] = [];
  /** Identifies the writes since the last `take`. */
  private turn = {};
  private current: ViewWrite | null = null;
  /** The nodes that the current write has detached, and that an earlier one has copied. */
  private readonly copied: ViewNode[] = [];

  /**
   * Runs `commit`, which updates the view after a write of `units`. `single`: the write is one value,
   * whose units the update shows by itself.
   */
  record(units: Whole, single: boolean, commit: () => void): void {
    const outer = this.current;
    this.current = { units, turn: this.turn, noted: false, partner: null };
    try {
      if (!single) this.note(this.current);
      commit();
      // An assignment detaches the nodes that it keeps, too, and attaches them again. It changes others in place.
      while (this.copied.length > 0) {
        const node = this.copied.pop()!;
        if (!node.attached && node.lastType?._item?.deleted !== false) this.join(node.copiedBy);
      }
    } finally {
      this.current = outer;
    }
  }

  removed(node: ViewNode): void {
    node.removedBy = this.current;
    if (this.current && node.copiedBy) this.copied.push(node);
  }

  /** Notes that the current write inserts the content of `source`. */
  inserted(source: ViewNode): void {
    if (source.attached) source.copiedBy = this.current;
    else this.join(source.removedBy);
  }

  /** Whether this turn has made one half of a move of `node`: its removal, or a copy while it is attached. */
  isMoving(node: ViewNode): boolean {
    return (node.attached ? node.copiedBy : node.removedBy)?.turn === this.turn;
  }

  /** Ends the turn, and returns its wholes. */
  take(): Whole[] {
    const { wholes } = this;
    this.wholes = [];
    this.turn = {};
    return wholes;
  }

  private note(write: ViewWrite): void {
    // A single removal is noted too: once its container is deleted, it looks like a part of that deletion.
    if (!write.noted && write.units.length > 0) this.wholes.push(write.units);
    write.noted = true;
  }

  private join(other: ViewWrite | null): void {
    const { current } = this;
    if (
      !current ||
      other?.turn !== this.turn ||
      other === current ||
      current.partner === other.units
    )
      return;
    current.partner = other.units;
    this.note(other);
    this.note(current);
    this.wholes.push([...other.units.slice(0, 1), ...current.units.slice(0, 1)]);
  }
}
