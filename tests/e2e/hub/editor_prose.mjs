// Markdown, HTML and Slate, and values that JSON cannot express, with real editors on a hub.
import "../support/web_crypto.mjs";
import { place, window } from "../../editors/dom.mjs"; // first: editors look for a page when they are loaded
import assert from "node:assert/strict";
import test from "node:test";
import { BlockNoteEditor } from "@blocknote/core";
import { blocksToYXmlFragment } from "@blocknote/core/yjs";
import { Image } from "@tiptap/extension-image";
import { TaskItem, TaskList } from "@tiptap/extension-list";
import { TableKit } from "@tiptap/extension-table";
import { Transforms } from "slate";
import { milkdown } from "../../editors/milkdown.mjs";
import { ProseMirror } from "../../editors/prosemirror.mjs";
import { QuillEditor } from "../../editors/quill.mjs";
import { slate } from "../../editors/slate.mjs";
import { tiptap } from "../../editors/tiptap.mjs";
import { until } from "../../support/until.mjs";
import { goOffline, hocuspocus } from "../support/providers.mjs";
import { asking, run, startHub } from "../support/support.mjs";

const hub = await startHub();
const { ok, json } = asking(hub);
test.after(async () => {
  window.close();
  assert.equal((await hub.stop()).status, 0, hub.stderr);
});

const rest = (room, query, options) => fetch(`http://127.0.0.1:${hub.port}/api/v1/objects/${room}/data?${query}`, options);
const read = async (room, format) => (await rest(room, `as=${format}`)).text();
const write = (room, format, body) => rest(room, `as=${format}`, { method: "PUT", body });
const version = async (room) => (await fetch(`http://127.0.0.1:${hub.port}/api/v1/objects/${room}/update`)).headers.get("etag");

async function connect(t, room) {
  const provider = hocuspocus(t, hub.url, room);
  await until(() => provider.isSynced, "the first sync");
  return { provider, doc: provider.doc, saved: () => until(() => !provider.hasUnsyncedChanges, "an acknowledgement") };
}

async function assertWrites(room, format, body) {
  const response = await write(room, format, body);
  assert.ok(response.ok, await response.text());
}

async function assertUnchangedBy(room, format, body) {
  const before = await version(room);
  await assertWrites(room, format, body ?? (await read(room, format)));
  assert.equal(await version(room), before, `a write as ${format}`);
}

/** Runs `edit` while the provider is offline and `outside` writes, then reconnects. */
async function concurrently({ provider, saved }, edit, outside) {
  await goOffline(provider);
  edit();
  await outside();
  await provider.connect();
  await until(() => provider.isSynced, "the second sync");
  await saved();
}

const BASIC = `# Plan

Some **bold**, *italic* and \`code\`, and a [link](https://example.org/?a=1).

- one
  1. first
  2. second
- two

> quoted

\`\`\`
let a = 1 < 2
\`\`\`
`;
const RICH = `${BASIC}
- [x] ~~done~~
- [ ] open

![a cat](https://example.org/cat.png)

| Name | Size |
| --- | --- |
| a | 1 |
`;

test("Tiptap accepts seeded Markdown, and its user's edit survives a write", async (t) => {
  const page = await connect(t, "tiptap");
  const editor = tiptap(page.doc, [TableKit, Image, TaskList, TaskItem]);
  t.after(() => editor.destroy());
  const schema = JSON.stringify({ extends: "tiptap", nodes: { image: true, table: true, taskList: true } });
  await ok(["set", "tiptap", "--as", "markdown", "--editor", schema, "-"], `\ufeff${RICH.replaceAll("\n", "\r\n")}`);
  await until(() => editor.getText().includes("Size"), "the document");
  editor.state.doc.check();
  await concurrently(
    page,
    () => editor.commands.insertContentAt(1, "Our "),
    () => assertWrites("tiptap", "markdown", RICH.replace("Plan", "Plan B").replace("| 1 |", "| 1 |\n| b | 2 |")),
  );
  editor.state.doc.check();
  const wanted = RICH.replace("Plan", "Our Plan B").replace("| 1 |", "| 1 |\n| b | 2 |");
  assert.equal((await run(["get", "tiptap", "--as", "markdown"], hub.env)).stdout, wanted.trimEnd());
  await assertUnchangedBy("tiptap", "markdown");

  const response = await rest("tiptap", "as=html");
  assert.equal(response.headers.get("content-type"), "text/html; charset=utf-8");
  assert.match(response.headers.get("content-security-policy"), /sandbox/);
  const shown = Object.assign(place(), { innerHTML: await response.text() });
  const own = Object.assign(place(), { innerHTML: editor.getHTML() });
  const outline = (root) => [...root.querySelectorAll("h1,p,strong,em,s,a,code,li,blockquote,img,th,td")].map((node) => node.tagName);
  assert.deepEqual(outline(shown), outline(own));
  assert.equal((await write("tiptap", "html", "<p>a</p>")).status, 400);
});

test("ProseMirror's basic schema accepts seeded Markdown", async (t) => {
  const page = await connect(t, "basic");
  const editor = new ProseMirror(page.doc);
  t.after(() => editor.destroy());
  await ok(["set", "basic", "--root", "prosemirror", "--as", "markdown", "--editor", "prosemirror", "-"], BASIC);
  await until(() => editor.view.state.doc.childCount === 5, "the document");
  editor.view.state.doc.check();
  await page.saved();
  assert.equal(await read("basic", "markdown"), BASIC);
});

test("Quill accepts seeded Markdown, and keeps its colours through a write", async (t) => {
  const page = await connect(t, "quill");
  const { quill } = new QuillEditor(page.doc);
  await ok(["set", "quill", "--root", "quill", "--as", "markdown", "-"], BASIC);
  await until(() => quill.getText().includes("let a"), "the document");
  // The last line is the one that the empty editor had.
  assert.deepEqual(quill.getContents().ops, [...(await json(["get", "quill", "--as", "delta"])), { insert: "\n" }]);
  quill.formatText(0, 4, "color", "red", "user");
  await page.saved();
  await concurrently(
    page,
    () => quill.insertText(5, "My text. ", "user"),
    () => assertWrites("quill", "markdown", BASIC.replace("# Plan", "## Plan").replace("- two", "- two\n- three")),
  );
  assert.deepEqual(quill.getFormat(0, 4), { color: "red", header: 2 });
  assert.match(await read("quill", "markdown"), /^## Plan\n\nMy text\. Some [^]*- two\n- three\n/);
  assert.match(await read("quill", "html"), /<ul><li>one<ol><li>first<\/li>/);
});

test("Tiptap's NaN and linked image can be read and written back", async (t) => {
  const page = await connect(t, "odd");
  const editor = tiptap(page.doc, [Image.configure({ inline: true })]);
  t.after(() => editor.destroy());
  editor.commands.setContent('<ol start=""><li><p>item</p></li></ol><p><a href="https://example.org"><img src="a.png"></a></p>');
  page.doc.getXmlFragment("default").get(0).setAttribute("start", NaN);
  await page.saved();
  assert.equal(JSON.parse(await read("odd", "prosemirror")).content[0].attrs.start, null);
  await assertUnchangedBy("odd", "prosemirror", JSON.stringify(editor.getJSON()));
  for (const format of ["prosemirror", "xml", "markdown"]) await assertUnchangedBy("odd", format);
  await assertWrites("odd", "prosemirror", (await read("odd", "prosemirror")).replace('"item"', '"thing"'));
  await until(() => editor.getText().includes("thing"), "the write");
  assert.ok(Number.isNaN(page.doc.getXmlFragment("default").get(0).getAttribute("start")));
});

test("BlockNote's merged cell can be read and written back", async (t) => {
  const page = await connect(t, "blocknote");
  const cell = (text, props = {}) => ({ type: "tableCell", props, content: [{ type: "text", text, styles: {} }] });
  const rows = [{ cells: [cell("Total", { colspan: 2 })] }, { cells: [cell("1"), cell("2")] }];
  const blocks = [{ type: "paragraph", content: "Intro" }, { type: "table", content: { type: "tableContent", rows } }];
  const fragment = blocksToYXmlFragment(BlockNoteEditor.create(), blocks, page.doc.getXmlFragment("document-store"));
  const [merged] = fragment.createTreeWalker((node) => node.nodeName === "tableCell");
  merged.setAttribute("colwidth", [undefined, undefined]);
  await page.saved();
  assert.match(await read("blocknote", "prosemirror"), /"colwidth":\[null,null\]/);
  for (const format of ["prosemirror", "xml", "markdown"]) await assertUnchangedBy("blocknote", format);
  const markdown = await read("blocknote", "markdown");
  assert.equal(markdown, "Intro\n\n| Total |  |\n| --- | --- |\n| 1 | 2 |\n");
  await assertWrites("blocknote", "markdown", markdown.replace("Intro", "Sums"));
  await until(() => fragment.toString().includes("Sums"), "the write");
  assert.deepEqual(merged.getAttribute("colwidth"), [undefined, undefined]);
  const rejected = await write("blocknote", "markdown", "Sums\n");
  assert.equal(rejected.status, 422);
  assert.match(await rejected.text(), /not_in_markdown/);
});

test("Slate's document is read and written, and its user's edit survives", async (t) => {
  const page = await connect(t, "slate");
  const link = { type: "a", url: "/a", children: [{ text: "link" }] };
  const value = [
    { type: "p", children: [{ text: "Hello " }, { text: "you", bold: true }, link, { text: "." }] },
    { type: "img", url: "a.png", children: [{ text: "" }] },
  ];
  const { editor, flush } = slate(page.doc);
  await assertWrites("slate", "slate", JSON.stringify(value));
  await until(() => editor.children.length === 2, "the document");
  assert.deepEqual(editor.children, value);
  value[0].type = "h1";
  value[0].children[1].text = "world";
  value.push({ type: "p", children: [{ text: "end" }] });
  await concurrently(
    page,
    () => {
      Transforms.insertText(editor, "Oh. ", { at: { path: [0, 0], offset: 0 } });
      flush();
    },
    () => ok(["set", "slate", "--as", "slate", "-"], JSON.stringify(value)),
  );
  value[0].children[0].text = "Oh. Hello ";
  assert.deepEqual(editor.children, value);
  assert.deepEqual(await json(["get", "slate", "--as", "slate"]), value);
  for (const format of ["slate", "delta"]) await assertUnchangedBy("slate", format);
});

/** The attributes of the nodes in a ProseMirror document that Milkdown shows as markers. */
function markersOf(doc) {
  const markers = [];
  doc.descendants(({ type, attrs }) => void ("label" in attrs && markers.push([type.name, attrs.label, attrs.listType])));
  return markers;
}

test("Milkdown shows the numbers and footnotes of written Markdown", async (t) => {
  const { doc } = await connect(t, "milkdown-written");
  const { view, destroy } = await milkdown(doc);
  t.after(destroy);
  for (const [markdown, text, labels] of [
    ["1. dig\n2. pour[^a]\n   1. mix\n3. wait\n   - a day\n\n[^a]: Concrete\n", "digpourmixwaita dayConcrete", "1. 2. a 1. 3. • a"],
    ["9. plan[^1]\n10. dig\n11. pour\n    - mix\n\n[^1]: Ann\n\n    1. Bo\n", "plandigpourmixAnnBo", "9. 1 10. 11. • 1 1."],
  ]) {
    await assertWrites("milkdown-written", "markdown&editor=milkdown", markdown);
    await until(() => view.state.doc.textContent === text, "the written text");
    view.state.doc.check();
    assert.equal([...view.dom.querySelectorAll("[data-label]")].map((node) => node.dataset.label).join(" "), labels);
    assert.equal(view.dom.querySelector("ol > li:not([data-list-type=ordered]), ul > li:not([data-list-type=bullet])"), null);
    assert.equal(await read("milkdown-written", "markdown"), markdown);
    // After a local transaction, Milkdown corrects the labels that it finds wrong.
    const written = markersOf(view.state.doc);
    view.dispatch(view.state.tr);
    assert.deepEqual(markersOf(view.state.doc), written);
  }
});

test("a footnote from Milkdown stays apart from its text, and survives a write", async (t) => {
  const { doc, saved } = await connect(t, "milkdown-typed");
  const { view, parse, destroy } = await milkdown(doc);
  t.after(destroy);
  const markdown = "It costs 40[^1].\n\n[^1]: Without tax.\n\n[^spare]: Unused.\n";
  view.dispatch(view.state.tr.replaceWith(0, view.state.doc.content.size, parse(markdown).content));
  await saved();
  const markers = markersOf(view.state.doc);
  assert.equal(await read("milkdown-typed", "markdown"), markdown);
  assert.match(await read("milkdown-typed", "html"), /^<p>It costs 40<sup>\[1\]<\/sup>\.<\/p><dl><dt>\[1\]<\/dt><dd><p>Without tax/);
  await assertUnchangedBy("milkdown-typed", "markdown");
  await assertWrites("milkdown-typed", "markdown", markdown.replace("40", "45").replace("Without", "With"));
  await until(() => view.state.doc.textContent === "It costs 45.With tax.Unused.", "the new price");
  assert.deepEqual(markersOf(view.state.doc), markers);
});
