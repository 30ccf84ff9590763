// What the storages of one process share: their calls take turns, and their locks and notices are in memory.
import { Locks } from "./locks.js";
import type { RecordChange, Storage } from "./storage.js";

/** `Opened` is what the first call opens, and `close` releases. */
export abstract class QueuedStorage<Opened> implements Storage {
  private opened: Opened | null = null;
  private last: Promise<unknown> = Promise.resolve();
  private readonly locks = new Locks();
  private readonly listeners = new Set<(records: RecordChange[]) => void>();

  abstract keys(): Promise<[string, string][]>;
  abstract read(url: string, only?: string): Promise<Map<string, Uint8Array>>;
  protected abstract open(): Promise<Opened>;
  protected abstract commit(opened: Opened, changes: RecordChange[]): Promise<unknown>;
  protected abstract release(opened: Opened): Promise<unknown>;

  async write(changes: RecordChange[]): Promise<void> {
    await this.whileOpen((opened) => this.commit(opened, changes));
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
      if (opened) await this.release(opened);
    });
  }

  protected whileOpen<T>(work: (opened: Opened) => T | Promise<T>): Promise<T> {
    return this.inTurn(async () => work((this.opened ??= await this.open())));
  }

  private inTurn<T>(work: () => Promise<T>): Promise<T> {
    const result = this.last.then(work, work);
    this.last = result;
    return result;
  }
}
