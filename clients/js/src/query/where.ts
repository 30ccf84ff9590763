// Evaluates a query's `where`, as src/access/conditions.cpp does (docs/reference/queries.md).
import { malformed } from "../base/error.js";
import { matchesGlob } from "../protocol/rules.js";
import { comparable, compare, isMap, readerOf, sortable } from "./order.js";
import type { Sorted } from "./order.js";

type Test = (value: unknown) => boolean;

/** NaN unless both are strings, or both are numbers. */
function difference(value: unknown, operand: unknown): number {
  const [a, b] = [comparable(value), comparable(operand)];
  if (typeof a === "string" && typeof b === "string") return compare(sortable(a), sortable(b));
  return typeof a === "number" && typeof b === "number" ? a - b : NaN;
}

const equals = (value: unknown, operand: unknown): boolean =>
  comparable(value) === comparable(operand);

function invalid(why: string): never {
  throw malformed(`invalid option "where": ${why}`);
}

function listIn(operand: unknown, name: string): unknown[] {
  return Array.isArray(operand) ? operand : invalid(`"${name}" takes a list`);
}

const isScalar = (operand: unknown): boolean =>
  operand === null || (typeof operand !== "object" && !Number.isNaN(operand));

/** The operators of a test, with their operands. */
export const operatorsOf = (test: unknown): [string, unknown][] =>
  Object.entries(Array.isArray(test) ? { in: test } : isMap(test) ? test : { equals: test });

export function testOf(operator: string, operand: unknown): Test {
  const operands =
    operator === "in" || operator === "between" ? listIn(operand, operator) : [operand];
  if (!operands.every(isScalar)) invalid(`"${operator}" takes strings, numbers, booleans or null`);
  switch (operator) {
    case "equals":
      return (value) => equals(value, operand);
    case "in": {
      const set = new Set(operands.map(comparable));
      return (value) => set.has(comparable(value));
    }
    case "greater_than":
      return (value) => difference(value, operand) > 0;
    case "less_than":
      return (value) => difference(value, operand) < 0;
    case "between": {
      const [from, to] = operands;
      if (operands.length !== 2) invalid('"between" takes two values');
      return (value) => difference(value, from) >= 0 && difference(value, to) <= 0;
    }
    case "like":
      return (value) => typeof value === "string" && matchesGlob(String(operand), value);
    case "contains":
      return (value) =>
        (isMap(value) || Array.isArray(value)) &&
        Object.values(value).some((each) => equals(each, operand));
    case "exists":
      if (typeof operand !== "boolean") invalid('"exists" takes true or false');
      return (value) => (value !== undefined && value !== null) === operand;
    default:
      return invalid(`unknown test "${operator}"`);
  }
}

/** Returns the test for an entry, and adds the attributes that it reads to `attributes`. Throws 400; the hub checks more. */
export function filterOf(where: unknown, attributes: Set<string>): (entry: Sorted) => boolean {
  if (Array.isArray(where) && where.length === 0) return () => false;
  if (!isMap(where)) return invalid("expected an object");
  const parts = Object.entries(where).map(([name, test]): ((entry: Sorted) => boolean) => {
    if (name === "not") {
      const holds = filterOf(test, attributes);
      return (entry) => !holds(entry);
    }
    if (name === "all" || name === "any") {
      const filters = listIn(test, name).map((each) => filterOf(each, attributes));
      return (entry) => filters[name === "all" ? "every" : "some"]((holds) => holds(entry));
    }
    attributes.add(name);
    const read = readerOf(name);
    const tests = operatorsOf(test).map(([operator, operand]) => testOf(operator, operand));
    return (entry) => tests.every((holds) => holds(read(entry)));
  });
  return (entry) => parts.every((holds) => holds(entry));
}
