// Queues, stores and sends the local edits of a replica. inbox.ts handles the other direction.
import { SynclineError } from "../base/error.js";
import type { Edit, Queued } from "../queue/edit.js";
import { Outbox } from "../queue/outbox.js";
import type { Replica } from "./replica.js";

type Copy = Pick<
  Replica,
  "doc" | "channel" | "journal" | "rights" | "rebuilding" | "mayWrite" | "trace"
>;

/** @shortKeys */
export interface SenderEvents {
  /** The length of the queue has changed. */
  pending(): void;
  /** A provisional edit is first in the queue, so the hub has answered what it was waiting for. */
  provisionalIsDue(): void;
  tooLarge(item: Queued, error: SynclineError): void;
}

export class Sender {
  readonly outbox = new Outbox((edit, sequence) => this.transmit(edit, sequence));
  /** The undo at which sending has stopped. */
  private held: Queued | null = null;

  constructor(
    private readonly copy: Copy,
    private readonly events: SenderEvents,
  ) {}

  enqueue(edit: Edit): void {
    const { doc, channel, journal, rights, rebuilding } = this.copy;
    const item = this.outbox.add(edit);
    journal?.queued(item, doc);
    if (!channel.isOpen && !rebuilding) {
      this.outbox.mergeBacklog(doc, channel.bytesMax, rights.isGuarded, (merged) =>
        journal?.merged(merged, doc),
      );
    }
    this.events.pending();
    this.sendQueue();
  }

  /** Called when the hub has answered an edit. The next one may have waited for that. */
  answered(): void {
    if (this.held || this.outbox.items[0]?.original) this.sendQueue();
  }

  sendQueue(): void {
    const { outbox, copy } = this;
    const { channel, rights } = copy;
    if (!channel.isOpen || copy.rebuilding) return;
    if (outbox.items[0]?.original) return this.events.provisionalIsDue();
    if (this.held && outbox.awaitsRemoval(this.held))
      return this.hold(this.held, outbox.items.slice(-1));
    this.held = null;
    // A schema validates only the result of an update, so there each edit is sent by itself.
    if (rights.metadata.schema === null) {
      const guarded = rights.foresight.judges ? copy.doc : undefined;
      if (outbox.mergeUnsent(channel.bytesMax, guarded)) this.events.pending();
    }
    for (const item of outbox.unsent) {
      // A listener's write may send the queue meanwhile.
      if (item.sequence !== 0) continue;
      // The hub rejects all edits of a reader, who is then told only once.
      if (copy.mayWrite && outbox.awaitsRemoval(item)) return this.hold(item, outbox.unsent);
      if (copy.rebuilding || item.original || !this.post(item, item)) return;
    }
  }

  /** Stops sending at `undo`. The `waiting` undos count as sent, since their removals may be on their way. */
  private hold(undo: Queued, waiting: Queued[]): void {
    this.held = undo;
    for (const item of waiting) if (item.restored) item.wasSent = true;
  }

  /** Sends `edit` for `item`. Returns false if it could not. */
  post(item: Queued, edit: Edit): boolean {
    const { bytesMax } = this.copy.channel;
    if (edit.update.length <= bytesMax) return this.outbox.send(item, edit);
    // The hub would close the connection at such a message, every time.
    const message = `an edit of ${edit.update.length} bytes exceeds the hub's limit of ${bytesMax} bytes`;
    this.events.tooLarge(item, new SynclineError(413, "too_large", message));
    return false;
  }

  private transmit(edit: Edit, sequence: number): boolean {
    const { channel, journal, trace } = this.copy;
    if (!channel.transmit(edit, sequence, journal !== null)) return false;
    trace("syncer", "bus", "post report change");
    return true;
  }
}
