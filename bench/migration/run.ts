// Compares `syncline schema` with `syncline import --from directory` for the same objects.
//
// Each object has 50 records. The migration validates all of them, renames a member and adds one.
// Each round has a new hub, on which both commands first handle 200 other objects. The figures are
// medians. CPU time is that of the hub and the command together.
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as Y from "yjs";
import { type Seconds, timeCommand } from "../lib/command_time.js";
import { type HubProcess, withFolder, withHub } from "../lib/hub_process.js";
import { median } from "../lib/median.mjs";
import { parseOptions, SYNCLINE } from "../lib/options.js";
import { targetTable } from "../lib/table.js";

const [WARM_UP, SMALL, LARGE] = [200, 1000, 10_000];
const RECORDS = 50;

const closed = (properties: object): object => ({ type: "object", properties, required: Object.keys(properties), additionalProperties: false });
const CARD = closed({ id: { type: "integer" }, text: { type: "string" }, done: { type: "boolean" } });
const SCHEMA = closed({ title: { type: "string" }, archived: { type: "boolean" }, cards: { type: "array", items: CARD } });
const OPERATIONS = [{ op: "move", from: "/name", pointer: "/title" }, { op: "set", pointer: "/archived", value: false }];

type Round = Record<"importing" | "migrating", Seconds>;

const given = parseOptions({ rounds: 3, syncline: SYNCLINE });

function writeInput(folder: string): void {
  writeFileSync(join(folder, "schema.json"), JSON.stringify(SCHEMA));
  writeFileSync(join(folder, "operations.json"), JSON.stringify(OPERATIONS));
  const doc = new Y.Doc();
  const cards = Array.from({ length: RECORDS }, (_, id) => new Y.Map(Object.entries({ id, text: `the text of card ${id}`, done: false })));
  doc.getMap("data").set("name", "Plan");
  doc.getMap("data").set("cards", Y.Array.from(cards));
  const state = Y.encodeStateAsUpdate(doc);
  for (const count of [WARM_UP, SMALL, LARGE]) {
    mkdirSync(join(folder, `${count}`));
    for (let n = 0; n < count; n++) writeFileSync(join(folder, `${count}`, `${count}-${n}.yjs`), state);
  }
}

async function importAndMigrate(hub: HubProcess, folder: string, count: number): Promise<Round> {
  const files = [join(folder, "schema.json"), "--operations", join(folder, "operations.json")];
  return {
    importing: await timeCommand(hub, [given.syncline, "import", "--from", "directory", join(folder, `${count}`)], `${count} created`),
    migrating: await timeCommand(hub, [given.syncline, "schema", `yjs://local/${count}-*`, ...files], `${count} migrated`),
  };
}

const rounds: Record<number, Round[]> = { [SMALL]: [], [LARGE]: [] };
await withFolder(async (folder) => {
  writeInput(folder);
  for (let round = 0; round < given.rounds; round++) {
    for (const count of [SMALL, LARGE]) {
      await withHub([given.syncline], async (hub) => {
        await importAndMigrate(hub, folder, WARM_UP);
        rounds[count].push(await importAndMigrate(hub, folder, count));
      });
    }
  }
});

const report = targetTable();
const named = (count: number): string => count.toLocaleString("en");
for (const clock of ["elapsed", "CPU"] as const) {
  const seconds = (count: number, job: keyof Round): number => median(rounds[count].map((round) => round[job][clock]));
  const compare = (job: string, own: number, base: number, most: number): void =>
    report(`${job}, ${clock} time`, `${(own / base).toFixed(2)}× (${own.toFixed(2)} s and ${base.toFixed(2)} s)`, `at most ${most}×`, own <= most * base);
  for (const count of [SMALL, LARGE]) compare(`migrating against importing ${named(count)} objects`, seconds(count, "migrating"), seconds(count, "importing"), 2);
  compare(`migrating ${named(LARGE)} against ${named(SMALL)}`, seconds(LARGE, "migrating"), seconds(SMALL, "migrating"), 12);
}
