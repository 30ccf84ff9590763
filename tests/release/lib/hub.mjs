// The helpers that each release's client.mjs imports, built on those of the end-to-end tests.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import * as e2e from "../../e2e/support/support.mjs";

/** Polls `condition`. Resolves to whether it held before the deadline. */
export async function until(condition) {
  for (const end = Date.now() + e2e.DEADLINE; Date.now() < end; await sleep(25)) {
    if (await condition()) return true;
  }
  return false;
}

/** Starts a hub that can be stopped, and started again with the same port and data. */
export async function startHub() {
  // Some checks expect the hub to read two clients' messages in the order in which they were sent.
  const more = ["--threads", "1"];
  let hub = await e2e.startHub({ more });
  return {
    ws: hub.url,
    stop: () => hub.stop(),
    async start() {
      hub = await e2e.startHub({ data: hub.data, port: hub.port, more });
    },
  };
}

/** Ends the process, with status 0 if `ok`. */
export function verdict(ok, expected, got) {
  assert.ok(ok, `expected ${expected}; got ${got}`);
  process.exit(0);
}
