// Offline edits for the shape that a migration has replaced: their reports, and their cost to the hub.
import assert from "node:assert/strict";
import test from "node:test";
import { indexedDbStorage } from "@syncline/client";
import "fake-indexeddb/auto";
import { NoNetwork, denying } from "../support/js_support.mjs";
import { startHub, syncer, unique } from "../support/support.mjs";

const hub = await startHub();
const owner = syncer(hub, "ann");
test.after(async () => {
  await owner.close();
  assert.equal((await hub.stop()).status, 0, hub.stderr);
});

const OLD = {
  title: "Plan",
  todos: [
    { id: 1, text: "Saw" },
    { id: 2, text: "Paint" },
  ],
  note: { $type: "text", text: "oak" },
};

/** Each edit, with the path of its report. */
const EDITS = {
  "setting a field": [({ value }) => (value.todos[0].text = "Cut"), "todos/0/text"],
  "deleting a field": [({ value }) => delete value.todos[0].text, "todos/0/text"],
  "adding a record": [({ value }) => value.todos.push({ id: 3 }), "todos"],
  "removing a record": [({ value }) => value.todos.pop(), "todos"],
  "deleting the list": [({ value }) => delete value.todos, "todos"],
  "setting a string": [({ value }) => (value.title = "Shed"), "title"],
  "deleting a string": [({ value }) => delete value.title, "title"],
  typing: [({ doc }) => doc.getMap("data").get("note").insert(3, "s"), "note"],
  "deleting characters": [({ doc }) => doc.getMap("data").get("note").delete(0, 1), "note"],
};

for (const [name, [edit, path]] of Object.entries(EDITS))
  test(`${name} is reported if the member was copied, kept and denied`, async (t) => {
    t.mock.method(console, "warn", () => {});
    const { url } = await owner.create(unique(), OLD, { access: "open" });
    const session = async (options, body) => {
      const bob = syncer(hub, "bob", { storage: indexedDbStorage(url), ...options });
      try {
        await body(await bob.subscribe(url), bob);
      } finally {
        await bob.close();
      }
    };
    await session({}, () => {});
    await session({ WebSocket: NoNetwork }, (copy) => {
      copy.transact(() => edit(copy));
      copy.transact(() => (copy.value.done = true));
    });
    const from = `/${path.split("/")[0]}`;
    await owner.setAccess(url, { version: 2, ...denying("*", "write", from) });
    await owner.setSchema(
      url,
      { required: ["renamed"] },
      { operations: [{ op: "copy", from, pointer: "/renamed" }] },
    );
    const expected = { ...(await owner.read(url)), done: true };
    await session({}, async (copy, bob) => {
      await bob.flush();
      const reports = (await bob.rejected()).map(({ error, writes }) => [
        error.reason,
        ...writes.map((write) => write.path.join("/")),
      ]);
      assert.deepEqual(reports, [["denied", path]]);
      assert.deepEqual([await owner.read(url), copy.toJSON()], [expected, expected]);
    });
  });

test("only the first invalid member makes the hub load its document again", async (t) => {
  const schema = { properties: { title: false } };
  const board = await owner.create(unique(), {}, { schema });
  t.mock.method(console, "warn", () => {});
  for (let round = 0; round < 10; round++) {
    board.value.title = round;
    await assert.rejects(board.flush(), { code: 422 });
    await owner.edit(board.url, [{ op: "set", pointer: `/round${round}`, value: [] }]);
  }
  const messages = board.rejected.map(({ error }) => error.message);
  assert.deepEqual(messages, Array(10).fill(messages[0]));
  // Each document of the hub writes under a client ID of its own.
  const lists = [...board.doc.getMap("data")].filter(([key]) => key.startsWith("round"));
  assert.equal(new Set(lists.map(([, list]) => list._item.id.client)).size, 1);
});
