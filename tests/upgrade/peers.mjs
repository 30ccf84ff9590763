// A released peer syncs with a current one in both directions, and is then upgraded on its directory.
import assert from "node:assert/strict";
import test from "node:test";
import { reaches, startPeer } from "../e2e/support/peer_support.mjs";
import { run } from "../e2e/support/support.mjs";
import { becomes } from "../support/until.mjs";
import { NEW, OLD } from "./versions.mjs";

const start = (t, version, options) => version.launch((given) => startPeer(t, { ...given, ...options }));
const stop = async (peer) => assert.equal((await peer.stop()).status, 0, peer.stderr);
/** Starts a version on the directory and the address of a stopped peer. */
const restart = (t, { data, gossip }, version, more) => start(t, version, { data, gossip, more });
const invite = (owner, url) => owner.ok(["invite", url, "--ticket", "--role", "writer"]);
const wait = (peer, url) => peer.ok(["peers", "--wait", url, "--timeout", "25s"]);
const objectAt = async (peer, url) => (await peer.json(["peers", "--json"])).objects.find((object) => object.url === url);

/** The content of a file of several parts. */
const photo = (name) => `${name} `.repeat(150_000);

/** Uploads `photo(name)`, and stores its reference under the key `name`. */
const upload = async (peer, url, name) => peer.ok(["set", url, `/${name}`, await peer.ok(["upload", url, "-"], `${photo(name)}\n`)]);

async function assertHasPhoto(peer, url, name) {
  const content = await peer.ok(["download", url, await peer.ok(["get", url, `/${name}`])]);
  assert.ok(content === photo(name), `the file ${name} differs, and has ${content.length} bytes`);
}

async function assertRejectedNothing(...peers) {
  for (const peer of peers) {
    assert.equal((await peer.json(["peers", "--json"])).rejected, 0, peer.stderr);
    assert.doesNotMatch(peer.stderr, /rejected input/);
  }
}

for (const founder of [OLD, NEW]) {
  test(`an object that the ${founder.name} peer has founded merges before and after the upgrade`, async (t) => {
    let [old, current] = [await start(t, OLD), await start(t, NEW)];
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
      await becomes(sorted, written);
      await reaches(old, url, "", await current.json(["get", url]));
      for (const peer of [old, current]) await wait(peer, url);
    };

    await write(old, current);
    await verify();
    await assertRejectedNothing(old, current);
    await stop(old);
    await write(current);
    old = await restart(t, old, OLD);
    await verify();

    // The old version stores edits and a file that no other peer has, and its successor must send them.
    await stop(current);
    await write(old);
    await upload(old, url, "unsent");
    await stop(old);
    current = await restart(t, current, NEW);
    await write(current);
    old = await restart(t, old, NEW);
    await verify();
    await assertHasPhoto(current, url, "unsent");
    await write(old, current);
    await verify();
    await assertRejectedNothing(old, current);
  });
}

for (const [first, second] of [[OLD, NEW], [NEW, OLD]]) {
  test(`a household that the ${first.name} peer has founded is relayed and recovered by ${second.name} peers`, async (t) => {
    let relay = await start(t, second, { more: ["--relay"] });
    // Without an address of its own, a device gets everything through the relay.
    const more = ["--connect", relay.address];
    const startDevice = (version, data) => start(t, version, { more, gossip: null, data });
    const [laptop, ...members] = [await startDevice(first), await startDevice(OLD), await startDevice(NEW)];
    const { url, founder, code } = await laptop.json(["found", "home", "--household", "--json"]);
    for (const member of members) assert.equal(await member.ok(["join", await invite(laptop, url)]), url);

    const albums = [];
    const addAlbum = async (peer) => {
      const album = `${url}/album-${albums.length}`;
      await peer.ok(["create", album]);
      await upload(peer, album, "cover");
      await wait(peer, url);
      albums.push(album);
    };
    const verify = async (...peers) => {
      for (const peer of peers) {
        await peer.ok(["execute", "peer://local/commands", "wait_received", JSON.stringify({ url })]);
        const listed = await peer.ok(["ls", `${url}/album-*`, "--json"]);
        assert.deepEqual(listed.split("\n").map((line) => JSON.parse(line).url), albums);
        for (const album of albums) await assertHasPhoto(peer, album, "cover");
      }
      await assertRejectedNothing(relay, ...peers);
    };
    for (const peer of [laptop, ...members]) await addAlbum(peer);
    await verify(laptop, ...members);

    // The laptop is lost while only the relay has its last album.
    for (const member of members) await stop(member);
    await addAlbum(laptop);
    await stop(laptop);
    const phone = await startDevice(second);
    const { status, stderr } = await run(["recover", url, "--code", code, "--remove", laptop.identity, "--edition", "1"], phone.env, undefined, second.executable);
    assert.equal(status, 0, stderr);
    await addAlbum(phone);
    const returned = [await startDevice(OLD, members[0].data), await startDevice(NEW, members[1].data)];
    const roles = Object.fromEntries([[founder, "owner"], [phone.identity, "owner"], ...members.map(({ identity }) => [identity, "writer"])]);
    for (const peer of [phone, ...returned]) await becomes(async () => (await objectAt(peer, url)).members, roles);
    for (const peer of returned) await addAlbum(peer);
    await verify(phone, ...returned);

    // Upgrade the relay and the old member. A further device then gets all albums from the relay's directory.
    const tablet = await startDevice(NEW);
    await stop(tablet);
    await phone.ok(["invite", url, tablet.identity, "--role", "reader"]);
    await wait(phone, url);
    for (const peer of [phone, ...returned, relay]) await stop(peer);
    relay = await restart(t, relay, NEW, ["--relay"]);
    const reader = await startDevice(NEW, tablet.data);
    await reaches(reader, url, "", {});
    await verify(reader);
    const upgraded = await startDevice(NEW, members[0].data);
    await addAlbum(upgraded);
    await verify(upgraded, reader);
  });
}

test("the tickets of an old peer are listed and work after its upgrade", async (t) => {
  let issuer = await start(t, OLD);
  const url = await issuer.ok(["create", "peer://self/board", "--data", '{"step":0}']);
  const [used, open] = [await invite(issuer, url), await invite(issuer, url)];
  const [first, second] = [await start(t, OLD), await start(t, NEW)];
  await first.ok(["join", used]);
  const tickets = async () => (await issuer.ok(["tickets", "--json"])).split("\n").map((line) => JSON.parse(line));
  const before = await tickets();
  assert.deepEqual(before.map(({ state }) => state).sort(), ["open", "used"]);

  await stop(issuer);
  issuer = await restart(t, issuer, NEW);
  assert.deepEqual(await tickets(), before);
  await second.fails(["join", used], /ticket/);
  assert.equal(await second.ok(["join", open]), url);
  assert.deepEqual((await tickets()).map(({ used_by }) => used_by).sort(), [first.identity, second.identity].sort());
  await second.ok(["set", url, "/step", "1"]);
  await reaches(first, url, "/step", 1);
  await assertRejectedNothing(first, second);
});
