// The last known pages of live lists, so that a program that starts offline can show them.
import { decodeRecord, encodeRecord, LISTS } from "../base/records.js";
import type { Entry } from "../protocol/codec.js";
import { StorageBlocked } from "./store.js";
import type { Store } from "./store.js";

/** The most pages that stay stored. Opening a further list drops the page that the hub sent longest ago. */
const PAGES_MAX = 32;

export interface StoredPage {
  entries: Entry[];
  more: boolean;
  /** Missing in the pages of version 0.6. */
  total?: number | null;
}

type Stamped = StoredPage & { time: number };

export class StoredLists {
  constructor(private readonly store: Store) {}

  /** Resolves to null if the page is not stored, or cannot be read. */
  async read(key: string): Promise<StoredPage | null> {
    return (await this.readAll()).get(key) ?? null;
  }

  write(key: string, page: StoredPage): void {
    this.store.put(LISTS, key, encodeRecord<Stamped>({ ...page, time: Date.now() }));
  }

  /** Drops the oldest pages, so that there is room for the one at `key`. */
  async makeRoomFor(key: string): Promise<void> {
    const others = [...(await this.readAll())]
      .filter(([other]) => other !== key)
      .sort(([, a], [, b]) => b.time - a.time);
    for (const [old] of others.slice(PAGES_MAX - 1)) this.store.put(LISTS, old, null);
  }

  private async readAll(): Promise<Map<string, Stamped>> {
    try {
      return new Map(
        [...(await this.store.read(LISTS))].map(([key, bytes]) => [
          key,
          decodeRecord<Stamped>(bytes),
        ]),
      );
    } catch (error) {
      if (error instanceof StorageBlocked && !error.hasHub) throw error;
      // Lists work without the storage, and a failed write reports the fault.
      return new Map();
    }
  }
}
