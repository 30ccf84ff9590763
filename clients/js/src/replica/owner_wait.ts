// The wait of a copy whose object the hub has lost, as in a restore, until the owner's copy creates it again.
import { SynclineError } from "../base/error.js";
import { ANONYMOUS } from "../protocol/rules.js";

/** Milliseconds until a waiting copy asks the hub again. The pause doubles up to the maximum. */
const PAUSE_MIN = 500;
const PAUSE_MAX = 5000;

export class OwnerWait {
  /** Null unless the copy is waiting. */
  error: SynclineError | null = null;
  private pause = PAUSE_MIN;

  constructor(
    private readonly url: string,
    private readonly emit: (error: SynclineError | null) => void,
  ) {}

  /** Whether the copy waits after the hub has answered its subscription with `error`. */
  continuesAfter({ code, reason }: SynclineError): boolean {
    // An object returns without its members, so the owner needs time to add them.
    return code === 404 || (this.error !== null && reason === "denied");
  }

  /** Notes such an answer, and returns the milliseconds until the next attempt. */
  note(answer: SynclineError, owner: string): number {
    const { url, pause } = this;
    this.pause = Math.min(2 * pause, PAUSE_MAX);
    if (this.error?.code === answer.code) return pause;
    const message =
      answer.code === 404
        ? `the hub does not know ${url} any more; this copy keeps its edits until a whole copy of the owner, ${owner || ANONYMOUS}, creates it again`
        : `${answer.message}; this copy of the lost object keeps its edits until it is shared again`;
    this.error = new SynclineError(answer.code, "awaits_owner", message);
    console.warn(`syncline: ${message}`);
    this.emit(this.error);
    return pause;
  }

  end(): void {
    if (!this.error) return;
    this.error = null;
    this.pause = PAUSE_MIN;
    this.emit(null);
  }
}
