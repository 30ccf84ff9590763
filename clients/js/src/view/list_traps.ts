// The proxy traps of a list view, and the array methods that it replaces.
import type { ListNode } from "./list_node.js";
import { nodeOf, TRAPS } from "./node.js";
import type { Traps } from "./node.js";
import { arrayIndex } from "./observe/records.js";
import { SPLICES } from "./observe/splices.js";
import { DERIVING_METHODS, readings } from "./readings.js";
import { reads } from "./reordering.js";

type Method = (this: unknown[], ...args: unknown[]) => unknown;

/** A slice of a longer list has no base unless it covers half of it, so that its cost stays that of the slice. */
const SLICED_MAX = 1000;

const METHODS = new Map<string | symbol, Method>();

function defineMethod(
  name: string | symbol,
  body: (node: ListNode, args: unknown[], native: Method) => unknown,
): void {
  const native = Reflect.get(Array.prototype, name) as Method | undefined;
  if (!native) return;
  METHODS.set(name, function (...args) {
    const node = Array.isArray(this) ? nodeOf(this) : undefined;
    return node ? body(node as ListNode, args, native) : native.apply(this, args);
  });
}

// Each mutating method is one write; the native ones would make a write per index.
for (const [name, spliceOf] of SPLICES) {
  defineMethod(name, (node, args) => {
    const removed = node.spliceBy((length) => spliceOf(length, args));
    if (name === "splice") return removed;
    return name === "pop" || name === "shift" ? removed[0] : node.target.length;
  });
}

for (const name of ["sort", "reverse", "fill", "copyWithin"]) {
  defineMethod(name, (node, args, native) => {
    const moves = name === "copyWithin" ? !node.tree.strict : name !== "fill";
    node.rearrange((copy) => native.apply(copy, args), moves);
    return node.object;
  });
}

for (const name of DERIVING_METHODS) {
  defineMethod(name, (node, args, native) => {
    const sources = name === "filter" && typeof args[0] === "function" ? [] : null;
    const result = native.apply(
      node.object,
      sources ? [noting(args[0] as Method, sources), ...args.slice(1)] : args,
    ) as unknown[];
    reads.clear();
    const cheap = name !== "slice" || node.target.length <= Math.max(SLICED_MAX, 2 * result.length);
    if (cheap && node.type && node.tree.reordering?.node !== node)
      readings.derived(node, result, name, sources);
    return result;
  });
}

/** Wraps the callback of a filter, so that it adds each index that it keeps to `kept`. */
function noting(keeps: Method, kept: number[]): Method {
  return function (...args) {
    return keeps.apply(this, args) && kept.push(args[1] as number);
  };
}

export const LIST_TRAPS: ProxyHandler<unknown[]> & ThisType<Traps<ListNode>> = {
  ...TRAPS,
  get(target, key) {
    const value: unknown = target[key as never];
    if (typeof value === "function") return METHODS.get(key) ?? value;
    if (value === undefined || key === "length") return value;
    const { node } = this;
    const { reordering } = node.tree;
    if (typeof value !== "object" || value === null) reads.of(node).note(key);
    else if (reordering?.node === node && reordering.isShared(arrayIndex(key))) node.tree.settle();
    return target[key as never];
  },
  has(target, key) {
    reads.of(this.node).probed = key;
    return key in target;
  },
};
