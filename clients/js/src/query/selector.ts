// Which objects a list has, and what it shows of them, for a client that decides this without the hub.
import { objectUrl, urlGlob } from "../base/address.js";
import { invalidOption, malformed } from "../base/error.js";
import { matchesGlob } from "../protocol/rules.js";
import { selectionOf } from "../protocol/selection.js";
import type { ListRequest } from "./list_request.js";
import { attributeIn, compareUrls, Order } from "./order.js";
import type { Sorted } from "./order.js";
import { Search } from "./search.js";
import { filterOf } from "./where.js";

/** The objects of a list, without its search and its limit. A stored list has it too. */
export interface Scope {
  /** Both are canonical. */
  glob: string;
  after: string;
  where: unknown;
}

export class Selector {
  readonly scope: Scope;
  /** The paths that `where` and `order` read. */
  readonly attributes: string[];
  /** Those, and the others that an entry's value has. */
  readonly paths: string[];
  readonly matches: (entry: Sorted) => boolean;
  readonly order: Order;
  /** Null without words to find. */
  readonly search: Search | null;
  readonly counts: boolean;
  readonly readsTime: boolean;
  readonly hasVersions: boolean;

  /** Throws 400. */
  constructor({ page, options, order }: ListRequest) {
    const { where = {}, search = "", search_in = [], count = false, versions = false } = options;
    const names = new Set(order.map(attributeIn));
    this.matches = filterOf(where, names);
    for (const name of names)
      if (!/^(owner|created_ms|changed_ms|\/[^*]*)$/.test(name))
        throw malformed(
          `unknown attribute "${name}"; expected a path without *, such as "/title", or owner, created_ms or changed_ms`,
        );
    if (typeof count !== "boolean") throw invalidOption("count", "true or false");
    if (typeof versions !== "boolean") throw invalidOption("versions", "true or false");
    const elsewhere = page.only.find((path) => !/^(data:)?(\/|$)/.test(path));
    if (elsewhere) throw invalidOption("only", `paths in the root "data", not "${elsewhere}"`);
    this.attributes = selectionOf([...names].filter((name) => name.startsWith("/")))!;
    const only = page.only.map((path) => path.replace(/^data:/, ""));
    this.paths = [...new Set([...only, ...this.attributes])].sort();
    this.order = new Order(order);
    this.search = Search.of(search as string, selectionOf(search_in) ?? []);
    this.counts = count;
    this.readsTime = names.has("changed_ms");
    this.hasVersions = versions || this.readsTime;
    this.scope = { glob: urlGlob(page.glob), after: page.after && objectUrl(page.after), where };
  }

  hasUrl(url: string): boolean {
    const { glob, after } = this.scope;
    return (!after || compareUrls(url, after) > 0) && matchesGlob(glob, url);
  }
}
