// Remembers which view a snapshot or a derived array was read from, and what the view held then.
// When the program assigns it back, that reading is the base: other clients' later changes stay.
import type * as Y from "yjs";
import type { ListNode } from "./list_node.js";
import type { ViewNode } from "./node.js";

/** How many snapshots of a list are searched for the one that an array's elements came from. */
const SNAPSHOTS_MAX = 4;

/** The elements of a list at one time, as views or as snapshots. */
export interface ListReading {
  node: ListNode;
  ids: Y.ID[];
  values: readonly unknown[];
}

class Readings {
  /** The IDs of the elements that other clients inserted, and of those that they removed. */
  readonly addedByOthers = new WeakSet<Y.ID>();
  readonly removedByOthers = new WeakSet<Y.ID>();

  private readonly sources = new WeakMap<object, ViewNode>();
  private readonly lists = new WeakMap<object, ListReading>();

  snapshotTaken(node: ViewNode, snapshot: object): void {
    this.sources.set(snapshot, node);
    if (!Array.isArray(snapshot) || !node.type) return;
    const list = node as ListNode;
    const reading = { node: list, ids: list.ids.slice(), values: snapshot };
    this.lists.set(snapshot, reading);
    list.snapshots = [reading, ...(list.snapshots ?? []).slice(0, SNAPSHOTS_MAX - 1)];
  }

  /** Notes that a method such as `filter` made `array` from the elements that `node` has now. */
  derived(node: ListNode, array: object): void {
    this.lists.set(array, (node.reading ??= { node, ids: node.ids.slice(), values: node.target.slice() }));
  }

  /** The node that `value` is a snapshot of. */
  sourceOf(value: unknown): ViewNode | undefined {
    return this.sources.get(value as object);
  }

  /** The reading of `node` that `array` came from, directly or through its elements. */
  baseOf(array: readonly unknown[], node: ListNode): ListReading | undefined {
    const reading = this.lists.get(array);
    if (reading) return reading.node.lastType === node.type ? reading : undefined;
    const parts = node.snapshots ? array.filter((value) => this.sourceOf(value)?.lastType?.parent === node.type) : [];
    if (parts.length === 0) return undefined;
    // The newest one, since the program may have seen and removed an element that an older one lacks.
    return node.snapshots!.find(({ values }) => parts.every(Set.prototype.has, new Set(values)));
  }
}

export const readings = new Readings();
