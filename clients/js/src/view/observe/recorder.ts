// Changes the target of an observed proxy and reports each change with the records that ES7 specifies.
import { isWanted, notify } from "./audience.js";
import { spliceSilently } from "./proxy_subject.js";
import type { ProxySubject } from "./proxy_subject.js";
import { arrayIndex, propertyChange, spliceChange, valueChange } from "./records.js";

export class Recorder {
  private readonly target: object;

  constructor(private readonly subject: ProxySubject) {
    this.target = subject.target;
  }

  /** As Reflect.defineProperty. A change of an array's length is also a splice. */
  define(key: string | symbol, descriptor: PropertyDescriptor): boolean {
    const { target } = this;
    if (!Array.isArray(target)) return this.defineOwn(key, descriptor);
    const { length } = target;
    if (key !== "length" && arrayIndex(key) < length) return this.defineOwn(key, descriptor);

    const cut = key === "length" && "value" in descriptor ? target.slice(descriptor.value) : [];
    const defined = this.subject.perform("splice", () =>
      key === "length" ? this.resize(descriptor) : this.append(key, descriptor),
    );
    if (target.length === length) return defined;
    const removed = this.presentAll(cut.slice(cut.length - Math.max(0, length - target.length)));
    notify(
      this.subject,
      spliceChange(Math.min(length, target.length), removed, this.presentAll(target.slice(length))),
    );
    return defined;
  }

  /** Assigns an existing data property. */
  update(key: string, value: unknown): void {
    const target = this.target as Record<string, unknown>;
    const change = valueChange(key, target[key], value);
    target[key] = value;
    if (change) notify(this.subject, change);
  }

  /** As Reflect.deleteProperty. */
  remove(key: string | symbol): boolean {
    const before = this.describe(key);
    if (!Reflect.deleteProperty(this.target, key)) return false;
    this.report(key, before);
    return true;
  }

  /** As Array.prototype.splice with valid arguments, but `items` may have holes. */
  splice(index: number, count: number, items: unknown[]): void {
    const array = this.target as unknown[];
    const removed = array.slice(index, index + count);
    this.subject.perform("splice", () => {
      if (isWanted(this.subject, "add", "update", "delete"))
        this.spliceByIndex(index, count, items);
      else spliceSilently(array, index, count, items);
    });
    if (count > 0 || items.length > 0) notify(this.subject, spliceChange(index, removed, items));
  }

  private presentAll(values: unknown[]): unknown[] {
    return values.map((value) => this.subject.present(value));
  }

  private describe(key: string | symbol): PropertyDescriptor | undefined {
    const descriptor: PropertyDescriptor | undefined = Reflect.getOwnPropertyDescriptor(
      this.target,
      key,
    );
    if (descriptor && "value" in descriptor)
      descriptor.value = this.subject.present(descriptor.value);
    return descriptor;
  }

  private report(key: string | symbol, before: PropertyDescriptor | undefined): void {
    const change = propertyChange(key, before, this.describe(key));
    if (change) notify(this.subject, change);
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
      from in source ? this.subject.put(String(to), source[from]) : this.remove(String(to));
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
