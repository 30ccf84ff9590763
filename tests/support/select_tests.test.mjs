// tools/select_tests.py on a small CMake project with a test of each kind.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import test from "node:test";
import { fileURLToPath } from "node:url";

const repository = fileURLToPath(new URL("../..", import.meta.url));
const root = mkdtempSync(join(tmpdir(), "syncline-select-"));
process.on("exit", () => rmSync(root, { recursive: true }));
const build = join(root, "build");
const log = join(root, "log");

// Each test appends a word to the log.
const files = {
  "CMakeLists.txt": `cmake_minimum_required(VERSION 3.25)
    project(Selection CXX)
    enable_testing()
    add_library(syncline_flags INTERFACE)
    include(${repository}tests/gtest.cmake)
    syncline_test(unit_fruit LABEL unit SOURCES fruit.cpp)
    syncline_test(unit_broken LABEL unit SOURCES broken.cpp)
    add_test(NAME client.build COMMAND sh -c "echo fixture >>${log}")
    set_tests_properties(client.build PROPERTIES FIXTURES_SETUP client)
    add_test(NAME e2e.script COMMAND ${process.execPath} ${root}/script.mjs)
    set_tests_properties(e2e.script PROPERTIES FIXTURES_REQUIRED client ENVIRONMENT "A=1;WORD=plum")
    add_test(NAME python.file COMMAND ${repository}build/python/bin/pytest -q ${root}/test_file.py)`,
  "fruit.cpp": `#include <gtest/gtest.h>
TEST(Fruit, Apple) { EXPECT_EQ(std::system("echo apple >>${log}"), 0); }
TEST(Fruit,
     Pear) { EXPECT_EQ(std::system("echo pear >>${log}"), 0); }`,
  "broken.cpp": "TEST(Broken, DoesNotCompile) {}",
  "script.mjs": `import { appendFileSync } from "node:fs";
import test from "node:test";
test("a fig (dried) stays", () => appendFileSync("${log}", "fig\\n"));
test("another stays", () => appendFileSync("${log}", process.env.WORD + "\\n"));`,
  "test_file.py": ["lime", "kiwi"].map((word) => `def test_${word}(): print("${word}", file=open("${log}", "a"))\n`).join(""),
};
for (const [name, text] of Object.entries(files)) writeFileSync(join(root, name), text);
execFileSync("cmake", ["-S", root, "-B", build, "-G", "Ninja"]);

const select = (pattern) => spawnSync("python3", [`${repository}tools/select_tests.py`, build, pattern], { encoding: "utf8" });

function ran(pattern) {
  writeFileSync(log, "");
  const { status, stdout, stderr } = select(pattern);
  assert.equal(status, 0, stdout + stderr);
  execFileSync("ctest", [], { cwd: join(build, "selected") });
  return readFileSync(log, "utf8").trim().split("\n").sort();
}

test("a selected script runs with its fixture and environment, and nothing is compiled", () => {
  assert.deepEqual(ran("e2e.script"), ["fig", "fixture", "plum"]);
  assert.deepEqual(ran("^python"), ["kiwi", "lime"]);
  assert.equal(existsSync(join(build, "unit_fruit")), false);
});

test("a pattern selects single cases in each language, and builds only their programs", () => {
  assert.deepEqual(ran("Fruit.Pear$|a fig|test_lime"), ["fig", "fixture", "lime", "pear"]);
  assert.deepEqual(ran("unit_fruit"), ["apple", "pear"]);
  assert.deepEqual(ran("--compiled"), ["apple", "pear"]);
});

test("a selection fails if it is empty, invalid or does not compile", () => {
  for (const [pattern, message] of [["melon", /no test matches "melon"/], ["(", /invalid regular expression/], ["Broken", /broken\.cpp/]]) {
    const { status, stdout, stderr } = select(pattern);
    assert.notEqual(status, 0);
    assert.match(stdout + stderr, message);
  }
});
