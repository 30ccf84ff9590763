// @syncline/client/file-storage: the Storage for Node.
import { existsSync, mkdirSync, realpathSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { malformed } from "./base/error.js";
import { LogFile } from "./storage/log_file.js";
import { lockProcess } from "./storage/process_lock.js";
import { QueuedStorage } from "./storage/queued_storage.js";
import type { RecordChange, Storage } from "./storage/storage.js";

/** One instance per file, so that the syncers of a thread may share it. */
const storages = new Map<string, Storage>();

/**
 * Returns a storage in the file at `path`, which is created if necessary. Each identity and hub has
 * its own part of it. Only one process or thread can use it at a time; in a second one, opening an object fails with 409.
 */
export function fileStorage(path: string): Storage {
  if (typeof path !== "string" || path === "") {
    throw malformed(`invalid storage path "${String(path)}": expected a file name`);
  }
  mkdirSync(dirname(path), { recursive: true });
  const canonical = existsSync(path)
    ? realpathSync(path)
    : join(realpathSync(dirname(path)), basename(path));
  const storage = storages.get(canonical) ?? new FileStorage(canonical);
  storages.set(canonical, storage);
  return storage;
}

type Opened = { file: LogFile; unlock(): void };

class FileStorage extends QueuedStorage<Opened> {
  constructor(private readonly path: string) {
    super();
  }

  keys(): Promise<[string, string][]> {
    return this.whileOpen(({ file }) =>
      [...file.records].flatMap(([url, all]) =>
        [...all.keys()].map((key): [string, string] => [url, key]),
      ),
    );
  }

  read(url: string): Promise<Map<string, Uint8Array>> {
    return this.whileOpen(({ file }) => new Map(file.records.get(url)));
  }

  protected commit({ file }: Opened, changes: RecordChange[]): Promise<void> {
    return file.write(changes);
  }

  protected release({ file, unlock }: Opened): Promise<void> {
    return file.close().finally(unlock);
  }

  protected async open(): Promise<Opened> {
    const unlock = await lockProcess(this.path);
    try {
      return { file: await LogFile.open(this.path), unlock };
    } catch (error) {
      unlock();
      throw error;
    }
  }
}
