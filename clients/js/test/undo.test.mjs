// The undo history behind useUndo, with a second user.
import assert from "node:assert/strict";
import { setTime } from "../../../tests/conformance/virtual_time.mjs";
import { History } from "../dist/undo/history.js";
import { liveText } from "../dist/index.js";
import { pair } from "./pair.mjs";

// Edits belong to one step until a test advances the clock.
setTime(Date.now());

function historyOf(object) {
  History.watch(object, () => {});
  return History.find(object).state;
}

pair(
  "undoing an overwrite that won a race restores the previous value",
  { title: "Plan", size: { w: 1 } },
  async ({ alice, bob, mine, theirs, shared }) => {
    const [hers, his] = [historyOf(alice), historyOf(bob)];
    Object.assign(mine, { title: "Hers", size: 1 });
    Object.assign(theirs, { title: "His", size: 2 });
    await shared();
    const won = { ...mine };
    const [winner, loser] = mine.title === "Hers" ? [hers, his] : [his, hers];
    for (const [step, expected] of [
      [loser.undo, won],
      [winner.undo, { title: "Plan", size: { w: 1 } }],
      [winner.redo, won],
    ]) {
      step();
      await shared();
      assert.deepEqual(mine, expected);
    }
  },
);

pair(
  "an undo leaves another user's later write",
  { title: "Plan", cells: ["-", "-"] },
  async ({ alice, mine, theirs, shared }) => {
    const { undo } = historyOf(alice);
    mine.title = mine.cells[0] = mine.cells[1] = "Hers";
    await shared();
    theirs.title = theirs.cells[0] = "His";
    await shared();
    undo();
    assert.deepEqual(mine, { title: "His", cells: ["His", "-"] });
  },
);

pair(
  "undoing and redoing a replaced element leaves one element",
  { cells: ["-", { n: [1] }, "-"] },
  async ({ alice, mine, theirs, shared }) => {
    const { undo, redo } = historyOf(alice);
    for (let n = 0; n < 9; ++n) mine.cells[0] = mine.cells[1] = n;
    for (const [step, expected] of [
      [undo, ["-", { n: [1] }, "-"]],
      [redo, [8, 8, "-"]],
      [undo, ["-", { n: [1] }, "-"]],
    ]) {
      step();
      await shared();
      assert.deepEqual(theirs.cells, expected);
    }
  },
);

pair(
  "undoing the first edit of a string as a text leaves another user's typing",
  { note: "one two" },
  async ({ alice, mine, theirs, shared }) => {
    const { undo } = historyOf(alice);
    mine.note = liveText(mine.note);
    mine.note = "one 2";
    await shared();
    theirs.note = "zero one 2";
    await shared();
    undo();
    assert.equal(mine.note, "zero one two");
  },
);

pair(
  "an undo keeps a converted string live, until the string itself is undone",
  { note: "old" },
  async ({ alice, mine }) => {
    const { undo } = historyOf(alice);
    mine.note = "one";
    setTime(Date.now() + 600); // begins another step
    mine.note = liveText(mine.note);
    mine.note = "one two";
    undo();
    assert.deepEqual(alice.data.get("note").toDelta(), [{ insert: "one" }]);
    undo();
    assert.equal(mine.note, "old");
  },
);

pair(
  "undoing a move restores an element whose place another user has emptied",
  { tags: ["a", "b", "c"] },
  async ({ alice, mine, theirs, shared }) => {
    const { undo } = historyOf(alice);
    mine.tags.reverse();
    await shared();
    theirs.tags.pop();
    await shared();
    undo();
    assert.equal(mine.tags.at(-1), "c");
  },
);

pair(
  "undoing a removal restores a member that another user set meanwhile",
  { rows: [{ label: "a" }] },
  async ({ alice, mine, theirs, shared }) => {
    const { undo } = historyOf(alice);
    mine.rows.pop();
    theirs.rows[0].label = "b";
    await shared();
    undo();
    assert.deepEqual(mine.rows, [{ label: "a" }]);
  },
);

pair(
  "undoing a creation leaves a container that holds another user's content",
  { votes: null },
  async ({ alice, mine, theirs, shared }) => {
    const { undo } = historyOf(alice);
    (mine.tags ??= []).push("hers");
    (mine.votes ??= {}).alice = 1;
    (mine.unused ??= []).push("hers");
    mine.notes = { $type: "text" };
    mine.card = { title: "hers" };
    await shared();
    theirs.tags.push("his");
    theirs.votes.bob = theirs.card.n = 2;
    theirs.notes = "his";
    await shared();
    undo();
    assert.deepEqual(mine, { tags: ["his"], votes: { bob: 2 }, notes: "his" });
  },
);
