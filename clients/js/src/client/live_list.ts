// Live lists: pages of objects that the hub keeps current.
import { equalityDeep } from "lib0/function";
import { Emitter } from "../base/emitter.js";
import { errorFrom, refuseUnknown, SynclineError } from "../base/error.js";
import type { Entry, Json, Message, MessageOf } from "../protocol/codec.js";
import type { ConnectionState } from "../protocol/connection.js";
import { RETRY_PAUSE } from "../protocol/requests.js";
import type { Requests } from "../protocol/requests.js";
import { selectionOf } from "../protocol/selection.js";
import type { StoredLists } from "../storage/stored_lists.js";
import type { Content } from "./data_object.js";

export interface WatchListOptions {
  /** The paths that each entry's value has, such as "/title". None by default. */
  only?: readonly string[] | undefined;
  /** The page begins behind this URL. */
  after?: string | undefined;
  /** The most entries of the page, from 1 to 1,000, which is the default. */
  limit?: number | undefined;
}

export interface ListEntry<T extends object = Content> extends Entry {
  /** The selected paths that the object has and the caller may read. */
  value: Partial<T>;
  /** Why `value` is empty: it is too large, or the hub cannot read the object. */
  error?: SynclineError;
}

export type LiveListEvents<T extends object> = {
  /** `entries`, `more` or `error` has changed. */
  changed: readonly ListEntry<T>[];
};

type Query = Omit<MessageOf<"watch_list">, "request">;
const LIMIT_MAX = 1000;

/** The objects that match a glob and that this identity may read. Get one from `Syncer.watchList`. */
export class LiveList<T extends object = Content> extends Emitter<LiveListEvents<T>> {
  private page: readonly ListEntry<T>[] = [];
  private hasMore = false;
  private fault: SynclineError | null = null;

  /** @internal */
  constructor(private readonly unwatch: () => void) {
    super();
  }

  /** In the order of their URLs. A change replaces the array and the changed entries. Offline, these are the last known ones. */
  get entries(): readonly ListEntry<T>[] {
    return this.page;
  }
  /** Whether more objects follow the page. */
  get more(): boolean {
    return this.hasMore;
  }
  /** Why the list does not follow the hub now, or null. Unless it is closed, it catches up when it can. */
  get error(): SynclineError | null {
    return this.fault;
  }

  /** Stops following the hub. No event comes afterwards, unless a wipe empties the list. */
  close(): void {
    this.unwatch();
    this.fault = new SynclineError(503, "closed", "the list was closed");
  }

  /** @internal */
  apply({
    request,
    entries,
    removed,
    more,
  }: Omit<MessageOf<"list_changed">, "type" | "list">): void {
    const isWhole = request !== 0;
    // A change builds on an answer that this list has not got.
    if (!isWhole && this.fault) return;
    const before = new Map(this.page.map((entry) => [entry.url, entry]));
    const after = isWhole ? new Map<string, ListEntry<T>>() : new Map(before);
    for (const url of removed) after.delete(url);
    for (const entry of entries.map(entryOf<T>)) {
      const known = before.get(entry.url);
      after.set(entry.url, known && !known.error && equalityDeep(known, entry) ? known : entry);
    }
    this.page = [...after.values()].sort((a, b) => (a.url < b.url ? -1 : 1));
    [this.hasMore, this.fault] = [more, null];
    this.emit("changed", this.page);
  }

  /** @internal Drops the entries. REQUIRES: it is closed. */
  wiped(): void {
    [this.page, this.hasMore] = [[], false];
    this.emit("changed", this.page);
  }

  /** @internal */
  fail(error: SynclineError): void {
    const isNews = this.fault?.reason !== error.reason;
    this.fault = error;
    if (isNews) this.emit("changed", this.page);
  }
}

interface Watched {
  query: Query;
  list: LiveList<object>;
  retry?: ReturnType<typeof setTimeout>;
}

/** A syncer's live lists. It asks for each again on a new connection. */
export class LiveLists {
  private readonly watched = new Map<number, Watched>();
  private lastNumber = 0;
  private isConnected = false;

  constructor(
    private readonly requests: Requests,
    private readonly send: (message: Message) => boolean,
    private readonly stored: StoredLists | null,
    /** Resolves when the current connection attempt has ended or is late. */
    private readonly attempted: () => Promise<ConnectionState>,
  ) {}

  async open(
    glob: string,
    { only = [], after = "", limit = LIMIT_MAX, ...rest }: WatchListOptions,
  ): Promise<LiveList<object>> {
    refuseUnknown(rest);
    if (typeof glob !== "string" || typeof after !== "string")
      throw new SynclineError(400, "malformed", 'the glob and the option "after" must be strings');
    if (!Number.isInteger(limit) || limit < 1 || limit > LIMIT_MAX)
      throw new SynclineError(
        400,
        "malformed",
        `invalid limit ${limit}: a live list has 1 to ${LIMIT_MAX} entries; use "after" for the next page`,
      );
    const query: Query = {
      type: "watch_list",
      list: ++this.lastNumber,
      glob,
      after,
      limit,
      only: selectionOf(only) ?? [],
    };
    const list = new LiveList<object>(() => this.unwatch(query.list));
    if (this.stored && !this.isConnected && (await this.restore({ query, list }, this.stored)))
      return list;
    if (this.stored) await this.stored.makeRoomFor(keyOf(query));
    const answered = (answer: Message): void => {
      this.watched.set(query.list, { query, list });
      this.received(answer);
    };
    await this.requests
      .send(query, { feature: "live lists", repeatable: true, answered })
      .catch((error: SynclineError) => {
        // After a timeout, the hub may still open it.
        list.close();
        throw error;
      });
    return list;
  }

  /** Takes the messages `list_changed` and `list_ended`. */
  received(message: Message): void {
    if (message.type === "list_changed") this.apply(message);
    else if (message.type === "list_ended") this.fail(message.list, errorFrom(message));
  }

  connected(): void {
    this.isConnected = true;
    for (const watched of this.watched.values()) this.reopen(watched);
  }

  disconnected(error: SynclineError): void {
    this.isConnected = false;
    for (const number of [...this.watched.keys()]) this.fail(number, error);
  }

  close(): void {
    for (const { list } of [...this.watched.values()]) list.close();
  }

  /** Gives the list its stored page if the hub is out of reach. Returns whether it did. */
  private async restore(watched: Watched, stored: StoredLists): Promise<boolean> {
    const page = await stored.read(keyOf(watched.query));
    if (!page) return false;
    const state = await this.attempted();
    if (this.isConnected || state === "refused" || state === "closed") return false;
    this.watched.set(watched.query.list, watched);
    watched.list.apply({ ...page, request: 1, removed: [] });
    watched.list.fail(new SynclineError(503, "unavailable", "not connected to the hub"));
    return true;
  }

  private apply(message: MessageOf<"list_changed">): void {
    const watched = this.watched.get(message.list);
    if (!watched) return;
    const { query, list } = watched;
    list.apply(message);
    if (!list.error)
      this.stored?.write(keyOf(query), { entries: list.entries.map(listedOf), more: list.more });
  }

  private reopen({ query }: Watched): void {
    this.requests
      .send(query, { answered: (answer) => this.received(answer) })
      .catch((error: SynclineError) => this.fail(query.list, error));
  }

  private fail(number: number, error: SynclineError): void {
    const watched = this.watched.get(number);
    if (!watched) return;
    clearTimeout(watched.retry);
    if (this.isConnected) watched.retry = setTimeout(() => this.reopen(watched), RETRY_PAUSE);
    watched.list.fail(error);
  }

  private unwatch(number: number): void {
    clearTimeout(this.watched.get(number)?.retry);
    this.watched.delete(number);
    if (this.isConnected) this.send({ type: "unwatch_list", request: 0, list: number });
  }
}

function keyOf({ glob, after, limit, only }: Query): string {
  return JSON.stringify([glob, after, limit, only]);
}

/** The inverse of `entryOf`. */
function listedOf({ url, about, value, error }: ListEntry<object>): Entry {
  const fault = error ? { code: error.code, reason: error.reason, message: error.message } : null;
  return { url, about: { ...(about as object), value: value as Json, error: fault } };
}

function entryOf<T extends object>({ url, about: listed }: Entry): ListEntry<T> {
  const { value, error, ...about } = listed as Record<string, Json>;
  const entry = { url, about, value: value as Partial<T> };
  return error
    ? { ...entry, error: errorFrom(error as { code: number; reason: string; message: string }) }
    : entry;
}
