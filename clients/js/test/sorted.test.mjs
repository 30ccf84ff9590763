// A live list places its changed entries without sorting the others again.
import assert from "node:assert/strict";
import test from "node:test";
import { withSorted } from "../dist/client/lists/sorted.js";

test("every split of a list merges into its order", () => {
  const all = [0, 1, 2, 3, 4, 5, 6];
  for (let chosen = 0; chosen < 1 << all.length; chosen++) {
    const [sorted, added] = [0, 1].map((side) => all.filter((n) => ((chosen >> n) & 1) === side));
    assert.deepEqual(
      withSorted(sorted, added.reverse(), (a, b) => a - b),
      all,
    );
  }
});

test("one change among 10,000 entries takes at most 14 comparisons", () => {
  const sorted = Array.from({ length: 10_000 }, (_, n) => 2 * n);
  let comparisons = 0;
  const merged = withSorted(sorted, [7001], (a, b) => (comparisons++, a - b));
  assert.equal(merged[3501], 7001);
  assert.ok(comparisons <= 14, `${comparisons} comparisons`);
});
