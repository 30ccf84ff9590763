// A live list as the React, Vue and Svelte bindings show it.
import type { SynclineError } from "../base/error.js";
import { isTransient, RETRY_PAUSE } from "../protocol/requests.js";
import type { ListEntry, LiveList } from "../client/lists/live_list.js";
import type { Syncer } from "../client/syncer.js";
import { DEFAULT_LIMIT, exactJson } from "../query/list_request.js";
import type { WatchListOptions } from "../query/list_request.js";
import { constant } from "./sources.js";
import type { Source } from "./sources.js";

/** The result of `useList`. */
export interface ListState<T extends object> {
  entries: readonly ListEntry<T>[];
  /** Whether more objects follow the page. */
  more: boolean;
  /** The number of all matches. Null without the option `count`, and until the first page has arrived. */
  total?: number | null;
  /** True until the first page, or that of a new `search`, has arrived or has failed to. */
  loading: boolean;
  /** Why the list does not follow the hub now. The entries are then the last known ones. */
  error: SynclineError | null;
  /** Whether the list follows the hub now. Always set. */
  confirmed?: boolean;
  /** Whether it shows all matches of its page, also offline. Always set. */
  complete?: boolean;
  /** With the option `keep`: the number of entries whose stored copy is current. Always set. */
  kept?: number;
}

export const LOADING: ListState<never> = {
  entries: [],
  more: false,
  total: null,
  loading: true,
  error: null,
  confirmed: false,
  complete: false,
  kept: 0,
};

/** The options that can change while the entries stay. */
type Adjustable = Pick<WatchListOptions, "limit" | "search">;

export interface ListSource<T extends object> extends Source<ListState<T>> {
  adjust?(wanted: Adjustable): void;
}

/** Changes when `listSource` would watch another list. The adjustable options do not count. */
export function listKey(glob: string | null | undefined, options?: WatchListOptions): string {
  const counted = Object.entries(options ?? {}).filter(
    ([name, value]) => name !== "limit" && name !== "search" && value !== undefined,
  );
  // Without a limit, a kept list has all matches.
  return exactJson([glob, counted, options?.keep === true && options.limit === undefined]);
}

/** A subscription keeps the list open. Without a glob, nothing is watched. */
export function listSource<T extends object>(
  syncer: Syncer | null,
  glob: string | null | undefined,
  options?: WatchListOptions,
): ListSource<T> {
  if (glob === null || glob === undefined) return constant({ ...LOADING, loading: false });
  if (syncer === null) return constant(LOADING);
  let state: ListState<T> = LOADING;
  let wanted: Adjustable = { limit: options?.limit, search: options?.search };
  /** Gives the subscription's list those options. */
  let update: (() => void) | undefined;
  const subscribe = (changed: () => void): (() => void) => {
    let list: LiveList<T> | undefined;
    let retry: ReturnType<typeof setTimeout> | undefined;
    let asked = wanted;
    let isOpening = false;
    let isOver = false;
    const show = (shown: Omit<ListState<T>, "loading">): void => {
      const {
        entries,
        more,
        total = null,
        error,
        confirmed = false,
        complete = false,
        kept = 0,
      } = shown;
      state = { entries, more, total, error, confirmed, complete, kept, loading: false };
      changed();
    };
    const opened = (watched: LiveList<T>): void => {
      if (isOver) return watched.close();
      [list, isOpening] = [watched, false];
      watched.on("changed", () => show(watched));
      show(watched);
      follow();
    };
    const failed = (error: SynclineError): void => {
      if (isOver) return;
      isOpening = false;
      if (isTransient(error) && syncer.state !== "closed") retry = setTimeout(open, RETRY_PAUSE);
      // The entries of another search are no answer.
      show({ ...(state.loading ? LOADING : state), error });
      follow();
    };
    const open = (): void => {
      clearTimeout(retry);
      [asked, isOpening] = [wanted, true];
      syncer.watchList<T>(glob, { ...options, ...wanted }).then(opened, failed);
    };
    const reopen = (): void => {
      list?.close();
      list = undefined;
      state = { ...state, loading: true, error: null, confirmed: false, complete: false };
      open();
      changed();
    };
    const follow = (): void => {
      if (isOver || isOpening) return;
      if (!Object.is(asked.search, wanted.search)) return reopen();
      if (Object.is(asked.limit, wanted.limit)) return;
      if (!list) return open();
      asked = wanted;
      list.setLimit(wanted.limit ?? DEFAULT_LIMIT).catch((error: SynclineError) => {
        // The list itself reports a lost connection, and takes the limit with the next one.
        if (!isOver && !isTransient(error)) show({ ...state, error });
      });
    };
    update = follow;
    open();
    return () => {
      isOver = true;
      clearTimeout(retry);
      list?.close();
    };
  };
  const adjust = (to: Adjustable): void => {
    wanted = to;
    update?.();
  };
  return { subscribe, read: () => state, adjust };
}
