// Assignments through a view: what they write, and which concurrent edits survive them.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import { produce } from "immer";
import _ from "lodash";
import * as Y from "yjs";
import { commonSubsequence } from "../dist/document/sequence.js";
import { replace } from "../dist/index.js";
import { WriteLog } from "../dist/writing/write_log.js";
import { elementIds } from "../dist/view/list_changes.js";
import { nodeOf } from "../dist/view/node.js";
import { pair } from "./pair.mjs";
import { recording, turn } from "./records.mjs";

const json = (value) => JSON.parse(JSON.stringify(value));
const snapshotOf = (view) => nodeOf(view).snapshot();
const plain = (value) => ({ $type: "value", value });
const text = (content) => ({ $type: "text", text: content });

/** Runs `write`, and returns the old index of each element of the member "list" that kept its ID. */
function stays(object, write) {
  const ids = () =>
    elementIds(object.data.get("list")).map(({ client, clock }) => `${client}:${clock}`);
  const before = ids();
  write();
  return ids().map((id) => (before.includes(id) ? before.indexOf(id) : null));
}

const { cases, grids } = JSON.parse(
  readFileSync(new URL("../../../tests/conformance/assignments.json", import.meta.url)),
);
pair("the shared table of assignments holds", {}, ({ alice, mine }) => {
  for (const { name, before, after, stays: expected } of [...cases, ...grids]) {
    replace(mine, "list", before);
    assert.deepEqual(
      [stays(alice, () => (mine.list = after)), mine.list, alice.toJSON().list],
      [expected, after, after],
      name,
    );
  }
});

test("the common subsequence is a longest one", () => {
  const length = ([a, ...left], [b, ...right]) =>
    a === undefined || b === undefined
      ? 0
      : a === b
        ? 1 + length(left, right)
        : Math.max(length(left, [b, ...right]), length([a, ...left], right));
  const lists = Array.from({ length: 130 }, (_each, n) => [...(n * 7).toString(3).slice(1)]);
  for (const before of lists) {
    for (const after of lists) {
      const pairs = [...commonSubsequence(before, after).entries()].filter(([, from]) => from >= 0);
      assert.equal(pairs.length, length(before, after), `${before} to ${after}`);
      assert.ok(
        pairs.every(
          ([to, from], n) => before[from] === after[to] && (n === 0 || pairs[n - 1][1] < from),
        ),
      );
    }
  }
});

const CARDS = ["a", "b", "c"].map((title) => ({ title, done: false, tags: [] }));
const titles = (list) =>
  list.map(({ title, done, tags }) => title + (done ? "!" : "") + tags.join("")).join(" ");
const finish = (card) => (card.title === "b" ? { ...card, done: true } : card);
const card = (title) => ({ title, done: false, tags: [] });

// Meanwhile Bob tags "b" with "+" and appends "z".
for (const [idiom, write, expected] of [
  ["filter", (board) => (board.list = board.list.filter(({ title }) => title !== "a")), "b+ c z"],
  ["map and spread", (board) => (board.list = board.list.map(finish)), "a b!+ c z"],
  ["concat", (board) => (board.list = [card("x")].concat(board.list)), "x a b+ c z"],
  [
    "a sorted copy",
    (board) => (board.list = _.sortBy(board.list, ({ title }) => title === "a")),
    /^b\+ c (a z|z a)$/,
  ],
  ["an index", (board) => (board.list[1] = finish(json(board.list[1]))), "a b!+ c z"],
  ["a splice of everything", (board) => board.list.splice(0, 3, ...board.list.slice(1)), "b+ c z"],
  [
    "Object.assign",
    (board) => Object.assign(board, { list: json(board.list).slice(1).map(finish) }),
    "b!+ c z",
  ],
  ["sort", (board) => board.list.sort((a, b) => (b.title === "c") - (a.title === "c")), "c a b+ z"],
  ["lodash's remove", (board) => _.remove(board.list, { title: "a" }), "b+ c z"],
  [
    "lodash's cloneDeep",
    (board) => (board.list = _.set(_.cloneDeep(board.list), "1.done", true)),
    "a b!+ c z",
  ],
  [
    "immer on a snapshot",
    (board) =>
      (board.list = produce(
        snapshotOf(board.list),
        (list) => void (list.shift(), (list[0].done = true)),
      )),
    "b!+ c z",
  ],
  [
    "immer on a copy",
    (board) =>
      Object.assign(
        board,
        produce(json(board), ({ list }) => void list.shift()),
      ),
    "b+ c z",
  ],
]) {
  pair(`concurrent edits survive ${idiom}`, { list: CARDS }, async ({ mine, theirs, shared }) => {
    write(mine);
    theirs.list[1].tags.push("+");
    theirs.list.push(card("z"));
    await shared();
    assert[typeof expected === "string" ? "equal" : "match"](titles(mine.list), expected);
  });
}

const sorted = (list) => [...list].sort();
for (const [name, list, ours, others, expected] of [
  [
    "numbers that are mapped",
    [1, 2, 3],
    (old) => old.map((n) => n * 10),
    (old) => [...old, 4],
    [10, 20, 30, 4],
  ],
  [
    "boxes that are ticked",
    [false, false, false],
    () => [true, false, false],
    () => [false, false, true],
    [false, true, true],
  ],
  [
    "the last tag",
    ["x", "old"],
    (old) => [...old.filter((tag) => tag !== "old"), "a"],
    (old) => old.filter((tag) => tag !== "old").concat("b"),
    ["a", "b", "x"],
  ],
  [
    "numeric IDs",
    [11, 12, 13],
    (old) => [...old.filter((id) => id !== 11), 21],
    (old) => [...old.filter((id) => id !== 12), 22],
    [13, 21, 22],
  ],
  [
    "equal values",
    ["a", "a", "a"],
    (old) => old.filter((_tag, at) => at !== 0),
    (old) => old.filter((_tag, at) => at !== 2),
    ["a"],
  ],
  [
    "a window of numbers",
    [1, 2, 3],
    (old) => [...old.slice(1), 4],
    (old) => [...old.slice(1), 5],
    [2, 3, 4, 5],
  ],
  [
    "a log with repeated values",
    ["ok", "ok", "failed"],
    (old) => [...old.slice(1), "a"],
    (old) => [...old.slice(1), "b"],
    ["a", "b", "failed", "ok"],
  ],
]) {
  pair(`both users' assignments stay in ${name}`, { list }, async ({ mine, theirs, shared }) => {
    mine.list = ours(mine.list);
    theirs.list = others(theirs.list);
    await shared();
    assert.deepEqual(sorted(mine.list), expected);
  });
}

pair(
  "a new record of a dictionary takes its siblings' kinds",
  { cards: { a: { notes: text("live") } } },
  ({ alice, mine }) => {
    mine.cards.b = { notes: "new", title: "plain" };
    const added = alice.data.get("cards").get("b");
    assert.deepEqual([added.get("notes") instanceof Y.Text, added.get("title")], [true, "plain"]);
  },
);

pair(
  "an edit does not land on another record",
  { list: CARDS, current: { id: 1, n: 0 }, node: { __type: "quote", n: 0 } },
  async ({ mine, theirs, shared }) => {
    mine.list[1] = card("x");
    mine.current = { id: 2, n: 0 };
    mine.node = { __type: "heading", n: 0 };
    theirs.list[1].done = true;
    theirs.current.n = theirs.node.n = 1;
    await shared();
    assert.deepEqual([titles(mine.list), mine.current.n, mine.node.n], ["a x c", 0, 0]);
  },
);

pair(
  "native methods and swaps write only the elements that they add or move",
  {},
  ({ alice, mine }) => {
    const { splice, shift, unshift, reverse, sort } = Array.prototype;
    const last = (value) => Number(JSON.stringify(value).includes("a"));
    for (const values of [[..."abcde"], [..."abcde"].map((title) => ({ title }))]) {
      for (const [write, expected] of [
        [(list) => splice.call(list, 0, 1), [1, 2, 3, 4]],
        [(list) => splice.call(list, 1, 2, "x"), [0, null, 3, 4]],
        [(list) => splice.call(list, 1, 0, { x: 1 }, "y"), [0, null, null, 1, 2, 3, 4]],
        [(list) => shift.call(new Proxy(list, {})), [1, 2, 3, 4]],
        [(list) => unshift.call(list, "x"), [null, 0, 1, 2, 3, 4]],
        [(list) => (list[5] = list[1]), [0, 1, 2, 3, 4, null]],
        [(list) => _.pull(list, list[1], list[3]), [0, 2, 4]],
        [(list) => reverse.call(list), [null, null, 2, null, null]],
        [(list) => sort.call(list, (a, b) => last(a) - last(b)), [1, 2, 3, 4, null]],
        [(list) => ([list[0], list[4]] = [list[4], list[0]]), [null, 1, 2, 3, null]],
      ]) {
        replace(mine, "list", values);
        const model = json(values);
        write(model);
        assert.deepEqual(
          [stays(alice, () => write(mine.list)), mine.list, alice.toJSON().list],
          [expected, model, model],
          String(write),
        );
      }
    }
    replace(mine, "list", [0, 0, 0, 1]);
    assert.deepEqual(
      stays(alice, () => splice.call(mine.list, 0, 1)),
      [1, 2, 3],
    );
  },
);

pair("only a true replacement is marked as one", {}, ({ alice, mine }) => {
  const { marks } = WriteLog.of(alice.doc);
  const { replaced } = marks;
  let origins;
  marks.replaced = (id) => (
    origins.push(Y.getItem(alice.doc.store, id).origin),
    replaced.call(marks, id)
  );
  for (const [write, expected] of [
    [(list) => (list[1] = "x"), [1]],
    [(list) => list.splice(3, 1, { id: 2 }), [3]],
    [(list) => list.fill("x", 0, 2), [0, 1]],
    [(list) => (mine.list = list.map((value) => (value === "b" ? "x" : value))), [1]],
    [(list) => (list[4].n = 2), [4]],
    [(list) => (mine.list = list.map((value) => (value.id ? { id: 2 } : value))), []],
    [(list) => ([list[0], list[2]] = [list[2], list[0]]), []],
    [(list) => list.reverse(), []],
    [(list) => Array.prototype.shift.call(list), []],
  ]) {
    replace(mine, "list", ["a", "b", "c", { id: 1 }, plain({ n: 1 })]);
    const ids = elementIds(alice.data.get("list"));
    origins = [];
    write(mine.list);
    assert.deepEqual(
      origins,
      expected.map((index) => ids[index]),
      String(write),
    );
  }
});

pair(
  "what was read is the base: others' later changes stay, and own ones do not",
  { list: CARDS },
  async ({ mine, theirs, shared }) => {
    const [filtered, snapshot] = [
      mine.list.filter(({ title }) => title !== "a"),
      snapshotOf(mine.list),
    ];
    theirs.list.splice(2, 1, card("z"));
    theirs.list[1].done = true;
    await shared();
    mine.list.push(card("own"));
    mine.list = filtered;
    assert.equal(titles(mine.list), "b! z");
    mine.list[0].title = "renamed";
    mine.list = snapshot;
    assert.equal(titles(mine.list), "a b! z");

    const produced = produce(snapshotOf(mine.list), (list) => void list[1].tags.push("-"));
    theirs.list.unshift(card("y"));
    await shared();
    theirs.list.find(({ title }) => title === "b").done = false;
    await shared();
    mine.list = produced;
    assert.deepEqual(titles(mine.list).split(" ").sort(), ["a", "b-", "y", "z"]);
    mine.list = snapshotOf(mine.list).filter(({ title }) => title !== "y");
    assert.equal(titles(mine.list), "a b- z");
  },
);

pair(
  "a string changes only its changed words in a live text",
  { note: { body: text("one two three four") } },
  async ({ mine, theirs, shared }) => {
    mine.note = { body: "1 two three 4" };
    theirs.note.body = "one two and four";
    await shared();
    assert.equal(mine.note.body, "1 two and 4");
  },
);

pair(
  "values keep their kinds",
  {
    shapes: { a: plain({ at: { x: 1 } }) },
    rows: [plain({ id: 1 })],
    cards: [{ note: text("a") }],
    lines: [text("a"), text("b")],
  },
  ({ alice, mine }) => {
    const { data } = alice;
    mine.shapes.a.at.x = 2;
    mine.shapes.b = { at: { x: 3 } };
    mine.rows = [{ id: 1, n: 1 }, { id: 2 }];
    assert.deepEqual(
      [[...data.get("shapes").values()], data.get("rows").toArray()],
      [
        [{ at: { x: 2 } }, { at: { x: 3 } }],
        [{ id: 1, n: 1 }, { id: 2 }],
      ],
    );
    mine.cards.push({ note: "b" });
    mine.cards = json(mine.cards).reverse();
    assert.ok(
      data
        .get("cards")
        .toArray()
        .every((each) => each.get("note") instanceof Y.Text),
    );
    data.get("lines").get(0).format(0, 1, { bold: true });
    mine.lines.reverse();
    mine.lines.unshift(mine.lines.pop());
    assert.deepEqual(
      data.get("lines").map((line) => line.toDelta()),
      [[{ insert: "a", attributes: { bold: true } }], [{ insert: "b" }]],
    );
    replace(mine.shapes, "a", { x: 1 });
    assert.ok(data.get("shapes").get("a") instanceof Y.Map);
  },
);

pair(
  "changed plain elements do not displace an unchanged one",
  { list: [0, 1, 2].map((id) => plain({ id })) },
  ({ alice, mine }) => {
    assert.deepEqual(
      stays(alice, () => (mine.list = [{ id: 1, n: 1 }, { id: 2, n: 1 }, { id: 0 }])),
      [null, null, 0],
    );
  },
);

const CELLS = [
  { outputs: [], meta: { n: 1 } },
  { outputs: [plain({ text: "a" })], meta: { tags: plain(["x"]) } },
];
pair(
  "a first element and a new member take their kinds from neighbouring records",
  { cells: CELLS },
  ({ alice, mine }) => {
    mine.cells[0] = { ...mine.cells[0], outputs: [{ text: "b" }] };
    mine.cells[0].meta.tags = ["y"];
    const cell = alice.data.get("cells").get(0);
    assert.deepEqual(
      [cell.get("outputs").get(0), cell.get("meta").get("tags")],
      [{ text: "b" }, ["y"]],
    );
  },
);

const XML = {
  $type: "xml-element",
  name: "p",
  attributes: { id: "1" },
  children: [{ $type: "xml-text", delta: [{ insert: "hi" }] }],
};
const TYPED = {
  xml: XML,
  note: { $type: "text", delta: [{ insert: "a", attributes: { bold: true } }] },
  map: { $type: "map", entries: { raw: [1] } },
  other: { $type: "text", lang: "en" },
};
pair(
  "writing back what was read changes nothing, and a value that does not fit throws",
  { page: TYPED },
  ({ alice, mine }) => {
    assert.deepEqual(alice.toJSON().page, {
      xml: '<p id="1">hi</p>',
      note: "a",
      map: { raw: [1] },
      other: TYPED.other,
    });
    for (const value of [alice.toJSON().page, { ...mine.page }, TYPED]) mine.page = value;
    for (const [change, message] of [
      [{ xml: "<p></p>" }, /a string at \/page\/xml: XML is stored there/],
      [{ more: { $type: "text", delta: 1 } }, /invalid "delta" .* at \/page\/more/],
    ]) {
      assert.throws(() => (mine.page = { ...mine.page, note: "changed", ...change }), {
        code: 400,
        message,
      });
    }
    assert.throws(() => (mine.page.map.raw[0] = new Y.Text()), {
      code: 400,
      message: /at \/page\/map\/raw\/0/,
    });
    assert.deepEqual([alice.pending, mine.page.note], [0, "a"]);
    mine.page.note = { $type: "text", delta: [{ insert: "ab" }] };
    assert.deepEqual(alice.data.get("page").get("note").toDelta(), [{ insert: "ab" }]);
  },
);

pair(
  "the writer sees one replaced value, and other clients see the differences",
  { card: { a: 1, tags: ["x"] } },
  async ({ alice, bob, mine, shared }) => {
    const [local, remote, records, old] = [[], [], recording(mine), mine.card];
    alice.on("changed", (changes) =>
      local.push(...changes.map(({ by, local, ...change }) => change)),
    );
    bob.on("changed", (changes) =>
      remote.push(...changes.map(({ type, path }) => [type, ...path])),
    );
    mine.card = { tags: ["x", "y"], a: 1 };
    old.a = 2;
    await shared();
    assert.deepEqual(local, [
      {
        type: "update",
        path: ["card"],
        old: { a: 1, tags: ["x"] },
        new: { a: 1, tags: ["x", "y"] },
      },
    ]);
    assert.deepEqual(remote, [["splice", "card", "tags"]]);
    assert.deepEqual(records(), [
      { type: "update", name: "card", oldValue: { a: 2, tags: ["x"] } },
    ]);
    assert.equal(JSON.stringify(mine.card), '{"tags":["x","y"],"a":1}');
  },
);

pair(
  "an empty literal stays linked until the end of the turn",
  {},
  async ({ alice, mine, theirs, shared }) => {
    for (const tag of ["a", "b"]) (mine.tags ??= []).push(tag);
    ((mine.index ??= {}).words ??= []).push("c");
    ((mine.user ??= {}).roles ??= []).push("d");
    alice.transact(() => ((mine.counts ??= {}).n = 1));
    const list = (mine.list = []);
    list.push({ n: 1 });
    assert.equal(mine.list.length, 1);
    list[0].n = 2;
    await turn();
    list.push("too late");
    await shared();
    assert.deepEqual(theirs, {
      tags: ["a", "b"],
      index: { words: ["c"] },
      user: { roles: ["d"] },
      counts: { n: 1 },
      list: [{ n: 2 }],
    });
  },
);
