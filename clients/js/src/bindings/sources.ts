// The changing values that the React, Vue and Svelte bindings show, in a form that suits all three.
import type { AbstractType } from "yjs";
import { objectUrl } from "../base/address.js";
import type { ConnectionState } from "../protocol/connection.js";
import { selectionOf } from "../protocol/selection.js";
import { nodeOf } from "../view/node.js";
import type { ViewNode } from "../view/node.js";
import { occupant, watchPlace } from "../view/place.js";
import type { Content, DataObject } from "../client/data_object.js";
import type { OpenOptions } from "../client/holds.js";
import type { Syncer } from "../client/syncer.js";
import type { SyncStatus } from "../client/sync_status.js";
import { History, NO_HISTORY } from "../undo/history.js";
import type { UndoState } from "../undo/history.js";
import { gracePeriodOf } from "./grace.js";
import { Lease, OPENING } from "./leases.js";
import type { ObjectState, User } from "./leases.js";

export interface Source<T> {
  /** Calls `changed` whenever `read` may give another result. Returns the function that ends this. */
  subscribe(changed: () => void): () => void;
  read(): T;
  /** Keeps what a subscription has opened, until the returned function is called. It notifies no subscriber. */
  keep?(): () => void;
}

/** The options of `useObject`. With none but `only` and `gracePeriod`, the object must exist. */
export interface UseObjectOptions<T extends object = Content> extends OpenOptions<T> {
  /**
   * Milliseconds that the object stays open after the component has unmounted and the object's requests have ended. 5,000 by
   * default. If it is set, the copy also keeps the component's former `only` paths for that long.
   */
  gracePeriod?: number | undefined;
}

/** An immutable copy of a view's content. */
export type Snapshot<T> = Frozen<T, false>;

type Frozen<T, Plain> = T extends Uint8Array
  ? T
  : T extends (infer E)[]
    ? E[] extends T
      ? readonly Snapshot<E>[]
      : { readonly [K in keyof T]: Snapshot<T[K]> }
    : T extends object
      ? FrozenRecord<T, Plain>
      : T;

/**
 * With `Plain` as `Either`, its lists are not typed `readonly`. The variance annotation makes TypeScript compare
 * only the type arguments, so a variable of that type still accepts a record's Snapshot.
 */
export type FrozenRecord<T, in out Plain> = {
  readonly [K in keyof T]: true extends Plain ? WithPlainArrays<T[K]> : Snapshot<T[K]>;
};
// eslint-disable-next-line @typescript-eslint/no-explicit-any -- only any is assignable both to and from false
type Either = any;

/**
 * The result of `useValue`: a Snapshot that a view accepts. Its arrays are frozen, but not typed `readonly`. No list type can
 * both accept a read-only array and pass for a mutable one.
 */
export type AssignableSnapshot<T> = WithPlainArrays<T> & Frozen<T, Either>;

type WithPlainArrays<T> = T extends Uint8Array | Pick<AbstractType<unknown>, "_item">
  ? T
  : T extends (infer E)[]
    ? E[] extends T
      ? WithPlainArrays<E>[]
      : { [K in keyof T]: WithPlainArrays<T[K]> }
    : T extends object
      ? FrozenRecord<T, Either>
      : T;

/** Another client that is present in an object. */
export interface Peer<P> {
  /** Its Yjs client ID. */
  id: number;
  state: P;
}

export type MaybeObject = DataObject<object> | null | undefined;

export function constant<T>(value: T): Source<T> {
  return { subscribe: () => () => {}, read: () => value };
}

const objectNumbers = new WeakMap<object, number>();
let lastNumber = 0;

/** Changes with `object` or `details`. An object that is opened again counts as another. */
export function copyKey(object: MaybeObject, ...details: unknown[]): string {
  if (object && !objectNumbers.has(object)) objectNumbers.set(object, ++lastNumber);
  return JSON.stringify([object && objectNumbers.get(object), ...details]);
}

/** Changes when `objectSource` would open another object, or other paths of it. */
export function objectKey(
  url: string | null | undefined,
  options?: Pick<OpenOptions, "only">,
): string {
  return JSON.stringify([url, options?.only]);
}

/** A subscription keeps the object open. Without a syncer or a URL, nothing is opened. */
export function objectSource<T extends object>(
  syncer: Syncer | null,
  url: string | null | undefined,
  options?: UseObjectOptions<T>,
): Source<ObjectState<T>> {
  if (syncer === null || url === null || url === undefined) return constant(OPENING);
  const canonical = objectUrl(url);
  const only = selectionOf(options?.only ?? null);
  const { gracePeriod, ...opening } = options ?? {};
  const names = Object.keys(options ?? {});
  const creates =
    options &&
    (names.length === 0 || names.some((name) => name !== "only" && name !== "gracePeriod"));
  const user: User = {
    creation: creates ? (opening as OpenOptions<object>) : undefined,
    only,
    gracePeriod: gracePeriodOf(gracePeriod),
    keepsPaths: gracePeriod !== undefined,
    isShown: false,
    isKept: false,
    state: Lease.stateFor(syncer, canonical, only),
    changed: () => {},
  };
  return {
    subscribe(changed) {
      user.changed = changed;
      return Lease.acquire(syncer, canonical, user);
    },
    read: () => user.state as ObjectState<T>,
    keep: () => Lease.keep(syncer, canonical, user),
  };
}

/** The snapshot of the node in the place of `view`. A missing view is passed through. */
export function viewSource(view: unknown, hook: string): Source<unknown> {
  const { subscribe, read } = nodeSource(view, hook);
  return { subscribe, read: () => read()?.snapshot() ?? view };
}

/** The node in the place of `view`. It reports the changes at and below that node. */
export function nodeSource(view: unknown, hook: string): Source<ViewNode | null | undefined> {
  if (view === null || view === undefined) return constant(view);
  const node = nodeOf(view);
  if (!node)
    throw new TypeError(
      `${hook}() expects a view: pass object.value or an object or array in it, not a snapshot or a copy`,
    );
  return { subscribe: (changed) => watchPlace(node, changed), read: () => occupant(node) };
}

export function connectionSource(syncer: Syncer | null): Source<ConnectionState> {
  if (syncer === null) return constant("connecting");
  return { subscribe: (changed) => syncer.on("state", changed), read: () => syncer.state };
}

export function syncStatusSource(syncer: Syncer | null): Source<SyncStatus | null> {
  if (syncer === null) return constant(null);
  return {
    subscribe: (changed) => syncer.on("syncStatus", changed),
    read: () => syncer.syncStatus,
  };
}

export function pendingSource(object: MaybeObject): Source<number> {
  return object
    ? { subscribe: (changed) => object.on("pending", changed), read: () => object.pending }
    : constant(0);
}

/** The first subscription starts the history. */
export function undoSource(object: MaybeObject): Source<UndoState> {
  return object
    ? {
        subscribe: (changed) => History.watch(object, changed),
        read: () => History.find(object)?.state ?? NO_HISTORY,
      }
    : constant(NO_HISTORY);
}

export function peersSource<P>(object: MaybeObject): Source<Peer<P>[]> {
  if (!object) return constant([]);
  return {
    subscribe(changed) {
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
    },
    read() {
      const { awareness } = object;
      const isPeer = ({ id, state }: Peer<object>): boolean =>
        id !== awareness.clientID && Object.keys(state).length > 0;
      return Array.from(awareness.getStates(), ([id, state]) => ({ id, state })).filter(
        isPeer,
      ) as Peer<P>[];
    },
  };
}
