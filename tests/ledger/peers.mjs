// The ledger on `peer://` objects, with real peer processes. README.md explains it.
//
//     node tests/ledger/peers.mjs SYNCLINE
import { existsSync } from "node:fs";
import process from "node:process";
import { Fault } from "./model.mjs";
import { PeerRun } from "./peers/run.mjs";
import { describe } from "./script.mjs";

const { SYNCLINE_SEED, SYNCLINE_FIRST_SEED = 1, SYNCLINE_SEEDS = 8 } = process.env;
const first = Number(SYNCLINE_SEED ?? SYNCLINE_FIRST_SEED);
const count = SYNCLINE_SEED ? 1 : Number(SYNCLINE_SEEDS);

// Most of a run's time would be spent in fsync.
if (existsSync("/dev/shm")) process.env.TMPDIR = "/dev/shm";

// The scripts move list elements on purpose.
const { warn } = console;
console.warn = (line) => line.includes("use an OrderedList") || warn(line);

const failed = [];
const totals = { edits: 0, saved: 0, resumed: 0, files: 0 };

async function play(seed) {
  const run = new PeerRun(seed);
  try {
    await run.play();
  } catch (error) {
    failed.push(seed);
    console.log(`seed ${seed}: ${error instanceof Fault ? error.message : error.stack}\n${describe(run.setup, run.script)}`);
    if (SYNCLINE_SEED) for (const { name, log } of run.peers) console.log(`${name} logged:\n${log}`);
    console.log(`  repeat: SYNCLINE_SEED=${seed} node ${process.argv.slice(1).join(" ")}\n`);
  }
  totals.edits += run.ledger.edits.length - 1;
  totals.files += run.files.all.length;
  totals.saved += run.saved;
  totals.resumed += run.resumed;
}

// A run mostly waits for the peers' timers, so two go at once.
let next = first;
await Promise.all([1, 2].map(async () => {
  while (next < first + count) await play(next++);
}));
const passed = `${count - failed.length} of ${count} seeds passed, from ${first}`;
console.log(`peers: ${passed}; ${totals.edits} edits, ${totals.saved} of them saved before a kill, ${totals.resumed} changes resumed, ${totals.files} files${failed.length > 0 ? `; failed: ${failed.join(" ")}` : ""}`);
process.exit(failed.length > 0 ? 1 : 0);
