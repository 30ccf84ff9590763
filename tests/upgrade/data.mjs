// The current version works on what the release has stored, while the release's clients stay connected.
// Each job runs on a single hub, in a cluster that still has an old hub, and in an upgraded cluster.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import * as Y from "yjs";
import { writeTemporary } from "../e2e/support/identity_provider.mjs";
import { NatsServer, ready, startMember } from "../e2e/support/nats.mjs";
import { objectPath, restClient } from "../e2e/support/rest_client.mjs";
import { as, asking, startHub, temporaryDirectory } from "../e2e/support/support.mjs";
import { becomes } from "../support/until.mjs";
import { NEW, OLD } from "./versions.mjs";

const identity = (name) => `hyperty://example.org/${name}`;
const more = ["--config", writeTemporary({ history: ["**"], tenants: { pattern: "*/**" } })];
const BOARD = "acme/board";

/** An old hub, alone or in a cluster. After `upgrade()`, `hub` is a new one. */
class Site {
  #setting;
  #nats;
  #data = temporaryDirectory();
  #hubs = [];
  #clients = [];

  static async open(t, setting) {
    const site = new Site();
    site.#setting = setting;
    t.after(() => site.#close());
    if (setting.isCluster) site.#nats = await new NatsServer().start();
    await site.#start(OLD);
    return site;
  }

  async #close() {
    await Promise.all(this.#clients.map((client) => client.close()));
    await Promise.all(this.#hubs.map((hub) => hub.stop("SIGKILL")));
    await this.#nats?.kill();
  }

  async #start(version, port) {
    const start = this.#nats ? (options) => startMember(this.#nats.url, options) : startHub;
    this.hub = await version.launch((options) => start({ ...options, data: this.#data, more, port }));
    this.#hubs.push(this.hub);
    if (this.#nats) await ready(...this.#hubs.filter((hub) => !hub.over));
  }

  async upgrade() {
    if (this.#setting.keepsOldHub) return this.#start(NEW);
    assert.equal((await this.hub.stop()).status, 0, this.hub.stderr);
    await this.#start(NEW, new URL(this.hub.url).port);
  }

  connect(version, name) {
    this.#clients.push(version.connect(this.hub, identity(name)));
    return this.#clients.at(-1);
  }

  rest(name) {
    return restClient(this.hub, name);
  }

  /** Runs a version's command as Ann, and resolves to its output. */
  command({ executable }, ...words) {
    return asking({ executable, env: this.hub.env }).ok([...words, ...as("ann")]);
  }

  async backUp(version) {
    const file = join(temporaryDirectory(), "backup.db");
    await asking(version).ok(["backup", file, ...(this.#nats ? ["--cluster", this.#nats.url] : ["--data", this.#data])]);
    return file;
  }
}

const JOBS = {
  async "an old backup restores one object"(site) {
    const board = await site.connect(OLD, "ann").create(BOARD, { title: "Plan" }, { access: "open" });
    const file = await board.upload(new Blob(["photo"]));
    const backup = await site.backUp(OLD);
    await site.rest("bob").set(BOARD, "title", "Spoiled");
    await site.upgrade();
    const ann = site.connect(NEW, "ann");
    assert.deepEqual(await ann.read(BOARD), { title: "Spoiled" });
    await site.command(NEW, "restore", backup, "--only", BOARD, "--replace");
    const restored = await ann.subscribe(BOARD);
    assert.deepEqual([restored.toJSON(), await (await restored.download(file)).text()], [{ title: "Plan" }, "photo"]);
  },

  async "erasure removes a user and an overwritten value"(site) {
    await site.rest("ann").create(BOARD);
    for (const title of ["Secret", "Plan"]) await site.rest("bob").set(BOARD, "title", title);
    await site.upgrade();
    const traces = async () => {
      const bytes = readFileSync(await site.backUp(NEW));
      return [identity("bob"), "Secret"].filter((text) => bytes.includes(text));
    };
    assert.deepEqual(await traces(), [identity("bob"), "Secret"]);
    await site.command(NEW, "erase-identity", identity("bob"));
    await site.command(NEW, "compact", BOARD, "--erase-history");
    assert.deepEqual([await traces(), await site.rest("ann").read(BOARD)], [[], { title: "Plan" }]);
  },

  async "usage counts old objects and files"(site) {
    const ann = site.connect(OLD, "ann");
    await (await ann.create(BOARD, { title: "Plan" })).upload(new Uint8Array(1234));
    await ann.create("acme/deleted", {});
    await ann.delete("acme/deleted");
    const usage = async (version) => JSON.parse(await site.command(version, "ls", "acme/*", "--usage", "--json"));
    const { changed_ms: changed } = await usage(OLD);
    await site.upgrade();
    const after = await usage(NEW);
    assert.deepEqual([after.file_bytes, after.changed_ms, after.stored_bytes > 0], [1234, changed, true]);
    const tenants = async () => (await (await site.rest("ann").send("GET", "/api/v1/tenants")).json()).tenants;
    await becomes(async () => (await tenants()).map((each) => [each.name, each.objects, each.file_bytes, each.unmeasured]), [["acme", 1, 1234, 0]]);
  },

  async "both clients attach files to an old object"(site) {
    const old = await site.connect(OLD, "ann").create(BOARD, {});
    await old.flush();
    await site.upgrade();
    const current = await site.connect(NEW, "ann").subscribe(BOARD);
    for (const [sender, receiver, content] of [[old, current, "old"], [current, old, "new"]]) {
      const file = await sender.attach(new Blob([content]));
      await sender.flush();
      assert.equal(await (await receiver.download(file)).text(), content);
    }
  },

  async "a part reverts to an old version"(site) {
    const board = await site.connect(OLD, "ann").create(BOARD, { title: "Plan" });
    Object.assign(board.value, { title: "Spoiled", note: "stays" });
    await board.flush();
    await site.upgrade();
    await site.connect(NEW, "ann").revert(BOARD, 1, { only: ["/title"] });
    await becomes(() => board.toJSON(), { title: "Plan", note: "stays" });
  },

  async "an old client follows a change of schema, until a minimum version turns it away"(site) {
    const board = await site.connect(OLD, "ann").create(BOARD, { name: "Plan" }, { schema: { required: ["name"] } });
    await board.flush();
    await site.upgrade();
    const ann = site.connect(NEW, "ann");
    const [schema, operations] = [{ required: ["title"] }, [{ op: "move", from: "/name", pointer: "/title" }]];
    await assert.rejects(ann.edit(BOARD, operations), { code: 422 });
    await ann.setSchema(BOARD, schema, { operations });
    board.value.done = true;
    await board.flush();
    for (const read of [() => board.toJSON(), () => ann.read(BOARD)]) await becomes(read, { title: "Plan", done: true });
    await ann.setSchema(BOARD, schema, { minAppVersion: 2 });
    await becomes(() => board.ended?.reason, "upgrade_required");
  },

  async "old roles apply, and an old client follows a change of its role"(site) {
    const owner = site.connect(OLD, "ann");
    await owner.create(BOARD, {}, { access: "members" });
    const roles = { [identity("bob")]: "editor", [identity("cleo")]: "viewer", "group:staff": "viewer" };
    for (const [member, role] of Object.entries(roles)) await owner.setMember(BOARD, member, role);
    const board = await site.connect(OLD, "bob").subscribe(BOARD);
    await site.upgrade();
    const ann = site.connect(NEW, "ann");
    const { members } = await ann.members(BOARD);
    assert.deepEqual(Object.fromEntries(members.map((each) => [each.identity, each.role])), roles);
    assert.equal((await site.rest("cleo").set(BOARD, "title", "denied")).status, 403);
    board.value.title = "allowed";
    await board.flush();
    await ann.setMember(BOARD, identity("bob"), "viewer");
    await becomes(() => board.mayWrite, "none");
    assert.throws(() => (board.value.title = "denied"), { code: 403 });
    assert.deepEqual(await site.rest("cleo").read(BOARD), { title: "allowed" });
  },

  async "a stored rule set keeps the meaning of its version"(site) {
    const rules = [
      { effect: "allow", actions: ["read", "subscribe", "write"], who: "*" },
      { effect: "deny", actions: "write", who: identity("bob"), path: "/cards/*/approved" },
    ];
    const ann = site.connect(OLD, "ann");
    const sets = { "acme/first": { rules }, "acme/second": { version: 2, rules } };
    for (const [url, access] of Object.entries(sets)) await ann.create(url, { cards: {} }, { access });
    await ann.flush();
    await site.upgrade();
    const bob = site.rest("bob");
    // Only version 2 applies rules to the fields of an added value.
    const add = async (url) => (await bob.set(url, "cards/a", { approved: true })).ok;
    assert.deepEqual([await add("acme/first"), await add("acme/second")], [true, false]);
    assert.equal((await bob.set("acme/first", "cards/a/approved", false)).status, 403);
  },

  async "an old subdocument keeps its deleted parent's rights"(site) {
    await site.command(OLD, "create", BOARD, "--access", "private", "--invite", identity("bob"));
    const doc = new Y.Doc();
    doc.getMap("pages").set("first", new Y.Doc({ guid: "page" }));
    await site.rest("ann").send("POST", `${objectPath(BOARD)}/update`, Y.encodeStateAsUpdate(doc));
    const statusFor = async (name, url = "page") => (await site.rest(name).send("GET", objectPath(url))).status;
    await becomes(() => statusFor("ann"), 200);
    await site.upgrade();
    await site.rest("ann").remove(BOARD);
    assert.deepEqual([await statusFor("ann", BOARD), await statusFor("bob"), await statusFor("eve")], [410, 200, 403]);
  },

  async "queries find old objects, and an old client's query stays live"(site) {
    const old = site.connect(OLD, "ann");
    const cards = { a: ["Roof tiles", "todo"], b: ["Paint", "todo"], c: ["Roof leak", "done"] };
    for (const [name, [title, status]] of Object.entries(cards)) await old.create(`acme/${name}`, { title, status });
    await old.flush();
    const query = { where: { "/status": "todo" }, order: ["/title"], count: true };
    const list = await old.watchList("acme/*", query);
    await site.upgrade();
    const ann = site.connect(NEW, "ann");
    const page = ({ entries, total }) => [entries.map(({ value }) => value.title), total];
    assert.deepEqual(page(await ann.readList("acme/*", query)), [["Paint", "Roof tiles"], 2]);
    assert.deepEqual(page(await ann.readList("acme/*", { ...query, search: "roo" })), [["Roof tiles"], 1]);
    await site.rest("ann").set("acme/c", "status", "todo");
    await becomes(() => page(list), [["Paint", "Roof leak", "Roof tiles"], 3]);
  },
};

const SETTINGS = {
  "a hub": {},
  "a mixed cluster": { isCluster: true, keepsOldHub: true },
  "an upgraded cluster": { isCluster: true },
};
for (const [name, setting] of Object.entries(SETTINGS))
  for (const [title, job] of Object.entries(JOBS)) test(`${name}: ${title}`, async (t) => job(await Site.open(t, setting)));
