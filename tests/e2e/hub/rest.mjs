// Objects over plain HTTP: as curl and fetch ask, beside programs that follow the same objects, and with tokens.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { SynclineError } from "@syncline/client";
import * as Y from "yjs";
import { as, holds, run, startHub, syncer, temporaryDirectory, unique } from "../support/support.mjs";

const hub = await startHub();
test.after(async () => assert.equal((await hub.stop()).status, 0, hub.stderr));

const path = (url, rest = "") => `/api/v1/objects/${encodeURIComponent(url)}${rest}`;
async function ask(method, where, { body, token, port = hub.port, who = "alice" } = {}) {
  const target = new URL(`http://127.0.0.1:${port}${where}`);
  if (!token && who) target.searchParams.set("identity", `hyperty://example.org/${who}`);
  const headers = token ? { Authorization: `Bearer ${token}` } : {};
  const raw = body instanceof Uint8Array || body === undefined;
  const response = await fetch(target, { method, headers, body: raw ? body : JSON.stringify(body) });
  const bytes = new Uint8Array(await response.arrayBuffer());
  const json = /json/.test(response.headers.get("content-type") ?? "");
  return { status: response.status, body: json ? JSON.parse(Buffer.from(bytes).toString()) : bytes, response };
}

test("what is written over HTTP reaches whoever follows the object, and the other way round", async (t) => {
  const url = unique();
  const made = await ask("POST", "/api/v1/objects", { body: { url, data: { title: "Plan" }, access: "open" } });
  assert.equal(made.status, 201);
  assert.equal(made.response.headers.get("location"), path(url));
  const bob = syncer(hub, "bob");
  t.after(() => bob.close());
  const object = await bob.subscribe(url);
  assert.equal((await ask("PUT", path(url, "/data/steps"), { body: ["bake"] })).status, 204);
  await holds(object, ({ steps }) => steps?.[0] === "bake", "the step");
  object.transact((data) => data.set("title", "Cake"));
  await object.flush();
  assert.equal((await run(["get", url, "/title", ...as("alice")], hub.env)).stdout, '"Cake"');
  assert.deepEqual((await ask("GET", path(url, "/data"))).body, { title: "Cake", steps: ["bake"] });
});

test("an event and an import ask the owner to admit their sender", async (t) => {
  const alice = syncer(hub, "alice");
  t.after(() => alice.close());
  const rules = ["owner", "invited"].map((who) => ({ effect: "allow", actions: ["read", "subscribe", "event", "write"], who }));
  const house = await alice.create(unique(), {}, { access: { rules } });
  const asked = [];
  house.handle("subscribe", ({ by }) => {
    asked.push(by.split("/").pop());
    if (by.endsWith("thief")) throw new SynclineError(403, "denied", "go away");
  });
  await alice.ping();
  const doc = new Y.Doc();
  doc.getMap("data").set("meter", 1);
  const post = async (who, rest, body) => (await ask("POST", path(house.url, rest), { who, body })).status;
  assert.equal(await post("bell", "/event/rang"), 204);
  assert.equal(await post("meter", "/update", Y.encodeStateAsUpdate(doc)), 204);
  assert.equal(await post("thief", "/event/rang"), 403);
  assert.deepEqual(asked, ["bell", "meter", "thief"]);
});

test("$type is data where a request says so, and in an import of JSON", async () => {
  const [url, copy, file] = [unique(), unique(), join(temporaryDirectory(), "rule.json")];
  const hint = { $type: "text", text: "Adults" };
  const command = async (...args) => assert.equal((await run([...args, ...as("alice")], hub.env)).status, 0, args.join(" "));
  await ask("POST", "/api/v1/objects?typed=false", { body: { url, data: { created: hint } } });
  await ask("PUT", path(url, "/data/put?typed=false"), { body: hint });
  await ask("PUT", path(url, "/data/kind"), { body: hint });
  await command("set", url, "/set", JSON.stringify(hint), "--no-typed");
  await command("export", url, "-o", file);
  await command("import", copy, file);
  await command("import", `${copy}-typed`, file, "--typed");
  assert.deepEqual((await ask("GET", path(copy, "/data"))).body, { created: hint, put: hint, kind: "Adults", set: hint });
  assert.equal((await ask("GET", path(`${copy}-typed`, "/data/put"))).body, "Adults");
  assert.equal((await ask("PUT", path(url, "/data/put?typed=no"), { body: 1 })).status, 400);
});

test("a list is asked for as ls does", async () => {
  const found = async (glob) => (await ask("GET", `/api/v1/objects?glob=${encodeURIComponent(glob)}`)).body.objects.map(({ url }) => url);
  assert.equal((await ask("POST", "/api/v1/objects", { body: { url: "my room" } })).status, 201);
  assert.deepEqual(await found("my r*"), ["yjs://local/my%20room"]);
  assert.equal((await ask("POST", "/api/v1/objects", { body: { url: "comm://e/my list", durable: false } })).status, 201);
  assert.deepEqual(await found("COMM://e/my *"), ["comm://e/my%20list"]);
});

test("a Yjs document goes in and comes out", async () => {
  const doc = new Y.Doc();
  doc.getMap("data").set("n", 1);
  doc.getText("notes").insert(0, "draft");
  const where = path("over http", "/update");
  assert.equal((await ask("POST", where, { body: Y.encodeStateAsUpdate(doc) })).status, 201);
  const copy = new Y.Doc();
  Y.applyUpdate(copy, (await ask("GET", where)).body);
  assert.equal(copy.getText("notes").toString(), "draft");
  copy.getText("notes").insert(5, "!");
  const merged = await ask("POST", `${where}?format=yjs-v2`, { body: Y.encodeStateAsUpdateV2(copy) });
  assert.equal(merged.status, 204);
  assert.equal((await ask("GET", path("over http", "/data?root=notes:text"))).body, "draft!");
});

test("what is larger than a message is there once it is answered", async () => {
  const url = unique();
  const data = Object.fromEntries(Array.from({ length: 14 }, (_, i) => [`part${i}`, `${i}`.padEnd(1_000_000, "x")]));
  assert.equal((await ask("POST", "/api/v1/objects", { body: { url, data } })).status, 201);
  assert.deepEqual((await ask("GET", path(url, "/data"))).body, data);
  const update = (await ask("GET", path(url, "/update"))).body;
  const copy = unique();
  assert.equal((await ask("POST", path(copy, "/update"), { body: update })).status, 201);
  assert.deepEqual((await ask("GET", path(copy, "/data"))).body, data);
});

test("an integer that would be rounded is refused", async () => {
  const url = unique();
  const made = await ask("POST", "/api/v1/objects", { body: Buffer.from(`{"url":"${url}","data":{"id":12345678901234567890}}`) });
  assert.equal(made.status, 400);
  assert.match(made.body.error.message, /write it as a string/);
});

test("a 64-bit integer is written and compared exactly", async (t) => {
  const url = unique();
  async function send(method, where, body, type = "json") {
    const target = new URL(`http://127.0.0.1:${hub.port}${where}`);
    target.searchParams.set("identity", "hyperty://example.org/alice");
    const response = await fetch(target, { method, body, headers: { "Content-Type": `application/${type}` } });
    return { status: response.status, text: await response.text() };
  }
  const post = path(url, "/data/post");
  const record = (id) => `{"id":${id}}`;
  const edit = (op) => send("POST", path(url, "/edit"), `{"ops":[{"pointer":"/post",${op}}]}`);
  const assertStored = async (id, what) => assert.equal((await send("GET", post)).text.trim(), record(id), what);
  // All IDs of this test round to this double.
  const rounded = 1152921504606847000n;
  const [id, next] = [rounded + 1n, rounded + 2n];
  assert.equal((await send("POST", "/api/v1/objects", `{"url":"${url}","data":{"post":${record(id)}}}`)).status, 201);
  await assertStored(id);

  const writes = {
    put: (value) => send("PUT", post, record(value)),
    member: (value) => send("PUT", `${post}/id`, `${value}`),
    replace: (value) => send("PUT", `${post}?as=replace`, record(value)),
    merge: (value) => send("PATCH", post, record(value), "merge-patch+json"),
    patch: (value) => send("PATCH", post, `[{"op":"replace","path":"/id","value":${value}}]`, "json-patch+json"),
    base: (value) => edit(`"op":"set","base":${record(value - 1n)},"value":${record(value)}`),
    schema: (value) => send("PUT", path(url, "/schema"), `{"schema":{},"operations":[{"op":"set","pointer":"/post/id","value":${value}}]}`),
  };
  for (const [name, write] of Object.entries(writes)) {
    for (const value of [0n, rounded]) await writes.put(value);
    for (const value of [id, next]) await assertStored(value, `${name}: ${(await write(value)).text}`);
  }
  assert.equal((await edit(`"op":"test","value":${record(next)}`)).status, 200);
  assert.equal((await edit(`"op":"test","value":${record(id)}`)).status, 409);
  assert.equal((await edit(`"op":"set","base":${record(id)},"value":${record(7)}`)).status, 409);

  await t.test("a program that rounds it can still test and replace it", async () => {
    assert.equal((await edit(`"op":"test","value":${record(rounded)}`)).status, 200);
    await edit(`"op":"set","base":${record(rounded)},"value":${record(7)}`);
    await assertStored(7);
  });
  await t.test("a place that cannot hold it rejects it", async () => {
    assert.equal((await send("PUT", path(url, "/data/list"), `[${id}]`)).status, 422);
    assert.equal((await send("PUT", path(url, "/data?root=quill&as=delta"), `[{"insert":"a","attributes":${record(id)}}]`)).status, 422);
    const note = path(url, "/data/note");
    const text = (run) => `{"$type":"text","delta":[${run}]}`;
    for (const run of [`{"insert":"a","attributes":${record(id)}}`, `{"insert":${record(id)}}`]) {
      assert.equal((await send("PUT", note, text(run))).status, 400);
      assert.equal((await edit(`"op":"set","value":[${text(run)}]`)).status, 400);
    }
    assert.equal((await send("PUT", note, text(`{"insert":"a","attributes":${record(1)}}`))).status, 204);
    assert.ok((await send("PUT", `${note}/delta/0/attributes/id`, `${id}`)).status >= 400);
    assert.equal((await edit(`"op":"increment","value":${id}`)).status, 400);
  });
});

test("with tokens: who has none, who may read, who may write", async (t) => {
  const directory = temporaryDirectory();
  const auth = join(directory, "key.json");
  const k = Buffer.alloc(32, 7).toString("base64url");
  writeFileSync(auth, JSON.stringify({ kty: "oct", alg: "HS256", k }));
  const closed = await startHub({ more: ["--auth", auth] });
  t.after(() => closed.stop());
  const token = async (name, role) =>
    (await run(["token", ...as(name), "--grant", `comm://**=${role}`, "--auth", auth])).stdout.trim();
  const [writer, reader] = [await token("alice", "writer"), await token("bob", "reader")];
  const url = unique();
  const asks = (method, where, more) => ask(method, where, { port: closed.port, ...more });
  const nobody = await asks("GET", path(url));
  assert.equal(nobody.status, 401);
  assert.equal(nobody.response.headers.get("www-authenticate"), "Bearer");
  assert.equal((await asks("GET", path(url), { token: `${writer}x` })).status, 401);
  const body = { url, data: { n: 1 }, access: "open" };
  assert.equal((await asks("POST", "/api/v1/objects", { token: reader, body })).status, 403);
  assert.equal((await asks("POST", "/api/v1/objects", { token: writer, body })).status, 201);
  assert.deepEqual((await asks("GET", path(url, "/data"), { token: reader })).body, { n: 1 });
  const refused = await asks("PUT", path(url, "/data/n"), { token: reader, body: 2 });
  assert.equal(refused.status, 403);
  assert.equal(refused.body.error.code, "denied");
  assert.equal((await asks("GET", "/metrics")).status, 200);
  assert.doesNotMatch(closed.stderr, /eyJ/, "no token is in the log");
});
