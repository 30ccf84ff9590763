// A new token takes effect at reconnect(), and useCan remembers its answers offline: JavaScript and React on a real hub.
import assert from "node:assert/strict";
import { createSecretKey, randomBytes } from "node:crypto";
import test from "node:test";
import { indexedDbStorage } from "@syncline/client";
import "fake-indexeddb/auto";
import { memoryStorage } from "../../../clients/js/dist/storage/memory.js";
import { becomes, until } from "../../support/until.mjs";
import { signToken, writeTemporary } from "../support/identity_provider.mjs";
import { offlineSyncer } from "../support/js_support.mjs";
import { configWith } from "../support/login_support.mjs";
import { React, hooks, mount } from "../support/react_support.mjs";
import { startHub, within } from "../support/support.mjs";

const secret = randomBytes(32).toString("base64");
const grants = [
  { who: "*", object: "comm://open/**", role: "writer" },
  { who: "group:acme", object: "comm://acme/**", role: "writer" },
];
const hub = await startHub({ more: ["--config", writeTemporary(configWith({ secret, grants }))] });
const tokenOf = (sub, groups) =>
  signToken({ alg: "HS256", privateKey: createSecretKey(secret, "utf8") }, { sub, groups });
const ann = offlineSyncer(hub, "ann", undefined, { token: await tokenOf("ann", ["acme"]) });
await ann.goOnline();
test.after(async () => {
  await ann.close();
  assert.equal((await hub.stop()).status, 0, hub.stderr);
});

const BOB = "hyperty://example.org/bob";
const READ = ["read", "subscribe"];
const allow = (actions, who, path) => ({ effect: "allow", actions, who, ...(path && { path }) });
const rules = (...more) => ({
  version: 2,
  rules: [allow([...READ, "write", "invite", "administer"], "owner"), ...more],
});
const TEAM_ONLY = rules(allow([...READ, "write"], "group:acme"));
const TEAM_WRITES = rules(allow(READ, "*"), allow("write", "group:acme"));
const COMMENTERS = rules(
  allow([...READ, "history"], "invited"),
  allow("write", "member:editor"),
  allow("write", "member:commenter", "/note"),
);

let lastNumber = 0;
const newUrl = (host = "open") => `comm://${host}/${++lastNumber}/plan`;
const newDoc = async (access, url = newUrl()) =>
  (await ann.create(url, { title: "Plan", note: "" }, { access })).url;

/** A device of Bob, offline at first. Its tokens come from `login`, and `join(...groups)` changes their groups. */
function device(t, storage, options) {
  const client = offlineSyncer(hub, "bob", storage, { token: () => client.login(), ...options });
  client.login = () => tokenOf("bob", []);
  client.join = (...groups) => {
    client.login = () => tokenOf("bob", groups);
    client.reconnect();
  };
  t.after(() => client.close());
  return client;
}

async function onlineDevice(t, storage) {
  const client = device(t, storage);
  await client.goOnline();
  return client;
}

function Page({ client, url, options }) {
  const { object, error } = hooks.useObject(client, url, options);
  const title = hooks.useValue(object?.value)?.title;
  const answers = [
    hooks.useCan(object, "write", "/title") && "title",
    hooks.useCan(object, "write", "/note") && "note",
    hooks.useCan(object, "history") && "history",
  ];
  return `${error?.code ?? title}:${answers.filter(Boolean)}`;
}
const page = (t, client, url, options) =>
  mount(t, React.createElement(Page, { client, url, options }));

// ---- A new token ----

for (const [kind, storage] of [
  ["without a storage", () => undefined],
  ["with a storage", () => indexedDbStorage(newUrl())],
]) {
  test(`${kind}, pages and lists follow the groups of a new token`, async (t) => {
    const folder = `comm://open/${++lastNumber}`;
    const urls = [
      await newDoc(TEAM_WRITES, `${folder}/public`),
      await newDoc(TEAM_ONLY, `${folder}/team`),
      await newDoc(TEAM_ONLY, newUrl("acme")),
    ];
    const bob = await onlineDevice(t, storage());
    const pages = urls.map((url) => page(t, bob, url));
    const list = await bob.watchList(`${folder}/*`);
    const copy = await bob.subscribe(urls[0]);
    for (const [round, isMember] of [false, true, false, true].entries()) {
      bob.join(...(isMember ? ["acme"] : []));
      assert.equal(await bob.can(urls[0], "write"), isMember);
      // An open copy outlives its grant.
      const withoutGrant = round === 0 ? "404:" : "Plan:";
      const texts = isMember ? Array(3).fill("Plan:title,note") : ["Plan:", "403:", withoutGrant];
      for (const [at, text] of texts.entries()) await pages[at].shows(text);
      await becomes(() => copy.mayWrite, isMember ? "all" : "none");
      await becomes(() => list.entries.length, isMember ? 2 : 1);
    }
  });

  test(`${kind}, the requests after reconnect() have the new rights`, async (t) => {
    const url = await newDoc(TEAM_ONLY);
    const bob = await onlineDevice(t, storage());
    bob.join("acme");
    const [copy] = await Promise.all([
      bob.open(url),
      bob.edit(url, [{ op: "set", pointer: "/note", value: "Bob's" }]),
    ]);
    await becomes(() => copy.value.note, "Bob's");
    bob.join();
    await assert.rejects(bob.read(url), { code: 403 });
  });
}

test("a page creates its object once a new token allows that", async (t) => {
  const bob = await onlineDevice(t);
  const { shows } = page(t, bob, newUrl("acme"), { initial: { title: "New" }, access: TEAM_ONLY });
  await shows("403:");
  bob.join("acme");
  await shows("New:title,note,history");
});

test("a token that was requested before reconnect() does not count", async (t) => {
  const url = await newDoc(TEAM_ONLY);
  const bob = device(t);
  const asked = new Promise((resolve) => (bob.login = () => new Promise(resolve)));
  const online = bob.goOnline({ flush: false });
  const answer = await within(asked, "request for a token");
  bob.join("acme");
  answer(await tokenOf("bob", []));
  await online;
  assert.equal(await bob.read(url, "/title"), "Plan");
});

test("the connection outlasts an equal, rejected or missing token", async (t) => {
  const logged = t.mock.method(console, "error", () => {});
  const url = await newDoc(TEAM_WRITES);
  const bob = await onlineDevice(t);
  const { socket } = bob;
  for (const login of [
    bob.login,
    () => "invalid",
    () => tokenOf("eve", ["acme"]),
    () => Promise.reject(Object.assign(new Error("no provider"), { reason: "thrown" })),
  ]) {
    bob.login = login;
    bob.reconnect();
    assert.equal(await bob.can(url, "write"), false);
  }
  assert.equal(bob.socket, socket);
  assert.deepEqual(
    logged.mock.calls.map(({ arguments: [error] }) => error.reason),
    ["unauthenticated", "other_identity", "thrown"],
  );
});

// ---- Offline ----

/** Leaves a storage in which Bob has seen the page of a commenter. */
async function afterVisit(t) {
  const url = await newDoc(COMMENTERS);
  await ann.setMember(url, BOB, "commenter");
  const bob = await onlineDevice(t, indexedDbStorage(url));
  await page(t, bob, url).shows("Plan:note,history");
  return { url, bob, restart: () => device(t, indexedDbStorage(url)) };
}

test("useCan has its last answers after an offline start, and they block no write", async (t) => {
  const { url, bob, restart } = await afterVisit(t);
  await bob.close();
  await ann.setMember(url, BOB, "editor");
  const offline = restart();
  const { shows } = page(t, offline, url);
  await until(() => offline.state === "disconnected", "a failed attempt");
  await shows("Plan:note,history");
  (await offline.subscribe(url)).value.title = "Promoted";
  await offline.goOnline();
  await shows("Promoted:title,note,history");
  assert.equal(await ann.read(url, "/title"), "Promoted");
  await offline.close();
  await page(t, restart(), url).shows("Promoted:title,note,history");
});

test("the answers end with a change of rights", async (t) => {
  const { url, bob, restart } = await afterVisit(t);
  await bob.close();
  await ann.setAccess(url, rules(allow(READ, "invited"), allow("write", "invited", "/title")));
  const withoutPage = restart();
  const copy = await withoutPage.subscribe(url);
  const { epoch } = copy;
  await withoutPage.goOnline();
  await until(() => copy.epoch > epoch, "the new rules");
  await withoutPage.close();
  await page(t, restart(), url).shows("Plan:title,note");
});

for (const end of ["wipe", "forget"])
  test(`the answers go with ${end}()`, async (t) => {
    const url = await newDoc(COMMENTERS);
    await ann.setMember(url, BOB, "commenter");
    const storage = memoryStorage();
    const isStored = async () => {
      for (const [at, key] of await storage.keys())
        if (Buffer.from((await storage.read(at)).get(key) ?? []).includes("/title")) return true;
      return false;
    };
    const bob = await onlineDevice(t, storage);
    await page(t, bob, url).shows("Plan:note,history");
    await bob.save();
    assert.equal(await isStored(), true);
    await bob[end](url);
    await bob.close();
    assert.equal(await isStored(), false);
  });

test("version 2 writes offline what the schema of version 1 forbids", async (t) => {
  const url = newUrl();
  const schemaWith = (...names) => ({
    properties: Object.fromEntries(names.map((name) => [name, {}])),
    additionalProperties: false,
  });
  await ann.create(url, { title: "Shed" }, { access: "open", schema: schemaWith("title") });
  const first = device(t, indexedDbStorage(url), { appVersion: 1 });
  await first.goOnline();
  await first.subscribe(url);
  await first.close();
  await ann.setSchema(url, schemaWith("title", "layer"));
  const second = device(t, indexedDbStorage(url), { appVersion: 2 });
  (await second.subscribe(url)).value.layer = 1;
  await second.goOnline();
  assert.equal(await ann.read(url, "/layer"), 1);
});
