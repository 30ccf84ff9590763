// Who is here, as y-protocols' awareness: what of it goes to the room, and what a lost connection
// takes away. An empty state is nobody's presence: an object where nobody shows one needs no timer.
import * as decoding from "lib0/decoding";
import { Awareness, encodeAwarenessUpdate, outdatedTimeout, removeAwarenessStates } from "y-protocols/awareness";
import type * as Y from "yjs";
import { monotonicNow } from "../base/clock.js";
import { SynclineError, undisturbed, unshareable } from "../base/error.js";
import { steadyInterval } from "../base/interval.js";

/** Bytes that a room passes on of somebody's presence, with its few beside the JSON. */
const PRESENCE_BYTES = 64 * 1024;

type State = Record<string, any> | null;

export class Presence extends Awareness {
  /** Those with a state to renew or to time out, and the one timer for all of them. */
  private static readonly tended = new Set<Presence>();
  private static stopTimer: (() => void) | undefined;
  /** Whether the page is in the back/forward cache. The others then get no state, whatever the program sets. */
  private static isAway = false;

  /** The connection stays open, for the edits that the page's own handlers of `pagehide` make. */
  private static pageChanged(this: void, { type, persisted }: PageTransitionEvent): void {
    if (!persisted) return;
    Presence.isAway = type === "pagehide";
    for (const each of Presence.tended) if (each.isHere) each.renew();
  }

  /** The last own state that a room takes. */
  private shown: State;

  /** `send`: for the room, where there is a connection. */
  constructor(
    doc: Y.Doc,
    state: State,
    private readonly send: (awareness: Uint8Array) => void,
  ) {
    super(doc);
    clearInterval(this._checkInterval);
    for (const name of ["pagehide", "pageshow"] as const) globalThis.addEventListener?.(name, Presence.pageChanged);
    this.setLocalState(state);
    this.shown = state;
    this.on("update", ({ added, updated, removed }: Record<string, number[]>) => {
      for (const id of [...added!, ...updated!]) this.age(id);
      // Its own id stays, also where the document gets another one.
      if ([added, updated, removed].some((ids) => ids?.includes(this.clientID))) this.show();
      this.schedule();
    });
    this.schedule();
  }

  override destroy(): void {
    try {
      super.destroy();
    } finally {
      this.schedule(false);
    }
  }

  /**
   * Says the own state under a new clock: the others have heard that whoever said the last one is gone.
   * Without one it says so, since by that the room holds the client id for this identity (docs/internals/write-path.md).
   */
  renew(): void {
    if (this.isHere) undisturbed(() => this.setLocalState(this.getLocalState()));
    else this.send(this.encodeAbsence());
  }

  /** The connection is gone, and the others with it. */
  disconnected(): void {
    this.forget(this.others);
  }

  /** Removes the other clients that `update`, an awareness update, does not name. */
  keepOnly(update: Uint8Array): void {
    const absent = new Set(this.others);
    const decoder = decoding.createDecoder(update);
    for (let count = decoding.readVarUint(decoder); count > 0; count--) {
      absent.delete(decoding.readVarUint(decoder));
      decoding.readVarUint(decoder); // the clock
      decoding.readVarUint8Array(decoder); // the state
    }
    this.forget([...absent]);
  }

  /** The other clients' states, as an awareness update. */
  encodeOthers(): Uint8Array {
    return encodeAwarenessUpdate(this, this.others);
  }

  private encodeAbsence(): Uint8Array {
    return encodeAwarenessUpdate(this, [this.clientID], new Map());
  }

  private get isHere(): boolean {
    const state = this.getLocalState();
    return state !== null && (typeof state !== "object" || Object.keys(state).length > 0);
  }

  private get others(): number[] {
    return [...this.getStates().keys()].filter((id) => id !== this.clientID);
  }

  private forget(ids: number[]): void {
    undisturbed(() => removeAwarenessStates(this, ids, "disconnected"));
    // Their states come again as they were, under clocks that are known.
    for (const id of ids) this.meta.delete(id);
  }

  private schedule(needed = this.isHere || this.others.length > 0): void {
    const { tended } = Presence;
    if (needed) {
      tended.add(this);
      Presence.stopTimer ??= steadyInterval(outdatedTimeout / 10, () => tended.forEach((each) => each.tend()));
    } else if (tended.delete(this) && tended.size === 0) {
      Presence.stopTimer?.();
      Presence.stopTimer = undefined;
    }
  }

  /** Milliseconds since the first call for a client's current state. y-protocols' `lastUpdated` follows the wall clock. */
  private age(id: number): number {
    // Each update replaces this record.
    const meta: { clock?: number; seenAt?: number } = this.meta.get(id) ?? {};
    return monotonicNow() - (meta.seenAt ??= monotonicNow());
  }

  /** What y-protocols does with a timer for each. */
  private tend(): void {
    if (this.isHere && this.age(this.clientID) >= outdatedTimeout / 2) this.renew();
    const silent = this.others.filter((id) => this.age(id) >= outdatedTimeout);
    undisturbed(() => removeAwarenessStates(this, silent, "timeout"));
  }

  private show(): void {
    let awareness: Uint8Array;
    try {
      JSON.stringify(this.getLocalState(), refuseCollections);
      awareness = encodeAwarenessUpdate(this, [this.clientID]);
      if (awareness.length > PRESENCE_BYTES) throw new SynclineError(413, "too_large", "presence state exceeds 64 KiB: store large values in the object");
    } catch (error) {
      this.setLocalState(this.shown);
      throw error;
    }
    this.shown = this.getLocalState();
    this.send(Presence.isAway ? this.encodeAbsence() : awareness);
  }
}

/** A replacer for JSON.stringify, which would send these as `{}`. */
function refuseCollections(key: string, value: unknown): unknown {
  if (value instanceof Map || value instanceof Set) throw unshareable("the Map or Set", `"${key}" of the presence state`, "use JSON");
  return value;
}
