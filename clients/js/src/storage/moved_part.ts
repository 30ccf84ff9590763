// Joins two parts of a storage that turn out to belong to one hub. The second began while that hub did not
// answer at its new address.
import { CREATION, EDIT, KEPT_FILE, MERGED, OBJECT } from "../base/records.js";
import { REJECTED } from "../rejected/rejected.js";
import type { RecordChange, Storage } from "./storage.js";

/**
 * The changes that move the objects at `urls` from one prefix to the other. A copy that is there already
 * gets only the edits, as from a stale tab. Until the hub has confirmed that copy, they stay where they are.
 */
export async function movesBetween(
  storage: Storage,
  urls: Iterable<string>,
  { from, to }: { from: string; to: string },
): Promise<{ changes: RecordChange[]; isComplete: boolean }> {
  const changes: RecordChange[] = [];
  let isComplete = true;
  for (const url of urls) {
    const [earlier, present] = [await storage.read(from + url), await storage.read(to + url)];
    if (present.has(CREATION)) {
      isComplete = false;
      continue;
    }
    for (const [key, value] of earlier) {
      const isWanted =
        !present.has(OBJECT) ||
        [EDIT, KEPT_FILE, MERGED, REJECTED].some((prefix) => key.startsWith(prefix));
      if (isWanted && !present.has(key)) changes.push({ url: to + url, key, value });
      // The initial content of an object that was created offline is nowhere else.
      if (isWanted || key !== CREATION) changes.push({ url: from + url, key, value: null });
    }
  }
  return { changes, isComplete };
}
