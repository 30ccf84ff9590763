// Writes to a Storage in the background, with group commit. The changes of one turn are atomic.
import { SynclineError } from "../error.js";
import type { RecordChange, Storage } from "./storage.js";

/** Milliseconds until a failed write is tried again. */
const RETRY_PAUSE = 5000;

export class Store {
  /** The changes that are not being written yet, by URL and key. */
  private waiting = new Map<string, RecordChange>();
  /** The write that will take the waiting changes. */
  private next: Promise<void> | null = null;
  private last: Promise<void> = Promise.resolve();
  private retry: ReturnType<typeof setTimeout> | undefined;
  private unwatch: (() => void) | undefined;

  /** `failed` receives the error of each write that fails. */
  constructor(
    private readonly storage: Storage,
    private readonly failed: (error: SynclineError) => void,
  ) {
    if (typeof storage?.write !== "function") {
      throw new SynclineError(400, "malformed", 'invalid option "storage": expected indexedDbStorage(name) or fileStorage(path)');
    }
  }

  /** Sets a record, or deletes it if `value` is null. */
  put(url: string, key: string, value: Uint8Array | null): void {
    this.waiting.set(`${url} ${key}`, { url, key, value });
    if (!this.next) this.schedule();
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
    await this.storage.close();
  }

  private schedule(): void {
    const write = (): Promise<void> => this.write();
    this.next = this.last = this.last.then(write, write);
    this.last.catch(this.failed);
  }

  private async write(): Promise<void> {
    const changes = this.waiting;
    this.waiting = new Map();
    this.next = null;
    clearTimeout(this.retry);
    try {
      await this.storage.write([...changes.values()]);
    } catch (error) {
      this.waiting = new Map([...changes, ...this.waiting]);
      this.retry = setTimeout(() => void this.save(), RETRY_PAUSE);
      throwStorageError(error);
    }
  }
}

function throwStorageError(cause: unknown): never {
  if (cause instanceof SynclineError) throw cause;
  throw new SynclineError(500, "storage", `storage failed: ${cause instanceof Error ? cause.message : String(cause)}`);
}
