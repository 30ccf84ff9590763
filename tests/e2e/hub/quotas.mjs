// Quotas on a hub with several threads: what each real client is told, and that it loses nothing.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import { HocuspocusProviderWebsocket } from "@hocuspocus/provider";
import { Syncer } from "@syncline/client";
import { fileStorage } from "@syncline/client/file-storage";
import { WebSocket } from "ws";
import * as Y from "yjs";
import { until } from "../../support/until.mjs";
import { offlineSyncer } from "../support/js_support.mjs";
import { hocuspocus, tokenIssuer, yWebsocket } from "../support/providers.mjs";
import { metric, objectPath, restClient } from "../support/rest_client.mjs";
import { as, asking, run, Running, startHub, syncer, temporaryDirectory, unique, within } from "../support/support.mjs";
import { writeConfig } from "../support/webhook_receiver.mjs";

const perHour = (limit) => ({ limit, seconds: 3600 });

async function hubWith(t, quotas, more = []) {
  const config = writeConfig({ quotas });
  const hub = await startHub({ more: ["--config", config, "--threads", "3", ...more] });
  t.after(async () => assert.equal((await hub.stop()).status, 0, hub.stderr));
  hub.reload = (next) => {
    writeConfig({ quotas: next }, config);
    hub.child.kill("SIGHUP");
  };
  return hub;
}

function client(t, hub, name) {
  const made = syncer(hub, name);
  t.after(() => made.close());
  return made;
}

const sizeOf = async (hub, url) => Object.keys(await restClient(hub, "reader").read(url)).length;
const reaches = (hub, url, size) => until(async () => (await sizeOf(hub, url)) === size, `${size} keys in ${url}`);

function write(doc, count, value = 1) {
  for (let i = 0; i < count; i++) doc.getMap("data").set(`${doc.clientID}-${i}`, value);
}

/** y-websocket prints the hub's notices. */
function warnings(t) {
  const warn = t.mock.method(console, "warn", () => {});
  return () => warn.mock.calls.map((call) => call.arguments.join(" ")).join("\n");
}

async function assertLimited(response, name) {
  assert.equal(response.status, 429);
  assert.equal((await response.json()).error.reason, `quota_${name}`);
  return Number(response.headers.get("Retry-After"));
}

test("clients of all protocols are told the limit's name, and catch up by themselves", async (t) => {
  const printed = warnings(t);
  const hub = await hubWith(t, { updates: { limit: 20, seconds: 1 } });
  const url = "yjs://local/shared";
  const alice = client(t, hub, "alice");
  const object = await alice.create(url, {}, { access: "open" });
  let throttled;
  alice.on("throttled", (error) => (throttled = error));
  const notices = [];
  const onStateless = ({ payload }) => notices.push(JSON.parse(payload).syncline.error.reason);
  const providers = [yWebsocket(t, hub.url, "shared"), hocuspocus(t, hub.url, "shared", { onStateless })];
  await until(() => providers.every(({ synced }) => synced), "the providers");
  for (const { doc } of providers) write(doc, 25);
  let written = 0;
  await until(async () => {
    // Each turn of the event loop sends a message of its own.
    for (let i = 0; i < 25 && !throttled; i++, await nextTurn()) object.doc.getMap("data").set(`alice-${written++}`, 1);
    return throttled;
  }, "the notice");
  assert.equal(throttled.reason, "quota_updates");
  await within(alice.flush(), "the acknowledgements");
  await reaches(hub, url, 50 + written);
  await until(() => !providers[1].hasUnsyncedChanges, "Hocuspocus' confirmations");
  assert.deepEqual(providers.flatMap(({ closes }) => closes), []);
  assert.match(printed() + notices.join(), /quota.{1,2}updates/);
});

test("waiting updates leave reads, presence and other identities alone; a reload frees them", async (t) => {
  const printed = warnings(t);
  const hub = await hubWith(t, { bytes: perHour(1000), exempt: ["hyperty://example.org/backend-*"] });
  const url = "yjs://local/large";
  const notices = [];
  const onStateless = ({ payload }) => notices.push(JSON.parse(payload).syncline.error.reason);
  const [first, second] = [yWebsocket(t, hub.url, "large"), hocuspocus(t, hub.url, "large", { onStateless })];
  await until(() => first.synced && second.synced, "the providers");
  write(first.doc, 3, "x".repeat(2000));
  await reaches(hub, url, 1);
  first.awareness.setLocalState({ here: true });
  await until(() => second.awareness.getStates().get(first.doc.clientID)?.here, "presence");
  assert.match(printed(), /quota "bytes" exceeded \(1000 per 3600 s\)/);
  // More than the hub holds in memory, so it stops reading.
  write(second.doc, 8, "y".repeat(200_000));
  await until(() => notices.includes("quota_bytes"), "Hocuspocus' notice");
  for (const key of ["a", "b"]) assert.equal((await restClient(hub, "backend-1").set(url, key, "z".repeat(5000))).status, 204);
  await until(() => first.doc.getMap("data").has("b"), "the backend's write");
  assert.equal(await sizeOf(hub, url), 3);
  hub.reload({});
  await reaches(hub, url, 13);
});

test("a Yjs client that leaves loses no waiting update, and cannot evade the limit that way", async (t) => {
  warnings(t);
  const hub = await hubWith(t, { updates: perHour(2) });
  const leaving = yWebsocket(t, hub.url, "left");
  await until(() => leaving.synced, "the provider");
  write(leaving.doc, 10);
  leaving.disconnect();
  await reaches(hub, "yjs://local/left", 10);
  const returning = yWebsocket(t, hub.url, "left");
  await until(() => returning.closes.includes(1013), "the rejection");
  assert.equal(returning.doc.getMap("data").size, 0);
});

test("a sync-api client sends its waiting updates again after it has lost its connection", async (t) => {
  const hub = await hubWith(t, { updates: perHour(1) });
  const alice = offlineSyncer(hub, "alice");
  t.after(() => alice.close());
  await alice.goOnline();
  const url = unique();
  const { doc } = await alice.create(url, {}, { access: "open" });
  doc.getMap("data").set("first", 1);
  await alice.flush();
  const throttled = alice.once("throttled");
  write(doc, 5);
  await within(throttled, "the notice");
  alice.socket.terminate();
  await within(alice.once("throttled"), "the notice on the next connection");
  assert.equal(await sizeOf(hub, url), 1);
  hub.reload({});
  await reaches(hub, url, 6);
});

test("objects that were created offline all arrive, at the rate of the quota", async (t) => {
  const hub = await hubWith(t, { creates: { limit: 1, seconds: 1 } });
  const alice = offlineSyncer(hub, "alice", fileStorage(join(temporaryDirectory(), "alice.db")));
  t.after(() => alice.close());
  const urls = [unique(), unique(), unique()];
  for (const url of urls) (await alice.create(url, {}, { access: "open" })).doc.getMap("data").set("url", url);
  await alice.goOnline();
  for (const url of urls) assert.deepEqual(await restClient(hub, "bob").read(url), { url });
  assert.ok((await metric(hub, 'quota_exceeded_total{quota="creates"}')) > 0);
});

test("the C++ client reports the limit, and its delayed update arrives", async (t) => {
  const hub = await hubWith(t, { updates: perHour(1), creates: perHour(1) });
  const { ok, fails } = asking(hub);
  const url = unique();
  await ok(["create", url, ...as("alice")]);
  await fails(["create", unique(), ...as("alice")], /quota "creates" exceeded \(1 per 3600 s\)/);
  await ok(["set", url, "/n", "1", ...as("alice")]);
  await fails(["set", url, "/n", "2", ...as("alice")], /quota "updates" exceeded/);
  const doc = new Y.Doc();
  doc.getMap("data").set("imported", true);
  const file = join(temporaryDirectory(), "edit.yjs");
  writeFileSync(file, Y.encodeStateAsUpdate(doc));
  hub.reload({ updates: perHour(1) });
  await hub.until(({ stderr }) => stderr.includes("configuration reloaded"), "the reload");
  await ok(["set", url, "/n", "3", ...as("alice")]);
  const importing = new Running(["import", url, file, ...as("alice")], hub.env);
  t.after(() => importing.stop());
  await importing.until(({ stderr }) => stderr.includes('quota "updates" exceeded'), "the notice");
  hub.reload({});
  assert.equal((await within(importing.exited, "the import")).status, 0, importing.stderr);
  assert.deepEqual(await restClient(hub, "alice").read(url), { n: 3, imported: true });
});

test("REST answers 429 with Retry-After, and an import still merges without creates", async (t) => {
  const hub = await hubWith(t, { creates: perHour(2), updates: perHour(4), bytes: perHour(10_000) });
  const rest = restClient(hub, "alice");
  const upload = (url) => {
    const doc = new Y.Doc();
    write(doc, 1);
    return rest.send("POST", `${objectPath(url)}/update`, Y.encodeStateAsUpdate(doc));
  };
  const url = unique();
  assert.equal((await upload(url)).status, 201);
  assert.equal((await upload(url)).status, 204);
  assert.equal((await rest.create(unique())).status, 201);
  const wait = await assertLimited(await rest.create(unique()), "creates");
  assert.ok(wait > 0 && wait <= 1800, String(wait));
  await assertLimited(await upload(unique()), "creates");
  assert.equal((await upload(url)).status, 204);
  assert.equal((await rest.set(url, "n", 1)).status, 204);
  await assertLimited(await rest.set(url, "n", 2), "updates");
  assert.equal((await rest.read(url)).n, 1);
  assert.equal((await rest.remove(url)).status, 204);
  assert.equal(await metric(hub, 'quota_exceeded_total{quota="creates"}'), 2);

  const [bob, large] = [restClient(hub, "bob"), unique()];
  await bob.create(large);
  assert.equal((await bob.set(large, "text", "x".repeat(20_000))).status, 204);
  await assertLimited(await bob.set(large, "n", 1), "bytes");
});

test("a Yjs room counts as a create when it is first written", async (t) => {
  const printed = warnings(t);
  const hub = await hubWith(t, { creates: perHour(1) });
  const [first, second] = ["first", "second"].map((room) => yWebsocket(t, hub.url, room));
  await until(() => first.synced && second.synced, "the providers");
  write(first.doc, 3);
  await reaches(hub, "yjs://local/first", 3);
  write(second.doc, 3);
  await until(() => printed().includes('quota "creates"'), "the notice");
  assert.equal(await sizeOf(hub, "yjs://local/second"), 0);
  hub.reload({ creates: perHour(2) });
  await reaches(hub, "yjs://local/second", 3);
});

test("connections count across threads and protocols, and rejected clients return by themselves", async (t) => {
  const { keyFile, tokenOf } = tokenIssuer();
  const hub = await hubWith(t, { connections: 3 }, ["--auth", keyFile]);
  const token = tokenOf("alice");
  const holders = ["a", "b"].map((room) => yWebsocket(t, hub.url, room, { token }));
  const socket = new HocuspocusProviderWebsocket({ url: `${hub.url}/hocuspocus`, WebSocketPolyfill: WebSocket });
  t.after(() => socket.destroy());
  for (const name of ["c", "d"]) {
    holders.push(hocuspocus(t, hub.url, name, { token, websocketProvider: socket }));
    holders.at(-1).attach();
  }
  await until(() => holders.every(({ synced }) => synced), "three connections");

  const late = [yWebsocket(t, hub.url, "e", { token }), hocuspocus(t, hub.url, "f", { token })];
  const reasons = [];
  late[0].on("connection-close", (event) => reasons.push(event?.reason));
  write(late[0].doc, 2);
  const alice = new Syncer({ url: hub.url, token, WebSocket });
  t.after(() => alice.close());
  const failures = [];
  alice.on("state", ({ error }) => failures.push(error?.message));
  await until(() => late.every(({ closes }) => closes.includes(1013)) && failures.some(Boolean), "the rejections");
  for (const text of [reasons[0], failures.find(Boolean)]) assert.match(text, /quota "connections" exceeded \(3 at a time\)/);
  const bob = yWebsocket(t, hub.url, "e", { token: tokenOf("bob") });
  await until(() => bob.synced, "another identity");

  holders.slice(0, 2).forEach((provider) => provider.disconnect());
  socket.disconnect();
  await until(() => late.every(({ synced }) => synced) && alice.state === "connected", "their return");
  await until(() => bob.doc.getMap("data").size === 2, "the edits from meanwhile");
});

test("a wrong quota stops the start", async () => {
  const config = writeConfig({ quotas: { updates: 100 } });
  const { status, stderr } = await run(["hub", "--listen", "127.0.0.1:0", "--data", temporaryDirectory(), "--config", config]);
  assert.equal(status, 2);
  assert.match(stderr, /quotas\.updates: invalid value 100: expected \{"limit"/);
});
