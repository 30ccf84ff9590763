// Tells whether the device has every object that a query can match.
import { includes } from "../../query/coverage.js";
import type { Scope } from "../../query/selector.js";
import { isKept } from "./rows.js";
import type { Rows } from "./rows.js";

/** The IDs of the stored kept lists that include `scope`, and have a current copy of each of their matches. */
export function covering({ all, heads, downloaded }: Rows, scope: Scope): string[] {
  const isDownloaded = (id: string, size: number): boolean => {
    if (!downloaded.has(id)) {
      // Counting also finds the rows that a crash or another tab has taken out of the list.
      for (const row of all.values()) if (id in row.lists && isKept(row)) size--;
      downloaded.set(id, size <= 0);
    }
    return downloaded.get(id)!;
  };
  return [...heads]
    .filter(
      ([id, head]) =>
        head.keep &&
        !head.more &&
        head.scope &&
        includes(head.scope, scope) &&
        isDownloaded(id, head.size),
    )
    .map(([id]) => id);
}
