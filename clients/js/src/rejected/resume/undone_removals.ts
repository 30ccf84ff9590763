// Finds the elements and characters that a report removes, and that an undo in the same report has brought back.
// Repeating both would replace them by their old content.
import * as Y from "yjs";
import { deletionsFrom, inside, itemAt, outside, structsIn } from "../../document/updates.js";
import type { Units } from "../../document/updates.js";
import type { Restoration } from "../../writing/restorations.js";
import type { Effect } from "./timeline.js";

/** The part of `whole` that has the `len` copies from `clock` on. */
const partOf = (whole: Restoration, { clock, len }: Units): Restoration => ({
  client: whole.client,
  clock: whole.clock + clock - whole.copy.clock,
  len,
  copy: Y.createID(whole.copy.client, clock),
});

export const copiesOf = ({ copy, len }: Restoration): Units => ({ ...copy, len });

/** Leads from each unit that `edit` takes out of a list or text to the copy that it leaves there. `doc` has both. */
export function undoneRemovals(
  edit: Effect,
  restorations: Restoration[],
  doc: Y.Doc,
): Restoration[] {
  if (restorations.length === 0 || edit.deleted.length === 0) return [];
  const [inserted, deleted] = [deletionsFrom(edit.inserted), deletionsFrom(edit.deleted)];
  const own = restorations.flatMap((whole) =>
    inside([copiesOf(whole)], inserted).map((copies) => partOf(whole, copies)),
  );
  // The source of a restoration may be the copy of an earlier one.
  const originals = (link: Restoration): Restoration[] => {
    const earlier = own.flatMap((whole) => {
      const clock = Math.max(link.clock, whole.copy.clock);
      const len = Math.min(link.clock + link.len, whole.copy.clock + whole.len) - clock;
      if (whole.copy.client !== link.client || len <= 0) return [];
      const copy = Y.createID(link.copy.client, link.copy.clock + clock - link.clock);
      return originals({ ...partOf(whole, { client: link.client, clock, len }), copy });
    });
    return earlier.length > 0 ? earlier : [link];
  };
  const isBeside = (link: Restoration): boolean => {
    const copy = itemAt(doc, link.copy);
    return (
      copy?.parentSub === null &&
      structsIn(doc, link).every((item) => item instanceof Y.Item && item.parent === copy.parent)
    );
  };
  const isRemoved = (link: Restoration): boolean =>
    outside([link], deleted).length === 0 && inside([link], inserted).length === 0;
  return own
    .flatMap((whole) => outside([copiesOf(whole)], deleted).map((live) => partOf(whole, live)))
    .flatMap(originals)
    .filter((link) => isRemoved(link) && isBeside(link));
}
