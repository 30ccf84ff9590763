// @syncline/client/vue: composables for Vue 3. Each argument but `syncer` may be a ref or a getter.
import {
  computed,
  getCurrentInstance,
  getCurrentScope,
  inject,
  onMounted,
  onScopeDispose,
  shallowRef,
  ssrContextKey,
  toRaw,
  toValue,
  triggerRef,
  watch,
} from "vue";
import type { MaybeRefOrGetter, Ref } from "vue";
import { childrenSource, nodeValueSource, treeNodeKey } from "./bindings/children.js";
import type { MaybeTree } from "./bindings/children.js";
import { fileUrlKey, fileUrlSource } from "./bindings/file_urls.js";
import type { FileUrlState, MaybeFile } from "./bindings/file_urls.js";
import type { UndoState } from "./undo/history.js";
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
import type { Content, DataObject } from "./client/data_object.js";
import type { SynclineError } from "./base/error.js";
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

/** The result of `useObject`. All three hold null while the object is opening. */
export interface ObjectRefs<T extends object> {
  object: Readonly<Ref<DataObject<T> | null>>;
  /** The content, as a reactive view. */
  value: Readonly<Ref<T | null>>;
  /** Why the object could not be opened, or why it ended. */
  error: Readonly<Ref<SynclineError | null>>;
}

/** Returns a view that Vue tracks at any depth, for local and remote changes. Writes to it are shared. */
export const reactiveView: <T>(view: T) => T = wrapperFor({
  signal(listeners) {
    const signal = shallowRef();
    listeners.add(() => triggerRef(signal));
    return () => signal.value;
  },
  traps: { get: (_, key) => key === "__v_skip" || undefined }, // as markRaw() does
});

/**
 * Opens an object while the component is mounted: with `options` as `syncer.open` does; without, or with nothing
 * but `only` and `gracePeriod`, as `syncer.subscribe`. The copy has the paths that all mounted components select.
 */
export function useObject<T extends object = Content>(
  syncer: Syncer,
  url: MaybeRefOrGetter<string | null | undefined>,
  options?: MaybeRefOrGetter<UseObjectOptions<T> | undefined>,
): ObjectRefs<T> {
  const live = useLive(syncer);
  const state = useSource(
    () => live.value && objectKey(toValue(url), toValue(options)),
    () => objectSource(live.value, toValue(url), toRaw(toValue(options))),
  );
  const object = computed(() => state.value.object);
  return {
    object,
    value: computed(() => reactiveView(object.value?.value ?? null)),
    error: computed(() => state.value.error),
  };
}

/** A link to a file, as from `object.fileUrl`, which is renewed while the component is mounted. Without an object or a file, there is none. */
export function useFileUrl(
  object: MaybeRefOrGetter<MaybeObject>,
  file: MaybeRefOrGetter<MaybeFile>,
  options?: MaybeRefOrGetter<FileUrlOptions | undefined>,
): Readonly<Ref<FileUrlState>> {
  const given = () => [toRaw(toValue(object)), toValue(file), toValue(options)] as const;
  return useSource(
    () => fileUrlKey(...given()),
    () => fileUrlSource(...given()),
  );
}

/** The object's members and kicks, as from `syncer.members`. It asks again at each `access` event. */
export function useMembers(object: MaybeRefOrGetter<MaybeObject>): Readonly<Ref<MembersState>> {
  return useSource(object, membersSource);
}

/**
 * Whether this user may do `action` at `path`, as from `syncer.can`. It asks again at each `access` event. Until the
 * hub has answered, it is true only for a write, and only if `object.mayWrite` is not "none". Under "paths", it
 * becomes true without an answer only offline. With a storage, an offline start has the last answer.
 */
export function useCan(
  object: MaybeRefOrGetter<MaybeObject>,
  action: MaybeRefOrGetter<string>,
  path?: MaybeRefOrGetter<string | undefined>,
): Readonly<Ref<boolean>> {
  const given = () => [toRaw(toValue(object)), toValue(action), toValue(path)] as const;
  return useSource(
    () => copyKey(...given()),
    () => canSource(...given()),
  );
}

/** Watches a list as `syncer.watchList` does, while the component is mounted. A null `glob` watches nothing. */
export function useList<T extends object = Content>(
  syncer: Syncer,
  glob: MaybeRefOrGetter<string | null | undefined>,
  options?: MaybeRefOrGetter<WatchListOptions | undefined>,
): Readonly<Ref<ListState<T>>> {
  const live = useLive(syncer);
  let source: ListSource<T> | undefined;
  const state = useSource(
    () => live.value && listKey(toValue(glob), toValue(options)),
    () => (source = listSource<T>(live.value, toValue(glob), toRaw(toValue(options)))),
  );
  watch(
    () => ({ limit: toValue(options)?.limit, search: toValue(options)?.search }),
    (adjustable) => source?.adjust?.(adjustable),
  );
  return state;
}

/** An immutable snapshot of a view. Watch it to learn of changes at any depth. */
export function useValue<T extends object | null | undefined>(
  view: MaybeRefOrGetter<T>,
): Readonly<Ref<AssignableSnapshot<T>>> {
  return useSource(
    view,
    (current) => viewSource(current, "useValue") as Source<AssignableSnapshot<T>>,
  );
}

/** The IDs of the children of `parent` in a Tree or OrderedList that wraps a view. Unlike `tree.children`, it does not depend on the other nodes. */
export function useChildren(
  tree: MaybeRefOrGetter<MaybeTree>,
  parent: MaybeRefOrGetter<string | null> = null,
): Readonly<Ref<readonly string[]>> {
  const given = () => [toRaw(toValue(tree)), toValue(parent) ?? null] as const;
  return useSource(
    () => treeNodeKey(...given()),
    () => childrenSource(...given()),
  );
}

/** An immutable snapshot of the value of one node in a Tree or OrderedList that wraps a view. It is undefined if the node is unknown or its value is hidden. */
export function useNodeValue<T>(
  tree: MaybeRefOrGetter<MaybeTree<T>>,
  id: MaybeRefOrGetter<string>,
): Readonly<Ref<AssignableSnapshot<T> | undefined>> {
  const given = () => [toRaw(toValue(tree)), toValue(id)] as const;
  return useSource(
    () => treeNodeKey(...given()),
    () => nodeValueSource<T>(...given()),
  );
}

/** The other clients that are present. The members of `own` are this client's presence while the component is mounted. */
export function usePresence<P extends object = Record<string, Json>>(
  object: MaybeRefOrGetter<MaybeObject>,
  own?: MaybeRefOrGetter<P>,
): Readonly<Ref<Peer<P>[]>> {
  const presence = new OwnPresence();
  watch(
    [() => toRaw(toValue(object)), () => JSON.stringify(toValue(own) ?? {})],
    ([current, members]) => presence.set(current, members),
    { immediate: true },
  );
  if (getCurrentScope()) onScopeDispose(() => presence.set(null));
  return useSource(object, peersSource<P>);
}

export function useConnectionState(syncer: Syncer): Readonly<Ref<ConnectionState>> {
  return useSource(useLive(syncer), connectionSource);
}

/** The unsent and the rejected work of all objects, as `syncer.syncStatus`. Null until the storage is read. */
export function useSyncStatus(syncer: Syncer): Readonly<Ref<SyncStatus | null>> {
  return useSource(useLive(syncer), syncStatusSource);
}

/** The number of local updates that the hub has not acknowledged. */
export function usePending(object: MaybeRefOrGetter<MaybeObject>): Readonly<Ref<number>> {
  return useSource(object, pendingSource);
}

/** Undo and redo of this client's edits, from the first use. A compaction clears the history. */
export function useUndo(object: MaybeRefOrGetter<MaybeObject>): Readonly<Ref<UndoState>> {
  return useSource(object, undoSource);
}

/** Holds null during server rendering, which never unmounts, and during hydration, which must give the same markup. */
function useLive(syncer: Syncer): Readonly<Ref<Syncer | null>> {
  const instance = getCurrentInstance();
  // Only a component that is being hydrated has its element this early.
  const waits = instance && (instance.vnode.el || inject(ssrContextKey, null));
  const live = shallowRef(waits ? null : toRaw(syncer));
  if (waits) onMounted(() => (live.value = toRaw(syncer)));
  return live;
}

function useSource<A, T>(
  argument: MaybeRefOrGetter<A>,
  sourceOf: (argument: A) => Source<T>,
): Readonly<Ref<T>> {
  const source = shallowRef() as Ref<Source<T>>;
  watch(
    () => toRaw(toValue(argument)),
    (current, _, onCleanup) => {
      source.value = sourceOf(current);
      onCleanup(source.value.subscribe(() => triggerRef(source)));
    },
    { immediate: true },
  );
  return computed(() => source.value.read());
}
