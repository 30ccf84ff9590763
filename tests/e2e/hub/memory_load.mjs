// A hub with 256 MiB serves ten times as much data for SYNCLINE_LOAD_SECONDS, and loses no acknowledged write.
// SYNCLINE_MEMORY_LIMIT is "data" or "as" for that rlimit, "config", or the folder of an empty cgroup that has this limit.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import process from "node:process";
import test from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { noise, succeeds } from "../support/space_support.mjs";
import { command, killChildren, startHub, temporaryDirectory } from "../support/support.mjs";
import { metricOf, storeTables, unlessShort } from "../support/tables.mjs";
import { MIB } from "../support/volume.mjs";
import { writeConfig } from "../support/webhook_receiver.mjs";

const { SYNCLINE_LOAD_SECONDS = 600, SYNCLINE_MEMORY_LIMIT: KIND = "data", SYNCLINE_FIRST_SEED = 1 } = process.env;
const [LIMIT, TABLES, CLIENTS] = [256 * MIB, 520, 6];
const WRAPPERS = { config: [], data: ["prlimit", `--data=${LIMIT}`, "--core=0"], as: ["prlimit", `--as=${LIMIT}`, "--core=0"] };
const through = WRAPPERS[KIND] ?? ["sh", "-c", 'echo $$ > "$0/cgroup.procs" && exec "$@"', KIND];

let state = Number(SYNCLINE_FIRST_SEED);
const below = (count) => (state = (state * 48271) % 2147483647) % count;
const mibOf = (hub, field) => new RegExp(`${field}:\\s*(\\d+)`).exec(readFileSync(`/proc/${hub.child.pid}/status`, "utf8"))[1] >> 10;

test.after(killChildren);

test("a small hub lives through a mixed load, and returns its memory", async () => {
  const data = temporaryDirectory();
  const start = (limits, wrapper) => startHub({ data, through: wrapper, more: ["--threads", "2", "--config", writeConfig({ history: ["**"], limits })] });
  let hub = await start({ memory_bytes: 4 * LIMIT });
  await storeTables(hub, TABLES);
  await hub.stop();
  hub = await start(KIND === "config" ? { memory_bytes: LIMIT } : {}, through);
  assert.equal(await metricOf(hub, "memory_limit_bytes"), LIMIT);
  const before = mibOf(hub, "VmRSS");

  const acknowledged = [];
  async function write(table, value) {
    const path = `${table}/data/key${below(1e9)}`;
    if (await unlessShort(hub, "PUT", path, value)) acknowledged.push([path, value]);
  }
  const steps = [
    (table) => unlessShort(hub, "GET", `${table}/data/rows/0/name`),
    (table) => unlessShort(hub, "GET", `${table}/data`),
    (table) => unlessShort(hub, "GET", `${table}/update`),
    (table) => write(table, noise(20)),
    (table) => write(table, noise(below(8) === 0 ? 400_000 : 2000)),
    (table) => unlessShort(hub, "POST", `${table}/revert`, { at: 1, only: ["/rows"] }),
    (table) => unlessShort(hub, "PUT", `${table}/schema`, { schema: { required: ["rows"], title: noise(8) }, operations: [{ op: "set", pointer: "/migrated", value: noise(8) }] }),
  ];
  let requests = 0;
  const end = Date.now() + SYNCLINE_LOAD_SECONDS * 1000;
  const client = async () => {
    for (; Date.now() < end; requests++) await steps[below(steps.length)](`/table${below(TABLES)}`);
  };
  await Promise.all(Array.from({ length: CLIENTS }, client));
  const [peak, refusals] = [mibOf(hub, "VmHWM"), await metricOf(hub, "memory_refusals_total")];
  await sleep(60_000);
  const added = mibOf(hub, "VmRSS") - before;
  console.log(`${requests} requests, ${refusals} refused; resident: ${before} MiB at the start, ${peak} at the peak, ${added} more a minute later`);
  assert.ok(peak * MIB <= LIMIT);
  assert.ok(refusals < requests / 2);

  await hub.stop("SIGKILL");
  hub = await start({ memory_bytes: 4 * LIMIT });
  for (const [path, value] of acknowledged.sort()) assert.equal((await succeeds(hub, "GET", path)).json, value);
  await hub.stop();
  // Without a deadline, since it reads all the data.
  assert.equal(spawnSync(command, ["check", "--data", data]).status, 0);
  assert.ok(added <= 20);
});
