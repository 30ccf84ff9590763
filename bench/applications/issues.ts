// Many issues on a hub, the queries about them, and the costs that those are compared with.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import type { Syncer, WatchListOptions } from "@syncline/client";
import type { Hub } from "../lib/hub.js";
import type { Report } from "../lib/table.js";

const OWNERS = 50;
export const GLOB = "comm://bench/issues/*";
export const PAGE: WatchListOptions = { only: ["/title"], limit: 50, count: true };
export const QUERY: WatchListOptions = { ...PAGE, where: { "/status": ["todo", "doing"] }, order: ["-/filed"] };
export const SEARCH: WatchListOptions = { ...PAGE, search: "roof topic1" };

export const urlOf = (number: number): string => `comm://bench/issues/${String(number).padStart(6, "0")}`;
export const milliseconds = (microseconds: number): string => `${(microseconds / 1000).toFixed(microseconds < 1e5 ? 1 : 0)} ms`;

function issue(number: number): object {
  const words = Array.from({ length: 40 }, (_, word) => `word${(number * 31 + word * 977) % 5000}`);
  return {
    title: `The roof of house ${number} leaks`,
    status: ["todo", "doing", "done"][number % 3],
    filed: number,
    labels: ["bug", `team${number % 7}`],
    body: `About topic${number % 10}. ${words.join(" ")}.`,
  };
}

export async function fill(hub: Hub, count: number): Promise<void> {
  let next = 0;
  const create = async (owner: Syncer): Promise<void> => {
    while (next < count) {
      const number = next++;
      await owner.create(urlOf(number), issue(number), { access: "open" });
      await owner.unsubscribe(urlOf(number));
    }
  };
  const owners = Array.from({ length: OWNERS }, (_, owner) => hub.connect(`owner${owner}`));
  await Promise.all([...owners, ...owners, ...owners, ...owners].map(create));
}

export async function costOf(hub: Hub, work: () => Promise<unknown>): Promise<number> {
  await sleep(100);
  const before = hub.cpuMicroseconds();
  await work();
  return hub.cpuMicroseconds() - before;
}

/** Connects, and waits until the hub has read all heads, as each start makes it do. */
export async function settled(hub: Hub, name: string): Promise<Syncer> {
  const user = hub.connect(name);
  do await user.list(GLOB, { limit: 1 });
  while ((await costOf(hub, () => sleep(200))) > 20_000);
  return user;
}

export async function ask(user: Syncer, options: WatchListOptions): Promise<void> {
  const list = await user.watchList(GLOB, options);
  assert.ok(list.entries.length === 50 && list.total! > 50);
  list.close();
}

export async function pageThrough(user: Syncer, count: number): Promise<void> {
  for (let first = 0; first < count; first += 1000)
    (await user.watchList(GLOB, { only: ["/title", "/status", "/filed"], after: first > 0 ? urlOf(first - 1) : "" })).close();
}

export function sqliteCost(count: number): number {
  const input = Array.from({ length: count }, (_, number) => JSON.stringify(issue(number))).join("\n");
  return Number(execFileSync("python3", ["bench/applications/sqlite_query.py"], { input }));
}

export function reportRatio(report: Report, job: string, cost: number, base: number, what: string, most: number): void {
  report(job, `${(cost / base).toFixed(most < 1 ? 3 : 2)}× the ${what}`, `at most ${most}×`, cost <= most * base);
}
