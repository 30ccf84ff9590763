// lib0's `toBase64` needs a browser's `document` or Node's `Buffer`, and React Native has neither.

/** The arguments of one call. */
const BYTES_AT_ONCE = 8192;

/** Encodes the concatenation of `parts`. */
export function base64Of(parts: Uint8Array[]): string {
  const pieces: string[] = [];
  for (const part of parts)
    for (let at = 0; at < part.length; at += BYTES_AT_ONCE)
      pieces.push(String.fromCharCode(...part.subarray(at, at + BYTES_AT_ONCE)));
  return btoa(pieces.join(""));
}
