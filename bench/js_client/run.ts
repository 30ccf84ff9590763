// The cost of a field write through a view of @syncline/client, beside Y.Map.set, SyncedStore and
// valtio-yjs, and the CPU time of idle observed views.
// A cell is the median CPU time of this process over alternating rounds. The hub runs in another process.
import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";
import { syncedStore } from "@syncedstore/core";
import { type DataObject, Syncer } from "@syncline/client";
import "@syncline/client/object-observe";
import { proxy } from "valtio/vanilla";
import { bind } from "valtio-yjs";
import { WebSocket } from "ws";
import * as Y from "yjs";
import { withHub } from "../lib/hub_process.js";
import { cpuMilliseconds } from "../lib/measure.js";
import { median } from "../lib/median.mjs";
import { parseOptions, SYNCLINE } from "../lib/options.js";

const { rounds, syncline } = parseOptions({ rounds: 7, syncline: SYNCLINE });
const IDLE_VIEWS = 100_000;
const IDLE_MS = 2000;

/** `shared`: the rivals write to a document that a hub syncs, as a view always does. Otherwise theirs has no listener. */
const workloads = [
  { title: "100 fields a turn", fields: 100, perTurn: 100, turns: 100, shared: true },
  { title: "1 field a turn", fields: 100, perTurn: 1, turns: 1500, shared: true },
  { title: "1 field 1000 times a turn", fields: 1, perTurn: 1000, turns: 10, shared: true },
  {
    title: "100 fields a turn, rivals unsynced",
    fields: 100,
    perTurn: 100,
    turns: 300,
    shared: false,
  },
  {
    title: "1 field 1000 times a turn, rivals unsynced",
    fields: 1,
    perTurn: 1000,
    turns: 30,
    shared: false,
  },
];
type Workload = (typeof workloads)[number];
type Fields = Record<string, unknown>;
type Write = (key: string, value: number) => void;

const assigner =
  (target: Fields): Write =>
  (key, value) => {
    target[key] = value;
  };

/** Each takes the data object and the document to use, and returns the function that writes a field. */
const writers: Record<string, (object: DataObject<Fields>, doc: Y.Doc) => Write> = {
  view: (object) => assigner(object.value),
  "Y.Map.set": (_, doc) => {
    const map = doc.getMap("data");
    return (key, value) => map.set(key, value);
  },
  SyncedStore: (_, doc) => assigner(syncedStore({ data: {} }, doc).data),
  "valtio-yjs": (_, doc) => {
    const state = proxy({});
    bind(state, doc.getMap("data"));
    return assigner(state);
  },
};

let objects = 0;
const newUrl = (): string => `comm://bench/${++objects}`;

/** Nanoseconds per write, until the hub has acknowledged all of them. */
async function measure(
  syncer: Syncer,
  name: string,
  { fields, perTurn, turns, shared }: Workload,
): Promise<number> {
  const object = await syncer.create<Fields>(newUrl(), {}, { durable: false });
  const doc = shared || name === "view" ? object.doc : new Y.Doc();
  const write = writers[name](object, doc);
  const keys = Array.from({ length: fields }, (_, index) => `field${index}`);
  let count = 0;
  const time = await cpuMilliseconds(async () => {
    for (let turn = 0; turn < turns; ++turn) {
      for (let left = perTurn; left > 0; --left) write(keys[++count % fields], count);
      await nextTurn();
    }
    await object.flush();
  });
  if (doc.getMap("data").get(keys[count % fields]) !== count)
    throw new Error(`${name}: the last write is missing`);
  await syncer.delete(object.url);
  return (time * 1e6) / count;
}

async function row(syncer: Syncer, workload: Workload): Promise<string> {
  const times = new Map<string, number[]>(Object.keys(writers).map((name) => [name, []]));
  // The first round warms the code up.
  for (let round = 0; round <= rounds; ++round) {
    for (const [name, all] of times) all.push(await measure(syncer, name, workload));
  }
  const [view, ...rivals] = [...times.values()].map((all) => median(all.slice(1)));
  const cells = rivals.map((time) => `${time.toFixed(0)} ns, ${(time / view).toFixed(2)}×`);
  return `| ${[workload.title, `${view.toFixed(0)} ns`, ...cells].join(" | ")} |`;
}

async function idle(syncer: Syncer): Promise<string> {
  const rest = async () => {
    await sleep(IDLE_MS); // lets the garbage collector finish
    return (await cpuMilliseconds(() => sleep(IDLE_MS))).toFixed(1);
  };
  const items = Array.from({ length: IDLE_VIEWS }, (_, n) => ({ n }));
  const { value } = await syncer.create<{ items: typeof items }>(
    newUrl(),
    { items },
    { durable: false },
  );
  const without = await rest();
  let records = 0;
  const count = (changes: readonly unknown[]) => {
    records += changes.length;
  };
  for (const item of value.items) Object.observe(item, count);
  const observed = await rest();
  value.items[0].n = -1;
  await nextTurn();
  if (records !== 1) throw new Error("the views are not observed");
  return `${IDLE_VIEWS} idle views: ${observed} ms of CPU in ${IDLE_MS} ms when observed, ${without} ms when not.`;
}

await withHub([syncline], async ({ url }) => {
  const syncer = new Syncer({ url, identity: "hyperty://bench/writer", WebSocket });
  console.log(
    `| a field write in JavaScript | ${Object.keys(writers).join(" | ")} |\n|---|---|---|---|---|`,
  );
  for (const workload of workloads) console.log(await row(syncer, workload));
  console.log(
    `\nMedian CPU time of ${rounds} alternating rounds; n× = times the view's.\n${await idle(syncer)}`,
  );
  await syncer.close();
});
