// Compares values by their JSON content.
import { isPlain } from "./json.js";

/** Returns the content of a value that stands for another, such as a view, and any other value as it is. */
export type Open = (value: unknown) => unknown;

export type Members = Record<string, unknown>;

/** The members that can identify a record, in order of preference. */
export const KEY_NAMES = ["id", "_id", "uuid", "guid", "key"];

/** Up to this many numbers or booleans can be one value, such as a position or a colour. */
export const TUPLE_MAX = 16;

export function isTuple(list: unknown): list is unknown[] {
  return (
    Array.isArray(list) &&
    list.length <= TUPLE_MAX &&
    Array.from(list).every((item) => typeof item === "number" || typeof item === "boolean")
  );
}

export function isScalar(value: unknown): boolean {
  return typeof value !== "object" || value === null;
}

/** Returns the member `name` of a record, if it is a string or a number. */
export function keyOf(record: unknown, name: string): string | number | undefined {
  const key = isScalar(record) ? undefined : (record as Members)[name];
  return typeof key === "string" || typeof key === "number" ? key : undefined;
}

/** Compares the first key member that both records have. Returns undefined if there is none. */
export function sameKey(a: unknown, b: unknown): boolean | undefined {
  const name = KEY_NAMES.find(
    (each) => keyOf(a, each) !== undefined && keyOf(b, each) !== undefined,
  );
  return name === undefined ? undefined : keyOf(a, name) === keyOf(b, name);
}

/** The order of members does not count. In lists, holes and `undefined` equal null. */
export function equal(first: unknown, second: unknown, open: Open): boolean {
  if (Object.is(first, second)) return true;
  const a = open(first);
  const b = open(second);
  if (isScalar(a) || isScalar(b)) return Object.is(a, b);
  if (a instanceof Uint8Array)
    return (
      b instanceof Uint8Array && a.length === b.length && a.every((byte, at) => byte === b[at])
    );
  if (Array.isArray(a)) {
    if (!Array.isArray(b) || a.length !== b.length) return false;
    for (let at = 0; at < a.length; ++at)
      if (!equal(a[at] ?? null, b[at] ?? null, open)) return false;
    return true;
  }
  if (!isPlain(a) || !isPlain(b)) return a === b;
  const keys = Object.keys(a);
  return (
    keys.length === Object.keys(b).length &&
    keys.every(
      (key) => Object.hasOwn(b, key) && equal((a as Members)[key], (b as Members)[key], open),
    )
  );
}

/** Whether no two elements are equal. */
export function areDistinct(list: unknown[], open: Open): boolean {
  const seen = new Set<string>();
  return list.every((value) => seen.size < seen.add(fingerprint(value, open)).size);
}

/** Returns a string that equal values share. */
export function fingerprint(given: unknown, open: Open): string {
  const value = open(given);
  if (typeof value === "string") return JSON.stringify(value);
  if (isScalar(value)) return String(value ?? null);
  if (Array.isArray(value))
    return `[${Array.from(value, (item) => fingerprint(item, open)).join()}]`;
  if (!isPlain(value)) return value instanceof Uint8Array ? `<${value.join()}>` : "?";
  return `{${Object.keys(value)
    .sort()
    .map((key) => JSON.stringify(key) + fingerprint((value as Members)[key], open))
    .join()}}`;
}
