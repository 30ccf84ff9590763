// The REST routes behind the inspector: subscribers, rules and access checks.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { until } from "../../support/until.mjs";
import { rest, who } from "../support/inspector_support.mjs";
import { tokenIssuer, yWebsocket } from "../support/providers.mjs";
import { run, startHub, temporaryDirectory } from "../support/support.mjs";

const { keyFile, tokenOf } = tokenIssuer();
const directory = temporaryDirectory();
function file(name, content) {
  writeFileSync(join(directory, name), JSON.stringify(content));
  return join(directory, name);
}
const config = file("hub.json", {
  groups: { interns: [who("ida")] },
  access: { rules: [{ name: "interns keep objects", effect: "deny", actions: "delete", who: "group:interns" }] },
});
const hub = await startHub({ more: ["--auth", keyFile, "--config", config, "--threads", "3"] });
test.after(async () => assert.equal((await hub.stop()).status, 0, hub.stderr));

const as = (name, role) => rest(hub, { token: tokenOf(name, role) });
const [alice, bob, carol] = ["alice", "bob", "carol"].map((name) => as(name));

const CHAT = {
  rules: [
    { effect: "allow", actions: ["read", "subscribe", "presence"], who: "*" },
    { effect: "allow", actions: ["write", "administer", "delete"], who: "owner" },
    { name: "posting", effect: "allow", actions: "add", who: "subscriber", path: "/messages/*" },
    { name: "own posts", effect: "allow", actions: ["change", "remove"], who: "creator", path: "/messages/*" },
    { name: "editors", effect: "allow", actions: "change", who: "role:editor", path: "/title" },
  ],
};
await alice.create("chat", { title: "Chat", messages: [{ text: "first" }] }, CHAT);
await bob.ok("PUT", "chat", "data/messages/-", { text: "second" });

/** The decision about one action, as [allow, rule]. */
async function decision(caller, question) {
  const { decisions } = await caller.ok("POST", "chat", "check", question);
  assert.equal(decisions.length, 1);
  return [decisions[0].allow, decisions[0].rule];
}

test("a preset is expanded into rules that have the names of its decisions", async () => {
  await alice.create("preset", {}, "open");
  const { combine, rules } = await bob.ok("GET", "preset", "rules");
  assert.equal(combine, "deny-overrides");
  assert.deepEqual(
    rules.map(({ name }) => name),
    ["open: rule 1", "open: rule 2", "open: rule 3"],
  );
  const { decisions } = await bob.ok("POST", "preset", "check", { action: "write", path: "/a" });
  assert.equal(decisions[0].rule, "open: rule 3");
  await alice.ok("PUT", "preset", "access", { combine, rules });
});

test("with tokens, only an admin lists the hub-wide rules", async () => {
  const { rules } = await as("carol", "admin").ok("GET", "chat", "rules?scope=hub");
  assert.deepEqual(rules.map(({ name }) => name), ["interns keep objects"]);
  for (const caller of [alice, bob, as("carol", "owner")]) {
    const response = await caller.send("GET", "chat", "rules?scope=hub");
    assert.equal(response.status, 403);
    assert.match((await response.json()).error.message, /needs the grant admin/);
  }
  assert.equal((await rest(hub).send("GET", "chat", "rules?scope=hub")).status, 401);
  assert.equal((await alice.send("GET", "chat", "rules?scope=all")).status, 400);
});

test("a tenant's administrator does not see the hub-wide rules that name others", async (t) => {
  const deny = (name, subject, more) => ({ name, effect: "deny", actions: "write", who: subject, ...more });
  const rules = [
    deny("audit", "*", { path: "/audit" }),
    deny("own group", "group:acme", { path: "/price" }),
    deny("globex has not paid", who("gina")),
    deny("globex's group", ["group:acme", "group:globex"], { path: "/plan" }),
    deny("globex's domain", "*", { when: { domain: "globex.example" } }),
    deny("globex's flag", who("gus"), { when: { "at:/open": true } }),
  ];
  const tenants = await startHub({ more: ["--auth", keyFile, "--config", file("tenants.json", { access: { version: 2, rules } })] });
  t.after(() => tenants.stop());
  const caller = (object, role) => rest(tenants, { token: tokenOf("adam", role, 600, { grants: [{ object, role }], groups: ["acme"] }) });
  const [admin, owner, operator] = [caller("yjs://local/acme-*", "admin"), caller("yjs://local/acme-*", "owner"), caller("**", "admin")];
  await admin.create("acme-plan", { open: true });
  const names = async (one) => (await one.ok("GET", "acme-plan", "rules?scope=hub")).rules.map(({ name }) => name);
  assert.deepEqual(await names(admin), ["audit", "own group"]);
  assert.equal((await names(operator)).length, rules.length);

  for (const question of [{ identity: who("gina") }, { identity: who("gus") }, { identity: "hyperty://globex.example/x" }, { groups: ["globex"], path: "/plan" }]) {
    const check = async (one) => (await one.ok("POST", "acme-plan", "check", { action: "write", path: "/a", ...question })).decisions[0];
    assert.match((await check(operator)).rule, /^hub: globex/);
    for (const decision of [await check(admin), await check(owner)]) {
      assert.deepEqual([decision.allow, decision.rule], [false, "hub: a hidden rule"]);
      assert.doesNotMatch(JSON.stringify(decision), /hub: globex/);
    }
  }
});

test("a check finds the node and its creator, and agrees with the write itself", async () => {
  const own = await bob.ok("POST", "chat", "check", { action: "change", path: "/messages/1" });
  assert.deepEqual([own.node, own.exists, own.creator], ["/messages/*", true, who("bob")]);
  let count = 0;
  for (const caller of [alice, bob, carol, as("bob", "reader"), as("carol", "owner"), as("carol", "admin")]) {
    for (const path of ["/title", "/new", "/messages/-", "/messages/0/text", "/messages/1/text", "/messages/1/more"]) {
      const { decisions } = await caller.ok("POST", "chat", "check", { action: "write", path });
      const written = await caller.send("PUT", "chat", `data${path}`, String(++count));
      assert.equal(written.status, decisions[0].allow ? 204 : 403, decisions[0].message);
    }
  }
});

test("without an action, every action is decided", async () => {
  const { decisions } = await bob.ok("POST", "chat", "check", { path: "/messages/0" });
  const allowed = decisions.filter(({ allow }) => allow).map(({ action }) => action);
  assert.deepEqual(allowed, ["read", "subscribe", "add", "presence"]);
  const { message } = decisions.find(({ action }) => action === "remove");
  assert.equal(
    message,
    `${who("bob")} may not remove /messages/* of yjs://local/chat: no rule of the object allows it`,
  );
});

test("the route and `policy check` give the same answer", async () => {
  const question = ["--object", "chat", "--identity", who("ida"), "--action", "delete", "--config", config, "--json"];
  const { allow, rule } = JSON.parse((await run(["policy", "check", file("chat.json", CHAT), ...question])).stdout);
  assert.equal(rule, "hub: interns keep objects");
  assert.deepEqual(await decision(alice, { identity: who("ida"), action: "delete" }), [allow, rule]);
});

test("only a caller that may administer asks about another identity or token", async () => {
  const title = { identity: who("bob"), action: "change", path: "/title" };
  assert.deepEqual(await decision(alice, title), [false, "default"]);
  assert.deepEqual(await decision(alice, { ...title, roles: ["editor"] }), [true, "editors"]);
  assert.deepEqual(await decision(alice, { ...title, roles: ["editor"], grant: "reader" }), [false, "grant"]);
  assert.deepEqual(await decision(bob, title), [false, "default"]);
  assert.equal((await carol.send("POST", "chat", "check", title)).status, 403);
  assert.equal((await bob.send("POST", "chat", "check", { ...title, roles: ["editor"] })).status, 403);
  await alice.ok("POST", "chat", "kick", { identity: who("eve") });
  assert.deepEqual(await decision(alice, { identity: who("eve"), action: "read" }), [false, "kicked"]);
});

test("only a caller that may administer sees the sessions of others", async (t) => {
  const provider = yWebsocket(t, hub.url, "chat", { token: tokenOf("bob") });
  provider.awareness.setLocalState({ name: "Bob" });
  yWebsocket(t, hub.url, "chat", { token: tokenOf("carol", "reader") });
  const list = (caller) => caller.ok("GET", "chat", "subscribers");
  await until(
    async () => (await list(alice)).count === 2 && (await list(bob)).subscribers[0].client,
    "two subscribers",
  );
  const own = {
    identity: who("bob"),
    protocol: "yjs",
    may_write: "paths",
    congested: false,
    client: provider.doc.clientID,
  };
  assert.deepEqual(await list(bob), { count: 2, all: false, subscribers: [own] });
  const { all, subscribers } = await list(alice);
  assert.ok(all);
  assert.deepEqual(subscribers.map(({ identity, may_write }) => [identity, may_write]).sort(), [
    [who("bob"), "paths"],
    [who("carol"), "none"],
  ]);
});

test("the routes need the right to read, and create nothing", async () => {
  await alice.create("secret", {}, "private");
  for (const [method, action] of [
    ["GET", "subscribers"],
    ["GET", "rules"],
    ["POST", "check"],
  ]) {
    assert.equal((await bob.send(method, "secret", action)).status, 403);
    assert.equal((await rest(hub).send(method, "chat", action)).status, 401);
    assert.equal((await alice.send(method, "missing", action)).status, 404);
  }
  const before = (await alice.ok("GET", "chat")).roots;
  await alice.ok("POST", "chat", "check", { root: "other", path: "/a/0" });
  assert.deepEqual((await alice.ok("GET", "chat")).roots, before);
});

test("an invalid check names its fault", async () => {
  for (const [question, message] of [
    [{ action: "raed" }, /invalid action "raed": expected read, /],
    [{ path: "title" }, /must start with "\/"/],
    [{ path: "/a".repeat(3000) }, /"path": expected a string of at most/],
    [{ identity: "bob" }, /invalid identity "bob"/],
    [{ grant: "boss" }, /"grant": expected reader, /],
    [{ groups: "staff" }, /"groups": expected an array/],
    [{ who: "bob" }, /unknown field "who"/],
  ]) {
    const response = await alice.send("POST", "chat", "check", question);
    assert.equal(response.status, 400);
    assert.match((await response.json()).error.message, message);
  }
});
