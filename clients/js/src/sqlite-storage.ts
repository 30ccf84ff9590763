// @syncline/client/sqlite-storage: the Storage for React Native. docs/internals/formats.md has its table.
import { malformed } from "./base/error.js";
import { QueuedStorage } from "./storage/queued_storage.js";
import type { RecordChange, Storage } from "./storage/storage.js";

type Parameter = string | Uint8Array;
type ExpoDatabase = { getAllAsync(sql: string, parameters: Parameter[]): Promise<unknown[]> };
type OpDatabase = { execute(sql: string, parameters: Parameter[]): Promise<{ rows: unknown[] }> };

/** A database of expo-sqlite, or of op-sqlite. */
export type SqliteDatabase = ExpoDatabase | OpDatabase;

/** Each query selects some of these columns. */
type Row = {
  url: string;
  key: string;
  value: Uint8Array | ArrayBuffer | null;
  auto_vacuum?: number;
};
type Query = (sql: string, parameters: Parameter[]) => Promise<Row[]>;

const SET_UP = [
  "PRAGMA secure_delete = ON",
  // Below EXTRA, a loss of power can bring back the journal whose deletion was the commit.
  "PRAGMA synchronous = EXTRA",
  // Otherwise Apple's systems leave a commit in the drive's cache.
  "PRAGMA fullfsync = ON",
  // A write-ahead log would keep the size of its largest transaction.
  "PRAGMA journal_size_limit = 4194304",
  `CREATE TABLE IF NOT EXISTS syncline_records
   (url TEXT NOT NULL, key TEXT NOT NULL, value BLOB, PRIMARY KEY (url, key))`,
  `CREATE TRIGGER IF NOT EXISTS syncline_deletion AFTER INSERT ON syncline_records
   WHEN NEW.value IS NULL BEGIN DELETE FROM syncline_records WHERE rowid = NEW.rowid; END`,
];

/** One statement is atomic without either library's transactions. It takes all values in one blob, and their index. */
const WRITE = `INSERT OR REPLACE INTO syncline_records
  SELECT value ->> 0, value ->> 1, substr(?, value ->> 2, value ->> 3) FROM json_each(?)`;

/** One instance per database, so that syncers may share it. */
const storages = new WeakMap<SqliteDatabase, Storage>();

/**
 * Returns a storage in `database`, which needs SQLite 3.38. Use that database for nothing else, and open it only once.
 * Each identity and hub has its own part of it. Close it yourself, after the syncers.
 */
export function sqliteStorage(database: SqliteDatabase): Storage {
  const storage = storages.get(database) ?? new SqliteStorage(queryOf(database));
  storages.set(database, storage);
  return storage;
}

function queryOf(database: SqliteDatabase): Query {
  const given = Object(database) as ExpoDatabase & OpDatabase;
  if (typeof given.getAllAsync === "function")
    return async (sql, parameters) => (await given.getAllAsync(sql, parameters)) as Row[];
  if (typeof given.execute === "function")
    return async (sql, parameters) => (await given.execute(sql, parameters)).rows as Row[];
  throw malformed(
    "invalid database: expected one from expo-sqlite's openDatabaseSync() or op-sqlite's open(); await a promise first",
  );
}

class SqliteStorage extends QueuedStorage<Query> {
  constructor(private readonly query: Query) {
    super();
  }

  async keys(): Promise<[string, string][]> {
    const rows = await this.select("SELECT url, key FROM syncline_records", []);
    return rows.map(({ url, key }) => [url, key]);
  }

  async read(url: string, only?: string): Promise<Map<string, Uint8Array>> {
    const sql = "SELECT key, value FROM syncline_records WHERE url = ?";
    const rows = await (only === undefined
      ? this.select(sql, [url])
      : this.select(`${sql} AND key = ?`, [url, only]));
    return new Map(rows.map(({ key, value }) => [key, new Uint8Array(value ?? [])]));
  }

  protected async open(): Promise<Query> {
    for (const sql of SET_UP) await this.query(sql, []);
    // It needs space, so it may have to wait for a later start.
    await this.turnOnAutoVacuum().catch(() => {});
    return this.query;
  }

  protected commit(query: Query, changes: RecordChange[]): Promise<unknown> {
    // One byte is spare, since a library may bind an empty blob as NULL.
    const values = new Uint8Array(
      changes.reduce((sum, { value }) => sum + (value?.length ?? 0), 1),
    );
    let end = 0;
    const index = changes.map(({ url, key, value }) => {
      const start = end;
      if (value) values.set(value, start);
      end += value?.length ?? 0;
      // substr() counts from 1.
      return [url, key, start + 1, value && value.length];
    });
    return query(WRITE, [values, JSON.stringify(index)]);
  }

  /** A write-ahead log still has the bytes of deleted records. The app may have closed the database. */
  protected release(query: Query): Promise<unknown> {
    return query("PRAGMA wal_checkpoint(TRUNCATE)", []).catch(() => {});
  }

  /** Makes each commit give back the pages that it frees. */
  private async turnOnAutoVacuum(): Promise<void> {
    const [setting] = await this.query("PRAGMA auto_vacuum", []);
    if (setting?.auto_vacuum) return;
    for (const sql of ["PRAGMA auto_vacuum = FULL", "VACUUM"]) await this.query(sql, []);
  }

  private select(sql: string, parameters: Parameter[]): Promise<Row[]> {
    return this.whileOpen((query) => query(sql, parameters));
  }
}
