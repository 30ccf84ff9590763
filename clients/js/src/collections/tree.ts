// Nodes that keep their concurrent edits when they move: cards in columns, an outline or a scene graph.
// It is a map from IDs to { position, value }, and shares that form with the C++ and Python Tree.
import type { Entry } from "./hierarchy.js";
import { PositionedMap } from "./positioned_map.js";
import type { OrderedEntries } from "./positioned_map.js";

/**
 * Wraps a member of a view, or of a snapshot: `new Tree(object.value.nodes)`. A parent is an ID, or null
 * for the top level.
 *
 * Of concurrent moves of one node, one wins. Edits of its value survive a move, and its removal wins over
 * both. A node appears at the top level if its parent is missing, and so does one node of a cycle that
 * concurrent moves have made. Reading never writes. Calls throw 404 for an unknown ID or an index out of
 * range, and 422 if the member is not an object.
 */
export class Tree<T = unknown> {
  /** @internal */
  readonly map: PositionedMap<T>;

  /** Wraps the member `key` of `parent`. If that is missing or null, the first write creates it. */
  constructor(parent: object, key: string);
  constructor(entries: OrderedEntries<T>);
  constructor(given: object, key?: string) {
    this.map = new PositionedMap(given, key, false);
  }

  /** Counts the nodes at all levels. */
  get size(): number {
    return this.map.hierarchy.entries.size;
  }
  has(id: string): boolean {
    return this.map.hierarchy.entries.has(id);
  }
  /** The IDs in order. They are stable, so they suit React keys. */
  children(parent: string | null = null): string[] {
    return this.map.hierarchy.children(this.parentNamed(parent)).map(({ id }) => id);
  }
  parent(id: string): string | null {
    return this.map.require(id).parent?.id ?? null;
  }
  /** A node's index among its siblings. */
  indexOf(id: string): number {
    return this.map.hierarchy.indexOf(this.map.require(id));
  }
  /** A node's value. An object is live, and stays with the node when that moves. */
  at(id: string): T {
    return this.map.entries[this.map.require(id).id]!.value;
  }
  /** Replaces a node's value. */
  set(id: string, value: T): void {
    this.map.entries[this.map.require(id).id]!.value = value;
  }

  /** Inserts before `index` of the children, and returns the new node's ID. With `id`, it writes nothing if that node exists. */
  insert(parent: string | null, index: number, value: T, id?: string): string {
    return this.map.insert(parent, index, value, id);
  }
  push(parent: string | null, value: T): string {
    return this.insert(parent, this.map.hierarchy.children(this.parentNamed(parent)).length, value);
  }
  /** Makes a node, with all below it, the child of `parent` at `index`. Throws 409 `cycle` if `parent` is the node or lies below it. */
  move(id: string, parent: string | null, index: number): void {
    this.map.move(id, parent, index);
  }
  /** Removes a node with all below it. Does nothing for an unknown ID. */
  delete(id: string): void {
    const entry = this.map.hierarchy.entries.get(id);
    if (entry) this.map.delete(entry);
  }

  private parentNamed(id: string | null): Entry | null {
    return id === null ? null : this.map.require(id);
  }
}
