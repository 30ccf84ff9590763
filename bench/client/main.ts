// The entry of the part that runs beside the client, in Node or in a page.
import { median } from "../lib/median.mjs";
import { closeAll } from "./clients.js";
import { alternate, host, printRow } from "./host.js";
import type { Options } from "./host.js";
import { jobsFor } from "./jobs.js";
import { runTable } from "./table.js";

/** V8 needs several rounds to optimise a short job. */
const WARM_UP_MS = 2000;
const WARM_UPS_MAX = 6;

const ms = (time: number): string => `${Math.round(time).toLocaleString("en")} ms`;

async function runJobs(pattern: RegExp, options: Options): Promise<void> {
  const all = jobsFor(options);
  const jobs = Object.entries(all).filter(([name]) => pattern.test(name));
  if (jobs.length === 0) throw new Error(`no job matches ${pattern}: the jobs are ${Object.keys(all).join(", ")}`);
  await printRow(["Job", "Time", "Compared with", "Cost", "Target", ...(options.isBrowser ? ["Longest task"] : [])]);
  await host.print(`|---|--:|---|--:|--:|${options.isBrowser ? "--:|" : ""}`);
  for (const [, { title, against, target, sides }] of jobs) {
    const prepared = await sides();
    await host.collectGarbage();
    for (let round = 0, end = Date.now() + WARM_UP_MS; round < WARM_UPS_MAX && Date.now() < end; ++round) await alternate(0, prepared);
    const [ours, other] = await alternate(options.rounds, prepared);
    await host.traceNext?.();
    const longest = options.isBrowser ? [ms((await prepared[0]()).longestTask!)] : [];
    await closeAll();
    const cost = median(ours.map(({ time }, round) => time / other[round].time));
    const verdict = target === undefined ? "" : cost <= target ? `${target}×` : `**${target}× MISS**`;
    await printRow([title, ms(median(ours.map(({ time }) => time))), against, `${cost.toFixed(cost < 1 ? 2 : 1)}×`, verdict, ...longest]);
  }
  await host.print("");
}

export async function main(options: Options): Promise<void> {
  if (options.jobs !== undefined) await runJobs(new RegExp(options.jobs), options);
  if (options.cells !== undefined) await runTable(new RegExp(options.cells), options);
}
