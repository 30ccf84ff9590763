// One page of a list at the hub, and the hashes by which the hub leaves out what the client has
// (docs/reference/protocol.md#reopening-a-list).
import { errorFrom } from "../../base/error.js";
import type { Entry, Json, MessageOf } from "../../protocol/codec.js";
import type { ListEntry } from "./live_list.js";

export type Changed = MessageOf<"list_changed"> | MessageOf<"query_changed">;

interface Summary {
  whole?: boolean;
  total?: number | null;
  hashes?: Uint8Array;
  /** If it is set, the message has only the entries of these buckets. */
  buckets?: Uint8Array;
}

/** Each hash has a character for each byte. By URL. */
export type Hashes = ReadonlyMap<string, string>;

const HASH_BYTES = 8;
const BUCKETS_MAX = 256;
const ENTRIES_PER_BUCKET = 4;

const bucketCount = ({ size }: Hashes): number =>
  Math.min(Math.ceil(size / ENTRIES_PER_BUCKET), BUCKETS_MAX);

/** The XOR of the hashes in each bucket. */
export function bucketSums(hashes: Hashes): Uint8Array {
  const count = bucketCount(hashes);
  const sums = new Uint8Array(count * HASH_BYTES);
  for (const hash of hashes.values())
    for (let at = 0; at < HASH_BYTES; at++)
      sums[(hash.charCodeAt(0) % count) * HASH_BYTES + at]! ^= hash.charCodeAt(at);
  return sums;
}

export function summaryOf(message: Changed): Summary {
  return message.type === "query_changed"
    ? (message.summary as Summary)
    : { whole: message.request !== 0 };
}

/** The hash of the message's entry with that index. */
export const hashIn = (message: Changed, at: number): string =>
  String.fromCharCode(
    ...(summaryOf(message).hashes?.subarray(at * HASH_BYTES, (at + 1) * HASH_BYTES) ?? []),
  );

/** The entry as a program gets it. */
export function entryOf({ url, about: listed }: Entry, hasVersions: boolean): ListEntry<object> {
  const { value, error, excerpt, stamp: _stamp, ...about } = listed as Record<string, Json>;
  if (!hasVersions) delete about.changed_ms;
  const entry: ListEntry<object> = { url, about, value: value as object };
  if (error) entry.error = errorFrom(error as { code: number; reason: string; message: string });
  if (typeof excerpt === "string") entry.excerpt = excerpt;
  return entry;
}

export class HubPage {
  members = new Set<string>();
  more = false;
  total: number | null = null;
  /** Whether the hub has answered it on this connection, and whether a request for that is waiting. */
  isFollowing = false;
  isAsking = false;

  /** It begins behind the URL `after`. */
  constructor(
    readonly number: number,
    readonly after: string,
  ) {}

  /** Returns the URLs that have left. `had` are the hashes whose sums the request has sent. */
  apply(message: Changed, had: Hashes): string[] {
    const { whole, total = null, buckets } = summaryOf(message);
    const before = this.members;
    if (whole) {
      const [count, replaced] = [bucketCount(had), new Set(buckets)];
      this.members = new Set();
      for (const [url, hash] of buckets ? had : [])
        if (!replaced.has(hash.charCodeAt(0) % count)) this.members.add(url);
    }
    for (const url of message.removed) this.members.delete(url);
    for (const { url } of message.entries) this.members.add(url);
    [this.more, this.total] = [message.more, total];
    this.isFollowing = true;
    return (whole ? [...before] : message.removed).filter((url) => !this.members.has(url));
  }
}
