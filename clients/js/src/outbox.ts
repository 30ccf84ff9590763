// The local updates that the hub has not acknowledged, and their numbers on the current channel.
import * as Y from "yjs";
import { hasRefused } from "./incarnation.js";
import { lacking, merged, replacedIn, runsOf } from "./queue.js";
import type { Queued } from "./queue.js";
import { squash } from "./squash.js";
import { idsOf, pieces, without } from "./updates.js";

/** Unsent updates are merged up to this size, far below the limit of a message. */
const MERGE_BYTES = 1024 * 1024;
/** The bytes that are queued offline before they are merged. */
const BACKLOG_BYTES = 4 * 1024;
/** The same under a schema, where a merge costs precision if the hub rejects a write. */
const BACKLOG_BYTES_WITH_SCHEMA = 256 * 1024;

/** An update, with how it was made. */
export type Edit = Pick<Queued, "update" | "relayed" | "viaView" | "refused">;

export class Outbox {
  items: Queued[] = [];
  /** The number of the last update that was added. */
  last = 0;
  /** The client IDs of this session, and of the earlier ones whose edits it sends. */
  readonly own = new Set<number>();
  private sequence = 0;
  /** The bytes that were queued offline since the last merge, and those that it left. */
  private backlog = { added: 0, merged: 0 };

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
    const runs = runsOf(unsent, Math.min(bytesMax, MERGE_BYTES), () => true);
    if (runs.length === unsent.length) return false;
    // `mergeBacklog` has left few overwritten values. They stay, so that a rejected edit lists them.
    this.items = [...this.items.slice(0, -unsent.length), ...runs.map((run) => merged(run, Y.mergeUpdates))];
    return true;
  }

  /**
   * Called for each update that is queued offline. Merges this session's updates whenever they have
   * grown by a quarter, and reports each merge. Under a schema, a transaction must stay by itself.
   */
  mergeBacklog(bytesMax: number, schema: boolean, report: (run: Queued[], item: Queued) => void): void {
    const { backlog } = this;
    backlog.added += this.items.at(-1)!.update.length;
    if (backlog.added < Math.max(schema ? BACKLOG_BYTES_WITH_SCHEMA : BACKLOG_BYTES, backlog.merged / 4)) return;
    const runs = runsOf(this.items, Math.min(bytesMax, MERGE_BYTES), ({ restored, viaView }) => !restored && (viaView || !schema));
    this.items = runs.map((run) => {
      const item = merged(run, squash);
      if (run.length > 1) report(run, item);
      return item;
    });
    this.backlog = { added: 0, merged: this.items.reduce((sum, { update }) => sum + update.length, 0) };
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
    this.backlog = { added: 0, merged: 0 };
    for (const item of this.items) item.sequence = 0;
  }

  private queued({ update, relayed, viaView, refused }: Edit, number: number): Queued {
    return { update, relayed, viaView, refused, number, sequence: 0, sent: false, restored: false, own: this.own };
  }
}
