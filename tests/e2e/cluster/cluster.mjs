// Three hubs on three NATS servers: every feature between clients of different hubs.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { dirname, join } from "node:path";
import process from "node:process";
import test from "node:test";
import { Syncer } from "@syncline/client";
import { WebSocket } from "ws";
import * as Y from "yjs";
import { until } from "../../support/until.mjs";
import { appendUpdate, joinRoom } from "../support/frames.mjs";
import { findServer, ready, RECOVERY, startMember, startNats, urlsOf } from "../support/nats.mjs";
import { hocuspocus, tokenIssuer, yWebsocket } from "../support/providers.mjs";
import { as, asking, holds, run, Running, startHub, syncer, temporaryDirectory, unique, within } from "../support/support.mjs";

const nats = await startNats();
const named = (name) => ["--cluster-name", name];

/** Hubs with 1, 2 and 3 threads, each connected to another server. */
async function startHubs(count, more = []) {
  const started = await Promise.all(
    Array.from({ length: count }, (_, i) => startMember(urlsOf(nats, i), { threads: i + 1, more })),
  );
  await ready(...started);
  return started;
}

async function stop(...stopping) {
  for (const hub of stopping) assert.equal((await hub.stop()).status, 0, hub.stderr);
}

function client(t, hub, name) {
  const made = syncer(hub, name);
  t.after(() => made.close());
  return made;
}

const dataPath = (url, pointer = "") =>
  `/api/v1/objects/${encodeURIComponent(url)}/data${pointer}?identity=hyperty://example.org/rest`;

// The demo mostly waits for a lease, so it runs beside the other tests.
const demo = new Running(["demo", "--cluster"], { PATH: `${dirname(findServer().path)}:${process.env.PATH}` });
const hubs = await startHubs(3);
test.after(async () => {
  await stop(...hubs);
  await Promise.all(nats.map((server) => server.kill()));
});

test("all four protocols, presence and events work on one object across three hubs", async (t) => {
  const url = "yjs://local/shared";
  const [alice, bob] = [client(t, hubs[0], "alice"), client(t, hubs[1], "bob")];
  const owned = await alice.create(url, {}, { access: "open" });
  const followed = await bob.subscribe(url);
  const peers = [owned, followed, yWebsocket(t, hubs[1].url, "shared"), hocuspocus(t, hubs[2].url, "shared")];
  peers.forEach(({ doc, awareness }, i) => {
    doc.getMap("data").set(`peer-${i}`, i);
    awareness.setLocalState({ i });
  });
  const written = await hubs[2].fetch(dataPath(url, "/rest"), { method: "PUT", body: "4" });
  assert.equal(written.status, 204);
  await until(() => peers.every(({ doc }) => doc.getMap("data").size === 5), "all writes everywhere");
  await until(() => peers.every(({ awareness }) => awareness.getStates().size === 4), "all presence states");
  for (const hub of hubs)
    assert.deepEqual(await (await hub.fetch(dataPath(url))).json(), owned.toJSON());

  const heard = new Promise((resolve) => followed.on("event", resolve));
  await alice.sendEvent(url, "ping", 7);
  assert.equal((await within(heard, "event")).value, 7);

  const put = (etag) => hubs[1].fetch(dataPath(url, "/rest"), { method: "PUT", body: "5", headers: { "If-Match": etag } });
  const etag = (await hubs[2].fetch(dataPath(url))).headers.get("ETag");
  assert.deepEqual([(await put(etag)).status, (await put(etag)).status], [204, 412]);
  assert.equal((await hubs[1].fetch(dataPath(unique("missing")))).status, 404);
});

test("rules, invitations, methods, transfers and subdocuments work across hubs", async (t) => {
  for (const i of [0, 1, 2]) {
    const [alice, bob] = [client(t, hubs[i], `alice${i}`), client(t, hubs[(i + 1) % 3], `bob${i}`)];
    const url = unique("book");
    const page = `yjs://local/page-${i}`;
    // The third hub owns the page, because a client of it was there first.
    (await joinRoom(hubs[(i + 2) % 3], `page-${i}`)).close();
    const book = await alice.create(url, {}, { access: "private" });
    book.doc.getMap("pages").set("first", new Y.Doc({ guid: `page-${i}` }));
    await book.flush();
    await until(async () => (await alice.list(page)).length === 1, "the subdocument");
    for (const closed of [url, page]) await assert.rejects(bob.subscribe(closed), { code: 403 });

    const invited = bob.once("invitation");
    await alice.invite(url, bob.identity);
    assert.equal((await within(invited, "invitation")).url, url);
    const later = client(t, hubs[(i + 2) % 3], `bob${i}`);
    assert.equal((await within(later.once("invitation"), "waiting invitation")).url, url);
    await bob.subscribe(page);

    book.handle("execute:double", ({ value }) => 2 * value);
    await alice.read(url);
    assert.equal(await client(t, hubs[(i + 1) % 3], `alice${i}`).execute(url, "double", 21), 42);

    const offered = bob.once("offer");
    await alice.transfer(url, bob.identity);
    await within(offered, "offer");
    await bob.takeOver(url);
    await until(async () => (await bob.describe(page)).owner === bob.identity, "the page's new owner");
  }
});

test("a REST import or event through any hub reaches a subscriber, whose own edit stays", async (t) => {
  const object = await client(t, hubs[0], "alice").create(unique(), { list: [] }, { access: "open" });
  const post = (hub, path, body) => hub.fetch(`/api/v1/objects/${encodeURIComponent(object.url)}/${path}`, { method: "POST", body });
  for (const [n, hub] of hubs.entries()) {
    const doc = new Y.Doc();
    doc.getMap("data").set(`imported${n}`, n);
    object.value.list.push(n);
    assert.equal((await post(hub, "update?identity=hyperty://example.org/rest", Y.encodeStateAsUpdate(doc))).status, 204);
    const heard = object.once("event");
    assert.equal((await post(hub, "event/ping?identity=hyperty://example.org/rest", String(n))).status, 204);
    assert.deepEqual(await within(heard, "the event"), { name: "ping", value: n, by: "hyperty://example.org/rest" });
  }
  await object.flush();
  assert.deepEqual(object.toJSON(), { list: [0, 1, 2], imported0: 0, imported1: 1, imported2: 2 });
});

test("every hub lists the stored and the volatile objects of all hubs", async (t) => {
  const readable = [];
  for (const [i, hub] of hubs.entries()) {
    const owner = client(t, hub, "alice");
    for (const durable of [false, true]) {
      readable.push(`comm://list.org/${i}-${durable}`);
      await owner.create(readable.at(-1), {}, { access: "open", durable });
      await owner.create(`${readable.at(-1)}-private`, {}, { access: "private", durable });
    }
  }
  await asking(hubs[0]).ok(["delete", readable.pop(), ...as("alice")]);
  for (const hub of hubs)
    assert.deepEqual((await client(t, hub, "bob").list("comm://list.org/*")).map(({ url }) => url), readable);
});

test("an update crosses to another hub once, for 1 subscriber or for 50", async (t) => {
  // A cluster with one object moves none. A move would notify each subscriber.
  const pair = await startHubs(2, named("crowd"));
  const writer = await joinRoom(pair[0], "crowd");
  t.after(writer.close);
  let clock = 0;
  let received = 0;
  const subscribers = [];
  const forwardedFor = async (count) => {
    while (subscribers.length < count) subscribers.push(await joinRoom(pair[1], "crowd", { onUpdate: () => ++received }));
    const before = await pair[0].metric("cluster_forwarded_messages_total");
    for (let i = 0; i < 5; ++i) {
      received = 0;
      writer.update(appendUpdate(7, clock, "list", clock++));
      await until(() => received === count, "the update");
    }
    return (await pair[0].metric("cluster_forwarded_messages_total")) - before;
  };
  t.after(() => subscribers.forEach(({ close }) => close()));
  assert.deepEqual([await forwardedFor(1), await forwardedFor(50)], [5, 5]);
  await stop(...pair);
});

test("a token's grants reach the hub that owns the object", async (t) => {
  const { keyFile, tokenOf } = tokenIssuer();
  const pair = await startHubs(2, ["--auth", keyFile, ...named("tokens")]);
  const owner = new Syncer({ url: pair[0].url, identity: "hyperty://example.org/alice", token: tokenOf("alice"), WebSocket });
  t.after(() => owner.close());
  const url = unique();
  await owner.create(url, { n: 0 }, { access: "open" });
  const status = async (token, options) =>
    (await pair[1].fetch(`/api/v1/objects/${encodeURIComponent(url)}/data/n?token=${token}`, options)).status;
  const put = { method: "PUT", body: "1" };
  assert.equal(await status("forged"), 401);
  assert.equal(await status(tokenOf("bob", "reader")), 200);
  assert.equal(await status(tokenOf("bob", "reader"), put), 403);
  assert.equal(await status(tokenOf("bob"), put), 204);
  await stop(...pair);
});

test("a large, compacted object survives the hand-over of a stopping hub", async (t) => {
  const leaving = await startMember(urlsOf(nats));
  await ready(...hubs, leaving);
  const url = "yjs://local/large";
  const text = randomBytes(1_500_000).toString("hex");
  await client(t, leaving, "alice").create(url, { gone: "soon" }, { access: "open" });
  const alice = client(t, hubs[0], "alice");
  const copy = await alice.subscribe(url);
  const watcher = await client(t, hubs[1], "bob").subscribe(url);
  copy.doc.getMap("data").set("text", text);
  copy.doc.getMap("data").delete("gone");
  await copy.flush();
  await asking(hubs[2]).ok(["compact", url, ...as("alice")]);
  assert.equal(await leaving.metric("cluster_objects_owned"), 1);
  assert.ok((await leaving.metric("cluster_append_seconds_count")) > 10);
  const providers = [yWebsocket(t, hubs[1].url, "large"), hocuspocus(t, hubs[2].url, "large")];
  await until(() => providers.every(({ synced }) => synced), "the providers");

  await stop(leaving);
  // Long before its lease would end, the others know that it has left.
  await until(async () => (await hubs[0].metric("cluster_hubs")) === 3, "the hub to leave", 5000);
  copy.doc.getMap("data").set("after", true);
  await holds(watcher, ({ after }) => after, "the write after the hand-over");
  await until(() => providers.every(({ doc }) => doc.getMap("data").get("after")), "the providers to resume");
  assert.deepEqual(await client(t, hubs[2], "carol").read(url), { text, after: true });
  const takeovers = await Promise.all(hubs.map((hub) => hub.metric("cluster_takeovers_total")));
  assert.deepEqual(takeovers.sort(), [0, 0, 1]);
});

test("backup and restore move objects into a cluster and out of it", async () => {
  const directory = temporaryDirectory();
  const [into, out] = ["in.db", "out.db"].map((name) => join(directory, name));
  const cluster = ["--cluster", urlsOf(nats), ...named("restored")];
  const [url, added] = [unique(), unique()];
  const single = await startHub();
  const { ok, fails } = asking(single);
  await ok(["create", url, "--access", "private", ...as("alice")]);
  await ok(["set", url, "/a", "1", ...as("alice")]);
  await stop(single);
  await ok(["backup", into, "--data", single.data]);
  await fails(["backup", into, ...cluster], /cannot read the cluster "restored"/);
  assert.match(await ok(["restore", into, ...cluster]), /^restored 1 object to the cluster "restored"$/);
  await fails(["restore", into, ...cluster], /has objects, so nothing was restored/);

  const [member] = await startHubs(1, named("restored"));
  await asking(member).fails(["get", url, ...as("bob")], /bob/);
  await asking(member).ok(["set", url, "/b", "2", ...as("alice")]);
  await asking(member).ok(["create", added, ...as("alice")]);
  assert.match(await ok(["backup", out, ...cluster]), /^backed up 2 objects to .*out\.db$/);
  await stop(member);

  const data = temporaryDirectory();
  assert.equal((await run(["restore", out, "--data", data])).status, 0);
  const alone = await startHub({ data });
  assert.deepEqual(await asking(alone).json(["get", url, "--json", ...as("alice")]), { a: 1, b: 2 });
  await stop(alone);
});

test("the demo kills the owner of an object, and the write survives", async () => {
  const { status } = await within(demo.exited, "end of the demo", 2 * RECOVERY);
  assert.equal(status, 0, demo.stderr);
  assert.match(demo.lines.join("\n"), /killed[^]*Hub 3 reads \{"before":"written through hub 2"\}\nThe write survived/);
});
