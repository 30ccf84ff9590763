// Changes rights at random, and compares the lists that use the hub's index with a scan. The list of
// a single URL never uses the index, so the lists of all URLs together are the scan.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Syncer } from "@syncline/client";
import { WebSocket } from "ws";
import * as Y from "yjs";
import { until } from "../../support/until.mjs";
import { seededChance } from "./chance.mjs";
import { tokenIssuer } from "./providers.mjs";
import { metric } from "./rest_client.mjs";
import { temporaryDirectory } from "./support.mjs";

export const id = (name) => `hyperty://example.org/${name}`;
export const at = (name) => `yjs://local/${name}`;

const NAMES = ["ann", "bob", "cat", "dan"];
const BOARDS = ["a", "b"].flatMap((folder) => [1, 10, 2, 3, 4, 5].map((number) => at(`${folder}/${number}`)));
const URLS = [...BOARDS, ...BOARDS.map((url) => `${url}-part`)].sort();
const SUBJECTS = ["owner", "invited", "subscriber", "group:red", "group:blue", "role:red", "member:editor", "member:viewer", ...NAMES.map(id)];
const WIDE_SUBJECTS = ["*", "anonymous", "hyperty://example.org/*n"];
const GRANTED = ["**", at("a/*"), at("b/1"), at("b/1*"), at("*/2"), "**-part"];
const GLOBS = { "**": /./, [at("a/*")]: /\/a\//, [at("*/1*")]: /\/1/ };

/** Resolves to the number of stored objects that `hub` examines during `action`. */
export async function examined(hub, action) {
  const before = await metric(hub, "list_objects_examined_total");
  await action();
  return (await metric(hub, "list_objects_examined_total")) - before;
}

export class ListModel {
  #issuer = tokenIssuer();
  #config = join(temporaryDirectory(), "hub.json");
  #chance = seededChance();
  #listed = 0;

  constructor({ hasTokens }) {
    this.hasTokens = hasTokens;
  }

  /** Draws groups, roles and a hub-wide rule, and returns the options of a hub that has them. */
  configure() {
    const some = () => this.#some([...NAMES.map(id), "hyperty://example.org/*t"]);
    const rules = [{ effect: "allow", actions: ["read"], who: id("bob") }, { effect: "deny", actions: ["read"], who: "group:banned" }];
    const groups = { red: some(), blue: some(), banned: this.#some([id("dan")]) };
    writeFileSync(this.#config, JSON.stringify({ groups, roles: { red: some() }, access: { rules } }));
    return ["--config", this.#config, ...(this.hasTokens ? ["--auth", this.#issuer.keyFile] : [])];
  }

  /** Each round writes through all `hubs`, and compares at each. */
  async run(hubs, rounds) {
    const writers = hubs.flatMap((hub) => NAMES.map((name) => this.#connect(hub, name, "admin")));
    try {
      // The first list starts to build the index, while the rights change.
      await Promise.all([this.#change(writers), ...hubs.map((hub) => this.#awaitIndex(hub))]);
      for (let round = 0; round < rounds; round++) {
        await Promise.all(hubs.flatMap((hub) => NAMES.map((name) => this.#compare(hub, name))));
        await this.#change(writers);
      }
    } finally {
      await Promise.all(writers.map((writer) => writer.close()));
    }
    assert.ok(this.#listed > rounds, "the lists were not empty");
  }

  #some(list) {
    return list.filter(() => this.#chance.chance(0.3));
  }

  #connect(hub, name, role, rights) {
    return new Syncer({ url: hub.url, identity: id(name), WebSocket, ...(this.hasTokens && { token: this.#issuer.tokenOf(name, role, 600, rights) }) });
  }

  async #awaitIndex(hub) {
    const [owner, stranger] = ["eve", "fay"].map((name) => this.#connect(hub, name, "writer"));
    await owner.open("comm://probe/private", { access: "private" });
    await until(async () => (await examined(hub, () => stranger.list("comm://probe/*"))) === 0, "the index");
    await Promise.all([owner.close(), stranger.close()]);
  }

  #rule() {
    const chance = this.#chance;
    const who = [chance.pick(SUBJECTS), chance.pick(chance.chance(0.1) ? WIDE_SUBJECTS : SUBJECTS)];
    const when = chance.pick([{ date: { greater_than: "2001-01-01" } }, { date: "2001-01-01" }, { domain: "example.org" }]);
    return {
      effect: chance.chance(0.8) ? "allow" : "deny",
      ...chance.weighted([
        [6, { actions: ["read"], who }],
        [3, { actions: ["subscribe"], who }],
        [2, { actions: ["read"], who, when }],
        [2, { actions: ["read"], who, path: "/title" }],
        [1, { actions: ["read"], who: chance.pick(["self", "creator"]), path: "/notes/*" }],
        [1, { actions: ["write"], who: "at:/editors", path: "/title" }],
      ]),
    };
  }

  #access() {
    const chance = this.#chance;
    if (chance.chance(0.4)) return chance.pick(["private", "private", "members", "owner", "open"]);
    const manage = { effect: "allow", actions: ["administer", "invite", "delete"], who: "*" };
    const rules = [manage, ...Array.from({ length: chance.from(1, 4) }, () => this.#rule())];
    return { version: 2, combine: chance.pick(["deny-overrides", "allow-overrides", "first-applicable"]), rules };
  }

  async #change(writers) {
    const chance = this.#chance;
    const changes = BOARDS.map((url) => {
      const [writer, other, access, durable] = [chance.pick(writers), id(chance.pick(NAMES)), this.#access(), chance.chance(0.9)];
      const create = async () => {
        await writer.create(url, { title: "Plan", editors: [other] }, { access, durable });
        await writer.unsubscribe(url);
      };
      const createParent = async () => {
        const board = await writer.create(url, {}, { access: "private", invite: [other] });
        board.doc.getMap("parts").set("one", new Y.Doc({ guid: `${url.slice(at("").length)}-part` }));
        await board.flush();
        await writer.describe(`${url}-part`).finally(() => writer.unsubscribe(url));
      };
      return chance.weighted([
        [4, create],
        [1, createParent],
        [4, () => writer.setAccess(url, access)],
        [1, () => writer.setAccess(`${url}-part`, access)],
        [2, () => writer.invite(url, other)],
        [3, () => writer.setMember(url, other, chance.pick(["editor", "viewer", null]))],
        [1, () => writer.removeMember(url, other)],
        [3, () => writer.setMember(url, chance.pick(["group:red", "group:blue"]), chance.pick(["editor", "viewer", null]))],
        [1, () => writer.removeMember(url, chance.pick(["group:red", "group:blue"]))],
        [1, () => writer.kick(url, other)],
        [1, () => writer.transfer(url, other, { atOnce: true })],
        [1, () => writer.delete(url)],
      ])();
    });
    // Many changes do not apply to their object's state, but the rules must be valid.
    for (const { reason } of await Promise.allSettled(changes))
      if (reason && (!(reason.code < 500 || reason.code === 503) || /access rules/.test(reason.message))) throw reason;
  }

  async #compare(hub, name) {
    const chance = this.#chance;
    const grants = this.#some(GRANTED).map((object) => ({ object, role: chance.pick(["reader", "writer", "owner", "admin"]) }));
    if (chance.chance(0.6)) grants.push({ object: "**", role: "writer" });
    const rights = { grants, groups: this.#some(["red", "blue"]), roles: this.#some(["red"]) };
    const [glob, after, limit] = [chance.pick(Object.keys(GLOBS)), chance.pick(URLS), chance.from(1, 4)];
    const reader = this.#connect(hub, name, "writer", rights);
    const scan = async () => (await Promise.all(URLS.map((url) => reader.list(url)))).flat();
    try {
      // A subdocument stores a new owner some time after its parent.
      let scanned, lists;
      do {
        scanned = await scan();
        lists = await Promise.all([reader.list(at("**")), reader.list(glob, { after, limit })]);
      } while (JSON.stringify(scanned) !== JSON.stringify(await scan()));
      const page = scanned.filter(({ url }) => url > after && GLOBS[glob].test(url)).slice(0, limit);
      assert.deepEqual({ name, rights, lists }, { name, rights, lists: [scanned, page] });
      this.#listed += scanned.length;
    } finally {
      await reader.close();
    }
  }
}
