// The ledger: a seeded test that no edit is lost to another write. README.md explains it.
//
//     node tests/ledger/ledger.mjs SYNCLINE PROFILE [CPP-WRITER]
//     node tests/ledger/ledger.mjs SYNCLINE FILE.jsonl [CPP-WRITER]
import { realNow } from "./world/clock.mjs"; // first: it replaces the timers
import { appendFileSync, existsSync, readFileSync } from "node:fs";
import { dirname } from "node:path";
import process from "node:process";
import { Fault } from "./model.mjs";
import { PROFILES, setupOf } from "./profiles.mjs";
import { Run } from "./run.mjs";
import { describe, shrink } from "./script.mjs";
import { Hub } from "./world/hub.mjs";
import { WriterProcess } from "./writers/program.mjs";

/** The hub, C++ and Python draw their own client IDs, so a race may need several runs to go the same way. */
const ATTEMPTS = 3;

const tree = dirname(process.argv[2]);
const [profileName, cppProgram = `${tree}/tests/ledger/ledger_writer`] = process.argv.slice(3);
const profile = PROFILES[profileName];
if (!profile && !profileName?.endsWith(".jsonl")) {
  console.error(`usage: node ${process.argv[1]} SYNCLINE ${Object.keys(PROFILES).join("|")}|FILE.jsonl [CPP-WRITER]`);
  process.exit(2);
}
const { SYNCLINE_SEED, SYNCLINE_FIRST_SEED = 1, SYNCLINE_SEEDS = 40, SYNCLINE_SHRINK_SECONDS = 30, SYNCLINE_LEDGER_KEEP } = process.env;
const first = Number(SYNCLINE_SEED ?? SYNCLINE_FIRST_SEED);
const count = SYNCLINE_SEED ? 1 : Number(SYNCLINE_SEEDS);
const without = process.env.SYNCLINE_LEDGER_WITHOUT?.split(",") ?? [];
if (without.some((kind) => kind && !["c", "cpp", "python"].includes(kind))) {
  console.error(`invalid SYNCLINE_LEDGER_WITHOUT "${without}": expected c, cpp or python, or several with commas`);
  process.exit(2);
}

// Most of a run's time would be spent in fsync.
if (existsSync("/dev/shm")) process.env.TMPDIR = "/dev/shm";
const runs = profile
  ? Array.from({ length: count }, (_, n) => ({ setup: setupOf(profile, first + n, without) }))
  : readFileSync(profileName, "utf8").trim().split("\n").map((line) => JSON.parse(line));
const someRunHas = (feature) => runs.some(({ setup }) => setup.features.includes(feature));
const hub = await new Hub({ hasTokens: someRunHas("lost grants"), hasTenants: someRunHas("full tenants") }).start();
const processes = new Map();

const COMMANDS = {
  cpp: [cppProgram],
  c: ["build/python/bin/python", "-B", "tests/ledger/c_writer.py", `${tree}/clients/c/libsyncline-c.so`],
  // packaging/wheel.sh installs the client beside the command.
  python: ["env", `PYTHONPATH=${tree}/python/site`, "build/python/bin/python", "tests/ledger/writer.py"],
};

function processOf(name, kind) {
  if (processes.get(name)?.ended) processes.get(name).stop();
  if (!processes.has(name) || processes.get(name).ended) processes.set(name, new WriterProcess(COMMANDS[kind]));
  return processes.get(name);
}

/** The first exception that a client has thrown outside any call of the current run. */
let uncaught = null;
for (const name of ["uncaughtException", "unhandledRejection"]) process.on(name, (error) => (uncaught ??= error));

/** Returns `{ setup, script, fault }` from the first of `attempts` runs that fails, or null. */
async function findFault(setup, attempts, script) {
  for (let attempt = 0; attempt < attempts; attempt++) {
    const run = new Run(setup, hub, processOf);
    uncaught = null;
    const thrown = await run.play(script).then(() => null, (error) => error);
    const error = uncaught ?? thrown;
    if (error) return { setup, script: run.script, fault: error instanceof Fault ? error : new Fault("exception", error.stack) };
  }
  return null;
}

async function report(found) {
  const deadline = realNow() + SYNCLINE_SHRINK_SECONDS * 1000;
  const { kind } = found.fault;
  for (const attempts of [1, ATTEMPTS]) {
    found = await shrink(found, async (setup, script) => {
      const again = realNow() < deadline ? await findFault(setup, attempts, script) : null;
      return again?.fault.kind === kind ? again : null;
    });
  }
  const { setup, script, fault } = found;
  console.log(`seed ${setup.seed}: ${fault.message}\n${describe(setup, script)}`);
  if (profile) console.log(`  repeat: SYNCLINE_SEED=${setup.seed} node ${process.argv.slice(1).join(" ")}\n`);
  if (SYNCLINE_LEDGER_KEEP) appendFileSync(SYNCLINE_LEDGER_KEEP, `${JSON.stringify({ setup, script })}\n`);
}

const failed = [];
for (const { setup, script } of runs) {
  const found = await findFault(setup, script ? ATTEMPTS : SYNCLINE_SEED ? ATTEMPTS * 3 : 1, script);
  if (!found) continue;
  failed.push(setup.seed);
  await report(found);
}
const passed = `${runs.length - failed.length} of ${runs.length} ${profile ? `seeds passed, from ${first}` : "scripts passed"}`;
console.log(`${profileName}: ${passed}${failed.length > 0 ? `; failed: ${failed.join(" ")}` : ""}`);
for (const each of processes.values()) each.stop();
await hub.stop();
process.exit(failed.length > 0 ? 1 : 0);
