// Brings the hub up to date with each of a user's copies, before a sign-out deletes them.
import type { SynclineError } from "../base/error.js";
import { after, isTransient } from "../protocol/requests.js";
import type { Session } from "./session.js";

/** The copies that are uploaded at a time. Each closed one is in memory meanwhile. */
const COPIES_MAX = 8;

export interface UploadResult {
  /** The URLs for which the hub has given no final answer. */
  unanswered: string[];
  /** Why an upload has failed. */
  cause: SynclineError | null;
}

/** Runs `uploads`, and removes those that have ended. It stops when the hub is out of reach, or none has ended for `timeout` ms. */
export async function uploadAll(
  uploads: Map<string, () => Promise<void>>,
  offline: Session["offline"],
  timeout: number,
  atOnce = COPIES_MAX,
): Promise<UploadResult> {
  const due = [...uploads].reverse();
  let cause: SynclineError | null = null;
  let timer: ReturnType<typeof after>;
  let isOver = false;
  await offline(
    new Promise((stop) => {
      const extend = (): void => {
        clearTimeout(timer);
        if (!isOver) timer = after(timeout, () => stop(null));
      };
      const work = async (): Promise<void> => {
        for (let next; !isOver && (next = due.pop()); extend()) {
          const [url, upload] = next;
          const error = await upload().then(
            () => null,
            (failure: SynclineError) => failure,
          );
          // Of the other errors, the copy has stored those that mean a loss.
          if (!error || !isTransient(error)) uploads.delete(url);
          cause = error ?? cause;
        }
      };
      extend();
      void Promise.all(Array.from({ length: atOnce }, work)).then(stop);
    }),
  );
  isOver = true;
  clearTimeout(timer);
  return { unanswered: [...uploads.keys()], cause };
}
