// The protocol side of one data object: its channel, its position in the hub's log, and its queue.
//
// Local updates are queued and sent one by one; the hub acknowledges them cumulatively once they are
// stored. After a lost connection the replica subscribes again from its position and sends what is
// still queued; the hub skips what it already has. Whenever that is not enough, recovery/ rebuilds the document.
import * as Y from "yjs";
import { Recovery } from "../recovery/recovery.js";
import type { Copy, RebuildOptions } from "../recovery/recovery.js";
import { isPeerUrl } from "../base/address.js";
import { errorFrom, SynclineError, undisturbed } from "../base/error.js";
import type { Message, MessageOf, Part, Position } from "../protocol/codec.js";
import type { MayWrite, Subscribed } from "../protocol/metadata.js";
import { Selection } from "../protocol/selection.js";
import type { Cause } from "../document/changes.js";
import { isUnusedRoom } from "../document/creation.js";
import type { Creation } from "../document/creation.js";
import {
  baseOf,
  clocksOf,
  isOfAnother,
  markRefused,
  stateOf,
  unmarked,
} from "../document/incarnation.js";
import { Remote } from "../document/remote.js";
import { documentOf, tidiesUp } from "../document/updates.js";
import { viewOf, viewOfDocument } from "../document/view_mark.js";
import { DoublingWarning } from "../writing/peers/doubling_warning.js";
import { editOf } from "../queue/capture.js";
import type { Capture } from "../queue/capture.js";
import { endsWithDocument } from "../queue/edit.js";
import type { Queued } from "../queue/edit.js";
import type { Outbox } from "../queue/outbox.js";
import { hasMore } from "../queue/queue.js";
import type { DataObjectEvents } from "../rejected/events.js";
import { Notices } from "../rejected/notices.js";
import type { Notice } from "../rejected/notices.js";
import { clocksAlong } from "../rejected/overtaken.js";
import type { Accepted } from "../rejected/overtaken.js";
import { ReportedUnits } from "../rejected/reported.js";
import type { Compactions } from "../recovery/compaction.js";
import { hasDependents, meetsRival, reactionTo } from "../recovery/reaction.js";
import type { Reaction } from "../recovery/reaction.js";
import type { Rebased, Trial } from "../recovery/rebase.js";
import type { Journal, StoredCopy } from "../storage/journal.js";
import { Channel } from "./channel.js";
import { findingsFor } from "./divergence.js";
import { Grant, noGrantError } from "./grant.js";
import { Inbox } from "./inbox.js";
import { takeIn } from "./intake.js";
import { Lineage } from "./lineage.js";
import { OwnerWait } from "./owner_wait.js";
import { PendingDeletion } from "./pending_deletion.js";
import { planAnswer, planCatchUp, planReader } from "./plan.js";
import type { CatchUp, Want } from "./plan.js";
import { Rights } from "./rights.js";
import { Sender } from "./sender.js";
import { UnqueuedContent } from "./unqueued.js";
import { tracerFor } from "./wire.js";
import type { Tracer, Wire } from "./wire.js";
import { Attachment } from "./attachment.js";
import type { AttachmentOwner } from "./attachment.js";

/**
 * What a replica needs from its data object.
 * @shortKeys
 */
export interface ReplicaHost {
  doc(): Y.Doc;
  /** Queues the view writes of this turn. */
  seal(): void;
  /** Continues on a rebuilt document. */
  replaceDocument(rebuilt: Rebased, cause: Cause): void;
  channelOpened(): void;
  /** Handles a message about presence, an event or a call. */
  received(message: Message): void;
  /** Returns whether the event has a listener. */
  emit<N extends keyof DataObjectEvents>(name: N, event: DataObjectEvents[N]): boolean;
  end(error: SynclineError): void;
}

export class Replica {
  readonly rights: Rights;
  readonly channel: Channel;
  readonly attachment: Attachment;
  readonly trace: Tracer;
  /** How much of the hub's log the replica has received. Null until it has subscribed. */
  position: Position | null = null;
  readonly lineage: Lineage;
  readonly selection = new Selection();
  readonly ownerWait: OwnerWait;
  readonly grant: Grant;

  private readonly sender: Sender;
  private readonly outbox: Outbox;
  private readonly doubling: DoublingWarning | null;
  private readonly inbox: Inbox;
  private readonly unqueued: UnqueuedContent;
  private readonly notices: Notices;
  private readonly recovery: Recovery;
  /** The last read of the storage, while a rebuild is due because it did not fit the document. */
  private unapplied: StoredCopy | null = null;

  constructor(
    private readonly wire: Wire,
    private readonly url: string,
    private readonly host: ReplicaHost,
    readonly journal: Journal | null,
    owner: AttachmentOwner,
  ) {
    this.channel = new Channel(wire, this);
    this.attachment = new Attachment(this, owner);
    this.trace = tracerFor(wire, url);
    this.ownerWait = new OwnerWait(url, (error) => host.emit("waiting", error));
    this.grant = new Grant(this, host);
    this.sender = new Sender(this, {
      pending: () => host.emit("pending", this.pending),
      provisionalIsDue: () => this.rebuild({ wait: false }),
      tooLarge: (item, error) => this.reject(item, error, [], this.mayWrite ? "divide" : "reject"),
    });
    this.outbox = this.sender.outbox;
    this.unqueued = new UnqueuedContent(this.outbox, this.channel, journal !== null);
    this.rights = new Rights(wire, url, () => this.channel.isOpen);
    this.doubling = isPeerUrl(url) ? new DoublingWarning(url) : null;
    const reported = journal?.reported ?? new ReportedUnits();
    this.notices = new Notices(
      url,
      wire.rejected,
      () => this.recovery.history(),
      (writes) => reported.admit(writes, this.lineage.incarnation),
    );
    this.recovery = new Recovery(this.outbox, this.rights.foresight, this.notices, (item, edit) =>
      this.sender.post(item, edit),
    );
    this.inbox = new Inbox(host, this.outbox, this.recovery, this.notices, this.selection, (edit) =>
      this.sender.enqueue(edit),
    );
    this.lineage = new Lineage(this, wire, url, this.inbox, this.outbox);
  }

  get doc(): Y.Doc {
    return this.host.doc();
  }

  get mayWrite(): boolean {
    return this.rights.metadata.mayWrite !== "none";
  }

  /** The position from which a rebuild needs the log. Null if it needs the whole state. */
  get basePosition(): Position | null {
    return this.recovery.base.position;
  }

  /** The document without the queued edits, if that is known, and otherwise with them. */
  get confirmedDoc(): Y.Doc {
    // Another tab may have stored a base with other IDs.
    if (this.rebuilding) return this.doc;
    const { base } = this.recovery;
    const updates = this.unqueued.stored?.() ?? (base.isComplete ? base.updates : null);
    return updates ? documentOf(updates) : this.doc;
  }

  get pending(): number {
    return this.outbox.items.length;
  }

  get compactions(): Compactions {
    return this.recovery.compactions;
  }

  get rebuilding(): boolean {
    return this.recovery.active;
  }

  /** Whether the document, or a stored edit, is known to predate a compaction. */
  get compacted(): boolean {
    return this.compactions.wanted.length > 0;
  }

  /** Returns a test for whether the hub has answered everything that is queued now. */
  watchQueue(): () => boolean {
    const { last } = this.outbox;
    return () => {
      // The content of a document from elsewhere is queued only when the hub has said what it lacks.
      const known =
        this.position !== null || (this.doc.store.clients.size === 0 && !this.lineage.creation);
      const isCurrent = known && !this.rebuilding && !this.compacted;
      return (isCurrent || this.grant.error !== null) && this.outbox.first > last;
    };
  }

  // ---- Opening ----

  /** Continues from the storage. Without `all`, it takes only what other tabs have added to this document. */
  restore(copy: StoredCopy, all: boolean): void {
    const { host, inbox, outbox, pending } = this;
    host.seal();
    this.recovery.dropPaused();
    if (all) this.unqueued.stored = copy.confirmed;
    this.compactions.stored = {
      incarnation: copy.incarnation,
      maps: copy.maps,
      crossings: copy.crossings,
    };
    if (copy.creation) this.lineage.propose(copy.creation);
    if (copy.metadata) {
      Object.assign(this.selection, { wanted: copy.only, held: copy.only, view: copy.view });
      this.rights.learn(copy.metadata);
      this.lineage.mark(this.doc, copy.incarnation);
    }
    const apply = (updates: Uint8Array[], own: boolean): void =>
      own ? inbox.applyStored(updates, this.wire.identity) : inbox.applyStoredBase(updates);
    const { recovery, doc } = this;
    const { incarnation } = this.lineage;
    const journal = this.journal!;
    const needsRebuild = takeIn(copy, { outbox, recovery, journal, doc, incarnation, apply }, all);
    if (all) this.unapplied = needsRebuild ? copy : null;
    if (needsRebuild) recovery.begin({ wait: false });
    if (this.pending !== pending) host.emit("pending", this.pending);
    this.wire.touch(this.url);
  }

  /** Writes the whole copy to a storage that has lost it. */
  storageCleared(): void {
    const { base } = this.recovery;
    this.host.seal();
    // The document also has the queued edits. That does no harm, since a rejection asks the hub for its state.
    const state = (): Uint8Array =>
      stateOf(base.isComplete && !this.rebuilding ? documentOf(base.updates) : this.doc);
    this.journal?.rewrite(
      this.lineage.confirmed ? { metadata: this.rights.metadata, state: state() } : null,
      this.lineage.creation,
      this.outbox.items,
    );
  }

  /** Rebuilds the document from the stored state, unless one of the stored edits must wait for the hub. */
  rebaseStored(copy: StoredCopy): void {
    const { doc, recovery } = this;
    const { incarnation, creation } = this.lineage;
    const rebuilt = recovery.rebaseOffline(
      doc,
      incarnation,
      creation ? { ...copy, confirmed: () => [creation.state] } : copy,
    );
    if (!rebuilt) return;
    this.unqueued.stored = () => rebuilt.state;
    this.install(rebuilt, incarnation, null);
  }

  /** The hub would send another part of the object than the document has. */
  viewChanged(): void {
    this.recovery.viewChanged();
  }

  /** The connection is gone, and the channel with it. */
  disconnected(): void {
    this.closeChannel();
    this.attachment.want = "changes";
    this.recovery.disconnected(this.position);
  }

  /** Ends the subscription. Edits that can never reach the hub are kept as rejected. */
  stop(error: SynclineError): void {
    this.closeChannel();
    this.channel.cancelRetry();
    if (error instanceof PendingDeletion) return;
    // Any other denial may pass, so the stored copy outlives it.
    const isFinal = error.code === 410 || error.reason === "kicked";
    const isRejection = this.rejectsEditsAt(error);
    // The user's own deletion gives up her edits.
    if (error.code === 410 && this.wire.leaving.has(this.url)) this.recovery.abandon(this.doc);
    else if (
      isFinal ||
      isRejection ||
      (!this.journal && (error.code === 403 || error.code === 404))
    )
      this.notices.add(error, [], this.recovery.abandon(this.doc));
    if (isRejection) this.journal?.forgetEdits();
    if (isFinal) this.journal?.erase();
    else if (error.reason === "denied" && this.lineage.confirmed)
      this.journal?.described(
        { ...this.rights.metadata, mayWrite: "none" },
        this.lineage.incarnation,
      );
    this.reportRejections(({ edit }) => edit !== null);
  }

  /** Whether the edits of a copy that ends with `error` become rejected edits. An upgraded program continues with its edits. */
  rejectsEditsAt({ code, reason }: SynclineError): boolean {
    return code === 410 || (code === 403 && reason !== "upgrade_required");
  }

  /** Gives up an object that the hub will not create. With `keptAs`, its content becomes a rejected edit. */
  abandon(keptAs: SynclineError | null): void {
    this.host.seal();
    this.outbox.take(() => true);
    if (keptAs) this.notices.addCopy(keptAs, this.doc);
    this.journal?.clear();
  }

  // ---- The answer to a subscription ----

  /** `earlier`: a previous request may have created the object, so the replica must still subscribe. */
  created(
    { channel, epoch, owner, access, position }: MessageOf<"created">,
    earlier: boolean,
  ): void {
    // This message does not say how much the session may write.
    this.rights.learn({ owner, access, epoch, mayWrite: "all" }, !this.wire.link.privileged);
    const { state } = this.lineage.creation!;
    if (this.lineage.confirmed) {
      this.continueAs(position.incarnation, Y.encodeStateVector(this.doc));
      // The subscription shows what else the hub lacks.
      earlier = true;
    } else {
      this.lineage.mark(this.doc, position.incarnation);
      this.journal?.described(this.rights.metadata, position.incarnation);
      this.journal?.received(state);
    }
    if (!earlier) this.recovery.created(state, position);
    this.lineage.creation = null;
    this.attachment.want = "changes";
    if (earlier || this.rebuilding || this.selection.wanted) return void this.attachment.attach();
    this.position = position;
    this.openChannel(channel);
  }

  /** Makes this a copy of the object that has replaced the lost one with the same IDs. */
  private continueAs(incarnation: string, hubStateVector: Uint8Array): void {
    const { doc, rights, outbox } = this;
    if (rights.metadata.durable) this.keepStoredCopy(incarnation, hubStateVector);
    this.lineage.mark(doc, incarnation);
    this.journal?.replace(
      { metadata: rights.metadata, incarnation, state: stateOf(doc), maps: [] },
      outbox.items,
      doc,
    );
  }

  /** Carries out the decisions of plan.ts. `wanted`: what `open` would have created. */
  subscribed(message: Subscribed, wanted: Creation | null): void {
    this.host.seal();
    if (isUnusedRoom(message)) this.lineage.fill(wanted);
    this.closeChannel();
    this.channel.open(message.channel);
    const { doc } = this;
    const { want } = this.attachment;
    const clocks = Y.decodeStateVector(message.state_vector);
    const to = message.position.incarnation;
    if (this.lineage.hasReturned(message, clocks)) {
      this.lineage.creation = null;
      this.continueAs(to, message.state_vector);
    }
    const from = this.lineage.incarnationAt(to);
    const isReplaced = this.lineage.isReplacedBy(to);
    const mapped = from === to ? null : this.compactions.get(from, to);
    if (isReplaced && !this.notices.replacing) {
      if (!mapped) {
        this.compactions.want(from);
        return this.reopen();
      }
      if (mapped?.answer.lost) this.keepLostCopy(message);
    }
    const { creation } = this.lineage;
    const compaction = isReplaced ? null : mapped;
    const isSameObject = this.lineage.beganAsHubObject(compaction, clocks);
    const sharesIds = isSameObject && !compaction;
    const changesView = viewOf(clocks) !== viewOfDocument(doc) && clocksOf(doc).size > 0;
    let plan = planAnswer({
      want,
      lacksIdMaps: this.recovery.wantIdMaps(from, to),
      sharesIds,
      isOfAnother: !this.notices.replacing && isOfAnother(doc.store.clients.keys(), this.url, to),
      needsRebuild: this.rebuilding || changesView,
    });
    if (plan === "ask for maps") return this.reopen();
    if (plan === "recreated") return this.recreated(to);

    this.rights.subscribed(message);
    this.attachment.want = "changes";
    if (changesView) this.viewChanged();
    if (plan === "resume") plan = this.resume(message, clocks, want);
    switch (plan) {
      case "resume":
        return this.followSelection();
      case "ask again":
        return this.reopen();
      case "rebase":
        if (sharesIds)
          this.unqueued.queueLost(doc, message, this.mayWrite && !this.lineage.creation);
        return this.rebase(message, { doc, creation: isSameObject ? null : creation, compaction });
    }
  }

  /** Continues on the same document, or else begins a rebuild. Returns the plan that it has followed. */
  private resume(message: Subscribed, clocks: Map<number, number>, want: Want): CatchUp["plan"] {
    const { url, doc, outbox, recovery, unqueued, mayWrite } = this;
    outbox.confirm(clocks, doc);
    // The catch-up changes what these two depend on.
    const deletes = unqueued.mayHaveDeletions(doc, message);
    const own = this.position === null;
    const findings = findingsFor(
      { url, doc, outbox, base: recovery.base, mayWrite, isGuarded: this.rights.isGuarded },
      message,
      clocks,
    );
    const { plan, isTainted } = planCatchUp(findings, want);

    // A hub that was restored from a backup may have lost a part of the confirmed state.
    if (isTainted || hasMore(doc, message.state_vector, outbox.items)) recovery.distrust();
    recovery.subscribed(message, plan === "resume");
    if (plan === "resume") this.catchUp(message);
    unqueued.queueAll(doc, message, { maySend: mayWrite && !this.lineage.creation, own, deletes });
    if (plan !== "resume") recovery.begin({ wait: isTainted });
    else if (mayWrite) this.resumed(message);
    else this.resumeAsReader(message, deletes, want);
    return plan;
  }

  private catchUp({ complete, position, missing, state_vector }: Subscribed): void {
    this.lineage.creation = null;
    this.compactions.clear();
    this.position = position;
    this.lineage.mark(this.doc, position.incarnation);
    const clocks = Y.decodeStateVector(state_vector);
    this.selection.hold(viewOf(clocks));
    this.journal?.select(this.selection.held, this.selection.view);
    this.journal?.described(this.rights.metadata, position.incarnation);
    this.journal?.setLost(false);
    const log = missing.map(({ update }) => update);
    // The hub rejects all edits of a reader, who would be told twice.
    const along = this.mayWrite ? clocksAlong(log, clocks, this.outbox.items) : [];
    const accepted = along.map((each) => ({ clocks: each, isLog: complete }));
    this.inbox.compareAhead(log, accepted);
    this.apply(missing, accepted);
  }

  private resumeAsReader(message: Subscribed, mayDelete: boolean, want: Want): void {
    const changes = this.unqueued.ofReader(this.doc, message, mayDelete);
    switch (planReader(changes, want)) {
      case "resume":
        return this.resumed(message);
      case "ask again":
        this.position = null;
        return this.reopen("state");
      case "revert": {
        const error = this.rights.denied("; changes made offline were undone");
        this.notices.addUpdate(error, [], changes.update(), this.doc);
        return this.rebuild({ wait: true });
      }
    }
  }

  private resumed({ channel }: Subscribed): void {
    this.openChannel(channel);
    this.host.emit("access", null);
    this.reportRejections();
  }

  private rebase(message: Subscribed, copy: Pick<Copy, "doc" | "creation" | "compaction">): void {
    if (this.attachment.postponesRebuild()) return this.reopen();
    const { mayWrite, channel } = this;
    const hasStorage = this.journal !== null;
    const isNew = this.position === null && !hasStorage;
    const result = this.recovery.start(
      { ...copy, mayWrite, bytesMax: channel.bytesMax, hasStorage, isNew },
      message,
    );
    if (!result) return this.reopen();
    this.position = message.position;
    channel.cancelRetry();
    this.continueRebuild(result);
  }

  // ---- Local updates ----

  /** Whether a transaction must not be sent. A reader may not send the formats that Yjs cleans up by itself. */
  ignores(transaction: Y.Transaction): boolean {
    return (
      transaction.origin instanceof Remote ||
      (this.inbox.applying && !this.mayWrite && tidiesUp(transaction))
    );
  }

  captured(update: Uint8Array, capture: Capture): void {
    this.trace("hyperty", "object", "change");
    this.trace("object", "syncer", "report change");
    // A persistence provider may apply its content at any time.
    const clients = capture.clients.map(({ client }) => client);
    if (this.position && isOfAnother(clients, this.url, this.position.incarnation))
      return this.recreated(this.position.incarnation);
    const edit = editOf(update, this.doc, capture, this.selection.view !== "");
    if (!edit.relayed) this.rights.foresight.noteAuthor(update, this.wire.identity, this.doc);
    this.doubling?.check(edit, this.doc);
    edit.unaware = this.recovery.hidesEdits;
    this.wire.touch(this.url, "local");
    this.sender.enqueue(edit);
  }

  private acknowledged(upto: number): void {
    // The queue and the stored edits stay as they were made until the rebuild replaces all of them at once.
    const items = this.outbox.acknowledged(upto, { keep: this.rebuilding });
    if (items.length === 0) return;
    this.trace("bus", "syncer", "acknowledge");
    if (this.rebuilding) {
      for (const item of items)
        if (!this.recovery.outcomeOf(item)) this.recovery.settle(item, { kind: "accepted" });
      return this.continueRebuild(this.recovery.resume());
    }
    for (const { update } of items) this.recovery.confirm(update);
    this.advanceConfirmed();
    this.journal?.acknowledged(items.flatMap(({ keys }) => keys));
    this.host.emit("pending", this.pending);
    this.sender.answered();
    this.reportSynced();
  }

  // ---- Messages from the hub ----

  received(message: Message): void {
    this.host.seal();
    // A channel that was ended for a rebuild still brings the answers to its updates.
    const isAnswer = message.type === "ack" || message.type === "update_refused";
    if ("channel" in message && message.channel !== this.channel.id && !isAnswer) return;
    switch (message.type) {
      case "updated":
        return this.updated(message);
      case "ack":
        if (message.channel === this.channel.id) this.advance(message.seq);
        return this.acknowledged(message.upto);
      case "update_refused":
        return this.updateRefused(message);
      case "current":
        return this.advance(message.seq);
      case "changed": {
        const { owner, access, epoch } = message;
        this.rights.learn({ owner, access, epoch, mayWrite: message.may_write as MayWrite });
        this.journal?.described(this.rights.metadata, this.lineage.incarnation);
        return void this.host.emit("access", null);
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
    if (this.rebuilding) {
      for (const { update } of message.parts) this.recovery.received(unmarked(update));
    } else if (message.parts.some(({ update }) => this.outbox.collides(update, this.doc))) {
      return this.rebuild({ wait: false });
    } else {
      this.apply(message.parts);
      this.reportRejections();
    }
    this.advance(message.seq);
    // The position may include a queued edit whose acknowledgement is still to come.
    if (this.pending === 0) this.advanceConfirmed();
  }

  private advanceConfirmed(): void {
    this.host.seal();
    if (this.position && this.channel.isOpen && !this.rebuilding)
      this.recovery.reached(this.position, this.doc);
  }

  /** `accepted`: the hub's clocks with each part, at a catch-up. */
  private apply(parts: Part[], accepted: Accepted[] = []): void {
    for (const [at, { by, update }] of parts.entries()) {
      this.trace("bus", "syncer", "post report change", by);
      this.trace("syncer", "object", "change", by);
      this.rights.foresight.noteAuthor(update, by, this.doc);
      const content = unmarked(update);
      this.journal?.received(content);
      this.wire.touch(this.url, "remote");
      this.inbox.applyRemote([content], by, accepted[at], at + 1 < parts.length);
    }
  }

  /** Whether the copy shows the hub's updates up to `seq`. */
  hasReached(seq: number): boolean {
    return !this.rebuilding && this.position !== null && this.position.seq >= seq;
  }

  private advance(seq: number): void {
    if (this.position && seq > this.position.seq)
      this.position = { incarnation: this.position.incarnation, seq };
  }

  private unsubscribed({ code, reason }: MessageOf<"unsubscribed">): void {
    this.closeChannel();
    if (code === 503 && reason === "compacted") {
      this.compactions.want(this.lineage.incarnation);
      return this.reopen();
    }
    if (reason === "view_changed" || reason === "schema_changed") return this.reopen();
    if (code === 503) return this.channel.retryLater();
    if (reason === "no_grant") return this.attachment.loseGrant(noGrantError(this.url));
    const message = `the hub ended the subscription to ${this.url} (${reason})`;
    // An explanation may follow the reason: "kicked: be kind".
    this.host.end(new SynclineError(code, reason.replace(/:.*/s, ""), message));
  }

  // ---- Rejections ----

  private updateRefused(message: MessageOf<"update_refused">): void {
    const item = this.outbox.refused(message.sequence);
    if (!item || this.recovery.outcomeOf(item)) return;
    const { reason, paths } = message;
    this.trace("bus", "syncer", `refuse: ${reason}`);
    // Other clients restore their own lost content when they reconnect.
    const needsOthers =
      item.relayed &&
      (reason === "client_id_taken" || reason === "gap") &&
      message.channel === this.channel.id;
    const waitsForOthers = needsOthers ? this.channel.waitForOthers(reason) : undefined;
    const { rebuilding, mayWrite } = this;
    const reaction = reactionTo(message, item, {
      waitsForOthers,
      rebuilding,
      mayWrite,
      hasStorage: this.journal !== null,
      hasDependents: () => hasDependents(item.update, this.doc, this.outbox.items),
    });
    if (reaction === "retry")
      return message.channel === this.channel.id ? this.channel.retryLater() : undefined;
    const error = errorFrom(message);
    if (reaction !== "delete in place") return this.reject(item, error, paths, reaction);
    this.outbox.take((each) => each === item);
    this.notices.addUpdate(error, paths, item.update, this.doc);
    const deletes = new Uint8Array([0, ...message.deletes]); // an update without structs
    for (const update of [item.update, deletes]) this.recovery.confirm(update);
    this.inbox.apply([deletes]);
    this.reportRejections();
    this.host.emit("pending", this.pending);
    this.sender.answered();
    this.reportSynced();
  }

  private reject(item: Queued, error: SynclineError, paths: string[], reaction: Reaction): void {
    const { reason } = error;
    // Resent content may be a part of the confirmed state.
    if (item.relayed) this.recovery.distrust();
    const partly = reaction === "reject in part";
    if (partly || reaction === "rebuild") ++item.setbacks;
    const isResent =
      reaction === "rebuild" || (reaction === "divide" && this.outbox.split(item, this.doc));
    if (!meetsRival(reason)) undisturbed(() => markRefused(this.doc, this.url, new Remote(null)));
    if (!isResent) this.recovery.settle(item, { kind: "rejected", error, paths, partly });
    this.rebuild({ wait: !meetsRival(reason), isRejection: true });
  }

  /** Keeps the document as a rejected edit, because the hub has lost its object and has another one at that URL. */
  private keepLostCopy({ position, state_vector }: Subscribed): void {
    const { doc, lineage, recovery } = this;
    if (!lineage.yieldsToNewObject()) return;
    // Another tab has kept it, or the new object was created from a copy with all that was acknowledged.
    const isKept = baseOf(this.compactions.stored.incarnation) === baseOf(position.incarnation);
    if (isKept || !hasMore(this.confirmedDoc, state_vector, [])) return;
    const error = this.notices.addLostCopy(doc);
    const ends = endsWithDocument(position.incarnation);
    // The document lacks those edits of other tabs that did not fit it.
    this.notices.addLost(
      error,
      recovery.abandon(doc, (item) => item.unapplied !== undefined && ends(item)),
    );
    recovery.abandon(doc, ends);
    this.unqueued.stored = null;
    recovery.begin({ wait: false });
  }

  /**
   * Keeps the stored copy of a lost object as a rejected edit, if it has more than the document and the
   * hub's `incarnation`. Call it before replacing that copy, since the other tabs then take it for kept.
   */
  private keepStoredCopy(incarnation: string, hubStateVector: Uint8Array): void {
    const { unapplied } = this;
    this.unapplied = null;
    if (!unapplied || baseOf(unapplied.incarnation) === baseOf(incarnation)) return;
    const stored = documentOf(unapplied.latest());
    if (hasMore(stored, hubStateVector, [{ update: stateOf(this.doc) }]))
      this.notices.addLostCopy(stored, true);
  }

  /** Nothing of a deleted object may be mixed into the new one at its URL. */
  private recreated(hubIncarnation: string): void {
    if (!this.notices.replacing) {
      const message = `${this.url} was deleted and created again; local changes to the old object were undone`;
      this.notices.add(
        new SynclineError(410, "recreated", message),
        [],
        this.recovery.abandon(this.doc, endsWithDocument(hubIncarnation)),
      );
    }
    this.rebuild({ wait: false });
  }

  // ---- Rebuilding ----

  /** Asks for the hub's state. The hub drops the updates that wait for a rejected one when their channel ends. */
  private rebuild(options: RebuildOptions): void {
    this.recovery.begin(options);
    if (!this.channel.isOpen) return;
    this.channel.unsubscribe();
    void this.attachment.attach();
  }

  /** Sends the next edits of the rebuild, or replaces the document. */
  private continueRebuild(rebuilt: Rebased | Trial | null): void {
    const { host } = this;
    if (!rebuilt) return;
    if ("steps" in rebuilt) return this.recovery.send(rebuilt);
    this.lineage.creation = null;
    this.selection.hold(viewOfDocument(rebuilt.doc));
    this.journal?.select(this.selection.held, this.selection.view);
    this.install(rebuilt, this.position!.incarnation, this.position);
    host.seal();
    host.emit("pending", this.pending);
    host.channelOpened();
    this.sender.sendQueue();
    this.followSelection();
    host.emit("access", null);
    this.reportRejections();
    this.reportSynced();
  }

  /** Continues on a rebuilt document, in the storage and in the program. */
  private install(rebuilt: Rebased, incarnation: string, position: Position | null): void {
    const { journal, compactions } = this;
    const { doc, state, merged, crossings } = rebuilt;
    const cause = this.recovery.finish(rebuilt, position);
    if (compactions.get(this.lineage.incarnation, incarnation)?.answer.lost)
      this.keepStoredCopy(incarnation, Y.encodeStateVector(doc));
    this.unapplied = null;
    if (incarnation) this.lineage.mark(doc, incarnation);
    journal?.keepPast(merged, crossings);
    journal?.replace(
      this.lineage.creation ?? {
        metadata: this.rights.metadata,
        incarnation,
        state: state[0]!,
        maps: compactions.keep(incarnation),
      },
      this.outbox.items,
      doc,
    );
    compactions.clear();
    this.wire.touch(this.url, "remote");
    this.host.replaceDocument(rebuilt, cause);
  }

  private reportRejections(filter: (notice: Notice) => boolean = () => true): void {
    for (const notice of this.notices.take().filter(filter)) {
      this.trace("object", "hyperty", `refused: ${notice.error.reason}`);
      const event = { ...notice, doc: this.doc };
      const isHeard = this.host.emit("rejected", event);
      const rejection = { url: this.url, error: notice.error, edit: notice.edit };
      if (!this.wire.reportRejection(rejection, isHeard)) this.notices.warn(notice);
    }
  }

  // ---- The channel ----

  private openChannel(channel: number): void {
    this.channel.cancelRetry();
    this.channel.open(channel);
    this.outbox.rewind();
    this.host.channelOpened();
    this.sender.sendQueue();
    this.reportSynced();
  }

  private closeChannel(): void {
    this.channel.close();
    this.outbox.rewind();
    this.recovery.interrupt();
  }

  /** Ends the channel and subscribes on a new one. */
  reopen(want: Want = "changes"): void {
    this.attachment.want = want;
    this.channel.unsubscribe();
    this.closeChannel();
    void this.attachment.attach();
  }

  private followSelection(): void {
    // A provisional edit is reapplied once more, which takes a document that has its places.
    if (!this.selection.isHeld && !this.outbox.items.some(({ original }) => original))
      this.reopen();
  }

  private reportSynced(): void {
    this.host.seal();
    if (this.pending > 0 || !this.channel.isOpen || this.rebuilding) return;
    this.channel.synced();
    this.host.emit("synced", null);
  }
}
