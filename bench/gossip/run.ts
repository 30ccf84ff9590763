// Runs the jobs of `syncline bench peers`, alternating with their rivals, and prints a table.
import { compile } from "../lib/compile.mjs";
import { median } from "../lib/median.mjs";
import { parseOptions, SYNCLINE } from "../lib/options.js";
import { jsonOf } from "../lib/process.js";
import { targetTable } from "../lib/table.js";
import { measureLongLife } from "./long_life.js";

const TIMEOUT_MS = 600_000;

// `scale` multiplies the number of changes, entries and logs.
const { rounds, scale, syncline } = parseOptions({ rounds: 5, scale: 1, syncline: SYNCLINE });
const sized = (count: number): number => Math.ceil(count * scale);

async function job(kind: "hub" | "peers", name: string, operations: number, field: string): Promise<number> {
  const command = [syncline, "bench", kind, "--job", name, "--operations", operations, "--json"];
  return (await jsonOf(command, TIMEOUT_MS))[field];
}

/** Runs the measurements in turn, and returns the median of each. */
async function medians(...measurements: (() => Promise<number>)[]): Promise<number[]> {
  const results = measurements.map((): number[] => []);
  for (let round = 0; round < rounds; round++) {
    for (const [at, measure] of measurements.entries()) results[at].push(await measure());
  }
  return results.map(median);
}

const [changes, entries, logs] = [sized(2000), sized(5000), sized(10_000)];
const [peerUs, hubUs] = await medians(
  () => job("peers", "relay", changes, "p50_us"),
  () => job("hub", "relay_durable", changes, "p50_us"),
);
const rival = compile("bench/gossip/ssb_db2.ts");
const [seconds, rivalSeconds] = await medians(
  () => job("peers", "catch_up", entries, "seconds"),
  async () => (await jsonOf([process.execPath, rival, entries], TIMEOUT_MS)).seconds,
);
// These are counts, which vary little between runs.
const copies = await job("peers", "mesh", sized(1000), "copies");
const bytes = await job("peers", "reconnect", logs, "bytes");
const changedBytes = await job("peers", "one_changed", logs, "bytes");
const frames = [sized(21_600), sized(216_000)];
const [young, old] = await measureLongLife(syncline, frames);

type Row = [job: string, result: string, target: string, met: boolean];
function growth(what: string, before: number, after: number): Row {
  const result = `${(after / before).toFixed(2)}×: ${(after / 1000).toFixed(0)} KB against ${(before / 1000).toFixed(0)} KB`;
  return [`${what} after ${frames[1]} frames, against ${frames[0]}`, result, "at most 1.5×", after <= 1.5 * before];
}

const rows: Row[] = [
  [
    "a change until a connected peer observes it",
    `${peerUs.toFixed(0)} µs: ${(peerUs / hubUs).toFixed(1)}× a hub's ${hubUs.toFixed(0)} µs`,
    "at most 4×",
    peerUs <= 4 * hubUs,
  ],
  [
    `a new peer catches up on ${entries} entries`,
    `${seconds.toFixed(3)} s: ${(rivalSeconds / seconds).toFixed(1)}× as fast as ssb-db2's ${rivalSeconds.toFixed(2)} s`,
    "at least 5×",
    rivalSeconds >= 5 * seconds,
  ],
  ["copies of an entry per peer, in a mesh of 20", copies.toFixed(3), "at most 1.2", copies <= 1.2],
  [`reconnecting with ${logs} unchanged logs`, `${bytes} bytes`, "under 1,000", bytes < 1000],
  [`reconnecting with one changed object among ${logs}`, `${changedBytes} bytes`, "under 10,000", changedBytes < 10_000],
  growth("a new member's download", young.download, old.download),
  growth("the writer's memory", young.memory[0], old.memory[0]),
  growth("the owner's memory", young.memory[1], old.memory[1]),
];
const report = targetTable();
for (const row of rows) report(...row);
