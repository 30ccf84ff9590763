// The entries of a local-first list that come from the device's copies, in place of the hub's.
import { equalityDeep } from "lib0/function";
import type { Json } from "../../protocol/codec.js";
import type { ListRequest } from "../../query/list_request.js";
import type { Selector } from "../../query/selector.js";
import type { HubPage } from "./hub_page.js";
import type { ListEntry, ListResult } from "./live_list.js";
import type { CopyContent, LocalCopies } from "./local_copies.js";
import { covers, merged, patternsOf, project } from "./projection.js";
import type { Pattern } from "./projection.js";
import { withSorted } from "./sorted.js";

type Listed = ListEntry<object>;

/** The copies that are read at a time. */
const READS_AT_ONCE = 64;

/** @shortKeys */
interface LocalEntry {
  /** Returns the entry, given the hub's. Undefined leaves the object out. */
  build(fromHub: Listed | undefined): Listed | undefined;
  /** The last result of that, with its argument. */
  built?: [Listed | undefined, Listed | undefined];
}

export class Overlay {
  private readonly local = new Map<string, LocalEntry>();
  /** The last read of each copy that is being read. */
  private readonly reads = new Map<string, unknown>();
  private readonly patterns: Pattern[];
  /** The time at which the hub's entries were current: Infinity while they are, and negative if there are none. */
  private since = Infinity;

  /** `changed` is called when `merge` may have another result. */
  constructor(
    private readonly request: ListRequest,
    private readonly selector: Selector,
    private readonly page: HubPage,
    private readonly copies: LocalCopies,
    private readonly changed: () => void,
  ) {
    this.patterns = patternsOf(selector.paths);
  }

  /** Resolves when the user's own work and the first other copies are read; if `since` is negative, when all are. */
  async setSince(since: number): Promise<void> {
    const { copies } = this;
    this.since = since;
    for (const url of this.local.keys()) if (!copies.isAhead(url, since)) this.local.delete(url);
    await copies.start();
    const urls = (await copies.candidates(since)).filter(
      (url) => !this.local.has(url) && copies.isAhead(url, since) && this.selector.hasUrl(url),
    );
    const own = urls.filter((url) => copies.isOwn(url));
    await this.readAll(urls.splice(0, since < 0 ? Infinity : own.length + READS_AT_ONCE));
    void this.readAll(urls);
  }

  /** Reads these copies again. */
  async refresh(urls: string[]): Promise<void> {
    const reads = urls.filter((url) => this.selector.hasUrl(url)).map((url) => this.read(url));
    if (reads.includes(true)) this.changed();
    const later = reads.filter((read) => read instanceof Promise);
    if (later.length > 0 && (await Promise.all(later)).includes(true)) this.changed();
  }

  /** `fromHub` has the hub's entries in their order. */
  merge(fromHub: ListResult<object>): ListResult<object> {
    const { local, request, selector } = this;
    if (local.size === 0) return fromHub;
    const last = fromHub.more ? fromHub.entries.at(-1) : undefined;
    const own: Listed[] = [];
    for (const [url, entry] of local) {
      const built = this.build(url, entry);
      // Unknown objects lie between the hub's last entry and one behind it.
      if (built && !(last && request.compare(built, last) > 0)) own.push(built);
    }
    const others = fromHub.entries.filter(({ url }) => !local.has(url));
    const entries = withSorted(others, own, request.compare);
    return {
      entries: entries.slice(0, request.limit),
      more: fromHub.more || entries.length > request.limit,
      total: fromHub.more || !selector.counts ? fromHub.total : entries.length,
    };
  }

  private build(url: string, entry: LocalEntry): Listed | undefined {
    const listed = this.page.rows.get(url)?.listed;
    if (!entry.built || entry.built[0] !== listed) entry.built = [listed, entry.build(listed)];
    return entry.built[1];
  }

  /** Returns whether the entry differs from the last one. Most keystrokes change nothing that a list shows. */
  private set(url: string, entry: LocalEntry): boolean {
    const before = this.local.get(url);
    this.local.set(url, entry);
    return !before || !equalityDeep(this.build(url, before), this.build(url, entry));
  }

  private async readAll(urls: string[]): Promise<void> {
    while (urls.length > 0) await this.refresh(urls.splice(0, READS_AT_ONCE));
  }

  /** Returns whether the overlay may have changed. */
  private read(url: string): boolean | Promise<boolean> {
    const { copies, local, reads } = this;
    reads.delete(url);
    if (!copies.isAhead(url, this.since)) return local.delete(url);
    if (copies.isGone(url)) return this.set(url, { build: () => undefined });
    const take = (copy: CopyContent | null): boolean =>
      copy ? this.set(url, this.entryFor(url, copy)) : local.delete(url);
    const read = copies.read(url);
    if (!(read instanceof Promise)) return take(read);
    reads.set(url, read);
    return read.then(
      (copy) =>
        reads.get(url) === read &&
        reads.delete(url) &&
        take(copies.isAhead(url, this.since) ? copy : null),
    );
  }

  private entryFor(url: string, { content, heldPaths, facts, isGuess }: CopyContent): LocalEntry {
    const { selector, patterns } = this;
    const lacking = patterns.filter((pattern) => !covers(heldPaths, pattern));
    const held = patterns.filter((pattern) => !lacking.includes(pattern));
    const value = project(content.getMap("data"), held);
    const { owner, access, durable } = facts;
    const note = this.copies.notes.all.get(url) ?? {};
    const { time = 0, created_ms = time, changed_ms = time, version = null } = note;
    const build = (fromHub: Listed | undefined): Listed | undefined => {
      // Only the hub can search.
      if (fromHub ? isGuess : lacking.length > 0 || selector.searches) return fromHub;
      const about: Record<string, unknown> = {
        ...{ owner, access, durable, created_ms },
        ...(selector.hasVersions && { version, changed_ms }),
        ...(fromHub?.about as object),
      };
      if (selector.hasVersions && note.changed_ms)
        about.changed_ms = Math.max(changed_ms, about.changed_ms as number);
      const entry: Listed = {
        url,
        about: about as Json,
        value: merged(project(fromHub?.value, lacking), value) as object,
        ...(fromHub?.excerpt !== undefined && { excerpt: fromHub.excerpt }),
      };
      if (!selector.matches(entry)) return undefined;
      return equalityDeep(entry, fromHub) ? fromHub : entry;
    };
    return { build };
  }
}
