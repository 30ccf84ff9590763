// Each live query equals the same filter over its caller's plain reads, whatever happens to the objects and the hub.
import assert from "node:assert/strict";
import test from "node:test";
import { isDeepStrictEqual } from "node:util";
import { Chance } from "../../property/support.mjs";
import { until } from "../../support/until.mjs";
import { resultOf } from "./queries/model.mjs";
import { startHub, syncer, unique } from "../support/support.mjs";

const FIRST_SEED = Number(process.env.SYNCLINE_FIRST_SEED ?? 1);
const SEEDS = Number(process.env.SYNCLINE_QUERY_SEEDS ?? 2);
/** More than a window and its spare matches. */
const OBJECTS = 160;
const FIELDS = ["title", "status", "n", "tags", "likes"];

const id = (name) => `hyperty://example.org/${name}`;
const ALL = { effect: "allow", actions: ["read", "subscribe", "write", "administer", "delete"], who: "*" };
const hiding = (who, path) => ({ version: 2, rules: [ALL, { effect: "deny", actions: ["read"], who: id(who), ...(path && { path }) }] });
const ACCESS = ["open", "open", "open", "private", hiding("bob"), hiding("bob", "/n"), hiding("bob", "/title"), hiding("carol", "/status"), hiding("carol", "/likes/x")];

class Scenario {
  constructor(seed) {
    this.chance = new Chance(seed);
    this.folder = unique();
  }

  valueOf(field) {
    const { chance } = this;
    const words = () => Array.from({ length: chance.from(0, 3) }, () => chance.pick(["Roof", "roofs", "Éclair", "eclipse", "door", "Zoe"]));
    if (chance.chance(0.1)) return chance.pick([null, true, "text", 3]);
    return {
      title: () => words().join(" "),
      status: () => chance.pick(["todo", "doing", "done"]),
      n: () => chance.from(0, 50),
      tags: words,
      likes: () => ({ x: chance.from(0, 5), y: chance.from(0, 5) }),
    }[field]();
  }

  where(depth = 0) {
    const { chance } = this;
    const tests = [
      () => ({ "/status": chance.pick(["todo", ["todo", "doing"], { exists: false }, { like: "do*" }]) }),
      () => ({ [chance.pick(["/n", "/likes"])]: { [chance.pick(["greater_than", "less_than"])]: chance.from(0, 12) } }),
      () => ({ "/tags": { contains: chance.pick(["door", "Roof"]) } }),
      () => ({ owner: id("alice") }),
      () => ({ not: this.where(depth + 1) }),
      () => ({ [chance.pick(["any", "all"])]: [this.where(depth + 1), this.where(depth + 1)] }),
    ];
    return tests[chance.below(depth < 2 ? 6 : 4)]();
  }

  options() {
    const { chance } = this;
    const options = { only: FIELDS.map((field) => `/${field}`), limit: chance.pick([1, 3, 20, 1000]), count: chance.chance(0.7) };
    if (chance.chance(0.6)) options.where = this.where();
    if (chance.chance(0.7)) options.order = Array.from({ length: chance.from(1, 2) }, () => chance.pick(["", "-"]) + chance.pick(["/title", "exact:/title", "/n", "/likes", "created_ms"]));
    else if (chance.chance(0.3)) options.after = `${this.folder}/${chance.below(OBJECTS)}`;
    if (chance.chance(0.25)) Object.assign(options, { search: chance.pick(["roo", "ECL door", "zoe", ""]) }, chance.chance(0.5) && { searchIn: ["/title"] });
    return options;
  }

  create(writer, url) {
    const { chance } = this;
    const value = Object.fromEntries(FIELDS.filter(() => chance.chance(0.9)).map((field) => [field, this.valueOf(field)]));
    return writer.create(url, value, { access: chance.pick(ACCESS), durable: chance.chance(0.95) });
  }

  change(writer, url) {
    const { chance } = this;
    const field = chance.pick(FIELDS);
    return chance.weighted([
      [8, () => writer.edit(url, [{ op: "replace", pointer: `/${field}`, value: this.valueOf(field) }])],
      [1, () => writer.edit(url, [{ op: "delete", pointer: `/${field}` }])],
      [3, () => writer.setAccess(url, chance.pick(ACCESS))],
      [1, () => writer.compact(url)],
      [1, () => writer.delete(url)],
      [3, () => this.create(writer, url)],
    ])();
  }

  async check(reader, watched) {
    const listed = await reader.list(`${this.folder}/*`);
    const objects = await Promise.all(listed.map(async (entry) => ({ ...entry, value: await reader.read(entry.url) })));
    const plain = ({ entries, more, total }) => ({ entries: entries.map(({ url, about, value }) => ({ url, about, value })), more, total });
    const once = this.options();
    assert.deepEqual(plain(await reader.readList(`${this.folder}/*`, once)), resultOf(objects, once), JSON.stringify(once));
    for (const { list, options } of watched) {
      const expected = resultOf(objects, options);
      await until(() => isDeepStrictEqual(plain(list), expected), "the list", 15_000).catch(() => assert.deepEqual(plain(list), expected, JSON.stringify(options)));
    }
  }
}

for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
  test(`SYNCLINE_FIRST_SEED=${seed}`, async (t) => {
    const more = ["--threads", "3"];
    let hub = await startHub({ more });
    const [alice, ...readers] = ["alice", "bob", "carol"].map((name) => syncer(hub, name));
    t.after(() => Promise.all([alice, ...readers].map((user) => user.close())).then(() => hub.stop()));
    const scenario = new Scenario(seed);
    const { chance, folder } = scenario;
    const urls = Array.from({ length: OBJECTS }, (_, number) => `${folder}/${number}`);
    await Promise.all(urls.map((url) => scenario.create(alice, url)));
    const watch = async (reader, options = scenario.options()) => ({ options, list: await reader.watchList(`${folder}/*`, options) });
    const watched = await Promise.all(readers.map((reader) => Promise.all(Array.from({ length: 6 }, () => watch(reader)))));
    for (let round = 1; round <= 14; round++) {
      const targets = chance.chance(0.2) ? urls : Array.from({ length: chance.from(1, 15) }, () => chance.pick(urls));
      const changes = Promise.allSettled(targets.map((url) => scenario.change(alice, url)));
      // These race with the changes.
      for (const [i, reader] of readers.entries()) {
        watched[i].shift().list.close();
        watched[i].push(await watch(reader));
        const resized = chance.pick(watched[i]);
        await resized.list.setLimit((resized.options.limit = chance.pick([1, 5, 30, 2000])));
      }
      if (round % 7 === 0) {
        await hub.stop("SIGKILL");
        hub = await startHub({ port: hub.port, data: hub.data, more });
        for (const user of [alice, ...readers]) user.reconnect();
      }
      await changes;
      await alice.flush().catch(() => {});
      for (const [i, reader] of readers.entries()) await scenario.check(reader, watched[i]);
    }
  });
}
