// Writes that were computed from a snapshot, after other changes have arrived and were rendered.
import assert from "node:assert/strict";
import { produce } from "immer";
import { writeBack } from "../dist/index.js";
import { nodeOf } from "../dist/view/node.js";
import { pair } from "./pair.mjs";

const snapshotOf = (view) => nodeOf(view).snapshot();
const step = (id) => ({ id, done: false, tags: [] });
const STEPS = ["a", "b", "c"].map(step);
const names = (list) =>
  list.map(({ id, done, tags }) => `${id}${done ? "!" : ""}${tags.join("")}`).join(" ");
const finishing = (id) => (each) => (each.id === id ? { ...each, done: true } : each);
const not = (id) => (each) => each.id !== id;

/** Runs `body` with Alice's snapshot from before Bob's `change`. */
function later(name, initial, change, body) {
  pair(name, initial, async (users) => {
    const old = snapshotOf(users.mine);
    change(users.theirs);
    await users.shared();
    snapshotOf(users.mine);
    body(old, users.mine, users.alice);
  });
}

const adds = ({ steps }) => (steps.push(step("z")), steps[1].tags.push("+"));
const moves = ({ steps }) => (steps[0].tags.push("+"), steps.push(steps.shift()));
for (const [name, change, compute, expected] of [
  ["concat", adds, (steps) => steps.concat(step("x")), "a b+ c z x"],
  ["filter", adds, (steps) => steps.filter(not("a")), "b+ c z"],
  ["map", adds, (steps) => steps.map(finishing("b")), "a b!+ c z"],
  ["slice and reverse", adds, (steps) => steps.slice().reverse(), /^(?=.*z).*c.*b\+.*a/],
  [
    "a chain of methods",
    adds,
    (steps) => steps.filter(not("a")).map(finishing("c")).concat(step("x")),
    "b+ c! z x",
  ],
  [
    "concat beside a removal",
    ({ steps }) => steps.shift(),
    (steps) => steps.concat(step("x")),
    "b c x",
  ],
  ["the same removal", ({ steps }) => steps.shift(), (steps) => steps.slice(1), "b c"],
  ["an edit of a moved record", moves, (steps) => steps.map(finishing("a")), "b c a!+"],
  [
    "an addition inside a moved record",
    moves,
    (steps) => steps.map((each) => ({ ...each, tags: [...each.tags, "-"] })),
    "b- c- a+-",
  ],
  [
    "a removal of a moved record",
    ({ steps }) => steps.push(steps.shift()),
    (steps) => steps.filter(not("a")),
    "b c",
  ],
]) {
  for (const [way, write] of Object.entries({
    assigned: (old, mine) => (mine.steps = compute(old.steps)),
    "spread and written back": (old) => writeBack(old.steps, [...compute(old.steps)]),
    "cloned and written back with the board": (old) =>
      writeBack(old, structuredClone({ steps: compute(old.steps) })),
  })) {
    later(
      `${name}, ${way}, keeps the other user's changes`,
      { steps: STEPS },
      change,
      (old, mine) => {
        write(old, mine);
        assert[typeof expected === "string" ? "equal" : "match"](names(mine.steps), expected);
      },
    );
  }
}

for (const [name, list, change, compute, expected] of [
  ["an empty list", [], (list) => list.push(1), (list) => list.concat(2), [1, 2]],
  [
    "strings",
    ["a", "b"],
    (list) => list.push("z"),
    (list) => list.filter((tag) => tag !== "a"),
    ["b", "z"],
  ],
  [
    "cells",
    ["", "", ""],
    (list) => list.fill("o", 1),
    (list) => list.map((cell, at) => (at === 1 ? "x" : cell)),
    ["", "x", "o"],
  ],
  ["a position", [1, 2], (list) => (list[0] = 5), (list) => list.map((n) => n + 1), [2, 3]],
]) {
  later(
    `a method's result has its base with ${name}`,
    { list },
    (board) => change(board.list),
    (old, mine) => {
      mine.list = compute(old.list);
      assert.deepEqual([...mine.list], expected);
    },
  );
}

pair(
  "a snapshot and its methods' results still compare and clone as arrays",
  { steps: STEPS },
  ({ mine }) => {
    const steps = snapshotOf(mine.steps);
    for (const list of [steps, steps.slice(), structuredClone(steps)])
      assert.deepEqual(list, STEPS);
    assert.throws(() => steps.push(step("x")), TypeError);
  },
);

pair("writeBack keeps this user's later writes too", { steps: STEPS }, ({ mine }) => {
  const steps = snapshotOf(mine.steps);
  mine.steps = mine.steps.filter(not("a"));
  writeBack(steps, [...steps, step("x")]);
  writeBack(steps, [...steps, step("y")]);
  writeBack(steps[1], { ...steps[1], done: true });
  assert.equal(names(mine.steps), "b! c x y");
});

pair(
  "an assignment from a snapshot removes this user's later additions, as in plain JavaScript",
  { steps: STEPS },
  ({ mine }) => {
    const steps = snapshotOf(mine.steps);
    for (const id of "xy") mine.steps = steps.concat(step(id));
    assert.equal(names(mine.steps), "a b c y");
  },
);

const BOARD = {
  steps: STEPS,
  done: [],
  title: "Plan",
  cards: { a: 1 },
  notes: { $type: "text", text: "one two three" },
};
later(
  "writeBack merges members and texts, and moves a record",
  BOARD,
  (board) => Object.assign(board, { cards: { a: 1, z: 1 }, notes: "first two three" }),
  (old, mine) => {
    writeBack(
      old,
      produce(old, (board) => {
        Object.assign(board, { cards: { x: 1 }, notes: "one two 3" });
        board.done.push(board.steps.pop());
      }),
    );
    assert.deepEqual(
      [{ ...mine.cards }, mine.notes, names(mine.steps), names(mine.done)],
      [{ z: 1, x: 1 }, "first two 3", "a b", "c"],
    );
  },
);

const archives = (board) => board.done.push(board.steps.shift());
const finishes = (board) => (board.steps[0].done = true);
const removes = (board) => board.steps.shift();
for (const [name, theirs, ours] of [
  ["one value", (board) => (board.title = "B"), (board) => (board.title = "A")],
  ["one word", (board) => (board.notes = "one 2 three"), (board) => (board.notes = "one II three")],
  ["a removed record", removes, finishes],
  ["the removal of an edited record", finishes, removes],
  ["the removal of a record that is in another list now", archives, removes],
  ["two moves of a record", archives, archives],
]) {
  later(
    `writeBack reports a conflict over ${name}, and writes nothing`,
    BOARD,
    theirs,
    (old, _, alice) => {
      const before = alice.toJSON();
      assert.throws(
        () =>
          writeBack(
            old,
            produce(old, (board) => void (ours(board), (board.cards.x = 1))),
          ),
        { code: 409, reason: "base_conflict" },
      );
      assert.deepEqual(alice.toJSON(), before);
    },
  );
}

later(
  "writeBack rejects a view, another shape, and the snapshot of a replaced record",
  BOARD,
  ({ steps }) => (steps[0] = step("z")),
  (old, mine) => {
    assert.throws(() => writeBack(mine.steps, []), /expects a snapshot/);
    assert.throws(
      () => writeBack(old.steps.filter(not("a")), []),
      /what a selector or filter\(\) builds. Select the whole list/,
    );
    assert.throws(() => writeBack(old.steps, {}), /expects an array/);
    assert.throws(() => writeBack(old.steps[0].tags, ["x"]), { code: 409 });
  },
);
