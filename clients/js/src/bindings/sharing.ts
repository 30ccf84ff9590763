// Waits until an object that the hub has denied, or hides, is shared with this user.
import type { SynclineError } from "../base/error.js";
import { RETRY_PAUSE } from "../protocol/requests.js";
import type { Syncer } from "../client/syncer.js";

/** The most milliseconds between two checks. The pause doubles up to this. */
const PAUSE_MAX = 30_000;

export interface SharingOptions {
  /** If false, it asks only on a new connection and at `reconnect`, which may bring other grants. */
  polls?: boolean;
  /** Whether a missing object is worth opening on a new connection, since that may create it. */
  creates?: boolean;
}

/**
 * Calls `shared` when `url` is worth opening again, until the returned function is called.
 *
 * No invitation announces new rules, a role in a parent document, or a share that another device has accepted, so
 * it also asks the hub. Subscribing instead would show a stored copy each time, or send the owner a join request.
 */
export function whenShared(
  syncer: Syncer,
  url: string,
  shared: () => void,
  { polls = true, creates = false }: SharingOptions = {},
): () => void {
  let timer: ReturnType<typeof setTimeout> | undefined;
  let isOver = false;
  const checkIn = (pause: number): void => {
    clearTimeout(timer);
    if (syncer.state !== "connected") return;
    timer = setTimeout(async () => {
      const isAllowed = await syncer
        .can(url, "subscribe")
        .catch(({ code }: SynclineError) => code === 404 && creates && pause === 0);
      if (isOver) return;
      if (isAllowed) shared();
      else if (polls) checkIn(Math.min(2 * pause || RETRY_PAUSE, PAUSE_MAX));
    }, pause);
  };
  const ends = [
    syncer.on("invitation", (invitation) => invitation.url === url && shared()),
    syncer.on("state", () => checkIn(0)),
    syncer.subscriptions.on("retry", () => checkIn(0)),
  ];
  if (polls) checkIn(RETRY_PAUSE);
  return () => {
    isOver = true;
    clearTimeout(timer);
    for (const end of ends) end();
  };
}
