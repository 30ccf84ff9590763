// One object in the storage. docs/internals/decisions/0032-javascript-storage.md has the reasons.
//
//   object                 the metadata, incarnation, view and selected paths, once the hub has confirmed the object
//   creation               the request that will create the object, until then
//   draft                  the nonce of a `create` that no tab has sent. Without `creation`, a `delete` has cancelled it.
//   lost                   the hub has answered that it does not know the object, and has not had it since
//   cached                 a kept list has stored the copy, and the program has never opened it
//   file/ID                the reference of a kept file (file_bytes.ts)
//   rebuilt                "ID INCARNATION", with a new ID whenever a tab rebuilds the copy
//   base/INCARNATION/ID    an update that the hub has (base.ts)
//   edit/ID                a local update that the hub has not acknowledged (edit_record.ts)
//   merged/ID              a past edit whose creation was merged, or whose amount was rejected. A stale tab may still build on it.
//   crossing/ID            how edits were reapplied across a compaction. A stale tab may still refer to their old IDs.
//   maps                   the ID maps from earlier incarnations, to which a stale tab may still write
//   rejected/ID            an edit that was undone (rejected/rejected.ts)
//   reported               the units that some tab has reported as overtaken (rejected/reported.ts)
//
// For a partial copy, INCARNATION is followed by ~VIEW, since tabs with different views cannot share a base.
//
// Tabs may share the records. An ID is ORDER-WRITER, and a journal deletes only records that it has
// taken in or written, so no tab can drop another tab's edit unseen.
import type * as Y from "yjs";
import { randomId } from "../base/random.js";
import {
  CACHED,
  CREATION,
  decodeRecord,
  EDIT,
  encodeRecord,
  KEPT_FILE,
  LOST,
  MERGED,
  OBJECT,
  REBUILT,
} from "../base/records.js";
import { metadataOf } from "../protocol/metadata.js";
import type { Metadata, Subscribed } from "../protocol/metadata.js";
import type { Only } from "../protocol/selection.js";
import type { Creation } from "../document/creation.js";
import { baseOf, unmarked } from "../document/incarnation.js";
import { placesOf } from "../document/paths.js";
import { otherIncarnation } from "../queue/edit.js";
import type { Edit, Queued } from "../queue/edit.js";
import type { RejectedEdits } from "../rejected/rejected.js";
import { ReportedUnits } from "../rejected/reported.js";
import type { ReportedRecord } from "../rejected/reported.js";
import type { MapAnswers } from "../recovery/compaction.js";
import type { Crossing } from "../recovery/id_map.js";
import { Base, BASE } from "./base.js";
import { decodeEdit, encodeEdit } from "./edit_record.js";
import type { RecordChange } from "./storage.js";
import { StorageBlocked, StorageFailure } from "./store.js";
import type { Store } from "./store.js";

const CROSSING = "crossing/";
const DRAFT = "draft";
const MAPS = "maps";
const REPORTED = "reported";

/** The merged edits that are kept, and the crossings. A write that needs an older one is rejected. */
const PAST_MAX = 16;
/** The digits of a record's order, padded so that keys sort by it. */
const ORDER_DIGITS = 12;

export interface StoredEdit {
  key: string;
  edit: Edit;
  /** Those of the copy on which it was made. */
  incarnation: string;
  view: string;
}

/** The stored records that a replica has not seen. */
export interface StoredCopy {
  /** Those of all records. */
  keys: string[];
  metadata: Metadata | null;
  /** Empty until the hub has confirmed the object. */
  incarnation: string;
  view: string;
  /** The selected paths, or null for all. */
  only: Only;
  creation: Creation | null;
  base: Map<string, Uint8Array>;
  /** Returns the whole base, also what the replica has seen. */
  confirmed(): Uint8Array[];
  /** Returns the base of `incarnation` and `view`. It is not the replica's if another tab has changed those. */
  latest(): Uint8Array[];
  edits: StoredEdit[];
  merged: StoredEdit[];
  crossings: Crossing[];
  maps: MapAnswers;
  /** The keys of the known edits that another tab has deleted. */
  gone: string[];
  /** Whether another tab has cancelled the creation. */
  isCancelled: boolean;
  /** If another tab has rebuilt the copy since: the ID of its last rebuild. */
  rebuilt: string | null;
}

interface ObjectRecord {
  metadata: Metadata;
  incarnation: string;
  only?: readonly string[];
  view?: string;
}

const baseName = (incarnation: string, view: string): string =>
  view ? `${incarnation}~${view}` : incarnation;

export const writerOf = (key: string): string => key.slice(key.lastIndexOf("-") + 1);

/** Whether the first of two stored edits, each given with its key, is to be applied first. */
export const precedes = (key: string, edit: Edit, otherKey: string, other: Edit): boolean =>
  !edit.rebased === !other.rebased ? key < otherKey : !!edit.rebased;

/** The records of a cached copy, from the hub's answer to a subscription that had nothing. */
export function firstCopy(url: string, answer: Subscribed): RecordChange[] {
  const { incarnation } = answer.position;
  const writer = randomId().slice(0, 12);
  const records: [string, unknown][] = [
    [CACHED, true],
    [OBJECT, { metadata: metadataOf(answer), incarnation } satisfies ObjectRecord],
    ...answer.missing.map(({ update }, at): [string, unknown] => [
      `${BASE}${incarnation}/${recordId(at + 1, writer)}`,
      unmarked(update),
    ]),
  ];
  return records.map(([key, value]) => ({ url, key, value: encodeRecord(value) }));
}

const recordId = (order: number, writer: string): string =>
  `${String(order).padStart(ORDER_DIGITS, "0")}-${writer}`;

export class Journal {
  readonly reported = new ReportedUnits((record) => this.put(REPORTED, record));
  /** Whether another tab may have sent the `create` that was a draft here. */
  isSentElsewhere = false;
  /** The nonce in the record `draft`, if it is that of this copy's creation. */
  private draft: string | null = null;
  private incarnation = "";
  private view = "";
  private only: Only = null;
  private rebuilt: string | null = null;
  private readonly base: Base;
  /** The stored edits that the replica has queued, by key. */
  private readonly edits = new Map<string, Uint8Array>();
  /** The updates of the edits that were merged from some which had reached the storage. */
  private readonly storedInParts = new WeakSet<Uint8Array>();
  private order = 0;
  /** Whether the storage was blocked or failing at `load`. It may have a copy that this journal has not seen. */
  isUnread = false;
  private isCached = false;
  private readonly writer = randomId().slice(0, 12);

  constructor(
    private readonly store: Store,
    private readonly url: string,
    private readonly rejected: RejectedEdits,
  ) {
    this.base = new Base(
      store,
      url,
      () => `${BASE}${baseName(this.incarnation, this.view)}/`,
      () => this.nextId(),
    );
  }

  /** Reads the stored copy, or returns null if there is none or the storage fails. Throws if it is blocked, and the hub is away too. */
  async load(): Promise<StoredCopy | null> {
    const copy = await this.read((records, incarnation, view) => {
      Object.assign(this, { incarnation, view });
      this.isCached = records.has(CACHED);
      this.store.unread.delete(this.url);
      if (records.has(DRAFT) && records.has(CREATION) && !records.has(OBJECT))
        this.draft = decodeRecord<Creation>(records.get(CREATION)!).nonce;
      // A tab has written these to a copy that was already replaced.
      for (const key of records.keys())
        if (key.startsWith(BASE) && !key.startsWith(`${BASE}${baseName(incarnation, view)}/`))
          this.delete(key);
    }).catch((error: unknown) => {
      if (!(error instanceof StorageFailure)) throw error;
      if (!(error instanceof StorageBlocked)) this.store.failed(error);
      else if (!error.hasHub) throw error;
      this.isUnread = true;
      this.store.unread.add(this.url);
    });
    if (!copy) return null;
    this.only = copy.only;
    return copy.metadata || copy.creation ? copy : null;
  }

  /** Reads the stored copy for a caller that will not write to it. */
  peek(): Promise<StoredCopy> {
    return this.read();
  }

  /** Resolves to whether the storage has the whole object, possibly from another tab. */
  async isStoredWhole(): Promise<boolean> {
    const record = await this.store.readOne(this.url, OBJECT);
    return !!record && !decodeRecord<ObjectRecord>(record).only;
  }

  /** Notes that the program uses the copy, which is then more than a cache. */
  claim(): void {
    if (this.isCached) this.delete(CACHED);
    this.isCached = false;
  }

  /** Reads what other tabs have stored since. */
  async loadMore(): Promise<StoredCopy> {
    return { ...(await this.read()), metadata: null, creation: null };
  }

  /** Whether another tab has written or deleted the record `key`, so that `loadMore` may have news. */
  concerns(key: string): boolean {
    return (
      key === REBUILT ||
      (key === CREATION && this.isDraft) ||
      ([EDIT, BASE].some((prefix) => key.startsWith(prefix)) && writerOf(key) !== this.writer)
    );
  }

  /** Whether the record `key` is another tab's edit that the replica has not queued. */
  lacks(key: string): boolean {
    return key.startsWith(EDIT) && !this.edits.has(key) && writerOf(key) !== this.writer;
  }

  /** Whether one of the queued edits comes from another tab or an earlier run. */
  get hasForeignEdits(): boolean {
    return [...this.edits.keys()].some((key) => writerOf(key) !== this.writer);
  }

  /** Whether another tab may have read one of the queued edits. */
  get hasSharedEdits(): boolean {
    return [...this.edits.keys()].some((key) => this.isShared(key));
  }

  /** Resolves when the storage is no longer blocked. */
  unblocked(): Promise<void> {
    return this.store.answered();
  }

  /** Notes that the document has the base of `copy`. */
  applied({ base }: StoredCopy): void {
    this.base.adopt(base);
  }

  /** Notes that the replica has dropped the edits that are gone from `copy`. */
  caughtUp({ gone, rebuilt }: StoredCopy): void {
    for (const key of gone) this.edits.delete(key);
    this.rebuilt = rebuilt ?? this.rebuilt;
  }

  /** Keeps other tabs from sending the same edits at the same time, unless one of them blocks the lock. */
  lock(): Promise<() => void> {
    // No other tab may find the record `draft` under the lock once this one has sent the creation.
    if (this.isDraft) return this.store.lockUntilWritten(this.url);
    return this.tryLock().then((release) => release ?? (() => {}));
  }

  /** Resolves to null if another tab blocks the lock. */
  tryLock(): Promise<(() => void) | null> {
    return this.store.lock(this.url).catch(() => null);
  }

  save(): Promise<void> {
    return this.store.save();
  }

  close(): Promise<void> {
    return this.base.close();
  }

  pageHidden(): void {
    this.base.pageHidden();
  }

  proposed(creation: Creation): void {
    this.put(CREATION, creation);
  }

  /** Whether the copy is to be created, and no tab had sent that request at the last read. */
  get isDraft(): boolean {
    return this.draft !== null;
  }

  drafted({ nonce }: Creation): void {
    this.put(DRAFT, (this.draft = nonce));
  }

  /** Must resolve before the draft is sent. Unless the storage `wasRead` under the lock, it does not wait for it. */
  async endDraft(wasRead: boolean): Promise<void> {
    this.draft = null;
    this.delete(DRAFT);
    this.isSentElsewhere = !wasRead || !(await this.store.trySave());
  }

  /** Notes which part of the object the records from now on have. */
  select(only: Only, view: string): void {
    Object.assign(this, { only, view });
  }

  described(metadata: Metadata, incarnation: string): void {
    const { only, view } = this;
    this.incarnation = incarnation;
    this.put(OBJECT, {
      metadata,
      incarnation,
      ...(only && { only }),
      ...(view && { view }),
    } satisfies ObjectRecord);
    this.delete(CREATION);
  }

  /** Notes whether the hub has lost the object, so that a sign-out keeps this copy. */
  setLost(isLost: boolean): void {
    if (isLost) this.put(LOST, true);
    else this.delete(LOST);
  }

  /** Stores an update that the hub has. */
  received(update: Uint8Array): void {
    this.base.add(update);
  }

  /** Stores an edit, which `doc` has applied. */
  queued(item: Queued, doc: Y.Doc, key = EDIT + this.nextId()): void {
    item.keys = [key];
    item.places = placesOf(item.update, doc, item.places);
    this.edits.set(key, item.update);
    this.store.add(this.url, key, encodeEdit(item, this.incarnation, this.view));
  }

  /** Replaces the records of an edit that was merged from several by one. Its key is new, since another tab may delete those that it has read. */
  merged(item: Queued, doc: Y.Doc): void {
    const { keys } = item;
    if (keys.some((key) => this.isShared(key))) this.storedInParts.add(item.update);
    this.forget(keys);
    this.queued(item, doc, `${keys[0]!.slice(0, EDIT.length + ORDER_DIGITS)}-${this.nextId()}`);
  }

  /** Notes the queue item of an edit that is already stored. */
  adopt(key: string, item: Queued): void {
    Object.assign(item, { keys: [key], writer: item.writer ?? writerOf(key) });
    this.edits.set(key, item.update);
  }

  /** Moves acknowledged edits into the base. */
  acknowledged(keys: string[]): void {
    for (const key of keys) if (this.edits.has(key)) this.received(this.edits.get(key)!);
    this.forget(keys);
  }

  /** Deletes the records of edits. */
  forget(keys: string[]): void {
    for (const key of keys) if (this.edits.delete(key)) this.delete(key);
  }

  /** Deletes the records of all queued edits. */
  forgetEdits(): void {
    this.forget([...this.edits.keys()]);
  }

  /** Keeps what later edits of a stale tab may need: the edits whose creations a rebuild has merged or whose amounts it has rejected, and its crossings. */
  keepPast(merged: Queued[], crossings: Crossing[]): void {
    for (const item of merged.slice(-PAST_MAX))
      this.store.put(
        this.url,
        `${MERGED}${Date.now()}-${this.nextId()}`,
        encodeEdit(item, otherIncarnation(item) ?? this.incarnation, this.view),
      );
    for (const crossing of crossings)
      this.put(`${CROSSING}${Date.now()}-${this.nextId()}`, crossing);
  }

  /** Replaces the whole copy after a rebuild. `doc` is `base` with the queue. */
  replace(
    base:
      Creation | { metadata: Metadata; incarnation: string; state: Uint8Array; maps: MapAnswers },
    queue: readonly Queued[],
    doc: Y.Doc,
  ): void {
    this.clear();
    if ("metadata" in base) {
      this.described(base.metadata, base.incarnation);
      this.received(base.state);
      if (base.maps.length > 0) this.put(MAPS, base.maps);
    } else {
      this.proposed(base);
    }
    this.put(REBUILT, (this.rebuilt = `${randomId()} ${baseName(this.incarnation, this.view)}`));
    for (const item of queue) this.queued(item, doc);
  }

  /**
   * Writes the copy again, after the storage has lost it. Unlike a rebuild, this takes no edit from another tab.
   * `confirmed` is null until the hub has confirmed the object.
   */
  rewrite(
    confirmed: { metadata: Metadata; state: Uint8Array } | null,
    creation: Creation | null,
    queue: readonly Queued[],
  ): void {
    this.base.clear();
    this.rebuilt = null;
    if (confirmed) {
      this.described(confirmed.metadata, this.incarnation);
      this.received(confirmed.state);
    }
    if (creation) this.proposed(creation);
    for (const item of queue) {
      const [key] = item.keys;
      if (key === undefined) continue;
      this.forget(item.keys.splice(1));
      this.edits.set(key, item.update);
      this.store.put(
        this.url,
        key,
        encodeEdit(item, otherIncarnation(item) ?? this.incarnation, this.view),
      );
    }
  }

  /** Deletes the copy. Rejected edits, merged edits, crossings and reported units stay. */
  clear(): void {
    this.delete(CREATION);
    if (this.ownsCopy) for (const key of [OBJECT, LOST, REBUILT, MAPS]) this.delete(key);
    this.forgetEdits();
    this.base.clear();
  }

  /** As `clear`, for an object that has ended. It also deletes what other tabs have received of it. */
  erase(): void {
    this.clear();
    if (!this.ownsCopy) return;
    const prefixes = [BASE + baseOf(this.incarnation), CACHED, KEPT_FILE];
    this.store
      .deleteAll(this.url, (keys) =>
        keys.filter((key) => prefixes.some((prefix) => key.startsWith(prefix))),
      )
      .catch(this.store.failed);
  }

  private isShared(key: string): boolean {
    return !this.store.isUnwritten(this.url, key) || this.storedInParts.has(this.edits.get(key)!);
  }

  private get ownsCopy(): boolean {
    return !this.isUnread || this.incarnation !== "";
  }

  private async read(
    prepare?: (records: Map<string, Uint8Array>, incarnation: string, view: string) => void,
  ): Promise<StoredCopy> {
    const known = new Set(this.edits.keys());
    const records = await this.rejected.read(this.url);
    const optional = <T>(key: string): T | null =>
      records.has(key) ? decodeRecord<T>(records.get(key)!) : null;
    const {
      metadata = null,
      incarnation: described = "",
      only = null,
      view: describedView = "",
    } = optional<ObjectRecord>(OBJECT) ?? {};
    const reported = optional<ReportedRecord>(REPORTED);
    if (reported) this.reported.add(reported);
    const rebuilt = optional<string>(REBUILT);
    // A tab that has missed a rebuild may store new metadata, with the incarnation of its own copy.
    const rebuiltAt = rebuilt?.slice(rebuilt.indexOf(" ") + 1);
    const hasBase =
      rebuiltAt && [...records.keys()].some((key) => key.startsWith(`${BASE}${rebuiltAt}/`));
    const [incarnation = "", view = ""] = hasBase
      ? rebuiltAt.split("~")
      : [described, describedView];
    prepare?.(records, incarnation, view);
    if (this.draft && this.draft !== optional<string>(DRAFT)) {
      this.draft = null;
      this.isSentElsewhere = true;
    }
    const isNew = (key: string): boolean => !known.has(key) && this.lacks(key);
    const edits = [...records.keys()]
      .filter(isNew)
      .map((key) => ({ key, ...decodeEdit(records.get(key)!) }));
    edits.sort((a, b) => (precedes(a.key, a.edit, b.key, b.edit) ? -1 : 1));
    for (const { key } of edits)
      this.order = Math.max(this.order, Number.parseInt(key.slice(EDIT.length)));
    const merged = this.newest(records, MERGED);
    return {
      keys: [...records.keys()],
      metadata,
      incarnation,
      view,
      only,
      creation: metadata ? null : optional<Creation>(CREATION),
      base: this.base.read(records),
      confirmed: () => this.base.all(records),
      latest: () => this.base.all(records, `${BASE}${baseName(incarnation, view)}/`),
      edits,
      merged:
        edits.length > 0 ? merged.map((key) => ({ key, ...decodeEdit(records.get(key)!) })) : [],
      crossings: this.newest(records, CROSSING).map((key) =>
        decodeRecord<Crossing>(records.get(key)!),
      ),
      maps: optional<MapAnswers>(MAPS) ?? [],
      gone: [...known].filter((key) => this.edits.has(key) && !records.has(key)),
      isCancelled: this.isDraft && !records.has(CREATION) && !metadata,
      rebuilt: rebuilt === this.rebuilt ? null : rebuilt,
    };
  }

  /** The keys of the newest records with this prefix. Deletes the others. */
  private newest(records: Map<string, Uint8Array>, prefix: string): string[] {
    const keys = [...records.keys()].filter((key) => key.startsWith(prefix)).sort();
    for (const key of keys.splice(0, keys.length - PAST_MAX)) this.delete(key);
    return keys;
  }

  private nextId(): string {
    return recordId(++this.order, this.writer);
  }

  private put(key: string, value: unknown): void {
    this.store.put(this.url, key, encodeRecord(value));
  }

  private delete(key: string): void {
    this.store.put(this.url, key, null);
  }
}
