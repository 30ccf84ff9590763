// examples/todo/peer.html, built by Vite, in two browsers at a phone's width, with a native relay and a native peer.
import assert from "node:assert/strict";
import process from "node:process";
import test from "node:test";
import { fileURLToPath } from "node:url";
import { build, preview } from "vite";
import { becomes } from "../../support/until.mjs";
import { nativePeer, newBrowser, PEER_DEADLINE, startRelay } from "../support/browser_peer_support.mjs";
import { temporaryDirectory } from "../support/support.mjs";

const pathOf = (relative) => fileURLToPath(new URL(`../../../examples/todo/${relative}`, import.meta.url));
const titles = (page) => page.getByLabel("Title").evaluateAll((inputs) => inputs.map(({ value }) => value).sort());
const says = (page, text) => page.getByText(text, { exact: true }).waitFor();

async function add(page, title) {
  await page.getByLabel("New todo").fill(title);
  await page.getByLabel("New todo").press("Enter");
}

async function invite(page, earlier = "") {
  await page.getByText("Invite someone").click();
  await page.waitForFunction((earlier) => ![undefined, earlier].includes(document.querySelector("label input")?.value), earlier);
  return page.getByLabel("Send this link").inputValue();
}

test("a link shares the list with another browser and a native peer, also across an outage", async (t) => {
  const relay = await startRelay(t);
  process.env.VITE_RELAY = relay.address;
  const config = {
    root: pathOf(""),
    configFile: pathOf("vite.peer.config.ts"),
    logLevel: "error",
    build: { outDir: temporaryDirectory(), emptyOutDir: true },
    preview: { host: "127.0.0.1", port: 0 },
  };
  await build(config);
  const server = await preview(config);
  t.after(() => server.close());
  async function visit(origin) {
    const page = await newBrowser(t, { origin }).emptyTab();
    await page.setViewportSize({ width: 360, height: 740 });
    return page;
  }

  const ann = await visit(`${server.resolvedUrls.local[0]}peer.html`);
  await add(ann, "timber");
  const link = await invite(ann);
  assert.match(link, /peer\.html#syncline:/);
  await ann.getByText("Write down the recovery code").click();
  assert.ok(await ann.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
  if (process.env.SYNCLINE_SCREENSHOT) await ann.screenshot({ path: process.env.SYNCLINE_SCREENSHOT });

  const bob = await visit(link);
  await add(bob, "nails");
  assert.match(bob.url(), /#peer:\/\//);
  assert.equal(await bob.getByText("Invite someone").count(), 0);
  await (await visit(link)).getByText(/already been used/).waitFor();

  const cat = await nativePeer(t, []);
  const list = await cat.syncer.subscribe(await cat.command("join", { ticket: new URL(await invite(ann, link)).hash.slice(1) }));
  list.value.todos.push({ id: "c", title: "paint", done: false });
  for (const page of [ann, bob]) await becomes(() => titles(page), ["nails", "paint", "timber"], PEER_DEADLINE);

  await relay.stop();
  await add(bob, "glue");
  await says(bob, "Offline, changes only in this browser");
  await bob.reload();
  await becomes(() => titles(bob), ["glue", "nails", "paint", "timber"], PEER_DEADLINE);
  await nativePeer(t, ["--relay", "--gossip", /net:(.*)~/.exec(relay.address)[1]], { data: relay.data });
  await says(bob, "Online");
  await becomes(() => titles(ann), ["glue", "nails", "paint", "timber"], PEER_DEADLINE);
  await becomes(() => list.value.todos.length, 4, PEER_DEADLINE);
});
