// The jobs in which writers send updates for a fixed time, as fast as they can or at a given pace.
import assert from "node:assert/strict";
import { createHistogram } from "node:perf_hooks";
import { setTimeout as sleep } from "node:timers/promises";
import type { Client } from "./client.js";
import { contentOf, countMarkers, MapWriter } from "./documents.js";
import { join, type Job, type Run } from "./job.js";
import type { Protocol } from "./servers.js";

export interface Load {
  objects: number;
  /** The clients of each object besides its writer. */
  subscribers: number;
  /** Either the updates of each object that have not reached all subscribers yet, or a rate for all objects. */
  pace: { inFlight: number } | { perSecond: number };
  /** For servers that speak both. */
  protocol: Protocol;
}

/** What the subscribers of all objects have received since the last reset. */
class Tally {
  deliveries = 0;
  messages = 0;
  readonly microseconds = createHistogram();

  reset(): void {
    this.deliveries = this.messages = 0;
    this.microseconds.reset();
  }
}

/** One object, with its writer and its subscribers. */
class Room {
  readonly map = new MapWriter();
  /** Called when more updates have reached all subscribers. */
  onDelivered: () => void = () => {};
  readonly #open: { sentAt: number; receipts: number }[] = [];
  #delivered = 0;

  constructor(
    private readonly writer: Client,
    subscribers: Client[],
    tally: Tally,
  ) {
    for (const subscriber of subscribers) {
      let received = 0;
      subscriber.onUpdate = (update) => {
        const now = performance.now();
        const count = countMarkers(update);
        tally.deliveries += count;
        if (count > 0) ++tally.messages;
        for (let i = 0; i < count; ++i) {
          const open = this.#open[received++ - this.#delivered];
          ++open.receipts;
          tally.microseconds.record(Math.ceil(1000 * (now - open.sentAt)));
        }
        if (this.#open[0]?.receipts !== subscribers.length) return;
        for (; this.#open[0]?.receipts === subscribers.length; ++this.#delivered) this.#open.shift();
        this.onDelivered();
      };
    }
  }

  get inFlight(): number {
    return this.#open.length;
  }

  write(): void {
    this.#open.push({ sentAt: performance.now(), receipts: 0 });
    this.writer.update(this.map.next());
  }
}

/** Starts the writers. The result stops them. */
function startWriters(rooms: Room[], pace: Load["pace"]): () => void {
  if ("inFlight" in pace) {
    for (const room of rooms) {
      room.onDelivered = () => {
        while (room.inFlight < pace.inFlight) room.write();
      };
      room.onDelivered();
    }
    return () => rooms.forEach((room) => (room.onDelivered = () => {}));
  }
  const start = performance.now();
  let sent = 0;
  const timer = setInterval(() => {
    const due = ((performance.now() - start) * pace.perSecond) / 1000;
    while (sent < due) rooms[sent++ % rooms.length].write();
  }, 1);
  return () => clearInterval(timer);
}

async function measure(run: Run, load: Load): Promise<number[]> {
  const server = await run.start();
  const names = Array.from({ length: load.objects }, (_, i) => `room-${i}`);
  const size = load.subscribers + 1;
  const clients = await join(run, names.flatMap((name) => Array<string>(size).fill(name)), load.protocol);
  const tally = new Tally();
  const rooms = names.map((_, i) => new Room(clients[i * size], clients.slice(i * size + 1, (i + 1) * size), tally));

  const stopWriters = startWriters(rooms, load.pace);
  await sleep(1000 * run.warmUpSeconds);
  tally.reset();
  const before = server.cpu();
  await sleep(1000 * run.seconds);
  const figures = [
    (server.cpu() - before) / tally.deliveries,
    tally.microseconds.percentile(50) / 1000,
    tally.microseconds.percentile(99) / 1000,
    tally.deliveries / tally.messages,
  ];
  stopWriters();

  while (rooms.some((room) => room.inFlight > 0)) await sleep(10);
  if (!server.kind.isBare)
    assert.deepEqual(contentOf(await run.connect(names[0], load.protocol).synced), rooms[0].map.content());
  return figures;
}

export function traffic(title: string, load: Load): Job {
  return {
    rows: [
      { title: `${title}: CPU per delivery`, unit: "µs", charted: true },
      { title: `${title}: median latency`, unit: "ms" },
      { title: `${title}: 99th percentile`, unit: "ms" },
      { title: `${title}: per message`, unit: "updates" },
    ],
    needsNoDocument: true,
    run: (run) => measure(run, load),
  };
}
