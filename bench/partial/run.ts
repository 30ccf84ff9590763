// Measures what partial copies cost a hub and save a client, and prints a table. README.md has the method.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { Hub, identityOf } from "../lib/hub.js";
import { COUNTED, instructionsIn } from "../lib/measure.js";
import { median } from "../lib/median.mjs";
import { parseOptions, SYNCLINE } from "../lib/options.js";
import { targetTable } from "../lib/table.js";
import { Game } from "./game.js";

const PLAYERS = 500;
const TURNS = 30;
const ROOMS = 100;
const THINGS_PER_ROOM = 1000;

const given = parseOptions({ rounds: 5, syncline: SYNCLINE, baseline: "" });
const report = targetTable();

async function measureTurns(hub: Hub): Promise<void> {
  const games = [await Game.deal(hub, PLAYERS, "hidden"), await Game.deal(hub, PLAYERS, "open")];
  for (const place of ["table", "table and a hand", "hand"] as const) {
    const costs: number[][] = [[], []];
    for (let round = 0; round <= given.rounds; round++) {
      for (const [index, game] of games.entries()) {
        const before = hub.cpuMicroseconds();
        await game.play(TURNS - 1, place);
        // This turn also delivers the IDs of the hidden changes.
        await game.play(1, "table");
        // Round 0 warms up.
        if (round > 0) costs[index].push((hub.cpuMicroseconds() - before) / TURNS);
      }
    }
    const [hidden, open] = costs.map(median);
    const result = `${(hidden / open).toFixed(2)}×: ${hidden.toFixed(0)} µs with hidden hands, ${open.toFixed(0)} µs without`;
    report(`a change to a ${place}, ${PLAYERS} players`, result, "at most 2×", hidden <= 2 * open);
  }
}

const roomsOf = (count: number): Record<string, object[]> =>
  Object.fromEntries(Array.from({ length: count }, (_, room) => [`r${room}`, Array.from({ length: 100 }, (_, id) => ({ id, x: 0, name: `thing ${id} in room ${room}` }))]));

async function measureRequests(hub: Hub): Promise<void> {
  const rules = [
    { effect: "allow", actions: ["read", "subscribe", "write", "administer"], who: "*" },
    { effect: "deny", actions: "write", who: identityOf("member"), path: "/rooms/*/*/name" },
    { effect: "deny", actions: ["read", "write"], who: identityOf("guest"), path: "/rooms/*/*/name" },
  ];
  await hub.rest("owner", "POST", "", { url: "large", data: { rooms: roomsOf(400) }, access: { version: 2, rules } });
  const writers = ["owner", "member", "guest"].map((name) => (n: number) => hub.rest(name, "PUT", `/large/data/rooms/r${n % 400}/${n % 100}/x`, n));
  const [owner, ...others] = await hub.costsOf(given.rounds, 200, writers);
  for (const [index, cost] of others.entries()) {
    const job = `a small REST write among 40,000 records, with a ${index === 0 ? "denied" : "hidden"} member`;
    report(job, `${(cost / owner).toFixed(2)}× the owner's ${owner.toFixed(0)} µs`, "at most 2×", cost <= 2 * owner);
  }
}

async function measureSteps(hub: Hub): Promise<void> {
  const player = hub.connect("player");
  for (const count of [50, 500]) await hub.rest("owner", "POST", "", { url: `world${count}`, data: { rooms: roomsOf(count) }, access: "open" });
  const [small, large] = await hub.costsOf(given.rounds, 40, [50, 500].map((count) => (n) => player.subscribe(`world${count}`, { only: [`/rooms/r${n % 50}`] })));
  report("subscribing to one of 500 rooms", `${(large / small).toFixed(2)}× the ${small.toFixed(0)} µs for one of 50`, "at most 2×", large <= 2 * small);
}

async function measureUnselected(hub: Hub): Promise<void> {
  type World = Record<"kitchen" | "cellar", { x: number }>;
  const bytesFor = async (url: string, only: string[] | null): Promise<number> => {
    await hub.rest("owner", "POST", "", { url, data: { kitchen: { x: 0 }, cellar: { x: 0 } } });
    const { value, doc } = await hub.connect("reader").subscribe<World>(url, { only });
    const before = hub.received;
    for (let x = 1; x <= 1000; x++) await hub.rest("owner", "PUT", `/${url}/data/cellar/x`, x);
    await hub.rest("owner", "PUT", `/${url}/data/kitchen/x`, 1);
    while (value.kitchen.x !== 1) await new Promise((resolve) => doc.once("update", resolve));
    return hub.received - before;
  };
  const share = (await bytesFor("part", ["/kitchen"])) / (await bytesFor("whole", null));
  report("1,000 changes outside a selection", `${share.toFixed(3)}× the bytes of a whole subscription`, "at most 0.5×", share <= 0.5);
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
    const log = await Hub.run([...COUNTED, syncline], async (hub) => (await Game.deal(hub, 10, "open")).play(turns, "table"));
    return instructionsIn(log);
  };
  return ((await count(3300)) - (await count(300))) / 3000;
}

for (const measure of [measureTurns, measureRequests, measureSteps, measureUnselected, measureDownload]) await Hub.run([given.syncline], measure);
if (given.baseline) {
  const [now, before] = [await instructionsPerTurn(given.syncline), await instructionsPerTurn(given.baseline)];
  const percent = 100 * (now / before - 1);
  const result = `${percent.toFixed(2)} % more: ${now.toFixed(0)} instructions, ${before.toFixed(0)} in the baseline`;
  report("a change to an object without such rules, 10 players", result, "at most 2 %", percent <= 2);
}
