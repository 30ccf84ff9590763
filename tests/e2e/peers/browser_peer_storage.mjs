// The browser's peer keeps what it has confirmed: through kills, changes of the serving tab, and a full or cleared storage.
/* global board, peer, syncer */
import assert from "node:assert/strict";
import test from "node:test";
import { becomes } from "../../support/until.mjs";
import { command, content, newBrowser, open, PEER_DEADLINE, save, sharedBoard } from "../support/browser_peer_support.mjs";
import { seededChance } from "../support/chance.mjs";
import { servePeerPage } from "../support/peer_page.mjs";

const site = await servePeerPage();
test.after(() => site.close());

const numbers = (count, prefix = "") => Array.from({ length: count }, (_, at) => `${prefix}${at}`);

async function hasNoFork(...peers) {
  for (const peer of peers) assert.deepEqual((await peer.command("status")).forks, []);
}

/** Appends to the list, each edit in a task of its own, without waiting for the peer. */
const append = (page, items) =>
  page.evaluate(async (items) => {
    for (const item of items) {
      board.value.list.push(item);
      await new Promise((resolve) => setTimeout(resolve, 5));
    }
  }, items);

test("IndexedDB keeps rows as the model of the storage suite does", async (t) => {
  const chance = seededChance();
  const key = () => Array.from({ length: chance.from(1, 3) }, () => chance.pick([0, 1, 0x7f, 0x80, 0xff]));
  const compare = (a, b) => Buffer.compare(Buffer.from(a), Buffer.from(b));
  const range = () => [key(), key()].sort(compare).map((bound, at) => (at ? [...bound, 0] : bound));
  let model = [];
  const steps = [];
  const expected = [];
  for (let step = 0; step < 300; step++) {
    const [first, end] = range();
    const isInside = (row) => compare(row.key, first) >= 0 && compare(row.key, end) < 0;
    const rows = [key(), key()].map((key, at) => ({ key, value: at ? [] : [step % 256] }));
    const removes = chance.chance(0.2);
    for (const row of rows) {
      model = [...model.filter((other) => compare(other.key, row.key) !== 0), row].sort((a, b) => compare(a.key, b.key));
      if (removes && row === rows[0]) model = model.filter((other) => !isInside(other));
    }
    const limit = chance.pick([0, 1, 5]);
    steps.push({ changes: removes ? [rows[0], { key: first, end }, rows[1]] : rows, ranges: [{ first, end, limit }, { first: [0], end: [1], limit: 0 }] });
    expected.push([...model.filter(isInside).slice(0, limit || undefined), ...model.filter((row) => row.key[0] === 0)]);
  }
  const page = await newBrowser(t, site).emptyTab();
  const found = await page.evaluate(async (steps) => {
    const { Database } = await import("/database.js");
    const convert = (object, to) => Object.fromEntries(Object.entries(object).map(([name, value]) => [name, name === "limit" ? value : to.from(value)]));
    const database = await Database.open("rows", true, () => {});
    // Nothing waits, so the calls must take effect in their order.
    return Promise.all(steps.map(async ({ changes, ranges }) => {
      const [, rows] = await Promise.all([database.write(changes.map((one) => convert(one, Uint8Array))), database.read(ranges.map((one) => convert(one, Uint8Array)))]);
      return rows.map((row) => convert(row, Array));
    }));
  }, steps);
  assert.deepEqual(found, expected);
});

test("a replaced run stores nothing, however many have followed", async (t) => {
  const page = await newBrowser(t, site).emptyTab();
  const outcome = await page.evaluate(async () => {
    const { Database } = await import("/database.js");
    const runs = [];
    for (let count = 0; count < 3; count++) runs.push(await Database.open("rows", true, () => {}));
    const write = (run, at) => run.write([{ key: Uint8Array.of(at), value: Uint8Array.of() }]).then(() => "stored", (error) => error.message);
    const results = await Promise.all(runs.map(write));
    const rows = await runs[2].read([{ first: Uint8Array.of(0), end: Uint8Array.of(9), limit: 0 }]);
    return { results, keys: rows.map(({ key }) => key[0]) };
  });
  const replaced = "another tab has taken the peer over";
  assert.deepEqual(outcome, { results: [replaced, replaced, "stored"], keys: [2] });
});

test("what flush() has confirmed survives a killed browser, with no relay in reach", async (t) => {
  const { relay, url, browser, page } = await sharedBoard(t, site, { list: [] });
  const identity = await page.evaluate(() => peer.identity);
  await relay.stop();
  let tab = page;
  for (const item of numbers(3)) {
    await tab.evaluate(async (item) => {
      board.value.list.push(item);
      board.value.file = await board.upload(new Blob([item.repeat(600_000)]));
      await board.flush();
    }, item);
    await browser.kill();
    tab = await browser.tab();
    await open(tab, url);
    assert.equal(await tab.evaluate(async () => (await board.download(board.toJSON().file)).text()), item.repeat(600_000));
  }
  assert.deepEqual((await content(tab)).list, numbers(3));
  assert.equal(await tab.evaluate(() => peer.identity), identity);
});

test("another tab takes over from one that closes, freezes or fails, and no edit is lost or doubled", async (t) => {
  const { relay, ann, url, board: native, browser, page: first } = await sharedBoard(t, site, { list: [] });
  const [second, third] = [await browser.tab(), await browser.tab()];
  await Promise.all([open(second, url), open(third, url)]);
  assert.deepEqual([first, second, third].map((page) => page.workers().length), [1, 0, 0]);
  const items = [];
  /** Does `fault` while the pages write. */
  async function during(name, pages, fault) {
    const batches = pages.map((_, at) => numbers(60, `${name} ${at}.`));
    items.push(...batches.flat());
    await Promise.all([...pages.map((page, at) => append(page, batches[at])), fault()]);
    await Promise.all(pages.map((page) => page.evaluate(() => board.flush())));
    await becomes(() => native.toJSON().list.sort(), [...items].sort(), PEER_DEADLINE);
  }

  await during("close", [second, third], () => first.close());

  const [serving, other] = second.workers().length > 0 ? [second, third] : [third, second];
  await serving.evaluate(() => Object.defineProperty(document, "hidden", { value: true }));
  await during("freeze", [serving, other], async () => {
    // The debugger stops the page. Its worker goes on, which is the harder case.
    const session = await browser.context.newCDPSession(serving);
    await session.send("Debugger.enable");
    await session.send("Debugger.pause");
    await becomes(() => other.workers().length, 1, PEER_DEADLINE);
    await other.evaluate(async () => ((board.value.awake = true), board.flush()));
    await session.send("Debugger.disable");
  });
  await becomes(() => serving.workers().length, 0, PEER_DEADLINE);

  await during("trap", [serving, other], () => other.workers()[0].evaluate(() => void setTimeout(() => { throw new WebAssembly.RuntimeError("unreachable"); })));
  assert.match(browser.log, /the peer starts again: .*unreachable/);
  await hasNoFork(relay, ann);
});

test("the presence of a tab ends with it", async (t) => {
  const { url, browser, page } = await sharedBoard(t, site);
  const second = await browser.tab();
  await open(second, url);
  await second.evaluate(() => board.awareness.setLocalState({ name: "second" }));
  const others = () => page.evaluate(() => [...board.awareness.getStates().values()].filter(({ name }) => name).length);
  await becomes(others, 1, PEER_DEADLINE);
  await second.close();
  await becomes(others, 0, PEER_DEADLINE);
});

test("a full storage gives a clear error, still opens, and loses nothing", async (t) => {
  const { relay, ann, url, board: native, browser, page } = await sharedBoard(t, site);
  await save(page, { before: true });
  await browser.close();
  // Chromium asks for the quota when it opens the database.
  const session = await browser.emptyTab().then((empty) => browser.context.newCDPSession(empty));
  await session.send("Storage.overrideQuotaForOrigin", { origin: site.origin, quotaSize: 1 });
  const tab = await browser.tab();
  await open(tab, url);
  assert.deepEqual(await content(tab), { title: "Plan", before: true });
  assert.deepEqual(await tab.evaluate(() => board.upload(new Blob(["photo"])).catch(({ code, reason }) => [code, reason])), [500, "storage"]);
  const second = await browser.tab();
  await tab.evaluate(() => {
    board.value.during = true;
    void board.flush().then(() => (globalThis.isSaved = true));
  });
  for (const one of [tab, second]) await becomes(() => one.evaluate("storageErrors[0]"), "full", PEER_DEADLINE);
  assert.equal(await tab.evaluate("globalThis.isSaved"), undefined);
  assert.equal(native.value.during, undefined);
  native.value.meanwhile = true;
  await native.flush();

  await session.send("Storage.overrideQuotaForOrigin", { origin: site.origin });
  for (const read of [() => native.toJSON(), () => content(tab)]) await becomes(read, { title: "Plan", before: true, during: true, meanwhile: true }, PEER_DEADLINE);
  await becomes(() => tab.evaluate("globalThis.isSaved"), true, PEER_DEADLINE);
  await hasNoFork(relay, ann);
});

for (const [how, clear] of Object.entries({
  "the browser clears": async (browser, page) => (await browser.context.newCDPSession(page)).send("Storage.clearDataForOrigin", { origin: site.origin, storageTypes: "indexeddb" }),
  "another tab erases": async (browser) => (await browser.tab()).evaluate(() => peer.erase()),
})) {
  test(`when ${how} the storage, every tab says so, and the next peer has a new key`, async (t) => {
    const { url, browser, page } = await sharedBoard(t, site);
    const second = await browser.tab();
    await open(second, url);
    const identity = await page.evaluate(() => peer.identity);
    await clear(browser, page);
    for (const tab of [page, second]) {
      await becomes(() => tab.evaluate(() => syncer.state), "refused", PEER_DEADLINE);
      assert.deepEqual(await tab.evaluate("storageErrors"), ["cleared"]);
      await assert.rejects(command(tab, "status"), /the peer's storage was cleared/);
    }
    assert.deepEqual(await page.evaluate(() => indexedDB.databases()), []);
    const next = await browser.tab();
    assert.notEqual(await next.evaluate(() => peer.identity), identity);
    assert.deepEqual((await command(next, "status")).objects, []);
  });
}
