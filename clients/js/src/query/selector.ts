// Which objects a list has, and what it shows of them, for a client that decides this without the hub.
import { objectUrl, urlGlob } from "../base/address.js";
import { matchesGlob } from "../protocol/rules.js";
import type { ListRequest } from "./list_request.js";
import { attributeIn } from "./order.js";
import type { Sorted } from "./order.js";
import { filterOf } from "./where.js";

export class Selector {
  /** The paths that an entry's value has. */
  readonly paths: string[];
  readonly matches: (entry: Sorted) => boolean;
  readonly counts: boolean;
  readonly searches: boolean;
  readonly hasVersions: boolean;
  private readonly pattern: string;
  private readonly start: string;

  /** Throws 400. */
  constructor({ page, options, order }: ListRequest) {
    const attributes = new Set(order.map(attributeIn));
    this.matches = filterOf(options.where ?? {}, attributes);
    this.paths = [...page.only, ...[...attributes].filter((name) => name.startsWith("/"))];
    this.counts = options.count === true;
    this.searches = Boolean(options.search);
    this.hasVersions = options.versions === true || attributes.has("changed_ms");
    this.pattern = urlGlob(page.glob);
    this.start = page.after && objectUrl(page.after);
  }

  hasUrl(url: string): boolean {
    return url > this.start && matchesGlob(this.pattern, url);
  }
}
