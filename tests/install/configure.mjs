// Properties of the release build that show without compiling.
import assert from "node:assert/strict";
import { mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { temporaryDirectory } from "../e2e/support/support.mjs";
import { attempt, output, repository } from "./support.mjs";

const work = temporaryDirectory();
const build = join(work, "build");
const tools = join(work, "usr/bin");

/** Makes programs of this machine visible to CMake, which sees no others. */
function provide(...programs) {
  mkdirSync(tools, { recursive: true });
  for (const program of programs) symlinkSync(output("which", [program]).trim(), join(tools, program));
}

/** Configures the release preset and returns the commands of a full build. */
function configure(...more) {
  const onlyTools = [`-DCMAKE_FIND_ROOT_PATH=${work}`, "-DCMAKE_FIND_ROOT_PATH_MODE_PROGRAM=ONLY"];
  output("cmake", ["--preset", "release", "-B", build, ...onlyTools, ...more], { cwd: repository, env: { CXX: "" } });
  return output("ninja", ["-C", build, "-t", "commands", "all"]);
}

provide("ninja", "c++", "cc", "ar", "ranlib");
const first = configure();

test("the release build leaves out the simulation", () => {
  assert.match(first, /syncline_crdt/);
  assert.doesNotMatch(first, /syncline_simulation/);
});

test("the release build has no precompiled header, which would hide a missing #include", () => {
  assert.doesNotMatch(first, /cmake_pch/);
});

test("adding the tests changes no command of the product", () => {
  provide("node");
  const withTests = new Set(configure("-DSYNCLINE_TESTS=ON").split("\n"));
  assert.ok([...withTests].some((line) => line.includes("unit_crdt")));
  assert.deepEqual(first.split("\n").filter((line) => !withTests.has(line)), []);
});

test("installing ccache and mold after the first build changes no command", () => {
  assert.doesNotMatch(first, /ccache|=mold/);
  provide("ccache", "mold");
  assert.equal(configure(), first);

  const searchedAgain = configure("-USYNCLINE_CCACHE", "-USYNCLINE_MOLD");
  assert.match(searchedAgain, /bin\/ccache/);
  assert.match(searchedAgain, /-fuse-ld=mold/);
});

test("tests without the command are rejected with the remedy", () => {
  const { status, stderr } = attempt("cmake", ["-S", repository, "-B", join(work, "other"), "-DSYNCLINE_COMMAND=OFF"]);
  assert.notEqual(status, 0);
  assert.match(stderr, /-DSYNCLINE_TESTS=OFF/);
});
