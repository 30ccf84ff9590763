// Polling with a deadline, for every JavaScript test.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";

/** Milliseconds; generous, since a test that passes never waits for it. */
export const DEADLINE = 30_000;

/**
 * Polls `condition` and resolves to its first truthy result. An error of `condition` ends the wait.
 * After `ms`, throws an error that names `what`: a text, or a function that returns one.
 * The pause grows from 5 to 100 ms, because some conditions start a process or send a request.
 */
export async function until(condition, what = String(condition), ms = DEADLINE) {
  const end = Date.now() + ms;
  for (let pause = 5; ; pause = Math.min(1.1 * pause, 100)) {
    const result = await condition();
    if (result) return result;
    if (Date.now() > end) throw new Error(`timed out after ${ms} ms waiting for ${typeof what === "function" ? await what() : what}`);
    await sleep(pause);
  }
}

/** Polls `read` until its result deeply equals `expected`. After `ms`, fails with the difference. */
export async function becomes(read, expected, ms = DEADLINE) {
  let actual;
  await until(async () => isDeepStrictEqual((actual = await read()), expected), () => assert.deepEqual(actual, expected), ms);
}
