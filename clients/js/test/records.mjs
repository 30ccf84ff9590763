// Shared by the tests of Object.observe.
import "../dist/object-observe.js";

/** Resolves after the pending microtasks. */
export const turn = () => new Promise((resolve) => setTimeout(resolve));

/** Observes `target`. The returned function gives the records since its last call, without `object`. */
export function recording(target, observe = Object.observe) {
  const all = [];
  const callback = (records) => all.push(...records);
  observe(target, callback);
  return () => {
    Object.deliverChangeRecords(callback);
    return all.splice(0).map(({ object, ...fields }) => fields);
  };
}

/** The array example of the ES7 proposal. It starts from [1, 2, 3]. */
export function changeArray(array) {
  array.push(4);
  array.splice(2, 2);
  array[5] = "a";
  array.length = 0;
}

export const ARRAY_RECORDS = [
  { type: "splice", index: 3, removed: [], addedCount: 1 },
  { type: "splice", index: 2, removed: [3, 4], addedCount: 0 },
  { type: "splice", index: 2, removed: [], addedCount: 4 },
  { type: "splice", index: 0, removed: Object.assign([1, 2], { 5: "a" }), addedCount: 0 },
];

const length = (oldValue) => ({ type: "update", name: "length", oldValue });
const deleted = (name, oldValue) => ({ type: "delete", name, oldValue });
export const INDEX_RECORDS = [
  ...[{ type: "add", name: "3" }, length(3)],
  ...[deleted("3", 4), deleted("2", 3), length(4)],
  ...[{ type: "add", name: "5" }, length(2)],
  ...[deleted("5", "a"), deleted("1", 2), deleted("0", 1), length(6)],
];
