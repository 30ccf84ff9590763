// Kills, pauses and partitions the hubs and NATS servers of a cluster under load. A ledger outside
// the cluster records each update that was acknowledged or relayed. Every state that a hub serves
// afterwards must have each of them exactly once, and none of the forbidden ones.
// `make soak` sets the two variables to 100,000 updates and 30 faults.
import assert from "node:assert/strict";
import process from "node:process";
import test from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import * as Y from "yjs";
import { until } from "../../support/until.mjs";
import { seededChance } from "../support/chance.mjs";
import { appendUpdate, joinRoom } from "../support/frames.mjs";
import { addMachine, enterPrivateNetwork, partition } from "../support/namespaces.mjs";
import { ready, RECOVERY, skipAll, startMember, startNats, urlsOf } from "../support/nats.mjs";
import { tokenIssuer } from "../support/providers.mjs";

const obstacle = enterPrivateNetwork();
if (obstacle) skipAll(obstacle);

const UPDATES = Number(process.env.SYNCLINE_LEDGER_UPDATES ?? 3000);
const FAULTS = Number(process.env.SYNCLINE_LEDGER_FAULTS ?? 6);
/** Enough that a hub which returns gets some of them from the others. */
const ROOMS = Array.from({ length: 9 }, (_, i) => `room${i}`);
const WRITERS_PER_ROOM = 2;
const IN_FLIGHT = 16;
/** Milliseconds after which a client gives up a silent hub, and tries another. */
const PATIENCE = 3000;

const { keyFile, tokenOf } = tokenIssuer();
const [writerToken, readerToken] = ["writer", "reader"].map((role) => tokenOf(role, role, 86_400));
// The number of reconnections varies, so the faults have a generator of their own.
const [chance, faultChance] = [seededChance(), seededChance()];

const machines = [];
while (machines.length < 6) machines.push(await addMachine());
const nats = await startNats(machines.slice(0, 3));
const startHubAt = (i) => startMember(urlsOf(nats, i), { ...machines[3 + i], port: 4455, more: ["--auth", keyFile] });
const hubs = await Promise.all([0, 1, 2].map(startHubAt));
await ready(...hubs);

/** A writer appends 0, 1, 2, ... to an array of its own. `seen` is what any client was shown of it. */
const ledger = ROOMS.flatMap((room, i) =>
  Array.from({ length: WRITERS_PER_ROOM }, (_, j) => ({ room, client: 100 * (i + 1) + j, sent: 0, acknowledged: 0, seen: 0 })),
);
const acknowledged = () => ledger.reduce((sum, entry) => sum + entry.acknowledged, 0);
const problems = [];
let forbidden = 0;
let running = true;
/** Writers slow down once they have written their share of the updates for the faults so far. */
let share = 0;

function recordSeen(update) {
  for (const [client, clock] of Y.parseUpdateMeta(update).to) {
    const entry = ledger.find((one) => one.client === client);
    if (entry) entry.seen = Math.max(entry.seen, clock);
    else problems.push(`a forbidden update of client ${client} was shown`);
  }
}

/** Joins `room`, and checks its state against what the ledger had before. */
async function joinAndCheck(hub, room, options) {
  const before = ledger.filter((entry) => entry.room === room).map((entry) => ({ ...entry }));
  const connection = await joinRoom(hub, room, { onUpdate: recordSeen, ...options });
  const clocks = Y.parseUpdateMeta(connection.state).to;
  for (const entry of before) {
    const stored = clocks.get(entry.client) ?? 0;
    if (stored < Math.max(entry.acknowledged, entry.seen))
      problems.push(`${hub.url} has only ${stored} updates of ${JSON.stringify(entry)}`);
  }
  recordSeen(connection.state);
  return connection;
}

/** Runs `session` on one hub after another. It must call `alive` in time to keep its connection. */
async function keepConnecting(session) {
  for (let i = chance.below(3); running; i = (i + 1) % hubs.length) {
    const abort = new AbortController();
    const timer = setTimeout(() => abort.abort(), PATIENCE);
    try {
      await session(hubs[i], { signal: abort.signal, alive: () => timer.refresh() });
    } catch (error) {
      if (!/the hub closed the connection/.test(error.message)) problems.push(error.stack);
    }
    clearTimeout(timer);
    abort.abort();
    await sleep(200);
  }
}

async function write(entry, hub, { signal, alive }) {
  // It repeats the updates whose outcome it does not know.
  let next = entry.acknowledged;
  let open = true;
  const onStatus = (stored) => {
    open &&= stored && !signal.aborted;
    if (!open) return;
    ++entry.acknowledged;
    alive();
  };
  const connection = await joinAndCheck(hub, entry.room, { token: writerToken, signal, onStatus });
  connection.closed.then(() => (open = false));
  for (; open && running; await sleep(next < share ? 10 : 100)) {
    for (let burst = next < share ? 4 : 1; burst > 0 && next - entry.acknowledged < IN_FLIGHT; --burst)
      connection.update(appendUpdate(entry.client, next, String(entry.client), next++));
    entry.sent = Math.max(entry.sent, next);
  }
}

async function writeAsReader(hub, { signal }) {
  const connection = await joinAndCheck(hub, chance.pick(ROOMS), { token: readerToken, signal });
  connection.update(appendUpdate(10_000 + ++forbidden, 0, "forbidden", true));
  await sleep(500);
}

/** The hub that owns the most objects, so that its fault forces takeovers. */
async function busiestHub() {
  const owned = await Promise.all(hubs.map((hub) => hub.metric("cluster_objects_owned")));
  return owned.indexOf(Math.max(...owned));
}

/** Resolves once every writer has had new updates acknowledged. */
function progress() {
  const before = ledger.map(({ sent }) => sent);
  return until(() => ledger.every((entry, i) => entry.acknowledged > before[i]), "writes to resume", RECOVERY);
}

const pause = (child) => {
  child.kill("SIGSTOP");
  return () => child.kill("SIGCONT");
};

/** Each starts a fault of hub or server `i`, and returns what ends it. */
const hubFaults = {
  kill: async (i) => {
    await hubs[i].stop("SIGKILL");
    return async () => (hubs[i] = await startHubAt(i));
  },
  pause: (i) => pause(hubs[i].child),
  partition: (i) => partition(machines[3 + i]),
};
const serverFaults = {
  kill: async (i) => {
    await nats[i].kill();
    return () => nats[i].start();
  },
  pause: (i) => pause(nats[i].child),
  partition: (i) => partition(machines[i]),
};

/** One fault of a hub, and one of a server that overlaps it. Both last until the writes have resumed. */
async function runRound(round) {
  const kinds = Object.keys(hubFaults);
  const [hubKind, serverKind] = [kinds[round % 3], kinds[(round + Math.floor(round / 3)) % 3]];
  const [hub, server] = [await busiestHub(), faultChance.below(3)];
  const started = Date.now();
  const cures = [await hubFaults[hubKind](hub)];
  await sleep(faultChance.below(3000));
  cures.push(await serverFaults[serverKind](server));
  await progress();
  const seconds = Math.round((Date.now() - started) / 1000);
  for (const cure of cures) await cure();
  await ready(...hubs);
  // The hub joins under a new ID, and objects move to it under load.
  await until(async () => (await hubs[hub].metric("cluster_objects_owned")) >= 2, "objects to move", RECOVERY);
  console.log(`hub ${hub}: ${hubKind}, server ${server}: ${serverKind}; writes resumed after ${seconds} s`);
}

async function verifyAllHubs() {
  for (const room of ROOMS) {
    const contents = [];
    for (const hub of hubs) {
      const { state, close } = await joinAndCheck(hub, room, { token: readerToken });
      close();
      const doc = new Y.Doc();
      Y.applyUpdate(doc, state);
      contents.push(Object.fromEntries([...doc.share.keys()].map((name) => [name, doc.getArray(name).toArray()])));
    }
    const writers = ledger.filter((entry) => entry.room === room);
    const expected = Object.fromEntries(writers.map(({ client, sent }) => [client, Array.from({ length: sent }, (_, i) => i)]));
    for (const content of contents) assert.deepEqual(content, expected);
  }
}

/** Sends what is still unacknowledged, so that the final state is known exactly. */
async function finishWriter(entry) {
  const onStatus = (stored) => (entry.acknowledged += Number(stored));
  const connection = await joinAndCheck(chance.pick(hubs), entry.room, { token: writerToken, onStatus });
  for (let next = entry.acknowledged; next < entry.sent; ++next)
    connection.update(appendUpdate(entry.client, next, String(entry.client), next));
  await until(() => entry.acknowledged === entry.sent, "the last acknowledgements", RECOVERY);
  connection.close();
}

test(`${UPDATES} acknowledged updates survive ${FAULTS} faults`, async (t) => {
  t.after(async () => {
    running = false;
    await Promise.all([...hubs.map((hub) => hub.stop("SIGKILL")), ...nats.map((server) => server.kill())]);
  });
  const clients = ledger.map((entry) => keepConnecting((hub, control) => write(entry, hub, control)));
  clients.push(keepConnecting(writeAsReader));
  const rounds = Math.ceil(FAULTS / 2);
  try {
    for (let round = 0; round <= rounds; ++round) {
      // The next faults begin while the writers are at full speed.
      const due = Math.ceil((UPDATES * (round + 1)) / (rounds + 1) / ledger.length);
      share = Math.max(due, ...ledger.map(({ sent }) => sent)) + 200;
      await progress();
      await until(() => acknowledged() >= due * ledger.length, "enough acknowledgements", RECOVERY);
      assert.deepEqual(problems, []);
      if (round < rounds) await runRound(round);
    }
    running = false;
    await Promise.all(clients);
    await Promise.all(ledger.map(finishWriter));
    await verifyAllHubs();

    // Fresh hubs have nothing in memory, so they show what JetStream has.
    for (const hub of hubs) assert.equal((await hub.stop()).status, 0);
    for (const i of hubs.keys()) hubs[i] = await startHubAt(i);
    await ready(...hubs);
    await verifyAllHubs();
    assert.deepEqual(problems, []);
    assert.ok(forbidden > 0 && acknowledged() >= UPDATES);
  } catch (error) {
    for (const hub of hubs) console.error(`--- ${hub.url}\n${hub.stderr.slice(-4000)}`);
    throw error;
  }
  console.log(`cluster: ${acknowledged()} updates acknowledged, ${2 * rounds} faults, none lost; ${forbidden} forbidden`);
});
