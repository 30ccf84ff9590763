// The Storage for browsers: one IndexedDB database, which the tabs of an origin may share.
import { invalidOption, malformed, refuseUnknown, undisturbed } from "../base/error.js";
import { Leases } from "./lease.js";
import type { Lease } from "./lease.js";
import { Rescued } from "./rescue.js";
import type { RecordChange, RecordNotice, Storage } from "./storage.js";
import { holdsUnsent } from "./unsent_index.js";

type RecordName = Pick<RecordChange, "url" | "key">;

interface RecordSource<K, V> {
  getAllRecords?(options: { query: IDBKeyRange }): IDBRequest<{ key: K; value: V }[]>;
}

const RECORDS = "records";

/** Milliseconds that a tab waits for a lock. Its holder may be frozen in the background. */
const LOCK_WAIT_MAX = 15_000;

export interface IndexedDbOptions {
  /** If false, it does not ask the browser for persistent storage at the first unsent work. Firefox would ask its user. */
  persist?: boolean;
}

/**
 * Returns a storage in the IndexedDB database `name`. Each identity and hub has its own part of it.
 * Throws 400 in a page or worker without IndexedDB. On a server, its syncer never connects and fails each request with 400.
 */
export function indexedDbStorage(
  name = "syncline",
  { persist = true, ...rest }: IndexedDbOptions = {},
): Storage {
  refuseUnknown(rest);
  if (typeof persist !== "boolean") throw invalidOption("persist", "a boolean");
  const storage = new IndexedDbStorage(name, persist);
  if (storage.unavailable && ("window" in globalThis || "importScripts" in globalThis))
    throw malformed(storage.unavailable);
  return storage;
}

class IndexedDbStorage implements Storage {
  readonly unavailable = globalThis.indexedDB
    ? undefined
    : 'IndexedDB is not available: in Node, use fileStorage() from "@syncline/client/file-storage"; in React Native, sqliteStorage()';
  readonly mayBlock = true;
  private database: Promise<IDBDatabase> | null = null;
  private opened: IDBDatabase | null = null;
  private latest: IDBObjectStore | null = null;
  /** Whether the browser has ended the last connection. The database may be another one since. */
  private isLost = false;
  /** Reaches the other tabs. A channel does not receive its own messages. */
  private broadcast: BroadcastChannel | null = null;
  private readonly listeners = new Set<(records: RecordName[]) => void>();
  private readonly rescued: Rescued;
  private readonly leases = new Leases((change) => this.updateLeases(change));
  private recovering: Promise<RecordChange[]> | null = null;
  /** Whether the last attempt to write the rescued changes has failed, as over the quota. */
  private hasUnwritten = false;

  constructor(
    private readonly name: string,
    private mayAskToPersist: boolean,
  ) {
    this.rescued = new Rescued(name);
  }

  async keys(skipped = " "): Promise<[string, string][]> {
    const unwritten = (await this.writeRescued()) ?? [];
    const records = await this.records("readonly");
    const ranges = [IDBKeyRange.bound([], [skipped]), IDBKeyRange.lowerBound([skipped, []])];
    const found = await Promise.all(ranges.map((range) => result(records.getAllKeys(range))));
    const keys = found.flat() as [string, string][];
    const stored = keys.map(([url, key]) => ({ url, key, value: true }));
    this.askToPersist(stored);
    if (unwritten.length === 0) return keys;
    return lastOfEach([...stored, ...unwritten]).flatMap(({ url, key, value }) =>
      value ? [[url, key]] : [],
    );
  }

  async read(url: string, only?: string): Promise<Map<string, Uint8Array>> {
    const unwritten = (await this.writeRescued()) ?? [];
    const records = await this.readStored(url, only);
    for (const { key, value } of unwritten.filter((change) => change.url === url)) {
      if (value) records.set(key, value);
      else records.delete(key);
    }
    return records;
  }

  private async readStored(url: string, only?: string): Promise<Map<string, Uint8Array>> {
    const records = await this.records("readonly");
    if (typeof only === "string") {
      const value = await result<Uint8Array | undefined>(records.get([url, only]));
      return new Map(value && [[only, value]]);
    }
    const range = IDBKeyRange.bound([url], [url, []]); // arrays sort after all strings
    return new Map(
      (await entriesIn<[string, string], Uint8Array>(records, range)).map(([[, key], value]) => [
        key,
        value,
      ]),
    );
  }

  async write(changes: RecordChange[]): Promise<void> {
    if (this.isLost) throw new Error("the database was closed or deleted");
    this.askToPersist(changes);
    // Written later, the rescued changes would undo these.
    const left = this.hasUnwritten ? this.rescued.find() : null;
    await this.commit(left ? lastOfEach([...left.changes, ...changes]) : changes);
    left?.remove();
  }

  /** A browser may otherwise evict the database. Workers and insecure pages cannot ask. */
  private askToPersist(records: RecordNotice[]): void {
    if (!this.mayAskToPersist || !records.some(holdsUnsent)) return;
    this.mayAskToPersist = false;
    globalThis.navigator?.storage?.persist?.().catch(() => {});
  }

  private async commit(changes: RecordChange[]): Promise<void> {
    const records = await this.records("readwrite");
    const { transaction } = records;
    try {
      for (const { url, key, value } of changes) {
        if (value) records.put(value, [url, key]);
        else records.delete([url, key]);
      }
    } catch (error) {
      transaction.abort();
      throw error;
    }
    // After an explicit commit(), Firefox may complete a transaction without a request that has failed.
    await completion(transaction);
    const names = changes.map(({ url, key, value }) => ({ url, key, ...(!value && { value }) }));
    this.channel()?.postMessage(names);
    this.notify(names);
  }

  watch(listener: (records: RecordName[]) => void): () => void {
    const guarded = (records: RecordName[]): void => undisturbed(() => listener(records));
    this.listeners.add(guarded);
    this.channel();
    return () => {
      this.listeners.delete(guarded);
      this.closeUnwatchedChannel();
    };
  }

  rescue(changes: RecordChange[]): void {
    this.rescued.put(changes);
  }

  lock(url: string): Promise<() => void> {
    const locks = globalThis.navigator?.locks;
    if (!locks) return this.leases.acquire(`lock ${url}`, LOCK_WAIT_MAX);
    return new Promise((resolve) => {
      const hold = (): Promise<void> => new Promise((release) => resolve(release));
      locks
        .request(
          `syncline ${this.name} ${url}`,
          { signal: AbortSignal.timeout(LOCK_WAIT_MAX) },
          hold,
        )
        .catch(() => resolve(() => {}));
    });
  }

  async close(): Promise<void> {
    // A release that is still to be written would open the database again.
    if (this.leases.updating) await this.leases.updating;
    const { database } = this;
    this.closeUnwatchedChannel();
    this.database = this.opened = null;
    this.isLost = false;
    (await database?.catch(() => null))?.close();
  }

  /** A lease has a string as its key, and a record an array. */
  private async updateLeases(change: (leases: Map<string, Lease>) => void): Promise<void> {
    const records = await this.records("readwrite", "relaxed");
    const old = new Map(await entriesIn<string, Lease>(records, IDBKeyRange.bound("", [])));
    const leases = new Map(old);
    change(leases);
    for (const name of old.keys()) if (!leases.has(name)) records.delete(name);
    for (const [name, lease] of leases) if (lease !== old.get(name)) records.put(lease, name);
    await completion(records.transaction);
  }

  /** Resolves to the rescued changes that the database has not accepted. */
  private writeRescued(): Promise<RecordChange[]> | null {
    const left = this.recovering ? null : this.rescued.find();
    if (left)
      this.recovering = this.commit(left.changes)
        .then(left.remove)
        .then(
          () => [],
          () => left.changes,
        )
        .then((unwritten) => ((this.hasUnwritten = unwritten.length > 0), unwritten))
        .finally(() => (this.recovering = null));
    return this.recovering;
  }

  private notify(records: RecordName[]): void {
    for (const listener of this.listeners) listener(records);
  }

  private channel(): BroadcastChannel | null {
    if (this.broadcast || !globalThis.BroadcastChannel) return this.broadcast;
    const channel = new BroadcastChannel(`syncline ${this.name}`);
    channel.onmessage = ({ data }) => this.notify(data);
    // In Node, an open channel would keep the process alive.
    (channel as { unref?(): void }).unref?.();
    return (this.broadcast = channel);
  }

  private closeUnwatchedChannel(): void {
    if (this.listeners.size > 0) return;
    this.broadcast?.close();
    this.broadcast = null;
  }

  private async records(
    mode: IDBTransactionMode,
    durability: IDBTransactionDurability = "strict",
  ): Promise<IDBObjectStore> {
    const begin = (database: IDBDatabase): IDBObjectStore =>
      this.share(database.transaction(RECORDS, mode, { durability }).objectStore(RECORDS));
    const database = await this.connect();
    if (mode === "readonly" && this.latest?.transaction.mode === mode) return this.latest;
    try {
      return begin(database);
    } catch (error) {
      // Some browsers close a connection without an event.
      this.drop(database);
      if (mode === "readwrite") throw error;
      return begin(await this.connect());
    }
  }

  /** Reads that begin together use one transaction. */
  private share(records: IDBObjectStore): IDBObjectStore {
    queueMicrotask(() => (this.latest = null));
    return (this.latest = records);
  }

  private connect(): Promise<IDBDatabase> {
    this.isLost = false;
    return (this.database ??= this.open().catch((error) => {
      this.database = null;
      throw error;
    }));
  }

  private drop(database: IDBDatabase): void {
    database.close();
    if (database !== this.opened) return;
    this.database = this.opened = null;
    this.isLost = true;
  }

  private async open(): Promise<IDBDatabase> {
    if (this.unavailable) throw malformed(this.unavailable);
    const request = indexedDB.open(this.name, 1);
    request.onupgradeneeded = () => request.result.createObjectStore(RECORDS);
    const database = await result(request);
    database.onclose = database.onversionchange = () => this.drop(database);
    return (this.opened = database);
  }
}

function lastOfEach<T extends RecordName>(changes: T[]): T[] {
  return [...new Map(changes.map((each) => [`${each.url} ${each.key}`, each])).values()];
}

async function entriesIn<K, V>(records: IDBObjectStore, range: IDBKeyRange): Promise<[K, V][]> {
  // Where a browser has it, it takes half the time.
  const both = (records as RecordSource<K, V>).getAllRecords?.({ query: range });
  if (both) return (await result(both)).map(({ key, value }) => [key, value]);
  const [keys, values] = await Promise.all([
    result(records.getAllKeys(range)),
    result(records.getAll(range)),
  ]);
  return keys.map((key, at) => [key as K, values[at]]);
}

function completion(transaction: IDBTransaction): Promise<unknown> {
  return new Promise((resolve, reject) => {
    transaction.oncomplete = resolve;
    // Firefox and WebKit may give the cause only to the request. WebKit names none if the commit finds the disk full.
    let cause: DOMException | null = null;
    transaction.onerror = ({ target }) => (cause ??= (target as IDBRequest).error);
    transaction.onabort = () =>
      reject(
        transaction.error ??
          cause ??
          new Error("the transaction was aborted; the disk may be full"),
      );
  });
}

function result<T>(request: IDBRequest<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = (event) => {
      // The other reads of its transaction go on.
      event.preventDefault();
      reject(request.error);
    };
  });
}
