// A live list: a page of objects that the hub keeps current.
import { equalityDeep } from "lib0/function";
import { Emitter } from "../base/emitter.js";
import { errorFrom, SynclineError } from "../base/error.js";
import type { Entry, Json } from "../protocol/codec.js";
import type { ListRequest } from "../query/list_request.js";
import { comparisonOf } from "../query/order.js";
import type { Content } from "./data_object.js";

export interface ListEntry<T extends object = Content> extends Entry {
  /** The selected paths that the object has and the caller may read. */
  value: Partial<T>;
  /** Why `value` is empty: it is too large, or the hub cannot read the object. */
  error?: SynclineError;
  /** The plain text around what a search has found. */
  excerpt?: string;
}

/** The result of `readList`. */
export interface ListResult<T extends object = Content> {
  entries: readonly ListEntry<T>[];
  /** Whether more objects follow the page. */
  more: boolean;
  /** The number of all matches; null without the option `count`. */
  total: number | null;
}

export type LiveListEvents<T extends object> = {
  /** `entries`, `more`, `total` or `error` has changed. */
  changed: readonly ListEntry<T>[];
};

/**
 * What one message of the hub says.
 * @internal
 * @shortKeys
 */
export interface PageChange {
  isWhole: boolean;
  entries: Entry[];
  removed: string[];
  more: boolean;
  total: number | null;
}

/**
 * @internal
 * @shortKeys
 */
export interface ListLink {
  request: ListRequest;
  resize(limit: number): Promise<void>;
  unwatch(): void;
}

/** @internal */
export const closedList = (): SynclineError =>
  new SynclineError(503, "closed", "the list was closed");

/** The objects that match a glob and that this identity may read. Get one from `Syncer.watchList`. */
export class LiveList<T extends object = Content> extends Emitter<LiveListEvents<T>> {
  private page: ListResult<T> = { entries: [], more: false, total: null };
  private fault: SynclineError | null = null;
  private readonly compare: (a: ListEntry<T>, b: ListEntry<T>) => number;

  /** @internal */
  constructor(private readonly link: ListLink) {
    super();
    this.compare = link.request.isQuery
      ? comparisonOf(link.request.order)
      : (a, b) => (a.url < b.url ? -1 : 1);
  }

  /** In the list's order, or else that of their URLs. A change replaces the array and the changed entries. Offline, these are the last known ones. */
  get entries(): readonly ListEntry<T>[] {
    return this.page.entries;
  }
  /** Whether more objects follow the page. */
  get more(): boolean {
    return this.page.more;
  }
  /** The number of all matches; null without the option `count`. */
  get total(): number | null {
    return this.page.total;
  }
  /** Why the list does not follow the hub now, or null. Unless it is closed, it catches up when it can. */
  get error(): SynclineError | null {
    return this.fault;
  }

  /**
   * Resizes the page, and transfers only the difference. Errors: 400; 503 if the list is closed.
   * After 408, the limit takes effect with the next connection.
   */
  setLimit(limit: number): Promise<void> {
    return this.link.resize(limit);
  }

  /** Stops following the hub. No event comes afterwards, unless a wipe empties the list. */
  close(): void {
    this.link.unwatch();
    this.fault = closedList();
  }

  /** @internal */
  apply({ isWhole, entries, removed, more, total }: PageChange): void {
    // A change builds on an answer that this list has not got.
    if (!isWhole && this.fault) return;
    const before = new Map(this.entries.map((entry) => [entry.url, entry]));
    const after = isWhole ? new Map<string, ListEntry<T>>() : new Map(before);
    for (const url of removed) after.delete(url);
    for (const entry of entries.map(entryOf<T>)) {
      const known = before.get(entry.url);
      after.set(entry.url, known && !known.error && equalityDeep(known, entry) ? known : entry);
    }
    this.page = { entries: [...after.values()].sort(this.compare), more, total };
    this.fault = null;
    this.emit("changed", this.entries);
  }

  /** @internal Drops the entries. REQUIRES: it is closed. */
  wiped(): void {
    this.page = { entries: [], more: false, total: null };
    this.emit("changed", this.entries);
  }

  /** @internal */
  fail(error: SynclineError): void {
    const isNews = this.fault?.reason !== error.reason;
    this.fault = error;
    if (isNews) this.emit("changed", this.entries);
  }
}

/** @internal The inverse of `entryOf`. */
export function listedOf({ url, about, value, error }: ListEntry<object>): Entry {
  const fault = error ? { code: error.code, reason: error.reason, message: error.message } : null;
  return { url, about: { ...(about as object), value: value as Json, error: fault } };
}

/** @internal */
export function entryOf<T extends object>({ url, about: listed }: Entry): ListEntry<T> {
  const { value, error, excerpt, ...about } = listed as Record<string, Json>;
  const entry: ListEntry<T> = { url, about, value: value as Partial<T> };
  if (error) entry.error = errorFrom(error as { code: number; reason: string; message: string });
  if (typeof excerpt === "string") entry.excerpt = excerpt;
  return entry;
}
