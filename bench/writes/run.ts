// Measures what accepted writes cost, beside a built checkout of another commit, and prints a table.
// README.md has the method.
import { execFileSync } from "node:child_process";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { COUNTED, instructionsIn, Process, withHub } from "./processes.js";

/** The title of each job, and its turns in one round. */
const JOBS = {
  field: ["one field a turn", 200],
  frame: ["100 fields a turn", 20],
  transaction: ["a transaction of two fields", 200],
  record: ["a new record", 200],
} as const;
type Job = keyof typeof JOBS;

const COST_MAX = 1.05;
/** The rounds that a pair of JavaScript writers plays before it is measured, and afterwards. */
const [WARM_UP_ROUNDS, MEASURED_ROUNDS] = [30, 30];
const FRAMES_PER_SECOND = 60;
const RECORDS = 50_000;

const { values: given } = parseArgs({
  options: {
    current: { type: "string", default: "." },
    baseline: { type: "string" },
    rounds: { type: "string", default: "5" },
    jobs: { type: "string", default: Object.keys(JOBS).join() },
    parts: { type: "string", default: "js,hub,cpp,memory" },
  },
});
const jobs = given.jobs.split(",") as Job[];
const checkouts = [given.current, ...(given.baseline ? [given.baseline] : [])].map((path) => resolve(path));

const lines: string[] = [];
function print(...cells: string[]): void {
  lines.push(`| ${cells.join(" | ")} |`);
  console.log(lines.at(-1));
}

/** `values` has one for each checkout. `limit` is the highest acceptable `cost`. */
function report(job: string, values: number[], unit: string, limit?: number, cost = values[0] / values[1]): void {
  const [now, before = ""] = values.map((value) => `${value.toLocaleString("en", { maximumSignificantDigits: 4 })} ${unit}`);
  const verdict = limit ? `${cost <= limit ? "within" : "ABOVE"} ${limit}×` : "";
  print(job, now, before, before && `${cost.toFixed(3)}×`, before && verdict);
}

const median = (values: number[]): number => [...values].sort((a, b) => a - b)[values.length >> 1];
const hubOf = (checkout: string): string => `${checkout}/build/release/syncline`;
// Helper threads would add the time that they spend in waking up.
const jsWriter = (checkout: string): string[] => [process.execPath, "--expose-gc", "--single-threaded", "bench/writes/dist/writer.js", checkout];

/** Runs `body` with a hub and a JavaScript writer for each of `rest`. */
async function withWriters<T>(job: string, body: (writers: Process[]) => Promise<T>, rest = checkouts, writers: Process[] = []): Promise<T> {
  if (rest.length === 0) return body(writers);
  const [result] = await withHub([hubOf(rest[0])], async (address) => {
    const writer = new Process([...jsWriter(rest[0]), address, job]);
    return withWriters(job, body, rest.slice(1), [...writers, writer]).finally(() => writer.end());
  });
  return result;
}

async function timeJavaScript(job: Job): Promise<void> {
  const [title, turns] = JOBS[job];
  const times: number[][] = checkouts.map(() => []);
  // Each process compiles the code in its own way, so one pair is not enough.
  for (let pair = 0; pair < Number(given.rounds); ++pair) {
    await withWriters(job, async (writers) => {
      const used = (await Promise.all(writers.map((writer) => writer.ask(WARM_UP_ROUNDS * turns)))).flat();
      const before = [...used];
      for (let round = 0; round < MEASURED_ROUNDS; ++round) {
        for (const at of round % 2 ? writers.keys() : [...writers.keys()].reverse()) [used[at]] = await writers[at].ask(turns);
      }
      times.forEach((all, at) => all.push((used[at] - before[at]) / (MEASURED_ROUNDS * turns)));
    });
  }
  report(`JavaScript client: ${title}`, times.map(median), "µs", COST_MAX, median(times[0].map((time, at) => time / times.at(-1)![at])));
}

/** Returns the instructions for one turn of the hub, and of the writer if its command is `COUNTED`. */
async function countTurn(checkout: string, command: string[], job: Job): Promise<number[]> {
  const count = async (turns: number): Promise<number[]> => {
    const [writerLog, hubLog] = await withHub([...COUNTED, hubOf(checkout)], async (address) => {
      const writer = new Process([...command, address, job]);
      await writer.ask(turns);
      return writer.end();
    });
    return [hubLog, writerLog].map(instructionsIn);
  };
  const [, turns] = JOBS[job];
  const [few, many] = [await count(turns), await count(6 * turns)];
  return many.map((all, at) => (all - few[at]) / (5 * turns));
}

async function countInstructions(language: string, commands: string[][]): Promise<void> {
  for (const job of jobs) {
    const counts: number[][] = [];
    for (const [at, checkout] of checkouts.entries()) counts.push(await countTurn(checkout, commands[at], job));
    if (commands[0][0] === COUNTED[0]) report(`${language} client: ${JOBS[job][0]}`, counts.map(([, writer]) => writer), "instructions", COST_MAX);
    report(`hub, for ${language}: ${JOBS[job][0]}`, counts.map(([hub]) => hub), "instructions", COST_MAX);
  }
}

/** Builds writer.cpp against the library of `checkout`, and returns its command. */
function cppWriter(checkout: string, at: number): string[] {
  const out = resolve(`build/bench/writes/${at}`);
  const cmake = (...all: string[]): unknown => execFileSync("cmake", all, { encoding: "utf8" });
  rmSync(out, { recursive: true, force: true });
  cmake("--install", `${checkout}/build/release`, "--component", "library", "--prefix", `${out}/prefix`);
  cmake("-S", "bench/writes", "-B", out, "-G", "Ninja", "-D", "CMAKE_BUILD_TYPE=Release", "-D", `CMAKE_PREFIX_PATH=${out}/prefix`);
  cmake("--build", out);
  return [...COUNTED, `${out}/writer`];
}

async function measureMemory(): Promise<void> {
  const ask = (writers: Process[], amount: number): Promise<number[][]> => Promise.all(writers.map((writer) => writer.ask(amount)));
  await withWriters("offline", async (writers) => {
    for (const seconds of [6, 60]) {
      const results = await ask(writers, seconds * FRAMES_PER_SECOND);
      report(`JavaScript, ${seconds} s offline at 60 Hz: memory`, results.map(([bytes]) => bytes / 1e6), "MB");
      report(`JavaScript, ${seconds} s offline at 60 Hz: upload`, results.map(([, bytes]) => bytes / 1e3), "KB");
    }
  });
  const results = await withWriters("copy", (writers) => ask(writers, RECORDS));
  report(`JavaScript, a copy of ${RECORDS} records: memory`, results.map(([bytes]) => bytes / 1e6), "MB");
  report(`JavaScript, a copy of ${RECORDS} records: download`, results.map(([, bytes]) => bytes / 1e6), "MB");
}

const parts = given.parts.split(",");
print("Job", "Result", "Baseline", "Cost", "Target");
print("---", "--:", "--:", "--:", "---");
if (parts.includes("js")) for (const job of jobs) await timeJavaScript(job);
if (parts.includes("hub")) await countInstructions("JavaScript", checkouts.map(jsWriter));
if (parts.includes("cpp")) await countInstructions("C++", checkouts.map(cppWriter));
if (parts.includes("memory")) await measureMemory();
mkdirSync("build/bench", { recursive: true });
writeFileSync("build/bench/writes.md", `${lines.join("\n")}\n`);
