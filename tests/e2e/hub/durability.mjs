// Kills the hub with SIGKILL under load, again and again. A ledger outside the hub records each
// update that was acknowledged or relayed; after each restart all of them must be there.
// `make soak` sets the two variables to 1,000,000 updates and 50 kills.
import assert from "node:assert/strict";
import process from "node:process";
import test from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import * as Y from "yjs";
import { seededChance } from "../support/chance.mjs";
import { appendUpdate, joinRoom } from "../support/frames.mjs";
import { startHub, temporaryDirectory, within } from "../support/support.mjs";

const UPDATES = Number(process.env.SYNCLINE_DURABILITY_UPDATES ?? 20_000);
const KILLS = Number(process.env.SYNCLINE_DURABILITY_KILLS ?? 5);
const ROOMS = ["one", "two", "three", "four"];
const WRITERS_PER_ROOM = 3;
const IN_FLIGHT = 64;

/** By client id: `{ room, sent, acknowledged, relayed }`. A writer appends 0, 1, 2, ... to its own array. */
const ledger = new Map();

/** Starts a writer that goes on until its connection ends. Resolves to the connection. */
async function startWriter(hub, room, onAcknowledged) {
  const client = 1000 + ledger.size;
  const entry = { room, sent: 0, acknowledged: 0, relayed: 0 };
  ledger.set(client, entry);
  const connection = await joinRoom(hub, room, {
    onStatus(stored) {
      assert.ok(stored, `update ${entry.acknowledged} of client ${client} was rejected`);
      ++entry.acknowledged;
      onAcknowledged();
      write();
    },
  });
  const write = () => connection.update(appendUpdate(client, entry.sent, String(client), entry.sent++));
  while (entry.sent < IN_FLIGHT) write();
  return connection;
}

function recordRelayed(update) {
  for (const [client, clock] of Y.parseUpdateMeta(update).to) ledger.get(client).relayed = clock;
}

function verify(room, state) {
  const doc = new Y.Doc();
  Y.applyUpdate(doc, state);
  for (const [client, entry] of ledger) {
    if (entry.room !== room) continue;
    const values = doc.getArray(String(client)).toArray();
    const facts = `client ${client} has ${values.length} values stored: ${JSON.stringify(entry)}`;
    assert.ok(values.length >= Math.max(entry.acknowledged, entry.relayed), facts);
    assert.ok(values.length <= entry.sent, facts);
    assert.ok(values.every((value, index) => value === index), facts);
  }
}

test(`${UPDATES} acknowledged updates survive ${KILLS} kills`, async () => {
  const data = temporaryDirectory();
  const chance = seededChance();
  let acknowledged = 0;
  for (let kills = 0; ; ++kills) {
    const hub = await startHub({ data });
    const readers = await Promise.all(ROOMS.map((room) => joinRoom(hub, room, { onUpdate: recordRelayed })));
    ROOMS.forEach((room, index) => verify(room, readers[index].state));
    if (kills === KILLS) {
      await hub.stop();
      break;
    }
    const wanted = acknowledged + UPDATES / KILLS;
    let onAcknowledged;
    const enough = new Promise((resolve) => (onAcknowledged = () => ++acknowledged >= wanted && resolve()));
    const writers = await Promise.all(
      ROOMS.flatMap((room) => Array.from({ length: WRITERS_PER_ROOM }, () => startWriter(hub, room, onAcknowledged))),
    );
    await within(enough, `${wanted} acknowledgements`, 300_000);
    // Varies the point of the kill within commits, snapshots and checkpoints.
    await sleep(chance.below(20));
    await hub.stop("SIGKILL");
    // Acknowledgements that were still in a socket's buffer count too.
    await within(Promise.all([...readers, ...writers].map(({ closed }) => closed)), "end of the connections");
  }
  assert.ok(acknowledged >= UPDATES);
  console.log(`durability: ${acknowledged} updates acknowledged, ${KILLS} kills, none lost`);
});
