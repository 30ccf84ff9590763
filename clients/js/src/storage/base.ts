// The records that hold the hub's state of one object. Their number and size stay bounded.
import * as Y from "yjs";
import { decodeRecord, encodeRecord } from "../base/records.js";
import { documentOf } from "../document/updates.js";
import type { Store } from "./store.js";

export const BASE = "base/";

/** Small records are merged when there are this many, which takes no longer than a frame. */
const RECENT_MAX = 100;
/** The same for their bytes. A record of more than half of this stays by itself. */
const RECENT_BYTES_MAX = 32 * 1024;
/** The whole base is rewritten at this many records, or when it has doubled. That costs as much as opening it. */
const RECORDS_MAX = 1000;
/** The growth that never causes a rewrite. */
const SLACK_BYTES = 128 * 1024;
/** When the syncer closes, the base is rewritten at this many records, or when it has grown by a quarter. */
const CLOSING_RECORDS_MAX = 8;
/** The same when the page is hidden, which may happen often. */
const HIDDEN_RECORDS_MAX = 2 * RECENT_MAX;

export class Base {
  /** The sizes of the records that were adopted or written here, by key. */
  private readonly sizes = new Map<string, number>();
  /** The small records that were written since the last merge. */
  private readonly recent = new Map<string, Uint8Array>();
  private recentBytes = 0;
  private compacting: Promise<void> | null = null;

  /** `prefix` returns the beginning of the keys, and `nextId` their unique end. */
  constructor(
    private readonly store: Store,
    private readonly url: string,
    private readonly prefix: () => string,
    private readonly nextId: () => string,
  ) {}

  /** The updates among `records` that were neither adopted nor written here, by key. */
  read(records: Map<string, Uint8Array>): Map<string, Uint8Array> {
    const keys = [...records.keys()]
      .filter((key) => key.startsWith(this.prefix()) && !this.sizes.has(key))
      .sort();
    return new Map(keys.map((key) => [key, decodeRecord(records.get(key)!)]));
  }

  /** All updates among `records`, of this base or the one with `prefix`. */
  all(records: Map<string, Uint8Array>, prefix = this.prefix()): Uint8Array[] {
    return [...records]
      .filter(([key]) => key.startsWith(prefix))
      .map(([, bytes]) => decodeRecord(bytes));
  }

  /** Notes that the document has these updates. Only then may it replace them: a restored hub may lack them. */
  adopt(updates: Map<string, Uint8Array>): void {
    for (const [key, { length }] of updates) this.sizes.set(key, length);
  }

  add(update: Uint8Array): void {
    const key = this.put(update);
    if (update.length <= RECENT_BYTES_MAX / 2) {
      this.recent.set(key, update);
      this.recentBytes += update.length;
      if (this.recent.size < RECENT_MAX && this.recentBytes < RECENT_BYTES_MAX) return;
      const merged = Y.mergeUpdates([...this.recent.values()]);
      this.delete([...this.recent.keys()]);
      this.put(merged);
    }
    if (this.sizes.size >= RECORDS_MAX || this.hasGrown(2, SLACK_BYTES))
      this.compacting ??= this.compact();
  }

  clear(): void {
    this.delete([...this.sizes.keys()]);
  }

  /** Leaves a small base behind. */
  async close(): Promise<void> {
    await this.compacting;
    await this.tidy(CLOSING_RECORDS_MAX);
  }

  /** Rewrites the base early, while that keeps no user waiting. */
  pageHidden(): void {
    void this.tidy(HIDDEN_RECORDS_MAX);
  }

  private async tidy(recordsMax: number): Promise<void> {
    if (this.sizes.size >= recordsMax || this.hasGrown(1.25, 1024))
      await (this.compacting ??= this.compact());
  }

  /** Compares all records with the largest, which is usually the result of the last rewrite. */
  private hasGrown(factor: number, slack: number): boolean {
    const sizes = [...this.sizes.values()];
    return (
      sizes.reduce((sum, size) => sum + size, 0) >
      factor * sizes.reduce((a, b) => Math.max(a, b), 0) + slack
    );
  }

  /** Replaces the records by one. They are read again, because only the storage has them without the edits. */
  private async compact(): Promise<void> {
    const known = [...this.sizes.keys()];
    const records = await this.store.read(this.url).catch(() => null);
    if (records) {
      // Another tab may have compacted some of them already.
      const keys = known.filter((key) => this.sizes.has(key));
      const updates = keys
        .filter((key) => records.has(key) && key.startsWith(this.prefix()))
        .map((key) => decodeRecord<Uint8Array>(records.get(key)!));
      this.delete(keys);
      if (updates.length > 0) this.put(Y.encodeStateAsUpdate(documentOf(updates)));
    }
    this.compacting = null;
  }

  private put(update: Uint8Array): string {
    const key = this.prefix() + this.nextId();
    this.sizes.set(key, update.length);
    this.store.add(this.url, key, encodeRecord(update));
    return key;
  }

  private delete(keys: string[]): void {
    for (const key of keys) {
      this.recentBytes -= this.recent.get(key)?.length ?? 0;
      this.recent.delete(key);
      this.sizes.delete(key);
      this.store.put(this.url, key, null);
    }
  }
}
