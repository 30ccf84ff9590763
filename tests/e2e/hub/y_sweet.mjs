// Clients of the npm package @y-sweet/client, unchanged, against `/y/ROOM`: they ask whether what they sent is stored.
import assert from "node:assert/strict";
import test from "node:test";
import { createYjsProvider } from "@y-sweet/client";
import { WebSocket } from "ws";
import * as Y from "yjs";
import { run, startHub, when } from "../support/support.mjs";

const hub = await startHub();
const providers = [];
test.after(async () => {
  for (const provider of providers) {
    provider.connect = () => {}; // or it goes on for ever, whatever it is told
    provider.destroy();
    provider.clearHeartbeat();
    provider.clearConnectionTimeout();
    provider.awareness.destroy();
  }
  assert.equal((await hub.stop()).status, 0, hub.stderr);
});

function join(docId, doc = new Y.Doc()) {
  const token = async () => ({ url: `${hub.url}/y`, baseUrl: hub.url, docId });
  const provider = createYjsProvider(doc, docId, token, { WebSocketPolyfill: WebSocket, showDebuggerLink: false });
  provider.doc = doc;
  providers.push(provider);
  return provider;
}
const saved = (provider) =>
  when(() => provider.status === "connected" && !provider.hasLocalChanges, (check) => {
    provider.on("connection-status", () => setImmediate(check));
    provider.on("local-changes", () => setImmediate(check));
  }, "the hub's word");

test("what a client wrote, offline too, is saved when it says so", async () => {
  const doc = new Y.Doc();
  doc.getMap("data").set("offline", true);
  const ann = join("notes", doc);
  await saved(ann);
  assert.equal((await run(["get", "notes", "/offline"], hub.env)).stdout, "true");
  doc.getMap("data").set("title", "Plan");
  assert.ok(ann.hasLocalChanges);
  await saved(ann);
  assert.equal((await run(["get", "notes", "/title"], hub.env)).stdout, '"Plan"');

  const bob = join("notes");
  await when(() => bob.doc.getMap("data").get("title") === "Plan", (check) => bob.doc.on("update", check), "Ann's title");
});

test("an edit that was left out counts as saved once wider rights have let it in", async () => {
  await run(["create", "locked"], hub.env);
  const doc = new Y.Doc();
  const ann = join("locked", doc);
  doc.getMap("data").set("title", "Draft");
  await hub.until(({ stderr }) => /locked: left out/.test(stderr), "the rejection");
  assert.ok(ann.hasLocalChanges);
  await run(["access", "locked", "open"], hub.env);
  await saved(ann);
  assert.equal((await run(["get", "locked", "/title"], hub.env)).stdout, '"Draft"');
});
