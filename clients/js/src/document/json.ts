// JSON to shared types and back: objects are Y.Map, arrays Y.Array, everything else stays a plain value.
import { equalityDeep } from "lib0/function";
import * as Y from "yjs";
import { malformed, unshareable } from "../base/error.js";
import type { JsonInput } from "../protocol/codec.js";
import type { Members } from "./content.js";
import { addTrait } from "./traits.js";

/** JSON, with bytes and shared types wherever they are wanted: `{notes: new Y.Text("hello")}`. */
export type Shareable = JsonInput | bigint;

/** @internal A shared type that a view shows as an object or an array. */
export type Container = Y.Map<unknown> | Y.Array<unknown>;

/** @internal Lets views and stored kinds take part in a conversion. */
export interface Conversion {
  /** The objects that will contain the value. Meeting one of them again is a cycle. */
  ancestors: Set<object>;
  /** Converts a member or an element. */
  part(holder: object, key: string | number, at: string): unknown;
}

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
  if (!isPlain(initial)) throw malformed("invalid initial content: expected a plain object or a Y.Doc");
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
  if (parts.length === 0) addTrait(shared, "created empty");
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
  // Yjs accepts neither a Buffer nor the bytes of another realm.
  if (ArrayBuffer.isView(value) && (value as Uint8Array)[Symbol.toStringTag] === "Uint8Array") return new Uint8Array(value as Uint8Array);
  if (typeof value === "object" && value !== null) throw unshareable(`a ${value.constructor?.name || "value"}`, at);
  return value;
}

function enter(container: object, at: string, ancestors: Set<object>): void {
  if (ancestors.has(container)) throw unshareable("a cycle", at, "a value must not contain itself");
  ancestors.add(container);
}

// ---- The typed form: JSON whose "$type" names the Yjs kind to store, such as {"$type": "text", "text": "abc"} ----

export type TypedForm = Members & { $type: string };

/** The members that each kind may have. */
const KINDS = new Map([
  ["value", ["value"]],
  ["doc", ["guid", "options"]],
  ["map", ["entries"]],
  ["array", ["values"]],
  ["text", ["attributes", "delta", "text"]],
  ["xml-text", ["attributes", "delta", "text"]],
  ["xml-element", ["name", "attributes", "children"]],
  ["xml-fragment", ["children"]],
  ["xml-hook", ["name", "entries"]],
]);

let namesKinds = true;

/** Runs `body`, in which all typed forms are ordinary data unless `enabled`. */
export function withTypedForms<R>(enabled: boolean, body: () => R): R {
  const outer = namesKinds;
  namesKinds = enabled;
  try {
    return body();
  } finally {
    namesKinds = outer;
  }
}

/** An object with an unknown "$type", or with further members, is ordinary data. */
export function isTyped(value: unknown): value is TypedForm {
  const members =
    namesKinds &&
    typeof value === "object" &&
    value !== null &&
    KINDS.get((value as TypedForm).$type);
  return (
    !!members &&
    isPlain(value) &&
    Object.keys(value).every((key) => key === "$type" || members.includes(key))
  );
}

/** Builds what `form` describes. Inside it, JSON without "$type" is a plain value. Throws 400. */
export function fromTyped(form: unknown, at: string): unknown {
  if (!isTyped(form)) return toPlain(form, at);
  const entries = (name: string): [string, never][] =>
    Object.entries(member(form, name, isPlain, at, {})).map(([key, value]) => [
      key,
      fromTyped(value, `${at}/${key}`) as never,
    ]);
  const elements = (name: string): never[] =>
    Array.from(
      member(form, name, Array.isArray, at, []),
      (value, index) => fromTyped(value ?? null, `${at}/${index}`) as never,
    );
  switch (form.$type) {
    case "value":
      return toPlain(form.value ?? null, at, true);
    case "doc":
      return new Y.Doc({
        ...member(form, "options", isPlain, at, {}),
        guid: member(form, "guid", isString, at),
      });
    case "map":
      return new Y.Map(entries("entries"));
    case "array":
      return Y.Array.from(elements("values"));
    case "xml-hook": {
      const hook = new Y.XmlHook(member(form, "name", isString, at));
      for (const [key, value] of entries("entries")) hook.set(key, value);
      return hook;
    }
    case "text":
    case "xml-text": {
      const text = form.$type === "text" ? new Y.Text() : new Y.XmlText();
      text.applyDelta(
        deltaOf(form, at).map((run) => ({ ...run, insert: fromTyped(run.insert, at) })),
      );
      for (const [key, value] of entries("attributes")) text.setAttribute(key, value);
      return text;
    }
    default: {
      const node =
        form.$type === "xml-element"
          ? new Y.XmlElement(member(form, "name", isString, at))
          : new Y.XmlFragment();
      if (node instanceof Y.XmlElement)
        for (const [key, value] of entries("attributes")) node.setAttribute(key, value);
      node.insert(0, elements("children"));
      return node;
    }
  }
}

/** The JSON that a map, array, text or value form stands for. Its parts keep their kinds. Other forms are returned as they are. */
export function contentOfTyped(form: TypedForm): unknown {
  const explicit = (value: unknown): unknown =>
    typeof value !== "object" || value === null || isTyped(value)
      ? value
      : { $type: "value", value };
  const { $type, entries = {}, values = [], delta = [{ insert: form.text ?? "" }] } = form;
  if ($type === "value") return form.value;
  if ($type === "map" && isPlain(entries))
    return Object.fromEntries(
      Object.entries(entries).map(([key, value]) => [key, explicit(value)]),
    );
  if ($type === "array" && Array.isArray(values)) return values.map(explicit);
  if ($type === "text" && Array.isArray(delta))
    return delta.map((run) => (isString(run?.insert) ? run.insert : "\ufffc")).join("");
  return form;
}

/** Whether `stored` already is what `form` describes. */
export function describes(form: TypedForm, stored: unknown, at: string): boolean {
  const built = fromTyped(form, at);
  if (built instanceof Y.AbstractType) new Y.Doc().getMap().set("", built); // a type is readable only in a document
  return equalityDeep(outline(built), outline(stored));
}

function outline(value: unknown): unknown {
  if (value instanceof Y.Doc) return ["doc", value.guid];
  if (!(value instanceof Y.AbstractType)) return ["value", value];
  const members = [...value._map]
    .filter(([, item]) => !item.deleted)
    .map(([key, item]) => [key, outline(item.content.getContent().at(-1))]);
  const parts =
    value instanceof Y.Text
      ? value.toDelta().map((run: Members) => [outline(run.insert), run.attributes])
      : Y.Array.prototype.toArray.call(value).map(outline);
  return [
    value.constructor.name,
    (value as Y.XmlElement).nodeName ?? (value as Y.XmlHook).hookName,
    Object.fromEntries(members),
    parts,
  ];
}

function deltaOf(form: TypedForm, at: string): Members[] {
  const isDelta = (delta: unknown): delta is Members[] =>
    Array.isArray(delta) &&
    delta.every(
      (run) => (isString(run?.insert) || isPlain(run?.insert)) && isPlain(run.attributes ?? {}),
    );
  return member(form, "delta", isDelta, at, [{ insert: member(form, "text", isString, at, "") }]);
}

function member<T>(
  form: TypedForm,
  name: string,
  isValid: (value: unknown) => value is T,
  at: string,
  fallback?: T,
): T {
  const value = form[name] ?? fallback;
  if (isValid(value)) return value;
  throw malformed(`invalid "${name}" in the typed form "${form.$type}"${at && ` at ${at}`}`,
  );
}

function isString(value: unknown): value is string {
  return typeof value === "string";
}
