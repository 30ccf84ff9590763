// One status for all of a syncer's objects, open or not.
import type { RejectedEdits } from "../rejected/rejected.js";
import type { UnsentIndex } from "../storage/unsent_index.js";
import type { StoredRequests } from "./offline/stored_requests.js";
import type { Subscription } from "./subscription.js";

/** All work is saved at the hub if both are 0. */
export interface SyncStatus {
  /** The number of objects with work that the hub lacks. */
  readonly unsent: number;
  /** The number of rejected edits. */
  readonly rejected: number;
}

/**
 * What is counted.
 * @shortKeys
 */
interface StatusFacts {
  copies: ReadonlyMap<string, Subscription>;
  /** Undefined without a storage. */
  index: UnsentIndex | undefined;
  rejected: RejectedEdits;
  storedRequests: StoredRequests;
}

/** Milliseconds between two counts for the listeners, since each visits all open objects. */
const PAUSE = 50;

export class StatusWatch {
  private counted: SyncStatus | null = null;
  /** Undefined until there is a listener. */
  private reported: SyncStatus | null | undefined;
  private isRead: boolean;
  private isClosed = false;
  private holds = 0;
  private isDue = false;
  private isPosted = false;
  private pause: ReturnType<typeof setTimeout> | undefined;

  constructor(
    private readonly facts: StatusFacts,
    private readonly emit: (status: SyncStatus | null) => void,
  ) {
    this.isRead = !facts.index;
  }

  /** The same object while the numbers stay the same. */
  get current(): SyncStatus | null {
    if (this.isClosed) return this.counted;
    if (!this.isRead) return (this.counted = null);
    const { facts, counted } = this;
    const unsent = Math.max(this.unsentUrls.size, this.holds && (counted?.unsent ?? 0));
    const rejected = facts.rejected.size;
    if (counted?.unsent === unsent && counted.rejected === rejected) return counted;
    return (this.counted = { unsent, rejected });
  }

  get unsentUrls(): Set<string> {
    const { copies, index, storedRequests } = this.facts;
    const urls = [
      ...copies.keys(),
      ...(index?.known ?? []),
      ...(index?.lost ?? []),
      ...storedRequests.urls,
    ];
    return new Set(urls.filter((url) => this.isUnsent(url)));
  }

  /** Begins to emit the changes. */
  start(): void {
    if (this.reported === undefined) this.reported = this.current;
  }

  /** Notes that the status may have changed because of that object. */
  touch(url?: string): void {
    if (this.reported === undefined) return;
    this.isDue = true;
    // A page must stop saying "Saved" at once.
    if (this.pause && !(this.reported?.unsent === 0 && url && this.isUnsent(url))) return;
    if (!this.isPosted) queueMicrotask(() => this.report());
    this.isPosted = true;
  }

  /** The status is null while the storage is not read. */
  setRead(isRead: boolean): void {
    this.isRead = isRead;
    this.touch();
  }

  /** Keeps `unsent` from falling until `read` has settled. Another tab may have turned stored edits into the rejected ones that it reads. */
  hold(read: Promise<unknown>): void {
    ++this.holds;
    void Promise.allSettled([read]).then(() => {
      --this.holds;
      this.touch();
    });
  }

  /** Keeps the status as it is now, since edits that end with their syncer are not saved. */
  close(): void {
    this.counted = this.current;
    this.isClosed = true;
    clearTimeout(this.pause);
    this.pause = undefined;
    this.touch();
  }

  wiped(): void {
    this.counted = { unsent: 0, rejected: 0 };
    this.touch();
  }

  isUnsent(url: string): boolean {
    if (this.facts.storedRequests.has(url)) return true;
    const object = this.facts.copies.get(url)?.object;
    const keys = this.facts.index?.keysOf(url) ?? [];
    if (!object?.channel && this.facts.index?.lost.has(url)) return true;
    if (!object) return keys.length > 0;
    const { journal, lineage, ownerWait } = object.replica;
    if (object.pending > 0 || lineage.creation || ownerWait.error) return true;
    // A confirmed copy answers for the records that it has read or written.
    return keys.some((key) => !journal || !lineage.confirmed || journal.lacks(key));
  }

  private report(): void {
    this.isDue = this.isPosted = false;
    clearTimeout(this.pause);
    if (!this.isClosed)
      this.pause = setTimeout(() => {
        this.pause = undefined;
        if (this.isDue) this.report();
      }, PAUSE);
    const { current } = this;
    if (current !== this.reported) this.emit((this.reported = current));
  }
}
