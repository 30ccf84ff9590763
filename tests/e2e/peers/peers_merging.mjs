// What the edits of JavaScript, REST and the command become on `peer://` objects, which no hub orders.
import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:net";
import test from "node:test";
import { Counter, liveText, OrderedList, replace, SharedSet, Syncer, Tree, UndoHistory } from "@syncline/client";
import { fileStorage } from "@syncline/client/file-storage";
import { WebSocket } from "ws";
import * as Y from "yjs";
import { until } from "../../support/until.mjs";
import { reaches, startPeer } from "../support/peer_support.mjs";
import { holds, run, syncer, syncerDefaults, temporaryDirectory } from "../support/support.mjs";

syncerDefaults.strictLists = false;

const tableOf = (name) => JSON.parse(readFileSync(new URL(`../../conformance/${name}.json`, import.meta.url)));
const INITIAL = { title: "Plan", blank: "", tags: null };
const WARNING = /use an OrderedList or a map/g;

function clientOf(t, peer) {
  const client = syncer(peer, "browser");
  t.after(() => client.close());
  return client;
}

async function share(t) {
  const [ann, bob] = [await startPeer(t), await startPeer(t)];
  const url = await ann.ok(["create", "peer://self/board", "--data", JSON.stringify(INITIAL)]);
  await bob.ok(["join", await ann.ok(["invite", url, "--ticket", "--role", "writer"])]);
  return { ann, bob, url };
}

/** Each peer's client runs `edit` while the other peer is off. Returns the content once they have met. */
async function merge(t, edit) {
  const { ann, bob, url } = await share(t);
  await Promise.all([ann.stop(), bob.stop()]);
  for (const [name, { data }] of Object.entries({ ann, bob })) {
    const peer = await startPeer(t, { data });
    const client = clientOf(t, peer);
    const object = await client.subscribe(url);
    await edit(object, name, client);
    object.value[name] = true;
    await object.flush();
    assert.deepEqual(object.rejected, []);
    await client.close();
    await peer.stop();
  }
  await startPeer(t, { data: ann.data });
  const object = await clientOf(t, await startPeer(t, { data: bob.data })).subscribe(url);
  await holds(object, (content) => content.ann, "the other peer's edits");
  return object.toJSON();
}

function useAll({ value }, name) {
  new Counter(value, "votes").add(1);
  new SharedSet(value, "tags").add(name);
  new OrderedList(value, "queue").push(name);
  new Tree(value, "nodes").push(null, name);
  for (const key of ["title", "blank", "notes"]) {
    value[key] = liveText(value[key] ?? "");
    value[key] += ` ${name}`;
  }
  value.body = new Y.XmlFragment();
  value.body.push([new Y.XmlElement(name)]);
}

function assertUsedBy(content, ...names) {
  for (const key of ["votes", "tags", "queue", "nodes"]) assert.equal(Object.keys(content[key]).length, names.length, key);
  const words = ["title", "blank", "notes"].map((key) => content[key].trim().split(" ").sort());
  assert.deepEqual(words, [["Plan", ...names], names, names]);
  assert.deepEqual(content.body.match(/(?<=<)\w+/g).sort(), names);
}

for (const [how, use] of [["by themselves", useAll], ["in a transaction", (object, name) => object.transact(() => useAll(object, name))]]) {
  test(`first uses merge ${how}`, async (t) => assertUsedBy(await merge(t, use), "ann", "bob"));

  test(`undoing first uses that were made ${how} keeps the other peer's work`, async (t) => {
    const content = await merge(t, (object, name) => {
      const history = new UndoHistory(object);
      use(object, name);
      while (name === "ann" && history.canUndo) history.undo();
    });
    assertUsedBy(content, "bob");
  });

  test(`first uses that were made ${how} merge after a rebase of the queue`, async (t) => {
    const content = await merge(t, async (object, name, client) => {
      if (name === "bob") return use(object, name);
      const rival = client.edit(object.url, [{ op: "set", pointer: "/labels", value: { a: 1 } }]);
      await null; // The request leaves first.
      object.value.labels = { b: 2 };
      use(object, name);
      await rival;
    });
    assert.deepEqual(content.labels, { a: 1, b: 2 });
    assertUsedBy(content, "ann", "bob");
  });
}

test("a first use merges after one that was taken back", async (t) => {
  const content = await merge(t, (object, name) => {
    assert.throws(() => object.transact(() => (useAll(object, "nobody"), (object.value.bad = () => {}))), { code: 400 });
    useAll(object, name);
  });
  assertUsedBy(content, "ann", "bob");
});

for (const isRebased of [false, true]) {
  test(`a queued container may arrive from another client${isRebased ? ", with a rival of another one" : ""}`, async (t) => {
    const peer = await startPeer(t);
    const ann = await clientOf(t, peer).create("peer://self/board", INITIAL);
    const bob = await clientOf(t, peer).subscribe(ann.url);
    for (const [name, object] of Object.entries({ ann, bob })) {
      if (isRebased) object.value.labels = { [name]: 1 };
      useAll(object, name);
    }
    await Promise.all([ann.flush(), bob.flush()]);
    assertUsedBy(await peer.json(["get", ann.url]), "ann", "bob");
    assert.deepEqual([ann.rejected, bob.rejected], [[], []]);
  });

  test(`a stored first use meets that of another peer${isRebased ? ", and a rival" : ""}`, async (t) => {
    const { ann, bob, url } = await share(t);
    const file = `${temporaryDirectory()}/ann.log`;
    const start = () => new Syncer({ identity: "hyperty://example.org/ann", url: ann.url, WebSocket, storage: fileStorage(file) });
    let client = start();
    t.after(() => client.close());
    const copies = { ann: await client.subscribe(url), bob: await clientOf(t, bob).subscribe(url) };
    await ann.stop();
    for (const [name, object] of Object.entries(copies)) {
      if (isRebased) object.value.labels = { [name]: 1 };
      useAll(object, name);
    }
    await client.save();
    await client.close();
    await reaches(await startPeer(t, { data: ann.data, port: ann.port }), url, "/body", "<bob></bob>");
    client = start();
    const object = await client.subscribe(url);
    await object.flush();
    assertUsedBy(object.toJSON(), "ann", "bob");
    assert.deepEqual([await ann.json(["get", url]), object.rejected], [object.toJSON(), []]);
  });
}

test("derived containers have the IDs of the shared table", async (t) => {
  const client = clientOf(t, await startPeer(t));
  for (const [number, { nested, key, values, deleted, kind, client: expected }] of tableOf("derived_ids").cases.entries()) {
    const { doc, data, value } = await client.create(`peer://self/${number}`, {});
    doc.clientID = 7;
    const map = nested ? data.set("inner", new Y.Map()) : data;
    for (const each of values) map.set(key, each);
    if (deleted) map.delete(key);
    if (kind === "map") new Counter(nested ? value.inner : value, key).add(1);
    else map.set(key, kind === "xml" ? new Y.XmlFragment() : new Y.Text(map.get(key)));
    assert.equal(map.get(key)._item.id.client, expected, `case ${number}`);
  }
});

test("JavaScript, REST and the command replace the tuples of the shared table", async (t) => {
  t.mock.method(console, "warn", () => {});
  const peer = await startPeer(t);
  for (const [setting, url] of [["hub", "comm://example.org/scene"], ["peers", "peer://self/scene"]]) {
    const object = await clientOf(t, peer).create(url, {}, setting === "hub" ? { access: "open" } : {});
    const address = `http://127.0.0.1:${peer.port}/api/v1/objects/${encodeURIComponent(url)}/data/list`;
    const writers = {
      JavaScript: (after) => void (object.value.list = after),
      REST: (after) => fetch(address, { method: "PUT", headers: { "content-type": "application/json" }, body: JSON.stringify(after) }),
      command: (after) => run(["set", url, "/list", JSON.stringify(after)], peer.env),
    };
    for (const [writer, write] of Object.entries(writers)) {
      for (const { name, before, after, whole } of tableOf("assignments").tuples) {
        replace(object.value, "list", before);
        await object.flush();
        const stored = object.data.get("list");
        await write(after);
        await holds(object, ({ list }) => String(list) === String(after), `${name} by ${writer}`);
        assert.equal(object.data.get("list") !== stored, whole[setting], `${name}: ${writer}, ${setting}`);
      }
    }
  }
});

test("the first move or replacement of a list element warns", async (t) => {
  const warn = t.mock.method(console, "warn", () => {});
  const peer = await startPeer(t);
  const client = clientOf(t, peer);
  for (const [url, write, expected] of [
    ["peer://self/move", ({ cards }) => cards.reverse(), 1],
    ["peer://self/index", ({ position }) => position[0]++, 1],
    ["peer://self/tuple", (board) => (board.position = [board.position[0] + 1, 0, 0]), 0],
    ["peer://self/map", (board) => (board.position = board.position.map((n) => n + 1)), 1],
    ["peer://self/nested", ({ points }) => (points[0] = [7, 8, 9]), 1],
    ["peer://self/shifted", ({ points }) => (points[0] = [2, 3, 4]), 1],
    ["peer://self/shorter", (board) => (board.position = [1, 2]), 1],
    ["peer://self/longer", (board) => (board.position = [1, 2, 3, 4]), 1],
    ["peer://self/appended", (board) => (board.position = [0, 0, 0, 1]), 0],
    ["peer://self/push", ({ cards }) => (cards[0].n = cards.push({})), 0],
    ["comm://example.org/index", ({ position }) => position[0]++, 0],
  ]) {
    const earlier = warn.mock.calls.length;
    const object = await client.create(url, { position: [0, 0, 0], points: [[1, 2, 3]], cards: [{ id: 1 }, { id: 2 }] });
    for (let round = 0; round < 2; round++) {
      write(object.value);
      await object.flush();
    }
    assert.equal(warn.mock.calls.slice(earlier).filter((call) => call.arguments[0].match(WARNING)).length, expected, url);
  }
  assert.match((await run(["set", "peer://self/push", "/position/0", "5"], peer.env)).stderr, WARNING);
  await peer.ok(["set", "peer://self/push", "/position/0", "6"]);
  assert.equal(peer.stderr.match(WARNING).length, 1);
});

test("a peer warns that it ignores `only`", async (t) => {
  const peer = await startPeer(t);
  const url = await peer.ok(["create", "peer://self/board"]);
  await clientOf(t, peer).subscribe(url, { only: ["/title"] });
  await until(() => /`only` is ignored/.test(peer.stderr), "the warning");
});

test("a founder whose last port is taken listens on another, and dials its member", async (t) => {
  const { ann, bob, url } = await share(t);
  await ann.stop();
  const squatter = createServer((socket) => socket.destroy()).listen(Number(ann.gossip.split(":")[1]), "127.0.0.1");
  t.after(() => squatter.close());
  await once(squatter, "listening");
  await (await startPeer(t, { data: ann.data })).ok(["set", url, "/title", '"Plan B"']);
  await reaches(bob, url, "/title", "Plan B");
});
