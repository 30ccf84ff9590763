// The local updates that the hub has not acknowledged, and their numbers on the current channel.
import * as Y from "yjs";
import { hasRefused } from "./incarnation.js";
import { lacking, merged, replacedIn } from "./queue.js";
import type { Queued } from "./queue.js";
import { idsOf, pieces, without } from "./updates.js";

/** Unsent updates are merged up to this size, far below the limit of a message. */
const MERGE_BYTES = 1024 * 1024;

/** An update, with how it was made. */
export type Edit = Pick<Queued, "update" | "relayed" | "viaView" | "refused">;

export class Outbox {
  items: Queued[] = [];
  /** The number of the last update that was added. */
  last = 0;
  /** The client IDs of this session, and of the earlier ones whose edits it sends. */
  readonly own = new Set<number>();
  private sequence = 0;

  /** `transmit` sends an update under a sequence number. It returns false if there is no channel. */
  constructor(private readonly transmit: (item: Queued, sequence: number) => boolean) {}

  /** The number of the oldest update. Everything below it is acknowledged or rejected. */
  get first(): number {
    return this.items[0]?.number ?? Infinity;
  }

  /** The updates at the end of the queue that were not sent on this channel. */
  get unsent(): Queued[] {
    let first = this.items.length;
    while (this.items[first - 1]?.sequence === 0) --first;
    return this.items.slice(first);
  }

  /** `clients`: the client IDs of the update's structs. */
  add(edit: Edit, clients = idsOf(edit.update).map(({ client }) => client)): Queued {
    for (const client of clients) this.own.add(client);
    const item = this.queued(edit, ++this.last);
    this.items.push(item);
    return item;
  }

  /**
   * Queues, ahead of all else, the content of `doc` that the hub lacks. `own`: earlier sessions wrote
   * it. Otherwise the hub has lost it, and it may be any client's.
   */
  addMissing(doc: Y.Doc, url: string, hubStateVector: Uint8Array, { own, bytesMax }: { own: boolean; bytesMax: number }): void {
    const { update, queue } = lacking(doc, hubStateVector, this.items);
    const whole = without(update, new Map(), hasRefused(doc, url) ? [replacedIn(doc)] : []);
    const updates = whole.length > bytesMax ? pieces(whole, bytesMax) : [whole];
    this.own.add(doc.clientID);
    if (own) for (const { client } of idsOf(whole)) this.own.add(client);
    this.items = [...updates.map((update) => this.queued({ update, relayed: true, viaView: false, refused: false }, 0)), ...queue];
  }

  /** Puts `items` in the place of `item`. Returns the updates after them. */
  replace(item: Queued, items: Queued[]): Queued[] {
    const at = this.items.indexOf(item);
    this.items.splice(at, 1, ...items);
    return this.items.slice(at + items.length);
  }

  /** Replaces `item` by unsent items for `updates`, and returns those. */
  split(item: Queued, updates: Uint8Array[]): Queued[] {
    const parts = updates.map((update) => ({ ...item, update, sequence: 0 }));
    this.replace(item, parts);
    return parts;
  }

  /** Removes and returns the items that match. */
  take(matches: (item: Queued) => boolean): Queued[] {
    const [taken, left]: [Queued[], Queued[]] = [[], []];
    for (const item of this.items) (matches(item) ? taken : left).push(item);
    this.items = left;
    return taken;
  }

  /** Merges the unsent updates. Returns whether there are fewer now. */
  mergeUnsent(bytesMax: number): boolean {
    const { unsent } = this;
    const fewer = unsent.length > 1 ? merged(unsent, Math.min(bytesMax, MERGE_BYTES)) : unsent;
    if (fewer.length === unsent.length) return false;
    this.items = [...this.items.slice(0, -unsent.length), ...fewer];
    return true;
  }

  send(items: Queued[]): void {
    for (const item of items) {
      if (item.sequence !== 0) continue; // an observer's write has sent it meanwhile
      if (!this.transmit(item, this.sequence + 1)) return; // the next channel sends everything again
      item.sequence = ++this.sequence;
      item.sent = true;
    }
  }

  /** Marks everything as unsent, for the next channel. */
  rewind(): void {
    this.sequence = 0;
    for (const item of this.items) item.sequence = 0;
  }

  private queued({ update, relayed, viaView, refused }: Edit, number: number): Queued {
    return { update, relayed, viaView, refused, number, sequence: 0, sent: false, own: this.own };
  }
}
