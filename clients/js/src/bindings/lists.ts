// A live list as the React, Vue and Svelte bindings show it.
import type { SynclineError } from "../base/error.js";
import { isTransient, RETRY_PAUSE } from "../protocol/requests.js";
import type { ListEntry, LiveList, WatchListOptions } from "../client/live_list.js";
import type { Syncer } from "../client/syncer.js";
import { constant } from "./sources.js";
import type { Source } from "./sources.js";

/** The result of `useList`. */
export interface ListState<T extends object> {
  entries: readonly ListEntry<T>[];
  /** Whether more objects follow the page. */
  more: boolean;
  /** True until the first page has arrived, or has failed to. */
  loading: boolean;
  /** Why the list does not follow the hub now. The entries are then the last known ones. */
  error: SynclineError | null;
}

export const LOADING: ListState<never> = { entries: [], more: false, loading: true, error: null };

/** Changes when `listSource` would watch another list. */
export function listKey(glob: string | null | undefined, options?: WatchListOptions): string {
  return JSON.stringify([glob, options]);
}

/** A subscription keeps the list open. Without a glob, nothing is watched. */
export function listSource<T extends object>(
  syncer: Syncer | null,
  glob: string | null | undefined,
  options?: WatchListOptions,
): Source<ListState<T>> {
  if (glob === null || glob === undefined) return constant({ ...LOADING, loading: false });
  if (syncer === null) return constant(LOADING);
  let state: ListState<T> = LOADING;
  const subscribe = (changed: () => void): (() => void) => {
    let list: LiveList<T> | undefined;
    let retry: ReturnType<typeof setTimeout> | undefined;
    let isOver = false;
    const show = ({ entries, more, error }: Omit<ListState<T>, "loading">): void => {
      state = { entries, more, error, loading: false };
      changed();
    };
    const opened = (watched: LiveList<T>): void => {
      if (isOver) return watched.close();
      list = watched;
      watched.on("changed", () => show(watched));
      show(watched);
    };
    const failed = (error: SynclineError): void => {
      if (isOver) return;
      if (isTransient(error) && syncer.state !== "closed") retry = setTimeout(open, RETRY_PAUSE);
      show({ ...state, error });
    };
    const open = (): void => void syncer.watchList<T>(glob, options).then(opened, failed);
    open();
    return () => {
      isOver = true;
      clearTimeout(retry);
      list?.close();
    };
  };
  return { subscribe, read: () => state };
}
