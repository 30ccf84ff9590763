// A Yjs provider stays connected when its viewer's editor adds an empty paragraph by itself.
import assert from "node:assert/strict";
import test from "node:test";
import * as Y from "yjs";
import { until } from "../../support/until.mjs";
import { yWebsocket } from "../support/providers.mjs";
import { asking, startHub } from "../support/support.mjs";

const hub = await startHub();
const { ok } = asking(hub);
test.after(() => hub.stop());

let rooms = 0;

/** A viewer of a page that ends with a heading. */
async function view(t) {
  const room = `minutes-${++rooms}`;
  const write = (title) => ok(["set", room, "--as", "xml", `<heading>${title}</heading>`]);
  await ok(["create", room]);
  await write("Monday");
  const provider = yWebsocket(t, hub.url, room);
  await until(() => provider.synced, "the page");
  return { provider, page: provider.doc.getXmlFragment("default"), write, stored: () => ok(["get", room, "--as", "xml"]) };
}

function paragraph(text) {
  const element = new Y.XmlElement("paragraph");
  element.setAttribute("textAlign", "left");
  if (text) element.insert(0, [new Y.XmlText(text)]);
  return element;
}

test("empty paragraphs are left out, and later edits arrive", async (t) => {
  const { provider, page, write, stored } = await view(t);
  for (const title of ["Tuesday", "Friday"]) {
    page.push([paragraph()]);
    await write(title);
    await until(() => String(page).includes(title), title);
  }
  assert.deepEqual([provider.closes, await stored()], [[], "<heading>Friday</heading>"]);
});

const EDITS = {
  "typed characters": (page) => page.push([paragraph("x")]),
  "a paragraph that replaces content": (page) => (page.delete(0), page.push([paragraph()])),
  "a paragraph beside a write to the data": (page) => (page.doc.getMap("data").set("title", 1), page.push([paragraph()])),
};

for (const [name, edit] of Object.entries(EDITS)) {
  test(`the connection is closed for ${name}`, async (t) => {
    const { provider, page, stored } = await view(t);
    provider.doc.transact(() => edit(page));
    await until(() => provider.closes.length > 0, "the close");
    assert.deepEqual([provider.closes[0], await stored()], [4403, "<heading>Monday</heading>"]);
  });
}
