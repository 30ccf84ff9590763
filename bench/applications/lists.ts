// A live list of 100 boards among few and among many: its cost, its rooms, and its traffic.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { Hub } from "../lib/hub.js";
import { median } from "../lib/median.mjs";
import type { Report } from "../lib/table.js";

const COUNTS = [10_000, 100_000];
const PAGE = 100;
const EDITS = 1000;
const GLOB = "comm://bench/boards/*";

const board = (number: number): string => `comm://bench/boards/${String(number).padStart(6, "0")}`;

async function roomsLoaded(hub: Hub): Promise<number> {
  const metrics = await (await fetch(`${hub.url.replace("ws", "http")}/metrics`)).text();
  return Number(/^syncline_objects_loaded (\d+)/m.exec(metrics)![1]);
}

/** Resolves to the rooms that are still in memory after the time in which idle ones are unloaded. */
async function roomsAfterIdling(hub: Hub): Promise<number> {
  for (let seconds = 0; seconds < 90 && (await roomsLoaded(hub)) > 0; seconds++) await sleep(1000);
  return roomsLoaded(hub);
}

async function fill(hub: Hub, count: number): Promise<void> {
  let next = 0;
  const create = async (): Promise<void> => {
    while (next < count) await hub.rest("owner", "POST", "", { url: board(next++), data: { title: "Plan", cards: ["buy timber"] } });
  };
  await Promise.all(Array.from({ length: 50 }, create));
}

async function measureCost(hubs: Hub[], rounds: number, report: Report): Promise<void> {
  const readers = hubs.map((hub) => hub.connect("reader"));
  await Promise.all(readers.map((reader) => reader.ping()));
  assert.deepEqual(await Promise.all(hubs.map(roomsAfterIdling)), [0, 0]);
  const costs = hubs.map((): number[] => []);
  const pages = 5 * rounds;
  for (let page = 0; page <= pages; page++) {
    for (const [i, hub] of hubs.entries()) {
      const before = hub.cpuMicroseconds();
      const list = await readers[i].watchList(GLOB, { only: ["/title"], limit: PAGE, after: board(Math.floor((page * COUNTS[i]) / (pages + 1))) });
      if (page > 0) costs[i].push(hub.cpuMicroseconds() - before);
      assert.equal(list.entries.at(PAGE - 1)?.value.title, "Plan");
      list.close();
    }
  }
  const [few, many] = costs.map(median);
  report(`a list of ${PAGE} among 100,000 objects`, `${(many / few).toFixed(2)}× the ${(few / 1000).toFixed(1)} ms among 10,000`, "at most 2×", many <= 2 * few);
}

async function measureQuiet(hub: Hub, report: Report): Promise<void> {
  const reader = hub.connect("reader");
  await reader.watchList(GLOB, { only: ["/title"], limit: PAGE });
  const before = hub.received;
  for (let edit = 0; edit < EDITS; edit++) await hub.rest("owner", "PUT", `/${encodeURIComponent(board(edit % PAGE))}/data/cards/-`, edit);
  await sleep(1000);
  const bytes = hub.received - before;
  report(`what its watcher gets of ${EDITS} edits outside \`only\``, `${bytes} bytes`, "nothing", bytes === 0);
  const rooms = await roomsAfterIdling(hub);
  report("idle rooms that it keeps in memory", String(rooms), "none", rooms === 0);
}

export async function measureLists(syncline: string, rounds: number, report: Report): Promise<void> {
  await Hub.run([syncline], async (few) => {
    await Hub.run([syncline], async (many) => {
      await Promise.all([fill(few, COUNTS[0]), fill(many, COUNTS[1])]);
      await measureCost([few, many], rounds, report);
      await measureQuiet(few, report);
    });
  });
}
