// Times a command together with the hub that serves it.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import type { HubProcess } from "./hub_process.js";
import { cpuMicrosecondsOf } from "./measure.js";
import { outputOf } from "./process.js";

const TICKS_PER_SECOND = 100;

export type Seconds = Record<"elapsed" | "CPU", number>;

/** The CPU time of the hub, and of the commands that have ended. */
function cpuSeconds(hub: HubProcess): number {
  const [user, system] = readFileSync("/proc/self/stat", "utf8").split(") ")[1].split(" ").slice(13, 15).map(Number);
  return (user + system) / TICKS_PER_SECOND + cpuMicrosecondsOf(hub.pid) / 1e6;
}

/** Throws unless the command prints `summary`. */
export async function timeCommand(hub: HubProcess, words: string[], summary: string): Promise<Seconds> {
  const [cpu, start] = [cpuSeconds(hub), performance.now()];
  const output = await outputOf([...words, "--hub", hub.url]);
  assert.ok(output.includes(summary), output);
  return { elapsed: (performance.now() - start) / 1000, CPU: cpuSeconds(hub) - cpu };
}
