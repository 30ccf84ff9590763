// The work of hooks follows the change. These tests count snapshots, notifications and renders.
import assert from "node:assert/strict";
import { mock } from "node:test";
import { createElement as h, memo } from "react";
import { act, create } from "react-test-renderer";
import { ref, watchSyncEffect } from "vue";
import { childrenSource, nodeValueSource } from "../dist/bindings/children.js";
import { Hierarchy } from "../dist/collections/hierarchy.js";
import { OrderedList, replace, Tree } from "../dist/index.js";
import { useChildren, useItems, useNodeValue, useValue } from "../dist/react.js";
import { nodeOf } from "../dist/view/node.js";
import * as vue from "../dist/vue.js";
import { pair } from "./pair.mjs";

const board = () => ({
  title: "Plan",
  tasks: Array.from({ length: 200 }, (_, id) => ({ id, done: false })),
});

function mount(element) {
  let root;
  act(() => void (root = create(element, { unstable_isConcurrent: true })));
  return () => [root.toJSON()].flat().join(" ");
}

/** Returns the hook's result of each render. */
function results(useHook) {
  const all = [];
  mount(h(() => (all.push(useHook()), null)));
  return all;
}

/** Counts the copies of a list, by the reads of its first element, while `edit` changes each of the others. */
function copiesFor(tasks, edit) {
  const [first, ...others] = tasks;
  let copies = 0;
  Object.defineProperty(nodeOf(tasks).target, 0, { get: () => (++copies, first) });
  act(() => others.forEach(edit));
  return copies;
}

for (const [name, useHook, copiesMax, expected] of [
  ["a title", (view) => useValue(view, ({ title }) => title), 0, ["Plan"]],
  [
    "a length and one field",
    (view) => useValue(view, ({ tasks }) => [tasks.length, tasks[7].id]),
    0,
    [[200, 7]],
  ],
  ["the elements", (view) => useItems(view.tasks).length, 0, [200]],
  ["the whole snapshot", (view) => useValue(view).tasks[199].done, 2, [false, true]],
  [
    "a count that changes",
    (view) => useValue(view, ({ tasks }) => tasks.filter(({ done }) => done).length),
    3,
    [0, 199],
  ],
  [
    "a search that changes last",
    (view) => useValue(view, ({ tasks }) => tasks.find(({ id }) => id === 199).done),
    10,
    [false, true],
  ],
]) {
  pair(
    `a loop of writes under a hook for ${name} copies the list at most ${copiesMax} times`,
    board(),
    async ({ mine }) => {
      const shown = results(() => useHook(mine));
      const copies = copiesFor(mine.tasks, (task) => (task.done = true));
      assert.ok(copies <= copiesMax, `${copies} copies`);
      assert.deepEqual(shown, expected);
    },
  );
}

pair(
  "selectors that clone, catch or memoise show each change at once",
  board(),
  async ({ mine }) => {
    let kept;
    const selectors = [
      ({ tasks }) => tasks[3],
      ({ tasks }) => structuredClone(tasks[3]),
      ({ tasks }) => (kept?.id === tasks[3].id ? kept : (kept = tasks[3])),
      ({ tasks }) => {
        try {
          return { ...tasks[3] };
        } catch {
          return { id: 3, done: false };
        }
      },
    ];
    const all = selectors.map((select) => results(() => useValue(mine, select)));
    for (const id of [4, 5]) act(() => void (mine.tasks[3].id = id));
    act(() => void (mine.title = "Plan B"));
    for (const shown of all)
      assert.equal(
        JSON.stringify(shown),
        JSON.stringify([3, 4, 5].map((id) => ({ id, done: false }))),
      );
  },
);

pair(
  "an outline renders only the nodes whose name or children change",
  {},
  async ({ mine, theirs, shared }) => {
    const [tree, other, rendered] = [new Tree(mine, "nodes"), new Tree(theirs, "nodes"), new Set()];
    const useRows = (parent) => (
      rendered.add(parent),
      useChildren(new Tree(mine, "nodes"), parent).map((id) => h(Row, { id, key: id }))
    );
    const Row = memo(({ id }) => [useNodeValue(tree, id).name, useRows(id)]);
    const text = mount(h(() => useRows(null)));
    for (const [write, shown, expected] of [
      [
        () => ["c", "b", "a"].forEach((name) => tree.insert(null, 0, { name }, name)),
        "a b c",
        [null, "a", "b", "c"],
      ],
      [() => (other.at("b").name = "B"), "a B c", ["b"]],
      [() => other.move("c", "a", 0), "a c B", [null, "a", "c"]],
      [() => tree.move("c", "b", 0), "a B c", ["a", "b", "c"]],
      [() => other.delete("b"), "a", [null]],
      [
        () => replace(theirs, "nodes", { d: { position: "V", value: { name: "d" } } }),
        "d",
        [null, "d"],
      ],
    ]) {
      rendered.clear();
      await act(() => (write(), shared()));
      assert.deepEqual([text(), [...rendered]], [shown, expected]);
    }
  },
);

pair(
  "a move notifies the hooks of its two parents, and a rename none",
  { nodes: {} },
  async ({ mine }) => {
    const [tree, notified] = [new Tree(mine.nodes), []];
    for (const name of "abcd") tree.insert(name === "d" ? "a" : null, 0, { name }, name);
    const ends = [null, ..."abcd"].map((id) =>
      childrenSource(tree, id).subscribe(() => notified.push(id)),
    );
    tree.at("d").name = "D";
    tree.move("d", "b", 0);
    assert.deepEqual(notified, ["a", "b"]);
    ends.forEach((end) => end());
    assert.equal(nodeOf(mine.nodes).watchers.size, 0);
    assert.throws(() => childrenSource(new Tree({}), null), /expects a Tree that wraps a view/);
  },
);

pair("Vue's useChildren follows its parent alone", { nodes: {} }, async ({ mine }) => {
  const [tree, parent, shown] = [new Tree(vue.reactiveView(mine).nodes), ref("a"), []];
  for (const id of "ab") tree.insert(null, 0, {}, id);
  const children = vue.useChildren(tree, parent);
  watchSyncEffect(() => shown.push(children.value));
  tree.insert("b", 0, {}, "d");
  tree.insert("a", 0, {}, "c");
  parent.value = "b";
  await null;
  assert.deepEqual(shown, [[], ["c"], ["d"]]);
});

pair(
  "a node's value is followed from before its insertion, and apart from the other nodes",
  {},
  async ({ mine }) => {
    const tree = new Tree(mine, "nodes");
    const shown = results(() => useNodeValue(tree, "a"));
    for (const write of [
      () => tree.insert(null, 0, "old", "a"),
      () => tree.set("a", "new"),
      () => tree.delete("a"),
      () => tree.insert(null, 0, null, "a"),
      () => replace(mine, "nodes", { a: { position: "V", value: { n: 1 } } }),
      () => ++tree.at("a").n,
    ])
      act(() => void write());
    assert.deepEqual(shown, [undefined, "old", "new", undefined, null, { n: 1 }, { n: 2 }]);
    let notified = 0;
    const end = nodeValueSource(tree, "a").subscribe(() => ++notified);
    tree.set(tree.push("a", "child"), "renamed");
    end();
    tree.delete("a");
    assert.equal(notified, 0);
  },
);

pair(
  "reading a list's snapshot visits no entries, or each once if the list has changed since",
  { rows: {} },
  async ({ mine }) => {
    const live = new OrderedList(mine.rows);
    for (let n = 0; n < 200; ++n) live.push({ n });
    const ids = live.ids();
    const snapshot = nodeOf(mine.rows).snapshot();
    const work = () => {
      const spies = [mock.method(Hierarchy.prototype, "isValid"), mock.method(Object, "isFrozen")];
      ids.forEach((id, n) => assert.equal(new OrderedList(snapshot).at(id).n, n));
      assert.deepEqual(new OrderedList(snapshot).ids(), ids);
      const [entries, scans] = spies.map((spy) => spy.mock.callCount());
      mock.restoreAll();
      return { entries, scans };
    };
    assert.deepEqual(work(), { entries: 0, scans: 0 });
    live.move(0, 9);
    live.delete(3);
    assert.deepEqual(work(), { entries: 200, scans: 1 });
    assert.deepEqual(new OrderedList(nodeOf(mine.rows).snapshot()).ids(), live.ids());
  },
);

pair(
  "an edit in an OrderedList renders only its row, and copies no other",
  {},
  async ({ mine }) => {
    const rows = new OrderedList(mine, "rows");
    for (const name of "abc") rows.push({ name });
    const renders = [];
    const Row = memo(({ id }) => (renders.push(id), useNodeValue(rows, id).name));
    const text = mount(
      h(() => (renders.push("list"), useChildren(rows).map((id) => h(Row, { id, key: id })))),
    );
    renders.length = 0;
    act(() => void (rows.at(1).name = "B"));
    assert.deepEqual(renders.splice(0), [rows.ids()[1]]);
    assert.equal(nodeOf(mine.rows).frozen, undefined);
    act(() => rows.move(2, 0));
    assert.deepEqual([renders, text()], [["list"], "c a B"]);
  },
);
