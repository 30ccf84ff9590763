// Waits for the work that a component leaves behind when it unmounts.
import { malformed } from "../base/error.js";
import type { DataObject } from "../client/data_object.js";
import type { Syncer } from "../client/syncer.js";

/** Milliseconds. The default outlasts the usual delays of debouncing and autosaving. Timers hold no more than 24 days. */
const GRACE_PERIOD = 5000;
const GRACE_PERIOD_MAX = 2 ** 31 - 1;
/** Milliseconds between two looks at running work. */
const LOOK_EVERY = 100;

/** Returns the value of the option `gracePeriod`, or throws 400. */
export function gracePeriodOf(given: unknown = GRACE_PERIOD): number {
  if (typeof given === "number" && given >= 0 && given <= GRACE_PERIOD_MAX) return given;
  throw malformed(
    `invalid option "gracePeriod": expected 0 to ${GRACE_PERIOD_MAX} milliseconds, got ${String(given)}`,
  );
}

/** Whether a transfer, an `update` or another request for `object` is running. */
export function isInUse(syncer: Syncer, object: DataObject<object>): boolean {
  const transfers = [...object.fileCalls.calls.values()];
  if (transfers.includes(object) || object.valueUpdates.isRunning) return true;
  return syncer.requests.unanswered.some((request) =>
    "url" in request
      ? request.url === object.url
      : "channel" in request && request.channel === object.channel,
  );
}

/** Calls `done` once `isBusy` is false both before and after `period` milliseconds. Returns the function that cancels this. */
export function afterGrace(period: number, isBusy: () => boolean, done: () => void): () => void {
  let timer: ReturnType<typeof setTimeout>;
  const wait = (): void => {
    timer = isBusy()
      ? setTimeout(wait, LOOK_EVERY)
      : setTimeout(() => (isBusy() ? wait() : done()), period);
  };
  wait();
  return () => clearTimeout(timer);
}
