// An object as its observers see it: who observes it, and which records each of them accepts.
import type { Path } from "../../document/changes.js";
import type { Observer } from "./delivery.js";
import { recordOf } from "./records.js";
import type { ChangeRecord, Fields } from "./records.js";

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

  protected observations: Map<Observer, Observation> | null = null;
  /** The types of the changes that `perform` is running. */
  private performing: string[] | null = null;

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

  /** Queues a record for every observer that accepts it. */
  notify(fields: Fields): void {
    let shallow: ChangeRecord | undefined;
    this.forAudience((observation, observer, holder) => {
      if (!this.accepts(observation, fields.type)) return;
      const path = observation.deep ? this.pathFrom(holder) : undefined;
      if (path) observer.enqueue(recordOf(this.object, fields, path));
      else if (path === undefined) observer.enqueue((shallow ??= recordOf(this.object, fields)));
    });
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

  /** Whether any observer would receive a record of one of these types now. */
  protected wants(...types: string[]): boolean {
    let wanted = false;
    this.forAudience(
      (observation) => (wanted ||= types.some((type) => this.accepts(observation, type))),
    );
    return wanted;
  }

  /** The key under which this object holds `child`, or undefined if it no longer does. */
  protected abstract keyOf(child: Subject): string | number | undefined;

  private accepts({ accept }: Observation, type: string): boolean {
    return accept.has(type) && !this.performing?.some((outer) => accept.has(outer));
  }

  private forAudience(
    visit: (observation: Observation, observer: Observer, holder: Subject) => void,
    deepOnly = false,
  ): void {
    this.observations?.forEach(
      (observation, observer) =>
        (observation.deep || !deepOnly) && visit(observation, observer, this),
    );
    this.parent?.forAudience(visit, true);
  }

  private pathFrom(ancestor: Subject): Path | null {
    if (ancestor === this) return [];
    const key = this.parent?.keyOf(this);
    const above = key === undefined ? null : this.parent!.pathFrom(ancestor);
    above?.push(key!);
    return above;
  }
}
