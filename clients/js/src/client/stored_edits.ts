// Sends the stored edits that no open copy has queued: those of closed objects, and those of other tabs.
import { closedError, SynclineError } from "../base/error.js";
import { AT_ONCE, pooled } from "../base/pool.js";
import type { UnsentIndex } from "../storage/unsent_index.js";
import { lacksGrant } from "../replica/grant.js";
import type { Wire } from "../replica/wire.js";
import { uploadAll } from "./final_upload.js";
import type { StoredRequests } from "./offline/stored_requests.js";
import type { Session } from "./session.js";
import type { Subscription } from "./subscription.js";

/** Milliseconds after which a connected tab sends another tab's edit. That tab has closed, or lost its connection. */
const ORPHAN_AGE = 3000;

/** Returns the open copy of a URL, if the caller leaves that copy's own queue to it. */
type Owners = (url: string) => Subscription | undefined;

/** @shortKeys */
interface Lender {
  readonly requests: StoredRequests;
  get: Owners;
  borrow(url: string, work: (copy: Subscription) => Promise<void>): Promise<void>;
}

export class StoredEdits {
  /** The objects whose edits the hub has last turned away without rejecting them. */
  private readonly denied = new Set<string>();
  /** The objects in which a record was written since the last search for orphans began. */
  private suspects = new Set<string>();
  private search: ReturnType<typeof setTimeout> | undefined;
  private readonly open: Owners = (url) => this.copies.get(url);

  constructor(
    private readonly copies: Lender,
    private readonly session: Session,
    private readonly hub: Wire["hub"],
    private readonly index: UnsentIndex,
  ) {}

  /** Sends them all, and fails if some can be neither sent nor rejected. The caller flushes `flushed` itself. */
  async flush(flushed: Map<string, Subscription>): Promise<void> {
    const owners: Owners = (url) =>
      flushed.get(url) === this.open(url) ? this.open(url) : undefined;
    const left = await this.urls(owners);
    if (left.length === 0) return;
    const failures = new Map<string, unknown>();
    await pooled(left, (url) => this.send(url).catch((error: unknown) => failures.set(url, error)));
    if (failures.size === 0) return;
    if (this.session.state() === "closed") throw closedError();
    // A copy that has ended for good has turned its edits into rejected ones.
    for (const [url, error] of failures) if (await this.hasAny(url, owners)) throw error;
  }

  /** The URLs of the objects with such edits. */
  async urls(owners = this.open): Promise<string[]> {
    const listed = await this.index.list();
    const found = await Promise.all(listed.map((url) => this.hasAny(url, owners)));
    return listed.filter((_, at) => found[at]);
  }

  /** Resolves when the hub has answered all stored edits of an object. */
  send(url: string): Promise<void> {
    return this.copies.borrow(url, async ({ object, tabs }) => {
      if (!tabs)
        throw new SynclineError(
          409,
          "exists",
          `the stored edits of ${url} cannot be sent while it is open with another Y.Doc`,
        );
      if (this.unqueued(url, this.index.keysOf(url)).length > 0) await tabs.collect();
      await object.flushEdits();
    });
  }

  /** Sends those of the closed objects, or of one, in the background. An open copy finds its own when it subscribes. */
  async sendClosed(only?: string): Promise<void> {
    if (this.session.state() !== "connected") return;
    const urls = only ? [only] : await this.index.list().catch(() => []);
    await this.sendAll(urls.filter((url) => !this.open(url)));
  }

  /** Notes that some tab has written a record of the object, or that its copy has ended. */
  suspect(url: string): void {
    if (this.session.state() !== "connected" || this.wasDenied(url)) return;
    this.suspects.add(url);
    this.search ??= setTimeout(() => this.findOrphans());
  }

  /** Notes that a copy has ended. `isDenied`: the hub has turned it away. */
  ended(url: string, isDenied: boolean): void {
    const hasEdits = this.index.keysOf(url).length > 0;
    if (isDenied && hasEdits) this.denied.add(url);
    else this.denied.delete(url);
    if (hasEdits) this.suspect(url);
  }

  /** The next connection sends everything. */
  disconnected(): void {
    clearTimeout(this.search);
    this.search = undefined;
    this.suspects.clear();
  }

  private findOrphans(): void {
    const seen = Array.from(this.suspects, (url) => ({
      url,
      keys: new Set(this.unqueued(url, this.index.keysOf(url))),
    })).filter(({ keys }) => keys.size > 0);
    this.suspects.clear();
    this.search = undefined;
    if (seen.length === 0) return;
    this.search = setTimeout(() => {
      const left = seen.filter(({ url, keys }) =>
        this.index.keysOf(url).some((key) => keys.has(key)),
      );
      void this.sendAll(
        left.map(({ url }) => url).filter((url) => !this.open(url)?.object.waiting),
      );
      this.findOrphans();
    }, ORPHAN_AGE);
  }

  private async sendAll(urls: string[]): Promise<void> {
    const send = async (url: string): Promise<void> => {
      if (!(await this.isStillDenied(url)) && (await this.hasAny(url))) await this.send(url);
    };
    const uploads = new Map(urls.map((url) => [url, () => send(url)]));
    if (uploads.size > 0)
      await uploadAll(uploads, (until) => this.session.offline(until), Infinity, AT_ONCE);
  }

  private wasDenied(url: string): boolean {
    return this.denied.has(url) && !this.open(url);
  }

  /** A subscription would load the copy, and might send the owner another join request. */
  private async isStillDenied(url: string): Promise<boolean> {
    return (
      this.wasDenied(url) &&
      this.hub.can(url, "subscribe").then((isAllowed) => !isAllowed, lacksGrant)
    );
  }

  private async hasAny(url: string, owners = this.open): Promise<boolean> {
    // Those of a deleted object go with it, unless the hub rejects the deletion.
    if (this.copies.requests.isDeleting(url)) return false;
    if (this.unqueued(url, this.index.keysOf(url), owners).length === 0) return false;
    return this.unqueued(url, await this.index.verify(url), owners).length > 0;
  }

  private unqueued(url: string, keys: string[], owners = this.open): string[] {
    const journal = owners(url)?.object.replica.journal;
    return journal ? keys.filter((key) => journal.lacks(key)) : keys;
  }
}
