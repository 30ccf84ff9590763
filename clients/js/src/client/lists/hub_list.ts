// A query that the hub keeps current: it asks for the pages on each connection, and merges their entries into the rows.
// The open lists with the same options share one.
import { errorFrom } from "../../base/error.js";
import type { SynclineError } from "../../base/error.js";
import type { Json, Message } from "../../protocol/codec.js";
import { RETRY_PAUSE } from "../../protocol/requests.js";
import { LIMIT_MAX } from "../../query/list_request.js";
import type { ListRequest } from "../../query/list_request.js";
import { compareUrls } from "../../query/order.js";
import type { Selector } from "../../query/selector.js";
import type { Session } from "../session.js";
import { bucketSums, entryOf, hashIn, HubPage, summaryOf } from "./hub_page.js";
import type { Changed, Hashes } from "./hub_page.js";
import { knows, union } from "./rows.js";
import type { Row, Rows } from "./rows.js";

/** The page behind a full one begins after this many of its entries, so that both overlap while objects are added. */
const PAGE_STEP = 9000;
const NO_HASHES: Hashes = new Map();

/** @shortKeys */
export interface HubListOwner {
  readonly session: Session;
  readonly rows: Rows;
  readonly hasStorage: boolean;
  nextNumber(): number;
  /** The list has applied a message, in which `left` have left it, or has failed. */
  listChanged(list: HubList, left: string[]): void;
}

export class HubList {
  pages: HubPage[];
  readonly paths: readonly string[];
  /** Whether the hub has answered all pages on this connection. */
  isFollowing = false;
  /** Why it does not follow the hub. */
  error: SynclineError | null = null;
  /** What the hub's entries have besides their values, by URL. */
  readonly errors = new Map<string, SynclineError>();
  readonly excerpts = new Map<string, string>();
  /** That of its pages. */
  limit: number;
  private retry: ReturnType<typeof setTimeout> | undefined;
  private isClosed = false;

  /** `isStored`: `id` also names it in the storage. */
  constructor(
    readonly id: string,
    readonly isStored: boolean,
    readonly request: ListRequest,
    readonly selector: Selector,
    private readonly owner: HubListOwner,
  ) {
    const { rows } = owner;
    const head = rows.heads.get(id);
    this.paths = selector.paths;
    this.limit = Math.min(request.limit, LIMIT_MAX);
    const starts = [request.page.after, ...(head?.starts ?? [])];
    this.pages = starts.map((after) => new HubPage(owner.nextNumber(), after));
    if (!head) return;
    const members = [...rows.all.values()].filter((row) => this.has(row));
    for (const row of members) {
      if (!head.paths && !row.copy && !row.hidden) row.paths = union(row.paths, this.paths);
      if (!head.paths && !row.copy) rows.commit(row);
      if (!row.copy && !knows(row, this.paths)) row.lists[id] = "";
    }
    if (!head.paths) rows.setHead(id, { ...head, paths: this.paths, scope: selector.scope });
    const urls = members.map(({ url }) => url);
    if (this.pages.length > 1) urls.sort(compareUrls);
    for (const [at, page] of this.pages.entries()) {
      const own = at === 0 ? urls : urls.filter((url) => compareUrls(url, page.after) > 0);
      page.members = new Set(this.hasAll ? own.slice(0, LIMIT_MAX) : own);
    }
    [this.lastPage.more, this.lastPage.total] = [head.more, head.total];
  }

  /** Whether it has a page for each range of URLs, and so all matches. */
  get hasAll(): boolean {
    return this.request.limit === Infinity;
  }

  get lastPage(): HubPage {
    return this.pages.at(-1)!;
  }

  has(row: Row): boolean {
    return this.id in row.lists;
  }

  /** Asks for the pages that do not follow the hub. `waits`: the request outlasts a lost connection. */
  follow(waits = false): void {
    clearTimeout(this.retry);
    for (const page of this.pages) {
      if (page.isFollowing || page.isAsking) continue;
      page.isAsking = true;
      this.ask(page, waits)
        .finally(() => (page.isAsking = false))
        .catch((error: SynclineError) => this.pages.includes(page) && this.fail(error, [page]));
    }
  }

  async resize(limit: number): Promise<void> {
    if (this.hasAll) return;
    this.limit = limit;
    await this.ask(this.lastPage, true, true).catch((error: SynclineError) => {
      // A new connection has opened the list again, behind this request.
      if (error.reason !== "cancelled" || this.isClosed) throw error;
      return this.resize(this.limit);
    });
  }

  /** Takes the messages `list_changed`, `query_changed` and `list_ended`, if they are for one of its pages. */
  received(message: Extract<Message, { list: number }>): void {
    const page = this.pages.find(({ number }) => number === message.list);
    if (!page) return;
    if (message.type === "list_ended") this.fail(errorFrom(message), [page]);
    else if (message.type === "list_changed" || message.type === "query_changed")
      this.apply(page, message, NO_HASHES);
  }

  fail(error: SynclineError, pages = this.pages): void {
    if (this.isClosed) return;
    for (const page of pages) page.isFollowing = false;
    this.isFollowing = false;
    if (this.error?.reason !== error.reason) this.error = error;
    clearTimeout(this.retry);
    if (this.owner.session.state() === "connected")
      this.retry = setTimeout(() => this.follow(), RETRY_PAUSE);
    this.owner.listChanged(this, []);
  }

  close(): void {
    const { rows } = this.owner;
    this.isClosed = true;
    this.isFollowing = false;
    clearTimeout(this.retry);
    for (const page of this.pages) this.unwatch(page);
    if (rows.heads.has(this.id)) return;
    for (const { members } of this.pages) for (const url of members) this.leave(url);
  }

  private async ask(page: HubPage, repeatable: boolean, resizes = false): Promise<void> {
    const { session, rows, hasStorage } = this.owner;
    const had = new Map<string, string>();
    for (const url of resizes ? [] : page.members) {
      const hash = rows.all.get(url)?.lists[this.id];
      if (hash) had.set(url, hash);
    }
    const { order: _order, count: _count, ...unordered } = this.request.options;
    const options = {
      ...(this.hasAll ? unordered : this.request.options),
      // Only its versions tell that a stored copy is behind the entries of a 0.7 hub.
      ...(hasStorage && this.paths.length > 0 && !session.link.hasStamps && { versions: true }),
      ...(resizes && { resize: true }),
      have: bucketSums(had) as unknown as Json,
    };
    const { glob, only } = this.request.page;
    const answered = (answer: Message): void =>
      this.isClosed || !this.pages.includes(page)
        ? this.unwatch(page)
        : this.apply(page, answer as Changed, had);
    const { number: list, after } = page;
    await session.requests.send(
      {
        type: "watch_query",
        list,
        glob,
        after,
        limit: this.limit,
        only: this.hasAll ? [...this.paths] : only,
        options,
      },
      { repeatable, answered },
    );
  }

  private unwatch({ number }: HubPage): void {
    this.owner.session.link.send({ type: "unwatch_list", request: 0, list: number });
  }

  private apply(page: HubPage, message: Changed, had: Hashes): void {
    const { rows } = this.owner;
    // A change builds on an answer that this page has not got.
    if (!summaryOf(message).whole && !page.isFollowing) return;
    const left = [...page.apply(message, had), ...(this.hasAll ? this.arrangePages() : [])];
    this.isFollowing = this.pages.every(({ isFollowing }) => isFollowing);
    if (this.isFollowing) this.error = null;
    if (this.isStored) this.storeHead();
    message.entries.forEach((entry, at) => {
      const { url, error, excerpt } = entryOf(entry, false);
      const known = rows.all.get(url);
      // The entry may be from before a deletion that the device has just seen.
      const isLate = known?.hidden === "gone" && rows.ahead.has(url);
      const row = isLate ? known : rows.merge(entry, this.paths);
      row.lists[this.id] = isLate || error ? "" : hashIn(message, at);
      if (isLate) rows.unsure.add(url);
      if (error) this.errors.set(url, error);
      else this.errors.delete(url);
      if (excerpt !== undefined) this.excerpts.set(url, excerpt);
      rows.commit(row);
    });
    const gone = left.filter((url) => !this.pages.some(({ members }) => members.has(url)));
    for (const url of gone) this.leave(url);
    this.owner.listChanged(this, gone);
  }

  private leave(url: string): void {
    const row = this.owner.rows.all.get(url);
    this.errors.delete(url);
    this.excerpts.delete(url);
    if (row && delete row.lists[this.id]) this.owner.rows.commit(row);
  }

  /** Opens a page wherever one ends before the next begins, and closes those that others include. Returns the members of those. */
  private arrangePages(): string[] {
    const { pages } = this;
    const closed: string[][] = [];
    for (let at = 0; at < pages.length; at++) {
      const { isFollowing, more, members } = pages[at]!;
      if (!isFollowing) continue;
      const urls = more ? [...members].sort(compareUrls) : [];
      const reaches = (page?: HubPage): boolean =>
        !more || (!!page && compareUrls(page.after, urls.at(-1)!) <= 0);
      while (pages[at + 1] && reaches(pages[at + 2])) {
        const [page] = pages.splice(at + 1, 1);
        this.unwatch(page!);
        closed.push([...page!.members]);
      }
      if (!reaches(pages[at + 1]))
        pages.splice(
          at + 1,
          0,
          new HubPage(this.owner.nextNumber(), urls[PAGE_STEP] ?? urls.at(-1)!),
        );
    }
    this.follow();
    return closed.flat();
  }

  private storeHead(): void {
    const { pages, paths, selector, request } = this;
    const { more, total, members } = this.lastPage;
    const size =
      pages.length > 1 ? new Set(pages.flatMap((page) => [...page.members])).size : members.size;
    const starts = pages.slice(1).map(({ after }) => after);
    const head = {
      scope: selector.scope,
      paths,
      keep: request.keeps,
      starts,
      size,
      total,
      time: Date.now(),
    };
    this.owner.rows.setHead(this.id, { ...head, more: more || !this.isFollowing });
  }
}
