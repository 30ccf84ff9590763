// A syncer's live lists. It asks the hub for each, and again on a new connection.
import { closedError, errorFrom, malformed, SynclineError } from "../../base/error.js";
import type { Entry, Message } from "../../protocol/codec.js";
import { atMost, isTransient, RETRY_PAUSE } from "../../protocol/requests.js";
import { checkLimit, ListRequest } from "../../query/list_request.js";
import type { WatchListOptions } from "../../query/list_request.js";
import { comparisonOf } from "../../query/order.js";
import type { Session } from "../session.js";
import { bucketSums, entryOf, summaryOf } from "./hub_page.js";
import type { Changed } from "./hub_page.js";
import { ListState } from "./list_state.js";
import type { ListSources } from "./list_state.js";
import { closedList, LiveList } from "./live_list.js";
import type { ListResult } from "./live_list.js";

/** Milliseconds without an answer until a ping is sent, and until its lateness means a dead link. */
const PING_AFTER = 500;
const PING_WAIT = 3000;

export class LiveLists {
  private readonly watched = new Map<number, ListState>();
  private readonly retries = new Map<number, ReturnType<typeof setTimeout>>();
  private lastNumber = 0;
  private isConnected = false;

  constructor(
    private readonly session: Session,
    private readonly sources: ListSources,
    private readonly save: () => Promise<void>,
  ) {}

  async open(glob: string, options: WatchListOptions): Promise<LiveList<object>> {
    const request = new ListRequest(++this.lastNumber, glob, options);
    if (request.keeps && !(this.sources.storedLists && request.key))
      throw malformed('"keep" needs the option "storage", and no "search"');
    const list: LiveList<object> = new LiveList({
      resize: (limit) => this.resize(request.number, limit),
      unwatch: () => this.unwatch(state),
      deleteStored: () => this.deleteStored(state),
    });
    const state = new ListState(request, list, this.sources);
    try {
      await state.load(Array.from(this.watched.values(), ({ id }) => id ?? ""));
      await this.start(state);
      if (this.session.state() === "closed") throw closedError();
    } catch (error) {
      // After a timeout, the hub may still open it.
      this.unwatch(state);
      throw error;
    }
    return list;
  }

  async read(glob: string, options: WatchListOptions): Promise<ListResult<object>> {
    const request = new ListRequest(++this.lastNumber, glob, options);
    if (request.keeps) throw malformed('"keep" needs watchList()');
    const answer = (await this.session.requests
      .send(request.query({ once: true }), { repeatable: true })
      .catch((error: SynclineError) => {
        this.sendUnwatch(request.number);
        throw error;
      })) as Changed;
    return {
      entries: answer.entries.map(entryOf).sort(comparisonOf(request.order)),
      more: answer.more,
      total: summaryOf(answer).total ?? null,
    };
  }

  /** The hub's entry of an object in an open list, or else in a stored one. */
  async find(url: string): Promise<Entry | undefined> {
    const open = [...this.watched.values()].find(({ page }) => page.rows.has(url));
    return open?.page.rows.get(url)?.listed ?? this.sources.storedLists?.find(url);
  }

  /** Takes the messages `list_changed`, `query_changed` and `list_ended`. */
  received(message: Extract<Message, { list: number }>): void {
    const state = this.watched.get(message.list);
    if (message.type === "list_changed" || message.type === "query_changed") state?.apply(message);
    else if (state && message.type === "list_ended") this.fail(state, errorFrom(message));
  }

  connected(): void {
    this.isConnected = true;
    for (const state of this.watched.values()) this.reopen(state);
  }

  disconnected(error: SynclineError): void {
    this.isConnected = false;
    const isAttempt = this.session.state() === "connecting";
    for (const state of [...this.watched.values()])
      if (!isAttempt || state.list.confirmed) this.fail(state, error);
  }

  close(): void {
    for (const { list } of [...this.watched.values()]) list.close();
  }

  /** Resolves when the list has the hub's page, or what the device knows in its place. */
  private async start(state: ListState): Promise<void> {
    const { session } = this;
    if (state.id === null) return this.ask(state, { isFirst: true, repeatable: true });
    const isAtOnce = state.hasPage;
    if (!isAtOnce && !this.isConnected) await session.attempted();
    if (!isAtOnce && ["refused", "closed"].includes(session.state()))
      return this.ask(state, { isFirst: true });
    const asked = !isAtOnce && this.isConnected ? this.ask(state, { isFirst: true }) : null;
    if (asked && (await this.isAnswered(asked))) return;
    this.watched.set(state.request.number, state);
    const isLate = asked && this.isConnected;
    if (isLate) asked.catch((error: SynclineError) => this.fail(state, error));
    else if (this.isConnected) this.reopen(state);
    const isOffline = !this.isConnected && !(isAtOnce && session.state() === "connecting");
    if (isLate || isOffline)
      state.fail(new SynclineError(503, "unavailable", "not connected to the hub"));
    await state.standIn();
  }

  /** Resolves to false if the connection ends first, or seems dead. Otherwise it fails with `asked`. */
  private async isAnswered(asked: Promise<void>): Promise<boolean> {
    let isSettled = false;
    const settled = Promise.allSettled([asked]).then(() => (isSettled = true));
    for (let isAlive = true; isAlive && !isSettled;) {
      await atMost(PING_AFTER, settled);
      if (isSettled) break;
      isAlive = false;
      const pong = this.session.requests.ping().then(() => (isAlive = true));
      await atMost(PING_WAIT, Promise.race([settled, pong]));
    }
    const isLost = (error: SynclineError): false => {
      if (this.isConnected || !isTransient(error)) throw error;
      return false;
    };
    return isSettled && asked.then(() => true, isLost);
  }

  /** Applies the answer. With `isFirst`, that makes the list one of the watched. */
  private async ask(
    state: ListState,
    { isFirst = false, resizes = false, repeatable = false } = {},
  ): Promise<void> {
    const { request } = state;
    const had = resizes ? new Map() : state.page.rows;
    const answered = (answer: Message): void => {
      if (isFirst && state.list.error?.reason !== "closed") this.watched.set(request.number, state);
      if (this.watched.has(request.number)) state.apply(answer as Changed, had);
      else this.sendUnwatch(request.number);
    };
    const query = request.query({ have: bucketSums(had), ...(resizes && { resize: true }) });
    await this.session.requests.send(query, { repeatable, answered });
  }

  private async resize(number: number, limit: number): Promise<void> {
    checkLimit(limit);
    const state = this.watched.get(number);
    if (!state) throw closedList();
    const { request } = state;
    request.limit = limit;
    if (!state.list.confirmed) state.show();
    try {
      await this.ask(state, { resizes: true, repeatable: true });
    } catch (error) {
      if (!this.watched.has(number)) throw closedList();
      const { reason } = error as SynclineError;
      // A new connection has opened the list again, behind this request.
      if (reason === "cancelled") return this.resize(number, request.limit);
      throw error;
    }
  }

  private reopen(state: ListState): void {
    this.ask(state).catch((error: SynclineError) => this.fail(state, error));
  }

  private fail(state: ListState, error: SynclineError): void {
    const { number } = state.request;
    if (!this.watched.has(number)) return;
    clearTimeout(this.retries.get(number));
    if (this.isConnected)
      this.retries.set(
        number,
        setTimeout(() => this.reopen(state), RETRY_PAUSE),
      );
    state.fail(error);
  }

  private unwatch(state: ListState): void {
    const { number } = state.request;
    clearTimeout(this.retries.get(number));
    this.retries.delete(number);
    this.watched.delete(number);
    state.close();
    this.sendUnwatch(number);
  }

  private sendUnwatch(list: number): void {
    if (this.isConnected) this.session.link.send({ type: "unwatch_list", request: 0, list });
  }

  private async deleteStored({ id, request }: ListState): Promise<void> {
    if (this.session.state() === "closed") throw closedError();
    // Another open list of the same query goes on storing its changes.
    if (!id || [...this.watched.values()].some((other) => other.id === id)) return;
    await this.sources.storedLists!.delete(id);
    if (request.keeps) await this.sources.cachedCopies!.sweep();
    await this.save();
  }
}
