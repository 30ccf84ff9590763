// The device's table: one row for each object that a list or a copy needs. All lists show an object from its row
// (docs/internals/decisions/0171-device-rows.md).
import { equalityDeep } from "lib0/function";
import { valueIn } from "../../base/maps.js";
import { encodeRecord } from "../../base/records.js";
import type { Entry, Json } from "../../protocol/codec.js";
import { reaches, UNKNOWN_STAMP } from "../../protocol/stamp.js";
import { covers, patternsOf, project, replaced } from "../../query/projection.js";
import type { Selector } from "../../query/selector.js";
import type { TextTree } from "../../query/texts.js";
import type { Store } from "../../storage/store.js";
import { encodeRow, HEADS, ROWS, TEXTS } from "../../storage/stored_rows.js";
import type { ListHead, StoredRow } from "../../storage/stored_rows.js";

/** Milliseconds after a change, or its acknowledgement, by which the hub's pages are expected to show it. */
const GRACE = 2000;

export interface Row extends StoredRow {
  url: string;
  /** All texts of its copy, once a search has needed them and unless `value` has them. */
  texts?: TextTree | undefined;
  /** The connection on which `stamp` was set, and the paths of the entry that has set it. */
  connection?: number;
  latest?: readonly string[];
  /** Whether `changed_ms` is by the device's clock. */
  isEdited?: boolean;
  /** Whether the hub has yet to create the object. */
  isNew?: boolean;
  isStored?: boolean;
}

/** @shortKeys */
export interface RowsOwner {
  /** Whether the object has work that the hub lacks; whether that is its deletion. */
  isUnsent(url: string): boolean;
  isLeaving(url: string): boolean;
}

export const knows = (row: Row, paths: readonly string[]): boolean =>
  paths.every((path) => covers(row.paths, path));

export const isSearchable = ({ copy, texts }: Row): boolean =>
  !!copy && !copy.only && (copy.isPlain === true || texts !== undefined);

export const hasWholeCopy = ({ copy }: Row): boolean => copy !== undefined && !copy.only;

/** Whether a kept list has nothing left to fetch for it. */
export const isKept = (row: Row): boolean =>
  row.hidden === "gone" || (hasWholeCopy(row) && !row.wanted);

export const union = (...all: (readonly string[])[]): string[] => [...new Set(all.flat())].sort();

export class Rows {
  readonly all = new Map<string, Row>();
  /** Those of the stored lists, by ID. */
  readonly heads = new Map<string, ListHead>();
  /** Those of the open lists. */
  readonly selectors = new Set<Selector>();
  /** The rows that the hub's pages may still lack. One without unsent work has a timer. */
  readonly ahead = new Map<string, ReturnType<typeof setTimeout> | undefined>();
  /** The rows that must be asked for at the hub. */
  readonly unsure = new Set<string>();
  /** Whether all rows of a stored list are kept, by its ID, until a change may make that untrue. */
  readonly downloaded = new Map<string, boolean>();
  /** Counts the lost connections. */
  connection = 0;
  /** Called when `takeChanged` has something new, and when a row is no longer ahead. */
  onChange = (): void => {};
  onOverdue: (row: Row) => void = () => {};
  private changed = new Set<string>();
  private isClosed = false;

  constructor(
    private readonly store: Store | null,
    readonly work: RowsOwner,
  ) {}

  /** Adds a blank row if there is none. */
  rowOf(url: string): Row {
    return valueIn(this.all, url, () => ({ url, about: {}, value: {}, paths: [], lists: {} }));
  }

  /** The paths that open lists, and the stored lists that have the row, show or read. */
  pathsFor({ url, lists }: Row): string[] {
    const open = [...this.selectors].filter((selector) => selector.hasUrl(url));
    const stored = Object.keys(lists).map((id) => this.heads.get(id)?.paths ?? []);
    return union(...open.map(({ paths }) => paths), ...stored);
  }

  /** Merges one of the hub's entries, whose value has `paths`. The caller commits the row. */
  merge({ url, about: listed }: Entry, paths: readonly string[]): Row {
    const {
      value,
      error,
      excerpt: _excerpt,
      version,
      stamp: given,
      ...about
    } = listed as Record<string, Json>;
    const stamp = (given ?? version) as string | undefined;
    const row = this.rowOf(url);
    const { copy } = row;
    if (!copy && about.created_ms && about.created_ms !== row.about.created_ms)
      Object.assign(row, { about: {}, value: {}, paths: [] });
    const isOlder =
      stamp !== row.stamp && row.connection === this.connection && reaches(row.stamp, stamp);
    if ((isOlder || this.work.isUnsent(url)) && row.about.changed_ms) delete about.changed_ms;
    else if ("changed_ms" in about) row.isEdited = false;
    row.about = { ...row.about, ...about };
    row.hidden = undefined;
    if (copy && !isOlder && (stamp ? stamp !== row.stamp : paths.length > 0 && this.store))
      row.wanted = stamp ?? UNKNOWN_STAMP;
    // An older entry may still have the newest value of a path that the latest one lacks.
    const newer = copy ? copy.only : isOlder ? (row.latest ?? []) : [];
    const taken = paths.filter((path) => !covers(newer, path));
    if (error) row.paths = row.paths.filter((path) => !taken.includes(path));
    else if (taken.length > 0)
      this.setValue(row, replaced(row.value, value, patternsOf(taken)), union(row.paths, taken));
    if (!copy && !isOlder && stamp)
      Object.assign(row, { stamp, connection: this.connection, latest: error ? [] : paths });
    return row;
  }

  /** If a known value changes, all lists follow at once, and do not wait for their pages. */
  setValue(row: Row, value: unknown, paths: readonly string[]): void {
    if (!equalityDeep(row.value, value)) {
      const common = patternsOf(
        union(row.paths, paths).filter((path) => covers(row.paths, path) && covers(paths, path)),
      );
      if (common.length > 0 && !equalityDeep(project(row.value, common), project(value, common)))
        this.setAhead(row.url);
      row.value = value as object;
    }
    row.paths = paths;
  }

  /** Notes that the hub's pages may lack the row's state: while it is unsent, and for a while after that. */
  setAhead(url: string): void {
    clearTimeout(this.ahead.get(url));
    const expire = (): void => {
      const row = this.all.get(url);
      this.ahead.delete(url);
      if (row) this.onOverdue(row);
      if (row && !this.isNeeded(row)) this.commit(row);
      this.notify(url);
    };
    if (!this.isClosed)
      this.ahead.set(url, this.work.isUnsent(url) ? undefined : setTimeout(expire, GRACE));
  }

  /** Notes that the object is deleted or withdrawn. */
  setGone(url: string): void {
    const row = this.all.get(url);
    if (!row) return;
    row.hidden = "gone";
    this.distrust(row);
    if (!row.copy) Object.assign(row, { value: {}, paths: [] });
    this.commit(row);
  }

  /** Notes that the device no longer has the copy. The row keeps only what lists need, and nothing unsent. */
  dropCopy(row: Row): void {
    const isSound = !row.copy?.isUnsent && !row.wanted && row.hidden !== "gone";
    const paths = isSound ? this.pathsFor(row).filter((path) => covers(row.paths, path)) : [];
    if (!row.copy?.isPlain) this.put(TEXTS, row.url, null);
    const value = project(row.value, patternsOf(paths));
    Object.assign(row, {
      value,
      paths,
      copy: undefined,
      texts: undefined,
      wanted: undefined,
      isNew: false,
    });
    if (!isSound) this.distrust(row);
    if (!isSound && !row.hidden) this.unsure.add(row.url);
    this.commit(row);
  }

  /** Has the hub send the row's entries again when their lists are next opened. */
  distrust({ lists }: Row): void {
    for (const id of Object.keys(lists)) lists[id] = "";
  }

  /** Stores the row, or drops it if nothing needs it, and tells the lists. */
  commit(row: Row): void {
    const { url, copy, lists, isStored } = row;
    if (!this.isNeeded(row)) this.all.delete(url);
    row.isStored = !!this.store && (!!copy || Object.keys(lists).some((id) => this.heads.has(id)));
    if (row.isStored || isStored)
      this.put(ROWS, url, row.isStored ? encodeRow(row, this.heads) : null);
    for (const id in lists) if (this.downloaded.get(id) !== isKept(row)) this.downloaded.delete(id);
    this.notify(url);
  }

  setHead(id: string, head: ListHead): void {
    this.heads.set(id, head);
    this.put(HEADS, id, encodeRecord(head));
    this.downloaded.delete(id);
  }

  /** Takes all rows out of a list, and deletes its head. */
  deleteList(id: string): void {
    if (this.heads.delete(id)) this.put(HEADS, id, null);
    for (const row of this.all.values())
      if (id in row.lists && delete row.lists[id]) this.commit(row);
    this.downloaded.delete(id);
  }

  notify(url: string): void {
    this.changed.add(url);
    this.onChange();
  }

  takeChanged(): Set<string> {
    const { changed } = this;
    this.changed = new Set();
    return changed;
  }

  put(url: string, key: string, record: Uint8Array | null): void {
    if (!this.isClosed) this.store?.put(url, key, record);
  }

  close(): void {
    this.isClosed = true;
    for (const timer of this.ahead.values()) clearTimeout(timer);
    this.all.clear();
  }

  private isNeeded({ url, copy, lists }: Row): boolean {
    return !!copy || Object.keys(lists).length > 0 || this.ahead.has(url);
  }
}
