// `syncline schema`: dry runs, misfits, interrupted runs and invalid input.
import assert from "node:assert/strict";
import { once } from "node:events";
import test from "node:test";
import { WebSocket, WebSocketServer } from "ws";
import { decode } from "../../../clients/js/dist/protocol/codec.js";
import { until } from "../../support/until.mjs";
import { writeTemporary } from "../support/identity_provider.mjs";
import { objectPath, restClient } from "../support/rest_client.mjs";
import { as, asking, run, Running, startHub, syncer, unique } from "../support/support.mjs";

const hub = await startHub();
test.after(() => hub.stop());
const { ok, fails } = asking(hub);

const SCHEMA = { required: ["title"], properties: { name: false, cards: { items: { properties: { points: { type: "integer" } } } } } };
const OPERATIONS = [{ op: "move", from: "/name", pointer: "/title" }, { op: "increment", pointer: "/runs" }];
const schemaFile = writeTemporary(SCHEMA, "schema.json");
const MIGRATION = [schemaFile, "--operations", writeTemporary(OPERATIONS, "operations.json"), "--min-app-version", "2"];
const PLAN = { name: "Plan" };
const MIGRATED = { schema: SCHEMA, minimum: 2, data: { title: "Plan", runs: 1 } };
const untouched = (data) => ({ schema: null, minimum: 0, data });

/** Creates an object of Ann's for each of `contents`. `words` makes a command for all of them. */
async function createAll(contents, on = hub) {
  const [prefix, ann] = [unique("boards"), restClient(on, "ann")];
  const urls = contents.map((_, n) => `${prefix}/${n}`);
  const created = await Promise.all(contents.map((data, n) => ann.send("POST", "/api/v1/objects", JSON.stringify({ url: urls[n], data }))));
  assert.ok(created.every(({ status }) => status === 201));
  const stateOf = async (url) => {
    const { schema, min_app_version: minimum } = await (await ann.send("GET", objectPath(url))).json();
    return { schema, minimum, data: await ann.read(url) };
  };
  return { urls, words: (...more) => ["schema", `${prefix}/*`, ...more, ...as("ann")], states: () => Promise.all(urls.map(stateOf)) };
}

/** Starts a proxy that passes only the first `count` changes of schema to the hub, each after `before`. Returns its URL. */
async function proxyFor(t, count, before = () => {}) {
  const proxy = new WebSocketServer({ host: "127.0.0.1", port: 0 });
  t.after(() => proxy.close());
  proxy.on("connection", (near, { url }) => {
    const far = new WebSocket(hub.url + url, near.protocol).on("message", (frame) => near.send(frame));
    const opened = once(far, "open");
    near.on("error", () => {}).on("close", () => far.terminate());
    near.on("message", (frame) => {
      if (decode(new Uint8Array(frame)).type !== "set_schema") opened.then(() => far.send(frame));
      else if (count-- > 0) opened.then(before).then(() => far.send(frame));
    });
  });
  await once(proxy, "listening");
  return `ws://127.0.0.1:${proxy.address().port}`;
}

test("a dry run names each misfit and its path, and a real run changes only the others", async () => {
  const contents = [PLAN, { ...PLAN, cards: [{ points: 1 }, { points: "many" }] }, { other: 1 }, PLAN];
  const [{ urls, words, states }, outside] = [await createAll(contents), await createAll([PLAN])];
  for (const [options, fitting] of [[["--dry-run"], untouched(PLAN)], [[], MIGRATED]]) {
    const { status, stdout, stderr } = await run(words(...MIGRATION, ...options), hub.env);
    assert.equal(status, 1);
    assert.match(stdout, /^4 objects: 2 (would be )?migrated, 0 unchanged, 2 failed$/);
    const lines = urls.map((url) => `${stdout}\n${stderr}`.split("\n").filter((line) => line.includes(url)));
    assert.deepEqual(lines.map(({ length }) => length), [0, 1, 1, 0]);
    assert.match(lines[1][0], /\/cards\/1\/points/);
    assert.match(lines[2][0], /\/name/);
    assert.deepEqual(await states(), [fitting, untouched(contents[1]), untouched(contents[2]), fitting]);
  }
  assert.deepEqual(await outside.states(), [untouched(PLAN)]);
});

test("a second run finishes an interrupted one, and repeats no operation", async (t) => {
  const { words, states } = await createAll(Array(30).fill(PLAN));
  const first = new Running(words(...MIGRATION), { SYNCLINE_HUB: await proxyFor(t, 10) });
  await until(async () => (await states()).filter(({ schema }) => schema).length === 10, "ten changes");
  await first.stop("SIGKILL");
  assert.match(await ok(words(...MIGRATION)), /20 migrated, 10 unchanged/);
  assert.match(await ok(words(...MIGRATION)), / 0 migrated, 30 unchanged/);
  assert.deepEqual(await states(), Array(30).fill(MIGRATED));
});

test("a quota slows the run down, and fails no object", async (t) => {
  const limited = await startHub({ more: ["--config", writeTemporary({ quotas: { updates: { limit: 5, seconds: 1 } } })] });
  t.after(() => limited.stop());
  const { words, states } = await createAll(Array(12).fill(PLAN), limited);
  const { status, stderr } = await run(words(...MIGRATION), limited.env);
  assert.equal(status, 0, stderr);
  assert.deepEqual(await states(), Array(12).fill(MIGRATED));
});

test("null removes the schema, and leaves the minimum version", async () => {
  const { words, states } = await createAll([PLAN]);
  await ok(words(...MIGRATION));
  const none = writeTemporary("null", "none.json");
  await ok(words(none));
  assert.deepEqual(await states(), [{ ...MIGRATED, schema: null }]);
});

test("raising the minimum of an object that has the schema warns that the operations are skipped", async () => {
  const { words, states } = await createAll([{ title: "Plan" }]);
  await ok(words(schemaFile));
  const { status, stderr } = await run(words(...MIGRATION), hub.env);
  assert.equal(status, 0, stderr);
  assert.match(stderr, /warning: .*operations were skipped/);
  assert.deepEqual(await states(), [{ ...MIGRATED, data: { title: "Plan" } }]);
});

test("a migration skips the objects whose minimum is higher", async () => {
  const { urls, words, states } = await createAll([PLAN, PLAN]);
  await ok(["schema", urls[1], writeTemporary(null, "none.json"), "--min-app-version", "3", ...as("ann")]);
  assert.equal(await ok(words(...MIGRATION)), "2 objects: 1 migrated, 0 unchanged, 1 skipped, 0 failed");
  assert.deepEqual(await states(), [MIGRATED, { ...untouched(PLAN), minimum: 3 }]);
});

test("--only-older migrates only the objects below the given minimum", async () => {
  const { urls, words, states } = await createAll([PLAN, PLAN, PLAN, PLAN]);
  const none = writeTemporary(null, "none.json");
  for (const minimum of [1, 2, 3]) await ok(["schema", urls[minimum], none, "--min-app-version", `${minimum}`, ...as("ann")]);
  const before = await states();
  assert.equal(await ok(words(...MIGRATION, "--only-older", "--dry-run")), "4 objects: 2 would be migrated, 0 unchanged, 2 skipped, 0 failed");
  assert.deepEqual(await states(), before);
  assert.equal(await ok(words(...MIGRATION, "--only-older")), "4 objects: 2 migrated, 0 unchanged, 2 skipped, 0 failed");
  assert.deepEqual(await states(), [MIGRATED, MIGRATED, before[2], before[3]]);
  const { status, stderr } = await run(words(schemaFile, "--only-older"), hub.env);
  assert.deepEqual([status, stderr.includes("--min-app-version")], [2, true]);
});

test("--only-older does not undo a newer migration that overtakes it", async (t) => {
  const { urls, words, states } = await createAll([PLAN]);
  const newer = () => ok(["schema", urls[0], writeTemporary(null, "none.json"), "--min-app-version", "3", ...as("ann")]);
  const { status } = await run(words(...MIGRATION, "--only-older"), { SYNCLINE_HUB: await proxyFor(t, 1, newer) });
  assert.deepEqual([status, await states()], [1, [{ ...untouched(PLAN), minimum: 3 }]]);
});

test("a program's list takes room names, as the command does", async (t) => {
  const ann = syncer(hub, "ann");
  t.after(() => ann.close());
  for (const name of ["my docs/1", "my docs/2", "my docs/3/notes"]) await ann.create(name);
  const list = async (...all) => (await ann.list(...all)).map(({ url }) => url.replace("yjs://local/my%20docs/", ""));
  assert.deepEqual(await list("my docs/*"), ["1", "2"]);
  assert.deepEqual(await list("my docs/**", { after: "my docs/1" }), ["2", "3/notes"]);
  assert.deepEqual(await list("yjs://local/my%20docs/*"), ["1", "2"]);
});

test("create sets a minimum version", async () => {
  const url = unique("board");
  await ok(["create", url, "--min-app-version", "3"]);
  assert.equal(JSON.parse(await ok(["info", url, "--json"])).min_app_version, 3);
});

test("a glob without a match is an error", async () => {
  await fails((await createAll([])).words(schemaFile), /no object .* matches/);
});

test("removing a container prints a warning", async () => {
  const { words } = await createAll([{ title: "Plan", cards: [] }]);
  const { status, stderr } = await run(words(schemaFile, "--operations", writeTemporary([{ op: "delete", pointer: "/cards" }])), hub.env);
  assert.equal(status, 0, stderr);
  assert.match(stderr, /warning: .*\/cards/);
});

test("invalid input is named once, and changes nothing", async (t) => {
  const { words, states } = await createAll([PLAN, PLAN]);
  const schema = (text) => [writeTemporary(text, "bad.json")];
  const operations = (text) => [schemaFile, "--operations", ...schema(text)];
  const cases = {
    "a missing file": [[`${schemaFile}.missing`], /schema\.json\.missing/g],
    "an empty file": [schema(""), /bad\.json/g],
    "truncated JSON": [schema('{"type":'), /bad\.json/g],
    "an invalid schema": [schema({ type: "integr" }), /integr/g],
    "operations in place of the schema": [schema(OPERATIONS), /^syncline: .*schema/gm],
    "truncated operations": [operations("[{"), /bad\.json/g],
    "a schema in place of the operations": [operations(SCHEMA), /^syncline: .*(list|array)/gm],
    "an unknown operation": [operations([{ op: "rename", pointer: "/name" }]), /rename/g],
    ...Object.fromEntries(["-1", "1.5", "two", String(2 ** 53)].map((version) =>
      [`the version ${version}`, [[schemaFile, `--min-app-version=${version}`], /^syncline: .*version/gm]])),
  };
  for (const [name, [more, fault]] of Object.entries(cases)) {
    await t.test(name, async () => {
      const { status, stderr } = await run(words(...more), hub.env);
      assert.ok([1, 2].includes(status), stderr);
      assert.equal(stderr.match(fault)?.length, 1, stderr);
    });
  }
  assert.deepEqual(await states(), [PLAN, PLAN].map(untouched));
});
