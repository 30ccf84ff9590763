// The changing values that the React, Vue and Svelte bindings show, in a form that suits all three.
import type { ConnectionState } from "../connection.js";
import type { DataObject } from "../data_object.js";
import type { OpenOptions, Syncer } from "../syncer.js";
import { objectUrl } from "../address.js";
import { selectionOf } from "../selection.js";
import { nodeOf } from "../view/node.js";
import type { ViewNode } from "../view/node.js";
import { occupant, watchPlace } from "../view/place.js";
import { History, NO_HISTORY } from "./history.js";
import type { UndoState } from "./history.js";
import { Lease, OPENING } from "./leases.js";
import type { ObjectState, User } from "./leases.js";

export interface Source<T> {
  /** Calls `changed` whenever `read` may give another result. Returns the function that ends this. */
  subscribe(changed: () => void): () => void;
  read(): T;
}

/** An immutable copy of a view's content. */
export type Snapshot<T> = T extends Uint8Array ? T : T extends object ? { readonly [K in keyof T]: Snapshot<T[K]> } : T;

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

/** Changes when `objectSource` would open another object, or other paths of it. */
export function objectKey(url: string | null | undefined, options?: Pick<OpenOptions, "only">): string {
  return JSON.stringify([url, options?.only]);
}

/** A subscription keeps the object open. Without a URL, nothing is opened. */
export function objectSource<T extends object>(syncer: Syncer, url: string | null | undefined, options?: OpenOptions<T>): Source<ObjectState<T>> {
  if (url === null || url === undefined) return constant(OPENING);
  const canonical = objectUrl(url);
  const only = selectionOf(options?.only ?? null);
  const onlySelects = Object.keys(options ?? {}).join() === "only";
  const creation = onlySelects ? undefined : (options as OpenOptions<object> | undefined);
  const user: User = { creation, only, state: Lease.stateFor(syncer, canonical, only), changed: () => {} };
  return {
    subscribe(changed) {
      user.changed = changed;
      return Lease.acquire(syncer, canonical, user);
    },
    read: () => user.state as ObjectState<T>,
  };
}

/** What `read` makes of the node in the place of `view`. A missing view is passed through. */
export function viewSource(view: unknown, hook: string, read: (node: ViewNode) => unknown = (node) => node.snapshot()): Source<unknown> {
  if (view === null || view === undefined) return constant(view);
  const node = nodeOf(view);
  if (!node) throw new TypeError(`${hook}() expects a view: pass object.value or an object or array in it, not a snapshot or a copy`);
  return { subscribe: (changed) => watchPlace(node, changed), read: () => read(occupant(node)) };
}

export function connectionSource(syncer: Syncer): Source<ConnectionState> {
  return { subscribe: (changed) => syncer.on("state", changed), read: () => syncer.state };
}

export function pendingSource(object: MaybeObject): Source<number> {
  return object ? { subscribe: (changed) => object.on("pending", changed), read: () => object.pending } : constant(0);
}

/** The first subscription starts the history. */
export function undoSource(object: MaybeObject): Source<UndoState> {
  return object ? { subscribe: (changed) => History.watch(object, changed), read: () => History.find(object)?.state ?? NO_HISTORY } : constant(NO_HISTORY);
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
      const isPeer = ({ id, state }: Peer<object>): boolean => id !== awareness.clientID && Object.keys(state).length > 0;
      return Array.from(awareness.getStates(), ([id, state]) => ({ id, state })).filter(isPeer) as Peer<P>[];
    },
  };
}
