// Gets what the rows lack from the hub: the copies that lists keep, the updates of those that are behind, and why an entry is absent.
//
// A copy that only a kept list has stored is a cache: it has the record "cached", and is deleted when no kept list has it.
import { equalityDeep } from "lib0/function";
import * as Y from "yjs";
import { monotonicNow } from "../../base/clock.js";
import type { SynclineError } from "../../base/error.js";
import { pooled } from "../../base/pool.js";
import { CACHED, encodeRecord } from "../../base/records.js";
import { metadataOf } from "../../protocol/metadata.js";
import type { Subscribed } from "../../protocol/metadata.js";
import { atMost } from "../../protocol/requests.js";
import { PATHS_MAX } from "../../protocol/selection.js";
import { reaches, stampOf } from "../../protocol/stamp.js";
import { unmarked } from "../../document/incarnation.js";
import { documentOf } from "../../document/updates.js";
import { viewOf } from "../../document/view_mark.js";
import { covers } from "../../query/projection.js";
import { REJECTED } from "../../rejected/rejected.js";
import { firstCopy } from "../../storage/journal.js";
import type { RecordChange } from "../../storage/storage.js";
import type { Store } from "../../storage/store.js";
import { encodeRow, ROWS, TEXTS } from "../../storage/stored_rows.js";
import { isUnsent } from "../../storage/unsent_index.js";
import { isLive } from "../catch_up.js";
import type { CatchUp } from "../catch_up.js";
import type { Session } from "../session.js";
import type { Subscription } from "../subscription.js";
import type { Subscriptions } from "../subscriptions.js";
import { digestWith } from "./copy_rows.js";
import type { CopyContent, CopyRows } from "./copy_rows.js";
import { union } from "./rows.js";
import type { Row, Rows } from "./rows.js";

/** Milliseconds. A copy that is fetched twice within them stays subscribed until it was quiet for as long. */
export const QUIET = 10_000;
/** The most copies that stay subscribed in that way. */
const LINGERING_MAX = 64;
const NO_CLOCKS = Y.encodeStateVector(new Map());

/** @shortKeys */
export interface FetcherParts {
  session: Session;
  store: Store | null;
  copies: Subscriptions;
  catchUp: CatchUp;
  rows: Rows;
  copyRows: CopyRows;
  caches: Set<string>;
}

export class Fetcher {
  /** When each copy was last fetched, the earliest first. */
  private readonly fetched = new Map<string, number>();
  private readonly lingering = new Set<string>();
  private readonly asking = new Set<string>();
  /** Settles when the last download or eviction has ended. They take turns. */
  private last: Promise<unknown> = Promise.resolve();

  constructor(private readonly parts: FetcherParts) {}

  /** Whether the row's copy lacks what the hub's entry has, and will not get it by itself. */
  isBehind({ url, wanted }: Row): boolean {
    const object = this.parts.copies.get(url)?.object;
    // A live copy gets no update for an edit that rules hide from it.
    const isHidden = (): boolean =>
      !object!.replica.selection.held && !!object!.replica.selection.view;
    return wanted !== undefined && (!isLive(object) || isHidden());
  }

  /** Brings the copies of `urls` up to date. `keeps`: it stores a whole one of each. Resolves to the errors, by URL. */
  async fetch(urls: string[], keeps: boolean): Promise<Map<string, SynclineError>> {
    const errors = new Map<string, SynclineError>();
    const isCopied = (url: string): boolean => !this.isAbsent(url);
    const refreshing = urls
      .filter(isCopied)
      .map((url) =>
        this.refresh(url, keeps).catch((error: SynclineError) => errors.set(url, error)),
      );
    const absent = urls.filter((url) => keeps && !isCopied(url));
    await Promise.all([
      ...refreshing,
      absent.length > 0 && this.inTurn(() => this.download(absent, errors)),
    ]);
    return errors;
  }

  /** Brings a copy up to date, and then its row. `whole`: a partial one gets all paths. */
  async refresh(url: string, whole = false): Promise<void> {
    const { rows, copyRows, catchUp } = this.parts;
    const wanted = rows.all.get(url)?.wanted;
    await catchUp.refresh(url, async (copy) => {
      if (whole && copy.object.replica.selection.wanted) await copy.select(null);
      await copyRows.derive(url);
      if (copy.isBorrowed && this.isBusy(url)) void this.linger(url);
    });
    const row = rows.all.get(url);
    if (!row) return;
    if (row.wanted === wanted) row.wanted = undefined;
    rows.commit(row);
  }

  /** Asks the hub for the entries of these rows. */
  async verify(urls: string[]): Promise<void> {
    const due = urls.filter((url) => !this.asking.has(url) && this.asking.add(url));
    // An eviction may make the question needless.
    await this.last;
    await pooled(due, (url) =>
      this.ask(url)
        .catch(() => {}) // The next connection asks again.
        .then(() => this.asking.delete(url)),
    );
  }

  /** Deletes those of the caches that no kept list has. */
  evict(urls: Iterable<string>): Promise<void> {
    const { store, rows, copies, caches } = this.parts;
    const isSpare = (url: string): boolean =>
      caches.has(url) &&
      !copies.get(url) &&
      !Object.keys(rows.all.get(url)?.lists ?? {}).some((id) => rows.heads.get(id)?.keep);
    const cacheIn = (url: string, keys: string[]): string[] => {
      if (!keys.includes(CACHED) || keys.some(isUnsent) || !isSpare(url)) return [];
      const row = rows.all.get(url);
      caches.delete(url);
      if (row) rows.dropCopy(row);
      return keys.filter((key) => !key.startsWith(REJECTED));
    };
    const spare = [...urls].filter(isSpare);
    if (spare.length === 0) return Promise.resolve();
    return this.inTurn(() =>
      pooled(spare, (url) => store!.deleteAll(url, (keys) => cacheIn(url, keys))),
    );
  }

  private inTurn(work: () => Promise<void>): Promise<void> {
    const turn = this.last.then(work);
    this.last = turn.catch(() => {});
    return turn;
  }

  private isAbsent(url: string): boolean {
    const { rows, copies, copyRows } = this.parts;
    return !rows.all.get(url)?.copy && !copies.get(url) && !copyRows.stale.has(url);
  }

  private async ask(url: string): Promise<void> {
    const { rows, session, copyRows } = this.parts;
    const row = rows.all.get(url);
    if (!row || row.isNew || session.state() !== "connected") return;
    const only = row.copy ? row.copy.only : [];
    const paths = union(row.paths, rows.pathsFor(row))
      .filter((path) => !covers(only, path))
      .slice(0, PATHS_MAX);
    const { hidden } = row;
    const about = await session.requests
      .value({ type: "inspect", url, op: "entry", arguments: paths })
      .catch((error: SynclineError) =>
        [403, 404, 410].includes(error.code) ? error : Promise.reject(error),
      );
    if (!rows.all.has(url) || rows.all.get(url)!.isNew) return;
    if (about instanceof Error) {
      rows.setGone(url);
      // The copy ends as any other does whose object was deleted.
      if (about.code === 410 && row.copy)
        await this.refresh(url).finally(() => copyRows.derive(url));
      return;
    }
    const merged = rows.merge({ url, about }, paths);
    const isBehind = this.isBehind(merged);
    if (isBehind) merged.hidden = hidden && "absent";
    rows.commit(merged);
    if (!isBehind) return;
    await this.refresh(url);
    const fresh = rows.all.get(url);
    if (fresh?.hidden === "absent") rows.commit(Object.assign(fresh, { hidden: undefined }));
  }

  /** Notes a fetch, and returns whether another one came shortly before. */
  private isBusy(url: string): boolean {
    const { fetched } = this;
    for (const [each, time] of fetched) {
      if (time > monotonicNow() - QUIET) break;
      fetched.delete(each);
    }
    const isBusy = fetched.delete(url);
    fetched.set(url, monotonicNow());
    return isBusy;
  }

  private async linger(url: string): Promise<void> {
    const { lingering } = this;
    if (lingering.size >= LINGERING_MAX || lingering.has(url)) return;
    lingering.add(url);
    const awaitQuiet = async ({ object }: Subscription): Promise<void> => {
      const ended = object.once("ended");
      for (let seq; isLive(object) && seq !== (seq = object.replica.position?.seq);)
        await atMost(QUIET, ended);
    };
    await this.parts.copies.borrow(url, awaitQuiet).catch(() => {});
    lingering.delete(url);
    await this.evict([url]).catch(() => {});
  }

  /** Stores whole copies in one write, without opening them. A full storage fails that write, and keeps no edit waiting. */
  private async download(urls: string[], errors: Map<string, SynclineError>): Promise<void> {
    const { session, store, rows, caches, copyRows } = this.parts;
    const answers = new Map<string, Subscribed>();
    const get = async (url: string): Promise<void> => {
      const request = {
        type: "subscribe",
        url,
        since: null,
        state_vector: NO_CLOCKS,
        live: false,
      } as const;
      const answer = (await session.requests.send(request)) as Subscribed;
      if (!viewOf(Y.decodeStateVector(answer.state_vector))) return void answers.set(url, answer);
      // Rules hide a part of it, and only a subscription stores such a copy.
      if (this.isAbsent(url) && caches.add(url)) store!.put(url, CACHED, encodeRecord(true));
      await this.refresh(url);
    };
    const fail = (url: string) => (error: SynclineError) => void errors.set(url, error);
    await Promise.all(
      urls.filter((url) => this.isAbsent(url)).map((url) => get(url).catch(fail(url))),
    );

    const records: RecordChange[] = [];
    const filled = new Map<Row, Row>();
    for (const [url, answer] of answers) {
      const row = rows.all.get(url);
      try {
        if (row && this.isAbsent(url)) filled.set(row, this.recordsOf(row, answer, records));
      } catch (error) {
        fail(url)(error as SynclineError);
      }
    }
    if (filled.size === 0) return;
    try {
      await store!.writeNow(records);
    } catch (error) {
      return void [...filled.keys()].forEach(({ url }) => fail(url)(error as SynclineError));
    }
    for (const [before, { url, value, paths, copy, texts, stamp, lists }] of filled) {
      caches.add(url);
      const row = rows.rowOf(url);
      if (row !== before || !this.isAbsent(url)) {
        // The program has opened it meanwhile, or another tab has stored it.
        if (this.parts.copies.get(url)?.isBorrowed === false) store!.put(url, CACHED, null);
        copyRows.deriveSoon(url);
        continue;
      }
      const wanted = reaches(stamp, row.stamp) ? undefined : row.stamp;
      Object.assign(row, { value, paths, copy, texts, stamp, wanted, connection: rows.connection });
      // An entry that came during the write has been stored without the copy.
      if (!wanted && equalityDeep(row.lists, lists)) rows.notify(url);
      else rows.commit(row);
    }
    rows.downloaded.clear();
    this.evict([...filled.keys()].map(({ url }) => url)).catch(() => {});
  }

  /** Adds the records of a copy and of its row, and returns that row. */
  private recordsOf(listed: Row, answer: Subscribed, records: RecordChange[]): Row {
    const { rows, copyRows } = this.parts;
    const { url } = listed;
    const own = firstCopy(url, answer);
    const content = documentOf(answer.missing.map(({ update }) => unmarked(update)));
    const copy: CopyContent = {
      content,
      heldPaths: null,
      facts: metadataOf(answer),
      proposed: null,
      hasUnsent: false,
    };
    const row: Row = { ...listed, lists: { ...listed.lists }, paths: [], stamp: undefined };
    const texts = copyRows.fill(
      row,
      copy,
      own.reduce((digest, { key }) => digestWith(digest, key), 0),
    );
    row.stamp = stampOf(answer.position, answer.epoch, "");
    if (!reaches(row.stamp, listed.stamp)) row.wanted = listed.stamp;
    records.push(...own, { url: ROWS, key: url, value: encodeRow(row, rows.heads) });
    if (texts) records.push({ url: TEXTS, key: url, value: texts });
    return row;
  }
}
