// Current and older Yjs clients, used as their own documentation says.
import "../support/web_crypto.mjs";
import assert from "node:assert/strict";
import test from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { HocuspocusProvider as Hocuspocus2 } from "hocuspocus-provider-2";
import { WebSocket } from "ws";
import { WebsocketProvider as YWebsocket30 } from "y-websocket-3.0";
import * as Y from "yjs";
import * as yrs from "ywasm";
import { until } from "../../support/until.mjs";
import { hocuspocus, tokenIssuer, yWebsocket } from "../support/providers.mjs";
import { asking, run, startHub } from "../support/support.mjs";

globalThis.WebSocket = WebSocket; // Hocuspocus 2 takes no polyfill beside `url`

const { keyFile, tokenOf } = tokenIssuer();
const open = await startHub();
const guarded = await startHub({ more: ["--auth", keyFile] });
const { ok, json } = asking(open);
const asAnn = asking({ env: { ...guarded.env, SYNCLINE_TOKEN: tokenOf("ann", "owner") } });
const text = (provider) => provider.doc.getText("t");
const synced = (...providers) => until(() => providers.every((one) => one.synced), "sync");
const shows = (provider, wanted) => until(() => text(provider).toString() === wanted, `"${wanted}"`);

test.after(() => Promise.all([open.stop(), guarded.stop()]));

test("yrs before 0.26 continues a text that the hub wrote", async (t) => {
  const page = yWebsocket(t, open.url, "yrs");
  await synced(page);
  await ok(["set", "yrs", "", '"Hello"', "--root", "t:text"]);
  await shows(page, "Hello");
  const doc = new yrs.YDoc();
  yrs.applyUpdate(doc, Y.encodeStateAsUpdate(page.doc));
  doc.getText("t").push(" from Rust");
  Y.applyUpdate(page.doc, yrs.encodeStateAsUpdate(doc));
  assert.equal(text(page).toString(), "Hello from Rust");
});

test("Hocuspocus 2 syncs without a token, and with one", async (t) => {
  for (const [hub, token] of [[open, undefined], [guarded, tokenOf("ann")]]) {
    const old = hocuspocus(t, hub.url, "two", { Provider: Hocuspocus2, token });
    const page = yWebsocket(t, hub.url, "two", { token });
    await synced(old, page);
    text(old).insert(0, "old");
    await shows(page, "old");
    await until(() => old.unsyncedChanges === 0, "the status");
  }
});

test("y-websocket 3.0 syncs, and does not reconnect in a tight loop when it is rejected", async (t) => {
  await synced(yWebsocket(t, guarded.url, "loop", { Provider: YWebsocket30, token: tokenOf("ann") }));
  const token = tokenOf("ann", "writer", -60);
  const rejected = yWebsocket(t, guarded.url, "loop", { Provider: YWebsocket30, token });
  await until(() => rejected.closes.length >= 3, "three rejections");
  await sleep(1000);
  assert.ok(rejected.closes.length <= 4, `${rejected.closes.length} connections`);
  assert.ok(rejected.closes.every((code) => code === 4401));
  assert.match(guarded.stderr, /loop: rejected a Yjs client .*expired/);
  assert.ok(!guarded.stderr.includes(token));
});

test("forceSync() settles", async (t) => {
  const provider = hocuspocus(t, open.url, "force");
  await until(() => provider.synced && !provider.hasUnsyncedChanges, "sync");
  provider.forceSync();
  await until(() => !provider.hasUnsyncedChanges, "the forced sync");
});

test("sendToken() changes the rights of an open document", async (t) => {
  const page = yWebsocket(t, guarded.url, "renew", { token: tokenOf("ann") });
  await synced(page);
  let token = tokenOf("bob", "reader");
  const provider = hocuspocus(t, guarded.url, "renew", { token: () => token });
  await synced(provider);
  text(provider).insert(0, "typed as a reader");
  token = tokenOf("bob", "writer");
  await provider.sendToken();
  await shows(page, "typed as a reader");
  token = tokenOf("bob", "reader");
  await provider.sendToken();
  await until(() => provider.authorizedScope === "readonly", "the new scope");
  assert.deepEqual(provider.closes, []);

  token = tokenOf("bob", "reader", 2);
  await provider.sendToken();
  await until(() => provider.closes.includes(4401), "the new token's expiry");
});

for (const connect of [yWebsocket, hocuspocus]) {
  test(`a ${connect.name} reader may arrive before the first writer`, async (t) => {
    const [typed, created] = ["typed", "created"].map((how) => `${how}-${connect.name}`);
    const readers = [typed, created].map((room) => connect(t, guarded.url, room, { token: tokenOf("rita", "reader") }));
    await synced(...readers);
    await asAnn.fails(["get", typed], /no object/);

    text(yWebsocket(t, guarded.url, typed, { token: tokenOf("ann") })).insert(0, "hello");
    await shows(readers[0], "hello");
    await asAnn.ok(["create", created, "--access", "owner", "--data", '{"a":1}']);
    await until(() => readers[1].doc.getMap("data").get("a") === 1, "the created object");
  });

  test(`presence returns in both directions when a ${connect.name} client reconnects`, async (t) => {
    const [ann, bob] = [1, 2].map(() => connect(t, open.url, `here-${connect.name}`));
    for (const one of [ann, bob]) {
      // Without renewals, only the hub can bring a state back.
      clearInterval(one.awareness._checkInterval);
      one.awareness.setLocalStateField("name", one === ann ? "Ann" : "Bob");
    }
    const nameAt = (viewer, other) => viewer.awareness.getStates().get(other.doc.clientID)?.name;
    const seeEachOther = () => nameAt(bob, ann) === "Ann" && nameAt(ann, bob) === "Bob";
    for (let round = 1; round <= 2; ++round) {
      await until(seeEachOther, "both states");
      (ann.ws ?? ann.configuration.websocketProvider.webSocket).terminate();
      await until(() => ann.closes.length >= round, "the drop");
    }
    await until(seeEachOther, "both states");
    bob.awareness.setLocalStateField("name", "Robert");
    await until(() => nameAt(ann, bob) === "Robert", "a later change");
  });
}

test("a client that relays a colleague's edits stays connected", async (t) => {
  const [ann, bob] = ["ann", "bob"].map((name) => yWebsocket(t, guarded.url, "relay", { token: tokenOf(name) }));
  await synced(ann, bob);
  text(ann).insert(0, "a");
  await shows(bob, "a");
  ann.disconnect();
  ann.doc.on("update", (update) => Y.applyUpdate(bob.doc, update, "y-webrtc"));
  text(ann).insert(1, "b");
  await until(() => /left out an update that a Yjs client relayed/.test(guarded.stderr), "the log line");
  ann.connect();
  text(bob).insert(2, "c");
  await shows(ann, "abc");
  assert.deepEqual(bob.closes, []);
});

test("an oversized awareness state is reported to the client and the log", async (t) => {
  const errors = [];
  const onStateless = ({ payload }) => errors.push(JSON.parse(payload).syncline.error.message);
  const provider = hocuspocus(t, open.url, "avatar", { onStateless });
  await synced(provider);
  provider.setAwarenessField("avatar", "x".repeat(100_000));
  await until(() => errors.length > 0 && /avatar: left out .*exceeds the limit/.test(open.stderr), "both reports");
  assert.match(errors[0], /exceeds the limit of 65536/);
  assert.deepEqual(provider.closes, []);
});

test("a document with pending structs is imported with a warning", async () => {
  const old = new Y.Doc();
  old.getText("t").insert(0, "years of work");
  const other = new Y.Doc();
  other.getText("t").insert(0, "lost");
  const lost = Y.encodeStateVector(other);
  other.getText("t").insert(4, "pending");
  const pending = Y.encodeStateAsUpdate(other, lost);
  Y.applyUpdate(old, pending);
  const state = Y.encodeStateAsUpdate(old);
  for (const attempt of ["creates", "merges"]) {
    const { status, stderr } = await run(["import", "gap", "-", "--access", "open"], open.env, state);
    assert.equal(status, 0, `${attempt}: ${stderr}`);
    assert.match(stderr, /pending changes/);
  }
  assert.equal(await json(["get", "gap", "--root", "t:text"]), "years of work");
  assert.equal((await run(["import", "gap", "-"], open.env, pending)).status, 1, "nothing of it applies");

  const url = `http://127.0.0.1:${open.port}/api/v1/objects/gap-rest/update?access=open`;
  const response = await fetch(url, { method: "POST", body: state });
  assert.equal(response.status, 201);
  assert.match((await response.json()).warnings[0], /pending changes/);
});
