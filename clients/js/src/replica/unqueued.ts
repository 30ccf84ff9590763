// Finds what a document has beyond the hub's state and the queue, and queues it.
//
// A hub that was restored from a backup has lost such content. A document that the program persists
// itself has edits of earlier sessions, which no queue lists.
import type * as Y from "yjs";
import type { MessageOf } from "../protocol/codec.js";
import { without } from "../document/updates.js";
import type { Outbox } from "../queue/outbox.js";
import { beyond, deletedAlone, hasMore, takesAway } from "../queue/queue.js";
import type { Channel } from "./channel.js";
import type { ReaderChanges } from "./plan.js";

type Answer = MessageOf<"subscribed">;

export class UnqueuedContent {
  /** The stored base, from the last read of the storage until the next subscription. */
  stored: (() => Uint8Array[]) | null = null;

  constructor(
    private readonly outbox: Outbox,
    private readonly channel: Pick<Channel, "bytesMax">,
    private readonly hasStorage: boolean,
  ) {}

  /** Whether the hub may lack deletions of `doc`. State vectors do not show those. */
  mayHaveDeletions(doc: Y.Doc, answer: Answer): boolean {
    if (answer.complete || doc.store.clients.size === 0) return false;
    return !this.hasStorage || this.deletions(doc, answer) !== null;
  }

  /** Queues what the hub has lost of the stored base, if this session `maySend` it. */
  queueLost(doc: Y.Doc, { state_vector }: Answer, maySend: boolean): void {
    if (this.stored && maySend)
      this.outbox.addLost(doc, this.stored, state_vector, this.channel.bytesMax);
    this.stored = null;
  }

  /** Queues all that the hub lacks. `own`: earlier sessions wrote it. `deletes`: see `mayHaveDeletions`. */
  queueAll(
    doc: Y.Doc,
    answer: Answer,
    { maySend, own, deletes }: { maySend: boolean; own: boolean; deletes: boolean },
  ): void {
    const { outbox, channel } = this;
    // The hub may have lost more since these were queued, so they are derived again.
    if (deletes)
      outbox.take(({ relayed, keys, marks }) => relayed && keys.length === 0 && marks.length === 0);
    this.queueLost(doc, answer, maySend);
    if (maySend && (deletes || hasMore(doc, answer.state_vector, outbox.items)))
      outbox.addMissing(doc, answer.state_vector, { own, bytesMax: channel.bytesMax });
  }

  /** The content that a reader cannot queue. `update` encodes it for a report. */
  ofReader(
    doc: Y.Doc,
    answer: Answer,
    mayDelete: boolean,
  ): ReaderChanges & { update(): Uint8Array } {
    const { items } = this.outbox;
    const updates = answer.missing.map(({ update }) => update);
    const deletions = mayDelete ? this.deletions(doc, answer) : null;
    return {
      inserts: hasMore(doc, answer.state_vector, items),
      deletes: deletions !== null,
      deletesContent: () => updates.some((update) => takesAway(deletions!, update)),
      update: () => without(beyond(doc, answer.state_vector, items), new Map(), updates),
    };
  }

  private deletions(doc: Y.Doc, { missing }: Answer): Uint8Array | null {
    const known = [...missing, ...this.outbox.items].map(({ update }) => update);
    return deletedAlone(doc, known);
  }
}
