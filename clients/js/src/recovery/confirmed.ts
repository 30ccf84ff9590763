// The hub's state of an object in encoded form, so that a rebuild fetches only the rest of the log.
// The document cannot stand in for it, because Yjs forgets the values that queued edits overwrite.
import * as Y from "yjs";
import type { Position } from "../codec.js";
import { isMark, stateOf } from "../incarnation.js";
import type { Outbox } from "../queue/outbox.js";
import { outside, unitsIn } from "../updates.js";

/** The updates are replaced by a snapshot when they have grown by this many bytes, and by twice the largest one. */
const GROWTH_BYTES_MIN = 1024 * 1024;
/** About the memory that an update takes besides its bytes. */
const UPDATE_OVERHEAD = 200;

export class ConfirmedState {
  private all: Uint8Array[] = [];
  private bytes = 0;
  private largest = 0;
  private end: Position | null = null;
  /** The updates may differ from the hub's, until the next snapshot. */
  private lost = false;
  /** The document with the edits up to `last`. Once the hub has accepted those, it replaces the first `count` updates. */
  private snapshot: { state: Uint8Array; last: number; count: number } | null = null;
  /** The last state-vector difference. It has all of the hub's deletions, so also those of the first `count` updates. */
  private difference: { updates: Uint8Array[]; count: number } | null = null;

  get updates(): readonly Uint8Array[] {
    return this.all;
  }

  /** The updates cover the hub's log up to here. Null if a rebuild must download the state. */
  get position(): Position | null {
    return this.end;
  }

  /** Adds an update that the hub has. */
  add(update: Uint8Array): void {
    if (this.lost && !this.snapshot) return;
    this.all.push(update);
    this.bytes += update.length + UPDATE_OVERHEAD;
    this.largest = Math.max(this.largest, update.length);
  }

  /** Adds the updates that lead to `position`. */
  extend(updates: Uint8Array[], position: Position | null): void {
    this.snapshot = null;
    for (const update of updates) this.add(update);
    if (!this.lost) this.end = position;
  }

  /** Notes that the hub has sent a state-vector difference, as it does after a restore from a backup. */
  noteDifference(updates: Uint8Array[]): void {
    if (this.all.length > 0) this.difference = { updates, count: this.all.length };
  }

  /** Whether the hub, which has `clocks`, has lost nothing of the updates and has nothing more. `doc` has applied them. */
  matches({ store }: Y.Doc, clocks: Map<number, number>): boolean {
    const deletedBy = (updates: Uint8Array[]) => Y.mergeDeleteSets(updates.map((update) => Y.decodeUpdate(update).ds));
    const { updates = [], count = 0 } = this.difference ?? {};
    const isEqual = (client: number): boolean => isMark(client) || Y.getState(store, client) === (clocks.get(client) ?? 0);
    return [...clocks.keys(), ...store.clients.keys()].every(isEqual) && outside(unitsIn(deletedBy(this.all.slice(0, count))), deletedBy(updates)).length === 0;
  }

  /** Starts again from the hub's whole state. */
  reset(updates: Uint8Array[], position: Position | null): void {
    this.drop();
    this.lost = false;
    this.extend(updates, position);
  }

  drop(): void {
    this.all = [];
    this.bytes = this.largest = 0;
    this.end = this.snapshot = this.difference = null;
    this.lost = true;
  }

  /** Notes that every update up to `position` was added. `doc` must be the hub's state with the edits of `outbox`. */
  advance(position: Position, doc: Y.Doc, outbox: Outbox): void {
    const isDue = this.lost || this.bytes - this.largest > Math.max(GROWTH_BYTES_MIN, 2 * this.largest);
    if (isDue) this.snapshot ??= { state: stateOf(doc), last: outbox.last, count: this.all.length };
    const { snapshot } = this;
    if (snapshot && outbox.first > snapshot.last) this.reset([snapshot.state, ...this.all.slice(snapshot.count)], position);
    else if (!this.lost) this.end = position;
  }
}
