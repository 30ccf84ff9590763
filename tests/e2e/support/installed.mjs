// The build under test as its users get it: installed into a temporary prefix.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { cpSync, mkdtempSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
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

/** Returns CMake's arguments for using the compiler cache, if there is one, in a build whose files are all below `base`. */
export function cachedBelow(base) {
  const launcher = fileURLToPath(new URL("../../../tools/cached_compile.sh", import.meta.url));
  return spawnSync("ccache", ["--version"]).status === 0 ? [`-DCMAKE_CXX_COMPILER_LAUNCHER=${launcher};ccache;${base}`] : [];
}

/** Builds the CMake project in `source` against the Syncline in `prefix`. Returns the build directory. */
export function buildProject(source, prefix) {
  // Below the prefix, the relative paths are the same in every run, which the compiler cache needs.
  const project = mkdtempSync(join(prefix, "project-"));
  const build = join(project, "build");
  cpSync(source, project, { recursive: true });
  cmake("-S", project, "-B", build, `-DCMAKE_PREFIX_PATH=${prefix}`, ...cachedBelow(prefix));
  cmake("--build", build);
  return build;
}
