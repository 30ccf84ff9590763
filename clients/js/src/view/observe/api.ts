// The functions of ES7's Object.observe. Their TypeErrors keep V8's wording, which existing code matches.
import { notify } from "./audience.js";
import { Observer } from "./delivery.js";
import { recordWith } from "./proxy_subject.js";
import { RawSubject } from "./raw.js";
import { Recorder } from "./recorder.js";
import type { ObserverCallback } from "./records.js";
import { Subject } from "./subject.js";

const OBJECT_TYPES = [
  "add",
  "update",
  "delete",
  "reconfigure",
  "setPrototype",
  "preventExtensions",
];
const ARRAY_TYPES = ["add", "update", "delete", "splice"];

/** The third argument of `Object.observe`, as an alternative to a list of record types. */
export interface ObserveOptions {
  /** The record types to deliver. By default all built-in types, but "splice" only with `deep`. */
  acceptTypes?: readonly string[];
  /** Also reports the changes of nested objects, each with its `path`. Needs a view or an observable. */
  deep?: boolean;
}

/** Sends synthetic records to the observers of one object. */
export interface Notifier {
  /** Queues a copy of `record`, with `object` set to the notifier's object. */
  notify(record: { type: string; [field: string]: unknown }): void;
  /**
   * Runs `change` as one change of `type`. Observers that accept `type` receive one record, with the
   * fields of the object that `change` returns. Other observers receive the individual changes.
   */
  performChange(type: string, change: () => object | void, thisArg?: unknown): void;
}

const notifiers = new WeakMap<object, Notifier>();

/** Calls `callback` in a microtask with the changes of `object`. Observing again replaces `accept`. */
export function observe<T extends object>(
  object: T,
  callback: ObserverCallback,
  accept?: readonly string[] | ObserveOptions,
): T {
  requireObject(object, "observe");
  requireFunction(callback, "observe");
  if (Object.isFrozen(callback))
    throw new TypeError("Object.observe cannot deliver to a frozen function object");
  if (accept !== undefined && Object(accept) !== accept) {
    throw new TypeError("Third argument to Object.observe must be an array of strings.");
  }
  const options = (
    accept && "length" in accept ? { acceptTypes: accept } : (accept ?? {})
  ) as ObserveOptions;
  const { deep = false, acceptTypes = deep ? [...OBJECT_TYPES, "splice"] : OBJECT_TYPES } = options;
  const subject = subjectOf(object);
  if (deep && subject instanceof RawSubject) {
    throw new TypeError(
      "Object.observe cannot observe a raw object deeply: wrap it with observable()",
    );
  }
  recordWith(Recorder);
  subject.observe(Observer.of(callback), {
    accept: new Set(Array.from(acceptTypes, String)),
    deep,
  });
  return object;
}

/** Ends an observation. Records that are already queued are still delivered. */
export function unobserve<T extends object>(object: T, callback: ObserverCallback): T {
  requireObject(object, "unobserve");
  requireFunction(callback, "unobserve");
  const observer = Observer.find(callback);
  if (observer) Subject.of(object)?.unobserve(observer);
  return object;
}

/** Observes an array with "splice" records in place of the changes of its indexes and length. */
export function observeArray<T extends object>(array: T, callback: ObserverCallback): T {
  return observe(array, callback, ARRAY_TYPES);
}

/** Delivers the pending records of `callback` now, until it has none left. */
export function deliverChangeRecords(callback: ObserverCallback): void {
  requireFunction(callback, "deliverChangeRecords");
  const observer = Observer.find(callback);
  if (!observer) return;
  do RawSubject.compareFor(observer);
  while (observer.deliver());
}

/** Returns the notifier of `object`, or null if the object is frozen. */
export function getNotifier(object: object): Notifier | null {
  requireObject(object, "getNotifier");
  if (Object.isFrozen(object)) return null;
  const notifier = notifiers.get(object) ?? notifierOf(subjectOf(object));
  notifiers.set(object, notifier);
  return notifier;
}

function notifierOf(subject: Subject): Notifier {
  const send = (type: string, source: object): void => {
    const fields: Record<string, unknown> = {};
    for (const name in source) if (name !== "object") fields[name] = Reflect.get(source, name);
    notify(subject, { ...fields, type });
  };
  return {
    notify(record) {
      const type: unknown = record.type;
      if (typeof type !== "string")
        throw new TypeError("Invalid changeRecord with non-string 'type' property");
      if (subject instanceof RawSubject) subject.compare(); // earlier changes come first
      send(type, record);
    },
    performChange(type, change, thisArg) {
      if (typeof type !== "string") throw new TypeError("Invalid non-string changeType");
      if (typeof change !== "function") throw new TypeError("Cannot perform non-function");
      const result = subject.perform(type, () => change.call(thisArg));
      if (typeof result === "object" && result !== null) send(type, result);
    },
  };
}

function subjectOf(object: object): Subject {
  const subject = Subject.of(object) ?? new RawSubject(object);
  subject.represent(object);
  return subject;
}

function requireObject(value: unknown, action: string): void {
  if (Object(value) !== value) throw new TypeError(`Object.${action} cannot ${action} non-object`);
}

function requireFunction(value: unknown, action: string): void {
  if (typeof value !== "function")
    throw new TypeError(`Object.${action} cannot deliver to non-function`);
}
