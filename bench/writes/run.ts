// Measures what accepted writes cost, beside a built checkout of another commit, and prints a table.
// README.md has the method.
import { existsSync, rmSync } from "node:fs";
import { resolve } from "node:path";
import { compile } from "../lib/compile.mjs";
import { withHub } from "../lib/hub_process.js";
import { COUNTED, instructionsIn } from "../lib/measure.js";
import { median } from "../lib/median.mjs";
import { parseOptions } from "../lib/options.js";
import { buildCpp, Process } from "../lib/process.js";
import { printRow } from "../lib/table.js";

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
/** Where the hubs store their data. On a disk, most of the run would be spent in fsync. */
const RAM_DISK = existsSync("/dev/shm") ? "/dev/shm" : undefined;

const given = parseOptions({ current: ".", baseline: "", rounds: 5, jobs: Object.keys(JOBS).join(), parts: "js,hub,cpp,memory" });
const jobs = given.jobs.split(",") as Job[];
const checkouts = [given.current, ...(given.baseline ? [given.baseline] : [])].map((path) => resolve(path));

/** `values` has one for each checkout. `limit` is the highest acceptable `cost`. */
function report(job: string, values: number[], unit: string, limit?: number, cost = values[0] / values[1]): void {
  const [now, before = ""] = values.map((value) => `${value.toLocaleString("en", { maximumSignificantDigits: 4 })} ${unit}`);
  const verdict = limit ? `${cost <= limit ? "within" : "ABOVE"} ${limit}×` : "";
  printRow(job, now, before, before && `${cost.toFixed(3)}×`, before && verdict);
}

const writerProgram = compile("bench/writes/writer.ts");
const hubOf = (checkout: string): string => `${checkout}/build/release/syncline`;
// Helper threads would add the time that they spend in waking up.
const jsWriter = (checkout: string): string[] => [process.execPath, "--expose-gc", "--single-threaded", writerProgram, checkout];

/** Runs `body` with a hub and a JavaScript writer for each of `rest`. */
async function withWriters<T>(job: string, body: (writers: Process[]) => Promise<T>, rest = checkouts, writers: Process[] = []): Promise<T> {
  if (rest.length === 0) return body(writers);
  const [result] = await withHub([hubOf(rest[0])], async ({ url }) => {
    const writer = new Process([...jsWriter(rest[0]), url, job]);
    return withWriters(job, body, rest.slice(1), [...writers, writer]).finally(() => writer.end());
  }, RAM_DISK);
  return result;
}

async function timeJavaScript(job: Job): Promise<void> {
  const [title, turns] = JOBS[job];
  const times: number[][] = checkouts.map(() => []);
  // Each process compiles the code in its own way, so one pair is not enough.
  for (let pair = 0; pair < given.rounds; ++pair) {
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
    const [writerLog, hubLog] = await withHub([...COUNTED, hubOf(checkout)], async ({ url }) => {
      const writer = new Process([...command, url, job]);
      await writer.ask(turns);
      return writer.end();
    }, RAM_DISK);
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
  rmSync(out, { recursive: true, force: true });
  buildCpp("writes", `${checkout}/build/release`, out);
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
printRow("Job", "Result", "Baseline", "Cost", "Target");
printRow("---", "--:", "--:", "--:", "---");
if (parts.includes("js")) for (const job of jobs) await timeJavaScript(job);
if (parts.includes("hub")) await countInstructions("JavaScript", checkouts.map(jsWriter));
if (parts.includes("cpp")) await countInstructions("C++", checkouts.map(cppWriter));
if (parts.includes("memory")) await measureMemory();
