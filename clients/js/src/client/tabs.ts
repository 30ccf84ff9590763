// Shares one object's stored edits with the other tabs that use the storage.
import { EDIT, REBUILT } from "../base/records.js";
import { atMost } from "../protocol/requests.js";
import type { Journal, StoredCopy } from "../storage/journal.js";
import type { DataObject } from "./data_object.js";

/** Milliseconds that a tab may keep others waiting while it sends the stored edits. */
const UPLOAD_MAX = 10_000;
/** Milliseconds after which a connected tab sends another tab's edit. That tab has died, or lost its connection. */
const ORPHAN_AGE = 3000;

export class Tabs {
  private readonly journal: Journal;
  private readonly ended: Promise<unknown>;
  /** Whether this tab holds the storage's lock for the object. */
  private hasTurn = false;
  /** Whether other tabs have written since the last read began. */
  private behind = false;
  /** Whether a tab has rebuilt the copy since the last turn began. */
  private rebuilt = false;
  private reading = false;
  /** The other tabs' edits that were written since the last search for orphans began. */
  private suspects = new Set<string>();
  private search: ReturnType<typeof setTimeout> | undefined;
  private hasOrphans = false;

  constructor(
    private readonly object: DataObject,
    private readonly isOffline: () => boolean,
  ) {
    this.journal = object.replica.journal!;
    object.on("ended", () => clearTimeout(this.search));
    this.ended = object.once("ended");
  }

  /** Whether another tab may have taken this one's edits since it read the storage. */
  get isOvertaken(): boolean {
    return this.rebuilt && this.object.pending > 0;
  }

  /** Whether the next subscription must take its turn. `reconnected`: it is the first on a connection. */
  needsTurn(reconnected: boolean): boolean {
    const { replica } = this.object;
    return (
      reconnected ||
      this.hasOrphans ||
      this.isOvertaken ||
      replica.compacted ||
      (replica.rebuilding && (this.behind || !this.hasTurn))
    );
  }

  /** Waits until no other tab is sending the stored edits, and picks up those that are left. */
  async takeTurn(): Promise<void> {
    const { object, journal } = this;
    const release = this.hasTurn ? null : await journal.lock();
    await this.pickUp();
    if (!release) return;
    if (object.pending === 0 && !object.replica.compacted && !object.replica.rebuilding)
      return release();
    this.hasTurn = true;
    void atMost(UPLOAD_MAX, object.flush()).then(async () => {
      this.hasTurn = false;
      await journal.save().catch(() => {});
      release();
    });
  }

  /** Makes the stored edits show that were made on a copy which another tab has replaced. Only one tab at a time may reapply them. */
  async rebase(): Promise<void> {
    const { object, journal } = this;
    const release = await journal.lock();
    try {
      const more = await this.pickUp();
      if (more) object.replica.rebaseStored(more);
    } finally {
      journal.save().then(release, release);
    }
  }

  /** Resolves when the replica has queued the edits that the other tabs have stored so far, or has ended. */
  async collect(): Promise<void> {
    const { object } = this;
    this.hasOrphans = true;
    while (this.hasOrphans && !object.ended) {
      const attached = Promise.race([object.once("access"), object.once("synced"), this.ended]);
      if (object.channel !== 0) object.replica.reopen();
      await attached;
    }
  }

  /** Notes that some tab has written or deleted the record `key`. */
  changed(key: string): void {
    if (!this.journal.concerns(key)) return;
    this.behind = true;
    this.rebuilt ||= key === REBUILT;
    this.catchUp();
    if (!key.startsWith(EDIT) || this.isOffline()) return;
    this.suspects.add(key);
    this.search ??= setTimeout(() => void this.findOrphans());
  }

  /** While offline, shows what the other tabs have stored. Online, their edits arrive through the hub. */
  catchUp(): void {
    if (this.reading || !this.behind || !this.isOffline() || this.object.ended) return;
    this.reading = true;
    queueMicrotask(async () => {
      this.behind = false;
      const more = await this.journal.loadMore().catch(() => null);
      this.reading = false;
      if (more && this.isOffline() && !this.object.ended) this.object.replica.restore(more, false);
      this.catchUp();
    });
  }

  /** Brings all new records into the replica, and returns them. */
  private async pickUp(): Promise<StoredCopy | null> {
    this.behind = this.hasOrphans = this.rebuilt = false;
    const more = await this.journal.loadMore().catch(() => null);
    if (!more || this.object.ended) return null;
    this.object.replica.restore(more, true);
    return more;
  }

  private async findOrphans(): Promise<void> {
    const { suspects, object } = this;
    this.suspects = new Set();
    await new Promise((resolve) => (this.search = setTimeout(resolve, ORPHAN_AGE)));
    this.hasOrphans ||= await this.journal.hasAny(suspects).catch(() => false);
    if (object.ended) return;
    this.search = this.suspects.size > 0 ? setTimeout(() => void this.findOrphans()) : undefined;
    if (this.hasOrphans && object.channel !== 0) object.replica.reopen();
  }
}
