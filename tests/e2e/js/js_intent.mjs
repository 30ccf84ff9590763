// Writes of the JavaScript client that must not be taken for something else, and writes that throw.
import assert from "node:assert/strict";
import test from "node:test";
import { Counter, liveText, OrderedList, replace, SharedSet, Tree, UndoHistory } from "@syncline/client";
import * as Y from "yjs";
import { denying, offlineSyncer } from "../support/js_support.mjs";
import { holds, startHub, syncer, syncerDefaults, unique } from "../support/support.mjs";

syncerDefaults.strictLists = false;

const hub = await startHub();
const ann = syncer(hub, "ann");
test.after(async () => {
  await ann.close();
  await hub.stop();
});

/** Ann's object and Bob's copy. Unless something is `denied` to him, he is offline until `merged()` returns the hub's content. */
async function apart(t, initial, denied) {
  const bob = offlineSyncer(hub, "bob");
  t.after(() => bob.close());
  const hers = await ann.create(unique(), initial, { access: denied ? denying(bob.identity, ...denied) : "open" });
  await bob.goOnline();
  const his = await bob.subscribe(hers.url);
  if (!denied) await bob.goOffline();
  const merged = async (...reasons) => {
    await hers.flush();
    if (!denied) await bob.goOnline();
    await his.update("/nothing", () => undefined);
    assert.deepEqual(his.rejected.map(({ error }) => error.reason), reasons);
    assert.deepEqual(JSON.parse(JSON.stringify(his.value)), await ann.read(hers.url));
    return his.toJSON();
  };
  return { hers, his, merged, bob };
}

const card = (votes) => ({ id: 7, votes });
const NO_MOVES = {
  "replacing a record": [({ cards }) => replace(cards, 0, card(0)), { cards: [card(0)], log: [] }],
  "replacing a list by its own records": [(board) => replace(board, "cards", [...board.cards]), { cards: [card(1)], log: [] }],
  "replacing a list after a removal": [(board) => (board.cards.pop(), replace(board, "log", [card(0)])), { cards: [], log: [card(0)] }],
  "noting a removed record's ID": [({ cards, log }) => (cards.pop(), log.push({ id: 7 })), { cards: [], log: [{ id: 7 }] }],
  "noting it before the removal": [({ cards, log }) => (log.push({ id: 7 }), cards.pop()), { cards: [], log: [{ id: 7 }] }],
};
for (const [name, [write, content]] of Object.entries(NO_MOVES)) {
  test(`${name} is no move`, async (t) => {
    const { hers, his, merged } = await apart(t, { cards: [card(1)], log: [] });
    hers.value.cards[0].votes = 2;
    write(his.value);
    assert.deepEqual(await merged(), content);
  });
}

test("noting a removed record's ID in one assignment is no move", async (t) => {
  const { hers, his, merged } = await apart(t, { board: { cards: [card(1)], log: [] } });
  hers.value.board.cards[0].votes = 2;
  his.value.board = { cards: [], log: [{ id: 7 }] };
  assert.deepEqual(await merged(), { board: { cards: [], log: [{ id: 7 }] } });
});

test("edit stores the data members of class instances", async () => {
  class Order {
    parts = [];
    total = () => 0;
  }
  const [{ url }, order] = [await ann.create(unique()), new Order()];
  const store = () => ann.edit(url, [{ op: "set", pointer: "/order", value: order }]);
  order.parts.push(new Order());
  await store();
  assert.deepEqual(await ann.read(url), { order: { parts: [{ parts: [] }] } });
  for (order.parts[0] of [order, new Date(), new Map(), new Y.Text()]) await assert.rejects(store(), { code: 400 });
});

test("an empty string clears XML inside an assigned record", async () => {
  const { value } = await ann.create(unique(), { draft: { subject: "Hi", body: new Y.XmlFragment() } });
  value.draft.body.push([new Y.XmlElement("p")]);
  value.draft = { subject: "", body: "" };
  assert.deepEqual(value.draft, { subject: "", body: "" });
});

test("a list works after a denied write in a plain element", async (t) => {
  const { his, merged } = await apart(t, { log: [{ $type: "value", value: { n: 1 } }], tags: [] }, [["change", "remove"], "/log/**"]);
  assert.throws(() => (his.value.log[0].n = 9), { code: 403 });
  his.value.tags.push("new");
  his.value.log.push({ n: 2 });
  assert.deepEqual(await merged(), { log: [{ n: 1 }, { n: 2 }], tags: ["new"] });
});

const TAKEN_BACK = {
  "a change": ({ list }) => (list[0].inner.more = 1),
  "a removal": ({ list }) => ((list[0].more = 1), list.shift()),
  "a move": ({ list, other }) => other.push(list.shift()),
  "a reversal": ({ list }) => list.reverse(),
  "an assignment": (board) => (board.list = [{ id: 1, inner: { n: 5 } }]),
  "a deleted member": (board) => delete board.list,
};
for (const [name, write] of Object.entries(TAKEN_BACK)) {
  for (const kind of ["shared", "plain"]) {
    test(`the views of a ${kind} record outlast ${name} in a denied transaction`, async (t) => {
      const records = [1, 2].map((id) => ({ id, inner: { n: 0 } }));
      const { his, merged } = await apart(t, { list: records.map((value) => (kind === "plain" ? { $type: "value", value } : value)), other: [] }, ["write", "/locked"]);
      const views = () => [his.value.list, his.value.list[0], his.value.list[0].inner];
      const held = views();
      assert.throws(() => his.transact(() => (write(his.value), (his.value.locked = 1))), { code: 403 });
      views().forEach((view, at) => assert.equal(view, held[at]));
      held[2].n = records[0].inner.n = 1;
      held[0].push(3);
      assert.deepEqual(await merged(), { list: [...records, 3], other: [] });
    });
  }
}

test("undo takes back an editor's typing before the record that holds it", async () => {
  const board = await ann.create(unique(), { cards: [], intro: new Y.XmlFragment() });
  const history = new UndoHistory(board);
  const type = (xml) => board.doc.transact(() => xml.push([new Y.XmlText("tiles")]), "editor");
  type(board.value.intro);
  assert.equal(history.canUndo, false);
  board.value.cards.push({ body: new Y.XmlFragment() });
  type(board.value.cards[0].body);
  const after = (step) => (history[step](), board.toJSON().cards);
  assert.deepEqual(["undo", "undo", "redo", "redo"].map(after), [[{ body: "" }], [], [{ body: "" }], [{ body: "tiles" }]]);
});

const ADDITIONS = {
  Counter: (board, n) => new Counter(board, "all").add(n),
  SharedSet: (board, n) => new SharedSet(board, "all").add(n),
  OrderedList: (board, n) => new OrderedList(board, "all").push(n),
  Tree: (board, n) => new Tree(board, "all").push(null, n),
};
const numbersIn = ({ all }) => Object.values(all).map((entry) => entry.value ?? entry).sort();
for (const [name, add] of Object.entries(ADDITIONS)) {
  for (const initial of [{}, { all: null }]) {
    test(`undoing the first use of a ${name} in ${JSON.stringify(initial)} leaves an addition that is on its way`, async (t) => {
      const { hers, his, merged } = await apart(t, initial);
      const history = new UndoHistory(hers);
      add(hers.value, 1);
      await merged();
      add(his.value, 2);
      history.undo();
      await Promise.all([hers.flush(), his.flush()]);
      assert.deepEqual(numbersIn(await ann.read(hers.url)), [2]);
    });
  }
  test(`two first uses of a ${name} merge`, async (t) => {
    const { hers, his, merged } = await apart(t, {});
    add(hers.value, 1);
    add(his.value, 2);
    assert.deepEqual(numbersIn(await merged()), [1, 2]);
  });
}

for (const clear of [(board) => delete board.all, (board) => (board.all = null)]) {
  for (const steps of [1, 2]) {
    test(`undo restores a collection after ${clear} and a new first use, in ${steps} steps`, async () => {
      const board = await ann.create(unique(), { all: { 1: 1 } });
      const history = new UndoHistory(board);
      clear(board.value);
      if (steps === 2) history.endStep();
      ADDITIONS.SharedSet(board.value, 2);
      for (let step = 0; step < steps; ++step) history.undo();
      assert.deepEqual(board.toJSON(), { all: { 1: 1 } });
    });
  }
}

test("two devices that seed a node get one, and their lines stay together", async (t) => {
  const { hers, his, merged } = await apart(t, {});
  for (const [{ value }, lines] of [[hers, "abc"], [his, "xyz"]]) {
    const tree = new Tree(value, "nodes");
    for (const name of ["Inbox", "again"]) assert.equal(tree.insert(null, 0, { name }, "inbox"), "inbox");
    assert.throws(() => tree.insert(null, 0, {}, ""), { code: 400 });
    tree.push("inbox", lines[1]);
    tree.push(tree.push("inbox", lines[2]), "child");
    tree.insert("inbox", 0, lines[0]);
  }
  const tree = new Tree(await merged(), "nodes");
  assert.deepEqual(tree.children().map((id) => tree.at(id)), [{ name: "Inbox" }]);
  assert.match(tree.children("inbox").map((id) => tree.at(id)).join(""), /^(abcxyz|xyzabc)$/);
});

test("an online write in a record that is being removed is not reported", async (t) => {
  const { hers, his, merged } = await apart(t, { list: [{ x: 0 }], map: { a: { x: 0 } } }, ["write", "/locked"]);
  hers.transact(() => (hers.value.list.pop(), delete hers.value.map.a));
  his.value.list[0].x = his.value.map.a.x = 1;
  assert.deepEqual(await merged(), { list: [], map: {} });
});

const cards = (...ids) => ids.map((id) => ({ id, votes: 0 }));
/** What Bob does and undoes offline, and what Ann does meanwhile. */
const SLIPS = {
  "a removal beside a move": [({ todo }) => todo.pop(), ({ todo, done }) => done.push(todo.pop())],
  "a cleared list beside a removal": [({ todo }) => todo.splice(0), ({ todo }) => todo.pop()],
  "a sort beside a sort": [({ todo }) => todo.reverse(), ({ todo }) => todo.reverse()],
  "a removed member beside its overwrite": [(board) => delete board.title, (board) => (board.title = "Hers")],
  "a new member beside another": [(board) => (board.owner = "Bob"), (board) => (board.owner = "Ann")],
  "an overwrite beside another": [(board) => (board.title = "His"), (board) => (board.title = "Hers")],
};
for (const [name, [slip, work]] of Object.entries(SLIPS)) {
  for (const compacts of [false, true]) {
    test(`${name} changes nothing if it is undone offline${compacts ? ", before a compaction" : ""}`, async (t) => {
      const { hers, his, merged } = await apart(t, { title: "Plan", todo: cards(1, 2, 3), done: [] });
      // Yjs lets the higher client ID win.
      [his.doc.clientID, hers.doc.clientID] = [2, 1];
      const history = new UndoHistory(his);
      slip(his.value);
      history.undo();
      work(hers.value);
      const content = hers.toJSON();
      await hers.flush();
      if (compacts) await ann.compact(hers.url);
      assert.deepEqual(await merged(), content);
    });
  }
}

for (const [name, [slip]] of Object.entries(SLIPS)) {
  test(`${name.split(" beside")[0]} that is undone offline keeps the document if no other client writes`, async (t) => {
    const initial = { title: "Plan", todo: cards(1, 2, 3), done: [] };
    const { his, merged } = await apart(t, { ...initial, body: liveText("hi") });
    const [history, bound] = [new UndoHistory(his), his.data.get("body")];
    slip(his.value);
    history.undo();
    await merged();
    bound.insert(2, "!");
    assert.deepEqual(await merged(), { ...initial, body: "hi!" });
  });
}

test("an undo keeps the document if only the acknowledgement of its removal was lost", async (t) => {
  const { hers, his, merged, bob } = await apart(t, { todo: cards(1) });
  await merged();
  const [history, { doc }] = [new UndoHistory(his), his];
  bob.socket.pause();
  his.value.todo.pop();
  await holds(hers, ({ todo }) => todo.length === 0, "the removal");
  await bob.goOffline();
  history.undo();
  assert.deepEqual([await merged(), his.doc === doc], [{ todo: cards(1) }, true]);
});

test("an offline undo spares a mere deletion in its record", async (t) => {
  const { hers, his, merged } = await apart(t, { todo: cards(1) });
  const history = new UndoHistory(his);
  his.value.todo.pop();
  history.undo();
  delete hers.value.todo[0].votes;
  assert.deepEqual(await merged(), { todo: [{ id: 1 }] });
});

test("an offline undo spares a write that arrived before the connection broke", async (t) => {
  const { hers, his, merged, bob } = await apart(t, { todo: cards(1) });
  await merged();
  const history = new UndoHistory(his);
  bob.socket.send = () => {};
  his.value.todo.pop();
  hers.transact(() => (hers.value.todo[0].votes = hers.value.seen = 1));
  await holds(his, ({ seen }) => seen, "her write");
  await bob.goOffline();
  history.undo();
  assert.deepEqual(await merged(), { todo: [{ id: 1, votes: 1 }], seen: 1 });
});

test("an offline undo in a partial copy spares the absent parts of its record", async (t) => {
  const { hers, his, bob } = await apart(t, { title: "Plan", todo: cards(1) }, ["read", "/todo/*/votes"]);
  const history = new UndoHistory(his);
  for (const slip of [(board) => (board.title = "His"), ({ todo }) => todo.pop()]) {
    await bob.goOffline();
    slip(his.value);
    history.undo();
    await bob.goOnline();
    assert.deepEqual(await ann.read(hers.url), { title: "Plan", todo: cards(1) });
  }
});

test("a write in a restored record reaches the original, and a removal that the hub has is still undone", async (t) => {
  const { hers, his, merged } = await apart(t, { todo: cards(1, 2) });
  const history = new UndoHistory(his);
  for (const index of [0, 1]) {
    his.value.todo.splice(index, 1);
    history.undo();
  }
  his.value.todo[0].title = "His";
  hers.value.todo[0].votes = 1;
  // To the hub's state, this is the same as his own removal with a lost acknowledgement.
  hers.value.todo.pop();
  assert.deepEqual(await merged(), { todo: [{ id: 1, votes: 1, title: "His" }, ...cards(2)] });
});

test("an offline creation outlasts another user's that was undone", async (t) => {
  const { hers, his, merged } = await apart(t, {});
  [his.doc.clientID, hers.doc.clientID] = [1, 2];
  const history = new UndoHistory(hers);
  hers.value.todo = cards(1);
  history.undo();
  his.value.todo = cards(2);
  assert.deepEqual(await merged(), { todo: cards(2) });
});

for (const steps of [["undo", "redo"], ["undo", "redo", "undo"]]) {
  test(`a seed merges with another user's after ${steps.join(", ")}`, async (t) => {
    const { hers, his, merged } = await apart(t, {});
    const history = new UndoHistory(his);
    his.value.inbox = { tags: ["new"] };
    for (const step of steps) history[step]();
    hers.value.inbox = { tags: ["new", "hers"] };
    assert.deepEqual(await merged(), { inbox: { tags: ["new", "hers"] } });
  });
}

const seed = ({ value }) => new Tree(value, "nodes").insert(null, 0, { note: liveText("Inbox") }, "inbox");
const noteOf = ({ value }) => new Tree(value, "nodes").at("inbox").note;

test("undoing a seed removes its node until another user has written in it", async (t) => {
  const { hers, his, merged } = await apart(t, {});
  const history = new UndoHistory(hers);
  seed(hers);
  history.undo();
  assert.deepEqual(hers.toJSON(), { nodes: {} });
  history.redo();
  seed(his);
  await null;
  his.data.get("nodes").get("inbox").get("value").get("note").insert(5, " of Bob");
  await merged();
  await ann.ping();
  history.undo();
  assert.equal(String(noteOf(hers)), "Inbox of Bob");
});

test("undoing a seed leaves its node for another user's redo", async (t) => {
  const { hers, his, merged } = await apart(t, {});
  const [herHistory, hisHistory] = [hers, his].map((object) => new UndoHistory(object));
  seed(hers);
  await merged();
  new Tree(his.value, "nodes").at("inbox").note += " of Bob";
  hisHistory.undo();
  await his.flush();
  await ann.ping();
  herHistory.undo();
  hisHistory.redo();
  await his.flush();
  await ann.ping();
  assert.equal(String(noteOf(hers)), "Inbox of Bob");
});

test("undoing a resumed edit leaves the restored record if another user has written in it", async (t) => {
  const { hers, his, merged, bob } = await apart(t, { todo: cards(1) });
  const history = new UndoHistory(his);
  his.on("rejected", () => {});
  his.value.todo[0].votes = 1;
  history.endStep();
  hers.value.todo.pop();
  await merged("moved_meanwhile");
  await bob.resume(his.rejected[0]);
  await his.flush();
  await ann.ping();
  hers.value.todo[0].by = "Ann";
  await hers.flush();
  await bob.ping();
  history.undo();
  assert.deepEqual(his.toJSON(), { todo: [{ id: 1, votes: 1, by: "Ann" }] });
});

for (const [offline, online] of [[["undo"], ["redo"]], [[], ["undo", "redo"]]]) {
  test(`a merged seed keeps one text after ${[...offline, "reconnecting", ...online].join(", ")}`, async (t) => {
    const { hers, his, merged } = await apart(t, { nodes: {} });
    const history = new UndoHistory(his);
    [hers, his].forEach(seed);
    for (const step of offline) history[step]();
    await merged();
    for (const step of online) history[step]();
    assert.equal(String(noteOf(his)), "Inbox");
  });
}

test("undo passes over a removal that a move has overtaken", async (t) => {
  const { hers, his, merged } = await apart(t, { todo: cards(1, 2), done: [] });
  const history = new UndoHistory(his);
  his.on("rejected", () => history.undo());
  his.value.title = "His";
  history.endStep();
  his.value.todo.pop();
  hers.value.done.push(hers.value.todo.pop());
  assert.deepEqual(await merged("moved_meanwhile"), { todo: cards(1), done: cards(2) });
});
