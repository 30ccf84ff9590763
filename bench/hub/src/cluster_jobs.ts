// The measurements of the cluster benchmark. Each checks that every update was delivered.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { Client } from "./client.js";
import { contentOf, MARKER, mapUpdates } from "./documents.js";
import { NatsClient, type NatsCluster } from "./nats.js";
import { median } from "./report.js";
import type { Program, Server } from "./servers.js";

/** Hubs or Hocuspocus servers, and the NATS or Redis servers that connect them. */
export interface Deployment {
  hubs: Server[];
  brokers: Server<Program>[];
}

/** Microseconds per update. */
export interface Cost {
  hubs: number;
  brokers: number;
}

/** As many as a cluster has log streams, twice over, so that the places of their leaders average out. */
const ROOMS = 16;
const BARE_STREAMS = 8;
const range = (count: number) => Array.from({ length: count }, (_, i) => i);
const cpuOf = (servers: Server<Program>[]) => servers.reduce((sum, server) => sum + server.cpu(), 0);

async function join(hub: Server, room: string): Promise<Client> {
  const client = new Client(hub, room, () => {});
  await client.synced;
  return client;
}

/** One object with a writer and subscribers. */
class Room {
  #sent = 0;

  private constructor(
    readonly name: string,
    private readonly script: ReturnType<typeof mapUpdates>,
    private readonly writer: Client,
    private readonly subscribers: Client[],
  ) {}

  /** The writer joins first, so its hub owns an object that is new. */
  static async open(name: string, updates: number, writerHub: Server, subscriberHubs: Server[]): Promise<Room> {
    const writer = await join(writerHub, name);
    const subscribers = [];
    for (const hub of subscriberHubs) subscribers.push(await join(hub, name));
    return new Room(name, mapUpdates(updates), writer, subscribers);
  }

  /** Sends the next update, and resolves when all subscribers have it. */
  async deliver(): Promise<void> {
    const marker = `${MARKER}${this.#sent}`;
    const receipts = this.subscribers.map(
      (subscriber) => new Promise<void>((resolve) => (subscriber.onUpdate = (update) => update.includes(marker) && resolve())),
    );
    this.writer.update(this.script.updates[this.#sent++]);
    await Promise.all(receipts);
  }

  /** Checks the state that a new client of `hub` gets, and disconnects. */
  async finish(hub: Server): Promise<void> {
    const witness = await join(hub, this.name);
    assert.deepEqual(contentOf(await witness.synced), this.script.content);
    for (const client of [witness, this.writer, ...this.subscribers]) client.close();
  }
}

async function openRooms(prefix: string, count: number, updates: number, from: Server, to: Server): Promise<Room[]> {
  const rooms = [];
  for (const i of range(count)) rooms.push(await Room.open(`${prefix}-${i}`, updates, from, [to]));
  return rooms;
}

async function costOf({ hubs, brokers }: Deployment, updates: number, work: () => Promise<unknown>): Promise<Cost> {
  const before = { hubs: cpuOf(hubs), brokers: cpuOf(brokers) };
  await work();
  return { hubs: (cpuOf(hubs) - before.hubs) / updates, brokers: (cpuOf(brokers) - before.brokers) / updates };
}

async function timed(work: () => Promise<void>): Promise<number> {
  const started = performance.now();
  await work();
  return performance.now() - started;
}

/** One update at a time, from a writer on the first hub to a subscriber on the second. */
export async function oneAtATime(deployment: Deployment): Promise<Cost & { latency: number }> {
  const [warmUp, measured] = [60, 120];
  const [from, to] = deployment.hubs;
  const rooms = await openRooms("single", ROOMS, warmUp + measured, from, to);
  const send = async (count: number) => {
    const latencies = [];
    for (let i = 0; i < count; ++i) for (const room of rooms) latencies.push(await timed(() => room.deliver()));
    return median(latencies);
  };
  await send(warmUp);
  let latency = 0;
  const cost = await costOf(deployment, ROOMS * measured, async () => (latency = await send(measured)));
  for (const room of rooms) await room.finish(to);
  return { ...cost, latency };
}

/** The same for 200 objects at once. */
export async function manyAtOnce(deployment: Deployment): Promise<Cost> {
  const [objects, warmUp, measured] = [200, 15, 30];
  const [from, to] = deployment.hubs;
  const rooms = await openRooms("many", objects, warmUp + measured, from, to);
  const send = (count: number) =>
    Promise.all(
      rooms.map(async (room) => {
        for (let i = 0; i < count; ++i) await room.deliver();
      }),
    );
  await send(warmUp);
  const cost = await costOf(deployment, objects * measured, () => send(measured));
  for (const room of rooms) await room.finish(to);
  return cost;
}

/** The median milliseconds of a delivery, and of a JetStream publish with 3 replicas. They take turns. */
export async function latencies(nats: NatsCluster, [from, to]: Server[]): Promise<{ delivery: number; publish: number }> {
  const client = new NatsClient(nats.servers[0].port);
  for (const i of range(BARE_STREAMS)) {
    const config = { name: `bare${i}`, subjects: [`bare.${i}`], storage: "file", num_replicas: 3 };
    await client.request(`$JS.API.STREAM.CREATE.bare${i}`, JSON.stringify(config));
  }
  const updates = 100;
  const rooms = await openRooms("latency", ROOMS, updates, from, to);
  const [deliveries, publishes]: number[][] = [[], []];
  for (let round = 0; round < updates; ++round) {
    for (const room of rooms) deliveries.push(await timed(() => room.deliver()));
    for (const i of range(ROOMS)) publishes.push(await timed(() => client.request(`bare.${i % BARE_STREAMS}`, "x".repeat(40))));
  }
  client.close();
  for (const room of rooms) await room.finish(to);
  return { delivery: median(deliveries), publish: median(publishes) };
}

/** The messages that the hubs publish for each update, with their periodic ones, at 25 updates a second. */
export async function messagesPerUpdate(nats: NatsCluster, [from, to]: Server[], subscribers: number): Promise<number> {
  const updates = 100;
  const room = await Room.open(`crowd-${subscribers}`, updates + 1, from, Array<Server>(subscribers).fill(to));
  await room.deliver();
  const before = await nats.published();
  for (let i = 0; i < updates; ++i) await Promise.all([room.deliver(), sleep(40)]);
  const published = (await nats.published()) - before;
  await room.finish(to);
  return published / updates;
}

/** Seconds from killing the hub that owns an object until a write through the other hub is delivered. */
export async function failover([owner, survivor]: Server[]): Promise<number> {
  const before = await Room.open("failover", 1, owner, [survivor]);
  await before.deliver();
  const elapsed = await timed(async () => {
    await owner.stop("SIGKILL");
    await (await Room.open("failover", 1, survivor, [survivor])).deliver();
  });
  return elapsed / 1000;
}
