// Write rules on a real hub: the JavaScript client, the check route and `policy check`.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { until } from "../../support/until.mjs";
import { as, run, startHub, syncer, temporaryDirectory, unique, within } from "../support/support.mjs";

const id = (name) => `hyperty://example.org/${name}`;
const hub = await startHub();
const [owner, bob] = ["owner", "bob"].map((name) => syncer(hub, name));
test.after(async () => {
  await Promise.all([owner.close(), bob.close()]);
  await hub.stop();
});

const rules = (version, ...own) => ({
  version,
  combine: "first-applicable",
  rules: [{ effect: "allow", actions: ["read", "subscribe", "write", "administer"], who: "owner" }, ...own, { effect: "allow", actions: ["read", "subscribe", "write"], who: "*" }],
});
const deny = (path, actions = "write") => ({ effect: "deny", actions, who: "*", path });

/** Returns how Bob's `edit` ends, and what the hub then has. */
async function attempt(initial, access, edit) {
  const { url } = await owner.create(unique(), initial, { access });
  const his = await bob.subscribe(url);
  his.on("rejected", () => {});
  try {
    edit(his.value);
  } catch (error) {
    assert.equal(error.code, 403);
    return ["thrown", await owner.read(url)];
  }
  await within(his.flush().catch(() => {}), "the flush");
  return [his.rejected.length > 0 ? "rejected" : "accepted", await owner.read(url)];
}

test("a forbidden edit does not become a replacement", async () => {
  const initial = { map: { a: { sum: 1 } }, list: [{ id: 1, sum: 1 }] };
  for (const version of [1, 2]) {
    const access = rules(version, deny("/*/*/approved"));
    assert.deepEqual(await attempt(initial, access, ({ map }) => (map.a = { sum: 1, approved: true })), ["thrown", initial]);
    assert.deepEqual(await attempt(initial, access, ({ list }) => (list[0] = { id: 1, sum: 1, approved: true })), ["thrown", initial]);
    assert.deepEqual(await attempt(initial, rules(version, deny("/list/*", "change")), ({ list }) => (list[0] = { id: 1, sum: 2 })), ["thrown", initial]);
    assert.deepEqual(await attempt(initial, rules(version, deny("/list/*", "add")), (value) => (value.list = [...initial.list, { id: 2 }])), ["thrown", initial]);
  }
});

test("a rule looks inside a plain value", async () => {
  const record = { sum: 1, approved: false };
  const initial = { list: [{ $type: "value", value: record }] };
  const access = rules(1, deny("/list/*/approved"));
  assert.deepEqual(await attempt(initial, access, ({ list }) => (list[0].approved = true)), ["rejected", { list: [record] }]);
  assert.deepEqual(await attempt(initial, access, ({ list }) => (list[0].sum = 2)), ["accepted", { list: [{ sum: 2, approved: false }] }]);
});

test("only version 2 judges the members of a new record", async () => {
  const file = ({ list }) => list.push({ approved: true });
  assert.deepEqual(await attempt({ list: [] }, rules(1, deny("/list/*/approved")), file), ["accepted", { list: [{ approved: true }] }]);
  assert.deepEqual(await attempt({ list: [] }, rules(2, deny("/list/*/approved")), file), ["rejected", { list: [] }]);
});

const CHAT = rules(2, { effect: "allow", actions: "add", who: "at:/list/*/author", path: "/list/*" }, deny("/list"));

test("the check route and the command say what at: has read", async () => {
  const { url } = await owner.create(unique(), { list: [] }, { access: CHAT });
  const file = join(temporaryDirectory(), "chat.json");
  writeFileSync(file, JSON.stringify(CHAT));
  for (const author of ["bob", "mia"]) {
    const [value, allow, line] = [{ author: id(author) }, author === "bob", `rule 2 reads at:/list/*/author and finds "${id(author)}"`];
    const body = JSON.stringify({ action: "add", path: "/list/-", value });
    const response = await fetch(`http://127.0.0.1:${hub.port}/api/v1/objects/${encodeURIComponent(url)}/check?identity=${id("bob")}`, { method: "POST", body });
    const [decision] = (await response.json()).decisions;
    assert.deepEqual([decision.allow, decision.data], [allow, [line]]);
    const options = ["--identity", id("bob"), "--object", url, "--action", "add", "--path", "/list/-", "--data", '{"list": []}', "--value", JSON.stringify(value)];
    const { status, stderr } = spawnSync(process.argv[2], ["policy", "check", file, ...options], { encoding: "utf8" });
    assert.deepEqual([status === 0, stderr.includes(line)], [allow, true], stderr);
  }
});

const DROP_BOX = { rules: [{ effect: "allow", actions: ["read", "subscribe"], who: [id("owner"), "invited"] }, { effect: "allow", actions: ["write", "invite"], who: "*" }] };

test("a creator that may not read can create, and can still edit after another user's change", async () => {
  for (const make of [(url) => bob.create(url, { text: "a" }, { access: DROP_BOX }), (url) => bob.open(url, { initial: { text: "a" }, access: DROP_BOX })]) {
    const his = await make(unique());
    await his.flush();
    await owner.edit(his.url, [{ op: "set", pointer: "/note", value: "internal" }]);
    his.value.text = "b";
    await his.flush();
    assert.deepEqual([his.toJSON(), await owner.read(his.url)], [{ text: "b" }, { text: "b", note: "internal" }]);
  }
  const rulesFile = join(temporaryDirectory(), "rules.json");
  writeFileSync(rulesFile, JSON.stringify(DROP_BOX));
  const { status, stderr } = await run(["create", unique(), "--access", rulesFile, ...as("bob")], hub.env);
  assert.equal(status, 0, stderr);
});

test("a creator's copy becomes live once it may read", async () => {
  const his = await bob.create(unique(), { text: "a" }, { access: DROP_BOX });
  await owner.invite(his.url, id("bob"));
  (await owner.subscribe(his.url)).value.note = "shared";
  await until(() => his.value.note === "shared", "the change");
  assert.equal(his.value.text, "a");
});

test("a creator that may not read can edit and attach a file, and receives nothing of others", async () => {
  const his = await bob.create(unique(), { text: "a" }, { access: DROP_BOX });
  his.value.photo = await his.upload(Uint8Array.of(1, 2, 3));
  await his.flush();
  const hers = await owner.subscribe(his.url);
  hers.value.note = "internal";
  await hers.flush();
  his.value.text = "b";
  await his.flush();
  await until(() => hers.value.text === "b", "the second edit");
  assert.equal((await hers.download(hers.value.photo)).size, 3);
  assert.deepEqual([Object.keys(his.value), his.rejected, his.ended], [["text", "photo"], [], null]);
  await assert.rejects(bob.read(his.url), { code: 403 });
});

test("such a creator's edits obey the rules, and end with its right to write", async () => {
  const [reads] = DROP_BOX.rules;
  const manages = { effect: "allow", actions: ["write", "administer"], who: id("owner") };
  const access = { rules: [reads, manages, { effect: "allow", actions: "write", who: "*", path: "/text" }] };
  const forced = await bob.create(unique(), { text: "a" }, { access });
  forced.on("rejected", () => {});
  forced.data.set("verdict", "innocent");
  await assert.rejects(forced.flush(), { code: 403 });
  assert.deepEqual([await owner.read(forced.url), forced.rejected.length], [{ text: "a" }, 1]);

  const his = await bob.create(unique(), { text: "a" }, { access });
  his.value.text = "b";
  await his.flush();
  await Promise.all([within(his.once("ended"), "the end of the copy"), owner.setAccess(his.url, { rules: [reads, manages] })]);
  assert.deepEqual([his.ended.code, await owner.read(his.url)], [403, { text: "b" }]);
});
