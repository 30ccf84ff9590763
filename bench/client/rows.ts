// The rows of the cost table: what happens to Ann's copy.
import type { Author, Client } from "./clients.js";
import type { Edits } from "./edits.js";
import { inTurns } from "./host.js";
import type { Cost } from "./host.js";

export type Row = (ann: Client, bob: Author) => Promise<Cost>;
type Step = (edits: Edits, index: number) => void;

/** The edits in one measurement of a row with single edits, and in a backlog. */
const SINGLE = 15;
const BACKLOG = 50;

const KINDS = { field: "field", push: "push", remove: "remove", "tree move": "move", keystroke: "keystroke" } as const;
const METHODS = Object.values(KINDS);

/** Takes the kinds in turn, which keeps the size of the list. */
const mixed: Step = (edits, index) => edits[METHODS[index % METHODS.length]]();
const loop: Step = (edits) => {
  for (let index = 0; index < 1000; ++index) mixed(edits, index);
};

export function local(count: number, step: Step): Row {
  return (ann, bob) => bob.measure(ann, () => inTurns(count, (index) => step(ann.edits, index)));
}

function remote(count: number, step: Step): Row {
  return async (ann, bob) => {
    ann.link.hold();
    await bob.write(count, (index) => step(bob.edits, index));
    return bob.measure(ann, () => ann.link.release().then(() => bob.reaches(ann)));
  };
}

/** Measures Ann's return, after she has made `own` edits offline and Bob has made `others`. */
export function reconnecting(own: number, others: number, ownStep: Step, otherStep = ownStep): Row {
  return async (ann, bob) => {
    await ann.leave();
    await inTurns(own, (index) => ownStep(ann.edits, index));
    await ann.settle();
    await bob.write(others, (index) => otherStep(bob.edits, index));
    return bob.measure(ann, () => ann.comeBack().then(() => bob.reaches(ann)));
  };
}

export const rows: Record<string, Row> = {
  ...Object.fromEntries(
    Object.entries(KINDS).flatMap(([name, method]) => [
      [`local ${name}`, local(SINGLE, (edits) => edits[method]())],
      [`remote ${name}`, remote(SINGLE, (edits) => edits[method]())],
    ]),
  ),
  "local loop": local(1, loop),
  "remote loop": remote(1, loop),
  "catching up": reconnecting(0, BACKLOG, mixed),
  // Bob removes nothing here, since an edit of a removed record is a conflict.
  reconnecting: reconnecting(BACKLOG, SINGLE, mixed, (edits) => edits.push()),
  async "remote undo"(ann, bob) {
    await bob.write(SINGLE, () => bob.edits.undoablePush());
    await bob.reaches(ann);
    return remote(SINGLE, (edits) => edits.undo())(ann, bob);
  },
  // Last, because the history records all later edits.
  async "local undo"(ann, bob) {
    await inTurns(SINGLE, () => ann.edits.undoablePush());
    await ann.settle();
    return local(SINGLE, (edits) => edits.undo())(ann, bob);
  },
};
