// What the hub has last said of a list, with the hashes by which it leaves out what the client has
// (docs/reference/protocol.md#reopening-a-list).
import { equalityDeep } from "lib0/function";
import { errorFrom } from "../../base/error.js";
import type { Entry, Json, MessageOf } from "../../protocol/codec.js";
import type { HashedEntry, StoredPage } from "../../storage/stored_lists.js";
import type { ListEntry } from "./live_list.js";

export type Changed = MessageOf<"list_changed"> | MessageOf<"query_changed">;

interface Summary {
  whole?: boolean;
  total?: number | null;
  hashes?: Uint8Array;
  /** If it is set, the message has only the entries of these buckets. */
  buckets?: Uint8Array;
}

/** By URL. */
export type Rows = ReadonlyMap<string, { listed: ListEntry<object>; hash: Uint8Array | undefined }>;

const HASH_BYTES = 8;
const BUCKETS_MAX = 256;
const ENTRIES_PER_BUCKET = 4;

const bucketCount = ({ size }: Rows): number =>
  Math.min(Math.ceil(size / ENTRIES_PER_BUCKET), BUCKETS_MAX);

/** The XOR of the hashes in each bucket. It is empty if an entry has none. */
export function bucketSums(rows: Rows): Uint8Array {
  const count = bucketCount(rows);
  const sums = new Uint8Array(count * HASH_BYTES);
  for (const { hash } of rows.values()) {
    if (!hash) return new Uint8Array();
    hash.forEach((byte, at) => (sums[(hash[0]! % count) * HASH_BYTES + at]! ^= byte));
  }
  return sums;
}

export function summaryOf(message: Changed): Summary {
  return message.type === "query_changed"
    ? (message.summary as Summary)
    : { whole: message.request !== 0 };
}

export function entryOf({ url, about: listed }: Entry): ListEntry<object> {
  const { value, error, excerpt, ...about } = listed as Record<string, Json>;
  const entry: ListEntry<object> = { url, about, value: value as object };
  if (error) entry.error = errorFrom(error as { code: number; reason: string; message: string });
  if (typeof excerpt === "string") entry.excerpt = excerpt;
  return entry;
}

export class HubPage {
  /** A change replaces the map. */
  rows: Rows = new Map();
  more = false;
  total: number | null = null;

  restore({ entries, more, total }: StoredPage): void {
    this.rows = new Map(
      entries.map((entry) => [entry.url, { listed: entryOf(entry), hash: entry.hash }]),
    );
    this.more = more;
    this.total = total;
  }

  /** Returns the entries that have changed, and the URLs that have left. `had`: the rows whose sums the request has sent. */
  apply(message: Changed, had: Rows): [HashedEntry[], string[]] {
    const { whole, total = null, hashes, buckets } = summaryOf(message);
    const before = this.rows;
    const count = bucketCount(had);
    const rows = new Map(
      whole
        ? buckets && [...had].filter(([, { hash }]) => !buckets.includes(hash![0]! % count))
        : before,
    );
    for (const url of message.removed) rows.delete(url);
    const changed: HashedEntry[] = [];
    message.entries.forEach((entry, at) => {
      const hash = hashes?.slice(at * HASH_BYTES, (at + 1) * HASH_BYTES);
      const row = { listed: entryOf(entry), hash };
      const known = before.get(entry.url);
      const isSame = known && !known.listed.error && equalityDeep(known, row);
      rows.set(entry.url, isSame ? known : row);
      if (!isSame) changed.push({ ...entry, hash });
    });
    this.rows = rows;
    this.more = message.more;
    this.total = total;
    return [
      changed,
      (whole ? [...before.keys()] : message.removed).filter((url) => !rows.has(url)),
    ];
  }
}
