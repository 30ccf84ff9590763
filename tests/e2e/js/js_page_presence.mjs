// Presence in Chromium, as a syncer and a Yjs provider see it, when the user leaves the page or its tab.
// SYNCLINE_HIDDEN_SECONDS turns on the slow test of a background tab.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import process from "node:process";
import test from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { WebSocket } from "ws";
import { until } from "../../support/until.mjs";
import { chromiumPath, launchChromium } from "../support/browser.mjs";
import { servePage } from "../support/client_page.mjs";
import { yWebsocket } from "../support/providers.mjs";
import { holds, startHub, syncer, temporaryDirectory, unique } from "../support/support.mjs";

const HIDDEN_SECONDS = Number(process.env.SYNCLINE_HIDDEN_SECONDS ?? 0);

const hub = await startHub();
const bob = syncer(hub, "bob");
test.after(async () => {
  await bob.close();
  await hub.stop();
});

/** Runs in the page. It notes what happens there in the object, also in handlers of `pagehide` on both sides of the client's. */
async function join(url, objectUrl) {
  const { editorDocument, Syncer } = globalThis.syncline;
  addEventListener("pagehide", () => board.value.list.push("before"));
  const board = await new Syncer({ url, identity: "hyperty://example.org/ann" }).subscribe(objectUrl);
  const { awareness, doc } = editorDocument(board);
  addEventListener("pagehide", () => {
    board.value.list.push("after");
    doc.getText("text").insert(0, "typed");
    awareness.setLocalStateField("cursor", null);
  });
  addEventListener("pageshow", ({ persisted }) => (board.value.wasCached = persisted));
  document.addEventListener("visibilitychange", () => (board.value.isHidden = document.hidden));
  awareness.on("change", ({ removed }) => removed.length > 0 && (board.value.hasLostOthers = true));
  awareness.setLocalState({ name: "Ann" });
  let last = performance.now();
  setInterval(() => {
    if (performance.now() - last > 45_000) board.value.isThrottled = true;
    last = performance.now();
  }, 1000);
}

/** `views()` tells whether the syncer and the provider see Ann. */
async function scene(t) {
  const board = await bob.create(unique(), { list: [] }, { access: "open" });
  board.awareness.setLocalState({ name: "Bob" });
  const provider = yWebsocket(t, hub.url, board.url);
  const server = await servePage(`(${join})(...${JSON.stringify([hub.url, board.url])})`);
  t.after(() => server.close());
  const views = () => [board, provider].map(({ awareness }) => [...awareness.getStates().values()].some(({ name }) => name === "Ann")).join();
  return { board, provider, views, origin: `http://127.0.0.1:${server.address().port}` };
}

/** Hides the page at `origin`. A second tab would not do that in the headless shell. */
async function minimize(debuggerHost, origin) {
  const targets = await (await fetch(`http://${debuggerHost}/json`)).json();
  const socket = new WebSocket(targets.find(({ url }) => url.startsWith(origin)).webSocketDebuggerUrl);
  await once(socket, "open");
  async function call(method, params) {
    socket.send(JSON.stringify({ id: 1, method, params }));
    return JSON.parse((await once(socket, "message"))[0]).result;
  }
  const { windowId } = await call("Browser.getWindowForTarget");
  await call("Browser.setWindowBounds", { windowId, bounds: { windowState: "minimized" } });
  socket.close();
}

test("a page in the back/forward cache is absent, and its last edits arrive", async (t) => {
  const { board, provider, views, origin } = await scene(t);
  const browser = await launchChromium(["--enable-bfcache"], { ignoreDefaultArgs: ["--disable-back-forward-cache"] });
  t.after(() => browser.close());
  const page = await browser.newPage();
  await page.goto(origin);
  await until(() => views() === "true,true", "Ann");
  const causes = [];
  board.awareness.on("change", ({ removed }, cause) => removed.length > 0 && causes.push(cause));

  await page.evaluate(() => void (location.href = "/client.js"));
  await until(() => views() === "false,false" && provider.doc.getText("text").toString() === "typed", "Ann's leaving", 60_000);
  await holds(board, ({ list }) => list.join() === "before,after", "the last edits");
  assert.deepEqual([causes, views()], [["remote"], "false,false"]);

  await page.evaluate(() => history.back());
  await until(() => views() === "true,true", "Ann's return");
  await holds(board, ({ wasCached }) => wasCached, "the cached page");
});

test("a background tab stays present, and keeps seeing the others", { skip: HIDDEN_SECONDS === 0 }, async (t) => {
  const { board, views, origin } = await scene(t);
  // Playwright keeps every page in the foreground.
  const flags = ["--headless", "--disable-gpu", "--disable-background-networking", "--remote-debugging-port=0", "--enable-features=IntensiveWakeUpThrottling:grace_period_seconds/5"];
  const browser = spawn(chromiumPath(), [...flags, ...(process.getuid() === 0 ? ["--no-sandbox"] : []), `--user-data-dir=${temporaryDirectory()}`, origin], { detached: true });
  // The whole group, since the command may be a script that starts the browser.
  t.after(() => process.kill(-browser.pid, "SIGKILL") && once(browser, "close"));
  let log = "";
  browser.stderr.on("data", (text) => (log += text));
  await until(() => views() === "true,true" && /ws:.*\n/.test(log), "Ann");
  await minimize(/ws:\/\/([^/]+)/.exec(log)[1], origin);
  await holds(board, ({ isHidden }) => isHidden, "a hidden page");
  for (let tenths = 0; tenths < 10 * HIDDEN_SECONDS; ++tenths) {
    assert.deepEqual([views(), board.value.hasLostOthers], ["true,true", undefined], `after ${tenths / 10} s`);
    await sleep(100);
  }
  assert.equal(board.value.isThrottled, true, "the browser has not throttled the page's own timer");
});
