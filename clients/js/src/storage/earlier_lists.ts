// Converts the stored lists of versions 0.6 and 0.7 to rows, in one write.
//
//   syncline://storage/list-heads    a head for each list, by the list's ID
//   syncline://storage/list/ID       its entries, by their URLs
//   syncline://storage/lists         the pages of version 0.6, by their queries
//   syncline://storage/notes         the version and the times of each copy, and whether it was deleted
import { encodeRecord } from "../base/records.js";
import type { Entry, Json } from "../protocol/codec.js";
import { isMap } from "../query/order.js";
import type { Store } from "./store.js";
import { encodeRow, HEADS, listId, readAll, ROWS } from "./stored_rows.js";
import type { ListHead, StoredRow } from "./stored_rows.js";

const OLD_HEADS = "syncline://storage/list-heads";
const ENTRIES = "syncline://storage/list/";
const PAGES = "syncline://storage/lists";
const NOTES = "syncline://storage/notes";

type OldList = Partial<ListHead> & { time: number; more: boolean; entries: Entry[] };

interface Note {
  gone?: boolean;
  version?: string;
  created_ms?: number;
  changed_ms?: number;
}

/** `keys` are those of all records. It adds to `heads` and `rows`, and leaves alone what they have. */
export async function convertEarlierLists(
  store: Store,
  keys: [url: string, key: string][],
  heads: Map<string, ListHead>,
  rows: Map<string, StoredRow>,
): Promise<void> {
  const old = keys.filter(
    ([url]) => [OLD_HEADS, PAGES, NOTES].includes(url) || url.startsWith(ENTRIES),
  );
  if (old.length === 0) return;
  const lists = new Map<string, OldList>();
  for (const [key, page] of await readAll<OldList>(store, PAGES)) lists.set(listId(key), page);
  for (const [id, head] of await readAll<OldList>(store, OLD_HEADS))
    lists.set(id, { ...head, entries: [...(await readAll<Entry>(store, ENTRIES + id)).values()] });
  const notes = await readAll<Note>(store, NOTES);

  const converted = new Map<string, StoredRow>();
  const rowOf = (url: string): StoredRow => {
    const row = converted.get(url) ?? { about: {}, value: {}, paths: [], lists: {} };
    converted.set(url, row);
    return row;
  };
  for (const [id, list] of [...lists].sort(([, a], [, b]) => a.time - b.time)) {
    if (heads.has(id)) continue;
    const { keep = false, total = null, more, time, entries } = list;
    heads.set(id, { keep, total, more, time, starts: [], size: entries.length });
    store.put(HEADS, id, encodeRecord(heads.get(id)));
    for (const entry of entries) {
      const {
        value,
        error: _error,
        version: _version,
        ...about
      } = entry.about as Record<string, Json>;
      const row = rowOf(entry.url);
      // Its paths are unknown until the list is opened, so each of its members counts as selected.
      row.value = merged(row.value, value) as object;
      row.about = { ...row.about, ...about };
      row.lists[id] = "";
    }
  }
  for (const [url, { gone, version, created_ms, changed_ms }] of notes) {
    const row = rowOf(url);
    row.about = {
      ...(created_ms && { created_ms }),
      ...(changed_ms && { changed_ms }),
      ...row.about,
    };
    Object.assign(row, gone ? { hidden: "gone", value: {} } : { stamp: version });
  }
  for (const [url, row] of converted) {
    if (rows.has(url)) continue;
    rows.set(url, row);
    store.put(ROWS, url, encodeRow(row, heads));
  }
  for (const [url, key] of old) store.put(url, key, null);
}

/** The members of both. `over` decides where both have one that is no map. */
function merged(under: unknown, over: unknown): unknown {
  if (!isMap(under) || !isMap(over)) return over;
  const members = new Map(Object.entries(under));
  for (const [key, value] of Object.entries(over))
    members.set(key, merged(members.get(key), value));
  return Object.fromEntries(members);
}
