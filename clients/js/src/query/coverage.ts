// Decides whether a kept list has every object that a query can match. It equals src/query/coverage.cpp.
import { equalityDeep } from "lib0/function";
import { matchesGlob } from "../protocol/rules.js";
import { compareUrls } from "./order.js";
import type { Scope } from "./selector.js";
import { operatorsOf, testOf } from "./where.js";

const COMBINERS = ["all", "any", "not"];
const RANGES = ["greater_than", "less_than", "between"];

/** An attribute with an operator and its operand. `any` and `not` have no operator. */
type Test = [name: string, operator: string, operand: unknown];

/** The tests that must all hold. */
function testsOf(where: unknown): Test[] {
  if (Array.isArray(where)) return [["any", "", []]];
  return Object.entries(where as object).flatMap(([name, test]): Test[] => {
    if (name === "all") return (test as unknown[]).flatMap(testsOf);
    if (COMBINERS.includes(name)) return [[name, "", test]];
    return operatorsOf(test).map(([operator, operand]) => [name, operator, operand]);
  });
}

function implies(narrow: Test, wide: Test): boolean {
  if (equalityDeep(narrow, wide)) return true;
  const [name, operator, operand] = narrow;
  if (name !== wide[0] || operator === "") return false;
  // A range holds for all values between two for which it holds.
  const isBounded = RANGES.includes(wide[1]) && (operator === "between" || operator === wide[1]);
  const holds = testOf(wide[1], wide[2]);
  // A counter is a map, and so may equal a number and contain another.
  const isListed = (operator === "equals" || operator === "in") && wide[1] !== "contains";
  return (isBounded || isListed) && [operand].flat().every(holds);
}

function includesGlob(wide: string, narrow: string): boolean {
  const [start = "", ...rest] = (narrow || "**").split("**");
  const isOpen = wide === "" || wide.endsWith("**");
  return wide === narrow || ((rest.length === 0 || isOpen) && matchesGlob(wide, start));
}

/** False may also mean that it cannot tell. REQUIRES: both conditions are valid. */
export function includes(kept: Scope, query: Scope): boolean {
  if (!includesGlob(kept.glob, query.glob) || compareUrls(query.after, kept.after) < 0)
    return false;
  const tests = testsOf(query.where);
  return testsOf(kept.where).every((wide) => tests.some((narrow) => implies(narrow, wide)));
}
