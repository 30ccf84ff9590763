// The Storage for browsers: one IndexedDB database, which the tabs of an origin may share.
import { SynclineError } from "../error.js";
import { acquireLease } from "./lease.js";
import type { LeaseUpdate } from "./lease.js";
import { Rescued } from "./rescue.js";
import type { RecordChange, Storage } from "./storage.js";

const RECORDS = "records";

/** Milliseconds that a tab waits for a lock. Its holder may be frozen in the background. */
const LOCK_WAIT_MAX = 15_000;

/**
 * Returns a storage in the IndexedDB database `name`. Each identity and hub has its own part of it.
 * Throws 400 where there is no IndexedDB.
 */
export function indexedDbStorage(name = "syncline"): Storage {
  if (!globalThis.indexedDB) {
    throw new SynclineError(400, "malformed", 'IndexedDB is not available: in Node, use fileStorage() from "@syncline/client/file-storage"');
  }
  return new IndexedDbStorage(name);
}

class IndexedDbStorage implements Storage {
  private database: Promise<IDBDatabase> | null = null;
  private opened: IDBDatabase | null = null;
  /** Whether the browser has ended the last connection. The database may be another one since. */
  private isLost = false;
  private sender: BroadcastChannel | null = null;
  private readonly rescued: Rescued;
  private recovering: Promise<void> | null = null;

  constructor(private readonly name: string) {
    this.rescued = new Rescued(name);
  }

  async keys(): Promise<[string, string][]> {
    await this.writeRescued();
    return (await result((await this.records("readonly")).getAllKeys())).filter(Array.isArray) as [string, string][];
  }

  async read(url: string): Promise<Map<string, Uint8Array>> {
    await this.writeRescued();
    const records = await this.records("readonly");
    const range = IDBKeyRange.bound([url], [url, []]); // arrays sort after all strings
    const [keys, values] = await Promise.all([result(records.getAllKeys(range)), result(records.getAll(range))]);
    return new Map(keys.map((key, at) => [(key as [string, string])[1], values[at]]));
  }

  async write(changes: RecordChange[]): Promise<void> {
    if (this.isLost) throw new Error("the database was closed or deleted");
    await this.commit(changes);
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
    transaction.commit(); // at once, since the page may be closing
    await new Promise((resolve, reject) => {
      transaction.oncomplete = resolve;
      transaction.onabort = () => reject(transaction.error ?? new Error("the transaction was aborted"));
    });
    (this.sender ??= unref(this.channel()))?.postMessage(changes.map(({ url, key }) => ({ url, key })));
  }

  watch(listener: (records: Pick<RecordChange, "url" | "key">[]) => void): () => void {
    const channel = this.channel();
    if (channel) channel.onmessage = ({ data }) => listener(data);
    unref(channel);
    return () => channel?.close();
  }

  rescue(changes: RecordChange[]): void {
    this.rescued.put(changes);
  }

  lock(url: string): Promise<() => void> {
    const locks = globalThis.navigator?.locks;
    if (!locks) return acquireLease(this.leaseOf(url), LOCK_WAIT_MAX);
    return new Promise((resolve) => {
      const hold = (): Promise<void> => new Promise((release) => resolve(release));
      locks.request(`syncline ${this.name} ${url}`, { signal: AbortSignal.timeout(LOCK_WAIT_MAX) }, hold).catch(() => resolve(() => {}));
    });
  }

  async close(): Promise<void> {
    const { database } = this;
    this.sender?.close();
    this.sender = null;
    this.database = this.opened = null;
    this.isLost = false;
    (await database?.catch(() => null))?.close();
  }

  /** A lease has a string as its key, and a record an array. */
  private leaseOf(url: string): LeaseUpdate {
    return async (change) => {
      const records = await this.records("readwrite", "relaxed");
      const old = await result(records.get(`lock ${url}`));
      const lease = change(old);
      if (lease !== old) await (lease ? result(records.put(lease, `lock ${url}`)) : result(records.delete(`lock ${url}`)));
      return lease;
    };
  }

  private writeRescued(): Promise<void> | null {
    const left = this.recovering ? null : this.rescued.find();
    if (left) this.recovering = this.commit(left.changes).then(left.remove).finally(() => (this.recovering = null));
    return this.recovering;
  }

  private channel(): BroadcastChannel | null {
    return globalThis.BroadcastChannel ? new BroadcastChannel(`syncline ${this.name}`) : null;
  }

  private async records(mode: IDBTransactionMode, durability: IDBTransactionDurability = "strict"): Promise<IDBObjectStore> {
    const begin = (database: IDBDatabase): IDBObjectStore => database.transaction(RECORDS, mode, { durability }).objectStore(RECORDS);
    const database = await this.connect();
    try {
      return begin(database);
    } catch (error) {
      // Some browsers close a connection without an event.
      this.drop(database);
      if (mode === "readwrite") throw error;
      return begin(await this.connect());
    }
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
    const request = indexedDB.open(this.name, 1);
    request.onupgradeneeded = () => request.result.createObjectStore(RECORDS);
    const database = await result(request);
    database.onclose = database.onversionchange = () => this.drop(database);
    return (this.opened = database);
  }
}

/** In Node, an open channel would keep the process alive. */
function unref(channel: BroadcastChannel | null): BroadcastChannel | null {
  (channel as { unref?(): void } | null)?.unref?.();
  return channel;
}

function result<T>(request: IDBRequest<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });
}
