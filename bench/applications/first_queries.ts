// Queries that find no cache: the first one ever, one by a new attribute, and those after a restart.
import { cpSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import type { WatchListOptions } from "@syncline/client";
import { Hub } from "../lib/hub.js";
import { withFolder } from "../lib/hub_process.js";
import { median } from "../lib/median.mjs";
import type { Report } from "../lib/table.js";
import { ask, costOf, fill, milliseconds, PAGE, pageThrough, QUERY, reportRatio, SEARCH, settled, sqliteCost, urlOf } from "./issues.js";

const BY_LABEL: WatchListOptions = { ...PAGE, where: { "/labels": { contains: "team3" } } };
const EDITED = 1000;
const CLIENTS = 1000;

/** Returns the cost of each of `queries`, in their order. */
async function queryCosts(hub: Hub, ...queries: WatchListOptions[]): Promise<number[]> {
  const user = await settled(hub, "first");
  const costs: number[] = [];
  for (const query of queries) {
    // The hub stores rows after its answer.
    costs.push(await costOf(hub, () => ask(user, query).then(() => sleep(300))));
  }
  return costs;
}

async function pagingCost(hub: Hub, count: number): Promise<number> {
  const user = await settled(hub, "pager");
  return costOf(hub, () => pageThrough(user, count));
}

/** Each issue is edited once, since only its first edit finds a stored row. */
async function editCost(hub: Hub): Promise<number> {
  const user = await settled(hub, "editor");
  const issues = await Promise.all(Array.from({ length: EDITED }, (_, number) => user.subscribe<{ seen: number }>(urlOf(number))));
  const cost = await costOf(hub, async () => {
    for (const issue of issues) {
      issue.value.seen = Math.random();
      await issue.flush();
    }
  });
  return cost / EDITED;
}

/** Each client opens two lists of a folder of 1,000 issues, all at once. Returns the hub's CPU time, and the wait for the last. */
async function crowdCosts(hub: Hub, count: number): Promise<number[]> {
  const start = performance.now();
  const open = async (client: number): Promise<void> => {
    const user = hub.connect(`user${client}`);
    const glob = `${urlOf((client * 1000) % count).slice(0, -3)}*`;
    await Promise.all([QUERY, BY_LABEL].map((options) => user.watchList(glob, { ...options, limit: 10 })));
  };
  const cost = await costOf(hub, () => Promise.all(Array.from({ length: CLIENTS }, (_, client) => open(client))));
  return [cost, (performance.now() - start) * 1000];
}

export function measureFirstQueries(syncline: string, rounds: number, count: number, report: Report): Promise<void> {
  return withFolder(async (filled) => {
    await Hub.runAt(filled, syncline, (hub) => fill(hub, count));
    /** Starts a hub for each of `jobs`, one after another, on a copy of the data that no query has read. */
    const onCopy = (...jobs: ((hub: Hub) => Promise<number | number[]>)[]): Promise<number[]> =>
      withFolder(async (folder) => {
        cpSync(filled, folder, { recursive: true });
        const costs: number[] = [];
        for (const job of jobs) costs.push(...[await Hub.runAt(folder, syncline, job)].flat());
        return costs;
      });
    const results: number[][] = [];
    for (let round = 0; round < rounds; round++) {
      results.push([
        sqliteCost(count),
        ...(await onCopy((hub) => pagingCost(hub, count), editCost)),
        ...(await onCopy((hub) => queryCosts(hub, QUERY, BY_LABEL, SEARCH), (hub) => queryCosts(hub, QUERY), (hub) => queryCosts(hub, SEARCH), editCost)),
      ]);
    }
    const [sqlite, paging, plainEdit, first, byLabel, firstSearch, query, search, edit] = results[0].map((_, column) => median(results.map((round) => round[column])));
    const ratio = reportRatio.bind(null, report);
    const [ofPaging, ofSqlite] = [`${milliseconds(paging)} of paging`, `${milliseconds(sqlite)} of SQLite`];
    ratio(`the first query ever on ${count.toLocaleString("en")} issues`, first, paging, ofPaging, 0.7);
    ratio("the first search ever", firstSearch, paging, ofPaging, 0.7);
    ratio("a query by a new attribute", byLabel, paging, ofPaging, 0.1);
    ratio("the first query after a restart", query, sqlite, ofSqlite, 10);
    ratio("the first search after a restart", search, sqlite, ofSqlite, 10);
    ratio("an edit beside stored rows", edit, plainEdit, `${plainEdit.toFixed(0)} µs without`, 1.1);
    const [, , cpu, wait] = await onCopy((hub) => crowdCosts(hub, count), (hub) => crowdCosts(hub, count));
    report("a restart with 1,000 clients and 2,000 lists", `${milliseconds(cpu)} of CPU; the last opens after ${milliseconds(wait)}`, "none", true);
  });
}
