// @syncline/client/file-storage: the Storage for Node.
import { existsSync, mkdirSync, realpathSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { SynclineError } from "./base/error.js";
import { Locks } from "./storage/locks.js";
import { LogFile } from "./storage/log_file.js";
import { lockProcess } from "./storage/process_lock.js";
import type { RecordChange, Storage } from "./storage/storage.js";

/** One instance per file, so that the syncers of a thread may share it. */
const storages = new Map<string, Storage>();

/**
 * Returns a storage in the file at `path`, which is created if necessary. Each identity and hub has
 * its own part of it. Only one process or thread can use it at a time; in a second one, opening an object fails with 409.
 */
export function fileStorage(path: string): Storage {
  if (typeof path !== "string" || path === "") {
    throw new SynclineError(
      400,
      "malformed",
      `invalid storage path "${String(path)}": expected a file name`,
    );
  }
  mkdirSync(dirname(path), { recursive: true });
  const canonical = existsSync(path)
    ? realpathSync(path)
    : join(realpathSync(dirname(path)), basename(path));
  const storage = storages.get(canonical) ?? new FileStorage(canonical);
  storages.set(canonical, storage);
  return storage;
}

class FileStorage implements Storage {
  private opened: { file: LogFile; unlock(): void } | null = null;
  private last: Promise<unknown> = Promise.resolve();
  private readonly locks = new Locks();
  private readonly listeners = new Set<(records: RecordChange[]) => void>();

  constructor(private readonly path: string) {}

  keys(): Promise<[string, string][]> {
    return this.withFile(({ records }) =>
      [...records].flatMap(([url, all]) =>
        [...all.keys()].map((key): [string, string] => [url, key]),
      ),
    );
  }

  read(url: string): Promise<Map<string, Uint8Array>> {
    return this.withFile(({ records }) => new Map(records.get(url)));
  }

  async write(changes: RecordChange[]): Promise<void> {
    await this.withFile((file) => file.write(changes));
    for (const listener of this.listeners) listener(changes);
  }

  watch(listener: (records: RecordChange[]) => void): () => void {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  lock(url: string): Promise<() => void> {
    return this.locks.acquire(url);
  }

  close(): Promise<void> {
    return this.inTurn(async () => {
      const { opened } = this;
      this.opened = null;
      await opened?.file.close().finally(opened.unlock);
    });
  }

  private withFile<T>(work: (file: LogFile) => T | Promise<T>): Promise<T> {
    return this.inTurn(async () => work((this.opened ??= await this.open()).file));
  }

  private inTurn<T>(work: () => Promise<T>): Promise<T> {
    const result = this.last.then(work, work);
    this.last = result;
    return result;
  }

  private async open(): Promise<{ file: LogFile; unlock(): void }> {
    const unlock = await lockProcess(this.path);
    try {
      return { file: await LogFile.open(this.path), unlock };
    } catch (error) {
      unlock();
      throw error;
    }
  }
}
