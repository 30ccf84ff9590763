// Starts `syncline peer` processes for the end-to-end scripts.
import { isDeepStrictEqual } from "node:util";
import { until } from "../../support/until.mjs";
import { asking, run, startHub } from "./support.mjs";

/** Starts a peer that test `t` stops at its end. `gossip: null` leaves that option out. */
export async function startPeer(t, { more = [], gossip = "127.0.0.1:0", ...rest } = {}) {
  const peer = await startHub({ mode: "peer", more: [...(gossip ? ["--gossip", gossip] : []), ...more], ...rest });
  t.after(() => peer.stop());
  peer.identity = /identity (hyperty:\S+)/.exec(peer.stderr)[1];
  [, peer.address, peer.gossip] = /gossip on (net:(\S+)~\S+)/.exec(peer.stderr) ?? [];
  return Object.assign(peer, asking(peer));
}

/** Waits until `syncline get` prints `expected` at `peer`. */
export function reaches(peer, url, pointer, expected) {
  return until(async () => {
    const { status, stdout } = await run(["get", url, pointer], peer.env);
    return status === 0 && isDeepStrictEqual(JSON.parse(stdout), expected);
  }, `${pointer} of ${url}`);
}
