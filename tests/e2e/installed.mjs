// The build under test as its users get it: installed into a temporary prefix.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { dirname } from "node:path";
import { command, temporaryDirectory } from "./support.mjs";

function cmake(...args) {
  const { status, stdout, stderr, error } = spawnSync("cmake", args, { encoding: "utf8" });
  assert.equal(status, 0, `cmake ${args.join(" ")}\n${error ?? stdout + stderr}`);
}

/** Installs the build tree that holds the command under test. Returns the prefix. */
export function install() {
  const prefix = temporaryDirectory();
  cmake("--install", dirname(command), "--prefix", prefix);
  return prefix;
}

/** Builds the CMake project in `source` against the Syncline in `prefix`. Returns the build directory. */
export function buildProject(source, prefix) {
  const build = temporaryDirectory();
  cmake("-S", source, "-B", build, `-DCMAKE_PREFIX_PATH=${prefix}`);
  cmake("--build", build);
  return build;
}
