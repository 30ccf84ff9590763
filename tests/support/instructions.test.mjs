// The verdict of bench/instructions.mjs, with a stand-in for Valgrind that reports a given count.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import test from "node:test";
import { fileURLToPath } from "node:url";

const SCRIPT = fileURLToPath(new URL("../../bench/instructions.mjs", import.meta.url));

test("instruction counts fail only if they rise by more than 3 %", (t) => {
  const cwd = mkdtempSync(join(tmpdir(), "syncline-instructions-"));
  t.after(() => rmSync(cwd, { recursive: true }));
  for (const folder of ["bench", "src"]) mkdirSync(join(cwd, folder));
  writeFileSync(join(cwd, "src/crdt"), "");
  writeFileSync(join(cwd, "syncline"), "");
  writeFileSync(join(cwd, "valgrind"), `#!/bin/sh\necho '{"text_ok": true}'; echo "Collected : $COUNT" >&2\n`, { mode: 0o755 });
  const measure = (COUNT, ...more) =>
    spawnSync(process.execPath, [SCRIPT, "syncline", ...more], { cwd, env: { PATH: cwd, COUNT }, encoding: "utf8" });

  assert.equal(measure(1000, "--renew").status, 0);
  for (const [count, status, verdict] of [[1029, 0, "same"], [1031, 1, "MORE"], [500, 0, "fewer"]]) {
    const result = measure(count);
    assert.equal(result.status, status, result.stdout + result.stderr);
    assert.match(result.stdout, new RegExp(`^${verdict} +hub_update`, "m"));
  }
});
