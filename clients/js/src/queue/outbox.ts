// The local updates that the hub has not acknowledged, and their numbers on the current channel.
import * as Y from "yjs";
import { documentOf, pieces, rangeOf } from "../document/updates.js";
import type { Units } from "../document/updates.js";
import { viewOfUpdate, withoutView } from "../document/view_mark.js";
import type { Views } from "../document/view_mark.js";
import { batchOf, divide, removalsOfEdited, runsOf } from "./batch.js";
import { incarnationOf, plainEdit, queued } from "./edit.js";
import type { Edit, Queued } from "./edit.js";
import { beyond, hasMore, lacking } from "./queue.js";
import { QueueIndex } from "./queue_index.js";
import { SentItems } from "./sent_items.js";

/** Unsent updates are merged up to this size, far below the limit of a message. */
const MERGE_BYTES = 1024 * 1024;
/** The same offline. A batch must hold several versions of a large value before it can drop one. */
const BACKLOG_MERGE_BYTES = 4 * MERGE_BYTES;
/** The bytes that are queued offline before they are merged. */
const BACKLOG_BYTES = 4 * 1024;
/** The same after a merge that found nothing overwritten. Each merge reads and stores the whole batch again. */
const BACKLOG_BYTES_WITHOUT_GAIN = 64 * 1024;
/** The same under a schema or path rules. A merge drops the overwritten values, although the hub may reject the overwrite. */
const BACKLOG_BYTES_GUARDED = 256 * 1024;

/** What an item may begin with, besides its edit. */
type ItemState = Partial<Pick<Queued, "number" | "fixed" | "unapplied">>;

export class Outbox {
  /** The number of the last update that was added. */
  last = 0;
  private queue: Queued[] = [];
  private index: QueueIndex | null = null;
  private readonly sent = new SentItems();
  /** The bytes that were queued offline since the last merge, and how many cause the next. */
  private backlog = { added: 0, due: BACKLOG_BYTES };

  /** `transmit` sends an update under a sequence number. It returns false if there is no channel. */
  constructor(private readonly transmit: (edit: Edit, sequence: number) => boolean) {}

  /** The queue, oldest first. */
  get items(): readonly Queued[] {
    return this.queue;
  }

  /** The number of the oldest update. Everything below it is acknowledged or rejected. */
  get first(): number {
    return this.queue[0]?.number ?? Infinity;
  }

  /** The updates at the end of the queue that were not sent on this channel. */
  get unsent(): Queued[] {
    let first = this.queue.length;
    while (this.queue[first - 1]?.sequence === 0) --first;
    return this.queue.slice(first);
  }

  /** The index of the queue, which `doc` has applied. */
  indexIn(doc: Y.Doc): QueueIndex {
    const { index, queue } = this;
    // Only `add` changes the array in place.
    return index?.doc === doc && index.items === queue && index.size === queue.length
      ? index
      : (this.index = new QueueIndex(queue, doc));
  }

  /**
   * Whether applying the hub's `update` to `doc` would harm a queued edit. It may bring the rival of a
   * creation, of which Yjs would delete one, a copy of the edit that another tab has reapplied, or
   * the original of a reapplied edit. Or it moves the source of a queued move, which would be there twice.
   */
  collides(update: Uint8Array, doc: Y.Doc, isCatchUp = false): boolean {
    return this.queue.length > 0 && this.indexIn(doc).collides(update, isCatchUp);
  }

  /** Drops the marks of the units below `clocks`, which the hub has accepted. */
  confirm(clocks: Map<number, number>, doc: Y.Doc): void {
    if (!this.indexIn(doc).hasTentativeBelow(clocks)) return;
    this.index = null;
    for (const item of this.queue) {
      if (item.declared?.moves.some(({ to }) => to.clock < (clocks.get(to.client) ?? 0)))
        item.declared = undefined;
      if (item.marks.length > 0)
        item.marks = item.marks.filter(
          ({ client, clock, len }) => clock + len > (clocks.get(client) ?? 0),
        );
    }
  }

  /** Queues `edit` at the end, or ahead of `next` and with its number. */
  add(edit: Edit, next?: Queued, state?: ItemState): Queued {
    const item = Object.assign(queued(edit, state?.number ?? next?.number ?? ++this.last), state);
    if (next) this.queue.splice(this.queue.indexOf(next), 0, item);
    else this.queue.push(item);
    return item;
  }

  replace(items: Queued[]): void {
    const kept = new Set(items);
    this.take((item) => !kept.has(item));
    this.queue = items;
    this.index = null; // it must not keep a replaced document alive
  }

  /** Replaces the provisional edits that match by their originals, which the document lacks. Returns the past edits that it has put before them. */
  restoreOriginals(matches: (item: Queued) => boolean): Queued[] {
    const past: Queued[] = [];
    this.queue = this.queue.flatMap((item) => {
      const { original, number, keys, writer } = item;
      if (!original || !matches(item)) return [item];
      const unapplied = (edit: Edit): Queued => ({
        ...queued(edit, number),
        fixed: true,
        unapplied: { incarnation: incarnationOf(item), inOtherView: false },
      });
      const before = original.past.map(unapplied);
      for (const each of before) past.push(each);
      return [...before, { ...unapplied(original), keys, writer }];
    });
    return past;
  }

  /** Returns the items that are stored under some of `keys`, which another tab has read. They are not merged any more. */
  markShared(keys: Set<string>): Queued[] {
    const items = this.queue.filter((item) => item.keys.some((key) => keys.has(key)));
    for (const item of items) item.fixed = true;
    return items;
  }

  /** Removes from the resent states what only holds in the view that they were taken from. */
  leaveOtherViews({ before, now }: Views): void {
    this.index = null;
    for (const item of this.queue.filter(({ relayed }) => relayed)) {
      if (![now, ""].includes(viewOfUpdate(item.update) || before))
        item.update = withoutView(item.update);
    }
  }

  /**
   * Queues, ahead of all else, the content of `doc` that the hub lacks. `own`: earlier sessions wrote
   * it. Otherwise the hub has lost it, and it may be any client's.
   */
  addMissing(
    doc: Y.Doc,
    hubStateVector: Uint8Array,
    { own, bytesMax }: { own: boolean; bytesMax: number },
  ): void {
    const { update, queue } = lacking(doc, hubStateVector, this.queue);
    this.queue = queue;
    this.prepend(update, { own, bytesMax });
  }

  /**
   * Queues what the hub has lost of the `confirmed` state. Unlike `doc`, that still has the values which
   * queued edits overwrite, and the hub may reject those edits.
   */
  addLost(
    doc: Y.Doc,
    confirmed: () => Uint8Array[],
    hubStateVector: Uint8Array,
    bytesMax: number,
  ): void {
    if (this.queue.length === 0 || !hasMore(doc, hubStateVector, this.queue)) return;
    const [base, restoring] = [
      documentOf(confirmed()),
      this.queue.filter(({ restores }) => restores),
    ];
    if (hasMore(base, hubStateVector, restoring))
      this.prepend(beyond(base, hubStateVector, restoring), { own: false, bytesMax });
  }

  /** As `addMissing`, for a given update. It follows the content that is already being restored. */
  prepend(whole: Uint8Array, { own, bytesMax }: { own: boolean; bytesMax: number }): void {
    const updates = whole.length > bytesMax ? pieces(whole, bytesMax) : [whole];
    const restoring = this.take(({ restores }) => restores);
    this.queue = [
      ...restoring,
      ...updates.map((update) =>
        queued({ ...plainEdit(update), relayed: true, restores: !own }, 0),
      ),
      ...this.queue,
    ];
  }

  /** Replaces a batch by its members, or a turn by its edits. Returns false if `item`, which `doc` has applied, is one edit. */
  split(item: Queued, doc: Y.Doc): boolean {
    const edits = divide(item, doc);
    if (edits) this.queue = this.queue.flatMap((each) => (each === item ? edits : [each]));
    return edits !== null;
  }

  /** Removes and returns the items that match. */
  take(matches: (item: Queued) => boolean): Queued[] {
    const [taken, left]: [Queued[], Queued[]] = [[], []];
    for (const item of this.queue) (matches(item) ? taken : left).push(item);
    this.queue = left;
    for (const item of taken) this.sent.forget(item);
    return taken;
  }

  /** Merges the unsent updates. Returns whether there are fewer now. `guarded` is their document, if it has path rules. */
  mergeUnsent(bytesMax: number, guarded?: Y.Doc): boolean {
    const { unsent } = this;
    const apart = new Set(guarded && unsent.length > 1 ? removalsOfEdited(unsent, guarded) : []);
    const runs = runsOf(unsent, Math.min(bytesMax, MERGE_BYTES), (item) => !apart.has(item));
    if (runs.length === unsent.length) return false;
    // `mergeBacklog` has left few overwritten values. They stay, so that a rejected edit lists them.
    this.queue = [...this.queue.slice(0, -unsent.length), ...runs.map((run) => batchOf(run))];
    return true;
  }

  /**
   * Called for each update that is queued offline. Merges this session's updates whenever they have
   * grown by a quarter, and reports each merge.
   */
  mergeBacklog(
    doc: Y.Doc,
    bytesMax: number,
    isGuarded: boolean,
    report: (item: Queued) => void,
  ): void {
    const { backlog } = this;
    backlog.added += this.queue.at(-1)!.update.length;
    if (backlog.added < Math.max(isGuarded ? BACKLOG_BYTES_GUARDED : 0, backlog.due)) return;
    const countEdits = (): number =>
      this.queue.reduce((sum, { members }) => sum + (members?.length ?? 1), 0);
    const edits = countEdits();
    const runs = runsOf(
      this.queue,
      Math.min(bytesMax, BACKLOG_MERGE_BYTES),
      ({ writer }) => !writer,
    );
    this.queue = runs.map((run) => {
      const item = batchOf(run, doc);
      if (run.length > 1) report(item);
      return item;
    });
    const bytes = this.queue.reduce((sum, { update }) => sum + update.length, 0);
    this.backlog = {
      added: 0,
      due: Math.max(countEdits() < edits ? BACKLOG_BYTES : BACKLOG_BYTES_WITHOUT_GAIN, bytes / 4),
    };
  }

  /** Whether `item` is an undo that must wait for the answer to the removal that it reverts. */
  awaitsRemoval(item: Queued): boolean {
    return this.sent.awaitsRemoval(item);
  }

  /** Sends `edit` for `item`. Returns false if there is no channel; the next one sends everything again. */
  send(item: Queued, edit: Edit = item): boolean {
    if (!this.transmit(edit, this.sent.next)) return false;
    this.backlog = { added: 0, due: BACKLOG_BYTES };
    this.sent.add(item);
    item.fixed = item.wasSent = true;
    return true;
  }

  /** Returns the item that was sent under `sequence`. It awaits no further answer. */
  refused(sequence: number): Queued | undefined {
    return this.sent.reject(sequence);
  }

  /** Returns the items that an `ack` covers. They leave the queue, unless the caller wants to `keep` them. */
  acknowledged(upto: number, { keep }: { keep: boolean }): Queued[] {
    return keep
      ? this.sent.acknowledge(upto)
      : this.take(({ sequence }) => sequence !== 0 && sequence <= upto);
  }

  /** Adds the content of another client's or tab's update, and what that has `deleted`, to `arrived` of the newest edit. */
  noteArrival(update: Uint8Array, deleted: Units[] = []): void {
    const newest = this.queue.at(-1);
    if (!newest) return;
    const content = Y.decodeUpdate(update).structs.filter(
      (struct) => struct instanceof Y.Item && !(struct.content instanceof Y.ContentDeleted),
    );
    for (const units of [...content.map(rangeOf), ...deleted]) (newest.arrived ??= []).push(units);
  }

  /** Marks everything as unsent, for the next channel. */
  rewind(): void {
    this.sent.clear();
  }
}
