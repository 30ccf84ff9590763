// JSON values that many add and remove at once. It is a map from each element's JSON text to the element,
// and shares that form with the C++ Set and the Python SharedSet.
import { SynclineError, unshareable } from "../base/error.js";
import { isPlain } from "../document/json.js";
import { byCodePoints } from "./order.js";
import { StoredMap } from "./stored_map.js";

/** The stored form of a set. Use it as the member's type, and `{}` as its initial value. */
export type SetElements<T> = Record<string, T>;

const LONE_SURROGATE = /\p{Surrogate}/gu;

/** One text for one element, whatever order its members have. */
function keyOf(value: unknown): string {
  if (typeof value === "string") return JSON.stringify(value.replace(LONE_SURROGATE, "\ufffd"));
  if (typeof value === "number" && !Number.isFinite(value))
    throw new SynclineError(
      422,
      "schema",
      `a set compares elements as JSON, so it cannot contain ${value}`,
    );
  if (value === null || typeof value === "number" || typeof value === "boolean")
    return JSON.stringify(value);
  if (Array.isArray(value)) return `[${Array.from(value, (item) => keyOf(item ?? null)).join()}]`;
  if (!isPlain(value))
    throw unshareable(
      value === undefined ? "undefined" : `a ${(value as object).constructor.name}`,
      "",
      "the elements of a set are JSON",
    );
  const members = Object.entries(value)
    .filter(([, member]) => member !== undefined)
    .sort(([a], [b]) => byCodePoints(a, b));
  return `{${members.map(([name, member]) => `${keyOf(name)}:${keyOf(member)}`).join()}}`;
}

/**
 * Wraps a member of a view: `new SharedSet(object.value.tags)`. Elements are compared as JSON. Of a concurrent
 * addition and removal, either may win. The constructor throws 422 if the member is not an object.
 */
export class SharedSet<T = unknown> implements Iterable<T> {
  private readonly map: StoredMap<T>;

  /** Wraps the member `key` of `parent`. If that is missing or null, the first write creates it. */
  constructor(parent: object, key: string);
  constructor(elements: SetElements<T>);
  constructor(given: object, key?: string) {
    this.map = new StoredMap(given, key, "a set");
  }

  get size(): number {
    return Object.keys(this.map.members).length;
  }
  has(element: T): boolean {
    return Object.hasOwn(this.map.members, keyOf(element));
  }
  /** Writes nothing if the element is there. */
  add(element: T): this {
    const key = keyOf(element);
    if (!Object.hasOwn(this.map.members, key)) this.map.set(key, JSON.parse(key) as T);
    return this;
  }
  /** Returns whether the element was there. */
  delete(element: T): boolean {
    return this.has(element) && delete this.map.members[keyOf(element)];
  }
  /** Copies of the elements, in the order of their JSON texts. */
  values(): T[] {
    return Object.keys(this.map.members)
      .sort(byCodePoints)
      .map((key) => JSON.parse(JSON.stringify(this.map.members[key]) ?? "null") as T);
  }
  [Symbol.iterator](): Iterator<T> {
    return this.values().values();
  }
}
