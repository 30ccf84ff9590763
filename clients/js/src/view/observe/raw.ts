// Observation of raw objects. Nothing intercepts their writes, so they are compared with a snapshot:
// inside the API calls, and on one timer that runs only while a raw object is observed.
import { monotonicNow } from "../../base/clock.js";
import { logError } from "../../base/error.js";
import { notify } from "./audience.js";
import type { Observer } from "./delivery.js";
import { arrayIndex, propertyChange, spliceChange } from "./records.js";
import { Subject } from "./subject.js";
import type { Observation } from "./subject.js";

/** Milliseconds between comparisons: a tenth of the time since the last activity, within these bounds. */
const PAUSE_MIN = 8;
const PAUSE_MAX = 250;

interface Snapshot {
  properties: Map<string | symbol, PropertyDescriptor>;
  prototype: object | null;
  extensible: boolean;
}

export class RawSubject extends Subject {
  /** Weak, so that an object is freed without `unobserve`. */
  private readonly reference = new WeakRef(this);
  /** Null while the object has no observer. */
  private snapshot: Snapshot | null = null;

  constructor(readonly object: object) {
    super();
  }

  /** Compares every raw object that `observer` observes. */
  static compareFor(observer: Observer): void {
    for (const reference of polledBy.get(observer) ?? []) {
      const subject = reference.deref();
      if (subject) subject.compare();
      else polledBy.get(observer)?.delete(reference);
    }
  }

  override observe(observer: Observer, observation: Observation): void {
    this.compare(); // earlier changes belong to the earlier observers
    this.snapshot ??= snapshotOf(this.object);
    super.observe(observer, observation);
    polledBy.set(
      observer,
      (polledBy.get(observer) ?? new Set<WeakRef<RawSubject>>()).add(this.reference),
    );
    poller.add(this.reference);
  }

  override unobserve(observer: Observer): void {
    // The observer's other objects are compared later, in the microtask that delivers this one's records.
    poller.wake();
    this.compare();
    super.unobserve(observer);
    polledBy.get(observer)?.delete(this.reference);
    if (this.observations) return;
    this.snapshot = null;
    poller.delete(this.reference);
  }

  override perform<T>(type: string, change: () => T): T {
    this.compare();
    return super.perform(type, () => {
      try {
        return change();
      } finally {
        this.compare();
      }
    });
  }

  /** Reports the net change since the last comparison. Returns whether there was one. */
  compare(): boolean {
    const before = this.snapshot;
    if (!before) return false;
    const after = (this.snapshot = snapshotOf(this.object));
    const keys = new Set([...after.properties.keys(), ...before.properties.keys()]);
    const changes = [...keys].flatMap(
      (key) => propertyChange(key, before.properties.get(key), after.properties.get(key)) ?? [],
    );
    const splice = Array.isArray(this.object) ? spliceBetween(before, after) : null;
    for (const change of changes) {
      const name = change.name as string | symbol;
      if (splice && (name === "length" || arrayIndex(name) >= 0))
        super.perform("splice", () => notify(this, change));
      else notify(this, change);
    }
    if (splice) notify(this, splice);
    if (before.extensible !== after.extensible) notify(this, { type: "preventExtensions" });
    if (before.prototype !== after.prototype)
      notify(this, { type: "setPrototype", name: "__proto__", oldValue: before.prototype });
    return changes.length > 0;
  }

  keyOf(): undefined {
    return undefined;
  }
}

function snapshotOf(object: object): Snapshot {
  return {
    properties: new Map(
      Reflect.ownKeys(object).map((key) => [key, Reflect.getOwnPropertyDescriptor(object, key)!]),
    ),
    prototype: Reflect.getPrototypeOf(object),
    extensible: Reflect.isExtensible(object),
  };
}

/** The one splice that explains a change of an array's length, or null if the length is the same. */
function spliceBetween(earlier: Snapshot, later: Snapshot): ReturnType<typeof spliceChange> | null {
  if (earlier.properties.get("length")!.value === later.properties.get("length")!.value)
    return null;
  const [before, after] = [elementsOf(earlier), elementsOf(later)];
  const shorter = Math.min(before.length, after.length);
  let index = 0;
  while (index < shorter && Object.is(before[index], after[index])) ++index;
  let end = 0;
  while (end < shorter - index && Object.is(before.at(-end - 1), after.at(-end - 1))) ++end;
  return spliceChange(
    index,
    before.slice(index, before.length - end),
    after.slice(index, after.length - end),
  );
}

function elementsOf({ properties }: Snapshot): unknown[] {
  const elements = new Array<unknown>(properties.get("length")!.value);
  for (const [key, { value }] of properties)
    if (arrayIndex(key) >= 0) elements[arrayIndex(key)] = value;
  return elements;
}

/** The one timer. It never keeps a process alive. */
class Poller {
  private readonly polled = new Set<WeakRef<RawSubject>>();
  private timer: ReturnType<typeof setTimeout> | undefined;
  private activeAt = 0;
  private woken = false;

  add(subject: WeakRef<RawSubject>): void {
    this.polled.add(subject);
    this.wake();
  }

  delete(subject: WeakRef<RawSubject>): void {
    this.polled.delete(subject);
    if (this.polled.size === 0) clearTimeout(this.timer);
  }

  /** Compares at the end of this turn, and often after it: changes tend to follow API calls. */
  wake(): void {
    this.activeAt = monotonicNow();
    if (this.woken) return;
    this.woken = true;
    queueMicrotask(() => {
      this.woken = false;
      this.poll();
    });
  }

  private poll(): void {
    for (const reference of this.polled) {
      const subject = reference.deref();
      try {
        if (!subject) this.polled.delete(reference);
        else if (subject.compare()) this.activeAt = monotonicNow();
      } catch (error) {
        // A revoked proxy, for example. It must not silence the other objects.
        this.polled.delete(reference);
        logError(error);
      }
    }
    clearTimeout(this.timer);
    if (this.polled.size === 0) return;
    const pause = Math.min(Math.max((monotonicNow() - this.activeAt) / 10, PAUSE_MIN), PAUSE_MAX);
    this.timer = setTimeout(() => this.poll(), pause);
    (this.timer as { unref?(): void }).unref?.();
  }
}

const poller = new Poller();
const polledBy = new WeakMap<Observer, Set<WeakRef<RawSubject>>>();
