// Tells whether the device has every object that a query can match.
import { includes } from "../../query/coverage.js";
import type { Scope } from "../../query/selector.js";
import { hasWholeCopy } from "./keeper.js";
import type { Rows } from "./rows.js";

export class KeptSets {
  /** Whether each list was fully downloaded at the commit `checkedAt`, by ID. */
  private readonly known = new Map<string, boolean>();
  private checkedAt = -1;

  constructor(private readonly rows: Rows) {}

  /** The IDs of the stored kept lists that include `scope`, and have a current copy of each of their matches. */
  covering(scope: Scope): string[] {
    return [...this.rows.heads]
      .filter(
        ([id, head]) =>
          head.keep &&
          !head.more &&
          head.scope &&
          includes(head.scope, scope) &&
          this.isDownloaded(id, head.size),
      )
      .map(([id]) => id);
  }

  private isDownloaded(id: string, size: number): boolean {
    const { rows, known } = this;
    if (this.checkedAt !== rows.commits) known.clear();
    this.checkedAt = rows.commits;
    if (!known.has(id)) {
      // Counting also finds the rows that a crash or another tab has taken out of the list.
      let count = 0;
      for (const row of rows.all.values())
        if (id in row.lists && (row.hidden === "gone" || (hasWholeCopy(row) && !row.wanted)))
          count++;
      known.set(id, count >= size);
    }
    return known.get(id)!;
  }
}
