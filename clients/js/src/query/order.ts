// The order of a query's entries. It equals that of src/query/order.cpp.
import { fold } from "./folding.js";

/** What the order reads of an entry. */
export interface Sorted {
  url: string;
  about: unknown;
  value: unknown;
  error?: unknown;
}

/** Undefined for a value that has no order. A string is its folded and its exact form. */
type Key = boolean | number | [string, string] | undefined;

export const isMap = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" &&
  value !== null &&
  !Array.isArray(value) &&
  !(value instanceof Uint8Array);

/** Returns the value of an attribute, such as "/title" or "owner". Undefined if it is missing. */
export function attributeOf(entry: Sorted, name: string): unknown {
  if (!name.startsWith("/")) return (entry.about as Record<string, unknown>)[name];
  let value = entry.value;
  for (const step of name.split("/").slice(1)) {
    const key = step.replace(/~1/g, "/").replace(/~0/g, "~");
    value =
      isMap(value) && Object.prototype.hasOwnProperty.call(value, key) ? value[key] : undefined;
  }
  return value;
}

/** Returns the sum for a map of numbers, such as a counter, and a number for a BigInt. */
export function comparable(value: unknown): unknown {
  if (typeof value === "bigint") return Number(value);
  if (!isMap(value)) return value;
  const parts = Object.values(value);
  if (!parts.every((part) => typeof part === "number" && !Number.isNaN(part))) return value;
  // The rounding must not depend on the order of the keys.
  return (parts as number[]).sort((a, b) => a - b).reduce((sum, part) => sum + part, 0);
}

/** Unlike `<`, it puts a surrogate pair behind U+FFFF. */
export function compareCodePoints(a: string, b: string): number {
  let at = 0;
  while (at < a.length && a[at] === b[at]) at++;
  return (a.codePointAt(at) ?? -1) - (b.codePointAt(at) ?? -1);
}

function keyOf(attribute: unknown, isExact: boolean): Key {
  const value = comparable(attribute);
  if (typeof value === "string") return [isExact ? "" : fold(value), value];
  if (typeof value === "number") return Number.isNaN(value) ? undefined : value;
  return typeof value === "boolean" ? value : undefined;
}

const KINDS = ["boolean", "number", "object"];

function compareKeys(a: Key, b: Key, direction: number): number {
  if (a === undefined || b === undefined) return Number(a === undefined) - Number(b === undefined);
  if (typeof a !== typeof b) return direction * (KINDS.indexOf(typeof a) - KINDS.indexOf(typeof b));
  if (typeof a === "object" && typeof b === "object")
    return direction * (compareCodePoints(a[0], b[0]) || compareCodePoints(a[1], b[1]));
  return direction * (Number(a > b) - Number(a < b));
}

/** The attribute that a term of `order` names. */
export const attributeIn = (term: string): string => term.replace(/^-?(exact:)?/, "");

/** Returns the comparison for a valid `order`. It assumes that an entry never changes. */
export function comparisonOf(order: readonly string[]): (a: Sorted, b: Sorted) => number {
  const terms = order.map((term) => ({
    name: attributeIn(term),
    direction: term.startsWith("-") ? -1 : 1,
    isExact: /^-?exact:/.test(term),
  }));
  const known = new WeakMap<Sorted, Key[]>();
  const keysOf = (entry: Sorted): Key[] => {
    let keys = known.get(entry);
    if (!keys) {
      keys = terms.map(({ name, isExact }) =>
        entry.error ? undefined : keyOf(attributeOf(entry, name), isExact),
      );
      known.set(entry, keys);
    }
    return keys;
  };
  return (a, b) => {
    const [first, second] = [keysOf(a), keysOf(b)];
    let result = Number(Boolean(a.error)) - Number(Boolean(b.error));
    for (let i = 0; result === 0 && i < terms.length; i++)
      result = compareKeys(first[i], second[i], terms[i]!.direction);
    return result || compareCodePoints(a.url, b.url);
  };
}
