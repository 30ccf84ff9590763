// Writers that never wait, and objects that have grown for a long time.
import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import * as encoding from "lib0/encoding";
import { WebSocket } from "ws";
import { until } from "../../support/until.mjs";
import { Running, asking, startHub, temporaryDirectory, within } from "../support/support.mjs";

const PATIENCE = 240_000;
const CLIENT = 3_000_000_001;

/**
 * The update message for overwrites `from` to `to` of `keys` keys in turn, as Yjs merges them: only
 * the last value of each key has content.
 */
function overwrites(from, to, keys, value) {
  const update = encoding.createEncoder();
  const numbers = (...all) => all.forEach((number) => encoding.writeVarUint(update, number));
  numbers(1, to - from, CLIENT, from);
  for (let clock = from; clock < to; ++clock) {
    const alive = clock >= to - keys;
    encoding.writeUint8(update, (clock < keys ? 0x20 : 0xa0) | (alive ? 8 : 1));
    if (clock < keys) {
      numbers(1);
      encoding.writeVarString(update, "data");
      encoding.writeVarString(update, `key${clock}`);
    } else {
      numbers(CLIENT, clock - keys);
    }
    numbers(1);
    if (alive) encoding.writeAny(update, value);
  }
  numbers(...(to > keys ? [1, CLIENT, 1, 0, to - keys] : [0]));
  return encoding.encode((frame) => {
    encoding.writeUint8Array(frame, Uint8Array.of(0, 2));
    encoding.writeVarUint8Array(frame, encoding.toUint8Array(update));
  });
}

/** A y-websocket connection without a document. `state` resolves to the size of sync step 2. */
async function connect(t, hub, room) {
  const socket = new WebSocket(`${hub.url}/y/${room}`);
  t.after(() => socket.terminate());
  const state = new Promise((resolve) => socket.on("message", (m) => m[0] === 0 && m[1] === 1 && resolve(m.length)));
  await once(socket, "open");
  socket.send(Uint8Array.of(0, 0, 1, 0));
  return { state, send: (frame) => new Promise((resolve) => socket.send(frame, resolve)) };
}

const peakBytes = (hub) => 1024 * /VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${hub.child.pid}/status`, "utf8"))[1];

test("a writer that never waits does not fill the hub's memory", async (t) => {
  const hub = await startHub();
  t.after(() => hub.stop());
  const { json } = asking(hub);
  const writer = await connect(t, hub, "flood");
  const frame = new Uint8Array(1_000_000);
  for (let clock = 0; clock < 400; ++clock) await writer.send(overwrites(clock, clock + 1, 1, frame));
  await writer.send(overwrites(400, 401, 1, "last"));
  const stored = async () => (await json(["info", "flood", "--json"])).state_vector[CLIENT] === 401;
  await until(stored, "the last write", PATIENCE);
  assert.ok(peakBytes(hub) < 200e6, `peak of ${peakBytes(hub)} bytes`);
});

test("an object of four million structs can be joined, exported and imported again", async (t) => {
  const hub = await startHub();
  t.after(() => hub.stop());
  const { json } = asking(hub);
  const patiently = async (...args) => {
    const command = new Running(args, hub.env);
    assert.equal((await within(command.exited, args[0], PATIENCE)).status, 0, command.stderr);
  };
  const [count, batch] = [4_000_000, 250_000];
  const writer = await connect(t, hub, "sensor");
  for (let from = 0; from < count; from += batch) await writer.send(overwrites(from, from + batch, 4, from));
  await until(async () => (await json(["get", "sensor"])).key0 === count - batch, "the last write", PATIENCE);

  const reader = await connect(t, hub, "sensor");
  assert.ok((await within(reader.state, "the state", PATIENCE)) > 0);
  const file = join(temporaryDirectory(), "sensor.yjs-v2");
  await patiently("export", "sensor", "-o", file);
  assert.ok(statSync(file).size > 0);
  await patiently("import", "copy", file, "--format", "yjs-v2");
  assert.deepEqual(await json(["get", "copy"]), await json(["get", "sensor"]));
  assert.deepEqual((await json(["info", "copy", "--json"])).state_vector, { [CLIENT]: count });
});
