// The stored form of the device's rows and lists (docs/internals/formats.md#rows-in-javascript).
//
//   syncline://storage/rows          a row for each object that a stored list or a copy needs, by its URL
//   syncline://storage/texts         the searched texts of a copy, unless its row has them all
//   syncline://storage/stored-lists  a head for each list, by its ID. The rows name the lists that they are in.
import { encodeUtf8 } from "lib0/string";
import { decodeRecord, encodeRecord } from "../base/records.js";
import type { Json } from "../protocol/codec.js";
import { shortDigest } from "../protocol/file_proof.js";
import type { Only } from "../protocol/selection.js";
import type { Scope } from "../query/selector.js";
import type { Store } from "./store.js";

export const ROWS = "syncline://storage/rows";
export const TEXTS = "syncline://storage/texts";
export const HEADS = "syncline://storage/stored-lists";

/** What lists know of one object. */
export interface StoredRow {
  /** `owner`, `access`, `durable`, `created_ms`, and `changed_ms` if it is known. */
  about: Record<string, Json>;
  /** It has all that `paths` select. A change replaces it. */
  value: object;
  paths: readonly string[];
  /** The state that `value` comes from. */
  stamp?: string | undefined;
  /** The stamp of the hub's entry, until the copy is known to have reached it. */
  wanted?: string | undefined;
  /** "gone": it is deleted or withdrawn. "absent": a page lacks it, and the hub has yet to say why. */
  hidden?: "gone" | "absent" | undefined;
  /** Set if the row is derived from a copy. */
  copy?: CopyFacts | undefined;
  /** The IDs of the lists that have it, each with its entry's hash. That is empty if the hub must send the entry again. */
  lists: Record<string, string>;
}

export interface CopyFacts {
  only: Only;
  /** Of the keys of the copy's records. A row that was derived from an open copy has none. */
  digest?: number | undefined;
  /** Whether `value` has all of its texts. */
  isPlain?: boolean;
  /** Whether it had unsent work. */
  isUnsent?: boolean;
}

export interface ListHead {
  /** Both are missing until a list of version 0.7 is opened again. */
  scope?: Scope;
  paths?: readonly string[];
  keep: boolean;
  /** The URLs behind which its further pages begin. */
  starts: string[];
  /** The number of its entries. */
  size: number;
  more: boolean;
  total: number | null;
  /** When it last followed the hub. */
  time: number;
}

/** The ID of the list with this query. */
export const listId = (key: string): string => shortDigest(encodeUtf8(key));

/** `stored` has the IDs of the lists to name. */
export function encodeRow(row: StoredRow, stored: ReadonlyMap<string, unknown>): Uint8Array {
  const { about, value, paths, stamp, wanted, hidden, copy } = row;
  const lists = Object.fromEntries(Object.entries(row.lists).filter(([id]) => stored.has(id)));
  const record = { about, value, paths, stamp, wanted, hidden, copy, lists };
  // JSON is parsed several times as fast.
  return encodeRecord(isJson(value) ? JSON.stringify(record) : record);
}

const isJson = (value: unknown): boolean =>
  typeof value === "object"
    ? !ArrayBuffer.isView(value) && Object.values(value ?? {}).every(isJson)
    : typeof value === "string" || typeof value === "boolean" || Number.isFinite(value);

/** Decodes a row or a head. */
export function decodeStored<T>(bytes: Uint8Array): T {
  const record = decodeRecord<T | string>(bytes);
  return typeof record === "string" ? (JSON.parse(record) as T) : record;
}

/** Resolves to the decoded records of a URL, by key. */
export async function readAll<T>(store: Store, url: string): Promise<Map<string, T>> {
  const decoded = new Map<string, T>();
  for (const [key, bytes] of await store.read(url)) decoded.set(key, decodeStored<T>(bytes));
  return decoded;
}
