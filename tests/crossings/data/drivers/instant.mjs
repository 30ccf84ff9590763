// Stops the clock during a write. Otherwise a busy machine could split the write into two undo steps.
// Import this before Yjs, which keeps a reference to `Date.now`.
const { now } = Date;
let stoppedAt = null;
Date.now = () => stoppedAt ?? now();

export function inOneInstant(write) {
  stoppedAt = now();
  try {
    write();
  } finally {
    stoppedAt = null;
  }
}
