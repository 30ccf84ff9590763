// What one live list shows: the matching rows in their order. A change of a row costs one test, a binary search and a shift.
import { equalityDeep } from "lib0/function";
import type { SynclineError } from "../../base/error.js";
import type { Json } from "../../protocol/codec.js";
import { versionIn } from "../../protocol/stamp.js";
import type { ListRequest } from "../../query/list_request.js";
import { rankWith } from "../../query/order.js";
import type { Rank } from "../../query/order.js";
import { patternsOf, project } from "../../query/projection.js";
import type { Pattern } from "../../query/projection.js";
import type { Selector } from "../../query/selector.js";
import type { HubList } from "./hub_list.js";
import type { Keeper } from "./keeper.js";
import type { EntryChange, ListEntry } from "./live_list.js";
import { isSearchable, knows } from "./rows.js";
import type { Row, Rows } from "./rows.js";

type Listed = ListEntry<object>;

/**
 * The list at the hub that a view follows.
 * @shortKeys
 */
export interface Source {
  readonly hubList: HubList;
  readonly keeper: Keeper;
  /** The views whose query it is. It closes with the last of them. */
  readonly owners: Set<View>;
}

export class View {
  /** The entries of the first `ranks`. */
  readonly entries: Listed[] = [];
  /** With the option `keep`: those of them whose copy is not current. */
  readonly unkept = new Set<string>();
  source: Source | null = null;
  /** Whether the program has the list. `update` is called only then. */
  isStarted = false;
  limit: number;
  /** All rows that match, in order. */
  private ranks: Rank[] = [];
  private readonly placed = new Map<string, Rank>();
  private steps: EntryChange<object>[] = [];
  private readonly patterns: Pattern[];
  /** What the last `update` has found of the source: which list it was, and whether it followed the hub. */
  private seen: [HubList, boolean] | null = null;

  constructor(
    readonly request: ListRequest,
    readonly selector: Selector,
    private readonly rows: Rows,
  ) {
    this.limit = request.limit;
    this.patterns = patternsOf(selector.paths);
  }

  /** Whether the hub evaluates this query. Otherwise the source is a kept list that covers it. */
  get isAsked(): boolean {
    return this.source!.owners.has(this);
  }

  /** Takes the rows that have changed, and returns the steps since the last call. */
  update(urls: Iterable<string>): EntryChange<object>[] {
    const { hubList } = this.source!;
    const { seen, rows } = this;
    this.seen = [hubList, hubList.isFollowing];
    if (!seen) {
      for (const row of rows.all.values()) {
        const rank = this.rankOf(row);
        if (rank) this.placed.set(row.url, rank);
      }
      this.ranks = [...this.placed.values()].sort(this.selector.order.compareRanks);
    } else {
      for (const url of urls) this.place(url);
      if (seen[0] !== hubList || seen[1] !== hubList.isFollowing)
        for (const row of rows.all.values())
          if (seen[0] !== hubList || !hubList.has(row) || row.hidden) this.place(row.url);
    }
    this.fit();
    return this.steps.splice(0);
  }

  /** `isCovered`: the device has all matches. */
  summary(isCovered: boolean): { more: boolean; total: number | null } {
    const { hubList } = this.source!;
    const { more, total, members } = hubList.lastPage;
    const { ranks, placed, rows } = this;
    const isPartial = more && this.isAsked && (hubList.isFollowing || !isCovered);
    // An object that the hub could not test is listed, but is no match.
    const untested = [...hubList.errors].filter(
      ([url, { code, reason }]) =>
        (code !== 413 || reason === "untested") &&
        placed.has(url) &&
        this.errorOf(rows.all.get(url)!),
    );
    let count = ranks.length - untested.length;
    if (isPartial && this.selector.counts && total !== null) {
      const created = [...rows.ahead.keys()].filter(
        (url) => placed.has(url) && rows.all.get(url)?.isNew,
      );
      const left = [...members].filter((url) => !placed.has(url));
      count = Math.max(count, total + created.length - left.length);
    }
    return {
      more: isPartial || ranks.length > this.entries.length,
      total: this.selector.counts ? count : null,
    };
  }

  /** Whether the hub's page should have the row, and does not. It does not test a search. */
  lacks(row: Row): boolean {
    const { hubList } = this.source!;
    const { order } = this.selector;
    if (hubList.has(row) || row.hidden === "gone" || !this.matches(row)) return false;
    const last = this.ranks[this.pageEnd() - 1];
    return !hubList.lastPage.more || (!!last && order.compareRanks(order.rankOf(row), last) < 0);
  }

  private matches(row: Row): boolean {
    const { selector } = this;
    // An unknown attribute is not a missing one.
    const isKnown =
      knows(row, selector.attributes) && (!selector.readsTime || "changed_ms" in row.about);
    return isKnown && selector.matches(row) && selector.hasUrl(row.url);
  }

  /** Returns null if the list does not have the row. */
  private rankOf(row: Row): Rank | null {
    const { hubList } = this.source!;
    const { selector, rows } = this;
    const { url } = row;
    const isMember = hubList.has(row);
    const isConfirmed = hubList.isFollowing && isMember;
    if (row.hidden && (row.hidden === "gone" || !isConfirmed)) return null;
    if (hubList.isFollowing && !isMember && !rows.ahead.has(url)) return null;
    if (this.errorOf(row))
      return rows.work.isLeaving(url) ? null : rankWith(url, this.request.isQuery ? null : []);
    if (!this.matches(row) || !knows(row, selector.paths) || rows.work.isLeaving(url)) return null;
    const { search } = selector;
    if (
      search &&
      !(this.isFoundByHub(row) || (isSearchable(row) && search.finds(row.value, row.texts)))
    )
      return null;
    return selector.order.rankOf(row);
  }

  private isFoundByHub(row: Row): boolean {
    const isOwn = isSearchable(row) && this.rows.ahead.has(row.url);
    return this.isAsked && this.source!.hubList.has(row) && !isOwn;
  }

  /** The error of the hub's entry, unless the device has the values. */
  private errorOf(row: Row): SynclineError | undefined {
    const error = this.source!.hubList.errors.get(row.url);
    return error && this.isAsked && !(row.copy && knows(row, this.selector.paths))
      ? error
      : undefined;
  }

  private entryOf(url: string): Listed {
    const { hubList, keeper } = this.source!;
    const { search, hasVersions } = this.selector;
    const row = this.rows.all.get(url)!;
    const { changed_ms = null, ...about } = row.about;
    if (hasVersions)
      Object.assign(about, { version: row.stamp ? versionIn(row.stamp) : null, changed_ms });
    const failure = this.errorOf(row);
    const entry: Listed = {
      url,
      about: about as Json,
      value: failure ? {} : (project(row.value, this.patterns) as object),
    };
    const error = failure ?? keeper.failures.get(url);
    if (error) entry.error = error;
    const excerpt =
      search &&
      (this.isFoundByHub(row) ? hubList.excerpts.get(url) : search.excerptOf(row.value, row.texts));
    if (typeof excerpt === "string") entry.excerpt = excerpt;
    if (this.request.keeps) this.unkept[keeper.isDue(url) ? "add" : "delete"](url);
    return entry;
  }

  private indexOf(rank: Rank): number {
    const { ranks } = this;
    let [low, high] = [0, ranks.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.selector.order.compareRanks(ranks[middle]!, rank) < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  private place(url: string): void {
    const { ranks, entries, placed } = this;
    const row = this.rows.all.get(url);
    const [old, rank] = [placed.get(url), row && this.rankOf(row)];
    if (!old && !rank) return;
    const from = old ? this.indexOf(old) : Infinity;
    const stays = old && rank && this.selector.order.compareRanks(old, rank) === 0;
    if (old && !stays) ranks.splice(from, 1);
    const to = stays ? from : rank ? this.indexOf(rank) : Infinity;
    if (rank && !stays) ranks.splice(to, 0, rank);
    if (!rank) placed.delete(url);
    else if (!stays) placed.set(url, rank);

    if (from < entries.length && to < entries.length)
      return this.change(from, to, this.entryOf(url));
    if (from < entries.length) this.remove(from);
    else if (to < entries.length) this.add(to);
  }

  private change(from: number, to: number, fresh: Listed): void {
    const { entries } = this;
    const old = entries[from]!;
    const isSame = old.error === fresh.error && equalityDeep(old, fresh);
    if (isSame && from === to) return;
    const entry = isSame ? old : fresh;
    if (from !== to) entries.splice(from, 1);
    entries.splice(to, from === to ? 1 : 0, entry);
    this.steps.push({ type: "changed", entry, from, to });
  }

  private add(to: number): void {
    const entry = this.entryOf(this.ranks[to]!.url);
    if (to === this.entries.length) this.entries.push(entry);
    else this.entries.splice(to, 0, entry);
    this.steps.push({ type: "added", entry, from: null, to });
  }

  private remove(from: number): void {
    const entry = this.entries.splice(from, 1)[0]!;
    this.unkept.delete(entry.url);
    this.steps.push({ type: "removed", entry, from, to: null });
  }

  /** The number of rows up to the hub's last entry. Unknown objects lie between that and a row behind it. */
  private pageEnd(): number {
    const { hubList } = this.source!;
    let end = this.ranks.length;
    if (!hubList.isFollowing || !hubList.lastPage.more || !this.isAsked) return end;
    while (end > 0 && !hubList.has(this.rows.all.get(this.ranks[end - 1]!.url)!)) end--;
    return end;
  }

  private fit(): void {
    const size = Math.min(this.limit, this.pageEnd());
    while (this.entries.length > size) this.remove(this.entries.length - 1);
    while (this.entries.length < size) this.add(this.entries.length);
  }
}
