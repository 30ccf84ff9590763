// An application's tests, against the hub at $HUB.
/* global afterEach, expect, jest, require, test */
/* eslint-disable @typescript-eslint/no-require-imports -- Jest runs CommonJS by default */
const errors = jest.spyOn(console, "error");
const { OrderedList, Syncer, SynclineError, UndoHistory } = require("@syncline/client");
const { fileStorage } = require("@syncline/client/file-storage");
const { useValue } = require("@syncline/client/react");
const { createElement } = require("react");
const { act, create } = require("react-test-renderer");
const Y = require("yjs");

jest.setTimeout(60_000);
globalThis.IS_REACT_ACT_ENVIRONMENT = true;

const syncers = [];
function connect(name, options) {
  const WebSocket = globalThis.WebSocket ?? require("ws");
  syncers.push(new Syncer({ url: process.env.HUB, identity: `hyperty://example.org/${name}`, WebSocket, ...options }));
  return syncers.at(-1);
}

afterEach(async () => {
  await Promise.all(syncers.splice(0).map((syncer) => syncer.close()));
  // Yjs logs an error if it is loaded twice.
  expect(errors).not.toHaveBeenCalled();
});

test("two users share JSON, bytes and the program's own Y.Text", async () => {
  const initial = { steps: [{ what: "sägen" }], bytes: Uint8Array.of(1, 2) };
  const board = await connect("alice").open("board", { initial, access: "open" });
  board.value.notes = new Y.Text("Our plan");
  await board.flush();
  const copy = await connect("bob").subscribe("board", { only: ["/steps", "/bytes", "/notes"] });
  expect(copy.toJSON()).toStrictEqual({ ...initial, notes: "Our plan" });
  expect(copy.value.steps).toEqual(initial.steps);
  expect(copy.data.get("notes")).toBeInstanceOf(Y.Text);
});

test("the function of update() may change its argument", async () => {
  const stock = await connect("alice").open("stock", { initial: { shelves: [{ count: 1 }] } });
  await stock.update("/shelves", (shelves) => {
    shelves[0].count++;
    return shelves;
  });
  expect(stock.toJSON()).toStrictEqual({ shelves: [{ count: 2 }] });
});

test("an edit of a collection is undone", async () => {
  const object = await connect("alice").open("cards", { initial: { cards: {} } });
  const history = new UndoHistory(object);
  new OrderedList(object.value.cards).insert(0, { title: "dig" });
  await object.flush();
  expect(Object.keys(object.value.cards)).toHaveLength(1);
  history.undo();
  expect(object.toJSON()).toEqual({ cards: {} });
});

test("a rejected edit is undone, and a storage keeps it", async () => {
  const storage = fileStorage(`stored-${process.pid}`);
  const first = connect("alice", { storage });
  const object = await first.open("typed", { initial: { count: 1 }, schema: { properties: { count: { type: "number" } } } });
  object.value.count = "many";
  await object.once("rejected");
  await first.close();
  const again = await connect("alice", { storage }).open("typed");
  expect(again.toJSON()).toEqual({ count: 1 });
  expect(again.rejected.map(({ error }) => error)).toEqual([expect.any(SynclineError)]);
});

test("a hook renders a change", async () => {
  const object = await connect("alice").open("title", { initial: { title: "Plan" } });
  const Title = () => useValue(object.value).title;
  const page = await act(async () => create(createElement(Title)));
  await act(async () => void (object.value.title = "Plan B"));
  expect(page.toJSON()).toBe("Plan B");
  await act(async () => page.unmount());
});
