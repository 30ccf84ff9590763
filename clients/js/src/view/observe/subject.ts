// An object as its observers see it: who observes it, and which records each of them accepts.
import type { Observer } from "./delivery.js";

export interface Observation {
  accept: ReadonlySet<string>;
  /** Also covers nested objects. */
  deep: boolean;
}

/** The subject of each view, observable and observed raw object. */
const subjects = new WeakMap<object, Subject>();

export abstract class Subject {
  /** The object that programs hold, and that records name. */
  abstract readonly object: object;
  /** The subject that contains this one, for deep observers. */
  parent: Subject | null = null;

  observations: Map<Observer, Observation> | null = null;
  /** The types of the changes that `perform` is running. */
  performing: string[] | null = null;

  static of(object: object): Subject | undefined {
    return subjects.get(object);
  }

  /** Makes this the subject of `object`: its own object, a wrapper of that, or a view that it succeeds. */
  represent(object: object): void {
    subjects.set(object, this);
  }

  /** Registers `observer`, or replaces its earlier observation. */
  observe(observer: Observer, observation: Observation): void {
    (this.observations ??= new Map()).set(observer, observation);
  }

  unobserve(observer: Observer): void {
    if (this.observations?.delete(observer) && this.observations.size === 0)
      this.observations = null;
  }

  /** Runs `change`. Observers that accept `type` receive none of the records that it causes. */
  perform<T>(type: string, change: () => T): T {
    (this.performing ??= []).push(type);
    try {
      return change();
    } finally {
      this.performing.pop();
    }
  }

  /** Whether a change here can have an observer. Unobserved changes build no records. */
  protected get observed(): boolean {
    return this.observations !== null || (this.parent?.observed ?? false);
  }

  /** The key under which this object holds `child`, or undefined if it no longer does. */
  abstract keyOf(child: Subject): string | number | undefined;
}
