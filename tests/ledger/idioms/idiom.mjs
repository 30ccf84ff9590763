// What the tables of idioms share. A table maps each change of changes.mjs to the ways in which one
// kind of writer can make it. The idioms under `any` serve every change that an assignment can express.
//
// An idiom receives the change's plan, and also the node's `path`, `layout` and `place`, and the
// whole copy as it should be `after` the change.
//
// The idioms under `both` make two changes as one edit. They receive `after`, the `path` that
// contains both places, and the two `halves`.
import { CHANGES } from "../changes.mjs";

/** Limits an idiom to the edits that satisfy `condition`. */
export const only = (condition, idiom) => Object.assign(idiom, { condition });

/** Marks an idiom that changes the copy that its writer took in an earlier "copy" event. */
export const fromCopy = (idiom) => Object.assign(idiom, { fromCopy: true });

/** Marks an idiom that keeps the promise only if it reaches the hub first, so its writer syncs around it. */
export const atOnce = (idiom) => Object.assign(idiom, { atOnce: true });

/** Marks an idiom whose write is rejected, and reported, if it overwrites a rejected value. */
export const dependent = (idiom) => Object.assign(idiom, { dependent: true });

/** Marks an idiom that replaces a record by its index. Assigning a list removes and inserts it instead (decision 0074). */
export const byIndex = (idiom) => Object.assign(idiom, { byIndex: true });

/** Marks an idiom under `both` that writes each half in an idiom of its own. The others assign `after`. */
export const transaction = (idiom) => Object.assign(dependent(idiom), { isTransaction: true });


/** Marks an idiom that cannot be a half of a transaction. */
export const alone = (idiom) => Object.assign(idiom, { alone: true });

/** Marks an idiom that removes an element and inserts a copy, without a declared move. `ofRecords`: also for a record. */
export const copying = (idiom, { ofRecords = false } = {}) => Object.assign(idiom, { copies: ofRecords ? "all" : "strings" });

/** The idioms of `table` for a change, by name. */
export function idiomsFor(table, change) {
  const { like = change, special } = CHANGES[change];
  return { ...(!special && table.any), ...table[like] };
}

/** The value at the first `depth` steps of the edit's path, as it should be afterwards. */
export const valueAfter = ({ after, path }, depth) => path.slice(0, depth).reduce((value, step) => value[step], after);
