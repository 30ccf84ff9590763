// Roles and partial reverts in the command, and roles in a backup.
import assert from "node:assert/strict";
import { join } from "node:path";
import test from "node:test";
import { writeTemporary } from "../support/identity_provider.mjs";
import { restClient } from "../support/rest_client.mjs";
import { as, asking, run, startHub, temporaryDirectory, unique } from "../support/support.mjs";

const hub = await startHub({ more: ["--config", writeTemporary({ history: ["**"] })] });
test.after(() => hub.stop());
const { ok, fails } = asking(hub);
const ann = (...words) => [...words, ...as("ann")];
const [BOB, CAT, DAN] = ["bob", "cat", "dan"].map((name) => `hyperty://example.org/${name}`);

/** Returns a new object of Ann's. Bob is an editor, Cat a viewer, and Dan is kicked. */
async function share() {
  const url = unique();
  await ok(ann("create", url, "--access", "members", "--data", '{"title":"Plan","tags":["a"]}'));
  await ok(ann("member", url, BOB, "editor"));
  await ok(ann("member", url, CAT, "viewer"));
  await ok(ann("kick", url, DAN, "--reason", "spam"));
  return url;
}

async function writersOf(url, on = hub) {
  const names = ["bob", "cat", "dan"];
  const answers = await Promise.all(names.map((name) => restClient(on, name).set(url, "title", name)));
  return names.filter((_, n) => answers[n].ok);
}

test("member changes and removes a role", async () => {
  const url = await share();
  await fails(["member", url, CAT, "editor", ...as("bob")], /administer/);
  assert.deepEqual(await writersOf(url), ["bob"]);
  for (const each of [CAT, DAN]) await ok(ann("member", url, each, "editor"));
  await ok(ann("member", url, BOB, "--remove"));
  assert.deepEqual(await writersOf(url), ["cat", "dan"]);
  assert.match(await ok(ann("info", url)), /^kicked +none$/m);
});

test("invite with a role points to member", async () => {
  const url = await share();
  for (const role of ["editor", "writer"]) {
    const { status, stderr } = await run(ann("invite", url, DAN, "--role", role), hub.env);
    assert.equal(status, 2);
    assert.match(stderr, /on a hub, use: syncline member/);
  }
});

test("member names what is wrong with its arguments", async () => {
  const url = await share();
  await fails(ann("member", url, BOB, "edtor"), /"edtor".*editor or viewer/);
  assert.match((await run(ann("revert", url, "--at", "1", "--only", ""), hub.env)).stderr, /--only is empty/);
  await fails(ann("member", url, BOB, "owner"), /transfer/);
  for (const more of [[], ["viewer", "--remove"]]) {
    const { status, stderr } = await run(ann("member", url, BOB, ...more), hub.env);
    assert.equal(status, 2);
    assert.match(stderr, /either a role or --remove/);
  }
  assert.deepEqual(await writersOf(url), ["bob"]);
});

test("info lists the members, and shows kicks only to administrators", async () => {
  const url = await share();
  const [hers, his] = [await ok(ann("info", url)), await ok(["info", url, ...as("bob")])];
  for (const text of [hers, his]) assert.match(text, /^members +\S+bob +editor\n +\S+cat +viewer$/m);
  assert.match(hers, /^kicked +\S+dan +"spam"$/m);
  assert.ok(!his.includes(DAN), his);
});

test("revert --only leaves other values and the roles", async () => {
  const [url, rest] = [await share(), restClient(hub, "ann")];
  for (const key of ["title", "added", "comment"]) await rest.set(url, key, "new");
  const revert = (...paths) => ["revert", ...paths.flatMap((path) => ["--only", path]), url, "--at", "1", ...as("bob")];
  await fails(revert("/comment", "/tags/0"), /\/tags is a list/);
  await fails(revert("/missing/x"), /\/missing is missing/);
  assert.match(await ok(revert("/title", "/added")), /^reverted the selected part/);
  assert.match(await ok(revert("/title")), /nothing changed/);
  assert.deepEqual(await rest.read(url), { title: "Plan", tags: ["a"], comment: "new" });
  assert.deepEqual(await writersOf(url), ["bob"]);
});

test("policy check --member decides for a role, which is not the hub's", async () => {
  const allows = async (rules, action, ...more) => {
    const { stdout, stderr } = await run(["policy", "check", rules, ...as("bob"), "--object", "board", "--action", action, ...more]);
    assert.match(stdout, /^(allow|den)/, stderr);
    return stdout.startsWith("allow");
  };
  assert.equal(await allows("members", "write", "--member", "editor"), true);
  assert.equal(await allows("members", "write", "--member", "viewer"), false);
  assert.equal(await allows("members", "read", "--member", "viewer"), true);
  assert.equal(await allows("members", "read"), false);
  const byHubRole = writeTemporary({ rules: [{ effect: "allow", actions: "read", who: "role:editor" }] });
  assert.equal(await allows(byHubRole, "read", "--member", "editor"), false);
});

test("a restored backup has the roles and kicks of its time", async (t) => {
  const [url, backup, data] = [await share(), join(temporaryDirectory(), "backup.db"), temporaryDirectory()];
  assert.equal((await run(["backup", backup, "--data", hub.data])).status, 0);
  await ok(ann("member", url, CAT, "editor"));
  assert.equal((await run(["restore", backup, "--data", data])).status, 0);
  const restored = await startHub({ data });
  t.after(() => restored.stop());
  const { members, kicked } = await asking(restored).json(ann("info", url, "--json"));
  assert.deepEqual(members, [{ identity: BOB, role: "editor" }, { identity: CAT, role: "viewer" }]);
  assert.deepEqual(kicked, [{ identity: DAN, reason: "spam" }]);
  assert.deepEqual(await writersOf(url, restored), ["bob"]);
});
