// Applies the updates that a replica does not send: those from the hub and from the storage.
// It reports the queued writes that they overtake.
import * as Y from "yjs";
import { undisturbed } from "../base/error.js";
import type { Selection } from "../protocol/selection.js";
import { unmarked } from "../document/incarnation.js";
import { Remote } from "../document/remote.js";
import { deleteUnits, idsOf, unitsIn } from "../document/updates.js";
import type { Units } from "../document/updates.js";
import { WriteLog } from "../writing/write_log.js";
import { deletionOf } from "../queue/edit.js";
import type { Edit } from "../queue/edit.js";
import type { Outbox } from "../queue/outbox.js";
import type { Notices } from "../rejected/notices.js";
import { overtakenBy } from "../rejected/overtaken.js";
import type { Accepted } from "../rejected/overtaken.js";
import { groupBy } from "../rejected/overtaken_groups.js";
import type { ContestedRemovals } from "../rejected/overtaken_removals.js";
import type { Recovery } from "../recovery/recovery.js";
import type { ReplicaHost } from "./replica.js";

function clocksAfter(updates: Uint8Array[]): Map<number, number> {
  const clocks = new Map<number, number>();
  for (const { client, to } of updates.flatMap((update) => idsOf(update)))
    clocks.set(client, Math.max(to, clocks.get(client) ?? 0));
  return clocks;
}

export class Inbox {
  /** Whether updates are being applied, or their observers run. */
  applying = false;
  /** Those that wait for the last part of a message. */
  private readonly removals: ContestedRemovals[] = [];

  constructor(
    private readonly host: Pick<ReplicaHost, "doc" | "seal">,
    private readonly outbox: Outbox,
    private readonly recovery: Recovery,
    private readonly notices: Notices,
    private readonly selection: Selection,
    private readonly enqueue: (edit: Edit) => void,
  ) {}

  /**
   * Reports the writes that the `log` of a catch-up overtakes, before any of it is applied. The hub sends no content
   * for a removed record, so an earlier overwrite in that record would only delete a member from the report.
   */
  compareAhead(log: Uint8Array[], accepted: Accepted[]): void {
    const last = this.outbox.items.at(-1)?.number;
    if (last === undefined || accepted.length < 2) return;
    const index = this.outbox.indexIn(this.host.doc());
    for (const stage of groupBy([...log.keys()], (at) => accepted[at]!.clocks)) {
      const updates = stage.map((at) => unmarked(log[at]!));
      const found = overtakenBy(updates, index, this.recovery.history, accepted[stage[0]!]);
      if (found) this.notices.addOvertaken(found.inDoubt, found.writes);
    }
    for (const each of accepted) each.compared = last;
  }

  /**
   * Applies updates that the hub has, and deletes the local replacements that lose to them. `accepted`: the hub's clocks, at a catch-up.
   * `hasMore`: further parts of the same message follow.
   */
  applyRemote(updates: Uint8Array[], by = "", accepted?: Accepted, hasMore = false): void {
    const { outbox, notices, recovery } = this;
    const doc = this.host.doc();
    for (const update of updates) {
      recovery.confirm(update);
      if (this.selection.view) outbox.noteArrival(update);
    }
    const overtaken = overtakenBy(updates, outbox.indexIn(doc), recovery.history, accepted);
    if (overtaken) notices.addOvertaken(overtaken.inDoubt, overtaken.writes);
    let losers: Units[] = [];
    // In one transaction, so that observers never see an element together with its rival.
    this.apply(updates, by, (transaction) => {
      if (outbox.indexIn(doc).rivals.isEmpty) return;
      for (const update of updates) outbox.confirm(Y.parseUpdateMeta(update).to, doc);
      losers = updates.flatMap((update) =>
        outbox.indexIn(doc).rivals.losersTo(update, (client) => WriteLog.of(doc).hot.owns(client)),
      );
      deleteUnits(transaction, losers);
    });
    if (overtaken?.removals) this.removals.push(overtaken.removals);
    // The hub leaves out overwritten values, so the copy of a moved record may be complete only with a later part.
    if (!hasMore) for (const each of this.removals.splice(0)) notices.addRemovals(each, doc);
    if (losers.length > 0) this.enqueue(deletionOf(losers));
  }

  /** Applies the hub's updates that another tab has stored. That tab may not know this one's edits, so this is a catch-up. */
  applyStoredBase(updates: Uint8Array[]): void {
    const { outbox, recovery } = this;
    let known: Map<number, number> | undefined;
    const accepted = {
      // Few updates remove a record with queued writes, and only those need the whole state read.
      get clocks() {
        return (known ??= clocksAfter([...recovery.history().confirmed, ...updates]));
      },
      isLog: true,
    };
    const found = overtakenBy(updates, outbox.indexIn(this.host.doc()), recovery.history, accepted);
    if (found) this.notices.addOvertaken(found.inDoubt, found.writes);
    this.applyRemote(updates);
  }

  /** Applies the stored edits of this user, who is `by`. */
  applyStored(updates: Uint8Array[], by: string): void {
    // A stored edit may be concurrent with content that this copy shows, which must not pass for masked.
    this.apply(updates, by, ({ deleteSet }) => {
      for (const update of this.selection.view ? updates : [])
        this.outbox.noteArrival(update, unitsIn(deleteSet));
    });
  }

  /** Applies updates in one transaction, which `then` ends. An observer that throws does not interrupt the caller. */
  apply(updates: Uint8Array[], by = "", then?: (transaction: Y.Transaction) => void): void {
    if (updates.length === 0) return;
    this.host.seal();
    this.applying = true;
    const body = (transaction: Y.Transaction): void => {
      for (const update of updates) Y.applyUpdate(transaction.doc, update);
      then?.(transaction);
    };
    undisturbed(() => Y.transact(this.host.doc(), body, new Remote(by || null), false));
    this.applying = false;
  }
}
