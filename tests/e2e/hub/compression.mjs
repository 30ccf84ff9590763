// permessage-deflate between the hub and real clients: `ws`, the providers, and the C++ client.
import assert from "node:assert/strict";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import test from "node:test";
import { WebSocket } from "ws";
import * as Y from "yjs";
import { until } from "../../support/until.mjs";
import { hocuspocus, yWebsocket } from "../support/providers.mjs";
import { asking, startHub, syncer, temporaryDirectory, unique, within } from "../support/support.mjs";

const ROWS = Array.from({ length: 20_000 }, (_, i) => ({ id: i, name: `item ${i}`, done: i % 2 === 0 }));

async function hubFor(t, more = []) {
  const hub = await startHub({ more });
  t.after(() => hub.stop());
  return hub;
}

/** A proxy in front of `hub` that counts the bytes in each direction. */
async function metered(t, hub) {
  const meter = { up: 0, down: 0 };
  const server = createServer((client) => {
    const upstream = connect(hub.port, "127.0.0.1");
    for (const [from, to, way] of [[client, upstream, "up"], [upstream, client, "down"]]) {
      from.on("data", (bytes) => (meter[way] += bytes.length)).on("error", () => to.destroy());
      from.pipe(to);
      t.after(() => from.destroy());
    }
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  t.after(() => server.close());
  meter.url = `ws://127.0.0.1:${server.address().port}`;
  meter.env = { SYNCLINE_HUB: meter.url };
  return meter;
}

function table() {
  const doc = new Y.Doc();
  doc.getArray("rows").push(ROWS.map((row) => new Y.Map(Object.entries(row))));
  return doc;
}

for (const [name, open] of Object.entries({ yWebsocket, hocuspocus })) {
  test(`${name}: a table travels compressed both ways, and edits made meanwhile survive`, async (t) => {
    const hub = await hubFor(t);
    const [upload, download] = [await metered(t, hub), await metered(t, hub)];
    const ann = table();
    const size = Y.encodeStateAsUpdate(ann).length;
    open(t, upload.url, "table", { doc: ann });
    const witness = open(t, hub.url, "table").doc;
    await until(() => witness.getArray("rows").length === ROWS.length, "the upload");
    assert.ok(upload.up < size / 2, `${upload.up} of ${size} bytes`);

    const bob = open(t, download.url, "table").doc;
    bob.getMap("notes").set("bob", "before the state");
    await until(() => download.down > 1000, "the first bytes");
    ann.getMap("notes").set("ann", "during the state");
    await until(() => [ann, bob].every((doc) => doc.getMap("notes").size === 2), "both notes");
    assert.deepEqual(bob.getArray("rows").toJSON(), ROWS);
    assert.ok(download.down < size / 2, `${download.down} of ${size} bytes`);
  });
}

test("without compression, a join is the state and a probe of a sixteenth of it", async (t) => {
  const hub = await hubFor(t, ["--no-compression"]);
  const body = Y.encodeStateAsUpdate(table());
  const stored = await fetch(`http://127.0.0.1:${hub.port}/api/v1/objects/table/update?access=open`, { method: "POST", body });
  assert.ok(stored.ok);
  const meter = await metered(t, hub);
  const provider = yWebsocket(t, meter.url, "table");
  await until(() => provider.synced, "the table");
  assert.equal(provider.ws.extensions, "");
  const extra = meter.down - body.length - body.length / 16;
  assert.ok(extra > 0 && extra < 20_000, `${meter.down} bytes for a state of ${body.length}`);
});

test("the C++ and JavaScript clients need less than half of the bytes", async (t) => {
  const file = join(temporaryDirectory(), "table.json");
  writeFileSync(file, JSON.stringify({ rows: ROWS }));
  async function traffic(more) {
    const hub = await hubFor(t, more);
    const [cpp, js, url] = [await metered(t, hub), await metered(t, hub), unique()];
    await asking(cpp).ok(["import", url, file, "--access", "open"]);
    await asking(cpp).ok(["get", url, "--json"]);
    const bob = syncer(js, "bob");
    t.after(() => bob.close());
    await within(bob.subscribe(url), "the subscription");
    return [cpp.up, cpp.down, js.down];
  }
  const [plain, compressed] = [await traffic(["--no-compression"]), await traffic([])];
  for (const [i, bytes] of compressed.entries()) assert.ok(bytes < plain[i] / 2, `${compressed} of ${plain}`);
});

test("a message that inflates past the limit closes only its connection", async (t) => {
  const config = join(temporaryDirectory(), "hub.json");
  writeFileSync(config, JSON.stringify({ limits: { yjs_message_bytes: 2 << 20 } }));
  const hub = await hubFor(t, ["--config", config]);
  const [ann, bob] = [yWebsocket(t, hub.url, "room"), yWebsocket(t, hub.url, "room")];
  const socket = new WebSocket(`${hub.url}/y/room`);
  await once(socket, "open");
  socket.send(Buffer.alloc(50 << 20));
  const [code] = await within(once(socket, "close"), "the close");
  assert.equal(code, 1009);
  await hub.until(({ stderr }) => /room: closed a Yjs client with 1009 .*yjs_message_bytes/.test(stderr), "the log line");
  ann.doc.getMap("notes").set("ann", 1);
  await until(() => bob.doc.getMap("notes").get("ann") === 1, "an edit afterwards");
  assert.deepEqual([...ann.closes, ...bob.closes], []);
});
