// Tells local-first lists which copies on this device are ahead of the hub's entries, and reads them.
import type * as Y from "yjs";
import { Emitter } from "../../base/emitter.js";
import type { Metadata } from "../../protocol/metadata.js";
import type { Only } from "../../protocol/selection.js";
import { rulesOf } from "../../document/creation.js";
import { documentOf } from "../../document/updates.js";
import { CopyNotes } from "../../storage/copy_notes.js";
import type { CopyNote } from "../../storage/copy_notes.js";
import { Journal } from "../../storage/journal.js";
import type { Store } from "../../storage/store.js";
import type { CopyChange, Wire } from "../../replica/wire.js";
import type { Subscriptions } from "../subscriptions.js";

/** Milliseconds after an edit's acknowledgement or arrival by which the hub's lists are expected to show it. */
export const GRACE = 2000;

/** @shortKeys */
export interface CopyContent {
  content: Y.Doc;
  heldPaths: Only;
  facts: Pick<Metadata, "owner" | "access" | "durable">;
  /** Whether `open` has made it without the hub, which may have another object. */
  isGuess: boolean;
}

/** `changed` has the URLs of one turn. */
export class LocalCopies extends Emitter<{ changed: string[] }> {
  readonly notes: CopyNotes;
  /** The objects that are being deleted. */
  readonly leaving = new Set<string>();
  private started: Promise<void> | undefined;
  /** The objects with work that the hub's lists may lack. One that the hub has acknowledged has a timer. */
  private readonly own = new Map<string, ReturnType<typeof setTimeout> | undefined>();
  private touched = new Map<string, CopyNote>();
  /** The reads of closed copies in progress, which lists share. */
  private readonly reading = new Map<string, Promise<CopyContent | null>>();
  private isClosed = false;

  constructor(
    private readonly copies: Subscriptions,
    private readonly store: Store | null,
    private readonly wire: Wire,
  ) {
    super();
    this.notes = new CopyNotes(store, (url) => this.touch(url));
    wire.onTouch.push((url, change) => this.touch(url, change));
  }

  /** Begins to note changes. Resolves when it knows those of the past. */
  start(): Promise<void> {
    return (this.started ??= (async () => {
      const { copies } = this;
      await Promise.all([this.notes.load(), this.store?.unsent.loading, copies.requests.loading]);
      for (const url of copies.status.unsentUrls) this.own.set(url, undefined);
    })());
  }

  close(): void {
    this.isClosed = true;
    for (const timer of this.own.values()) clearTimeout(timer);
  }

  /** Notes that the copy, or its unsent work, may have changed. */
  touch(url: string, change?: CopyChange): void {
    if (!this.started || this.isClosed) return;
    if (this.touched.size === 0) void this.started.then(() => this.report());
    const fields = this.touched.get(url) ?? {};
    this.touched.set(url, fields);
    this.reading.delete(url);
    if (!change) return;
    Object.assign(fields, { time: Date.now(), gone: change === "gone" });
    if (change === "local") fields.changed_ms = Date.now();
  }

  /** Notes that the device no longer has the copy. */
  forget(url: string): void {
    void this.started?.then(() => this.notes.delete(url));
    this.touch(url);
  }

  /** Whether the copy is ahead of an entry that was current at the time `since`. */
  isAhead(url: string, since: number): boolean {
    return this.own.has(url) || (this.notes.all.get(url)?.time ?? 0) > since;
  }

  /** The URLs for which that may hold. Those of the user's own work come first. */
  async candidates(since: number): Promise<string[]> {
    const stored = since < 0 ? await this.copies.urls() : [];
    const noted = since < Infinity ? this.notes.all.keys() : [];
    return [...new Set([...this.own.keys(), ...noted, ...stored])];
  }

  isOwn(url: string): boolean {
    return this.own.has(url);
  }

  isGone(url: string): boolean {
    return this.isLeaving(url) || this.notes.all.get(url)?.gone === true;
  }

  /** Null if there is no copy. An open one is read at once. */
  read(url: string): CopyContent | null | Promise<CopyContent | null> {
    const copy = this.copies.get(url);
    if (copy?.handedOut || copy?.object.replica.lineage.creation) {
      const { lineage, rights, selection } = copy.object.replica;
      const isGuess = !lineage.confirmed && lineage.creation?.orOpen !== false;
      const content = copy.object.doc;
      return { content, heldPaths: selection.held, facts: rights.metadata, isGuess };
    }
    if (!this.store) return null;
    const reading = this.reading.get(url) ?? this.readStored(url, this.store).catch(() => null);
    this.reading.set(url, reading);
    return reading.then((found) => {
      if (this.reading.get(url) === reading) this.reading.delete(url);
      return found;
    });
  }

  private async readStored(url: string, store: Store): Promise<CopyContent | null> {
    const { rejected, identity } = this.wire;
    const stored = await new Journal(store, url, rejected).peek();
    const { metadata, creation } = stored;
    if (!metadata && !creation) return null;
    const edits = stored.edits.map(({ edit }) => edit.update);
    return {
      content: documentOf([...(creation ? [creation.state] : stored.latest()), ...edits]),
      heldPaths: stored.only,
      facts: metadata ?? {
        owner: identity,
        access: rulesOf(creation!),
        durable: creation!.durable,
      },
      isGuess: creation?.orOpen === true,
    };
  }

  private isLeaving(url: string): boolean {
    return this.leaving.has(url) || this.copies.requests.isDeleting(url);
  }

  private report(): void {
    const { touched, notes } = this;
    this.touched = new Map();
    if (this.isClosed) return;
    for (const [url, fields] of touched) {
      const now = Date.now();
      const note = notes.all.get(url);
      if (
        this.copies.get(url)?.object.replica.lineage.creation &&
        (note?.gone || !note?.created_ms)
      )
        Object.assign(fields, { time: now, gone: false, created_ms: now, changed_ms: now });
      const isUnsent = this.isLeaving(url) || this.copies.status.isUnsent(url);
      const isAnswered = !isUnsent && this.own.has(url) && !this.own.get(url);
      // The lists show this change at once, so they would step back if they returned to the hub now.
      const isShown = fields.time && this.own.has(url);
      if (isUnsent || isAnswered || isShown) {
        clearTimeout(this.own.get(url));
        this.own.set(url, isUnsent ? undefined : setTimeout(() => this.settled(url), GRACE));
      }
      if (isAnswered && note) fields.time = now;
      if (fields.time) notes.update(url, fields);
    }
    this.emit("changed", [...touched.keys()]);
  }

  private settled(url: string): void {
    this.own.delete(url);
    this.touch(url);
  }
}
