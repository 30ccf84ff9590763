// @syncline/client/react: hooks for React 18 and later.
import { equalityDeep } from "lib0/function";
import { useCallback, useEffect, useRef, useSyncExternalStore } from "react";
import { objectUrl } from "./address.js";
import type { Json } from "./codec.js";
import type { ConnectionState } from "./connection.js";
import type { Content, DataObject } from "./data_object.js";
import { isPlain } from "./json.js";
import { History, NO_HISTORY } from "./react/history.js";
import type { UndoState } from "./react/history.js";
import { Lease, OPENING } from "./react/leases.js";
import type { ObjectState } from "./react/leases.js";
import type { OpenOptions, Syncer } from "./syncer.js";
import { nodeOf } from "./view/node.js";
import type { ViewNode } from "./view/node.js";
import { occupant, watchPlace } from "./view/place.js";

export type { ObjectState, UndoState };

/** An immutable copy of a view's content. */
export type Snapshot<T> = T extends Uint8Array ? T : T extends object ? { readonly [K in keyof T]: Snapshot<T[K]> } : T;

/** Another client that is present in an object. */
export interface Peer<P> {
  /** Its Yjs client ID. */
  id: number;
  state: P;
}

type Unsubscribe = () => void;
const NOTHING: Unsubscribe = () => {};

/**
 * Opens an object while the component is mounted: with `options` as `syncer.open` does, without as
 * `syncer.subscribe`. The object is unsubscribed when its last user unmounts. Changes of the content
 * cause no render; read it with `useValue`.
 */
export function useObject<T extends object = Content>(syncer: Syncer, url: string, options?: OpenOptions<T>): ObjectState<T> {
  const canonical = objectUrl(url);
  const subscribe = useCallback(
    (changed: () => void) => Lease.acquire(syncer, canonical, options as OpenOptions<object> | undefined, changed),
    [syncer, canonical], // the options matter only when the object is created
  );
  const read = (): unknown => Lease.find(syncer, canonical)?.state ?? OPENING;
  return useSyncExternalStore(subscribe, read, () => OPENING) as ObjectState<T>;
}

/**
 * Returns an immutable snapshot of a view, or of any object or array in it, and renders again when
 * that part changes. With `select`, it renders only when the selected value changes; arrays and plain
 * objects are compared one level deep. Write to the view, not to the snapshot.
 */
export function useValue<T extends object | null | undefined>(view: T): Snapshot<T>;
export function useValue<T extends object | null | undefined, R>(view: T, select: (snapshot: Snapshot<T>) => R): R;
export function useValue(view: object | null | undefined, select = (snapshot: unknown): unknown => snapshot): unknown {
  const node = requireView(view, "useValue");
  // React reads several times per render and expects the same result, also from a selector that builds objects.
  let last: { snapshot: unknown; selected: unknown } | undefined;
  const read = (): unknown => {
    const snapshot = node ? occupant(node).snapshot() : view;
    if (!last || last.snapshot !== snapshot) last = { snapshot, selected: select(snapshot) };
    return last.selected;
  };
  return useStore(useWatcher(node), read, shallowEqual);
}

/**
 * Returns the elements of a list view, as views, and renders again only when elements are added,
 * removed, replaced or moved. Pass each to a memoised component that calls `useValue`.
 */
export function useItems<T>(list: readonly T[] | null | undefined): readonly T[] {
  const node = requireView(list, "useItems");
  return useStore(useWatcher(node), () => itemsOf<T>(node), shallowEqual);
}

/**
 * Returns the other clients that are present. If `own` is given, its members are this client's
 * presence while the component is mounted.
 */
export function usePresence<P extends object = Record<string, Json>>(object: DataObject<object> | null, own?: P): Peer<P>[] {
  const members = own && JSON.stringify(own);
  useEffect(() => {
    if (!object || !members) return;
    object.awareness.setLocalState({ ...object.awareness.getLocalState(), ...JSON.parse(members) });
  }, [object, members]);

  const names = JSON.stringify(Object.keys(own ?? {}));
  useEffect(() => {
    const withdrawn: string[] = JSON.parse(names);
    if (!object || withdrawn.length === 0) return;
    return () => {
      const entries = Object.entries(object.awareness.getLocalState() ?? {}).filter(([name]) => !withdrawn.includes(name));
      if (!object.ended) object.awareness.setLocalState(Object.fromEntries(entries));
    };
  }, [object, names]);

  const subscribe = useCallback((changed: () => void) => (object ? watchPresence(object, changed) : NOTHING), [object]);
  return useStore(subscribe, () => (object ? (peersOf(object) as Peer<P>[]) : []), equalityDeep);
}

/** Returns the state of the syncer's connection. */
export function useConnectionState(syncer: Syncer): ConnectionState {
  const subscribe = useCallback((changed: () => void) => syncer.on("state", changed), [syncer]);
  return useSyncExternalStore(subscribe, () => syncer.state, () => "connecting");
}

/** Returns the number of local updates that the hub has not acknowledged. */
export function usePending(object: DataObject<object> | null): number {
  const subscribe = useCallback((changed: () => void) => object?.on("pending", changed) ?? NOTHING, [object]);
  return useSyncExternalStore(subscribe, () => object?.pending ?? 0, () => 0);
}

/** Undo and redo of this client's edits, from the first use of the hook. A rebuild clears the history. */
export function useUndo(object: DataObject<object> | null): UndoState {
  const subscribe = useCallback((changed: () => void) => (object ? History.watch(object, changed) : NOTHING), [object]);
  return useSyncExternalStore(subscribe, () => (object && History.find(object)?.state) ?? NO_HISTORY, () => NO_HISTORY);
}

/** As useSyncExternalStore, but keeps the previous result while `read` returns an equal one. */
function useStore<T>(subscribe: (changed: () => void) => Unsubscribe, read: () => T, equal: (a: T, b: T) => boolean): T {
  const previous = useRef<{ value: T } | null>(null);
  const stable = (): T => {
    const value = read();
    if (!previous.current || !equal(previous.current.value, value)) previous.current = { value };
    return previous.current.value;
  };
  return useSyncExternalStore(subscribe, stable, stable);
}

function useWatcher(node: ViewNode | undefined): (changed: () => void) => Unsubscribe {
  return useCallback((changed) => (node ? watchPlace(node, changed) : NOTHING), [node]);
}

function itemsOf<T>(node: ViewNode | undefined): T[] {
  const target = node && occupant(node).target;
  return Array.isArray(target) ? [...target] : [];
}

function requireView(view: unknown, hook: string): ViewNode | undefined {
  const node = nodeOf(view);
  if (node || view === null || view === undefined) return node;
  throw new TypeError(`${hook}() expects a view: pass object.value or an object or array in it, not a snapshot or a copy`);
}

function watchPresence(object: DataObject<object>, changed: () => void): Unsubscribe {
  let { awareness } = object;
  awareness.on("change", changed);
  const off = object.on("rebuilt", () => {
    awareness = object.awareness;
    awareness.on("change", changed);
    changed();
  });
  return () => {
    off();
    awareness.off("change", changed);
  };
}

function peersOf({ awareness }: DataObject<object>): Peer<object>[] {
  const isPeer = ({ id, state }: Peer<object>): boolean => id !== awareness.clientID && Object.keys(state).length > 0;
  return Array.from(awareness.getStates(), ([id, state]) => ({ id, state })).filter(isPeer);
}

function shallowEqual(a: unknown, b: unknown): boolean {
  if (Object.is(a, b)) return true;
  if (Array.isArray(a) && Array.isArray(b)) return a.length === b.length && a.every((item, at) => Object.is(item, b[at]));
  if (!isPlain(a) || !isPlain(b)) return false;
  const entries = Object.entries(a);
  return entries.length === Object.keys(b).length && entries.every(([key, item]) => key in b && Object.is(item, Reflect.get(b, key)));
}
