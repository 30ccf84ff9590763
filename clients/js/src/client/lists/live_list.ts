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

/** One step of a `diff`. "removed" deletes at `from`, "added" inserts at `to`, and "changed" does both. */
export type EntryChange<T extends object = Content> = { entry: ListEntry<T> } & (
  | { type: "added"; from: null; to: number }
  | { type: "removed"; from: number; to: null }
  | { type: "changed"; from: number; to: number }
);

export type LiveListEvents<T extends object> = {
  /** One of the list's properties has changed. */
  changed: readonly ListEntry<T>[];
  /** The steps that turn the previous entries into the present ones. It comes before `changed`. */
  diff: readonly EntryChange<T>[];
};

/** @internal */
export interface ListStatus {
  more: boolean;
  total: number | null;
  error: SynclineError | null;
  confirmed: boolean;
  complete: boolean;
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

const EMPTY = { more: false, total: null, confirmed: false, complete: false, kept: 0 };

/** The objects that match a glob and that this identity may read. Get one from `Syncer.watchList`. */
export class LiveList<T extends object = Content> extends Emitter<LiveListEvents<T>> {
  private shown: readonly ListEntry<T>[] = [];
  private view: ListStatus = { ...EMPTY, error: null };

  /** @internal */
  constructor(private readonly link: ListLink) {
    super({ changed: 1, diff: 1 });
  }

  /** In the list's order, or else that of their URLs. A change replaces the array and the changed entries. Offline, these are the last known ones. */
  get entries(): readonly ListEntry<T>[] {
    return this.shown;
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
  /** Whether it shows all matches of its page: it is confirmed, or a kept list has every object that it could match. */
  get complete(): boolean {
    return this.view.complete;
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
    this.view = { ...this.view, error: closedList(), confirmed: false, complete: false };
  }

  /** Closes the list, and deletes it from the storage, with the copies that only it has kept. Errors: 500, 503. */
  forget(): Promise<void> {
    this.close();
    return this.link.deleteStored();
  }

  /** @internal Takes the next state, and returns the function that emits it. */
  show(steps: EntryChange<T>[], entries: ListEntry<T>[], status: ListStatus): () => void {
    const names = ["more", "total", "error", "confirmed", "complete", "kept"] as const;
    const differs = steps.length > 0 || names.some((name) => status[name] !== this.view[name]);
    if (steps.length > 0) this.shown = entries.slice();
    this.view = status;
    // A listener may close the list.
    const isOpen = (): boolean =>
      this.view.error === status.error || this.view.error?.reason !== "closed";
    return () => {
      if (steps.length > 0 && isOpen()) this.emit("diff", steps);
      if (differs && isOpen()) this.emit("changed", this.shown);
    };
  }

  /** @internal Drops the entries. REQUIRES: it is closed. */
  wiped(): void {
    const steps = this.shown.map((entry, from) => ({
      type: "removed" as const,
      entry,
      from,
      to: null,
    }));
    this.show(steps.reverse(), [], { ...this.view, ...EMPTY })();
  }
}
