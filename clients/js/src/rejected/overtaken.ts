// Finds the queued writes inside records that another client has moved or removed. The object lacks them, so
// their author must be told. A client cannot always tell a move from a removal.
import * as Y from "yjs";
import { SynclineError } from "../base/error.js";
import { idKey } from "../document/insertions.js";
import { holderOf, isRecord, recordsAround } from "../document/records_around.js";
import {
  contains,
  deletionsFrom,
  idsOf,
  inside,
  itemAt,
  outside,
  rangeOf,
  structsIn,
  unitsIn,
} from "../document/updates.js";
import type { Deletions, Units } from "../document/updates.js";
import type { Edit } from "../queue/edit.js";
import type { QueueIndex } from "../queue/queue_index.js";
import { copiedBy } from "./copied_records.js";
import { RecordGroups } from "./overtaken_groups.js";
import { ContestedRemovals, isRemovedElement, removedElements } from "./overtaken_removals.js";
import type { Effect, History } from "./resume/timeline.js";
import { writesOf } from "./writes.js";
import type { TracedWrite } from "./writes.js";

/** The error for a move, or for writes inside an element, that another client's move has overtaken. */
export function movedMeanwhile(
  what: "a move was" | "writes were" | "writes may be",
  url: string,
  reason = "moved_meanwhile",
): SynclineError {
  return new SynclineError(
    409,
    reason,
    `${what} undone because another client has moved, changed or removed the record in ${url}`,
  );
}

/** The writes of `edits`, which `doc` has applied, inside the live records of `doc` that are gone. The `cancelled` ones do not count. */
export function writesOvertaken(
  edits: readonly Edit[],
  doc: Y.Doc,
  isGone: (element: Y.ID) => boolean,
  cancelled: Effect = { inserted: [], deleted: [] },
): TracedWrite[] {
  const own = edits.filter(({ relayed }) => !relayed).map(({ update }) => update);
  const gone = new Set(
    own
      .flatMap((update) => recordsAround(update, doc).filter(isGone))
      .map((id) => itemAt(doc, id))
      .filter(isRecord),
  );
  if (gone.size === 0) return [];
  const isInside = (id: Y.ID): boolean => {
    let holder = itemAt(doc, id);
    do holder = holder && holderOf(holder);
    while (holder && !gone.has(holder));
    return holder !== null;
  };
  const isShown = (id: Y.ID, len: number): boolean =>
    structsIn(doc, { ...id, len }).some(({ deleted }) => !deleted);
  const decoded = own.map((update) => Y.decodeUpdate(update));
  const written = decoded.flatMap(({ structs }) => structs.map(rangeOf));
  // An edit that was undone and redone is listed once, by what the redo has inserted or deleted.
  const restorations = edits.flatMap(({ restored }) => restored ?? []);
  const redone = [
    ...inside(restorations, deletionsFrom(written)),
    ...restorations.filter(({ copy, len }) => !isShown(copy, len)),
  ];
  const [copies, spared] = [deletionsFrom(cancelled.inserted), deletionsFrom(cancelled.deleted)];
  const restored = deletionsFrom([...cancelled.deleted, ...redone]);
  const touching = own.filter((update) => recordsAround(update, doc).some(isGone));
  const writes = touching.flatMap((update) =>
    writesOf(update, doc, {
      inserted: (id, len) =>
        isInside(id) && isShown(id, len) && outside([{ ...id, len }], copies).length > 0,
      deleted: (id) => isInside(id) && !Y.isDeleted(restored, id),
    }),
  );
  // The edits are resumed as their net change, which includes what they have overwritten themselves.
  // Yjs has forgotten the places of the units in a deleted type.
  const within = (all: Units[]): Units[] =>
    inside(
      all,
      deletionsFrom(
        all
          .flatMap((units) => structsIn(doc, units))
          .filter((struct) => struct instanceof Y.GC || isInside(struct.id))
          .map(rangeOf),
      ),
    );
  const [inserted, deleted] = [
    within(outside(written, copies)),
    within(
      outside(
        decoded.flatMap(({ ds }) => unitsIn(ds)),
        spared,
      ),
    ),
  ];
  const source = {
    doc,
    updates: own,
    inserted,
    deleted,
    gone: Array.from(gone, ({ id }) => idKey(id)),
  };
  const groups = new RecordGroups(
    Array.from(gone, ({ id }) => id),
    edits,
    doc,
  );
  for (const origin of writes.map((write) => write.origin!))
    Object.assign(origin, { source, group: groups.groupOf(origin.id) });
  return writes;
}

/** The units that the overtaken ones among `writes` stand for. */
export function overtakenUnits(writes: TracedWrite[]): Units[] {
  return [...new Set(writes.map((write) => write.origin?.source))].flatMap((source) =>
    source?.gone ? source.inserted : [],
  );
}

/** Whether `write` inserts one of `units`. */
export function isAmong(write: TracedWrite, units: Deletions): boolean {
  const origin = write.origin;
  return origin !== undefined && Y.isDeleted(units, origin.id);
}

/** Whether a hub with these clocks has `edit`. Clocks cannot tell that of a mere deletion. */
export function hasReached({ update }: Edit, clocks: Map<number, number>): boolean {
  const ids = idsOf(update);
  return ids.length > 0 && ids.every(({ client, to }) => to <= (clocks.get(client) ?? 0));
}

/**
 * How much of the queue the hub had with an update of a catch-up.
 * @shortKeys
 */
export interface Accepted {
  clocks: Map<number, number>;
  /** Otherwise the update is a state-vector difference, and its removals may precede those edits. */
  isLog: boolean;
  /** The edits up to this number were compared with the update already, except for their removals. */
  compared?: number;
}

/**
 * For each update of the hub's `log`, which ends at `clocks`: how much of the `queue` the hub had with that update.
 * The log has queued edits if their answers were lost.
 */
export function clocksAlong(
  log: Uint8Array[],
  clocks: Map<number, number>,
  queue: readonly Edit[],
): Map<number, number>[] {
  const sent = new Set(
    queue
      .flatMap(({ update }) => idsOf(update))
      .filter(({ client, from }) => from < (clocks.get(client) ?? 0))
      .map(({ client }) => client),
  );
  const all = log.map(() => clocks);
  let earlier = new Map(Array.from(sent, (client) => [client, clocks.get(client)!]));
  for (let at = sent.size > 0 ? log.length - 1 : 0; at > 0; --at) {
    for (const { client, from } of idsOf(log[at]!))
      if (sent.has(client)) earlier = new Map(earlier).set(client, from);
    all[at - 1] = earlier;
  }
  return all;
}

/**
 * The queued writes inside the records that `updates`, which the document lacks, remove, and the removals that both make.
 * `accepted` is given at a catch-up. Otherwise only possible moves count:
 * more would fill the rejected edits of a game that removes its entities.
 * The writes `inDoubt` have reached the hub, before or after the removal.
 */
export function overtakenBy(
  updates: Uint8Array[],
  index: QueueIndex,
  history: () => History,
  accepted?: Accepted,
): { inDoubt: TracedWrite[]; writes: TracedWrite[]; removals: ContestedRemovals | null } | null {
  const { items: queue, doc } = index;
  if (queue.length === 0) return null;
  const removing = updates
    .map((update) => Y.decodeUpdate(update))
    .filter(({ structs }) => accepted || structs.length > 0);
  const deleted = removing.flatMap(({ ds }) => unitsIn(ds));
  const removed = deleted.flatMap((units) => structsIn(doc, units));
  const records = new Set(
    (accepted?.compared === queue.at(-1)!.number ? [] : removed)
      .filter(isRecord)
      .filter(({ parentSub }) => accepted || parentSub === null)
      .map(({ id }) => idKey(id)),
  );
  // Clients that overwrite one plain element while online must not pay for a comparison.
  const isType = (struct: unknown): boolean =>
    struct instanceof Y.Item && struct.content instanceof Y.ContentType;
  const mayContest =
    removed.some(isRemovedElement) &&
    (accepted || removing.some(({ structs }) => structs.some(isType)));
  if (!mayContest && ![...records].some((record) => index.writesIn(record))) return null;
  const unsent = accepted ? queue.filter((edit) => !hasReached(edit, accepted.clocks)) : queue;
  const applied = mayContest ? unsent.filter(({ unapplied }) => !unapplied) : [];
  const contested = inside(removedElements(applied, doc), deletionsFrom(deleted));
  const isRemoved = (id: Y.ID): boolean => records.has(idKey(id));
  // The removal of a record cannot precede its insertion.
  const mayBeLate = ({ update }: Edit): boolean =>
    recordsAround(update, doc).some((id) => isRemoved(id) && !contains(idsOf(update), id));
  const late = queue.filter(
    (edit) => accepted?.isLog === false && hasReached(edit, accepted.clocks) && mayBeLate(edit),
  );
  const isCopied = late[0] && copiedBy(updates, doc);
  return {
    inDoubt: writesOvertaken(late, doc, (id) => isRemoved(id) && !isCopied!(id)),
    writes: writesOvertaken(unsent, doc, isRemoved),
    removals:
      contested.length > 0 ? new ContestedRemovals(contested, doc, applied, history()) : null,
  };
}
