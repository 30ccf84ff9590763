// A hub with several threads. `make soak` runs this against a build with ThreadSanitizer, which
// makes the hub exit with another status than 0 if it has seen a data race.
import assert from "node:assert/strict";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import test from "node:test";
import { WebSocket } from "ws";
import * as Y from "yjs";
import { until } from "../../support/until.mjs";
import { hocuspocus, yWebsocket } from "../support/providers.mjs";
import { run, startHub, syncer, temporaryDirectory, within } from "../support/support.mjs";

/** How often each client of the load test writes. */
const ROUNDS = Number(process.env.SYNCLINE_LOAD_ROUNDS ?? 10);

const range = (count) => Array.from({ length: count }, (_, i) => i);
const http = (hub, path, options) => fetch(`http://127.0.0.1:${hub.port}${path}`, options);

/** The samples of one metric, in the order of their labels. */
async function metric(hub, name) {
  const text = await (await http(hub, "/metrics")).text();
  const samples = text.matchAll(new RegExp(`^syncline_${name}(?:\\{.*\\})? (\\d+)$`, "gm"));
  return [...samples].map((match) => Number(match[1]));
}

async function stop(hub) {
  assert.equal((await hub.stop()).status, 0, hub.stderr);
}

function client(t, hub, name) {
  const made = syncer(hub, name);
  t.after(() => made.close());
  return made;
}

function configFile(content) {
  const file = join(temporaryDirectory(), "hub.json");
  writeFileSync(file, JSON.stringify(content));
  return file;
}

test("a bad number of threads is a usage error that names the value", async () => {
  for (const value of ["0", "-1", "257", "two", "1.5", "", "99999999999999999999"]) {
    const args = ["hub", "--listen", "127.0.0.1:0", "--data", temporaryDirectory()];
    const { status, stderr } = await run([...args, "--threads", value]);
    assert.equal(status, 2, stderr);
    assert.ok(stderr.includes(`--threads "${value}": expected a whole number from 1 to 256`), stderr);
  }
});

for (const [name, connect] of Object.entries({ yWebsocket, hocuspocus })) {
  test(`neither of 2 threads does more than 60 % of the work of ${name} clients`, async (t) => {
    const hub = await startHub({ more: ["--threads", "2"] });
    const providers = range(200).map((i) => connect(t, hub.url, `room-${i}`));
    await until(() => providers.every(({ synced }) => synced), "all clients to sync");
    for (const { doc } of providers) doc.getMap("data").set("n", 1);
    await until(async () => (await metric(hub, "updates_total"))[0] === 200, "all updates");
    const updates = await metric(hub, "thread_updates_total");
    const sessions = await metric(hub, "thread_sessions");
    for (const [first, second] of [updates, sessions]) {
      assert.ok(Math.max(first, second) <= 0.6 * (first + second), `${first} and ${second}`);
    }
    // A connection to /y/ROOM is on the thread of its object.
    if (connect === yWebsocket) assert.deepEqual(sessions, updates);
    await stop(hub);
  });
}

test("the limit of connections holds for all threads together", async (t) => {
  const hub = await startHub({ more: ["--threads", "3", "--config", configFile({ limits: { connections: 5 } })] });
  const open = (i) => {
    const socket = new WebSocket(`${hub.url}/y/room-${i}`);
    t.after(() => socket.terminate());
    return within(once(socket, "open"), "answer");
  };
  for (const i of range(5)) await open(i);
  for (const i of range(6)) await assert.rejects(open(5 + i), /503/);
  assert.deepEqual(await metric(hub, "connections"), [5]);
  await stop(hub);
});

test("a reloaded policy reaches the rooms of every thread", async (t) => {
  const config = configFile({});
  const hub = await startHub({ more: ["--threads", "3", "--config", config] });
  const providers = range(12).map((i) => yWebsocket(t, hub.url, `room-${i}`));
  await until(() => providers.every(({ synced }) => synced), "all clients to sync");
  assert.ok((await metric(hub, "thread_sessions")).every((count) => count > 0));
  writeFileSync(config, JSON.stringify({ access: { rules: [{ effect: "deny", actions: "subscribe", who: "anonymous" }] } }));
  hub.child.kill("SIGHUP");
  await until(() => providers.every(({ closes }) => closes.includes(4403)), "all clients to be closed");
  await stop(hub);
});

test("invitations, methods, transfers and subdocuments work between threads", async (t) => {
  const hub = await startHub({ more: ["--threads", "3"] });
  const [alice, bob] = ["alice", "bob"].map((name) => client(t, hub, name));
  for (const i of range(6)) {
    const url = `comm://example.org/book-${i}`;
    const page = `yjs://local/page-${i}`;
    const book = await alice.create(url, {}, { access: "private" });
    book.doc.getMap("pages").set("first", new Y.Doc({ guid: `page-${i}` }));
    await book.flush();
    await until(async () => (await alice.list(page)).length === 1, "the subdocument");
    await assert.rejects(bob.subscribe(page), { code: 403 });

    const invited = bob.once("invitation");
    await alice.invite(url, bob.identity);
    assert.equal((await within(invited, "invitation")).url, url);
    await bob.subscribe(page);

    book.handle("execute:double", ({ value }) => 2 * value);
    await alice.read(url);
    assert.equal(await alice.execute(url, "double", i), 2 * i);

    const offered = bob.once("offer");
    await alice.transfer(url, bob.identity);
    await within(offered, "offer");
    await bob.takeOver(url);
    assert.equal((await bob.describe(page)).owner, bob.identity);
  }
  await stop(hub);
});

test("all protocols write at once, and a restart with other threads loses nothing", async (t) => {
  let hub = await startHub({ more: ["--threads", "3"] });
  const syncers = range(3).map((i) => client(t, hub, `user-${i}`));
  const rooms = [];
  for (const i of range(12)) {
    const url = `yjs://local/load-${i}`;
    const owned = await syncers[i % 3].create(url, {}, { access: "open" });
    const peers = [owned, await syncers[(i + 1) % 3].subscribe(url)];
    peers.push(yWebsocket(t, hub.url, `load-${i}`), hocuspocus(t, hub.url, `load-${i}`));
    rooms.push({ url, owner: syncers[i % 3], owned, peers });
  }

  const write = async ({ url, owner, owned, peers }, round) => {
    peers.forEach(({ doc, awareness }, peer) => {
      doc.getMap("data").set(`peer-${peer}`, round);
      awareness.setLocalState({ round });
    });
    // Large enough for the workers, and for back-pressure between threads.
    if (round % 10 === 5) peers[2].doc.getMap("blobs").set("blob", new Uint8Array(1 << 20));
    const path = `/api/v1/objects/${encodeURIComponent(url)}/data/rest?identity=hyperty://example.org/rest`;
    assert.equal((await http(hub, path, { method: "PUT", body: String(round) })).status, 204);
    await owned.flush();
    await owner.sendEvent(url, "round", round);
  };
  const expected = (round) => ({ "peer-0": round, "peer-1": round, "peer-2": round, "peer-3": round, rest: round });
  const converged = (round) => {
    const wanted = Object.entries(expected(round));
    const has = ({ doc }) => wanted.every(([key, value]) => doc.getMap("data").get(key) === value);
    return until(() => rooms.every(({ peers }) => peers.every(has)), `round ${round} everywhere`, 120_000);
  };

  for (const round of range(ROUNDS)) {
    await Promise.all([...rooms.map((room) => write(room, round)), syncers[0].list(), metric(hub, "sessions")]);
    syncers[round % 3].reconnect();
  }
  await converged(ROUNDS - 1);

  // Stops while updates are on their way.
  for (const { peers } of rooms) for (const { doc } of peers) doc.getArray("late").push([doc.clientID]);
  await stop(hub);
  hub = await startHub({ data: hub.data, port: hub.port, more: ["--threads", "2"] });
  const reader = client(t, hub, "reader");
  for (const { url } of rooms) assert.deepEqual(await reader.read(url), expected(ROUNDS - 1));
  const complete = ({ doc }) => doc.getArray("late").length === 4;
  await until(() => rooms.every(({ peers }) => peers.every(complete)), "the last updates", 120_000);
  await stop(hub);
});
