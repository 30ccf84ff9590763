// Runs the jobs of `syncline bench history` for each workload, and prints a table.
import { parseOptions, SYNCLINE } from "../lib/options.js";
import { jsonOf } from "../lib/process.js";
import { targetTable } from "../lib/table.js";

const TIMEOUT_MS = 1_800_000;
const WORKLOADS = {
  text: "keystrokes in a text",
  keys: "overwrites of 100 keys",
  rows: "new rows in a map",
};

const given = parseOptions({ rounds: 15, syncline: SYNCLINE, versions: 100_000 });

/** Returns the figures of one job. It throws if the job fails its verification. */
function measure(job: "write" | "read", workload: string): Promise<Record<string, number>> {
  const options = [
    "--job",
    job,
    "--workload",
    workload,
    "--operations",
    given.versions,
    "--rounds",
    given.rounds,
  ];
  return jsonOf([given.syncline, "bench", "history", ...options, "--json"], TIMEOUT_MS);
}

const report = targetTable();
for (const [workload, changes] of Object.entries(WORKLOADS)) {
  const write = await measure("write", workload);
  const rates = `${write.per_second_with.toFixed(0)}/s with history, ${write.per_second_without.toFixed(0)}/s without`;
  report(
    `writing ${given.versions} ${changes}`,
    `costs ${write.cost_percent.toFixed(1)} %: ${rates}`,
    "at most 10 %",
    write.cost_percent <= 10,
  );
  const read = await measure("read", workload);
  const times = `${read.slowest_in_loads.toFixed(1)}× a load of ${read.load_ms.toFixed(1)} ms; median ${read.median_ms.toFixed(1)} ms`;
  report(
    `reading the slowest of ${read.versions_read} of these versions`,
    times,
    "at most 5×",
    read.slowest_in_loads <= 5,
  );
}
