// The ID of an attached file, derived from its content. It equals src/bus/file_proof.cpp.
import { digest } from "lib0/hash/sha256";
import { encodeUtf8 } from "lib0/string";
import { randomId } from "../base/random.js";

const SALT_BYTES = 16;
const DIGEST_BYTES = 32;

/** The first half of the SHA-256 of `bytes`, as 32 hexadecimal digits. */
export function shortDigest(bytes: Uint8Array): string {
  const half = digest(bytes).subarray(0, DIGEST_BYTES / 2);
  return Array.from(half, (byte) => byte.toString(16).padStart(2, "0")).join("");
}

export class FileProof {
  /** A random salt, followed by a hash chain over the parts so far. */
  readonly bytes = new Uint8Array(SALT_BYTES + DIGEST_BYTES);

  constructor() {
    this.bytes.set(digest(encodeUtf8(randomId())).subarray(0, SALT_BYTES));
  }

  add(part: Uint8Array): void {
    const link = Uint8Array.of(...this.bytes.subarray(SALT_BYTES), ...digest(part));
    this.bytes.set(digest(link), SALT_BYTES);
  }

  fileId(type: string): string {
    return shortDigest(Uint8Array.of(...this.bytes, ...encodeUtf8(type)));
  }
}
