// Finds the queued writes in records that both this client and another have moved. This client's move cannot be
// made again, but its other edits of the record can. src/sync/recovery/overtaken_moves.cpp does the same.
import * as Y from "yjs";
import { idKey, isLive } from "../document/insertions.js";
import { deletionsFrom, documentOf, itemAt, structsIn, updateOf } from "../document/updates.js";
import type { Move } from "../writing/move_log.js";
import type { Edit } from "../queue/edit.js";
import { writesOvertaken } from "./overtaken.js";
import { holdersOf, unitsChangedBy } from "./overtaken_groups.js";
import type { Effect } from "./resume/timeline.js";
import type { Write } from "./writes.js";

/** An update that only uses up the IDs of `update`. */
function withoutEffect(update: Uint8Array): Uint8Array {
  const structs = Y.decodeUpdate(update).structs.filter((struct) => !(struct instanceof Y.Skip));
  return updateOf(
    structs.map(({ id, length }) => new Y.GC(id, length)),
    deletionsFrom([]),
  );
}

/**
 * What the new document has for the units of the old one.
 * @shortKeys
 */
interface Rebuilt {
  /** The hub had this type, and no longer has it. */
  isGone: (id: Y.ID) => boolean;
  isShown: (id: Y.ID) => boolean;
  /** The source of a cancelled copy. Any other unit is its own. */
  sourceOf: (id: Y.ID) => Y.ID;
}

export class OvertakenMoves {
  private readonly sources = new Set<string>();
  private readonly copies = new Set<string>();

  /** `local` has applied `queue`, which includes the `outdated` moves. */
  constructor(
    private readonly local: Y.Doc,
    private readonly queue: readonly Edit[],
    private readonly outdated: ReadonlySet<Edit>,
    { isGone, isShown, sourceOf }: Rebuilt,
  ) {
    // From the first source of each record to its last copy.
    const chains = new Map<string, Move>();
    for (const edit of queue) {
      for (const { from, to } of edit.declared?.moves ?? []) {
        const earlier = chains.get(idKey(from));
        // A redo continues the move that was undone.
        const first = earlier?.from ?? (edit.restored ? sourceOf(from) : from);
        if (earlier || outdated.has(edit)) chains.set(idKey(to), { from: first, to });
      }
    }
    for (const { from, to } of chains.values()) {
      if (!isLive(local, to) || !isGone(from) || isShown(to)) continue;
      this.sources.add(idKey(from));
      // Otherwise the report of a record around the copy may have these writes.
      if (!holdersOf(to, local).some(isGone)) this.copies.add(idKey(to));
    }
  }

  get isEmpty(): boolean {
    return this.sources.size === 0;
  }

  /** The writes of `edits` before the moves. `local` has forgotten their places, so this needs the `confirmed` state. */
  writesInSources(
    edits: Edit[],
    confirmed: Uint8Array[],
    cancelledIn: (doc: Y.Doc) => Effect,
  ): Write[] {
    const moving = this.movingEdits();
    const unmoved = documentOf([
      ...confirmed,
      ...this.queue.map((edit) => (moving.has(edit) ? withoutEffect(edit.update) : edit.update)),
    ]);
    for (const [name, root] of this.local.share)
      unmoved.get(name, root.constructor as typeof Y.AbstractType);
    const placed = edits.filter(
      (edit) =>
        !moving.has(edit) && (edit.restored ?? []).every(({ copy }) => itemAt(unmoved, copy)),
    );
    return writesOvertaken(
      placed,
      unmoved,
      (id) => this.sources.has(idKey(id)),
      cancelledIn(unmoved),
    );
  }

  /** An edit that also writes elsewhere was rejected whole, and must not be resumed in part. */
  writesOnlyInCopies({ update, declared }: Edit): boolean {
    if (this.isEmpty || declared?.moves.length) return false;
    const items = unitsChangedBy(update)
      .flatMap((units) => structsIn(this.local, units))
      .filter((struct) => struct instanceof Y.Item);
    return (
      items.length > 0 &&
      items.every(({ id }) =>
        holdersOf(id, this.local).some((holder) => this.copies.has(idKey(holder))),
      )
    );
  }

  writesInCopies(edits: Edit[], cancelled: Effect): Write[] {
    return writesOvertaken(edits, this.local, (id) => this.copies.has(idKey(id)), cancelled);
  }

  /** The outdated moves, and all others that lead on from a source, such as an undo. */
  private movingEdits(): Set<Edit> {
    const [edits, records] = [new Set(this.outdated), new Set(this.sources)];
    for (const edit of this.queue) {
      for (const { from, to } of edit.declared?.moves ?? []) {
        if (!records.has(idKey(from))) continue;
        records.add(idKey(to));
        edits.add(edit);
      }
    }
    return edits;
  }
}
