// Finds the parts of an assigned value that equal what the view shows, so that nothing is planned for them.
// docs/internals/decisions/0160-unchanged-parts.md explains why some of their views are used again.
import type * as Y from "yjs";
import { isScalar } from "../../document/content.js";
import type { Members } from "../../document/content.js";
import { isPlain } from "../../document/json.js";
import type { ListNode } from "../list_node.js";
import { nodeOf } from "../node.js";
import type { ViewNode } from "../node.js";
import { readings } from "../readings.js";

export class Unchanged {
  /** The element IDs of the equal lists that get a new view. */
  readonly ids = new Map<object, Y.ID[]>();
  /** The views that pass from the old value to the new one, by what they show. */
  private readonly views = new Map<object, ViewNode>();
  private readonly oldParents = new Set<ViewNode>();

  /** `holders`: the views that contain the assigned values. `token` marks the views that stay attached. */
  constructor(
    private readonly holders: Set<object>,
    private readonly token: symbol,
  ) {}

  /** Whether assigning `given` over `node` changes nothing. `base`: the value as the program read it. */
  skips(node: ViewNode, given: unknown, base: unknown): boolean {
    if (!shows(node, given) || (base !== undefined && base !== given && !shows(node, base)))
      return false;
    this.keep(node);
    return true;
  }

  /** Takes the views out of the old value. Call it before the new value is mirrored. */
  handOver(): void {
    for (const parent of this.oldParents)
      parent.unread!.leaveCopies((child) => this.views.get(child.type ?? child.json!) === child);
  }

  /** Returns the view that shows `shared` in the new value, if it was one of the old value. */
  take(shared: object): ViewNode | undefined {
    return this.views.get(shared);
  }

  private keep(node: ViewNode): void {
    const parent = node.parent!;
    if (!node.isExposed && parent.unread?.has(node) && !this.holders.has(parent.object)) {
      node.keptBy = this.token;
      this.views.set(node.type ?? node.json!, node);
      this.oldParents.add(parent);
      return;
    }
    if (node.type && Array.isArray(node.target))
      this.ids.set(node.type, (node as ListNode).ids.slice());
    for (const child of node.children()) this.keep(child);
  }
}

/** Whether `given` is plain data with the content and key order of `node`. A view, or an array with a base, says more than that. */
function shows(node: ViewNode, given: unknown): boolean {
  // A snapshot is quicker to compare, since its parts need no lookup.
  return node.frozen && !node.isExposed
    ? hasContent(node.frozen, given, isFrozenAs)
    : hasContent(node.target, given, isShown);
}

function hasContent(
  target: object,
  given: unknown,
  isEqual: (part: unknown, given: unknown) => boolean,
): boolean {
  if (nodeOf(given)) return false;
  if (Array.isArray(target)) {
    if (!Array.isArray(given) || given.length !== target.length) return false;
    for (let at = 0; at < target.length; ++at) if (!isEqual(target[at], given[at])) return false;
    return (readings.tagOf(given)?.values ?? given) === given;
  }
  if (!isPlain(given)) return false;
  const keys = Object.keys(target);
  let at = 0;
  for (const key in given)
    if (key !== keys[at++] || !isEqual((target as Members)[key], (given as Members)[key]))
      return false;
  return at === keys.length;
}

function isFrozenAs(part: unknown, given: unknown): boolean {
  if (isScalar(part)) return part !== undefined && Object.is(part, given);
  return part instanceof Uint8Array ? part === given : hasContent(part!, given, isFrozenAs);
}

function isShown(shown: unknown, given: unknown): boolean {
  if (isScalar(shown)) return shown !== undefined && Object.is(shown, given);
  const node = nodeOf(shown);
  return node ? shows(node, given) : shown === given && shown instanceof Uint8Array;
}
