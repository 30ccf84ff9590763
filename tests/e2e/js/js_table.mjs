// examples/table in Chromium, as a development build under StrictMode, with a page each for two users.
import assert from "node:assert/strict";
import process from "node:process";
import test from "node:test";
import { fileURLToPath } from "node:url";
import { build, preview } from "vite";
import { DEADLINE } from "../../support/until.mjs";
import { launchChromium } from "../support/browser.mjs";
import { startHub, temporaryDirectory } from "../support/support.mjs";

const data = temporaryDirectory();
let hub = await startHub({ data });
Object.assign(process.env, { VITE_HUB: hub.url, NODE_ENV: "development" });
const config = {
  root: fileURLToPath(new URL("../../../examples/table", import.meta.url)),
  logLevel: "error",
  build: { outDir: temporaryDirectory(), emptyOutDir: true, minify: false },
  preview: { host: "127.0.0.1", port: 0 },
};
await build(config);
const server = await preview(config);
const browser = await launchChromium();
const complaints = [];
test.afterEach(() => assert.deepEqual(complaints.splice(0), []));
test.after(async () => {
  await browser.close();
  await server.close();
  await hub.stop();
});

async function open() {
  const page = await browser.newPage();
  page.setDefaultTimeout(DEADLINE);
  page.on("pageerror", (error) => complaints.push(error.stack));
  page.on("console", (message) => {
    if (message.type() === "error" && !message.text().includes("WebSocket connection")) complaints.push(message.text());
  });
  await page.goto(server.resolvedUrls.local[0]);
  return page;
}

const [ann, bob] = await Promise.all([open(), open()]);
const both = (body) => Promise.all([ann, bob].map(body));
const cells = (page, column) => page.locator(`input[aria-label=${column}]`);
const click = (page, name) => page.getByRole("button", { name, exact: true }).click();
const reports = (page, status) => page.getByText(status, { exact: true }).waitFor();

/** Waits until the first cells of a column match `patterns`. */
const shows = (page, column, ...patterns) =>
  page.waitForFunction(([label, all]) => {
    const fields = document.querySelectorAll(`input[aria-label=${label}]`);
    return all.every((pattern, at) => new RegExp(`^(${pattern})$`).test(fields[at]?.value));
  }, [column, patterns]);

test("two users who start at once get 2,000 rows, and nothing to undo", async () => {
  await both((page) => reports(page, "2000 of 2000 rows"));
  await both(async (page) => assert.ok(await page.getByText("Undo").isDisabled()));
});

test("an edit reaches the other user, and Ctrl-Z takes it back", async () => {
  await cells(ann, "name").first().fill("Teak");
  await shows(bob, "name", "Teak", "Ash 2");
  await ann.keyboard.press("Control+z");
  await both((page) => shows(page, "name", "Oak 1", "Ash 2"));
});

test("only the rows in view have elements", async () => {
  await ann.getByRole("rowgroup").last().evaluate((list) => (list.scrollTop = list.scrollHeight));
  await ann.getByLabel("Remove Maple 2000").waitFor();
  assert.ok((await cells(ann, "name").count()) < 50);
});

test("sorting and filtering are local, and an edited row stays in its place", async () => {
  await click(ann, "name");
  await shows(ann, "name", "Ash 2", "Ash 9", "Ash 16");
  await click(ann, "name");
  await ann.getByLabel("Filter").fill("lima");
  await reports(ann, "400 of 2000 rows");
  await cells(ann, "name").first().fill("Alder");
  await shows(ann, "name", "Alder", "Pine 1942");
  await shows(bob, "name", "Oak 1", "Ash 2");
  await click(bob, "Remove Pine 3");
  await reports(ann, "400 of 1999 rows");
  await shows(ann, "name", "Alder", "Pine 1942");
  await click(bob, "Undo");
  await click(ann, "Undo");
  await shows(ann, "name", "Pine 1977");
  await click(ann, "name");
  await ann.getByLabel("Filter").fill("");
});

test("a removal can be undone and redone", async () => {
  for (const [button, first] of [["Remove Oak 1", "Ash 2"], ["Undo", "Oak 1"], ["Redo", "Ash 2"], ["Undo", "Oak 1"]]) {
    await click(ann, button);
    await both((page) => shows(page, "name", first));
  }
});

test("a dragged row keeps the other user's typing, also when the move is undone", async () => {
  await cells(bob, "note").first().fill("dry");
  await ann.getByTitle("Drag").first().dragTo(cells(ann, "city").nth(2));
  await both((page) => shows(page, "name", "Ash 2", "Pine 3", "Oak 1"));
  await bob.keyboard.type(" wood");
  await shows(ann, "note", "", "", "dry wood");
  await click(ann, "Undo");
  await both((page) => shows(page, "note", "dry wood", "", ""));
});

test("of two offline cities one wins, and two notes merge", async () => {
  await hub.stop();
  await both((page) => reports(page, "2000 of 2000 rows, offline"));
  for (const [page, city, note] of [[ann, "Rome", "very dry wood"], [bob, "Paris", "dry wood, planed"]]) {
    await cells(page, "city").first().fill(city);
    await cells(page, "note").first().fill(note);
  }
  hub = await startHub({ data, port: new URL(hub.url).port });
  await both((page) => shows(page, "note", "very dry wood, planed"));
  await shows(ann, "city", "Rome|Paris");
  await shows(bob, "city", await cells(ann, "city").first().inputValue());
});
