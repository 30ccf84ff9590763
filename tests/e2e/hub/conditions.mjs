// Conditional writes on a real hub: the JavaScript client, REST with its patches, and the command.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import * as Y from "yjs";
import { offlineSyncer } from "../support/js_support.mjs";
import { as, asking, startHub, syncer, temporaryDirectory, unique } from "../support/support.mjs";

const hub = await startHub();
const [alice, bob] = [syncer(hub, "alice"), syncer(hub, "bob")];
const sessions = [alice, bob];
test.after(async () => {
  await Promise.all(sessions.map((each) => each.close()));
  await hub.stop();
});

const create = (content, options) => alice.create(unique(), content, { access: "open", ...options });
const next = (n) => (n ?? 0) + 1;

async function rest(method, url, route, body, type, headers) {
  const path = `/api/v1/objects/${encodeURIComponent(url)}${route}${route.includes("?") ? "&" : "?"}identity=hyperty://example.org/backend`;
  const response = await fetch(`http://127.0.0.1:${hub.port}${path}`, { method, body: JSON.stringify(body), headers: { "Content-Type": type, ...headers } });
  const text = await response.text();
  return { status: response.status, headers: response.headers, body: text && JSON.parse(text) };
}

test("50 clients that update one value all finish, each with its own number", async () => {
  const { url } = await create({});
  const clients = Array.from({ length: 50 }, (_, i) => syncer(hub, `clerk${i}`));
  sessions.push(...clients);
  const draw = async (client) => {
    const desk = await client.subscribe(url);
    const ticket = await desk.update("/next", next);
    assert.ok(desk.value.next >= ticket);
    return ticket;
  };
  assert.equal(new Set(await Promise.all(clients.map(draw))).size, 50);
  assert.equal(await alice.read(url, "/next"), 50);
});

test("update follows the client's earlier writes, and changes elsewhere cause no retry", async () => {
  const board = await create({});
  board.value.tags = ["a"];
  let calls = 0;
  const append = (tag) =>
    board.update("/tags", async (tags) => {
      await bob.edit(board.url, [{ op: "set", pointer: "/other", value: ++calls }]);
      tags.push(tag);
      return tags;
    });
  assert.deepEqual(await Promise.all([append("b"), append("c")]), [["a", "b"], ["a", "b", "c"]]);
  assert.equal(calls, 2);
  assert.deepEqual(await board.update("/tags", () => undefined), ["a", "b", "c"]);
  const overtaken = () => bob.edit(board.url, [{ op: "increment", pointer: "/other" }]).then(() => "mine");
  await assert.rejects(board.update("/other", overtaken, { deadline: 100 }), { code: 408, reason: "deadline" });
});

test("a function that never ends holds up no update beyond its deadline", async () => {
  const desk = await create({});
  const [stuck, hasty, patient] = [desk.update("/n", () => new Promise(() => {}), { deadline: 200 }), desk.update("/n", next, { deadline: 0 }), desk.update("/n", next)];
  await Promise.all([stuck, hasty].map((update) => assert.rejects(update, { reason: "deadline" })));
  assert.equal(await patient, 1);
});

test("a value that would not arrive as it is gets 400", async () => {
  const desk = await create({ a: 1 });
  for (const change of [() => ({ at: new Date() }), () => new Y.Text(), (n) => n + 1]) await assert.rejects(desk.update("/n", change), { code: 400 });
  for (const ops of [[{ op: "set", pointer: "/a", value: new Set() }], [{ op: "set", pointer: "/a", val: 2 }], [{ op: "delete", path: "/a" }], {}]) {
    await assert.rejects(alice.edit(desk.url, ops), { code: 400 });
  }
  assert.deepEqual(await alice.read(desk.url), { a: 1 });
});

test("update works outside a partial copy's paths", async () => {
  const { url } = await create({ a: 1 });
  const part = await bob.subscribe(url, { only: ["/a"] });
  assert.deepEqual([await part.update("/b", next), await part.update("/a", next), part.toJSON()], [1, 2, { a: 2 }]);
});

test("a lost answer is an unknown outcome, and the edit is not repeated", async () => {
  const { url } = await create({ n: 0 });
  const carol = offlineSyncer(hub, "carol");
  sessions.push(carol);
  await carol.goOnline();
  const desk = await carol.subscribe(url);
  const editing = carol.edit(url, [{ op: "increment", pointer: "/n" }]);
  carol.socket.terminate();
  await assert.rejects(editing, { reason: "unknown_outcome" });
  await assert.rejects(desk.update("/n", next), { code: 503, message: /offline/ });
  await carol.goOnline();
  assert.ok((await carol.read(url, "/n")) <= 1);
});

test("update fails as offline if the connection ends during its read", async () => {
  const { url } = await create({ n: 0 });
  const erin = offlineSyncer(hub, "erin");
  sessions.push(erin);
  await erin.goOnline();
  const desk = await erin.subscribe(url);
  const { socket } = erin;
  const send = socket.send.bind(socket);
  socket.send = (frame) => (frame[0] === 56 ? socket.terminate() : send(frame));
  await assert.rejects(desk.update("/n", next), { code: 503, message: /offline/ });
  await erin.goOnline();
  assert.equal(await erin.read(url, "/n"), 0);
});

test("POST edit returns results, and a schema rejects the whole edit", async () => {
  const { url } = await create({ n: 1 }, { schema: { properties: { n: { maximum: 2 } } } });
  const ops = [{ op: "add", pointer: "/log", value: [] }, { op: "increment", pointer: "/n" }];
  const first = await rest("POST", url, "/edit", { ops });
  assert.deepEqual([first.status, first.body, first.headers.has("ETag")], [200, { results: [null, 2] }, true]);
  assert.equal((await rest("POST", url, "/edit", { ops: [{ op: "delete", pointer: "/log" }, ops[1]] })).status, 422);
  assert.deepEqual(await alice.read(url), { n: 2, log: [] });
  for (const wrong of [{}, { ops: [1] }, { ops: [{ op: "set", pointer: "/a" }] }, { ops: [{ op: "test", pointer: "/a", valeu: 1 }] }, { ops: [{ op: "get", pointer: "a" }] }]) {
    assert.equal((await rest("POST", url, "/edit", wrong)).status, 400, JSON.stringify(wrong));
  }
  assert.equal((await rest("POST", url, "/edit", { ops: Array(10_001).fill(ops[1]) })).status, 413);
});

/** Patches `before` as a member, as a list element and as a plain value. `after` may be a status. */
async function checkPatch(type, before, patch, after) {
  for (const [content, pointer] of [[{ doc: before }, "/doc"], [{ list: [before, "last"] }, "/list/0"], [null, "/doc"]]) {
    const object = await create(content ?? {});
    if (!content) object.data.set("doc", before);
    await object.flush();
    const { status, body } = await rest("PATCH", object.url, `/data${pointer}`, patch, type);
    const fails = typeof after === "number";
    assert.equal(status, fails ? after : 204, JSON.stringify({ patch, pointer, body }));
    assert.deepEqual(await alice.read(object.url), pointer === "/doc" ? { doc: fails ? before : after } : { list: [fails ? before : after, "last"] });
  }
}

test("PATCH takes a JSON Patch", async () => {
  const before = { a: { b: [1, 2, 3] }, "x/~": null, "": 0 };
  const list = (b) => ({ ...before, a: { b } });
  for (const [patch, after] of [
    [[], before],
    [[{ op: "add", path: "/a/b/1", value: 9, note: "ignored" }], list([1, 9, 2, 3])],
    [[{ op: "add", path: "/a/b/3", value: [9] }, { op: "add", path: "/a/b/-", value: null }], list([1, 2, 3, [9], null])],
    [[{ op: "add", path: "/a", value: { $type: "text" } }], { ...before, a: { $type: "text" } }],
    [[{ op: "add", path: "", value: ["new"] }], ["new"]],
    [[{ op: "remove", path: "/x~1~0" }, { op: "remove", path: "/" }], { a: before.a }],
    [[{ op: "replace", path: "/a/b/0", value: "one" }], list(["one", 2, 3])],
    [[{ op: "move", from: "/a/b/0", path: "/a/b/2" }], list([2, 3, 1])],
    [[{ op: "move", from: "/a/b", path: "/a" }, { op: "move", from: "/a", path: "/a" }], { ...before, a: [1, 2, 3] }],
    [[{ op: "move", from: "/a", path: "" }], before.a],
    [[{ op: "copy", from: "/a", path: "/a/b/0" }, { op: "remove", path: "/a/b/0/b/0" }], list([{ b: [2, 3] }, 1, 2, 3])],
    [[{ op: "test", path: "", value: { "": 0, "x/~": null, a: before.a } }], before],
    [[{ op: "remove", path: "/a" }, { op: "test", path: "/", value: "0" }], 409],
    [[{ op: "test", path: "/c", value: null }], 409],
    [[{ op: "replace", path: "/c", value: 1 }], 409],
    [[{ op: "replace", path: "/a/b/-", value: 1 }], 409],
    [[{ op: "remove", path: "/c" }], 409],
    [[{ op: "add", path: "/c/d", value: 1 }], 409],
    [[{ op: "add", path: "/a/b/4", value: 1 }], 409],
    [[{ op: "copy", from: "/c", path: "/d" }], 409],
    [[{ op: "add", path: "/a/b/01", value: 1 }], 422],
    [[{ op: "move", from: "/a", path: "/a/c" }], 400],
    [[{ op: "test", path: "/c" }], 400],
    [[{ op: "add", path: "c", value: 1 }], 400],
    [[{ op: "add", path: "/~2", value: 1 }], 400],
    [[{ op: "increment", path: "/" }], 400],
    [{ op: "remove", path: "/a" }, 400],
  ]) {
    await checkPatch("application/json-patch+json", before, patch, after);
  }
});

test("If-Match: * refers to the pointer in a patch's URL", async () => {
  const { url } = await create({ doc: {} });
  const add = async (pointer, headers) => (await rest("PATCH", url, `/data${pointer}`, [{ op: "add", path: "/a", value: 1 }], "application/json-patch+json", headers)).status;
  assert.deepEqual([await add("/doc", { "If-None-Match": "*" }), await add("/other", { "If-Match": "*" }), await add("/doc", { "If-Match": "*" })], [412, 412, 204]);
});

test("PATCH takes a JSON Merge Patch, and no other type", async () => {
  const before = { a: { b: 1, c: [1, null] }, d: "x", e: null };
  for (const [patch, after] of [
    [{}, before],
    [{ a: { b: null, f: 2 }, missing: null }, { ...before, a: { c: [1, null], f: 2 } }],
    [{ a: { c: [{ g: null }] }, d: { h: { i: null } } }, { a: { b: 1, c: [{ g: null }] }, d: { h: {} }, e: null }],
    [{ a: { c: { j: 1 } }, e: null }, { a: { b: 1, c: { j: 1 } }, d: "x" }],
    [["whole"], ["whole"]],
    [null, null],
  ]) {
    await checkPatch("Application/Merge-Patch+JSON; charset=utf-8", before, patch, after);
  }
  const { status, headers } = await rest("PATCH", (await create({})).url, "/data", {}, "application/json");
  assert.deepEqual([status, headers.get("Accept-Patch")], [415, "application/json-patch+json, application/merge-patch+json"]);
});

test("a base keeps what a user has typed since, in every format", async () => {
  const markdown = "# Plan\n\nBuy **good** timber\n\n- saw\n- paint\n";
  for (const format of ["markdown", "prosemirror", "xml"]) {
    const page = await create({});
    const options = { as: format, ...(format === "markdown" && { editor: "tiptap" }) };
    await alice.edit(page.url, [{ op: "set", pointer: "", value: markdown }], { as: "markdown", editor: "tiptap" });
    const base = await bob.read(page.url, "", options);
    const renamed = (title) => [{ op: "set", pointer: "", base, value: JSON.parse(JSON.stringify(base).replace("Plan", title)) }];
    const blocks = page.doc.getXmlFragment("default");
    blocks.get(1).get(0).insert(15, " today");
    const added = new Y.XmlElement("paragraph");
    blocks.insert(1, [added]);
    added.insert(0, [new Y.XmlText("New")]);
    await page.flush();
    await bob.edit(page.url, renamed("Fence"), options);
    assert.equal(await bob.read(page.url, "", { as: "markdown" }), "# Fence\n\nNew\n\nBuy **good** timber today\n\n- saw\n- paint\n", format);
    await assert.rejects(bob.edit(page.url, renamed("Gate"), options), { code: 409, reason: "base_conflict" });
  }
});

test("typing in a paragraph that the other side has split is a conflict", async () => {
  const { url } = await create({});
  const write = (value, base) => alice.edit(url, [{ op: "set", pointer: "", value, base }], { as: "markdown", editor: "tiptap" });
  const versions = ["Printer broken. Call Bob today", "Printer broken.\n\nCall Bob"];
  for (const [theirs, ours] of [versions, [...versions].reverse()]) {
    await write(theirs);
    await assert.rejects(write(ours, "Printer broken. Call Bob"), { reason: "base_conflict" });
  }
});

test("the command edits, and writes back from a base", async () => {
  const board = await create({ title: "Plan", notes: { $type: "text", text: "buy timber" } });
  const command = asking(hub);
  assert.deepEqual(await command.json(["edit", board.url, '[{"op":"increment","pointer":"/n"}]', ...as("bob")]), [1]);
  const base = join(temporaryDirectory(), "base.json");
  writeFileSync(base, JSON.stringify({ title: "Plan", notes: "buy timber" }));
  board.data.get("notes").insert(10, " today");
  await board.flush();
  await command.ok(["set", board.url, "", '{"title":"Fence","notes":"saw timber"}', "--base", base, ...as("bob")]);
  assert.deepEqual(await alice.read(board.url), { title: "Fence", notes: "saw timber today", n: 1 });
});
