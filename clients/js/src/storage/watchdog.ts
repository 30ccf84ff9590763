// Ends the wait for a storage that another tab blocks. A tab that shows a dialog, or that the browser has
// frozen, keeps its transactions and locks. docs/internals/decisions/0032-javascript-storage.md has the reasons.
//
// Only the callers stop waiting. The calls go on in their order, so a storage that was just slow loses nothing.
import { monotonicNow } from "../base/clock.js";
import { steadyInterval } from "../base/interval.js";
import { EARLIER_LIST, LIST } from "./parts.js";
import type { Storage } from "./storage.js";
import { StorageBlocked } from "./store.js";

/** All in milliseconds. */
const TICK = 250;
/** The most that one tick counts. If it is later, this page was busy or asleep, and the answer may be next. */
const TICK_MAX = 1000;
/** A connected syncer waits for a third of its timeout, within these bounds. */
const PATIENCE_MIN = 1500;
const PATIENCE_MAX = 3000;
/** After this, or the timeout, the program is told even if no caller has stopped waiting. Its edits are not being saved. */
const REPORT_AFTER = 10_000;
/** The wait for a lock. It exceeds the time for which a tab holds one while it sends the stored edits. */
const LOCK_WAIT_MAX = 12_000;

/** @shortKeys */
export interface WatchdogOwner {
  /** Whether the hub can answer in place of the storage. */
  isConnected(): boolean;
  /** The storage is silent for too long. */
  blocked(error: StorageBlocked): void;
  /** The storage has answered again after that. */
  unblocked(): void;
}

export class Watchdog {
  /** The storage, with each call watched. */
  readonly storage: Storage;
  private readonly isActive: boolean;
  private readonly patience: number;
  private calls = 0;
  /** For how long calls have been waiting without any answer. */
  private silence = 0;
  private isReported = false;
  private stopTimer: (() => void) | undefined;
  /** Each ends a caller's wait, if that is due. */
  private readonly checks = new Set<() => void>();

  /** `timeout` is the syncer's. */
  constructor(
    storage: Storage,
    private readonly timeout: number,
    private readonly owner: WatchdogOwner,
  ) {
    this.isActive = storage?.mayBlock === true;
    this.patience = Math.min(Math.max(timeout / 3, PATIENCE_MIN), PATIENCE_MAX);
    this.storage = this.isActive ? this.watched(storage) : storage;
  }

  /** Runs `work`, which uses the storage. Fails if the storage is silent for the timeout. */
  required<T>(work: () => Promise<T>): Promise<T> {
    return this.isActive ? this.guard(work, () => this.timeout) : work();
  }

  /** As `required`, for work that a connected syncer can do without. It then fails sooner. */
  optional<T>(work: () => Promise<T>): Promise<T> {
    if (!this.isActive) return work();
    const waitMax = (): number => (this.owner.isConnected() ? 0 : this.timeout);
    // A caller that repeats its read must not pile them up.
    return this.guard(
      async () => (this.isOver(waitMax()) ? Promise.reject(this.report()) : work()),
      waitMax,
    );
  }

  /** Waits for a lock. If that fails, the lock is released when it is granted. */
  lock(acquire: () => Promise<() => void>): Promise<() => void> {
    if (!this.isActive) return acquire();
    const waitMax = Math.min(Math.max(this.timeout / 2, this.patience), LOCK_WAIT_MAX);
    let granted: Promise<() => void> | undefined;
    let stop: (() => void) | undefined;
    const wait = (): Promise<() => void> =>
      new Promise((resolve, reject) => {
        let waited = 0;
        (granted = acquire()).then(resolve, reject);
        stop = countTime((elapsed) => {
          if ((waited += elapsed) < waitMax) return;
          const error = new StorageBlocked(waited, this.owner.isConnected());
          reject(error);
          this.owner.blocked(error);
        });
      });
    return this.optional(wait)
      .finally(() => stop?.())
      .catch((error: unknown) => {
        granted?.then((release) => release()).catch(() => {});
        throw error;
      });
  }

  /** Waits, for at most `timeout`, until the transactions that other tabs have begun are over. A read can overtake them. */
  async awaitOtherTabs(timeout: number): Promise<void> {
    if (!this.isActive) return;
    await this.guard(
      () => this.storage.write([]).catch(() => {}),
      () => Math.min(timeout, this.timeout),
    );
  }

  private guard<T>(work: () => Promise<T>, waitMax: () => number): Promise<T> {
    return new Promise((resolve, reject) => {
      const check = (): void => {
        if (!this.isOver(waitMax())) return;
        this.checks.delete(check);
        reject(this.report());
      };
      this.checks.add(check);
      work()
        .then(resolve, reject)
        .finally(() => this.checks.delete(check));
    });
  }

  private isOver(waitMax: number): boolean {
    return this.silence >= Math.max(waitMax - TICK_MAX, this.patience);
  }

  private report(): StorageBlocked {
    const error = new StorageBlocked(this.silence, this.owner.isConnected());
    if (!this.isReported) {
      this.isReported = true;
      this.owner.blocked(error);
    }
    return error;
  }

  private watched(storage: Storage): Storage {
    return {
      keys: (skipped) => this.track(storage.keys(skipped)),
      read: (url, only) => this.track(storage.read(url, only)),
      write: (changes) => this.track(storage.write(changes)),
      // Every other call waits for the list of users, whose lock is held only briefly.
      lock: (url) =>
        url === LIST || url === EARLIER_LIST ? this.track(storage.lock(url)) : storage.lock(url),
      ...(storage.watch && { watch: (listener) => storage.watch!(listener) }),
      rescue: (changes) => storage.rescue?.(changes),
      close: () => this.track(storage.close()),
    };
  }

  private async track<T>(call: Promise<T>): Promise<T> {
    if (this.calls++ === 0)
      this.stopTimer = countTime((elapsed) => {
        this.silence += elapsed;
        for (const check of this.checks) check();
        if (!this.isReported && this.isOver(Math.min(this.timeout, REPORT_AFTER))) this.report();
      });
    try {
      return await call;
    } finally {
      if (--this.calls === 0) this.stopTimer?.();
      this.silence = 0;
      if (this.isReported) {
        this.isReported = false;
        this.owner.unblocked();
      }
    }
  }
}

/** Passes the time for which this page has been running to `passed`, until the returned function is called. */
function countTime(passed: (milliseconds: number) => void): () => void {
  let last = monotonicNow();
  return steadyInterval(TICK, () => {
    const elapsed = monotonicNow() - last;
    last += elapsed;
    passed(Math.min(elapsed, TICK_MAX));
  });
}
