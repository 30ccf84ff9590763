// Offline scripts in which many edits are rejected, among moves and removals. After a rejection, the JavaScript
// client takes its last edits back out of the new document, or starts again from the hub's state.
//
//     SYNCLINE_SEEDS=2000 node tests/e2e/js/js_rewind.mjs build/release/syncline
import assert from "node:assert/strict";
import test from "node:test";
import { Rebase } from "../../../clients/js/dist/recovery/rebase.js";
import { Chance } from "../../property/support.mjs";
import { drawScript, runScript } from "./js_rewind_scripts.mjs";
import { startHub, syncer } from "../support/support.mjs";

const [first, count] = [Number(process.env.SYNCLINE_FIRST_SEED ?? 1), Number(process.env.SYNCLINE_SEEDS ?? 60)];
const hub = await startHub();
const owner = syncer(hub, "owner");
test.after(async () => {
  await owner.close();
  await hub.stop();
});

const [turn, transaction] = [false, true].map((isTransaction) => (...writes) => ({ isTransaction, writes }));
const run = (guard, ...turns) => runScript({ guard, theirs: [], turns }, hub, owner);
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

  test(`${guard}: a record keeps its member if two overwrites and its move are rejected`, async () => {
    const { content } = await run(guard, turn("title e - badt1.0", "title c - t1.1", "title e - badt1.2"), turn("move e todo -"));
    assert.deepEqual([titlesIn(content.todo), titlesIn(content.done)], ["a b t1.1 d", "e f"]);
  });

  test(`${guard}: removing a rejected record leaves the one that had moved from its place`, async () => {
    const { content } = await run(guard, transaction("push - done badt1.0", "move f todo -"), turn("remove t1.0 - -"));
    assert.equal(titlesIn(content.done), "e f");
  });

  test(`${guard}: two moves of a record in one reapplied turn are rejected together`, async () => {
    const turns = [turn("move d done -", "title d - badt1.0", "move d todo -")];
    const { content } = await runScript({ guard, theirs: [], meanwhile: "compaction", turns }, hub, owner);
    assert.equal(titlesIn(content.todo), "a b c d");
  });

  test(`${guard}: a write over a rejected value stays behind an edit that was reapplied before`, async () => {
    const undone = { ...turn("move a todo -"), isUndone: true };
    const { content } = await run(guard, turn("move f done -", "title a - t1.0", "title a - badt1.1"), undone, turn("move d done -"), turn("title a - t4.0"));
    assert.equal(titlesIn(content.todo), "t4.0 b c");
  });

  test(`${guard}: undo restores a removed record with the value that a rejected write has left`, async () => {
    const apart = [turn("title b - badt1.0"), turn("move b done -"), turn("remove b - -")];
    for (const turns of [apart, apart.filter((_, at) => at !== 1), [turn("title b - badt1.0", "remove b - -", "push - done badt1.1")]]) {
      const { content } = await runScript({ guard, theirs: [], turns, laterUndos: 1 }, hub, owner);
      assert.equal(titlesIn(content.todo), "a b c d");
    }
  });

  test(`${guard}: undo takes no member from a record whose move was rejected`, async () => {
    const overwritten = [transaction("move b todo -", "push - todo badt1.0"), turn("title b - t2.0"), turn("push - done badt3.0")];
    const undone = { ...turn("move d todo -"), isUndone: true };
    const reapplied = [transaction("restyle e - t1.0", "title f - badt1.1"), undone, turn("title e - t3.0", "move e todo -"), turn("remove e - -")];
    const denied = [turn("push - todo badt1.0"), turn("title a - badt2.0"), turn("move a done -"), turn("title c - t4.0"), turn("remove t1.0 - -")];
    for (const turns of [overwritten, [turn("move b todo -", "title b - badt1.0"), ...overwritten.slice(1)], reapplied, denied]) await runScript({ guard, theirs: [], turns, laterUndos: 5 }, hub, owner);
  });

  test(`${guard}: a write into a rejected record is reported`, async () => {
    const { reports } = await run(guard, transaction("push - todo badt1.0"), turn("move d done -"), turn("restyle t1.0 - t3.0"));
    const apart = [[reason, "badt1.0"], ["depends_on_refused", ["t3.0"]]];
    assert.deepEqual(summaryOf(reports), guard === "rule" ? [[reason, "badt1.0", ["t3.0"]]] : apart);
  });

  test(`${guard}: moving a corrected record inserts it`, async () => {
    const { content, reports } = await run(guard, turn("push - todo badt1.0"), turn("title t1.0 - t2.0", "move t1.0 done -"));
    assert.deepEqual([titlesIn(content.done), summaryOf(reports)], ["e f t2.0", [[reason, "badt1.0"]]]);
  });
}

test("rule: a long queue keeps a value whose overwrite is denied", async () => {
  const others = Array.from({ length: 300 }, (_, n) => turn(`note f - other${n}`));
  const { content } = await run("rule", turn("title a - t1.0"), turn("title a - badt2.0"), turn("title a - badt3.0"), ...others);
  assert.equal(titlesIn(content.todo), "t1.0 b c d");
});

const RESUMABLE = {
  "a denied write and the move of its record": [turn("title b - badt1.0"), turn("move b done -")],
  "the same, and a later write": [turn("title b - badt1.0"), turn("move b done -"), turn("tag b - t3.0")],
  "a denied move and a later write": [transaction("move a done -", "title b - badt1.1"), turn("title a - t2.0")],
  "a denied record and its move": [transaction("push - done badt1.0"), turn("move t1.0 todo -")],
  "the same beside another move": [transaction("push - done badt1.0", "move e todo -"), turn("move t1.0 todo -")],
  "two denied writes, of which one is in a removed record": [turn("title e - badt1.0"), turn("title c - badt2.0"), turn("remove e - -")],
  "a denied move of a removed record, with another write": [transaction("push - todo badt1.0", "move d done -"), turn("remove d - -")],
};

for (const [name, turns] of Object.entries(RESUMABLE)) {
  test(`resume: ${name}`, async () => {
    const { resumed, intended } = await run("rule", ...turns);
    assert.deepEqual(resumed.errors, []);
    for (const list of ["todo", "done"]) assert.deepEqual(new Set(resumed.content[list]), new Set(intended[list]));
  });
}

test("a denied write names a record that its author has since moved or removed", async () => {
  for (const last of ["move b done -", "remove b - -"]) {
    const { reports } = await run("rule", turn("title b - badt1.0"), turn("move a done -"), turn(last));
    assert.deepEqual(reports[0].writes[0].record, { key: "b", path: ["title"] });
  }
});

let rewinds = 0;
for (let seed = first; seed < first + count; ++seed) {
  test(`seed ${seed}`, async (t) => {
    const script = drawScript(new Chance(seed));
    const rewind = t.mock.method(Rebase.prototype, "rewind");
    await runScript(script, hub, owner);
    rewinds += rewind.mock.calls.filter(({ result }) => result).length;
    rewind.mock.mockImplementation(() => false);
    await runScript(script, hub, owner);
  });
}

test("the scripts take edits back", () => assert.ok(rewinds >= count / 4, `${rewinds} times in ${count} scripts`));
