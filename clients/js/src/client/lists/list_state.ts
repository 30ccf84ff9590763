// What one live list shows: the hub's page, the device's copies over it, and the progress of keeping.
// It also stores that page.
import { equalityDeep } from "lib0/function";
import type { SynclineError } from "../../base/error.js";
import type { ListRequest } from "../../query/list_request.js";
import { Selector } from "../../query/selector.js";
import { listId } from "../../storage/stored_lists.js";
import type { HashedEntry, StoredLists } from "../../storage/stored_lists.js";
import type { CachedCopies } from "./cached_copies.js";
import { HubPage, summaryOf } from "./hub_page.js";
import type { Changed, Rows } from "./hub_page.js";
import { Keeper } from "./keeper.js";
import type { ListEntry, ListResult, LiveList } from "./live_list.js";
import { GRACE } from "./local_copies.js";
import type { LocalCopies } from "./local_copies.js";
import { Overlay } from "./overlay.js";
import { withSorted } from "./sorted.js";

/** @shortKeys */
export interface ListSources {
  localCopies: LocalCopies;
  /** These two are null without a storage. */
  storedLists: StoredLists | null;
  cachedCopies: CachedCopies | null;
}

export class ListState {
  readonly page = new HubPage();
  /** Names the stored page. Null if the list cannot have one. */
  readonly id: string | null;
  /** Whether the page is the hub's, from now or from the storage. */
  hasPage = false;
  private isConfirmed = false;
  private isClosed = false;
  private fault: SynclineError | null = null;
  /** When the stored page was current. */
  private storedAt = -1;
  private readonly overlay: Overlay;
  private readonly keeper: Keeper | null;
  /** The hub's rows, and their entries in the list's order. */
  private order: [Rows, ListEntry<object>[]] = [new Map(), []];
  private unobserve: (() => void) | undefined;

  /** Throws 400. */
  constructor(
    readonly request: ListRequest,
    readonly list: LiveList<object>,
    private readonly sources: ListSources,
  ) {
    const { localCopies, storedLists, cachedCopies } = sources;
    this.id = storedLists && request.key && listId(request.key);
    this.overlay = new Overlay(request, new Selector(request), this.page, localCopies, () =>
      this.show(),
    );
    const progressed = (): void => {
      this.store([], []);
      this.show();
    };
    this.keeper = request.keeps ? new Keeper(this.page, cachedCopies!, progressed) : null;
  }

  /** Reads what the device has. `open` are the IDs of the other open lists. */
  async load(open: string[]): Promise<void> {
    const { localCopies, storedLists, cachedCopies } = this.sources;
    const { request, overlay } = this;
    const stored = this.id ? await storedLists!.read(request.key!) : null;
    if (stored) this.page.restore(stored);
    else if (this.id) await storedLists!.makeRoom(request.keeps, open);
    this.hasPage = stored !== null;
    this.storedAt = stored ? stored.time - GRACE : -1;
    if (this.keeper) await cachedCopies!.load();
    this.unobserve = localCopies.on("changed", (urls) => this.copiesChanged(urls));
    await overlay.setSince(Infinity);
  }

  /** Shows the device's knowledge until the hub answers. */
  async standIn(): Promise<void> {
    if (!this.isConfirmed) await this.overlay.setSince(this.storedAt);
    this.show();
  }

  /** `had`: the rows whose sums the request has sent. */
  apply(message: Changed, had: Rows = new Map()): void {
    const { whole } = summaryOf(message);
    // A change builds on an answer that this list has not got.
    if (this.isClosed || (!whole && !this.isConfirmed)) return;
    const [changed, removed] = this.page.apply(message, had);
    if (!this.isConfirmed) void this.overlay.setSince(Infinity);
    this.isConfirmed = this.hasPage = true;
    this.fault = null;
    this.store(changed, removed);
    this.keeper?.update();
    if (this.keeper && (whole || removed.length > 0))
      this.sources.cachedCopies!.sweep().catch(() => {});
    this.show(true);
  }

  fail(error: SynclineError): void {
    if (this.fault?.reason !== error.reason) this.fault = error;
    if (this.isConfirmed) void this.overlay.setSince(Date.now() - GRACE);
    this.stopFollowing();
    this.show();
  }

  close(): void {
    this.stopFollowing();
    this.isClosed = true;
    this.unobserve?.();
    void this.overlay.setSince(Infinity);
  }

  /** Emits `changed` if something has changed, or `always`. */
  show(always = false): void {
    const { list, keeper } = this;
    if (this.isClosed) return;
    const result = this.overlay.merge(this.sorted());
    const shown = list.entries;
    let before: Map<string, ListEntry<object>> | undefined;
    const entries = result.entries.map((plain, at) => {
      const entry = keeper?.withError(plain) ?? plain;
      let known: ListEntry<object> | undefined = shown[at];
      if (known === entry) return entry;
      if (known?.url !== entry.url)
        known = (before ??= new Map(shown.map((one) => [one.url, one]))).get(entry.url);
      return known && known.error === entry.error && equalityDeep(known, entry) ? known : entry;
    });
    const isSame = shown.length === entries.length && entries.every((one, at) => one === shown[at]);
    const kept = keeper ? entries.filter((entry) => keeper.isKept(entry)).length : 0;
    const rest = { ...result, error: this.fault, confirmed: this.isConfirmed, kept };
    const names = ["more", "total", "error", "confirmed", "kept"] as const;
    if (always || !isSame || names.some((name) => rest[name] !== list[name]))
      list.show({ ...rest, entries: isSame && !always ? shown : entries });
  }

  /** A stored page may be longer than this list's limit. */
  private sorted(): ListResult<object> {
    const { rows, more, total } = this.page;
    const [earlier, ordered] = this.order;
    if (earlier !== rows) {
      const added: ListEntry<object>[] = [];
      rows.forEach((row, url) => earlier.get(url)?.listed === row.listed || added.push(row.listed));
      const rest = ordered.filter((entry) => rows.get(entry.url)?.listed === entry);
      this.order = [rows, withSorted(rest, added, this.request.compare)];
    }
    const [, entries] = this.order;
    const limit = this.isConfirmed ? Infinity : this.request.limit;
    return { entries: entries.slice(0, limit), more: more || entries.length > limit, total };
  }

  private copiesChanged(urls: string[]): void {
    void this.overlay.refresh(urls);
    const { keeper, page } = this;
    const touched = urls.flatMap((url) => page.rows.get(url)?.listed ?? []);
    if (!keeper || touched.length === 0) return;
    // An edit of a kept copy changes no count.
    if (this.list.kept === this.list.entries.length && touched.every((one) => keeper.isKept(one)))
      return;
    if (this.isConfirmed) keeper.update();
    this.show();
  }

  private stopFollowing(): void {
    this.store([], []);
    this.isConfirmed = false;
    this.keeper?.pause();
  }

  private store(changed: HashedEntry[], removed: string[]): void {
    if (!this.id || !this.isConfirmed) return;
    const { more, total } = this.page;
    const head = { more, total, time: Date.now(), keep: this.request.keeps };
    this.sources.storedLists!.write(this.id, head, changed, removed);
  }
}
