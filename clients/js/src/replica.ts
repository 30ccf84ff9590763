// The protocol side of one data object: its channel, its position in the hub's log, and its queue.
//
// Local updates are queued and sent one by one; the hub acknowledges them cumulatively once they are
// stored. After a lost connection the replica subscribes again from its position and sends what is
// still queued; the hub skips what it already has. recovery/ handles rejected updates, and
// compaction/ an object that the hub has rewritten under new IDs.
import * as Y from "yjs";
import type { Cause } from "./changes.js";
import { CORRECTION } from "./codec.js";
import type { Message, MessageOf, Part, Position } from "./codec.js";
import { carryOver, compactionOf } from "./compaction/carry_over.js";
import type { Compaction } from "./compaction/carry_over.js";
import { IdMap } from "./compaction/id_map.js";
import type { Creation } from "./creation.js";
import { SynclineError, undisturbed } from "./error.js";
import type { DataObjectEvents } from "./events.js";
import { finerHalves } from "./halves.js";
import { HotKeys } from "./hot_keys.js";
import { baseOf, clocksOf, hasRefused, isOfAnother, mark, markedIncarnation, markRefused, stateOf, unmarked } from "./incarnation.js";
import { Outbox } from "./outbox.js";
import { deletedAlone, hasMore, takesAway } from "./queue.js";
import type { Queued } from "./queue.js";
import { Recovery } from "./recovery/recovery.js";
import { Rights } from "./rights.js";
import type { MayWrite } from "./rights.js";
import type { Journal, StoredCopy } from "./storage/journal.js";
import type { Trace } from "./trace.js";
import { idsOf, tidiesUp } from "./updates.js";
import { Remote } from "./wire.js";
import type { Wire } from "./wire.js";

/** Milliseconds until an update that the hub could not process is sent again. */
const RETRY_PAUSE = 1000;
/** Retries of content that only other clients can restore. By then they are back at a restarted hub. */
const RETRIES_FOR_OTHERS = 30;
/** The most that a message adds to the size of its update. */
const MESSAGE_OVERHEAD = 64;

const EMPTY_STATE_VECTOR = new Uint8Array([0]);

/** What a replica needs from its data object. */
export interface ReplicaHost {
  doc(): Y.Doc;
  /** Queues the view writes of this turn. */
  seal(): void;
  /** Continues on a rebuilt document. `translate` maps the old IDs of reapplied items to their new ones. */
  replaceDocument(doc: Y.Doc, translate: (id: Y.ID) => Y.ID, cause: Cause): void;
  channelOpened(): void;
  /** Handles a message about presence, an event or a call. */
  received(message: Message): void;
  emit<N extends keyof DataObjectEvents>(name: N, event: DataObjectEvents[N]): void;
  end(error: SynclineError): void;
}

export class Replica {
  readonly rights: Rights;
  /** The number of the channel in use, or 0. */
  channel = 0;
  /** Set while the hub has not confirmed that the object exists. */
  creation: Creation | null = null;
  /** Set while the document is known to predate a compaction. */
  compaction: Compaction | null = null;

  private readonly outbox = new Outbox((item, sequence) => this.transmit(item, sequence));
  private readonly recovery: Recovery;
  private incarnation = "";
  private position: Position | null = null;
  /** The pending subscription asks for the hub's whole state. */
  private whole = false;
  private applying = false;
  private retries = 0;
  private retry: ReturnType<typeof setTimeout> | undefined;

  constructor(
    private readonly wire: Wire,
    private readonly url: string,
    private readonly host: ReplicaHost,
    readonly journal: Journal | null,
  ) {
    this.rights = new Rights(wire, url, () => this.channel !== 0);
    this.recovery = new Recovery(url, this.outbox, wire.rejected);
  }

  get pending(): number {
    return this.outbox.items.length;
  }

  get rebuilding(): boolean {
    return this.recovery.active;
  }

  /** Whether the hub has ever confirmed the object, in this session or a stored one. */
  get confirmed(): boolean {
    return this.incarnation !== "";
  }

  /** Returns a test for whether the hub has answered everything that is queued now. */
  watchQueue(): () => boolean {
    const { last } = this.outbox;
    return () => {
      // The content of a document from elsewhere is queued only when the hub has said what it lacks.
      const known = this.position !== null || (this.doc.store.clients.size === 0 && !this.creation);
      return known && !this.rebuilding && !this.compaction && this.outbox.first > Math.max(last, this.recovery.lastReapplied);
    };
  }

  // ---- Opening ----

  /** Makes this the replica of an object that does not exist yet. */
  propose(creation: Creation): void {
    this.creation = creation;
    const { access, schema, durable } = creation;
    this.rights.learn({ owner: this.wire.identity, access, schema, durable, mayWrite: "all" });
    this.applyQuietly(creation.state);
    this.journal?.proposed(creation);
  }

  /** Continues from the storage. Edits that another tab has stored may be added at any time. */
  restore({ metadata, incarnation, creation, base, edits, firstLeft }: StoredCopy): void {
    this.host.seal();
    if (this.compaction && firstLeft !== undefined) this.compaction.firstUnhandled = Math.min(firstLeft, this.outbox.last + 1);
    if (creation) this.propose(creation);
    if (metadata) this.rights.learn(metadata);
    if (incarnation) this.markIncarnation(this.doc, incarnation);
    for (const update of base) this.applyQuietly(update);
    for (const { key, edit } of edits) {
      this.journal!.adopted(key, Object.assign(this.outbox.add(edit), { restored: true }));
      this.applyQuietly(edit.update, this.wire.identity);
    }
    if (edits.length > 0) this.host.emit("pending", this.pending);
  }

  /** The fields of the next `subscribe` request. */
  request(): Pick<MessageOf<"subscribe">, "url" | "since" | "state_vector" | "live"> {
    const whole = this.whole || this.creation !== null || this.compaction !== null;
    const state_vector = whole ? EMPTY_STATE_VECTOR : Y.encodeStateVector(clocksOf(this.doc));
    return { url: this.url, since: whole ? null : this.position, state_vector, live: true };
  }

  /** Takes the hub's answer to `id_map`. */
  mapped({ incarnation, map, restored = false }: { incarnation: string; map: Uint8Array | null; restored?: boolean }): void {
    Object.assign(this.compaction!, { to: incarnation, ids: map && new IdMap(map, this.compaction!.from, incarnation), restored });
  }

  /** `earlier`: a previous request may have created the object, so the replica must still subscribe. */
  created({ channel, epoch, owner, access, position }: MessageOf<"created">, earlier: boolean): void {
    // This message does not say how much the session may write.
    this.rights.learn({ owner, access, epoch, mayWrite: "all" }, !this.wire.privileged);
    this.markIncarnation(this.doc, position.incarnation);
    this.journal?.described(this.rights.metadata, position.incarnation);
    this.journal?.received(this.creation!.state);
    this.creation = null;
    if (earlier) return this.wire.resubscribe(this.url);
    this.position = position;
    this.openChannel(channel);
  }

  subscribed(message: MessageOf<"subscribed">): void {
    this.host.seal();
    const { channel, epoch, owner, access, position, durable, schema } = message;
    if (this.needsIdMap(position.incarnation)) {
      this.setChannel(channel);
      return this.reopen();
    }
    const { whole, creation } = this;
    const compaction = this.dueCompaction(position.incarnation);
    this.whole = false;
    this.creation = this.compaction = null;
    const clocks = Y.decodeStateVector(message.state_vector);
    const hubHas = (update: Uint8Array): boolean => idsOf(update).every(({ client, to }) => to <= (clocks.get(client) ?? 0));
    const foreign = !compaction && creation && !(creation.orOpen && hubHas(creation.state));
    const rebuilds = compaction || foreign || (whole && this.rebuilding);
    // Another tab, or a session that crashed, has sent it. The hub may have rejected it then.
    const begun = (item: Queued): boolean =>
      this.journal !== null && !item.sent && !item.relayed && idsOf(item.update).some(({ client, from }) => from < (clocks.get(client) ?? 0));
    // Of a merged update, the other tab may have known only the first part.
    const delivered = (item: Queued): boolean => begun(item) && hubHas(item.update);

    if (!rebuilds && isOfAnother(this.doc.store.clients.keys(), this.url, position.incarnation)) {
      this.setChannel(channel);
      return this.recreated();
    }
    if (!rebuilds && this.outbox.items.some(begun)) {
      this.setChannel(channel);
      this.recovery.begin(-1);
      return this.reopen(true);
    }
    const mayWrite = message.may_write as MayWrite;
    const deletions = !rebuilds && this.mayHaveDeletions(message);
    const first = this.position === null;
    this.rights.learn({ owner, access, epoch, durable, mayWrite, schema });
    if (!message.complete) this.rights.foresight.forgetAuthors();
    this.position = position;
    if (compaction) this.followCompaction(message, compaction, first);
    else if (rebuilds) this.rebuild(message, foreign ? creation : null, delivered);
    else this.catchUp(message);
    this.setChannel(channel);

    // A hub that lost its part of a rejected update gets that from the document, and validates all of it again.
    if (deletions || this.rebuilding) this.outbox.take(({ refused, relayed }) => refused || relayed);
    const more = hasMore(this.doc, message.state_vector, this.outbox.items);
    if (mayWrite !== "none" && (more || deletions)) {
      this.outbox.addMissing(this.doc, this.url, message.state_vector, { own: first, bytesMax: this.bytesMax });
    }
    if (this.rebuilding || (mayWrite !== "none" && hasRefused(this.doc, this.url))) {
      // The connection, or an earlier session, ended before the rebuild.
      this.recovery.resume();
      this.openChannel(channel);
      return this.rebuildWhenReady();
    }
    if (mayWrite === "none" && !rebuilds && this.revertReader(message.missing, more, deletions, whole)) return;
    this.openChannel(channel);
    this.host.emit("access", null);
    this.reportRefusals();
  }

  /** The connection is gone, and the channel with it. */
  disconnected(): void {
    this.closeChannel();
    this.whole = false;
  }

  /** Ends the subscription. Edits that can never reach the hub are kept as rejected. */
  stop(error: SynclineError): void {
    this.closeChannel();
    clearTimeout(this.retry);
    if (error.code === 410 || (!this.journal && (error.code === 403 || error.code === 404))) this.recovery.rejectAll(error, this.doc);
    if (error.code === 410) this.journal?.clear();
  }

  /** Gives up an object that the hub will not create. `keep`: the program may have written to it. */
  abandon(error: SynclineError, keep: boolean): void {
    this.host.seal();
    this.outbox.take(() => true);
    if (keep) this.recovery.report(error, [], [stateOf(this.doc)], this.doc);
    this.journal?.clear();
  }

  // ---- Local updates ----

  /** Whether a transaction must not be sent. A reader may not send the formats that Yjs cleans up by itself. */
  ignores(transaction: Y.Transaction): boolean {
    return transaction.origin instanceof Remote || (this.applying && !this.mayWrite && tidiesUp(transaction));
  }

  captured(update: Uint8Array, viaView: boolean, clients: number[]): void {
    this.trace("hyperty", "object", "change");
    this.trace("object", "syncer", "report change");
    // A persistence provider may apply its content at any time.
    if (this.position && isOfAnother(clients, this.url, this.position.incarnation)) return this.recreated();
    const hot = HotKeys.of(this.doc);
    const relayed = clients.some((client) => !hot.owns(client));
    if (!relayed) this.rights.foresight.noteAuthor(update, this.wire.identity);
    this.recovery.noteQueued(update);
    const item = this.outbox.add({ update: viaView ? update : unmarked(update), relayed, viaView, refused: false }, clients);
    this.journal?.queued(item);
    if (this.channel === 0 && !this.rebuilding) {
      this.outbox.mergeBacklog(this.bytesMax, this.rights.metadata.schema !== null, (run, merged) => this.journal?.merged(run, merged));
    }
    this.host.emit("pending", this.pending);
    this.sendQueue();
  }

  private get doc(): Y.Doc {
    return this.host.doc();
  }

  private get mayWrite(): boolean {
    return this.rights.metadata.mayWrite !== "none";
  }

  /** The size of the largest update that a message can carry. */
  private get bytesMax(): number {
    return this.wire.messageBytesMax - MESSAGE_OVERHEAD;
  }

  private sendQueue(): void {
    if (this.channel === 0) return;
    // A schema accepts or rejects an update as a whole, so there each edit is sent by itself.
    if (this.rights.metadata.schema === null && this.outbox.mergeUnsent(this.bytesMax)) this.host.emit("pending", this.pending);
    const { unsent } = this.outbox;
    for (const item of unsent) if (item.update.length > this.bytesMax) this.rejectTooLarge(item);
    this.outbox.send(this.outbox.unsent);
  }

  private transmit({ update, relayed }: Queued, sequence: number): boolean {
    const { channel } = this;
    if (channel === 0 || !this.wire.send({ type: "update", request: 0, channel, sequence, relayed, update })) return false;
    this.trace("syncer", "bus", "post report change");
    return true;
  }

  /** The hub would close the connection at such a message, every time. */
  private rejectTooLarge(item: Queued): void {
    const halves = item.viaView && finerHalves(item.update, this.doc);
    if (halves) {
      for (const half of this.outbox.split(item, halves)) if (half.update.length > this.bytesMax) this.rejectTooLarge(half);
      return;
    }
    const message = `an edit of ${item.update.length} bytes exceeds the hub's limit of ${this.bytesMax} bytes`;
    this.reject(item, new SynclineError(413, "too_large", message), []);
  }

  private acknowledged(upto: number): void {
    const items = this.outbox.take(({ sequence }) => sequence !== 0 && sequence <= upto);
    if (items.length === 0) return;
    this.trace("bus", "syncer", "acknowledge");
    this.settled(items);
  }

  /** Follows up on updates that have left the queue. */
  private settled(items: Queued[]): void {
    this.recovery.noteAnswered(items);
    // The stored edits stay as they were made until a rebuild replaces all of them at once.
    if (!this.rebuilding) this.journal?.acknowledged(this.outbox.first);
    this.host.emit("pending", this.pending);
    this.rebuildWhenReady();
    this.reportSynced();
  }

  // ---- Messages from the hub ----

  received(message: Message): void {
    this.host.seal();
    switch (message.type) {
      case "updated":
        return this.updated(message);
      case "ack":
        this.advance(message.seq);
        return this.acknowledged(message.upto);
      case "update_refused":
        return this.updateRefused(message);
      case "current":
        return this.advance(message.seq);
      case "changed": {
        const { owner, access, epoch } = message;
        this.rights.learn({ owner, access, epoch, mayWrite: message.may_write as MayWrite });
        this.journal?.described(this.rights.metadata, this.incarnation);
        return this.host.emit("access", null);
      }
      case "unsubscribed":
        return this.unsubscribed(message);
      case "deleted":
        return this.host.end(new SynclineError(410, "gone", `${this.url} was deleted`));
      default:
        return this.host.received(message);
    }
  }

  private updated(message: MessageOf<"updated">): void {
    // Subscribing again from the position fills a gap.
    if (this.position && message.first > this.position.seq + 1) return this.reopen();
    this.rights.metadata.epoch = message.epoch;
    this.apply(message.parts);
    this.advance(message.seq);
  }

  private catchUp({ position, missing }: MessageOf<"subscribed">): void {
    this.markIncarnation(this.doc, position.incarnation);
    this.journal?.described(this.rights.metadata, position.incarnation);
    this.apply(missing);
  }

  /** Whether the hub may lack deletions, which state vectors do not show: after a restore, or of a document from elsewhere. */
  private mayHaveDeletions({ complete, missing }: MessageOf<"subscribed">): boolean {
    if (complete || this.doc.store.clients.size === 0) return false;
    return !this.journal || deletedAlone(this.doc, [...missing, ...this.outbox.items].map(({ update }) => update)) !== null;
  }

  private apply(parts: Part[]): void {
    for (const { by, update } of parts) {
      this.trace("bus", "syncer", "post report change", by);
      this.trace("syncer", "object", "change", by);
      this.rights.foresight.noteAuthor(update, by);
      const content = unmarked(update);
      this.journal?.received(content);
      this.applyQuietly(content, by);
    }
  }

  /** Applies an update without sending it. An observer that throws does not interrupt the caller. */
  private applyQuietly(update: Uint8Array, by = ""): void {
    this.host.seal();
    this.applying = true;
    undisturbed(() => Y.applyUpdate(this.doc, update, new Remote(by || null)));
    this.applying = false;
  }

  private markIncarnation(doc: Y.Doc, incarnation: string): void {
    this.incarnation = incarnation;
    undisturbed(() => mark(doc, this.url, incarnation, new Remote(null)));
  }

  private advance(seq: number): void {
    if (this.position && seq > this.position.seq) this.position = { ...this.position, seq };
  }

  private unsubscribed({ code, reason }: MessageOf<"unsubscribed">): void {
    this.closeChannel();
    if (code === 503 && reason === "compacted") {
      this.compaction = compactionOf(this.incarnation);
      return this.reopen();
    }
    if (code === 503) return this.retryLater();
    // An explanation may follow the reason: "kicked: be kind".
    this.host.end(new SynclineError(code, reason.replace(/:.*/s, ""), `the hub ended the subscription to ${this.url} (${reason})`));
  }

  // ---- Compaction ----

  /** Whether the hub, at `incarnation`, has compacted the object, and the map to that incarnation is still to be requested. */
  private needsIdMap(incarnation: string): boolean {
    const base = baseOf(incarnation);
    // A copy that `open` made offline has the object's first IDs, if both began with the same content.
    const from = this.incarnation || (this.creation?.orOpen ? base : markedIncarnation(this.doc, this.url, base));
    if (from === incarnation || baseOf(from) !== base || this.recovery.replacing || this.compaction?.to === incarnation) return false;
    this.compaction ??= compactionOf(from);
    return true;
  }

  /** The compaction whose map leads from this replica's document to `incarnation`, if there is one. */
  private dueCompaction(incarnation: string): Compaction | null {
    const { compaction, creation } = this;
    if (compaction?.to !== incarnation || compaction.from === incarnation || baseOf(compaction.from) !== baseOf(incarnation)) return null;
    const isKnown = !creation || this.confirmed || idsOf(creation.state).every(({ client, to }) => to <= (compaction.ids?.end(client) ?? 0));
    return isKnown && !this.recovery.replacing ? compaction : null;
  }

  /** Replaces the document by the hub's. `first`: this session has not subscribed before. */
  private followCompaction(message: MessageOf<"subscribed">, compaction: Compaction, first: boolean): void {
    const { doc: before, journal, outbox, recovery, url } = this;
    if (first && !journal && this.mayWrite) {
      // A document from elsewhere does not say which of its edits the hub has acknowledged.
      outbox.addMissing(before, url, Y.encodeStateVector(compaction.ids?.clocks ?? new Map()), { own: true, bytesMax: this.bytesMax });
    }
    this.replaceDocument(message, "compacted", (doc, base) => {
      for (const update of base) Y.applyUpdate(doc, update);
      return carryOver(compaction, { url, outbox, recovery }, before, doc);
    });
  }

  // ---- Rejections ----

  private updateRefused(message: MessageOf<"update_refused">): void {
    const item = this.outbox.items.find(({ sequence }) => sequence === message.sequence);
    if (!item) return;
    const { code, reason, correction, paths } = message;
    this.trace("bus", "syncer", `refuse: ${reason}`);
    // Other clients restore their own lost content when they reconnect.
    const othersMayRestore = item.relayed && reason === "client_id_taken" && this.retries++ < RETRIES_FOR_OTHERS;
    if (othersMayRestore || correction === CORRECTION.none) {
      // The update was not validated. Halving it lets the part without missing dependencies through.
      const halves = item.relayed && reason === "gap" && finerHalves(item.update, this.doc);
      this.outbox.split(item, halves || [item.update]);
      return this.retryLater();
    }
    const error = new SynclineError(code, reason, message.message, message.rule);
    if (correction === CORRECTION.deletes && !item.viaView && !this.journal && reason !== "depends_on_refused") {
      this.outbox.replace(item, []);
      this.recovery.report(error, paths, [item.update], this.doc);
      this.applyQuietly(new Uint8Array([0, ...message.deletes])); // an update without structs
      this.reportRefusals();
      return this.settled([]);
    }
    // An update that holds several edits is bisected until the invalid one is alone.
    const halves = (item.relayed || item.viaView) && code === 422 && finerHalves(item.update, this.doc);
    if (!halves) return this.reject(item, error, paths);
    this.outbox.send(this.outbox.split(item, halves));
    // Another client may fill the IDs with placeholders first, and then no rejection arrives.
    this.recovery.begin();
    this.rebuildWhenReady();
  }

  private reject(item: Queued, error: SynclineError, paths: string[]): void {
    this.outbox.send(this.recovery.reject(item, error, paths, this.doc, this.mayWrite));
    this.rebuildWhenReady();
  }

  /** Starts a rebuild if the document of a session that may only read was changed. Returns whether it did. */
  private revertReader(missing: Part[], more: boolean, deletions: boolean, whole: boolean): boolean {
    const updates = missing.map(({ update }) => update);
    const alone = deletions ? deletedAlone(this.doc, [...updates, ...this.outbox.items.map(({ update }) => update)]) : null;
    if (more || (whole && alone && updates.some((update) => takesAway(alone, update)))) {
      this.recovery.report(this.rights.denied("; changes made offline were undone"), [], [], this.doc);
      this.recovery.begin();
      this.rebuildWhenReady();
      return true;
    }
    if (whole || !alone) return false;
    // Only the hub knows what the deleted IDs held.
    this.position = null;
    this.reopen(true);
    return true;
  }

  /** Nothing of a deleted object may be mixed into the new one at its URL. */
  private recreated(): void {
    if (!this.recovery.replacing) {
      const message = `${this.url} was deleted and created again; local changes to the old object were undone`;
      this.recovery.rejectAll(new SynclineError(410, "recreated", message), this.doc);
    }
    this.recovery.begin(-1);
    this.rebuildWhenReady();
  }

  /** Asks for the hub's whole state, once for all rejections of what was sent until now. */
  private rebuildWhenReady(): void {
    if (!this.rebuilding) return;
    undisturbed(() => markRefused(this.doc, this.url, new Remote(null)));
    if (this.channel !== 0 && this.recovery.ready) this.reopen(true);
  }

  /** Replaces the document. `creation`: this replica began as an object that the hub's is not. */
  private rebuild(message: MessageOf<"subscribed">, creation: Creation | null, delivered: (item: Queued) => boolean): void {
    const { doc: before, outbox, recovery } = this;
    if (creation && !creation.orOpen) {
      outbox.take(() => true);
      const text = `${this.url} already exists; the object that was created offline was replaced by it`;
      recovery.report(new SynclineError(409, "exists", text), [], [stateOf(before)], before);
    }
    // Writes made since the object was found to be replaced belong to the old one.
    if (recovery.replacing && outbox.items.length > 0) {
      recovery.rejectAll(new SynclineError(410, "recreated", `${this.url} was replaced during a write, which was undone`), before);
    }
    // A session that may not write may not use up IDs either.
    if (!this.mayWrite) outbox.take(({ refused }) => refused);
    this.replaceDocument(message, recovery.replacing || creation ? "recreated" : "refused", (doc, base) =>
      creation?.orOpen ? recovery.transplant(before, doc, base, creation.state) : recovery.rebuild(before, doc, base, delivered),
    );
  }

  /** Continues on a new document. `fill` gives it the hub's state, `base`, and the edits, and returns their new IDs. */
  private replaceDocument({ missing, position }: MessageOf<"subscribed">, cause: Cause, fill: (doc: Y.Doc, base: Uint8Array[]) => (id: Y.ID) => Y.ID): void {
    const { gc, gcFilter, guid, meta } = this.doc;
    const doc = new Y.Doc({ gc, gcFilter, guid, meta });
    const base = missing.map(({ update }) => unmarked(update));
    const translate = fill(doc, base);
    this.markIncarnation(doc, position.incarnation);
    this.journal?.replace(this.rights.metadata, position.incarnation, base, this.outbox.items);
    this.host.replaceDocument(doc, translate, cause);
    this.host.seal();
    this.host.emit("pending", this.pending);
  }

  private reportRefusals(): void {
    for (const notice of this.recovery.takeNotices()) {
      this.trace("object", "hyperty", `refused: ${notice.error.reason}`);
      this.host.emit("refused", { ...notice, doc: this.doc });
    }
  }

  // ---- The channel ----

  private setChannel(channel: number): void {
    this.wire.channels.delete(this.channel);
    this.channel = channel;
    if (channel !== 0) this.wire.channels.set(channel, this);
  }

  private openChannel(channel: number): void {
    clearTimeout(this.retry);
    this.retry = undefined;
    this.setChannel(channel);
    this.outbox.rewind();
    this.host.channelOpened();
    this.sendQueue();
    this.reportSynced();
  }

  private closeChannel(): void {
    this.setChannel(0);
    this.outbox.rewind();
  }

  /** Ends the channel and subscribes on a new one. `whole`: ask for the hub's whole state. */
  private reopen(whole = false): void {
    this.whole = whole;
    clearTimeout(this.retry);
    this.retry = undefined;
    if (this.channel !== 0) this.wire.send({ type: "unsubscribe", request: 0, channel: this.channel });
    this.closeChannel();
    this.wire.resubscribe(this.url);
  }

  private retryLater(): void {
    this.retry ??= setTimeout(() => this.reopen(), RETRY_PAUSE);
  }

  private reportSynced(): void {
    this.host.seal();
    if (this.pending > 0 || this.channel === 0 || this.rebuilding) return;
    this.retries = 0;
    this.recovery.noteSynced();
    this.host.emit("synced", null);
  }

  private trace(from: Trace["from"], to: Trace["to"], message: string, by = this.wire.identity): void {
    this.wire.trace?.({ from, to, message, url: this.url, by });
  }
}
