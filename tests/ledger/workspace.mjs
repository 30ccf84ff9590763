// The ledger on a device with many objects: attached files, stored deletions and a kept list.
// README.md explains it.
//
//     node tests/ledger/workspace.mjs SYNCLINE javascript|python|c|cpp [CPP_DEVICE]
import { existsSync } from "node:fs";
import { dirname } from "node:path";
import process from "node:process";
import { startHub, syncer } from "../e2e/support/support.mjs";
import { BrowserDevice, ProgramDevice } from "./workspace/devices.mjs";
import { WorkspaceRun } from "./workspace/run.mjs";
import { WriterProcess } from "./writers/program.mjs";

const [command, language, cppDevice] = process.argv.slice(2);
const { SYNCLINE_SEED, SYNCLINE_FIRST_SEED = 1, SYNCLINE_SEEDS = 10 } = process.env;
const first = Number(SYNCLINE_SEED ?? SYNCLINE_FIRST_SEED);
const count = SYNCLINE_SEED ? 1 : Number(SYNCLINE_SEEDS);

// Most of a run's time would be spent in fsync.
if (existsSync("/dev/shm")) process.env.TMPDIR = "/dev/shm";

// The runs cause rejections on purpose.
const { warn } = console;
console.warn = (line) => line.includes(" was rejected (") || warn(line);

const tree = dirname(command);
const python = (path, ...words) => ["env", `PYTHONPATH=${path}`, "build/python/bin/python", "-B", ...words];
const COMMANDS = {
  cpp: [cppDevice],
  c: python("tests/ledger", "tests/ledger/workspace/c_device.py", `${tree}/clients/c/libsyncline-c.so`),
  python: python(`${tree}/python/site`, "tests/ledger/workspace/device.py"),
};

const hub = await startHub();
const owner = syncer(hub, "alice");
const program = language === "javascript" ? null : new WriterProcess(COMMANDS[language]);
const failed = [];
const totals = new Map();

for (let seed = first; seed < first + count; seed++) {
  const run = new WorkspaceRun(seed, hub, owner, program ? new ProgramDevice(program, seed) : new BrowserDevice());
  try {
    await run.play();
  } catch (error) {
    failed.push(seed);
    console.log(`seed ${seed}: ${error.message}\n  ${run.script.join("\n  ")}`);
    console.log(`  repeat: SYNCLINE_SEED=${seed} node ${process.argv.slice(1).join(" ")}\n`);
  }
  for (const { kind } of run.entries) totals.set(kind, (totals.get(kind) ?? 0) + 1);
}
const work = [...totals].map(([kind, number]) => `${number} of the kind ${kind}`).join(", ");
console.log(`workspace, ${language}: ${count - failed.length} of ${count} seeds passed, from ${first}; ${work}`);
program?.stop();
await hub.stop();
process.exit(failed.length > 0 ? 1 : 0);
