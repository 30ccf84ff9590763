// Who may do what, from the command line: rules explained, a hub's groups, who comes to an object and whose it is.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { as, asking, run, startHub, temporaryDirectory, unique } from "../support/support.mjs";

const hub = await startHub();
test.after(() => hub.stop());
const { ok, fails, json } = asking(hub);

function file(name, content) {
  const path = join(temporaryDirectory(), name);
  writeFileSync(path, JSON.stringify(content));
  return path;
}

test("who comes to an object, who goes, and whose it is", async () => {
  const url = unique();
  const bob = "hyperty://example.org/bob";
  await ok(["create", url, "--access", "private", "--data", '{"n":1}', ...as("alice")]);
  await fails(["get", url, ...as("bob")], /may not read/);
  await fails(["accept", url, ...as("bob")], /may not subscribe/);
  await ok(["invite", url, bob, ...as("alice")]);
  await ok(["accept", url, ...as("bob")]);
  assert.equal(await ok(["get", url, "/n", ...as("bob")]), "1");
  await ok(["kick", url, bob, "--reason", "be\nkind\u001b[31m", ...as("alice")]);
  await fails(["get", url, ...as("bob")], /was kicked out of .*: be kind/);
  await ok(["access", url, "open", ...as("alice")]);
  await fails(["get", url, ...as("bob")], /be kind/);
  await ok(["invite", url, bob, ...as("alice")]);
  await ok(["transfer", url, bob, ...as("alice")]);
  await fails(["transfer", url, "hyperty://example.org/carol", ...as("alice")], /is already offered to .*bob/);
  assert.equal((await json(["info", url, "--json", ...as("alice")])).owner, "hyperty://example.org/alice");
  await ok(["accept", url, ...as("bob")]);
  assert.equal((await json(["info", url, "--json", ...as("alice")])).owner, bob);
  await fails(["delete", url, ...as("alice")], /may not delete/);
  await fails(["execute", url, "dim", ...as("alice")], /has no connected handler for the method "dim"/);
  assert.equal((await run(["transfer", url, ...as("bob")], hub.env)).status, 2);
});

test("rules that nobody may change again are told of", async () => {
  const url = unique();
  await ok(["create", url]);
  const { status, stderr } = await run(["access", url, file("rules.json", { rules: [] })], hub.env);
  assert.equal(status, 0);
  assert.match(stderr, /^note: these rules lock out all further rule changes/);
});

test("accept fails where nothing is to be accepted", async () => {
  const url = unique();
  await ok(["create", url, ...as("alice")]);
  await ok(["transfer", url, "hyperty://example.org/bob", ...as("alice")]);
  await ok(["transfer", url, "--take-back", ...as("alice")]);
  await fails(["accept", url, ...as("bob")], /not currently offered/);
  await ok(["invite", url, "hyperty://example.org/bob", ...as("alice")]);
  await ok(["accept", url, ...as("bob")]);
});

test("a no is told to whoever asked, and an old owner reads on unless they leave", async () => {
  const url = unique();
  const [bob, carol] = ["hyperty://example.org/bob", "hyperty://example.org/carol"];
  await ok(["create", url, "--access", "private", "--data", '{"n":1}', ...as("alice")]);
  await ok(["transfer", url, bob, ...as("alice")]);
  await ok(["decline", url, "--reason", "no time", ...as("bob")]);
  const told = await json(["info", url, "--json", ...as("alice")]);
  assert.deepEqual(told.declined, [{ by: bob, what: "ownership", reason: "no time" }]);
  assert.match(await ok(["info", url, ...as("alice")]), /^declined +.*no time/m);
  await ok(["transfer", url, bob, ...as("alice")]);
  await ok(["accept", url, ...as("bob")]);
  assert.equal(await ok(["get", url, "/n", ...as("alice")]), "1");
  await ok(["transfer", url, carol, "--leave", ...as("bob")]);
  await ok(["accept", url, ...as("carol")]);
  await fails(["get", url, ...as("bob")], /may not read/);
  await ok(["invite", url, bob, ...as("carol")]);
  await ok(["decline", url, ...as("bob")]);
  await fails(["accept", url, ...as("bob")], /may not subscribe/);
});

const policy = {
  groups: { interns: ["hyperty://example.org/ida", "hyperty://interns.example.org/*"] },
  roles: { editor: ["hyperty://example.org/ida", "hyperty://example.org/eve"] },
  access: { rules: [{ name: "nothing is lost", effect: "deny", actions: "delete", who: "group:interns" }] },
};
const rules = {
  rules: [
    { effect: "allow", actions: ["read", "subscribe"], who: "*" },
    { effect: "allow", actions: ["write", "delete"], who: ["role:editor", "owner"] },
    { name: "interns look", effect: "deny", actions: "write", who: "group:interns" },
    { effect: "allow", actions: "administer", who: "owner" },
  ],
};

test("policy check says which rule decided, and who is in the groups that rules name", async () => {
  const [config, access] = [file("hub.json", policy), file("rules.json", rules)];
  const check = (name, action, ...more) =>
    run(["policy", "check", access, ...as(name), "--action", action, "--object", "comm://a/b", ...more]);
  const ida = await check("ida", "write", "--config", config);
  assert.deepEqual([ida.status, ida.stdout], [1, "deny (interns look)"]);
  assert.match(ida.stderr, /^hyperty:\/\/example\.org\/ida is in group:interns$/m);
  assert.match(ida.stderr, /^hyperty:\/\/example\.org\/ida is in role:editor$/m);
  const eve = await check("eve", "write", "--config", config);
  assert.deepEqual([eve.status, eve.stdout], [0, "allow (rule 2)"]);
  assert.match(eve.stderr, /eve is not in group:interns\n/);
  assert.equal((await check("ida", "delete", "--config", config)).stdout, "deny (hub: nothing is lost)");
  assert.equal((await check("ida", "write")).stdout, "deny (default)");
  assert.equal((await check("ida", "write", "--json")).stdout, '{"allow":false,"rule":"default"}');
  assert.equal((await check("ida", "write", "--role", "editor")).stdout, "allow (rule 2)");
  const granted = async (grant, action) => (await check("eve", action, "--grant", grant)).stdout;
  assert.equal(await granted("comm://a/*=reader", "write"), "deny (grant)");
  assert.equal(await granted("comm://a/*=owner", "write"), "allow (rule 2)");
  assert.equal(await granted("comm://b/*=admin", "read"), "deny (grant)");
  const adds = file("adds.json", { rules: [{ effect: "allow", actions: "add", who: "*", path: "/chat/*" }] });
  const write = ["policy", "check", adds, ...as("eve"), "--action", "write", "--object", "comm://a/b", "--path"];
  assert.equal((await run([...write, "/chat/1"])).status, 0);
  assert.equal((await run([...write, "/chat/1", "--exists"])).status, 1);
  assert.equal((await run([...write.slice(0, 6), "read", ...write.slice(7), "chat"])).status, 2, "no pointer");
  assert.equal((await run([...write.slice(0, 2), "--group", "staff", ...write.slice(2), "/chat/1"])).status, 0);
  const early = file("early.json", { rules: [{ effect: "allow", actions: "read", who: "*", when: { time: { between: ["05:00", "07:00"] } } }] });
  const at = async (time) => (await run(["policy", "check", early, ...as("eve"), "--action", "read", "--object", "comm://a/b", "--at", time])).status;
  assert.deepEqual([await at("2026-11-23T06:00Z"), await at("2026-11-23T06:00:59"), await at("2026-11-23T07:00")], [0, 0, 1]);
  assert.deepEqual([await at("2026-11-23T06:00+02:00"), await at("2026-11-23T06:00:60"), await at("soon")], [2, 2, 2]);
  const invited = ["policy", "check", "private", ...as("eve"), "--action", "read", "--object", "comm://a/b"];
  assert.equal((await run(invited)).stdout, "deny (default)");
  assert.match((await run([...invited, "--invited"])).stdout, /^allow /);
  assert.match((await check("eve", "change", "--path", "/steps/*")).stderr, /replacing one needs "remove" and "add"/);
  const typo = await check("ida", "raed");
  assert.equal(typo.status, 2);
  assert.match(typo.stderr, /^syncline: invalid --action "raed": expected read, subscribe, .*\n$/);
  const bad = await check("ida", "write", "--config", file("bad.json", { group: {} }));
  assert.equal(bad.status, 2);
  assert.match(bad.stderr, /bad\.json: unknown field "group"/);
});

test("policy check says what else a decision depends on: the object's schema, and rules further down", async () => {
  const schema = "https://example.org/board";
  const boards = file("boards.json", { rules: [{ effect: "allow", actions: "read", who: "*", when: { schema: { equals: schema } } }] });
  const read = ["policy", "check", boards, ...as("eve"), "--action", "read", "--object", "comm://a/b"];
  const without = await run(read);
  assert.deepEqual([without.status, without.stdout], [1, "deny (default)"]);
  assert.match(without.stderr, /assuming it has none \(set it with --schema\)/);
  const board = await run([...read, "--schema", schema]);
  assert.deepEqual([board.status, board.stdout], [0, "allow (rule 1)"]);
  assert.doesNotMatch(board.stderr, /--schema/);
  const below = file("below.json", { rules: [{ effect: "allow", actions: "write", who: "*", path: "/a" }, { effect: "deny", actions: "write", who: "*", path: "/a/b" }] });
  const write = ["policy", "check", below, ...as("eve"), "--action", "write", "--object", "comm://a/b", "--path"];
  assert.match((await run([...write, "/a", "--exists"])).stderr, /rules apply below \/a: removing or replacing it/);
  assert.doesNotMatch((await run([...write, "/a/c", "--exists"])).stderr, /rules apply below/);
});

test("a hub's configuration says who is in which group, for the rules of its objects", async () => {
  const own = await startHub({ more: ["--config", file("hub.json", policy)] });
  const { ok, fails } = asking(own);
  const url = unique();
  await ok(["create", url, "--access", file("rules.json", rules), ...as("alice")]);
  await ok(["set", url, "/by", '"eve"', ...as("eve")]);
  await fails(["set", url, "/by", '"ida"', ...as("ida")], /may not write .*: denied by interns look/);
  await fails(["set", url, "/by", '"bob"', ...as("bob")], /may not write/);
  await fails(["delete", url, ...as("ida")], /denied by hub: nothing is lost/);
  assert.equal(await ok(["get", url, "/by", ...as("ida")]), '"eve"');
  await ok(["delete", url, ...as("eve")]);
  await own.stop();
});
