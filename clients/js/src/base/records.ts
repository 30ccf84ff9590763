// The keys and bytes of stored records: a format version, then one value in lib0's `any` encoding.
import * as decoding from "lib0/decoding";
import * as encoding from "lib0/encoding";
import { SynclineError } from "./error.js";

// The keys and key prefixes of an object's records. storage/journal.ts describes each.
export const OBJECT = "object";
export const CACHED = "cached";
export const CREATION = "creation";
export const EDIT = "edit/";
export const KEPT_FILE = "file/";
export const LOST = "lost";
export const MERGED = "merged/";
export const REBUILT = "rebuilt";

/** The URL of the unsent files and deletions (storage/request_record.ts). */
export const REQUESTS = "syncline://storage/requests";
/** The beginning of the URLs of files' bytes (storage/file_bytes.ts). */
export const FILES = "syncline://storage/files/";

const FORMAT = 1;
/** Most records fit in here. An encoder would otherwise allocate several buffers for each. */
const scratch = new Uint8Array(4096);

export function encodeRecord<T>(value: T, format = FORMAT): Uint8Array {
  const encoder = encoding.createEncoder();
  encoder.cbuf = scratch;
  encoding.writeVarUint(encoder, format);
  encoding.writeAny(encoder, value as never);
  return encoding.toUint8Array(encoder);
}

export function decodeRecord<T>(bytes: Uint8Array, expected = FORMAT): T {
  const decoder = decoding.createDecoder(bytes);
  const format = decoding.readVarUint(decoder);
  if (format === expected) return decoding.readAny(decoder) as T;
  throw new SynclineError(
    500,
    "storage",
    `unsupported storage format ${format}: upgrade @syncline/client`,
  );
}
