// The content of a file. React Native's Blob cannot be made from bytes, nor read as bytes.
import { malformed, SynclineError } from "../base/error.js";

/** The size of each part but the last. It is fixed by the protocol. */
export const PART_BYTES = 256 * 1024;

/** What a program uploads or attaches. */
export interface FileContent {
  size: number;
  /** Empty if it is unknown. */
  type: string;
  /** Returns the part at `offset`. */
  read: (offset: number) => Promise<Uint8Array>;
}

/** Later changes of `data` do not change the result. */
export function contentOf(data: Blob | BufferSource): FileContent {
  if (data instanceof ArrayBuffer) data = new Uint8Array(data);
  if (ArrayBuffer.isView(data)) {
    const bytes = new Uint8Array(data.buffer, data.byteOffset, data.byteLength).slice();
    return { size: bytes.length, type: "", read: async (at) => bytes.slice(at, at + PART_BYTES) };
  }
  const blob = data;
  if (typeof blob?.arrayBuffer !== "function" || typeof blob.slice !== "function")
    throw malformed(
      `a file must be ${hasBlobs() ? "a Blob, a File, " : ""}an ArrayBuffer or a typed array`,
    );
  return {
    size: blob.size,
    type: blob.type,
    read: async (at) => new Uint8Array(await blob.slice(at, at + PART_BYTES).arrayBuffer()),
  };
}

export function hasBlobs(): boolean {
  try {
    return new Blob([new Uint8Array(1)]).size === 1;
  } catch {
    return false;
  }
}

/** `instead` names the call that works without them. */
export function requireBlobs(instead: string): void {
  if (!hasBlobs())
    throw new SynclineError(400, "unsupported", `a Blob cannot hold bytes here: use ${instead}`);
}
