// Views of @syncline/client against a real hub: random mutations, access rules and rejected edits.
import assert from "node:assert/strict";
import process from "node:process";
import test from "node:test";
import "@syncline/client/object-observe";
import * as Y from "yjs";
import { History } from "../../../clients/js/dist/undo/history.js";
import { offlineSyncer } from "../support/js_support.mjs";
import { asking, holds, Running, startHub, syncer, syncerDefaults, unique, within } from "../support/support.mjs";

syncerDefaults.strictLists = false;

const hub = await startHub();
const [alice, bob] = [syncer(hub, "alice"), syncer(hub, "bob")];
test.after(async () => {
  alice.close();
  bob.close();
  await hub.stop();
});

const json = (value) => JSON.parse(JSON.stringify(value));
const isContainer = (value) => typeof value === "object" && value !== null;

/** Returns a function that draws integers below its argument. */
function generator(seed) {
  let state = Math.imul(seed, 0x9e3779b9) | 1;
  return (bound) => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    return (state >>> 0) % bound;
  };
}

const KEYS = ["a", "b", "", "x.y", "p/q", "~0", "length", "0", "constructor", "ü\u{1f600}"];

/** Draws one mutation of `root`, as source code that refers to `root`. */
function drawMutation(root, below) {
  const pick = (choices) => choices[below(choices.length)];
  const draw = (depth) => {
    const kind = below(depth > 1 ? 2 : 4);
    if (kind < 2) return pick([null, true, 0, 1, -2.5, "", "text", below(100)]);
    const items = Array.from({ length: below(4) }, () => draw(depth + 1));
    return kind === 2 ? items : Object.fromEntries(items.map((item) => [pick(KEYS), item]));
  };
  const value = () => JSON.stringify(draw(0));
  let [node, at] = [root, "root"];
  while (below(5) > 0) {
    const keys = Object.keys(node).filter((key) => isContainer(node[key]));
    if (keys.length === 0) break;
    const key = pick(keys);
    [node, at] = [node[key], `${at}[${JSON.stringify(key)}]`];
  }
  const member = () => `${at}[${Array.isArray(node) ? below(node.length + 1) : JSON.stringify(pick(KEYS))}]`;
  const [one, other] = [member(), member()];
  const swap = `if (${one} !== undefined && ${other} !== undefined && typeof ${one} !== "function" && typeof ${other} !== "function") ` +
    `[${one}, ${other}] = [${other}, ${one}]`;
  const common = [
    swap,
    `const old = ${one}; ${one} = ${value()}; return old`,
    `const old = ${one}; ${one} = JSON.parse(JSON.stringify(old) ?? "0"); return old`,
    `if (typeof ${one} === "object") ${one} = { a: ${one} }`,
  ];
  if (!Array.isArray(node)) return pick([`${one} = ${value()}`, `${one} = [${value()}, ${value()}]`, `delete ${one}`, ...common]);
  const index = () => below(node.length + 3) - 2;
  return pick([
    `${one} = ${value()}`,
    `${at}[${node.length + 1}] = ${value()}`,
    `delete ${one}`,
    `${at}.push(${value()}, ${value()})`,
    `${at}.unshift(${value()})`,
    `return ${at}.pop()`,
    `return ${at}.shift()`,
    `return ${at}.splice(${index()}, ${index()}, ${value()})`,
    `return ${at}.splice(${index()})`,
    `${at}.push(...${at}.splice(${index()}, 2))`,
    `return Array.prototype.splice.call(${at}, ${index()}, 1)`,
    `Array.prototype.unshift.call(${at}, ${value()}, ${value()})`,
    `Array.prototype.reverse.call(${at})`,
    `Array.prototype.sort.call(${at}, (a, b) => String(JSON.stringify(b)).length - String(JSON.stringify(a)).length)`,
    `${at}.sort((a, b) => String(JSON.stringify(a)).length - String(JSON.stringify(b)).length)`,
    `${at}.reverse()`,
    `${at}.fill(${below(9)}, ${index()}, ${index()})`,
    `if (!${at}.some((item) => typeof item === "object")) ${at}.copyWithin(${index()}, ${index()})`,
    `${at}.length = ${below(node.length + 2)}`,
    `${at} = ${at}.filter((_, index) => index % 3 !== 1)`,
    `${at} = [...${at}].reverse()`,
    ...common,
  ]);
}

/** Applies a record of a deep observer to a plain copy. */
function replay(copy, { path, type, name, newValue, index, removed, added }) {
  const node = path.reduce((parent, key) => parent[key], copy);
  if (type === "splice") node.splice(index, removed.length, ...json(added));
  else if (type === "delete") delete node[name];
  else node[name] = json(newValue);
}

/** Applies a line of `syncline watch` to a plain copy. */
function replayLine(copy, line) {
  const { type, path, index, removed, inserted, new: value } = JSON.parse(line);
  const parent = path.slice(0, -1).reduce((node, key) => node[key], copy);
  if (type === "splice") parent[path.at(-1)].splice(index, removed.length, ...inserted);
  else if (type === "delete") delete parent[path.at(-1)];
  else parent[path.at(-1)] = value;
}

const seeds = process.env.SYNCLINE_SEED ? process.env.SYNCLINE_SEED.split(",").map(Number) : [1, 2, 3, 4];
for (const seed of seeds) {
  test(`random mutations leave a view, a JavaScript and a C++ subscriber equal to a plain object (SYNCLINE_SEED=${seed})`, async () => {
    const url = unique();
    const mine = await alice.create(url, { tree: {} });
    const theirs = await bob.subscribe(url);
    const watch = new Running(["watch", url], hub.env);
    let nudges = 0;
    const nudge = setInterval(() => (mine.value.round = --nudges), 50);
    await watch.until(({ lines }) => lines.length > 0, "a first change").finally(() => clearInterval(nudge));
    const [plain, observed, native] = [{}, {}, { tree: {} }];
    Object.observe(theirs.value.tree, (records) => records.forEach((record) => replay(observed, record)), { deep: true });
    // Half of the runs take the code that builds a record for each index.
    if (seed % 2 === 0) Object.observe(mine.value, () => {}, { deep: true, acceptTypes: ["add", "update", "delete"] });

    const below = generator(seed);
    const steps = [];
    for (let round = 0; round < 100; ++round) {
      const [removed, held] = [[], []];
      for (let left = 1 + below(round % 10 === 0 ? 100 : 10); left > 0; --left) {
        steps.push(drawMutation(plain, below));
        const mutate = new Function("root", steps.at(-1));
        removed.push(mutate(plain));
        held.push(mutate(mine.value.tree));
        assert.deepEqual([mine.value.tree, held], [plain, removed], steps.join(";\n"));
      }
      mine.value.round = round;
      await holds(theirs, (content) => content.round === round, `round ${round}`);
      for (const copy of [mine.toJSON().tree, theirs.value.tree, observed]) assert.deepEqual(copy, json(plain), steps.join(";\n"));
    }
    mine.value.end = true;
    await watch.until(({ lines }) => lines.some((line) => line.includes('["end"]')), "the last change");
    for (const line of watch.lines) replayLine(native, line);
    assert.deepEqual(native.tree, json(plain));
    assert.deepEqual(await asking(hub).json(["get", url, "/tree"]), json(plain));
    await watch.stop("SIGINT");
  });
}

test("clients that race to open a room by name get its initial content once", async () => {
  const clients = ["a", "b", "c", "d", "e"].map((name) => syncer(hub, name));
  const objects = await Promise.all(clients.map((client, index) => client.open("the race", { initial: { list: ["first"], by: index % 2 }, access: "open" })));
  objects.forEach(({ value }, index) => value.list.push(index));
  for (const object of objects) await holds(object, ({ list }) => list.length === 6, "every item");
  const content = await asking(hub).json(["get", "the race"]);
  assert.deepEqual([...content.list].sort(), [0, 1, 2, 3, 4, "first"]);
  for (const { value, url } of objects) assert.deepEqual([value, url], [content, "yjs://local/the%20race"]);
  await clients[objects.findIndex((object, index) => object.owner === clients[index].identity)].delete("the race");
  assert.deepEqual((await alice.open("the race", { initial: { again: true } })).value, { again: true });
  for (const client of clients) client.close();
});

const allow = (actions, who, path) => ({ effect: "allow", actions, who: [who], ...(path && { path }) });
const NOTES_ONLY = { combine: "deny-overrides", rules: [allow(["subscribe", "read"], "*"), allow(["write"], "owner"), allow(["write"], "*", ["/notes/**"])] };

test("a write that the rules forbid throws at its line, and the other writes of the turn go up", async () => {
  const url = unique();
  await alice.create(url, { title: "Plan", steps: [{ n: 1 }], notes: { list: [] } }, { access: NOTES_ONLY });
  const object = await bob.subscribe(url);
  const { value } = object;
  const [step] = value.steps;
  value.notes.list.push("before");
  for (const write of [() => (value.title = "mine"), () => value.steps.pop(), () => delete step.n]) assert.throws(write, { code: 403 });
  assert.throws(() => object.transact(() => (value.notes.list.push("undone"), (value.title = "mine"))), { code: 403 });
  value.notes.list.push("after");
  await within(object.flush(), "the acknowledgement");
  assert.equal(value.steps[0], step);
  assert.deepEqual(value, { title: "Plan", steps: [{ n: 1 }], notes: { list: ["before", "after"] } });
  assert.deepEqual(await alice.read(url), value);
});

async function stepsUnder(rules) {
  const url = unique();
  const everyone = [allow(["subscribe", "read"], "*"), allow(["write"], "owner")];
  await alice.create(url, { steps: [{ id: 1, n: 1 }] }, { access: { combine: "deny-overrides", rules: [...everyone, ...rules] } });
  return { url, object: await bob.subscribe(url) };
}

test("an assignment does not replace a record to get around a rule that denies changing it", async () => {
  const { url, object } = await stepsUnder([allow(["add", "remove"], "*", ["/steps/*"])]);
  assert.throws(() => (object.value.steps[0] = { id: 1, n: 2 }), { code: 403 });
  object.value.steps[0] = { id: 2, n: 2 };
  await within(object.flush(), "the acknowledgement");
  assert.deepEqual(await alice.read(url, "/steps"), [{ id: 2, n: 2 }]);
});

test("an assignment does not replace a list to get around a rule that denies additions", async () => {
  const { url, object } = await stepsUnder([allow(["change"], "*", ["/steps"]), { ...allow(["add"], bob.identity, ["/steps/*"]), effect: "deny" }]);
  assert.throws(() => (object.value.steps = [...object.value.steps, { id: 2 }]), { code: 403, message: /may not add \/steps\/\*/ });
  await within(object.flush(), "the acknowledgement");
  assert.deepEqual(await alice.read(url, "/steps"), [{ id: 1, n: 1 }]);
});

const SHORT = { maxLength: 5 };
const SCHEMA = { properties: { name: SHORT, text: { pattern: "^[a-z]*$" }, words: { items: SHORT }, todos: { items: { properties: { title: SHORT } } } } };

/** Runs each of `turns` in a turn of its own before the hub can answer any, then checks the outcome. */
async function rejecting(turns, expected) {
  const url = unique();
  const initial = { name: "old", words: ["x", "y"], todos: [] };
  const object = await alice.create(url, { ...initial, text: new Y.Text("") }, { schema: SCHEMA });
  const { value } = object;
  const { words } = value;
  const reasons = [];
  object.on("rejected", ({ error }) => reasons.push(error.reason));
  for (const write of turns) await write(value, object);
  await within(object.flush(), "the answers");
  assert.deepEqual(value, { ...initial, text: "", ...expected });
  assert.deepEqual(await alice.read(url), value);
  assert.equal(value.words, words);
  return { object, reasons, writes: object.rejected.flatMap((edit) => edit.writes) };
}

test("of the writes of one turn, only the invalid one is undone and kept", async () => {
  let last;
  const push = ({ todos }) => {
    for (const title of ["a", "too long", "b", "c"]) todos.push({ title });
    last = todos.at(-1);
  };
  const { object, reasons, writes } = await rejecting([push], { todos: [{ title: "a" }, { title: "b" }, { title: "c" }] });
  assert.deepEqual(reasons, ["schema"]);
  assert.deepEqual(writes, [{ type: "splice", root: "data", path: ["todos"], index: 1, removed: 0, inserted: [{ title: "too long" }] }]);
  last.title = "d";
  await object.flush();
  assert.equal(await alice.read(object.url, "/todos/2/title"), "d");
  alice.discard(object.rejected[0]);
  assert.deepEqual(object.rejected, []);
});

test("list items and letters after a rejected one stay, also through transact", async () => {
  const push = (word) => (_, object) => object.transact((data) => data.get("words").push([word]));
  const type = (letter) => (value) => (value.text += letter);
  const { reasons } = await rejecting([...["a", "too long", "b"].map(push), ..."a1b".split("").map(type)], { words: ["x", "y", "a", "b"], text: "ab" });
  assert.deepEqual(reasons, ["schema", "schema"]);
});

test("a view's write over a rejected value is reapplied", async () => {
  const names = ["too long", "ok", "too long again"].map((name) => (value) => (value.name = name));
  const { writes } = await rejecting(names, { name: "ok" });
  assert.deepEqual(writes.map(({ value }) => value), ["too long", "too long again"]);
  await rejecting([(value) => (value.name = "too long"), (value) => (value.name = "ok"), (value) => (value.name = "last")], { name: "last" });
  await rejecting([({ words }) => (words[1] = "too long"), ({ words }) => words.push("z"), ({ words }) => (words[1] = "ok")], { words: ["x", "ok", "z"] });
  await rejecting([({ words }) => (words[0] = "too long"), ({ words }) => words.shift()], { words: ["y"] });
  await rejecting([({ words }) => (words[1] = "too long"), ({ todos, words }) => (words.push("z"), todos.push({}))], { words: ["x", "y", "z"], todos: [{}] });
});

test("an assignment is rejected whole, and the other writes of its turn stay", async () => {
  const write = (value) => {
    value.name = "first";
    value.todos = [{ title: "b" }, { title: "too long" }, { title: "c" }, { title: "a" }];
    value.words.push("z");
  };
  const titled = [{ title: "a" }, { title: "b" }];
  await rejecting([({ todos }) => todos.push(...titled), write], { name: "first", todos: titled, words: ["x", "y", "z"] });
  const add = ({ todos }) => todos.push({ id: 1, title: "a", n: 0 });
  const change = (title, n) => ({ todos }) => (todos[0] = { id: 1, title, n });
  await rejecting([add, change("too long", 1)], { todos: [{ id: 1, title: "a", n: 0 }] });
  await rejecting([add, change("too long", 1), change("b", 2)], { todos: [{ id: 1, title: "b", n: 2 }] });
});

test("an undo of a replacement yields to another client's concurrent replacement", async () => {
  const url = unique();
  const theirs = await alice.create(url, { cells: ["-", "-"] }, { access: "open" });
  const offline = offlineSyncer(hub, "carol");
  await offline.goOnline();
  const mine = await offline.subscribe(url);
  History.watch(mine, () => {});
  await offline.goOffline();
  theirs.value.cells[0] = "a";
  await theirs.flush();
  mine.value.cells[0] = "c";
  History.find(mine).state.undo();
  await offline.goOnline();
  await within(mine.flush(), "the acknowledgement");
  assert.deepEqual([mine.value.cells, await alice.read(url, "/cells")], [["a", "-"], ["a", "-"]]);
  await offline.close();
});

test("a value stays if every write over it is rejected", async () => {
  const write = (name) => (value) => (value.name = name);
  const { writes } = await rejecting([write("too long"), write("also too long")], {});
  assert.deepEqual(writes.map(({ value }) => value), ["too long", "also too long"]);
  await rejecting([write("ok"), (value) => value.words.push((value.name = "too long").at(0)), write("also too long")], { name: "ok", words: ["x", "y", "t"] });
});

test("overwriting a rejected value through transact, or writing into one, is undone and kept", async () => {
  const set = (name) => (_, object) => object.transact((data) => data.set("name", name));
  const turns = [set("too long"), set("ok"), ({ todos }) => todos.push({ title: "too long" }), ({ todos }) => (todos[0].done = true)];
  const { reasons, object } = await rejecting(turns, {});
  assert.deepEqual(reasons, ["schema", "schema", "depends_on_refused"]);
  assert.deepEqual(object.rejected.at(-1).writes, [
    { type: "set", root: "data", path: ["name"], value: "ok" },
    { type: "set", root: "data", path: ["todos", 0, "done"], value: true },
  ]);
});

test("the writes inside transact are rejected together", async () => {
  const { writes } = await rejecting([(value, object) => object.transact(() => value.todos.push({ title: value.words.pop() + " too long" }))], {});
  assert.deepEqual(writes.map(({ path, removed }) => [path[0], removed]), [["todos", 0], ["words", 1]]);
});
