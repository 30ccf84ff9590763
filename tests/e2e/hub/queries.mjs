// Queries at one hub: searches, versions, errors, tokens, a storage, REST and the command.
import assert from "node:assert/strict";
import { join } from "node:path";
import test from "node:test";
import * as Y from "yjs";
import { fileStorage } from "@syncline/client/file-storage";
import { becomes, until } from "../../support/until.mjs";
import { offlineSyncer } from "../support/js_support.mjs";
import { tokenIssuer } from "../support/providers.mjs";
import { as, asking, run, Running, startHub, syncer, temporaryDirectory, unique } from "../support/support.mjs";

const hub = await startHub({ more: ["--threads", "3"] });
const [alice, bob] = [syncer(hub, "alice"), syncer(hub, "bob")];
test.after(async () => {
  await Promise.all([alice.close(), bob.close()]);
  await hub.stop();
});

const id = (name) => `hyperty://example.org/${name}`;
const names = ({ entries }) => entries.map(({ url }) => url.split("/").at(-1)).join();
const LIST_DEADLINE = 10_000;

/** Returns the glob of new objects, and the objects. */
async function folderOf(values, owner = alice) {
  const folder = unique();
  const objects = await Promise.all(Object.entries(values).map(([name, value]) => owner.create(`${folder}/${name}`, value, { access: "open" })));
  return [`${folder}/*`, ...objects];
}

const query = (body, identity = id("bob")) => fetch(`http://127.0.0.1:${hub.port}/api/v1/query?identity=${identity}`, { method: "POST", body: JSON.stringify(body) });

test("a search reads the documents of editors without their markup", async () => {
  const [glob, tiptap, quill, lexical] = await folderOf({ tiptap: {}, quill: {}, lexical: {} });
  const paragraph = (...delta) => {
    const [node, text] = [new Y.XmlElement("paragraph"), new Y.XmlText()];
    text.applyDelta(delta);
    node.setAttribute("align", "center");
    node.insert(0, [text]);
    return node;
  };
  tiptap.doc.getXmlFragment("default").insert(0, [paragraph({ insert: "un" }, { insert: "believable", attributes: { bold: {} } }), paragraph({ insert: "ladder" })]);
  quill.doc.getText("notes").applyDelta([{ insert: "un" }, { insert: "believable", attributes: { link: "center" } }, { insert: { image: "center" } }, { insert: "ladder" }]);
  const block = new Y.XmlText();
  lexical.doc.get("root", Y.XmlText).insertEmbed(0, block);
  for (const [type, text] of [["text", "un"], ["text", "believable"], ["linebreak", "ladder"]]) {
    block.insertEmbed(block.length, new Y.Map([["__type", type], ["__style", "center"]]));
    block.insert(block.length, text);
  }
  await alice.flush();
  for (const [search, expected] of [["unbelievable LAD", "lexical,quill,tiptap"], ["believable", ""], ["center", ""], ["paragraph", ""], ["bold", ""], ["unbelievableladder", ""]])
    assert.equal(names(await bob.readList(glob, { search })), expected, search);
  const { entries } = await bob.readList(glob, { search: "unbel", searchIn: ["default:", "notes:"] });
  assert.deepEqual(entries.map(({ excerpt }) => excerpt), ["unbelievable", "unbelievable"]);
});

test("a search follows a live text, and its undo", async () => {
  const [glob, notes] = await folderOf({ notes: { body: new Y.Text("The roof") } });
  const list = await bob.watchList(glob, { search: "gutt", count: true });
  const undo = new Y.UndoManager(notes.data.get("body"));
  notes.data.get("body").insert(8, " and its <b>gutter");
  await becomes(() => [list.total, list.entries[0]?.excerpt], [1, "The roof and its <b>gutter"], LIST_DEADLINE);
  undo.undo();
  await becomes(() => [list.total, list.entries], [0, []], LIST_DEADLINE);
  list.close();
});

test("a query shows each flushed edit, also of a large object", async () => {
  const [glob, page] = await folderOf({ page: { step: 0, rows: Array.from({ length: 30_000 }, (_, n) => ({ n })) } });
  for (let step = 1; step <= 15; step++) {
    page.value.step = step;
    const reading = alice.describe(page.url);
    await page.flush();
    assert.equal(names(await bob.readList(glob, { where: { "/step": step } })), "page");
    await reading;
  }
});

test("versions follow edits of any path", async () => {
  const [glob, ...pages] = await folderOf({ a: {}, b: {} });
  const list = await bob.watchList(glob, { order: ["-changed_ms"], limit: 1 });
  for (const page of [pages[1], pages[0], pages[0]]) {
    const before = Date.now();
    await until(() => Date.now() > before, "the next millisecond");
    page.doc.getText("notes").insert(0, "x");
    await page.flush();
    const response = await fetch(`http://127.0.0.1:${hub.port}/api/v1/objects/${encodeURIComponent(page.url)}?identity=${id("bob")}`);
    await becomes(() => [list.entries[0].url, `"${list.entries[0].about.version}"`], [page.url, response.headers.get("etag")], LIST_DEADLINE);
    assert.ok(list.entries[0].about.changed_ms > before);
  }
  list.close();
});

test("an oversized object is listed last with its error, and counts only if it matches", async () => {
  const large = "x".repeat(20_000);
  const [glob, a] = await folderOf({ a: { n: 1, title: large }, b: { n: large }, c: { n: 3 }, d: { n: 2 }, e: { n: 0, title: large } });
  const list = await bob.watchList(glob, { only: ["/title"], where: { not: { "/n": 0 } }, order: ["/n"], limit: 2, count: true });
  assert.deepEqual([names(list), list.total], ["d,c", 3]);
  await list.setLimit(5);
  assert.deepEqual([names(list), list.entries.map(({ error }) => error?.code)], ["d,c,a,b", [undefined, undefined, 413, 413]]);
  assert.equal(list.entries[3].about.owner, id("alice"));
  a.value.title = "small";
  await becomes(() => names(list), "a,d,c,b", LIST_DEADLINE);
  list.close();
});

test("grants, and rules about creators, hold in a shared cache", async (t) => {
  const { keyFile, tokenOf } = tokenIssuer();
  const guarded = await startHub({ more: ["--auth", keyFile] });
  const user = (name, object) => syncer(guarded, name, { token: tokenOf(name, "writer", 600, { grants: [{ object, role: "writer" }] }) });
  const [owner, ann, ben] = [user("owner", "**"), user("ann", "comm://x/**"), user("ben", "comm://x/a")];
  t.after(() => Promise.all([owner.close(), ann.close(), ben.close()]).then(() => guarded.stop()));
  const rules = [{ effect: "allow", actions: ["read", "subscribe", "write"], who: "owner" }, { effect: "allow", actions: ["subscribe", "write"], who: "*" }, { effect: "allow", actions: "read", who: "creator", path: "/notes/*" }];
  for (const name of "ab") await owner.create(`comm://x/${name}`, { notes: {} }, { access: { version: 2, rules } });
  for (const [writer, url, text] of [[ann, "a", "apple"], [ann, "b", "apple"], [ben, "a", "banana"]]) await writer.edit(`comm://x/${url}`, [{ op: "set", pointer: `/notes/${text}`, value: text }]);
  for (let round = 0; round < 2; round++) {
    for (const [reader, expected] of [[owner, [2, 2, 1]], [ann, [2, 2, 0]], [ben, [1, 0, 1]]]) {
      const totals = await Promise.all(["", "apple", "banana"].map(async (search) => (await reader.readList("**", { search, count: true })).total));
      assert.deepEqual(totals, expected, reader.identity);
    }
  }
});

test("a BigInt selects a 64-bit integer", async () => {
  const [glob] = await folderOf({ a: { n: 2n ** 62n }, b: { n: 5 } });
  assert.equal(names(await bob.readList(glob, { where: { "/n": 2n ** 62n } })), "a");
  assert.equal(names(await bob.readList(glob, { where: { "/n": { less_than: 6n } } })), "b");
});

test("bad options get 400 with their cause", async () => {
  const cases = [
    [{ where: { "/a": undefined } }, /where\.\/a: is undefined/],
    [{ where: { "/a": { greater_than: new Date() } } }, /is a Date/],
    [{ where: { "/a": new Set([1]) } }, /plain object or an array/],
    [{ where: { status: 1 } }, /unknown attribute "status"/],
    [{ order: "/a" }, /"order"/],
    [{ order: ["/a"], after: "comm://x/y" }, /"after" and "order"/],
    [{ limit: 10_001 }, /1 to 10000/],
    [{ limit: "5" }, /invalid limit "5"/],
    [{ search: 1 }, /"search"/],
    [{ sort: [] }, /unknown option "sort"/],
  ];
  for (const [options, message] of cases)
    for (const call of ["readList", "watchList"]) await assert.rejects(bob[call]("**", options), { code: 400, message });
  const list = await bob.watchList(unique());
  await assert.rejects(list.setLimit(0), { code: 400 });
  list.close();
  await assert.rejects(list.setLimit(5), { code: 503, reason: "closed" });
});

test("a plain list grows by the difference, and keeps its limit on the next connection", async (t) => {
  const carol = offlineSyncer(hub, "carol");
  t.after(() => carol.close());
  await carol.goOnline();
  const [glob] = await folderOf({ a: { title: "known" }, b: { title: "new" }, c: {} });
  const list = await carol.watchList(glob, { only: ["/title"], limit: 1 });
  let received = "";
  carol.socket.on("message", (frame) => (received += Buffer.from(frame)));
  await list.setLimit(2);
  assert.ok(received.includes("new") && !received.includes("known"));
  await carol.goOffline();
  const resized = list.setLimit(3);
  await carol.goOnline();
  await resized;
  await becomes(() => [names(list), list.error], ["a,b,c", null], LIST_DEADLINE);
});

test("a storage has the page and the total of a query for an offline start", async (t) => {
  const [glob] = await folderOf({ a: { n: 1 }, b: { n: 2 }, c: { n: 3 } });
  const [path, options] = [join(temporaryDirectory(), "carol.db"), { order: ["-/n"], limit: 2, count: true }];
  let carol = offlineSyncer(hub, "carol", fileStorage(path));
  t.after(() => carol.close());
  await carol.goOnline();
  await (await carol.watchList(glob, options)).setLimit(3);
  await carol.close();
  carol = offlineSyncer(hub, "carol", fileStorage(path));
  const list = await carol.watchList(glob, options);
  assert.deepEqual([names(list), list.more, list.total, list.error.code], ["c,b", true, 3, 503]);
});

test("REST answers in the query's order", async () => {
  const [glob] = await folderOf({ a: { title: "Zoe" }, b: { title: "émile" }, c: { title: "Eva" }, d: {} });
  const page = await (await query({ glob, where: { "/title": { exists: true } }, order: ["/title"], limit: 2, count: true })).json();
  assert.deepEqual([page.objects.map(({ value }) => value.title), page.more, page.total], [["émile", "Eva"], true, 3]);
  assert.equal((await (await query({ glob, search: "emi", search_in: ["/title"] })).json()).objects[0].excerpt, "émile");
  for (const wrong of [{ searchIn: [] }, { limit: 0 }, { once: false }, { where: { a: 1 } }]) assert.equal((await query(wrong)).status, 400);
});

test("the command filters, sorts, searches and counts", async () => {
  const [glob, a] = await folderOf({ a: { n: 1, title: "Roof\u001b[2J" }, b: { n: 2, title: "Roof" }, c: { n: 3, title: "Door" } });
  const { ok, fails } = asking(hub);
  const lines = (await ok(["ls", glob, "--search", "roo", "--order=-/n", "--versions", "--count", "--json", ...as("bob")])).split("\n").map((line) => JSON.parse(line));
  assert.deepEqual([lines.map(({ value }) => value?.n), lines[2]], [[2, 1, undefined], { total: 2 }]);
  assert.ok(lines[0].version && lines[0].excerpt === "Roof");
  const table = await ok(["ls", glob, "--where", '{"/n":1}', "--only", "/title", "--search", "roof", ...as("bob")]);
  assert.match(table, /^URL +VALUE +EXCERPT\n.*\/a .*Roof\\u001b/);
  assert.match((await run(["ls", glob, "--limit", "1", ...as("bob")], hub.env)).stderr, /more objects follow/);
  await fails(["ls", "--order", "title"], /unknown attribute "title"/);

  const watching = new Running(["ls", glob, "--watch", "--where", '{"/n":1}', "--count", ...as("bob")], hub.env);
  await watching.until(({ lines }) => lines[1] === '{"total":1}', "the total");
  a.value.n = 5;
  await watching.until(({ lines }) => lines[3], "the change");
  assert.deepEqual(watching.lines.slice(2).map((line) => JSON.parse(line)), [{ url: a.url, removed: true }, { total: 0 }]);
  await watching.stop("SIGINT");
});
