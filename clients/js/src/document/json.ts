// JSON to shared types and back: objects are Y.Map, arrays Y.Array, everything else stays a plain value.
import * as Y from "yjs";
import { fromTyped, isTyped } from "./typed.js";
import type { JsonInput } from "../protocol/codec.js";
import { SynclineError } from "../base/error.js";

/** JSON, with bytes and shared types wherever they are wanted: `{notes: new Y.Text("hello")}`. */
export type Shareable = JsonInput | bigint;

/** @internal Lets views and stored kinds take part in a conversion. */
export interface Conversion {
  /** The objects that will contain the value. Meeting one of them again is a cycle. */
  ancestors: Set<object>;
  /** Converts a member or an element. */
  part(holder: object, key: string | number, at: string): unknown;
}

/** @internal The maps and lists that were converted without content. */
export const createdEmpty = new WeakSet<object>();

/**
 * Converts `value` for a Y.Map or Y.Array, so that several clients can edit it at once. Throws 400
 * for a value that cannot be shared: a Date, a Map, a function, a cycle, a bigint beyond 64 bits.
 */
export function toShared(value: Shareable): unknown {
  return convertTyped(value, "", plainConversion());
}

/** Returns a new Y.Text, typed as the string that a view shows for it: `board.notes = liveText("Our plan")`. */
export function liveText(content = ""): string {
  return new Y.Text(content) as unknown as string;
}

/** Sets each member of `initial` in `map`. Throws 400 as toShared() does. */
export function fill(map: Y.Map<unknown>, initial: object): void {
  if (!isPlain(initial)) throw new SynclineError(400, "malformed", "invalid initial content: expected a plain object or a Y.Doc");
  const conversion = plainConversion();
  conversion.ancestors.add(initial);
  for (const [key, item] of members(initial, "", conversion)) map.set(key, item);
}

/** @internal As toShared(), but `value` itself is no typed form. `at` is its path, for messages. */
export function convert(value: unknown, at: string, conversion: Conversion): unknown {
  if (value instanceof Y.AbstractType) return value.doc ? value.clone() : value; // a type has only one parent
  if (!isContainer(value)) return leaf(value, at);
  enter(value, at, conversion.ancestors);
  const parts = Array.isArray(value) ? Array.from(value, (_, index) => element(conversion.part(value, index, `${at}/${index}`), `${at}/${index}`)) : members(value, at, conversion);
  conversion.ancestors.delete(value);
  const shared = Array.isArray(value) ? Y.Array.from(parts as never[]) : new Y.Map(parts as [string, unknown][]);
  if (parts.length === 0) createdEmpty.add(shared);
  return shared;
}

/** @internal Checks a converted list element. As in JSON, `undefined` becomes null. */
export function element(shared: unknown, at: string): unknown {
  if (typeof shared === "bigint") throw unshareable("a bigint", at, "Yjs lists cannot hold one");
  return shared ?? null;
}

/**
 * @internal Copies `value` for storing as one plain Yjs value. Throws 400 as toShared() does, and for
 * a shared type in it. `literal`: a typed form is ordinary data.
 */
export function toPlain(value: unknown, at: string, literal = false, ancestors = new Set<object>()): unknown {
  if (value instanceof Y.AbstractType || (!literal && isTyped(value))) {
    throw unshareable("a shared type", at, "it would be inside a plain value; use replace() to change that value's kind");
  }
  if (!isContainer(value)) return leaf(value, at);
  enter(value, at, ancestors);
  const part = (item: unknown, key: string | number): unknown => toPlain(item, `${at}/${key}`, literal, ancestors);
  const copy = Array.isArray(value)
    ? Array.from(value, (item, index) => part(item ?? null, index))
    : Object.fromEntries(Object.entries(value).map(([key, item]) => [key, part(item, key)]));
  ancestors.delete(value);
  return copy;
}

/** @internal Whether `value` is an array or an object literal. */
export function isContainer(value: unknown): value is object {
  return Array.isArray(value) || isPlain(value);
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

function convertTyped(value: unknown, at: string, conversion: Conversion): unknown {
  return isTyped(value) ? fromTyped(value, at) : convert(value, at, conversion);
}

function plainConversion(): Conversion {
  const conversion: Conversion = { ancestors: new Set(), part: (holder, key, at) => convertTyped(Reflect.get(holder, key), at, conversion) };
  return conversion;
}

function members(value: object, at: string, conversion: Conversion): [string, unknown][] {
  return Object.keys(value).map((key) => [key, conversion.part(value, key, `${at}/${key}`)]);
}

function leaf(value: unknown, at: string): unknown {
  if (typeof value === "function" || typeof value === "symbol") throw unshareable(`a ${typeof value}`, at);
  if (typeof value === "bigint" && BigInt.asIntN(64, value) !== value) throw unshareable("a bigint", at);
  if (value instanceof Uint8Array) return new Uint8Array(value); // Yjs does not accept a Buffer
  if (typeof value === "object" && value !== null) throw unshareable(`a ${value.constructor?.name || "value"}`, at);
  return value;
}

function enter(container: object, at: string, ancestors: Set<object>): void {
  if (ancestors.has(container)) throw unshareable("a cycle", at, "a value must not contain itself");
  ancestors.add(container);
}

/** @internal */
export function unshareable(what: string, at: string, remedy = "use JSON, a Uint8Array or a Yjs type"): SynclineError {
  return new SynclineError(400, "malformed", `cannot share ${what}${at && ` at ${at}`}: ${remedy}`);
}
