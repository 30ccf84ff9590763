// One object in the storage. docs/internals/decisions/0032-javascript-storage.md has the reasons.
//
//   object                 the metadata and incarnation, once the hub has confirmed the object
//   creation               the request that will create the object, until then
//   base/INCARNATION/ID    an update that the hub has
//   edit/ORDER-ID          a local update that the hub has not acknowledged
//   rejected/ID            an edit that was undone (recovery/rejected.ts)
//
// Tabs may share the records. Each ID is unique to its writer, and a journal deletes only records
// that it has read or written, so no tab can drop another tab's edit unseen.
import * as Y from "yjs";
import type { Creation } from "../creation.js";
import { SynclineError } from "../error.js";
import type { Edit } from "../outbox.js";
import type { Queued } from "../queue.js";
import { randomId } from "../random.js";
import type { RejectedEdits } from "../recovery/rejected.js";
import { writesOf } from "../recovery/writes.js";
import type { Metadata } from "../rights.js";
import { idsOf, standsOn } from "../updates.js";
import { decodeRecord, encodeRecord } from "./records.js";
import type { Store } from "./store.js";

export const CREATION = "creation";
export const EDIT = "edit/";
const OBJECT = "object";
const BASE = "base/";

/** The base is compacted when it has this many records. */
const BASE_RECORDS_MAX = 200;
/** The same when the syncer closes. */
const CLOSING_RECORDS_MAX = 8;
/** The digits of an edit's order, padded so that keys sort by it. */
const ORDER_DIGITS = 12;

/** The stored records that a replica has not seen. */
export interface StoredCopy {
  metadata: Metadata | null;
  /** Empty until the hub has confirmed the object. */
  incarnation: string;
  creation: Creation | null;
  base: Uint8Array[];
  edits: { key: string; edit: Edit }[];
  /** If another tab has moved the copy to another incarnation: the first queue number whose edit it did not take along. */
  firstLeft?: number;
}

type EditRecord = Edit & { incarnation: string };
type Records = Map<string, Uint8Array>;

export class Journal {
  private incarnation = "";
  /** The keys of the base records that this journal has read or written. */
  private readonly base = new Set<string>();
  /** The stored edits in the queue's order, by key. */
  private edits = new Map<string, Pick<Queued, "number" | "update">>();
  private order = 0;
  private compacting: Promise<void> | null = null;
  private readonly writer = randomId().slice(0, 12);

  constructor(
    private readonly store: Store,
    private readonly url: string,
    private readonly rejected: RejectedEdits,
  ) {}

  /** Reads the stored copy, or returns null if there is none. */
  async load(): Promise<StoredCopy | null> {
    const records = await this.store.read(this.url);
    this.rejected.restore(this.url, records);
    const object = decodeOptional<{ metadata: Metadata; incarnation: string }>(records.get(OBJECT));
    const creation = object ? null : decodeOptional<Creation>(records.get(CREATION));
    this.incarnation = object?.incarnation ?? "";
    const base = this.readBase(records);
    const edits = this.readEdits(records, clocksAfter(creation ? [creation.state] : base));
    this.dropStrays(records, new Set([...this.base, ...this.edits.keys(), ...edits.map(({ key }) => key)]));
    return object || creation ? { metadata: object?.metadata ?? null, incarnation: this.incarnation, creation, base, edits } : null;
  }

  /** Reads the edits that other tabs have stored since, or returns null if there is no news. */
  async loadMore(clocks: () => Map<number, number>): Promise<StoredCopy | null> {
    const known = new Set(this.edits.keys());
    const records = await this.store.read(this.url);
    const moved = (decodeOptional<{ incarnation: string }>(records.get(OBJECT))?.incarnation ?? this.incarnation) !== this.incarnation;
    if (!moved && !keysWith(records, EDIT).some((key) => !this.edits.has(key))) return null;
    const left = [...this.edits].find(([key]) => records.has(key) || !known.has(key));
    const base = this.readBase(records);
    const edits = this.readEdits(records, clocksAfter(base, clocks()));
    return { metadata: null, incarnation: "", creation: null, base, edits, ...(moved && { firstLeft: left?.[1].number ?? Infinity }) };
  }

  /** Keeps other tabs from sending the same edits at the same time. */
  lock(): Promise<() => void> {
    return this.store.lock(this.url);
  }

  save(): Promise<void> {
    return this.store.save();
  }

  /** Leaves a small copy behind. */
  async close(): Promise<void> {
    await this.compacting;
    if (this.base.size >= CLOSING_RECORDS_MAX) await this.compact();
  }

  proposed(creation: Creation): void {
    this.put(CREATION, creation);
  }

  described(metadata: Metadata, incarnation: string): void {
    this.incarnation = incarnation;
    this.put(OBJECT, { metadata, incarnation });
    this.delete(CREATION);
  }

  /** Stores an update that the hub has. */
  received(update: Uint8Array): void {
    const key = `${BASE}${this.incarnation}/${this.nextId()}`;
    this.base.add(key);
    this.put(key, update);
    if (this.base.size >= BASE_RECORDS_MAX) this.compacting ??= this.compact();
  }

  queued(item: Queued, key = EDIT + this.nextId()): void {
    const { update, relayed, viaView, refused } = item;
    this.adopted(key, item);
    this.put(key, { update, relayed, viaView, refused, incarnation: this.incarnation } satisfies EditRecord);
  }

  /** Replaces the records of `run` by one for `item`. Its key is new, since another tab may delete those that it has read. */
  merged(run: Queued[], item: Queued): void {
    const updates = new Set(run.map(({ update }) => update));
    const keys = [...this.edits].filter(([, { update }]) => updates.has(update)).map(([key]) => key);
    if (keys.length < run.length) return;
    for (const key of keys) {
      this.edits.delete(key);
      this.delete(key);
    }
    this.queued(item, `${keys[0]!.slice(0, EDIT.length + ORDER_DIGITS)}-${this.nextId()}`);
    this.edits = new Map([...this.edits].sort(([, a], [, b]) => a.number - b.number));
  }

  /** Notes the queue item of an edit that is already stored. */
  adopted(key: string, { number, update }: Queued): void {
    this.edits.set(key, { number, update });
  }

  /** Moves the edits with numbers below `first` into the base. */
  acknowledged(first: number): void {
    for (const [key, { number, update }] of this.edits) {
      if (number >= first) return;
      this.edits.delete(key);
      this.delete(key);
      this.received(update);
    }
  }

  /** Replaces the whole copy after a rebuild. */
  replace(metadata: Metadata, incarnation: string, base: Uint8Array[], queue: Queued[]): void {
    this.clear();
    this.described(metadata, incarnation);
    for (const update of base) this.received(update);
    for (const item of queue) this.queued(item);
  }

  /** Deletes the copy. Rejected edits stay. */
  clear(): void {
    for (const key of [OBJECT, CREATION, ...this.base, ...this.edits.keys()]) this.delete(key);
    this.base.clear();
    this.edits.clear();
  }

  private readBase(records: Records): Uint8Array[] {
    const keys = keysWith(records, `${BASE}${this.incarnation}/`).filter((key) => !this.base.has(key));
    for (const key of keys) this.base.add(key);
    return keys.map((key) => decodeRecord(records.get(key)!));
  }

  /** The unknown edits that can be applied on `clocks`, each after those that it depends on. */
  private readEdits(records: Records, clocks: Map<number, number>): StoredCopy["edits"] {
    let waiting = keysWith(records, EDIT)
      .filter((key) => !this.edits.has(key))
      .map((key) => ({ key, edit: decodeRecord<EditRecord>(records.get(key)!) }))
      .filter(({ edit }) => edit.incarnation === "" || edit.incarnation === this.incarnation);
    const edits: StoredCopy["edits"] = [];
    for (let count = -1; count < edits.length; ) {
      count = edits.length;
      waiting = waiting.filter((stored) => {
        if (!standsOn(stored.edit.update, clocks)) return true;
        edits.push(stored);
        clocksAfter([stored.edit.update], clocks);
        this.order = Math.max(this.order, Number.parseInt(stored.key.slice(EDIT.length)));
        return false;
      });
    }
    return edits;
  }

  /** Removes what a closed tab wrote to a copy that has been replaced since. Its edits are kept as rejected. */
  private dropStrays(records: Records, used: Set<string>): void {
    const strays = (prefix: string): string[] => keysWith(records, prefix).filter((key) => !used.has(key));
    const updateOf = (key: string): Uint8Array => decodeRecord<EditRecord>(records.get(key)!).update;
    if (strays(EDIT).length > 0) {
      const doc = new Y.Doc();
      for (const key of keysWith(records, BASE)) Y.applyUpdate(doc, decodeRecord(records.get(key)!));
      for (const key of keysWith(records, EDIT)) Y.applyUpdate(doc, updateOf(key));
      const error = new SynclineError(409, "depends_on_refused", `stored edits belong to a copy of ${this.url} that was replaced`);
      this.rejected.add(this.url, error, strays(EDIT).flatMap((key) => writesOf(updateOf(key), doc)));
    }
    for (const key of [...strays(EDIT), ...strays(BASE)]) this.delete(key);
  }

  /** Replaces the base records by one. They are read again, because only the storage has them without the edits. */
  private async compact(): Promise<void> {
    const known = [...this.base];
    const records = await this.store.read(this.url).catch(() => null);
    if (records) {
      const keys = keysWith(records, `${BASE}${this.incarnation}/`).filter((key) => this.base.has(key));
      const doc = new Y.Doc();
      doc.transact(() => keys.forEach((key) => Y.applyUpdate(doc, decodeRecord(records.get(key)!))));
      // Another tab may have compacted some of them already.
      for (const key of known) if (!records.has(key)) this.base.delete(key);
      for (const key of keys) {
        this.base.delete(key);
        this.delete(key);
      }
      if (keys.length > 0) this.received(Y.encodeStateAsUpdate(doc));
    }
    this.compacting = null;
  }

  private nextId(): string {
    return `${String(++this.order).padStart(ORDER_DIGITS, "0")}-${this.writer}`;
  }

  private put(key: string, value: unknown): void {
    this.store.put(this.url, key, encodeRecord(value));
  }

  private delete(key: string): void {
    this.store.put(this.url, key, null);
  }
}

function keysWith(records: Records, prefix: string): string[] {
  return [...records.keys()].filter((key) => key.startsWith(prefix)).sort();
}

function decodeOptional<T>(bytes: Uint8Array | undefined): T | null {
  return bytes ? decodeRecord<T>(bytes) : null;
}

/** Raises `clocks` to the ends of `updates`. */
function clocksAfter(updates: Uint8Array[], clocks = new Map<number, number>()): Map<number, number> {
  for (const { client, to } of updates.flatMap(idsOf)) clocks.set(client, Math.max(to, clocks.get(client) ?? 0));
  return clocks;
}
