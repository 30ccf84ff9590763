// An upload or a deletion that waits on the device until the hub has answered it.
import type { FileReference } from "../protocol/files.js";

/** It is stored as it is. */
export interface StoredRequest {
  id: string;
  url: string;
  /** Null for a deletion. */
  file: FileReference | null;
  /** What the file's ID was derived from. */
  proof?: Uint8Array;
  /** Whether the file's bytes stay on the device after the upload. */
  keep?: boolean;
  /** Null if it is for any object at that URL. */
  target: Target | null;
}

/** What the device knows of the object that a request is for. One match suffices. */
export interface Target {
  /** The incarnation of its copy, without the tag of a compaction. */
  base?: string | undefined;
  /** From its entry in a list. */
  createdMs?: number | undefined;
  /** For an object that this identity was still to create. */
  owner?: string;
}
