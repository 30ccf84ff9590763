// The pending records of each callback, and their delivery in a microtask.
import { logError } from "../../base/error.js";
import type { ChangeRecord, ObserverCallback } from "./records.js";

/** A callback and its one queue, which all objects that it observes share. */
export class Observer {
  /** Counts the records of all observers. */
  static enqueued = 0;
  private static readonly all = new WeakMap<ObserverCallback, Observer>();
  private static readonly due = new Set<Observer>();
  private static registrations = 0;

  /** Callbacks run in the order of their first registration. */
  private readonly rank = Observer.registrations++;
  private records: ChangeRecord[] = [];
  /** The value of `enqueued` before each of `records`, and at the last delivery. */
  private numbers: number[] = [];
  private deliveredAt = 0;

  private constructor(private readonly callback: ObserverCallback) {}

  static find(callback: ObserverCallback): Observer | undefined {
    return Observer.all.get(callback);
  }

  static of(callback: ObserverCallback): Observer {
    const observer = Observer.find(callback) ?? new Observer(callback);
    Observer.all.set(callback, observer);
    return observer;
  }

  /** Drops the records since `enqueued` was `start` for which `matches` holds, except for an observer that has received some. */
  static retract(start: number, matches: (record: ChangeRecord) => boolean): void {
    for (const observer of Observer.due) {
      const { records, numbers, deliveredAt } = observer;
      if (deliveredAt > start) continue;
      const stays = (_: unknown, at: number): boolean =>
        numbers[at]! < start || !matches(records[at]!);
      observer.records = records.filter(stays);
      observer.numbers = numbers.filter(stays);
      if (observer.records.length === 0) Observer.due.delete(observer);
    }
  }

  enqueue(record: ChangeRecord): void {
    if (Observer.due.size === 0) queueMicrotask(Observer.deliverAll);
    Observer.due.add(this);
    this.records.push(record);
    this.numbers.push(Observer.enqueued++);
  }

  /** Calls the callback with its pending records. Returns false if there were none. */
  deliver(): boolean {
    const { callback, records } = this;
    if (records.length === 0) return false;
    this.records = [];
    this.numbers = [];
    this.deliveredAt = Observer.enqueued;
    Observer.due.delete(this);
    try {
      callback(records);
    } catch (error) {
      logError(error); // ES7 lets no exception escape a delivery
    }
    return true;
  }

  private static deliverAll(): void {
    while (Observer.due.size > 0) {
      for (const observer of [...Observer.due].sort((a, b) => a.rank - b.rank)) observer.deliver();
    }
  }
}
