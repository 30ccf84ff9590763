// The bytes of a stored record: a format version, then one value in lib0's `any` encoding.
import * as decoding from "lib0/decoding";
import * as encoding from "lib0/encoding";
import { SynclineError } from "./error.js";

/** The key of the record that every confirmed copy has (journal.ts). */
export const OBJECT = "object";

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
