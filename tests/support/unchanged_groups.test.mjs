// Which slow tests .ci/unchanged_groups.sh leaves out, in a small repository with the project's groups.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import test from "node:test";
import { fileURLToPath } from "node:url";

const REPOSITORY = fileURLToPath(new URL("../..", import.meta.url));
const TESTS = ["e2e.cluster_moves", "e2e.js_todo", "instructions.main_jobs", "install.git", "e2e.browser_peer", "release.c_abi"];

/** Returns the script's result in a repository in which `change(git, write)` has followed the base commit. */
function after(t, change) {
  const cwd = mkdtempSync(join(tmpdir(), "syncline-groups-"));
  t.after(() => rmSync(cwd, { recursive: true }));
  const git = (...args) => execFileSync("git", ["-c", "user.name=Test", "-c", "user.email=test@example.org", ...args], { cwd, encoding: "utf8", stdio: "pipe" });
  const write = (file, text = "changed") => {
    mkdirSync(dirname(join(cwd, file)), { recursive: true });
    writeFileSync(join(cwd, file), text);
    git("add", "--all");
    git("commit", "--message=Change");
  };
  for (const path of [".ci", "tools/changed_files.sh"]) cpSync(join(REPOSITORY, path), join(cwd, path), { recursive: true });
  git("init");
  write("src/cluster/router.cpp", "first");
  write(".ci/base.txt", git("rev-parse", "HEAD"));
  change(git, write);
  return spawnSync(join(cwd, ".ci/unchanged_groups.sh"), { encoding: "utf8" });
}

function leftOut({ status, stdout }) {
  assert.equal(status, 0);
  return stdout.trim() === "" ? [] : TESTS.filter((name) => new RegExp(stdout.trim()).test(name));
}

test("a group runs if one of its files has changed or has moved away", (t) => {
  assert.deepEqual(leftOut(after(t, () => {})), TESTS.slice(0, 3));
  assert.deepEqual(leftOut(after(t, (_git, write) => write("src/cluster/router.cpp"))), TESTS.slice(1, 3));
  assert.deepEqual(leftOut(after(t, (git) => git("mv", "src/cluster", "src/other"))), TESTS.slice(1, 3));
});

test("all groups run if a shared helper has changed", (t) => {
  assert.deepEqual(leftOut(after(t, (_git, write) => write("tests/support/until.mjs"))), []);
});

test("an unknown base commit is an error", (t) => {
  const { status, stdout, stderr } = after(t, (_git, write) => write(".ci/base.txt", "0123abcd\n"));
  assert.deepEqual([status, stdout], [1, ""]);
  assert.match(stderr, /lacks the commit 0123abcd/);
});

test("each path of a group exists", () => {
  const lines = readFileSync(join(REPOSITORY, ".ci/groups.txt"), "utf8").match(/^\w.*/gm);
  const paths = lines.flatMap((line) => line.split(/ +/).slice(2));
  execFileSync("git", ["ls-files", "--error-unmatch", "--", ...paths], { cwd: REPOSITORY, stdio: "pipe" });
});
