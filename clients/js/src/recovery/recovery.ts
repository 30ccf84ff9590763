// What becomes of the queue when the hub rejects an update.
//
// Yjs cannot take an update back, so the document is rebuilt from the hub's state. The rebuild waits
// until the hub has answered what was already sent; this class keeps those updates until then,
// because some of them may have lost their content along with the rejected one.
import * as Y from "yjs";
import { SynclineError } from "../error.js";
import type { Refusal } from "../events.js";
import type { Outbox } from "../outbox.js";
import { replay, withoutContent } from "../queue.js";
import type { Queued } from "../queue.js";
import { addWhatBuildsOn, idsOf, itemAt } from "../updates.js";
import type { Ids } from "../updates.js";
import { isLive } from "./insertions.js";
import { placeholderOf } from "./placeholder.js";
import { Rebase } from "./rebase.js";
import type { RejectedEdits } from "./rejected.js";
import { writesOf } from "./writes.js";
import type { Write } from "./writes.js";

/** A refusal that waits for the new document before it is reported. */
export type Notice = Omit<Refusal, "doc">;

export class Recovery {
  /** Whether a rebuild is due or under way. */
  active = false;
  /** The queue number of the last edit that was reapplied. It stands for an edit with a lower number. */
  lastReapplied = 0;

  /** The rebuild waits for the answers to the updates up to this number. */
  private awaited = 0;
  private notices: Notice[] = [];
  private rejected: { update: Uint8Array; notice: Notice | null }[] = [];
  /** The updates that the hub has acknowledged since the rejection. */
  private answered: Queued[] = [];
  /** The IDs that have no content at the hub. */
  private gone: Ids[] = [];
  /** The messages reported since the last sync. A hub that lost data rejects the same edit again. */
  private readonly reported = new Set<string>();

  constructor(
    private readonly url: string,
    private readonly outbox: Outbox,
    private readonly kept: RejectedEdits,
  ) {}

  /** Whether the hub has answered everything that the rebuild waits for. */
  get ready(): boolean {
    const isOut = ({ number, sequence, refused }: Queued): boolean => sequence !== 0 && !refused && number <= this.awaited;
    return this.active && !this.outbox.items.some(isOut);
  }

  /** Whether the rebuild is for another object at the same URL. */
  get replacing(): boolean {
    return this.notices.some(({ error }) => error.reason === "recreated" || error.reason === "exists");
  }

  /** Makes a rebuild due, once the updates up to `awaited` are answered. With -1 it waits for none. */
  begin(awaited = this.outbox.last): void {
    if (!this.active || awaited < 0) this.awaited = awaited;
    this.active = true;
  }

  /** Makes the rebuild wait for everything that is queued now. */
  resume(): void {
    this.active = true;
    this.awaited = this.outbox.last;
  }

  noteQueued(update: Uint8Array): void {
    addWhatBuildsOn(this.gone, update);
  }

  noteAnswered(items: Queued[]): void {
    if (this.active) this.answered = this.answered.concat(items);
  }

  noteSynced(): void {
    this.reported.clear();
  }

  /** Keeps the writes of `updates` for the program, and queues a notice. */
  report(error: SynclineError, paths: string[], updates: Uint8Array[], doc: Y.Doc): Notice {
    const writes = updates.flatMap((update) => writesOf(update, doc));
    const notice = { error, paths, edit: this.kept.add(this.url, error, writes) };
    this.notices.push(notice);
    return notice;
  }

  /** As `report`, for writes that are already described. Does nothing if there are none. */
  reportWrites(error: SynclineError, writes: Write[]): void {
    if (writes.length > 0) this.notices.push({ error, paths: [], edit: this.kept.add(this.url, error, writes) });
  }

  /** Ends the rebuild, because the document is being replaced. Returns the updates that were kept for it. */
  cancel(): { answered: Queued[]; rejected: Uint8Array[] } {
    const { answered, rejected } = this;
    this.active = false;
    this.answered = [];
    this.rejected = [];
    this.gone = [];
    return { answered, rejected: rejected.map(({ update }) => update) };
  }

  /** Rejects everything that is not acknowledged, because its object is gone. */
  rejectAll(error: SynclineError, doc: Y.Doc): void {
    const items = this.outbox.take(() => true).filter(({ refused }) => !refused);
    this.report(error, [], items.map(({ update }) => update), doc);
    this.answered = [];
    this.rejected = [];
  }

  /** Takes one update out of the queue. Returns what has to be sent now in its place. */
  reject(item: Queued, error: SynclineError, paths: string[], doc: Y.Doc, mayWrite: boolean): Queued[] {
    // After a conflict the hub or another client has the IDs. The hub may also reject a placeholder.
    const rest = error.code !== 409 && !item.refused && mayWrite ? this.placeholder(item, error, doc) : [];
    const later = this.outbox.replace(item, rest);
    for (const { update } of later) this.noteQueued(update);
    // Relayed content may continue other clients' IDs, which get no placeholder. The hub would wait for them.
    this.begin(item.relayed ? -1 : this.outbox.last);

    if (error.reason === "depends_on_refused" && !item.relayed) {
      this.answered.push(item);
    } else {
      const repeated = item.relayed && this.reported.has(error.message);
      this.rejected.push({ update: item.update, notice: repeated ? null : this.report(error, paths, [item.update], doc) });
      this.reported.add(error.message);
    }
    return !item.relayed && later.some(({ refused }) => !refused) ? rest : [];
  }

  /**
   * Fills `doc` with the hub's state, `base`, and with every edit of `before` that is still valid.
   * Returns the map from old IDs to new ones. `delivered` selects queued updates that the hub has.
   */
  rebuild(before: Y.Doc, doc: Y.Doc, base: Uint8Array[], delivered: (item: Queued) => boolean): (id: Y.ID) => Y.ID {
    const answered = new Set([...this.answered, ...this.outbox.take(delivered)]);
    const edits = [...answered, ...this.outbox.items].filter(({ refused }) => !refused).sort((a, b) => a.number - b.number);
    this.outbox.items = replay(this.outbox.items, base, this.gone, before, doc);

    const rebase = new Rebase(before, doc);
    for (const { update, notice } of this.rejected) {
      rebase.noteRejected(update);
      if (notice) this.narrow(notice, update, before, doc);
    }
    for (const item of edits) {
      if (item.relayed) rebase.abandon(item.update);
      else this.requeue(item, rebase.reapply(item.update, { mayOverwrite: item.viaView, unsent: !answered.has(item) }));
    }
    return this.finish(rebase, "writes were undone because they depended on a rejected or lost edit");
  }

  /** As `rebuild`, for edits that were made on `initial` while the hub's object began differently. */
  transplant(before: Y.Doc, doc: Y.Doc, base: Uint8Array[], initial: Uint8Array): (id: Y.ID) => Y.ID {
    const original = new Y.Doc();
    Y.applyUpdate(original, initial);
    for (const update of base) Y.applyUpdate(doc, update);
    const rebase = new Rebase(before, doc);
    rebase.match(original.getMap("data"), doc.getMap("data"));
    for (const item of this.outbox.take(() => true)) {
      this.requeue(item, rebase.reapply(item.update, { mayOverwrite: true, unsent: true }));
    }
    return this.finish(rebase, "offline writes were undone because the object on the hub lacks the place that they changed");
  }

  /** Returns the notices that are due. */
  takeNotices(): Notice[] {
    return this.active ? [] : this.notices.splice(0);
  }

  private placeholder(item: Queued, error: SynclineError, doc: Y.Doc): Queued[] {
    // Where the rules forbid an update, the hub itself reports what builds on it.
    if (error.code === 403) return withoutContent(item);
    if (idsOf(item.update).every(({ client }) => item.own.has(client))) {
      return withoutContent(item).map((rest) => ({ ...rest, update: placeholderOf(item.update, doc, this.gone) }));
    }
    const rest = withoutContent(item);
    this.gone.push(...rest.flatMap(({ update }) => idsOf(update)));
    return rest;
  }

  /** The hub accepts the part of an update that the rules allow. Leaves that out of the kept edit. */
  private narrow(notice: Notice, update: Uint8Array, before: Y.Doc, doc: Y.Doc): void {
    if (!notice.edit || notice.error.code !== 403) return;
    const writes = writesOf(update, before, {
      inserted: (id) => !isLive(doc, id) && (isLive(before, id) || !itemAt(doc, id)),
      deleted: (id) => isLive(doc, id),
    });
    if (writes.length > 0) notice.edit = this.kept.put({ ...notice.edit, writes });
  }

  private requeue(item: Queued, update: Uint8Array | null): void {
    if (update) this.lastReapplied = this.outbox.add({ ...item, update, relayed: false }).number;
  }

  private finish(rebase: Rebase, whyLost: string): (id: Y.ID) => Y.ID {
    this.reportWrites(new SynclineError(409, "depends_on_refused", whyLost), rebase.lost);
    this.cancel();
    return rebase.translate;
  }
}
