// Measures CPU time, memory and instructions.
import { readdirSync, readFileSync } from "node:fs";

/** The CPU time of all threads of this process during `work`. */
export async function cpuMilliseconds(work: () => unknown): Promise<number> {
  const start = process.cpuUsage();
  await work();
  const { user, system } = process.cpuUsage(start);
  return (user + system) / 1000;
}

/** The CPU time of all threads of a process, with the kernel's share. */
export function cpuMicrosecondsOf(pid: number): number {
  const tasks = `/proc/${pid}/task`;
  return readdirSync(tasks).reduce(
    (sum, task) => sum + Number.parseInt(readFileSync(`${tasks}/${task}/schedstat`, "utf8")) / 1000,
    0,
  );
}

/** The current (`VmRSS`) or peak (`VmHWM`) resident size of a process. */
export function kibibytesOf(pid: number, field: "VmRSS" | "VmHWM"): number {
  return Number.parseInt(readFileSync(`/proc/${pid}/status`, "utf8").split(`${field}:`)[1]);
}

/** Put before a command, it logs the command's instructions. */
export const COUNTED = [
  "valgrind",
  "--tool=cachegrind",
  "--cache-sim=no",
  "--cachegrind-out-file=/dev/null",
];

export const instructionsIn = (log: string): number =>
  Number(/I\s+refs:\s+([\d,]+)/.exec(log)?.[1].replaceAll(",", ""));
