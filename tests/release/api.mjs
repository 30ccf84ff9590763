// Builds a release's api.cpp against the installed Syncline, and runs it. With --hub, it runs it again with a hub's URL.
//
//     node tests/release/api.mjs build/release/syncline tests/release/COMMIT [--hub]
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { join } from "node:path";
import test from "node:test";
import { promisify } from "node:util";
import { buildProject, install } from "../e2e/support/installed.mjs";
import { startHub } from "../e2e/support/support.mjs";

const program = join(buildProject(process.argv[3], install()), "api");

async function passes(...args) {
  const { stdout } = await promisify(execFile)(program, args);
  assert.match(stdout, /^api(\.cpp)?: [1-9]\d* passed, 0 failed$/m);
}

test("the released C++ API works when a syncer hosts the objects", () => passes());

if (process.argv[4] === "--hub") {
  test("the released C++ API works through a hub", async (t) => {
    const hub = await startHub();
    t.after(() => hub.stop());
    await passes(hub.url);
  });
}
