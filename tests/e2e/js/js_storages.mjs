// What every Storage of the JavaScript client must do, and what is special about the one in SQLite.
import "fake-indexeddb/auto";
import assert from "node:assert/strict";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { indexedDbStorage } from "@syncline/client";
import { fileStorage } from "@syncline/client/file-storage";
import { sqliteStorage } from "@syncline/client/sqlite-storage";
import { Chance } from "../../property/support.mjs";
import { until } from "../../support/until.mjs";
import { SqliteProcess } from "../support/sqlite_process.mjs";
import { temporaryDirectory, unique } from "../support/support.mjs";

const newPath = () => join(temporaryDirectory(), "client.db");
const put = (url, key, size, byte = 7) => ({ url, key, value: new Uint8Array(size).fill(byte) });

function openSqlite(t, path, library = "expo-sqlite") {
  const database = new SqliteProcess(path);
  t.after(() => database.kill());
  return [sqliteStorage(database.libraries[library]), database];
}

/** Each returns a function that opens the same storage again. */
const STORAGES = {
  IndexedDB: (_t, name = unique()) => () => indexedDbStorage(name),
  "a file": (_t, path = newPath()) => () => fileStorage(path),
  "expo-sqlite": (t, path = newPath()) => () => openSqlite(t, path)[0],
  "op-sqlite": (t, path = newPath()) => () => openSqlite(t, path, "op-sqlite")[0],
};

async function contentOf(storage) {
  const content = new Map();
  for (const [url, key] of await storage.keys()) {
    const value = (await storage.read(url)).get(key);
    assert.deepEqual((await storage.read(url, key)).get(key), value);
    content.set(JSON.stringify([url, key]), Buffer.from(value).toString("hex"));
  }
  return content;
}

for (const [name, opener] of Object.entries(STORAGES)) {
  test(`${name}: random writes end as a map does, also after closing`, async (t) => {
    const [open, chance, model] = [opener(t), new Chance(1), new Map()];
    const names = ["", "a", "a/b", "A", "1", "01", "null", 'it\'s "?" \\ %', "Ünï 漢 😀", "line\nend"];
    let storage = open();
    for (let round = 0; round < 6; round++) {
      const writes = Array.from({ length: 10 }, () => Array.from({ length: chance.below(12) }, () => {
        const change = put(chance.pick(names), chance.pick(names), chance.pick([0, 1, 9, 5000]), chance.below(256));
        return chance.chance(0.3) ? { ...change, value: null } : { ...change, value: change.value.subarray(chance.below(2)) };
      }));
      for (const { url, key, value } of writes.flat()) {
        if (value) model.set(JSON.stringify([url, key]), Buffer.from(value).toString("hex"));
        else model.delete(JSON.stringify([url, key]));
      }
      await Promise.all(writes.map((changes) => storage.write(changes)));
      assert.deepEqual(await contentOf(storage), model);
      await storage.close();
      if (round % 2) storage = open();
    }
    assert.deepEqual(await contentOf(storage), model);
    assert.equal((await storage.read("missing")).size, 0);
    await storage.close();
  });

  test(`${name}: a lock has one holder, and watchers learn of writes`, async (t) => {
    const [storage, events] = [opener(t)(), []];
    const release = await storage.lock("board");
    const second = storage.lock("board").then((again) => (events.push("locked"), again));
    (await storage.lock("other"))();
    const stop = storage.watch((records) => events.push(...records.filter(({ url }) => url === "board").map(({ key }) => key)));
    await storage.write([put("board", "first", 1)]);
    await until(() => events.length > 0, "the notice");
    stop();
    await storage.write([put("board", "second", 1)]);
    release();
    (await second)();
    assert.deepEqual(events, ["first", "locked"]);
    await storage.close();
  });
}

test("a killed SQLite has each write whole or not at all, and all that it has confirmed", async (t) => {
  const path = newPath();
  let confirmed = 0;
  for (let round = 0; round < 8; round++) {
    const [storage, database] = openSqlite(t, path);
    const versions = new Set([...(await storage.read("board")).values()].flatMap((value) => [value[0], value.at(-1)]));
    assert.ok(round === 0 || (versions.size === 1 && [confirmed, confirmed + 1].includes(...versions)), `${[...versions]} after ${confirmed}`);
    const write = (version) => storage.write(Array.from({ length: 40 }, (_, key) => put("board", `${key}`, 100_000, version))).then(() => (confirmed = version));
    await write(confirmed + 2);
    write(confirmed + 1);
    // The journal exists only during a transaction.
    const isWriting = () => readdirSync(join(path, "..")).length > 1;
    for (const before = confirmed; confirmed === before && !isWriting(); ) await sleep(0);
    await database.kill();
  }
});

test("a full SQLite fails a write whole, and works on", async (t) => {
  const [storage, database] = openSqlite(t, newPath());
  await storage.write([put("board", "old", 10)]);
  await database.query("PRAGMA max_page_count = 20");
  await assert.rejects(storage.write([{ url: "board", key: "old", value: null }, put("board", "photo", 1e6)]), /full/);
  await storage.write([put("board", "new", 10)]);
  assert.deepEqual((await storage.keys()).sort(), [["board", "new"], ["board", "old"]]);
});

for (const mode of ["DELETE", "WAL"]) {
  test(`SQLite's files lack a deleted record after closing, in the journal mode ${mode}`, async (t) => {
    const folder = temporaryDirectory();
    const [storage, database] = openSqlite(t, join(folder, "client.db"));
    await database.query(`PRAGMA journal_mode = ${mode}`);
    await database.query("PRAGMA secure_delete = OFF");
    const isStored = () => readdirSync(folder).some((file) => readFileSync(join(folder, file)).includes("secret"));
    await storage.write([{ url: "board", key: "note", value: Buffer.from("secret".repeat(2000)) }]);
    assert.ok(isStored());
    await storage.write([{ url: "board", key: "note", value: null }]);
    await storage.close();
    assert.ok(!isStored());
  });
}

for (const mode of ["DELETE", "WAL"]) {
  test(`an existing SQLite database gets durable commits and gives space back, in the journal mode ${mode}`, async (t) => {
    const path = newPath();
    const [storage, database] = openSqlite(t, path);
    await database.query(`PRAGMA journal_mode = ${mode}`);
    await database.query("CREATE TABLE syncline_records (url TEXT NOT NULL, key TEXT NOT NULL, value BLOB, PRIMARY KEY (url, key))");
    await database.query("INSERT INTO syncline_records VALUES ('board', 'kept', x'07'), ('board', 'old', zeroblob(9000000))");
    await storage.write([put("board", "photo", 9e6)]);
    await storage.write(["old", "photo"].map((key) => ({ url: "board", key, value: null })));
    await storage.write([put("board", "later", 1)]);
    const bytes = readdirSync(join(path, "..")).reduce((sum, file) => sum + statSync(join(path, "..", file)).size, 0);
    assert.ok(bytes < (mode === "WAL" ? 4.5e6 : 1e5), `${bytes} bytes`);
    assert.deepEqual([...(await storage.read("board")).keys()].sort(), ["kept", "later"]);
    const settings = await database.libraries["expo-sqlite"].getAllAsync("PRAGMA synchronous", []);
    assert.deepEqual([...settings, ...(await database.libraries["expo-sqlite"].getAllAsync("PRAGMA fullfsync", []))], [{ synchronous: 3 }, { fullfsync: 1 }]);
  });
}

test("one database gives one storage, and anything else a clear error", () => {
  const database = { execute: async () => ({ rows: [] }) };
  assert.equal(sqliteStorage(database), sqliteStorage(database));
  for (const wrong of [undefined, null, "syncline.db", {}, { getAllAsync: 1 }, Promise.resolve(database)])
    assert.throws(() => sqliteStorage(wrong), { code: 400, message: /expo-sqlite.*op-sqlite/ });
});
