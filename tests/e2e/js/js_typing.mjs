// Rejected typing: one report for a run of keys, which `resume` restores in order.
import assert from "node:assert/strict";
import { join } from "node:path";
import test from "node:test";
import { editorDocument } from "@syncline/client";
import { fileStorage } from "@syncline/client/file-storage";
import * as Y from "yjs";
import { until } from "../../support/until.mjs";
import { offlineSyncer } from "../support/js_support.mjs";
import { startHub, syncer, temporaryDirectory, unique } from "../support/support.mjs";

const hub = await startHub();
const ann = syncer(hub, "ann");
test.after(() => ann.close().then(() => hub.stop()));

const BOB = "hyperty://example.org/bob";
const access = {
  version: 2,
  rules: [
    { effect: "allow", actions: ["read", "subscribe", "presence"], who: ["owner", "invited"] },
    { effect: "allow", actions: ["write", "administer"], who: "owner" },
    { effect: "allow", actions: "write", who: "member:editor" },
    { effect: "allow", actions: "add", who: "member:commenter", path: "/comments/*" },
  ],
};

const paragraphOf = (text) => {
  const paragraph = new Y.XmlElement("p");
  if (text) paragraph.insert(0, [new Y.XmlText(text)]);
  return paragraph;
};

/** Types as an editor does: the caret stays behind the last key that the document still has. "\b" is Backspace. */
const inText = (textOf, start) => ({
  press(doc, key) {
    const text = textOf(doc);
    const caret = text.length - ("Plan".length - start);
    if (key !== "\b") text.insert(caret, key);
    else text.delete(caret - 1, 1);
  },
  read: (doc) => String(textOf(doc)),
  expected: (typed) => "Plan".slice(0, start) + typed + "Plan".slice(start),
});

const PLACES = {
  "at the start of a root text": inText((doc) => doc.getText("body"), 0),
  "inside a text of the data": inText((doc) => doc.getMap("data").get("notes"), 2),
  "at the end of a paragraph": inText((doc) => doc.getXmlFragment("default").get(0).get(0), 4),
  "into an empty paragraph": {
    press(doc, key) {
      const paragraph = doc.getXmlFragment("default").get(1);
      if (paragraph.length === 0) paragraph.insert(0, [new Y.XmlText(key)]);
      else if (key === "\b") paragraph.get(0).delete(paragraph.get(0).length - 1, 1);
      else paragraph.get(0).insert(paragraph.get(0).length, key);
    },
    read: (doc) => String(doc.getXmlFragment("default").get(1)),
    expected: (typed) => `<p>${typed}</p>`,
  },
  "in new paragraphs": {
    press(doc, key) {
      const page = doc.getXmlFragment("default");
      if (key === "\b") page.delete(page.length - 1);
      else page.push([paragraphOf(key)]);
    },
    read: (doc) => doc.getXmlFragment("default").slice(2).join(""),
    expected: (typed) => [...typed].map((key) => `<p>${key}</p>`).join(""),
  },
};

/** Each types "oak", and leaves Bob with `role`. `isOneReport` tells whether he must get exactly one report. */
const SITUATIONS = {
  "offline, with a comment": {
    isOneReport: () => true,
    async play({ bob, page, press, setRole }, role) {
      await bob.goOffline();
      for (const key of "oaj\bk") await press(key);
      if (role === "commenter") page.value.comments.push({ id: "c1" });
      await setRole(role);
      await bob.goOnline();
    },
  },
  "online, faster than the hub answers": {
    // Otherwise the client deletes each key without a rebuild, when its answer arrives.
    isOneReport: ({ role, stores }) => role === "viewer" || stores,
    async play({ press, setRole }, role) {
      await setRole(role);
      await Promise.all([..."oak"].map(press));
    },
  },
  "online, with each key rejected before the next": {
    async play({ page, press, setRole }, role) {
      await setRole(role);
      for (const key of "oak") await press(key).then(() => page.flush());
    },
  },
};

const VARIANTS = [
  { role: "viewer", stores: false, inEditor: true },
  { role: "viewer", stores: true, inEditor: false },
  { role: "commenter", stores: false, inEditor: false },
  { role: "commenter", stores: false, inEditor: true },
  { role: "commenter", stores: true, inEditor: true },
];

async function openPage(t, storage) {
  const hers = await ann.create(unique(), { notes: new Y.Text("Plan"), comments: [] }, { access });
  hers.doc.getText("body").insert(0, "Plan");
  hers.doc.getXmlFragment("default").insert(0, [paragraphOf("Plan"), paragraphOf("")]);
  await ann.setMember(hers.url, BOB, "editor");
  const bob = offlineSyncer(hub, "bob", storage);
  t.after(() => bob.close());
  await bob.goOnline();
  const page = await bob.subscribe(hers.url);
  page.on("rejected", () => {});
  async function setRole(role) {
    const { epoch } = page;
    await ann.setMember(hers.url, BOB, role);
    if (bob.state === "connected") await until(() => page.epoch > epoch, `the role ${role}`);
  }
  return { hers, bob, page, setRole };
}

for (const [situation, { play, isOneReport }] of Object.entries(SITUATIONS)) {
  for (const [where, place] of Object.entries(PLACES)) {
    test(`keys typed ${where} ${situation} are resumed in order`, async (t) => {
      for (const variant of VARIANTS) {
        const { role, stores, inEditor } = variant;
        const scene = await openPage(t, stores ? fileStorage(join(temporaryDirectory(), "bob.db")) : undefined);
        const { hers, bob, page } = scene;
        const doc = () => (inEditor ? editorDocument(page) : page).doc;
        const press = async (key) => doc().transact(() => place.press(doc(), key), "editor");
        await play({ ...scene, press }, role);
        await page.flush();
        const note = JSON.stringify({ ...variant, reasons: page.rejected.map(({ error }) => error.reason) });
        assert.equal(place.read(doc()), place.expected(""), note);
        if (isOneReport?.(variant)) assert.equal(page.rejected.length, 1, note);
        await scene.setRole("editor");
        for (const edit of page.rejected) await bob.resume(edit);
        await page.flush();
        await until(() => place.read(hers.doc) === place.read(doc()), "Ann's copy");
        assert.equal(place.read(doc()), place.expected("oak"), note);
      }
    });
  }
}

test("a key that was typed before a rejected one stays before it", async (t) => {
  const { bob, page, setRole } = await openPage(t);
  await bob.goOffline();
  page.doc.getText("body").insert(2, "b");
  page.data.get("notes").insert(0, "x");
  page.doc.getText("body").insert(2, "a");
  await setRole("viewer");
  await bob.goOnline();
  await setRole("editor");
  for (const edit of page.rejected) await bob.resume(edit);
  assert.equal(String(page.doc.getText("body")), "Plaban");
});

test("denied typing in two texts is one report with both", async (t) => {
  const { page, setRole } = await openPage(t);
  await setRole("viewer");
  page.doc.getText("body").insert(0, "a");
  page.data.get("notes").insert(0, "b");
  await page.flush();
  assert.deepEqual(page.rejected.map(({ writes }) => writes.map(({ inserted }) => inserted)), [["a", "b"]]);
});

const backspace = (page) => page.get(1).get(0).delete(page.get(1).get(0).length - 1, 1);
const typeKey = (key) => (page) => page.get(1).get(0).insert(page.get(1).get(0).length, key);
const removeText = (page) => page.get(1).delete(0);
const removeParagraph = (page) => page.delete(1);
const turnInto = (name) => (page) => {
  const block = new Y.XmlElement(name);
  block.insert(0, [new Y.XmlText(String(page.get(1).get(0)))]);
  page.delete(1);
  page.insert(1, [block]);
};
const joinWithPrevious = (page) => {
  page.get(0).get(0).insert("intro".length, String(page.get(1).get(0)));
  page.delete(1);
};

/** The edits of the second paragraph of `intro | two | last`, and what they leave before the last one. */
const REMOVALS = {
  "shortened and removed": [[backspace, removeParagraph], "<p>intro</p>"],
  "emptied and removed": [[backspace, backspace, removeText, removeParagraph], "<p>intro</p>"],
  "shortened and joined": [[backspace, joinWithPrevious], "<p>introtw</p>"],
  "shortened and made a heading": [[backspace, turnInto("h1")], "<p>intro</p><h1>tw</h1>"],
  "extended, emptied and removed": [[typeKey("X"), typeKey("Y"), ...Array(5).fill(backspace), removeParagraph], "<p>intro</p>"],
  "extended and made a list": [[...[..." more"].map(typeKey), turnInto("li")], "<p>intro</p><li>two more</li>"],
};

for (const [what, [edits, expected]] of Object.entries(REMOVALS)) {
  test(`a paragraph that was ${what} is one report, which is resumed whole`, async (t) => {
    for (const variant of VARIANTS) {
      const { role, stores, inEditor } = variant;
      const { hers, bob, page, setRole } = await openPage(t, stores ? fileStorage(join(temporaryDirectory(), "bob.db")) : undefined);
      const fragment = () => (inEditor ? editorDocument(page) : page).doc.getXmlFragment("page");
      hers.doc.getXmlFragment("page").insert(0, ["intro", "two", "last"].map(paragraphOf));
      await until(() => fragment().length === 3, "the paragraphs");
      await bob.goOffline();
      for (const edit of edits) await Promise.resolve(fragment().doc.transact(() => edit(fragment()), "editor"));
      await setRole(role);
      await bob.goOnline();
      await page.flush();
      const [note, reports] = [JSON.stringify(variant), page.rejected];
      assert.equal(String(fragment()), "<p>intro</p><p>two</p><p>last</p>", note);
      await setRole("editor");
      for (const report of reports) await bob.resume(report);
      await page.flush();
      assert.equal(String(fragment()), `${expected}<p>last</p>`, note);
      assert.equal(reports.length, 1, note);
      await until(() => String(hers.doc.getXmlFragment("page")) === String(fragment()), "Ann's copy");
    }
  });
}
