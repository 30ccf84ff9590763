// The channel on which a replica talks to its room, and the timer that asks for a new one.
import type { Message } from "../protocol/codec.js";
import { unitsOfView } from "../document/view_mark.js";
import { encodeMarks } from "../writing/tentative/marks.js";
import type { Edit } from "../queue/edit.js";
import type { Wire } from "./wire.js";

/** Milliseconds until an update that the hub could not process is sent again. */
const RETRY_PAUSE = 1000;
/** Retries of content that only other clients can restore. By then they are back at a restarted hub. */
const RETRIES_FOR_OTHERS = 30;
/** A `gap` counts as this many of those retries, because the hub waits 5 s before it answers. */
const RETRIES_PER_GAP = 5;
/** The most that a message adds to the size of its update. */
const MESSAGE_OVERHEAD = 64;

const NO_MARKS = new Uint8Array();

/** @shortKeys */
export interface ChannelOwner {
  received(message: Message): void;
  /** Subscribes on a new channel. */
  reopen(): void;
}

export class Channel {
  private current = 0;
  /** A channel that was ended for a rebuild. The answers that were on their way still count. */
  private draining = 0;
  private retries = 0;
  private retry: ReturnType<typeof setTimeout> | undefined;

  constructor(
    private readonly wire: Wire,
    private readonly owner: ChannelOwner,
  ) {}

  /** The number of the channel in use, or 0. */
  get id(): number {
    return this.current;
  }

  get isOpen(): boolean {
    return this.current !== 0;
  }

  /** The size of the largest update that a message can carry. */
  get bytesMax(): number {
    return this.wire.link.messageBytesMax - MESSAGE_OVERHEAD;
  }

  /** Routes the messages of the channel `id` to the owner. */
  open(id: number): void {
    this.wire.channels.delete(this.current);
    this.current = id;
    this.wire.channels.set(id, this.owner);
  }

  /** Asks the hub to end the channel. Its messages reach the owner until `close`. */
  unsubscribe(): void {
    this.cancelRetry();
    if (!this.isOpen) return;
    this.wire.send({ type: "unsubscribe", request: 0, channel: this.current });
    this.wire.channels.delete(this.draining);
    [this.draining, this.current] = [this.current, 0];
  }

  close(): void {
    for (const id of [this.current, this.draining]) this.wire.channels.delete(id);
    this.current = this.draining = 0;
  }

  /** Returns false if there is no channel. `isStored`: another tab may reapply the edit. */
  transmit(
    { update, relayed, marks, madeIn, declared }: Edit,
    sequence: number,
    isStored: boolean,
  ): boolean {
    const { wire } = this;
    // The hub also rejects a tentative update that another tab has reapplied meanwhile.
    const tentative =
      marks.length > 0 || madeIn || isStored || declared
        ? encodeMarks(marks, unitsOfView(madeIn), declared)
        : null;
    const fits = tentative && update.length + tentative.length <= this.bytesMax;
    return (
      this.isOpen &&
      wire.send({
        type: "whole_update",
        request: 0,
        channel: this.current,
        sequence,
        relayed,
        update,
        tentative: fits ? tentative : NO_MARKS,
      })
    );
  }

  /** Counts a rejection of content that other clients must restore first. Returns whether a retry is left. */
  waitForOthers(reason: string): boolean {
    return (this.retries += reason === "gap" ? RETRIES_PER_GAP : 1) <= RETRIES_FOR_OTHERS;
  }

  /** Notes that the hub has answered everything. */
  synced(): void {
    this.retries = 0;
  }

  retryLater(pause = RETRY_PAUSE): void {
    this.retry ??= setTimeout(() => this.owner.reopen(), pause);
  }

  cancelRetry(): void {
    clearTimeout(this.retry);
    this.retry = undefined;
  }
}
