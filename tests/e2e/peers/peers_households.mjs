// A household through the command and the JavaScript client, with real peers.
import assert from "node:assert/strict";
import test from "node:test";
import { until } from "../../support/until.mjs";
import { reaches, startPeer } from "../support/peer_support.mjs";
import { run, syncer } from "../support/support.mjs";

const COMMANDS = "peer://local/commands";

async function household(t) {
  const relay = await startPeer(t, { more: ["--relay"] });
  const [ann, bob] = [await startPeer(t, { more: ["--connect", relay.address] }), await startPeer(t, { gossip: null })];
  const { url, code } = await ann.json(["found", "home", "--household", "--json"]);
  const ticket = await ann.ok(["invite", url, "--ticket", "--role", "writer"]);
  // As a shell splits a ticket that a mail program has wrapped.
  assert.equal(await bob.ok(["join", ...ticket.match(/.{1,72}/g)]), url);
  return { relay, ann, bob, url, code };
}

function connect(t, peer) {
  const client = syncer(peer, "browser");
  t.after(() => client.close());
  return client;
}

test("a writer's album reaches the household, and one kick covers it", async (t) => {
  const { relay, ann, bob, url } = await household(t);
  const client = connect(t, bob);
  const album = await client.open(`${url}/summer`, { initial: { photos: {} } });
  album.value.photos.lake = "lake.jpg";
  await client.flush();
  await client.execute(COMMANDS, "wait", { url });
  await ann.ok(["execute", COMMANDS, "wait_received", JSON.stringify({ url })]);
  assert.match(await ann.ok(["ls", `${url}/**`]), /home\/summer/);
  await reaches(ann, album.url, "/photos", { lake: "lake.jpg" });
  assert.throws(() => album.handle("subscribe", () => false), { code: 400, reason: "unsupported" });
  const roles = (await client.members(album.url)).members.map(({ identity, role }) => [identity, role]);
  assert.deepEqual(Object.fromEntries(roles), { [ann.identity]: "owner", [bob.identity]: "writer" });
  assert.equal((await ann.ok(["peers"])).split(`${bob.identity}  writer`).length, 2, "the members are printed once");

  await relay.stop();
  await until(async () => (await ann.json(["peers", "--json"])).connections.every(({ kind }) => kind !== "relay"), "the relay to be gone");
  const kick = await run(["kick", url, bob.identity], ann.env);
  assert.equal(kick.status, 0);
  assert.match(kick.stderr, /warning: .* is out of reach/);
  await until(() => album.ended, "the kick");
});

test("a removed key does not recover", async (t) => {
  const { ann, bob, url, code } = await household(t);
  assert.equal((await run(["recover", url, "--code", code, "--remove", bob.identity], ann.env)).status, 0);
  await until(async () => (await bob.json(["peers", "--json"])).objects[0].role === "revoked", "the removal");
  await assert.rejects(connect(t, bob).execute(COMMANDS, "recover", { url, code, strict: false }), { code: 409, reason: "removed_key" });
  assert.match((await run(["recover", url, "--code", code], bob.env)).stderr, /empty data directory/);
});
