// The jobs of the hub benchmark. Each checks that the server delivered everything.
import assert from "node:assert/strict";
import { Client } from "./client.js";
import { contentOf, countMarkers, MARKER, mapUpdates, table, type Table } from "./documents.js";
import type { Server } from "./servers.js";

export interface Row {
  title: string;
  unit: "µs" | "ms" | "MB" | "KB";
}

/** One run of a job on one server. */
export interface Run {
  /** Starts the server, or starts it again on the same data. */
  start(): Promise<Server>;
  /** Connects a client, which is closed at the end of the run. */
  connect(room: string): Client;
}

export interface Job {
  rows: Row[];
  /** Runs only if `--jobs` names it. */
  onRequest?: boolean;
  /** Returns one figure for each row; null where the server cannot do the work. */
  run(run: Run): Promise<(number | null)[]>;
}

async function join(run: Run, rooms: string[]): Promise<Client[]> {
  const clients: Client[] = [];
  for (let from = 0; from < rooms.length; from += 50) {
    const batch = rooms.slice(from, from + 50).map((room) => run.connect(room));
    await Promise.all(batch.map((client) => client.synced));
    clients.push(...batch);
  }
  return clients;
}

/** Sends `updates`, of which at most `window` have not reached all subscribers yet. */
function stream(writer: Client, subscribers: Client[], updates: Uint8Array[], window: number): Promise<void> {
  return new Promise((resolve) => {
    const receipts = new Uint16Array(updates.length);
    let sent = 0;
    let delivered = 0;
    const fill = () => {
      while (sent < updates.length && sent - delivered < window) writer.update(updates[sent++]);
      if (delivered === updates.length) resolve();
    };
    for (const subscriber of subscribers) {
      let received = 0;
      subscriber.onUpdate = (update) => {
        for (let count = countMarkers(update); count > 0; --count)
          if (++receipts[received++] === subscribers.length) ++delivered;
        fill();
      };
    }
    fill();
  });
}

/** The server's CPU time for `work`, in microseconds. */
async function cpuOf(server: Server, work: () => Promise<unknown>): Promise<number> {
  const before = server.cpu();
  await work();
  return server.cpu() - before;
}

/** `objects` objects, each with one writer and `subscribers` other clients. */
function traffic(row: Row, load: { objects: number; subscribers: number; window: number; updates: number }): Job {
  return {
    rows: [row],
    async run(run) {
      const server = await run.start();
      const rooms = Array.from({ length: load.objects }, (_, i) => `room-${i}`);
      const size = load.subscribers + 1;
      const clients = await join(run, rooms.flatMap((room) => Array<string>(size).fill(room)));
      // The first part warms up the JavaScript engine and is not measured.
      const warmUp = Math.ceil(load.updates / 2);
      const { updates, content } = mapUpdates(warmUp + load.updates);
      const send = (part: Uint8Array[]) =>
        Promise.all(
          rooms.map((_, i) => stream(clients[i * size], clients.slice(i * size + 1, (i + 1) * size), part, load.window)),
        );
      await send(updates.slice(0, warmUp));
      const cpu = await cpuOf(server, () => send(updates.slice(warmUp)));
      assert.deepEqual(contentOf(await run.connect(rooms[0]).synced), content);
      return [cpu / (load.objects * load.subscribers * load.updates)];
    },
  };
}

const fanOut = (subscribers: number, updates: number) =>
  traffic(
    { title: `CPU per delivery, ${subscribers} subscribers`, unit: "µs" },
    { objects: 1, subscribers, window: 16, updates },
  );

const JOINS = 5;
let bigTable: Table | undefined;

const joins: Job = {
  rows: [
    { title: "CPU for the first join of a stored table", unit: "ms" },
    { title: "CPU for each further join", unit: "ms" },
    { title: "peak memory in those joins", unit: "MB" },
    { title: "CPU for an edit and a join after it", unit: "ms" },
  ],
  async run(run) {
    const { state, edits } = (bigTable ??= table(40_000, JOINS + 1));
    let server = await run.start();
    let [writer, witness] = await join(run, ["table", "table"]);
    await new Promise((resolve) => {
      witness.onUpdate = resolve;
      writer.update(state);
    });
    const { stores } = server.kind;
    if (stores) {
      await server.settle();
      await server.stop("SIGTERM");
      server = await run.start();
    }
    await server.settle();
    const joinOnce = async (edited: number) => {
      const client = run.connect("table");
      const received = await client.synced;
      assert.ok(Math.abs(received.length - state.length) < 1000, `a state of ${received.length} bytes`);
      assert.equal(countMarkers(received), edited);
      await server.settle();
      return client;
    };
    const first = await cpuOf(server, async () => (writer = await joinOnce(0)));
    const further = await cpuOf(server, async () => {
      for (let i = 0; i < JOINS; ++i) witness = await joinOnce(0);
    });
    const peak = server.memory("VmHWM");
    const editAndJoin = async (i: number) => {
      await stream(writer, [witness], [edits[i]], 1);
      witness = await joinOnce(i + 1);
    };
    await editAndJoin(0);
    const edited = await cpuOf(server, async () => {
      for (let i = 1; i <= JOINS; ++i) await editAndJoin(i);
    });
    return [stores ? first / 1000 : null, further / 1000 / JOINS, stores ? peak / 1e6 : null, edited / 1000 / JOINS];
  },
};

const idle: Job = {
  rows: [{ title: "memory per idle client with its own object", unit: "KB" }],
  onRequest: true,
  async run(run) {
    const server = await run.start();
    const memoryWith = async (prefix: string, count: number) => {
      await join(run, Array.from({ length: count }, (_, i) => `${prefix}-${i}`));
      await server.settle();
      return server.memory("VmRSS");
    };
    const before = await memoryWith("first", 200);
    return [((await memoryWith("more", 2000)) - before) / 2000 / 1000];
  },
};

const awareness: Job = {
  rows: [{ title: "CPU for one awareness change by each of 1,000 clients", unit: "ms" }],
  onRequest: true,
  async run(run) {
    const server = await run.start();
    const clients = await join(run, Array<string>(1000).fill("crowd"));
    const sawAllOthers = (client: Client) =>
      new Promise<void>((resolve) => {
        let seen = 0;
        client.onAwareness = (states) => {
          if ((seen += countMarkers(states)) >= clients.length - 1) resolve();
        };
      });
    const cpu = await cpuOf(server, async () => {
      const done = Promise.all(clients.map(sawAllOthers));
      clients.forEach((client, i) => client.awareness(1_000_000 + i, 1, { name: MARKER, x: i }));
      await done;
    });
    return [cpu / 1000];
  },
};

export const jobs: Record<string, Job> = {
  fanout_10: fanOut(10, 6000),
  fanout_100: fanOut(100, 1600),
  fanout_500: fanOut(500, 480),
  objects: traffic(
    { title: "CPU per update, 1,000 objects with 2 clients each", unit: "µs" },
    { objects: 1000, subscribers: 1, window: 1, updates: 10 },
  ),
  joins,
  idle,
  awareness,
};
