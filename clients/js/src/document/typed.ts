// The typed form: JSON whose "$type" names the Yjs kind to store, such as {"$type": "text", "text": "abc"}.
import { equalityDeep } from "lib0/function";
import * as Y from "yjs";
import { SynclineError } from "../base/error.js";
import { isPlain, toPlain } from "./json.js";
import type { Members } from "./content.js";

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
  throw new SynclineError(
    400,
    "malformed",
    `invalid "${name}" in the typed form "${form.$type}"${at && ` at ${at}`}`,
  );
}

function isString(value: unknown): value is string {
  return typeof value === "string";
}
