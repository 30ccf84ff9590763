// Checks the installed C API against the declarations in c-abi-1.
//
//     node tests/release/c_abi.mjs build/release/syncline
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { install } from "../e2e/support/installed.mjs";
import { output, repository } from "../install/support.mjs";

const prefix = install();
const frozen = join(repository, "tests/release/c-abi-1");
const names = readFileSync(join(frozen, "abi.h"), "utf8").match(/\bsyncline_\w+(?=\()/g);
const compile = (...flags) => output("cc", ["-std=c11", "-Wall", "-Werror", join(frozen, "program.c"), ...flags]);

test("the header has the same signatures, constants and layout", () => {
  compile("-fsyntax-only", "-include", join(prefix, "include/syncline.h"));
});

test("a program that was compiled with the first header links and runs", () => {
  const program = join(prefix, "program");
  compile(...names.map((name) => `-Wl,--require-defined=${name}`), `-L${prefix}/lib`, "-lsyncline-c", "-o", program);
  assert.match(output("readelf", ["--dynamic", program]), /\[libsyncline-c\.so\.1\]/);
  output(program, [], { env: { LD_LIBRARY_PATH: join(prefix, "lib") } });
});
