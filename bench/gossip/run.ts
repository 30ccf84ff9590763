// Runs the jobs of `syncline bench peers`, alternating with their rivals, and prints a table.
import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { measureLongLife } from "./long_life.js";

const TIMEOUT_MS = 600_000;

const { values: given } = parseArgs({
  options: {
    rounds: { type: "string", default: "5" },
    syncline: { type: "string", default: "build/release/syncline" },
    // Multiplies the number of changes, entries and logs.
    scale: { type: "string", default: "1" },
  },
});
const [rounds, scale] = [Number(given.rounds), Number(given.scale)];
if (!(Number.isInteger(rounds) && rounds > 0 && scale > 0)) {
  console.error("bench: --rounds and --scale must be positive numbers");
  process.exit(2);
}
const sized = (count: number): number => Math.ceil(count * scale);

/** Runs a program that prints one JSON object, and returns a number from it. It throws if the program fails. */
function measure(program: string, args: string[], field: string): number {
  const output = execFileSync(program, args, { encoding: "utf8", timeout: TIMEOUT_MS, stdio: ["ignore", "pipe", "inherit"] });
  return (JSON.parse(output) as Record<string, number>)[field];
}

function job(kind: "hub" | "peers", name: string, operations: number, field: string): number {
  return measure(given.syncline, ["bench", kind, "--job", name, "--operations", `${operations}`, "--json"], field);
}

/** Runs the measurements in turn, and returns the median of each. */
function medians(...measurements: (() => number)[]): number[] {
  const results = Array.from({ length: rounds }, () => measurements.map((run) => run()));
  return measurements.map((_, index) => results.map((round) => round[index]).sort((a, b) => a - b)[(rounds - 1) >> 1]);
}

const [changes, entries, logs] = [sized(2000), sized(5000), sized(10_000)];
const [peerUs, hubUs] = medians(
  () => job("peers", "relay", changes, "p50_us"),
  () => job("hub", "relay_durable", changes, "p50_us"),
);
const rival = fileURLToPath(new URL("ssb_db2.js", import.meta.url));
const [seconds, rivalSeconds] = medians(
  () => job("peers", "catch_up", entries, "seconds"),
  () => measure(process.execPath, [rival, `${entries}`], "seconds"),
);
// These are counts, which vary little between runs.
const copies = job("peers", "mesh", sized(1000), "copies");
const bytes = job("peers", "reconnect", logs, "bytes");
const changedBytes = job("peers", "one_changed", logs, "bytes");
const frames = [sized(21_600), sized(216_000)];
const [young, old] = await measureLongLife(given.syncline, frames);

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
const table = [
  "| Job | Result | Target | Met |",
  "|---|---|---|---|",
  ...rows.map(([name, result, target, met]) => `| ${name} | ${result} | ${target} | ${met ? "yes" : "no"} |`),
].join("\n");
console.log(table);
mkdirSync("build/bench", { recursive: true });
writeFileSync("build/bench/gossip.md", `${table}\n`);
