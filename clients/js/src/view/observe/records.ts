// The change records of ES7's Object.observe, and how to derive one from two property descriptors.
import type { Path } from "../../document/changes.js";

/** One change of an observed object. Records are frozen. */
export interface ChangeRecord<T extends object = object> {
  /** The object that changed. */
  readonly object: T;
  /** "add", "update", "delete", "splice", "reconfigure", "setPrototype", "preventExtensions", or a notifier's. */
  readonly type: string;
  /** The property that changed. */
  readonly name?: string | symbol;
  readonly oldValue?: unknown;
  /** The value that an "add" or "update" wrote. Not enumerable, because ES7 does not have it. */
  readonly newValue?: unknown;
  /** Where a "splice" starts. */
  readonly index?: number;
  readonly removed?: unknown[];
  readonly addedCount?: number;
  /** The elements that a "splice" inserted. Not enumerable, because ES7 does not have it. */
  readonly added?: unknown[];
  /** For deep observers: the path from the observed object to `object`. */
  readonly path?: Path;
  readonly [field: string]: unknown;
}

/** Receives the records of one turn, in the order of the changes. */
export type ObserverCallback = (records: ChangeRecord[]) => void;

/** A record without its `object`. */
export interface Fields {
  type: string;
  [field: string]: unknown;
  /** The `added` of a splice, or else the `newValue`. It stays out of enumeration, so that a record equals its ES7 form. */
  [WRITTEN]?: { value: unknown };
}

const WRITTEN = /* @__PURE__ */ Symbol("written");

/** Builds the frozen record. */
export function recordOf(object: object, fields: Fields, path?: Path): ChangeRecord {
  const record: Record<string, unknown> = { object };
  for (const name of Object.keys(fields)) record[name] = fields[name];
  if (path) record.path = path;
  const written = fields[WRITTEN];
  if (written)
    Object.defineProperty(record, fields.type === "splice" ? "added" : "newValue", written);
  return Object.freeze(record) as ChangeRecord;
}

/** Describes a new value of a data property, or returns null if it is the same. */
export function valueChange(
  name: string | symbol,
  oldValue: unknown,
  value: unknown,
): Fields | null {
  return Object.is(oldValue, value)
    ? null
    : { type: "update", name, oldValue, [WRITTEN]: { value } };
}

/** Describes the change of one property, or returns null if there is none. */
export function propertyChange(
  name: string | symbol,
  before: PropertyDescriptor | undefined,
  after: PropertyDescriptor | undefined,
): Fields | null {
  if (!before) return after ? { type: "add", name, [WRITTEN]: { value: after.value } } : null;
  const old = "value" in before ? { oldValue: before.value } : {};
  if (!after) return { type: "delete", name, ...old };
  const sameValue = "value" in after && Object.is(before.value, after.value);
  if (ATTRIBUTES.some((attribute) => before[attribute] !== after[attribute])) {
    return { type: "reconfigure", name, ...(sameValue ? {} : old) };
  }
  return "value" in after ? valueChange(name, before.value, after.value) : null;
}

const ATTRIBUTES = ["configurable", "enumerable", "writable", "get", "set"] as const;

/** Describes a splice. */
export function spliceChange(index: number, removed: unknown[], added: unknown[]): Fields {
  return { type: "splice", index, removed, addedCount: added.length, [WRITTEN]: { value: added } };
}

/** Returns the array index that a property key names, or -1. */
export function arrayIndex(key: string | symbol): number {
  if (typeof key === "symbol") return -1;
  const index = Number(key) >>> 0;
  return String(index) === key && index !== 2 ** 32 - 1 ? index : -1;
}
