// JSON to shared types and back: objects are Y.Map, arrays Y.Array, everything else stays a plain value.
import * as Y from "yjs";
import type { Json } from "./codec.js";
import { SynclineError } from "./error.js";

/** JSON, with bytes and shared types wherever they are wanted: `{notes: new Y.Text("hello")}`. */
export type Shareable =
  | Json
  | Uint8Array
  | Y.AbstractType<any>
  | readonly Shareable[]
  | { readonly [key: string]: Shareable };

/** @internal Lets a view take part in a conversion. */
export interface Conversion {
  /** The objects that will contain the value. Meeting one of them again is a cycle. */
  ancestors: Set<object>;
  /** Reads a member. A view returns a live text where programs see a string. */
  member(holder: object, key: string): unknown;
}

/**
 * Converts `value` for a Y.Map or Y.Array, so that several clients can edit it at once. Throws 400
 * for a value that cannot be shared: a Date, a Map, a function, a cycle, a bigint beyond 64 bits.
 */
export function toShared(value: Shareable): unknown {
  return convert(value, "", plainConversion());
}

/** Sets each member of `initial` in `map`. Throws 400 as toShared() does. */
export function fill(map: Y.Map<unknown>, initial: object): void {
  if (!isPlain(initial)) throw new SynclineError(400, "malformed", "invalid initial content: expected a plain object or a Y.Doc");
  const conversion = plainConversion();
  conversion.ancestors.add(initial);
  for (const [key, item] of members(initial, "", conversion)) map.set(key, item);
}

/** @internal As toShared(). `at` is the value's path, for messages. */
export function convert(value: unknown, at: string, conversion: Conversion): unknown {
  if (typeof value !== "object" || value === null) {
    if (typeof value === "function" || typeof value === "symbol") throw unshareable(`a ${typeof value}`, at);
    if (typeof value === "bigint" && BigInt.asIntN(64, value) !== value) throw unshareable("a bigint", at);
    return value;
  }
  if (value instanceof Y.AbstractType) return value.doc ? value.clone() : value; // a type has only one parent
  if (value instanceof Uint8Array) return new Uint8Array(value); // Yjs does not accept a Buffer
  if (!Array.isArray(value) && !isPlain(value)) throw unshareable(`a ${(value as object).constructor?.name || "value"}`, at);
  if (conversion.ancestors.has(value)) throw unshareable("a cycle", at, "a value must not contain itself");
  conversion.ancestors.add(value);
  const shared = Array.isArray(value)
    ? Y.Array.from(convertElements(value, at, 0, conversion) as never[])
    : new Y.Map(members(value, at, conversion));
  conversion.ancestors.delete(value);
  return shared;
}

/** @internal Converts list elements. As in JSON, holes and `undefined` become null. */
export function convertElements(values: readonly unknown[], at: string, first: number, conversion: Conversion): unknown[] {
  return Array.from(values, (value, index) => {
    if (typeof value === "bigint") throw unshareable("a bigint", `${at}/${first + index}`, "Yjs lists cannot hold one");
    return convert(value ?? null, `${at}/${first + index}`, conversion);
  });
}

/** A value as JSON. Unlike Y.Map's toJSON(), this keeps a member named "__proto__". */
export function plain(value: unknown): unknown {
  if (value instanceof Y.Map) return Object.fromEntries(Array.from(value.entries(), ([key, item]) => [key, plain(item)]));
  if (value instanceof Y.Array) return value.map(plain);
  return value instanceof Y.AbstractType ? value.toJSON() : value;
}

/** Whether `value` is an object literal, also from another realm. */
export function isPlain(value: unknown): value is object {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return false;
  const prototype = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

function plainConversion(): Conversion {
  return { ancestors: new Set(), member: (holder, key) => Reflect.get(holder, key) };
}

function members(value: object, at: string, conversion: Conversion): [string, unknown][] {
  return Object.keys(value).map((key) => [key, convert(conversion.member(value, key), `${at}/${key}`, conversion)]);
}

function unshareable(what: string, at: string, remedy = "use JSON, a Uint8Array or a Yjs type"): SynclineError {
  return new SynclineError(400, "malformed", `cannot share ${what}${at && ` at ${at}`}: ${remedy}`);
}
