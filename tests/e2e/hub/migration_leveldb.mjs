// The migration guide's script, against y-websocket's own server with LevelDB.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import process from "node:process";
import test from "node:test";
import { WebSocket } from "ws";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";
import { until } from "../../support/until.mjs";
import { freePort } from "../support/free_ports.mjs";
import { yWebsocket } from "../support/providers.mjs";
import { asking, run, startHub, temporaryDirectory } from "../support/support.mjs";

const ROOMS = [
  "plan", "Plan", "Meeting notes", "café", "日本語", "😀", ".env", "project/.env", ".config/a", "project", "project/", "a//b",
  "50% done", "100%25", "a+b&c=d", "notebook:/dir/a.ipynb", "quote\"s<>|*", "v1.yjs", "._x", "長".repeat(60),
];

/** Writes each room's name into it, through the old server. */
async function fillOldServer(t, folder) {
  const port = await freePort();
  const env = { ...process.env, HOST: "127.0.0.1", PORT: port, YPERSISTENCE: join(folder, "old-data") };
  const server = spawn(process.execPath, ["node_modules/y-websocket-2.1/bin/server.cjs"], { env });
  t.after(() => server.kill());
  const visit = async (room, use) => {
    const doc = new Y.Doc();
    const provider = new WebsocketProvider(`ws://127.0.0.1:${port}`, room, doc, { WebSocketPolyfill: WebSocket, disableBc: true });
    await until(() => provider.synced, `the old room ${room}`);
    await use(doc.getText("text"));
    provider.destroy();
    doc.destroy();
  };
  // The server stores in order, so a room that loads shows that all before it are stored.
  for (const room of ROOMS) await visit(room, (text) => text.insert(0, room));
  for (const room of ROOMS) await visit(room, (text) => until(() => text.toString() === room, `the stored room ${room}`));
  server.kill();
  await once(server, "exit");
}

test("every room opens with its text after the guide's steps", async (t) => {
  const folder = temporaryDirectory();
  await fillOldServer(t, folder);
  const script = readFileSync("docs/guides/migration.md", "utf8").split("```").find((block) => block.includes("LeveldbPersistence"));
  writeFileSync(join(folder, "export.mjs"), script.replace(/^js/, ""));
  symlinkSync(resolve("node_modules"), join(folder, "node_modules"));
  execFileSync(process.execPath, ["export.mjs"], { cwd: folder });
  writeFileSync(join(folder, "documents/.DS_Store"), "not a document");

  const hub = await startHub();
  t.after(() => hub.stop());
  const { stdout, stderr } = await run(["import", "--from", "directory", join(folder, "documents")], hub.env);
  assert.equal(stdout, `${ROOMS.length} documents: ${ROOMS.length} created, 0 merged, 0 unchanged, 0 failed`, stderr);
  assert.match(stderr, /^syncline: warning: skipped ".DS_Store": it is hidden[^\n]*\n$/);
  for (const room of ROOMS) {
    const provider = yWebsocket(t, hub.url, room);
    await until(() => provider.synced, `the room ${room}`);
    assert.equal(provider.doc.getText("text").toString(), room);
  }
});

test("--literal-names keeps a percent sign in a room's name", async (t) => {
  const folder = temporaryDirectory();
  const doc = new Y.Doc();
  doc.getMap("data").set("kept", true);
  writeFileSync(join(folder, "a%20b.yjs"), Y.encodeStateAsUpdate(doc));
  const hub = await startHub();
  t.after(() => hub.stop());
  await asking(hub).ok(["import", "--from", "directory", folder, "--literal-names"]);
  assert.deepEqual(await asking(hub).json(["get", "a%20b"]), { kept: true });
});
