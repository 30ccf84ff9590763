// The JavaScript client sends stored edits without a call of the program. js_sign_out.mjs tests `flush`.
import "fake-indexeddb/auto";
import assert from "node:assert/strict";
import { join } from "node:path";
import test from "node:test";
import { indexedDbStorage } from "@syncline/client";
import { fileStorage } from "@syncline/client/file-storage";
import { sqliteStorage } from "@syncline/client/sqlite-storage";
import { until } from "../../support/until.mjs";
import { startBrowser } from "../support/client_page.mjs";
import { offlineSyncer } from "../support/js_support.mjs";
import { memoryStorage } from "../support/memory_storage.mjs";
import { SqliteProcess } from "../support/sqlite_process.mjs";
import { holds, startHub, syncer, temporaryDirectory, unique } from "../support/support.mjs";

const ANN = "hyperty://example.org/ann";
const browser = await startBrowser();
const hub = await startHub({ more: ["--origin", browser.origin] });
const bob = syncer(hub, "bob");
const syncers = [bob];
const databases = [];
test.after(async () => {
  await Promise.all(syncers.map((each) => each.close()));
  await Promise.all([hub.stop(), browser.stop(), ...databases.map((each) => each.kill())]);
});

const newNote = (access = "open") => bob.create(unique(), { lines: [] }, { access });
const arrives = (note) => holds(note, () => note.value.lines.join() === "typed", "the edit");

/** Each returns a function that opens the same storage for one more tab. */
const STORAGES = {
  IndexedDB: (name = unique()) => () => indexedDbStorage(name),
  "a file": (path = join(temporaryDirectory(), "ann.db")) => () => fileStorage(path),
  SQLite: (database = new SqliteProcess(join(temporaryDirectory(), "ann.db")), storage = sqliteStorage(database.libraries["op-sqlite"])) => {
    databases.push(database);
    return () => storage;
  },
  "a storage without notices": (storage = memoryStorage()) => () => storage,
};

async function openTab(storage) {
  const tab = offlineSyncer(hub, "ann", storage);
  syncers.push(tab);
  await tab.goOnline();
  return tab;
}

async function typeOffline(tab, { url }) {
  const { value } = await tab.subscribe(url);
  await tab.goOffline();
  value.lines.push("typed");
  await tab.unsubscribe(url);
}

const closes = (tab, { url }) => until(() => !tab.subscriptions.get(url), "the copy to close");

for (const [kind, newStorage] of Object.entries(STORAGES)) {
  test(`a connection sends the edits of a closed object and of a closed tab, in ${kind}`, async () => {
    const storage = newStorage();
    const [tab, other, notes] = [await openTab(storage()), await openTab(storage()), [await newNote(), await newNote()]];
    await typeOffline(tab, notes[0]);
    await typeOffline(other, notes[1]);
    await other.close();
    await tab.goOnline({ flush: false });
    for (const note of notes) await arrives(note).then(() => closes(tab, note));
  });
}

for (const kind of ["IndexedDB", "a file"]) {
  test(`neither a connection nor flush() lists ${kind}, or reads an object without edits`, async (t) => {
    const storage = STORAGES[kind]()();
    const [tab, idle, note] = [await openTab(storage), await newNote(), await newNote()];
    (await tab.subscribe(idle.url)).value.lines.push("sent");
    await tab.unsubscribe(idle.url);
    const [keys, read] = [t.mock.method(storage, "keys"), t.mock.method(storage, "read")];
    await typeOffline(tab, note);
    await tab.goOnline();
    assert.deepEqual([keys.mock.callCount(), read.mock.calls.filter((call) => call.arguments[0] === idle.url)], [0, []]);
  });
}

test("in Chromium, a tab sends the edits of a tab that has closed while it was connected, or offline", async () => {
  const open = async () => {
    const page = await browser.tab();
    await page.evaluate(async ([url, identity]) => {
      const { Syncer, indexedDbStorage } = globalThis.syncline;
      const WebSocket = function (address, protocol) {
        if (!globalThis.isOffline) return (globalThis.socket = new globalThis.WebSocket(address, protocol));
        const socket = { close() {} };
        setTimeout(() => socket.onclose({ code: 1006 }));
        return socket;
      };
      globalThis.syncer = new Syncer({ url, identity, storage: indexedDbStorage("app"), WebSocket });
      await globalThis.syncer.list();
      await globalThis.syncer.flush();
    }, [hub.url, ANN]);
    return page;
  };
  const goOffline = 'isOffline = true; socket.close(); syncer.once("state")';
  const typeInClosingTab = async ({ url }) => {
    const page = await open();
    await page.evaluate(`syncer.subscribe("${url}").then((note) => void (globalThis.note = note))`);
    await page.evaluate(goOffline);
    await page.evaluate('note.value.lines.push("typed"); syncer.save()');
    await page.close();
  };
  const [staying, first, second] = [await open(), await newNote(), await newNote()];
  await typeInClosingTab(first);
  await arrives(first);

  await staying.evaluate(goOffline);
  await typeInClosingTab(second);
  await staying.evaluate('isOffline = false; dispatchEvent(new Event("online"))');
  await arrives(second);
});
