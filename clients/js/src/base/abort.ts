// React Native's AbortSignal has neither `reason` nor `throwIfAborted`.

export function reasonOf(signal: AbortSignal): unknown {
  return signal.reason ?? Object.assign(new Error("the call was aborted"), { name: "AbortError" });
}

export function throwIfAborted(signal: AbortSignal | undefined): void {
  if (signal?.aborted) throw reasonOf(signal);
}

/** Aborts `controller` with a reason, unless it is aborted. */
export function abort(controller: AbortController, reason: unknown): void {
  const { signal } = controller;
  if (signal.aborted) return;
  if (!("reason" in signal)) Object.assign(signal, { reason });
  controller.abort(reason);
}
