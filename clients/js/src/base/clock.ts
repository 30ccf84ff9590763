// The clock for durations. Date.now() jumps when the wall clock is corrected.

/** Whole milliseconds since an arbitrary start. They mean nothing to another tab or process. */
export function monotonicNow(): number {
  return Math.floor(performance.now());
}
