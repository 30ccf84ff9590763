// Queries on many issues: beside paging through them, beside SQLite, and while they change.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import type { Syncer, WatchListOptions } from "@syncline/client";
import { Hub } from "../lib/hub.js";
import { withFolder } from "../lib/hub_process.js";
import { kibibytesOf } from "../lib/measure.js";
import { median } from "../lib/median.mjs";
import type { Report } from "../lib/table.js";

const COUNT = 30_000;
const LARGE_COUNT = 300_000;
const OWNERS = 50;
const GLOB = "comm://bench/issues/*";
const PAGE: WatchListOptions = { only: ["/title"], limit: 50, count: true };
const QUERY: WatchListOptions = { ...PAGE, where: { "/status": ["todo", "doing"] }, order: ["-/filed"] };
const SEARCH: WatchListOptions = { ...PAGE, search: "roof topic1" };
const FIELDS = Array.from({ length: 20 }, (_, field) => `f${field}`);

const urlOf = (number: number): string => `comm://bench/issues/${String(number).padStart(6, "0")}`;
const milliseconds = (microseconds: number): string => `${(microseconds / 1000).toFixed(microseconds < 1e5 ? 1 : 0)} ms`;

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

async function fill(hub: Hub, count: number): Promise<void> {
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

async function costOf(hub: Hub, work: () => Promise<unknown>): Promise<number> {
  await sleep(100);
  const before = hub.cpuMicroseconds();
  await work();
  return hub.cpuMicroseconds() - before;
}

/** Connects, and waits until the hub has read all heads, as each start makes it do. */
async function settled(hub: Hub, name: string): Promise<Syncer> {
  const user = hub.connect(name);
  do await user.list(GLOB, { limit: 1 });
  while ((await costOf(hub, () => sleep(200))) > 20_000);
  return user;
}

async function ask(user: Syncer, options: WatchListOptions): Promise<void> {
  const list = await user.watchList(GLOB, options);
  assert.ok(list.entries.length === 50 && list.total! > 1000);
  list.close();
}

async function pageThrough(user: Syncer): Promise<void> {
  for (let first = 0; first < COUNT; first += 1000)
    (await user.watchList(GLOB, { only: ["/title", "/status", "/filed"], after: first > 0 ? urlOf(first - 1) : "" })).close();
}

/** Returns the cost of the first such query after a start, and that of other users' afterwards. */
async function firstAndLater(hub: Hub, options: WatchListOptions): Promise<[number, number]> {
  const user = await settled(hub, "first");
  const first = await costOf(hub, () => ask(user, options));
  const later: number[] = [];
  for (let other = 0; other < 7; other++) {
    const colleague = await settled(hub, `other${other}`);
    await user.edit(urlOf(other), [{ op: "increment", pointer: "/filed" }]);
    later.push(await costOf(hub, () => ask(colleague, options)));
  }
  return [first, median(later)];
}

function sqliteCost(): number {
  const input = Array.from({ length: COUNT }, (_, number) => JSON.stringify(issue(number))).join("\n");
  return Number(execFileSync("python3", ["bench/applications/sqlite_query.py"], { input }));
}

/** Returns the cost of one change of the order in a window of 10, and in one of 1,000. */
async function changeCosts(hub: Hub, rounds: number): Promise<number[]> {
  const [watcher, writer] = [await settled(hub, "watcher"), hub.connect("writer")];
  const moving = await writer.subscribe<{ filed: number }>(urlOf(0));
  const costs: number[][] = [[], []];
  for (let round = 0; round <= rounds; round++) {
    for (const [index, limit] of [10, 1000].entries()) {
      const list = await watcher.watchList(GLOB, { ...QUERY, limit });
      const cost = await costOf(hub, async () => {
        for (let change = 0; change < 40; change++) {
          moving.value.filed = change % 2 ? COUNT - 5 : 2 * COUNT;
          await list.once("changed");
        }
      });
      if (round > 0) costs[index].push(cost / 40);
      list.close();
    }
  }
  return costs.map(median);
}

async function editCost(hub: Hub, hasColumns: boolean): Promise<number> {
  const user = await settled(hub, "editor");
  const issues = await Promise.all(Array.from({ length: 100 }, (_, number) => user.subscribe<Record<string, number>>(urlOf(number))));
  const edit = async (): Promise<void> => {
    for (let number = 0; number < 2000; number++) {
      issues[number % 100].value[FIELDS[number % 19]] = Math.random();
      await issues[number % 100].flush();
    }
  };
  await edit();
  for (const half of hasColumns ? [FIELDS.slice(0, 10), FIELDS.slice(10)] : [])
    await user.readList(GLOB, { order: half.map((field) => `/${field}`), limit: 1 });
  return (await costOf(hub, edit)) / 2000;
}

export function measureQueries(syncline: string, rounds: number, report: Report): Promise<void> {
  return withFolder(async (folder) => {
    const afterStart = <T>(body: (hub: Hub) => Promise<T>): Promise<T> => Hub.runAt(folder, syncline, body);
    const ratio = (job: string, cost: number, base: number, what: string, most: number): void =>
      report(job, `${(cost / base).toFixed(most < 1 ? 3 : 2)}× the ${what}`, `at most ${most}×`, cost <= most * base);
    await afterStart((hub) => fill(hub, COUNT));
    const results: number[][] = [];
    for (let round = 0; round < rounds; round++) {
      results.push([
        await afterStart(async (hub) => {
          const user = await settled(hub, "pager");
          return costOf(hub, () => pageThrough(user));
        }),
        ...(await afterStart((hub) => firstAndLater(hub, QUERY))),
        ...(await afterStart((hub) => firstAndLater(hub, SEARCH))),
        sqliteCost(),
        await afterStart((hub) => editCost(hub, false)),
        await afterStart((hub) => editCost(hub, true)),
      ]);
    }
    const [paging, query, laterQuery, search, laterSearch, sqlite, plainEdit, cachedEdit] = results[0].map((_, column) =>
      median(results.map((round) => round[column])),
    );
    const ofPaging = `${milliseconds(paging)} of paging`;
    ratio("the first query on 30,000 issues", query, paging, ofPaging, 1.5);
    ratio("the first search", search, paging, ofPaging, 1.5);
    ratio("another user's query", laterQuery, paging, ofPaging, 0.02);
    ratio("another user's search", laterSearch, paging, ofPaging, 0.02);
    ratio("that query, beside SQLite", laterQuery, sqlite, `${milliseconds(sqlite)} of its scan`, 2);
    const [few, many] = await afterStart((hub) => changeCosts(hub, rounds));
    ratio("a change in a window of 1,000", many, few, `${few.toFixed(0)} µs in one of 10`, 2);
    ratio("an edit beside 20 cached columns", cachedEdit, plainEdit, `${plainEdit.toFixed(0)} µs without`, 1.25);
  });
}

export function measureLargeQueries(syncline: string, report: Report): Promise<void> {
  return withFolder(async (folder) => {
    await Hub.runAt(folder, syncline, (hub) => fill(hub, LARGE_COUNT));
    for (const [name, options] of Object.entries({ query: QUERY, search: SEARCH })) {
      await Hub.runAt(folder, syncline, async (hub) => {
        await settled(hub, "idle");
        const before = kibibytesOf(hub.process.pid, "VmRSS");
        const [first, later] = await firstAndLater(hub, options);
        const mebibytes = (kibibytesOf(hub.process.pid, "VmRSS") - before) / 1024;
        const result = `${milliseconds(first)} at first, then ${milliseconds(later)}; ${mebibytes.toFixed(0)} MiB`;
        report(`a ${name} on 300,000 issues`, result, "none", true);
      });
    }
  });
}
