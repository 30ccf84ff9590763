// Groups as members, and members that leave: JavaScript, REST, the command and a Yjs provider on a hub with tokens.
import assert from "node:assert/strict";
import test from "node:test";
import * as Y from "yjs";
import { until } from "../../support/until.mjs";
import { startTokenHub, tokenOf } from "../support/links_support.mjs";
import { rest } from "../support/login_support.mjs";
import { yWebsocket } from "../support/providers.mjs";
import { run, temporaryDirectory, within } from "../support/support.mjs";

const who = (name) => `hyperty://example.org/${name}`;
const [ACME, BOB, DENIED] = ["group:acme", who("bob"), { code: 403 }];
const allow = (actions, subjects, path) => ({ effect: "allow", actions, who: subjects, ...(path && { path }) });
const deny = (...given) => ({ ...allow(...given), effect: "deny" });
const rules = (...more) => ({ version: 2, rules: [allow(["read", "subscribe", "write", "administer", "transfer"], "owner"), ...more] });
const rightsOf = async (user, url) => (await Promise.all(["read", "write"].map(async (action) => ((await user.can(url, action)) ? action : [])))).flat();
const rolesOf = async (user, url) => Object.fromEntries((await user.members(url)).members.map(({ identity, role }) => [identity, role]));

/** Bob is in the groups acme and night, by each of these. */
const SOURCES = {
  "a token": { claims: { groups: ["night", "acme"] }, settings: {} },
  "the configuration": { claims: {}, settings: { groups: { acme: [BOB], night: [who("b*")] } } },
};

async function start(t, { claims, settings } = SOURCES["a token"], access = "members", options = {}) {
  const hub = await startTokenHub(t, settings, options);
  const token = tokenOf("bob", claims);
  const [ann, bob, eve] = [tokenOf("ann"), token, tokenOf("eve", { groups: ["other"], roles: ["acme"] })].map((each) => hub.connect(each));
  const plan = await ann.create("plan", { title: "Plan", notes: [] }, { access });
  return { hub, token, ann, bob, eve, plan };
}

for (const [name, source] of Object.entries(SOURCES)) {
  test(`copies, lists and links follow a group from ${name}`, async (t) => {
    const { hub, token, ann, bob, eve, plan } = await start(t, source);
    const photo = await plan.upload(new Blob(["a photo"]));
    const list = await bob.watchList("*", { only: ["/title"] });
    const invitations = [];
    bob.on("invitation", (each) => invitations.push(each));
    await ann.setMember("plan", ACME, "viewer");
    await until(() => list.entries.length === 1, "the entry");
    assert.deepEqual([await rightsOf(bob, "plan"), await rightsOf(eve, "plan"), await eve.list()], [["read"], [], []]);
    assert.deepEqual([await rolesOf(bob, "plan"), (await bob.describe("plan")).invited], [{ [ACME]: "viewer" }, []]);
    const copy = await bob.subscribe("plan");
    const link = await copy.fileUrl(photo);
    assert.equal(await (await fetch(link)).text(), "a photo");
    assert.throws(() => (copy.value.title = "Early"), DENIED);

    await ann.setMember("plan", ACME, "editor");
    await until(() => copy.mayWrite === "all", "the right to write");
    copy.value.title = "Ours";
    await copy.flush();
    assert.equal(await ann.read("plan", "/title"), "Ours");
    const provider = yWebsocket(t, hub.url, "plan", { params: { token } });
    await until(() => provider.synced, "the provider");

    await within(Promise.all([copy.once("ended"), ann.removeMember("plan", ACME)]), "end of the copy");
    await until(() => list.entries.length === 0 && !provider.synced, "the end of the entry and the provider");
    assert.deepEqual([(await fetch(link)).status, await rightsOf(bob, "plan"), await bob.list(), invitations], [403, [], [], []]);
  });

  test(`roles add up, and a kick wins, with groups from ${name}`, async (t) => {
    const access = rules(allow(["read", "subscribe"], "invited"), allow("write", "member:editor"), allow("write", "member:commenter", "/notes"), deny("write", "member:guest", "/title"));
    const { hub, token, ann, bob } = await start(t, source, access);
    const writable = () => Promise.all(["/title", "/notes", "/other"].map((path) => bob.can("plan", "write", path)));
    await ann.setMember("plan", BOB, "commenter");
    assert.deepEqual(await writable(), [false, true, false]);
    await ann.setMember("plan", ACME, "editor");
    assert.deepEqual(await writable(), [true, true, true]);
    await ann.setMember("plan", "group:night", "guest");
    assert.deepEqual(await writable(), [false, true, true]);
    const { body: check } = await rest(hub, token, "POST", "/plan/check", { action: "read" });
    assert.deepEqual([check.member_role, check.group_roles.sort()], ["commenter", ["editor", "guest"]]);

    await ann.kick("plan", BOB);
    await ann.setMember("plan", ACME, "viewer");
    await assert.rejects(bob.read("plan"), { reason: "kicked" });
    await assert.rejects(bob.removeMember("plan", BOB), { reason: "kicked" });
    assert.deepEqual(await bob.list(), []);
  });
}

test("a group outlasts a restart, and follows a reload of the configuration", async (t) => {
  const data = temporaryDirectory();
  const before = await start(t, SOURCES["the configuration"], "members", { data });
  await before.ann.setMember("plan", ACME, "viewer");
  await before.hub.stop();
  const hub = await startTokenHub(t, SOURCES["the configuration"].settings, { data });
  const bob = hub.connect(before.token);
  const [copy, list] = [await bob.subscribe("plan"), await bob.watchList("*")];
  assert.equal(list.entries.length, 1);
  await within(Promise.all([copy.once("ended"), hub.reload({ groups: { acme: [] } })]), "end of the copy");
  await until(() => list.entries.length === 0, "the end of the entry");
});

test("a group gives nothing to the group of that name in another tenant", async (t) => {
  const hub = await startTokenHub(t, { auth: { grants: [{ who: "*", object: "{claim:org}/**", role: "writer" }] } });
  const [ann, bob, eve] = [["ann", "a"], ["bob", "a"], ["eve", "b"]].map(([name, org]) => hub.connect(tokenOf(name, { org, groups: ["acme"] })));
  await ann.create("a/plan", {}, { access: "members" });
  await ann.setMember("a/plan", ACME, "editor");
  assert.deepEqual([(await bob.list()).length, await eve.list()], [1, []]);
  for (const attempt of [eve.read("a/plan"), eve.removeMember("a/plan", who("eve"))]) await assert.rejects(attempt, { code: 404 });
});

test("REST and the command set and remove a group, and let a member leave", async (t) => {
  const { hub, token, ann, bob } = await start(t);
  const command = async (as, ...words) => {
    const { status, stderr } = await run(["member", "plan", ...words], { ...hub.env, SYNCLINE_TOKEN: as });
    assert.equal(status, 0, stderr);
  };
  const name = "group:/R&D/Köln 1";
  const route = (member) => `/plan/members/${encodeURIComponent(member)}`;
  assert.equal((await rest(hub, tokenOf("ann"), "PUT", route(name), { role: "viewer" })).status, 204);
  await command(tokenOf("ann"), ACME, "editor");
  assert.deepEqual(await rolesOf(bob, "plan"), { [name]: "viewer", [ACME]: "editor" });
  assert.equal((await rest(hub, tokenOf("ann"), "DELETE", route(ACME))).status, 204);
  await command(tokenOf("ann"), name, "--remove");
  for (const leave of [() => command(token, BOB, "--remove"), () => rest(hub, token, "DELETE", route(BOB))]) {
    await ann.setMember("plan", BOB, "viewer");
    await leave();
    assert.deepEqual(await rolesOf(ann, "plan"), {});
  }
  assert.equal((await rest(hub, tokenOf("ann"), "PUT", "/plan/members/group:%FF", { role: "viewer" })).status, 400);
});

test("a group has a name, gets no kick or ownership, and is one of at most 100", async (t) => {
  const { ann } = await start(t);
  for (const name of ["group:", `group:${"n".repeat(2000)}`, "role:acme"]) await assert.rejects(ann.setMember("plan", name, "viewer"), { code: 400 });
  await assert.rejects(ann.setMember("plan", ACME, "editr"), { code: 400, message: /unknown role/ });
  for (const call of ["invite", "kick", "transfer"]) await assert.rejects(ann[call]("plan", ACME), { code: 400, message: /a group cannot/ });
  await Promise.all(Array.from({ length: 100 }, (_, n) => ann.setMember("plan", `group:${n}`, "viewer")));
  await assert.rejects(ann.setMember("plan", ACME, "viewer"), { code: 413 });
  await ann.setMember("plan", "group:7", "editor");
  assert.equal((await ann.members("plan")).members.length, 100);
});

test("an offer of ownership ends with the group whose role allowed it", async (t) => {
  const { ann, bob, eve } = await start(t, undefined, rules(allow("transfer", "member:editor")));
  await ann.setMember("plan", ACME, "editor");
  await bob.transfer("plan", who("eve"));
  await ann.removeMember("plan", ACME);
  await assert.rejects(eve.takeOver("plan"), DENIED);
});

test("an offer to oneself ends with the right to make it", async (t) => {
  const { hub, ann, bob } = await start(t, undefined, rules(allow("transfer", "member:editor")));
  await ann.setMember("plan", ACME, "editor");
  await bob.transfer("plan", BOB);
  await assert.rejects(hub.connect(tokenOf("bob")).takeOver("plan"), DENIED);
  await bob.takeOver("plan");
});

test("an offer ends when its sender declines his invitation", async (t) => {
  const { ann, bob, eve } = await start(t, undefined, rules(allow("transfer", "member:editor")));
  await ann.setMember("plan", BOB, "editor");
  await bob.transfer("plan", who("eve"));
  await bob.decline("plan", "invitation");
  await assert.rejects(eve.takeOver("plan"), DENIED);
});

test("an administrator through a group cannot leave either", async (t) => {
  const { ann, bob } = await start(t, undefined, rules(allow("administer", "member:editor")));
  await ann.setMember("plan", ACME, "editor");
  await assert.rejects(bob.removeMember("plan", BOB), { code: 403, message: /only through group:acme/ });
});

test("a member leaves with a reader's token, but removes no other member", async (t) => {
  const { hub, ann } = await start(t, { claims: {}, settings: { auth: { grants: [{ who: "*", object: "**", role: "reader" }, { who: who("ann"), object: "**", role: "writer" }] } } });
  const bob = hub.connect(tokenOf("bob"));
  for (const member of [BOB, who("eve"), "group:other"]) await ann.setMember("plan", member, "editor");
  const [copy, list] = [await bob.subscribe("plan"), await bob.watchList("*")];
  for (const member of [who("eve"), "group:other"]) await assert.rejects(bob.removeMember("plan", member), DENIED);
  await assert.rejects(bob.setMember("plan", BOB, null), DENIED);
  await within(Promise.all([copy.once("ended"), bob.removeMember("plan", BOB)]), "end of the copy");
  await until(() => list.entries.length === 0, "the end of the entry");
  assert.deepEqual(Object.keys(await rolesOf(ann, "plan")), [who("eve"), "group:other"]);
  await assert.rejects(bob.removeMember("plan", BOB), { code: 403, message: /not a member/ });
});

test("leaving fails for a member through a group, and in a subdocument", async (t) => {
  const { ann, bob, plan } = await start(t);
  await ann.setMember("plan", ACME, "viewer");
  await assert.rejects(bob.removeMember("plan", BOB), { code: 403, message: /only through group:acme/ });
  await ann.setMember("plan", BOB, "editor");
  plan.doc.getMap("pages").set("first", new Y.Doc({ guid: "page" }));
  await plan.flush();
  await until(async () => (await ann.list("page")).length === 1, "the subdocument");
  await assert.rejects(bob.removeMember("page", BOB), { code: 403, message: /leave that object/ });
  await bob.removeMember("plan", BOB);
  await until(async () => (await rightsOf(bob, "page")).join() === "read", "the group's role on the page");
});

const EVERYONE = allow(["read", "subscribe", "write"], "*");
for (const [name, subject, isHubWide] of [["its role", "member:muted"], ["its role, in the hub's rules", "member:muted", true], ["all members", "invited"]]) {
  test(`a member cannot shed a denial of ${name}`, async (t) => {
    const denial = deny("write", subject);
    const settings = isHubWide ? { access: { version: 2, rules: [denial] } } : {};
    const { ann, bob } = await start(t, { claims: {}, settings }, isHubWide ? rules(EVERYONE) : rules(EVERYONE, denial));
    const invited = bob.once("invitation");
    await ann.setMember("plan", BOB, subject === "invited" ? null : "muted");
    await within(invited, "invitation");
    if (subject !== "invited") await bob.decline("plan", "invitation");
    await assert.rejects(bob.removeMember("plan", BOB), { code: 403, message: /a rule restricts it/ });
    assert.deepEqual(await rightsOf(bob, "plan"), ["read"]);
    await ann.removeMember("plan", BOB);
    assert.deepEqual(await rightsOf(bob, "plan"), ["read", "write"]);
  });
}

test("declining removes a member whose role is denied only what non-members lack too", async (t) => {
  const { ann, bob } = await start(t, undefined, rules(allow(["read", "subscribe"], "*"), allow("write", "invited"), deny("write", "member:guest", "/title")));
  await ann.setMember("plan", BOB, "guest");
  await bob.decline("plan", "invitation");
  assert.deepEqual(await rolesOf(ann, "plan"), {});
});
