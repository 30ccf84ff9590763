// Peers and stock Scuttlebutt pubs from npm: classic feeds, invites, and objects carried in feeds.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { describe, test } from "node:test";
import { NETWORK, startStock } from "../../ssb/stock.mjs";
import { until } from "../../support/until.mjs";
import { reaches, startPeer } from "../support/peer_support.mjs";
import { run } from "../support/support.mjs";

async function startPub(t, options) {
  const pub = await startStock(options);
  t.after(() => pub.stop());
  return pub;
}

async function startMember(t, ...more) {
  const peer = await startPeer(t, { gossip: null, more: ["--network", NETWORK, ...more] });
  return Object.assign(peer, { feed: (await peer.json(["peers", "--json"])).feed });
}

// The tests mostly wait for the next batch of a feed.
describe("with a stock pub", { concurrency: true }, () => {
  for (const db of ["ssb-db", "ssb-db2"]) {
    test(`an object with a large value travels through ${db} alone`, async (t) => {
      const pub = await startPub(t, { db });
      const [alice, bob] = [await startMember(t, "--pub", pub.address), await startMember(t, "--pub", pub.address)];
      for (const member of [alice, bob]) pub.follow(member.feed);
      const url = await alice.ok(["create", "peer://self/board", "--data", '{"title":"Our plan"}']);
      await alice.ok(["invite", url, bob.identity, "--role", "writer"]);
      assert.equal(await bob.json(["get", url, "/title"]), "Our plan");

      const large = randomBytes(150_000).toString("hex");
      await bob.ok(["set", url, "/large", "-"], JSON.stringify(large));
      await bob.ok(["peers", "--wait", url]);
      assert.ok(await pub.hasBlob((await pub.messages(bob.feed)).at(-1).value.content.blobs[0]));
      await bob.stop();
      await reaches(alice, url, "/large", large);
      for (const { value } of await pub.messages(alice.feed))
        assert.ok(!Buffer.from(value.content.entries, "base64").includes("Our plan"));
      assert.deepEqual((await alice.json(["peers", "--json"])).connections.map((it) => it.kind), ["scuttlebutt"]);
    });
  }

  test("join redeems a pub invite, and feeds cross in both directions", async (t) => {
    const pub = await startPub(t, { invites: true });
    const alice = await startMember(t);
    assert.equal(await alice.ok(["join", await pub.createInvite()]), pub.address);
    const id = await alice.ok(["feed", "publish", '{"type":"post","text":"Hello, pub"}']);
    await until(async () => (await pub.messages(alice.feed)).at(-1)?.key === id, "the post at the pub");

    const { value } = await pub.publish({ type: "post", text: "Hello, Alice" });
    await until(async () => (await alice.ok(["feed", "read", pub.id])).endsWith(JSON.stringify(value)), "the pub's post");
    for (const words of [["publish", '{"text":"no type"}'], ["read", "@short"]])
      assert.equal((await run(["feed", ...words], alice.env)).status, 2);
  });
});
