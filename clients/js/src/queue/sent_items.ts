// The queued items that were sent on the current channel. An answer of the hub costs no pass over the queue.
import { deleteSetOf, deletionsFrom, inside, unitsIn } from "../document/updates.js";
import type { Deletions } from "../document/updates.js";
import type { Queued } from "./edit.js";

/** The sequence of an update that must wait for the next channel. */
const NEVER_ACKNOWLEDGED = Infinity;

export class SentItems {
  private last = 0;
  /** By sequence number, in its order. */
  private readonly unanswered = new Map<number, Queued>();
  private readonly rejected = new Set<Queued>();
  /** What the items up to the sequence `upto` delete, since all were answered. Only an undo reads them. */
  private deletes: { units: Deletions; upto: number } | null = null;

  /** The sequence number that `add` gives next. */
  get next(): number {
    return this.last + 1;
  }

  /** Whether `undo` restores what an unanswered item may delete. If the hub rejects that one, it would have both the original and the copy. */
  awaitsRemoval({ restored }: Queued): boolean {
    const [first] = restored?.length ? this.unanswered.keys() : [];
    if (first === undefined) return false;
    const deletes = (this.deletes ??= { units: deletionsFrom([]), upto: 0 });
    const more = [];
    for (let at = Math.max(first, deletes.upto + 1); at <= this.last; ++at)
      if (this.unanswered.has(at)) more.push(unitsIn(deleteSetOf(this.unanswered.get(at)!.update)));
    if (more.length > 0) deletes.units = deletionsFrom(unitsIn(deletes.units).concat(more.flat()));
    deletes.upto = this.last;
    return inside(restored!, deletes.units).length > 0;
  }

  add(item: Queued): void {
    if (this.unanswered.size === 0) this.deletes = null;
    this.unanswered.set((item.sequence = ++this.last), item);
  }

  /** Returns the item that was sent under `sequence`. It awaits no further answer. */
  reject(sequence: number): Queued | undefined {
    const item = this.unanswered.get(sequence);
    if (!item) return undefined;
    this.unanswered.delete(sequence);
    this.rejected.add(item);
    item.sequence = NEVER_ACKNOWLEDGED;
    return item;
  }

  /** Returns the items that an `ack` covers, and marks them as unsent. */
  acknowledge(upto: number): Queued[] {
    const items: Queued[] = [];
    for (const [sequence, item] of this.unanswered) {
      if (sequence > upto) break;
      this.unanswered.delete(sequence);
      item.sequence = 0;
      items.push(item);
    }
    return items;
  }

  /** Ignores further answers for an item that has left the queue. */
  forget(item: Queued): void {
    this.unanswered.delete(item.sequence);
    this.rejected.delete(item);
  }

  /** Marks all items as unsent, for the next channel. */
  clear(): void {
    for (const item of [...this.unanswered.values(), ...this.rejected]) item.sequence = 0;
    this.unanswered.clear();
    this.rejected.clear();
    this.last = 0;
  }
}
