// Lists on a device: stored, kept, and with the user's own work.
import assert from "node:assert/strict";
import test from "node:test";
import { isDeepStrictEqual } from "node:util";
import "fake-indexeddb/auto";
import { indexedDbStorage } from "@syncline/client";
import { Chance } from "../../property/support.mjs";
import { until } from "../../support/until.mjs";
import { offlineSyncer } from "../support/js_support.mjs";
import { startHub, syncer, syncerDefaults, unique } from "../support/support.mjs";

syncerDefaults.strictLists = false;

const hub = await startHub();
const alice = syncer(hub, "alice");
test.after(() => alice.close().then(() => hub.stop()));

const ACCESS = { rules: [{ effect: "allow", actions: ["read", "subscribe", "write", "delete", "administer"], who: "*" }] };
const KEEP = { only: ["/title"], keep: true };

function tab(t, database) {
  const ann = offlineSyncer(hub, "ann", indexedDbStorage(database));
  t.after(() => ann.close());
  return ann;
}

async function keepAll(ann, folder, count) {
  await ann.goOnline();
  const list = await ann.watchList(`${folder}/*`, KEEP);
  await until(() => list.confirmed && list.kept === count, "the copies");
  return list;
}

const rows = ({ entries }) => entries.map(({ url, value }) => ({ url, value }));
const titles = ({ entries }) => entries.map(({ value }) => value.title);
const createAll = (folder, values) => Promise.all(values.map((value, at) => alice.create(`${folder}/${at}`, value, { access: ACCESS })));

for (const seed of [1, 2, 3, 4]) {
  test(`offline, a list shows what the hub will show, seed ${seed}`, async (t) => {
    const [chance, folder, database] = [new Chance(seed), unique(), unique()];
    const draw = {
      title: () => chance.pick(["Roof", "éclair", "Door", "zoe", 3, null]),
      n: () => chance.from(0, 9),
      tags: () => chance.shuffled(["a", "b", "c"]).slice(chance.below(4)),
      rows: () => Array.from({ length: chance.below(3) }, () => ({ x: chance.below(5), y: chance.below(5) })),
      by: () => ({ ann: { x: chance.below(5), y: 1 }, bob: { y: 2 } }),
    };
    const record = () => Object.fromEntries(Object.entries(draw).flatMap(([key, value]) => (chance.chance(0.85) ? [[key, value()]] : [])));
    const queries = Array.from({ length: 12 }, () => ({
      only: chance.shuffled(["/title", "/n", "/tags", "/rows", "/by/ann", "/by/*/x", "/rows/*/x", "/missing"]).slice(0, chance.from(0, 3)),
      where: chance.pick([undefined, { "/n": { less_than: 5 } }, { "/tags": { contains: "a" } }, { not: { "/title": "Roof" } }, { "/by/ann/x": [1, 2] }]),
      order: chance.pick([[], ["/title"], ["-/n", "exact:/title"]]),
    }));
    const watchAll = (user) => Promise.all(queries.map((query) => user.watchList(`${folder}/*`, query)));
    await createAll(folder, Array.from({ length: 20 }, record));
    const first = tab(t, database);
    await keepAll(first, folder, 20);
    // The others are computed from the copies.
    await Promise.all(queries.slice(0, 6).map((query) => first.watchList(`${folder}/*`, query)));
    await first.goOffline();
    for (const [step, at] of chance.shuffled(Array.from({ length: 20 }, (_, at) => at)).slice(0, 12).entries()) {
      const key = chance.pick(Object.keys(draw));
      if (step % 4 === 0) await first.delete(`${folder}/${at}`);
      else if (step % 4 === 1) await first.create(`${folder}/new-${at}`, record(), { access: ACCESS });
      else (await first.subscribe(`${folder}/${at}`)).value[key] = draw[key]();
    }
    await first.close();

    const ann = tab(t, database);
    const lists = await watchAll(ann);
    const offline = lists.map(rows);
    const jumps = [];
    for (const [at, list] of lists.entries()) list.on("changed", () => isDeepStrictEqual(rows(list), offline[at]) || jumps.push(queries[at]));
    await ann.goOnline();
    await until(() => lists.every(({ confirmed }) => confirmed), "confirmed lists");
    for (const [at, query] of queries.entries()) assert.deepEqual(offline[at], rows(await alice.readList(`${folder}/*`, query)), JSON.stringify(query));
    assert.deepEqual(jumps, []);
  });
}

test("a kept copy follows the hub, and goes with its entry or its list", async (t) => {
  const [folder, database] = [unique(), unique()];
  const [roof] = await createAll(folder, [{ title: "Roof" }, { title: "Door" }, { title: "Wall" }]);
  const first = tab(t, database);
  await keepAll(first, folder, 3);
  await first.close();
  roof.value.note = "Leaks";
  await alice.delete(`${folder}/1`);
  await alice.flush();
  const second = tab(t, database);
  await keepAll(second, folder, 2);
  await second.close();

  const ann = tab(t, database);
  const list = await ann.watchList(`${folder}/*`, KEEP);
  assert.deepEqual([titles(list), list.confirmed], [["Roof", "Wall"], false]);
  assert.equal((await ann.subscribe(roof.url)).value.note, "Leaks");
  await list.forget();
  assert.deepEqual(titles(await ann.watchList(`${folder}/*`, { only: ["/title"] })), ["Roof"]);
});

test("a kept object has its values, although they are too large for the hub's entry", async (t) => {
  const folder = unique();
  const [{ url }] = await createAll(folder, [{ title: "x".repeat(100_000) }]);
  const ann = tab(t, unique());
  assert.equal((await keepAll(ann, folder, 1)).entries[0].value.title.length, 100_000);
  await ann.goOffline();
  assert.equal((await ann.subscribe(url)).value.title.length, 100_000);
});

test("a list that opens again transfers and stores only what has changed", async (t) => {
  const [folder, database] = [unique(), unique()];
  const objects = await createAll(folder, Array.from({ length: 400 }, (_, at) => ({ title: `Issue ${at}` })));
  const open = async () => {
    const cost = { received: 0, stored: 0 };
    const storage = indexedDbStorage(database);
    const write = storage.write.bind(storage);
    storage.write = (changes) => write(changes).then(() => changes.forEach(({ value }) => (cost.stored += value?.length ?? 0)));
    const ann = offlineSyncer(hub, "ann", storage);
    t.after(() => ann.close());
    await ann.goOnline();
    ann.socket.on("message", (frame) => (cost.received += frame.byteLength));
    const list = await ann.watchList(`${folder}/*`, { only: ["/title"] });
    await until(() => list.confirmed, "a confirmed list");
    assert.deepEqual(rows(list), rows(await alice.readList(`${folder}/*`, { only: ["/title"] })));
    await ann.close();
    return cost;
  };
  const first = await open();
  objects[7].value.title = "Changed";
  await alice.delete(objects[8].url);
  await alice.create(`${folder}/new`, { title: "New" }, { access: ACCESS });
  await alice.flush();
  const second = await open();
  for (const name of ["received", "stored"]) assert.ok(second[name] < first[name] / 10, `${name}: ${second[name]} of ${first[name]} bytes`);
});

test("a stored deletion blocks its URL until it is sent", async (t) => {
  const folder = unique();
  const [{ url }] = await createAll(folder, [{ title: "Roof" }]);
  const ann = tab(t, unique());
  const list = await keepAll(ann, folder, 1);
  await ann.goOffline();
  await ann.delete(url);
  await until(() => list.entries.length === 0, "an empty list");
  await assert.rejects(ann.subscribe(url), { code: 410 });
  await assert.rejects(ann.create(url), { code: 409, reason: "deleting" });
  await assert.rejects(ann.signOut({ timeout: 0 }), { reason: "unsent_edits" });
  await ann.goOnline();
  await ann.create(url, { title: "New roof" }, { access: ACCESS });
  assert.deepEqual(await alice.read(url), { title: "New roof" });
});
