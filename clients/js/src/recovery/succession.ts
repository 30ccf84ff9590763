// How a document relates to the rebuilt one that takes its place, so that undo can go on.
import * as Y from "yjs";
import { deletionsFrom, inside, outside, rangeOf, unitsIn } from "../document/updates.js";
import type { Deletions, Units } from "../document/updates.js";
import { otherIncarnation } from "../queue/edit.js";
import type { Run } from "./id_map.js";
import type { Finished, Step } from "./steps.js";

/**
 * Valid until either document changes.
 * @shortKeys
 */
export interface Succession {
  before: Y.Doc;
  doc: Y.Doc;
  /** The parts of old units that have an ID in `doc`, which may have collected them. */
  runsIn(old: Units): Run[];
  /** The old units whose deletion was rejected. */
  undeleted: Deletions;
  /** The old units for which another write stands: a rival, or the source of a rejected move. */
  yielded: Deletions;
}

/** `cancelled`: the copies of an undo that has cancelled its removal. They yield to no rival. */
export function successionOf({ docs, steps, outcomes }: Finished, cancelled: Units[]): Succession {
  const { before, doc, ids } = docs;
  const isWhollyRejected = ({ item, invalid }: Step): boolean => {
    const outcome = outcomes.get(item);
    return (
      invalid !== undefined &&
      !otherIncarnation(item) &&
      !(outcome?.kind === "rejected" && outcome.partly)
    );
  };
  const edits = steps.filter(isWhollyRejected).map(({ item }) => Y.decodeUpdate(item.update));
  // A GC struct is an edit's own value if the edit deletes it, and otherwise fills a gap.
  const rejected = deletionsFrom(
    edits.flatMap(({ structs, ds }) =>
      structs.flatMap((struct) =>
        struct instanceof Y.Item ? [rangeOf(struct)] : inside([rangeOf(struct)], ds),
      ),
    ),
  );
  return {
    before,
    doc,
    runsIn: (old) =>
      [
        ...ids.runsIn(old),
        ...outside(ids.absent(old), rejected).flatMap((units) => ids.collected(units)),
      ].sort((a, b) => a.clock - b.clock),
    undeleted: deletionsFrom(edits.flatMap(({ ds }) => unitsIn(ds))),
    yielded: deletionsFrom(outside(ids.allYielded, deletionsFrom(cancelled))),
  };
}
