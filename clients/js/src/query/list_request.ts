// The options of a list, and the requests that they make.
import { invalidOption, malformed, refuseUnknown } from "../base/error.js";
import type { Json } from "../protocol/codec.js";
import { selectionOf } from "../protocol/selection.js";

type Operand = string | number | bigint | boolean | null;

/** All of these must hold for one attribute. */
export interface WhereTests {
  equals?: Operand;
  in?: readonly Operand[];
  greater_than?: string | number | bigint;
  less_than?: string | number | bigint;
  /** From and to, both included. */
  between?: readonly (string | number | bigint)[];
  /** A glob, as for URLs. */
  like?: string;
  /** One of the values of a list, a set or a map. */
  contains?: Operand;
  /** Null does not exist. */
  exists?: boolean;
}

/** A plain value stands for `equals`, and a list for `in`. */
export type WhereTest = Operand | readonly Operand[] | WhereTests;

/** A condition, all of whose members must hold. docs/reference/queries.md has the rules. */
export interface Where {
  [path: `/${string}`]: WhereTest;
  owner?: WhereTest;
  created_ms?: WhereTest;
  changed_ms?: WhereTest;
  all?: readonly Where[];
  any?: readonly Where[];
  not?: Where;
}

export interface WatchListOptions {
  /** The paths that each entry's value has, such as "/title", besides those of `where` and `order`. */
  only?: readonly string[] | undefined;
  /** The page begins behind this URL. It excludes `order`. */
  after?: string | undefined;
  /** The most entries of the page, from 1 to 10,000. 1,000 by default. */
  limit?: number | undefined;
  /** The condition that an object must meet, such as `{ "/status": "open" }`. */
  where?: Where | undefined;
  /** Attributes to sort by, such as "/title" or "-created_ms". */
  order?: readonly string[] | undefined;
  /** Each word of this text must begin a word in the object. */
  search?: string | undefined;
  /** The paths to search. All by default, and if it is empty. */
  searchIn?: readonly string[] | undefined;
  /** Whether the list has a `total`. */
  count?: boolean | undefined;
  /** Whether `about` has `version` and `changed_ms`. */
  versions?: boolean | undefined;
  /** Whether the storage keeps a current copy of each entry. It implies `versions`. Without `limit`, the list has all matches. */
  keep?: boolean | undefined;
}

export const DEFAULT_LIMIT = 1000;
export const LIMIT_MAX = 10_000;
/** More than the hub allows, and far less than the stack. */
const DEPTH_MAX = 64;

export function checkLimit(limit: number): void {
  if (!Number.isInteger(limit) || limit < 1 || limit > LIMIT_MAX)
    throw malformed(
      `invalid limit ${typeof limit === "number" ? limit : exactJson(limit)}: a live list has 1 to ${LIMIT_MAX} entries`,
    );
}

/** Returns a deep copy. The hub validates the rest, but cannot see what the encoding would drop. */
function copyOf(value: unknown, place: string, depth = 0): Json {
  const fail = (why: string): never => {
    throw malformed(`invalid query: ${place}: ${why}`);
  };
  if (value === undefined) fail("is undefined; leave it out, or use exists");
  if (value instanceof Date)
    fail("is a Date; compare the number or the string that the objects have");
  if (depth > DEPTH_MAX) fail("is nested too deeply");
  if (typeof value !== "object" || value === null) return value as Json;
  if (Array.isArray(value)) return Array.from(value, (item) => copyOf(item, place, depth + 1));
  if (Symbol.iterator in value) fail("must be a plain object or an array");
  return Object.fromEntries(
    Object.entries(value).map(([key, member]) => [
      key,
      copyOf(member, `${place}.${key}`, depth + 1),
    ]),
  );
}

/** What a program has asked for. Later changes of its options have no effect. */
export class ListRequest {
  /** Infinity for a kept list of all matches. */
  readonly limit: number;
  /** Names its stored page. Null for a search, which has none. */
  readonly key: string | null;
  readonly keeps: boolean;
  /** Whether the hub treats it as a query, which puts entries with an error last. */
  readonly isQuery: boolean;
  readonly page: { glob: string; after: string; only: string[] };
  /** Those of a query, as the hub names them. */
  readonly options: Record<string, Json>;

  /** Throws 400. */
  constructor(
    glob: string,
    {
      only = [],
      after = "",
      keep = false,
      limit,
      where,
      order,
      search,
      searchIn,
      count,
      versions,
      ...rest
    }: WatchListOptions,
  ) {
    refuseUnknown(rest);
    if (typeof glob !== "string" || typeof after !== "string")
      throw malformed('the glob and the option "after" must be strings');
    if (limit !== undefined) checkLimit(limit);
    if (
      order !== undefined &&
      !(Array.isArray(order) && order.every((term) => typeof term === "string"))
    )
      throw invalidOption("order", 'a list of attributes, such as ["-/due", "/title"]');
    if (typeof keep !== "boolean") throw invalidOption("keep", "true or false");
    if (search !== undefined && typeof search !== "string")
      throw invalidOption("search", "a string");
    if (after && order?.length)
      throw malformed(
        'the options "after" and "order" exclude each other: raise the limit instead',
      );
    this.limit = limit ?? (keep ? Infinity : DEFAULT_LIMIT);
    this.keeps = keep;
    this.page = { glob, after, only: selectionOf(only) ?? [] };
    const given = Object.entries({
      where,
      order,
      search,
      search_in: searchIn,
      count,
      versions: keep || versions,
    }).filter(([, value]) => value !== undefined);
    this.options = Object.fromEntries(given.map(([name, value]) => [name, copyOf(value, name)]));
    const size = Math.min(this.limit, LIMIT_MAX);
    const parts = [glob, after, size, this.page.only, ...(given.length > 0 ? [this.options] : [])];
    this.key = search
      ? null
      : exactJson(keep ? [...parts, limit === LIMIT_MAX ? "page" : keep] : parts);
    this.isQuery = this.limit > DEFAULT_LIMIT || given.length > 0;
  }

  get order(): readonly string[] {
    return (this.options.order as string[] | undefined) ?? [];
  }
}

/** As JSON.stringify, but it tells undefined, a BigInt and a number that is not finite from all else. */
export function exactJson(value: unknown): string {
  const isLost = (one: unknown): boolean =>
    one === undefined ||
    typeof one === "bigint" ||
    (typeof one === "number" && !Number.isFinite(one));
  return JSON.stringify(value, (_, one: unknown) => (isLost(one) ? { $: String(one) } : one));
}
