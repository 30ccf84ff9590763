// Makes the reports of a rebase show an edit that was undone and redone once, and in a form that can be resumed.
// docs/internals/decisions/0139-reports-and-parts-beside-undo.md has the reasons.
import { isTotal } from "../document/counter_totals.js";
import { deletionsFrom, inside, outside, unitsIn } from "../document/updates.js";
import type { Units } from "../document/updates.js";
import type { Restoration } from "../writing/restorations.js";
import { isRemoval } from "../rejected/writes.js";
import type { TracedWrite } from "../rejected/writes.js";
import type { Finished } from "./steps.js";

/** `reports` are those of the rejected edits. */
export function withRedoneWrites<Report extends { writes: TracedWrite[] }>(
  reports: Report[],
  { steps, undone, docs }: Finished,
): Report[] {
  const restorations = steps.flatMap(({ item }) => item.restored ?? []);
  if (restorations.length === 0) return reports;
  const sources = new Set(
    reports.flatMap(({ writes }) => writes.flatMap(({ origin }) => origin?.source ?? [])),
  );
  const rejected = deletionsFrom([...sources].flatMap(({ inserted }) => inserted));
  // The old document shows only the copies that a redo has made. A cancelled one belongs to the report of its source.
  const adopted = deletionsFrom(
    [...sources].flatMap((source) => {
      const copies = outside(
        undone.flatMap((each) => each.copiesOf(source.inserted)),
        rejected,
      );
      source.inserted = source.inserted.concat(copies);
      return copies;
    }),
  );

  // Any other copy is accepted or reported in place of its source, unless its author has deleted it again.
  const copyOf = ({ copy, len }: Restoration): Units => ({ ...copy, len });
  const superseded = deletionsFrom([
    ...restorations.filter((each) => inside([copyOf(each)], adopted).length === 0),
    ...inside(restorations.map(copyOf), docs.context.queue.deleted),
  ]);
  // The hub never had what is left out here, so a later removal of it must cancel out too.
  const unlisted = deletionsFrom(inside(unitsIn(superseded), rejected));
  for (const source of sources)
    source.inserted = source.inserted.concat(inside(source.deleted, unlisted));
  // An undo has cancelled such a removal, so resuming it would remove what its author wants to keep.
  // A redo that the hub has not answered yet gets a report of its own. A rejected undo is reported with its removal.
  const deleted = deletionsFrom([...sources].flatMap((source) => source.deleted));
  const unkept = deletionsFrom([...unitsIn(deleted), ...unitsIn(rejected)]);
  const surviving = deletionsFrom(undone.flatMap((each) => each.sparedFrom(unkept)));
  const isUndone = (write: TracedWrite): boolean => {
    const { source, id } = write.origin!;
    const removed = [{ ...id, len: write.type === "splice" ? write.removed : 1 }];
    if (outside(removed, surviving).length > 0) return false;
    source.deleted = outside(source.deleted, deletionsFrom(removed));
    return true;
  };
  const counts = (write: TracedWrite): boolean => {
    const len = write.type === "splice" ? write.inserted.length : 1;
    if (write.origin && isRemoval(write)) return !isUndone(write);
    if (!write.origin || len === 0) return true;
    // The amounts of a counter add up only if each is resumed.
    if (isTotal(String(write.path.at(-1)))) return true;
    return outside([{ ...write.origin.id, len }], superseded).length > 0;
  };
  return reports.flatMap((report) => {
    const writes = report.writes.filter(counts);
    // The program learns of an undone removal, although nothing is kept of it.
    return writes.length > 0 || report.writes.every(isRemoval) ? [{ ...report, writes }] : [];
  });
}
