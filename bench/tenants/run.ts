// Measures what tenants cost.
//
// - Updates. Two hubs have 1,000 objects. On one, each belongs to a tenant of its own, with all four
//   limits. A client sets a field in each, one by one or all at once. The hubs take turns, and the
//   figure is their CPU time.
// - A flood. A quiet tenant writes every 5 ms, and times each acknowledgement. Meanwhile eight users of
//   another tenant write in a second process (neighbor.ts), at nine tenths of their rate or as fast as
//   they can.
// - Counting. After a restart with 30,000 objects, SIGHUP starts a count, for which `syncline tenants`
//   waits. The figure is the CPU time of the hub and the command, against that of `ls --usage`.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { timeCommand } from "../lib/command_time.js";
import { compile } from "../lib/compile.mjs";
import { Hub, identityOf } from "../lib/hub.js";
import { withFolder, withHubAt } from "../lib/hub_process.js";
import { median } from "../lib/median.mjs";
import { parseOptions, SYNCLINE } from "../lib/options.js";
import { Process } from "../lib/process.js";
import { targetTable } from "../lib/table.js";

const given = parseOptions({ rounds: 5, jobs: "updates,flood,count", objects: 30_000, syncline: SYNCLINE });
const TENANTS = 1000;
const NEIGHBOR_BYTES_PER_SECOND = 1_000_000;
const QUIET_WRITES = 500;

const report = targetTable();

function compare(job: string, [own, base]: number[], unit: string, most: number): void {
  report(job, `${(own / base).toFixed(3)}× the ${base.toPrecision(3)} ${unit}`, `at most ${most}×`, own <= most * base);
}

/** Returns each job's median. The jobs take turns, and one further round warms up. */
async function alternate(rounds: number, jobs: (() => Promise<number>)[]): Promise<number[]> {
  const results = jobs.map((): number[] => []);
  for (let round = 0; round <= rounds; round++) for (const [index, job] of jobs.entries()) results[index].push(await job());
  return results.map((all) => median(all.slice(1)));
}

/** Returns the options of a hub with tenants. */
function configure(folder: string): string[] {
  const written = { limit: NEIGHBOR_BYTES_PER_SECOND, seconds: 1 };
  const limits = { total_bytes: 1e11, objects: 1e6, memory_bytes: 1e9, written_bytes: written };
  writeFileSync(join(folder, "hub.json"), JSON.stringify({ tenants: { pattern: "*/**", limits } }));
  return ["--config", join(folder, "hub.json")];
}

async function createObjects(hub: Hub, count: number): Promise<void> {
  let next = 0;
  const cards = Array.from({ length: 10 }, (_, id) => ({ id, text: `the text of card ${id}` }));
  await Promise.all(Array.from({ length: 32 }, async () => {
    for (let n = next++; n < count; n = next++) await hub.rest("ann", "POST", "", { url: `tenant${n % TENANTS}/board${n}`, data: { cards } });
  }));
}

/** Returns two loads, which resolve to the hub's microseconds for each update. */
async function updateLoads(hub: Hub): Promise<(() => Promise<number>)[]> {
  await createObjects(hub, TENANTS);
  const ann = hub.connect("ann");
  const boards = await Promise.all(Array.from({ length: TENANTS }, (_, n) => ann.subscribe(`tenant${n}/board${n}`)));
  let value = 0;
  return [true, false].map((oneByOne) => async () => {
    const [before, passes] = [hub.cpuMicroseconds(), oneByOne ? 1 : 5];
    for (let pass = 0; pass < passes; pass++) {
      for (const board of boards) {
        board.data.set("n", ++value);
        if (oneByOne) await board.flush();
      }
      await ann.flush();
    }
    return (hub.cpuMicroseconds() - before) / (passes * TENANTS);
  });
}

async function measureUpdates(options: string[]): Promise<void> {
  await Hub.run([given.syncline], async (plain) => {
    await Hub.run([given.syncline], async (limited) => {
      const loads = [await updateLoads(limited), await updateLoads(plain)];
      for (const [index, how] of ["one by one", "all at once"].entries())
        compare(`an update with 1,000 tenants, ${how}`, await alternate(4 * given.rounds, loads.map((each) => each[index])), "µs with none", 1.05);
    }, options);
  });
}

async function measureFlood(options: string[]): Promise<void> {
  const script = compile("bench/tenants/neighbor.ts");
  await Hub.run([given.syncline], async (hub) => {
    const board = await hub.connect("quiet").create("quiet/board", { n: 0 });
    let runs = 0;
    const latencyBeside = (route: string, rate: number) => async (): Promise<number> => {
      const neighbor = new Process([process.execPath, script, hub.url, `neighbor${++runs}`, route, String(rate)]);
      await neighbor.ask(0);
      const times: number[] = [];
      for (let n = 0; n < QUIET_WRITES; n++) {
        const start = performance.now();
        board.data.set("n", start);
        await neighbor.whileRunning(board.flush());
        times.push(performance.now() - start);
        await sleep(5);
      }
      await neighbor.end("SIGKILL");
      return times.sort((a, b) => a - b)[Math.floor(0.95 * QUIET_WRITES)];
    };
    for (const route of ["syncers", "REST"]) {
      const jobs = [Infinity, 0.9 * NEIGHBOR_BYTES_PER_SECOND].map((rate) => latencyBeside(route, rate));
      compare(`the 95th percentile beside a flood through ${route}`, await alternate(given.rounds, jobs), "ms beside a tenant that keeps its rate", 1.5);
    }
  }, options);
}

async function measureCount(folder: string, options: string[]): Promise<void> {
  const data = join(folder, "data");
  await Hub.runAt(data, given.syncline, (hub) => createObjects(hub, given.objects));
  const timed = (words: string[], startsCount: boolean) => async (): Promise<number> => {
    const [seconds] = await withHubAt(data, [given.syncline], async (hub) => {
      await timeCommand(hub, [given.syncline, "tenants"], "tenant0");
      const timing = timeCommand(hub, [given.syncline, ...words], "tenant0");
      if (startsCount) process.kill(hub.pid, "SIGHUP");
      return (await timing).CPU;
    }, options);
    return seconds;
  };
  const jobs = [timed(["tenants"], true), timed(["ls", "--usage", "--identity", identityOf("ann")], false)];
  compare(`counting ${given.objects.toLocaleString("en")} objects`, await alternate(Math.min(given.rounds, 3), jobs), "s of `ls --usage`", 0.1);
}

await withFolder(async (folder) => {
  const options = configure(folder);
  if (given.jobs.includes("updates")) await measureUpdates(options);
  if (given.jobs.includes("flood")) await measureFlood(options);
  if (given.jobs.includes("count")) await measureCount(folder, options);
});
