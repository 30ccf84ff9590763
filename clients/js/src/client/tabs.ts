// Shares one object's stored edits with the other tabs that use the storage.
import { SynclineError } from "../base/error.js";
import { REBUILT } from "../base/records.js";
import { atMost } from "../protocol/requests.js";
import type { Journal, StoredCopy } from "../storage/journal.js";
import { StorageBlocked } from "../storage/store.js";
import type { Copy } from "./copy.js";

/** Milliseconds that a tab may keep others waiting while it sends the stored edits. */
const UPLOAD_MAX = 10_000;

export class Tabs {
  private readonly journal: Journal;
  private readonly ended: Promise<unknown>;
  /** Whether this tab holds the storage's lock for the object. */
  private hasTurn = false;
  /** Whether other tabs have written since the last read began. */
  private behind = false;
  /** Whether a tab has rebuilt the copy since the last turn began. */
  private rebuilt = false;
  private reading = false;
  /** Whether the storage was blocked at the last read. */
  private wasBlocked = false;
  /** Whether the next turn must wait for the storage. */
  private needsStorage = false;
  /** The calls of `collect` so far, and how many of them a finished read has served. */
  private collects = 0;
  private collected = 0;

  constructor(
    private readonly object: Copy,
    private readonly isOffline: () => boolean,
  ) {
    this.journal = object.replica.journal!;
    this.ended = object.once("ended");
  }

  /** Whether another tab may have taken this one's edits since it read the storage. */
  get isOvertaken(): boolean {
    return this.rebuilt && this.object.pending > 0;
  }

  /**
   * Returns true if a rebuild must wait for the next turn, because the storage is blocked. Another tab
   * may reapply the same edits, and would give other positions the same IDs.
   */
  postponesRebuild(): boolean {
    return (this.needsStorage = this.wasBlocked && this.journal.hasSharedEdits);
  }

  /** Whether the next subscription must take its turn. `reconnected`: it is the first on a connection. */
  needsTurn(reconnected: boolean): boolean {
    const { replica } = this.object;
    return (
      reconnected ||
      this.needsStorage ||
      this.collected < this.collects ||
      this.journal.isDraft ||
      this.isOvertaken ||
      replica.compacted ||
      (replica.rebuilding && (this.behind || !this.hasTurn))
    );
  }

  /** Waits until no other tab is sending the stored edits, and picks up those that are left. */
  async takeTurn(): Promise<void> {
    const { object, journal } = this;
    if (this.needsStorage) await journal.unblocked();
    this.needsStorage = false;
    const release = this.hasTurn ? null : await journal.lock();
    const more = await this.pickUp();
    if (journal.isDraft && !object.ended) await journal.endDraft(more !== null);
    if (!release) return;
    if (object.pending === 0 && !object.replica.compacted && !object.replica.rebuilding)
      return release();
    this.hasTurn = true;
    void atMost(UPLOAD_MAX, object.flushEdits()).then(async () => {
      this.hasTurn = false;
      await journal.save().catch(() => {});
      release();
    });
  }

  /** Makes the stored edits show that were made on a copy which another tab has replaced. Only one tab at a time may reapply them. */
  async rebase(): Promise<void> {
    const { object, journal } = this;
    const release = await journal.lock();
    try {
      const more = await this.pickUp();
      if (more) object.replica.rebaseStored(more);
    } finally {
      journal.save().then(release, release);
    }
  }

  /** Deletes the copy with its edits, if no tab has sent its `create`. Resolves to whether it did. */
  async cancelCreation(): Promise<boolean> {
    const { object, journal } = this;
    if (!journal.isDraft || object.ended) return false;
    const release = await journal.tryLock();
    if (!release) return false;
    try {
      if (!(await this.pickUp()) || !journal.isDraft) return false;
      object.replica.abandon(null);
      this.endAsDeleted();
      await journal.save();
      return true;
    } finally {
      release();
    }
  }

  /** Resolves when the replica has queued the edits that the other tabs have stored so far, or has ended. */
  async collect(): Promise<void> {
    const { object } = this;
    const number = ++this.collects;
    while (this.collected < number && !object.ended) {
      const { replica } = object;
      const attached = Promise.race([
        object.once("access"),
        object.once("synced"),
        replica.attachment.once("turnedAway"),
        this.ended,
      ]);
      if (object.channel !== 0) replica.reopen();
      else replica.grant.retry();
      await attached;
    }
  }

  /** Notes that some tab has written or deleted the record `key`. */
  changed(key: string): void {
    if (!this.journal.concerns(key)) return;
    this.behind = true;
    this.rebuilt ||= key === REBUILT;
    this.catchUp();
  }

  /** While offline, shows what the other tabs have stored. Online, their edits arrive through the hub. */
  catchUp(): void {
    if (this.reading || !this.behind || !this.isOffline() || this.object.ended) return;
    this.reading = true;
    queueMicrotask(async () => {
      this.behind = false;
      const more = await this.loadMore();
      this.reading = false;
      if (more && this.isOffline() && !this.object.ended) this.object.replica.restore(more, false);
      this.catchUp();
    });
  }

  /** Brings all new records into the replica, and returns them. */
  private async pickUp(): Promise<StoredCopy | null> {
    const { collects } = this;
    this.behind = this.rebuilt = false;
    const more = await this.loadMore();
    this.collected = Math.max(this.collected, collects);
    if (!more || this.object.ended) return null;
    this.object.replica.restore(more, true);
    return more;
  }

  private async loadMore(): Promise<StoredCopy | null> {
    this.wasBlocked = false;
    const more = await this.journal.loadMore().catch((error: unknown) => {
      this.wasBlocked = error instanceof StorageBlocked;
      return null;
    });
    if (more?.isCancelled) this.endAsDeleted();
    return more;
  }

  private endAsDeleted(): void {
    this.object.end(new SynclineError(410, "gone", `${this.object.url} was deleted`));
  }
}
