// `syncline peer` and its commands, with real processes and real clients.
import assert from "node:assert/strict";
import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { WebSocket } from "ws";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";
import { until } from "../../support/until.mjs";
import { freePort } from "../support/free_ports.mjs";
import { reaches, startPeer } from "../support/peer_support.mjs";
import { asking, holds, run, startHub, syncer, temporaryDirectory, within } from "../support/support.mjs";

const PLAN = ["--data", '{"title":"Plan"}'];

/** Alice owns the object, and Bob has connected to her and may write. */
async function pair(t) {
  const alice = await startPeer(t, { gossip: `127.0.0.1:${await freePort()}` });
  const bob = await startPeer(t, { more: ["--connect", alice.address] });
  const url = await alice.ok(["create", "peer://self/board", ...PLAN]);
  await alice.ok(["invite", url, bob.identity, "--role", "writer"]);
  return { alice, bob, url };
}

function editor(t, peer, url) {
  const options = { WebSocketPolyfill: WebSocket, disableBc: true };
  const provider = new WebsocketProvider(`${peer.url}/y`, url, new Y.Doc(), options);
  t.after(() => (provider.destroy(), provider.doc.destroy()));
  return provider;
}

test("commands share an object, survive kill -9 and a kick, and log no secret", async (t) => {
  const { alice, bob, url } = await pair(t);
  assert.equal(url, `${alice.identity.replace("hyperty://peer/", "peer://")}/board`);
  assert.deepEqual(await bob.json(["get", url]), { title: "Plan" });
  await bob.ok(["set", url, "/title", '"Plan B"']);
  await reaches(alice, "peer://self/board", "/title", "Plan B");
  assert.equal((await alice.json(["ls", "peer://self/**", "--json"])).url, url);
  const status = await bob.json(["peers", "--json"]);
  assert.deepEqual([status.identity, status.address, status.forks], [bob.identity, bob.address, []]);
  assert.deepEqual(status.connections.map((it) => it.identity), [alice.identity]);
  assert.deepEqual(status.objects[0].members, { [alice.identity]: "owner", [bob.identity]: "writer" });
  assert.match(await bob.ok(["peers"]), /board {2}writer/);

  await alice.stop("SIGKILL");
  await bob.ok(["set", url, "/offline", "true"]);
  const again = await startPeer(t, { data: alice.data, gossip: alice.gossip });
  assert.equal(again.address, alice.address);
  await reaches(again, url, "", { title: "Plan B", offline: true });

  await again.ok(["kick", url, bob.identity]);
  await until(async () => (await bob.json(["peers", "--json"])).objects[0].role === "revoked", "the revocation");
  await bob.fails(["set", url, "/title", '"Mine"'], /was kicked/);
  assert.equal((await again.json(["peers", "--json"])).objects[0].keys, 2);

  const file = join(alice.data, "secret");
  assert.equal(statSync(file).mode & 0o777, 0o400);
  const secret = JSON.parse(readFileSync(file, "utf8").replace(/^#.*$/gm, ""));
  assert.equal(secret.id, (await again.json(["peers", "--json"])).feed);
  assert.ok(!(alice.stderr + again.stderr).includes(secret.private.slice(0, 40)));
  assert.equal((await run(["check", "--data", alice.data])).status, 0);
  assert.equal((await again.stop()).status, 0, again.stderr);
});

test("Yjs editors edit together through their peers, and see each other", async (t) => {
  const { alice, bob, url } = await pair(t);
  const [here, there] = [editor(t, alice, "peer://self/board"), editor(t, bob, url)];
  const texts = [here, there].map((provider) => provider.doc.getText("text"));
  here.awareness.setLocalState({ name: "Alice" });
  for (let i = 0; i < 30; ++i) texts.forEach((text, n) => text.insert(0, `${n}:${i} `));
  await until(() => `${texts[0]}` === `${texts[1]}` && texts[0].length === 280, "one text");
  const names = () => [...there.awareness.getStates().values()].map((state) => state.name);
  await until(() => names().includes("Alice"), "Alice's presence");
  await alice.stop("SIGKILL");
  await until(() => !names().includes("Alice"), "the end of Alice's presence");
});

test("checkpoints arrive while editors type rich text, and disturb none of them", async (t) => {
  const { alice, bob, url } = await pair(t);
  const editors = [editor(t, alice, url), editor(t, bob, url)];
  await until(() => editors.every((provider) => provider.synced), "the first sync");
  let closes = 0;
  for (const provider of editors) provider.on("connection-close", () => ++closes);
  for (let step = 0; step < 300; ++step) {
    for (const { doc } of editors) {
      // Each piece has two code units, so even positions never split the emoji.
      const text = doc.getText("text");
      const at = 2 * ((step * 7) % (text.length / 2 + 1));
      text.insert(at, step % 3 ? "ab" : "😀", step % 4 ? {} : { bold: true });
      if (step % 5 === 0) text.delete(at, 2);
      if (step % 7 === 0) text.format(0, at, { link: { to: step } });
      // These add up to the 4 MiB that cause a checkpoint.
      doc.getMap("map").set(`key ${step % 5}`, new Y.Map([["filler", "x".repeat(15_000)]]));
    }
    await sleep(2);
  }
  // Both make the same edits, so their content can be equal before each has the other's.
  const content = ({ doc }) => [Y.encodeStateVector(doc), doc.getText("text").toDelta(), doc.getMap("map").toJSON()];
  await until(() => isDeepStrictEqual(content(editors[0]), content(editors[1])), "one document");
  await until(async () => (await bob.json(["peers", "--json"])).objects[0].bytes < 5_000_000, "pruning");
  assert.equal(await bob.json(["get", url, "--root", "text"]), editors[0].doc.getText("text").toString());
  assert.equal(closes, 0, alice.stderr + bob.stderr);
});

test("a reader's Yjs editor is told to reload when a kick undoes what it showed", async (t) => {
  const { alice, bob, url } = await pair(t);
  const carol = await startPeer(t, { more: ["--connect", alice.address, "--connect", bob.address] });
  await alice.ok(["invite", url, carol.identity]);
  await bob.ok(["get", url]);
  const reader = editor(t, carol, url);
  await until(() => reader.synced, "the first sync");
  await alice.stop();
  await bob.ok(["set", url, "/title", '"Unseen"']);
  await until(() => reader.doc.getMap("data").get("title") === "Unseen", "Bob's title");
  await bob.stop();

  const closed = new Promise((resolve) => reader.on("connection-close", resolve));
  const isolated = await startPeer(t, { data: alice.data, gossip: null });
  await isolated.ok(["kick", url, bob.identity]);
  await isolated.stop();
  await startPeer(t, { data: alice.data, more: ["--connect", carol.address] });
  assert.equal((await within(closed, "the close")).code, 4409);
  assert.equal(await carol.json(["get", url, "/title"]), "Plan");
});

test("an owner that is restored from a backup catches up and forks nothing", async (t) => {
  const { alice, bob, url } = await pair(t);
  const backup = join(temporaryDirectory(), "backup.db");
  assert.equal((await run(["backup", backup, "--data", alice.data])).status, 0);
  await alice.ok(["set", url, "/before", "1"]);
  await reaches(bob, url, "/before", 1);
  await alice.stop();
  assert.equal((await run(["restore", backup, "--data", alice.data])).status, 0);
  const restored = await startPeer(t, { data: alice.data, gossip: alice.gossip });
  await restored.ok(["set", url, "/after", "2"]);
  for (const peer of [restored, bob]) await reaches(peer, url, "", { title: "Plan", before: 1, after: 2 });
  assert.deepEqual((await bob.json(["peers", "--json"])).forks, []);
});

test("the JavaScript client, events and REST work through a peer", async (t) => {
  const { alice, bob, url } = await pair(t);
  const [one, other] = [syncer(alice, "browser"), syncer(bob, "browser")];
  t.after(() => [one, other].forEach((it) => it.close()));
  const [mine, theirs] = [await one.subscribe("peer://self/board"), await other.subscribe(url)];
  const changed = mine.once("changed");
  theirs.transact((data) => data.set("title", "From a browser"));
  assert.equal((await within(changed, "the change"))[0].by, bob.identity);

  const rang = mine.once("event");
  await bob.ok(["event", url, "rang", '"door"']);
  assert.deepEqual(await within(rang, "the event"), { name: "rang", value: "door", by: bob.identity });

  await alice.ok(["set", url, "/large", "-"], JSON.stringify("x".repeat(3_000_000)));
  await holds(theirs, ({ large }) => large?.length === 3_000_000, "a large value");
  const rest = await fetch(`http://127.0.0.1:${bob.port}/api/v1/objects/${encodeURIComponent(url)}/data/title`);
  assert.equal(await rest.json(), "From a browser");
});

test("a relay carries an object between peers that are never online together", async (t) => {
  const relay = await startPeer(t, { more: ["--relay"] });
  const options = { gossip: null, more: ["--connect", relay.address] };
  const [alice, bob] = [await startPeer(t, options), await startPeer(t, options)];
  const url = await alice.ok(["create", "peer://self/diary", "--data", '{"text":"for your eyes only"}']);
  await alice.ok(["invite", url, bob.identity]);
  await until(async () => {
    const [object] = (await relay.json(["peers", "--json"])).objects;
    return object?.entries === 1 && bob.identity in object.members;
  }, "the grant at the relay");
  await alice.stop();
  assert.equal(await bob.json(["get", url, "/text"]), "for your eyes only");
  await bob.fails(["set", url, "/text", '""'], /may not write/);
  for (const file of readdirSync(relay.data)) assert.ok(!readFileSync(join(relay.data, file)).includes("your eyes"), file);
});

test("a ticket admits one peer", async (t) => {
  const alice = await startPeer(t);
  const [bob, eve] = [await startPeer(t, { gossip: null }), await startPeer(t, { gossip: null })];
  const url = await alice.ok(["create", "peer://self/board", ...PLAN]);
  const ticket = await alice.ok(["invite", url, "--ticket", "--role", "writer"]);
  assert.match(ticket, /^syncline:[\w-]+$/);
  assert.equal(await bob.ok(["join", ticket]), url);
  assert.equal(await bob.ok(["join", ticket]), url);
  await eve.fails(["join", ticket], /already been used/);
  await bob.ok(["set", url, "/title", '"Joined"']);
  await reaches(alice, url, "/title", "Joined");
  assert.equal((await run(["join", ticket.slice(0, -8)], eve.env)).status, 2);
  await eve.fails(["get", url], /--connect, --pub or --lan/);
  await eve.fails(["invite", await eve.ok(["create", "peer://self/own"]), "--ticket"], /--gossip/);
});

test("commands list tickets, wait for receipts, and keep what a kick undoes", async (t) => {
  const alice = await startPeer(t, { gossip: `127.0.0.1:${await freePort()}` });
  const bob = await startPeer(t, { gossip: null });
  const url = await alice.ok(["create", "peer://self/board", ...PLAN]);
  const spare = await alice.ok(["invite", url, "--ticket", "--expires", "1h"]);
  await bob.ok(["join", await alice.ok(["invite", url, "--ticket", "--role", "owner"])]);
  assert.match(await alice.ok(["tickets"]), /board {2}reader {2}open until 20.*\n.*board {2}owner {2}used by hyperty:/);
  await alice.ok(["tickets", "--cancel", spare]);
  assert.equal((await alice.json(["tickets", url, "--json"])).used_by, bob.identity);
  const { id } = await alice.json(["tickets", "--json"]);
  assert.match((await run(["tickets", "--cancel", id], alice.env)).stderr, /has already used the ticket/);

  await alice.stop();
  await bob.ok(["set", url, "/chapter", '"a week of work"']);
  assert.match(await bob.ok(["peers"]), /1 unsent/);
  await bob.fails(["peers", "--wait", url, "--timeout", "1s"], /no other peer has stored/);
  const isolated = await startPeer(t, { data: alice.data, gossip: null });
  await isolated.ok(["kick", url, bob.identity]);
  await isolated.stop();
  const again = await startPeer(t, { data: alice.data, gossip: alice.gossip });
  await until(async () => /1 rejected/.test(await bob.ok(["peers"])), "the kick");
  assert.equal((await bob.json(["rejected", url])).changes[0].new, "a week of work");
  assert.deepEqual(JSON.parse((await run(["export", url], bob.env)).stdout), { title: "Plan", chapter: "a week of work" });

  await again.ok(["invite", url, bob.identity, "--role", "writer"]);
  await reaches(bob, url, "", { title: "Plan" });
  assert.match((await run(["rejected", url, "--resume"], bob.env)).stderr, /wrote these edits again/);
  await bob.ok(["peers", "--wait", url]);
  assert.equal(await again.json(["get", url, "/chapter"]), "a week of work");
  await again.ok(["kick", url, bob.identity]);
  await until(async () => /revoked/.test(await bob.ok(["peers"])), "the second kick");
  await bob.ok(["delete", url]);
  assert.deepEqual((await bob.json(["peers", "--json"])).objects, []);
  assert.equal((await run(["check", "--data", bob.data])).status, 0);
});

test("mistakes get one clear line", async (t) => {
  const alice = await startPeer(t);
  const url = await alice.ok(["create", "peer://self/board"]);
  await alice.fails(["create", url], /already/);
  await alice.fails(["access", url, "open"], /does not support access rules/);
  await alice.fails(["compact", url], /does not support compaction/);
  await alice.fails(["invite", url, "hyperty://local/bob"], /expected hyperty:\/\/peer\/KEY/);
  await alice.fails(["get", "peer://short/board"], /52 characters/);

  const hub = await startHub();
  t.after(() => hub.stop());
  for (const words of [["peers"], ["create", "peer://self/board"]]) await asking(hub).fails(words, /is not a peer/);

  const data = temporaryDirectory();
  const start = (...more) => run(["peer", "--data", data, ...more]);
  assert.match((await start("--listen", "0.0.0.0:0")).stderr, /loopback/);
  for (const more of [["--connect", "example"], ["--network", "short"], ["--allow", "alice"]])
    assert.equal((await start("--listen", "127.0.0.1:0", ...more)).status, 2, more.join(" "));
  writeFileSync(join(data, "secret"), "not a key");
  assert.match((await start("--listen", "127.0.0.1:0")).stderr, /secret: /);
  assert.equal(readFileSync(join(data, "secret"), "utf8"), "not a key");
});

test("the demo shows an edit, a partition, the merge, a file and a forgery", async () => {
  const { status, stdout, stderr } = await run(["demo", "--peers"]);
  assert.equal(status, 0, stderr);
  assert.match(stdout, /edit crosses[^]*partition[^]*merge[^]*3000000 of 3000000 bytes[^]*forged entry: it is not signed by[^]*confirmed/);
});

test("the benchmarks verify their results", async () => {
  const sizes = { relay: 10, catch_up: 20, reconnect: 150, one_changed: 30 };
  await Promise.all(
    Object.entries(sizes).map(async ([job, size]) => {
      const { status, stdout, stderr } = await run(["bench", "peers", "--job", job, "--operations", `${size}`, "--json"]);
      assert.equal(status, 0, stderr);
      assert.equal(JSON.parse(stdout).ok, true);
    }),
  );
});
