// Measures `syncline restore --only` and `syncline erase-identity`.
//
// Each object has 50 records. A restore into a new hub is compared with importing the same content
// into another. The erased identity has written one object in ten, and the erasure is compared with
// one among ten times the objects. The figures are medians of the CPU time of the hub and the command
// together. `--objects` sets the smaller number.
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as Y from "yjs";
import { timeCommand } from "../lib/command_time.js";
import { type HubProcess, withFolder, withHub } from "../lib/hub_process.js";
import { median } from "../lib/median.mjs";
import { parseOptions, SYNCLINE } from "../lib/options.js";
import { outputOf } from "../lib/process.js";
import { targetTable } from "../lib/table.js";

const given = parseOptions({ rounds: 3, objects: 5000, syncline: SYNCLINE });
const [SMALL, LARGE] = [given.objects, 10 * given.objects];
const RECORDS = 50;

type Round = Record<"importing" | "restoring" | "erasing" | "erasingMore", number>;

const identityOf = (name: string): string => `hyperty://bench/${name}`;
const erasedOf = (count: number): number => Math.ceil(count / 10);
const sharesOf = (count: number): [string, number][] => [["ann", count - erasedOf(count)], ["eve", erasedOf(count)]];

function writeInput(folder: string, count: number): void {
  const doc = new Y.Doc();
  const cards = Array.from({ length: RECORDS }, (_, id) => new Y.Map(Object.entries({ id, text: `the text of card ${id}`, done: false })));
  doc.getMap("data").set("cards", Y.Array.from(cards));
  const state = Y.encodeStateAsUpdate(doc);
  for (const [name, share] of sharesOf(count)) {
    mkdirSync(join(folder, `${name}-${count}`));
    for (let n = 0; n < share; n++) writeFileSync(join(folder, `${name}-${count}`, `${n}-${name}.yjs`), state);
  }
}

async function cpuOf(hub: HubProcess, words: string[], summary: string): Promise<number> {
  return (await timeCommand(hub, [given.syncline, ...words], summary)).CPU;
}

/** Imports `count` objects, restores their backup into another hub, and erases an identity there. */
async function measure(folder: string, count: number): Promise<Omit<Round, "erasingMore">> {
  const backup = join(folder, "backup.db");
  let importing = 0;
  await withHub([given.syncline], async (hub) => {
    for (const [name, share] of sharesOf(count)) {
      importing += await cpuOf(hub, ["import", "--from", "directory", join(folder, `${name}-${count}`), "--identity", identityOf(name)], `${share} created`);
    }
    await outputOf([given.syncline, "backup", backup, "--data", hub.directory]);
  });
  // This hub has no rooms whose unloading would count towards the erasure.
  const [result] = await withHub([given.syncline], async (hub) => ({
    importing,
    restoring: await cpuOf(hub, ["restore", backup, "--only", "**"], `${count} created`),
    erasing: await cpuOf(hub, ["erase-identity", identityOf("eve")], `${erasedOf(count)} changed`),
  }));
  return result;
}

const rounds: Round[] = [];
await withFolder(async (folder) => {
  for (const count of [SMALL, LARGE]) writeInput(folder, count);
  for (let round = 0; round < given.rounds; round++) {
    rounds.push({ ...(await measure(folder, SMALL)), erasingMore: (await measure(folder, LARGE)).erasing });
  }
});

const report = targetTable();
const named = (count: number): string => count.toLocaleString("en");

function compare(title: string, jobs: (keyof Round)[], most: number): void {
  const [own, base] = jobs.map((job) => median(rounds.map((round) => round[job])));
  report(`${title}, CPU time`, `${(own / base).toFixed(2)}× (${own.toFixed(2)} s and ${base.toFixed(2)} s)`, `at most ${most}×`, own <= most * base);
}

compare(`restoring against importing ${named(SMALL)} objects`, ["restoring", "importing"], 2);
compare(`erasing an identity among ${named(LARGE)} against ${named(SMALL)} objects`, ["erasingMore", "erasing"], 12);
