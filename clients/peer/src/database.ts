// The peer's IndexedDB database: its key, and the rows of native/rows.hpp.
//
// Each start is a numbered run. It leaves a row in the store "ended" with the number of the run before it, and every write
// adds and deletes a row with its own number. So the writes of a replaced worker fail, even if it has not heard of that.
// A peer sends only entries that it has stored, and therefore never two at one position.
import { PeerStorageError } from "./storage_error.js";

type Bytes = Uint8Array<ArrayBuffer>;

interface Range {
  first: Bytes;
  end: Bytes;
  limit: number;
}

interface Row {
  key: Bytes;
  value: Bytes;
}

type Change = Row | { key: Bytes; end: Bytes };

const FORMAT = 1;
const [ROWS, KEY, ENDED] = ["rows", "key", "ended"];

export class Database {
  /** False while a full storage has kept this run from ending the one before it. It then only reads. */
  private isSoleWriter = false;
  private reading: IDBObjectStore | null = null;

  private constructor(
    private readonly connection: IDBDatabase,
    /** The seed of the peer's key. It is stored with the entries, so that a browser evicts both or neither. */
    readonly seed: Bytes,
    readonly run: number,
    private readonly onLost: (why: string) => void,
  ) {}

  /** Resolves to null if there is none, unless `mayCreate`. After `onLost`, the worker must end. */
  static async open(
    name: string,
    mayCreate: boolean,
    onLost: (why: string) => void,
  ): Promise<Database | null> {
    const connection = await connect(name, mayCreate);
    if (!connection) return null;
    connection.onclose = connection.onversionchange = () => {
      connection.close();
      onLost("the browser has closed the database");
    };
    const reading = connection.transaction([KEY, ENDED]);
    const [seed, last] = await Promise.all([
      result<Bytes>(reading.objectStore(KEY).get("seed")),
      result(reading.objectStore(ENDED).openKeyCursor(null, "prev")),
    ]);
    const database = new Database(connection, seed, Number(last?.key) + 2, onLost);
    await database.endLastRun().catch((error: unknown) => {
      if (!isFull(error)) throw error;
    });
    return database;
  }

  async read(ranges: Range[]): Promise<Row[]> {
    try {
      const rows = this.openForReading();
      return (await Promise.all(ranges.map((range) => readRange(rows, range)))).flat();
    } catch (error) {
      // A damaged row fails only its own object. A closed connection needs a new run.
      throw hasName(error, "InvalidStateError") ? this.explain(error) : error;
    }
  }

  async write(changes: Change[]): Promise<void> {
    try {
      if (!this.isSoleWriter) {
        await this.endLastRun();
        // The last run may have written since this one has read, so it starts again.
        throw new Error("the storage has space again");
      }
      await this.commit((ended, rows) => {
        ended.add(null, this.run);
        ended.delete(this.run);
        for (const change of changes) {
          if ("end" in change) rows.delete(IDBKeyRange.bound(change.key, change.end, false, true));
          else rows.put(change);
        }
      });
    } catch (error) {
      throw this.explain(error);
    }
  }

  /** The reads of one turn share a transaction, which costs more than a small read. */
  private openForReading(): IDBObjectStore {
    if (!this.reading) queueMicrotask(() => (this.reading = null));
    return (this.reading ??= this.connection.transaction(ROWS).objectStore(ROWS));
  }

  private async endLastRun(): Promise<void> {
    await this.commit((ended) => ended.add(null, this.run - 1));
    this.isSoleWriter = true;
  }

  /** It does not call `transaction.commit()`, after which Firefox may complete a transaction without a request that has failed. */
  private commit(change: (ended: IDBObjectStore, rows: IDBObjectStore) => void): Promise<unknown> {
    this.reading = null;
    const transaction = this.connection.transaction([ENDED, ROWS], "readwrite", {
      durability: "strict",
    });
    try {
      change(transaction.objectStore(ENDED), transaction.objectStore(ROWS));
    } catch (error) {
      transaction.abort();
      throw error;
    }
    return new Promise((resolve, reject) => {
      transaction.oncomplete = resolve;
      // Firefox and WebKit may give the cause only to the request. WebKit names none if the commit finds the disk full.
      let cause: DOMException | null = null;
      transaction.onerror = ({ target }) => (cause ??= (target as IDBRequest).error);
      transaction.onabort = () =>
        reject(transaction.error ?? cause ?? new DOMException("", "QuotaExceededError"));
    });
  }

  /** Only a full storage is known to have changed nothing. After any other error, a new run reads what is stored. */
  private explain(error: unknown): Error {
    if (isFull(error)) return new PeerStorageError("full");
    const why = hasName(error, "ConstraintError")
      ? "another tab has taken the peer over"
      : String(error);
    this.connection.close();
    this.onLost(why);
    return new Error(why);
  }
}

function hasName(error: unknown, name: string): boolean {
  return error instanceof DOMException && error.name === name;
}

function isFull(error: unknown): boolean {
  // The second is WebKit's error for a full disk.
  return hasName(error, "QuotaExceededError") || /Unable to store record/.test(String(error));
}

async function connect(name: string, mayCreate: boolean): Promise<IDBDatabase | null> {
  const request = indexedDB.open(name, FORMAT);
  let isMissing = false;
  request.onupgradeneeded = () => {
    isMissing = !mayCreate;
    if (isMissing) return request.transaction?.abort();
    request.result.createObjectStore(ROWS, { keyPath: "key" });
    request.result.createObjectStore(ENDED).add(null, 0);
    request.result.createObjectStore(KEY).add(crypto.getRandomValues(new Uint8Array(32)), "seed");
  };
  try {
    const connection = await result(request);
    if (connection.objectStoreNames.contains(ENDED)) return connection;
    connection.close();
    throw new Error(`the database "${name}" is not a peer's: choose another name`);
  } catch (error) {
    if (isMissing) return null;
    if (hasName(error, "VersionError"))
      throw new Error(`the database "${name}" needs a newer @syncline/peer`, { cause: error });
    throw isFull(error) ? new PeerStorageError("full") : error;
  }
}

/** The key is part of a stored row, so one request reads both. */
function readRange(rows: IDBObjectStore, { first, end, limit }: Range): Promise<Row[]> {
  return result<Row[]>(rows.getAll(IDBKeyRange.bound(first, end, false, true), limit || undefined));
}

function result<T>(request: IDBRequest<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error ?? new Error("the request failed"));
  });
}
