// Keeps an empty literal that was assigned to a member or index linked to its view until the end of the
// turn, so that `(board.tags ??= []).push(tag)` is shared. Nothing intercepts writes to a literal, so it
// is compared with a copy: when its view or the document is used, and at the end of the turn.
import { equal } from "../document/content.js";
import type { Members } from "../document/content.js";
import { isContainer, isPlain } from "../document/json.js";
import { open } from "./assign/kinds.js";
import type { ListNode } from "./list_node.js";
import { nodeOf } from "./node.js";
import type { Traps, ViewNode } from "./node.js";
import type { ViewTree } from "./tree.js";

/** How many literals a use of the document compares. The others wait, so that a loop stays linear. */
const RECENT_MAX = 16;

const TRAP_NAMES = [
  "get",
  "set",
  "has",
  "ownKeys",
  "getOwnPropertyDescriptor",
  "defineProperty",
  "deleteProperty",
] as const;

/** The traps of a linked view. Each brings in the literal's changes, and then does as usual. */
const POLLING_TRAPS = Object.fromEntries(
  TRAP_NAMES.map((name) => [
    name,
    function (this: Traps<ViewNode>, ...args: unknown[]): unknown {
      this.node.tree.literals.pollNode(this.node);
      return Reflect.apply(Object.getPrototypeOf(this)[name] ?? Reflect[name], this, args);
    },
  ]),
);

interface Link {
  node: ViewNode;
  literal: object;
  /** The content that the view has received, or null for none. */
  written: object | null;
}

const views = new WeakMap<object, object>();

/** The view that an empty literal was assigned to, also after that turn. Any other value is returned as it is. */
export function viewOfLiteral<T extends object>(literal: T): T {
  return (views.get(literal) as T | undefined) ?? literal;
}

export class Literals {
  private links: Link[] = [];
  private readonly byNode = new Map<ViewNode, Link>();

  constructor(private readonly tree: ViewTree) {}

  /** Links `given`, if it is an empty literal, to the view `shown` that its assignment has made. */
  link(given: object, shown: unknown): void {
    const node = nodeOf(shown);
    if (
      !node?.attached ||
      nodeOf(given) ||
      !isContainer(given) ||
      !isEmpty(given) ||
      !Object.isExtensible(given)
    )
      return;
    views.set(given, node.object);
    if (this.links.length === 0) queueMicrotask(() => this.end());
    const link = { node, literal: given, written: null };
    this.links.push(link);
    this.byNode.set(node, link);
    Object.assign(node.traps, POLLING_TRAPS);
  }

  /** Brings in every change of every literal. */
  poll(): void {
    for (const link of this.links) this.transfer(link, true);
  }

  pollRecent(): void {
    if (this.links.length > 0)
      for (const link of this.links.slice(-RECENT_MAX)) this.transfer(link, false);
  }

  pollNode(node: ViewNode): void {
    const link = this.byNode.get(node);
    if (link) this.transfer(link, false);
  }

  private end(): void {
    this.poll();
    for (const { node } of this.links) {
      for (const name of TRAP_NAMES)
        if (node.traps[name] === POLLING_TRAPS[name])
          Reflect.set(node.traps, name, Object.getPrototypeOf(node.traps)[name]);
    }
    this.links = [];
    this.byNode.clear();
  }

  /** Without `thorough`, an array that has not shrunk is taken to have changed only at its end. */
  private transfer(link: Link, thorough: boolean): void {
    const { node, literal } = link;
    if (!link.written && isEmpty(literal)) return;
    this.tree.afterwards(() => {
      if (Array.isArray(literal))
        transferElements(literal, (link.written ??= []) as unknown[], node as ListNode, thorough);
      else
        transferMembers(
          literal as Members,
          (link.written ??= Object.create(null)) as Members,
          node,
        );
    });
  }
}

function transferElements(
  literal: unknown[],
  written: unknown[],
  node: ListNode,
  thorough: boolean,
): void {
  const appended =
    literal.length >= written.length &&
    (!thorough || written.every((value, at) => equal(value, literal[at], open)));
  const count = appended ? 0 : written.splice(0).length;
  const items = literal.slice(written.length);
  for (const item of items) written.push(copyOf(item));
  if (count > 0 || items.length > 0)
    node.spliceBy((length) => ({
      index: appended ? length : 0,
      count: Math.min(count, length),
      items,
    }));
}

function transferMembers(literal: Members, written: Members, node: ViewNode): void {
  for (const [key, value] of Object.entries(literal)) {
    if (key in written && equal(written[key], value, open)) continue;
    written[key] = copyOf(value);
    if (!Object.hasOwn(node.target, key) || !equal(Reflect.get(node.target, key), value, open))
      node.assign(key, value);
  }
  for (const key in written)
    if (!Object.hasOwn(literal, key) && Reflect.deleteProperty(written, key)) node.erase(key);
}

function isEmpty(literal: object): boolean {
  if (Array.isArray(literal)) return literal.length === 0;
  for (const key in literal) if (Object.hasOwn(literal, key)) return false;
  return true;
}

/** A view is not copied, since writing to it does not change the literal. */
function copyOf(value: unknown): unknown {
  if (nodeOf(value)) return value;
  if (Array.isArray(value)) return value.map(copyOf);
  return isPlain(value)
    ? Object.fromEntries(Object.entries(value).map(([key, item]) => [key, copyOf(item)]))
    : value;
}
