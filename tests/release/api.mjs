// Builds a release's api.cpp and api.c against the installed Syncline, and runs them.
//
//     node tests/release/api.mjs build/release/syncline tests/release/COMMIT
import assert from "node:assert/strict";
import { join } from "node:path";
import test from "node:test";
import { buildProject, install } from "../e2e/support/installed.mjs";
import { output } from "../install/support.mjs";

const release = process.argv[3];
const prefix = install();

test("the released C++ program builds and passes", () => {
  assert.match(output(join(buildProject(release, prefix), "api")), /^api\.cpp: [1-9]\d* passed, 0 failed$/m);
});

test("the released C program builds and passes", () => {
  const program = join(prefix, "api");
  output("cc", ["-std=c99", join(release, "api.c"), `-I${prefix}/include`, `-L${prefix}/lib`, "-lsyncline-c", "-o", program]);
  assert.match(output(program, [], { env: { LD_LIBRARY_PATH: join(prefix, "lib") } }), /^api\.c: [1-9]\d* passed, 0 failed$/m);
});
