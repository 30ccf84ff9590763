// A syncer's live lists. It asks for each again on a new connection, and stores their pages.
import { errorFrom, SynclineError } from "../base/error.js";
import type { Message, MessageOf } from "../protocol/codec.js";
import type { ConnectionState } from "../protocol/connection.js";
import { RETRY_PAUSE } from "../protocol/requests.js";
import type { RequestOptions, Requests } from "../protocol/requests.js";
import { checkLimit, ListRequest } from "../query/list_request.js";
import type { WatchListOptions } from "../query/list_request.js";
import { comparisonOf } from "../query/order.js";
import type { StoredLists } from "../storage/stored_lists.js";
import { closedList, entryOf, listedOf, LiveList } from "./live_list.js";
import type { ListResult, PageChange } from "./live_list.js";

type Changed = MessageOf<"list_changed"> | MessageOf<"query_changed">;

/** @shortKeys */
interface Watched {
  request: ListRequest;
  list: LiveList<object>;
  /** The limit that it was opened with. Its stored page has no more entries. */
  storedLimit: number;
  retry?: ReturnType<typeof setTimeout>;
}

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

  async open(glob: string, options: WatchListOptions): Promise<LiveList<object>> {
    const request = new ListRequest(++this.lastNumber, glob, options);
    const { number, key } = request;
    const list = new LiveList<object>({
      request,
      resize: (limit) => this.resize(number, limit),
      unwatch: () => this.unwatch(number),
    });
    const watched = { request, list, storedLimit: request.limit };
    if (this.stored && key) {
      if (!this.isConnected && (await this.restore(watched, this.stored, key))) return list;
      await this.stored.makeRoomFor(key);
    }
    const answered = (answer: Message): void => {
      this.watched.set(number, watched);
      this.received(answer);
    };
    await this.askFirst(request, undefined, answered);
    return list;
  }

  async read(glob: string, options: WatchListOptions): Promise<ListResult<object>> {
    const request = new ListRequest(++this.lastNumber, glob, options);
    const { entries, more, total } = changeOf((await this.askFirst(request, "once")) as Changed);
    return { entries: entries.map(entryOf<object>).sort(comparisonOf(request.order)), more, total };
  }

  /** Takes the messages `list_changed`, `query_changed` and `list_ended`. */
  received(message: Message): void {
    if (message.type === "list_changed" || message.type === "query_changed") this.apply(message);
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

  private askFirst(
    request: ListRequest,
    flag?: "once",
    answered: RequestOptions["answered"] = () => {},
  ): Promise<Message> {
    const feature = flag || request.isQuery ? "queries" : "live lists";
    return this.requests
      .send(request.message(flag), { feature, repeatable: true, answered })
      .catch((error: SynclineError) => {
        // After a timeout, the hub may still open it.
        this.unwatch(request.number);
        throw error;
      });
  }

  /** Applies the answer to the open list. */
  private async ask(request: ListRequest, flag?: "resize", repeatable = false): Promise<void> {
    const answered = (answer: Message): void =>
      this.watched.has(request.number) ? this.received(answer) : this.unwatch(request.number);
    await this.requests.send(request.message(flag), { feature: "queries", repeatable, answered });
  }

  private async resize(number: number, limit: number): Promise<void> {
    checkLimit(limit);
    const request = this.watched.get(number)?.request;
    if (!request) throw closedList();
    const before = request.limit;
    request.limit = limit;
    try {
      await this.ask(request, "resize", true);
    } catch (error) {
      if (!this.watched.has(number)) throw closedList();
      const { reason } = error as SynclineError;
      // A new connection has opened the list again, behind this request.
      if (reason === "cancelled") return this.resize(number, request.limit);
      if (reason !== "unknown_message") throw error;
      // A hub without queries opens a plain list again.
      if (!request.isQuery) return this.ask(request, undefined, true);
      request.limit = before;
      throw error;
    }
  }

  /** Gives the list its stored page if the hub is out of reach. Returns whether it did. */
  private async restore(watched: Watched, stored: StoredLists, key: string): Promise<boolean> {
    const page = await stored.read(key);
    if (!page) return false;
    const state = await this.attempted();
    if (this.isConnected || state === "refused" || state === "closed") return false;
    this.watched.set(watched.request.number, watched);
    watched.list.apply({ ...page, total: page.total ?? null, isWhole: true, removed: [] });
    watched.list.fail(new SynclineError(503, "unavailable", "not connected to the hub"));
    return true;
  }

  private apply(message: Changed): void {
    const watched = this.watched.get(message.list);
    if (!watched) return;
    const { request, list, storedLimit } = watched;
    list.apply(changeOf(message));
    if (list.error || !request.key) return;
    this.stored?.write(request.key, {
      entries: list.entries.slice(0, storedLimit).map(listedOf),
      more: list.more || list.entries.length > storedLimit,
      total: list.total,
    });
  }

  private reopen({ request }: Watched): void {
    this.ask(request).catch((error: SynclineError) => this.fail(request.number, error));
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

function changeOf(message: Changed): PageChange {
  const { whole = message.request !== 0, total = null } =
    message.type === "query_changed"
      ? (message.summary as { whole: boolean; total: number | null })
      : {};
  return { ...message, isWhole: whole, total };
}
