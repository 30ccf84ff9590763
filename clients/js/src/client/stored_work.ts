// Finds the unsent and rejected work that earlier runs have left in the storage, and tries again while that fails.
import type { SynclineError } from "../base/error.js";
import { RETRY_PAUSE } from "../protocol/requests.js";
import { isFailure, StorageFailure } from "../storage/store.js";
import type { Store } from "../storage/store.js";
import type { Subscriptions } from "./subscriptions.js";

/** The longest pause between two attempts, in milliseconds. */
const RETRY_PAUSE_MAX = 30_000;

export class StoredWork {
  /** Resolves when the last search has ended, also if the storage has failed. */
  searched: Promise<void> = Promise.resolve();
  private failure: StorageFailure | null = null;
  private retryPause = RETRY_PAUSE;
  private retry: ReturnType<typeof setTimeout> | undefined;
  private isClosed = false;

  constructor(
    private readonly store: Store | null,
    private readonly copies: Subscriptions,
    private readonly readLists: () => void,
  ) {}

  /** Finds the objects with stored edits, and reads the rejected edits and the stored requests. */
  search(): void {
    if (this.isClosed) return;
    clearTimeout(this.retry);
    const isRetry = this.failure !== null;
    this.failure = null;
    this.searched = this.copies.resume().then(
      () => {
        if (isRetry) this.catchUp();
      },
      (error: unknown) => {
        if (!(error instanceof StorageFailure)) throw error;
        if (!isRetry) this.store!.failed(error);
        // The watchdog tells when a blocked storage answers.
        if (isFailure(error)) this.searchLater(error);
      },
    );
    this.searched.catch((error: SynclineError) => this.store?.failed(error));
  }

  /** The storage answers again after it was blocked. */
  unblocked(): void {
    this.search();
    if (!this.isClosed) this.catchUp();
  }

  /** As `searched`, but it repeats a failed search at once. Resolves to the error if that fails too. */
  async searchedAgain(): Promise<StorageFailure | null> {
    await this.searched;
    if (this.failure) this.search();
    await this.searched;
    return this.failure;
  }

  close(): void {
    this.isClosed = true;
    clearTimeout(this.retry);
  }

  /** Copies that were opened meanwhile lack their stored edits. */
  private catchUp(): void {
    this.readLists();
    this.copies.flush().catch(() => {});
  }

  private searchLater(failure: StorageFailure): void {
    this.failure = failure;
    if (this.isClosed) return;
    this.retry = setTimeout(() => this.search(), this.retryPause);
    this.retryPause = Math.min(2 * this.retryPause, RETRY_PAUSE_MAX);
  }
}
