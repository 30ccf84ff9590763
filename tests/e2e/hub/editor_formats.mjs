// Editors' documents from outside: `get --as`, `set --as` and `?as=`, with real editors on a hub.
import "../support/web_crypto.mjs";
import { window } from "../../editors/dom.mjs"; // first: editors look for a page when they are loaded
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { isDeepStrictEqual } from "node:util";
import { yXmlFragmentToProsemirrorJSON } from "@tiptap/y-tiptap";
import { $createHeadingNode } from "@lexical/rich-text";
import { $createLineBreakNode, $createParagraphNode, $createTextNode, $getRoot } from "lexical";
import * as Y from "yjs";
import { lexical } from "../../editors/lexical.mjs";
import { QuillEditor } from "../../editors/quill.mjs";
import { tiptap } from "../../editors/tiptap.mjs";
import { until } from "../../support/until.mjs";
import { goOffline, hocuspocus } from "../support/providers.mjs";
import { as, asking, run, Running, startHub, temporaryDirectory } from "../support/support.mjs";

const hub = await startHub({ more: ["--threads", "2"] });
const { ok, fails, json } = asking(hub);
test.after(async () => {
  window.close();
  assert.equal((await hub.stop()).status, 0, hub.stderr);
});

const rest = (room, path, options) => fetch(`http://127.0.0.1:${hub.port}/api/v1/objects/${room}/${path}`, options);
const put = (room, query, body, headers) => rest(room, `data?${query}`, { method: "PUT", body, headers });
const etag = async (room) => (await rest(room, "update")).headers.get("etag");
const set = (room, format, value, ...more) =>
  ok(["set", room, "--as", format, "-", ...more], format === "xml" ? value : JSON.stringify(value));
const plain = (value) => JSON.parse(JSON.stringify(value));

async function upload(room, update) {
  const response = await rest(room, "update?access=open", { method: "POST", body: update });
  assert.ok(response.ok, await response.text());
}

async function connect(t, room) {
  const provider = hocuspocus(t, hub.url, room);
  await until(() => provider.isSynced, "the first sync");
  return provider;
}

async function openTiptap(t, room) {
  const provider = await connect(t, room);
  const editor = tiptap(provider.doc);
  t.after(() => editor.destroy());
  return { editor, provider, saved: () => until(() => !provider.hasUnsyncedChanges, "an acknowledgement") };
}

/** Writing what `get` printed makes no new version. */
async function assertNoOp(room, format) {
  const before = await etag(room);
  await ok(["set", room, "--as", format, "-"], `${await ok(["get", room, "--as", format])}\n`);
  assert.equal(await etag(room), before);
}

const text = (characters, ...marks) => ({ type: "text", ...(marks.length > 0 && { marks }), text: characters });
const paragraph = (...content) => ({ type: "paragraph", content });
const comment = (id) => ({ type: "comment", attrs: { id } });
const RICH = {
  type: "doc",
  content: [
    { type: "heading", attrs: { level: 2 }, content: [text('<Q&A> "😀"')] },
    paragraph(text("one ", comment(1)), text("two", comment(1), comment("2")), { type: "hardBreak" }, text("b", { type: "bold" })),
    paragraph(text("link", { type: "link", attrs: { href: "https://example.org/?a=1&b=2" } })),
    { type: "paragraph" },
    { type: "orderedList", attrs: { start: 3 }, content: [{ type: "listItem", content: [paragraph(text("item"))] }] },
    { type: "codeBlock", attrs: { language: "1" }, content: [text("a < b\n  c\n")] },
  ],
};

test("Tiptap's document reads without loss, and copies through both formats", async (t) => {
  const { editor, provider, saved } = await openTiptap(t, "rich");
  editor.commands.setContent(RICH);
  await saved();
  const read = await json(["get", "rich", "--as", "prosemirror"]);
  assert.deepEqual(read, plain(yXmlFragmentToProsemirrorJSON(provider.doc.getXmlFragment("default"))));
  assert.deepEqual(await (await rest("rich", "data?as=prosemirror")).json(), read);
  const xml = await ok(["get", "rich", "--as", "xml"]);
  assert.ok(xml.startsWith('<heading level="2">&lt;Q&amp;A&gt; "😀"</heading>'), xml);
  const parsed = new window.DOMParser().parseFromString(`<root>${xml}</root>`, "application/xml");
  assert.equal(parsed.documentElement.textContent, editor.state.doc.textContent);

  for (const [format, content] of [["prosemirror", read], ["xml", xml]]) {
    await assertNoOp("rich", format);
    const copy = await openTiptap(t, `rich-${format}`);
    await set(`rich-${format}`, format, content);
    await until(() => copy.editor.state.doc.childCount > 1, "the copy");
    assert.deepEqual(plain(copy.editor.getJSON()), plain(editor.getJSON()));
  }
  const before = await etag("rich");
  await set("rich", "prosemirror", editor.getJSON());
  assert.equal(await etag("rich"), before, "the editor's own JSON changes nothing either");
});

test("a write keeps Tiptap's cursor and its offline typing", async (t) => {
  const { editor, provider, saved } = await openTiptap(t, "typing");
  editor.commands.setContent("<p>first</p><p>the middle part</p><p>last</p>");
  await saved();
  await goOffline(provider);
  editor.chain().setTextSelection(12).insertContent("very ").run();
  await set("typing", "xml", "<heading level='1'>New</heading><paragraph>first!</paragraph><paragraph>the middle <bold>bit</bold></paragraph>");
  await provider.connect();
  await until(() => editor.getText().startsWith("New"), "the write");
  editor.commands.insertContent("|");
  assert.equal(editor.getHTML(), "<h1>New</h1><p>first!</p><p>the very |middle <strong>bit</strong></p>");
});

test("Quill's delta reads and writes with its formats and embeds", async (t) => {
  await ok(["create", "notes", "--access", "open"]);
  const first = [{ insert: "Title" }, { insert: "\n", attributes: { header: 1 } }, { insert: "plain 😀 text\n" }];
  await set("notes", "delta", first);
  const provider = await connect(t, "notes");
  const editor = new QuillEditor(provider.doc);
  t.after(() => editor.destroy());
  assert.deepEqual(editor.quill.getContents().ops, first);
  editor.quill.insertEmbed(6, "image", "https://example.org/a.png", "user");
  editor.quill.formatText(7, 5, { bold: true, color: "red" }, "user");
  await until(() => !provider.hasUnsyncedChanges, "an acknowledgement");
  const read = await json(["get", "notes", "--as", "delta"]);
  assert.deepEqual(read, editor.quill.getContents().ops);
  await assertNoOp("notes", "delta");

  const ops = [{ insert: "New title" }, ...read.slice(1, 3), { insert: "plain", attributes: { bold: true } }, { insert: " 😁\n" }];
  assert.equal((await put("notes", "as=delta", JSON.stringify({ ops }))).status, 204);
  await until(() => isDeepStrictEqual(editor.quill.getContents().ops, ops), "the write in Quill");
  await fails(["set", "notes", "--as", "xml", "<paragraph/>"], /no root has a document to use as xml.*"quill" \(a text/);
  await fails(["set", "notes", "--as", "xml", "--root", "quill", "<paragraph/>"], /it is a text/);
});

/** Every plain read of a root gives the same JSON, which this returns. */
async function readPlainly(room, root) {
  const got = await ok(["get", room, "--root", root]);
  assert.doesNotMatch(got, /\[object Object\]/);
  assert.equal(await ok(["export", room, "--root", root]), got);
  assert.equal(await (await rest(room, `data?root=${root}`)).text(), got);
  return JSON.parse(got);
}

test("Lexical's document reads in typed form, and can be edited as a delta", async (t) => {
  const provider = await connect(t, "lexical");
  const editor = lexical(provider.doc, provider);
  const write = () =>
    $getRoot().append(
      $createHeadingNode("h1").append($createTextNode("Hello").toggleFormat("bold"), $createTextNode(" world")),
      $createParagraphNode().append($createTextNode("a"), $createLineBreakNode(), $createTextNode("b")),
    );
  editor.update(write, { discrete: true });
  await until(() => !provider.hasUnsyncedChanges, "an acknowledgement");

  const [heading] = (await readPlainly("lexical", "root")).children;
  assert.equal(heading.attributes.__tag, "h1");
  assert.equal(heading.delta[0].insert.entries.__format, 1);
  assert.equal(heading.delta[1].insert, "Hello");
  await fails(["get", "lexical", "--as", "prosemirror"], /"root" \(a text: read it as delta\)/);
  await fails(["watch", "lexical", "--root", "root"], /watching XML is not supported/);

  await assertNoOp("lexical", "delta");
  const delta = await json(["get", "lexical", "--as", "delta"]);
  delta[0].insert.delta[1].insert = "Goodbye";
  await set("lexical", "delta", [...delta, delta[1]]);
  const shown = () => editor.getEditorState().read(() => $getRoot().getTextContent());
  await until(() => shown() === "Goodbye world\n\na\nb\n\na\nb", "the write in Lexical");
});

test("watch and a data file show Lexical's nodes inside a map", async () => {
  const doc = new Y.Doc();
  await ok(["create", "nested", "--access", "open"]);
  const watch = new Running(["watch", "nested"], hub.env);
  await watch.until(({ stderr }) => stderr.includes("watching"), "its start");
  const block = doc.getMap("data").set("block", new Y.XmlText());
  block.insertEmbed(0, new Y.Map([["__type", "text"]]));
  block.insert(1, "Hello");
  await upload("nested", Y.encodeStateAsUpdate(doc));
  const typed = { $type: "xml-text", delta: [{ insert: { $type: "map", entries: { __type: "text" } } }, { insert: "Hello" }] };
  await watch.until(({ lines }) => lines.length >= 1, "the new value");
  assert.deepEqual(await json(["get", "nested", "--data", join(temporaryDirectory(), "local.db")]), { block: typed });
  assert.deepEqual(await json(["get", "nested", "/block", "--as", "delta"]), typed.delta);
  await ok(["delete", "nested", "/block"]);
  await watch.until(({ lines }) => lines.length >= 2, "the deletion");
  await watch.stop();
  const [added, deleted] = watch.lines.map((line) => JSON.parse(line));
  assert.deepEqual([added.new, deleted.old], [typed, { $type: "xml" }]);
});

test("Yjs 14's nodes read and write with their inline text", async () => {
  const Y14 = await import("@y/y");
  const doc = new Y14.Doc();
  const heading = new Y14.Node("heading");
  doc.get("default").insert(0, [heading]);
  heading.setAttr("level", 1);
  heading.insert(0, "Hello 😀");
  heading.format(0, 5, { bold: {} });
  const record = new Y14.Node();
  doc.get("data").setAttr("record", record);
  record.setAttr("size", { width: 2 });
  record.insert(0, [1, { a: 2 }]);
  await upload("y14", Y14.encodeStateAsUpdate(doc));

  assert.deepEqual(await readPlainly("y14", "data"), {
    record: { $type: "xml-fragment", attributes: { size: { width: 2 } }, children: [1, { a: 2 }] },
  });
  assert.deepEqual((await readPlainly("y14", "default")).children[0].delta, [
    { insert: "Hello", attributes: { bold: {} } },
    { insert: " 😀" },
  ]);
  assert.equal(await ok(["get", "y14", "--as", "xml"]), '<heading level="1"><bold>Hello</bold> 😀</heading>');
  await fails(["get", "y14", "/record", "--as", "xml"], /at \/0: there is a plain value/);
  await assertNoOp("y14", "prosemirror");
  await set("y14", "xml", '<heading level="1">Hello you</heading>');
  Y14.applyUpdate(doc, new Uint8Array(await (await rest("y14", "update")).arrayBuffer()));
  assert.deepEqual(heading.toArray(), ["Hello you"]);
});

test("REST seeds a document once, serves XML without scripts, and names bad input", async () => {
  await ok(["create", "seeded", "--access", "open"]);
  const seed = (body) => put("seeded", "as=xml", body, { "If-None-Match": "*" });
  assert.equal((await seed("<paragraph>a &amp; b</paragraph>")).status, 204);
  assert.equal((await seed("<paragraph>again</paragraph>")).status, 412);
  const response = await rest("seeded", "data?as=xml&root=default");
  assert.equal(await response.text(), "<paragraph>a &amp; b</paragraph>");
  assert.match(response.headers.get("content-type"), /^application\/xml/);
  assert.match(response.headers.get("content-security-policy"), /sandbox/);
  for (const [query, body, status, message] of [
    ["as=xml", "<paragraph>", 400, /at \/paragraph: expected the end tag/],
    ["as=prosemirror", '{"type":"doc","content":[5]}', 422, /at \/content\/0: expected an object/],
    ["as=html", "1", 400, /HTML can only be read/],
    ["as=pdf", "1", 400, /expected prosemirror, /],
  ]) {
    const rejected = await put("seeded", query, body);
    assert.equal(rejected.status, status);
    assert.match((await rejected.json()).error.message, message);
  }
  const file = join(temporaryDirectory(), "seeded.xml");
  await ok(["export", "seeded", "--as", "xml", "-o", file]);
  assert.equal(readFileSync(file, "utf8"), "<paragraph>a &amp; b</paragraph>\n");
  assert.equal((await run(["set", "seeded", "--as", "xml", "-"], hub.env, "")).status, 2);
  assert.equal((await run(["get", "seeded", "--as", "pdf"], hub.env)).status, 2);
});

test("the rules judge a write by what it changes", async () => {
  const rules = join(temporaryDirectory(), "rules.json");
  const allow = (actions, who, more) => ({ effect: "allow", actions, who: [who], ...more });
  const writing = ["add", "change", "remove"];
  const list = [allow(["read"], "*"), allow([...writing, "administer"], "owner"), allow(writing, "*", { root: "draft" })];
  writeFileSync(rules, JSON.stringify({ rules: list }));
  await ok(["create", "ruled", "--access", rules, ...as("alice")]);
  await set("ruled", "xml", "<p>final</p>", ...as("alice"));
  await fails(["set", "ruled", "--as", "xml", "<p>mine</p>", ...as("bob")], /may not/);
  await set("ruled", "xml", "<p>mine</p>", "--root", "draft", ...as("bob"));
  assert.equal(await ok(["get", "ruled", "--as", "xml"]), "<p>final</p>");
  assert.equal(await ok(["get", "ruled", "--as", "xml", "--root", "draft"]), "<p>mine</p>");
});
