// The children and the value of one node of a Tree. All `useChildren` hooks of a tree share one watcher, which
// notifies only those whose children have changed. An OrderedList counts as a tree of one level.
import { valueIn } from "../base/maps.js";
import { nodeOf } from "../view/node.js";
import type { ViewNode } from "../view/node.js";
import type { Hierarchy } from "../collections/hierarchy.js";
import type { OrderedList } from "../collections/ordered_list.js";
import { PositionedMap } from "../collections/positioned_map.js";
import type { Tree } from "../collections/tree.js";
import { shallowEqual } from "./selected.js";
import { constant } from "./sources.js";
import type { AssignableSnapshot, Source } from "./sources.js";

export type MaybeTree<T = unknown> = Tree<T> | OrderedList<T> | null | undefined;

const NONE: readonly string[] = Object.freeze([]);

/** By the view that a collection wraps, and then by its kind and key. */
const watches = new WeakMap<ViewNode, Map<string, TreeWatch>>();
let watchCount = 0;

/** Is equal for two Tree objects that wrap the same member. */
export function treeNodeKey(tree: MaybeTree, id: string | null): string {
  return JSON.stringify([tree && watchOf(tree).number, id]);
}

export function childrenSource(tree: MaybeTree, parent: string | null): Source<readonly string[]> {
  if (!tree) return constant(NONE);
  const watch = watchOf(tree);
  let last = NONE;
  return {
    subscribe: (changed) => watch.subscribe(parent, changed),
    read() {
      const { hierarchy } = watch.map;
      // The component of a removed node may read before its parent unmounts it.
      const entry = parent === null ? null : hierarchy.entries.get(parent);
      const ids = entry === undefined ? NONE : hierarchy.children(entry).map(({ id }) => id);
      return shallowEqual(last, ids) ? last : (last = Object.freeze(ids));
    },
  };
}

/** Follows the node's entry and not its value, which may be a scalar, or hidden by a rule. */
export function nodeValueSource<T>(
  tree: MaybeTree<T>,
  id: string,
): Source<AssignableSnapshot<T> | undefined> {
  if (!tree) return constant(undefined);
  const { node, key } = watchOf(tree);
  const memberOf = (holder: ViewNode | undefined, name: string): unknown =>
    holder && Reflect.get(holder.target, name);
  const findEntry = (): ViewNode | undefined =>
    nodeOf(memberOf(key === undefined ? node : nodeOf(memberOf(node, key)), id));
  return {
    subscribe(changed) {
      let watched: ViewNode | null = node;
      const follow = (): void => {
        const entry = findEntry();
        // While there is no entry, any change of the tree may bring it.
        const next = entry?.attached ? entry : node;
        if (next !== watched) watched!.watchers?.delete(watcher);
        ((watched = next).watchers ??= new Set()).add(watcher);
      };
      const watcher = (): void => {
        if (!watched) return;
        follow();
        changed();
      };
      follow();
      return () => {
        watched?.watchers!.delete(watcher);
        watched = null;
      };
    },
    read() {
      const value = memberOf(findEntry(), "value");
      return (nodeOf(value)?.snapshot() ?? value) as AssignableSnapshot<T> | undefined;
    },
  };
}

function watchOf({ map }: Tree | OrderedList): TreeWatch {
  const node = nodeOf(map?.stored?.given);
  if (!node)
    throw new TypeError(
      "useChildren() or useNodeValue() expects a Tree that wraps a view, or such an OrderedList, not a snapshot or a copy",
    );
  const { key } = map.stored;
  const byKey = valueIn(watches, node, () => new Map());
  const name = JSON.stringify([map.isList, key]);
  return valueIn(byKey, name, () => new TreeWatch(node, key, map.isList));
}

class TreeWatch {
  readonly number = ++watchCount;
  /** Reads the view itself. Through a reactive view, each hook would depend on all nodes. */
  readonly map: PositionedMap<unknown>;
  private readonly listeners = new Map<string | null, Set<() => void>>();
  private readonly changedParents = new Set<string | null>();
  private hierarchy: Hierarchy | null = null;

  constructor(
    readonly node: ViewNode,
    readonly key: string | undefined,
    isList: boolean,
  ) {
    this.map = new PositionedMap(node.object, key, isList);
  }

  subscribe(parent: string | null, changed: () => void): () => void {
    const { listeners, node, check } = this;
    if (listeners.size === 0) check();
    (node.watchers ??= new Set()).add(check);
    const own = listeners.get(parent) ?? new Set();
    listeners.set(parent, own.add(changed));
    return () => {
      if (own.delete(changed) && own.size === 0) listeners.delete(parent);
      if (listeners.size > 0) return;
      node.watchers!.delete(check);
      this.follow(null);
    };
  }

  private follow(hierarchy: Hierarchy | null): void {
    if (hierarchy === this.hierarchy) return;
    this.hierarchy?.journals.delete(this.changedParents);
    (this.hierarchy = hierarchy)?.journals.add(this.changedParents);
    for (const parent of this.listeners.keys()) this.changedParents.add(parent);
  }

  private readonly check = (): void => {
    try {
      this.follow(this.map.hierarchy);
    } catch {
      this.follow(null); // the member is no object, which each hook reports when it reads
    }
    for (const parent of this.changedParents) {
      this.changedParents.delete(parent);
      this.listeners.get(parent)?.forEach((listener) => listener());
    }
  };
}
