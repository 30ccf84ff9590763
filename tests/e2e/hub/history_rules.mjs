// A history under access rules: rejected writes are no versions, and a revert keeps the creators' records apart.
import assert from "node:assert/strict";
import test from "node:test";
import { UndoHistory } from "@syncline/client";
import * as Y from "yjs";
import { objectPath, restClient } from "../support/rest_client.mjs";
import { startHub, syncer, unique } from "../support/support.mjs";
import { writeConfig } from "../support/webhook_receiver.mjs";

const ruleSet = (...rules) => ({ version: 2, combine: "first-applicable", rules });
const OWNER = { effect: "allow", actions: ["read", "subscribe", "write", "administer"], who: "owner" };
const READERS = { effect: "allow", actions: ["read", "subscribe"], who: "*" };
const privateAt = (path) => [{ effect: "allow", actions: ["read", "write"], who: "creator", path }, { effect: "deny", actions: "read", who: "*", path }];

/** Starts a hub with one object of Ann's. */
async function startObject(t, data, access, config) {
  const more = ["--config", writeConfig({ history: ["**"], ...config })];
  const object = { hub: await startHub({ more }), url: unique() };
  t.after(() => object.hub.stop());
  object.restart = async (signal) => {
    await object.hub.stop(signal);
    object.hub = await startHub({ data: object.hub.data, more });
  };
  object.send = async (name, method, route, body, status) => {
    const url = new URL(`http://127.0.0.1:${object.hub.port}${objectPath(object.url)}/${route}`);
    url.searchParams.set("identity", `hyperty://example.org/${name}`);
    const response = await fetch(url, { method, body: body instanceof Uint8Array ? body : JSON.stringify(body) });
    const bytes = Buffer.from(await response.arrayBuffer());
    assert.ok(status ? response.status === status : response.ok, `${method} ${route}: ${response.status} ${bytes}`);
    return bytes;
  };
  object.get = async (name, route) => JSON.parse(await object.send(name, "GET", route));
  await restClient(object.hub, "ann").send("POST", "/api/v1/objects", JSON.stringify({ url: object.url, data, access }));
  return object;
}

test("versions that depend on the IDs of rejected writes stay readable", async (t) => {
  const { send, get, restart } = await startObject(t, { items: [], n: 1 }, ruleSet(OWNER, READERS, { effect: "allow", actions: "write", who: "*", path: "/n" }));
  const doc = new Y.Doc();
  Y.applyUpdate(doc, await send("bob", "GET", "update"));
  let update;
  doc.on("update", (made) => (update = made));
  let last = 1;
  // 500 rejections get a checkpoint: first with earlier versions, then without any.
  for (const pauses of [[[2]], [[2, "SIGKILL"]], [[2, "SIGTERM"]], [[500, "SIGTERM"], [500, "SIGTERM"]]]) {
    for (const [rejections, signal] of pauses) {
      for (let i = 0; i < rejections; i++) {
        doc.getMap("data").get("items").push([i]);
        await send("bob", "POST", "update", update, 403);
      }
      if (signal) await restart(signal);
    }
    doc.getMap("data").set("n", ++last);
    await send("bob", "POST", "update", update);
    assert.equal((await get("ann", "history")).last, last);
    for (let n = 1; n <= last; n++) assert.deepEqual(await get("ann", `data?at=${n}`), { items: [], n });
  }
});

test("deleted insertions are no version under path rules, unless they displace a value", async (t) => {
  const { send, get } = await startObject(t, { items: [], n: 1 }, ruleSet(OWNER, READERS, { effect: "allow", actions: "write", who: "*", path: "/n" }));
  for (const [edit, status, last] of [
    [(data) => (data.get("items").push([1, 2]), data.get("items").delete(0)), 403, 1],
    [(data) => (data.get("items").push([1]), data.get("items").delete(0)), 204, 1],
    [(data) => (data.set("n", 2), data.delete("n")), 204, 2],
  ]) {
    const doc = new Y.Doc();
    Y.applyUpdate(doc, await send("bob", "GET", "update"));
    edit(doc.getMap("data"));
    const update = Y.encodeStateAsUpdate(doc);
    // An update without structs is one byte and the delete set. The hub must not rely on that set.
    const deleteSetBytes = Y.encodeStateAsUpdate(doc, Y.encodeStateVector(doc)).length - 1;
    await send("bob", "POST", "update", Uint8Array.of(...update.subarray(0, -deleteSetBytes), 0), status);
    assert.equal((await get("ann", "history")).last, last);
  }
  assert.deepEqual(await get("ann", "data?at=2"), { items: [] });
});

const MIAS = { id: "A1", note: "private" };
const TICKETS = ruleSet(OWNER, ...privateAt("/tickets/*"), READERS);
for (const [name, { tickets = [], key = "-", bobs = [{ id: "A1", note: "aisle" }], access = TICKETS, config, compacts }] of Object.entries({
  "the same ID": {},
  "the same key": { tickets: {}, key: "A1" },
  "a longer list": { bobs: [{ id: "B2" }, { id: "A1", note: "aisle" }] },
  "many equal records": { bobs: Array(8).fill(MIAS) },
  "a compaction": { compacts: true },
  "a hub-wide rule": { access: "open", config: { access: ruleSet(OWNER, ...privateAt("/tickets/*")) } },
})) {
  test(`a revert shows a record only to its creator, with ${name}`, async (t) => {
    const { send, get } = await startObject(t, { tickets }, access, config);
    await send("mia", "PUT", `data/tickets/${key}`, MIAS);
    await send("mia", "DELETE", `data/tickets/${key === "-" ? 0 : key}`);
    for (const ticket of bobs) await send("bob", "PUT", `data/tickets/${key}`, ticket);
    if (compacts) await send("ann", "POST", "compact");
    await send("ann", "POST", "revert", { at: 2 });
    assert.deepEqual(await get("bob", "data/tickets"), key === "-" ? [{}] : {});
    for (const reader of ["mia", "ann"]) assert.deepEqual(Object.values(await get(reader, "data/tickets")), [MIAS]);
    assert.equal(JSON.parse(await send("ann", "POST", "revert", { at: 2 })).changed, false);
  });
}

test("an undo makes its user the creator", async (t) => {
  const { send, hub, url } = await startObject(t, { tickets: [] }, TICKETS);
  await send("mia", "PUT", "data/tickets/-", MIAS);
  const ann = syncer(hub, "ann");
  t.after(() => ann.close());
  const object = await ann.subscribe(url);
  const history = new UndoHistory(object);
  object.value.tickets.pop();
  await object.flush();
  history.undo();
  await object.flush();
  assert.equal(JSON.parse(await send("ann", "POST", "check", { path: "/tickets/0" })).creator, ann.identity);
});
