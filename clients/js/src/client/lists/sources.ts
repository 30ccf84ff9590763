// Gives each view its list at the hub: a kept one that covers it, or one with its own query. It finds the rows that those lack.
import { SynclineError } from "../../base/error.js";
import { includes } from "../../query/coverage.js";
import { listId } from "../../storage/stored_rows.js";
import type { Session } from "../session.js";
import type { Fetcher } from "./fetcher.js";
import { HubList } from "./hub_list.js";
import type { HubListOwner } from "./hub_list.js";
import { Keeper } from "./keeper.js";
import { covering } from "./kept_sets.js";
import { knows } from "./rows.js";
import type { Row, Rows } from "./rows.js";
import type { Source, View } from "./view.js";

/** The most kept lists that stay stored, and the most others. A further one drops the one that was confirmed longest ago. */
const LISTS_MAX = 32;

export class Sources implements HubListOwner {
  /** By ID. */
  private readonly all = new Map<string, Source>();
  /** The URLs that have left each list since its last check. Null if it is yet to be checked against all rows. */
  private readonly unchecked = new Map<HubList, string[] | null>();
  private lastNumber = 0;

  constructor(
    readonly session: Session,
    readonly rows: Rows,
    readonly hasStorage: boolean,
    private readonly fetcher: Fetcher,
    private readonly caches: Set<string>,
    readonly lists: Map<string, HubList>,
  ) {}

  nextNumber(): number {
    return ++this.lastNumber;
  }

  listChanged(list: HubList, left: string[]): void {
    const earlier = this.unchecked.get(list);
    this.unchecked.set(
      list,
      list.isFollowing && earlier !== null ? (earlier ?? []).concat(left) : null,
    );
    if (list.request.keeps) this.fetcher.evict(left).catch(() => {});
    if (list.selector.search) this.unsettle(left);
    this.rows.onChange();
  }

  /** Sets the view's source, or changes it. */
  assign(view: View): void {
    const { source, request, selector } = view;
    const isOpen = source !== null && this.all.get(source.hubList.id) === source;
    if (isOpen && !view.isAsked && !source.hubList.lastPage.more) return;
    const kept = request.keeps
      ? undefined
      : [...this.all.values()].find((each) => this.covers(each, view));
    if (isOpen && view.isAsked && !kept) return;
    this.release(view);
    const isStored = this.hasStorage && request.key !== null;
    const id = isStored ? listId(request.key) : `#${this.nextNumber()}`;
    view.source =
      kept ??
      this.all.get(id) ??
      this.add(new HubList(id, isStored, request, selector, this), view.limit);
    if (!kept) view.source.owners.add(view);
  }

  release(view: View): void {
    const { source } = view;
    if (!source?.owners.delete(view) || source.owners.size > 0) return;
    const { hubList, keeper } = source;
    for (const map of [this.all, this.lists]) map.delete(hubList.id);
    this.unchecked.delete(hubList);
    hubList.close();
    keeper.close();
    this.rows.onChange();
  }

  /** Takes the rows that have changed, before the views do. */
  update(urls: Set<string>): void {
    for (const { keeper } of this.all.values()) keeper.update(urls);
  }

  /** Asks the hub about the rows that its pages lack. REQUIRES: the views are up to date. */
  check(): void {
    const { rows, unchecked } = this;
    for (const { hubList, owners, keeper } of this.all.values()) {
      const [view] = [...owners].filter(({ isStarted }) => isStarted);
      const left = unchecked.get(hubList);
      if (!view || left === undefined || !hubList.isFollowing) continue;
      unchecked.delete(hubList);
      if (hubList.selector.search) continue;
      const candidates = left?.flatMap((url) => rows.all.get(url) ?? []) ?? [...rows.all.values()];
      this.unsettle(candidates.filter((row) => view.lacks(row)).map(({ url }) => url));
      if (left) continue;
      keeper.retryAll();
      if (hubList.request.keeps) this.fetcher.evict(this.caches).catch(() => {});
    }
    if (rows.unsure.size === 0 || this.session.state() !== "connected") return;
    void this.fetcher.verify([...rows.unsure]);
    rows.unsure.clear();
  }

  /** The time has passed by which the hub's pages should show the row as it is. */
  overdue(row: Row): void {
    for (const { hubList, owners } of this.all.values()) {
      const [view] = [...owners].filter(({ isStarted }) => isStarted);
      const { search, hasVersions } = hubList.selector;
      if (!view || !hubList.isFollowing || search) continue;
      // The hub has rejected the edit that has set its time.
      const isOff =
        hubList.has(row) && ((hasVersions && row.isEdited) || !knows(row, hubList.paths));
      if (isOff || view.lacks(row)) this.unsettle([row.url]);
    }
  }

  connected(): void {
    for (const list of this.lists.values()) list.follow();
    for (const { url, hidden } of this.rows.all.values())
      if (hidden === "absent") this.rows.unsure.add(url);
  }

  disconnected(error: SynclineError): void {
    const isAttempt = this.session.state() === "connecting";
    ++this.rows.connection;
    for (const list of this.lists.values())
      if (
        list.pages.some(({ isFollowing }) => isFollowing) ||
        (!isAttempt && (this.hasStorage || list.error))
      )
        list.fail(error);
  }

  private covers({ hubList, keeper }: Source, { selector }: View): boolean {
    if (
      !hubList.request.keeps ||
      hubList.lastPage.more ||
      !includes(hubList.selector.scope, selector.scope)
    )
      return false;
    return hubList.isFollowing
      ? keeper.isConfirmed && keeper.missing.size === 0
      : covering(this.rows, selector.scope).includes(hubList.id);
  }

  private add(hubList: HubList, limit: number): Source {
    const { rows, session } = this;
    const { id, isStored, request, pages } = hubList;
    const source: Source = {
      hubList,
      keeper: new Keeper(hubList, rows, this.fetcher),
      owners: new Set<View>(),
    };
    this.all.set(id, source);
    this.lists.set(id, hubList);
    this.unchecked.set(hubList, null);
    for (const { members } of pages) source.keeper.update(members);
    if (isStored && !rows.heads.has(id)) this.makeRoom(request.keeps);
    if (!hubList.hasAll) hubList.limit = limit;
    // A request that the hub will never get fails with the reason.
    const state = session.state();
    if (!this.hasStorage || state === "connected" || (state === "refused" && !rows.heads.has(id)))
      hubList.follow(!this.hasStorage);
    else if (state !== "connecting") hubList.fail(offlineError());
    return source;
  }

  private makeRoom(keep: boolean): void {
    const lists = [...this.rows.heads]
      .filter(([, head]) => head.keep === keep)
      .sort(([, a], [, b]) => b.time - a.time);
    for (const [id] of lists.slice(LISTS_MAX - 1)) if (!this.all.has(id)) this.rows.deleteList(id);
  }

  /** Hides these rows, unless the hub is known to have them, until it has said why a page lacks them. */
  private unsettle(urls: string[]): void {
    const { rows } = this;
    for (const url of urls) {
      const row = rows.all.get(url);
      if (!row || rows.work.isUnsent(url)) continue;
      rows.unsure.add(url);
      if (
        row.hidden ||
        rows.ahead.has(url) ||
        [...this.lists.values()].some((list) => list.isFollowing && list.has(row))
      )
        continue;
      row.hidden = "absent";
      rows.commit(row);
    }
  }
}

export const offlineError = (): SynclineError =>
  new SynclineError(503, "unavailable", "not connected to the hub");
