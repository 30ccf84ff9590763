// What an incoming update must be compared with in the queue. A catch-up brings thousands of updates,
// so each one only probes this index.
import * as Y from "yjs";
import { idKey } from "../document/insertions.js";
import { recordsAround } from "../document/records_around.js";
import { predecessorsOf, successorsOf } from "../document/successors.js";
import { contains, deletionsFrom, idsOf, inside, unitAt, unitsIn } from "../document/updates.js";
import type { Deletions, Ids } from "../document/updates.js";
import type { Move } from "../writing/move_log.js";
import { Rivals } from "../writing/tentative/rivals.js";
import type { Queued } from "./edit.js";

/** Valid until the queue changes. Its document may change. */
export class QueueIndex {
  readonly size: number;
  readonly rivals: Rivals;
  private readonly moves: Move[];
  private readonly sources: Deletions;
  /** The marked units and the copies of moves. */
  private readonly tentative: Deletions;
  /** Another tab or client may reapply one of the edits. */
  private readonly isShared: boolean;
  /** The low 32 bits of each client ID, from which its successors follow. */
  private clients: Set<number> | undefined;
  private records: Set<string> | undefined;

  constructor(
    readonly items: readonly Queued[],
    readonly doc: Y.Doc,
  ) {
    const marks = items.flatMap((item) => item.marks);
    this.size = items.length;
    this.rivals = new Rivals(doc, marks);
    this.moves = items.flatMap(({ declared }) => declared?.moves ?? []);
    this.sources = deletionsFrom(this.moves.map(({ from }) => unitAt(from)));
    this.tentative = deletionsFrom([...marks, ...this.moves.map(({ to }) => unitAt(to))]);
    this.isShared = items.some(({ keys, relayed }) => relayed || keys.length > 0);
  }

  /** Whether a marked unit or the copy of a move lies below `clocks`. */
  hasTentativeBelow(clocks: Map<number, number>): boolean {
    return [...clocks].some(
      ([client, end]) => (this.tentative.clients.get(client)?.[0]!.clock ?? end) < end,
    );
  }

  /** Whether an edit writes in the record with this `idKey`. */
  writesIn(record: string): boolean {
    return (this.records ??= new Set(
      this.items.flatMap(({ update, relayed }) =>
        relayed ? [] : recordsAround(update, this.doc).map(idKey),
      ),
    )).has(record);
  }

  /** See `Outbox.collides`. */
  collides(update: Uint8Array, isCatchUp: boolean): boolean {
    return (
      this.rivals.meetCreationIn(update) ||
      this.takesSource(update, isCatchUp) ||
      (this.isShared && this.isDoubledBy(idsOf(update)))
    );
  }

  /** At a catch-up, a mere removal counts too: only a rebuild reports the writes before the move. */
  private takesSource(update: Uint8Array, isCatchUp: boolean): boolean {
    if (this.moves.length === 0) return false;
    const [ids, { ds }] = [idsOf(update), Y.decodeUpdate(update)];
    return (
      (isCatchUp || ids.length > 0) &&
      inside(unitsIn(ds), this.sources).length > 0 &&
      this.moves.some(({ from, to }) => Y.isDeleted(ds, from) && !contains(ids, to))
    );
  }

  /** Whether an update with these IDs has the original or a reapplied copy of an edit. */
  private isDoubledBy(ids: Ids[]): boolean {
    const { store } = this.doc;
    const isQueued = (client: number): boolean =>
      (this.clients ??= new Set(
        this.items.flatMap(({ update }) => idsOf(update).map((each) => each.client % 2 ** 32)),
      )).has(client);
    const isKnown = (client: number): boolean => store.clients.has(client);
    return ids.some(
      ({ client, to }) =>
        to > Y.getState(store, client) &&
        (successorsOf(client, isKnown).some(isQueued) ||
          (!isKnown(client) && predecessorsOf(client, isQueued).length > 0)),
    );
  }
}
