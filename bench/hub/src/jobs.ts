// The jobs of the hub benchmark. Each checks that the server delivered everything.
import assert from "node:assert/strict";
import type { Client } from "./client.js";
import { countMarkers, MARKER, table, type Table } from "./documents.js";
import { join, type Job } from "./job.js";
import type { Server } from "./servers.js";
import { traffic } from "./traffic.js";

/** Sends `update`, and waits until `witness` has it. */
function relay(writer: Client, witness: Client, update: Uint8Array): Promise<unknown> {
  return new Promise((resolve) => {
    witness.onUpdate = resolve;
    writer.update(update);
  });
}

/** The server's CPU time for `work`, in microseconds. */
async function cpuOf(server: Server, work: () => Promise<unknown>): Promise<number> {
  const before = server.cpu();
  await work();
  return server.cpu() - before;
}

const fanOut = (subscribers: number) =>
  traffic(`${subscribers} subscribers, 16 in flight`, {
    objects: 1,
    subscribers,
    pace: { inFlight: 16 },
    protocol: "hocuspocus",
  });

const paced = (title: string, objects: number, subscribers: number, perSecond: number) =>
  traffic(`${title}, ${perSecond.toLocaleString("en-US")} updates/s`, {
    objects,
    subscribers,
    pace: { perSecond },
    protocol: "y-websocket",
  });

const JOINS = 5;
let bigTable: Table | undefined;

const joins: Job = {
  rows: [
    { title: "CPU for the first join of a stored table", unit: "ms", charted: true },
    { title: "CPU for each further join", unit: "ms", charted: true },
    { title: "peak memory in those joins", unit: "MB", charted: true },
    { title: "CPU for an edit and a join after it", unit: "ms" },
    { title: "CPU for each further join that offers compression", unit: "ms" },
  ],
  async run(run) {
    const { state, edits } = (bigTable ??= table(40_000, JOINS + 1));
    let server = await run.start();
    let [writer, witness] = await join(run, ["table", "table"]);
    await relay(writer, witness, state);
    const { stores } = server.kind;
    if (stores) {
      await server.settle();
      await server.stop("SIGINT");
      server = await run.start();
    }
    await server.settle();
    const joinOnce = async (edited: number, offersDeflate = false) => {
      const client = run.connect("table", undefined, offersDeflate);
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
      await relay(writer, witness, edits[i]);
      witness = await joinOnce(i + 1);
    };
    await editAndJoin(0);
    const edited = await cpuOf(server, async () => {
      for (let i = 1; i <= JOINS; ++i) await editAndJoin(i);
    });
    await joinOnce(JOINS + 1, true);
    const compressed = await cpuOf(server, async () => {
      for (let i = 0; i < JOINS; ++i) await joinOnce(JOINS + 1, true);
    });
    const each = (cpu: number) => cpu / 1000 / JOINS;
    return [stores ? first / 1000 : null, each(further), stores ? peak / 1e6 : null, each(edited), each(compressed)];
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
  fanout_10: fanOut(10),
  fanout_100: fanOut(100),
  fanout_500: fanOut(500),
  objects: traffic("1,000 pairs, saturated", {
    objects: 1000,
    subscribers: 1,
    pace: { inFlight: 1 },
    protocol: "hocuspocus",
  }),
  paced_10: paced("10 subscribers", 1, 10, 200),
  paced_200: paced("200 subscribers", 1, 200, 30),
  pairs_500: paced("500 pairs", 500, 1, 500),
  pairs_2500: paced("500 pairs", 500, 1, 2500),
  joins,
  idle,
  awareness,
};
