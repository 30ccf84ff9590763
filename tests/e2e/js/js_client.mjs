// @syncline/client against a real hub, with native programs on the other side.
import assert from "node:assert/strict";
import test from "node:test";
import * as Y from "yjs";
import { as, holds, run, Running, startHub, syncer, within } from "../support/support.mjs";

const hub = await startHub();
const alice = syncer(hub, "alice");
const bob = syncer(hub, "bob");
test.after(async () => {
  alice.close();
  bob.close();
  assert.equal((await hub.stop()).status, 0, hub.stderr);
});

test("create, subscribe and change in both directions", async () => {
  const url = "comm://example.org/both";
  const mine = await alice.create(url, { title: "Plan", steps: [] }, { access: "open" });
  const theirs = await bob.subscribe(url);
  assert.deepEqual(theirs.toJSON(), { title: "Plan", steps: [] });
  assert.equal(theirs.owner, "hyperty://example.org/alice");

  const heard = theirs.once("changed");
  mine.transact((data) => data.set("title", "Plan B"));
  const [change] = await within(heard, "the change");
  assert.deepEqual(
    { ...change },
    { type: "update", path: ["title"], old: "Plan", new: "Plan B", by: "hyperty://example.org/alice", local: false },
  );
  theirs.transact((data) => data.get("steps").push([new Y.Map([["text", "wood"]])]));
  await holds(mine, ({ steps }) => steps[0]?.text === "wood", "Bob's step");
  await within(mine.flush(), "acknowledgement");
  await within(theirs.flush(), "acknowledgement");
});

test("a native watch prints what JavaScript changes, and the other way round", async () => {
  const url = "comm://example.org/watched";
  const mine = await alice.create(url, { title: "Plan", notes: new Y.Text("a") }, { access: "open" });
  const watch = new Running(["watch", url, ...as("carol")], hub.env);
  // It subscribes at its own pace: write until it says so.
  let n = 0;
  const nudge = setInterval(() => mine.transact((data) => data.set("n", ++n)), 100);
  await watch.until(({ lines }) => lines.length > 0, "a first change");
  clearInterval(nudge);
  mine.transact((data) => data.set("title", "seen"));
  const line = await watch.until(({ lines }) => lines.find((line) => line.includes('"seen"')), "the title");
  const record = JSON.parse(line);
  assert.deepEqual(record.path, ["title"]);
  assert.equal(record.type, "update");
  assert.equal(record.old, "Plan");
  assert.equal(record.new, "seen");
  assert.equal(record.by, "hyperty://example.org/alice");
  assert.equal(record.local, false);
  mine.transact((data) => data.get("notes").insert(1, "bc"));
  const splice = JSON.parse(await watch.until(({ lines }) => lines.find((line) => line.includes("splice")), "a splice"));
  assert.deepEqual([splice.index, splice.inserted], [1, "bc"]);
  await watch.stop("SIGINT");

  const heard = mine.once("changed");
  const set = await run(["set", url, "/title", '"by the shell"', ...as("dave")], hub.env);
  assert.equal(set.status, 0, set.stderr);
  const [change] = await within(heard, "the shell's change");
  assert.equal(change.new, "by the shell");
  assert.equal(change.by, "hyperty://example.org/dave");
});

test("only the owner writes an owner's object, whatever a program forges", async () => {
  const url = "comm://example.org/mine";
  const mine = await alice.create(url, { title: "Plan" });
  const theirs = await bob.subscribe(url);
  assert.equal(theirs.mayWrite, "none");
  assert.throws(() => theirs.transact((data) => data.set("title", "Bob's")), { code: 403 });
  const before = theirs.doc;
  const refused = theirs.once("rejected");
  before.transact(() => before.getMap("data").set("title", "Bob's"));
  const { error } = await within(refused, "the refusal");
  assert.equal(error.code, 403);
  assert.notEqual(error.message, "");
  assert.notEqual(theirs.doc, before);
  assert.deepEqual(theirs.toJSON(), { title: "Plan" });
  mine.transact((data) => data.set("title", "still mine"));
  await holds(theirs, ({ title }) => title === "still mine", "the owner's change after the refusal");
  assert.deepEqual(await bob.read(url), { title: "still mine" });
});

test("a change that is too large for the hub is undone, and the rest goes on", async () => {
  const url = "comm://example.org/large";
  const mine = await alice.create(url, { title: "Plan" }, { access: "open" });
  const refused = mine.once("rejected");
  mine.transact((data) => data.set("title", "x".repeat(17 << 20)));
  mine.transact((data) => data.set("n", 1));
  await within(mine.flush(), "the end of waiting");
  assert.equal((await within(refused, "the refusal")).error.code, 413);
  assert.deepEqual(mine.toJSON(), { title: "Plan", n: 1 });
  assert.deepEqual(await bob.read(url), { title: "Plan", n: 1 });
  await assert.rejects(alice.create(`${url}/2`, { title: "x".repeat(17 << 20) }), { code: 413 });
});

test("an object has its schema, and other access rules when it gets them", async () => {
  const url = "comm://example.org/schema";
  const schema = { type: "object", properties: { n: { type: "number" } } };
  await assert.rejects(alice.create(url, { n: "one" }, { schema }), { code: 422 });
  const mine = await alice.create(url, { n: 1 }, { schema });
  const theirs = await bob.subscribe(url);
  assert.deepEqual([mine.schema, theirs.schema], [schema, schema]);
  const refused = mine.once("rejected");
  mine.transact((data) => data.set("n", "two"));
  assert.equal((await within(refused, "the refusal")).error.code, 422);
  assert.deepEqual(mine.toJSON(), { n: 1 });

  const { epoch } = mine;
  const changed = theirs.once("access");
  await alice.setAccess(url, "open", { ifEpoch: epoch });
  await within(changed, "the new rules");
  assert.equal(theirs.mayWrite, "all");
  await assert.rejects(alice.setAccess(url, "owner", { ifEpoch: epoch }), { code: 409, reason: "epoch" });
  await assert.rejects(bob.setAccess(url, "owner"), { code: 403 });
  await assert.rejects(alice.setAccess(url, "nonsense"), { code: 400 });
});

test("private objects are for the invited", async () => {
  const url = "comm://example.org/secret";
  await alice.create(url, { word: "x" }, { access: "private" });
  await assert.rejects(bob.subscribe(url), ({ code }) => code === 403 || code === 404);
  const invited = bob.once("invitation");
  await alice.invite(url, "hyperty://example.org/bob");
  assert.equal((await within(invited, "the invitation")).url, url);
  assert.deepEqual((await bob.subscribe(url)).toJSON(), { word: "x" });
});

test("an object changes hands, and its owner's program answers", async () => {
  const url = "comm://example.org/handed-over";
  const mine = await alice.create(url, { n: 1 });
  const theirs = await bob.subscribe(url);
  const offers = [bob.once("offer"), alice.once("declined")];
  await alice.transfer(url, bob.identity);
  assert.equal((await within(offers[0], "the offer")).from, alice.identity);
  await bob.decline(url, "ownership", "not now");
  assert.equal((await within(offers[1], "the answer")).reason, "not now");
  await alice.transfer(url, bob.identity);
  const changed = mine.once("access");
  await bob.takeOver(url);
  await within(changed, "the new owner");
  assert.deepEqual([mine.owner, mine.mayWrite, theirs.mayWrite], [bob.identity, "none", "all"]);

  theirs.handle("execute:add", ({ by, value: [a, b] }) => ({ by, sum: a + b }));
  theirs.handle("execute:fail", () => Promise.reject(new Error("it is broken")));
  await bob.sendEvent(url, "handled"); // answered after the hub heard what is handled
  assert.deepEqual(await alice.execute(url, "add", [1, 2]), { by: alice.identity, sum: 3 });
  await assert.rejects(alice.execute(url, "fail"), { code: 403, message: "it is broken" });
  await assert.rejects(alice.execute(url, "nothing"), { code: 503, reason: "no_handler" });
  const shell = await run(["execute", url, "add", "[3,4]", ...as("dave")], hub.env);
  assert.equal(shell.stdout, '{"by":"hyperty://example.org/dave","sum":7}', shell.stderr);
  const rang = mine.once("event");
  assert.equal((await run(["event", url, "rang", "2", ...as("dave")], hub.env)).status, 0);
  assert.deepEqual(await within(rang, "the event"), { name: "rang", value: 2, by: "hyperty://example.org/dave" });
});

test("a no reaches whoever was away, once", async () => {
  const url = "comm://example.org/declined";
  const carol = syncer(hub, "carol");
  await carol.create(url, {}, { access: "private", invite: [bob.identity] });
  carol.close();
  await bob.decline(url, "invitation", "not now");
  const back = syncer(hub, "carol");
  assert.equal((await within(back.once("declined"), "the answer")).reason, "not now");
  assert.deepEqual((await back.describe(url)).declined, [], "the hub knows that she has heard it");
  back.close();
});

test("presence goes round", async () => {
  const url = "comm://example.org/presence";
  const mine = await alice.create(url, {}, { access: "open" });
  mine.awareness.setLocalStateField("user", { name: "Alice" });
  const theirs = await bob.subscribe(url);
  const seen = () => theirs.awareness.getStates().get(mine.doc.clientID)?.user?.name === "Alice";
  await within(
    new Promise((resolve) => {
      theirs.awareness.on("change", () => seen() && resolve());
      if (seen()) resolve();
    }),
    "Alice's presence",
  );
});

test("requests: exists, not found, list, describe, edit, ping", async () => {
  const url = "comm://example.org/requests";
  await alice.create(url, { n: 1 }, { access: "open" });
  await assert.rejects(bob.create(url, {}), { code: 409, reason: "exists" });
  await assert.rejects(bob.subscribe("comm://example.org/nothing"), { code: 404 });
  assert.ok((await bob.list("comm://example.org/*")).some((entry) => entry.url === url));
  assert.equal((await bob.describe(url)).owner, "hyperty://example.org/alice");
  await bob.edit(url, [{ op: "set", pointer: "/n", value: 2 }]);
  assert.deepEqual(await alice.read(url, "/n"), 2);
  assert.ok((await alice.ping()) >= 0);
});

test("delete ends every copy, and the URL is gone", async () => {
  const url = "comm://example.org/ending";
  await alice.create(url, {});
  const theirs = await bob.subscribe(url);
  const deleted = theirs.once("deleted");
  await alice.delete(url);
  assert.equal((await within(deleted, "the end")).code, 410);
  await assert.rejects(bob.subscribe(url), { code: 410 });
});
