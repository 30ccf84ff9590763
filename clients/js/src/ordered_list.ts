// A list whose elements can be moved without being duplicated. It is a map from IDs to
// { position, value }, and shares that form with the C++ OrderedList (src/object/positions.hpp).
import { SynclineError } from "./error.js";
import { isPlain } from "./json.js";
import { randomId } from "./random.js";
import { viewOfLiteral } from "./view/literals.js";

/** The stored form of an ordered list. Use it as the member's type, and `{}` as its initial value. */
export type OrderedEntries<T> = Record<string, { position: string; value: T }>;

const DIGITS = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
const POSITION = /^[0-9A-Za-z]*[1-9A-Za-z]$/;
const SALT_DIGITS = 4;

const digitAt = (position: string, index: number): number => Math.max(0, DIGITS.indexOf(position[index] ?? "0"));
const compare = (a: string, b: string): number => (a < b ? -1 : Number(a > b));

/** Returns "" for an invalid position, which sorts before all valid ones. */
function positionOf({ position }: { position?: unknown }): string {
  return typeof position === "string" && POSITION.test(position) ? position : "";
}

function isElement(entry: unknown): boolean {
  return isPlain(entry) && (Object.hasOwn(entry, "value") || positionOf(entry) !== "");
}

/** Adds or subtracts one, in a digit that lies further right the closer `from` is to that end of the range. */
function stepOutward(from: string, up: boolean): string {
  const extreme = up ? "z" : "0";
  let leading = 0;
  while (from[leading] === extreme) ++leading;
  const width = 2 * leading + 2;
  let at = width - 1;
  const stem = from.padEnd(width, "0");
  while (stem[at] === extreme) --at;
  return (stem.slice(0, at) + DIGITS.charAt(digitAt(stem, at) + (up ? 1 : -1))).padEnd(width, up ? "0" : "z");
}

/** Returns a short stem that is above `low`, and below `high` with any suffix. */
function midpoint(low: string, high: string): string {
  for (let stem = "", bounded = true; ; ) {
    const least = digitAt(low, stem.length);
    const most: number = bounded ? digitAt(high, stem.length) : DIGITS.length;
    stem += DIGITS.charAt((least + most) >> 1);
    if (most - least > 1) return stem;
    bounded = least === most;
  }
}

/** Its last digits are random, so that concurrent insertions differ. */
function positionBetween(low: string | undefined, high: string | undefined): string {
  let position = "V0";
  if (low !== undefined) position = high === undefined ? stepOutward(low, true) : midpoint(low, high);
  else if (high !== undefined) position = stepOutward(high, false);
  for (let i = 0; i < SALT_DIGITS; ++i) position += DIGITS.charAt(1 + Math.floor(Math.random() * (DIGITS.length - 1)));
  return position;
}

/**
 * Wraps a member of a view: `new OrderedList(object.value.cards)`. Of concurrent moves of one element,
 * one wins. Edits of its value survive a move, and a removal wins over both. An element is named by its
 * ID or its index. Calls throw 404 for an unknown one, and 422 if the member is not an object. An
 * entry without a valid position comes first if it has a value, and is ignored otherwise.
 */
export class OrderedList<T = unknown> implements Iterable<T> {
  constructor(private readonly entries: OrderedEntries<T>) {
    if (typeof entries !== "object" || entries === null || Array.isArray(entries)) {
      throw new SynclineError(422, "schema", "an ordered list is stored in an object: initialize the member with {}");
    }
    this.entries = viewOfLiteral(entries);
  }

  get size(): number {
    return Object.values(this.entries).filter(isElement).length;
  }
  /** The IDs in order. They are stable, so they suit React keys. */
  ids(): string[] {
    return this.sorted().map(({ id }) => id);
  }
  /** The values in order. Objects among them are live. */
  values(): T[] {
    return this.ids().map((id) => this.at(id));
  }
  [Symbol.iterator](): Iterator<T> {
    return this.values().values();
  }
  /** Returns -1 for an unknown ID. */
  indexOf(id: string): number {
    return this.ids().indexOf(id);
  }
  at(element: string | number): T {
    return this.entryOf(element).value;
  }
  /** Replaces an element's value. */
  set(element: string | number, value: T): void {
    this.entryOf(element).value = value;
  }

  /** Inserts before `index` and returns the new element's ID. */
  insert(index: number, value: T): string {
    const id = randomId().slice(0, 16);
    this.entries[id] = { position: this.positionAt(index, id), value };
    return id;
  }
  push(value: T): string {
    return this.insert(this.size, value);
  }
  /** Moves an element so that its index becomes `to`. */
  move(element: string | number, to: number): void {
    const id = this.idOf(element);
    if (this.indexOf(id) !== to) this.entryOf(id).position = this.positionAt(to, id);
  }
  /** Does nothing for an unknown ID. */
  delete(element: string | number): void {
    Reflect.deleteProperty(this.entries, typeof element === "string" ? element : this.idOf(element));
  }

  private sorted(): { id: string; position: string }[] {
    const all = Object.entries(this.entries).flatMap(([id, entry]) => (isElement(entry) ? [{ id, position: positionOf(entry) }] : []));
    return all.sort((a, b) => compare(a.position, b.position) || compare(a.id, b.id));
  }

  private idOf(element: string | number): string {
    const id = typeof element === "string" ? element : this.ids()[element];
    if (id !== undefined && Object.hasOwn(this.entries, id) && isElement(this.entries[id])) return id;
    throw new SynclineError(404, "not_found", `the ordered list has no element ${JSON.stringify(element)}`);
  }

  private entryOf(element: string | number): OrderedEntries<T>[string] {
    return this.entries[this.idOf(element)]!;
  }

  /** Returns a position behind `index` of the other elements, and behind those that share the last one's position. */
  private positionAt(index: number, id: string): string {
    const others = this.sorted().filter((other) => other.id !== id);
    if (!Number.isInteger(index) || index < 0 || index > others.length) {
      throw new SynclineError(404, "not_found", `index ${index} is out of range for the ordered list`);
    }
    const low = others[index - 1]?.position ?? "";
    return positionBetween(low || undefined, others.find(({ position }) => position > low)?.position);
  }
}
