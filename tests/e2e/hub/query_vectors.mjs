// The vectors that tests/unit/query runs in C++.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import { includes } from "../../../clients/js/dist/query/coverage.js";
import { fold } from "../../../clients/js/dist/query/folding.js";
import { sorted } from "../../../clients/js/dist/query/order.js";
import { Search } from "../../../clients/js/dist/query/search.js";
import { filterOf } from "../../../clients/js/dist/query/where.js";
import { holds } from "./queries/model.mjs";

const vectors = JSON.parse(readFileSync(new URL("../../unit/query/vectors.json", import.meta.url), "utf8"));

test("folding", () => {
  for (const [text, folded] of vectors.folding) assert.equal(fold(text), folded);
});

test("order", () => {
  for (const { order, entries, expected } of vectors.order) assert.equal(sorted(entries, order).map(({ url }) => url).join(" "), expected);
});

test("searches", () => {
  for (const [search, texts, isFound] of vectors.searches) assert.equal(Search.of(search, [])?.finds({ texts }) ?? true, isFound, search);
});

test("coverage", () => {
  const scope = (given) => ({ glob: "", after: "", where: {}, ...given });
  for (const [kept, query, isIncluded] of vectors.coverage) assert.equal(includes(scope(kept), scope(query)), isIncluded, JSON.stringify([kept, query]));
});

test("conditions", () => {
  for (const { where, matches, others } of vectors.conditions)
    for (const value of [...matches, ...others]) {
      const answers = [holds(where, { value }), filterOf(where, new Set())({ value })];
      assert.deepEqual(answers, Array(2).fill(matches.includes(value)), JSON.stringify([where, value]));
    }
});
