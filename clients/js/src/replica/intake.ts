// Brings stored records into a replica: at opening, and those that other tabs have written since.
import * as Y from "yjs";
import { idKey, isLive } from "../document/insertions.js";
import { isReapplied } from "../document/successors.js";
import { idsOf, needs, rangeOf, standsOn, unitsIn } from "../document/updates.js";
import type { Ids, Struct } from "../document/updates.js";
import { viewOfDocument } from "../document/view_mark.js";
import { meetsRival } from "../writing/tentative/rivals.js";
import type { Edit, Queued } from "../queue/edit.js";
import type { Outbox } from "../queue/outbox.js";
import { writesOvertaken } from "../rejected/overtaken.js";
import type { Recovery } from "../recovery/recovery.js";
import { Sources } from "../recovery/sources.js";
import { Translation } from "../recovery/translation.js";
import { keptAgainst } from "../recovery/unnoticed.js";
import { precedes, writerOf } from "../storage/journal.js";
import type { Journal, StoredCopy, StoredEdit } from "../storage/journal.js";

/**
 * What the intake needs from a replica.
 * @shortKeys
 */
export interface Recipient {
  readonly outbox: Outbox;
  readonly recovery: Recovery;
  readonly journal: Journal;
  readonly doc: Y.Doc;
  readonly incarnation: string;
  /** Applies updates without sending them. `own`: they are this user's edits. */
  apply(updates: Uint8Array[], own: boolean): void;
}

/**
 * Applies the records that fit the document, and returns whether the rest needs a rebuild. Without
 * `all`, the rest is left in the storage for a later call, and no rebuild is needed.
 */
export function takeIn(copy: StoredCopy, recipient: Recipient, all: boolean): boolean {
  const { outbox, journal, doc, incarnation } = recipient;
  const gone = new Set(copy.gone);
  const touched = outbox.markShared(gone);
  const moved = incarnation !== "" && copy.incarnation !== "" && copy.incarnation !== incarnation;
  const stale = moved || (copy.rebuilt !== null && touched.length > 0);
  const base = [...copy.base.values()];
  const diverges = stale || base.some((update) => outbox.collides(update, doc));
  if (!diverges) {
    journal.applied(copy);
    recipient.apply(base, false);
  }
  const ended = touched.filter(({ keys }) => keys.every((key) => gone.has(key)));
  const rest = diverges ? copy.edits : applyEdits(copy.edits, recipient, ended);
  if (!all && (diverges || rest.length > 0)) return false;

  if (stale) {
    for (const item of ended)
      recipient.recovery.settle(item, { kind: "taken", ...(moved && { into: copy.incarnation }) });
  } else {
    // The hub has acknowledged these to another tab, or their tab has merged them.
    const settled = new Set(ended);
    outbox.take((item) => settled.has(item));
    journal.caughtUp(copy);
  }
  if (rest.length > 0) queueUnapplied(rest, copy, recipient, stale);
  return diverges || rest.length > 0 || (all && outbox.items.some(({ unaware }) => unaware));
}

/** Queues edits that the next rebuild applies. `stale`: another tab has rebuilt the copy of this one. */
function queueUnapplied(
  edits: StoredEdit[],
  copy: StoredCopy,
  { outbox, recovery, journal, incarnation }: Recipient,
  stale: boolean,
): void {
  const unapplied = (stored: StoredEdit) => ({
    fixed: true,
    unapplied: {
      incarnation: [incarnation, ""].includes(stored.incarnation) ? undefined : stored.incarnation,
      inOtherView: stored.view !== copy.view,
    },
  });
  const incarnations = new Set(edits.map((stored) => stored.incarnation));
  const merged = copy.merged.filter((stored) => incarnations.has(stored.incarnation));
  const isOpen = (item: Queued): boolean => recovery.outcomeOf(item)?.kind !== "taken";
  const open = outbox.items.filter(isOpen).flatMap(({ update }) => idsOf(update));
  // What the other tab has reapplied precedes what this one has written since.
  const leading = edits.filter((stored) => {
    if (stale && stored.incarnation === copy.incarnation && !buildsOn(stored.edit.update, open))
      return true;
    journal.adopt(
      stored.key,
      outbox.add(stored.edit, firstLater(stored, outbox.items, recovery), unapplied(stored)),
    );
    open.push(...idsOf(stored.edit.update));
    return false;
  });
  const first = outbox.items.find((item) => isOpen(item) && !item.rebased);
  // The rival of a taken creation may be among the reapplied edits, so those come first.
  const nextOf = ({ edit }: StoredEdit) =>
    edit.rebased ? outbox.items.find((item) => !isOpen(item) || !item.rebased) : first;
  const lead = (stored: StoredEdit): Queued =>
    outbox.add(stored.edit, nextOf(stored), { ...unapplied(stored), number: 0 });
  for (const stored of merged)
    recovery.settle(lead({ ...stored, edit: { ...stored.edit, rebased: false } }), {
      kind: "taken",
    });
  for (const stored of leading) journal.adopt(stored.key, lead(stored));
}

/** The first of the adopted edits at the end of the queue that were stored after `stored`. They were applied first because they fit. */
function firstLater(
  { key, edit }: StoredEdit,
  queue: readonly Queued[],
  recovery: Recovery,
): Queued | undefined {
  let first = queue.length;
  const isLater = (item: Queued): boolean =>
    item.writer !== undefined &&
    !recovery.outcomeOf(item) &&
    precedes(key, edit, item.keys[0]!, item) &&
    !buildsOn(edit.update, idsOf(item.update));
  while (first > 0 && isLater(queue[first - 1]!)) --first;
  return queue[first];
}

/** Whether `update` continues, refers to or deletes some of these IDs. */
function buildsOn(update: Uint8Array, ids: Ids[]): boolean {
  const { structs, ds } = Y.decodeUpdate(update);
  const used = [
    ...structs.flatMap((struct) => [struct.id, ...needs(struct)]),
    ...unitsIn(ds).map(({ client, clock, len }) => ({ client, clock: clock + len - 1 })),
  ];
  return used.some(
    (id) => id && ids.some(({ client, from }) => client === id.client && from <= id.clock),
  );
}

/** Whether `edit`, which `doc` lacks, moves a record without the writes that `queue` has made in it. */
function overtakes({ update, declared }: Edit, queue: readonly Queued[], doc: Y.Doc): boolean {
  if (!declared?.moves.length) return false;
  const sources = new Set(declared.moves.map(({ from }) => idKey(from)));
  const writesInSource = (item: Queued): boolean =>
    !item.unapplied && writesOvertaken([item], doc, (id) => sources.has(idKey(id))).length > 0;
  return (
    new Sources(update, declared.moves, doc, doc, new Translation(doc, null)).isOutdated &&
    queue.some(writesInSource)
  );
}

/** Whether an edit writes into a container that the hub has deleted or `queue` has moved, and no rebuild has reported that yet. */
function hasLostPlace({ edit, view }: StoredEdit, queue: readonly Queued[], doc: Y.Doc): boolean {
  if (edit.rebased || edit.relayed || view !== viewOfDocument(doc)) return false;
  const isRemovedBy = (id: Y.ID, { update, declared }: Queued): boolean =>
    !declared?.moves.length && Y.isDeleted(Y.decodeUpdate(update).ds, id);
  const isLost = (id: Y.ID): boolean =>
    id.clock < Y.getState(doc.store, id.client) &&
    !isLive(doc, id) &&
    !queue.some((item) => isRemovedBy(id, item));
  return [...(edit.places?.values() ?? [])].some(
    ({ parent }) => parent instanceof Y.ID && isLost(parent),
  );
}

/** Applies and queues each edit after those that it depends on. Returns those that do not fit. */
function applyEdits(edits: StoredEdit[], recipient: Recipient, ended: Queued[]): StoredEdit[] {
  const { outbox, journal, doc, incarnation } = recipient;
  const ids = new Translation(doc, null);
  const hasOriginal = (struct: Struct): boolean =>
    struct instanceof Y.Item && ids.originalsOf(rangeOf(struct)).length > 0;
  const fits = ({ edit, incarnation: its }: StoredEdit): boolean =>
    (its === "" || its === incarnation) &&
    standsOn(edit.update, doc) &&
    keptAgainst(Y.decodeUpdate(edit.update).structs, doc).length === 0 &&
    !meetsRival(edit.update, doc, edit.marks) &&
    !overtakes(edit, outbox.items, doc) &&
    !isReapplied(edit.update, (client) => doc.store.clients.has(client)) &&
    !Y.decodeUpdate(edit.update).structs.some(hasOriginal);
  let waiting = edits;
  for (let count = Infinity; waiting.length < count;) {
    count = waiting.length;
    waiting = waiting.filter((stored) => {
      if (!fits(stored)) return true;
      // A merged edit takes the place of its first part, on which this tab's edits may depend.
      const first = ended.find(
        ({ keys: [key] }) =>
          stored.key.startsWith(key!.slice(0, key!.indexOf("-"))) &&
          writerOf(key!) === writerOf(stored.key),
      );
      journal.adopt(
        stored.key,
        outbox.add(
          hasLostPlace(stored, outbox.items, doc) ? { ...stored.edit, unaware: true } : stored.edit,
          first,
        ),
      );
      recipient.apply([stored.edit.update], true);
      return false;
    });
  }
  return waiting;
}
