// Webhooks of one hub with several threads: real clients, signatures, kill -9 and reloading.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { cpSync, readFileSync } from "node:fs";
import process from "node:process";
import test from "node:test";
import * as Y from "yjs";
import { until } from "../../support/until.mjs";
import { hocuspocus, yWebsocket } from "../support/providers.mjs";
import { metric, restClient } from "../support/rest_client.mjs";
import { run, startHub, syncer, temporaryDirectory, unique } from "../support/support.mjs";
import { newSecret, startReceiver, writeConfig } from "../support/webhook_receiver.mjs";

const ALICE = "hyperty://example.org/alice";
const BOB = "hyperty://example.org/bob";

async function hubWith(t, webhooks, { data, threads = 3 } = {}) {
  const config = writeConfig({ webhooks });
  const hub = await startHub({ data, more: ["--config", config, "--threads", String(threads)] });
  t.after(async () => hub.over || assert.equal((await hub.stop()).status, 0, hub.stderr));
  hub.reload = async (next, outcome = "configuration reloaded") => {
    const before = hub.stderr.length;
    writeConfig({ webhooks: next }, config);
    hub.child.kill("SIGHUP");
    await hub.until(({ stderr }) => stderr.includes(outcome, before), outcome);
  };
  return hub;
}

const drained = (hub, name = "0") =>
  until(async () => (await metric(hub, `webhook_backlog{webhook="${name}"}`)) === 0, "an empty backlog");

test("a backend learns of each step of an object's life, and fetches its content", async (t) => {
  const receiver = await startReceiver(t);
  const hub = await hubWith(t, [receiver.config]);
  const alice = syncer(hub, "alice");
  t.after(() => alice.close());
  const url = unique();
  const began = Date.now();
  const board = await alice.create(url, { title: "a" }, { access: "open" });
  assert.deepEqual((await receiver.next("object.created", url)).data.authors, [ALICE]);

  board.doc.getMap("data").set("title", "b");
  await alice.flush();
  await restClient(hub, "bob").set(url, "done", true);
  const authors = () => new Set(receiver.events.slice(1).flatMap(({ data }) => data.authors));
  await until(() => authors().has(ALICE) && authors().has(BOB), "both authors");
  const { data, timestamp } = receiver.events.at(-1);
  assert.ok(Date.parse(timestamp) >= began && Date.parse(timestamp) <= Date.now(), timestamp);
  const content = await restClient(hub, "backend").send("GET", `${data.path}/data`);
  assert.deepEqual(await content.json(), { title: "b", done: true });

  await restClient(hub, "alice").remove(url);
  await receiver.next("object.deleted", url);
  await drained(hub);
  assert.equal(await metric(hub, 'webhook_deliveries_total{webhook="0"}'), receiver.events.length);
  assert.equal(receiver.forged, 0);
});

test("a Yjs room is created by its first update, and an owned subdocument when it is added", async (t) => {
  const receiver = await startReceiver(t);
  const hub = await hubWith(t, [{ ...receiver.config, debounce_ms: 50 }]);
  const [reader, writer] = [yWebsocket(t, hub.url, "unwritten"), hocuspocus(t, hub.url, "my notes")];
  await until(() => reader.synced && writer.synced, "both providers");
  writer.doc.getText("text").insert(0, "Hello");
  assert.equal((await receiver.next("object.changed", "yjs://local/my%20notes")).data.room, "my notes");
  const alice = syncer(hub, "alice");
  t.after(() => alice.close());
  (await alice.create(unique(), {})).doc.getMap("pages").set("first", new Y.Doc({ guid: "page" }));
  assert.deepEqual((await receiver.next("object.created", "yjs://local/page")).data.authors, [ALICE]);
  await drained(hub);
  assert.deepEqual(receiver.types("yjs://local/my%20notes"), ["object.created", "object.changed"]);
  assert.deepEqual(receiver.types("yjs://local/unwritten"), []);
});

test("acknowledged changes are delivered after kill -9, with the ids of earlier attempts", async (t) => {
  const [dead, hung, healthy] = await Promise.all([0, 1, 2].map(() => startReceiver(t)));
  dead.status = 500;
  hung.status = 0;
  const webhooks = [dead, hung, healthy].map(({ config }) => ({ ...config, debounce_ms: 600_000 }));
  const hub = await hubWith(t, webhooks);
  const rest = restClient(hub, "alice");
  const urls = Array.from({ length: 30 }, () => unique());
  for (const url of urls) assert.equal((await rest.create(url)).status, 201);
  await until(() => healthy.events.length === urls.length && dead.attempts.length > 0, "the creations");
  await drained(hub, "2");
  assert.equal(await metric(hub, 'webhook_backlog{webhook="1"}'), urls.length);
  await until(() => metric(hub, 'webhook_failures_total{webhook="0"}'), "a counted failure");
  for (const [i, url] of urls.entries())
    assert.equal((await (i % 2 ? rest.remove(url) : rest.set(url, "n", i))).status, 204);
  await hub.stop("SIGKILL");
  assert.match(hub.stderr, /delivery to webhook 0 failed, will retry: status 500/);
  assert.doesNotMatch(hub.stderr, /whsec_|\/hook/);

  dead.status = hung.status = 204;
  const again = await hubWith(t, webhooks, { data: hub.data, threads: 2 });
  for (const receiver of [dead, hung, healthy]) {
    for (const [i, url] of urls.entries()) {
      const last = i % 2 ? "object.deleted" : "object.changed";
      await receiver.next(last, url);
      assert.deepEqual(receiver.types(url), ["object.created", last]);
    }
    for (const attempt of receiver.attempts)
      assert.deepEqual(receiver.events.find(({ id }) => id === attempt.id), attempt);
  }
  assert.equal(await metric(again, "objects_loaded"), 0);
});

test("objects that the first release stored cause events only when they change", async (t) => {
  const data = temporaryDirectory();
  cpSync(new URL("../../release/2d07478/data/hub", import.meta.url), data, { recursive: true });
  const receiver = await startReceiver(t);
  const hub = await hubWith(t, [{ ...receiver.config, debounce_ms: 0 }], { data });
  const rest = restClient(hub, "alice");
  const { objects } = await (await rest.send("GET", "/api/v1/objects")).json();
  const { url } = objects.find((object) => object.url.endsWith("/shared"));
  const before = await rest.read(url);
  assert.equal((await rest.set(url, "added", 1)).status, 204);
  await receiver.next("object.changed", url);
  await drained(hub);
  assert.equal(receiver.events.length, 1);
  assert.deepEqual(await rest.read(url), { ...before, added: 1 });
});

test("SIGHUP adds a receiver and rotates its secret, and a wrong file changes nothing", async (t) => {
  const receiver = await startReceiver(t);
  const hub = await hubWith(t, []);
  const create = async () => {
    const url = unique();
    await restClient(hub, "alice").create(url);
    return url;
  };
  const before = await create();
  assert.equal(await metric(hub, 'webhook_backlog{webhook="0"}'), undefined);
  const secrets = [receiver.secret, newSecret()];
  await hub.reload([{ ...receiver.config, secret: secrets }]);
  await receiver.next("object.created", await create());
  receiver.secret = secrets[1];
  await hub.reload([{ ...receiver.config, secret: "plain" }], "webhooks[0].secret: expected whsec_");
  await receiver.next("object.created", await create());
  assert.deepEqual(receiver.types(before), []);
  assert.equal(receiver.forged, 0);
});

test("the receiver in the guide prints the content", async (t) => {
  const guide = readFileSync(new URL("../../../docs/guides/webhooks.md", import.meta.url), "utf8");
  const source = /```js\n(.*?)```/s.exec(guide)[1];
  const hub = await hubWith(t, []);
  const secret = newSecret();
  const env = { ...process.env, WEBHOOK_SECRET: secret, HUB: `http://127.0.0.1:${hub.port}`, PORT: "0" };
  const backend = spawn(process.execPath, ["--input-type=module", "--eval", source], { env, cwd: new URL(".", import.meta.url) });
  t.after(() => backend.kill());
  let output = "";
  for (const stream of [backend.stdout, backend.stderr]) stream.on("data", (text) => (output += text));
  await until(() => output, "its port");
  await hub.reload([{ url: `http://127.0.0.1:${/\d+/.exec(output)}/hook`, secret, debounce_ms: 0 }]);
  const [rest, url] = [restClient(hub, "alice"), unique()];
  await rest.create(url);
  await rest.set(url, "title", "Plan");
  await until(() => /object\.changed[^{]*\{ title: 'Plan' \}/.test(output), "the content");
  await rest.remove(url);
  await until(() => output.includes(`object.deleted ${url} is gone`), "the deletion");
});

test("a wrong receiver stops the start", async () => {
  const config = writeConfig({ webhooks: [{ url: "app.example.org/hook", secret: newSecret() }] });
  const { status, stderr } = await run(["hub", "--listen", "127.0.0.1:0", "--data", temporaryDirectory(), "--config", config]);
  assert.equal(status, 2);
  assert.match(stderr, /hub\.json: webhooks\[0\]\.url: expected https:/);
});
