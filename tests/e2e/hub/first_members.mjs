// The option `members` of a new object: in JavaScript, REST and the command.
import assert from "node:assert/strict";
import { join } from "node:path";
import test from "node:test";
import { fileStorage } from "@syncline/client/file-storage";
import { offlineSyncer } from "../support/js_support.mjs";
import { tokenIssuer } from "../support/providers.mjs";
import { as, asking, run, startHub, syncer, temporaryDirectory, unique, within } from "../support/support.mjs";

const hub = await startHub();
const [ann, bob] = [syncer(hub, "ann"), syncer(hub, "bob")];
test.after(() => Promise.all([ann.close(), bob.close()]).then(() => hub.stop()));

const id = (name) => `hyperty://example.org/${name}`;
const TEAM = { "group:eng": "editor", [id("bob")]: "viewer" };
const rolesIn = async (url, reader = ann) => Object.fromEntries((await reader.members(url)).members.map(({ identity, role }) => [identity, role]));

test("the members of an object that was made offline apply after a restart", async (t) => {
  const [path, made, opened] = [join(temporaryDirectory(), "ann.db"), unique(), unique()];
  const settings = { access: "members", members: TEAM, minAppVersion: 1 };
  let device = offlineSyncer(hub, "ann", fileStorage(path), { appVersion: 1 });
  t.after(() => device.close());
  assert.equal((await device.create(made, { title: "Leak" }, settings)).access, "members");
  await device.open(opened, settings);
  await device.close();
  await bob.ping();
  const invitation = bob.once("invitation");
  device = offlineSyncer(hub, "ann", fileStorage(path), { appVersion: 1 });
  await device.goOnline();
  assert.equal((await within(invitation, "the invitation")).from, id("ann"));
  for (const url of [made, opened]) {
    const { epoch, min_app_version } = await ann.describe(url);
    assert.deepEqual([await rolesIn(url), await bob.can(url, "read"), await bob.can(url, "write"), epoch, min_app_version], [TEAM, true, false, 1, 1]);
  }
  await device.removeMember(opened, id("bob"));
  await device.forget(opened);
  await device.open(opened, settings);
  assert.equal(await bob.can(opened, "read"), false);
});

test("one invalid member fails the whole creation", async () => {
  const url = unique();
  for (const members of [{ ...TEAM, [id("cat")]: "chief" }, { "group:": "editor" }, { "no identity": null }, { [id("bob")]: 1 }, [id("bob")], new Map(), "bob", null])
    await assert.rejects(ann.create(url, {}, { access: "members", members }), { code: 400 });
  const groups = Object.fromEntries(Array.from({ length: 1000 }, (_, number) => [`group:${number}`, "viewer"]));
  await assert.rejects(ann.create(url, {}, { members: groups }), { code: 413 });
  await assert.rejects(ann.describe(url), { code: 404 });
});

test("a creation that fails after a time offline is kept as a rejected edit", async (t) => {
  const device = offlineSyncer(hub, "ann", fileStorage(join(temporaryDirectory(), "ann.db")));
  t.after(() => device.close());
  const { url } = await device.create(unique(), { title: "Leak" }, { members: { [id("bob")]: "chief" } });
  const rejection = device.once("rejected");
  await device.goOnline({ flush: false });
  const { error, edit } = await within(rejection, "the rejection");
  assert.deepEqual([error.code, edit.url], [400, url]);
  assert.match(JSON.stringify(edit.writes), /Leak/);
});

test("members need the right to administer, and a group's users get their role", async (t) => {
  const { keyFile, tokenOf } = tokenIssuer();
  const guarded = await startHub({ more: ["--auth", keyFile] });
  const [owner, engineer] = [syncer(guarded, "ann", { token: tokenOf("ann") }), syncer(guarded, "cat", { token: tokenOf("cat", "writer", 600, { groups: ["eng"] }) })];
  t.after(() => Promise.all([owner.close(), engineer.close()]).then(() => guarded.stop()));
  const url = unique();
  const access = { rules: [{ effect: "allow", actions: ["read", "subscribe", "write"], who: "owner" }] };
  await assert.rejects(owner.create(url, {}, { access, members: TEAM }), { code: 403, message: /administer/ });
  await owner.create(url, {}, { access: "members", members: TEAM });
  assert.deepEqual([await engineer.can(url, "write"), (await engineer.list(url)).length], [true, 1]);
});

test("REST and the command take members", async () => {
  const post = (body) => fetch(`http://127.0.0.1:${hub.port}/api/v1/objects?identity=${id("ann")}`, { method: "POST", body: JSON.stringify(body) });
  const [posted, typed] = [unique(), unique()];
  for (const members of [[], "bob", { [id("bob")]: 1 }]) assert.equal((await post({ url: posted, members })).status, 400);
  assert.equal((await post({ url: posted, access: "members", members: TEAM })).status, 201);
  const invalid = await run(["create", typed, "--member", id("bob"), ...as("ann")], hub.env);
  assert.deepEqual([invalid.status, /expected ID=ROLE/.test(invalid.stderr)], [2, true]);
  await asking(hub).ok(["create", typed, "--access", "members", "--member", "group:eng=editor", "--member", `${id("bob")}=viewer`, ...as("ann")]);
  for (const url of [posted, typed]) assert.deepEqual(await rolesIn(url), TEAM);
});
