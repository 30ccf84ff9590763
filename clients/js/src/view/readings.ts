// Remembers which view a snapshot or a derived array was read from, and what the view held then.
// When the program assigns it back, that reading is the base: other clients' later changes stay.
import type * as Y from "yjs";
import { isScalar } from "../document/content.js";
import type { ListNode } from "./list_node.js";
import type { ViewNode } from "./node.js";

/** How many snapshots of a list are searched for the one that an array's elements came from. */
const SNAPSHOTS_MAX = 4;

/** The array methods whose result is a new array, made from the elements. */
export const DERIVING_METHODS = [
  "filter",
  "map",
  "flatMap",
  "concat",
  "slice",
  "toSpliced",
  "toSorted",
  "toReversed",
  "with",
];

/**
 * The elements of a list at one time, as views or as snapshots.
 * @shortKeys
 */
export interface ListReading {
  node: ListNode;
  ids: Y.ID[];
  values: readonly unknown[];
  /** For a snapshot: `node.snapshots`, which the later nodes of the same list inherit. */
  series?: ListReading[];
  /** The last array that `filter` or `slice` made from it, if that has only some of its scalars. */
  part?: Part | null;
}

interface Part {
  values: unknown[];
  /** For a result of `filter`: the index of each value. */
  sources: number[] | null;
}

class Readings {
  /** The IDs of the elements that other clients inserted, and of those that they removed. */
  readonly addedByOthers = new WeakSet<Y.ID>();
  readonly removedByOthers = new WeakSet<Y.ID>();

  private readonly sources = new WeakMap<object, ViewNode>();
  private readonly lists = new WeakMap<object, ListReading>();
  /** The results of `map` and `with`, whose elements stand for those at the same index. */
  readonly aligned = new WeakSet<object>();

  /** Call it before `snapshot` is frozen. */
  snapshotTaken(node: ViewNode, snapshot: object): void {
    this.sources.set(snapshot, node);
    if (!Array.isArray(snapshot) || !node.type) return;
    const list = node as ListNode;
    const series = (list.snapshots ??= []);
    const reading = { node: list, ids: list.ids.slice(), values: snapshot, series };
    this.tag(snapshot, reading);
    if (series.unshift(reading) > SNAPSHOTS_MAX) series.pop();
  }

  /** Makes `reading` the base of `array`, and of the results of its methods. */
  tag(array: unknown[], reading: ListReading): void {
    this.lists.set(array, reading);
    for (const [name, descriptor] of TAGGING_METHODS)
      Object.defineProperty(array, name, descriptor);
  }

  /** The reading that `array` is the snapshot of, or that a method made it from. */
  tagOf(array: readonly unknown[]): ListReading | undefined {
    return this.lists.get(array);
  }

  /** Notes that `method` made `array` from the elements that `node` has now. `sources`: the indexes that a filter kept. */
  derived(node: ListNode, array: unknown[], method: string, sources: number[] | null): void {
    const reading = (node.reading ??= { node, ids: node.ids.slice(), values: node.target.slice() });
    const isPart =
      (method === "filter" || method === "slice") &&
      array.length < reading.values.length &&
      reading.values.every(isScalar);
    reading.part = isPart ? { values: array.slice(), sources } : null;
    if (method === "map" || method === "with") this.aligned.add(array);
    this.lists.set(array, reading);
  }

  /** The part that was last derived from `node`, if `array` is that part with new values, as in `[...list.filter(keep), added]`. */
  partIn(array: readonly unknown[], { reading, target }: ListNode): Part | undefined {
    const part = reading?.part;
    if (!part || (part.values.length === 0 && target.length > 1)) return undefined;
    const old = new Set(target);
    const kept = array.filter((value) => old.has(value));
    return kept.length === part.values.length &&
      kept.every((value, at) => Object.is(value, part.values[at]))
      ? part
      : undefined;
  }

  /** The node that `value` is a snapshot of. */
  sourceOf(value: unknown): ViewNode | undefined {
    return this.sources.get(value as object);
  }

  /** The reading of `node` that `array` came from, directly or through its elements. */
  baseOf(array: readonly unknown[], node: ListNode): ListReading | undefined {
    const reading = this.lists.get(array);
    if (reading && (reading.node.lastType === node.type || reading.series === node.snapshots))
      return reading;
    const parts = node.snapshots
      ? array.filter((value) => this.sourceOf(value)?.lastType?.parent === node.type)
      : [];
    if (parts.length === 0) return undefined;
    // The newest one, since the program may have seen and removed an element that an older one lacks.
    return node.snapshots!.find(({ values }) => parts.every(Set.prototype.has, new Set(values)));
  }
}

export const readings = new Readings();

/** They are hidden members of each array, because deep comparisons would reject another prototype. */
const TAGGING_METHODS = DERIVING_METHODS.filter((name) => name in []).map(
  (name): [string, PropertyDescriptor] => {
    function value(this: unknown[], ...args: unknown[]): unknown[] {
      const result: unknown[] = Reflect.get(Array.prototype, name).apply(this, args);
      const reading = readings.tagOf(this);
      if (reading) readings.tag(result, reading);
      if ((name === "map" || name === "with") && this === reading?.values)
        readings.aligned.add(result);
      return result;
    }
    return [name, { value, writable: true, configurable: true }];
  },
);
