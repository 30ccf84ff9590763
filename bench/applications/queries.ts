// Queries on many issues: beside paging through them, beside SQLite, and while they change.
import type { WatchListOptions } from "@syncline/client";
import { Hub } from "../lib/hub.js";
import { withFolder } from "../lib/hub_process.js";
import { kibibytesOf } from "../lib/measure.js";
import { median } from "../lib/median.mjs";
import type { Report } from "../lib/table.js";
import { ask, costOf, fill, GLOB, milliseconds, pageThrough, QUERY, reportRatio, SEARCH, settled, sqliteCost, urlOf } from "./issues.js";

const COUNT = 30_000;
const LARGE_COUNT = 300_000;
const FIELDS = Array.from({ length: 20 }, (_, field) => `f${field}`);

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
    const ratio = reportRatio.bind(null, report);
    await afterStart((hub) => fill(hub, COUNT));
    const results: number[][] = [];
    for (let round = 0; round < rounds; round++) {
      results.push([
        await afterStart(async (hub) => {
          const user = await settled(hub, "pager");
          return costOf(hub, () => pageThrough(user, COUNT));
        }),
        ...(await afterStart((hub) => firstAndLater(hub, QUERY))),
        ...(await afterStart((hub) => firstAndLater(hub, SEARCH))),
        sqliteCost(COUNT),
        await afterStart((hub) => editCost(hub, false)),
        await afterStart((hub) => editCost(hub, true)),
      ]);
    }
    const [paging, , laterQuery, , laterSearch, sqlite, plainEdit, cachedEdit] = results[0].map((_, column) =>
      median(results.map((round) => round[column])),
    );
    const ofPaging = `${milliseconds(paging)} of paging`;
    ratio("another user's query on 30,000 issues", laterQuery, paging, ofPaging, 0.02);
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
