// Keeps a current copy of each entry of one list.
import { monotonicNow } from "../../base/clock.js";
import type { SynclineError } from "../../base/error.js";
import type { CopyNote } from "../../storage/copy_notes.js";
import type { CachedCopies } from "./cached_copies.js";
import type { HubPage } from "./hub_page.js";
import type { ListEntry } from "./live_list.js";

/** The objects that are fetched at a time. */
const BATCH = 64;
/** Milliseconds between two fetches of one object. */
const FETCH_PAUSE = 10_000;

export class Keeper {
  /** Why the last fetch of an object has failed. */
  private readonly errors = new Map<string, SynclineError>();
  /** When each object was last fetched, the earliest first. */
  private readonly fetched = new Map<string, number>();
  private isActive = false;
  private isRunning = false;
  private timer: ReturnType<typeof setTimeout> | undefined;

  /** `progressed` is called after each batch. */
  constructor(
    private readonly page: HubPage,
    private readonly caches: CachedCopies,
    private readonly progressed: () => void,
  ) {}

  /** Fetches what is not current, until `pause`. */
  update(): void {
    this.isActive = true;
    if (!this.isRunning) void this.run();
  }

  pause(): void {
    this.isActive = false;
    this.fetched.clear();
    clearTimeout(this.timer);
  }

  /** An entry that the hub lacks is one of the device's own. */
  isKept({ url }: ListEntry<object>): boolean {
    const listed = this.page.rows.get(url)?.listed;
    return !listed || this.caches.isCurrent(listed);
  }

  withError(entry: ListEntry<object>): ListEntry<object> {
    const error = this.errors.get(entry.url);
    return error && !this.isKept(entry) ? { ...entry, error } : entry;
  }

  private async run(): Promise<void> {
    const { fetched, errors } = this;
    this.isRunning = true;
    clearTimeout(this.timer);
    for (let batch; this.isActive && (batch = this.due()).length > 0; this.progressed()) {
      for (const { url } of batch) fetched.set(url, monotonicNow());
      const failures = await this.caches.fetch(batch);
      for (const { url } of batch) errors.delete(url);
      // A lost connection is the list's error.
      if (this.isActive) for (const [url, error] of failures) errors.set(url, error);
    }
    this.isRunning = false;
    const [earliest] = fetched.values();
    if (!this.isActive || earliest === undefined) return;
    const wait = Math.max(earliest + FETCH_PAUSE - monotonicNow(), FETCH_PAUSE / 10);
    this.timer = setTimeout(() => this.update(), wait);
  }

  private due(): ListEntry<object>[] {
    const { fetched } = this;
    for (const [url, time] of fetched) {
      if (time > monotonicNow() - FETCH_PAUSE) break;
      fetched.delete(url);
    }
    const batch: ListEntry<object>[] = [];
    const retries: ListEntry<object>[] = [];
    for (const [url, { listed }] of this.page.rows) {
      // The hub cannot read an object whose entry has no version.
      const hasVersion = (listed.about as CopyNote).version !== undefined;
      if (fetched.has(url) || !hasVersion || this.caches.isCurrent(listed)) continue;
      if ((this.errors.has(url) ? retries : batch).push(listed) >= BATCH && batch.length >= BATCH)
        break;
    }
    return [...batch, ...retries].slice(0, BATCH);
  }
}
