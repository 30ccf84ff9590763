// The subject behind a proxy. Views and observables change their targets only through this class.
import type { Recorder } from "./recorder.js";
import { Subject } from "./subject.js";

/** Elements per native call, far below the engines' limits on arguments. */
const SPREAD_MAX = 10_000;

let RecorderClass: typeof Recorder;

/** Call it before the first observation. An import would put the recorder into every bundle. */
export function recordWith(recorder: typeof Recorder): void {
  RecorderClass = recorder;
}

export abstract class ProxySubject<T extends object = object> extends Subject {
  constructor(readonly target: T) {
    super();
  }

  /** A stored value as programs read it. */
  present(value: unknown): unknown {
    return value;
  }

  /** Writes an ordinary data property. */
  put(key: string, value: unknown): void {
    const { recorder, target } = this;
    // Assignment is several times faster than definition, but "__proto__" would reach a setter.
    if (key === "__proto__" || (recorder && !Object.hasOwn(target, key)))
      this.define(key, { value, writable: true, enumerable: true, configurable: true });
    else if (recorder) recorder.update(key, value);
    else (target as Record<string, unknown>)[key] = value;
  }

  /** As Reflect.defineProperty. */
  protected define(key: string | symbol, descriptor: PropertyDescriptor): boolean {
    return (
      this.recorder?.define(key, descriptor) ?? Reflect.defineProperty(this.target, key, descriptor)
    );
  }

  /** As Reflect.deleteProperty. */
  protected remove(key: string | symbol): boolean {
    return this.recorder?.remove(key) ?? Reflect.deleteProperty(this.target, key);
  }

  /** As Array.prototype.splice with valid arguments, but `items` may have holes. */
  protected splice(index: number, count: number, items: unknown[]): void {
    const { recorder, target } = this;
    if (recorder) recorder.splice(index, count, items);
    else spliceSilently(target as unknown[], index, count, items);
  }

  private get recorder(): Recorder | null {
    return this.observed ? new RecorderClass(this) : null;
  }
}

/** As Array.prototype.splice, for any number of items. Keeps their holes. */
export function spliceSilently<T>(array: T[], index: number, count: number, items: T[]): void {
  array.splice(index, count, ...items.slice(0, SPREAD_MAX));
  for (let at = SPREAD_MAX; at < items.length; at += SPREAD_MAX)
    array.splice(index + at, 0, ...items.slice(at, at + SPREAD_MAX));
  for (let at = 0; at < items.length; ++at) if (!(at in items)) delete array[index + at];
}
