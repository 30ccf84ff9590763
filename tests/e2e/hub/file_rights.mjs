// Who may upload and delete files, and name versions, under rules that read the object.
import assert from "node:assert/strict";
import test from "node:test";
import { objectPath, restClient } from "../support/rest_client.mjs";
import { startHub, unique } from "../support/support.mjs";
import { writeConfig } from "../support/webhook_receiver.mjs";

const [BOB, EVE] = ["bob", "eve"].map((name) => `hyperty://example.org/${name}`);
const allow = (actions, who, more) => ({ effect: "allow", actions, who, ...more });
const deny = (actions, who, more) => ({ effect: "deny", actions, who, ...more });
const hubRules = [deny("write", "at:/suspended"), deny("write", "hyperty://example.org/frozen", { name: "hold" }), deny("write", EVE, { path: "/audit" })];
const more = ["--config", writeConfig({ history: ["**"], access: { version: 2, rules: hubRules } })];
let hub = await startHub({ more });
test.after(() => hub.stop());

const send = (name, method, path, body) => restClient(hub, name).send(method, path, JSON.stringify(body));
const uploads = async (name, path) => (await send(name, "POST", `${path}/files`, "bytes")).status;

async function create(rules, { combine = "first-applicable", data } = {}) {
  const url = unique();
  const access = { version: 2, combine, rules: [allow(["write", "administer"], "owner"), allow(["read", "history"], "*"), ...rules] };
  const response = await send("ann", "POST", "/api/v1/objects", { url, access, data: { bob: [BOB], eve: [EVE], open: false, doc: { by: EVE }, ...data } });
  assert.equal(response.status, 201, await response.text());
  return objectPath(url);
}

const all = allow("write", "*");
const posts = { path: "/posts/*" };
for (const [name, may, rules, options] of [
  ["a list that names him", true, [allow("add", "at:/bob", posts)]],
  ["a list that names another", false, [allow("add", "at:/eve", posts)]],
  ["a missing list", false, [allow("write", "at:/missing")]],
  ["a pointer with *", true, [allow("add", "at:/posts/*/by", posts)]],
  ["a pointer into a value that he can add", true, [allow("write", "at:/lock/by", { path: "/lock" })]],
  ["a pointer into a value that exists", false, [allow("write", "at:/doc/by", { path: "/doc" })]],
  ["a false condition", false, [allow("add", "self", { ...posts, when: { "at:/open": true } })]],
  ["a negated false condition", true, [allow("write", "*", { when: { not: { "at:/open": true } } })]],
  ["a false and an open condition", false, [allow("add", "*", { ...posts, when: { "at:/posts/*/n": 1, "at:/open": true } })]],
  ["a false or an open condition", true, [allow("add", "*", { ...posts, when: { any: [{ new: 1 }, { "at:/open": true }] } })]],
  ["a ban", false, [deny("write", "at:/bob"), all]],
  ["another's ban", true, [deny("write", "at:/eve"), all]],
  ["a ban that comes too late", true, [allow("add", "*", posts), deny("write", "at:/bob")]],
  ["a later ban that overrides", false, [all, deny("write", "at:/bob")], { combine: "deny-overrides" }],
  ["a ban on his only action", false, [deny("add", "at:/bob", posts), allow("add", "*", posts)]],
  ["a ban above his only path", false, [deny("write", "at:/bob", { path: "/posts" }), allow("write", "creator", posts)]],
  ["a ban on one of his paths", true, [deny("write", "at:/bob", { path: "/posts/first" }), allow("write", "*", posts)]],
  ["a ban on one of his actions", true, [deny("remove", "at:/bob"), all]],
  ["a ban on some values", true, [deny("write", "at:/bob", { ...posts, when: { not: { new: 1 } } }), allow("write", "*", posts)]],
  ["a hub-wide ban", false, [all], { data: { suspended: [BOB] } }],
]) {
  test(`under ${name}, Bob may ${may ? "" : "not "}upload and name a version`, async () => {
    const path = await create(rules, options);
    assert.equal(await uploads("bob", path), may ? 201 : 403);
    assert.equal((await send("bob", "PUT", `${path}/history/1`, { name: "draft" })).status, may ? 200 : 403);
  });
}

test("a rule for delete_file decides alone, and without one the right to write does", async () => {
  for (const [rules, name, status] of [
    [[], "bob", 204],
    [[], "ann", 204],
    [[allow("add", EVE, posts)], "eve", 403],
    [[allow("delete_file", EVE)], "eve", 204],
    [[allow("delete_file", EVE)], "bob", 204],
    [[deny("delete_file", "*")], "ann", 403],
    [[deny("delete_file", BOB, { name: "default" })], "bob", 403],
  ]) {
    const path = await create([allow("add", BOB, posts), ...rules]);
    const { file } = await (await send("bob", "POST", `${path}/files`, "bytes")).json();
    const { decisions } = await (await send(name, "POST", `${path}/check`, { action: "delete_file" })).json();
    assert.equal(decisions[0].allow, status === 204 && name !== "bob", "the check is about another's file");
    assert.equal((await send(name, "DELETE", `${path}/files/${file}`)).status, status, `${name}, ${JSON.stringify(rules)}`);
  }
});

test("the rights follow the data, also after a restart", async () => {
  const path = await create([allow("write", "at:/bob"), deny("delete_file", EVE)]);
  const { file } = await (await send("bob", "POST", `${path}/files`, "bytes")).json();
  await send("ann", "PUT", `${path}/data/bob`, [EVE]);
  await hub.stop();
  hub = await startHub({ data: hub.data, more });
  assert.deepEqual([await uploads("eve", path), await uploads("bob", path)], [201, 403]);
  for (const name of ["bob", "eve"]) assert.equal((await send(name, "DELETE", `${path}/files/${file}`)).status, 403);
});

test("a hub-wide rule that denies all writing stops delete_file, also after a restart", async () => {
  const path = await create([allow("delete_file", "*")], { data: { suspended: [BOB] } });
  const { file } = await (await send("ann", "POST", `${path}/files`, "bytes")).json();
  await hub.stop();
  hub = await startHub({ data: hub.data, more });
  // Eve's ban has a path.
  for (const [name, status, rule] of [["bob", 403, "hub: rule 1"], ["frozen", 403, "hub: hold"], ["eve", 204, "rule 3"]]) {
    assert.equal((await send(name, "DELETE", `${path}/files/${file}`)).status, status, name);
    const { decisions } = await (await send(name, "POST", `${path}/check`, { action: "delete_file" })).json();
    assert.deepEqual([decisions[0].allow, decisions[0].rule], [status === 204, rule]);
  }
});
