// tools/cached_compile.sh as the launcher of a small CMake project with a precompiled header.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import test from "node:test";
import { fileURLToPath } from "node:url";

const SCRIPT = fileURLToPath(new URL("../../tools/cached_compile.sh", import.meta.url));
const PROJECT = `cmake_minimum_required(VERSION 3.25)
project(Sample CXX)
add_executable(main main.cpp)
target_precompile_headers(main PRIVATE header.hpp)`;

/** Returns a function that builds and runs the project in a new clone. Its calls share a cache, which begins empty. */
function builder(t) {
  const work = mkdtempSync(join(tmpdir(), "syncline-cached-compile-"));
  t.after(() => rmSync(work, { recursive: true }));
  const env = { PATH: process.env.PATH, CXX: process.env.CXX, CCACHE_DIR: join(work, "cache") };
  return ({ answer = 1, statement = "", flag = "" } = {}) => {
    const cwd = mkdtempSync(join(work, "clone-"));
    const run = (program, ...args) => execFileSync(program, args, { cwd, env, encoding: "utf8", stdio: "pipe" });
    writeFileSync(join(cwd, "CMakeLists.txt"), PROJECT);
    writeFileSync(join(cwd, "header.hpp"), `constexpr int kAnswer = ${answer};`);
    writeFileSync(join(cwd, "main.cpp"), `int main() { ${statement} return kAnswer; }`);
    run("cmake", "-B", "build", "-G", "Ninja", `-DCMAKE_CXX_COMPILER_LAUNCHER=${SCRIPT};ccache;${cwd}`, `-DCMAKE_CXX_FLAGS=-Wall ${flag}`);
    run("ccache", "--zero-stats");
    run("cmake", "--build", "build");
    return { answer: spawnSync(join(cwd, "build/main")).status, cached: /_cache_hit\t1/.test(run("ccache", "--print-stats")) };
  };
}

test("clones share an object, with and without -Werror, until the precompiled header changes", (t) => {
  const build = builder(t);
  assert.deepEqual(build(), { answer: 1, cached: false });
  assert.deepEqual(build({ flag: "-Werror" }), { answer: 1, cached: true });
  assert.deepEqual(build({ answer: 2 }), { answer: 2, cached: false });
});

test("a cached object's warning fails a build with -Werror", (t) => {
  const [build, statement] = [builder(t), "int unused;"];
  build({ statement });
  assert.deepEqual(build({ statement }), { answer: 1, cached: true });
  assert.throws(() => build({ statement, flag: "-Werror" }), { stdout: /error: unused variable/ });
});
