// A data object as programs use it: its document, its view, its presence and its events.
// replica.ts keeps it in sync with the hub.
import { applyAwarenessUpdate } from "y-protocols/awareness";
import type { Awareness } from "y-protocols/awareness";
import * as Y from "yjs";
import { isPeerUrl } from "../base/address.js";
import { Emitter } from "../base/emitter.js";
import { malformed, SynclineError, undisturbed } from "../base/error.js";
import type { Json, Message } from "../protocol/codec.js";
import type { FileReference, Files, FileUrlOptions, StoredFile, UploadOptions } from "../protocol/files.js";
import type { MayWrite } from "../protocol/metadata.js";
import { Questions } from "../protocol/questions.js";
import type { Answerer } from "../protocol/questions.js";
import { changesOf, shortenPathSearches } from "../document/changes.js";
import type { Cause } from "../document/changes.js";
import { difference } from "../document/document_difference.js";
import { plain } from "../document/json.js";
import { Presence } from "../document/presence.js";
import { Remote } from "../document/remote.js";
import { openTransaction, unfinishedTransactions } from "../document/transactions.js";
import { Draft } from "../writing/draft.js";
import { LocalUpdates } from "../writing/local_updates.js";
import { isUndoManager, restoredBy } from "../writing/restorations.js";
import { Rollback } from "../writing/rollback.js";
import { WITHOUT_UNDO } from "../writing/without_undo.js";
import { WriteLog } from "../writing/write_log.js";
import { Swaps } from "../view/assign/swaps.js";
import { nodeOf } from "../view/node.js";
import { Observer } from "../view/observe/delivery.js";
import { ViewTree } from "../view/tree.js";
import type { DataObjectEvents } from "../rejected/events.js";
import type { RejectedEdit } from "../rejected/rejected.js";
import type { Rebased } from "../recovery/rebase.js";
import type { Succession } from "../recovery/succession.js";
import type { Journal } from "../storage/journal.js";
import type { AttachmentOwner } from "../replica/attachment.js";
import { Replica } from "../replica/replica.js";
import type { Wire } from "../replica/wire.js";
import type { Attachments, AttachOptions, DownloadOptions } from "./offline/attachments.js";
import { ValueUpdates } from "./value_updates.js";
import type { UpdateFunction, UpdateOptions } from "./value_updates.js";

/** The content of an object whose type is not given. */
export type Content = Record<string, any>;

export interface TransactOptions {
  /** If false, the edit stays out of the undo history. That throws 400 inside a transaction without this option. */
  undo?: boolean | undefined;
}

/** A live copy of a shared object. `T` is the type of its content; it is not checked at run time. */
export class DataObject<T extends object = Content> extends Emitter<DataObjectEvents> {
  /** @internal */
  readonly replica: Replica;
  /** @internal */
  readonly valueUpdates: ValueUpdates;
  /** @internal Called for a rebuilt document, before the program can write to it. */
  onReplaced: ((succession: Succession | null) => void) | null = null;
  /** @internal Called after that. It runs the program's observers. */
  onReplacedForEditor: ((translate: Rebased["translate"], keepsIds: boolean) => void) | null = null;

  private document!: Y.Doc;
  private updates!: LocalUpdates;
  private presence!: Presence;
  /** The channel of the last presence message. */
  private presenceChannel = 0;
  private tree: ViewTree | null = null;
  /** The last transaction in which the view changed. */
  private viewed: Y.Transaction | null = null;
  /** Whether `changed` events are computed. They are costly, so that starts with the first listener. */
  private reporting: boolean;
  private over: SynclineError | null = null;
  private readonly questions = new Questions(
    () => this.replica.channel.id,
    (message) => this.wire.send(message),
  );

  /** @internal Use Syncer's open(), create() or subscribe(). */
  constructor(
    private readonly wire: Wire,
    /** The object's URL in canonical form. */
    readonly url: string,
    doc: Y.Doc,
    journal: Journal | null,
    owner: AttachmentOwner,
    /** @internal */
    readonly attachments: Attachments,
  ) {
    super({ changed: 1, rejected: 1, rebuilt: 1, pending: 1, synced: 1, access: 1, event: 1, waiting: 1, deleted: 1, ended: 1 });
    this.reporting = wire.trace !== null;
    this.valueUpdates = new ValueUpdates(this, wire);
    this.replica = new Replica(
      wire,
      url,
      {
        doc: () => this.document,
        seal: () => this.seal(),
        replaceDocument: (...all) => this.replaceDocument(...all),
        channelOpened: () => {
          this.presence.renew();
          this.questions.opened();
        },
        received: (message) => this.received(message),
        emit: (name, event) => {
          wire.touch(url);
          return this.emit(name, event);
        },
        end: (error) => this.end(error),
      },
      journal,
      owner,
    );
    this.adopt(doc, {});
  }

  /**
   * The content as a plain object that is live at any depth: writes to it are shared, and other
   * clients' writes appear in it. It stays valid after `rebuilt`. A write throws 400 for a value that
   * cannot be shared, and 403 if the rules are known to forbid it.
   */
  get value(): T {
    this.tree ??= new ViewTree(this.document, {
      foresight: this.replica.rights.foresight,
      swaps: new Swaps({
        isPartial: () => this.replica.selection.view !== "",
        mayLackPartOf: (map, key) => this.replica.rights.mayLackPartOf(map, key, this.replica.selection.held),
      }),
      typedForms: this.wire.typedForms,
      strictLists: this.wire.strictLists,
      hasHub: !isPeerUrl(this.url),
      reporting: () => this.reporting,
      requireWriter: () => this.requireWriter(),
      object: this,
      write: (change, commit, checked) => this.write(change, commit, checked),
      writeQuietly: (type, change) => {
        this.requireWriter();
        return !this.replica.rights.foresight.judges && this.updates.writeQuietly(type, change);
      },
    });
    this.tree.refreshOpen();
    return this.tree.root.object as T;
  }
  /** The Yjs document. It is replaced at `rebuilt`, so bind editors to `editorDocument(object).doc`. */
  get doc(): Y.Doc {
    this.tree?.settle();
    return this.document;
  }
  /** The content as a Y.Map. It is replaced at `rebuilt`. */
  get data(): Y.Map<any> {
    return this.doc.getMap("data");
  }
  /**
   * Presence, as the awareness of y-protocols. It is replaced at `rebuilt`. A state of more than
   * 64 KiB of JSON throws `too_large` and leaves the previous one in place.
   */
  get awareness(): Awareness {
    return this.presence;
  }
  /** The owner's identity. */
  get owner(): string {
    return this.replica.rights.metadata.owner;
  }
  /** The name of the access preset, or the rule set. */
  get access(): Json {
    return this.replica.rights.metadata.access;
  }
  /** The object's JSON Schema, or null. */
  get schema(): Json {
    return this.replica.rights.metadata.schema;
  }
  /** How much this session may write. */
  get mayWrite(): MayWrite {
    return this.replica.rights.metadata.mayWrite;
  }
  /** Counts the changes of owner, access rules, roles and schema. */
  get epoch(): number {
    return this.replica.rights.metadata.epoch;
  }
  /** False if the hub keeps the object in memory only. */
  get durable(): boolean {
    return this.replica.rights.metadata.durable;
  }
  /** The number of local updates that the hub has not acknowledged. */
  get pending(): number {
    return this.replica.pending + (this.updates.batching || this.tree?.reordering ? 1 : 0);
  }
  /** The local edits that were undone, oldest first. They stay until `syncer.resume()` or `syncer.discard()`. */
  get rejected(): RejectedEdit[] {
    return this.wire.rejected.list(this.url);
  }
  /** Why the copy is no longer synchronised, or null while it is. */
  get ended(): SynclineError | null {
    return this.over;
  }
  /** Why the copy waits, or null: for the owner of an object that the hub has lost, or for a lost grant to return. */
  get waiting(): SynclineError | null {
    return this.over ? null : (this.replica.ownerWait.error ?? this.replica.grant.error);
  }
  /** A copy of the content. */
  toJSON(): T {
    return plain(this.data) as T;
  }

  override on<N extends keyof DataObjectEvents>(name: N, listener: (event: DataObjectEvents[N]) => void): () => void {
    if (name === "changed" && !this.reporting) {
      this.reporting = true;
      this.reportChanges();
    }
    return super.on(name, listener);
  }

  /**
   * Makes the writes of `body`, through `data` or `value`, as one edit: one message, one `changed`,
   * and accepted or rejected as a whole. Throws 403 if the rules are known to forbid any
   * of them. Then none is made, and the shared types that `body` inserted are empty. The same holds
   * if an exception leaves `body`, or a nested call.
   */
  transact<R>(body: (data: Y.Map<any>) => R, options?: TransactOptions): R {
    this.requireWriter();
    const origin = options?.undo === false ? WITHOUT_UNDO : null;
    const outer = openTransaction(this.document);
    if (origin && outer && outer.origin !== origin)
      throw malformed("a transaction is undone as a whole: pass { undo: false } to the outermost transact()");
    this.updates.seal();
    // Inside another transaction or its observers, the hub receives more at once than `body` writes.
    const alone = unfinishedTransactions(this.document).length === 0;
    const attempt = (transaction: Y.Transaction): R => {
      const result = body(this.data);
      this.tree?.settle();
      if (alone && transaction.local) this.check(transaction);
      return result;
    };
    return this.document.transact((transaction) => this.rollBackIfThrown(transaction, outer !== null, alone, attempt), origin);
  }

  /**
   * Reads the value at `pointer` from the hub, and stores what `change` makes of it, unless the value
   * has changed meanwhile. Then it tries again, so `change` may run several times. Resolves to the
   * stored value once this copy has it. Errors: 503 offline; 408 "deadline"; those of `Syncer.edit`.
   */
  update<V = any>(pointer: string, change: UpdateFunction<V>, options: UpdateOptions = {}): Promise<V> {
    return this.valueUpdates.update(pointer, change, options);
  }

  /**
   * Stores a file at the hub, outside the document. Resolves, once it is durable, to the reference that
   * the program writes into the object. Errors: 403, 413; 503 "offline".
   */
  upload(data: Blob | ArrayBuffer | ArrayBufferView, options: UploadOptions = {}): Promise<FileReference> {
    return this.wire.files.upload(this, data as Blob | BufferSource, options);
  }

  /**
   * As `upload`, but it resolves once the device has stored the bytes, also offline. The upload follows, and counts
   * as an unsent edit. If the hub rejects it, it becomes a rejected edit. Errors: 400, 403; 500 if the storage is full.
   */
  attach(data: Blob | ArrayBuffer | ArrayBufferView, options: AttachOptions = {}): Promise<FileReference> {
    return this.attachments.attach(this, data as Blob | BufferSource, options);
  }

  /** Fetches a file by its reference or ID, unless the device has it. Errors: 403; 404 "no_file"; 503 "offline". */
  download(file: Pick<FileReference, "file"> | string, options: DownloadOptions = {}): Promise<Blob> {
    return this.attachments.download(this, file, options);
  }

  /** Deletes the bytes that the option `keep` has stored. The hub's file stays. */
  forgetFile(file: Pick<FileReference, "file"> | string): Promise<void> {
    return this.attachments.forget(this, file);
  }

  /**
   * Resolves to an HTTP link to a file, for `<img>`, `<video>` and downloads. It holds no token, and has this syncer's right to
   * read, for at most two hours and no longer than its token. An unsent file, and a kept one offline, has a `blob:` URL.
   * Errors: as `download`; 400 "no_link_secret" from a cluster.
   */
  async fileUrl(file: Pick<FileReference, "file"> | string, options: FileUrlOptions = {}): Promise<string> {
    return (await this.attachments.link(this, file, options)).url;
  }

  /** @internal */
  get fileCalls(): Files {
    return this.wire.files;
  }

  /** Deletes a file, even if the object or its history refers to it. It cancels an unsent one, also offline. Errors: as `download`. */
  deleteFile(file: Pick<FileReference, "file"> | string): Promise<void> {
    return this.attachments.delete(this, file);
  }

  /** All files of the object. Needs the right `administer`. */
  files(): Promise<StoredFile[]> {
    return this.wire.files.list(this);
  }

  /** Resolves when the hub has acknowledged or rejected every local change and attached file so far. Rejects if the copy ends, waits for its owner, or has edits and no grant; also once for a rejection that neither a listener nor a storage has. */
  flush(): Promise<void> {
    const { requests } = this.attachments;
    return this.wire.unheard.after(Promise.all([this.flushEdits(), requests.has(this.url) && requests.flush(this.url)]), this.url);
  }

  /** @internal The same without the files. */
  flushEdits(): Promise<void> {
    if (this.over) return Promise.reject(this.over);
    this.seal();
    const { attachment, grant, ownerWait } = this.replica;
    if (ownerWait.error) return Promise.reject(ownerWait.error);
    grant.retry();
    const isSettled = this.replica.watchQueue();
    if (isSettled()) return Promise.resolve();
    return new Promise((resolve, reject) => {
      const check = (): unknown => isSettled() && finish();
      const turnedAway = (): void => finish(grant.error && isSettled() ? null : this.waiting);
      const off = [this.on("pending", check), this.on("synced", check), this.on("ended", (error) => finish(error)), attachment.on("turnedAway", turnedAway)];
      const finish = (error?: SynclineError | null): void => {
        off.forEach((end) => end());
        if (error) reject(error);
        else resolve();
      };
    });
  }

  /**
   * Answers requests for the object while this identity owns it, until the returned function is
   * called. `action` is "execute:METHOD", or "subscribe" for join requests to a private object.
   * To deny a join request, return `false` or throw. Throws 400 for "subscribe" on a `peer://` object.
   */
  handle(action: string, answerer: Answerer): () => void {
    if (action === "subscribe" && isPeerUrl(this.url))
      throw new SynclineError(400, "unsupported", `${this.url} gets no join requests: peers join by ticket or invitation`);
    return this.questions.handle(action, answerer);
  }

  /** @internal */
  get hub(): Wire["hub"] {
    return this.wire.hub;
  }

  /** @internal The number of the channel in use, or 0. */
  get channel(): number {
    return this.replica.channel.id;
  }

  /** @internal Emits the event for a rejected file. Returns whether it has a listener. */
  reportRejection(edit: RejectedEdit): boolean {
    return this.emit("rejected", { error: edit.error, paths: [], edit, doc: this.document });
  }

  /** @internal Queues the view writes of this turn. */
  seal(): void {
    this.tree?.literals.poll();
    this.updates.seal();
  }

  /** @internal */
  disconnected(): void {
    this.replica.disconnected();
    this.presence.disconnected();
  }

  /** @internal */
  end(error: SynclineError): void {
    if (this.over) return;
    this.seal();
    this.over = error;
    this.updates.stop();
    this.replica.stop(error);
    this.wire.touch(this.url);
    undisturbed(() => this.presence.destroy());
    if (error.code === 410) this.emit("deleted", error);
    this.emit("ended", error);
  }

  /** @internal Drops the content. REQUIRES: it has ended. */
  wiped(): void {
    this.replica.rights.learn({ owner: "", access: null, schema: null, mayWrite: "none" });
    this.replaceDocument({ doc: new Y.Doc(), translate: (id) => id, succession: () => null }, "recreated");
  }

  private requireWriter(): void {
    if (this.over) throw this.over;
    this.replica.rights.requireWriter();
  }

  private write(change: () => void, commit: (transaction: Y.Transaction) => void, mayThrow: (draft: Draft) => boolean): void {
    this.requireWriter();
    const separate = openTransaction(this.document) === null;
    this.updates.write((transaction) => {
      change();
      if (separate) this.check(transaction, mayThrow);
      this.viewed = transaction;
      commit(transaction);
    });
  }

  /** Takes the open transaction back and throws, if the rules forbid part of it. */
  private check(transaction: Y.Transaction, mayThrow?: (draft: Draft) => boolean): void {
    const denial = !this.replica.rebuilding && this.replica.rights.veto(transaction, mayThrow);
    if (!denial) return;
    this.tree?.takenBack();
    throw denial;
  }

  private rollBackIfThrown<R>(transaction: Y.Transaction, isPart: boolean, alone: boolean, attempt: (transaction: Y.Transaction) => R): R {
    const start = Observer.enqueued;
    return Rollback.run(transaction, isPart, () => attempt(transaction), (takeBack) => {
      const { tree } = this;
      tree?.settle();
      takeBack();
      tree?.takenBack();
      // Otherwise some of the records may be those of writes that stay.
      if (tree && alone) Observer.retract(start, ({ object }) => nodeOf(object)?.tree === tree);
    });
  }

  private received(message: Message): void {
    if (message.type === "presence") this.receivedPresence(message.channel, message.awareness);
    else if (message.type === "event") this.emit("event", { name: message.name, value: message.value, by: message.by });
    else if (message.type === "asked") void this.questions.asked(message);
  }

  private receivedPresence(channel: number, update: Uint8Array): void {
    // A channel's first message has all states. The hub does not report who left between two channels.
    if (channel !== this.presenceChannel) this.presence.keepOnly(update);
    this.presenceChannel = channel;
    applyAwarenessUpdate(this.presence, update, "remote");
  }

  private replaceDocument({ doc, translate, succession }: Pick<Rebased, "doc" | "translate" | "succession">, cause: Cause): void {
    const before = this.data;
    const presence = this.presence.getLocalState();
    const others = this.presence.encodeOthers();
    this.updates.stop();
    undisturbed(() => this.presence.destroy());
    this.adopt(doc, presence);
    this.tree?.reload(doc, translate);
    const carried = cause !== "recreated" && (this.onReplaced || this.onReplacedForEditor) ? succession() : null;
    this.onReplaced?.(carried);
    let changes = this.reporting ? difference(before, this.data, cause) : null;
    this.onReplacedForEditor?.(translate, carried !== null);
    this.emit("rebuilt", doc);
    // A listener of that event may have added the first one for changes.
    changes ??= this.reporting ? difference(before, this.data, cause) : [];
    // After the event, so that the listeners of the new awareness are notified.
    if (!this.over) undisturbed(() => applyAwarenessUpdate(this.presence, others, "remote"));
    if (changes.length > 0) this.emit("changed", changes);
  }

  private adopt(doc: Y.Doc, presence: Content | null): void {
    this.document = doc;
    doc.getMap("data"); // gives the root its type before updates arrive
    if (isPeerUrl(this.url)) WriteLog.of(doc).hot.deriveFirstUses();
    this.updates = new LocalUpdates(doc, {
      sealing: () => doc === this.document && this.tree?.settle(),
      transacted: (transaction) => doc === this.document && this.tree?.transacted(transaction),
      ignores: (transaction) => this.replica.ignores(transaction),
      captured: (update, clients, transaction) =>
        this.replica.captured(update, {
          clients,
          wholes: transaction ? undefined : this.tree!.edits.take(),
          knowsMoves: !transaction || transaction === this.viewed,
          isUndo: transaction && isUndoManager(transaction.origin),
          restored: transaction && restoredBy(transaction),
        }),
    });
    if (this.reporting) this.reportChanges();
    this.presence = new Presence(doc, presence, (awareness) => {
      const { channel } = this;
      if (channel !== 0) this.wire.send({ type: "presence", request: 0, channel, awareness });
    });
  }

  private reportChanges(): void {
    const { document, url, wire } = this;
    document.on("beforeObserverCalls", shortenPathSearches);
    this.data.observeDeep((events, { origin }) => {
      if (document !== this.document) return;
      const local = !(origin instanceof Remote);
      const by = local ? wire.identity : origin.by;
      if (!local) wire.trace?.({ from: "object", to: "hyperty", message: "report change", url, by: by ?? "" });
      const changes = changesOf(events, by, local);
      if (changes.length > 0) this.emit("changed", changes);
    });
  }
}
