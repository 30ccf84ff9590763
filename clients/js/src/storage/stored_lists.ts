// The last known pages of live lists, so that a program can show them without the hub.
//
//   syncline://storage/list-heads    a head for each list, by the list's ID
//   syncline://storage/list/ID       its entries, by their URLs
//   syncline://storage/lists         the pages of version 0.6, by their queries. A read converts one.
import { encodeUtf8 } from "lib0/string";
import { decodeRecord, encodeRecord } from "../base/records.js";
import type { Entry } from "../protocol/codec.js";
import { shortDigest } from "../protocol/file_proof.js";
import { StorageBlocked } from "./store.js";
import type { Store } from "./store.js";

const HEADS = "syncline://storage/list-heads";
const ENTRIES = "syncline://storage/list/";
const OLD_PAGES = "syncline://storage/lists";

/** The most kept lists that stay stored, and the most others. A further one drops the one that was confirmed longest ago. */
const LISTS_MAX = 32;

export interface ListHead {
  more: boolean;
  total: number | null;
  /** When it last followed the hub. */
  time: number;
  keep: boolean;
}

/** Version 0.6 of the hub sends no hash. */
export type HashedEntry = Entry & { hash?: Uint8Array | undefined };

export type StoredPage = ListHead & { entries: HashedEntry[] };

/** The ID of the list with this query. */
export const listId = (key: string): string => shortDigest(encodeUtf8(key));

export class StoredLists {
  constructor(private readonly store: Store) {}

  /** Resolves to null if the page is not stored, or cannot be read. */
  async read(key: string): Promise<StoredPage | null> {
    const id = listId(key);
    const head = (await this.readAll<ListHead>(HEADS)).get(id);
    if (head) return { ...head, entries: [...(await this.readAll<Entry>(ENTRIES + id)).values()] };
    const bytes = await this.store.readOne(OLD_PAGES, key).catch(() => undefined);
    if (!bytes) return null;
    const { entries, more, time } = decodeRecord<StoredPage>(bytes);
    const converted = { more, total: null, time, keep: false };
    this.write(id, converted, entries, []);
    this.store.put(OLD_PAGES, key, null);
    return { ...converted, entries };
  }

  write(id: string, head: ListHead, changed: HashedEntry[], removed: string[]): void {
    this.store.put(HEADS, id, encodeRecord(head));
    for (const url of removed) this.store.put(ENTRIES + id, url, null);
    for (const entry of changed) this.store.put(ENTRIES + id, entry.url, encodeRecord(entry));
  }

  delete(id: string): Promise<void> {
    this.store.put(HEADS, id, null);
    return this.store.deleteAll(ENTRIES + id);
  }

  /** Drops the oldest lists of that kind that are not `open`, so that there is room for one more. */
  async makeRoom(keep: boolean, open: string[]): Promise<void> {
    const lists = [...(await this.readAll<ListHead>(HEADS))]
      .filter(([, head]) => head.keep === keep)
      .sort(([, a], [, b]) => b.time - a.time);
    for (const [id] of lists.slice(LISTS_MAX - 1))
      if (!open.includes(id)) await this.delete(id).catch(() => {});
  }

  /** The object's entry in the list that was confirmed last, of those that have one. */
  async find(url: string): Promise<Entry | undefined> {
    const heads = [...(await this.readAll<ListHead>(HEADS))];
    for (const [id] of heads.sort(([, a], [, b]) => b.time - a.time)) {
      const bytes = await this.store.readOne(ENTRIES + id, url);
      if (bytes) return decodeRecord<Entry>(bytes);
    }
    return undefined;
  }

  /** The URLs in all kept lists. */
  async keptUrls(): Promise<Set<string>> {
    const urls = new Set<string>();
    for (const [id, head] of await this.store.read(HEADS))
      if (decodeRecord<ListHead>(head).keep)
        for (const url of (await this.store.read(ENTRIES + id)).keys()) urls.add(url);
    return urls;
  }

  private async readAll<T>(url: string): Promise<Map<string, T>> {
    try {
      const records = await this.store.read(url);
      return new Map(Array.from(records, ([key, bytes]) => [key, decodeRecord<T>(bytes)]));
    } catch (error) {
      if (error instanceof StorageBlocked && !error.hasHub) throw error;
      // Lists work without the storage, and a failed write reports the fault.
      return new Map();
    }
  }
}
