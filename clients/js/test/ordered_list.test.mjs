// OrderedList against a fake hub. tests/e2e/hub/cpp_editors.mjs shares one with C++.
import assert from "node:assert/strict";
import test from "node:test";
import { OrderedList } from "../dist/index.js";
import { ALICE, BOARD, BOB, scenario } from "./scenario.mjs";

/** Runs `body` with Alice's and Bob's lists of four cards. `merged()` resolves to their common titles. */
function pair(name, body) {
  scenario(name, async (_hub, syncer) => {
    const syncers = [syncer(ALICE), syncer(BOB)];
    const ours = new OrderedList(
      (await syncers[0].create(BOARD, { cards: {} }, { access: "open" })).value.cards,
    );
    for (const title of "abcd") ours.push({ title });
    await syncers[0].flush();
    const theirs = new OrderedList((await syncers[1].subscribe(BOARD)).value.cards);
    const merged = async () => {
      for (const each of syncers) await each.flush();
      for (const each of syncers) await each.ping();
      assert.deepEqual(ours.ids(), theirs.ids());
      return Array.from(theirs, ({ title }) => title).join("");
    };
    await body(ours, theirs, merged);
  });
}

pair("concurrent moves of one element leave one copy", async (ours, theirs, merged) => {
  ours.move(1, 0);
  theirs.move(1, 3);
  assert.match(await merged(), /^(bacd|acdb)$/);
});

pair("an edit survives a move, and a removal wins", async (ours, theirs, merged) => {
  ours.move(0, 3);
  theirs.at(0).title = "A";
  ours.delete(0);
  theirs.move(1, 2);
  assert.equal(await merged(), "cdA");
});

pair("there is room between concurrent insertions", async (ours, theirs, merged) => {
  ours.push({ title: "x" });
  theirs.push({ title: "x" });
  await merged();
  ours.insert(5, { title: "-" });
  assert.equal(await merged(), "abcdx-x");
});

test("it behaves like an array, and positions stay short at both ends", () => {
  const entries = {};
  const list = new OrderedList(entries);
  const expected = [];
  for (let step = 0; step < 600; ++step) {
    const index = step % 2 === 0 ? 0 : expected.length;
    list.insert(index, step);
    expected.splice(index, 0, step);
  }
  assert.ok(Object.values(entries).every(({ position }) => position.length <= 8));
  for (let step = 0; step < 200; ++step) {
    const [from, to] = [(step * 37) % 600, (step * step) % 7];
    list.move(from, to);
    expected.splice(to, 0, ...expected.splice(from, 1));
  }
  assert.deepEqual(list.values(), expected);
});

test("it rejects unknown elements and other values", () => {
  const list = new OrderedList({});
  const id = list.push("a");
  assert.throws(() => list.move(id, 1), { code: 404 });
  assert.throws(() => list.at("constructor"), { code: 404 });
  assert.throws(() => list.insert(-1, "b"), { code: 404 });
  assert.throws(() => new OrderedList([]), { code: 422 });
});

test("it stays readable and writable whatever is stored in it", () => {
  const entries = {
    n: 1,
    z: { value: "z" },
    nothing: null,
    y: { position: "0", value: "y" },
    list: [],
    empty: {},
    a: { position: "V", value: "a" },
  };
  const list = new OrderedList(entries);
  assert.deepEqual([list.size, list.ids(), list.values()], [3, ["y", "z", "a"], ["y", "z", "a"]]);
  assert.throws(() => list.at("nothing"), { code: 404 });
  list.insert(2, "b");
  list.move("y", 3);
  assert.deepEqual(list.values(), ["z", "b", "a", "y"]);
});
