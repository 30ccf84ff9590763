// Brings the copies of one list's entries up to date, and for a kept list stores those that are missing.
import { SynclineError } from "../../base/error.js";
import { AT_ONCE } from "../../base/pool.js";
import { QUIET } from "./fetcher.js";
import type { Fetcher } from "./fetcher.js";
import type { HubList } from "./hub_list.js";
import { hasWholeCopy } from "./rows.js";
import type { Rows } from "./rows.js";

export class Keeper {
  /** The entries whose copies are behind, and those that lack a whole one. */
  readonly behind = new Set<string>();
  readonly missing = new Set<string>();
  /** Why the last fetch of one of those has failed. */
  readonly failures = new Map<string, SynclineError>();
  /** Whether the list follows the hub, and its copies have caught up since it began to. */
  isConfirmed = false;
  private isRunning = false;
  private retry: ReturnType<typeof setTimeout> | undefined;

  constructor(
    private readonly list: HubList,
    private readonly rows: Rows,
    private readonly fetcher: Fetcher,
  ) {}

  get isCatchingUp(): boolean {
    return this.list.isFollowing && this.firstOf([this.behind], 1).length > 0;
  }

  isDue(url: string): boolean {
    return this.behind.has(url) || this.missing.has(url);
  }

  /** Takes the rows that have changed. */
  update(urls: Iterable<string>): void {
    const { list, behind, missing, failures } = this;
    for (const url of urls) {
      const row = this.rows.all.get(url);
      const isListed = row !== undefined && list.has(row) && row.hidden !== "gone";
      behind[isListed && this.fetcher.isBehind(row) ? "add" : "delete"](url);
      missing[isListed && list.request.keeps && !hasWholeCopy(row) ? "add" : "delete"](url);
      if (!this.isDue(url)) failures.delete(url);
      // The hub cannot read an object whose entry has no stamp.
      else if (!row!.stamp && !row!.wanted && list.errors.has(url))
        failures.set(url, list.errors.get(url)!);
    }
    this.isConfirmed = list.isFollowing && (this.isConfirmed || !this.isCatchingUp);
    if (list.isFollowing && !this.isRunning && behind.size + missing.size > failures.size)
      void this.run();
  }

  close(): void {
    clearTimeout(this.retry);
  }

  private firstOf(sets: Set<string>[], count: number): string[] {
    const found = new Set<string>();
    for (const set of sets)
      for (const url of set)
        if (!this.failures.has(url) && found.add(url).size >= count) return [...found];
    return [...found];
  }

  private async run(): Promise<void> {
    const { list, rows, failures } = this;
    this.isRunning = true;
    for (
      let batch;
      list.isFollowing && (batch = this.firstOf([this.behind, this.missing], AT_ONCE)).length > 0;
    ) {
      const stateOf = (url: string): unknown =>
        rows.all.get(url)?.wanted ?? rows.all.get(url)?.stamp;
      const before = batch.map(stateOf);
      const errors = await this.fetcher.fetch(batch, list.request.keeps);
      this.update(batch);
      // A lost connection is the list's error.
      for (const [at, url] of list.isFollowing ? batch.entries() : []) {
        if (this.isDue(url) && (errors.has(url) || stateOf(url) === before[at]))
          failures.set(
            url,
            errors.get(url) ?? new SynclineError(503, "unavailable", `${url} could not be stored`),
          );
        rows.notify(url);
      }
    }
    this.isRunning = false;
    if (failures.size === 0 || !list.isFollowing) return;
    clearTimeout(this.retry);
    this.retry = setTimeout(() => this.retryAll(), QUIET);
  }

  retryAll(): void {
    const failed = [...this.failures.keys()];
    this.failures.clear();
    this.update(failed);
  }
}
