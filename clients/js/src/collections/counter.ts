// A number that many add to at once. It is a map with a total for each copy that has added something,
// and shares that form with the C++ and Python Counter.
import { malformed, SynclineError } from "../base/error.js";
import { newTotalKey } from "../document/counter_totals.js";
import { openTransaction } from "../document/transactions.js";
import { WITHOUT_UNDO } from "../writing/without_undo.js";
import { nodeOf } from "../view/node.js";
import { StoredMap } from "./stored_map.js";

/** The stored form of a counter. Use it as the member's type, and `{}` as its initial value. */
export type CounterTotals = Record<string, number>;

/** By document, since a rebuilt one may lack a total that is still on its way. Additions without undo have their own total. */
const keys = new WeakMap<object, { recorded?: string; unrecorded?: string }>();

/** Wraps a member of a view: `new Counter(object.value.votes)`. Calls throw 422 if that is not an object of numbers. */
export class Counter {
  private readonly totals: StoredMap<number>;

  /** Wraps the member `key` of `parent`. If that is missing or null, the first write creates it. */
  constructor(parent: object, key: string);
  constructor(totals: CounterTotals);
  constructor(given: object, key?: string) {
    this.totals = new StoredMap(given, key, "a counter");
  }

  get value(): number {
    return Object.values(this.totals.members).reduce((sum, total) => sum + checked(total), 0);
  }

  /** Adds an integer, which may be negative. */
  add(amount = 1): void {
    if (!Number.isInteger(amount))
      throw malformed(`cannot add ${String(amount)} to a counter: expected an integer`);
    const owner = this.totals.writer;
    if (!keys.has(owner)) keys.set(owner, {});
    const doc = nodeOf(this.totals.given)?.tree.root.type?.doc;
    const kind = doc && openTransaction(doc)?.origin === WITHOUT_UNDO ? "unrecorded" : "recorded";
    const key = (keys.get(owner)![kind] ??= newTotalKey());
    const total = checked(this.totals.members[key] ?? 0) + amount;
    if (!Number.isSafeInteger(total))
      throw new SynclineError(
        413,
        "too_large",
        "counter overflow: each replica's total is limited to 2^53",
      );
    this.totals.set(key, total);
  }
}

function checked(total: unknown): number {
  if (typeof total !== "number")
    throw new SynclineError(
      422,
      "schema",
      `a counter holds numbers, not ${typeof total === "object" ? "an object" : `a ${typeof total}`}`,
    );
  return total;
}
