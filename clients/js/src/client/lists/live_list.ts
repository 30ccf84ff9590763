// A live list: a page of objects that the hub keeps current.
import { Emitter } from "../../base/emitter.js";
import { SynclineError } from "../../base/error.js";
import type { Entry } from "../../protocol/codec.js";
import type { Content } from "../data_object.js";

export interface ListEntry<T extends object = Content> extends Entry {
  /** The selected paths that the object has and the caller may read. */
  value: Partial<T>;
  /** Why `value` is empty: it is too large, or the hub cannot read the object. With `keep`, also why its copy is not stored. */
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
  /** One of the list's properties has changed. */
  changed: readonly ListEntry<T>[];
};

/** @internal */
export interface ListView<T extends object = object> extends ListResult<T> {
  error: SynclineError | null;
  confirmed: boolean;
  kept: number;
}

/**
 * @internal
 * @shortKeys
 */
export interface ListLink {
  resize(limit: number): Promise<void>;
  unwatch(): void;
  deleteStored(): Promise<void>;
}

/** @internal */
export const closedList = (): SynclineError =>
  new SynclineError(503, "closed", "the list was closed");

const EMPTY = { entries: [], more: false, total: null, confirmed: false, kept: 0 };

/** The objects that match a glob and that this identity may read. Get one from `Syncer.watchList`. */
export class LiveList<T extends object = Content> extends Emitter<LiveListEvents<T>> {
  private view: ListView<T> = { ...EMPTY, error: null };

  /** @internal */
  constructor(private readonly link: ListLink) {
    super({ changed: 1 });
  }

  /** In the list's order, or else that of their URLs. A change replaces the array and the changed entries. Offline, these are the last known ones. */
  get entries(): readonly ListEntry<T>[] {
    return this.view.entries;
  }
  /** Whether more objects follow the page. */
  get more(): boolean {
    return this.view.more;
  }
  /** The number of all matches; null without the option `count`. */
  get total(): number | null {
    return this.view.total;
  }
  /** Why the list does not follow the hub now, or null. Unless it is closed, it catches up when it can. */
  get error(): SynclineError | null {
    return this.view.error;
  }
  /** Whether the list follows the hub now. A list that has opened from the storage does not at first. */
  get confirmed(): boolean {
    return this.view.confirmed;
  }
  /** With the option `keep`: the number of entries whose stored copy is current. */
  get kept(): number {
    return this.view.kept;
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
    this.view = { ...this.view, error: closedList(), confirmed: false };
  }

  /** Closes the list, and deletes it from the storage, with the copies that only it has kept. Errors: 500, 503. */
  forget(): Promise<void> {
    this.close();
    return this.link.deleteStored();
  }

  /** @internal */
  show(view: ListView<T>): void {
    this.view = view;
    this.emit("changed", view.entries);
  }

  /** @internal Drops the entries. REQUIRES: it is closed. */
  wiped(): void {
    this.show({ ...this.view, ...EMPTY });
  }
}
