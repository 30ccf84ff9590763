// Follows the runbook's rehearsal beside a production hub that keeps running.
//
//     node tests/docs/production.test.mjs build/release/syncline
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import { freePorts } from "../e2e/support/free_ports.mjs";
import { Reader } from "./reader.mjs";
import { readSteps } from "./steps.mjs";

const [hubPort, rehearsalPort] = await freePorts(2);
const page = readFileSync(new URL("../../docs/guides/runbook.md", import.meta.url), "utf8");
const section = page.split(/^## /m).find((text) => text.startsWith("Rehearse a restore\n"));
const steps = readSteps(section.replace(/\b4456\b/g, rehearsalPort).replace("/var/lib/syncline", "syncline-data"));
const read = steps.find(({ code }) => code?.startsWith("syncline get"));
const shell = (code) => ({ language: "sh", code });

/** Returns a reader whose SYNCLINE_HUB names the running production hub. */
async function operator(t) {
  const reader = new Reader({ hubPort });
  t.after(() => reader.close());
  await reader.hub();
  return reader;
}

test("the rehearsal works a second time, and then shows the second backup", async (t) => {
  const reader = await operator(t);
  for (const day of ["Monday", "Tuesday"]) {
    // It is no valid URL, so a command that uses it fails.
    await reader.run(shell(`export SYNCLINE_CLUSTER=unused; date() { echo ${day}; }`));
    await reader.follow(steps.slice(0, steps.indexOf(read)));
    assert.equal(await reader.run(read), `"${day}"\n`);
    await reader.follow(steps.slice(steps.indexOf(read) + 1));
  }
});

test("the rehearsal fails when the restored hub is not running", async (t) => {
  const reader = await operator(t);
  await reader.run(steps[0]);
  await reader.fails(read);
  await reader.fails(shell(read.code.replace(rehearsalPort, hubPort)));
});
