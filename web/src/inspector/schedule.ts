// Timers that keep the page and the hub responsive, however large the data is.

/** Returns a function that requests a run of `work`. Runs take at most a fifth of the time. */
export function throttled(work: () => void, pauseMs: number): () => void {
  let planned = false;
  let notBefore = 0;
  const run = (): void => {
    planned = false;
    const start = performance.now();
    work();
    notBefore = performance.now() + Math.max(pauseMs, 4 * (performance.now() - start));
  };
  return () => {
    if (!planned) setTimeout(run, notBefore - performance.now());
    planned = true;
  };
}

/** Returns a function that starts `work`. Calls during a run cause one more run after it. */
export function serialized(work: () => Promise<void>): () => void {
  let running = false;
  let again = false;
  const start = (): void => {
    again = running;
    if (running) return;
    running = true;
    void work().finally(() => {
      running = false;
      if (again) start();
    });
  };
  return start;
}

const PACE = { factor: 20, pauseMsMin: 500, pauseMsMax: 30_000 };

/**
 * Like serialized(), for a request that keeps the hub busy: the pause after it grows with the time
 * that it took. No request starts once `signal` has aborted.
 */
export function paced(request: () => Promise<void>, signal: AbortSignal): () => void {
  return serialized(async () => {
    if (signal.aborted) return;
    const start = performance.now();
    await request();
    const pauseMs = Math.min(PACE.pauseMsMax, Math.max(PACE.pauseMsMin, PACE.factor * (performance.now() - start)));
    await new Promise((resolve) => setTimeout(resolve, pauseMs));
  });
}

/** Runs `work` now, and again after each pause while the tab is visible, until `signal` aborts. */
export async function poll(work: () => Promise<void>, pauseMs: number, signal?: AbortSignal): Promise<void> {
  for (let first = true; !signal?.aborted; first = false) {
    if (first || !document.hidden) await work();
    await new Promise((resolve) => setTimeout(resolve, pauseMs));
  }
}
