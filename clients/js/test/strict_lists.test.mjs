// Which writes to a plain list count as reordering it, and throw.
import assert from "node:assert/strict";
import { mock } from "node:test";
import { OrderedList, replace, UndoHistory, writeBack } from "../dist/index.js";
import { nodeOf } from "../dist/view/node.js";
import { ALICE, BOARD, BOB, scenario } from "./scenario.mjs";

const card = (id) => ({ id, title: `card ${id}`, parts: [{ id: 10 + id }] });
const INITIAL = {
  todo: [1, 2, 3].map(card),
  done: [card(4)],
  rows: [{ what: "saw" }, { what: "sand" }],
  tags: ["tea", "rice", "milk"],
  sides: { left: ["a", "b"], right: [] },
  log: ["ok", "bad", "ok", "ok"],
  trail: [{ x: 1 }, { x: 2 }, { x: 2 }],
  pairs: [
    [1, 2],
    [2, 1],
  ],
  points: [
    { x: 1, y: 2 },
    { x: 2, y: 1 },
  ],
  position: [1, 2, 3, 4],
  scores: Array.from({ length: 20 }, (_, n) => 20 - n),
};
const REJECTED = { code: 400, reason: "strict_lists", message: /OrderedList.*Tree/ };
const plain = (value) => JSON.parse(JSON.stringify(value));
const native = Array.prototype;

const IN_ONE_WRITE = [
  (board) => (board.points = [...board.points].reverse()),
  ({ todo }) => todo.reverse(),
  ({ tags }) => tags.sort(),
  ({ log }) => log.sort(),
  ({ position }) => position.reverse(),
  ({ todo }) => ([todo[0], todo[2]] = [todo[2], todo[0]]),
  ({ todo }) => ([todo[0], todo[1], todo[2]] = [todo[1], todo[2], todo[0]]),
  ({ tags }) => ([tags[0], tags[1]] = [tags[1], tags[0]]),
  ({ tags }) => ([tags[0], tags[2]] = [tags[2], tags[0]]),
  ({ todo }) => native.reverse.call(todo),
  ({ todo }) => native.sort.call(todo, (a, b) => b.id - a.id),
  ({ tags }) => native.sort.call(tags),
  ({ todo }) => todo.splice(0, 2, todo[1], todo[0]),
  (board) => (board.todo = board.todo.slice().reverse()),
  (board) => (board.rows = plain(board.rows).reverse()),
  (board) => (board.tags = [...board.tags].sort()),
  (board) => (board.scores = [...board.scores].reverse()),
  (board) => (board.sides = { left: ["b"], right: ["a"] }),
  (board) => {
    const read = nodeOf(board).snapshot();
    writeBack(read, { ...read, todo: [...read.todo].reverse() });
  },
];
const IN_TWO_WRITES = [
  ({ todo }) =>
    todo
      .splice(0)
      .reverse()
      .forEach((each) => todo.push(each)),
  ({ todo }) => todo.push(todo.shift()),
  ({ rows }) => rows.unshift(rows.pop()),
  ({ tags }) => tags.splice(2, 0, ...tags.splice(0, 1)),
  ({ tags }) => (tags.push(tags[0]), tags.shift()),
  ({ tags, sides }) => sides.right.push(tags.pop()),
  ({ todo, done }) => done.push(...todo.splice(0, 2)),
  ({ todo, done }) => done.push({ ...todo.shift(), title: "x" }),
  ({ todo, done }) => (done.push(todo[1]), todo.splice(1, 1)),
  ({ todo, done }) => (done.push(plain(todo[0])), native.shift.call(todo)),
  ({ todo, done }) => native.push.call(done, native.shift.call(todo)),
  ({ todo, done }) => ([todo[0], done[0]] = [done[0], todo[0]]),
  ({ todo, done }) => [todo.pop(), todo.pop()].forEach((each) => done.push(each)),
  ({ todo, done }) => [todo.shift(), todo.shift()].reverse().forEach((each) => done.push(each)),
  ({ todo }) => (todo[0] = todo.splice(2, 1, todo[0])[0]),
  ({ todo }) => (todo[0] = todo.pop()),
  ({ todo }) => ((todo[0] = todo[2]), todo.pop()),
  ({ tags }) => tags.push(...tags.splice(0).sort()),
  (board) => (board.later = { cards: [board.todo.pop()] }),
  (board) => Object.assign(board, { todo: [board.todo[1]], done: [board.todo[0]] }),
  (board) => {
    const read = nodeOf(board).snapshot();
    writeBack(read, { ...read, todo: read.todo.slice(1), done: [read.todo[0]] });
  },
];
const OTHER_WRITES = [
  ({ todo, tags }) => {
    for (const list of [todo, tags]) {
      const kept = list.filter((_, at) => at !== 1);
      list.length = 0;
      list.push(...kept);
    }
  },
  ({ todo }) => todo.splice(0).forEach((each) => todo.push(each)),
  ({ todo }) => todo.splice(1, 0, ...todo.splice(1, 1)),
  ({ todo, tags, log }) => [todo, tags, log].forEach((list) => list.copyWithin(0, 1).pop()),
  (board) => (board.pairs = board.pairs.map(([x, y]) => [y, x])),
  (board) => (board.points = board.points.map(({ x, y }) => ({ x: y, y: x }))),
  (board) => (board.scores = [...board.scores.slice(1), 20]),
  (board) => (board.scores = [1, ...board.scores.slice(0, -1)]),
  ({ todo }) => (todo.splice(1, 0, card(9)), todo.shift()),
  ({ todo }) => (todo.push(card(9)), todo.pop()),
  ({ todo }) => (todo[0] = { ...todo[0], title: "x" }),
  ({ todo }) => todo.sort((a, b) => a.id - b.id),
  ({ todo, tags, log }) => [todo, tags, log].forEach((list) => native.shift.call(list)),
  ({ todo, tags }) => (native.unshift.call(todo, card(9)), native.splice.call(tags, 1, 0, "jam")),
  ({ todo }) => (
    todo.push(card(7)),
    [3, 4].forEach((at) => native.splice.call(todo, at, 0, card(20 + at)))
  ),
  (board) => (board.trail = [...board.trail.slice(1), { x: 1 }]),
  ({ todo, done }) => done.push(todo[0]),
  ({ todo, done }) => (todo.shift(), done.push({ id: 1 })),
  ({ todo, done }) => (done.push({ id: 1 }), todo.shift()),
  ({ log }) => (log.shift(), log.push("ok")),
  ({ log }) => ([log[0], log[1]] = [log[1], log[0]]),
  ({ tags }) => (tags.pop(), tags.push("milk")),
  ({ tags }) => (tags.push("jam"), tags.pop(), tags.unshift("jam")),
  ({ position }) => (position[1] > position[0] ? (++position[0], --position[1]) : null),
  (board) => (board.todo = board.todo.filter(({ id }) => id !== 2)),
  (board) => (board.todo = board.todo.map((each) => ({ ...each, title: "x" }))),
  (board) => (board.log = board.log.filter((line) => line === "ok")),
  (board) => (board.current = board.todo.shift()),
  (board) => ((board.renamed = board.todo), delete board.todo),
  (board) => (board.position = [4, 3, 2, 1]),
  (board) => (board.position = [2, 1, 3, 4]),
];

/** Runs `body`, which returns the content that all copies must have, unless that is the initial one. */
function strictly(name, body) {
  scenario(name.replace(/\s+/g, " "), async (_, syncer) => {
    const alice = syncer(ALICE);
    const object = await alice.create(BOARD, INITIAL);
    const expected = (await body(object, alice)) ?? INITIAL;
    assert.deepEqual(plain(object.value), expected);
    await object.flush();
    assert.deepEqual((await syncer(BOB).subscribe(BOARD)).toJSON(), expected);
  });
}

for (const write of [...IN_ONE_WRITE, ...IN_TWO_WRITES]) {
  strictly(`throws: ${write}`, (object) => {
    assert.throws(() => write(object.value), REJECTED);
    if (IN_ONE_WRITE.includes(write)) assert.equal(object.pending, 0);
    assert.throws(() => write(object.value), REJECTED);
  });
  strictly(`rolls a transaction back: ${write}`, (object) => {
    const writes = () => ((object.value.title = "x"), write(object.value));
    assert.throws(() => object.transact(writes), REJECTED);
    assert.equal(object.pending, 0);
  });
}

for (const write of OTHER_WRITES) {
  strictly(`works: ${write}`, ({ value }) => {
    const expected = plain(INITIAL);
    const logged = mock.method(console, "error").mock;
    for (const board of [value, expected]) write(board);
    logged.restore();
    assert.equal(logged.callCount(), 0);
    return expected;
  });
}

strictly("a record that is put back keeps its view and its text", async (object) => {
  const { todo, done } = object.value;
  const [first] = todo;
  const delta = [{ insert: "card 1", attributes: { bold: true } }];
  first.title = { $type: "text", delta };
  await object.flush();
  assert.throws(() => done.push(todo.shift()), REJECTED);
  assert.equal(todo[0], first);
  assert.deepEqual(object.data.get("todo").get(0).get("title").toDelta(), delta);
});

strictly("a transaction may insert a record that was removed before it", (object) => {
  const first = object.value.todo.shift();
  object.transact(() => object.value.done.push(first));
  return { ...INITIAL, todo: INITIAL.todo.slice(1), done: [4, 1].map(card) };
});

strictly("a move into a default list is only logged", async (object) => {
  const { value } = object;
  const logged = mock.method(console, "error", () => {}).mock;
  (value.later ??= []).push(value.todo.shift());
  await object.flush();
  logged.restore();
  assert.match(String(logged.calls[0].arguments), REJECTED.message);
  return { ...INITIAL, todo: INITIAL.todo.slice(1), later: [card(1)] };
});

strictly("replace, a move into an OrderedList and undo work", (object) => {
  const { value } = object;
  const history = new UndoHistory(object);
  replace(value, "rows", [...value.rows].reverse());
  new OrderedList(value, "ordered").push(value.todo.shift());
  while (history.canUndo) history.undo();
  return { ...INITIAL, ordered: {} };
});

strictly("an edit that reorders is not sent", async (_, alice) => {
  const { tags, todo } = INITIAL;
  for (const operation of [
    { op: "move", from: "/todo/0", pointer: "/done/-" },
    { op: "set", pointer: "/tags", base: tags, value: [...tags].sort() },
    { op: "set", pointer: "", base: INITIAL, value: { ...INITIAL, todo: [], done: todo } },
  ])
    await assert.rejects(alice.edit(BOARD, [operation]), REJECTED);
});
