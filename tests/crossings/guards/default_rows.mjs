// What a user gets who follows the defaults. Each row has its `ways`: languages, providers or routes.
import assert from "node:assert/strict";
import { execSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { request } from "node:http";
import { connect } from "node:net";
import { text } from "node:stream/consumers";
import { WebSocket } from "ws";
import * as Y from "yjs";
import { makeKey, signToken, writeTemporary } from "../../e2e/support/identity_provider.mjs";
import { startPeer } from "../../e2e/support/peer_support.mjs";
import { hocuspocus, yWebsocket } from "../../e2e/support/providers.mjs";
import { run, syncer } from "../../e2e/support/support.mjs";
import { writeConfig } from "../../e2e/support/webhook_receiver.mjs";
import { becomes, until } from "../../support/until.mjs";
import { allow, deny, firstState } from "./cell.mjs";
import { identity, token } from "./hub.mjs";
import { PATH, ROOM, Site, URL } from "./site.mjs";
import { User } from "./user.mjs";

const OBJECTS = "/api/v1/objects";
const LANGUAGES = ["javascript", "cpp", "python", "c"];
const [ANN, BOB, EVE] = ["ann", "bob", "eve"].map(identity);
const SECRET = { secret: "dismiss Eve" };
const PROVIDERS = { "y-websocket": yWebsocket, Hocuspocus: hocuspocus };

const start = (t, more) => new Site(t, more).start();
const rightsOf = (site) => site.http("root", "GET", PATH).then(({ owner, access }) => ({ owner, access }), ({ code }) => code);
const contentOf = (site) => site.http("root", "GET", `${PATH}/data`).catch(({ code }) => code);

/** Connects an editor of the user `name`, and has it write `content`. */
async function openEditor(site, name, content = {}, provider = yWebsocket) {
  const editor = provider(site.t, site.hub.url, ROOM, { token: token(name) });
  await until(() => editor.synced, "the editor's connection");
  for (const [key, value] of Object.entries(content)) editor.doc.getMap("data").set(key, value);
  await becomes(() => contentOf(site), content);
  return editor;
}

const importOf = (site, ...more) => site.command("ann", "import", URL, writeTemporary(Buffer.from(firstState()), "state.bin"), ...more);
const succeeds = async (command) => assert.equal((await command).status, 0, (await command).stderr);

const CREATIONS = {
  REST: (site) => site.http("ann", "POST", OBJECTS, { url: URL }),
  "REST import": (site) => site.http("ann", "POST", `${PATH}/update`, firstState()),
  command: (site) => succeeds(site.command("ann", "create", URL)),
  "command import": (site) => succeeds(importOf(site)),
};

const BASE_RULES = [allow(["read", "subscribe", "write", "administer"], "hyperty://example.org/*")];
const ruleSet = (...rules) => ({ rules: [...BASE_RULES, ...rules] });
const INEFFECTIVE = {
  "a trailing slash": deny("read", EVE, { path: "/salary/" }),
  "a space": deny("read", EVE, { path: "/salary " }),
  "a list index": deny("write", EVE, { path: "/items/0" }),
  "a glob without a path": deny("read", "hyperty://*"),
  "a wildcard in a group": deny("read", "group:*"),
  "a path as the root": deny("write", EVE, { root: "/salary" }),
  "a root with its kind": deny("write", EVE, { root: "data:map" }),
  "a subscriber that may not read": allow("subscribe", "*"),
  "a quoted bound": deny("write", "*", { path: "/sum", when: { new: { greater_than: "100" } } }),
};
const DOUBTFUL = [
  deny("write", "group:undefined"),
  deny("write", "at:/salary"),
  deny("write", EVE, { path: "/months/1" }),
  deny("change", "*", { path: "/state", when: { "at:/state": "closed" } }),
];
const DATA = { salary: 1, items: ["a"], months: { 1: "January" } };

export const DEFAULT_ROWS = {
  "a new object has the preset members": {
    ways: [...LANGUAGES, ...LANGUAGES.map((language) => `${language}, offline`), ...Object.keys(CREATIONS)],
    async run(t, way) {
      const site = await start(t);
      if (way in CREATIONS) {
        await CREATIONS[way](site);
      } else {
        const [language, isOffline] = way.split(", ");
        const device = await site.device(language, { isStored: !!isOffline });
        if (isOffline) await device.goOffline();
        await device.call("open", { value: { initial: SECRET, members: { [BOB]: "editor" } } });
        device.cable.plug();
        await becomes(() => contentOf(site), SECRET);
        await site.http("bob", "PUT", `${PATH}/data/note`, "an editor writes");
      }
      assert.deepEqual(await rightsOf(site), { owner: ANN, access: "members" });
      assert.equal(await site.statusFor("eve"), 403);
    },
  },

  "without tokens, a new object has the preset owner": {
    ways: LANGUAGES,
    async run(t, language) {
      const site = await start(t, []);
      const device = await site.device(language, { token: undefined, identity: ANN });
      await device.call("open", { value: { initial: SECRET } });
      assert.equal((await new User(site.hub, "", EVE).http("GET", PATH)).access, "owner");
    },
  },

  "open gives an unwritten Yjs room its rules": {
    ways: LANGUAGES.flatMap((language) => [language, `${language}, stored`, `${language}, offline`, `${language}, by default`]),
    async run(t, way) {
      const [language, mode] = way.split(", ");
      const site = await start(t);
      const [own, others] = [await openEditor(site, "ann"), await openEditor(site, "eve")];
      const device = await site.device(language, { isStored: !!mode });
      if (mode === "offline") await device.goOffline();
      await device.call("open", { value: { initial: SECRET, access: mode === "by default" ? undefined : "members" } });
      device.cable.plug();
      await becomes(() => own.doc.getMap("data").toJSON(), SECRET);
      assert.deepEqual(await rightsOf(site), { owner: ANN, access: "members" });
      await until(() => others.closes.includes(4403), "the end of Eve's editor");
      assert.deepEqual(others.doc.getMap("data").toJSON(), {});
    },
  },

  "open with access fails on a written Yjs room": {
    ways: LANGUAGES.flatMap((language) => [language, `${language}, stored`]),
    async run(t, way) {
      const [language, isStored] = way.split(", ");
      const site = await start(t);
      await openEditor(site, "eve", { note: "public" });
      const device = await site.device(language, { isStored });
      const open = (options) => device.call("open", { value: { initial: SECRET, ...options } });
      const fails = (options) => assert.rejects(open(options), { code: "409 open_room", message: /setAccess/ });
      await fails({ access: "members" });
      await fails({ members: { [BOB]: "editor" } });
      assert.deepEqual(await device.call("objects"), []);
      await open({});
      await open({ access: "open" });
      await fails({ access: "private" });
      if (isStored) {
        await device.program.stop();
        await device.start({ token: token("ann") });
        await fails({ access: "private" });
        await device.program.stop();
      }
      await site.http("root", "PUT", `${PATH}/access`, ruleSet());
      await device.start({ token: token("ann") });
      await open({ access: "private" });
      assert.deepEqual(await contentOf(site), { note: "public" });
    },
  },

  "edits after an offline open with access stay out of a written Yjs room": {
    ways: LANGUAGES,
    async run(t, language) {
      const site = await start(t);
      await openEditor(site, "eve", { note: "public" });
      const device = await site.device(language, { isStored: true });
      await device.goOffline();
      await device.call("open", { value: { initial: {}, access: "members" } });
      await device.call("assign", { path: ["secret"], value: SECRET.secret });
      device.cable.plug();
      await becomes(() => device.call("all reports"), ["409 open_room"]);
      assert.deepEqual(await contentOf(site), { note: "public" });
    },
  },

  "an import with access takes an unwritten Yjs room, and fails on a written one": {
    ways: ["REST", "command"],
    async run(t, way) {
      for (const content of [{}, { note: "public" }]) {
        const site = await start(t);
        await openEditor(site, "eve", content);
        const error = way === "REST"
          ? await site.http("ann", "POST", `${PATH}/update?access=private`, firstState()).then(() => "", ({ message }) => message)
          : (await importOf(site, "--access", "private")).stderr;
        assert.match(error, content.note ? /setAccess/ : /^$/);
        assert.deepEqual(await contentOf(site), content.note ? content : { items: ["new"] });
        assert.equal(await site.statusFor("eve"), content.note ? 200 : 403);
      }
    },
  },

  "a tab does not publish a protected object that a restore has lost": {
    ways: Object.keys(PROVIDERS).flatMap((name) => [name, `${name}, protected later`]),
    async run(t, way) {
      const [name, isLater] = way.split(", ");
      const site = await start(t);
      const backup = await site.backUp();
      if (!isLater) await site.http("ann", "POST", OBJECTS, { url: URL });
      const tab = await openEditor(site, "ann", SECRET, PROVIDERS[name]);
      if (isLater) await site.http("root", "PUT", `${PATH}/access`, { rules: [allow(["read", "subscribe", "write"], ANN)] });
      await until(() => tab.doc.store.clients.size === 3, "the marks");
      assert.equal(Y.decodeStateVector(Y.encodeStateVectorFromUpdate(await site.http("root", "GET", `${PATH}/update`))).size, 1);

      assert.match(await site.restore(backup), /later kicks are undone/);
      await site.hub.until(({ stderr }) => stderr.includes("lacks this protected document"), "the refusal");
      assert.equal(await contentOf(site), 404);
      // This tab reads its cache after it has connected.
      const late = await openEditor(site, "ann");
      Y.applyUpdate(late.doc, Y.encodeStateAsUpdate(tab.doc));
      await until(() => late.closes.includes(1013), "the refusal of the cache");
      assert.deepEqual(await contentOf(site), {});

      await site.http("eve", "POST", OBJECTS, { url: URL, members: { [ANN]: "editor" } });
      const refusals = late.closes.length;
      await until(() => late.closes.length > refusals + 1, "two more refusals");
      assert.deepEqual(await contentOf(site), {});

      if (isLater) return;
      await site.http("root", "POST", `${PATH}/transfer`, { to: ANN, at_once: true, leave: true });
      await becomes(() => contentOf(site), SECRET);
      assert.equal(await site.statusFor("eve"), 403);
    },
  },

  "a tab's marks keep it out of no object that is meant for it": {
    ways: ["created again by its owner", "transferred", "deleted and created by another", "in memory"],
    async run(t, way) {
      const site = await start(t);
      const backup = await site.backUp();
      const create = (name) => site.http(name, "POST", OBJECTS, { url: URL, members: { [ANN]: "editor", [EVE]: "editor" }, durable: way !== "in memory" });
      await create("bob");
      const tab = await openEditor(site, "ann");
      tab.disconnect();
      if (way === "transferred") await site.http("bob", "POST", `${PATH}/transfer`, { to: EVE, at_once: true });
      else if (way.startsWith("deleted")) await site.http("bob", "DELETE", PATH);
      else await site.restore(backup);
      if (way !== "transferred") await create(way.endsWith("owner") ? "bob" : "eve");
      tab.doc.getMap("data").set("note", "later");
      tab.connect();
      await becomes(() => contentOf(site), { note: "later" });
    },
  },

  "a tab brings back a room that was open": {
    ways: ["always", "again"],
    async run(t, way) {
      const site = await start(t);
      let backup = await site.backUp();
      const tab = await openEditor(site, "ann", { note: "public" });
      if (way === "again") {
        for (const access of [ruleSet(), "open"]) await site.http("root", "PUT", `${PATH}/access`, access);
        backup = await site.backUp();
      }
      tab.doc.getMap("data").set("note", "later");
      await site.restore(backup);
      await becomes(() => contentOf(site), { note: "later" });
    },
  },

  "a copy of a lost object does not join an editor's new room": {
    ways: LANGUAGES,
    async run(t, language) {
      const site = await start(t);
      const backup = await site.backUp();
      const device = await site.device(language, { isStored: true });
      await device.call("open", { value: { initial: SECRET } });
      await device.goOffline();
      await site.restore(backup);
      await openEditor(site, "eve");
      device.cable.plug();
      if (language === "javascript") return becomes(() => rightsOf(site), { owner: ANN, access: "members" });
      await becomes(() => device.call("catch up").catch(({ code }) => code), "404 not_found");
      assert.deepEqual(await device.call("read", { path: ["secret"] }), SECRET.secret);
    },
  },

  "restoring one object keeps its rights": {
    ways: ["by default", "unless --rights is given", "unless another object has its URL"],
    async run(t, way) {
      const site = await start(t);
      await site.http("ann", "POST", OBJECTS, { url: URL, data: SECRET, access: "private", invite: [EVE] });
      const backup = await site.backUp();
      const describe = async () => {
        const { owner, access, members, kicked } = await site.http("root", "GET", PATH);
        return { owner, access, members, kicked };
      };
      const old = await describe();
      if (way.includes("another")) {
        await site.http("ann", "DELETE", PATH);
        await site.http("ann", "POST", OBJECTS, { url: URL, access: "open" });
      }
      await site.http("ann", "POST", `${PATH}/kick`, { identity: EVE });
      await site.http("ann", "PUT", `${PATH}/data/secret`, "ruined");
      await site.http("ann", "PUT", `${PATH}/access`, "members");
      await site.http("ann", "POST", `${PATH}/transfer`, { to: BOB, at_once: true });
      const present = await describe();
      const restore = () => site.command("root", "restore", backup, "--only", URL, "--replace", ...(way.includes("--rights") ? ["--rights"] : []));
      const { stderr } = await restore();
      assert.deepEqual(await contentOf(site), SECRET);
      assert.deepEqual(await describe(), way === "by default" ? present : old);
      assert.equal(/later kicks are undone/.test(stderr), way !== "by default");
      assert.match((await restore()).stdout, /1 unchanged/);
    },
  },

  "the runbook finds the kicks that a restore has undone": {
    ways: ["awk"],
    async run(t) {
      const site = await start(t);
      await site.http("ann", "POST", OBJECTS, { url: URL });
      const kick = async (target) => {
        await site.http("ann", "POST", `${PATH}/kick`, { identity: target });
        return site.hub.until(({ stderr }) => stderr.split("\n").find((line) => line.includes(`target="${target}"`)), "the audit line");
      };
      const earlier = await kick(BOB);
      await until(() => Date.now() > Date.parse(earlier.split(" ")[0]));
      const time = new Date().toISOString();
      const later = await kick(EVE);
      const [script] = /^awk [^`]*/m.exec(readFileSync(`${import.meta.dirname}/../../../docs/guides/runbook.md`, "utf8"));
      const found = execSync(script.replace("2027-01-31T02:00", time).replace("hub.log", ""), { input: site.hub.stderr, encoding: "utf8" });
      assert.equal(found, `${later}\n`);
    },
  },

  "a provider's token must be meant for this hub": {
    ways: ["REST"],
    async run(t) {
      const key = makeKey();
      const auth = { key_files: writeTemporary(key.jwk), grants: [{ who: "*", object: "**", role: "reader" }] };
      const site = await start(t, ["--config", writeConfig({ auth })]);
      const list = async (claims) => new User(site.hub, await signToken(key, { sub: "ann", ...claims })).http("GET", OBJECTS);
      await list({});
      await assert.rejects(list({ aud: "shop" }), { code: 401, message: /audience "shop", but auth.audience is not set/ });
      const { status, stderr } = await run(["hub", "--check-config", "--config", writeConfig({ auth: { jwks_url: "https://login.example.org/jwks" } })]);
      assert.deepEqual([status, /jwks_url needs the field "issuer"/.test(stderr)], [2, true]);
    },
  },

  "a device with an endless token keeps its edits": {
    ways: LANGUAGES,
    async run(t, language) {
      const site = await start(t);
      const device = await site.device(language, { isStored: true });
      await device.call("open", { value: { initial: {} } });
      await device.program.stop();
      await device.start({ token: token("ann", "writer", "**", [], { exp: undefined }) });
      await device.call("subscribe");
      await device.call("assign", { path: ["secret"], value: SECRET.secret });
      await becomes(() => device.call("connection error"), "401 unauthenticated");
      await device.program.stop();
      await device.start({ token: token("ann") });
      await becomes(() => contentOf(site), SECRET);
    },
  },

  "an ineffective rule is refused": {
    ways: Object.keys(INEFFECTIVE),
    async run(t, way) {
      const site = await start(t);
      const access = ruleSet(INEFFECTIVE[way]);
      const refusal = { code: 400, reason: "ineffective_rule", message: /rule 2, / };
      const ann = syncer(site.hub, "ann", { token: token("ann") });
      t.after(() => ann.close());
      await assert.rejects(ann.create(URL, DATA, { access }), refusal);
      await assert.rejects(site.http("ann", "POST", OBJECTS, { url: URL, data: DATA, access }), refusal);
      await ann.create(URL, DATA, { access: ruleSet(...DOUBTFUL) });
      await assert.rejects(ann.setAccess(URL, access), refusal);
      assert.match((await site.command("ann", "access", URL, writeConfig(access))).stderr, /^syncline: .*rule 2, /m);
      assert.equal((await site.http("ann", "GET", PATH)).epoch, 1);
      if (["a list index", "a subscriber that may not read"].includes(way)) return;
      const config = writeConfig({ access: { version: 2, ...access } });
      assert.equal((await run(["hub", "--check-config", "--config", config])).status, 2);
    },
  },

  "a lost object keeps its ineffective rule, and check names it": {
    ways: ["sync"],
    async run(t) {
      const site = await start(t);
      const marked = new Y.Doc();
      marked.clientID = 2 ** 52 + 1;
      marked.getMap("data").set("salary", 1);
      const ann = new User(site.hub, token("ann"));
      t.after(() => ann.close());
      const access = ruleSet(INEFFECTIVE["a trailing slash"]);
      await ann.call("create", { url: URL, nonce: "", schema: null, access, state: Y.encodeStateAsUpdate(marked), invite: [], durable: true });
      const backup = await site.backUp();
      await site.restore(backup);
      assert.equal(await site.statusFor("ann"), 200);
      const { status, stderr } = await run(["check", backup]);
      assert.deepEqual([status, stderr.includes(`${URL}: rule 2, path: "/salary/" has a trailing slash`)], [0, true]);
    },
  },

  "a grant's placeholder shares its segment with no wildcard": {
    ways: ["orgs/{claim:org}**", "orgs/{claim:org}-*/**", "orgs/*{claim:org}/**", "{claim:org}-{sub}/**", "**/{sub}/**", "orgs/{claim:org}/**", "*/org-{claim:org}/{sub}.txt"],
    async run(t, object) {
      const auth = { secret: "s".repeat(32), grants: [{ who: "*", object, role: "writer" }] };
      const { stderr } = await run(["hub", "--check-config", "--config", writeConfig({ auth })]);
      assert.equal(/auth.grants\[0\].object: a placeholder (shares|follows)/.test(stderr), this.ways.indexOf(object) < 5);
    },
  },

  "a signed-out device does not open the last user's data": {
    ways: LANGUAGES.flatMap((language) => (language === "c" ? [] : [`${language}, an empty token`])).concat(LANGUAGES.map((language) => `${language}, no token`)),
    async run(t, way) {
      const [language, kind] = way.split(", ");
      const site = await start(t);
      const device = await site.device(language, { isStored: true, isOffline: kind === "no token", identity: ANN });
      await device.call("open", { value: { initial: SECRET } });
      await device.program.stop();
      device.cable.refuse();
      const objects = device.start({ token: kind === "no token" ? undefined : "" }).then(() => device.call("objects"));
      if (language === "javascript") assert.deepEqual(await objects, []);
      else await assert.rejects(objects, { code: "401 signed_out" });
      await device.program.stop();
      await device.start({ token: token("ann") });
      assert.deepEqual(await device.call("objects"), [URL]);
    },
  },

  "a ticket expires": {
    ways: ["7d", "30d"],
    async run(t, life) {
      const peer = await startPeer(t);
      const url = await peer.ok(["create", "peer://self/home"]);
      const before = Date.now();
      await peer.ok(["invite", url, "--ticket", ...(life === "7d" ? [] : ["--expires", life])]);
      const { expires } = await peer.json(["tickets", "--json"]);
      const issued = Date.parse(expires) - parseInt(life) * 86_400_000;
      assert.ok(issued >= before - 1000 && issued <= Date.now(), expires);
    },
  },

  "a hub without tokens refuses a proxy's requests": {
    ways: ["by default", "unless --allow-proxy is given"],
    async run(t, way) {
      const { hub } = await start(t, way === "by default" ? [] : ["--allow-proxy"]);
      const expected = way === "by default" ? 403 : 200;
      for (const name of ["Forwarded", "Via", "X-Forwarded-For", "X-Real-IP"]) {
        const headers = { [name]: "192.0.2.1" };
        const answer = await new Promise((resolve) => request({ port: hub.port, host: "127.0.0.1", path: OBJECTS, headers }, resolve).end());
        assert.equal(answer.resume().statusCode, expected, name);
        const socket = new WebSocket(`${hub.url}/y/room`, { headers });
        const upgrade = await new Promise((resolve) => socket.on("open", () => resolve(200)).on("error", ({ message }) => resolve(Number(message.slice(-3)))));
        socket.terminate();
        assert.equal(upgrade, expected, name);
      }
      const old = connect(hub.port, "127.0.0.1");
      old.write(`GET ${OBJECTS} HTTP/1.0\r\nHost: 127.0.0.1\r\n\r\n`);
      assert.equal(Number((await text(old)).split(" ")[1]), expected);
    },
  },
};
