// The objects that a syncer has open: one copy per URL.
import * as Y from "yjs";
import { Emitter } from "../base/emitter.js";
import { closedError, SynclineError } from "../base/error.js";
import { CACHED, CREATION, EDIT, OBJECT, REQUESTS } from "../base/records.js";
import { isTransient } from "../protocol/requests.js";
import { openRoomError } from "../document/creation.js";
import { editorDocuments } from "../document/duplicates.js";
import { firstDocument } from "../document/updates.js";
import { REJECTED } from "../rejected/rejected.js";
import { Journal } from "../storage/journal.js";
import type { RecordNotice } from "../storage/storage.js";
import type { Store } from "../storage/store.js";
import { isUnsent } from "../storage/unsent_index.js";
import { lacksGrant } from "../replica/grant.js";
import { PendingDeletion } from "../replica/pending_deletion.js";
import type { Wire } from "../replica/wire.js";
import { CreationOrder } from "./creation_order.js";
import { DataObject } from "./data_object.js";
import type { Attachments } from "./offline/attachments.js";
import type { StoredRequests } from "./offline/stored_requests.js";
import type { Session } from "./session.js";
import { StoredEdits } from "./stored_edits.js";
import { Subscription } from "./subscription.js";
import type { Intent } from "./subscription.js";
import { StatusWatch } from "./sync_status.js";
import type { SyncStatus } from "./sync_status.js";

/** Opens a copy with the paths that the storage has for it. */
const AS_STORED: Intent = { creation: null, patient: false, only: null };

/** `retry`: the program has said that rights may have returned. */
export class Subscriptions extends Emitter<{ retry: null }> {
  /** Null without a storage. */
  readonly stored: StoredEdits | null;
  readonly status: StatusWatch;
  readonly requests: StoredRequests;
  readonly creationOrder: CreationOrder;
  /** Set by the syncer, whose lists come later. */
  isListed = async (_url: string): Promise<boolean> => false;
  private readonly all = new Map<string, Subscription>();

  constructor(
    private readonly session: Session,
    private readonly wire: Wire,
    private readonly store: Store | null,
    private readonly attachments: Attachments,
    statusChanged: (status: SyncStatus | null) => void,
  ) {
    super();
    this.requests = attachments.requests;
    this.requests.on("changed", (url) => wire.touch(url));
    if (store) store.unsent.onChange = (url) => wire.touch(url);
    this.status = new StatusWatch(
      {
        copies: this.all,
        index: store?.unsent,
        rejected: wire.rejected,
        storedRequests: this.requests,
      },
      statusChanged,
    );
    wire.rejected.onChange = () => this.status.touch();
    wire.onTouch.push((url, change) => change ?? this.status.touch(url));
    this.stored = store && new StoredEdits(this, session, wire.hub, store.unsent);
    this.creationOrder = new CreationOrder(session, store, {
      unsentCreations: () =>
        new Map(
          this.objects.flatMap(({ url, replica: { lineage } }) =>
            lineage.creation ? [[url, lineage.creation]] : [],
          ),
        ),
      sendCopy: async (url) => (this.requests.isDeleting(url) ? undefined : this.stored!.send(url)),
    });
  }

  get objects(): DataObject[] {
    return [...this.all.values()].map(({ object }) => object);
  }

  get(url: string): Subscription | undefined {
    return this.all.get(url);
  }

  /** Whether a second object on `doc` would share its edits with the first. */
  isInUse(doc: Y.Doc): boolean {
    return editorDocuments.has(doc) || this.objects.some((object) => object.doc === doc);
  }

  /**
   * Returns the copy of `url`, and opens it if necessary. `doc` is the document to use. With
   * `intent.patient` the program persists that document itself, so the storage leaves it alone.
   */
  async open(url: string, intent: Intent, doc?: Y.Doc): Promise<DataObject> {
    const deletion = intent.creation && this.requests.undecided.get(url);
    if (deletion) await deletion;
    const known = this.all.get(url);
    if (doc && doc !== known?.object.doc && this.isInUse(doc))
      throw new SynclineError(
        409,
        "exists",
        `the Y.Doc for ${url} belongs to an open object or to its editor: pass a new one, or copy it with create()`,
      );
    if (!known) return this.add(url, intent, doc).use(intent);
    const creates = intent.creation?.orOpen === false;
    const isReused = !creates && (!doc || doc === known.object.doc);
    const error =
      isReused && openRoomError(url, intent.creation, known.object.replica.rights.metadata);
    if (error) throw error;
    if (isReused) {
      known.fallback ??= intent.creation;
      known.object.replica.grant.retry();
      return known.use(intent);
    }
    known.onNeeded?.();
    if (known.isBorrowed && !creates) void known.close().catch(() => {});
    if (!known.closing)
      throw new SynclineError(
        409,
        "exists",
        `${url} is already open in this syncer${creates ? "" : ", with another Y.Doc"}`,
      );
    await known.closing.catch(() => {});
    return this.open(url, intent, doc);
  }

  /** Opens the copy of `url` with the paths that it has, and keeps it open. */
  async reopen(url: string): Promise<void> {
    const copy = this.all.get(url) ?? this.add(url, AS_STORED);
    copy.keepSubscribed();
    (await copy.opened).replica.journal?.claim();
  }

  /** Reads the rejected edits from the storage, and which objects have edits to send. */
  async resume(): Promise<void> {
    this.status.setRead(!this.store);
    const [keys = []] = await Promise.all([this.store?.unsent.load(), this.requests.load()]);
    for (const url of urlsOf(keys.filter(([, key]) => key.startsWith(REJECTED))))
      await this.wire.rejected.read(url);
    this.status.setRead(true);
  }

  /** As `Syncer.flush`. */
  async flush(): Promise<void> {
    if (this.requests.urls.length === 0) return this.flushEdits();
    await Promise.all([this.requests.flush(), this.flushEdits()]);
    // A rejected deletion brings its copy's edits back.
    await this.flushEdits();
  }

  /** Neither a lost grant nor the failure of an object that is not open ends the wait for the others. */
  private async flushEdits(): Promise<void> {
    const open = new Map([...this.all].filter(([, { isBorrowed }]) => !isBorrowed));
    const stored = this.stored?.flush(open);
    stored?.catch(() => {});
    let ungranted: SynclineError | undefined;
    const flush = ({ object }: Subscription): Promise<void> => {
      const hadEdits = object.pending > 0;
      return object.flushEdits().catch((error: SynclineError) => {
        if (lacksGrant(error)) ungranted ??= hadEdits || object.pending > 0 ? error : undefined;
        else if (!object.ended || !object.replica.rejectsEditsAt(error)) throw error;
      });
    };
    await Promise.all([...open.values()].map(flush));
    await stored;
    // An open copy may have queued stored edits meanwhile.
    const hasTakenOver = ({ object }: Subscription): boolean =>
      !object.ended && !!object.replica.journal?.hasForeignEdits;
    await Promise.all([...open.values()].filter(hasTakenOver).map(flush));
    if (ungranted) throw ungranted;
  }

  /** Returns the URL of each copy, with a function that resolves when the hub has all of that copy. */
  async uploads(): Promise<Map<string, () => Promise<void>>> {
    const unqueued = new Set(await this.stored?.urls());
    const copies = new Set([...unqueued, ...(await this.urls(false))]);
    const upload = async (url: string): Promise<void> => {
      const isDeleting = this.requests.isDeleting(url);
      if (this.requests.has(url)) await this.requests.flush(url);
      if (isDeleting || !(copies.has(url) || this.all.has(url))) return;
      await (unqueued.has(url) ? this.stored!.send(url) : this.syncCopy(url));
    };
    const urls = [...unqueued, ...this.unsent, ...copies];
    return new Map(urls.map((url) => [url, () => upload(url)]));
  }

  /** Runs `work` with the copy of `url`. A closed one is opened for that time. */
  async borrow(url: string, work: (copy: Subscription) => Promise<void>): Promise<void> {
    if (this.session.state() === "closed") throw closedError();
    const copy = this.all.get(url) ?? Object.assign(this.add(url, AS_STORED), { isBorrowed: true });
    ++copy.borrowers;
    try {
      await copy.opened;
      await work(copy);
    } finally {
      if (--copy.borrowers === 0 && copy.isBorrowed) await copy.end().catch(() => {});
    }
  }

  /** The URLs of the open objects with edits that the hub lacks, or which it has lost, and those of stored requests. */
  get unsent(): string[] {
    return this.objects
      .filter(
        ({ pending, replica }) =>
          pending > 0 || replica.ownerWait.error || replica.lineage.creation?.orOpen === false,
      )
      .map(({ url }) => url)
      .concat(this.requests.urls);
  }

  /** The same without those whose document the program persists itself. */
  get unsentInMemory(): string[] {
    return this.unsent.filter((url) => !this.all.get(url)?.isPersistedByProgram);
  }

  /** Resolves when the hub has answered all that is open here, or will not. */
  drained(): Promise<unknown> {
    return Promise.allSettled([
      this.requests.flush(),
      ...this.objects.map((object) => object.flushEdits()),
    ]);
  }

  /** The sorted URLs of the open and the stored objects. */
  async urls(withCaches = true): Promise<string[]> {
    await this.store?.save().catch(() => {}); // the store reports that itself
    await this.requests.loading;
    const keys = (await this.store?.keys()) ?? [];
    const caches = new Set(withCaches ? [] : urlsOf(keys.filter(([, key]) => key === CACHED)));
    const stored = urlsOf(keys.filter(([, key]) => key === OBJECT || key === CREATION)).filter(
      (url) => !caches.has(url) && !this.requests.isDeleting(url),
    );
    const open = this.objects
      .filter(({ replica }) => replica.lineage.confirmed || replica.lineage.creation)
      .map(({ url }) => url);
    return [...new Set([...stored, ...open])].sort();
  }

  /** Ends the copy of `url` at once, and deletes everything that is stored for it. */
  async forget(url: string): Promise<void> {
    const object = this.end(url, new SynclineError(503, "unsubscribed", `${url} was unsubscribed`));
    for (const request of this.requests.of(url)) this.attachments.cancel(request);
    for (const edit of this.wire.rejected.list(url)) this.wire.rejected.discard(edit);
    // This keeps a running compaction from writing the base again.
    object?.replica.journal?.clear();
    await this.store?.deleteAll(url);
    await this.store?.save();
  }

  /** Ends the copy of `url` at once, and returns its object. */
  end(url: string, error: SynclineError): DataObject | undefined {
    const object = this.all.get(url)?.object;
    const channel = object?.channel;
    object?.end(error);
    if (channel) this.wire.send({ type: "unsubscribe", request: 0, channel });
    return object;
  }

  /** Sends the stored edits of the closed objects, or of one, in the background. */
  sendStored(url?: string): void {
    this.stored?.sendClosed(url).catch(() => {});
  }

  /** Deletes the stored copy of `url` after a request has shown a kick. An open copy, here or in a tab with unsent edits, does that itself. */
  kicked(url: string): void {
    const copyIn = (keys: string[]): string[] =>
      keys.some((key) => key.startsWith(EDIT))
        ? []
        : keys.filter((key) => !key.startsWith(REJECTED));
    if (this.all.has(url)) return;
    this.store?.deleteAll(url, copyIn).catch(this.store.failed);
    this.wire.touch(url, "gone");
  }

  /** Handles records that some tab, possibly this one, has written or deleted. */
  storageChanged(records: RecordNotice[]): void {
    const rejected = records.filter(({ key }) => key.startsWith(REJECTED));
    for (const url of new Set(rejected.map(({ url }) => url)))
      this.status.hold(this.wire.rejected.read(url));
    const reading = this.requests.storageChanged(records);
    if (reading) this.status.hold(reading);
    for (const { url, key, value } of records) {
      if (url === REQUESTS) continue;
      const copy = this.all.get(url);
      copy?.tabs?.changed(key);
      if (key === OBJECT && value !== null) copy?.followWholeCopy().catch(() => {});
      if (value !== null && isUnsent(key) && copy?.object.replica.journal?.lacks(key) !== false)
        this.stored!.suspect(url);
    }
  }

  /** Writes everything that is in memory to a storage that has lost it. */
  storageCleared(): void {
    this.store?.unsent.invalidate();
    for (const { replica } of this.objects) replica.storageCleared();
    this.wire.rejected.rewrite();
    this.requests.rewrite();
  }

  connected(): void {
    this.creationOrder.connected();
    for (const { object } of this.all.values()) void object.replica.attachment.attach(true);
    this.requests.connected();
  }

  /** Lets the open copies without a grant ask the hub again: that of `only`, or all. */
  retry(only?: string): void {
    for (const { url, replica } of this.objects) if (url === (only ?? url)) replica.grant.retry();
    if (!only) this.emit("retry", null);
  }

  disconnected(): void {
    this.stored?.disconnected();
    for (const { object, tabs } of [...this.all.values()]) {
      object.disconnected();
      tabs?.catchUp();
    }
  }

  /** Waits for the hub's answer to the copy of `url`, which shows what a restored hub lacks, and sends that. */
  async syncCopy(url: string): Promise<void> {
    // Without the right to read, a subscription would send the owner a join request.
    if (!this.all.has(url) && (await this.isDenied(url))) return;
    await this.borrow(url, async ({ object }) => {
      if (object.channel === 0 && !object.waiting && !object.ended)
        await Promise.race([object.once("synced"), object.once("waiting"), object.once("ended")]);
      await object.flushEdits();
      // What has arrived meanwhile may need a correction, such as the removal of a doubled record.
      if (object.pending > 0) await object.flushEdits();
    });
  }

  private isDenied(url: string): Promise<boolean> {
    return this.session.requests.describe(url, { repeatable: true }).then(
      () => false,
      (error: SynclineError) => (isTransient(error) ? Promise.reject(error) : error.code === 403),
    );
  }

  private add(url: string, intent: Intent, doc = firstDocument()): Subscription {
    const { store, wire } = this;
    const journal = store && !intent.patient ? new Journal(store, url, wire.rejected) : null;
    const subscription = new Subscription(this.session, intent, this, (owner) => {
      const object = new DataObject(wire, url, doc, journal, owner, this.attachments);
      this.forgetAtEnd(url, object);
      return object;
    });
    this.all.set(url, subscription);
    wire.touch(url);
    this.session.shown.add(subscription.object);
    return subscription;
  }

  /** A listener that `add` makes would keep the first document alive. */
  private forgetAtEnd(url: string, object: DataObject): void {
    object.on("ended", (error) => {
      const { code, reason } = error;
      const isGone = (code === 410 && !(error instanceof PendingDeletion)) || reason === "kicked";
      if (isGone) this.wire.touch(url, "gone");
      if (this.all.get(url)?.object === object) this.all.delete(url);
      const { grant, ownerWait } = object.replica;
      this.stored?.ended(
        url,
        reason !== "unsubscribed" || (grant.error ?? ownerWait.error) !== null,
      );
    });
  }
}

function urlsOf(records: [url: string, key: string][]): string[] {
  return [...new Set(records.map(([url]) => url))];
}
