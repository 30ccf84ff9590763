// Writes to a Storage in the background, with group commit. The changes of one turn are atomic.
import { SynclineError } from "../base/error.js";
import { decodeRecord, KEPT_FILE } from "../base/records.js";
import { deleteParts } from "./file_bytes.js";
import type { RecordChange, RecordNotice, Storage } from "./storage.js";
import { ROWS } from "./stored_rows.js";
import { protect, replacesCopy } from "./unread_copy.js";
import { UnsentIndex } from "./unsent_index.js";
import { Cleared } from "./users.js";
import type { Watchdog } from "./watchdog.js";

/** Milliseconds until a failed write is tried again. */
const RETRY_PAUSE = 5000;
/** A URL without records. */
const NOTHING = "syncline://storage/nothing";
const PAGE_EVENTS = ["pagehide", "pageshow", "visibilitychange"];

/** The storage itself has failed, as opposed to holding what this client cannot use. The client works on without it. */
export class StorageFailure extends SynclineError {
  constructor(cause: unknown) {
    const { name = "", message = String(cause) } = (cause ?? {}) as Partial<Error>;
    super(
      500,
      "storage",
      `storage failed: ${[name === "Error" ? "" : name, message].filter(Boolean).join(": ")}`,
    );
  }
}

/** The storage has not answered for `waited` milliseconds. `hasHub`: the syncer is connected, and can open objects without it. */
export class StorageBlocked extends StorageFailure {
  constructor(
    waited: number,
    readonly hasHub: boolean,
  ) {
    super(`no answer for ${waited} ms; another tab may be frozen or show a dialog`);
  }
}

/** Whether the storage has answered with an error, and is not just blocked. */
export function isFailure(error: unknown): boolean {
  return error instanceof StorageFailure && !(error instanceof StorageBlocked);
}

/** How often a call is repeated after the storage was cleared. A storage that keeps nothing fails. */
const REPEATS_MAX = 2;

export class Store {
  /** The URLs of the objects that were opened while the storage was blocked or failing, until their records are read. */
  readonly unread = new Set<string>();
  readonly unsent: UnsentIndex;
  /** The changes that are not being written yet, by URL and key. */
  private waiting = new Map<string, RecordChange>();
  private writing = new Map<string, RecordChange>();
  /** The records that `writeNow` is writing. */
  private readonly writingNow = new Set<string>();
  /** The waiting changes that make a record which the storage has never had. */
  private readonly additions = new WeakSet<RecordChange>();
  /** Whether the page is closing, or in the back/forward cache. A write may never finish then. */
  private hidden = false;
  /** Whether new changes wait for the running write, or for the retry of a failed one. */
  private isHeld = false;
  /** The write that will take the waiting changes. */
  private next: Promise<void> | null = null;
  private last: Promise<void> = Promise.resolve();
  private retry: ReturnType<typeof setTimeout> | undefined;
  /** Settles when the calls of `deleteAll` so far have found their records. */
  private deleting: Promise<unknown> = Promise.resolve();
  private rescuing = false;
  private unwatch: (() => void) | undefined;

  /** `failed` receives the error of each write that fails. `backgrounded` is called when the user turns to another page. */
  constructor(
    private readonly storage: Storage & { readonly hasNotices: boolean },
    private readonly watchdog: Watchdog,
    readonly failed: (error: SynclineError) => void,
    private readonly backgrounded: () => void,
  ) {
    this.unsent = new UnsentIndex({
      keys: () => this.keys(),
      read: (url) => this.read(url),
      poll: storage.hasNotices
        ? () =>
            watchdog
              .optional(() => repeated(() => storage.read(NOTHING)))
              // The tab that blocks the storage is still open, and sends its own edits.
              .catch((error: unknown) => error instanceof StorageBlocked || Promise.reject(error))
        : null,
    });
    for (const name of PAGE_EVENTS) globalThis.addEventListener?.(name, this.pageChanged);
  }

  /** Sets a record, or deletes it if `value` is null. */
  put(url: string, key: string, value: Uint8Array | null): void {
    this.unsent.note(url, key, !value);
    const earlier = this.waiting.get(`${url} ${key}`);
    if (!value && earlier && this.additions.has(earlier)) this.waiting.delete(`${url} ${key}`);
    else this.waiting.set(`${url} ${key}`, { url, key, value });
    if (!this.next && !this.isHeld) this.schedule();
    if (this.hidden) this.rescueSoon();
  }

  /** Sets a record whose key is new. If it is deleted before it was written, nothing is kept of it. */
  add(url: string, key: string, value: Uint8Array): void {
    this.put(url, key, value);
    this.additions.add(this.waiting.get(`${url} ${key}`)!);
  }

  /** Deletes the records of an object whose keys `select` returns, or all, with the bytes of their files. They are durable after the next `save`. */
  deleteAll(url: string, select = (keys: string[]): string[] => keys): Promise<void> {
    const deleted = this.read(url).then((records) => {
      this.unread.delete(url);
      for (const key of select([...records.keys()])) {
        this.put(url, key, null);
        if (key.startsWith(KEPT_FILE)) deleteParts(this, url, decodeRecord(records.get(key)!));
      }
    });
    this.deleting = Promise.allSettled([this.deleting, deleted]).then(() => {});
    return deleted;
  }

  /** Makes `changes` in a transaction of their own. If that fails, it is not repeated, and keeps no other change waiting. */
  writeNow(changes: RecordChange[]): Promise<void> {
    return this.watchdog.required(() =>
      repeated(async () => {
        await this.written().catch(() => {});
        const names = changes.map(({ url, key }) => `${url} ${key}`);
        for (const name of names) this.writingNow.add(name);
        await this.storage
          .write(changes)
          .finally(() => names.forEach((name) => this.writingNow.delete(name)));
      }),
    );
  }

  /** Resolves when every change so far is durable. */
  save(): Promise<void> {
    return this.watchdog.required(() => this.written());
  }

  /** As `save`, but a connected syncer gives up sooner on a blocked storage. Resolves to whether the changes are durable. */
  trySave(): Promise<boolean> {
    return this.watchdog
      .optional(() => this.written())
      .then(
        () => true,
        () => false, // `failed` or the watchdog has reported it
      );
  }

  /** As `save`, and also makes sure that the storage still has the earlier changes. */
  verify(): Promise<void> {
    if (!this.next) this.schedule();
    return this.save();
  }

  /** Lists the URL and key of every record, as it will be once the changes so far are written. Rows may be missing. */
  async keys(): Promise<[string, string][]> {
    const unwritten = new Map([...this.writing, ...this.waiting]);
    const stored = await this.watchdog.optional(() => repeated(() => this.storage.keys(ROWS)));
    if (unwritten.size === 0) return stored;
    const keys = stored.filter(([url, key]) => !unwritten.has(`${url} ${key}`));
    for (const { url, key, value } of unwritten.values()) if (value) keys.push([url, key]);
    return keys;
  }

  /** Reads the records of an object, including changes that could not be written. */
  async read(url: string): Promise<Map<string, Uint8Array>> {
    const records = await this.watchdog.optional(() =>
      repeated(async () => {
        await this.written().catch(() => {});
        return this.storage.read(url);
      }),
    );
    for (const change of this.waiting.values()) {
      if (change.url !== url) continue;
      if (change.value) records.set(change.key, change.value);
      else records.delete(change.key);
    }
    return records;
  }

  /** Reads one record. It does not wait for the writes of others. */
  async readOne(url: string, key: string): Promise<Uint8Array | undefined> {
    const unwritten = (): RecordChange | undefined =>
      this.waiting.get(`${url} ${key}`) ?? this.writing.get(`${url} ${key}`);
    const before = unwritten();
    const stored = await this.watchdog.optional(() => repeated(() => this.storage.read(url, key)));
    const change = unwritten() ?? before;
    return change ? (change.value ?? undefined) : stored.get(key);
  }

  /** Whether the last change of this record has not reached the storage. */
  isUnwritten(url: string, key: string): boolean {
    const name = `${url} ${key}`;
    return this.waiting.has(name) || this.writing.has(name) || this.writingNow.has(name);
  }

  /** Resolves when the storage answers or fails, however long that takes. */
  async answered(): Promise<void> {
    await Promise.allSettled([this.written(), this.storage.read(NOTHING)]);
  }

  watch(listener: (records: RecordNotice[]) => void): void {
    this.unwatch = this.storage.watch?.((records) => {
      for (const { url, key, value } of records) this.unsent.note(url, key, value === null);
      listener(records);
    });
  }

  /** A storage that fails has nothing to guard. Throws only StorageBlocked. */
  lock(url: string): Promise<() => void> {
    return this.watchdog.lock(() => this.storage.lock(url).catch(() => () => {}));
  }

  /** As `lock`, but it stays in line if the wait is given up. The release waits until the changes before it are written. */
  async lockUntilWritten(url: string): Promise<() => void> {
    const granted = this.storage.lock(url).catch(() => () => {});
    await this.watchdog.lock(() => granted.then(() => () => {})).catch(() => {});
    return () => void Promise.allSettled([this.written()]).then(async () => (await granted)());
  }

  /** Resolves to the changes that the storage has failed to make. If it is blocked, the writes go on after this has resolved. */
  close(): Promise<RecordChange[]> {
    return this.watchdog
      .required(() => this.finish())
      .catch((error: unknown) => (error instanceof StorageBlocked ? [] : Promise.reject(error)));
  }

  private written(): Promise<void> {
    if (!this.next && this.waiting.size > 0) this.schedule();
    return this.last;
  }

  private async finish(): Promise<RecordChange[]> {
    this.unwatch?.();
    await this.deleting;
    await this.written().catch(() => {}); // `failed` has reported it
    clearTimeout(this.retry);
    for (const name of PAGE_EVENTS) globalThis.removeEventListener?.(name, this.pageChanged);
    await this.storage.close();
    return [...this.waiting.values()];
  }

  private readonly pageChanged = ({ type }: Event): void => {
    if (type === "visibilitychange")
      return void (document.hidden && !this.hidden && this.backgrounded());
    // A page in the back/forward cache gets no notices.
    if (this.hidden) this.unsent.invalidate();
    this.hidden = type === "pagehide";
    this.rescueSoon();
  };

  /** Waits for the end of the turn, whose changes are atomic. */
  private rescueSoon(): void {
    if (this.rescuing) return;
    this.rescuing = true;
    queueMicrotask(() => {
      this.rescuing = false;
      const changes = this.hidden ? [...new Map([...this.writing, ...this.waiting]).values()] : [];
      this.storage.rescue?.(
        changes.filter((each) => !this.unread.has(each.url) || !replacesCopy(each)),
      );
    });
  }

  private schedule(): void {
    const write = (): Promise<void> => this.write();
    this.next = this.last = this.last.then(write, write);
    this.last.catch(this.failed);
  }

  private async write(): Promise<void> {
    this.next = null;
    clearTimeout(this.retry);
    this.isHeld = true;
    try {
      await repeated(() => this.writeWaiting());
    } catch (error) {
      this.retry = setTimeout(() => this.verify().catch(() => {}), RETRY_PAUSE);
      throw error;
    }
    this.isHeld = false;
    if (!this.next && this.waiting.size > 0) this.schedule();
  }

  private async writeWaiting(): Promise<void> {
    for (let url; (url = this.nextUnread()); this.unread.delete(url)) {
      const stored = await this.storage.read(url);
      const own = [...this.waiting.values()].filter((change) => change.url === url);
      for (const { key, value } of protect(url, stored, own)) this.put(url, key, value);
    }
    const changes = (this.writing = this.waiting);
    this.waiting = new Map();
    try {
      await this.storage.write([...changes.values()]);
    } catch (error) {
      this.waiting = new Map([...changes, ...this.waiting]);
      throw error;
    } finally {
      this.writing = new Map();
      if (this.hidden) this.rescueSoon();
    }
  }

  private nextUnread(): string | undefined {
    if (this.unread.size === 0) return undefined;
    return [...this.waiting.values()].find(({ url }) => this.unread.has(url))?.url;
  }
}

async function repeated<T>(call: () => Promise<T>): Promise<T> {
  for (let repeats = 0; ; ++repeats) {
    try {
      return await call();
    } catch (error) {
      if (!(error instanceof Cleared) || repeats === REPEATS_MAX)
        throw error instanceof SynclineError ? error : new StorageFailure(error);
    }
  }
}
