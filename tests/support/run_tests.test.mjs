// How tools/run_tests.sh counts skipped tests, with a stand-in for ctest that writes a given report.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import test from "node:test";
import { fileURLToPath } from "node:url";

const SCRIPT = fileURLToPath(new URL("../../tools/run_tests.sh", import.meta.url));

/** Runs the script on one test that passes and those in `skipped`. */
function runTests(t, skipped, maySkip) {
  const folder = mkdtempSync(join(tmpdir(), "syncline-run-tests-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const testCase = (name, status) => `\t<testcase name="${name}" classname="${name}" time="0" status="${status}">`;
  const report = [
    `<testsuite name="all"\n\ttests="${1 + skipped.length}"\n\tfailures="0"\n\tskipped="${skipped.length}"\n\t>`,
    testCase("e2e.rest", "run"),
    ...skipped.map((name) => testCase(name, "notrun")),
    "</testsuite>",
  ];
  writeFileSync(join(folder, "given.xml"), report.join("\n"));
  writeFileSync(join(folder, "ctest"), '#!/bin/sh\ncp "$2/given.xml" "$2/test-report.xml"\n', { mode: 0o755 });
  const env = { PATH: `${folder}:${process.env.PATH}`, SYNCLINE_MAY_SKIP: maySkip };
  const { status, stdout, stderr } = spawnSync(SCRIPT, [folder], { env, encoding: "utf8" });
  return { status, stdout, stderr };
}

test("skipped tests are named and counted", (t) => {
  const stdout = "skipped: ssb.lan\nskipped: e2e.cluster\n1 passed, 0 failed, 2 skipped\n";
  assert.deepEqual(runTests(t, ["ssb.lan", "e2e.cluster"]), { status: 0, stdout, stderr: "" });
});

test("a test in SYNCLINE_MAY_SKIP may be skipped, or run", (t) => {
  assert.equal(runTests(t, ["ssb.lan"], "e2e.peers_lan ssb.lan").status, 0);
  assert.deepEqual(runTests(t, [], "ssb.lan"), { status: 0, stdout: "1 passed, 0 failed\n", stderr: "" });
});

test("any other skipped test fails the run, even if an allowed name contains its name", (t) => {
  for (const maySkip of ["e2e.peers_lan ssb.lan", ""]) {
    const { status, stderr } = runTests(t, ["e2e.peers"], maySkip);
    assert.equal(status, 1);
    assert.match(stderr, /^e2e.peers was skipped, but is not in SYNCLINE_MAY_SKIP/);
  }
});

test("a new tree starts the slowest test first, and a long run prints its 20 slowest", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "syncline-run-tests-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const names = [...Array.from({ length: 21 }, (_, index) => `quick.${index}`), "install.packages"];
  writeFileSync(join(folder, "CTestTestfile.cmake"), names.map((name) => `add_test(${name} true)\n`).join(""));
  const { stdout } = spawnSync(SCRIPT, [folder, "-j", "2"], { encoding: "utf8" });
  assert.equal(/Start +\d+: (.*)/.exec(stdout)[1], "install.packages");
  assert.match(stdout, /The 20 slowest tests:\n( +\d+ s \S+\n){20}22 passed, 0 failed\n$/);
});
