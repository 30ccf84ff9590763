// Yjs 13, Yjs 14 and pycrdt get their whole document: on a slow link, after a hole in a client's
// clocks, and after a compaction.
import "../support/web_crypto.mjs";
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { describe, test } from "node:test";
import { promisify } from "node:util";
import { WebsocketProvider as Provider14 } from "@y/websocket";
import * as Y14 from "@y/y";
import * as Y from "yjs";
import { until } from "../../support/until.mjs";
import { hocuspocus, slowLink, yWebsocket } from "../support/providers.mjs";
import { asking, run, startHub, temporaryDirectory } from "../support/support.mjs";

const PATIENCE = 120_000;
const BYTES_PER_SECOND = 70_000;
const hub = await startHub();
const { ok, json } = asking(hub);
test.after(() => hub.stop());

const open14 = (t, url, room, doc = new Y14.Doc()) => yWebsocket(t, url, room, { doc, Provider: Provider14 });

/** 2.4 MB in 60 cells or in a root map, so that it takes longer than a provider waits for a message. */
function notebook(cells, files) {
  const doc = new Y.Doc();
  for (let i = 0; i < cells + files; ++i) {
    doc.clientID = 1 + (i % 3);
    doc.getMap("state").set("dirty", i % 2 === 0);
    const output = "x".repeat(40_000);
    if (i < cells) doc.getArray("cells").push([new Y.Map([["output", output], ["source", new Y.Text("print()")]])]);
    else doc.getMap("files").set(`file ${i}`, output);
  }
  return Y.encodeStateAsUpdate(doc);
}

const SHAPES = { notebook: { cells: 60, files: 0 }, "root-map": { cells: 10, files: 50 } };
for (const [room, { cells, files }] of Object.entries(SHAPES)) await ok(["import", room, "-", "--access", "open"], notebook(cells, files));

describe("at 70 KB/s", { concurrency: true }, () => {
  const throttled = (t) => slowLink(t, hub, (bytes) => (bytes * 1000) / BYTES_PER_SECOND);

  for (const [room, shape] of Object.entries(SHAPES)) {
    test(`pycrdt gets the whole ${room}`, async (t) => {
      const script = ["tests/e2e/hub/pycrdt_client.py", `${await throttled(t)}/y/${room}`];
      const { stdout } = await promisify(execFile)("build/python/bin/python3", script, { timeout: PATIENCE });
      assert.deepEqual(JSON.parse(stdout), shape);
    });

    test(`Yjs 13 gets the ${room} in one transaction`, async (t) => {
      const provider = yWebsocket(t, await throttled(t), room);
      let transactions = 0;
      provider.doc.on("update", () => ++transactions);
      await until(() => provider.synced, "the document", PATIENCE);
      assert.deepEqual({ cells: provider.doc.getArray("cells").length, files: provider.doc.getMap("files").size }, shape);
      assert.equal(transactions, 1);
    });

    test(`Yjs 14 gets the ${room}, and sees no list before it is whole`, async (t) => {
      const provider = open14(t, await throttled(t), room);
      const lengths = new Set();
      provider.doc.on("update", () => lengths.add(provider.doc.get("cells").length));
      await until(() => provider.synced, "the document", PATIENCE);
      assert.equal(Object.keys(provider.doc.get("files").getAttrs()).length, shape.files);
      lengths.delete(0);
      assert.deepEqual([...lengths], [shape.cells]);
    });
  }

  test("Yjs 14 is closed after it accepts a later suggestion, and its other edits are stored", async (t) => {
    const provider = open14(t, hub.url, "suggested");
    const reasons = [];
    provider.on("connection-close", (event) => reasons.push(event?.reason));
    await until(() => provider.synced, "the room");
    const text = provider.doc.get("text");
    text.insert(0, "one two");
    const fork = Y14.cloneDoc(provider.doc);
    const suggestions = Y14.createDiffRenderer(provider.doc, fork);
    fork.get("text").insert(0, "[first] ");
    fork.get("text").insert(fork.get("text").length, " [second]");
    suggestions.acceptChanges(Y14.createID(fork.clientID, "[first] ".length));
    text.insert(0, "Title: ");
    text.insert(text.length, " more");
    await until(() => provider.closes.length > 0, "the close");
    assert.deepEqual(provider.closes, [4424]);
    assert.match(reasons[0], /^missing_dependency/);
    assert.equal(await json(["get", "suggested", "--root", "text:text"]), "Title: one two");
  });
});

for (const [client, connect] of [[0, yWebsocket], [4_000_000_000, yWebsocket], [77, hocuspocus]]) {
  test(`a page with the template of client ${client} opens after compactions, with ${connect.name}`, async (t) => {
    const data = temporaryDirectory();
    let own = await startHub({ data });
    t.after(() => own.stop());
    const template = new Y.Doc();
    template.clientID = client;
    template.getMap("page").set("title", "Untitled");
    template.getMap("page").set("body", new Y.Text("Dear all, "));
    async function visit(edit) {
      const doc = new Y.Doc();
      Y.applyUpdate(doc, Y.encodeStateAsUpdate(template));
      // The page keeps the template's own text, so that must stay the room's.
      const body = doc.getMap("page").get("body");
      const provider = connect(t, own.url, "letter", { doc });
      await until(() => provider.synced || provider.closes.length > 0, "the room");
      edit(body, doc.getMap("page"));
      const stored = async () => (await asking(own).json(["get", "letter", "--root", "page:map"])).body;
      await until(async () => (await stored()) === body.toString(), "the edit");
      provider.destroy();
      return doc.getMap("page").toJSON();
    }
    await visit((body, page) => {
      body.delete(5, 3);
      body.insert(5, "Bea");
      page.set("title", "Letter");
    });
    await own.stop();
    own = await startHub({ data });
    for (const word of ["thank", " you"]) {
      await asking(own).ok(["compact", "letter"]);
      await visit((body) => body.insert(body.length, word));
    }
    assert.deepEqual(await visit(() => {}), { title: "Letter", body: "Dear Bea, thank you" });
  });
}

test("a page that applies its template after the sync opens after a compaction", async (t) => {
  const own = await startHub();
  t.after(() => own.stop());
  const template = new Y.Doc();
  template.getText("body").insert(0, "Dear all");
  for (const expected of ["Dear all!", "Dear all!!"]) {
    const provider = yWebsocket(t, own.url, "letter");
    await until(() => provider.synced, "the room");
    Y.applyUpdate(provider.doc, Y.encodeStateAsUpdate(template));
    provider.doc.getText("body").insert(8, "!");
    await until(async () => (await run(["get", "letter", "--root", "body:text"], own.env)).stdout === `"${expected}"`, "the edit");
    provider.destroy();
    await asking(own).ok(["compact", "letter"]);
  }
});
