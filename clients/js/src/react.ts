// @syncline/client/react: hooks for React 18 and later.
import { equalityDeep } from "lib0/function";
import {
  createContext,
  createElement,
  useCallback,
  useContext,
  useEffect,
  useInsertionEffect,
  useMemo,
  useRef,
  useSyncExternalStore,
  version,
} from "react";
import type { ReactElement, ReactNode } from "react";
import { childrenSource, nodeValueSource, treeNodeKey } from "./bindings/children.js";
import type { MaybeTree } from "./bindings/children.js";
import { fileUrlKey, fileUrlSource, NO_FILE_URL } from "./bindings/file_urls.js";
import type { FileUrlState, MaybeFile } from "./bindings/file_urls.js";
import { NO_HISTORY } from "./undo/history.js";
import type { UndoState } from "./undo/history.js";
import { OPENING } from "./bindings/leases.js";
import type { ObjectState } from "./bindings/leases.js";
import { listKey, listSource, LOADING } from "./bindings/lists.js";
import type { ListState } from "./bindings/lists.js";
import { OwnPresence } from "./bindings/own_presence.js";
import { ProvidedSyncer, syncerKey } from "./bindings/provided_syncer.js";
import { canSource, membersSource, NO_MEMBERS } from "./bindings/rights.js";
import type { MembersState } from "./bindings/rights.js";
import { assessorOf, limitedComparisons, Selected, shallowEqual } from "./bindings/selected.js";
import type { Verdict } from "./bindings/selected.js";
import {
  connectionSource,
  nodeSource,
  objectKey,
  objectSource,
  peersSource,
  pendingSource,
  syncStatusSource,
  undoSource,
} from "./bindings/sources.js";
import type {
  AssignableSnapshot,
  MaybeObject,
  Peer,
  Snapshot,
  Source,
  UseObjectOptions,
} from "./bindings/sources.js";
import type { Json } from "./protocol/codec.js";
import type { ConnectionState } from "./protocol/connection.js";
import type { Content } from "./client/data_object.js";
import { logError } from "./base/error.js";
import type { FileUrlOptions } from "./protocol/files.js";
import { bindInput, viewOfRecord } from "./input/binding.js";
import type { InputOptions, StringKey } from "./input/binding.js";
import type { TextElement } from "./input/field.js";
import type { WatchListOptions } from "./query/list_request.js";
import type { SyncStatus } from "./client/sync_status.js";
import type { Syncer } from "./client/syncer.js";
import type { SyncerOptions } from "./client/syncer_options.js";
import { nodeOf } from "./view/node.js";
import { occupant } from "./view/place.js";

export type {
  AssignableSnapshot,
  FileUrlState,
  ListState,
  MembersState,
  ObjectState,
  Peer,
  Snapshot,
  UndoState,
  UseObjectOptions,
};
// Declaration files must be able to name it.
export type { FrozenRecord } from "./bindings/sources.js";

/** `<Activity>` came with React 19.2. Earlier versions skip the cleanup of insertion effects in a suspended tree. */
const HAS_ACTIVITY = !/^(18|19\.[01])\./.test(version);

const SyncerContext = createContext<ProvidedSyncer | null>(null);

/**
 * Gives `children` a syncer with these options, which exists only in the browser. Another `url`, `identity`, token
 * string or `key` replaces it. After that or an unmount, it closes once its grace periods, requests and edits are done.
 */
export function SyncerProvider({
  children,
  ...options
}: SyncerOptions & { children?: ReactNode }): ReactElement {
  const provided = useMemo(() => new ProvidedSyncer(options), [syncerKey(options)]);
  useInsertionEffect(() => void (provided.options = options));
  useSource(() => provided, [provided], null);
  return createElement(SyncerContext.Provider, { value: provided }, children);
}

/** The syncer of the nearest `SyncerProvider`. It is null on a server and in the first render; the hooks then return their loading state. */
export function useSyncer(): Syncer | null {
  const provided = useContext(SyncerContext);
  if (!provided) throw new Error("useSyncer() needs a <SyncerProvider> above its component");
  return useSource(() => provided, [provided], null);
}

/**
 * Opens an object while the component is mounted: with `options` as `syncer.open` does; without, or with nothing
 * but `only` and `gracePeriod`, as `syncer.subscribe`. The copy has the paths that all mounted components select. It stays open
 * in a hidden `<Activity>`. Changes of the content cause no render; read it with `useValue`. A null `url` opens nothing.
 */
export function useObject<T extends object = Content>(
  syncer: Syncer | null,
  url: string | null | undefined,
  options?: UseObjectOptions<T>,
): ObjectState<T> {
  return useSource(
    () => objectSource(syncer, url, options),
    [syncer, objectKey(url, options)],
    OPENING,
  );
}

/** A link to a file, as from `object.fileUrl`, which is renewed while the component is mounted. Without an object or a file, there is none. */
export function useFileUrl(
  object: MaybeObject,
  file: MaybeFile,
  options?: FileUrlOptions,
): FileUrlState {
  return useSource(
    () => fileUrlSource(object, file, options),
    [fileUrlKey(object, file, options)],
    NO_FILE_URL,
  );
}

/** The object's members and kicks, as from `syncer.members`. It asks again at each `access` event. */
export function useMembers(object: MaybeObject): MembersState {
  return useSource(() => membersSource(object), [object], NO_MEMBERS);
}

/**
 * Whether this user may do `action` at `path`, as from `syncer.can`. It asks again at each `access` event. Until the
 * hub has answered, it is true only for a write, and only if `object.mayWrite` is not "none". Under "paths", it
 * becomes true without an answer only offline. With a storage, an offline start has the last answer.
 */
export function useCan(object: MaybeObject, action: string, path = ""): boolean {
  return useSource(() => canSource(object, action, path), [object, action, path], false);
}

/** Watches a list as `syncer.watchList` does, while the component is mounted. A null `glob` watches nothing. */
export function useList<T extends object = Content>(
  syncer: Syncer | null,
  glob: string | null | undefined,
  options?: WatchListOptions,
): ListState<T> {
  const source = useMemo(
    () => listSource<T>(syncer, glob, options),
    [syncer, listKey(glob, options)],
  );
  const { limit, search } = options ?? {};
  useEffect(() => source.adjust?.({ limit, search }), [source, limit, search]);
  return useSource(() => source, [source], LOADING);
}

/**
 * Returns an immutable snapshot of a view, or of any object or array in it, and renders again when
 * that part changes. With `select`, it renders only when the selected value changes; arrays and plain
 * objects are compared one level deep. Write with `useWrite`.
 */
export function useValue<T extends object | null | undefined>(view: T): AssignableSnapshot<T>;
export function useValue<T extends object | null | undefined, R>(
  view: T,
  select: (snapshot: AssignableSnapshot<T>) => R,
): R;
export function useValue(
  view: object | null | undefined,
  select?: (snapshot: unknown) => unknown,
): unknown {
  const source = useMemo(() => nodeSource(view, "useValue"), [view]);
  // React reads several times per render and expects the same result, also from a selector that builds objects.
  let last: { snapshot: unknown; selected: unknown } | undefined;
  const read = (): unknown => {
    const snapshot = source.read()?.snapshot() ?? view;
    if (!last || last.snapshot !== snapshot)
      last = { snapshot, selected: select ? select(snapshot) : snapshot };
    return last.selected;
  };
  return useStore(source, read, shallowEqual, select && assessorOf(source, select));
}

/**
 * Returns a function that calls `change` with the view, as one `object.transact`, and returns its result. `change` must
 * be synchronous. If the view was replaced, it gets the one that `useValue` shows. The function changes only with `view`.
 */
export function useWrite<T extends object>(
  view: T | null | undefined,
): <R>(change: (view: T) => R) => R {
  const node = nodeOf(view);
  if (!node && view !== null && view !== undefined)
    throw new TypeError(
      "useWrite() expects a view: pass object.value or an object or array in it, not a snapshot or a copy",
    );
  return useCallback(
    (change) => {
      if (!node)
        throw new TypeError(
          "cannot write without a view: wait until useObject() returns the object",
        );
      const { tree, object } = occupant(node);
      return tree.writer.object.transact(() => change(object as T));
    },
    [node],
  );
}

/** Returns a `ref` that binds an `<input>` or `<textarea>` as `bindInput` does. Give the element no `value`. */
export function useInput<T extends object>(
  record: T | null | undefined,
  key: StringKey<T>,
  options: InputOptions = {},
): (element: TextElement | null) => void {
  const view = record && viewOfRecord(record);
  const latest = useRef(options);
  useInsertionEffect(() => void (latest.current = options));
  return useMemo(() => {
    let unbind: (() => void) | undefined;
    const onError = (error: Error): void => (latest.current.onError ?? logError)(error);
    return (element) => {
      unbind?.();
      unbind = element ? bindInput(element, view, key, { ...options, onError }) : undefined;
    };
  }, [view, key, options.undo, options.merge]);
}

/**
 * Returns the elements of a list view, as views, and renders again only when elements are added,
 * removed, replaced or moved. Pass each to a memoised component that calls `useValue`.
 */
export function useItems<T>(list: readonly T[] | null | undefined): readonly T[] {
  const source = useMemo(() => nodeSource(list, "useItems"), [list]);
  let last: { node: unknown; revision: unknown } | undefined;
  const read = (): T[] => {
    const node = source.read();
    last = { node, revision: node?.revision };
    return Array.isArray(node?.target) ? [...node.target] : [];
  };
  return useStore(source, read, shallowEqual, () =>
    source.read() === last?.node && source.read()?.revision === last?.revision ? "keep" : "compare",
  );
}

/**
 * Returns the IDs of the children of `parent` in a Tree or OrderedList that wraps a view, and renders again only when those
 * change. An unknown parent has none. Read a node with `useNodeValue`.
 */
export function useChildren(tree: MaybeTree, parent: string | null = null): readonly string[] {
  const source = useMemo(() => childrenSource(tree, parent), [treeNodeKey(tree, parent)]);
  return useStore(source, source.read, Object.is, useMemo(limitedComparisons, []));
}

/** An immutable snapshot of the value of one node in a Tree or OrderedList that wraps a view. It is undefined if the node is unknown or its value is hidden. */
export function useNodeValue<T>(tree: MaybeTree<T>, id: string): AssignableSnapshot<T> | undefined {
  const source = useMemo(() => nodeValueSource(tree, id), [treeNodeKey(tree, id)]);
  return useStore(source, source.read, shallowEqual);
}

/**
 * Returns the other clients that are present. If `own` is given, its members are this client's
 * presence while the component is mounted.
 */
export function usePresence<P extends object = Record<string, Json>>(
  object: MaybeObject,
  own?: P,
): Peer<P>[] {
  const presence = useMemo(() => new OwnPresence(), []);
  const members = JSON.stringify(own ?? {});
  useEffect(() => presence.set(object, members), [presence, object, members]);
  useEffect(() => () => presence.set(null), [presence]);
  const source = useMemo(() => peersSource<P>(object), [object]);
  return useStore(source, source.read, equalityDeep);
}

/** Returns the state of the syncer's connection. */
export function useConnectionState(syncer: Syncer | null): ConnectionState {
  return useSource(() => connectionSource(syncer), [syncer], "connecting");
}

/** The unsent and the rejected work of all objects, as `syncer.syncStatus`. Null until the storage is read. */
export function useSyncStatus(syncer: Syncer | null): SyncStatus | null {
  return useSource(() => syncStatusSource(syncer), [syncer], null);
}

/** Returns the number of local updates that the hub has not acknowledged. */
export function usePending(object: MaybeObject): number {
  return useSource(() => pendingSource(object), [object], 0);
}

/** Undo and redo of this client's edits, from the first use of the hook. A compaction clears the history. */
export function useUndo(object: MaybeObject): UndoState {
  return useSource(() => undoSource(object), [object], NO_HISTORY);
}

/** `onServer` is the result during server rendering. */
function useSource<T>(create: () => Source<T>, dependencies: unknown[], onServer: T): T {
  const { subscribe, read, keep, initial } = useMemo(() => boxed(create(), onServer), dependencies);
  // A hidden <Activity> ends all effects but those of this kind.
  useInsertionEffect(() => (HAS_ACTIVITY ? keep?.() : undefined), [keep]);
  // With a stable `read`, React 19.2 misses a change that was made while the component was hidden.
  return useSyncExternalStore(
    subscribe,
    () => read(),
    () => initial,
  ).value;
}

/**
 * Gives each source snapshots of its own. React discards a render whose snapshots are all unchanged, and would
 * then not subscribe to a new source that is loading as the previous one was.
 */
function boxed<T>(source: Source<T>, value: T): Source<{ value: T }> & { initial: { value: T } } {
  let box = { value };
  const read = (): { value: T } => {
    const current = source.read();
    if (!Object.is(current, box.value)) box = { value: current };
    return box;
  };
  return { ...source, read, initial: box };
}

/** As useSyncExternalStore, but keeps the previous result while `read` returns an equal one. */
function useStore<T>(
  source: Source<unknown>,
  read: () => T,
  equal: (a: T, b: T) => boolean,
  assess?: (value: T) => Verdict,
): T {
  const selected = (useRef<Selected<T> | null>(null).current ??= new Selected());
  const subscribe = useMemo(() => selected.subscriber(source), [selected, source]);
  const stable = (): { value: T } => selected.get(read, equal, assess);
  return useSyncExternalStore(subscribe, stable, stable).value;
}
