// Knows which objects have stored edits or a stored creation, without listing the whole storage each time.
//
// One scan fills the index. This tab's writes and the storage's notices keep it complete. It may also list
// records that are gone, since not every notice says that it is of a deletion.
import { CREATION, EDIT, LOST, REQUESTS } from "../base/records.js";
import type { RecordNotice } from "./storage.js";

/** @shortKeys */
export interface IndexedRecords {
  keys(): Promise<[url: string, key: string][]>;
  read(url: string): Promise<Map<string, Uint8Array>>;
  /** Makes the storage announce the writes that a closed page has left. Null if it has no notices. */
  poll: (() => Promise<unknown>) | null;
}

export function isUnsent(key: string): boolean {
  return key.startsWith(EDIT) || key === CREATION;
}

/** Whether a record is an edit, a creation or a request. Its URL may have a user's prefix. */
export function holdsUnsent({ url, key, value }: RecordNotice): boolean {
  return value !== null && (isUnsent(key) || url.endsWith(REQUESTS));
}

export class UnsentIndex {
  /** Settles with the first scan, and is null afterwards. */
  loading: Promise<unknown> | null = null;
  /** The result of that scan, for as long. */
  firstScan: Promise<[url: string, key: string][]> | null = null;
  /** Called after each note about an edit or a creation. */
  onChange: ((url: string) => void) | null = null;
  /** The objects that the hub has lost. */
  readonly lost = new Set<string>();
  private readonly byUrl = new Map<string, Set<string>>();
  private isComplete = false;

  constructor(private readonly records: IndexedRecords) {}

  /** Notes that a record was written or deleted. */
  note(url: string, key: string, isDeleted: boolean): void {
    if (key === LOST) {
      this.lost[isDeleted ? "delete" : "add"](url);
      return this.onChange?.(url);
    }
    if (!isUnsent(key) || url === REQUESTS) return;
    const keys = this.byUrl.get(url) ?? new Set();
    if (isDeleted) keys.delete(key);
    else keys.add(key);
    if (keys.size > 0) this.byUrl.set(url, keys);
    else this.byUrl.delete(url);
    this.onChange?.(url);
  }

  /** The next `list` scans the storage, since notices may have been missed. */
  invalidate(): void {
    this.isComplete = false;
  }

  /** The first scan for a user. Resolves to all records. */
  load(): Promise<[url: string, key: string][]> {
    const scan = (this.firstScan = this.scan());
    const loaded = (): void => {
      if (this.loading === loading) this.loading = this.firstScan = null;
    };
    const loading = (this.loading = scan.then(loaded, loaded));
    return scan;
  }

  /** The keys that the object may have. */
  keysOf(url: string): string[] {
    return [...(this.byUrl.get(url) ?? [])];
  }

  /** As `list`, without asking the storage. */
  get known(): string[] {
    return [...this.byUrl.keys()];
  }

  /** The URLs of the objects that may have such records. */
  async list(): Promise<string[]> {
    const { poll } = this.records;
    await (this.isComplete && poll ? poll() : this.scan());
    return this.known;
  }

  /** Reads the object, and resolves to the keys that it has. */
  async verify(url: string): Promise<string[]> {
    const listed = this.keysOf(url);
    if (listed.length === 0) return [];
    const stored = await this.records.read(url);
    for (const key of listed) if (!stored.has(key)) this.note(url, key, true);
    return [...stored.keys()].filter(isUnsent);
  }

  private async scan(): Promise<[url: string, key: string][]> {
    const keys = await this.records.keys();
    for (const [url, key] of keys) this.note(url, key, false);
    this.isComplete = true;
    return keys;
  }
}
