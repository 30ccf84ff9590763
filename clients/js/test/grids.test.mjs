// Grids and drawings that are assigned whole. tests/conformance/assignments.mjs merges them in all clients.
import assert from "node:assert/strict";
import { mock } from "node:test";
import { UndoHistory, writeBack } from "../dist/index.js";
import { Plan } from "../dist/view/assign/plan.js";
import { nodeOf } from "../dist/view/node.js";
import { pair } from "./pair.mjs";
import { ALICE, BOARD, BOB, scenario } from "./scenario.mjs";

const json = (value) => JSON.parse(JSON.stringify(value));
const snapshotOf = (view) => nodeOf(view).snapshot();
const shapesOf = (length) => Array.from({ length }, (_, id) => ({ id, x: 0, tags: ["new"] }));
const GRID = [
  ["Mon", "saw"],
  ["Tue", "dig"],
];
const LINE = [
  [0, 0],
  [1, 4],
  [2, 0],
];
const widened = (rows) => rows.map((row) => [...row, ""]);
const dragged = (points, right) => points.map(([x, y]) => [x + right, y]);

pair(
  "a column that is added to an old snapshot keeps a later edit",
  { rows: GRID },
  async ({ mine, theirs, shared }) => {
    const read = snapshotOf(mine);
    theirs.rows[1][1] = "drill";
    await shared();
    writeBack(read, { rows: widened(read.rows) });
    assert.deepEqual(json(mine.rows), [
      ["Mon", "saw", ""],
      ["Tue", "drill", ""],
    ]);
  },
);

pair(
  "a drag of an old snapshot keeps the line's length",
  { line: LINE },
  async ({ mine, theirs, shared }) => {
    const read = snapshotOf(mine.line);
    theirs.line = dragged(LINE, 50);
    await shared();
    mine.line = dragged(read, 10);
    assert.deepEqual(json(mine.line), dragged(LINE, 10));
  },
);

pair(
  "undoing a new column keeps another user's cell",
  { rows: GRID },
  async ({ alice, mine, theirs, shared }) => {
    const history = new UndoHistory(alice);
    mine.rows = widened(mine.rows);
    theirs.rows[0][1] = "sand";
    await shared();
    history.undo();
    assert.deepEqual(json(mine.rows), [
      ["Mon", "sand"],
      ["Tue", "dig"],
    ]);
  },
);

scenario(
  "strict lists allow a cell to change its row where the rows were replaced before",
  async (_hub, syncer) => {
    const board = await syncer(ALICE).create(BOARD, {
      rows: [
        ["a", "b", "c"],
        ["d", "e"],
      ],
    });
    for (const rows of [
      [
        ["a", "b"],
        ["d", "e", "c"],
      ],
      [
        ["b", "a", "c"],
        ["d", "e"],
      ],
    ]) {
      board.value.rows = rows;
      assert.deepEqual(board.toJSON(), { rows });
    }
    assert.throws(() => (board.value.rows = json(board.value.rows).reverse()), {
      reason: "strict_lists",
    });
  },
);

const FALLBACKS = {
  "rows are replaced where the rules forbid adding to one": {
    deny: ["add", "/rows/*/*"],
    forbidden: ({ rows }) => rows[0].push(""),
    write: (board) => (board.rows = widened(GRID)),
    result: { rows: widened(GRID) },
  },
  "points are edited where the rules forbid removing one": {
    deny: ["remove", "/line/*"],
    forbidden: ({ line }) => line.pop(),
    write: (board) => (board.line = dragged(LINE, 5)),
    result: { line: dragged(LINE, 5) },
  },
};
for (const [
  name,
  {
    deny: [action, path],
    forbidden,
    write,
    result,
  },
] of Object.entries(FALLBACKS)) {
  scenario(name, async (_hub, syncer) => {
    const rules = [
      { effect: "allow", actions: ["read", "subscribe", "write"], who: ["*"] },
      { effect: "deny", actions: [action], who: [BOB], path: [path] },
    ];
    await syncer(ALICE).create(
      BOARD,
      { rows: GRID, line: LINE },
      { access: { combine: "deny-overrides", rules } },
    );
    const bob = await syncer(BOB).subscribe(BOARD);
    const before = bob.toJSON();
    assert.throws(() => forbidden(bob.value), { code: 403 });
    write(bob.value);
    assert.deepEqual(bob.toJSON(), { ...before, ...result });
  });
}

pair("only the shape that differs is planned", { shapes: shapesOf(200) }, ({ mine }) => {
  const shapes = shapesOf(200);
  shapes[70].x = 5;
  const planned = mock.method(Plan.prototype, "map");
  mine.shapes = shapes;
  planned.mock.restore();
  assert.deepEqual([planned.mock.callCount(), json(mine.shapes)], [1, shapes]);
});

pair(
  "a replaced list keeps its content and is not shared",
  { shapes: [] },
  async ({ alice, mine, theirs, shared }) => {
    const shapes = shapesOf(40);
    mine.shapes = shapes;
    const [old, held] = [mine.shapes, mine.shapes[3]];
    for (const x of [1, 2]) {
      shapes[7].x = x;
      mine.shapes = shapes;
    }
    mine.shapes[9].tags.push("mine");
    await shared();
    theirs.shapes[10].x = 8;
    await shared();
    assert.deepEqual(
      [json(old), old[3] === held, old[9] === mine.shapes[9]],
      [shapesOf(40), true, false],
    );

    const before = alice.toJSON();
    const warn = mock.method(console, "warn", () => {});
    for (const shape of [held, old[11]]) shape.x = 99;
    warn.mock.restore();
    assert.deepEqual([alice.toJSON(), mine.shapes[10].x, old[11].x], [before, 8, 99]);
  },
);

scenario("a rollback restores a list whose equal shapes were skipped", async (_hub, syncer) => {
  const board = await syncer(ALICE).create(BOARD, { shapes: [] });
  const shapes = shapesOf(40);
  board.value.shapes = shapes;
  const old = board.value.shapes;
  const abandon = () => {
    board.value.shapes = shapes.map((shape) => (shape.id === 5 ? { ...shape, x: 1 } : shape));
    board.value.shapes[6].x = 2;
    throw new Error("planned");
  };
  assert.throws(() => board.transact(abandon), /planned/);
  assert.deepEqual([json(board.value.shapes), json(old)], [shapes, shapes]);
  board.value.shapes[6].x = 3;
  assert.equal(board.toJSON().shapes[6].x, 3);
});

pair("the snapshots of equal shapes keep their identity", { shapes: [] }, ({ mine }) => {
  const shapes = shapesOf(40);
  mine.shapes = shapes;
  const before = snapshotOf(mine).shapes;
  shapes[7].x = 5;
  mine.shapes = shapes;
  const changed = snapshotOf(mine).shapes.filter((shape, at) => shape !== before[at]);
  assert.deepEqual(json(changed), [shapes[7]]);
});
