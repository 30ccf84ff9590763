// Roles through a hub that does not own the object, and in a subdocument that another hub owns.
import assert from "node:assert/strict";
import test from "node:test";
import * as Y from "yjs";
import { until } from "../../support/until.mjs";
import { writeTemporary } from "../support/identity_provider.mjs";
import { NatsServer, ready, RECOVERY, startMember } from "../support/nats.mjs";
import { yWebsocket } from "../support/providers.mjs";
import { restClient } from "../support/rest_client.mjs";
import { killChildren, syncer, within } from "../support/support.mjs";

/** Starts two hubs. `owner` has Ann's object "book"; Ann and Bob are connected to `other`. */
async function startCluster(t) {
  const nats = await new NatsServer().start();
  const clients = [];
  t.after(async () => {
    await Promise.all(clients.map((client) => client.close()));
    killChildren();
    await nats.kill();
  });
  const more = ["--config", writeTemporary({ history: ["**"], groups: { acme: ["hyperty://example.org/bob"] } })];
  const addHub = () => startMember(nats.url, { more });
  const [owner, other] = await Promise.all([addHub(), addHub()]);
  await ready(owner, other);
  await restClient(owner, "ann").send("POST", "/api/v1/objects", JSON.stringify({ url: "book", data: { title: "Plan" }, access: "members" }));
  clients.push(syncer(other, "ann"), syncer(other, "bob"));
  return { owner, other, addHub, ann: clients[0], bob: clients[1] };
}

test("another hub forwards roles and partial reverts, and has the roles after a takeover", async (t) => {
  const { owner, other, ann, bob } = await startCluster(t);
  const rest = restClient(other, "bob");
  await assert.rejects(bob.subscribe("book"), { code: 403 });
  const invited = bob.once("invitation");
  await ann.setMember("book", bob.identity, "viewer");
  await within(invited, "invitation");
  const book = await bob.subscribe("book");
  assert.equal((await rest.set("book", "title", "denied")).status, 403);
  await assert.rejects(bob.setMember("book", bob.identity, "editor"), { code: 403 });

  await within(Promise.all([book.once("access"), ann.setMember("book", bob.identity, "editor")]), "change of access");
  Object.assign(book.value, { title: "Draft", note: "stays" });
  await book.flush();
  await bob.revert("book", 1, { only: ["/title"] });
  assert.deepEqual(await ann.read("book"), { title: "Plan", note: "stays" });
  assert.equal(await other.metric("cluster_objects_owned"), 0);

  await owner.stop("SIGKILL");
  await until(async () => (await rest.set("book", "title", "Final")).ok, "a write after the takeover", RECOVERY);
  assert.deepEqual(await ann.members("book"), { members: [{ identity: bob.identity, role: "editor" }], kicked: [] });
  await within(Promise.all([book.once("ended"), ann.removeMember("book", bob.identity)]), "end of the copy");
});

test("a member leaves through another hub, and its group's role outlasts a takeover", async (t) => {
  const { owner, other, ann, bob } = await startCluster(t);
  const list = await bob.watchList("*");
  await ann.setMember("book", "group:acme", "viewer");
  await until(() => list.entries.length === 1, "the entry");
  await ann.setMember("book", bob.identity, "editor");
  await bob.removeMember("book", bob.identity);
  await owner.stop("SIGKILL");
  await until(async () => (await restClient(other, "bob").set("book", "title", "Mine")).status === 403, "the takeover", RECOVERY);
  const book = await bob.subscribe("book");
  await within(Promise.all([book.once("ended"), ann.removeMember("book", "group:acme")]), "end of the copy");
  await until(() => list.entries.length === 0, "the end of the entry", RECOVERY);
});

for (const member of ["hyperty://example.org/bob", "group:acme"]) test(`a subdocument on another hub follows the role of ${member} in its parent`, async (t) => {
  const { owner, other, addHub, ann, bob } = await startCluster(t);
  await ann.setMember("book", member, "editor");
  // The hub whose client comes first owns the page.
  const provider = yWebsocket(t, other.url, "page", { params: { identity: ann.identity } });
  await until(() => provider.synced, "the provider");
  const book = await ann.subscribe("book");
  book.doc.getMap("pages").set("first", new Y.Doc({ guid: "page" }));
  await book.flush();
  await until(async () => (await ann.list("yjs://local/page")).length === 1, "the subdocument");
  for (const hub of [owner, other]) assert.equal(await hub.metric("cluster_objects_owned"), 1);

  const write = (hub, value) => restClient(hub, "bob").set("page", "text", value);
  assert.ok((await write(owner, "first")).ok);
  for (const role of ["viewer", "editor"]) {
    await ann.setMember("book", member, role);
    await until(async () => (await bob.members("page")).members[0].role === role, `the role ${role} on the page`);
    assert.equal((await write(owner, role)).ok, role === "editor");
  }

  // A hub that loads the page asks the parent's hub for the rights.
  await other.stop("SIGKILL");
  const third = await addHub();
  await ready(third);
  await until(async () => (await write(third, "last")).ok, "a write after the takeover", RECOVERY);
});
