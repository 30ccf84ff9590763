// What a query should give, computed from plain reads (docs/reference/queries.md).
import { fold } from "../../../../clients/js/dist/query/folding.js";
import { comparable, compare, readerOf, sortable, sorted } from "../../../../clients/js/dist/query/order.js";

const isMap = (value) => value?.constructor === Object || (value !== null && typeof value === "object" && !Array.isArray(value));

/** NaN unless both are strings, or both are numbers. */
function difference(a, b) {
  if (typeof a === "string" && typeof b === "string") return compare(sortable(a), sortable(b));
  return typeof a === "number" && typeof b === "number" ? a - b : NaN;
}

const globOf = (glob) => new RegExp(`^${glob.replace(/\*{2,}|\*|[^\w\s]/g, (part) => (part === "*" ? "[^/]*" : part[0] === "*" ? ".*" : `\\${part}`))}$`, "s");

const OPERATORS = {
  equals: (value, operand) => comparable(value) === operand,
  in: (value, operands) => operands.includes(comparable(value)),
  greater_than: (value, operand) => difference(comparable(value), operand) > 0,
  less_than: (value, operand) => difference(comparable(value), operand) < 0,
  between: (value, [from, to]) => difference(comparable(value), from) >= 0 && difference(comparable(value), to) <= 0,
  like: (value, glob) => typeof value === "string" && globOf(glob).test(value),
  contains: (value, operand) => typeof value === "object" && Object.values(value ?? {}).some((one) => comparable(one) === operand),
  exists: (value, operand) => (value !== undefined && value !== null) === operand,
};

export function holds(where, entry) {
  if (Array.isArray(where)) return false;
  return Object.entries(where).every(([name, test]) => {
    if (name === "not") return !holds(test, entry);
    if (name === "all" || name === "any") return test[name === "all" ? "every" : "some"]((part) => holds(part, entry));
    const tests = Array.isArray(test) ? { in: test } : isMap(test) ? test : { equals: test };
    return Object.entries(tests).every(([operator, operand]) => OPERATORS[operator](readerOf(name)(entry), operand));
  });
}

const stringsOf = (value) => (typeof value === "string" ? [value] : typeof value === "object" ? Object.values(value ?? {}).flatMap(stringsOf) : []);
/** For scripts with spaces. */
const wordsOf = (text) => fold(text).match(/[\p{L}\p{N}]+/gu) ?? [];

function finds({ search = "", searchIn }, entry) {
  const words = stringsOf(searchIn?.map((path) => readerOf(path)(entry)) ?? entry.value).flatMap(wordsOf);
  return wordsOf(search).every((start) => words.some((word) => word.startsWith(start)));
}

/** `objects` have `url`, `about`, and their whole readable `value`. */
export function resultOf(objects, options) {
  const { where = {}, order = [], after = "", limit = 1000 } = options;
  const matches = sorted(objects.filter((one) => one.url > after && holds(where, one) && finds(options, one)), order);
  return { entries: matches.slice(0, limit), more: matches.length > limit, total: options.count ? matches.length : null };
}
