// The tentative units of a document's local writes, until their update is queued.
// docs/internals/decisions/0075-tentative-writes.md explains what they yield to.
import type * as Y from "yjs";

/** Consecutive tentative units of one client. */
export interface Mark {
  kind: "replacement";
  client: number;
  clock: number;
  len: number;
}

const instances = new WeakMap<Y.Doc, Marks>();

export class Marks {
  private marks: Mark[] = [];

  static of(doc: Y.Doc): Marks {
    let marks = instances.get(doc);
    if (!marks) instances.set(doc, (marks = new Marks()));
    return marks;
  }

  /** Marks the list element `id`, which the open transaction has inserted directly behind the element that it deletes. */
  replaced({ client, clock }: Y.ID): void {
    const last = this.marks.at(-1);
    if (last?.client === client && last.clock + last.len === clock) ++last.len;
    else this.marks.push({ kind: "replacement", client, clock, len: 1 });
  }

  /** Removes and returns the marks so far. */
  take(): Mark[] {
    return this.marks.splice(0);
  }
}
