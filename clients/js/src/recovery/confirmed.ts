// The hub's state of an object in encoded form, so that a rebuild fetches only the rest of the log.
// The document cannot stand in for it, because Yjs forgets the values that queued edits overwrite.
import * as decoding from "lib0/decoding";
import * as encoding from "lib0/encoding";
import * as Y from "yjs";
import type { Position } from "../protocol/codec.js";
import { unmarked } from "../document/incarnation.js";
import { deleteSetOfAll, outside, unitsIn } from "../document/updates.js";
import type { Outbox } from "../queue/outbox.js";

/** The updates are replaced by a snapshot when they have grown by this many bytes, and by twice the largest one. */
const GROWTH_BYTES_MIN = 1024 * 1024;
/** Counted for each update besides its bytes, since a rebuild applies them one by one. */
const UPDATE_OVERHEAD = 32;
/** Updates are packed into chunks of about this size. An object for each would burden the garbage collector. */
const CHUNK_BYTES = 64 * 1024;

export class ConfirmedState {
  private chunks: Uint8Array[] = [];
  private open = encoding.createEncoder();
  private count = 0;
  private bytes = 0;
  private largest = 0;
  private end: Position | null = null;
  /** The updates may differ from the hub's, until the next snapshot. */
  private lost = false;
  /** The document with the edits up to `last`. Once the hub has accepted those, it replaces the first `count` updates. */
  private snapshot: { state: Uint8Array; last: number; count: number } | null = null;
  /** The last state-vector difference. It has all of the hub's deletions, so also those of the first `count` updates. */
  private difference: { updates: Uint8Array[]; count: number } | null = null;

  /** The marks of a snapshot are removed only here, since that costs more than taking it. */
  get updates(): Uint8Array[] {
    const all = [];
    for (const chunk of [...this.chunks, encoding.toUint8Array(this.open)]) {
      for (const decoder = decoding.createDecoder(chunk); decoding.hasContent(decoder);)
        all.push(unmarked(decoding.readVarUint8Array(decoder)));
    }
    return all;
  }

  /** Whether the updates are all that the hub has sent. */
  get isComplete(): boolean {
    return !this.lost;
  }

  /** The updates cover the hub's log up to here. Null if a rebuild must download the state. */
  get position(): Position | null {
    return this.end;
  }

  /** Adds an update that the hub has. */
  add(update: Uint8Array): void {
    if (this.lost && !this.snapshot) return;
    encoding.writeVarUint8Array(this.open, update);
    if (encoding.length(this.open) >= CHUNK_BYTES) {
      this.chunks.push(encoding.toUint8Array(this.open));
      this.open = encoding.createEncoder();
    }
    ++this.count;
    this.bytes += update.length + UPDATE_OVERHEAD;
    this.largest = Math.max(this.largest, update.length);
  }

  /** Adds the updates that lead to `position`. */
  extend(updates: Uint8Array[], position: Position | null): void {
    this.snapshot = null;
    for (const update of updates) this.add(update);
    if (!this.lost) this.end = position;
  }

  /** Forgets the position if updates up to `reached` have followed it. A restored hub may know it, and lack those updates. */
  disconnected(reached: Position | null): void {
    if (this.end?.seq !== reached?.seq) this.end = null;
  }

  /** Notes that the hub has sent a state-vector difference, as it does after a restore from a backup. */
  noteDifference(updates: Uint8Array[]): void {
    if (this.count > 0) this.difference = { updates, count: this.count };
  }

  /** Whether the hub has lost deletions that the updates have. Clocks do not show that. */
  hasLostDeletions(): boolean {
    const { difference } = this;
    return (
      difference !== null &&
      outside(
        unitsIn(deleteSetOfAll(this.updates.slice(0, difference.count))),
        deleteSetOfAll(difference.updates),
      ).length > 0
    );
  }

  /** Starts again from the hub's whole state. */
  reset(updates: Uint8Array[], position: Position | null): void {
    this.drop();
    this.lost = false;
    this.extend(updates, position);
  }

  drop(): void {
    this.chunks = [];
    this.open = encoding.createEncoder();
    this.count = this.bytes = this.largest = 0;
    this.end = this.snapshot = this.difference = null;
    this.lost = true;
  }

  /** Notes that every update up to `position` was added. `doc` must be the hub's state with the edits of `outbox`. */
  advance(position: Position, doc: Y.Doc, outbox: Outbox): void {
    const isDue =
      this.lost || this.bytes - this.largest > Math.max(GROWTH_BYTES_MIN, 2 * this.largest);
    if (isDue)
      this.snapshot ??= { state: Y.encodeStateAsUpdate(doc), last: outbox.last, count: this.count };
    const { snapshot } = this;
    if (snapshot && outbox.first > snapshot.last)
      this.reset(
        [
          snapshot.state,
          ...(this.count > snapshot.count ? this.updates.slice(snapshot.count) : []),
        ],
        position,
      );
    else if (!this.lost) this.end = position;
  }
}
