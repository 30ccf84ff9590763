// IndexedDB in Chromium: reloads without save(), and tabs that are offline or die.
import assert from "node:assert/strict";
import test from "node:test";
import { DEADLINE, until } from "../../support/until.mjs";
import { startBrowser } from "../support/client_page.mjs";
import { holds, startHub, syncer, unique } from "../support/support.mjs";

const hub = await startHub();
const owner = syncer(hub, "owner");
const browser = await startBrowser();
test.after(async () => {
  await Promise.all([browser.stop(), owner.close()]);
  await hub.stop();
});

const create = () => owner.create(unique(), { list: [] }, { access: "open", schema: { properties: { list: { items: { maxLength: 5 } } } } });

/** Opens the object in `page`, as the globals `client` and `object`. While `online` is false, connections fail. */
function open(page, url, online) {
  return page.evaluate(
    async ([hubUrl, url, online]) => {
      globalThis.online = online;
      function Socket(...all) {
        if (globalThis.online) return (globalThis.socket = new WebSocket(...all));
        setTimeout(() => this.onclose?.({ code: 1006 }));
      }
      const { Syncer, indexedDbStorage } = globalThis.syncline;
      globalThis.client = new Syncer({ url: hubUrl, identity: "hyperty://example.org/alice", WebSocket: Socket, storage: indexedDbStorage(url) });
      globalThis.object = await globalThis.client.subscribe(url);
      if (online) await globalThis.client.save();
      return globalThis.object.toJSON().list;
    },
    [hub.url, url, online],
  );
}

const shows = (page, list) => page.waitForFunction((expected) => globalThis.object.value.list.join() === expected, list.join(), { polling: 50, timeout: DEADLINE });

async function offlineTab(url) {
  const page = await browser.tab();
  await open(page, url, true);
  await page.reload();
  await open(page, url, false);
  return page;
}

test("the edits that are made just before a reload survive without save()", async () => {
  const { url } = await create();
  const page = await offlineTab(url);
  const expected = [];
  for (let load = 0; load < 10; ++load) {
    expected.push(`a${load}`, `b${load}`, `c${load}`);
    const edits = async (load) => {
      const { list } = globalThis.object.value;
      addEventListener("pagehide", () => list.push(`c${load}`));
      list.push(`a${load}`);
      // The second edit has to wait for the write of the first.
      await new Promise((resolve) => setTimeout(resolve));
      list.push(`b${load}`);
      location.reload();
    };
    await Promise.all([page.waitForEvent("load"), page.evaluate(edits, load)]);
    assert.deepEqual(await open(page, url, false), expected);
  }
  await page.evaluate(() => ((globalThis.online = true), globalThis.client.reconnect(), globalThis.object.flush()));
  assert.deepEqual([await owner.read(url, "/list"), await page.evaluate(() => localStorage.length)], [expected, 0]);
  await page.close();
});

test("a hidden page rewrites a stored object that has grown", async () => {
  const { url } = await create();
  const page = await browser.tab();
  await open(page, url, true);
  const baseRecords = async (url) => (await globalThis.syncline.indexedDbStorage(url).keys()).filter(([, key]) => key.startsWith("base/")).length;
  await page.evaluate(async () => {
    for (let n = 0; n < 10; ++n) await ((globalThis.object.value.note = String(n).repeat(500)), globalThis.object.flush());
    await globalThis.client.save();
  });
  assert.ok((await page.evaluate(baseRecords, url)) > 10);
  await page.evaluate(() => Object.defineProperty(document, "hidden", { value: true }).dispatchEvent(new Event("visibilitychange", { bubbles: true })));
  await until(async () => (await page.evaluate(baseRecords, url)) <= 1, "the compaction");
  await page.reload();
  await open(page, url, false);
  assert.equal(await page.evaluate(() => globalThis.object.value.note), "9".repeat(500));
  await page.close();
});

test("offline tabs see each other's edits, and each learns of a rejection", async () => {
  const { url } = await create();
  const tabs = [await offlineTab(url), await offlineTab(url)];
  const words = ["one", "too long", "two"];
  for (const [at, word] of words.entries()) {
    await tabs[at % 2].evaluate((word) => globalThis.object.value.list.push(word), word);
    await shows(tabs[(at + 1) % 2], words.slice(0, at + 1));
  }
  await Promise.all(tabs.map((page) => page.evaluate(() => ((globalThis.online = true), globalThis.client.reconnect(), globalThis.object.flush()))));
  for (const page of tabs) {
    await shows(page, ["one", "two"]);
    assert.deepEqual(await page.evaluate(() => globalThis.object.rejected.map(({ writes }) => writes[0].inserted)), [["too long"]]);
    await page.close();
  }
  assert.deepEqual(await owner.read(url, "/list"), ["one", "two"]);
});

test("tabs without the Web Locks API reapply their edits once after a compaction", async () => {
  const { url } = await create();
  const tabs = [await offlineTab(url), await offlineTab(url)];
  for (const page of tabs) await page.evaluate(() => delete Navigator.prototype.locks);
  const words = ["one", "too long", "two"];
  for (const [at, word] of words.entries()) {
    await tabs[at % 2].evaluate((word) => globalThis.object.value.list.push(word), word);
    await shows(tabs[(at + 1) % 2], words.slice(0, at + 1));
  }
  await owner.compact(url);
  await Promise.all(tabs.map((page) => page.evaluate(() => ((globalThis.online = true), globalThis.client.reconnect(), globalThis.object.flush()))));
  for (const page of tabs) await shows(page, ["one", "two"]);
  const rejected = await tabs[0].evaluate(async () => (await globalThis.client.rejected()).map(({ writes }) => writes[0].inserted));
  assert.deepEqual([await owner.read(url, "/list"), rejected], [["one", "two"], [["too long"]]]);
  for (const page of tabs) await page.close();
});

test("a connected tab sends the edit of a tab that was closed with a dead socket", async () => {
  const theirs = await create();
  const [living, dying] = [await browser.tab(), await browser.tab()];
  for (const page of [living, dying]) await open(page, theirs.url, true);
  await dying.evaluate(() => {
    globalThis.socket.send = () => {};
    globalThis.object.value.list.push("last");
    return globalThis.client.save();
  });
  await dying.close();
  await holds(theirs, ({ list }) => list.join() === "last", "the closed tab's edit");
});

for (const fault of ["deleted", "closed"]) {
  test(`save() opens a ${fault} database again, and writes the whole object`, async () => {
    const { url } = await create();
    const page = await offlineTab(url);
    const edit = async ([name, fault]) => {
      const { transaction } = IDBDatabase.prototype;
      const connections = new Set();
      IDBDatabase.prototype.transaction = function (...all) {
        connections.add(this);
        return transaction.apply(this, all);
      };
      globalThis.object.value.list.push("early");
      await globalThis.client.save();
      if (fault === "closed") connections.forEach((connection) => connection.close());
      else await new Promise((resolve) => (indexedDB.deleteDatabase(name).onsuccess = resolve));
      globalThis.object.value.list.push("late");
      await globalThis.client.save();
    };
    await page.evaluate(edit, [url, fault]);
    await page.reload();
    assert.deepEqual(await open(page, url, false), ["early", "late"]);
    await page.close();
  });
}
