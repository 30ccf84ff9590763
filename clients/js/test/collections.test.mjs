// Tree, Counter and SharedSet against a fake hub. The ledger shares them with C++ and Python.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import { History } from "../dist/undo/history.js";
import { wrapperFor } from "../dist/bindings/reactive.js";
import { Counter, SharedSet, Tree } from "../dist/index.js";
import { nodeOf } from "../dist/view/node.js";
import { pair } from "./pair.mjs";

const { cases } = JSON.parse(
  readFileSync(new URL("../../../tests/conformance/trees.json", import.meta.url)),
);

function outline(tree, parent = null) {
  return tree
    .children(parent)
    .map((id, index) => {
      assert.deepEqual([tree.parent(id), tree.indexOf(id)], [parent, index]);
      return tree.children(id).length > 0 ? `${id}(${outline(tree, id)})` : id;
    })
    .join();
}

const freshOutline = (nodes) => outline(new Tree(JSON.parse(JSON.stringify(nodes))));

for (const { name, positions, tree } of cases) {
  pair(name, { nodes: {} }, async ({ mine, theirs, shared }) => {
    for (const [id, position] of Object.entries(positions)) {
      mine.nodes[id] = { position, value: 0 };
      outline(new Tree(mine.nodes));
    }
    await shared();
    assert.deepEqual(
      [mine.nodes, theirs.nodes, nodeOf(mine.nodes).snapshot()].map((nodes) =>
        outline(new Tree(nodes)),
      ),
      [tree, tree, tree],
    );
  });
}

for (let seed = 1; seed <= 20; ++seed) {
  pair(
    `concurrent edits of a tree converge and hide no node (seed ${seed})`,
    { nodes: {} },
    async ({ mine, theirs, shared }) => {
      let state = seed;
      const below = (end) => (state = (state * 48271) % 2147483647) % end;
      for (let step = 0; step < 100; ++step) {
        const { nodes } = below(2) ? mine : theirs;
        const [tree, ids] = [new Tree(nodes), Object.keys(nodes)];
        const [node, parent, choice] = [
          ids[below(ids.length + 1)],
          ids[below(ids.length + 1)] ?? null,
          below(16),
        ];
        let above = parent;
        while (above !== null && above !== node) above = tree.parent(above);
        if (!node || (choice < 3 && ids.length < 8))
          tree.insert(parent, below(tree.children(parent).length + 1), { step });
        else if (choice === 3) tree.delete(node);
        else if (choice < 6) await shared();
        else if (above === null) {
          const parents = ids.map((id) => (id === node ? parent : tree.parent(id)));
          tree.move(node, parent, 0);
          assert.deepEqual(
            ids.map((id) => tree.parent(id)),
            parents,
          );
        }
        assert.equal(outline(tree), freshOutline(nodes));
        assert.deepEqual(
          Object.keys(nodes).filter((id) => !outline(tree).includes(id)),
          [],
        );
      }
    },
  );
}

pair(
  "a node keeps its view and edits through moves and their undo",
  { nodes: {} },
  async ({ alice, mine, theirs, shared }) => {
    const [ours, others] = [new Tree(mine.nodes), new Tree(theirs.nodes)];
    const [todo, done] = [ours.push(null, { name: "To do" }), ours.push(null, { name: "Done" })];
    const card = ours.insert(todo, 0, { name: "Saw" });
    await shared();
    History.watch(alice, () => {});
    const view = others.at(card);
    ours.move(card, done, 0);
    view.name = "Cut";
    await shared();
    assert.deepEqual(
      [others.parent(card), others.at(card) === view, ours.at(card).name],
      [done, true, "Cut"],
    );
    History.find(alice).state.undo();
    await shared();
    others.delete(done);
    await shared();
    assert.equal(outline(others), `${todo}(${card})`);
    assert.throws(() => ours.move(todo, card, 0), { code: 409, reason: "cycle" });
    assert.throws(() => ours.move(card, todo, 1), { code: 404 });
    assert.throws(() => ours.insert(done, 0, {}), { code: 404 });
    assert.throws(() => new Tree([]), { code: 422 });
  },
);

pair("a tracked computation learns of a move", { nodes: {} }, async ({ mine, theirs, shared }) => {
  const ids = ["a", "b"].map((name) => new Tree(theirs.nodes).push(null, { name }));
  await shared();
  let isStale = false;
  const wrap = wrapperFor({
    signal: (listeners) => () => listeners.add(() => (isStale = true)),
    traps: {},
  });
  const tree = new Tree(wrap(mine).nodes);
  assert.deepEqual(tree.children(), ids);
  new Tree(theirs.nodes).move(ids[1], ids[0], 0);
  await shared();
  assert.deepEqual([isStale, tree.children()], [true, [ids[0]]]);
});

pair(
  "concurrent additions to a counter all count",
  { votes: {}, title: { a: "x" } },
  async ({ mine, theirs, shared }) => {
    for (const amount of [1, 2, -1])
      for (const { votes } of [mine, theirs]) new Counter(votes).add(amount);
    await shared();
    assert.deepEqual([new Counter(mine.votes).value, Object.keys(mine.votes).length], [4, 2]);
    assert.throws(() => new Counter(mine.votes).add(0.5), { code: 400 });
    assert.throws(() => new Counter(mine.votes).add(2 ** 53), { code: 413 });
    assert.throws(() => new Counter(mine.title).value, { code: 422 });
  },
);

test("a set names each element by one JSON text", () => {
  const stored = {};
  const set = new SharedSet(stored);
  for (const element of [
    { b: [1.5, null], 10: true, 9: "\n" },
    { 9: "\n", 10: true, b: [1.5, null] },
    "a",
    1e21,
    "\ud800",
  ])
    set.add(element);
  assert.deepEqual(Object.keys(stored), [
    '{"10":true,"9":"\\n","b":[1.5,null]}',
    '"a"',
    "1e+21",
    '"\ufffd"',
  ]);
  assert.deepEqual(
    [set.delete("a"), set.delete("a"), set.has(1e21), set.size, [...set][1]],
    [true, false, true, 3, 1e21],
  );
  assert.throws(() => set.add(NaN), { code: 422 });
  assert.throws(() => set.add(new Date()), { code: 400 });
});
