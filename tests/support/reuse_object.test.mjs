// When tools/reuse_object.py copies the object of a small CMake project, and when it compiles.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "node:test";
import { fileURLToPath } from "node:url";

const SCRIPT = fileURLToPath(new URL("../../tools/reuse_object.py", import.meta.url));
const PROJECT = `cmake_minimum_required(VERSION 3.25)
project(Sample CXX)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
add_executable(main main.cpp)
set_target_properties(main PROPERTIES UNITY_BUILD ON)`;
const headerWith = (answer) => `constexpr int kAnswer = ${answer};`;

const work = mkdtempSync(join(tmpdir(), "syncline-reuse-object-"));
test.after(() => rmSync(work, { recursive: true }));

/** Builds and runs the project in a new folder, with the objects of the one in `other`. */
function build({ other, answer = 1, added = 0 } = {}) {
  const cwd = mkdtempSync(join(work, "clone-"));
  const cmake = (...args) => execFileSync("cmake", args, { cwd, encoding: "utf8", stdio: "pipe" });
  writeFileSync(join(cwd, "CMakeLists.txt"), PROJECT);
  if (answer !== null) writeFileSync(join(cwd, "header.hpp"), headerWith(answer));
  writeFileSync(join(cwd, "main.cpp"), '#include "header.hpp"\nint main() { return kAnswer + ADDED; }');
  const launcher = other ? ["python3", "-B", SCRIPT, cwd, `${cwd}/build`, other, `${other}/build`] : [];
  cmake("-B", "build", "-G", "Ninja", `-DCMAKE_CXX_COMPILER_LAUNCHER=${launcher.join(";")}`, `-DCMAKE_CXX_FLAGS=-DADDED=${added}`);
  const reused = /^reused /m.test(cmake("--build", "build"));
  return { cwd, result: { answer: spawnSync(join(cwd, "build/main")).status, reused } };
}

const other = build().cwd;

test("an object is reused only if its headers and flags are equal", () => {
  assert.deepEqual(build({ other }).result, { answer: 1, reused: true });
  assert.deepEqual(build({ other, answer: 2 }).result, { answer: 2, reused: false });
  assert.deepEqual(build({ other, added: 2 }).result, { answer: 3, reused: false });
});

test("a header that only the other build has fails the build", () => {
  assert.throws(() => build({ other, answer: null }), { stdout: /header\.hpp.*(No such file|not found)/ });
});

test("an object that is older than its header is not reused", () => {
  const [header, later] = [join(other, "header.hpp"), new Date(Date.now() + 60_000)];
  writeFileSync(header, headerWith(2));
  utimesSync(header, later, later);
  assert.deepEqual(build({ other, answer: 2 }).result, { answer: 2, reused: false });
});
