// Edits that the hub makes in one step: Syncer.edit, and the conditional writes built on it.
import * as Y from "yjs";
import { malformed, refuseUnknown, SynclineError } from "../base/error.js";
import type { EditOp, Json, Message } from "../protocol/codec.js";
import type { Requests } from "../protocol/requests.js";
import { isContainer, toPlain } from "../document/json.js";

export interface EditResult {
  /** One for each kind of content in an editor's document that the hub could not keep as given. They are also logged. */
  warnings: string[];
}

/** The result of an edit with a `base`, or with an operation other than `set`, `replace`, `text` and `delete`. */
export interface ConditionalEditResult extends EditResult {
  /** One for each operation: the value after `increment`, and the value that `get` found, or undefined. Null for the others. */
  results: (Json | undefined)[];
}

/**
 * A `Promise<T>` that also passes for a `Promise<void>`, which `edit` once returned. A program can neither test nor spread
 * `T & void`, so `Void` is `void` only where the context asks for that. The overloads that take `never` cannot be called.
 * They make the two types of promise assignable to each other.
 */
export interface EditPromise<T> extends Promise<T> {
  /* eslint-disable @typescript-eslint/no-explicit-any -- as in Promise */
  then(onResult: never, onError: never): Promise<any>;
  then<A = T, B = never>(
    onResult?: ((result: T) => A | PromiseLike<A>) | null,
    onError?: ((error: any) => B | PromiseLike<B>) | null,
  ): Promise<A | B>;
  catch(onError: never): Promise<any>;
  catch<B = never, Void = unknown>(
    onError?: ((error: any) => B | PromiseLike<B>) | null,
  ): Promise<(T & Void) | B>;
  finally(onEnd: never): Promise<any>;
  finally<Void = unknown>(onEnd?: (() => void) | null): Promise<T & Void>;
  /* eslint-enable @typescript-eslint/no-explicit-any */
}

/** An operation that every hub knows. */
export interface PlainEditOp extends EditOp {
  op: "set" | "delete" | "text" | "replace" | "set_data" | "replace_data";
  base?: never;
}

export interface Edited extends ConditionalEditResult {
  /** The number of the object's newest update, or 0. */
  seq: number;
}

const CONDITIONAL = new Set(["add", "merge", "increment", "test", "get", "move", "copy"]);
const TAKES_TYPED_FORMS = new Set(["set", "replace", "add", "merge"]);

export function isConditional(ops: EditOp[]): boolean {
  return ops.some(({ op, base }) => base !== undefined || CONDITIONAL.has(op));
}

export function mayWrite(ops: EditOp[]): boolean {
  return ops.some(({ op }) => op !== "test" && op !== "get");
}

/** Sends one edit. One that may write is never sent twice. `check` gets the valid operations on JSON, and may throw. */
export async function sendEdit(
  requests: Requests,
  url: string,
  place: { root: string; kind: string },
  operations: EditOp[],
  typedForms: boolean,
  check?: (operations: EditOp[]) => void,
): Promise<Edited> {
  const named = (ops: EditOp[]): EditOp[] =>
    typedForms || place.kind.startsWith("as:") ? ops : ops.map(withoutTypedForms);
  if (!Array.isArray(operations)) throw malformed("edit() takes a list of operations");
  const given = operations.map(checked);
  if (!place.kind.startsWith("as:")) check?.(given);
  if (!isConditional(given)) {
    const answer = await requests.send(
      { type: "edit", url, ...place, ops: named(given) },
      { unknownOutcome: "message" },
    );
    return {
      results: [],
      warnings: answer.type === "done_with_warnings" ? answer.warnings : [],
      seq: 0,
    };
  }
  const ops = named(given.map(complete)) as Required<EditOp>[];
  return readAnswer(
    await requests.send(
      { type: "conditional_edit", url, ...place, ops },
      mayWrite(given) ? { unknownOutcome: "reason" } : { repeatable: true },
    ),
  );
}

/** Returns the variant of an operation that stores a "$type" member as data. */
export function withoutTypedForms(one: EditOp): EditOp {
  return TAKES_TYPED_FORMS.has(one.op) ? { ...one, op: `${one.op}_data` as EditOp["op"] } : one;
}

/** Returns the operation with plain values. Throws 400 for a missing member, and for a value such as a Date, which would arrive as `{}`. */
export function checked(operation: EditOp): EditOp {
  const { op, pointer, from, value, base } = operation;
  const needs = (name: string): never => {
    throw malformed(`the operation "${op}" needs "${name}"`);
  };
  if (typeof pointer !== "string") needs("pointer");
  if ((op === "move" || op === "copy") && typeof from !== "string") needs("from");
  if (TAKES_TYPED_FORMS.has(op) && !("value" in operation)) needs("value");
  const plain = (given: unknown): Json => toPlain(withoutClasses(given), pointer, true) as Json;
  return {
    ...operation,
    ...(value !== undefined && { value: plain(value) }),
    ...(base !== undefined && { base: plain(base) }),
  };
}

/** Copies `value`, with the data members of each class instance as a plain object. A cycle stays one. */
function withoutClasses(value: unknown, copies = new Map<unknown, object>()): unknown {
  const isObject =
    Object.prototype.toString.call(value) === "[object Object]" &&
    !(value instanceof Y.AbstractType);
  if (copies.has(value) || !(isObject || Array.isArray(value))) return copies.get(value) ?? value;
  const copy = Array.isArray(value) ? new Array(value.length) : Object.create(null);
  copies.set(value, copy);
  for (const [key, member] of Object.entries(value as object)) {
    if (typeof member !== "function" || isContainer(value))
      copy[key] = withoutClasses(member, copies);
  }
  return copy;
}

/** Gives an operation all members of the wire. Throws 400 for one that is misspelt. */
export function complete({ op, pointer, value, from, base, ...rest }: EditOp): EditOp {
  refuseUnknown(rest);
  return {
    op,
    pointer,
    value: op === "increment" ? (value ?? 1) : value,
    from: from ?? "",
    base,
  } as EditOp;
}

function readAnswer(answer: Message): Edited {
  const fields = answer.type === "value" ? (answer.value as Record<string, Json> | null) : null;
  if (!Array.isArray(fields?.results))
    throw new SynclineError(500, "internal", `unexpected answer "${answer.type}" to an edit`);
  return fields as unknown as Edited;
}
