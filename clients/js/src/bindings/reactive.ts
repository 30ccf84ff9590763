// Wraps views for frameworks that track reads, such as Vue and Svelte. A wrapper reads and writes its
// view, and tells the framework which objects and arrays a computation has read.
import { nodeOf } from "../view/node.js";
import type { ViewNode } from "../view/node.js";

export interface Tracking {
  /** Returns a function that makes the running computation depend on `listeners`, which are called after a change. */
  signal(listeners: Set<() => void>): () => void;
  /** Traps that keep the framework from putting a proxy of its own around a wrapper. */
  traps: ProxyHandler<object>;
}

/** These run on the view itself. The other methods run on the wrapper, so that their callbacks get wrappers. */
const WRITING = new Set<string | symbol>([
  "push",
  "pop",
  "shift",
  "unshift",
  "splice",
  "sort",
  "reverse",
  "fill",
  "copyWithin",
]);
const SEARCHING = new Set<string | symbol>(["includes", "indexOf", "lastIndexOf"]);

const unwrap = (value: unknown): unknown => nodeOf(value)?.object ?? value;

/** Returns a function that gives the one wrapper of a view, and any other value as it is. */
export function wrapperFor({ signal, traps }: Tracking): <T>(view: T) => T {
  const wrappers = new WeakMap<ViewNode, object>();

  function wrap<T>(value: T): T {
    const node = nodeOf(value);
    if (node && !wrappers.has(node)) wrappers.set(node, create(node));
    return node ? (wrappers.get(node) as T) : value;
  }

  function create(node: ViewNode): object {
    const view = node.object;
    const track = signal((node.listeners ??= new Set()));
    const wrapper = new Proxy(node.target, {
      set: (_, key, value) => Reflect.set(view, key, unwrap(value)),
      defineProperty: (_, key, descriptor) => Reflect.defineProperty(view, key, descriptor),
      deleteProperty: (_, key) => Reflect.deleteProperty(view, key),
      setPrototypeOf: (_, prototype) => Reflect.setPrototypeOf(view, prototype),
      preventExtensions: () => Reflect.preventExtensions(view),
      has: (_, key) => (track(), Reflect.has(view, key)),
      ownKeys: () => (track(), Reflect.ownKeys(view)),
      getOwnPropertyDescriptor: (_, key) => (track(), Reflect.getOwnPropertyDescriptor(view, key)),
      ...traps,
      get(target, key, receiver) {
        const value: unknown = traps.get?.(target, key, receiver) ?? Reflect.get(view, key);
        const isMethod = typeof value === "function" && Array.isArray(view);
        if (!isMethod || !WRITING.has(key)) track();
        if (!isMethod) return wrap(value);
        return WRITING.has(key) || SEARCHING.has(key)
          ? (...args: unknown[]) => wrap(value.apply(view, args.map(unwrap)))
          : Reflect.get(target, key);
      },
    });
    node.represent(wrapper);
    return wrapper;
  }

  return wrap;
}
