// A released peer syncs with a current one in both directions, and is then upgraded on its directory.
import assert from "node:assert/strict";
import test from "node:test";
import { isDeepStrictEqual } from "node:util";
import { eventually, reaches, startPeer } from "../e2e/peer_support.mjs";
import { NEW, OLD } from "./versions.mjs";

const stop = async (peer) => assert.equal((await peer.stop()).status, 0, peer.stderr);
/** Starts a version on the directory and the address of a stopped peer. */
const restart = (t, { data, gossip }, { executable }) => startPeer(t, { executable, data, gossip });

for (const founder of [OLD, NEW]) {
  test(`an object that the ${founder.name} peer has founded merges before and after the upgrade`, async (t) => {
    let old = await startPeer(t, { executable: OLD.executable });
    let current = await startPeer(t);
    const [owner, member] = founder === OLD ? [old, current] : [current, old];
    const url = await owner.ok(["create", "peer://self/board", "--data", '{"log":[]}']);
    assert.equal(await member.ok(["join", await owner.ok(["invite", url, "--ticket", "--role", "writer"])]), url);

    const written = [];
    /** Appends entries at each of `peers` at once. Each peer has a client of each version. */
    const write = (...peers) =>
      Promise.all(
        peers.flatMap((peer) =>
          [OLD, NEW].map(async (version) => {
            const syncer = version.connect(peer, peer.identity);
            try {
              const board = await syncer.subscribe(url);
              for (let i = 0; i < 50; ++i) {
                board.value.log.push(written.push(written.length) - 1);
                await board.flush();
              }
            } finally {
              await syncer.close();
            }
          }),
        ),
      );
    const verify = async () => {
      const sorted = async () => (await current.json(["get", url, "/log"])).sort((a, b) => a - b);
      await eventually("all entries", async () => isDeepStrictEqual(await sorted(), written));
      await reaches(old, url, "", await current.json(["get", url]));
      for (const peer of [old, current]) await peer.ok(["peers", "--wait", url, "--timeout", "30s"]);
    };

    await write(old, current);
    await verify();
    await stop(old);
    await write(current);
    old = await restart(t, old, OLD);
    await verify();

    // The old version stores edits that no other peer has, and its successor must send them.
    await stop(current);
    await write(old);
    await stop(old);
    current = await restart(t, current, NEW);
    await write(current);
    old = await restart(t, old, NEW);
    await verify();
    await write(old, current);
    await verify();
  });
}
