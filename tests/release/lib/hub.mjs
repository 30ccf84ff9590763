// The helpers that the releases' scripts import, built on those of the other tests.
import * as e2e from "../../e2e/support/support.mjs";
import * as polling from "../../support/until.mjs";

/** Polls `condition`. Resolves to false at the deadline, so that the caller can report what it has found instead. */
export async function until(condition, ms = 0) {
  const timeout = new Error("timed out");
  const giveUp = () => Promise.reject(timeout);
  try {
    return await polling.until(condition, giveUp, Math.max(ms, polling.DEADLINE));
  } catch (error) {
    if (error !== timeout) throw error;
    return false;
  }
}

/** Starts a hub with the further arguments `more`. It can be stopped, and started again with the same port and data. */
export async function startHub(executable, more = []) {
  let hub = await e2e.startHub({ executable, more });
  return {
    ws: hub.url,
    stop: () => hub.stop(),
    async start() {
      hub = await e2e.startHub({ executable, more, data: hub.data, port: hub.port });
    },
  };
}

/** Ends the process, with status 0 if `ok`. */
export function verdict(ok, expected, got) {
  console.log(`expected ${expected}; got ${got}`);
  process.exit(ok ? 0 : 1);
}
