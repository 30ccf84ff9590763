// When tools/skip_passed.py runs a check, and when it does not.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import test from "node:test";
import { fileURLToPath } from "node:url";

const SCRIPT = fileURLToPath(new URL("../../tools/skip_passed.py", import.meta.url));

/** Returns a function that runs a check in a new clone. Its calls share a cache, which begins empty. */
function checker(t) {
  const cache = mkdtempSync(join(tmpdir(), "syncline-skip-passed-"));
  t.after(() => rmSync(cache, { recursive: true }));
  return ({ header = "int a;", flag = "-O0", script = "true" } = {}) => {
    const cwd = mkdtempSync(join(cache, "clone-"));
    writeFileSync(join(cwd, "unit.cpp"), `#include "${cwd}/a b.hpp"`);
    writeFileSync(join(cwd, "a b.hpp"), header);
    const input = `unit.o: unit.cpp \\\n ${cwd}/a\\ b.hpp\n`;
    const command = [SCRIPT, "sh", "-c", `echo ran; ${script}`, `-I${cwd}`, flag];
    const { status, stdout } = spawnSync("python3", command, { cwd, input, env: { ...process.env, XDG_CACHE_HOME: cache } });
    return `${stdout.length > 0 ? "ran" : "skipped"} ${status}`;
  };
}

test("a check that has passed is skipped in another clone, until an input or a flag changes", (t) => {
  const check = checker(t);
  const results = [check(), check(), check({ header: "int a; // NOLINT" }), check({ flag: "-O2" }), check()];
  assert.deepEqual(results, ["ran 0", "skipped 0", "ran 0", "ran 0", "skipped 0"]);
});

test("a check that has failed runs again", (t) => {
  const check = checker(t);
  assert.deepEqual([check({ script: "false" }), check({ script: "false" })], ["ran 1", "ran 1"]);
});

test("a check whose input was edited meanwhile runs again", (t) => {
  const [check, script] = [checker(t), "echo >>unit.cpp"];
  assert.deepEqual([check({ script }), check({ script })], ["ran 0", "ran 0"]);
});
