// A list that does not keep its elements alive.

export class WeakList<T extends object> {
  private references: WeakRef<T>[] = [];
  /** The length at which the references to collected elements are dropped. */
  private sweepAt = 0;

  add(element: T): void {
    if (this.references.push(new WeakRef(element)) < this.sweepAt) return;
    this.references = this.references.filter((reference) => reference.deref());
    this.sweepAt = 2 * this.references.length;
  }

  /** Empties the list, and returns the elements that are alive, the newest first. */
  take(): T[] {
    return this.references
      .splice(0)
      .reverse()
      .flatMap((reference) => reference.deref() ?? []);
  }
}
