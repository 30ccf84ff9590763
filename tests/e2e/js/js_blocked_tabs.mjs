// IndexedDB in Chromium, while a tab shows a dialog and keeps a transaction or a lock.
import assert from "node:assert/strict";
import test from "node:test";
import { until } from "../../support/until.mjs";
import { startBrowser } from "../support/client_page.mjs";
import { holds, startHub, syncer, unique, within } from "../support/support.mjs";

const hub = await startHub();
const owner = syncer(hub, "owner");
const browser = await startBrowser();
test.after(async () => {
  await Promise.all([browser.stop(), owner.close()]);
  await hub.stop();
});

const create = () => owner.create(unique(), { list: ["first"] }, { access: "open" });
const listAt = async (url) => (await owner.read(url, "/list")).sort();

/** Opens a page with the global `start()`, which sets `client`. `run` calls a function there, and returns its result or the code of its error. */
async function newTab(t, database) {
  const page = await browser.tab();
  t.after(() => page.close());
  await page.evaluate(([url, database]) => {
    globalThis.errors = [];
    globalThis.start = ({ online = true } = {}) => {
      function Socket(...all) {
        if (online) return new WebSocket(...all);
        setTimeout(() => this.onclose?.({ code: 1006 }));
      }
      const { Syncer, indexedDbStorage } = globalThis.syncline;
      const client = (globalThis.client = new Syncer({ url, identity: "hyperty://example.org/ann", WebSocket: Socket, storage: indexedDbStorage(database), timeout: 6000 }));
      client.on("storageError", ({ message }) => globalThis.errors.push(message));
      return client;
    };
  }, [hub.url, database]);
  const run = (body, ...given) => within(page.evaluate(`(async () => (${body})(globalThis.client, ...${JSON.stringify(given)}))().catch((error) => error.code ?? error.stack)`), `end of ${body}`);
  return { page, run };
}

/** Shows a dialog in `tab` while it holds a transaction of that mode, or the lock of that name. Resolves to a function that answers it. */
async function block({ page }, database, { mode, lock }) {
  const shown = page.waitForEvent("dialog");
  await page.evaluate(([database, mode, lock]) => {
    if (lock) return void navigator.locks.request(`syncline ${database} ${lock}`, () => confirm("Go on?"));
    indexedDB.open(database).onsuccess = ({ target }) => {
      target.result.transaction("records", mode).objectStore("records").count().onsuccess = () => confirm("Go on?");
    };
  }, [database, mode, lock]);
  const dialog = await shown;
  return () => dialog.accept();
}

/** Two tabs. The storage has a copy of `url` with the unsent edit "stored", whose syncer is closed. */
async function twoTabs(t, url) {
  const database = unique("database");
  const [first, second] = [await newTab(t, database), await newTab(t, database)];
  await first.run(async (_, url) => {
    await globalThis.start().subscribe(url);
    await globalThis.client.close();
    (await globalThis.start({ online: false }).subscribe(url)).value.list.push("stored");
    await globalThis.client.close();
  }, url);
  return { database, first, second };
}

const hasReported = (tab) => tab.run(() => globalThis.errors.some((message) => /another tab/.test(message)));
const isSaved = (tab) => until(async () => (await tab.run((client) => client.save())) === undefined, "the storage");
const storedList = (tab, url) => tab.run(async (_, url) => (await globalThis.start({ online: false }).subscribe(url)).toJSON().list.sort(), url);

for (const hold of [{ mode: "readwrite" }, { lock: "syncline://storage/users" }]) {
  test(`a new syncer works online beside a tab that holds ${hold.mode ? "a transaction" : "the list of users"}, and stores its work later`, async (t) => {
    const [board, made] = [await create(), unique()];
    const { database, first, second } = await twoTabs(t, board.url);
    const answer = await block(first, database, hold);
    const seen = await second.run(async (_, url, made) => {
      const client = globalThis.start();
      const board = await client.open(url, { initial: { list: ["initial"] } });
      board.value.list.push("online");
      (await client.create(made, { list: ["first"] }, { access: "open" })).value.list.push("online");
      const list = await client.watchList(made);
      // It sends what is in memory, but cannot tell what the storage has.
      const { code } = await client.flush().catch((error) => error);
      return [board.toJSON().list, list.entries.length, code];
    }, board.url, made);
    assert.deepEqual(seen, [["first", "online"], 1, 500]);
    assert.deepEqual(await listAt(made), ["first", "online"]);
    assert.equal(await hasReported(second), true);
    assert.deepEqual(await Promise.all([second.run((client) => client.save()), second.run((client) => client.signOut())]), [500, 500]);

    await answer();
    await holds(board, ({ list }) => list.includes("stored"), "the stored edit");
    await isSaved(second);
    await second.run((client) => client.flush().then(() => client.close()));
    for (const list of [await listAt(board.url), await storedList(first, board.url)]) assert.deepEqual(list, ["first", "online", "stored"]);
    assert.deepEqual(await storedList(second, made), ["first", "online"]);
  });
}

test("the edit that a tab was saving when its dialog appeared arrives once", async (t) => {
  const board = await create();
  const { first, second } = await twoTabs(t, board.url);
  await second.run(() => globalThis.start().save());
  await storedList(first, board.url);
  const shown = first.page.waitForEvent("dialog");
  const saved = first.run(async (client, url) => {
    const { put } = IDBObjectStore.prototype;
    IDBObjectStore.prototype.put = function (...given) {
      IDBObjectStore.prototype.put = put;
      put.apply(this, given);
      confirm("Go on?");
    };
    (await client.subscribe(url)).value.list.push("saving");
    await client.save();
    return globalThis.errors;
  }, board.url);
  const dialog = await shown;
  await second.run(async (client, url) => void (await client.subscribe(url)).value.list.push("online"), board.url);
  await holds(board, ({ list }) => list.includes("online"), "the second tab's edit");
  await until(() => hasReported(second), "a storageError");
  await dialog.accept();
  assert.deepEqual(await saved, []);
  await holds(board, ({ list }) => list.includes("saving"), "the first tab's edit");
  await first.run((client) => client.close().then(() => globalThis.start().flush()));
  assert.deepEqual(await listAt(board.url), ["first", "online", "saving", "stored"]);
});

test("a page that ends beside a blocked tab keeps the edit of an object that it could not read", async (t) => {
  const { url } = await create();
  const database = unique("database");
  const [first, second] = [await newTab(t, database), await newTab(t, database)];
  await second.run(() => globalThis.start().save());
  const answer = await block(first, database, { mode: "readwrite" });
  await second.run(async (client, url) => {
    const { value } = await client.subscribe(url);
    WebSocket.prototype.send = () => {};
    value.list.push("last");
  }, url);
  await second.page.reload();
  await answer();
  await first.page.waitForFunction((database) => Object.keys(localStorage).some((name) => name.includes(database)), database, { polling: 50 });
  assert.equal(await first.run(() => globalThis.start().flush()), undefined);
  assert.deepEqual(await listAt(url), ["first", "last"]);
});

test("offline, calls beside a blocked tab fail, and a closed syncer still writes its edits", async (t) => {
  const { url } = await create();
  const { database, first, second } = await twoTabs(t, url);
  await storedList(second, url);
  const answer = await block(first, database, { mode: "readonly" });
  await second.run(async (client, url) => void (await client.subscribe(url)).value.list.push("late"), url);
  assert.deepEqual(await Promise.all([second.run((client) => client.open("other")), second.run((client) => client.watchList())]), [500, 500]);
  assert.equal(await second.run((client) => client.close()), undefined);
  await answer();
  await until(async () => (await storedList(first, url)).length === 3, "the last edit");
});

test("a sign-out waits for a tab that is about to write", async (t) => {
  const database = unique("database");
  const [first, second] = [await newTab(t, database), await newTab(t, database)];
  const { url } = await create();
  await second.run((_, url) => globalThis.start().subscribe(url).then(() => globalThis.client.save()), url);
  const answer = await block(first, database, { mode: "readonly" });
  assert.deepEqual([await second.run((client) => client.signOut({ timeout: 0 })), await second.run((client) => client.state)], [500, "connected"]);
  await answer();
  await isSaved(second);
  assert.deepEqual(await storedList(first, url), ["first"]);
  assert.equal(await second.run((client) => client.signOut({ timeout: Infinity })), undefined);
});

test("a tab that holds an object's lock does not keep its edits from being sent", async (t) => {
  const { url } = await create();
  const { database, first, second } = await twoTabs(t, url);
  const answer = await block(first, database, { lock: url });
  assert.equal(await second.run(() => globalThis.start().flush()), undefined);
  assert.equal(await hasReported(second), true);
  await answer();
  await first.run(() => globalThis.start().flush());
  assert.deepEqual(await listAt(url), ["first", "stored"]);
});
