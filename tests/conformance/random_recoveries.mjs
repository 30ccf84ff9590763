// Draws offline scripts, runs each with the JavaScript and the Python client, and compares the outcomes.
//
//     SYNCLINE_SEEDS=1000 node tests/conformance/random_recoveries.mjs build/release/syncline
import assert from "node:assert/strict";
import test from "node:test";
import { startHub, syncer } from "../e2e/support/support.mjs";
import { Chance } from "../property/support.mjs";
import { javaScriptWriter, operate, pythonWriter, recover, startPython } from "./recover.mjs";

const [first, count] = [Number(process.env.SYNCLINE_FIRST_SEED ?? 1), Number(process.env.SYNCLINE_SEEDS ?? 100)];
const LISTS = ["todo", "done"];

/** Each user writes members of her own, since the winner of two concurrent writes depends on random client IDs. */
function drawEdits(chance, initial, user, length) {
  const board = structuredClone(initial);
  let made = 0;
  const change = () => {
    const [list, target] = [chance.pick(LISTS), chance.pick(LISTS)];
    const index = chance.from(0, Math.max(0, board[list].length - 1));
    const [card, at] = [structuredClone(board[list][index]), `/${list}/${index}`];
    const anywhere = [[["set", `/${user}`, ++made]], [["push", `/${list}`, { id: user + made }]]];
    const ofCard = [[["set", `${at}/${user}`, made]], [["remove", at]], [["remove", at], ["push", `/${target}`, card]]];
    const operations = chance.pick(card ? [...anywhere, ...ofCard] : anywhere);
    for (const operation of operations) operate(board, operation);
    return operations;
  };
  return Array.from({ length }, () => [...change(), ...(chance.chance(0.25) ? change() : [])]);
}

function drawScript(chance) {
  const initial = { todo: [{ id: "a" }, { id: "b" }], done: [{ id: "c" }] };
  const steps = drawEdits(chance, initial, "owner", chance.from(1, 3)).map((edit) => ({ edit }));
  if (chance.chance(0.3)) steps.push({ deny: ["write", "/writer"] });
  return { initial, queued: drawEdits(chance, initial, "writer", chance.from(1, 4)), hub: steps };
}

/** The order of concurrent insertions is random too. Python reports a dependent edit with its cause. */
function comparable({ content, reports }) {
  for (const list of LISTS) content[list].sort((a, b) => a.id.localeCompare(b.id));
  return { content, reasons: [...new Set(reports.map(({ reason }) => reason))].filter((reason) => reason !== "depends_on_refused").sort() };
}

const hub = await startHub();
const owner = syncer(hub, "owner", { strictLists: false });
const python = startPython(hub);
test.after(async () => {
  python.stop();
  await owner.close();
  await hub.stop();
});

for (let seed = first; seed < first + count; ++seed) {
  test(`seed ${seed}`, async () => {
    const script = drawScript(new Chance(seed));
    const writers = [javaScriptWriter(hub, "after a restart"), pythonWriter(python)];
    const [ours, theirs] = await Promise.all(writers.map((writer) => recover(hub, owner, script, writer).then(comparable)));
    assert.deepEqual(ours, theirs, Object.entries({ script, JavaScript: ours, Python: theirs }).map(([name, value]) => `${name}: ${JSON.stringify(value)}`).join("\n"));
  });
}
