// Writes to a Storage in the background, with group commit. The changes of one turn are atomic.
import { SynclineError } from "../error.js";
import type { RecordChange, Storage } from "./storage.js";

/** Milliseconds until a failed write is tried again. */
const RETRY_PAUSE = 5000;
const PAGE_EVENTS = ["pagehide", "pageshow", "visibilitychange"];

export class Store {
  /** The changes that are not being written yet, by URL and key. */
  private waiting = new Map<string, RecordChange>();
  private writing = new Map<string, RecordChange>();
  /** Whether the page is closing, or in the back/forward cache. A write may never finish then. */
  private hidden = false;
  /** The write that will take the waiting changes. */
  private next: Promise<void> | null = null;
  private last: Promise<void> = Promise.resolve();
  private retry: ReturnType<typeof setTimeout> | undefined;
  private rescuing = false;
  private unwatch: (() => void) | undefined;

  /** `failed` receives the error of each write that fails. `backgrounded` is called when the user turns to another page. */
  constructor(
    private readonly storage: Storage,
    private readonly failed: (error: SynclineError) => void,
    private readonly backgrounded: () => void,
  ) {
    for (const name of PAGE_EVENTS) globalThis.addEventListener?.(name, this.pageChanged);
  }

  /** Sets a record, or deletes it if `value` is null. */
  put(url: string, key: string, value: Uint8Array | null): void {
    this.waiting.set(`${url} ${key}`, { url, key, value });
    if (!this.next) this.schedule();
    if (this.hidden) this.rescueSoon();
  }

  /** Resolves when every change so far is durable. */
  save(): Promise<void> {
    if (!this.next && this.waiting.size > 0) this.schedule();
    return this.last;
  }

  async keys(): Promise<[string, string][]> {
    return this.storage.keys().catch(throwStorageError);
  }

  /** Reads the records of an object, including changes that could not be written. */
  async read(url: string): Promise<Map<string, Uint8Array>> {
    await this.save().catch(() => {});
    const records = await this.storage.read(url).catch(throwStorageError);
    for (const change of this.waiting.values()) {
      if (change.url !== url) continue;
      if (change.value) records.set(change.key, change.value);
      else records.delete(change.key);
    }
    return records;
  }

  watch(listener: Parameters<NonNullable<Storage["watch"]>>[0]): void {
    this.unwatch = this.storage.watch?.(listener);
  }

  lock(url: string): Promise<() => void> {
    return this.storage.lock(url);
  }

  async close(): Promise<void> {
    this.unwatch?.();
    await this.save().catch(() => {}); // `failed` has reported it
    clearTimeout(this.retry);
    for (const name of PAGE_EVENTS) globalThis.removeEventListener?.(name, this.pageChanged);
    await this.storage.close();
  }

  private readonly pageChanged = ({ type }: Event): void => {
    if (type === "visibilitychange") return void (document.hidden && !this.hidden && this.backgrounded());
    this.hidden = type === "pagehide";
    this.rescueSoon();
  };

  /** Waits for the end of the turn, whose changes are atomic. */
  private rescueSoon(): void {
    if (this.rescuing) return;
    this.rescuing = true;
    queueMicrotask(() => {
      this.rescuing = false;
      this.storage.rescue?.(this.hidden ? [...new Map([...this.writing, ...this.waiting]).values()] : []);
    });
  }

  private schedule(): void {
    const write = (): Promise<void> => this.write();
    this.next = this.last = this.last.then(write, write);
    this.last.catch(this.failed);
  }

  private async write(): Promise<void> {
    const changes = (this.writing = this.waiting);
    this.waiting = new Map();
    this.next = null;
    clearTimeout(this.retry);
    try {
      await this.storage.write([...changes.values()]);
    } catch (error) {
      this.waiting = new Map([...changes, ...this.waiting]);
      this.retry = setTimeout(() => void this.save(), RETRY_PAUSE);
      throwStorageError(error);
    } finally {
      this.writing = new Map();
      if (this.hidden) this.rescueSoon();
    }
  }
}

function throwStorageError(cause: unknown): never {
  if (cause instanceof SynclineError) throw cause;
  throw new SynclineError(500, "storage", `storage failed: ${cause instanceof Error ? cause.message : String(cause)}`);
}
