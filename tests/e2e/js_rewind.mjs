// Offline scripts in which many edits are rejected, among moves and removals. After a rejection, the JavaScript
// client takes its last edits back out of the new document, or starts again from the hub's state.
//
//     SYNCLINE_SEEDS=2000 node tests/e2e/js_rewind.mjs build/release/syncline
import assert from "node:assert/strict";
import test from "node:test";
import { Rebase } from "../../clients/js/dist/recovery/rebase.js";
import { Chance } from "../property/support.mjs";
import { drawScript, runScript } from "./js_rewind_scripts.mjs";
import { offlineSyncer } from "./js_support.mjs";
import { startHub, syncer } from "./support.mjs";

const [first, count] = [Number(process.env.SYNCLINE_FIRST_SEED ?? 1), Number(process.env.SYNCLINE_SEEDS ?? 60)];
const hub = await startHub();
const [owner, writer] = [syncer(hub, "owner"), offlineSyncer(hub, "writer")];
test.after(async () => {
  await Promise.all([owner.close(), writer.close()]);
  await hub.stop();
});

const [turn, transaction] = [false, true].map((isTransaction) => (...writes) => ({ isTransaction, writes }));
const run = (guard, ...turns) => runScript({ guard, theirs: [], turns }, owner, writer);
const titlesIn = (list) => list.map(({ title }) => title).join(" ");
/** The reason of each report, and the first value of each of its writes. */
const summaryOf = (reports) => reports.map(({ reason, writes }) => [reason, ...writes.map(({ value, inserted }) => value ?? inserted?.[0]?.title)]);

for (const guard of ["schema", "rule"]) {
  const reason = guard === "rule" ? "denied" : guard;

  test(`${guard}: a rejected push leaves those beside it`, async () => {
    const { content, reports } = await run(guard, turn("push - done t1.0", "push - done badt1.1"), turn("push - done t2.0"));
    assert.deepEqual([titlesIn(content.done), summaryOf(reports)], ["e f t1.0 t2.0", [[reason, "badt1.1"]]]);
  });

  test(`${guard}: an edit follows one that has only used up clocks`, async () => {
    const { content } = await run(guard, turn("push - done t1.0"), turn("move a done -"), turn("push - todo badt2.0", "tag t1.0 - t2.1", "remove t1.0 - -"), turn("title e - t3.0"));
    assert.equal(titlesIn(content.done), "t3.0 f a");
  });

  test(`${guard}: a record that is moved again keeps what its first turn has overwritten`, async () => {
    const { content } = await run(guard, turn("move a done -", "title a - t1.0", "title b - badt1.1"), transaction("move a todo -", "title c - badt2.0"));
    assert.equal(titlesIn(content.done), "e f t1.0");
  });

  test(`${guard}: a write into a rejected record is reported`, async () => {
    const { reports } = await run(guard, transaction("push - todo badt1.0"), turn("move d done -"), turn("restyle t1.0 - t3.0"));
    assert.deepEqual(summaryOf(reports), [[reason, "badt1.0"], ["depends_on_refused", ["t3.0"]]]);
  });

  test(`${guard}: moving a corrected record inserts it`, async () => {
    const { content, reports } = await run(guard, turn("push - todo badt1.0"), turn("title t1.0 - t2.0", "move t1.0 done -"));
    assert.deepEqual([titlesIn(content.done), summaryOf(reports)], ["e f t2.0", [[reason, "badt1.0"]]]);
  });
}

let rewinds = 0;
for (let seed = first; seed < first + count; ++seed) {
  test(`seed ${seed}`, async (t) => {
    const script = drawScript(new Chance(seed));
    const rewind = t.mock.method(Rebase.prototype, "rewind");
    await runScript(script, owner, writer);
    rewinds += rewind.mock.calls.filter(({ result }) => result).length;
    rewind.mock.mockImplementation(() => false);
    await runScript(script, owner, writer);
  });
}

test("the scripts take edits back", () => assert.ok(rewinds >= count / 4, `${rewinds} times in ${count} scripts`));
