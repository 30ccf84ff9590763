// Decides what the hub's rejection of a queued update calls for.
import * as Y from "yjs";
import { CORRECTION } from "../protocol/codec.js";
import type { MessageOf } from "../protocol/codec.js";
import { itemsIn } from "../document/insertions.js";
import { contains, deleteSetOf, idsOf, structsIn, unitsInserted } from "../document/updates.js";
import type { Queued } from "../queue/edit.js";

/** An edit is rejected if this many rebuilds have not removed the cause that the hub names. */
const SETBACKS_MAX = 8;

export type Reaction =
  /** The hub has not validated the update. */
  | "retry"
  /** The document needs no rebuild, so editors stay bound to it. */
  | "delete in place"
  /** A rebuild removes the cause, and the edit is sent again. */
  | "rebuild"
  /** The hub has kept nothing, although only one of the update's edits may be at fault. A single edit is rejected. */
  | "divide"
  | "reject"
  /** The hub may have accepted some of the writes. */
  | "reject in part";

type Answer = Pick<MessageOf<"update_refused">, "code" | "reason" | "correction">;
type Update = Pick<Queued, "relayed" | "viaView" | "restores" | "setbacks">;

export interface Situation {
  /** Given if the update needs content that other clients must restore: whether to go on waiting for them. */
  waitsForOthers?: boolean | undefined;
  hasStorage: boolean;
  /** Whether a later edit has written into what the update inserts, moved it, or removed its container. Deleting that would leave too little to report. */
  hasDependents(): boolean;
  rebuilding: boolean;
  mayWrite: boolean;
}

/** Whether the hub has or had a container in the place of one that the update creates. A rebuild merges the two. */
export const meetsRival = (reason: string): boolean =>
  reason === "created_meanwhile" || reason === "deletion_rejected";

/** Whether `doc` has other content inside a container that `update` inserts, or the `queue` moves one of its elements or removes their container. */
export function hasDependents(update: Uint8Array, doc: Y.Doc, queue: readonly Queued[]): boolean {
  const own = idsOf(update);
  if (queue.some(({ declared }) => declared?.moves.some(({ from }) => contains(own, from))))
    return true;
  const isRemovedLater = (id: Y.ID): boolean =>
    queue.some((edit) => edit.update !== update && Y.isDeleted(deleteSetOf(edit.update), id));
  return unitsInserted(update).some(({ client, clock, len }) =>
    structsIn(doc, { client, clock, len }).some((struct) =>
      struct instanceof Y.Item
        ? struct.content instanceof Y.ContentType &&
          [...itemsIn(struct.content.type)].some(({ lastId }) => !contains(own, lastId))
        : isRemovedLater(Y.createID(client, Math.max(clock, struct.id.clock))),
    ),
  );
}

/** Whether deleting what the update inserts is enough to undo it. */
function mayDeleteInPlace(reason: string, update: Update, situation: Situation): boolean {
  const needsRebuild =
    update.viaView ||
    situation.hasStorage ||
    situation.rebuilding ||
    reason === "depends_on_refused";
  return !needsRebuild && !situation.hasDependents();
}

export function reactionTo(
  { code, reason, correction }: Answer,
  update: Update,
  situation: Situation,
): Reaction {
  if (situation.waitsForOthers ?? correction === CORRECTION.none) return "retry";
  if (correction === CORRECTION.deletes && mayDeleteInPlace(reason, update, situation))
    return "delete in place";
  const isPassing = meetsRival(reason) || reason === "depends_on_refused";
  if (isPassing && !update.restores && update.setbacks < SETBACKS_MAX) return "rebuild";
  if (!situation.mayWrite) return "reject";
  const wasWhole = !update.relayed && correction === CORRECTION.rebuild;
  if (wasWhole || code === 422 || reason === "too_large") return "divide";
  return code === 403 && update.setbacks === 0 ? "reject in part" : "reject";
}
