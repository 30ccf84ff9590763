// A released peer syncs with a current one in both directions, and is then upgraded on its directory.
// The last tests cover what the release lacks: recovery codes, files, and the log of tickets.
import assert from "node:assert/strict";
import test from "node:test";
import { isDeepStrictEqual } from "node:util";
import { eventually, reaches, startPeer } from "../e2e/support/peer_support.mjs";
import { run } from "../e2e/support/support.mjs";
import { NEW, OLD } from "./versions.mjs";

const stop = async (peer) => assert.equal((await peer.stop()).status, 0, peer.stderr);
/** Starts a version on the directory and the address of a stopped peer. */
const restart = (t, { data, gossip }, { executable }, more) => startPeer(t, { executable, data, gossip, more });
const startOld = (t, more) => startPeer(t, { executable: OLD.executable, more });
const invite = (owner, url) => owner.ok(["invite", url, "--ticket", "--role", "writer"]);
const wait = (peer, url) => peer.ok(["peers", "--wait", url, "--timeout", "20s"]);
const objectAt = async (peer, url) => (await peer.json(["peers", "--json"])).objects.find((object) => object.url === url);

async function assertRejectedNothing(...peers) {
  for (const peer of peers) {
    assert.equal((await peer.json(["peers", "--json"])).rejected, 0, peer.stderr);
    assert.doesNotMatch(peer.stderr, /rejected input/);
  }
}

for (const founder of [OLD, NEW]) {
  test(`an object that the ${founder.name} peer has founded merges before and after the upgrade`, async (t) => {
    let old = await startOld(t);
    let current = await startPeer(t);
    const [owner, member] = founder === OLD ? [old, current] : [current, old];
    const url = await owner.ok(["create", "peer://self/board", "--data", '{"log":[]}']);
    assert.equal(await member.ok(["join", await invite(owner, url)]), url);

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
    await assertRejectedNothing(old, current);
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

test("an old member and an old relay follow an object through `found` and `recover`", async (t) => {
  const relay = await startOld(t, ["--relay"]);
  const more = ["--connect", relay.address];
  // Without an address of its own, the member gets everything through the relay.
  const member = await startPeer(t, { executable: OLD.executable, more, gossip: null });
  const laptop = await startPeer(t, { more, gossip: null });
  const { url, code } = await laptop.json(["found", "board", "--data", '{"step":0}', "--json"]);
  await laptop.ok(["invite", url, member.identity, "--role", "writer"]);
  await wait(laptop, url);
  await reaches(member, url, "/step", 0);
  await member.ok(["set", url, "/step", "1"]);
  await reaches(laptop, url, "/step", 1);
  await laptop.ok(["set", url, "/last", "true"]);
  await wait(laptop, url);
  await stop(laptop);

  const phone = await startPeer(t, { more, gossip: null });
  const { status, stderr } = await run(["recover", url, "--code", code, "--remove", laptop.identity], phone.env);
  assert.equal(status, 0, stderr);
  await phone.ok(["set", url, "/step", "2"]);
  await reaches(member, url, "", { step: 2, last: true });
  await member.ok(["set", url, "/step", "3"]);
  await reaches(phone, url, "", { step: 3, last: true });
  const { members } = await objectAt(phone, url);
  assert.equal(members[laptop.identity], undefined);
  assert.equal(members[phone.identity], "owner");
  for (const peer of [member, relay]) assert.deepEqual((await objectAt(peer, url)).members, members);
  await assertRejectedNothing(member, relay, phone);
});

test("a file stays unsent beside an old relay and an old member, until the relay is upgraded", async (t) => {
  let relay = await startOld(t, ["--relay"]);
  const more = ["--connect", relay.address];
  const [author, member] = [await startPeer(t, { more }), await startOld(t, more)];
  const url = await author.ok(["create", "peer://self/board"]);
  await member.ok(["join", await invite(author, url)]);
  const content = "several parts ".repeat(50_000);
  const reference = await author.ok(["upload", url, "-"], `${content}\n`);
  await author.ok(["set", url, "/photo", reference]);
  await reaches(member, url, "/photo", JSON.parse(reference));
  const { status, stderr } = await run(["peers", "--wait", url, "--timeout", "3s"], author.env);
  assert.equal(status, 1, stderr);
  assert.equal((await objectAt(author, url)).unsent, 1);
  await assertRejectedNothing(relay, member, author);

  await stop(relay);
  relay = await restart(t, relay, NEW, ["--relay"]);
  await wait(author, url);
  await stop(author);
  await eventually("the old member at the new relay", async () => (await relay.json(["peers", "--json"])).connections.some(({ identity }) => identity === member.identity));
  await member.ok(["set", url, "/seen", "true"]);
  await wait(member, url);
  await assertRejectedNothing(relay, member);
  await stop(member);
  assert.equal(await (await restart(t, member, NEW, more)).ok(["download", url, reference]), content);
});

test("the tickets of an old peer are listed and work after its upgrade", async (t) => {
  let issuer = await startOld(t);
  const url = await issuer.ok(["create", "peer://self/board", "--data", '{"step":0}']);
  const [used, open] = [await invite(issuer, url), await invite(issuer, url)];
  const [first, second] = [await startOld(t), await startPeer(t)];
  await first.ok(["join", used]);
  const tickets = async () => (await issuer.ok(["tickets", "--json"])).split("\n").map((line) => JSON.parse(line));
  const before = await tickets();
  assert.deepEqual(before.map(({ state }) => state).sort(), ["open", "used"]);

  // The first start moves the tickets, and the second reads them from their new place.
  for (let i = 0; i < 2; ++i) {
    await stop(issuer);
    issuer = await restart(t, issuer, NEW);
    assert.deepEqual(await tickets(), before);
  }
  await second.fails(["join", used], /ticket/);
  assert.equal(await second.ok(["join", open]), url);
  assert.deepEqual((await tickets()).map(({ used_by }) => used_by).sort(), [first.identity, second.identity].sort());
  await second.ok(["set", url, "/step", "1"]);
  await reaches(first, url, "/step", 1);
  await assertRejectedNothing(first, second);
});
