// A syncer's lists: opens and reads them, and brings all of them up to date in the same turn.
import { closedError, malformed } from "../../base/error.js";
import type { SynclineError } from "../../base/error.js";
import { pooled } from "../../base/pool.js";
import type { Message } from "../../protocol/codec.js";
import { atMost, isTransient } from "../../protocol/requests.js";
import { checkLimit, ListRequest } from "../../query/list_request.js";
import type { WatchListOptions } from "../../query/list_request.js";
import { sorted } from "../../query/order.js";
import { Selector } from "../../query/selector.js";
import type { Store } from "../../storage/store.js";
import { listId } from "../../storage/stored_rows.js";
import type { Wire } from "../../replica/wire.js";
import { throwIfPassing } from "../catch_up.js";
import type { CatchUp } from "../catch_up.js";
import type { Session } from "../session.js";
import type { Subscriptions } from "../subscriptions.js";
import { CopyRows } from "./copy_rows.js";
import { Fetcher } from "./fetcher.js";
import type { HubList } from "./hub_list.js";
import { entryOf, summaryOf } from "./hub_page.js";
import type { Changed } from "./hub_page.js";
import { covering } from "./kept_sets.js";
import { closedList, LiveList } from "./live_list.js";
import type { ListResult, ListStatus } from "./live_list.js";
import { RowLoader } from "./row_loader.js";
import { Rows } from "./rows.js";
import type { Row } from "./rows.js";
import { offlineError, Sources } from "./sources.js";
import { View } from "./view.js";

/** Milliseconds without an answer until a ping is sent, and until its lateness means a dead link. */
const PING_AFTER = 500;
const PING_WAIT = 3000;

export class LiveLists {
  readonly loader: RowLoader;
  private readonly rows: Rows;
  private readonly copyRows: CopyRows;
  private readonly fetcher: Fetcher;
  private readonly sources: Sources;
  private readonly shown = new Map<View, LiveList<object>>();
  /** Each is called after the next update. */
  private readonly waits = new Set<() => void>();
  private isDue = false;

  constructor(
    private readonly session: Session,
    wire: Wire,
    private readonly store: Store | null,
    copies: Subscriptions,
    catchUp: CatchUp,
  ) {
    const isLeaving = (url: string): boolean =>
      wire.leaving.has(url) || copies.requests.isDeleting(url);
    const isUnsent = (url: string): boolean => wire.leaving.has(url) || copies.status.isUnsent(url);
    const rows = (this.rows = new Rows(store, { isLeaving, isUnsent }));
    const copyRows = (this.copyRows = new CopyRows(rows, copies, store, wire));
    const lists = new Map<string, HubList>();
    const { caches } = (this.loader = new RowLoader(rows, copyRows, copies, store, lists));
    this.fetcher = new Fetcher({ session, store, copies, catchUp, rows, copyRows, caches });
    this.sources = new Sources(session, rows, store !== null, this.fetcher, caches, lists);
    rows.onChange = () => this.updateSoon();
    rows.onOverdue = (row) => this.sources.overdue(row);
    wire.onTouch.push((url, change) => {
      if (!this.loader.isLoaded) return this.loader.noteEarly(url, change);
      copyRows.touch(url, change);
      this.updateSoon();
    });
  }

  async open(glob: string, options: WatchListOptions): Promise<LiveList<object>> {
    const request = new ListRequest(glob, options);
    if (request.keeps && !(this.store && request.key))
      throw malformed('"keep" needs the option "storage", and no "search"');
    const view = new View(request, new Selector(request), this.rows);
    const list = new LiveList<object>({
      resize: (limit) => this.resize(view, limit),
      unwatch: () => this.unwatch(view),
      deleteStored: () => this.deleteStored(request),
    });
    this.shown.set(view, list);
    try {
      await this.prepare(view);
      this.sources.assign(view);
      await this.awaitPage(view);
      this.requireOpen();
    } catch (error) {
      this.unwatch(view);
      throw error;
    }
    view.isStarted = true;
    this.update();
    return list;
  }

  async read(glob: string, options: WatchListOptions): Promise<ListResult<object>> {
    const request = new ListRequest(glob, options);
    if (request.keeps) throw malformed('"keep" needs watchList()');
    const { session, store } = this;
    const isOffline =
      store && session.state() !== "connected" && (await session.attempted()) !== "connected";
    const local = isOffline && (await this.readCovered(glob, options));
    if (local) return local;
    const list = this.sources.nextNumber();
    const { page, limit } = request;
    const query = {
      type: "watch_query",
      list,
      ...page,
      limit,
      options: { ...request.options, once: true },
    } as const;
    const answer = (await session.requests
      .send(query, { repeatable: true })
      .catch((error: SynclineError) => {
        session.link.send({ type: "unwatch_list", request: 0, list });
        throw error;
      })) as Changed;
    const { paths, hasVersions } = new Selector(request);
    await this.catchUpWith(answer, paths);
    return {
      entries: sorted(
        answer.entries.map((entry) => entryOf(entry, hasVersions)),
        request.order,
      ),
      more: answer.more,
      total: summaryOf(answer).total ?? null,
    };
  }

  /** The row of an object that the hub has listed, and that is not known to be gone. */
  async listed(url: string): Promise<Row | undefined> {
    await this.loader.load();
    const row = this.rows.all.get(url);
    return row && !row.hidden && Object.keys(row.lists).length > 0 ? row : undefined;
  }

  /** Notes that the device no longer has the copy. */
  async forgot(url: string): Promise<void> {
    await this.loader.load();
    this.copyRows.update();
    await this.copyRows.derive(url);
  }

  received(message: Extract<Message, { list: number }>): void {
    for (const list of this.sources.lists.values()) list.received(message);
  }

  connected(): void {
    this.sources.connected();
    this.updateSoon();
  }

  disconnected(error: SynclineError): void {
    this.sources.disconnected(error);
  }

  close(): void {
    this.rows.close();
    this.copyRows.close();
    for (const list of [...this.shown.values()]) list.close();
    this.updateSoon();
  }

  private requireOpen(): void {
    if (this.session.state() === "closed") throw closedError();
  }

  private async prepare({ selector }: View): Promise<void> {
    this.requireOpen();
    await this.loader.load();
    this.rows.selectors.add(selector);
    await this.copyRows.prepare(selector);
    this.requireOpen();
  }

  private async readCovered(
    glob: string,
    options: WatchListOptions,
  ): Promise<ListResult<object> | null> {
    await this.loader.load();
    if (covering(this.rows, new Selector(new ListRequest(glob, options)).scope).length === 0)
      return null;
    const list = await this.open(glob, options);
    const { entries, more, total, complete } = list;
    list.close();
    return complete ? { entries, more, total } : null;
  }

  /** Resolves when the device's copies have all that the hub's entries show. */
  private async catchUpWith({ entries }: Changed, paths: string[]): Promise<void> {
    const { rows } = this;
    await this.loader.load();
    const known = entries.filter(
      ({ url }) => rows.all.has(url) && !(rows.ahead.has(url) && rows.all.get(url)!.hidden),
    );
    const merged = known.map((entry) => rows.merge(entry, paths));
    for (const row of merged) if (!row.copy || row.wanted) rows.commit(row);
    await pooled(
      merged.filter(({ wanted }) => wanted),
      ({ url }) => this.fetcher.refresh(url).catch(throwIfPassing),
    );
  }

  /** Resolves when the view has the hub's page, or may show what the device knows in its place. */
  private async awaitPage(view: View): Promise<void> {
    const { session, store } = this;
    const { hubList, keeper } = view.source!;
    const isCovered = covering(this.rows, view.selector.scope).length > 0;
    if (!view.isAsked || isCovered || (this.rows.heads.has(hubList.id) && !hubList.isFollowing))
      return;
    if (store && session.state() === "connecting" && (await session.attempted()) === "connecting")
      return hubList.fail(offlineError());
    const answered = this.until(
      () => keeper.isConfirmed || hubList.error !== null || view.source!.hubList !== hubList,
    );
    if (!(store ? await this.isAlive(answered) : await answered.then(() => true)))
      return hubList.fail(offlineError());
    const { error } = hubList;
    if (error && !(store && isTransient(error) && session.state() !== "connected")) throw error;
  }

  /** Resolves after the first update at which `isOver` holds, or when the syncer has closed. */
  private until(isOver: () => boolean): Promise<void> {
    return new Promise((resolve) => {
      const check = (): unknown =>
        (isOver() || this.session.state() === "closed") && this.waits.delete(check) && resolve();
      this.waits.add(check);
      this.updateSoon();
    });
  }

  /** Resolves to true after `work`, or to false if the connection seems dead before that. */
  private async isAlive(work: Promise<void>): Promise<boolean> {
    let isSettled = false;
    const settled = work.then(() => (isSettled = true));
    for (let isAlive = true; isAlive && !isSettled;) {
      await atMost(PING_AFTER, settled);
      if (isSettled) break;
      isAlive = false;
      const pong = this.session.requests.ping().then(() => (isAlive = true));
      await atMost(PING_WAIT, Promise.race([settled, pong]));
    }
    return isSettled;
  }

  private updateSoon(): void {
    if (!this.isDue) queueMicrotask(() => this.isDue && this.update());
    this.isDue = true;
  }

  private update(): void {
    const { sources } = this;
    this.isDue = true;
    if (this.session.state() !== "closed") this.copyRows.update();
    const urls = this.rows.takeChanged();
    this.isDue = false;
    sources.update(urls);
    const views = [...this.shown].filter(([view]) => view.source);
    for (const [view] of views) sources.assign(view);
    const events = views
      .filter(([view]) => view.isStarted)
      .map(([view, list]) => list.show(view.update(urls), view.entries, this.stateOf(view)));
    sources.check();
    for (const check of [...this.waits]) check();
    for (const emit of events) emit();
  }

  private stateOf(view: View): ListStatus {
    const { hubList, keeper } = view.source!;
    const confirmed = keeper.isConfirmed;
    const isCovered = !confirmed && covering(this.rows, view.selector.scope).length > 0;
    return {
      ...view.summary(isCovered),
      error: hubList.error,
      confirmed,
      complete: isCovered || (confirmed && (view.isAsked || keeper.failures.size === 0)),
      kept: view.request.keeps ? view.entries.length - view.unkept.size : 0,
    };
  }

  private async resize(view: View, limit: number): Promise<void> {
    checkLimit(limit);
    if (!this.shown.has(view)) throw closedList();
    view.limit = limit;
    await this.until(() => true);
    if (!this.shown.has(view)) throw closedList();
    const { hubList, keeper, owners } = view.source!;
    const isCovered = !hubList.isFollowing && this.stateOf(view).complete;
    if (!view.isAsked) return;
    const resized = hubList.resize(Math.max(...Array.from(owners, (owner) => owner.limit)));
    if (isCovered) return void resized.catch(() => {});
    await resized.catch((error: unknown) =>
      Promise.reject(this.shown.has(view) ? error : closedList()),
    );
    await this.until(() => !keeper.isCatchingUp);
  }

  private unwatch(view: View): void {
    this.shown.delete(view);
    this.rows.selectors.delete(view.selector);
    this.sources.release(view);
  }

  private async deleteStored({ key, keeps }: ListRequest): Promise<void> {
    this.requireOpen();
    // Another open list of the same query goes on storing its changes.
    if (!this.store || !key || this.sources.lists.has(listId(key))) return;
    this.rows.deleteList(listId(key));
    if (keeps) await this.fetcher.evict(this.loader.caches);
    await this.store.verify();
  }
}
