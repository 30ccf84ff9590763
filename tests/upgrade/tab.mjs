// A page with the release's client stays open in Chromium while the hub and then the page itself are upgraded.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { dirname } from "node:path";
import test from "node:test";
import { build } from "esbuild";
import { launchChromium } from "../e2e/support/browser.mjs";
import { tokenIssuer } from "../e2e/support/providers.mjs";
import { startHub, within } from "../e2e/support/support.mjs";
import { becomes, until } from "../support/until.mjs";
import { CLIENT_OPTIONS, NEW, OLD } from "./versions.mjs";

const [BOARD, CARDS] = ["comm://example.org/board", "comm://example.org/cards/"];
const { keyFile, tokenOf } = tokenIssuer();

/** The application. It runs in the page, and its result is the global `app`. */
async function application({ Syncer, indexedDbStorage }, { options, BOARD, CARDS }) {
  const token = async () => (await fetch("/token")).text();
  const syncer = new Syncer({ ...options, token, storage: indexedDbStorage("app") });
  syncer.on("storageError", reportError);
  const board = await syncer.open(BOARD, { initial: { log: [], files: {} }, access: "open" });
  const list = await syncer.watchList(`${CARDS}*`, { only: ["/title"], keep: true });
  return {
    isConnected: () => syncer.state === "connected",
    status: () => syncer.syncStatus,
    view: () => ({ board: board.toJSON(), cards: list.entries.map(({ value }) => value.title) }),
    async append(entry) {
      board.value.log.push(entry);
      await syncer.save();
    },
    async addCard(title) {
      await syncer.create(CARDS + title, { title }, { access: "open" });
      board.value.files[title] = await board.attach(new Blob([title]));
      await syncer.save();
    },
    deleteCard: (title) => syncer.delete(CARDS + title),
  };
}

/** Bundles the application with a version's client. */
async function bundle({ client }, hub) {
  const settings = { options: { ...CLIENT_OPTIONS, url: hub.url }, BOARD, CARDS };
  const contents = `import * as client from ${JSON.stringify(client)};
    globalThis.clientPath = ${JSON.stringify(client)};
    globalThis.app = (${application})(client, ${JSON.stringify(settings)});`;
  const { outputFiles } = await build({ stdin: { contents, resolveDir: dirname(client) }, bundle: true, write: false });
  return outputFiles[0].text;
}

/** Serves the application and its tokens. `load(page, version, hub)` deploys that version, and loads it in `page`. */
async function serveApplication(t) {
  const routes = { "/": '<!doctype html><meta charset="utf-8"><script src="/app.js"></script>', "/token": tokenOf("ann") };
  const server = createServer(({ url }, response) => {
    response.writeHead(200, { "content-type": url === "/" ? "text/html" : "text/javascript", "cache-control": "no-store" });
    response.end(routes[url]);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close());
  const origin = `http://127.0.0.1:${server.address().port}`;
  const load = async (page, version, hub) => {
    routes["/app.js"] = await bundle(version, hub);
    await page.goto(origin);
    assert.equal(await page.evaluate("clientPath"), version.client);
  };
  return { origin, load };
}

/** Calls a method of the application in `page`. */
const call = (page, method, argument) =>
  within(page.evaluate(async ([method, argument]) => (await globalThis.app)[method](argument), [method, argument]), `result of ${method}`);

test("an open tab loses and doubles no edit during an upgrade", async (t) => {
  const { origin, load } = await serveApplication(t);
  let hub;
  const start = async (version) => {
    hub = await version.launch((options) => startHub({ ...options, data: hub?.data, port: hub?.port, more: ["--auth", keyFile, "--origin", origin] }));
  };
  const stop = async (...pages) => {
    assert.equal((await hub.stop()).status, 0, hub.stderr);
    for (const page of pages) await becomes(() => call(page, "isConnected"), false);
  };
  t.after(() => hub.stop("SIGKILL"));
  await start(OLD);

  const browser = await launchChromium();
  t.after(() => browser.close());
  // The pages of one context share their IndexedDB.
  const context = await browser.newContext();
  const errors = [];
  context.on("weberror", (event) => errors.push(event.error()));

  // The ledger of what the tabs and Bob have done.
  const [entries, files, cards] = [[], [], new Set()];
  const nextEntry = () => entries.push(entries.length) - 1;
  const append = (page) => call(page, "append", nextEntry());
  const edit = async (page, title) => {
    await append(page);
    await call(page, "addCard", title);
    cards.add(title);
    files.push(title);
  };
  const deleteCard = async (page, title) => {
    await call(page, "deleteCard", title);
    cards.delete(title);
  };
  /** Appends entries in each of `pages` without a pause, so that some are in flight during `change`. */
  const whileTyping = async (pages, change) => {
    let isTyping = true;
    const type = async (page) => {
      while (isTyping) await append(page);
    };
    await Promise.all([...pages.map(type), change().finally(() => (isTyping = false))]);
  };
  const typed = (count) => {
    const goal = entries.length + count;
    return until(() => entries.length >= goal, "further entries");
  };

  const summary = ({ board, cards }) => ({ entries: [...board.log].sort((a, b) => a - b), files: Object.keys(board.files).sort(), cards });
  const expected = () => ({ entries, files: [...files].sort(), cards: [...cards].sort() });
  const shows = (page) => becomes(async () => summary(await call(page, "view")), expected());
  /** Bob edits with the current client. Then the hub and `pages` must have exactly what the ledger has. */
  const verify = async (stage, ...pages) => {
    const bob = NEW.connect(hub, undefined, { token: tokenOf("bob") });
    try {
      for (const page of pages) await becomes(() => call(page, "status"), { unsent: 0, rejected: 0 }, 60_000);
      const board = await bob.subscribe(BOARD);
      board.value.log.push(nextEntry());
      const title = `bob-${entries.length}`;
      await bob.create(CARDS + title, { title }, { access: "open" });
      cards.add(title);
      await bob.flush();
      const listed = await bob.readList(`${CARDS}*`, { only: ["/title"] });
      const stored = { board: await bob.read(BOARD), cards: listed.entries.map(({ value }) => value.title) };
      assert.deepEqual(summary(stored), expected(), stage);
      for (const name of files) assert.equal(await (await board.download(stored.board.files[name])).text(), name);
      for (const page of pages) await becomes(() => call(page, "view"), stored);
    } finally {
      await bob.close();
    }
    assert.deepEqual(errors, []);
    console.log(`${stage}: ${entries.length} edits and ${files.length} files, none lost`);
  };

  const tab = await context.newPage();
  await load(tab, OLD, hub);
  for (const title of ["first", "second"]) await edit(tab, title);
  await verify("old hub", tab);

  await whileTyping([tab], async () => {
    await typed(10);
    await stop(tab);
    await edit(tab, "outage");
    await deleteCard(tab, "first");
    await start(NEW);
    await becomes(() => call(tab, "isConnected"), true, 60_000);
    await typed(10);
  });
  await verify("new hub", tab);

  const second = await context.newPage();
  await whileTyping([tab], () => load(second, NEW, hub));
  await whileTyping([tab, second], () => typed(40));
  await verify("tabs of both versions", tab, second);

  // Without a hub, the tabs exchange their edits through the storage.
  await stop(tab, second);
  await edit(tab, "old-tab");
  await edit(second, "new-tab");
  for (const page of [tab, second]) await shows(page);
  await second.close();

  await edit(tab, "unsent");
  await deleteCard(tab, "second");
  await load(tab, NEW, hub);
  await shows(tab);
  // The board, three new cards and a deletion.
  await becomes(() => call(tab, "status"), { unsent: 5, rejected: 0 });
  await edit(tab, "reloaded");
  await start(NEW);
  await verify("reloaded tab", tab);
});
