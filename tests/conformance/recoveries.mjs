// Runs recoveries.json against a hub: with the JavaScript client, and with the Python one, which stands for C++.
//
//     node --test-name-pattern 'counter' tests/conformance/recoveries.mjs build/release/syncline
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import { startHub, syncer, temporaryDirectory } from "../e2e/support/support.mjs";
import { javaScriptWriter, pythonWriter, recover, startPython } from "./recover.mjs";
import { exampleOf } from "./recovery_example.mjs";

const read = (path) => readFileSync(new URL(path, import.meta.url), "utf8");
const { cases } = JSON.parse(read("recoveries.json"));
const hub = await startHub({ data: temporaryDirectory() });
const owner = syncer(hub, "owner", { strictLists: false });
const python = startPython(hub);
test.after(async () => {
  python.stop();
  await owner.close();
  await hub.stop();
});

const WRITERS = {
  "JavaScript in memory": javaScriptWriter(hub, "in memory"),
  "JavaScript with a storage": javaScriptWriter(hub, "with a storage"),
  "JavaScript after a restart": javaScriptWriter(hub, "after a restart"),
  "JavaScript far behind": javaScriptWriter(hub, "after a restart"),
  "Python": pythonWriter(python),
  "Python far behind": pythonWriter(python),
};

/** A report as its reason and the top-level members that it concerns. The clients describe deeper levels differently. */
const summary = (reason, members) => `${reason}: ${[...new Set(members)].sort().join(" ")}`;

function expectedOf({ queued, content, rejected }) {
  const membersOf = (edits) => [edits].flat().flatMap((index) => queued[index].map(([, pointer]) => pointer.split("/")[1]));
  return { content, reports: rejected.map(({ edit, reason, members }) => summary(reason, members ?? membersOf(edit))).sort() };
}

function actualOf({ content, reports }, { unordered, keeps_nothing }) {
  if (keeps_nothing) reports = reports.filter(({ paths }) => paths.length > 0);
  content[unordered]?.sort();
  // A counter's keys are random.
  if (content.counter) content.counter = Object.values(content.counter).reduce((sum, total) => sum + total, 0);
  return { content, reports: reports.map(({ reason, paths }) => summary(reason, paths.map(([member]) => member))).sort() };
}

for (const script of cases) {
  test(script.name, { concurrency: true }, (t) =>
    Promise.all(Object.entries(WRITERS).map(([name, writer]) =>
      t.test(name, async () => {
        const expected = expectedOf({ ...script, ...(name.startsWith("Python") && script.cpp) });
        assert.deepEqual(actualOf(await recover(hub, owner, script, writer, { isFarBehind: name.endsWith("far behind") }), script), expected);
      }))));
}

test("the examples of docs/internals/recovery.md are the cases with `example`", () => {
  const shown = Array.from(read("../../docs/internals/recovery.md").matchAll(/^```text\n(.*?)\n```$/gms), ([, lines]) => lines);
  assert.deepEqual(shown.sort(), cases.filter(({ example }) => example).map(exampleOf).sort());
});
