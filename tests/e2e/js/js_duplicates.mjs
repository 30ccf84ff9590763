// `create` with the document of an open object makes an independent copy.
import assert from "node:assert/strict";
import test from "node:test";
import { editorDocument } from "@syncline/client";
import * as Y from "yjs";
import { startHub, syncer, unique } from "../support/support.mjs";

const hub = await startHub();
const [ann, bob] = [syncer(hub, "ann"), syncer(hub, "bob")];
test.after(() => Promise.all([ann.close(), bob.close()]).then(() => hub.stop()));

const DOCUMENTS = { "an open object": (page) => page.doc, "an editor": (page) => editorDocument(page).doc };

async function teamPage(options) {
  const hers = await ann.create(unique(), { title: "Plan", budget: 7 }, { access: "open" });
  hers.doc.getText("body").insert(0, "Buy timber");
  await hers.flush();
  return bob.subscribe(hers.url, options);
}

const stored = async ({ url }) => `${await bob.read(url, "/title")}: ${await bob.read(url, "", { root: "body", kind: "text" })}`;

for (const [owner, docOf] of Object.entries(DOCUMENTS)) {
  test(`the document of ${owner} is copied, with its unsent edits and its positions`, async () => {
    const page = await teamPage();
    const anchor = Y.createRelativePositionFromTypeIndex(docOf(page).getText("body"), 4);
    page.value.title = "Shed";
    const copy = await bob.create(unique(), docOf(page), { access: "private" });
    docOf(copy).getText("body").insert(0, "Mine. ");
    docOf(page).getText("body").insert(10, "!");
    page.value.title = "Hut";
    await bob.flush();
    assert.deepEqual([await stored(page), await stored(copy)], ["Hut: Buy timber!", "Shed: Mine. Buy timber"]);
    assert.equal(Y.createAbsolutePositionFromRelativePosition(anchor, copy.doc).index, 10);
    assert.deepEqual(await bob.rejected(), []);
  });

  test(`subscribe refuses the document of ${owner}`, async () => {
    const [page, other] = [await teamPage(), await ann.create(unique(), {}, { access: "open" })];
    await assert.rejects(bob.subscribe(other.url, { doc: docOf(page) }), { code: 409, message: /belongs to an open object/ });
    assert.equal(await bob.subscribe(page.url, { doc: page.doc }), page);
  });
}

test("the duplicate of a partial copy is a whole object with that part", async () => {
  const page = await teamPage({ only: ["/title"] });
  const copy = await bob.create(unique(), page.doc, { access: "open" });
  const hers = await ann.subscribe(copy.url);
  hers.value.budget = 9;
  await hers.flush();
  assert.deepEqual(await bob.read(copy.url), { title: "Plan", budget: 9 });
  const isViewMark = ([, clock]) => clock > 1_000_000;
  assert.deepEqual([page, hers].map(({ doc }) => [...Y.decodeStateVector(Y.encodeStateVector(doc))].some(isViewMark)), [true, false]);
});

test("any other document is adopted", async () => {
  const doc = new Y.Doc();
  const first = await bob.create(unique(), doc);
  assert.equal(first.doc, doc);
  await bob.unsubscribe(first.url);
  assert.equal((await bob.create(unique(), doc)).doc, doc);
});
