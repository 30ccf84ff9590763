// The keys and bytes of stored records: a format version, then one value in lib0's `any` encoding.
import * as decoding from "lib0/decoding";
import * as encoding from "lib0/encoding";
import { SynclineError } from "./error.js";

// The keys and key prefixes of an object's records. storage/journal.ts describes each.
export const OBJECT = "object";
export const CREATION = "creation";
export const EDIT = "edit/";
export const LOST = "lost";
export const MERGED = "merged/";
export const REBUILT = "rebuilt";

/** The URL of the pages of live lists. Each has its list's query as its key. */
export const LISTS = "syncline://storage/lists";

const FORMAT = 1;
/** Most records fit in here. An encoder would otherwise allocate several buffers for each. */
const scratch = new Uint8Array(4096);

export function encodeRecord<T>(value: T): Uint8Array {
  const encoder = encoding.createEncoder();
  encoder.cbuf = scratch;
  encoding.writeVarUint(encoder, FORMAT);
  encoding.writeAny(encoder, value as never);
  return encoding.toUint8Array(encoder);
}

export function decodeRecord<T>(bytes: Uint8Array): T {
  const decoder = decoding.createDecoder(bytes);
  const format = decoding.readVarUint(decoder);
  if (format === FORMAT) return decoding.readAny(decoder) as T;
  throw new SynclineError(
    500,
    "storage",
    `unsupported storage format ${format}: upgrade @syncline/client`,
  );
}
