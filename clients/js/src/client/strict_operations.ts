// Applies the option `strictLists` to the operations of an edit, before they are sent.
import { areDistinct, isScalar, isTuple, sameKey } from "../document/content.js";
import type { Members } from "../document/content.js";
import { isPlain } from "../document/json.js";
import { RecordsByKey } from "../document/record_keys.js";
import { longestChain } from "../document/sequence.js";
import type { EditOp } from "../protocol/codec.js";
import { matchLists } from "../view/assign/match.js";
import { mayCoincide, reorderingError } from "../view/strict_lists.js";

const ENDS_IN_INDEX = /\/(\d+|-)$/;

/**
 * Throws for a `move` from one index to another, and for a `set` that reorders its base or the value
 * that the operation before it tests. Only the hub knows what any other `set` changes.
 */
export function checkStrictLists(ops: EditOp[]): void {
  ops.forEach(({ op, pointer, from = "", base, value }, at) => {
    if (
      op === "move" &&
      from !== pointer &&
      ENDS_IN_INDEX.test(from) &&
      ENDS_IN_INDEX.test(pointer)
    )
      throw reorderingError(from);
    const previous = ops[at - 1];
    const tested = previous?.op === "test" && previous.pointer === pointer ? previous.value : null;
    if ((op === "set" || op === "set_data") && isReordering(base ?? tested, value))
      throw reorderingError(pointer);
  });
}

function isReordering(before: unknown, after: unknown): boolean {
  // Each removed or added element, with its list.
  const removedRecords = new RecordsByKey<unknown[]>();
  const removedStrings = new Map<unknown, unknown[]>();
  const added: [unknown, unknown[]][] = [];
  const reorders = (old: unknown, given: unknown): boolean => {
    if (isPlain(old) && isPlain(given) && sameKey(old, given) !== false)
      return Object.entries(old).some(([key, member]) => reorders(member, (given as Members)[key]));
    if (
      !Array.isArray(old) ||
      !Array.isArray(given) ||
      (given.length > 0 && isTuple(given as unknown))
    )
      return false;
    const sources = matchLists(old, given, (value) => value);
    const [chain, kept, isDistinct] = [
      longestChain(sources),
      new Set(sources),
      areDistinct(old, (value) => value),
    ];
    for (const value of old.filter((_, at) => !kept.has(at))) {
      if (isPlain(value)) removedRecords.add(value, old);
      else if (isDistinct && typeof value === "string") removedStrings.set(value, old);
    }
    const isPermutation = old.length === given.length && !kept.has(-1);
    return given.some((value, to) => {
      const from = sources[to]!;
      if (from < 0) added.push([value, old]);
      const isKnown = isPermutation || typeof value === "string" || !isScalar(value);
      return (
        from >= 0 &&
        (chain[to]! < 0
          ? isKnown && isDistinct && !mayCoincide(given, from, to)
          : reorders(old[from], value))
      );
    });
  };
  const sourceOf = (value: unknown): unknown =>
    isPlain(value) ? removedRecords.find(value) : removedStrings.get(value);
  return (
    reorders(before, after) || added.some(([value, list]) => (sourceOf(value) ?? list) !== list)
  );
}
