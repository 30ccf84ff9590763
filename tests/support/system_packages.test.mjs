// tools/system_packages.sh on a PATH that has only chosen programs, and a stand-in for apt-get or none.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import process from "node:process";
import test from "node:test";
import { fileURLToPath } from "node:url";

const SCRIPT = fileURLToPath(new URL("../../tools/system_packages.sh", import.meta.url));
const [BASH, ENV] = ["bash", "env"].map((name) => execFileSync("sh", ["-c", `command -v ${name}`], { encoding: "utf8" }).trim());
const OLD_BOOST = "include/boost/version.hpp";

/** A system with this machine's compiler and libraries, and without dpkg or apt. */
function system(t) {
  const root = mkdtempSync(join(tmpdir(), "syncline-system-"));
  t.after(() => rmSync(root, { recursive: true }));
  const write = (path, text) => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text, { mode: 0o755 });
  };
  const program = (name, body) => write(`bin/${name}`, `#!/bin/sh\nPATH=$REAL_PATH\n${body}\n`);
  for (const name of ["cmake", "ninja", "node", "npm", "python3", "sort", "tail"]) program(name, `exec ${name} "$@"`);
  program("c++", `exec ${process.env.CXX || "c++"} "$@"`);
  program("id", "echo 0");
  write("bin/env", `#!/bin/sh\nexec ${ENV} "$@"\n`);
  const prefixes = [root, process.env.CMAKE_PREFIX_PATH].filter(Boolean).join(":");
  const env = { ...process.env, CXX: "", PATH: join(root, "bin"), REAL_PATH: process.env.PATH, CMAKE_PREFIX_PATH: prefixes };
  const setUp = (target) => {
    const { status, stdout, stderr } = spawnSync(BASH, [SCRIPT, target], { cwd: root, env, encoding: "utf8" });
    return { status, output: stdout + stderr };
  };
  return { root, write, program, setUp };
}

test("without apt, the set-up goes on if the compiler and the libraries are there", (t) => {
  assert.deepEqual(system(t).setUp("build"), { status: 0, output: "" });
});

test("without apt, the set-up names what is missing or too old", (t) => {
  const { root, write, program, setUp } = system(t);
  write(OLD_BOOST, "#define BOOST_VERSION 107400\n");
  program("cmake", "echo cmake version 3.9.6");
  rmSync(join(root, "bin/ninja"));
  const { status, output } = setUp("build");
  assert.equal(status, 1);
  assert.match(output, /^setup: install .*\n {2}CMake 3.25 or later\n {2}Ninja\n {2}Boost 1.81 or later\n$/);
});

test("a missing compiler does not make the libraries seem missing", (t) => {
  const { root, setUp } = system(t);
  rmSync(join(root, "bin/c++"));
  assert.match(setUp("build").output, /^setup: install .*\n {2}a C\+\+20 compiler .*\n$/);
});

test("a program that only single tests use is named, and the set-up goes on", (t) => {
  const { status, output } = system(t).setUp("test-all");
  assert.equal(status, 0);
  assert.match(output, /^ {2}Chromium$/m);
  assert.doesNotMatch(output, /clang|MinGW/);
});

test("make test needs nothing but the build's dependencies, GoogleTest and Python", (t) => {
  assert.deepEqual(system(t).setUp("test"), { status: 0, output: "" });
});

test("no target installs a package that starts a server", (t) => {
  const { root, program, setUp } = system(t);
  program("apt-get", 'echo "$@" >>calls');
  for (const target of ["sanitize", "bench"]) setUp(target);
  const calls = readFileSync(join(root, "calls"), "utf8");
  assert.match(calls, /valgrind[^]*redis-tools/);
  assert.doesNotMatch(calls, /nginx|-server/);
});

test("apt is asked only for what is missing, under any release's name", (t) => {
  const { root, write, program, setUp } = system(t);
  write(OLD_BOOST, "#define BOOST_VERSION 107400\n");
  program("apt-get", `echo "$@" >>calls; rm ${OLD_BOOST}`);
  assert.equal(setUp("build").status, 0);
  assert.deepEqual(setUp("build"), { status: 0, output: "" });
  const calls = readFileSync(join(root, "calls"), "utf8");
  assert.equal(calls, "-y -q satisfy --no-install-recommends libboost-dev (>= 1.81) | libboost1.81-dev\n");
});

test("if apt fails, the set-up shows why and names what is missing", (t) => {
  const { write, program, setUp } = system(t);
  write(OLD_BOOST, "#define BOOST_VERSION 107400\n");
  program("apt-get", "echo E: no mirror; exit 100");
  const { status, output } = setUp("build");
  assert.equal(status, 1);
  assert.match(output, /E: no mirror\nsetup: install .*\n {2}Boost 1.81 or later\n$/);
});
