// Roles and the revert of a part: JavaScript, React, REST and a Yjs provider on a real hub.
import assert from "node:assert/strict";
import test from "node:test";
import { UndoHistory, indexedDbStorage, liveText } from "@syncline/client";
import "fake-indexeddb/auto";
import { WebSocket } from "ws";
import * as Y from "yjs";
import { until } from "../../support/until.mjs";
import { writeTemporary } from "../support/identity_provider.mjs";
import { rest, who } from "../support/inspector_support.mjs";
import { offlineSyncer } from "../support/js_support.mjs";
import { tokenIssuer, yWebsocket } from "../support/providers.mjs";
import { React, hooks, mount } from "../support/react_support.mjs";
import { releasedClient, skip } from "../support/released_client.mjs";
import { startHub, syncer, unique } from "../support/support.mjs";

const [BOB, CAROL] = [who("bob"), who("carol")];
const config = writeTemporary({ history: ["**"], roles: { editor: [CAROL] } });
const hub = await startHub({ more: ["--config", config] });
const [ann, bob, carol] = ["ann", "bob", "carol"].map((name) => syncer(hub, name));
const api = rest(hub, { identity: who("ann") });
test.after(async () => {
  await Promise.all([ann, bob, carol].map((client) => client.close()));
  assert.equal((await hub.stop()).status, 0, hub.stderr);
});

const DENIED = { code: 403 };
const BOBS_ROUTE = `members/${encodeURIComponent(BOB)}`;
const READ = ["read", "subscribe"];
const allow = (actions, who, path) => ({ effect: "allow", actions, who, ...(path && { path }) });
const rules = (...more) => ({
  version: 2,
  rules: [allow([...READ, "write", "invite", "administer"], "owner"), ...more],
});
const BY_PATH = rules(
  allow(READ, "invited"),
  allow("write", "member:editor", "/title"),
  allow("write", "member:commenter", "/note"),
);

/** Ann's object, in which Bob has `role` if it is given. */
async function newDoc(role, access = "members", content = { title: "Plan", note: "" }) {
  const object = await ann.create(unique(), content, { access });
  if (role) await ann.setMember(object.url, BOB, role);
  return object;
}
const set = (client, url, pointer, value) => client.edit(url, [{ op: "set", pointer, value }]);
const rolesOf = async (url) => (await ann.members(url)).members.map(({ role }) => role);
const mayWrite = (copy, expected) => until(() => copy.mayWrite === expected, `"${expected}"`);

test("a removed member has no rights as a creator, and neither has a stranger", async () => {
  const access = rules(allow(READ, "invited"), allow("add", "member:commenter", "/notes/*"), allow(["change", "remove"], "creator", "/notes/*"));
  const { url } = await newDoc("commenter", access, { notes: {} });
  const upload = async (identity) =>
    (await fetch(`${hub.url.replace(/^ws/, "http")}/api/v1/objects/${encodeURIComponent(url)}/files?identity=${identity}`, { method: "POST", body: "bytes" })).status;
  await set(bob, url, "/notes/a", "first");
  await set(bob, url, "/notes/a", "second");
  assert.deepEqual([await upload(BOB), await upload(CAROL)], [201, 403]);
  await ann.removeMember(url, BOB);
  await assert.rejects(set(bob, url, "/notes/a", "third"), DENIED);
  assert.equal(await upload(BOB), 403);
});

test("a role that the rules do not name gets 400, or a warning if they drop it later", async () => {
  const { url } = await newDoc("commenter", BY_PATH);
  await assert.rejects(ann.setMember(url, BOB, "comenter"), { code: 400, message: /unknown role "comenter"/ });
  assert.deepEqual(await rolesOf(url), ["commenter"]);
  assert.equal((await ann.describe(url)).warnings, undefined);
  await ann.setAccess(url, "private");
  assert.match((await ann.describe(url)).warnings.join(), /member:commenter/);
  await ann.setMember(url, BOB, "editor");
  assert.match((await ann.describe(url)).warnings.join(), /member:editor.*the preset "members"/);
});

test("members and kicks are listed, and removeMember lifts no ban", async () => {
  const { url } = await newDoc("editor");
  await ann.setMember(url, CAROL, "editor");
  await ann.kick(url, CAROL, "spam");
  await ann.removeMember(url, CAROL);
  await ann.invite(url, BOB);
  const members = [{ identity: BOB, role: "editor" }];
  const kicked = [{ identity: CAROL, reason: "spam" }];
  assert.deepEqual(await ann.members(url), { members, kicked });
  assert.deepEqual(await bob.members(url), { members, kicked: null });
  await assert.rejects(carol.members(url), DENIED);
  assert.equal(await carol.can(url, "read"), false);
  await ann.setMember(url, CAROL, null);
  assert.deepEqual(await rolesOf(url), ["editor", null]);
  assert.deepEqual([await carol.can(url, "read"), await carol.can(url, "write")], [true, false]);
});

test("invalid roles, identities, actions and paths get 400", async () => {
  const { url } = await newDoc("viewer");
  for (const role of ["editr", "owner", "Editor", "", "e".repeat(33), 1, ["editor"], undefined]) {
    await assert.rejects(ann.setMember(url, BOB, role), { code: 400, message: /role/ });
    assert.equal((await api.send("PUT", url, BOBS_ROUTE, { role })).status, 400);
  }
  for (const identity of ["", "hyperty://local/anonymous", undefined])
    await assert.rejects(ann.setMember(url, identity, "viewer"), { code: 400 });
  for (const question of [[], [""], ["wrote"], ["write", "title"]])
    await assert.rejects(bob.can(url, ...question), { code: 400 });
  await assert.rejects(bob.can(unique(), "read"), { code: 404 });
  assert.deepEqual(await rolesOf(url), ["viewer"]);
});

test("an open copy follows each change by REST", async () => {
  const { url } = await newDoc("viewer");
  const copy = await bob.subscribe(url);
  assert.throws(() => (copy.value.title = "Early"), DENIED);
  await api.ok("PUT", url, BOBS_ROUTE, { role: "editor" });
  await mayWrite(copy, "all");
  copy.value.title = "Bob's";
  await copy.flush();
  await api.ok("PUT", url, BOBS_ROUTE, { role: null });
  await mayWrite(copy, "none");
  assert.deepEqual((await api.ok("GET", url)).members, [{ identity: BOB, role: null }]);
  await api.ok("DELETE", url, BOBS_ROUTE);
  await until(() => copy.ended?.reason === "denied", "the end");
  assert.equal(await ann.read(url, "/title"), "Bob's");
});

for (const moment of ["online", "offline"]) {
  test(`a member that is removed while ${moment} stores that it may not write`, async (t) => {
    const { url } = await newDoc("editor");
    let client, copy;
    t.after(() => client.close());
    const reload = async () => {
      await client?.close();
      client = offlineSyncer(hub, "bob", indexedDbStorage(url));
      if (!copy) await client.goOnline();
      copy = await client.subscribe(url);
    };
    await reload();
    if (moment === "offline") await client.goOffline();
    copy.value.title = "Bob's";
    if (moment === "online") await copy.flush();
    await ann.removeMember(url, BOB);
    await client.goOnline().catch((error) => assert.equal(error.code, 403));
    await until(() => copy.ended?.reason === "denied", "the end");
    await reload();
    assert.deepEqual([copy.mayWrite, copy.value.title], ["none", moment === "online" ? "Bob's" : "Plan"]);

    await ann.setMember(url, BOB, "editor");
    await client.goOnline();
    for (const edit of copy.rejected) await client.resume(edit);
    await client.flush();
    assert.deepEqual([await ann.read(url, "/title"), copy.rejected], ["Bob's", []]);
    await reload();
    assert.equal(copy.mayWrite, "all");
  });
}

test("a partial copy and a live list show what the role may read", async (t) => {
  const hidden = { ...allow("read", "member:viewer", "/note"), effect: "deny" };
  const { url } = await newDoc(
    null,
    rules(allow(READ, ["member:editor", "member:viewer"]), hidden),
  );
  const only = ["/note", "/title"];
  const list = await bob.watchList(url, { only });
  t.after(() => list.close());
  const keys = (value = {}) => Object.keys(value).sort().join();
  let copy;
  for (const role of ["viewer", "editor", "viewer", null, "editor"]) {
    const expected = { viewer: "title", editor: "note,title" }[role] ?? "";
    await ann.setMember(url, BOB, role);
    if (!copy || (expected && copy.ended)) copy = await bob.subscribe(url, { only });
    await until(() => (copy.ended ? "" : keys(copy.value)) === expected, `the copy of a ${role}`);
    await until(() => keys(list.entries[0]?.value) === expected, `the list of a ${role}`);
  }
  await ann.removeMember(url, BOB);
  await until(() => list.entries.length === 0, "an empty list");
});

test("no member can raise a role, even with the right to invite", async () => {
  const inviting = rules(allow([...READ, "invite"], "invited"), allow("write", "member:editor"));
  const bobs = rest(hub, { identity: BOB });
  for (const [role, access] of [["viewer"], ["editor"], ["viewer", inviting]]) {
    const { url } = await newDoc(role, access);
    for (const identity of [BOB, CAROL])
      await assert.rejects(bob.setMember(url, identity, "editor"), DENIED);
    await assert.rejects(bob.removeMember(url, CAROL), DENIED);
    await assert.rejects(bob.setAccess(url, "open"), DENIED);
    assert.equal((await bobs.send("PUT", url, BOBS_ROUTE, { role: "editor" })).status, 403);
    assert.equal((await bobs.send("DELETE", url, `members/${encodeURIComponent(CAROL)}`)).status, 403);
    if (access) await bob.invite(url, BOB);
    assert.deepEqual(await rolesOf(url), [role]);
  }
});

test("member: and role: never match each other", async () => {
  const { url } = await newDoc(
    "editor",
    rules(
      allow(READ, "*"),
      allow("write", "member:editor", "/title"),
      allow("write", "role:editor", "/note"),
    ),
  );
  await ann.invite(url, CAROL);
  for (const [client, own, other] of [
    [bob, "/title", "/note"],
    [carol, "/note", "/title"],
  ]) {
    await set(client, url, own, "mine");
    await assert.rejects(set(client, url, other, "theirs"), DENIED);
    assert.equal(await client.can(url, "write", own), true);
    assert.equal(await client.can(url, "write", other), false);
  }
});

test("undo and revert do not restore a role", async () => {
  const doc = await newDoc("editor");
  const history = new UndoHistory(doc);
  await set(bob, doc.url, "/note", "Bob's");
  const { last } = await ann.history(doc.url);
  doc.value.title = "Plan B";
  await ann.setMember(doc.url, BOB, "viewer");
  history.undo();
  assert.equal(doc.value.title, "Plan");
  await doc.flush();
  await set(ann, doc.url, "/note", "Ann's");
  await ann.revert(doc.url, last);
  assert.deepEqual(
    [await bob.read(doc.url, "/note"), await rolesOf(doc.url)],
    ["Bob's", ["viewer"]],
  );
  await assert.rejects(bob.revert(doc.url, 1, { only: ["/note"] }), DENIED);
});

test("a Yjs provider follows its role", async (t) => {
  const { keyFile, tokenOf } = tokenIssuer();
  const secured = await startHub({ more: ["--auth", keyFile] });
  const owner = syncer(secured, "ann", { token: tokenOf("ann") });
  t.after(() => owner.close().then(() => secured.stop()));
  const doc = await owner.create("plan", { title: "Plan" }, { access: "members" });
  await owner.setMember("plan", BOB, "viewer");
  const provider = yWebsocket(t, secured.url, "plan", { token: tokenOf("bob") });
  await until(() => provider.synced, "the content");
  await owner.setMember("plan", BOB, "editor");
  provider.doc.getMap("data").set("title", "Editor's");
  await until(() => doc.value.title === "Editor's", "the edit");
  await owner.setMember("plan", BOB, "viewer");
  provider.doc.getMap("data").set("title", "Viewer's");
  await until(() => provider.closes.includes(4403), "the rejection");
  const reader = yWebsocket(t, secured.url, "plan", { token: tokenOf("bob") });
  await until(() => reader.synced, "the content");
  await owner.removeMember("plan", BOB);
  await until(() => reader.closes.includes(4403), "the close");
  assert.equal(await owner.read("plan", "/title"), "Editor's");
});

for (const name of ["this", "a released"]) {
  test(
    `${name} client leaves the preset and member: to the hub`,
    { skip: name !== "this" && skip },
    async (t) => {
      const { Syncer } = await (name === "this" ? import("@syncline/client") : releasedClient());
      const client = new Syncer({ url: hub.url, identity: BOB, WebSocket });
      t.after(() => client.close());
      assert.equal((await client.create(unique(), {}, { access: "members" })).access, "members");
      const { url } = await newDoc("viewer");
      const copy = await client.subscribe(url);
      copy.on("rejected", () => {});
      assert.throws(() => (copy.value.title = "Viewer's"), DENIED);
      await ann.setMember(url, BOB, "editor");
      await mayWrite(copy, "all");
      copy.value.title = "Editor's";
      await copy.flush();
      await ann.setAccess(url, BY_PATH);
      await ann.setMember(url, BOB, "commenter");
      await mayWrite(copy, "paths");
      for (const key of ["title", "note"]) copy.transact(() => (copy.value[key] = "Commenter's"));
      await copy.flush();
      assert.deepEqual(await ann.read(url), { title: "Editor's", note: "Commenter's" });
      assert.equal(copy.rejected.length, 1);
    },
  );
}

// ---- Pages ----

function Page({ client, url, options }) {
  const { object, error } = hooks.useObject(client, url, options);
  const title = hooks.useValue(object?.value)?.title;
  const can = hooks.useCan(object, "write", "/title");
  const { members } = hooks.useMembers(object);
  return `${error?.reason ?? title},${can},${members.map(({ role }) => role)}`;
}

/** Mounts a page on a new device of Bob. */
async function openPage(t, url, { storage, online = true, options } = {}) {
  const client = offlineSyncer(hub, "bob", storage);
  if (online) await client.goOnline();
  const page = mount(t, React.createElement(Page, { client, url, options }));
  t.after(() => client.close());
  return { ...page, client };
}

for (const stored of [false, true]) {
  const kind = stored ? "a page with a storage" : "a page";
  const setup = () => (stored ? { storage: indexedDbStorage(unique()), options: {} } : {});

  test(`${kind} opens whenever the object is shared, in each tab`, async (t) => {
    const { url } = await newDoc();
    const tab = () => openPage(t, url, stored ? { storage: indexedDbStorage(url) } : {});
    const pages = [await tab(), await tab()];
    for (const [step, text] of [
      [() => {}, "denied,false,"],
      [() => ann.setMember(url, BOB, "viewer"), "Plan,false,viewer"],
      [() => ann.removeMember(url, BOB), "denied,false,"],
      [() => ann.setMember(url, BOB, "editor"), "Plan,true,editor"],
      [() => ann.kick(url, BOB), "kicked,false,"],
      [() => ann.invite(url, BOB), "Plan,false,"],
      [
        () => Promise.all([ann.kick(url, BOB), ann.setMember(url, BOB, "editor")]),
        "Plan,true,editor",
      ],
      [() => ann.removeMember(url, BOB), "denied,false,"],
      [() => ann.setAccess(url, "open"), "Plan,true,"],
    ]) {
      await step();
      for (const page of pages) await page.shows(text);
    }
  });

  test(`${kind} catches up on what was shared and accepted while it was offline`, async (t) => {
    const { url } = await newDoc(null, BY_PATH);
    const { client, shows } = await openPage(t, url, setup());
    await shows("denied,false,");
    for (const role of ["editor", "commenter"]) {
      await client.goOffline();
      await ann.setMember(url, BOB, role);
      await bob.subscribe(url);
      await client.goOnline();
      await shows(`Plan,${role === "editor"},${role}`);
    }
    await ann.setMember(url, BOB, "editor");
    await shows("Plan,true,editor");
  });
}

test("the hooks ask once an object that was created offline has reached the hub", async (t) => {
  const options = { initial: { title: "Plan" }, access: "members", invite: [CAROL, who("ann")] };
  const storage = indexedDbStorage(unique());
  const { client, shows } = await openPage(t, unique(), { storage, online: false, options });
  await shows("Plan,true,");
  await client.goOnline();
  await shows("Plan,true,,");
});

test("a subdocument's page follows the role in its parent", async (t) => {
  const parent = await newDoc();
  parent.doc.getMap("parts").set("first", new Y.Doc({ guid: "chapter" }));
  await parent.flush();
  await set(ann, "chapter", "/title", "One");
  const { shows } = await openPage(t, "chapter");
  await shows("denied,false,");
  for (const role of ["viewer", "editor", "viewer"]) {
    await ann.setMember(parent.url, BOB, role);
    await shows(`One,${role === "editor"},${role}`);
  }
  await ann.removeMember(parent.url, BOB);
  await shows("denied,false,");
});

test("a file link works only while the role may read", async (t) => {
  const doc = await newDoc("viewer", rules(allow(READ, "member:viewer")));
  const file = await doc.upload(new Blob(["text"]));
  function Link() {
    const { url, error } = hooks.useFileUrl(hooks.useObject(bob, doc.url).object, file);
    return url ? "linked" : error?.code;
  }
  const { shows } = mount(t, React.createElement(Link));
  const link = await (await bob.subscribe(doc.url)).fileUrl(file);
  for (const role of ["viewer", null, "viewer"]) {
    await ann.setMember(doc.url, BOB, role);
    assert.equal((await fetch(link)).status, role === "viewer" ? 200 : 403);
    await shows(role === "viewer" ? "linked" : "403");
  }
});

// ---- The revert of a part ----

test("revert restores only its paths, and removes what the version lacked", async () => {
  const first = { a: { x: 1, y: 1 }, "b/c": 1, gone: [1], 7: 1 };
  const { url, value } = await newDoc("editor", "members", first);
  Object.assign(value, { a: { x: 2, y: 2 }, "b/c": 2, added: 2, kept: 2, 7: 2 });
  delete value.gone;
  await ann.flush();
  for (const only of [[], ["/never"]])
    assert.equal((await bob.revert(url, 1, { only })).changed, false);
  await bob.revert(url, 1, { only: ["/a/x", "/b~1c", "/added", "data:/gone", "/7"] });
  assert.deepEqual(await ann.read(url), { ...first, a: { x: 1, y: 2 }, kept: 2 });
  await api.ok("POST", url, "revert", { at: 1, only: ["/a/x", "/a", "/a"] });
  assert.deepEqual(await ann.read(url), { ...first, kept: 2 });
  await bob.revert(url, 1, { only: undefined });
  assert.deepEqual(await ann.read(url), first);
});

test("revert edits a text in place, and reaches other roots", async () => {
  const object = await newDoc(null, "members", { text: liveText("good") });
  const { url, doc } = object;
  const [text, body, meta] = [object.data.get("text"), doc.getText("body"), doc.getMap("meta")];
  const write = (word) => {
    for (const each of [text, body]) each.insert(0, word);
    for (const key of ["a", "b"]) meta.set(key, word);
    return object.flush();
  };
  await write("1");
  const { last } = await ann.history(url);
  const later = doc.getText("later");
  later.insert(0, "new");
  await write("2");
  const state = () => [text, body, meta.get("a"), meta.get("b"), later].join();
  for (const [path, expected] of [
    ["meta:/a", "21good,21,1,2,new"],
    ["/text", "1good,21,1,2,new"],
    ["body:", "1good,1,1,2,new"],
    ["later:", "1good,1,1,2,"],
  ]) {
    await ann.revert(url, last, { only: [path] });
    await until(() => state() === expected, `the revert of ${path}`);
  }
});

test("revert of a part keeps the records of others, and their creators", async () => {
  const access = rules(
    allow([...READ, "history"], "*"),
    allow("write", "member:editor", "/title"),
    allow("write", "creator", "/comments/*"),
  );
  const { url } = await newDoc("editor", access, { title: "Plan", comments: {} });
  await set(bob, url, "/title", "Mistake");
  await set(bob, url, "/comments/b", { text: "Done" });
  await set(carol, url, "/comments/c", { text: "Oops" });
  for (const only of [undefined, ["/title", "/comments"], ["/comments/c"]])
    await assert.rejects(bob.revert(url, 1, { only }), DENIED);
  assert.equal(await ann.read(url, "/title"), "Mistake");
  await bob.revert(url, 1, { only: ["/title", "/comments/b"] });
  await set(carol, url, "/comments/c/text", "Better");
  assert.deepEqual(await ann.read(url), { title: "Plan", comments: { c: { text: "Better" } } });
});

test("a revert with one bad path changes nothing", async () => {
  const content = { n: 1, list: [{ a: 1 }], old: { a: 1 }, text: liveText("a") };
  const { url, value, data } = await newDoc(null, "members", content);
  data.set("whole", { a: 1 });
  await ann.flush();
  const { last: at } = await ann.history(url);
  Object.assign(value, { n: 2, young: { a: 1 } });
  delete value.old;
  await ann.flush();
  for (const [code, paths] of [
    [400, ["/*", "/old/**", "*:/n", "/list/0", "/list/0/a", "/whole/a", "/text/0", "n", 1]],
    [404, ["/old/a", "/young/a", "/never/a"]],
  ]) {
    for (const only of paths.map((path) => ["/n", path])) {
      await assert.rejects(ann.revert(url, at, { only }), { code }, String(only));
      assert.equal((await api.send("POST", url, "revert", { at, only })).status, code);
    }
  }
  for (const options of [{ only: "/n" }, { onyl: ["/n"] }, ["/n"], "/n"])
    await assert.rejects(ann.revert(url, at, options), { code: 400 });
  await assert.rejects(ann.revert(url, 99, { only: ["/n"] }), { reason: "no_version" });
  await ann.setSchema(url, { required: ["young"] });
  await assert.rejects(ann.revert(url, at, { only: ["/n", "/young"] }), { code: 422 });
  assert.equal(await ann.read(url, "/n"), 2);
});
