// Moves in plain lists from JavaScript and REST, against a real hub.
import assert from "node:assert/strict";
import { join } from "node:path";
import test from "node:test";
import { Counter, UndoHistory } from "@syncline/client";
import { fileStorage } from "@syncline/client/file-storage";
import * as Y from "yjs";
import { nodeOf } from "../../../clients/js/dist/view/node.js";
import { denying, offlineSyncer } from "../support/js_support.mjs";
import { startHub, syncer, syncerDefaults, temporaryDirectory, unique } from "../support/support.mjs";

syncerDefaults.strictLists = false;

const data = temporaryDirectory();
let hub = await startHub({ data });
const [alice, bob] = [syncer(hub, "alice"), syncer(hub, "bob")];
const BOB = "hyperty://example.org/bob";
test.after(async () => {
  await Promise.all([alice.close(), bob.close()]);
  await hub.stop();
});

const DELTA = [{ insert: "see", attributes: { link: "here" } }, { insert: { image: "plan.png" } }];
function card(id) {
  const body = new Y.XmlFragment();
  body.insert(0, [new Y.XmlElement("paragraph")]);
  return { id, title: "", tags: ["a", "b"], notes: { $type: "text", delta: DELTA }, body, photo: new Uint8Array([id]) };
}
const ids = (cards) => cards.map(({ id }) => id);
const cardsIn = ({ todo, done, later }) => [...todo, ...done, ...(later?.cards ?? [])];
const reasons = ({ rejected }) => rejected.map(({ error }) => `${error.code} ${error.reason}`);

async function share(access = "open", schema = undefined) {
  const url = unique();
  const hers = await alice.create(url, { board: { todo: [1, 2, 3].map(card), done: [] } }, { access, schema });
  const his = await bob.subscribe(url);
  for (const object of [hers, his]) object.on("rejected", () => {});
  const sync = async () => {
    for (const each of [alice, bob]) await each.flush();
    for (const each of [alice, bob]) await each.ping();
    return hers.value.board;
  };
  return { url, hers, his, sync };
}

function assertKinds({ data }) {
  const board = data.get("board");
  const cards = [board.get("todo"), board.get("done"), board.get("later")?.get("cards")].flatMap((list) => list?.toArray() ?? []);
  assert.deepEqual(cards.map((each) => each.get("id")).sort(), [1, 2, 3]);
  for (const each of cards) {
    assert.deepEqual(each.get("notes").toDelta(), DELTA);
    assert.ok(each.get("body") instanceof Y.XmlFragment && each.get("body").length === 1 && each.get("photo") instanceof Uint8Array);
  }
}

const MOVES = {
  sort: ({ todo }) => todo.sort((a, b) => b.id - a.id),
  swap: ({ todo }) => ([todo[0], todo[2]] = [todo[2], todo[0]]),
  "splice twice": ({ todo }) => todo.splice(2, 0, ...todo.splice(0, 1)),
  "shift and push": ({ todo, done }) => done.push(todo.shift()),
  "push and shift": ({ todo, done }) => (done.push(todo[0]), todo.shift()),
  "a spread copy": ({ todo, done }) => done.push({ ...todo.shift(), title: "x" }),
  "a new list": (board) => (board.later = { cards: [board.todo.shift()] }),
  "filter and spread": (board) => {
    const [first] = board.todo;
    board.todo = board.todo.filter((each) => each !== first);
    board.done = [...board.done, first];
  },
  "a snapshot": (board, object) => {
    const { todo: [first, ...rest] } = nodeOf(board).snapshot();
    object.value.board = { done: [first], todo: rest };
  },
  "a plain copy": (_, object) => {
    const { todo: [first, ...rest] } = object.toJSON().board;
    object.value.board = { done: [first], todo: rest };
  },
  "a transaction": ({ todo, done }, object) => object.transact(() => done.push(todo.shift())),
};

for (const [name, move] of Object.entries(MOVES)) {
  test(`${name}: the card keeps its kinds, and the second such move is rejected`, async () => {
    const { hers, his, sync } = await share();
    for (const object of [hers, his]) move(object.value.board, object);
    await sync();
    for (const object of [hers, his]) assertKinds(object);
    assert.deepEqual([...reasons(hers), ...reasons(his)], ["409 moved_meanwhile"]);
  });

  test(`${name}: an undo moves back, with later edits`, async () => {
    const { hers, his, sync } = await share();
    const history = new UndoHistory(hers);
    move(hers.value.board, hers);
    const moved = ids(cardsIn(await sync()));
    for (const each of cardsIn(his.value.board)) Object.assign(each, { due: each.id }).tags.push("his");
    await sync();
    for (const [step, order] of [["undo", [1, 2, 3]], ["redo", moved], ["undo", [1, 2, 3]]]) {
      history[step]();
      assert.deepEqual(cardsIn(await sync()).map(({ id, due, tags }) => [id, due, tags.join()]), order.map((id) => [id, id, "a,b,his"]));
      assertKinds(his);
    }
    assert.deepEqual([his.value.board.done, his.value.board.todo[0].title, reasons(hers)], [[], "", []]);
  });
}

const withoutTitle = ({ title, ...rest }) => rest;
const MOVES_WITHOUT_A_MEMBER = {
  "after its removal": ({ todo, done }) => done.push(withoutTitle(todo.shift())),
  "as a plain copy": (_, object) => {
    const { todo: [first, ...rest] } = object.toJSON().board;
    object.value.board = { done: [withoutTitle(first)], todo: rest };
  },
};
for (const [name, move] of Object.entries(MOVES_WITHOUT_A_MEMBER)) {
  test(`a card that is inserted without a member, ${name}, is moved`, async () => {
    const { hers, his, sync } = await share();
    for (const object of [hers, his]) move(object.value.board, object);
    assert.equal("title" in (await sync()).done[0], false);
    for (const object of [hers, his]) assertKinds(object);
    assert.deepEqual([...reasons(hers), ...reasons(his)], ["409 moved_meanwhile"]);
  });
}

test("an undo neither doubles nor loses a card that another user has dealt with", async () => {
  const { hers, his, sync } = await share();
  const history = new UndoHistory(hers);
  hers.value.board.later = { cards: [card(4)] };
  history.endStep();
  await sync();
  const { todo, done, later } = hers.value.board;
  done.push(todo.shift(), later.cards.shift());
  await sync();
  his.value.board.todo.push(his.value.board.done.shift());
  delete his.value.board.later;
  await sync();
  history.undo();
  await sync();
  assert.deepEqual([ids(his.value.board.todo), ids(his.value.board.done), his.value.board.done[0].tags], [[2, 3, 1], [4], ["a", "b"]]);
});

const EDITS = { "a write": (each) => (each.title = "hers"), "a removal": (each) => each.tags.shift(), typing: (each) => (each.notes = `!${each.notes}`) };
for (const [name, edit] of Object.entries(EDITS)) {
  for (const compacts of [false, true]) {
    test(`offline${compacts ? ", across a compaction" : ""}: a move yields to ${name}, and an edit of a moved card is reported`, async (t) => {
      const { url, hers, sync } = await share();
      const file = join(temporaryDirectory(), "carol");
      let carol = offlineSyncer(hub, "carol", fileStorage(file));
      t.after(() => carol.close());
      await carol.goOnline();
      const { todo, done } = (await carol.subscribe(url)).value.board;
      await carol.goOffline();
      done.push(todo.shift());
      await carol.save();
      done[0].due = "Monday";
      done[0].tags.pop();
      done[0].notes = done[0].notes.replace("see", "see it");
      todo[0].title = "lost";
      await carol.save();
      await carol.close();
      edit(hers.value.board.todo[0]);
      hers.value.board.done.push(...hers.value.board.todo.splice(1, 1));
      const expected = hers.toJSON();
      expected.board.todo[0].due = "Monday";
      expected.board.todo[0].notes = expected.board.todo[0].notes.replace("see", "see it");
      expected.board.todo[0].tags.pop();
      await sync();
      if (compacts) await alice.compact(url);
      carol = offlineSyncer(hub, "carol", fileStorage(file));
      const again = await carol.subscribe(url);
      again.on("rejected", () => {});
      await carol.goOnline();
      await sync();
      assert.deepEqual([hers.toJSON(), again.toJSON()], [expected, expected]);
      assert.ok(reasons(again).includes("409 moved_meanwhile"));
      assert.ok(again.rejected.some(({ writes }) => writes.some(({ path, value }) => path.at(-1) === "title" && value === "lost")));
    });
  }
}

test("a changed and moved card stays when the rest of its turn is rejected", async () => {
  const { his, sync } = await share("open", { properties: { board: { properties: { count: { type: "number" } } } } });
  const { board } = his.value;
  board.todo[0].title = "his";
  board.todo[0].tags.pop();
  board.done.push(board.todo.shift());
  board.count = "many";
  const { done } = await sync();
  assert.deepEqual([done.map(({ title, tags }) => `${title} ${tags}`), reasons(his)], [["his a"], ["422 schema"]]);
});

test("the author of an offline edit is told of a removal and of a move", async (t) => {
  const { url, hers } = await share();
  const carol = offlineSyncer(hub, "carol");
  t.after(() => carol.close());
  await carol.goOnline();
  const object = await carol.subscribe(url);
  const { doc } = object;
  object.on("rejected", () => {});
  const title = ["board", "todo", 0, "title"];
  for (const [change, expected] of [[({ todo }) => todo.shift(), [title]], [MOVES["shift and push"], [title, title]]]) {
    await carol.goOffline();
    object.value.board.todo[0].title = "his";
    change(hers.value.board);
    await hers.flush();
    await carol.goOnline();
    assert.deepEqual(object.rejected.flatMap(({ writes }) => writes.map(({ path }) => path)), expected);
  }
  assert.equal(object.doc, doc);
});

test("a card with a hidden member can be removed beside a log entry, but not moved", async () => {
  const { hers, his, sync } = await share(denying(BOB, "read", "/board/todo/*/title"));
  for (const move of Object.values(MOVES)) {
    move(his.value.board, his);
    assert.deepEqual([ids((await sync()).todo), reasons(his).at(-1)], [[1, 2, 3], "403 hidden"]);
  }
  his.transact(() => his.value.board.done.push({ id: his.value.board.todo.pop().id, text: "removed" }));
  await sync();
  assert.deepEqual([ids(hers.value.board.todo), ids(hers.value.board.done)], [[1, 2], [3]]);
});

const address = (url) => `http://127.0.0.1:${hub.port}/api/v1/objects/${encodeURIComponent(url)}/data/board`;
async function writeBack(url, change) {
  const place = `${address(url)}?identity=${BOB}`;
  const board = await (await fetch(place)).json();
  change(board);
  const response = await fetch(place, { method: "PUT", body: JSON.stringify(board) });
  assert.ok(response.ok, await response.text());
}

test("a REST write-back keeps the kinds of the cards that it moves", async () => {
  const { url, hers, sync } = await share();
  for (const name of ["shift and push", "a spread copy", "a new list"]) {
    await writeBack(url, MOVES[name]);
    await sync();
    assertKinds(hers);
  }
  assert.deepEqual(ids(hers.value.board.done), [1, 2]);
});

test("a REST edit moves a card without one of its members", async () => {
  const { url, hers, sync } = await share();
  const { id, notes } = hers.toJSON().board.todo[0];
  await bob.edit(url, [{ op: "delete", pointer: "/board/todo/0" }, { op: "set", pointer: "/board/done/-", value: { id, notes } }]);
  await sync();
  assert.deepEqual(hers.data.get("board").get("done").get(0).get("notes").toDelta(), DELTA);
});

test("a rejected addition is not counted with the later ones", async () => {
  const url = unique();
  await alice.create(url, { votes: {}, title: "" }, { access: "open", schema: { properties: { title: { type: "string" } } } });
  const object = await bob.subscribe(url);
  object.on("rejected", () => {});
  for (const amount of [1, 10, 100, 1000]) {
    object.transact(() => {
      new Counter(object.value.votes).add(amount);
      if (amount === 10) object.value.title = 0;
    });
  }
  await object.flush();
  assert.deepEqual([new Counter(await alice.read(url, "/votes")).value, reasons(object)], [1101, ["422 schema"]]);
});

test("a sort needs only add and remove, and the cards keep their creator, also after a restart", async () => {
  const rules = [
    { effect: "allow", actions: ["read", "subscribe"], who: "*" },
    { effect: "allow", actions: "write", who: "creator", path: "/board/todo/*" },
    { effect: "deny", actions: "write", who: "*", path: "/board/todo/*/title" },
    { effect: "allow", actions: ["add", "remove"], who: "*", path: "/board/todo/*" },
  ];
  const { url, hers, his, sync } = await share({ combine: "first-applicable", rules });
  MOVES.sort(his.value.board);
  await sync();
  await writeBack(url, ({ todo }) => todo.push(todo.shift()));
  await hub.stop();
  hub = await startHub({ data, port: hub.port });
  for (const each of [alice, bob]) while (each.state !== "connected") await each.once("state");
  await sync();
  for (const each of hers.value.board.todo) each.title = "hers";
  await sync();
  for (const each of [0, 1, 2]) his.value.board.todo[each].title = "his";
  await sync();
  assert.deepEqual([hers.value.board.todo.map(({ id, title }) => `${id} ${title}`), reasons(hers)], [["2 hers", "1 hers", "3 hers"], []]);
});

const LATER_EDITS = {
  "moved again": ({ todo, done }) => todo.push(done.pop()),
  removed: ({ done }) => done.pop(),
};
for (const [name, later] of Object.entries(LATER_EDITS)) {
  for (const position of [0, 1, 2]) {
    test(`undo restores a card that one turn has moved and ${name}, with a rejected write at step ${position}`, async () => {
      const { hers, sync } = await share("open", { properties: { title: { type: "string" } } });
      const history = new UndoHistory(hers);
      const steps = [({ todo, done }) => done.push(todo.shift()), later];
      steps.splice(position, 0, () => (hers.value.title = 7));
      for (const step of steps) step(hers.value.board);
      await sync();
      history.undo();
      const { todo, done } = await sync();
      assert.deepEqual([ids(todo), ids(done), reasons(hers)], [[1, 2, 3], [], ["422 schema"]]);
      assertKinds(hers);
    });
  }
}

const REORDERINGS = [
  ({ list }) => list.sort(),
  ({ list }) => list.reverse(),
  ({ list }) => ([list[0], list[2]] = [list[2], list[0]]),
  ({ list }) => Array.prototype.sort.call(list),
  ({ list }) => Array.prototype.reverse.call(list),
  (board) => (board.list = board.list.slice().sort()),
  (board) => (board.list = [...board.list].sort()),
];
for (const reorder of REORDERINGS) {
  test(`two users who reorder scalars double none: ${reorder}`, async () => {
    for (const list of [["tea", "rice", "milk"], [..."babcab"], [..."cabca"], [3, 2, 1], [2, 1, 3, 4, 5], [true, null, false]]) {
      const { hers, his, sync } = await share();
      hers.value.board.list = list;
      await sync();
      const expected = { list };
      for (const board of [hers.value.board, his.value.board, expected]) reorder(board);
      assert.deepEqual([...(await sync()).list], expected.list);
    }
  });
}

test("with strictLists, an update may filter a list, but not sort it", async (t) => {
  const carol = syncer(hub, "carol", { strictLists: true });
  t.after(() => carol.close());
  const object = await carol.create(unique(), { tags: ["c", "b", "a"] });
  await assert.rejects(object.update("/tags", (tags) => tags.sort()), { code: 400, reason: "strict_lists" });
  assert.deepEqual(await object.update("/tags", (tags) => tags.slice(1)), ["b", "a"]);
});

test("with strictLists, a filter works under rules that make it replace the list", async (t) => {
  const rules = [
    { effect: "allow", actions: ["read", "subscribe", "write"], who: "*" },
    { effect: "deny", actions: "change", who: "*", path: "/board/todo/*/title" },
    { effect: "deny", actions: "write", who: "group:guests", path: "/board/done" },
  ];
  const carol = syncer(hub, "carol", { strictLists: true });
  t.after(() => carol.close());
  const { url, sync } = await share({ version: 1, rules });
  const { board } = (await carol.subscribe(url)).value;
  assert.throws(() => (board.todo = [...board.todo].reverse()), { reason: "strict_lists" });
  board.todo = board.todo.slice(1).map((each) => ({ ...each, done: true }));
  await carol.flush();
  assert.deepEqual(ids((await sync()).todo), [2, 3]);
});

const CLOSED = { properties: { board: { properties: { todo: { items: { properties: { title: { const: "" } } } } } } } };
for (const [name, access, schema] of [
  ["a rule", denying("hyperty://example.org/carol", "add", "/board/todo/*")],
  ["a rule that reads the content", { version: 2, ...denying("at:/guests", "add", "/board/todo/*") }],
  ["a schema", "open", CLOSED],
]) {
  test(`with strictLists, a move is only logged if ${name} may reject putting the record back`, async (t) => {
    const carol = syncer(hub, "carol", { strictLists: true });
    t.after(() => carol.close());
    const { url, hers, sync } = await share(access, schema);
    hers.value.guests = ["hyperty://example.org/carol"];
    await sync();
    const object = await carol.subscribe(url);
    const { todo, done } = object.value.board;
    const move = () => done.push(Object.assign(todo.shift(), { title: "x" }));
    assert.throws(() => object.transact(move), { reason: "strict_lists" });
    const logged = t.mock.method(console, "error", () => {}).mock;
    move();
    await carol.flush();
    assert.match(String(logged.calls[0].arguments), /strictLists/);
    assert.deepEqual([ids(cardsIn(await sync())), reasons(object)], [[2, 3, 1], []]);
  });
}

test("with strictLists, a rejected move can be resumed", async (t) => {
  const carol = syncer(hub, "carol", { strictLists: true });
  t.after(() => carol.close());
  const { url, hers, sync } = await share({ version: 2, ...denying("at:/guests", "write", "/board/**") });
  hers.value.guests = ["hyperty://example.org/carol"];
  await sync();
  const object = await carol.subscribe(url);
  object.on("rejected", () => {});
  const todo = object.data.get("board").get("todo");
  object.transact(() => (todo.push([todo.get(0).clone()]), todo.delete(0)));
  await carol.flush();
  hers.value.guests = [];
  await sync();
  await carol.resume(object.rejected[0]);
  await carol.flush();
  assert.deepEqual(ids((await sync()).todo), [2, 3, 1]);
});
