// Reads the stored rows when the first list needs them, and follows what other tabs write.
import { pooled } from "../../base/pool.js";
import { CACHED, CREATION, OBJECT } from "../../base/records.js";
import { reaches } from "../../protocol/stamp.js";
import { covers, patternsOf, replaced } from "../../query/projection.js";
import { convertEarlierLists } from "../../storage/earlier_lists.js";
import type { RecordNotice } from "../../storage/storage.js";
import { StorageBlocked } from "../../storage/store.js";
import type { Store } from "../../storage/store.js";
import { decodeStored, HEADS, readAll, ROWS } from "../../storage/stored_rows.js";
import type { ListHead, StoredRow } from "../../storage/stored_rows.js";
import type { CopyChange } from "../../replica/wire.js";
import type { Subscriptions } from "../subscriptions.js";
import { digestWith, isEnough, isOfCopy } from "./copy_rows.js";
import type { CopyRows } from "./copy_rows.js";
import { union } from "./rows.js";
import type { Row, Rows } from "./rows.js";

/** @shortKeys */
export interface OpenList {
  readonly id: string;
  readonly paths: readonly string[];
  readonly isFollowing: boolean;
}

export class RowLoader {
  /** The URLs of the stored copies that the program has never opened. */
  readonly caches = new Set<string>();
  /** Whether the rows are in use. Until then, changes of copies are only noted. */
  isLoaded = false;
  private loading: Promise<void> | undefined;

  constructor(
    private readonly rows: Rows,
    private readonly copyRows: CopyRows,
    private readonly copies: Subscriptions,
    private readonly store: Store | null,
    private readonly openLists: ReadonlyMap<string, OpenList>,
  ) {}

  /** Lists work without a storage that fails, and the next call reads again. Throws if it is blocked, and the hub is away too. */
  load(): Promise<void> {
    return (this.loading ??= this.read()
      .catch((error: unknown) => {
        this.loading = undefined;
        if (error instanceof StorageBlocked && !error.hasHub) throw error;
      })
      .then(() => {
        this.isLoaded = true;
        for (const { url } of this.copies.objects) this.copyRows.touch(url);
        for (const url of this.copies.status.unsentUrls) this.rows.setAhead(url);
        this.copyRows.update();
      }));
  }

  /** Reads again, if the storage may have other records than its notices have said. */
  reload(): void {
    if (!this.isLoaded && !this.loading) return;
    this.loading = undefined;
    this.load().catch(() => {});
  }

  /** Takes the change of a copy before the rows are in use. The stored rows must not show an object that is gone. */
  noteEarly(url: string, change?: CopyChange): void {
    if (!change || !this.store) return;
    this.copyRows.stale.add(url);
    if (change !== "gone") return;
    this.copyRows.touch(url, change);
    this.load().catch(() => {});
  }

  storageChanged(records: RecordNotice[]): void {
    const { copyRows, store } = this;
    const written: RecordNotice[] = [];
    for (const record of records) {
      const { url, key, value } = record;
      if (key === CACHED) this.caches[value === null ? "delete" : "add"](url);
      // The notice of this tab's own write comes before that write has ended.
      if (url === ROWS || url === HEADS)
        void (store!.isUnwritten(url, key) || written.push(record));
      else if (!isOfCopy(key) || store!.isUnwritten(url, key)) continue;
      else if (this.isLoaded) copyRows.deriveSoon(url);
      else copyRows.stale.add(url);
    }
    if (written.length > 0) this.loading?.then(() => this.reread(written)).catch(() => {});
  }

  private async read(): Promise<void> {
    const { store, rows, copyRows } = this;
    if (!store) return;
    const [keys, heads, stored] = await Promise.all([
      store.unsent.firstScan ?? store.keys(),
      readAll<ListHead>(store, HEADS),
      readAll<StoredRow>(store, ROWS),
      this.copies.requests.loading,
    ]);
    await convertEarlierLists(store, keys, heads, stored);
    for (const id of rows.heads.keys())
      if (!heads.has(id) && !this.openLists.has(id)) rows.heads.delete(id);
    for (const [id, head] of heads)
      if (!this.openLists.has(id) || !rows.heads.has(id)) rows.heads.set(id, head);
    for (const url of rows.all.keys()) if (!stored.has(url)) this.adopt(url, undefined);
    for (const [url, row] of stored) this.adopt(url, row);

    const digests = new Map<string, number>();
    const copied = new Set<string>();
    for (const [url, key] of keys) {
      if (key === CACHED) this.caches.add(url);
      else if (isOfCopy(key)) digests.set(url, digestWith(digests.get(url) ?? 0, key));
      if (key === OBJECT || key === CREATION) copied.add(url);
    }
    // The row of a copy that is yet to be read has no values, so that no entry of the hub takes its place.
    for (const url of copied) {
      const row = rows.rowOf(url);
      if (row.copy) continue;
      row.copy = { only: null };
      if (Object.values(row.lists).some(Boolean)) [row.wanted, row.stamp] = [row.stamp, undefined];
    }
    for (const { url, copy } of rows.all.values())
      if (copy && (!copied.has(url) || copy.digest !== digests.get(url))) copyRows.deriveSoon(url);
  }

  private async reread(records: RecordNotice[]): Promise<void> {
    const { rows, store } = this;
    const readOne = async <T>(
      url: string,
      key: string,
      take: (found?: T) => void,
    ): Promise<void> => {
      const bytes = await store!.readOne(url, key);
      if (!store!.isUnwritten(url, key)) take(bytes && decodeStored<T>(bytes));
    };
    for (const { url, key: id } of records)
      if (url === HEADS && !this.openLists.get(id)?.isFollowing)
        await readOne<ListHead>(HEADS, id, (head) =>
          head ? rows.heads.set(id, head) : rows.heads.delete(id),
        );
    rows.downloaded.clear();
    await pooled(
      records.filter(({ url }) => url === ROWS),
      ({ key }) => readOne<StoredRow>(ROWS, key, (row) => this.adopt(key, row)),
    );
  }

  /** Takes a stored row in place of this tab's, apart from what this tab follows at the hub or has open. */
  private adopt(url: string, stored: StoredRow | undefined): void {
    const { rows, copyRows } = this;
    const mine = rows.all.get(url);
    const row: Row = Object.assign(stored ?? { about: {}, value: {}, paths: [], lists: {} }, {
      url,
      isStored: !!stored,
    });
    if (!mine) return this.add(row);
    const isMissing = this.keepOwn(row, mine);
    rows.all.set(url, row);
    const isDoubtful = mine.copy && !row.copy;
    if (isDoubtful) {
      // Only the records tell whether the other tab has deleted the copy, or did not know of it.
      const { value, paths, stamp, wanted } = mine;
      Object.assign(row, {
        value,
        paths,
        stamp,
        wanted,
        copy: { ...mine.copy, digest: undefined },
      });
      row.about = { ...mine.about, ...row.about };
      row.hidden ??= mine.hidden;
      void copyRows.derive(url);
    }
    if (isMissing || (!stored && !isDoubtful)) rows.commit(row);
    this.show(row);
  }

  /** Only the hub adds an entry to a list that this tab has open. */
  private add(row: Row): void {
    const { rows } = this;
    for (const id of this.openLists.keys()) delete row.lists[id];
    if (this.isLoaded && !row.copy && Object.keys(row.lists).length === 0) return;
    rows.all.set(row.url, row);
    if (rows.selectors.size > 0) this.show(row);
  }

  private show(row: Row): void {
    const selectors = [...this.rows.selectors].filter((each) => each.hasUrl(row.url));
    if (
      row.copy &&
      (row.copy.digest === undefined || !selectors.every((each) => isEnough(row, each)))
    )
      this.copyRows.deriveSoon(row.url);
    this.rows.downloaded.clear();
    this.rows.notify(row.url);
  }

  /** Returns whether the stored row lacks one of the lists that this tab follows. */
  private keepOwn(row: Row, mine: Row): boolean {
    const open = [...this.openLists.values()];
    const followed = open.filter(({ id, isFollowing }) => isFollowing && id in mine.lists);
    const isMissing = followed.some(({ id }) => this.rows.heads.has(id) && !(id in row.lists));
    for (const { id, isFollowing } of open) {
      if (id in mine.lists) row.lists[id] = isFollowing ? mine.lists[id]! : (row.lists[id] ?? "");
      else delete row.lists[id];
    }
    const isOpen = this.copyRows.opened.has(row.url);
    const { about, hidden, stamp, wanted, connection, latest, value, paths, copy, texts, isNew } =
      mine;
    const hasNoValues = !row.copy?.digest || !paths.every((path) => covers(row.paths, path));
    if (followed.length > 0 || isOpen)
      Object.assign(row, { about, hidden, isNew, isEdited: mine.isEdited });
    if (isOpen || (copy && row.copy && (hasNoValues || copy.digest === row.copy.digest))) {
      Object.assign(row, { value, paths, copy, texts });
      if (isOpen) Object.assign(row, { stamp, wanted, connection });
    } else if (followed.length > 0 && !row.copy) {
      const own = union(...followed.map((list) => list.paths)).filter((path) =>
        covers(paths, path),
      );
      const both = {
        value: replaced(row.value, value, patternsOf(own)),
        paths: union(row.paths, own),
      };
      Object.assign(row, both, { stamp, wanted, connection, latest });
    }
    const latestStamp = wanted ?? stamp;
    if (followed.length > 0 && row.copy && !isOpen && !reaches(row.stamp, latestStamp))
      row.wanted = latestStamp;
    return isMissing;
  }
}
