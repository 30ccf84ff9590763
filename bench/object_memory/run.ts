// Measures a hub's peak resident memory over the size of its one object. The object is written through REST
// in strings of 1 MiB. A new hub then opens it, to describe it and to read one string.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { withFolder } from "../lib/hub_process.js";
import { median } from "../lib/median.mjs";
import { parseOptions, SYNCLINE } from "../lib/options.js";
import { Process } from "../lib/process.js";
import { targetTable } from "../lib/table.js";

const MIB = 1 << 20;
const STRINGS = 96;
const TARGETS = { written: 2.2, opened: 1.7 };
const CONTENTS = {
  "repeated letters": () => "a".repeat(MIB),
  "random base64": () => randomBytes(0.75 * MIB).toString("base64"),
};

const given = parseOptions({ rounds: 3, syncline: SYNCLINE });
const report = targetTable();

type Request = [method: string, path: string, body?: unknown];

async function peakOf(folder: string, requests: Request[]): Promise<number> {
  const hub = new Process([given.syncline, "hub", "--listen", "127.0.0.1:0", "--threads", "2", "--data", folder]);
  try {
    const objects = `http://${await hub.address()}/api/v1/objects`;
    for (const [method, path, body] of requests) {
      const response = await fetch(objects + path, { method, body: JSON.stringify(body) });
      assert.ok(response.ok, await response.text());
    }
    const [, kib] = /VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${hub.pid}/status`, "utf8"))!;
    return Number(kib) / 1024 / STRINGS;
  } finally {
    await hub.end("SIGTERM");
  }
}

for (const [content, draw] of Object.entries(CONTENTS)) {
  const writes = Array.from({ length: STRINGS }, (_, key): Request => ["PUT", `/big/data/k${key}`, draw()]);
  const peaks = { written: [] as number[], opened: [] as number[] };
  for (let round = 0; round < given.rounds; round++) {
    await withFolder(async (folder) => {
      peaks.written.push(await peakOf(folder, [["POST", "", { url: "big", access: "open" }], ...writes, ["GET", "/big"]]));
      peaks.opened.push(await peakOf(folder, [["GET", "/big"], ["GET", "/big/data/k0"]]));
    });
  }
  for (const phase of ["written", "opened"] as const) {
    const peak = median(peaks[phase]);
    const rounds = peaks[phase].map((one) => one.toFixed(2)).join(", ");
    report(`${STRINGS} MiB of ${content}, ${phase}`, `${peak.toFixed(2)}× (${rounds})`, `at most ${TARGETS[phase]}×`, peak <= TARGETS[phase]);
  }
}
