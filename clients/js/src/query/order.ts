// The order of a query's entries. It equals that of src/query/order.cpp.
import { patternOf } from "../protocol/rules.js";
import { fold } from "./folding.js";

/** What the order reads of an entry. */
export interface Sorted {
  url: string;
  about: unknown;
  value: unknown;
  error?: unknown;
}

/** Undefined for a value that has no order. A string is its folded and its exact form. */
type Key = boolean | number | [string, string] | undefined;

export const isMap = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" &&
  value !== null &&
  !Array.isArray(value) &&
  !(value instanceof Uint8Array);

/** Returns the function that reads an attribute, such as "/title" or "owner". A missing one is undefined. */
export function readerOf(name: string): (entry: Sorted) => unknown {
  if (!name.startsWith("/")) return ({ about }) => (about as Record<string, unknown>)[name];
  const keys = patternOf(name);
  return ({ value }) => keys.reduce(memberOf, value);
}

export const memberOf = (value: unknown, key: string): unknown =>
  isMap(value) && Object.prototype.hasOwnProperty.call(value, key) ? value[key] : undefined;

/** Returns the sum for a map of numbers, such as a counter, and a number for a BigInt. */
export function comparable(value: unknown): unknown {
  if (typeof value === "bigint") return Number(value);
  if (!isMap(value)) return value;
  const parts = Object.values(value);
  if (!parts.every((part) => typeof part === "number" && !Number.isNaN(part))) return value;
  // The rounding must not depend on the order of the keys.
  return (parts as number[]).sort((a, b) => a - b).reduce((sum, part) => sum + part, 0);
}

/** Returns a text whose order under `<` is that of the code points: a surrogate pair comes behind U+FFFF. */
export const sortable = (text: string): string =>
  text.replace(/[\ud800-\uffff]/g, (unit) =>
    String.fromCharCode(unit.charCodeAt(0) + (unit < "\ue000" ? 0x2000 : -0x800)),
  );

export const compare = <T>(a: T, b: T): number => (a === b ? 0 : a < b ? -1 : 1);

export const compareUrls = (a: string, b: string): number => compare(sortable(a), sortable(b));

function keyOf(attribute: unknown, isExact: boolean): Key {
  const value = comparable(attribute);
  if (typeof value === "string") return [isExact ? "" : sortable(fold(value)), sortable(value)];
  if (typeof value === "number") return Number.isNaN(value) ? undefined : value;
  return typeof value === "boolean" ? value : undefined;
}

const KINDS = ["boolean", "number", "object"];

function compareKeys(a: Key, b: Key, direction: number): number {
  if (a === undefined || b === undefined) return Number(a === undefined) - Number(b === undefined);
  if (typeof a !== typeof b) return direction * (KINDS.indexOf(typeof a) - KINDS.indexOf(typeof b));
  if (typeof a === "object" && typeof b === "object")
    return direction * (compare(a[0], b[0]) || compare(a[1], b[1]));
  return direction * compare(a, b);
}

/** The attribute that a term of `order` names. */
export const attributeIn = (term: string): string => term.replace(/^-?(exact:)?/, "");

/**
 * An object's place in an order.
 * @shortKeys
 */
export interface Rank {
  url: string;
  sortableUrl: string;
  /** Null for an entry with an error, which comes last. */
  sortKeys: Key[] | null;
}

export const rankWith = (url: string, sortKeys: Rank["sortKeys"]): Rank => ({
  url,
  sortableUrl: sortable(url),
  sortKeys,
});

export class Order {
  private readonly terms;

  /** REQUIRES: `terms` are valid. */
  constructor(terms: readonly string[]) {
    this.terms = terms.map((term) => ({
      read: readerOf(attributeIn(term)),
      direction: term.startsWith("-") ? -1 : 1,
      isExact: /^-?exact:/.test(term),
    }));
  }

  rankOf(entry: Sorted): Rank {
    const sortKeys = entry.error
      ? null
      : this.terms.map(({ read, isExact }) => keyOf(read(entry), isExact));
    return rankWith(entry.url, sortKeys);
  }

  readonly compareRanks = (a: Rank, b: Rank): number => {
    const [first, second] = [a.sortKeys, b.sortKeys];
    let result = Number(!first) - Number(!second);
    for (let i = 0; result === 0 && first && i < first.length; i++)
      result = compareKeys(first[i], second![i], this.terms[i]!.direction);
    return result || compare(a.sortableUrl, b.sortableUrl);
  };
}

/** Returns the entries in a valid `order`. */
export function sorted<T extends Sorted>(entries: T[], terms: readonly string[]): T[] {
  const order = new Order(terms);
  return entries
    .map((entry) => ({ ...order.rankOf(entry), entry }))
    .sort(order.compareRanks)
    .map(({ entry }) => entry);
}
