// The units that were reported as overtaken. Another tab may have queued the same edit, and the hub may still
// reject it. Resuming a second report would make its writes twice.
import * as Y from "yjs";
import { deletionsFrom, outside, rangeOf, structsIn } from "../document/updates.js";
import type { Units } from "../document/updates.js";
import type { Effect } from "./resume/timeline.js";
import { isRemoval } from "./writes.js";
import type { TracedWrite } from "./writes.js";

/** The ranges of earlier reports that are kept. A tab that is further behind reports the older ones again. */
const RANGES_MAX = 4096;

export type ReportedRecord = Effect & { incarnation: string };

export class ReportedUnits {
  private record: ReportedRecord = { incarnation: "", inserted: [], deleted: [] };

  constructor(private readonly store?: (record: ReportedRecord) => void) {}

  /** Adds units, in place of those of another incarnation. */
  add({ incarnation, inserted, deleted }: ReportedRecord): void {
    const known = this.unitsIn(incarnation);
    const join = (old: Units[], more: Units[]): Units[] => [
      ...outside(old, deletionsFrom(more)).slice(-RANGES_MAX),
      ...more,
    ];
    this.record = {
      incarnation,
      inserted: join(known.inserted, inserted),
      deleted: join(known.deleted, deleted),
    };
  }

  /** Returns the `writes` that are new, and notes the overtaken ones. Their source then lacks the others. */
  admit(writes: TracedWrite[], incarnation: string): TracedWrite[] {
    const known = this.unitsIn(incarnation);
    const [inserted, deleted] = [deletionsFrom(known.inserted), deletionsFrom(known.deleted)];
    const fresh = writes.filter((write) => {
      const origin = write.origin;
      return !origin || !Y.isDeleted(isRemoval(write) ? deleted : inserted, origin.id);
    });
    const source = fresh.map((write) => write.origin?.source).find((each) => each?.gone);
    if (!source) return fresh;
    if (fresh.length < writes.length)
      Object.assign(source, {
        inserted: outside(source.inserted, inserted),
        deleted: outside(source.deleted, deleted),
      });
    // The source also has units whose place Yjs has forgotten, and which may lie elsewhere.
    const placed = (units: Units[]): Units[] =>
      outside(
        units,
        deletionsFrom(
          units
            .flatMap((each) => structsIn(source.doc, each))
            .filter((struct) => struct instanceof Y.GC)
            .map(rangeOf),
        ),
      );
    this.add({ incarnation, inserted: placed(source.inserted), deleted: placed(source.deleted) });
    this.store?.(this.record);
    return fresh;
  }

  private unitsIn(incarnation: string): Effect {
    return incarnation === this.record.incarnation ? this.record : { inserted: [], deleted: [] };
  }
}
