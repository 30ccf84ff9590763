// Measures what partial copies cost a hub and save a client, and prints a table. README.md has the method.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { Game } from "./game.js";
import { Hub } from "./hub.js";

const PLAYERS = 100;
const TURNS = 300;
const ROOMS = 100;
const THINGS_PER_ROOM = 1000;

const { values: given } = parseArgs({
  options: {
    rounds: { type: "string", default: "5" },
    syncline: { type: "string", default: "build/release/syncline" },
    baseline: { type: "string" },
  },
});

const lines = ["| Job | Result | Target | Met |", "|---|---|---|---|"];
function report(job: string, result: string, target = "", met = true): void {
  lines.push(`| ${job} | ${result} | ${target} | ${target && (met ? "yes" : "no")} |`);
}
const median = (values: number[]): number => [...values].sort((a, b) => a - b)[values.length >> 1];

async function measureTurns(hub: Hub): Promise<void> {
  const games = [await Game.deal(hub, PLAYERS, "hidden"), await Game.deal(hub, PLAYERS, "open")];
  for (const place of ["table", "hand"] as const) {
    const costs: number[][] = [[], []];
    for (let round = 0; round <= Number(given.rounds); round++) {
      for (const [index, game] of games.entries()) {
        const before = hub.cpuMicroseconds();
        await game.play(TURNS, place);
        // Round 0 warms up.
        if (round > 0) costs[index].push((hub.cpuMicroseconds() - before) / TURNS);
      }
    }
    const [hidden, open] = costs.map(median);
    const result = `${(hidden / open).toFixed(2)}×: ${hidden.toFixed(0)} µs with hidden hands, ${open.toFixed(0)} µs without`;
    report(`a change to a ${place}, ${PLAYERS} players`, result, place === "table" ? "at most 2×" : "", hidden <= 2 * open);
  }
}

async function measureDownload(hub: Hub): Promise<void> {
  type World = { rooms: Record<string, object[]> };
  const names = Array.from({ length: ROOMS }, (_, index) => `room${index}`);
  const rooms = Object.fromEntries(names.map((name) => [name, []]));
  const world = await hub.connect("builder").create<World>("comm://bench/world", { rooms }, { access: "open" });
  // The rooms grow in turn, so the absent structs form as many runs as they can.
  for (let id = 0; id < THINGS_PER_ROOM; id++) {
    world.transact(() => names.forEach((name) => world.value.rooms[name].push({ id, x: id % 31, note: randomBytes(250).toString("base64") })));
    if (id % 20 === 0) await world.flush();
  }
  await world.flush();

  const download = async (only: string[] | null): Promise<{ bytes: number; ms: number }> => {
    const [bytes, cpu] = [hub.received, hub.cpuMicroseconds()];
    const copy = await hub.connect("reader").subscribe<World>(world.url, { only });
    assert.equal(Object.keys(copy.value.rooms).length, only?.length ?? ROOMS);
    assert.equal(copy.value.rooms.room7.length, THINGS_PER_ROOM);
    return { bytes: hub.received - bytes, ms: (hub.cpuMicroseconds() - cpu) / 1000 };
  };
  const part = await download(["/rooms/room7"]);
  const whole = await download(null);
  const percent = (100 * part.bytes) / whole.bytes;
  const job = `subscribing to 1 of ${ROOMS} rooms of ${(whole.bytes / 1e6).toFixed(1)} MB`;
  report(job, `downloads ${percent.toFixed(2)} %, in ${part.ms.toFixed(0)} ms of the hub's CPU`, "at most 5 %", percent <= 5);
}

/** Returns the instructions that a hub needs for one turn of an open game. */
async function instructionsPerTurn(syncline: string): Promise<number> {
  const count = async (turns: number): Promise<number> => {
    const command = ["valgrind", "--tool=cachegrind", "--cache-sim=no", "--cachegrind-out-file=/dev/null", syncline];
    const log = await Hub.run(command, async (hub) => (await Game.deal(hub, 10, "open")).play(turns, "table"));
    return Number(/I\s+refs:\s+([\d,]+)/.exec(log)![1].replaceAll(",", ""));
  };
  return ((await count(11 * TURNS)) - (await count(TURNS))) / (10 * TURNS);
}

await Hub.run([given.syncline], measureTurns);
await Hub.run([given.syncline], measureDownload);
if (given.baseline) {
  const [now, before] = [await instructionsPerTurn(given.syncline), await instructionsPerTurn(given.baseline)];
  const percent = 100 * (now / before - 1);
  const result = `${percent.toFixed(2)} % more: ${now.toFixed(0)} instructions, ${before.toFixed(0)} in the baseline`;
  report("a change to an object without such rules, 10 players", result, "at most 2 %", percent <= 2);
}
const table = lines.join("\n");
console.log(table);
mkdirSync("build/bench", { recursive: true });
writeFileSync("build/bench/partial.md", `${table}\n`);
