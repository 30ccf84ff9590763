// Helpers of the install tests.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { cpSync } from "node:fs";
import { cpus } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

export const repository = fileURLToPath(new URL("../..", import.meta.url));
export const jobs = String(Math.max(cpus().length, 1));

/** Runs a program to its end and returns the result of spawnSync. `options.env` adds to the environment. */
export function attempt(program, args, { env = {}, ...options } = {}) {
  return spawnSync(program, args, { encoding: "utf8", maxBuffer: 1 << 28, env: { ...process.env, ...env }, ...options });
}

/** Runs a program that must succeed, and returns its standard output. */
export function output(program, args = [], options = {}) {
  const { status, error, stdout, stderr } = attempt(program, args, options);
  assert.equal(status, 0, `${program} ${args.join(" ")}: ${error ?? ""}\n${stdout}${stderr}`);
  return stdout;
}

/** Copies the files under `path` that git does not ignore, with uncommitted changes, to the same path in `target`. */
export function copySources(path, target) {
  const list = (...flags) => output("git", ["ls-files", "-z", ...flags, "--", path], { cwd: repository }).split("\0");
  const deleted = new Set(list("--deleted"));
  for (const file of list("--cached", "--others", "--exclude-standard")) {
    if (file && !deleted.has(file)) cpSync(join(repository, file), join(target, file));
  }
}

/** Runs a build of examples/hello, which has the demo's three flows: share, change by the owner, change by a subscriber. */
export function checkHello(program, env = {}) {
  const lines = output(program, [], { env }).trimEnd().split("\n");
  assert.equal(lines.length, 4, lines.join("\n"));
  assert.equal(lines[0], 'Bob subscribed to {"title":"Plan"}');
  assert.equal(lines[1], 'Bob sees: update /title "Plan" -> "Plan B" by hyperty://example.org/alice');
  assert.match(lines[2], /^Bob sees: add \/done .*true by hyperty:\/\/example.org\/bob/);
  assert.equal(lines[3], 'Alice has "Plan B", done: true');
}

/** Builds examples/hello as `program` with the flags that pkg-config gives for the library directory `libdir`. */
export function buildHelloWithPkgConfig(libdir, program) {
  const env = { PKG_CONFIG_PATH: join(libdir, "pkgconfig") };
  const flags = output("pkg-config", ["--cflags", "--libs", "syncline"], { env }).trim().split(/\s+/);
  output("g++", ["-std=c++20", "-s", join(repository, "examples/hello/main.cpp"), ...flags, "-o", program]);
}
