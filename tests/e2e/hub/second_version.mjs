// Schema changes and minimum application versions: JavaScript, REST and Yjs providers on a real hub.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import test from "node:test";
import { indexedDbStorage } from "@syncline/client";
import "fake-indexeddb/auto";
import { WebSocket } from "ws";
import { until } from "../../support/until.mjs";
import { writeTemporary } from "../support/identity_provider.mjs";
import { rest, who } from "../support/inspector_support.mjs";
import { NoNetwork, denying } from "../support/js_support.mjs";
import { hocuspocus, slowLink, tokenIssuer, yWebsocket } from "../support/providers.mjs";
import { React, hooks, mount } from "../support/react_support.mjs";
import { releasedClient, skip } from "../support/released_client.mjs";
import { startHub, syncer, unique } from "../support/support.mjs";

const hub = await startHub({ more: ["--config", writeTemporary({ history: ["**"] })] });
const owner = syncer(hub, "ann", { appVersion: Number.MAX_SAFE_INTEGER });
const api = rest(hub, { identity: who("ann") });
test.after(async () => {
  await owner.close();
  assert.equal((await hub.stop()).status, 0, hub.stderr);
});

const V1 = { required: ["title"], properties: { name: false } };
const V2 = { required: ["name"], properties: { title: false } };
const RENAME = [{ op: "move", from: "/title", pointer: "/name" }];
const TOO_OLD = { code: 403, reason: "upgrade_required" };

const newBoard = (options) =>
  owner.create(unique(), { title: "Plan" }, { access: "open", schema: V1, ...options });
const migrate = (url, options) => owner.setSchema(url, V2, { operations: RENAME, ...options });
const newStorage =
  (name = unique()) =>
  () =>
    indexedDbStorage(name);
const writesOf = (edits) =>
  edits.flatMap(({ writes }) => writes.map(({ path, value }) => [path.join("/"), value]));

/** A syncer that ends with the test `t`. `setOnline` switches its network. */
function device(t, { name = "bob", online = true, ...options } = {}) {
  let socket;
  function Socket(...all) {
    return online ? (socket = new WebSocket(...all)) : new NoNetwork();
  }
  const client = syncer(hub, name, { WebSocket: Socket, ...options });
  client.setOnline = (wanted) => {
    online = wanted;
    if (online) client.reconnect();
    else socket.terminate();
    return until(() => (client.state === "connected") === online, "the connection to change");
  };
  t.after(() => client.close());
  return client;
}

async function isTurnedAway(object) {
  await until(() => object.ended, "the end of the copy");
  await assert.rejects(object.flush(), TOO_OLD);
}

/** Makes one edit that only the old schema allows, and one that both do. */
async function editOffline(client, object) {
  await client.setOnline(false);
  object.transact(() => (object.value.title = "Plan B"));
  object.transact(() => (object.value.done = true));
}

async function hasDelivered(client, url) {
  await client.flush();
  assert.deepEqual(await owner.read(url), { name: "Plan", done: true });
  assert.deepEqual(writesOf(await client.rejected()), [["title", "Plan B"]]);
}

async function stateOf(url) {
  const { schema, epoch, seq, min_app_version } = await owner.describe(url);
  return { schema, epoch, seq, min_app_version, content: await owner.read(url) };
}

test("open and stored copies get the schema before the content", async (t) => {
  const board = await newBoard();
  const storage = newStorage();
  const bob = device(t, { storage: storage() });
  const copy = await bob.subscribe(board.url);
  copy.awareness.setLocalState({ name: "Bob" });
  let schemaAtRename;
  copy.on("changed", () => (schemaAtRename ??= copy.value.name && copy.schema));
  const epoch = board.epoch + 1;
  board.value.title = "Written in this turn";
  assert.deepEqual(await migrate(board.url), { changed: true, epoch, warnings: [] });
  assert.deepEqual(
    [board.schema, board.epoch, board.toJSON()],
    [V2, epoch, { name: "Written in this turn" }],
  );
  await until(() => copy.value.name, "the migration");
  assert.deepEqual(schemaAtRename, V2);
  await until(() => board.awareness.getStates().has(copy.awareness.clientID), "Bob's presence");
  await bob.close();
  const stored = await device(t, { storage: storage(), online: false }).subscribe(board.url);
  assert.deepEqual(stored.schema, V2);
});

test("the caller's partial copy has the schema when the call resolves", async (t) => {
  const { url } = await newBoard();
  const ann = device(t, { name: "ann" });
  const part = await ann.subscribe(url, { only: ["/other"] });
  await ann.setSchema(url, V2, { operations: RENAME });
  assert.deepEqual(part.schema, V2);
  await ann.setSchema(url, null);
  assert.equal(part.schema, null);
  await ann.setSchema(url, null, { operations: [{ op: "set", pointer: "/other", value: 1 }] });
  assert.equal(part.value.other, 1);
});

test("edits that are under way during changes arrive once", async (t) => {
  const { url } = await owner.create(unique(), { log: [] }, { access: "open" });
  const copy = await device(t).subscribe(url);
  const written = [];
  for (let round = 0; round < 20; round++) {
    const change = owner.setSchema(url, { title: `round ${round}` });
    for (let step = 0; step < 5; step++) {
      copy.value.log.push(written.push(written.length + 1));
      await new Promise(setImmediate);
    }
    await change;
  }
  await copy.flush();
  assert.deepEqual([await owner.read(url, "/log"), copy.rejected], [written, []]);
});

test("a dry run, an equal schema and each error change nothing", async (t) => {
  const { url, epoch } = await newBoard();
  const before = await stateOf(url);
  assert.equal((await migrate(url, { dryRun: true, minAppVersion: 2 })).changed, true);
  assert.deepEqual(await owner.setSchema(url, V1), { changed: false, epoch, warnings: [] });
  const after = (operation) => ({ operations: [...RENAME, operation] });
  const invalid = (name, value) => [
    V2,
    { [name]: value },
    { code: 400, message: RegExp(`"${name}"`) },
  ];
  for (const [schema, options, error] of [
    [
      { properties: { name: { type: "number" } } },
      {},
      { code: 422, reason: "schema", message: /\/name/ },
    ],
    [V1, { dryRun: true }, { code: 422 }],
    [{ type: "nothing" }, {}, { code: 400 }],
    [undefined, {}, { code: 400, message: /"schema"/ }],
    [V2, { ifEpoch: epoch + 1 }, { code: 409, reason: "epoch" }],
    [V2, after({ op: "test", pointer: "/name", value: 1 }), { code: 409, reason: "test_failed" }],
    [V2, after(RENAME[0]), { code: 404, reason: "no_value" }],
    [V2, after({ op: "rename", pointer: "/name" }), { code: 400 }],
    [V2, after({ op: "copy", pointer: "/name" }), { code: 400, message: /"from"/ }],
    invalid("operations", RENAME[0]),
    invalid("ifEpoch", -1),
    invalid("dryRun", "no"),
    invalid("dry_run", true),
  ])
    await assert.rejects(
      owner.setSchema(url, schema, { operations: RENAME, minAppVersion: 2, ...options }),
      error,
    );
  await assert.rejects(device(t).setSchema(url, null), { code: 403, reason: "denied" });
  await assert.rejects(owner.setSchema(unique(), null), { code: 404 });
  assert.deepEqual(await stateOf(url), before);
});

test("an invalid version is 400 in every call", async () => {
  const { url } = await newBoard();
  for (const version of [-1, 1.5, "2", 2 ** 53]) {
    const error = { code: 400, message: /appVersion": expected an integer/i };
    assert.throws(() => syncer(hub, "bob", { appVersion: version }), error);
    await assert.rejects(newBoard({ minAppVersion: version }), error);
    await assert.rejects(migrate(url, { minAppVersion: version }), error);
    assert.equal(
      (await api.send("PUT", url, "schema", { schema: V1, min_app_version: version })).status,
      400,
    );
    assert.equal(
      (await api.send("POST", "", "", { url: unique(), min_app_version: version })).status,
      400,
    );
  }
});

test("the caller must see everything, and the operations are its writes", async (t) => {
  const bob = device(t);
  for (const [action, reason] of [
    ["write", "denied"],
    ["read", "partial_read"],
  ]) {
    const { url } = await newBoard({ access: denying(who("bob"), action, "/title") });
    await assert.rejects(bob.setSchema(url, V2, { operations: RENAME }), { code: 403, reason });
  }
});

test("only an admin changes an $id that hub-wide rules test", async (t) => {
  const { keyFile, tokenOf } = tokenIssuer();
  const rules = [
    { effect: "deny", actions: "delete", who: "*", when: { schema: { equals: "urn:invoice" } } },
  ];
  const guarded = await startHub({
    more: ["--auth", keyFile, "--config", writeTemporary({ access: { rules } })],
  });
  t.after(() => guarded.stop());
  const [writer, admin] = ["writer", "admin"].map((role) =>
    device(t, { url: guarded.url, token: tokenOf("bob", role) }),
  );
  const { url } = await writer.create(unique(), {}, { schema: { $id: "urn:invoice" } });
  await writer.setSchema(url, { $id: "urn:invoice", type: "object" });
  await assert.rejects(writer.setSchema(url, null), { code: 403, reason: "denied" });
  await admin.setSchema(url, null);
});

test("strictLists and typedForms apply, and a removed container warns", async (t) => {
  const warn = t.mock.method(console, "warn", () => {});
  const ann = device(t, { name: "ann", strictLists: true, typedForms: false });
  const { url } = await ann.create(unique(), { todos: ["a", "b"] });
  const apply = (operation) => ann.setSchema(url, null, { operations: [operation] });
  await assert.rejects(apply({ op: "move", from: "/todos/0", pointer: "/todos/1" }), {
    reason: "strict_lists",
  });
  const value = { $type: "text", value: "data" };
  await apply({ op: "set", pointer: "/note", value });
  assert.deepEqual(await ann.read(url, "/note"), value);
  const { warnings } = await apply({ op: "move", from: "/todos", pointer: "/tasks" });
  assert.match(warnings.join(), /\/todos/);
  assert.equal(warn.mock.callCount(), 1);
});

test("after a lost answer, only a dry run is repeated", async (t) => {
  const { url } = await newBoard();
  let cuts = 0;
  const proxy = await slowLink(t, hub, (_, link) => void (cuts-- > 0 && link.cut()));
  const ann = device(t, { name: "ann", url: proxy });
  await ann.ping();
  const operations = [{ op: "increment", pointer: "/runs" }];
  cuts = 1;
  await ann.setSchema(url, null, { operations, dryRun: true });
  cuts = 1;
  await assert.rejects(ann.setSchema(url, null, { operations }), { reason: "unknown_outcome" });
  assert.equal(await ann.read(url, "/runs"), 1);
});

test("files and history stay, and the old shape cannot be restored", async () => {
  const board = await newBoard();
  const file = await board.upload(new Blob(["oak"]));
  const { seq } = await owner.describe(board.url);
  await migrate(board.url);
  assert.equal(await (await board.download(file)).text(), "oak");
  assert.deepEqual(await owner.readAt(board.url, seq), { title: "Plan" });
  await assert.rejects(owner.revert(board.url, seq), { code: 422 });
});

test("the minimum stops only subscriptions, and only an explicit value changes it", async (t) => {
  const { url, access } = await newBoard({ minAppVersion: Number.MAX_SAFE_INTEGER });
  assert.equal(access, "open");
  const bob = device(t, { appVersion: 1 });
  await migrate(url);
  assert.equal((await bob.describe(url)).min_app_version, Number.MAX_SAFE_INTEGER);
  await assert.rejects(bob.open(url), TOO_OLD);
  await assert.rejects(bob.subscribe(url, { only: ["/name"] }), TOO_OLD);
  await bob.edit(url, [{ op: "set", pointer: "/done", value: true }]);
  assert.equal(await bob.read(url, "/done"), true);
  assert.equal((await owner.setSchema(url, V2, { minAppVersion: 0 })).changed, true);
  await bob.subscribe(url);
});

test("a creation above the program's own version leaves nothing behind", async (t) => {
  const bob = device(t, { appVersion: 1, storage: newStorage()() });
  await bob.ping();
  const url = unique();
  await assert.rejects(bob.create(url, {}, { minAppVersion: 2 }), TOO_OLD);
  await assert.rejects(owner.describe(url), { code: 404 });
  assert.deepEqual(await bob.objects(), []);
});

test("an object that is created offline gets its minimum after a reload", async (t) => {
  const storage = newStorage();
  const offline = device(t, { appVersion: 2, storage: storage(), online: false });
  const options = { access: "open", minAppVersion: 2 };
  const objects = [
    await offline.create(unique(), {}, options),
    await offline.open(unique(), options),
  ];
  await offline.close();
  await device(t, { appVersion: 2, storage: storage() }).flush();
  for (const { url, access } of objects)
    assert.deepEqual([access, (await owner.describe(url)).min_app_version], ["open", 2]);
});

test("offline edits outlast two old tabs and a reload, and the upgraded program sends them", async (t) => {
  const { url } = await newBoard();
  const storage = newStorage();
  const tabs = [1, 2].map(() => device(t, { storage: storage() }));
  const copies = [await tabs[0].subscribe(url), await tabs[1].subscribe(url)];
  await tabs[1].setOnline(false);
  await editOffline(tabs[0], copies[0]);
  await until(() => copies[1].value.done, "the edits in the second tab");
  await migrate(url, { minAppVersion: 2 });
  await Promise.all(tabs.map((tab) => tab.setOnline(true)));
  await Promise.all(copies.map(isTurnedAway));
  assert.throws(() => (copies[0].value.late = true), TOO_OLD);
  await Promise.all(tabs.map((tab) => tab.close()));

  const reloaded = device(t, { storage: storage(), online: false });
  const stored = await reloaded.subscribe(url);
  assert.deepEqual(stored.toJSON(), { title: "Plan B", done: true });
  await reloaded.setOnline(true);
  await isTurnedAway(stored);
  assert.deepEqual([await reloaded.rejected(), await owner.read(url)], [[], { name: "Plan" }]);
  await hasDelivered(device(t, { appVersion: 2, storage: storage() }), url);
});

test("an upgraded tab sends what an old tab writes beside it", async (t) => {
  const { url } = await newBoard();
  const storage = newStorage();
  const [old, upgraded] = [1, 2].map((appVersion) => device(t, { appVersion, storage: storage() }));
  const [oldCopy, newCopy] = [await old.subscribe(url), await upgraded.subscribe(url)];
  await old.setOnline(false);
  await migrate(url, { minAppVersion: 2 });
  await until(() => newCopy.value.name, "the migration");
  await editOffline(old, oldCopy);
  await old.setOnline(true);
  await isTurnedAway(oldCopy);
  await until(() => newCopy.value.done, "the old tab's edit");
  await hasDelivered(upgraded, url);
});

test("the edits of an object that was first opened offline wait for the upgrade", async (t) => {
  const options = { initial: { title: "Plan" }, access: "open", schema: V1 };
  const { url } = await owner.open(unique(), options);
  await migrate(url, { minAppVersion: 2 });
  const storage = newStorage();
  const old = device(t, { storage: storage() });
  await old.ping();
  await old.setOnline(false);
  const copy = await old.open(url, options);
  await editOffline(old, copy);
  await old.setOnline(true);
  await isTurnedAway(copy);
  await old.close();
  await hasDelivered(device(t, { appVersion: 2, storage: storage() }), url);
});

test("without a storage, the unsent edits are reported", async (t) => {
  const { url } = await newBoard();
  const bob = device(t);
  const copy = await bob.subscribe(url);
  await editOffline(bob, copy);
  await migrate(url, { minAppVersion: 2 });
  const refusal = copy.once("rejected");
  await bob.setOnline(true);
  assert.equal((await refusal).error.reason, "upgrade_required");
  assert.deepEqual(writesOf(copy.rejected).sort(), [
    ["done", true],
    ["title", "Plan B"],
  ]);
});

test("an edit that races a new minimum is either stored or reported", async (t) => {
  const bob = device(t);
  for (let round = 0; round < 20; round++) {
    const { url } = await owner.create(unique(), {}, { access: "open" });
    const copy = await bob.subscribe(url);
    copy.on("rejected", () => {});
    const written = [];
    for (let step = 0; step < 50 && !copy.ended; step++) {
      written.push(`key${step}`);
      copy.value[`key${step}`] = true;
      if (step === round) void owner.setSchema(url, null, { minAppVersion: 2 });
      await new Promise(setImmediate);
    }
    await isTurnedAway(copy);
    const reported = writesOf(copy.rejected).map(([path]) => path);
    assert.deepEqual([...Object.keys(await owner.read(url)), ...reported].sort(), written.sort());
  }
});

test("useObject shows the error, and never the new shape", async (t) => {
  const { url } = await newBoard();
  const bob = device(t);
  function Board() {
    const { object, error } = hooks.useObject(bob, url);
    return `${object?.value.title} ${error?.reason}`;
  }
  const view = mount(t, React.createElement(Board));
  await view.shows("Plan undefined");
  await migrate(url, { minAppVersion: 2 });
  await view.shows("Plan upgrade_required");
  await mount(t, React.createElement(Board)).shows("undefined upgrade_required");
});

test("REST creates and migrates with conditions, and the result survives a kill", async (t) => {
  let own = await startHub();
  t.after(() => own.stop());
  const { ok, send } = rest(own, { identity: who("ann") });
  await ok("POST", "", "", {
    url: "board",
    data: { title: "Plan" },
    schema: V1,
    min_app_version: 1,
  });
  const described = await send("GET", "board");
  const { epoch, min_app_version } = await described.json();
  assert.equal(min_app_version, 1);
  const body = { schema: V2, operations: RENAME, min_app_version: 2 };
  const put = (more) =>
    fetch(described.url.replace("?", "/schema?"), {
      method: "PUT",
      headers: { "If-Match": described.headers.get("ETag") },
      body: JSON.stringify({ ...body, ...more }),
    });
  for (const [more, status] of [
    [{ schema: undefined }, 400],
    [{ dry_run: "yes" }, 400],
    [{ operations: [] }, 422],
    [{ if_epoch: epoch + 1 }, 409],
    [{ dry_run: true }, 200],
  ])
    assert.equal((await put(more)).status, status, JSON.stringify(more));
  assert.deepEqual(await (await put({ if_epoch: epoch })).json(), {
    changed: true,
    epoch: epoch + 1,
    warnings: [],
  });
  assert.equal((await put({ operations: [] })).status, 412);

  await own.stop("SIGKILL");
  own = await startHub({ data: own.data, port: own.port });
  const ann = device(t, { name: "ann", url: own.url, appVersion: 1 });
  assert.deepEqual(
    [(await ann.describe("board")).schema, await ann.read("board")],
    [V2, { name: "Plan" }],
  );
  await assert.rejects(ann.subscribe("board"), TOO_OLD);
});

/** Each returns a provider, and a function that says whether the hub has turned it away. */
const PROVIDERS = {
  "y-websocket"(t, room, version) {
    const provider = yWebsocket(t, hub.url, `${room}?app_version=${version}`);
    return [provider, () => provider.closes.includes(4403)];
  },
  Hocuspocus(t, room, version) {
    const reasons = [];
    const provider = hocuspocus(t, hub.url, room, {
      url: `${hub.url}/hocuspocus?app_version=${version}`,
    });
    provider.on("close", ({ event }) => reasons.push(event.reason));
    provider.on("authenticationFailed", ({ reason }) => reasons.push(reason));
    return [provider, () => reasons.join().includes("upgrade")];
  },
};

for (const [room, connect] of Object.entries(PROVIDERS)) {
  test(`${room} stays connected through a change, unless it is too old`, async (t) => {
    const board = await owner.create(room, { title: "Plan" }, { access: "open", schema: V1 });
    const [[old, isOldRejected], [current]] = [1, 2].map((version) => connect(t, room, version));
    const data = (provider) => provider.doc.getMap("data");
    await until(() => data(old).has("title") && data(current).has("title"), "the content");
    await migrate(room, { minAppVersion: 2 });
    await until(() => data(current).has("name") && isOldRejected(), "the migration");
    data(current).set("done", true);
    await until(() => board.value.done, "the provider's edit");
    assert.deepEqual(current.closes, []);
    for (const version of [1, "", "2x", -2]) {
      const [late, isRejected] = connect(t, room, version);
      await until(isRejected, `the rejection of "${version}"`);
      assert.equal(data(late).size, 0);
    }
    assert.deepEqual(data(old).toJSON(), { title: "Plan" }, "the old program saw the new shape");
  });
}

test(
  "a released client stays open through a change, and keeps its edits when turned away",
  { skip },
  async (t) => {
    const released = await releasedClient();
    const { url } = await newBoard();
    const storage = released.indexedDbStorage(url);
    const old = new released.Syncer({ url: hub.url, identity: who("bob"), WebSocket, storage });
    t.after(() => old.close());
    const copy = await old.subscribe(url);
    await migrate(url);
    copy.value.title = "Plan B";
    await until(() => copy.value.name && copy.rejected.length > 0, "the migration and the report");
    assert.deepEqual([copy.schema, copy.ended], [V2, null]);

    // This blocks the event loop, so the client writes before it learns of the minimum.
    const path = `/api/v1/objects/${encodeURIComponent(url)}/schema?identity=${who("ann")}`;
    const body = JSON.stringify({ schema: V2, min_app_version: 2 });
    execFileSync("curl", ["-fsS", "-X", "PUT", "-d", body, `http://127.0.0.1:${hub.port}${path}`]);
    copy.value.done = true;
    await isTurnedAway(copy);
    await old.close();
    assert.deepEqual(await owner.read(url), { name: "Plan" });
    await hasDelivered(device(t, { appVersion: 2, storage: indexedDbStorage(url) }), url);
  },
);

test("a migration replaces no value that was written offline", async (t) => {
  const bob = device(t, { appVersion: 2 });
  const boards = await Promise.all(Array.from({ length: 12 }, () => newBoard({ schema: null })));
  const copies = await Promise.all(boards.map(({ url }) => bob.subscribe(url)));
  await bob.setOnline(false);
  for (const copy of copies) {
    // The hub's ID is below this bound, and a random one almost never.
    while (copy.doc.clientID < 2 ** 19) copy.doc.clientID += 2 ** 19;
    copy.value.name = "Barn";
  }
  for (const { url } of boards) await migrate(url);
  await bob.setOnline(true);
  await bob.flush();
  for (const { url } of boards) assert.deepEqual(await owner.read(url), { name: "Barn" });
});
