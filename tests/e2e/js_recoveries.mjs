// Runs tests/conformance/recoveries.json with the JavaScript client, against a real hub.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import { recover } from "../conformance/recover.mjs";
import { startHub, syncer } from "./support.mjs";

const { cases } = JSON.parse(readFileSync(new URL("../conformance/recoveries.json", import.meta.url), "utf8"));
const hub = await startHub();
const owner = syncer(hub, "owner");
test.after(async () => {
  await owner.close();
  await hub.stop();
});

for (const script of cases) {
  for (const mode of ["in memory", "with a storage", "after a restart"]) {
    test(`${script.name}, ${mode}`, async () => {
      const reasons = new Set(script.rejected.map(({ reason }) => reason));
      assert.deepEqual(await recover(hub, owner, script, mode), { content: script.content, reasons });
    });
  }
}
