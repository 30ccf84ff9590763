// The rollback of a transaction that an exception ends.
import assert from "node:assert/strict";
import test, { mock } from "node:test";
import { setImmediate } from "node:timers/promises";
import { createElement } from "react";
import { act, create } from "react-test-renderer";
import { computed } from "vue";
import * as Y from "yjs";
import {
  Counter,
  editorDocument,
  liveText,
  OrderedList,
  SharedSet,
  Tree,
  UndoHistory,
} from "../dist/index.js";
import "../dist/object-observe.js";
import * as react from "../dist/react.js";
import { offlineOptions } from "../dist/testing.js";
import * as vue from "../dist/vue.js";
import { ALICE, BOARD, BOB, scenario } from "./scenario.mjs";

const FAILURE = new Error("no stock");
const isFailure = (error) => error === FAILURE;
const plain = (value) => JSON.parse(JSON.stringify(value));
const initial = () => ({
  paid: 0,
  owner: { name: "Ann" },
  cards: [{ id: 1 }, { id: 2 }, { id: 3 }],
  scores: [1, 2, 3],
  notes: liveText("a😀b😀"),
  votes: {},
  steps: { a: { position: "a0", value: "saw" }, b: { position: "a1", value: "sand" } },
});

/** Makes `write` in a transaction that then throws. */
function fail(object, write) {
  const body = () => {
    write();
    throw FAILURE;
  };
  assert.throws(() => object.transact(body), isFailure);
}

/** Runs `body` with Alice's copy. Afterwards Bob must have her content. */
function withBoard(name, body) {
  scenario(name, async (hub, syncer) => {
    const [alices, bobs] = [syncer(ALICE), syncer(BOB)];
    const board = await alices.create(BOARD, initial(), { access: "open" });
    const copy = await bobs.subscribe(BOARD);
    await body(board, hub);
    await board.flush();
    await bobs.ping();
    assert.deepEqual(copy.toJSON(), board.toJSON());
    assert.deepEqual(plain(board.value), board.toJSON());
    assert.deepEqual(board.rejected, []);
  });
}

const WRITES = {
  "a field": ({ value }) => (value.paid += 5),
  "a hot key": ({ value }) => [1, 2, 3, 4, 5, 6].forEach((n) => (value.paid = value.other = n)),
  "a removed field": ({ value }) => delete value.owner,
  "a replaced record": ({ value }) => (value.owner = null),
  "a list": ({ value }) => value.cards.splice(1, 1, { id: 7, tags: ["new"] }),
  "an element": ({ value }) => (value.scores[1] = 9),
  "a native method": ({ value }) => Array.prototype.splice.call(value.cards, 0, 1),
  "a linked literal": ({ value }) => (value.tags ??= []).push("new"),
  "a text": ({ value }) => (value.notes = "a😀 and more"),
  "a format": ({ data }) => data.get("notes").format(0, 3, { bold: true }),
  "cut characters": ({ data }) => data.get("notes").delete(2, 3),
  "an insertion into a character": ({ data }) => data.get("notes").insert(2, "x"),
  "a counter": ({ value }) => new Counter(value.votes).add(2),
  "a set": ({ value }) => new SharedSet(value, "labels").add("red"),
  "an ordered list": ({ value }) => new OrderedList(value.steps).move("b", 0),
  "a tree": ({ value }) => new Tree(value.steps).move("b", "a", 0),
  "a direct write": ({ data }) => data.get("cards").delete(0, 2),
  "another root": ({ doc }) => doc.getXmlFragment("page").insert(0, [new Y.XmlText("Hello")]),
  "a subdocument": ({ doc }) => doc.getMap("parts").set("first", new Y.Doc()),
  "an applied update": ({ doc }) => {
    const other = new Y.Doc();
    Y.applyUpdate(other, Y.encodeStateAsUpdate(doc));
    other.getMap("data").get("scores").push([4]);
    Y.applyUpdate(doc, Y.encodeStateAsUpdate(other));
  },
};

for (const [name, write] of Object.entries(WRITES)) {
  withBoard(`an exception undoes ${name}, unnoticed`, async (board, hub) => {
    const { value, doc } = board;
    const { owner, cards } = value;
    const [first] = cards;
    const [tree, history, editor] = [
      new Tree(value.steps),
      new UndoHistory(board),
      editorDocument(board),
    ];
    const heard = mock.fn();
    for (const event of ["changed", "rebuilt", "pending"]) board.on(event, heard);
    for (const each of [doc, editor.doc]) each.on("update", heard);
    doc.on("subdocs", heard);
    Object.observe(value, heard, { deep: true });
    const [state, content] = [Y.encodeStateAsUpdate(doc), plain(value)];

    fail(board, () => {
      write(board);
      new Tree(board.value.steps).children();
    });
    await board.flush();
    assert.deepEqual(Y.encodeStateAsUpdate(doc), state);
    assert.deepEqual(plain(value), content);
    assert.deepEqual(tree.children(), ["a", "b"]);
    assert.deepEqual(
      [heard.mock.callCount(), hub.count("whole_update"), history.canUndo],
      [0, 0, false],
    );
    assert.ok(value.owner === owner && value.cards === cards && cards[0] === first);

    first.title = owner.name = "Bea";
    board.transact(() => write(board));
    assert.deepEqual(editor.doc.getMap("data").toJSON(), board.toJSON());
  });

  withBoard(
    `inside a Yjs transaction, an exception undoes ${name} and keeps the rest`,
    async (board) => {
      const { value, doc } = board;
      const changed = mock.fn();
      board.on("changed", changed);
      const expected = { ...board.toJSON(), before: 1, after: 2, scores: [1, 2] };
      doc.transact(() => {
        value.before = 1;
        board.data.get("scores").delete(2);
        fail(board, () => write(board));
        value.after = 2;
      });
      assert.deepEqual(board.toJSON(), expected);
      const paths = changed.mock.calls.flatMap((call) =>
        call.arguments[0].map(({ path }) => path[0]),
      );
      assert.deepEqual(paths.sort(), ["after", "before", "scores"]);
    },
  );

  withBoard(`inside a listener, an exception undoes ${name} and keeps the rest`, async (board) => {
    const { value } = board;
    const expected = { ...board.toJSON(), first: 1, before: 2, after: 3 };
    const off = board.on("changed", () => {
      off();
      board.transact(() => (value.before = 2));
      fail(board, () => write(board));
      value.after = 3;
    });
    value.first = 1;
    assert.deepEqual(board.toJSON(), expected);
  });
}

withBoard("an exception that leaves a nested transaction fails the outer one", async (board) => {
  const { value } = board;
  const before = board.toJSON();
  const body = () => {
    value.paid = 5;
    fail(board, () => value.scores.push(4));
    value.owner.name = "Bea";
  };
  assert.throws(() => board.transact(body), isFailure);
  assert.deepEqual(board.toJSON(), before);
  board.transact(() => board.transact(() => (value.paid = 6)));
  assert.equal(value.paid, 6);
});

withBoard("a rollback keeps the turn's earlier writes, and their records", async (board) => {
  const { value } = board;
  const observer = mock.fn();
  Object.observe(value, observer);
  value.paid = 1;
  fail(board, () => (value.paid = 2));
  value.paid += 10;
  Object.deliverChangeRecords(observer);
  assert.deepEqual(
    observer.mock.calls[0].arguments[0].map(({ oldValue }) => oldValue),
    [0, 1],
  );
});

withBoard("an observer that has received a write also receives its rollback", async (board) => {
  const seen = [];
  const observer = (records) => seen.push(...records.map(({ newValue }) => newValue));
  Object.observe(board.value, observer);
  fail(board, () => {
    board.value.paid = 2;
    Object.deliverChangeRecords(observer);
  });
  Object.deliverChangeRecords(observer);
  assert.deepEqual(seen, [2, 0]);
});

withBoard("the undo history survives a rollback, also that of an undo", async (board) => {
  const { value } = board;
  const history = new UndoHistory(board);
  value.cards.pop();
  history.endStep();
  fail(board, () => (value.scores[0] = 7));
  fail(board, () => history.undo());
  assert.deepEqual([value.cards.length, history.canUndo], [2, true]);
  history.undo();
  assert.deepEqual([plain(value.cards), history.canUndo], [initial().cards, false]);
});

withBoard(
  "an editor document that is made inside the transaction loses its writes",
  async (board) => {
    fail(board, () => {
      board.data.get("notes").insert(0, "lost ");
      editorDocument(board);
    });
    const notes = editorDocument(board).doc.getMap("data").get("notes");
    board.data.get("notes").insert(0, "1");
    notes.insert(0, "2");
    assert.deepEqual([notes.toString(), board.value.notes], ["21a😀b😀", "21a😀b😀"]);
  },
);

scenario("a listener of `rejected` prevents the warning", async (hub, syncer) => {
  const warn = mock.method(console, "warn", () => {});
  const schema = { properties: { paid: { type: "number" } } };
  const board = await syncer(ALICE).create(BOARD, { paid: 0 }, { schema });
  board.value.paid = "much";
  assert.equal((await board.once("rejected")).error.code, 422);
  assert.equal(warn.mock.callCount(), 0);
  warn.mock.restore();
});

test("the hooks show no write that was rolled back", async () => {
  globalThis.IS_REACT_ACT_ENVIRONMENT = true;
  const hooks = {};
  function Paid() {
    const syncer = (hooks.syncer = react.useSyncer());
    const { object } = react.useObject(syncer, BOARD, { initial: { order: { paid: 0 } } });
    Object.assign(hooks, { object, write: react.useWrite(object?.value) });
    return String(react.useValue(object?.value.order)?.paid);
  }
  let root;
  const page = createElement(react.SyncerProvider, offlineOptions(), createElement(Paid));
  await act(async () => void (root = create(page)));
  while (!hooks.object) await act(() => setImmediate());
  const reactive = vue.reactiveView(hooks.object.value);
  const paid = computed(() => reactive.order?.paid);
  const pay = (board) => {
    board.order.paid = 5;
    assert.equal(paid.value, 5);
    delete board.order;
    throw FAILURE;
  };
  await act(async () => assert.throws(() => hooks.write(pay), isFailure));
  assert.deepEqual([root.toJSON(), paid.value], ["0", 0]);
  await act(async () => hooks.write((board) => void (board.order.paid = 6)));
  assert.deepEqual([root.toJSON(), paid.value], ["6", 6]);
  await act(async () => root.unmount());
  await hooks.syncer.close();
});
