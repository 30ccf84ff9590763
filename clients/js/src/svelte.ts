// @syncline/client/svelte: reactive state for Svelte 5. Call the `use` functions while a component
// initialises, and pass an argument that can change as a getter.
import { onMount } from "svelte";
import { createSubscriber } from "svelte/reactivity";
import { toStore } from "svelte/store";
import { childrenSource, nodeValueSource, treeNodeKey } from "./bindings/children.js";
import type { MaybeTree } from "./bindings/children.js";
import { fileUrlKey, fileUrlSource } from "./bindings/file_urls.js";
import type { FileUrlState, MaybeFile } from "./bindings/file_urls.js";
import type { UndoState } from "./undo/history.js";
import type { ObjectState } from "./bindings/leases.js";
import { listKey, listSource } from "./bindings/lists.js";
import type { ListSource, ListState } from "./bindings/lists.js";
import { OwnPresence } from "./bindings/own_presence.js";
import { wrapperFor } from "./bindings/reactive.js";
import { canSource, membersSource } from "./bindings/rights.js";
import type { MembersState } from "./bindings/rights.js";
import {
  connectionSource,
  copyKey,
  objectKey,
  objectSource,
  peersSource,
  pendingSource,
  syncStatusSource,
  undoSource,
  viewSource,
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
import type { FileUrlOptions } from "./protocol/files.js";
import type { WatchListOptions } from "./query/list_request.js";
import type { SyncStatus } from "./client/sync_status.js";
import type { Syncer } from "./client/syncer.js";

export type {
  AssignableSnapshot,
  FileUrlState,
  ListState,
  MembersState,
  Peer,
  Snapshot,
  UndoState,
  UseObjectOptions,
};
// Declaration files must be able to name it.
export type { FrozenRecord } from "./bindings/sources.js";

export type MaybeGetter<T> = T | (() => T);

/** Reading `current` in an effect or in markup subscribes to it. */
export interface Current<T> {
  readonly current: T;
}

/** The result of `useObject`. Its fields are reactive, so do not destructure it. */
export interface ReactiveObject<T extends object> extends Readonly<ObjectState<T>> {
  /** The content, as a reactive view. Null while the object is opening. */
  readonly value: T | null;
}

// `$state` copies the writes to a plain object or array, and leaves values with other prototypes alone.
const LIST_PROTOTYPE = Object.create(Array.prototype);
const MAP_PROTOTYPE = Object.create(null, Object.getOwnPropertyDescriptors(Object.prototype));

/** Returns a view that Svelte tracks at any depth, for local and remote changes. Writes to it are shared. */
export const reactiveView: <T>(view: T) => T = wrapperFor({
  signal: (listeners) =>
    createSubscriber((update) => {
      listeners.add(update);
      return () => listeners.delete(update);
    }),
  traps: { getPrototypeOf: (target) => (Array.isArray(target) ? LIST_PROTOTYPE : MAP_PROTOTYPE) },
});

/**
 * Opens an object while the component is mounted: with `options` as `syncer.open` does; without, or with nothing
 * but `only` and `gracePeriod`, as `syncer.subscribe`. The copy has the paths that all mounted components select.
 */
export function useObject<T extends object = Content>(
  syncer: Syncer,
  url: MaybeGetter<string | null | undefined>,
  options?: MaybeGetter<UseObjectOptions<T> | undefined>,
): ReactiveObject<T> {
  const state = useSource(
    () => objectKey(valueOf(url), valueOf(options)),
    () => objectSource(syncer, valueOf(url), valueOf(options)),
  );
  return {
    get object() {
      return state.current.object;
    },
    get value() {
      return reactiveView(state.current.object?.value ?? null);
    },
    get error() {
      return state.current.error;
    },
  };
}

/** A link to a file, as from `object.fileUrl`, which is renewed while the component is mounted. Without an object or a file, there is none. */
export function useFileUrl(
  object: MaybeGetter<MaybeObject>,
  file: MaybeGetter<MaybeFile>,
  options?: MaybeGetter<FileUrlOptions | undefined>,
): Current<FileUrlState> {
  const given = () => [valueOf(object), valueOf(file), valueOf(options)] as const;
  return useSource(
    () => fileUrlKey(...given()),
    () => fileUrlSource(...given()),
  );
}

/** The object's members and kicks, as from `syncer.members`. It asks again at each `access` event. */
export function useMembers(object: MaybeGetter<MaybeObject>): Current<MembersState> {
  return useSource(object, membersSource);
}

/**
 * Whether this user may do `action` at `path`, as from `syncer.can`. It asks again at each `access` event. Until the
 * hub has answered, it is true only for a write, and only if `object.mayWrite` is not "none". Under "paths", it
 * becomes true without an answer only offline. With a storage, an offline start has the last answer.
 */
export function useCan(
  object: MaybeGetter<MaybeObject>,
  action: MaybeGetter<string>,
  path?: MaybeGetter<string | undefined>,
): Current<boolean> {
  const given = () => [valueOf(object), valueOf(action), valueOf(path)] as const;
  return useSource(
    () => copyKey(...given()),
    () => canSource(...given()),
  );
}

/** Watches a list as `syncer.watchList` does, while the component is mounted. A null `glob` watches nothing. */
export function useList<T extends object = Content>(
  syncer: Syncer,
  glob: MaybeGetter<string | null | undefined>,
  options?: MaybeGetter<WatchListOptions | undefined>,
): Current<ListState<T>> {
  let source: ListSource<T> | undefined;
  const state = useSource(
    () => listKey(valueOf(glob), valueOf(options)),
    () => (source = listSource<T>(syncer, valueOf(glob), valueOf(options))),
  );
  watch(
    () => ({ limit: valueOf(options)?.limit, search: valueOf(options)?.search }),
    (adjustable) => source?.adjust?.(adjustable),
  );
  return state;
}

/** An immutable snapshot of a view. Use it in place of `$state.snapshot`. */
export function useValue<T extends object | null | undefined>(
  view: MaybeGetter<T>,
): Current<AssignableSnapshot<T>> {
  return useSource(
    view,
    (current) => viewSource(current, "useValue") as Source<AssignableSnapshot<T>>,
  );
}

/** The IDs of the children of `parent` in a Tree or OrderedList that wraps a view. Unlike `tree.children`, it does not depend on the other nodes. */
export function useChildren(
  tree: MaybeGetter<MaybeTree>,
  parent: MaybeGetter<string | null> = null,
): Current<readonly string[]> {
  const given = () => [valueOf(tree), valueOf(parent) ?? null] as const;
  return useSource(
    () => treeNodeKey(...given()),
    () => childrenSource(...given()),
  );
}

/** An immutable snapshot of the value of one node in a Tree or OrderedList that wraps a view. It is undefined if the node is unknown or its value is hidden. */
export function useNodeValue<T>(
  tree: MaybeGetter<MaybeTree<T>>,
  id: MaybeGetter<string>,
): Current<AssignableSnapshot<T> | undefined> {
  const given = () => [valueOf(tree), valueOf(id)] as const;
  return useSource(
    () => treeNodeKey(...given()),
    () => nodeValueSource<T>(...given()),
  );
}

/** The other clients that are present. The members of `own` are this client's presence while the component is mounted. */
export function usePresence<P extends object = Record<string, Json>>(
  object: MaybeGetter<MaybeObject>,
  own?: MaybeGetter<P>,
): Current<Peer<P>[]> {
  const presence = new OwnPresence();
  watch(
    () => [valueOf(object), JSON.stringify(valueOf(own) ?? {})] as const,
    (state) => presence.set(...state),
  );
  onMount(() => () => presence.set(null));
  return useSource(object, peersSource<P>);
}

export function useConnectionState(syncer: Syncer): Current<ConnectionState> {
  // A server renders the state with which the browser begins.
  return useSource(typeof document === "undefined" ? null : syncer, connectionSource);
}

/** The unsent and the rejected work of all objects, as `syncer.syncStatus`. Null until the storage is read. */
export function useSyncStatus(syncer: Syncer): Current<SyncStatus | null> {
  return useSource(typeof document === "undefined" ? null : syncer, syncStatusSource);
}

/** The number of local updates that the hub has not acknowledged. */
export function usePending(object: MaybeGetter<MaybeObject>): Current<number> {
  return useSource(object, pendingSource);
}

/** Undo and redo of this client's edits, from the first use. A compaction clears the history. */
export function useUndo(object: MaybeGetter<MaybeObject>): Current<UndoState> {
  return useSource(object, undoSource);
}

function useSource<A, T>(
  argument: MaybeGetter<A>,
  sourceOf: (argument: A) => Source<T>,
): Current<T> {
  let last: { argument: A; source: Source<T>; track: () => void } | undefined;
  const tracked = (): Source<T> => {
    const current = valueOf(argument);
    if (!last || last.argument !== current) {
      const source = sourceOf(current);
      last = { argument: current, source, track: createSubscriber(source.subscribe) };
    }
    last.track();
    return last.source;
  };
  // The subscription lasts while the component is mounted, also if no markup reads the value.
  watch(tracked, () => {});
  return {
    get current() {
      return tracked().read();
    },
  };
}

/** As `$effect`, which only compiled files can use. */
function watch<T>(read: () => T, changed: (value: T) => void): void {
  onMount(() => toStore(read).subscribe(changed));
}

function valueOf<T>(argument: MaybeGetter<T>): T {
  return typeof argument === "function" ? (argument as () => T)() : argument;
}
