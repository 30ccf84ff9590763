// Writes that the rules forbid by path throw. tests/e2e/js/js_foresight.mjs compares that with a real room.
import assert from "node:assert/strict";
import * as Y from "yjs";
import { toShared } from "../dist/index.js";
import { ALICE, BOARD, BOB, scenario, until } from "./scenario.mjs";

const rule = (effect) => (action, who, path, more) => ({ effect, actions: [action], who: [who], ...(path && { path: [path] }), ...more });
const [allow, deny] = [rule("allow"), rule("deny")];
const SEALED = [allow("write", "*"), deny("write", "*", "/title", { name: "the seal" })];
const retitle = (data) => data.set("title", "Plan B");
const denied = (object, body, rule) => assert.throws(() => object.transact(body), { code: 403, reason: "denied", rule });

/** A board of Alice's under these rules, which Bob follows. */
function under(rules, name, body) {
  scenario(name, async (hub, syncer) => {
    const initial = { title: "Plan", notes: new Y.Text("hello"), steps: [{ text: "old" }] };
    const alice = await syncer(ALICE).create(BOARD, initial, { access: { combine: "deny-overrides", rules } });
    const bobs = syncer(BOB);
    await body({ hub, syncer, alice, bobs, bob: await bobs.subscribe(BOARD) });
  });
}

under(SEALED, "a forbidden write throws with place and rule, also for who has just created the object", ({ alice, bob }) => {
  assert.throws(() => bob.transact(retitle), { message: `${BOB} may not change /title of ${BOARD}: denied by the seal` });
  denied(alice, retitle, "the seal");
});

under(SEALED, "nothing of a forbidden transaction is made, heard or sent, and the next goes on", async ({ hub, alice, bob }) => {
  const before = Y.encodeStateAsUpdate(bob.doc);
  const heard = [];
  bob.on("changed", (changes) => heard.push(changes));
  for (const name of ["update", "subdocs"]) bob.doc.on(name, () => heard.push(name));
  const held = new Y.Map();
  const much = (data) => {
    data.get("notes").insert(2, "x", { bold: true });
    data.get("steps").delete(0);
    data.set("held", held).set("sub", new Y.Doc());
    retitle(data);
  };
  denied(bob, much, "the seal");
  held.set("n", 1);
  assert.deepEqual([Y.encodeStateAsUpdate(bob.doc), heard], [before, []]);
  bob.transact((data) => data.get("steps").insert(1, [held]));
  await until(alice, () => alice.data.get("steps").length === 2);
  assert.deepEqual(alice.toJSON(), { title: "Plan", notes: "hello", steps: [{ text: "old" }, { n: 1 }] });
  assert.equal(hub.count("whole_update"), 1);
});

under(SEALED, "an undo that is taken back leaves the earlier ones working", ({ bob }) => {
  const notes = bob.data.get("notes");
  const manager = new Y.UndoManager(notes, { captureTimeout: 0 });
  bob.transact(() => notes.insert(0, "a"));
  bob.transact(() => notes.delete(0, 1));
  denied(bob, (data) => [manager.undo(), retitle(data)], "the seal");
  bob.doc.transact(() => notes.insert(5, "!"), "not to be undone");
  manager.undo();
  assert.equal(String(notes), "hello!");
});

under(SEALED, "what cuts a character in two cannot be taken back, and is left to the room", ({ bob }) => {
  bob.transact((data) => data.get("notes").insert(0, "😀"));
  bob.transact((data) => [data.get("notes").insert(1, "x"), retitle(data)]);
  assert.equal(bob.pending, 2);
});

under([allow("change", "*", "/title")], "a transaction is judged by what it comes to", ({ bob }) => {
  const remove = (data) => data.delete("title");
  denied(bob, remove, "default");
  bob.transact((data) => [remove(data), retitle(data)]);
  bob.transact(() => [bob.transact(remove), bob.transact(retitle)]);
  bob.transact((data) => data.delete("absent"));
});

under([allow("write", "*"), deny("remove", "*", "/steps/*/text")], "what stands in a node goes with it", ({ bob }) => {
  denied(bob, (data) => data.set("steps", 0), "rule 2");
});

under([allow("write", "creator", "/steps/*")], "entries are their creator's, where that was seen", async ({ alice, bob }) => {
  const add = (data) => data.get("steps").push([toShared({ text: "new" })]);
  const tick = (index) => (data) => data.get("steps").get(index).set("done", true);
  alice.transact(add);
  await until(bob, () => bob.data.get("steps").length === 2);
  bob.transact(add);
  bob.transact(tick(0)); // came without an author
  denied(bob, tick(1), "default");
  bob.transact(tick(2));
});

const UNSURE = [allow("write", "group:staff", "/title"), deny("write", "invited"), deny("write", "*", null, { when: { weekday: { equals: "monday" } } })];
under(UNSURE, "what only the room knows is in the writer's favour", ({ bob }) => {
  bob.transact(retitle);
  denied(bob, (data) => data.set("n", 1), "default");
});

under([allow("write", "owner", "/title")], "a token may make its bearer an owner", async ({ syncer }) => {
  const granting = (role) => `x.${Buffer.from(JSON.stringify({ syncline: { grants: [{ object: "**", role }] } })).toString("base64url")}.x`;
  denied(await syncer(BOB, { token: granting("writer") }).subscribe(BOARD), retitle, "default");
  for (const token of [granting("owner"), "unreadable"]) (await syncer(BOB, { token }).subscribe(BOARD)).transact(retitle);
});

under(SEALED, "rules that are being replaced forbid nothing, nor do any without a connection", async ({ hub, bob, bobs }) => {
  let tell;
  hub.set_access = (session, { request, access }) => {
    session.send({ type: "done", request });
    tell = () => session.send({ type: "changed", channel: bob.channel, epoch: 2, owner: ALICE, access, may_write: "paths" });
  };
  const asked = bobs.setAccess(BOARD, { combine: "deny-overrides", rules: [allow("add", "*")] });
  bob.transact(retitle);
  await asked;
  bob.transact(retitle);
  tell();
  await bob.once("access");
  denied(bob, retitle, "default");
  hub.dropAll();
  await bobs.once("state");
  bob.transact(retitle);
});
