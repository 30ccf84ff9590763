// Clients of the npm package y-websocket, unchanged, against `/y/ROOM`.
import assert from "node:assert/strict";
import test from "node:test";
import { WebSocket } from "ws";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";
import { run, startHub, temporaryDirectory, when } from "../support/support.mjs";

// Each provider listens for the end of the process.
process.setMaxListeners(50);

const data = temporaryDirectory();
let hub = await startHub({ data });
const providers = new Set();

function join(room, { doc = new Y.Doc(), ...params } = {}) {
  const options = { WebSocketPolyfill: WebSocket, disableBc: true, params };
  const provider = new WebsocketProvider(`${hub.url}/y`, room, doc, options);
  providers.add(provider);
  return provider;
}
const synced = (provider) =>
  when(() => provider.synced, (check) => provider.on("sync", check), "first sync");
const docHolds = (provider, condition, what) =>
  when(() => condition(provider.doc), (check) => provider.doc.on("update", check), what);
const text = (provider) => provider.doc.getText("text").toString();
const same = (a, b) => Buffer.from(Y.encodeStateAsUpdate(a)).equals(Buffer.from(Y.encodeStateAsUpdate(b)));

test.after(async () => {
  for (const provider of providers) {
    provider.destroy();
    provider.doc.destroy(); // ends the awareness' timer
  }
  await hub.stop();
});

test("two clients converge while both write", async () => {
  const a = join("notes/today");
  const b = join("notes/today");
  await Promise.all([synced(a), synced(b)]);
  for (let i = 0; i < 50; ++i) {
    a.doc.getText("text").insert(0, `a${i} `);
    b.doc.getText("text").insert(b.doc.getText("text").length, `b${i} `);
    a.doc.getMap("map").set(`k${i % 7}`, i);
    b.doc.getArray("list").push([i]);
  }
  const complete = (doc) => doc.getArray("list").length === 50 && doc.getText("text").toString().includes("a49") &&
    doc.getText("text").toString().includes("b49") && doc.getMap("map").get("k0") === 49;
  await Promise.all([docHolds(a, complete, "b's writes at a"), docHolds(b, complete, "a's writes at b")]);
  assert.equal(text(a), text(b));
  assert.ok(same(a.doc, b.doc));
});

test("a late joiner gets everything with its first sync", async () => {
  const late = join("notes/today");
  await synced(late);
  assert.equal(late.doc.getArray("list").length, 50);
  assert.ok(text(late).includes("a49") && text(late).includes("b49"));
});

test("awareness goes round and ends with the connection", async () => {
  const a = join("presence");
  const b = join("presence");
  await Promise.all([synced(a), synced(b)]);
  a.awareness.setLocalStateField("user", { name: "Ann" });
  const seen = () => b.awareness.getStates().get(a.doc.clientID)?.user?.name === "Ann";
  await when(seen, (check) => b.awareness.on("change", check), "Ann's presence");
  const late = join("presence");
  await when(
    () => late.awareness.getStates().get(a.doc.clientID)?.user?.name === "Ann",
    (check) => late.awareness.on("change", check),
    "Ann's presence at a late joiner",
  );
  a.ws.terminate?.();
  a.disconnect();
  await when(
    () => !b.awareness.getStates().has(a.doc.clientID),
    (check) => b.awareness.on("change", check),
    "end of Ann's presence",
  );
});

test("the command line sees the same object", async () => {
  const a = join("shared");
  await synced(a);
  const b = join("shared");
  await synced(b);
  a.doc.getMap("data").set("title", "from yjs");
  await docHolds(b, (doc) => doc.getMap("data").get("title") === "from yjs", "the title");
  const got = await run(["get", "yjs://local/shared", "/title"], hub.env);
  assert.equal(got.status, 0, got.stderr);
  assert.equal(got.stdout, '"from yjs"');
  const set = await run(["set", "yjs://local/shared", "/title", '"from the shell"'], hub.env);
  assert.equal(set.status, 0, set.stderr);
  await docHolds(a, (doc) => doc.getMap("data").get("title") === "from the shell", "the shell's title");
});

test("a subdocument of a private object is as private", async () => {
  const [alice, bob] = ["hyperty://local/alice", "hyperty://local/bob"];
  const url = "comm://local/book";
  assert.equal((await run(["create", url, "--access", "private", "--identity", alice], hub.env)).status, 0);
  const book = join(url, { identity: alice });
  await synced(book);
  const chapter = new Y.Doc({ guid: "chapter-1" });
  book.doc.getMap("data").set("first", chapter);
  await synced(join("chapter-1", { doc: chapter, identity: alice }));
  const spy = join("chapter-1", { identity: bob });
  const closed = await new Promise((resolve) => spy.on("connection-close", resolve));
  assert.equal(closed.code, 4403);
});

test("undoing among nested types reaches everybody", async () => {
  const a = join("notes/undone");
  const b = join("notes/undone");
  await Promise.all([synced(a), synced(b)]);
  const page = a.doc.getXmlFragment("page");
  const undo = new Y.UndoManager(page, { captureTimeout: 0 });
  const add = (to, at, name) => to.insert(at, [new Y.XmlElement(name)]);
  add(page, 0, "p");
  add(page.get(0), 0, "b");
  add(page, 0, "q");
  page.get(1).delete(0);
  undo.undo();
  undo.undo();
  add(page.get(0), 1, "i");
  page.delete(0);
  undo.undo();
  add(page, 0, "later");
  const shown = "<later></later><p><b></b><i></i></p>";
  assert.equal(page.toString(), shown);
  await docHolds(b, (doc) => doc.getXmlFragment("page").toString() === shown, "what was undone");
});

test("a copy that lacks what was lost long ago keeps its other work", async () => {
  const lost = new Y.Doc();
  const letters = [];
  lost.on("update", (update) => letters.push(update));
  for (const letter of "abc") lost.getText("text").insert(lost.getText("text").length, letter);
  const doc = new Y.Doc();
  doc.getMap("map").set("old", 1);
  const a = join("notes/holed", { doc });
  await synced(a);
  a.disconnect();
  Y.applyUpdate(doc, letters[0]);
  Y.applyUpdate(doc, letters[2]);
  doc.getMap("map").set("offline", 1);
  doc.getMap("map").delete("old");
  a.connect();
  const b = join("notes/holed");
  await docHolds(b, () => JSON.stringify(b.doc.getMap("map")) === '{"offline":1}', "what was written offline");
  a.doc.getMap("map").set("online", 1);
  await docHolds(b, () => b.doc.getMap("map").get("online") === 1, "what is written online");
});

test("a restarted hub has everything, and clients go on by themselves", async () => {
  const a = join("notes/today");
  await synced(a);
  const before = text(a);
  const { port } = hub;
  assert.equal((await hub.stop()).status, 0, hub.stderr);
  a.doc.getText("text").insert(0, "offline ");
  hub = await startHub({ data, port });
  const fresh = join("notes/today");
  await docHolds(fresh, (doc) => doc.getText("text").toString() === `offline ${before}`, "old and new text");
});
