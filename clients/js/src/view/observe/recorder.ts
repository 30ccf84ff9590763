// Changes the target of a proxy and reports each change with the records that ES7 specifies.
// Views and observables make all of their changes through this class.
import { arrayIndex, propertyChange, spliceChange, valueChange } from "./records.js";
import { Subject } from "./subject.js";

/** Elements per native call, far below the engines' limits on arguments. */
const SPREAD_MAX = 10_000;

export abstract class Recorder<T extends object = object> extends Subject {
  constructor(readonly target: T) {
    super();
  }

  /** As Reflect.defineProperty. A change of an array's length is also a splice. */
  protected define(key: string | symbol, descriptor: PropertyDescriptor): boolean {
    const { target } = this;
    if (!this.observed) return Reflect.defineProperty(target, key, descriptor);
    if (!Array.isArray(target)) return this.defineOwn(key, descriptor);
    const { length } = target;
    if (key !== "length" && arrayIndex(key) < length) return this.defineOwn(key, descriptor);

    const cut = key === "length" && "value" in descriptor ? target.slice(descriptor.value) : [];
    const defined = this.perform("splice", () =>
      key === "length" ? this.resize(descriptor) : this.append(key, descriptor),
    );
    if (target.length === length) return defined;
    const removed = this.presentAll(cut.slice(cut.length - Math.max(0, length - target.length)));
    this.notify(
      spliceChange(Math.min(length, target.length), removed, this.presentAll(target.slice(length))),
    );
    return defined;
  }

  /** Writes an ordinary data property. */
  protected put(key: string, value: unknown): void {
    const { observed } = this;
    const target = this.target as Record<string, unknown>;
    // Assignment is several times faster than definition, but "__proto__" would reach a setter.
    if (key === "__proto__" || (observed && !Object.hasOwn(target, key)))
      return void this.define(key, { value, writable: true, enumerable: true, configurable: true });
    const change = observed && valueChange(key, target[key], value);
    target[key] = value;
    if (change) this.notify(change);
  }

  /** As Reflect.deleteProperty. */
  protected remove(key: string | symbol): boolean {
    const before = this.describe(key);
    if (!Reflect.deleteProperty(this.target, key)) return false;
    this.report(key, before);
    return true;
  }

  /** As Array.prototype.splice with valid arguments, but `items` may have holes. */
  protected splice(index: number, count: number, items: unknown[]): void {
    const array = this.target as unknown[];
    if (!this.observed) return spliceSilently(array, index, count, items);
    const removed = array.slice(index, index + count);
    this.perform("splice", () => {
      if (this.wants("add", "update", "delete")) this.spliceByIndex(index, count, items);
      else spliceSilently(array, index, count, items);
    });
    if (count > 0 || items.length > 0) this.notify(spliceChange(index, removed, items));
  }

  /** A stored value as programs read it. */
  protected present(value: unknown): unknown {
    return value;
  }

  protected keyOf(child: Subject): string | number | undefined {
    const holds = (value: unknown): boolean => this.present(value) === child.object;
    if (!Array.isArray(this.target))
      return Object.keys(this.target).find((key) => holds(this.describe(key)?.value));
    const index = this.target.findIndex(holds);
    return index < 0 ? undefined : index;
  }

  private presentAll(values: unknown[]): unknown[] {
    return values.map((value) => this.present(value));
  }

  private describe(key: string | symbol): PropertyDescriptor | undefined {
    const descriptor: PropertyDescriptor | undefined = Reflect.getOwnPropertyDescriptor(
      this.target,
      key,
    );
    if (descriptor && "value" in descriptor) descriptor.value = this.present(descriptor.value);
    return descriptor;
  }

  private report(key: string | symbol, before: PropertyDescriptor | undefined): void {
    const change = this.observed && propertyChange(key, before, this.describe(key));
    if (change) this.notify(change);
  }

  private defineOwn(key: string | symbol, descriptor: PropertyDescriptor): boolean {
    const before = this.describe(key);
    if (!Reflect.defineProperty(this.target, key, descriptor)) return false;
    this.report(key, before);
    return true;
  }

  private append(key: string | symbol, descriptor: PropertyDescriptor): boolean {
    const length = this.describe("length");
    const defined = this.defineOwn(key, descriptor);
    this.report("length", length);
    return defined;
  }

  private resize(descriptor: PropertyDescriptor): boolean {
    const length = this.describe("length");
    const keys = descriptor.value < length!.value ? Object.getOwnPropertyNames(this.target) : [];
    const cut = keys
      .filter((key) => arrayIndex(key) >= descriptor.value)
      .map((key) => [key, this.describe(key)] as const);
    const defined = Reflect.defineProperty(this.target, "length", descriptor);
    for (const [key, before] of cut.reverse()) this.report(key, before);
    this.report("length", length);
    return defined;
  }

  /** Takes the steps of the specification's splice algorithm, each with its record. */
  private spliceByIndex(index: number, count: number, items: unknown[]): void {
    const array = this.target as unknown[];
    const { length } = array;
    const shift = items.length - count;
    const copy = (source: unknown[], from: number, to: number): unknown =>
      from in source ? this.put(String(to), source[from]) : this.remove(String(to));
    if (shift < 0) {
      for (let from = index + count; from < length; ++from) copy(array, from, from + shift);
      for (let at = length - 1; at >= length + shift; --at) this.remove(String(at));
    } else if (shift > 0) {
      for (let from = length - 1; from >= index + count; --from) copy(array, from, from + shift);
    }
    for (let at = 0; at < items.length; ++at) copy(items, at, index + at);
    this.define("length", { value: length + shift });
  }
}

/** As Array.prototype.splice, for any number of items. Keeps their holes. */
export function spliceSilently<T>(array: T[], index: number, count: number, items: T[]): void {
  array.splice(index, count, ...items.slice(0, SPREAD_MAX));
  for (let at = SPREAD_MAX; at < items.length; at += SPREAD_MAX)
    array.splice(index + at, 0, ...items.slice(at, at + SPREAD_MAX));
  for (let at = 0; at < items.length; ++at) if (!(at in items)) delete array[index + at];
}
