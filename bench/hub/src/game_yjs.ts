// The Yjs player of the game-loop benchmark. It takes the arguments and the input of
// bench/game/player.cpp, and speaks y-websocket to the hub.
import { once } from "node:events";
import { createInterface } from "node:readline";
import * as decoding from "lib0/decoding";
import * as encoding from "lib0/encoding";
import { WebSocket } from "ws";
import * as sync from "y-protocols/sync";
import * as Y from "yjs";

const ENTITIES = 200;
const SYNC = 0;
/** y-sweet's status check, which the hub echoes once all earlier updates are stored. */
const CHECK = 102;

const [role, hub, url] = process.argv.slice(2);
const doc = new Y.Doc();
const world = doc.getMap<number | Y.Map<number>>("data");
const socket = new WebSocket(`${hub}/y/${url.split("/").at(-1)}`, { maxPayload: 0 });

function send(type: number, write: (encoder: encoding.Encoder) => void): void {
  const encoder = encoding.createEncoder();
  encoding.writeVarUint(encoder, type);
  write(encoder);
  if (encoding.length(encoder) > 1) socket.send(encoding.toUint8Array(encoder));
}

socket.on("message", (message: Buffer) => {
  const decoder = decoding.createDecoder(message);
  const type = decoding.readVarUint(decoder);
  if (type === SYNC) send(SYNC, (reply) => sync.readSyncMessage(decoder, reply, doc, socket));
  socket.emit(type === CHECK ? "stored" : "received");
});
socket.on("close", (code, reason) => {
  console.error(`the hub closed the connection: ${code} ${reason}`);
  process.exit(1);
});
await once(socket, "open");
send(SYNC, (encoder) => sync.writeSyncStep1(encoder, doc));

let frame = 0;
const entities: Y.Map<number>[] = [];

async function play(last: number): Promise<void> {
  while (frame < last) {
    doc.transact(() => {
      let phase = ++frame / 60;
      for (const entity of entities) {
        entity.set("x", 100 * Math.cos(++phase));
        entity.set("y", 100 * Math.sin(phase));
        entity.set("a", phase);
      }
      world.set("frame", frame);
    });
  }
  send(CHECK, (encoder) => encoding.writeVarUint8Array(encoder, new Uint8Array([0])));
  await once(socket, "stored");
}

async function awaitFrame(last: number): Promise<void> {
  while (!((world.get("frame") as number) >= last)) await once(socket, "received");
}

if (role === "writer") {
  doc.on("update", (update, origin) => origin !== socket && send(SYNC, (encoder) => sync.writeUpdate(encoder, update)));
  doc.transact(() => {
    world.set("frame", 0);
    for (let i = 0; i < ENTITIES; ++i) entities.push(world.set(`e${i}`, new Y.Map(Object.entries({ x: 0, y: 0, a: 0 }))));
  });
} else {
  // The C++ observer gets a record of each change too.
  world.observeDeep((events) => events.forEach((event) => event.changes));
}
for await (const line of createInterface({ input: process.stdin })) {
  await (role === "writer" ? play : awaitFrame)(Number(line));
  const { user, system } = process.cpuUsage();
  console.log(user + system);
}
process.exit(0);
