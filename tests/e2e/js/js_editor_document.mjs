// `editorDocument` without an editor: its types, undo, positions and presence across rebuilds.
import assert from "node:assert/strict";
import { join } from "node:path";
import test from "node:test";
import { editorDocument, UndoHistory } from "@syncline/client";
import { fileStorage } from "@syncline/client/file-storage";
import * as Y from "yjs";
import { until } from "../../support/until.mjs";
import { offlineSyncer } from "../support/js_support.mjs";
import { startHub, syncer, temporaryDirectory, unique } from "../support/support.mjs";

const hub = await startHub();
const ann = syncer(hub, "ann");
test.after(() => ann.close().then(() => hub.stop()));

const BOB = "hyperty://example.org/bob";
const TOO_LONG = "A title that is too long";

/** Ann's page with the text "Plan", which Bob has opened as an editor. */
async function openPage(t, storage) {
  const hers = await ann.create(unique(), { title: "Shed" }, { access: "members", schema: { properties: { title: { maxLength: 8 } } } });
  hers.doc.getText("body").insert(0, "Plan");
  await ann.setMember(hers.url, BOB, "editor");
  const bob = offlineSyncer(hub, "bob", storage);
  t.after(() => bob.close());
  await bob.goOnline();
  const page = await bob.subscribe(hers.url);
  page.on("rejected", () => {});
  const editor = editorDocument(page);
  const body = editor.doc.getText("body");
  return {
    hers,
    bob,
    page,
    editor,
    body,
    history: new Y.UndoManager(body, { captureTimeout: Infinity }),
    async stored() {
      await page.flush();
      return ann.read(hers.url, "", { root: "body", kind: "text" });
    },
    async rejectTitle() {
      const before = page.doc;
      page.data.set("title", TOO_LONG);
      await page.flush();
      assert.notEqual(page.doc, before);
    },
    async setRole(role) {
      await ann.setMember(hers.url, BOB, role);
      if (bob.state === "connected") await until(() => (page.mayWrite === "none") === (role === "viewer"), `the role ${role}`);
    },
  };
}

test("an object has one editor document, and edits pass in both directions", async (t) => {
  const { hers, page, editor, body, stored } = await openPage(t);
  assert.equal(editorDocument(page), editor);
  body.insert(4, " B");
  assert.equal(page.pending, 1);
  assert.equal(await stored(), "Plan B");
  hers.doc.getText("body").insert(0, "A ");
  await until(() => String(body) === "A Plan B", "Ann's edit");
  page.value.title = "Hut";
  assert.equal(editor.doc.getMap("data").get("title"), "Hut");
});

test("undo and redo reach across a rebuild, also for deleted content", async (t) => {
  const { body, history, stored, rejectTitle } = await openPage(t);
  body.delete(0, 2);
  history.stopCapturing();
  body.insert(2, "t");
  await rejectTitle();
  history.undo();
  assert.equal(await stored(), "an");
  await rejectTitle();
  history.undo();
  assert.equal(await stored(), "Plan");
  await rejectTitle();
  history.redo();
  history.redo();
  assert.equal(await stored(), "ant");
});

test("an undo step keeps its accepted part, and does not double a rejected deletion", async (t) => {
  const { bob, body, history, stored, setRole } = await openPage(t);
  body.insert(4, " one");
  await stored();
  await bob.goOffline();
  await setRole("viewer");
  body.insert(8, " two");
  history.stopCapturing();
  body.delete(0, 2);
  await bob.goOnline();
  assert.equal(String(body), "Plan one");
  await setRole("editor");
  history.undo();
  assert.equal(await stored(), "Plan");
});

test("a compaction ends the undo steps, and typing goes on", async (t) => {
  const { page, body, history, stored } = await openPage(t);
  body.delete(0, 1);
  body.insert(3, "et");
  await stored();
  await Promise.all([page.once("rebuilt"), ann.compact(page.url)]);
  history.undo();
  body.insert(0, "p");
  assert.equal(await stored(), "planet");
  history.undo();
  assert.equal(await stored(), "lanet");
});

test("a position in unsent typing survives the rejection of an earlier edit", async (t) => {
  const { hers, bob, page, body } = await openPage(t);
  await bob.goOffline();
  page.data.set("title", TOO_LONG);
  body.insert(4, " the roof");
  const anchor = Y.createRelativePositionFromTypeIndex(body, 9);
  await bob.goOnline();
  await until(() => hers.doc.getText("body").length === 13, "Bob's typing");
  for (const doc of [body.doc, hers.doc]) assert.equal(Y.createAbsolutePositionFromRelativePosition(anchor, doc).index, 9);
});

test("a text that is merged into another user's stays bound", async (t) => {
  const { hers, bob, page, editor } = await openPage(t);
  await bob.goOffline();
  hers.value.notes = new Y.Text("oak");
  await hers.flush();
  page.value.notes = new Y.Text();
  const notes = editor.doc.getMap("data").get("notes");
  notes.insert(0, "ash");
  await bob.goOnline();
  notes.insert(6, "!");
  await page.flush();
  assert.match(await ann.read(page.url, "/notes"), /^(oakash|ashoak)!$/);
});

test("offline typing survives a reload", async (t) => {
  const file = join(temporaryDirectory(), "bob.db");
  const { bob, page, body } = await openPage(t, fileStorage(file));
  await bob.goOffline();
  page.data.set("title", TOO_LONG);
  body.insert(4, " B");
  await bob.save();
  await bob.close();
  const again = offlineSyncer(hub, "bob", fileStorage(file));
  t.after(() => again.close());
  const reopened = await again.subscribe(page.url);
  reopened.on("rejected", () => {});
  const text = editorDocument(reopened).doc.getText("body");
  text.insert(6, "!");
  await again.goOnline();
  assert.deepEqual([String(text), await ann.read(page.url, "", { root: "body", kind: "text" })], ["Plan B!", "Plan B!"]);
});

test("the awareness keeps its listeners, its client ID and both users' states", async (t) => {
  const { hers, editor, rejectTitle } = await openPage(t);
  const { awareness, doc } = editor;
  const { clientID } = doc;
  let names = [];
  awareness.on("change", () => (names = [...awareness.getStates().values()].map(({ name }) => name).sort()));
  awareness.setLocalStateField("name", "Bob");
  await rejectTitle();
  assert.deepEqual(names, ["Bob"]);
  hers.awareness.setLocalStateField("name", "Ann");
  await until(() => names.join() === "Ann,Bob", "Ann's presence");
  await rejectTitle();
  assert.deepEqual(names, ["Ann", "Bob"]);
  assert.deepEqual([doc.clientID, awareness.clientID, awareness.getStates().get(clientID)], [clientID, clientID, { name: "Bob" }]);
});

test("what a viewer's editor adds by itself waits until the viewer may write", async (t) => {
  const { page, editor, setRole } = await openPage(t);
  await setRole("viewer");
  assert.equal(editor.readOnly, true);
  editor.doc.getXmlFragment("default").push([new Y.XmlElement("paragraph")]);
  assert.equal(page.pending, 0);
  await setRole("editor");
  await page.flush();
  assert.match(await ann.read(page.url, "", { root: "default", as: "xml" }), /^<paragraph/);
  assert.deepEqual(page.rejected, []);
});

test("a program may make the document read-only itself", async (t) => {
  const { page, editor } = await openPage(t);
  editor.readOnly = true;
  editor.doc.getXmlFragment("default").push([new Y.XmlElement("paragraph")]);
  assert.equal(page.pending, 0);
  editor.readOnly = false;
  assert.equal(page.pending, 1);
});

for (const [name, edit] of Object.entries({ typed: (body) => body.insert(0, "x"), deleted: (body) => body.delete(0, 1) })) {
  test(`a character that a viewer has ${name} is rejected and reported`, async (t) => {
    const { page, body, stored, setRole } = await openPage(t);
    await setRole("viewer");
    edit(body);
    assert.deepEqual([await stored(), String(body), page.rejected.length], ["Plan", "Plan", 1]);
  });
}

test("a write inside the other document's transaction is an edit of its own", async (t) => {
  const { page, editor, body, history, stored } = await openPage(t);
  const takenBack = () => {
    body.insert(4, " B");
    page.value.due = new Date();
  };
  assert.throws(() => page.transact(takenBack), { code: 400 });
  editor.doc.transact(() => {
    body.insert(6, "!");
    page.doc.getText("body").insert(0, "A ");
  });
  assert.deepEqual([await stored(), String(body)], ["A Plan B!", "A Plan B!"]);
  history.undo();
  assert.equal(await stored(), "A Plan");
});

test("an observer may write to the object during a rebuild", async (t) => {
  const { hers, bob, page, editor, body } = await openPage(t);
  const steps = new UndoHistory(page);
  await bob.goOffline();
  page.data.set("title", TOO_LONG);
  editor.doc.getMap("data").observe(({ keysChanged }) => keysChanged.has("title") && (page.value.length = body.length));
  await bob.goOnline();
  await until(() => hers.value.length === 4, "the observer's write");
  assert.deepEqual([editor.doc.getMap("data").get("length"), steps.canUndo], [4, true]);
});

test("an observer's write to the editor document during a rebuild is undone with a warning", async (t) => {
  const { page, editor, body, stored } = await openPage(t);
  const warn = t.mock.method(console, "warn", () => {});
  let shown;
  body.observe(() => (shown = String(body)));
  page.data.set("title", TOO_LONG);
  editor.doc.getMap("data").observe(() => body.insert(0, "x"));
  assert.deepEqual([await stored(), String(body), shown], ["Plan", "Plan", "Plan"]);
  assert.match(warn.mock.calls[0].arguments[0], /has written during a rebuild/);
});

test("a write by index through the object lands in the right place after the editor has typed", async (t) => {
  const { page, body, stored } = await openPage(t);
  const shared = page.doc.getText("body");
  for (const key of "12") shared.insert(shared.length - 1, key);
  body.insert(1, "--");
  shared.insert(shared.length - 1, "3");
  assert.deepEqual([body.toString(), await stored()], ["P--la123n", "P--la123n"]);
});

test("an observer's keystrokes arrive once, and a listener that throws stops no typing", async (t) => {
  const { page, editor, body, stored } = await openPage(t);
  // The first transaction ends after the observer's, and so carries both insertions.
  const closeBracket = () => String(body).endsWith("(") && body.insert(body.length, ")");
  body.observe(closeBracket);
  body.insert(4, " (");
  editor.doc.once("beforeObserverCalls", () => assert.fail("a plugin's fault"));
  assert.throws(() => body.insert(6, "a"), /a plugin's fault/);
  body.insert(7, "😀");
  assert.equal(String(page.doc.getText("body")), "Plan (a😀)");
  assert.equal(await stored(), "Plan (a😀)");
});
