// The copies that kept lists store. One that the program has never opened is only a cache: it has the
// record "cached", and is deleted when no kept list has it.
import * as Y from "yjs";
import type { SynclineError } from "../../base/error.js";
import { CACHED, CREATION, encodeRecord, OBJECT } from "../../base/records.js";
import type { Subscribed } from "../../protocol/metadata.js";
import type { Requests } from "../../protocol/requests.js";
import { viewOf } from "../../document/view_mark.js";
import { REJECTED } from "../../rejected/rejected.js";
import type { CopyNote } from "../../storage/copy_notes.js";
import { firstCopy } from "../../storage/journal.js";
import type { RecordChange, RecordNotice } from "../../storage/storage.js";
import type { Store } from "../../storage/store.js";
import type { StoredLists } from "../../storage/stored_lists.js";
import { isUnsent } from "../../storage/unsent_index.js";
import type { Subscriptions } from "../subscriptions.js";
import type { ListEntry } from "./live_list.js";
import type { LocalCopies } from "./local_copies.js";

type Listed = ListEntry<object>;

const NO_CLOCKS = Y.encodeStateVector(new Map());

export class CachedCopies {
  /** The URLs of all stored copies, and of the caches among them. */
  private readonly present = new Set<string>();
  private readonly caches = new Set<string>();
  /** Each entry of a subscribed copy is noted once. Tabs whose lists differ would overwrite each other without end. */
  private readonly seen = new WeakSet<Listed>();
  private loading: Promise<void> | undefined;
  /** Settles when the last fetch or sweep has ended. They take turns. */
  private last: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly store: Store,
    private readonly lists: StoredLists,
    private readonly copies: Subscriptions,
    private readonly local: LocalCopies,
    private readonly requests: Requests,
  ) {}

  /** REQUIRES: `isCurrent` and `fetch` come after it has resolved. */
  load(): Promise<void> {
    return (this.loading ??= Promise.all([this.store.keys(), this.local.start()]).then(
      ([keys]) => this.storageChanged(keys.map(([url, key]) => ({ url, key }))),
      (error: unknown) => {
        this.loading = undefined;
        throw error;
      },
    ));
  }

  storageChanged(records: RecordNotice[]): void {
    if (!this.loading) return;
    for (const { url, key, value } of records) {
      const urls = key === OBJECT ? this.present : key === CACHED ? this.caches : null;
      if (value === null) urls?.delete(url);
      else urls?.add(url);
    }
  }

  /** Whether the stored copy has the entry's version. A subscribed one has, which this notes. */
  isCurrent(entry: Listed): boolean {
    const copy = this.copies.get(entry.url);
    const isNoted = this.isNoted(entry);
    if (!copy?.tabs || copy.object.channel === 0) return isNoted && this.present.has(entry.url);
    if (!isNoted && !this.seen.has(entry)) this.note(entry);
    this.seen.add(entry);
    return true;
  }

  /** Stores the current copies of `entries`. Resolves to the errors, by URL. */
  fetch(entries: Listed[]): Promise<Map<string, SynclineError>> {
    return this.inTurn(async () => {
      const errors = new Map<string, SynclineError>();
      const fetched = new Map<Listed, RecordChange[]>();
      const fetchOne = async (entry: Listed): Promise<void> => {
        const { url } = entry;
        const records = this.isAbsent(url) && (await this.download(url));
        if (records) return void fetched.set(entry, records);
        if (this.isAbsent(url)) this.store.put(url, CACHED, encodeRecord(true));
        await this.copies.syncCopy(url);
        this.present.add(url);
        this.note(entry);
      };
      await Promise.all(
        entries
          .filter((entry) => !this.isCurrent(entry))
          .map((entry) =>
            fetchOne(entry).catch((error: SynclineError) => errors.set(entry.url, error)),
          ),
      );
      await this.write(fetched).catch((error: SynclineError) => {
        for (const { url } of fetched.keys()) errors.set(url, error);
      });
      return errors;
    });
  }

  /** Deletes the caches that no kept list has. */
  sweep(): Promise<void> {
    const evict = async (url: string): Promise<void> => {
      await this.store.deleteAll(url, (keys) => {
        const isCache = keys.includes(CACHED) && !keys.some(isUnsent) && !this.copies.get(url);
        if (!isCache) return [];
        this.present.delete(url);
        this.local.forget(url);
        return keys.filter((key) => !key.startsWith(REJECTED));
      });
    };
    return this.inTurn(async () => {
      await this.load();
      if (this.caches.size === 0) return;
      const kept = await this.lists.keptUrls();
      await Promise.all([...this.caches].filter((url) => !kept.has(url)).map(evict));
    });
  }

  private inTurn<T>(work: () => Promise<T>): Promise<T> {
    return (this.last = this.last.then(work, work));
  }

  private isNoted({ url, about }: Listed): boolean {
    const { version } = about as CopyNote;
    return version !== undefined && this.local.notes.all.get(url)?.version === version;
  }

  private isAbsent(url: string): boolean {
    const isStored = this.present.has(url) || this.store.unsent.keysOf(url).includes(CREATION);
    return !isStored && !this.copies.get(url);
  }

  private note({ url, about }: Listed, more?: CopyNote): void {
    const { version, created_ms, changed_ms } = about as Required<CopyNote>;
    this.local.notes.update(url, { version, created_ms, changed_ms, ...more });
  }

  /** Resolves to the records of a whole copy, which need no document. Null for a partial one. */
  private async download(url: string): Promise<RecordChange[] | null> {
    const answer = (await this.requests.send({
      type: "subscribe",
      url,
      since: null,
      state_vector: NO_CLOCKS,
      live: false,
    })) as Subscribed;
    return viewOf(Y.decodeStateVector(answer.state_vector)) ? null : firstCopy(url, answer);
  }

  /** A full storage fails this write, and keeps no edit waiting. */
  private async write(fetched: Map<Listed, RecordChange[]>): Promise<void> {
    for (const entry of fetched.keys()) if (!this.isAbsent(entry.url)) fetched.delete(entry);
    if (fetched.size === 0) return;
    await this.store.writeNow([...fetched.values()].flat());
    for (const entry of fetched.keys()) {
      const { url } = entry;
      this.present.add(url);
      this.caches.add(url);
      // The program has opened it meanwhile.
      if (this.copies.get(url)?.isBorrowed === false) this.store.put(url, CACHED, null);
      this.note(entry, { time: Date.now(), gone: false });
      this.local.touch(url);
    }
  }
}
