// Starts `syncline peer` processes for the end-to-end scripts.
import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { asking, DEADLINE, run, startHub } from "./support.mjs";

/** Starts a peer that test `t` stops at its end. `gossip: null` leaves that option out. */
export async function startPeer(t, { more = [], gossip = "127.0.0.1:0", ...rest } = {}) {
  const peer = await startHub({ mode: "peer", more: [...(gossip ? ["--gossip", gossip] : []), ...more], ...rest });
  t.after(() => peer.stop());
  peer.identity = /identity (hyperty:\S+)/.exec(peer.stderr)[1];
  [, peer.address, peer.gossip] = /gossip on (net:(\S+)~\S+)/.exec(peer.stderr) ?? [];
  return Object.assign(peer, asking(peer));
}

/** Polls until `condition` holds. */
export async function eventually(what, condition) {
  for (const deadline = Date.now() + DEADLINE; Date.now() < deadline; await sleep(100)) if (await condition()) return;
  throw new Error(`timed out waiting for ${what}`);
}

/** Waits until `syncline get` prints `expected` at `peer`. */
export function reaches(peer, url, pointer, expected) {
  return eventually(`${pointer} of ${url}`, async () => {
    const { status, stdout } = await run(["get", url, pointer], peer.env);
    return status === 0 && isDeepStrictEqual(JSON.parse(stdout), expected);
  });
}
