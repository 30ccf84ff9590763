// Many tenants on one hub: grants with placeholders, and a backend that decides for each object.
import assert from "node:assert/strict";
import { createSecretKey, randomBytes } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import test from "node:test";
import { Syncer } from "@syncline/client";
import { Webhook } from "standardwebhooks";
import { WebSocket } from "ws";
import * as Y from "yjs";
import { until } from "../../support/until.mjs";
import { signToken, writeTemporary } from "../support/identity_provider.mjs";
import { rest, startLoginHub } from "../support/login_support.mjs";
import { hocuspocus, yWebsocket } from "../support/providers.mjs";
import { holds, run } from "../support/support.mjs";
import { newSecret } from "../support/webhook_receiver.mjs";

const secret = randomBytes(32).toString("base64");
const tokenOf = (claims) => signToken({ alg: "HS256", privateKey: createSecretKey(secret, "utf8") }, claims);
const [alice, bob] = await Promise.all(["auth0|alice", "bob"].map((sub) => tokenOf({ sub })));
const create = async (hub, token, url) => (await rest(hub, token, "POST", "", { url, access: "open" })).status;
const read = (hub, token, room) => rest(hub, token, "GET", `/${encodeURIComponent(room)}/data`);

/** Starts a backend that answers from `roles`, by subject, or with `failure(response)` if that is set. */
async function startBackend(t, roles) {
  const backend = { roles, questions: [], failure: null, auth: { secret, grants: [], authorize_secret: newSecret() } };
  const server = createServer(async (request, response) => {
    const { type, data } = new Webhook(backend.auth.authorize_secret).verify(await text(request), request.headers);
    assert.equal(type, "object.authorize");
    backend.questions.push(data);
    if (backend.failure) backend.failure(response);
    else if (data.subject in roles) response.end(JSON.stringify({ role: roles[data.subject] }));
    else response.writeHead(403).end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => {
    server.close();
    server.closeAllConnections();
  });
  backend.auth.authorize_url = `http://127.0.0.1:${server.address().port}/authorize`;
  return backend;
}

test("a grant with a claim reaches only that tenant's rooms", async (t) => {
  const grants = ["orgs/{claim:org_id}/**", "users/{sub}/**"].map((object) => ({ who: "*", object, role: "writer" }));
  const hub = await startLoginHub(t, { secret, grants });
  const member = await tokenOf({ sub: "auth0|1", org_id: "acme" });
  assert.equal(await create(hub, member, "orgs/acme/hr/plan"), 201);
  assert.equal(await create(hub, member, "users/auth0|1/notes"), 201);
  assert.equal((await read(hub, await tokenOf({ sub: "2", org_id: ["other", "acme"] }), "orgs/acme/hr/plan")).status, 200);
  for (const id of ["other", "*", "**", "acme/hr", "ACME", "", undefined]) {
    const stranger = await tokenOf({ sub: id || "3", org_id: id });
    assert.equal((await read(hub, stranger, "orgs/acme/hr/plan")).status, 404, id);
    assert.deepEqual((await rest(hub, stranger)).body.objects, []);
  }
});

test("the backend decides for objects that no grant covers, once for many requests", async (t) => {
  const backend = await startBackend(t, { "auth0|alice": "writer", bob: "reader", eve: "none" });
  const hub = await startLoginHub(t, { ...backend.auth, grants: [{ who: "*", object: "public/**", role: "writer" }] });
  assert.equal(await create(hub, bob, "public/a"), 201);
  assert.equal(await create(hub, alice, "my plan"), 201);
  const url = "yjs://local/my%20plan";
  const identity = "hyperty://example.org/auth0%7Calice";
  assert.deepEqual(backend.questions, [{ url, path: `/api/v1/objects/${encodeURIComponent(url)}`, room: "my plan", identity, subject: "auth0|alice" }]);
  const reads = await Promise.all(Array.from({ length: 20 }, () => read(hub, bob, "my plan")));
  assert.deepEqual(new Set(reads.map(({ status }) => status)), new Set([200]));
  assert.equal(backend.questions.length, 2, "the threads share one request");
  assert.equal((await rest(hub, bob, "PUT", "/my%20plan/data/a", 1)).status, 403);
  assert.equal((await rest(hub, alice, "PUT", "/my%20plan/data/a", 1)).status, 204);
  assert.equal(await create(hub, bob, "other"), 403);
  for (const sub of ["eve", "unknown"]) assert.equal((await read(hub, await tokenOf({ sub }), "my plan")).status, 404);
});

test("the backend is no longer asked about a deleted object", async (t) => {
  const backend = await startBackend(t, { "auth0|alice": "writer" });
  const hub = await startLoginHub(t, { ...backend.auth, authorize_cache: 1, authorize_concurrency: 1 });
  const syncer = new Syncer({ url: hub.url, token: alice, WebSocket });
  t.after(() => syncer.close());
  for (const name of ["deleted", "kept"]) await syncer.create(name, {});
  await syncer.delete("deleted");
  const asked = (room) => backend.questions.filter((question) => question.room === room).length;
  await until(() => asked("kept") >= 2, "a second question");
  const before = asked("deleted");
  await until(() => asked("kept") >= 4, "more questions");
  assert.equal(asked("deleted"), before);
});

test("any failure of the backend denies", async (t) => {
  const backend = await startBackend(t, { "auth0|alice": "writer" });
  const hub = await startLoginHub(t, backend.auth);
  const failures = [
    (response) => response.writeHead(500).end('{"role":"writer"}'),
    (response) => response.writeHead(302, { location: "/" }).end(),
    (response) => response.end("<html>"),
    (response) => response.end('{"role":"admin"}'),
    (response) => response.destroy(),
  ];
  for (const [i, failure] of failures.entries()) {
    backend.failure = failure;
    const { status, body } = await read(hub, alice, `room${i}`);
    assert.deepEqual([status, body.error.reason], [503, "authorization_unavailable"]);
  }
  assert.match(hub.stderr, /authorize_url failed, so access is denied: status 500/);
  assert.doesNotMatch(hub.stderr, /\/authorize\b/);
});

test("open editors follow the backend's changes, and lose no edit in its outage", async (t) => {
  const backend = await startBackend(t, { "auth0|alice": "writer", bob: "writer" });
  const hub = await startLoginHub(t, { ...backend.auth, authorize_cache: 1 });
  const syncer = new Syncer({ url: hub.url, token: alice, WebSocket });
  t.after(() => syncer.close());
  const board = await syncer.open("board", { initial: {}, access: "open" });
  const editors = [yWebsocket(t, hub.url, "board", { token: bob }), hocuspocus(t, hub.url, "board", { token: bob })];
  const write = (value) => {
    board.value.alice = value;
    editors.forEach(({ doc }, i) => doc.getMap("data").set(`bob${i}`, value));
  };
  const stored = (value) =>
    until(async () => {
      const { body } = await read(hub, alice, "board");
      return [body.alice, body.bob0, body.bob1].every((one) => one === value);
    }, `all edits with ${value}`);
  write(1);
  await stored(1);

  backend.failure = (response) => response.writeHead(500).end();
  await until(() => editors[0].closes.includes(1013), "the outage to end a subscription");
  write(2);
  backend.failure = null;
  await stored(2);

  backend.roles["auth0|alice"] = "reader";
  await holds(board, () => board.mayWrite === "none", "the loss of the right to write");
  delete backend.roles.bob;
  await until(() => editors[0].closes.includes(4403), "the end of access");
});

test("a subdocument inherits its parent's rules if the backend lets its author write it", async (t) => {
  const backend = await startBackend(t, { "auth0|alice": "writer", bob: "writer" });
  const hub = await startLoginHub(t, backend.auth);
  assert.equal((await rest(hub, alice, "POST", "", { url: "diary", access: "private" })).status, 201);
  const editor = yWebsocket(t, hub.url, "diary", { token: alice });
  const data = editor.doc.getMap("data");
  const add = (guid) => {
    data.set(guid, new Y.Doc({ guid }));
    data.set("last", guid);
  };
  const stored = (guid) => until(async () => (await read(hub, alice, "diary")).body.last === guid, `the edit after ${guid}`);
  await until(() => editor.synced, "the first sync");
  add("monday");
  await stored("monday");
  const stranger = yWebsocket(t, hub.url, "monday", { token: bob });
  await until(() => stranger.closes.includes(4403), "the parent's rules to keep Bob out");

  backend.failure = (response) => response.writeHead(500).end();
  add("tuesday");
  await until(() => editor.closes.includes(1013), "the outage to end the subscription");
  backend.failure = null;
  await stored("tuesday");
  assert.deepEqual((await read(hub, alice, "diary")).body, { monday: {}, tuesday: {}, last: "tuesday" });
  assert.ok(!editor.closes.includes(4403));
});

test("incomplete or unsafe settings are named", async () => {
  const url = "https://app.example.org/authorize";
  for (const [auth, why] of [
    [{ secret, authorize_url: url }, /missing field "authorize_secret"/],
    [{ secret, authorize_url: "http://app.example.org/", authorize_secret: newSecret() }, /authorize_url: http:\/\/ is allowed only/],
    [{ secret, authorize_url: url, authorize_secret: newSecret(), authorize_concurrency: 0 }, /auth\.authorize_concurrency/],
    [{ secret, max_token_age: "soon" }, /auth\.max_token_age/],
    [{ authorize_url: url, authorize_secret: newSecret() }, /no keys/],
  ]) {
    const { status, stderr } = await run(["hub", "--check-config", "--config", writeTemporary({ auth })]);
    assert.equal(status, 2);
    assert.match(stderr, why);
  }
});
