// Derives the rows of the device's copies: from the document of an open one, and from the records of a closed one.
import { equalityDeep } from "lib0/function";
import type * as Y from "yjs";
import { pooled } from "../../base/pool.js";
import { CREATION, decodeRecord, EDIT, encodeRecord, OBJECT, REBUILT } from "../../base/records.js";
import type { Metadata } from "../../protocol/metadata.js";
import type { Only } from "../../protocol/selection.js";
import { reaches, stampOf } from "../../protocol/stamp.js";
import { rulesOf } from "../../document/creation.js";
import type { Creation } from "../../document/creation.js";
import { hash } from "../../document/incarnation.js";
import { documentOf } from "../../document/updates.js";
import { ALL, covers, patternsOf, project, replaced } from "../../query/projection.js";
import type { Selector } from "../../query/selector.js";
import { stringsIn, textTreeOf } from "../../query/texts.js";
import type { TextTree } from "../../query/texts.js";
import { BASE } from "../../storage/base.js";
import { Journal } from "../../storage/journal.js";
import type { Store } from "../../storage/store.js";
import { TEXTS } from "../../storage/stored_rows.js";
import type { CopyChange, Wire } from "../../replica/wire.js";
import { isLive } from "../catch_up.js";
import type { DataObject } from "../data_object.js";
import type { Subscriptions } from "../subscriptions.js";
import { isSearchable, union } from "./rows.js";
import type { Row, Rows } from "./rows.js";

/** The most data that a row has whole. A larger copy's row has only the paths that lists have named. */
const ROW_BYTES_MAX = 16_384;
/** Milliseconds after the last change of a closed copy's records until its row is derived again. */
const DERIVE_PAUSE = 250;

/** @shortKeys */
export interface CopyContent {
  content: Y.Doc;
  heldPaths: Only;
  /** Null until the hub has confirmed the object, which then has no `proposed`. */
  facts: Metadata | null;
  proposed: Creation | null;
  hasUnsent: boolean;
}

/** Whether a record is part of a copy's content. */
export const isOfCopy = (key: string): boolean =>
  key === OBJECT ||
  key === CREATION ||
  key === REBUILT ||
  key.startsWith(EDIT) ||
  key.startsWith(BASE);

/** Each change of a copy adds or deletes a key. */
export const digestWith = (digest: number, key: string): number =>
  isOfCopy(key) ? digest + hash(key) : digest;

export class CopyRows {
  /** The closed copies whose rows may be behind their records. */
  readonly stale = new Set<string>();
  /** The open copies that have rows. */
  readonly opened = new Map<string, DataObject>();
  private touched = new Map<string, CopyChange | undefined>();
  /** The copies of hidden rows that the hub was asked about. */
  private readonly asked = new WeakSet<DataObject>();
  private readonly reads = new Map<string, Promise<void>>();
  private storedTexts: Promise<void> | undefined;
  private pause: ReturnType<typeof setTimeout> | undefined;

  constructor(
    private readonly rows: Rows,
    private readonly copies: Subscriptions,
    private readonly store: Store | null,
    private readonly wire: Wire,
  ) {}

  /** Notes that the copy, or its unsent work, may have changed. `update` follows. */
  touch(url: string, change?: CopyChange): void {
    const earlier = this.touched.get(url);
    this.touched.set(
      url,
      change === "gone" || !earlier || earlier === "remote" ? (change ?? earlier) : earlier,
    );
  }

  /** Derives the rows of the open copies that were touched. */
  update(): void {
    const { rows, touched } = this;
    this.touched = new Map();
    for (const [url, change] of touched) {
      const [before, object] = [this.opened.get(url), this.openCopy(url)];
      if (before && before !== object) this.closed(before);
      if (change === "gone") rows.setGone(url);
      if (object) this.deriveOpen(object, change === "local");
      else if (change && this.store) this.deriveSoon(url);
      const wasUnsent = rows.ahead.has(url) && !rows.ahead.get(url);
      if (wasUnsent || change === "gone" || rows.work.isUnsent(url)) rows.setAhead(url);
      rows.notify(url);
    }
  }

  /** Resolves when the rows of all copies in a list have what it needs. */
  async prepare(selector: Selector): Promise<void> {
    const { rows, stale } = this;
    if (selector.search) await (this.storedTexts ??= this.readTexts());
    const due = [...stale].filter((url) => selector.hasUrl(url));
    for (const row of rows.all.values())
      if (row.copy && !isEnough(row, selector) && selector.hasUrl(row.url)) due.push(row.url);
    await pooled(new Set(due), (url) => this.derive(url));
  }

  /** Notes that the records of a copy have changed. */
  deriveSoon(url: string): void {
    if (this.opened.has(url)) return;
    this.stale.add(url);
    this.pause ??= setTimeout(() => {
      this.pause = undefined;
      const selectors = [...this.rows.selectors];
      const isWanted = (each: string): boolean =>
        Object.keys(this.rows.all.get(each)?.lists ?? {}).length > 0 ||
        selectors.some((one) => one.hasUrl(each));
      void pooled([...this.stale].filter(isWanted), (each) => this.derive(each));
    }, DERIVE_PAUSE);
  }

  /** Brings one row up to date. It never fails: a copy that cannot be read stays stale. */
  derive(url: string): Promise<void> {
    const read = (this.reads.get(url) ?? Promise.resolve())
      .then(() => this.read(url))
      .catch(() => void this.stale.add(url))
      .then(() => void (this.reads.get(url) === read && this.reads.delete(url)));
    this.reads.set(url, read);
    return read;
  }

  /** Fills the row of a closed copy. Returns the record of its texts, unless the row has them all. */
  fill(row: Row, copy: CopyContent, digest: number): Uint8Array | null {
    const whole = project(copy.content.getMap("data"), [[]]);
    const isLarge = encodeRecord(whole).length > ROW_BYTES_MAX;
    const named = (): string[] =>
      union(row.paths, this.rows.pathsFor(row)).filter((path) => path !== "");
    const asked = this.rows.pathsFor(row).includes("");
    this.setContent(row, copy, whole, isLarge && !asked ? named() : (copy.heldPaths ?? ALL));
    const texts = textTreeOf(copy.content);
    const isPlain = !isLarge && equalityDeep(stringsIn(texts), stringsIn(whole));
    Object.assign(row.copy!, { digest, isPlain });
    row.texts = !isPlain && this.storedTexts ? texts : undefined;
    return isPlain || copy.heldPaths ? null : encodeRecord({ digest, texts });
  }

  close(): void {
    clearTimeout(this.pause);
    this.stale.clear();
  }

  /** A copy that `open` has made in place of a listed object is only a guess at its content. */
  private openCopy(url: string): DataObject | undefined {
    const object = this.copies.get(url)?.object;
    const lineage = object?.replica.lineage;
    return lineage?.confirmed || (lineage?.creation && !lineage.creation.mustExist)
      ? object
      : undefined;
  }

  private deriveOpen(object: DataObject, isEdited = false): void {
    const { rows } = this;
    const { url, replica } = object;
    const row = rows.rowOf(url);
    this.opened.set(url, object);
    this.stale.delete(url);
    this.takeDocument(row, object);
    if (isEdited) {
      row.about = { ...row.about, changed_ms: Date.now() };
      row.isEdited = true;
      rows.distrust(row);
    }
    if (!isLive(object) || !replica.position) return;
    row.stamp = stampOf(replica.position, object.epoch, replica.selection.view);
    row.connection = rows.connection;
    if (row.wanted && reaches(row.stamp, row.wanted)) {
      row.wanted = undefined;
      rows.commit(row);
    }
    if (row.hidden && !this.asked.has(object)) {
      this.asked.add(object);
      rows.unsure.add(url);
    }
  }

  private takeDocument(row: Row, { doc, replica, pending }: DataObject): void {
    const { lineage, rights, selection } = replica;
    const proposed = lineage.confirmed ? null : lineage.creation;
    const facts = proposed ? null : rights.metadata;
    const copy: CopyContent = {
      content: doc,
      heldPaths: selection.held,
      facts,
      proposed,
      hasUnsent: pending > 0,
    };
    const isSearched = [...this.rows.selectors].some((each) => each.search && each.hasUrl(row.url));
    try {
      this.setContent(row, copy, doc.getMap("data"), this.rows.pathsFor(row));
      row.texts = isSearched ? textTreeOf(doc) : undefined;
    } catch (error) {
      // It is nested too deeply, and the hub does not list its values either.
      if (!(error instanceof RangeError)) throw error;
      this.setContent(row, copy, {}, []);
    }
  }

  private closed(object: DataObject): void {
    const { url, ended, pending, replica } = object;
    const row = this.rows.all.get(url);
    this.opened.delete(url);
    if (!row?.copy) return;
    this.takeDocument(row, object);
    row.copy.isUnsent =
      ended?.reason !== "unsubscribed" || pending > 0 || !replica.lineage.confirmed;
    if (ended?.code === 403 || ended?.code === 404) this.rows.unsure.add(url);
    if (this.store) this.deriveSoon(url);
    else this.rows.dropCopy(row);
  }

  /** `data` is the copy's root, or its JSON. The row takes `paths` from it, and keeps the hub's values of those that it lacks. */
  private setContent(row: Row, copy: CopyContent, data: unknown, paths: readonly string[]): void {
    const { heldPaths: only, facts, proposed } = copy;
    const own = paths.filter((path) => /^(\/|$)/.test(path) && covers(only, path));
    const others = only
      ? row.paths.filter((path) => !covers(only, path) && (!row.copy || row.copy.only))
      : [];
    const value = project(data, patternsOf(own));
    // Lists may have shown an entry that the copy lacks.
    if (!row.copy && row.stamp && facts) [row.wanted, row.stamp] = [row.stamp, undefined];
    // A new row is hidden once its creation is cancelled.
    const isLater = (proposed?.time ?? 0) > (row.about.created_ms as number);
    if (proposed && (row.isNew ? row.hidden && isLater : row.hidden || !row.copy))
      Object.assign(row, { about: {}, hidden: undefined, stamp: undefined, wanted: undefined });
    const { owner, access, durable } = facts ?? {
      ...proposed!,
      owner: this.wire.identity,
      access: rulesOf(proposed!),
    };
    const time = proposed?.time ?? Date.now();
    row.about = {
      owner,
      access,
      durable,
      created_ms: time,
      ...(proposed && { changed_ms: time }),
      ...row.about,
    };
    if (isLive(this.opened.get(row.url))) Object.assign(row.about, { owner, access, durable });
    row.copy = { only, isUnsent: copy.hasUnsent || !facts };
    row.isNew = !facts;
    const merged =
      others.length > 0
        ? replaced(project(row.value, patternsOf(others)), value, patternsOf(own))
        : value;
    this.rows.setValue(row, merged, union(own, others));
  }

  private async read(url: string): Promise<void> {
    const { rows, store } = this;
    const isOpen = (): boolean => {
      const object = this.openCopy(url);
      if (object) this.deriveOpen(object);
      if (object) rows.notify(url);
      return !!object;
    };
    this.stale.delete(url);
    if (isOpen() || !store) return;
    const stored = await new Journal(store, url, this.wire.rejected).peek();
    if (isOpen() || this.opened.has(url)) return;
    const { metadata: facts, creation, keys, only } = stored;
    const known = rows.all.get(url);
    if (!facts && (!creation || creation.mustExist))
      return void (known?.copy && rows.dropCopy(known));
    const digest = keys.reduce(digestWith, 0);
    const row = rows.rowOf(url);
    const selectors = [...rows.selectors].filter((each) => each.hasUrl(url));
    if (row.copy?.digest === digest && selectors.every((each) => isEnough(row, each))) return;
    const edits = stored.edits.map(({ edit }) => edit.update);
    const content = documentOf([...(creation ? [creation.state] : stored.latest()), ...edits]);
    const hadTexts = !row.copy?.isPlain;
    const texts = this.fill(
      row,
      { content, heldPaths: only, facts, proposed: creation, hasUnsent: edits.length > 0 },
      digest,
    );
    if (texts || hadTexts) rows.put(TEXTS, url, texts);
    rows.commit(row);
  }

  private async readTexts(): Promise<void> {
    for (const [url, record] of (await this.store?.read(TEXTS).catch(() => null)) ?? []) {
      const { digest, texts } = decodeRecord<{ digest: number; texts: TextTree }>(record);
      const row = this.rows.all.get(url);
      if (row?.copy?.digest === digest) row.texts = texts;
    }
  }
}

/** Whether the row has all that the list needs of its copy. */
export function isEnough(row: Row, { paths, search }: Selector): boolean {
  const only = row.copy?.only ?? null;
  const hasPaths = paths.every((path) => covers(row.paths, path) || !covers(only, path));
  return hasPaths && (!search || only !== null || isSearchable(row));
}
