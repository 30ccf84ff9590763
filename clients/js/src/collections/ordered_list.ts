// A list whose elements keep their concurrent edits when they move. It is a map from IDs to
// { position, value }, and shares that form with the C++ and Python OrderedList.
import type { Entry } from "./hierarchy.js";
import { PositionedMap } from "./positioned_map.js";
import type { OrderedEntries } from "./positioned_map.js";

/**
 * Wraps a member of a view: `new OrderedList(object.value.cards)`. Of concurrent moves of one element,
 * one wins. Edits of its value survive a move, and a removal wins over both. An element is named by its
 * ID or its index. Calls throw 404 for an unknown one, and 422 if the member is not an object. An
 * entry without a valid position comes first if it has a value, and is ignored otherwise.
 */
export class OrderedList<T = unknown> implements Iterable<T> {
  /** @internal */
  readonly map: PositionedMap<T>;

  /** Wraps the member `key` of `parent`. If that is missing or null, the first write creates it. */
  constructor(parent: object, key: string);
  constructor(entries: OrderedEntries<T>);
  constructor(given: object, key?: string) {
    this.map = new PositionedMap(given, key, true);
  }

  get size(): number {
    return this.map.hierarchy.entries.size;
  }
  /** The IDs in order. They are stable, so they suit React keys. */
  ids(): string[] {
    return this.map.hierarchy.children(null).map(({ id }) => id);
  }
  /** The values in order. Objects among them are live. */
  values(): T[] {
    return this.ids().map((id) => this.map.entries[id]!.value);
  }
  [Symbol.iterator](): Iterator<T> {
    return this.values().values();
  }
  /** Returns -1 for an unknown ID. */
  indexOf(id: string): number {
    const { hierarchy } = this.map;
    const entry = hierarchy.entries.get(id);
    return entry ? hierarchy.indexOf(entry) : -1;
  }
  at(element: string | number): T {
    return this.map.entries[this.entryOf(element).id]!.value;
  }
  /** Replaces an element's value. */
  set(element: string | number, value: T): void {
    this.map.entries[this.entryOf(element).id]!.value = value;
  }

  /** Inserts before `index` and returns the new element's ID. With `id`, it writes nothing if that element exists. */
  insert(index: number, value: T, id?: string): string {
    return this.map.insert(null, index, value, id);
  }
  push(value: T): string {
    return this.insert(this.size, value);
  }
  /** Moves an element so that its index becomes `to`. */
  move(element: string | number, to: number): void {
    this.map.move(this.entryOf(element).id, null, to);
  }
  /** Does nothing for an unknown ID. */
  delete(element: string | number): void {
    Reflect.deleteProperty(
      this.map.entries,
      typeof element === "string" ? element : this.entryOf(element).id,
    );
  }

  private entryOf(element: string | number): Entry {
    return this.map.require(
      typeof element === "string" ? element : this.map.hierarchy.children(null)[element]?.id,
      element,
    );
  }
}
