// What a syncer needs in order to work offline: a transactional key-value store.

/** One change of a stored record. */
export interface RecordChange {
  /** The object that the record belongs to. The list of the storage's users is the object "syncline://storage/users". */
  url: string;
  key: string;
  /** Null deletes the record. */
  value: Uint8Array | null;
}

/** A record that was written or deleted. A `value` of null says that it was deleted, which spares a read. */
export type RecordNotice = Pick<RecordChange, "url" | "key"> & { value?: unknown };

/** The `storage` option of a Syncer. `indexedDbStorage()`, `fileStorage()` and `sqliteStorage()` implement it. */
export interface Storage {
  /** Optional. Why the storage cannot work in this environment. Its syncer then never connects, and fails each request with this text. */
  readonly unavailable?: string | undefined;
  /**
   * Optional. Set it if a tab that is frozen, or shows a dialog, can keep the calls of other tabs waiting.
   * A syncer then works on without the storage until it answers. It may call `write` without changes.
   */
  readonly mayBlock?: boolean | undefined;
  /** Lists the URL and key of every record. It may leave out those whose URL is `skipped`. */
  keys(skipped?: string): Promise<[url: string, key: string][]>;
  /** Reads the records of one object, by key. If the key `only` is given, it may leave out the others. */
  read(url: string, only?: string): Promise<Map<string, Uint8Array>>;
  /** Makes all of the changes or none, and resolves when they are durable. */
  write(changes: RecordChange[]): Promise<void>;
  /** Waits until no other user of the storage holds the lock for `url`. Resolves to its release. */
  lock(url: string): Promise<() => void>;
  /**
   * Optional. Calls `listener` after each write of any user of the storage, until the returned function
   * is called. Without it, a tab sees the others' edits only when it connects.
   */
  watch?(listener: (records: RecordNotice[]) => void): () => void;
  /**
   * Optional. Keeps, synchronously, the changes that a closing page has not finished writing, in place
   * of those of an earlier call. The storage must make them before it next answers any user's read.
   */
  rescue?(changes: RecordChange[]): void;
  /** Releases the storage's resources. A later call opens it again. */
  close(): Promise<void>;
}
