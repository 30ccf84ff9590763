// The objects that a syncer has open: one copy per URL.
import * as Y from "yjs";
import { closedError, SynclineError } from "../base/error.js";
import { CREATION, EDIT, OBJECT } from "../base/records.js";
import { isTransient } from "../protocol/requests.js";
import { editorDocuments } from "../document/duplicates.js";
import { firstDocument } from "../document/updates.js";
import { REJECTED } from "../rejected/rejected.js";
import { Journal } from "../storage/journal.js";
import type { RecordChange } from "../storage/storage.js";
import { StorageFailure } from "../storage/store.js";
import type { Store } from "../storage/store.js";
import type { Wire } from "../replica/wire.js";
import { DataObject } from "./data_object.js";
import { Subscription } from "./subscription.js";
import type { Intent, Session } from "./subscription.js";

/** Opens a copy with the paths that the storage has for it. */
const AS_STORED: Intent = { creation: null, patient: false, only: null };

export class Subscriptions {
  private readonly all = new Map<string, Subscription>();

  constructor(
    private readonly session: Session,
    private readonly wire: Wire,
    private readonly store: Store | null,
  ) {}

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
    const known = this.all.get(url);
    if (doc && doc !== known?.object.doc && this.isInUse(doc))
      throw new SynclineError(
        409,
        "exists",
        `the Y.Doc for ${url} belongs to an open object or to its editor: pass a new one, or copy it with create()`,
      );
    if (!known) return this.add(url, intent, doc).select(intent.only);
    const creates = intent.creation?.orOpen === false;
    const isReused = !creates && (!doc || doc === known.object.doc);
    known.onOpen?.(isReused);
    if (isReused) {
      known.keepOpen();
      known.isBorrowed = false;
      known.fallback ??= intent.creation;
      return known.select(intent.only);
    }
    if (!known.closing)
      throw new SynclineError(
        409,
        "exists",
        `${url} is already open in this syncer${creates ? "" : ", with another Y.Doc"}`,
      );
    await known.closing.catch(() => {});
    return this.open(url, intent, doc);
  }

  /** Reads the rejected edits from the storage, and opens the objects that have edits to send. */
  async resume(): Promise<void> {
    const keys = (await this.store?.keys()) ?? [];
    for (const url of urlsOf(keys.filter(([, key]) => key.startsWith(REJECTED))))
      await this.wire.rejected.read(url);
    if (this.session.state() === "closed") return;
    await Promise.allSettled(
      urlsOf(keys.filter(isUnsent)).map(
        (url) => (this.all.get(url) ?? this.add(url, AS_STORED)).opened,
      ),
    );
  }

  /** As `Syncer.flush`. The failure of an object that is not open does not end the wait for the others. */
  async flush(): Promise<void> {
    const stored = this.store && this.flushStored(this.store);
    stored?.catch(() => {});
    const flush = (object: DataObject): Promise<void> =>
      object.flush().catch((error: SynclineError) => {
        if (!object.ended || !object.replica.rejectsEditsAt(error)) throw error;
      });
    await Promise.all(this.objects.map(flush));
    await stored;
  }

  /** Returns the URL of each copy, with a function that resolves when the hub has all of that copy. */
  async uploads(): Promise<Map<string, () => Promise<void>>> {
    const unqueued = new Set(this.store ? await this.unqueued(this.store) : []);
    const urls = [...unqueued, ...this.unsent, ...(await this.urls())];
    return new Map(
      urls.map((url) => [
        url,
        () => (unqueued.has(url) ? this.flushCopy(url) : this.syncCopy(url)),
      ]),
    );
  }

  /** The URLs of the open objects with edits that the hub lacks, or which it has lost. */
  get unsent(): string[] {
    return this.objects
      .filter(
        ({ pending, waiting, replica }) =>
          pending > 0 || waiting || replica.lineage.creation?.orOpen === false,
      )
      .map(({ url }) => url);
  }

  /** The sorted URLs of the open and the stored objects. */
  async urls(): Promise<string[]> {
    await this.store?.save().catch(() => {}); // the store reports that itself
    const stored = ((await this.store?.keys()) ?? [])
      .filter(([, key]) => key === OBJECT || key === CREATION)
      .map(([url]) => url);
    const open = this.objects
      .filter(({ replica }) => replica.lineage.confirmed || replica.lineage.creation)
      .map(({ url }) => url);
    return [...new Set([...stored, ...open])].sort();
  }

  /** Ends the copy of `url` at once, and deletes everything that is stored for it. */
  async forget(url: string): Promise<void> {
    const object = this.all.get(url)?.object;
    const channel = object?.channel;
    object?.end(new SynclineError(503, "unsubscribed", `${url} was unsubscribed`));
    if (channel) this.wire.send({ type: "unsubscribe", request: 0, channel });
    for (const edit of this.wire.rejected.list(url)) this.wire.rejected.discard(edit);
    // This keeps a running compaction from writing the base again.
    object?.replica.journal?.clear();
    await this.store?.deleteAll(url);
    await this.store?.save();
  }

  /** Deletes the stored copy of `url` after a request has shown a kick. An open copy, here or in a tab with unsent edits, does that itself. */
  kicked(url: string): void {
    const copyIn = (keys: string[]): string[] =>
      keys.some((key) => key.startsWith(EDIT))
        ? []
        : keys.filter((key) => !key.startsWith(REJECTED));
    if (!this.all.has(url)) this.store?.deleteAll(url, copyIn).catch(this.store.failed);
  }

  /** Handles records that some tab, possibly this one, has written or deleted. */
  storageChanged(records: Pick<RecordChange, "url" | "key">[]): void {
    for (const url of new Set(
      records.filter(({ key }) => key.startsWith(REJECTED)).map(({ url }) => url),
    ))
      this.wire.rejected.read(url).catch(() => {});
    for (const { url, key } of records) this.all.get(url)?.tabs?.changed(key);
  }

  /** Writes everything that is in memory to a storage that has lost it. */
  storageCleared(): void {
    for (const { replica } of this.objects) replica.storageCleared();
    this.wire.rejected.rewrite();
  }

  connected(): void {
    for (const { object } of this.all.values()) void object.replica.attachment.attach(true);
  }

  disconnected(): void {
    for (const { object, tabs } of [...this.all.values()]) {
      object.disconnected();
      tabs?.catchUp();
    }
  }

  /** Sends the stored edits that no open copy has queued: those of closed objects, and those of other tabs. */
  private async flushStored(store: Store): Promise<void> {
    const left = await this.unqueued(store);
    if (left.length === 0) return;
    if (this.session.state() === "closed") throw closedError();
    const failures = new Map<string, unknown>();
    await Promise.all(
      left.map((url) => this.flushCopy(url).catch((error: unknown) => failures.set(url, error))),
    );
    if (failures.size === 0) return;
    if (this.session.state() === "closed") throw closedError();
    // A copy that has ended for good has turned its edits into rejected ones.
    for (const url of await this.unqueued(store)) if (failures.has(url)) throw failures.get(url);
  }

  /** The URLs of the objects with such edits. Objects work on without a storage that fails. */
  private async unqueued(store: Store): Promise<string[]> {
    const keys = await store.keys().catch((error: unknown) => {
      if (!(error instanceof StorageFailure)) throw error;
      return [];
    });
    const isQueued = ([url, key]: [string, string]): boolean =>
      this.all.get(url)?.object.replica.journal?.lacks(key) === false;
    return urlsOf(keys.filter((record) => isUnsent(record) && !isQueued(record)));
  }

  private async flushCopy(url: string): Promise<void> {
    const known = this.all.get(url);
    const subscription = this.borrow(url);
    const object = await subscription.opened;
    if (!subscription.tabs)
      throw new SynclineError(
        409,
        "exists",
        `the stored edits of ${url} cannot be sent while it is open with another Y.Doc`,
      );
    if (known) await subscription.tabs.collect();
    await object.flush();
    if (subscription.isBorrowed) await subscription.close().catch(() => {});
  }

  /** Waits for the hub's answer to the copy of `url`, which shows what a restored hub lacks, and sends that. */
  private async syncCopy(url: string): Promise<void> {
    // Without the right to read, a subscription would send the owner a join request.
    if (!this.all.has(url) && (await this.isDenied(url))) return;
    const subscription = this.borrow(url);
    const object = await subscription.opened;
    if (object.channel === 0 && !object.waiting && !object.ended)
      await Promise.race([object.once("synced"), object.once("waiting"), object.once("ended")]);
    await object.flush();
    if (subscription.isBorrowed) await subscription.close().catch(() => {});
  }

  private isDenied(url: string): Promise<boolean> {
    return this.session.requests.send({ type: "describe", url }, { repeatable: true }).then(
      () => false,
      (error: SynclineError) => (isTransient(error) ? Promise.reject(error) : error.code === 403),
    );
  }

  private borrow(url: string): Subscription {
    return this.all.get(url) ?? Object.assign(this.add(url, AS_STORED), { isBorrowed: true });
  }

  private add(url: string, intent: Intent, doc = firstDocument()): Subscription {
    const { store, wire } = this;
    const journal = store && !intent.patient ? new Journal(store, url, wire.rejected) : null;
    const subscription = new Subscription(this.session, intent, (owner) => {
      const object = new DataObject(wire, url, doc, journal, owner);
      this.forgetAtEnd(url, object);
      return object;
    });
    this.all.set(url, subscription);
    this.session.shown.add(subscription.object);
    return subscription;
  }

  /** A listener that `add` makes would keep the first document alive. */
  private forgetAtEnd(url: string, object: DataObject): void {
    object.on("ended", () => this.all.get(url)?.object === object && this.all.delete(url));
  }
}

function isUnsent([, key]: [url: string, key: string]): boolean {
  return key.startsWith(EDIT) || key === CREATION;
}

function urlsOf(records: [url: string, key: string][]): string[] {
  return [...new Set(records.map(([url]) => url))];
}
