// Writes the READMEs of the installed npm packages as Markdown into real editors.
//
// SYNCLINE_SEEDS says how many READMEs each editor gets, and SYNCLINE_FIRST_SEED which ones.
import "../support/web_crypto.mjs";
import { window } from "../../editors/dom.mjs"; // first: editors look for a page when they are loaded
import assert from "node:assert/strict";
import { readdirSync, readFileSync, statSync } from "node:fs";
import process from "node:process";
import test from "node:test";
import { Image } from "@tiptap/extension-image";
import { TaskItem, TaskList } from "@tiptap/extension-list";
import { TableKit } from "@tiptap/extension-table";
import { gfmFromMarkdown } from "mdast-util-gfm";
import { fromMarkdown } from "mdast-util-from-markdown";
import { gfm } from "micromark-extension-gfm";
import * as Y from "yjs";
import { milkdown } from "../../editors/milkdown.mjs";
import { ProseMirror } from "../../editors/prosemirror.mjs";
import { tiptap } from "../../editors/tiptap.mjs";
import { startHub } from "../support/support.mjs";

const hub = await startHub();
test.after(async () => {
  window.close();
  assert.equal((await hub.stop()).status, 0, hub.stderr);
});

const packages = new URL("../../../node_modules/", import.meta.url);
const all = readdirSync(packages)
  .map((name) => new URL(`${name}/README.md`, packages))
  .filter((file) => !file.pathname.includes("/.") && statSync(file, { throwIfNoEntry: false })?.size < 30_000);
const count = Math.min(Number(process.env.SYNCLINE_SEEDS ?? 30), all.length);
const first = Number(process.env.SYNCLINE_FIRST_SEED ?? 0) % all.length;
const readmes = Array.from({ length: count }, (_, i) => all[(first + Math.floor((i * all.length) / count)) % all.length]);

const extended = { extends: "tiptap", nodes: { image: true, table: true, taskList: true } };
const EDITORS = [
  ["StarterKit", "default", "tiptap", (doc) => tiptap(doc)],
  ["Tiptap with extensions", "default", JSON.stringify(extended), (doc) => tiptap(doc, [TableKit, Image, TaskList, TaskItem])],
  ["ProseMirror", "prosemirror", "prosemirror", (doc) => new ProseMirror(doc)],
  ["Milkdown", "prosemirror", "milkdown", milkdown],
];

/** The text that another parser finds, in pieces without white space. */
function piecesOf(node) {
  if (["text", "inlineCode", "code"].includes(node.type)) return [node.value.replace(/\s/g, "")];
  return node.children?.flatMap(piecesOf) ?? [];
}

for (const [name, root, schema, open] of EDITORS) {
  test(`${name} accepts each README, and loses no text`, async () => {
    const object = `http://127.0.0.1:${hub.port}/api/v1/objects`;
    const room = name.replaceAll(" ", "-");
    await fetch(object, { method: "POST", body: JSON.stringify({ url: room, access: "open" }) });
    const write = (body) => fetch(`${object}/${room}/data?as=markdown&root=${root}&editor=${encodeURIComponent(schema)}`, { method: "PUT", body });
    const doc = new Y.Doc();
    const editor = await open(doc);
    const stored = new Y.Doc();
    const textOf = (from) => from.getXmlFragment(root).toString().replace(/ [\w-]+="[^"]*"/g, "");
    // Each README replaces the one before it, so that most writes change existing blocks.
    for (const file of readmes) {
      const markdown = readFileSync(file, "utf8");
      const written = await write(markdown);
      assert.equal(written.status, 204, `${file}: ${await written.text()}`);
      assert.equal((await write(markdown)).headers.get("etag"), written.headers.get("etag"), `${file}: the second write`);

      const update = new Uint8Array(await (await fetch(`${object}/${room}/update`)).arrayBuffer());
      for (const copy of [stored, doc]) Y.applyUpdate(copy, update);
      editor.view.state.doc.check();
      assert.equal(textOf(doc), textOf(stored), `${file}: the editor has changed the document`);

      if (/beyond its header|bare address|footnotes/.test(written.headers.get("warning"))) continue;
      const shown = editor.view.state.doc.textContent.replace(/\s/g, "");
      const tree = fromMarkdown(markdown, { extensions: [gfm({ singleTilde: false })], mdastExtensions: [gfmFromMarkdown()] });
      for (const piece of piecesOf(tree)) assert.ok(shown.includes(piece), `${file} has lost ${JSON.stringify(piece)}`);
    }
    await editor.destroy();
  });
}
