// The one error type of this package: a code of the table in docs/reference/errors.md, and words.

export class SynclineError extends Error {
  override name = "SynclineError";

  constructor(
    /** HTTP-like: 403 denied, 404 not found, 408 timeout, 409 conflict, 503 unavailable. */
    readonly code: number,
    /** A stable word for programs: "denied", "exists", "gap". */
    readonly reason: string,
    /** A sentence for people. */
    message: string,
    /** The access rule that decided, where one did. */
    readonly rule = "",
  ) {
    super(message || reason);
  }
}

/** The error that a message or a stored record describes. */
export function errorFrom({ code, reason, message, rule }: { code: number; reason: string; message: string; rule?: string }): SynclineError {
  return new SynclineError(code, reason, message, rule);
}

export function malformed(message: string): SynclineError {
  return new SynclineError(400, "malformed", message);
}

/** Throws 400 where `rest`, what is left of a function's options, holds any: a misspelt one would go unheard. */
export function refuseUnknown(rest: object): void {
  const [name] = Object.keys(rest);
  if (name !== undefined) throw malformed(`unknown option "${name}"`);
}

export function invalidOption(name: string, expected: string): SynclineError {
  return malformed(`invalid option "${name}": expected ${expected}`);
}

/** Throws 400 unless the option `name` is an integer from 0 to 2^53 - 1. */
export function checkInteger(name: string, value: number): void {
  if (!Number.isSafeInteger(value) || value < 0) throw invalidOption(name, "an integer of 0 or more");
}

/** Reports what a caller's callback threw as uncaught, without disturbing who called it. */
export function reportUncaught(error: unknown): void {
  queueMicrotask(() => {
    throw error;
  });
}

/** Calls what may call a caller's observers: what they throw is reported as uncaught, and stops nothing here. */
export function undisturbed(body: () => void): void {
  try {
    body();
  } catch (error) {
    reportUncaught(error);
  }
}

/** Logs an error that has no caller to receive it and must not end the process. */
export function logError(error: unknown): void {
  console.error(error);
}

/** @internal */
export function unshareable(what: string, at: string, remedy = "use JSON, a Uint8Array or a Yjs type"): SynclineError {
  return malformed(`cannot share ${what}${at && ` at ${at}`}: ${remedy}`);
}

export function closedError(): SynclineError {
  return new SynclineError(503, "unavailable", "the syncer is closed");
}
