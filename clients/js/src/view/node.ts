// One object or array of a view: a proxy over a plain target that mirrors a Y.Map or Y.Array.
//
// Reads go straight to the target. A write changes the shared type and then the target, in one
// transaction. A node whose value was removed is detached: it keeps its content and acts as a plain
// value until it is inserted again.
import * as Y from "yjs";
import { malformed, undisturbed } from "../base/error.js";
import type { SynclineError } from "../base/error.js";
import type { Container, Shareable } from "../document/json.js";
import type { ViewWrite } from "./edits.js";
import type { ListNode } from "./list_node.js";
import { ProxySubject } from "./observe/proxy_subject.js";
import { Subject } from "./observe/subject.js";
import { readings } from "./readings.js";
import type { ViewTree } from "./tree.js";
import type { Unread } from "./unread.js";

/** The node behind a view, or undefined for any other value. */
export function nodeOf(value: unknown): ViewNode | undefined {
  const subject = typeof value === "object" && value !== null ? Subject.of(value) : undefined;
  return subject instanceof ViewNode ? subject : undefined;
}

/**
 * Stores `value` as a new value, where an assignment would change the old one. Other clients'
 * concurrent edits inside the old value are lost. `parent` is an object or array of a view.
 */
export function replace<T extends object, K extends keyof T>(
  parent: T,
  key: K,
  value: T[K] | Shareable,
): void {
  const node = nodeOf(parent);
  if (!node)
    throw new TypeError("replace() expects a view: pass object.value or an object or array in it");
  node.assign(String(key), value, true);
}

/** The watchers of nodes that were just detached. They are called with the next change. */
const displaced = new Set<() => void>();

export abstract class ViewNode<
  T extends object = object,
  C extends Container = Container,
> extends ProxySubject<T> {
  readonly object: T;
  declare parent: ViewNode | null;
  /** The shared type that this node mirrors. Null if the node is detached or mirrors `json`. */
  type: C | null = null;
  /** The plain JSON that this node mirrors, if another client stored it without shared types. */
  json: object | null = null;
  /** The shared type that this node mirrors or last mirrored. Null for plain JSON. */
  lastType: C | null = null;
  /** Where this node was removed, and the element that replaced it in a list. */
  former: { parent: ViewNode; key: string | null; successor?: ViewNode | undefined } | null = null;
  /** For plain JSON: the list element that it was at the last edit of its range. */
  element: { doc: Y.Doc; id: Y.ID } | null = null;
  /** Marks the last assignment that left this node in its place. */
  keptBy: symbol | null = null;
  /** Set while the reads of this node's parts are watched. */
  unread: Unread | null = null;
  /** Whether the program may have got a view at or below this node other than by reading, or a live text is there. */
  isExposed = false;
  /** The writes that last removed this node, and that last inserted a copy of it. */
  removedBy: ViewWrite | null = null;
  copiedBy: ViewWrite | null = null;
  /** Called after each change at or below this node. */
  watchers: Set<() => void> | null = null;
  /** Called after each change of this node's own members or elements. */
  listeners: Set<() => void> | null = null;

  /** Where the parent last held this node. */
  lastKey: string | number = 0;
  /** Grows with each change of this node's own members or elements. */
  revision = 0;
  /** The snapshot, while it is current. */
  frozen: object | undefined;
  /** How many values the last snapshot had, at any depth. */
  weight = 0;

  readonly traps: ProxyHandler<T>;

  constructor(
    public tree: ViewTree,
    target: T,
    traps: ProxyHandler<T>,
  ) {
    super(target);
    this.traps = Object.assign(Object.create(traps) as ProxyHandler<T>, { node: this });
    this.object = new Proxy(target, this.traps);
    this.represent(this.object);
  }

  get attached(): boolean {
    return this.type !== null || this.json !== null;
  }

  /** Handles `view[key] = value`. `whole`: the old value is replaced instead of changed. */
  abstract assign(key: string, value: unknown, whole?: boolean): void;
  /** Handles `delete view[key]`. */
  abstract erase(key: string): boolean;
  /**
   * Fills the target from `source`, without records. `given` is the value that a local write
   * converted to `source`; the detached views in it are attached again.
   */
  abstract load(source: C | object, given: object | undefined): void;
  /** Updates the target from the shared type, with records. `keys` limits it to those members. */
  abstract refresh(keys?: Iterable<string | null>): void;
  /** Reads a member or an element for a copy of this node: a live text where programs see a string. */
  abstract member(key: string | number): unknown;
  /** Stores `json` in place of the plain JSON of `child`, inside a write. Returns what updates this node once that write stands. */
  abstract storePlain(child: ViewNode, json: object): () => void;
  /** Continues what `previous`, which mirrored the same type, knows about its writers and readers. */
  abstract inherit(previous: this): void;

  /** Replaces the view under `key` by an equal one, without records. */
  swap(key: string | number, replacement: ViewNode): void {
    Object.defineProperty(this.target, key, { value: replacement.object });
    this.changed();
  }

  /** The ID of the list element of `doc` that this node is, or last was. */
  elementIn(doc: Y.Doc): Y.ID | null {
    const { lastType, parent, element } = this;
    if (lastType)
      return lastType.doc === doc && lastType.parent instanceof Y.Array ? lastType._item!.id : null;
    if (parent?.type instanceof Y.Array && parent.type.doc === doc)
      return (parent as ListNode).ids[parent.keyOf(this) as number] ?? null;
    return element?.doc === doc ? element.id : null;
  }

  /** The nodes directly below this one. */
  children(): ViewNode[] {
    const { target } = this;
    const children: ViewNode[] = [];
    const add = (value: unknown): void => {
      const child = nodeOf(value);
      if (child?.parent === this) children.push(child);
    };
    // Object.values would copy each record.
    if (Array.isArray(target)) target.forEach(add);
    else for (const key in target) add(target[key]);
    return children;
  }

  /** As `children`, each with its key. */
  entries(): [string, ViewNode][] {
    return Object.entries(this.target).flatMap(([key, value]) =>
      nodeOf(value)?.parent === this ? [[key, nodeOf(value)!]] : [],
    );
  }

  /** Makes this detached node show the value of `other`, which is detached in turn. */
  takeOver(other: ViewNode): void {
    const [{ tree, parent }, shared] = [other, other.type ?? other.json];
    other.detach();
    other.parent = null;
    for (const key of Object.keys(this.target)) Reflect.deleteProperty(this.target, key);
    tree.attach(this, shared!, parent);
    this.changed();
  }

  /** Saves the live texts and XML at and below this node, which a write is about to change or delete. */
  preserve(): void {
    if (this.tree.plan?.keeps(this)) return;
    for (const value of Array.isArray(this.target) ? this.target : Object.values(this.target)) {
      if (value instanceof Y.AbstractType)
        this.tree.preserved.set(value, { copy: value.clone(), text: String(value) });
    }
    this.preserveTexts();
    for (const child of this.children()) child.preserve();
  }

  /** Ends the link to the document, here and below. */
  detach(): void {
    if (this.tree.plan?.keeps(this)) return;
    this.tree.formerViews?.note(this);
    this.type = this.json = null;
    this.tree.edits.removed(this);
    this.watchers?.forEach((watcher) => displaced.add(watcher));
    for (const child of this.children()) child.detach();
  }

  override keyOf(child: ViewNode): string | number | undefined {
    const target = this.target as Record<string | number, unknown>;
    const { lastKey, object } = child;
    // Otherwise it may have two places, of which the first counts.
    const isUnique = this.attached && !this.tree.reordering;
    let key;
    if (Array.isArray(target))
      key = indexNear(target, object, isUnique && typeof lastKey === "number" ? lastKey : 0);
    else
      key =
        isUnique && target[lastKey] === object
          ? String(lastKey)
          : Object.keys(target).find((each) => target[each] === object);
    child.lastKey = key ?? lastKey;
    return key;
  }

  /** Makes this node's proxy act as that of `successor`, which has taken its place. */
  forwardTo(successor: ViewNode): void {
    for (const child of this.children())
      child.forwardTo(nodeOf(Reflect.get(successor.target, this.keyOf(child)!))!);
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
    successor.represent(this.object);
    for (const [observer, observation] of this.observations ?? [])
      successor.observe(observer, observation);
  }

  /** A frozen copy of the content. Parts that did not change are shared with the previous copy. */
  snapshot(): unknown {
    if (this.frozen) return this.frozen;
    const { target } = this;
    this.weight = 0;
    const copy = (value: unknown): unknown => {
      const child = nodeOf(value);
      const part = child?.snapshot() ?? value;
      this.weight += 1 + (child?.weight ?? 0);
      return part;
    };
    this.frozen = Array.isArray(target)
      ? target.map(copy)
      : Object.fromEntries(Object.entries(target).map(([key, value]) => [key, copy(value)]));
    readings.snapshotTaken(this, this.frozen);
    return Object.freeze(this.frozen);
  }

  /** The JSON pointer of this node, for messages. */
  get pointer(): string {
    return this.parent ? `${this.parent.pointer}/${this.parent.keyOf(this)}` : "";
  }

  /** Sets `isExposed`, here and above. */
  expose(): void {
    this.isExposed = true;
    if (this.parent && !this.parent.isExposed) this.parent.expose();
  }

  /** This node's proxy and those of its ancestors. */
  lineage(): object[] {
    return [this.object, ...(this.parent?.lineage() ?? [])];
  }

  protected abstract preserveTexts(): void;

  /** Detaches the view of a value that this node no longer holds, under `key` or as an element. */
  protected release(value: unknown, key: string | null = null): void {
    const child = nodeOf(value);
    if (child?.parent !== this || this.tree.plan?.keeps(child)) return;
    child.parent = null;
    child.former = { parent: this, key };
    child.detach();
  }

  /** Calls the listeners and watchers. One that throws must not keep the rest of a change from the view. */
  changed(): void {
    ++this.revision;
    this.changedWithin();
    this.listeners?.forEach(undisturbed);
  }

  /** Drops the snapshots that contain this node, and calls their watchers. */
  private changedWithin(): void {
    this.frozen = undefined;
    this.isExposed = true;
    if (this.parent) this.parent.changedWithin();
    else if (displaced.size > 0)
      for (const watcher of [...displaced]) if (displaced.delete(watcher)) undisturbed(watcher);
    this.watchers?.forEach(undisturbed);
  }
}

function indexNear(values: unknown[], value: unknown, start: number): number | undefined {
  for (let up = start, down = start - 1; up < values.length || down >= 0; ++up, --down) {
    if (up < values.length && values[up] === value) return up;
    if (down >= 0 && values[down] === value) return down;
  }
  return undefined;
}

export interface Traps<N extends ViewNode> {
  node: N;
}

/** The traps of every view. Each proxy's handler inherits them and adds its `node`. */
export const TRAPS: ProxyHandler<object> & ThisType<Traps<ViewNode>> = {
  set(target, key, value, receiver) {
    if (receiver !== this.node.object) return Reflect.set(target, key, value, receiver);
    this.node.assign(stringKey(key), value);
    if (typeof value === "object" && value !== null)
      this.node.tree.literals.link(value, Reflect.get(target, key));
    return true;
  },
  defineProperty(target, key, descriptor) {
    const current = Reflect.getOwnPropertyDescriptor(target, key);
    const { value, writable, enumerable, configurable } = { ...current, ...descriptor };
    const ordinary =
      writable &&
      (Array.isArray(target) && key === "length" ? !enumerable : enumerable && configurable);
    if (!ordinary || descriptor.get || descriptor.set)
      throw unsupported(`an accessor or a restricted property "${String(key)}"`);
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
    throw malformed(
      "a view cannot be frozen or sealed: give a library such as immer a snapshot, or a copy from toJSON()",
    );
  },
};

function stringKey(key: string | symbol): string {
  if (typeof key === "symbol") throw unsupported(`the key ${String(key)}`);
  return key;
}

export function unsupported(what: string): SynclineError {
  return malformed(`cannot share ${what}: a view holds JSON data only`);
}
