// The cost of assigning a list in which one record has changed, at two sizes.
// A cell is the median CPU time of several rounds. The hub runs in another process.
import { dirname } from "node:path";
import { type DataObject, Syncer } from "@syncline/client";
import { WebSocket } from "ws";
import type * as Y from "yjs";
import { withHub } from "../lib/hub_process.js";
import { cpuMilliseconds } from "../lib/measure.js";
import { median } from "../lib/median.mjs";
import { parseOptions, SYNCLINE } from "../lib/options.js";
import { buildCpp, jsonOf } from "../lib/process.js";

const { rounds, syncline } = parseOptions({ rounds: 7, syncline: SYNCLINE });
const SIZES = [10_000, 100_000];

type Card = { id?: number; title: string; cost: number };

const keyed = (n: number): Card => ({ id: n, title: `card ${n}`, cost: 0 });
const unkeyed = (n: number): Card => ({ title: `card ${n}`, cost: 0 });
const views = (list: Card[]): Card[] => [...list];
const copies = (list: Card[]): Card[] => list.map((record) => ({ ...record }));

const jobs = [
  { title: "JavaScript, views", record: keyed, read: views },
  { title: "JavaScript, plain copies with an id", record: keyed, read: copies },
  { title: "JavaScript, plain copies without an id", record: unkeyed, read: copies },
];
type Job = (typeof jobs)[number];

/** Milliseconds for one assignment, until the hub has acknowledged it. */
async function measure(
  object: DataObject<{ list: Card[] }>,
  read: Job["read"],
  cost: number,
): Promise<number> {
  const list = read(object.value.list);
  const index = list.length >> 1;
  list[index] = { ...list[index], cost };
  const stored = (object.data.get("list") as Y.Array<Y.Map<unknown>>).get(index);
  globalThis.gc?.(); // the garbage of the preparation is no part of the job
  const time = await cpuMilliseconds(() => {
    object.value.list = list;
    return object.flush();
  });
  if (stored.get("cost") !== cost) throw new Error("the record was not changed in place");
  return time;
}

/** The median time at each size. */
async function timesOf(syncer: Syncer, { record, read }: Job): Promise<number[]> {
  const medians = [];
  for (const length of SIZES) {
    const object = await syncer.create<{ list: Card[] }>(
      `comm://bench/${length}`,
      { list: Array.from({ length }, (_, n) => record(n)) },
      { durable: false },
    );
    const times = [];
    // The first round warms the code up.
    for (let round = 0; round <= rounds; ++round)
      times.push(await measure(object, read, round + 1));
    medians.push(median(times.slice(1)));
    await syncer.delete(object.url);
  }
  return medians;
}

function row(title: string, [small, large]: number[]): string {
  return `| ${title} | ${small.toFixed(1)} ms | ${large.toFixed(1)} ms | ${(large / small).toFixed(1)}× |`;
}

const cpp = `${buildCpp("assign", dirname(syncline))}/assign`;
await withHub([syncline], async ({ url }) => {
  const syncer = new Syncer({ url, identity: "hyperty://bench/writer", WebSocket });
  console.log(
    `| assigning a list with one change | ${SIZES.map((size) => `${size.toLocaleString("en")} records`).join(" | ")} | ratio |\n|---|---|---|---|`,
  );
  for (const job of jobs) console.log(row(job.title, await timesOf(syncer, job)));
  await syncer.close();
  const figures = await jsonOf<Record<string, number[]>>([cpp, url, rounds, ...SIZES]);
  for (const [title, times] of Object.entries(figures)) console.log(row(title, times));
  console.log(`\nMedian CPU time of ${rounds} rounds.`);
});
