// examples/todo in Chromium, as a development build under StrictMode and the React Compiler: two tabs that share IndexedDB,
// a hub that comes late, and reloads.
import assert from "node:assert/strict";
import process from "node:process";
import test from "node:test";
import { fileURLToPath } from "node:url";
import { build, preview } from "vite";
import { DEADLINE } from "../../support/until.mjs";
import { launchChromium } from "../support/browser.mjs";
import { asking, startHub, temporaryDirectory } from "../support/support.mjs";

// This only finds a port. The page must first run without a hub.
let hub = await startHub();
await hub.stop();

Object.assign(process.env, { VITE_HUB: hub.url, NODE_ENV: "development" });
const config = {
  root: fileURLToPath(new URL("../../../examples/todo", import.meta.url)),
  logLevel: "error",
  build: { outDir: temporaryDirectory(), emptyOutDir: true, minify: false },
  preview: { host: "127.0.0.1", port: 0 },
};
await build(config);
const server = await preview(config);
const browser = await launchChromium();
test.after(async () => {
  await browser.close();
  await server.close();
  await hub.stop();
});

const context = await browser.newContext();
await context.clock.install();
context.setDefaultTimeout(2 * DEADLINE); // a tab may pause for 15 s before it reconnects
const complaints = [];
context.on("weberror", (failure) => complaints.push(failure.error().stack));
context.on("console", (message) => {
  if (message.type() === "error" && !message.text().includes("WebSocket connection")) complaints.push(message.text());
});

async function tab() {
  const page = await context.newPage();
  await page.goto(server.resolvedUrls.local[0]);
  return page;
}

async function add(page, title) {
  await page.getByLabel("New todo").fill(title);
  await page.getByLabel("New todo").press("Enter");
}

/** Waits until the page lists exactly these titles, in any order. */
const lists = (page, ...titles) =>
  page.waitForFunction(
    (expected) => [...document.querySelectorAll('[aria-label="Title"]')].map(({ value }) => value).sort().join() === expected,
    titles.sort().join(),
    { polling: 50 },
  );
const says = (page, text) => page.getByText(text, { exact: true }).waitFor();

/** Reloads once the edits are in IndexedDB: a read waits for the writes before it. */
async function reload(page) {
  await page.evaluate(async () => {
    const result = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
    const database = await result(indexedDB.open("todos"));
    for (let reads = 0; reads < 2; ++reads) await result(database.transaction("records").objectStore("records").count());
    database.close();
  });
  await page.reload();
}

test("todos that two tabs add without a hub survive a reload and reach the hub once", async () => {
  const [a, b] = [await tab(), await tab()];
  await add(a, "timber");
  await add(b, "nails");
  await says(b, "Offline, changes not synced yet");
  await reload(b);
  await reload(a);
  await lists(a, "timber", "nails");
  await add(a, "paint");

  hub = await startHub({ port: hub.port });
  for (const page of [a, b]) await says(page, "Online, 2 here");
  for (const page of [a, b]) await lists(page, "timber", "nails", "paint");
  const { todos } = await asking(hub).json(["get", "todos"]);
  assert.deepEqual(todos.map(({ title }) => title).sort(), ["nails", "paint", "timber"]);

  await b.getByLabel("Done: paint").check();
  await says(a, "2 left");
  await context.clock.fastForward(500); // an edit within 500 ms of adding "paint" would join its undo step
  await a.getByLabel("Remove: nails").click();
  await lists(b, "timber", "paint");
  await a.getByRole("button", { name: "Undo" }).click();
  await lists(b, "timber", "nails", "paint");

  await hub.stop();
  await reload(b);
  await says(b, "Offline");
  await says(b, "2 left");
  assert.deepEqual(complaints, []);
});
