// Follows the place of a view, so that a user interface shows the value that replaced it.
import { sameKey } from "../document/content.js";
import { nodeOf } from "./node.js";
import type { ViewNode } from "./node.js";
import { nodeFor } from "./tree.js";

/** The node that is now in the place of `node`. A node that was only removed stands for itself. */
export function occupant(node: ViewNode): ViewNode {
  return find(node) ?? node;
}

/** Calls `changed` after each change at or below the place of `node`. Returns the function that ends this. */
export function watchPlace(node: ViewNode, changed: () => void): () => void {
  let watched: ViewNode[] = [];
  const watch = (nodes: ViewNode[]): void => {
    for (const each of watched) if (!nodes.includes(each)) each.watchers!.delete(watcher);
    for (const each of nodes) (each.watchers ??= new Set()).add(watcher);
    watched = nodes;
  };
  const update = (): void => {
    const now = find(node);
    // While the place is empty, a change of the nearest ancestor may fill it.
    watch(now ? [now] : [node, ...ancestorOf(node)]);
  };
  const watcher = (): void => {
    if (watched.length === 0) return;
    if (!node.attached || watched.length > 1 || watched[0] !== node) update();
    changed();
  };
  update();
  return () => watch([]);
}

function find(node: ViewNode): ViewNode | undefined {
  if (node.attached) return node;
  const heir = node.lastType && nodeFor(node.lastType);
  if (heir && heir.type === node.lastType) return heir;
  const parent = node.parent ?? node.former?.parent;
  const holder = parent && find(parent);
  if (!holder || Array.isArray(holder.target) !== Array.isArray(parent.target)) return undefined;
  const at = (): ViewNode | undefined =>
    nodeOf(Reflect.get(holder.target, (node.parent ? parent.keyOf(node) : node.former!.key) ?? ""));
  if (!Array.isArray(holder.target)) return at();
  if (!node.parent) return findSuccessor(node.former!);
  if (holder.type && holder.type === parent.lastType) return undefined; // the list stayed, and lost the element
  const candidate = at();
  if (candidate && sameKey(candidate.target, node.target) !== false) return candidate;
  return holder.children().find((child) => sameKey(child.target, node.target));
}

/** The node in the place of an element that has left its list. Shortens the chain of its replacements. */
function findSuccessor(former: NonNullable<ViewNode["former"]>): ViewNode | undefined {
  while (former.successor?.former?.successor) former.successor = former.successor.former.successor;
  return former.successor && find(former.successor);
}

function ancestorOf(node: ViewNode): ViewNode[] {
  const parent = node.parent ?? node.former?.parent;
  const holder = parent && find(parent);
  return holder ? [holder] : parent ? ancestorOf(parent) : [];
}
