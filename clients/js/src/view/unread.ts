// Knows which parts of a large, assigned value the program has not read. It cannot hold their views, so the next
// assignment may use them again. docs/internals/decisions/0160-unchanged-parts.md has the design.
import type { Members } from "../document/content.js";
import { nodeOf } from "./node.js";
import type { Traps, ViewNode } from "./node.js";
import { readings } from "./readings.js";
import type { ViewTree } from "./tree.js";

/** With fewer objects and arrays in a node, new views cost too little to watch its reads. */
const PARTS_MIN = 16;

const TRAP_NAMES = ["get", "getOwnPropertyDescriptor"] as const;

const WATCHING_TRAPS = Object.fromEntries(
  TRAP_NAMES.map((name) => [
    name,
    function (this: Traps<ViewNode>, ...args: [Members, string]): unknown {
      this.node.unread?.read(args[1]);
      return Reflect.apply(Object.getPrototypeOf(this)[name] ?? Reflect[name], this, args);
    },
  ]),
);

export class Unread {
  /** The views that were not read. In a detached node, also the snapshots that stand in for views. */
  private readonly parts: Set<unknown>;

  /** Starts to watch the reads of `node`, which was just filled. */
  static watch(node: ViewNode): void {
    const children = node.children();
    if (children.length >= PARTS_MIN) node.unread = new Unread(node, children);
  }

  private constructor(
    private readonly node: ViewNode,
    children: ViewNode[],
  ) {
    this.parts = new Set(children.map(({ object }) => object));
    Object.assign(node.traps, WATCHING_TRAPS);
  }

  has(child: ViewNode): boolean {
    return this.parts.has(child.object);
  }

  /** Puts snapshots in the place of the views that leave. Each becomes a view of its own when it is read. */
  leaveCopies(leaves: (child: ViewNode) => boolean): void {
    const target = this.node.target as Members;
    this.parts.clear();
    for (const key of Array.isArray(target) ? target.keys() : Object.keys(target)) {
      const child = nodeOf(target[key]);
      if (child && leaves(child)) this.parts.add((target[key] = child.snapshot()));
    }
  }

  /** Call it before the program gets the member `key`. A method may give it any part. */
  read(key: string): void {
    const target = this.node.target as Members;
    if (typeof target[key] !== "function") this.expose(target, key);
    else {
      for (const each of Object.keys(target)) this.expose(target, each);
      this.parts.clear();
    }
    if (this.parts.size === 0) this.stop();
  }

  stop(): void {
    this.node.unread = null;
    for (const name of TRAP_NAMES) delete this.node.traps[name];
  }

  private expose(target: Members, key: string): void {
    if (this.parts.delete(target[key])) target[key] = detachedView(target[key], this.node);
  }
}

/** Returns a detached view with the content of a snapshot, and any other value as it is. */
function detachedView(value: unknown, parent: ViewNode): unknown {
  const source = readings.sourceOf(value);
  if (!source) return value;
  const node = new (source.constructor as new (tree: ViewTree) => ViewNode)(parent.tree);
  node.lastType = source.lastType;
  for (const [key, part] of Object.entries(value!)) node.put(key, detachedView(part, node));
  node.parent = parent;
  return node.object;
}
