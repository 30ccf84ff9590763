// One document, edited from the C++ API and from real Quill, ProseMirror, Yjs and the JavaScript client.
//
//     node tests/e2e/hub/cpp_editors.mjs build/release/syncline build/release/tests/e2e/cpp_editor
import { window } from "../../editors/dom.mjs"; // first: editors look for a page when they are loaded
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import test from "node:test";
import { promisify } from "node:util";
import { OrderedList } from "@syncline/client";
import { fileStorage } from "@syncline/client/file-storage";
import { WebSocket } from "ws";
import { applyAwarenessUpdate, Awareness, encodeAwarenessUpdate } from "y-protocols/awareness";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";
import { ProseMirror } from "../../editors/prosemirror.mjs";
import { QuillEditor } from "../../editors/quill.mjs";
import { offlineSyncer } from "../support/js_support.mjs";
import { holds, startHub, syncer, temporaryDirectory, when } from "../support/support.mjs";

const hub = await startHub();
test.after(async () => {
  await hub.stop();
  window.close();
});

/** Runs a step of cpp_editor.cpp and returns its result. */
async function cpp(room, step, argument = null) {
  const { stdout } = await promisify(execFile)(process.argv[3], [hub.url, room, step, JSON.stringify(argument)]);
  return JSON.parse(stdout);
}

/** Opens a room with y-websocket until the end of test `t`. */
async function join(t, room) {
  const doc = new Y.Doc();
  const provider = new WebsocketProvider(`${hub.url}/y`, room, doc, { WebSocketPolyfill: WebSocket, disableBc: true });
  t.after(() => {
    provider.destroy();
    doc.destroy();
  });
  await when(() => provider.synced, (check) => provider.on("sync", check), "first sync");
  return doc;
}

const whenUpdated = (doc, condition) => when(condition, (check) => doc.on("update", check), "the expected content");

/** Waits until the hub has all of `doc`. */
async function stored(t, room, doc) {
  const witness = await join(t, room);
  await whenUpdated(witness, () => Y.equalSnapshots(Y.snapshot(witness), Y.snapshot(doc)));
}

test("C++ and Quill edit one text, and follow each other's cursors", async (t) => {
  const doc = await join(t, "letter");
  const text = doc.getText("quill");
  text.insert(0, "\n");
  const editor = new QuillEditor(doc);
  const written = [
    { insert: "Hello " },
    { insert: "bold", attributes: { bold: true } },
    { insert: { image: "https://example.org/a.png" } },
    { insert: " world" },
  ];
  editor.quill.updateContents(written, "user");
  await stored(t, "letter", doc);

  const result = await cpp("letter", "quill", Y.createRelativePositionFromTypeIndex(text, 12));
  assert.deepEqual(result.roots, ["quill"]);
  assert.deepEqual(result.before, [...written.slice(0, 3), { insert: " world\n" }]);
  assert.equal(result.their_cursor, 13);

  await stored(t, "letter", doc);
  assert.deepEqual(editor.quill.getContents().ops, [
    { insert: { image: "https://example.org/b.png" } },
    { insert: "Jello " },
    ...written.slice(1, 3),
    { insert: " " },
    { insert: "world", attributes: { italic: true } },
    { insert: "\nLast" },
    { insert: "\n", attributes: { header: 2 } },
  ]);
  editor.quill.insertText(0, "12", "user");
  const { index } = Y.createAbsolutePositionFromRelativePosition(Y.createRelativePositionFromJSON(result.our_cursor), doc);
  assert.equal(editor.quill.getText(index, 4), "Last");
  editor.destroy();
});

test("C++ and ProseMirror edit one tree", async (t) => {
  const doc = await join(t, "minutes");
  const editor = new ProseMirror(doc);
  const { schema, tr } = editor.view.state;
  const heading = schema.node("heading", { level: 1 }, [schema.text("big ", [schema.mark("strong")]), schema.text("plan")]);
  editor.view.dispatch(tr.replaceWith(0, tr.doc.content.size, heading));
  await stored(t, "minutes", doc);

  assert.deepEqual(await cpp("minutes", "prosemirror"), {
    name: "heading",
    attributes: { level: 1 },
    text: [{ insert: "big ", attributes: { strong: {} } }, { insert: "plan" }],
  });
  await whenUpdated(doc, () => doc.getXmlFragment("prosemirror").length === 2);
  const shown = editor.view.state.doc;
  shown.check();
  assert.equal(String(shown), 'doc(heading(em("The "), strong("big "), "plan"), bullet_list(list_item(paragraph("from C++"))))');
  assert.equal(shown.firstChild.attrs.level, 3);
  editor.destroy();
});

test("C++ and JavaScript reorder one list", async (t) => {
  const client = syncer(hub, "js");
  t.after(() => client.close());
  const object = await client.open("kanban", { initial: { cards: {} }, access: "open" });
  const cards = new OrderedList(object.value.cards);
  for (const card of ["b", "c"]) cards.push(card);
  cards.insert(0, "a");
  await client.flush();
  assert.deepEqual(await cpp("kanban", "cards"), ["a", "b", "c"]);
  await holds(object, () => cards.size === 4, "the card from C++");
  cards.insert(2, "js");
  assert.deepEqual(cards.values(), ["c", "a", "js", "cpp", "b"]);
});

test("open() begins with the same items in C++ and JavaScript, so offline edits merge", async (t) => {
  const initial = { title: "Plän", todos: [{ text: "first", done: false }] };
  const client = offlineSyncer(hub, "js", fileStorage(`${temporaryDirectory()}/js.log`));
  t.after(() => client.close());
  const object = await client.open("todos", { initial });
  object.value.todos.push("offline");
  await cpp("todos", "open", initial);
  await client.goOnline();
  assert.deepEqual(await cpp("todos", "open", initial), { ...initial, todos: [...initial.todos, "offline"] });
  const titles = [...object.doc.store.clients.values()].flat().filter((item) => item.parentSub === "title");
  assert.equal(titles.length, 1);
});

test("the engine's API exchanges updates, positions, snapshots and awareness with Yjs", async () => {
  const doc = new Y.Doc({ gc: false });
  const awareness = new Awareness(doc);
  awareness.setLocalState({ name: "js" });
  doc.getText("t").insert(0, "Yjs");
  const result = await cpp("", "engine", {
    update: [...Y.encodeStateAsUpdateV2(doc)],
    awareness: [...encodeAwarenessUpdate(awareness, [doc.clientID])],
  });
  const bytes = (name) => Uint8Array.from(result[name]);
  assert.ok(Y.equalSnapshots(Y.decodeSnapshot(bytes("snapshot")), Y.snapshot(doc)));
  Y.applyUpdate(doc, bytes("update"));
  assert.deepEqual(doc.getText("t").toDelta(), [{ insert: "C++ and ", attributes: { bold: true } }, { insert: "Yjs" }]);
  assert.equal(Y.createAbsolutePositionFromRelativePosition(Y.decodeRelativePosition(bytes("position")), doc).index, 9);
  applyAwarenessUpdate(awareness, bytes("awareness"), "cpp");
  assert.deepEqual(awareness.getStates().get(result.client), { others: 1 });
  doc.destroy();
});
