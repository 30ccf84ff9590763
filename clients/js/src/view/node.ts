// One object or array of a view: a proxy over a plain target that mirrors a Y.Map or Y.Array.
//
// Reads go straight to the target. A write changes the shared type and then the target, in one
// transaction. A node whose value was removed is detached: it keeps its content and acts as a plain
// value until it is inserted again.
import * as Y from "yjs";
import { SynclineError } from "../error.js";
import type { Conversion } from "../json.js";
import { Recorder } from "../observe/recorder.js";
import { subjects } from "../observe/subject.js";
import type { ViewTree } from "./tree.js";

export type Container = Y.Map<unknown> | Y.Array<unknown>;

/** The node behind a view, or undefined for any other value. */
export function nodeOf(value: unknown): ViewNode | undefined {
  const subject = typeof value === "object" && value !== null ? subjects.get(value) : undefined;
  return subject instanceof ViewNode ? subject : undefined;
}

export abstract class ViewNode<T extends object = object, C extends Container = Container> extends Recorder<T> {
  readonly object: T;
  declare parent: ViewNode | null;
  /** The shared type that this node mirrors. Null if the node is detached or mirrors `json`. */
  type: C | null = null;
  /** The plain JSON that this node mirrors, if another client stored it without shared types. */
  json: object | null = null;
  /** Called after each change at or below this node. */
  watchers: Set<() => void> | null = null;

  private readonly traps: ProxyHandler<T>;
  private frozen: unknown;

  constructor(
    public tree: ViewTree,
    target: T,
    traps: ProxyHandler<T>,
  ) {
    super(target);
    this.traps = Object.create(traps, { node: { value: this } });
    this.object = new Proxy(target, this.traps);
    subjects.set(this.object, this);
  }

  get attached(): boolean {
    return this.type !== null || this.json !== null;
  }

  /** Handles `view[key] = value`. */
  abstract assign(key: string, value: unknown): void;
  /** Handles `delete view[key]`. */
  abstract erase(key: string): boolean;
  /**
   * Fills the target from `source`, without records. `given` is the value that a local write
   * converted to `source`; the detached views in it are attached again.
   */
  abstract load(source: C | object, given: object | undefined): void;
  /** Updates the target from the shared type, with records. `keys` limits it to those members. */
  abstract refresh(keys?: Iterable<string | null>): void;
  /** Replaces `child` by an equal view, without records. */
  swap(child: ViewNode, replacement: ViewNode): void {
    Object.defineProperty(this.target, this.keyOf(child)!, { value: replacement.object });
  }

  /** The nodes directly below this one. */
  children(): ViewNode[] {
    return Object.values(this.target).flatMap((value) => (nodeOf(value)?.parent === this ? [nodeOf(value)!] : []));
  }

  /** Saves the live texts and XML at and below this node, whose content a removal is about to delete. */
  preserve(): void {
    for (const [key, value] of Object.entries(this.target)) {
      if (value instanceof Y.AbstractType) this.tree.preserved.set(value, value.clone());
      else this.preserveMember(key);
    }
    for (const child of this.children()) child.preserve();
  }

  /** Reads a member for a copy of this node. */
  member(key: string): unknown {
    return Reflect.get(this.target, key);
  }

  /** Ends the link to the document, here and below. */
  detach(): void {
    this.type = this.json = null;
    for (const child of this.children()) child.detach();
  }

  /** Makes this node's proxy act as that of `successor`, which has taken its place. */
  forwardTo(successor: ViewNode): void {
    for (const child of this.children()) child.forwardTo(nodeOf(Reflect.get(successor.target, this.keyOf(child)!))!);
    const to = successor.object;
    const traps: ProxyHandler<T> = {
      get: (_, key) => Reflect.get(to, key),
      set: (_, key, value) => Reflect.set(to, key, value),
      has: (_, key) => Reflect.has(to, key),
      ownKeys: () => Reflect.ownKeys(to),
      getOwnPropertyDescriptor: (_, key) => Reflect.getOwnPropertyDescriptor(to, key),
      defineProperty: (_, key, descriptor) => Reflect.defineProperty(to, key, descriptor),
      deleteProperty: (_, key) => Reflect.deleteProperty(to, key),
    };
    Object.assign(this.traps, traps);
    subjects.set(this.object, successor);
    for (const [observer, observation] of this.observations ?? []) successor.observe(observer, observation);
  }

  /** A frozen copy of the content. Parts that did not change are shared with the previous copy. */
  snapshot(): unknown {
    const { target } = this;
    const copy = (value: unknown): unknown => nodeOf(value)?.snapshot() ?? value;
    this.frozen ??= Object.freeze(
      Array.isArray(target) ? target.map(copy) : Object.fromEntries(Object.entries(target).map(([key, value]) => [key, copy(value)])),
    );
    return this.frozen;
  }

  /** The JSON pointer of this node, for messages. */
  get pointer(): string {
    return this.parent ? `${this.parent.pointer}/${this.parent.keyOf(this)}` : "";
  }

  /** Replaces the plain JSON of `child` by shared types. */
  promote(child: ViewNode): void {
    this.overwrite(String(this.keyOf(child)), child.object);
  }

  /** Stores `value` under `key`, even if an equal value is there. */
  protected abstract overwrite(key: string, value: unknown): void;

  protected abstract preserveMember(key: string): void;

  /** Converts a value that will be stored in this node. Adds this node's path to an error. */
  protected converted<R>(convert: (at: string, conversion: Conversion) => R): R {
    const conversion = (): Conversion => ({
      ancestors: new Set(this.lineage()),
      member: (holder, key) => {
        const value = nodeOf(holder)?.member(key) ?? Reflect.get(holder, key);
        return this.tree.takePreserved(value);
      },
    });
    try {
      return convert("", conversion());
    } catch (error) {
      // Finding the path takes a search in each ancestor, so it is done only now.
      if (error instanceof SynclineError && this.parent) convert(this.pointer, conversion());
      throw error;
    }
  }

  /** Detaches the view of a value that this node no longer holds. */
  protected release(value: unknown): void {
    const child = nodeOf(value);
    if (child?.parent !== this) return;
    child.parent = null;
    child.detach();
  }

  /** Drops the snapshots that contain this node, and calls their watchers. */
  protected changed(): void {
    this.frozen = undefined;
    this.parent?.changed();
    this.watchers?.forEach((watcher) => watcher());
  }

  private lineage(): object[] {
    return [this.object, ...(this.parent?.lineage() ?? [])];
  }
}

interface Traps<T extends object> extends ProxyHandler<T> {
  node: ViewNode;
}

/** The traps of every view. Each proxy's handler inherits them and adds its `node`. */
export const TRAPS: ProxyHandler<object> & ThisType<Traps<object>> = {
  set(target, key, value, receiver) {
    if (receiver !== this.node.object) return Reflect.set(target, key, value, receiver);
    this.node.assign(stringKey(key), value);
    return true;
  },
  defineProperty(target, key, descriptor) {
    const current = Reflect.getOwnPropertyDescriptor(target, key);
    const { value, writable, enumerable, configurable } = { ...current, ...descriptor };
    const ordinary = writable && (Array.isArray(target) && key === "length" ? !enumerable : enumerable && configurable);
    if (!ordinary || descriptor.get || descriptor.set) throw unsupported(`an accessor or a restricted property "${String(key)}"`);
    this.node.assign(stringKey(key), value);
    return true;
  },
  deleteProperty(_, key) {
    return typeof key === "symbol" || this.node.erase(key);
  },
  setPrototypeOf() {
    throw unsupported("a prototype");
  },
  preventExtensions() {
    throw unsupported("a frozen, sealed or non-extensible object");
  },
};

function stringKey(key: string | symbol): string {
  if (typeof key === "symbol") throw unsupported(`the key ${String(key)}`);
  return key;
}

export function unsupported(what: string): SynclineError {
  return new SynclineError(400, "malformed", `cannot share ${what}: a view holds JSON data only`);
}
