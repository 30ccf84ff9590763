// @syncline/client/vue: composables for Vue 3. Each argument but `syncer` may be a ref or a getter.
import { computed, getCurrentScope, onScopeDispose, shallowRef, toRaw, toValue, triggerRef, watch } from "vue";
import type { MaybeRefOrGetter, Ref } from "vue";
import { fileUrlKey, fileUrlSource } from "./bindings/file_urls.js";
import type { FileUrlState, MaybeFile } from "./bindings/file_urls.js";
import type { UndoState } from "./bindings/history.js";
import { listKey, listSource } from "./bindings/lists.js";
import type { ListState } from "./bindings/lists.js";
import { OwnPresence } from "./bindings/own_presence.js";
import { wrapperFor } from "./bindings/reactive.js";
import { connectionSource, objectKey, objectSource, peersSource, pendingSource, undoSource, viewSource } from "./bindings/sources.js";
import type { MaybeObject, Peer, Snapshot, Source } from "./bindings/sources.js";
import type { Json } from "./codec.js";
import type { ConnectionState } from "./connection.js";
import type { Content, DataObject } from "./data_object.js";
import type { SynclineError } from "./error.js";
import type { FileUrlOptions } from "./files.js";
import type { WatchListOptions } from "./live_list.js";
import type { OpenOptions, Syncer } from "./syncer.js";

export type { FileUrlState, ListState, Peer, Snapshot, UndoState };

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
 * but `only`, as `syncer.subscribe`. The copy has the paths that all mounted components select.
 */
export function useObject<T extends object = Content>(syncer: Syncer, url: MaybeRefOrGetter<string | null | undefined>, options?: MaybeRefOrGetter<OpenOptions<T> | undefined>): ObjectRefs<T> {
  const state = useSource(() => objectKey(toValue(url), toValue(options)), () => objectSource(toRaw(syncer), toValue(url), toRaw(toValue(options))));
  const object = computed(() => state.value.object);
  return { object, value: computed(() => reactiveView(object.value?.value ?? null)), error: computed(() => state.value.error) };
}

/** A link to a file, as from `object.fileUrl`, which is renewed while the component is mounted. Without an object or a file, there is none. */
export function useFileUrl(object: MaybeRefOrGetter<MaybeObject>, file: MaybeRefOrGetter<MaybeFile>, options?: MaybeRefOrGetter<FileUrlOptions | undefined>): Readonly<Ref<FileUrlState>> {
  const given = () => [toRaw(toValue(object)), toValue(file), toValue(options)] as const;
  return useSource(() => fileUrlKey(...given()), () => fileUrlSource(...given()));
}

/** Watches a list as `syncer.watchList` does, while the component is mounted. A null `glob` watches nothing. */
export function useList<T extends object = Content>(syncer: Syncer, glob: MaybeRefOrGetter<string | null | undefined>, options?: MaybeRefOrGetter<WatchListOptions | undefined>): Readonly<Ref<ListState<T>>> {
  return useSource(() => listKey(toValue(glob), toValue(options)), () => listSource<T>(toRaw(syncer), toValue(glob), toRaw(toValue(options))));
}

/** An immutable snapshot of a view. Watch it to learn of changes at any depth. */
export function useValue<T extends object | null | undefined>(view: MaybeRefOrGetter<T>): Readonly<Ref<Snapshot<T>>> {
  return useSource(view, (current) => viewSource(current, "useValue") as Source<Snapshot<T>>);
}

/** The other clients that are present. The members of `own` are this client's presence while the component is mounted. */
export function usePresence<P extends object = Record<string, Json>>(object: MaybeRefOrGetter<MaybeObject>, own?: MaybeRefOrGetter<P>): Readonly<Ref<Peer<P>[]>> {
  const presence = new OwnPresence();
  watch([() => toRaw(toValue(object)), () => JSON.stringify(toValue(own) ?? {})], ([current, members]) => presence.set(current, members), { immediate: true });
  if (getCurrentScope()) onScopeDispose(() => presence.set(null));
  return useSource(object, peersSource<P>);
}

export function useConnectionState(syncer: Syncer): Readonly<Ref<ConnectionState>> {
  return useSource(syncer, connectionSource);
}

/** The number of local updates that the hub has not acknowledged. */
export function usePending(object: MaybeRefOrGetter<MaybeObject>): Readonly<Ref<number>> {
  return useSource(object, pendingSource);
}

/** Undo and redo of this client's edits, from the first use. A rebuild clears the history. */
export function useUndo(object: MaybeRefOrGetter<MaybeObject>): Readonly<Ref<UndoState>> {
  return useSource(object, undoSource);
}

function useSource<A, T>(argument: MaybeRefOrGetter<A>, sourceOf: (argument: A) => Source<T>): Readonly<Ref<T>> {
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
