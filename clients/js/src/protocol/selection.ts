// The paths that a copy subscribes to.
import { encodeUtf8 } from "lib0/string";
import { malformed } from "../base/error.js";
import type { SynclineError } from "../base/error.js";

export const PATHS_MAX = 1000;
const PATH_BYTES_MAX = 1024;
const STEPS_MAX = 63;

/** Null stands for the whole object. */
export type Only = readonly string[] | null;

export class Selection {
  /** By the program. */
  wanted: Only = null;
  /** In the last subscription. */
  asked: Only = null;
  /** By the document. */
  held: Only = null;
  /** The view of the document (view_mark.ts). */
  view = "";

  /** Notes that the document has the answer to the last subscription. */
  hold(view: string): void {
    [this.held, this.view] = [this.asked, view];
  }

  get isHeld(): boolean {
    return JSON.stringify(this.held) === JSON.stringify(this.wanted);
  }

  /** Chooses the paths to ask for. `needsPlaces`: edits must be reapplied after a compaction, which takes a document that has their places. */
  ask(needsPlaces: boolean): void {
    this.asked = needsPlaces ? this.held : this.wanted;
  }
}

/** Returns a sorted copy of `only`. Throws 400 where the hub would (src/access/sight.cpp), since its rejection would end an open copy. */
export function selectionOf(only: unknown): string[] | null {
  if (only === null) return null;
  if (!Array.isArray(only) || only.length > PATHS_MAX)
    throw invalid(`expected a list of at most ${PATHS_MAX} paths`);
  for (const path of only as unknown[]) {
    if (typeof path !== "string" || encodeUtf8(path).length > PATH_BYTES_MAX)
      throw invalid(`expected paths of at most ${PATH_BYTES_MAX} bytes`);
    const problem = problemOf(path.startsWith("/") ? path : path.replace(/^.*?:(?=\/|$)/s, ""));
    if (problem) throw invalid(`"${path}" ${problem}`);
  }
  return [...(only as string[])].sort();
}

function problemOf(pointer: string): string | null {
  const [start, ...steps] = pointer.split("/");
  if (start !== "" || /~(?![01])/.test(pointer))
    return 'is not a JSON pointer; start it with a slash, as in "/rooms/kitchen", and write ~ as ~0';
  if (steps.length > STEPS_MAX) return `has more than ${STEPS_MAX} steps`;
  return steps.some((step) => step.includes("*") && step !== "*" && step !== "**")
    ? "has a * within a step; use * for one whole step, or ** for any number of steps"
    : null;
}

const invalid = (why: string): SynclineError => malformed(`invalid option "only": ${why}`);
