// The JavaScript writer: `node --expose-gc writer.js CHECKOUT HUB JOB`. It uses the client of CHECKOUT.
//
// It reads a number from each line of standard input, does that much of its job, and prints a line of numbers.
import { once } from "node:events";
import { createInterface } from "node:readline";
import { pathToFileURL } from "node:url";
import type * as Client from "@syncline/client";
import { WebSocket } from "ws";

interface Content {
  fields: Record<string, number>;
  records: Record<string, object>;
}

const NAMES = Array.from({ length: 100 }, (_, at) => `f${at}`);

/** The writes of one turn. writer.cpp has the same jobs. */
const TURNS: Record<string, (object: Client.DataObject<Content>, turn: number) => void> = {
  field: ({ value }, turn) => (value.fields.f0 = turn),
  frame: ({ value: { fields } }, turn) => NAMES.forEach((name) => (fields[name] = turn)),
  transaction: (object, turn) =>
    object.transact(() => {
      object.value.fields.f0 = turn;
      object.value.fields.f1 = -turn;
    }),
  record: ({ value }, turn) => (value.records[`r${turn}`] = { id: turn, title: "a card" }),
};

const [checkout, hub, job] = process.argv.slice(2);
const { Syncer } = (await import(pathToFileURL(`${checkout}/clients/js/dist/index.js`).href)) as typeof Client;

const network = { isUp: true, socket: null as WebSocket | null, sent: 0, received: 0 };

class Socket extends WebSocket {
  constructor(url: string, protocol: string) {
    super(url, protocol, { perMessageDeflate: false });
    network.socket = this;
    this.on("message", (message: ArrayBuffer) => (network.received += message.byteLength));
    if (!network.isUp) queueMicrotask(() => this.terminate());
  }

  override send(message: Uint8Array): void {
    network.sent += message.length;
    super.send(message);
  }
}

const connect = (): Client.Syncer => new Syncer({ url: hub, identity: "hyperty://bench/writer", WebSocket: Socket as unknown as Client.SyncerOptions["WebSocket"] });

/** The bytes that are in use after a garbage collection. */
async function memory(): Promise<number> {
  // Buffers are freed some time after a collection.
  for (let round = 0; round < 3; ++round) await new Promise((resolve) => setTimeout(() => resolve(gc!()), 20));
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

const syncer = connect();
const initial = { fields: Object.fromEntries(NAMES.map((name) => [name, 0])), records: {} };
const object = await syncer.create<Content>(`comm://bench/${job}`, initial, { access: "open" });
let turn = 0;

/** Returns the CPU time so far, in microseconds. A turn ends when the hub has acknowledged it. */
async function play(turns: number): Promise<number[]> {
  for (; turns > 0; --turns) {
    TURNS[job](object, ++turn);
    await object.flush();
  }
  const { user, system } = process.cpuUsage();
  return [user + system];
}

/** Returns the memory after `frames` frames without a connection, and the bytes that are sent afterwards. */
async function playOffline(frames: number): Promise<number[]> {
  network.isUp = false;
  network.socket!.terminate();
  await once(network.socket!, "close");
  for (; frames > 0; --frames) await Promise.resolve(TURNS.frame(object, ++turn));
  const used = await memory();
  Object.assign(network, { isUp: true, sent: 0 });
  syncer.reconnect();
  await object.flush();
  return [used, network.sent];
}

/** Returns the memory of a new copy of an object with this many records, and the bytes of its download. */
async function holdCopy(records: number): Promise<number[]> {
  while (turn < records) TURNS.record(object, ++turn);
  await object.flush();
  const [reader, before] = [connect(), await memory()];
  network.received = 0;
  await reader.subscribe(object.url);
  const result = [(await memory()) - before, network.received];
  await reader.close();
  return result;
}

const work = job === "offline" ? playOffline : job === "copy" ? holdCopy : play;
for await (const line of createInterface({ input: process.stdin })) console.log((await work(Number(line))).join(" "));
await syncer.close();
