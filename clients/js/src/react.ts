// @syncline/client/react: hooks for React 18 and later.
import { equalityDeep } from "lib0/function";
import { useEffect, useMemo, useRef, useSyncExternalStore } from "react";
import { fileUrlKey, fileUrlSource, NO_FILE_URL } from "./bindings/file_urls.js";
import type { FileUrlState, MaybeFile } from "./bindings/file_urls.js";
import { NO_HISTORY } from "./bindings/history.js";
import type { UndoState } from "./bindings/history.js";
import { OPENING } from "./bindings/leases.js";
import type { ObjectState } from "./bindings/leases.js";
import { listKey, listSource, LOADING } from "./bindings/lists.js";
import type { ListState } from "./bindings/lists.js";
import { OwnPresence } from "./bindings/own_presence.js";
import { connectionSource, objectKey, objectSource, peersSource, pendingSource, undoSource, viewSource } from "./bindings/sources.js";
import type { MaybeObject, Peer, Snapshot, Source } from "./bindings/sources.js";
import type { Json } from "./codec.js";
import type { ConnectionState } from "./connection.js";
import type { Content } from "./data_object.js";
import type { FileUrlOptions } from "./files.js";
import { isContainer, isPlain } from "./json.js";
import type { WatchListOptions } from "./live_list.js";
import type { OpenOptions, Syncer } from "./syncer.js";
import { revisionOf } from "./view/tree.js";

export type { FileUrlState, ListState, ObjectState, Peer, Snapshot, UndoState };

/**
 * Opens an object while the component is mounted: with `options` as `syncer.open` does; without, or with nothing
 * but `only`, as `syncer.subscribe`. The copy has the paths that all mounted components select. It is unsubscribed
 * when the last one unmounts. Changes of the content cause no render; read it with `useValue`. A null `url` opens nothing.
 */
export function useObject<T extends object = Content>(syncer: Syncer, url: string | null | undefined, options?: OpenOptions<T>): ObjectState<T> {
  return useSource(() => objectSource(syncer, url, options), [syncer, objectKey(url, options)], OPENING);
}

/** A link to a file, as from `object.fileUrl`, which is renewed while the component is mounted. Without an object or a file, there is none. */
export function useFileUrl(object: MaybeObject, file: MaybeFile, options?: FileUrlOptions): FileUrlState {
  return useSource(() => fileUrlSource(object, file, options), [fileUrlKey(object, file, options)], NO_FILE_URL);
}

/** Watches a list as `syncer.watchList` does, while the component is mounted. A null `glob` watches nothing. */
export function useList<T extends object = Content>(syncer: Syncer, glob: string | null | undefined, options?: WatchListOptions): ListState<T> {
  return useSource(() => listSource<T>(syncer, glob, options), [syncer, listKey(glob, options)], LOADING);
}

/**
 * Returns an immutable snapshot of a view, or of any object or array in it, and renders again when
 * that part changes. With `select`, it renders only when the selected value changes; arrays and plain
 * objects are compared one level deep. Write to the view, not to the snapshot.
 */
export function useValue<T extends object | null | undefined>(view: T): Snapshot<T>;
export function useValue<T extends object | null | undefined, R>(view: T, select: (snapshot: Snapshot<T>) => R): R;
export function useValue(view: object | null | undefined, select = (snapshot: unknown): unknown => snapshot): unknown {
  const source = useMemo(() => viewSource(view, "useValue"), [view]);
  // React reads several times per render and expects the same result, also from a selector that builds objects.
  let last: { snapshot: unknown; selected: unknown } | undefined;
  const read = (): unknown => {
    const snapshot = source.read();
    if (!last || last.snapshot !== snapshot) last = { snapshot, selected: select(snapshot) };
    return last.selected;
  };
  return useStore(source.subscribe, read, shallowEqual);
}

/**
 * Returns the elements of a list view, as views, and renders again only when elements are added,
 * removed, replaced or moved. Pass each to a memoised component that calls `useValue`.
 */
export function useItems<T>(list: readonly T[] | null | undefined): readonly T[] {
  const source = useMemo(() => viewSource(list, "useItems", ({ target }) => (Array.isArray(target) ? [...target] : [])), [list]);
  return useStore(source.subscribe, () => (source.read() ?? []) as T[], shallowEqual);
}

/**
 * Returns the other clients that are present. If `own` is given, its members are this client's
 * presence while the component is mounted.
 */
export function usePresence<P extends object = Record<string, Json>>(object: MaybeObject, own?: P): Peer<P>[] {
  const presence = useMemo(() => new OwnPresence(), []);
  const members = JSON.stringify(own ?? {});
  useEffect(() => presence.set(object, members), [presence, object, members]);
  useEffect(() => () => presence.set(null), [presence]);
  const source = useMemo(() => peersSource<P>(object), [object]);
  return useStore(source.subscribe, source.read, equalityDeep);
}

/** Returns the state of the syncer's connection. */
export function useConnectionState(syncer: Syncer): ConnectionState {
  return useSource(() => connectionSource(syncer), [syncer], "connecting");
}

/** Returns the number of local updates that the hub has not acknowledged. */
export function usePending(object: MaybeObject): number {
  return useSource(() => pendingSource(object), [object], 0);
}

/** Undo and redo of this client's edits, from the first use of the hook. A rebuild clears the history. */
export function useUndo(object: MaybeObject): UndoState {
  return useSource(() => undoSource(object), [object], NO_HISTORY);
}

/** `onServer` is the result during server rendering. */
function useSource<T>(create: () => Source<T>, dependencies: unknown[], onServer: T): T {
  const { subscribe, read } = useMemo(create, dependencies);
  return useSyncExternalStore(subscribe, read, () => onServer);
}

/** As useSyncExternalStore, but keeps the previous result while `read` returns an equal one. */
function useStore<T>(subscribe: Source<T>["subscribe"], read: () => T, equal: (a: T, b: T) => boolean): T {
  const previous = useRef<{ value: T; revision: number } | null>(null);
  const stable = (): { value: T } => {
    const value = read();
    const revision = revisionsIn(value);
    if (previous.current?.revision !== revision || !equal(previous.current.value, value)) previous.current = { value, revision };
    return previous.current;
  };
  return useSyncExternalStore(subscribe, stable, stable).value;
}

/** XML keeps its identity when it changes, so `shallowEqual` would miss that. */
function revisionsIn(value: unknown): number {
  const parts: unknown[] = isContainer(value) ? Object.values(value) : [value];
  return parts.reduce((sum: number, part) => sum + revisionOf(part), 0);
}

function shallowEqual(a: unknown, b: unknown): boolean {
  if (Object.is(a, b)) return true;
  if (Array.isArray(a) && Array.isArray(b)) return a.length === b.length && a.every((item, at) => Object.is(item, b[at]));
  if (!isPlain(a) || !isPlain(b)) return false;
  const entries = Object.entries(a);
  return entries.length === Object.keys(b).length && entries.every(([key, item]) => key in b && Object.is(item, Reflect.get(b, key)));
}
