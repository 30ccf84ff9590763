// What the benchmark needs from Node or a browser, and how it measures.
import type { Storage } from "@syncline/client";

export interface Options {
  hub: string;
  rounds: number;
  /** The records of the large object. The small one has a tenth. */
  records: number;
  /** Regular expressions. Without one, that part does not run. */
  jobs?: string;
  cells?: string;
  isBrowser: boolean;
}

/** Milliseconds of CPU time. */
export interface Cost {
  time: number;
  longestTask?: number;
}

export interface Host {
  print(line: string): unknown;
  nextTurn(): Promise<void>;
  collectGarbage(): Promise<void>;
  start(): Promise<void>;
  stop(): Promise<Cost>;
  /** In a browser: makes the next measurement find the longest task, which slows it. */
  traceNext?(): Promise<void>;
  /** In Node: a storage in a temporary file. */
  fileStorage?: (name: string) => Storage;
}

export const { host } = globalThis as unknown as { host: Host };

export async function measure(work: () => Promise<unknown>): Promise<Cost> {
  await host.start();
  await work();
  // Frameworks render in a later task.
  await host.nextTurn();
  return host.stop();
}

/** Runs the sides in turn, once to warm up and then `rounds` times. Returns the costs of each side, by round. */
export async function alternate(rounds: number, sides: (() => Promise<Cost>)[]): Promise<Cost[][]> {
  const costs = sides.map((): Cost[] => []);
  for (let round = 0; round <= rounds; ++round) {
    for (const [at, side] of sides.entries()) costs[at].push(await side());
  }
  return costs.map((all) => all.slice(1));
}

/** Calls `step` `count` times, each in a task of its own. */
export async function inTurns(count: number, step: (index: number) => unknown): Promise<void> {
  for (let index = 0; index < count; ++index) {
    await step(index);
    await host.nextTurn();
  }
}

export async function until(what: string, holds: () => boolean): Promise<void> {
  for (const end = Date.now() + 120_000; !holds(); await new Promise((resolve) => setTimeout(resolve, 5))) {
    if (Date.now() > end) throw new Error(`timed out waiting for ${what}`);
  }
}

export function expect(what: string, actual: unknown, expected: unknown): void {
  if (actual !== expected) throw new Error(`${what}: expected ${String(expected)}, got ${String(actual)}`);
}

export const printRow = (cells: string[]): unknown => host.print(`| ${cells.join(" | ")} |`);
