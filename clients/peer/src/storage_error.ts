// The faults of the browser's storage that a user must hear of.

const MESSAGES = {
  full: "the browser's storage for this site is full: free space on the device, or delete files",
  cleared:
    "the peer's storage was cleared, and its key with it: open the peer again, and join or recover its objects",
};

export class PeerStorageError extends Error {
  override readonly name = "PeerStorageError";

  /** While it is "full", edits wait in their tab. After "cleared", the peer has ended. */
  constructor(readonly reason: "full" | "cleared") {
    super(MESSAGES[reason]);
  }
}
