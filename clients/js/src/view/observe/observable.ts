// Observables: proxies that give exact change records for objects that are not shared.
import { isPlain } from "../../document/json.js";
import { notify } from "./audience.js";
import { ProxySubject } from "./proxy_subject.js";
import { RawSubject } from "./raw.js";
import { spliceChange } from "./records.js";
import { SPLICES } from "./splices.js";
import { Subject } from "./subject.js";

type Method = (this: unknown, ...args: unknown[]) => unknown;

const byTarget = new WeakMap<object, Observable>();

/**
 * Wraps `value` so that `Object.observe` reports each of its changes exactly, without polling.
 * Nested plain objects and arrays are wrapped when they are read. Writes reach `value`, but writes
 * to `value` itself are not reported. Views and observables are returned as they are.
 */
export function observable<T extends object>(value: T): T {
  if (Object(value) !== value)
    throw new TypeError(`observable() expects an object, got ${String(value)}`);
  return (isProxy(value) ? value : (byTarget.get(value) ?? new Observable(value)).object) as T;
}

function isProxy(value: object): boolean {
  const subject = Subject.of(value);
  return subject !== undefined && !(subject instanceof RawSubject);
}

class Observable extends ProxySubject {
  /** Replacements for the array methods that are reported as one splice, by the native method. */
  private static readonly methods = new Map<unknown, Method>(
    [...SPLICES].map(([name, spliceOf]) => {
      const native = Reflect.get(Array.prototype, name) as Method;
      const method: Method = function (...args) {
        const subject = Subject.of(this as object);
        if (!(subject instanceof Observable) || !subject.observed) return native.apply(this, args);
        const { index, count, items } = spliceOf((this as unknown[]).length, args);
        const removed = (this as unknown[]).slice(index, index + count);
        const result = subject.perform("splice", () => native.apply(this, args));
        const added = items.map((item) => subject.present(item));
        if (count > 0 || added.length > 0) notify(subject, spliceChange(index, removed, added));
        return result;
      };
      return [native, method];
    }),
  );

  readonly object: object;

  constructor(target: object) {
    super(target);
    this.object = new Proxy(target, {
      get: (_, key, receiver) => this.read(key, receiver),
      defineProperty: (_, key, descriptor) => this.define(key, descriptor),
      deleteProperty: (_, key) => this.remove(key),
      setPrototypeOf: (_, prototype) => this.setPrototype(prototype),
      preventExtensions: () => this.preventExtensions(),
    });
    byTarget.set(target, this);
    this.represent(this.object);
  }

  override present(value: unknown): unknown {
    return Array.isArray(value) || isPlain(value) ? observable(value) : value;
  }

  keyOf(child: Subject): string | number | undefined {
    const holds = (value: unknown): boolean => this.present(value) === child.object;
    if (!Array.isArray(this.target))
      return Object.keys(this.target).find((key) =>
        holds(Reflect.getOwnPropertyDescriptor(this.target, key)?.value),
      );
    const index = this.target.findIndex(holds);
    return index < 0 ? undefined : index;
  }

  private read(key: string | symbol, receiver: unknown): unknown {
    const value: unknown = Reflect.get(this.target, key, receiver);
    if (typeof value === "function") return Observable.methods.get(value) ?? value;
    if (typeof value !== "object") return value;
    const own = Reflect.getOwnPropertyDescriptor(this.target, key);
    // A proxy must return the very value of a frozen property.
    if (!own || (own.writable === false && !own.configurable)) return value;
    const wrapped = this.present(value);
    const child = Subject.of(wrapped as object);
    if (child instanceof Observable && !isWithin(this, child)) child.parent = this;
    return wrapped;
  }

  private setPrototype(prototype: object | null): boolean {
    const oldValue = Reflect.getPrototypeOf(this.target);
    if (!Reflect.setPrototypeOf(this.target, prototype)) return false;
    if (oldValue !== prototype) notify(this, { type: "setPrototype", name: "__proto__", oldValue });
    return true;
  }

  private preventExtensions(): boolean {
    const wasExtensible = Reflect.isExtensible(this.target);
    if (!Reflect.preventExtensions(this.target)) return false;
    if (wasExtensible) notify(this, { type: "preventExtensions" });
    return true;
  }
}

function isWithin(subject: Subject | null, ancestor: Subject): boolean {
  return subject !== null && (subject === ancestor || isWithin(subject.parent, ancestor));
}
