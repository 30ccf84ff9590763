// Installs and builds a copy of examples/nextjs, and drives it in Chromium. It needs the npm registry, so only `make soak` runs it.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, symlinkSync } from "node:fs";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import process from "node:process";
import { pipeline } from "node:stream";
import test from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { DEADLINE } from "../../support/until.mjs";
import { launchChromium } from "../support/browser.mjs";
import { startHub, temporaryDirectory, when } from "../support/support.mjs";

const [root, copy] = [fileURLToPath(new URL("../../..", import.meta.url)), temporaryDirectory()];
const cwd = join(copy, "examples/nextjs");
cpSync(join(root, "examples/nextjs"), cwd, { recursive: true, filter: (path) => !/\/(node_modules|\.next)$/.test(path) });
symlinkSync(join(root, "clients"), join(copy, "clients"));
process.env.NEXT_TELEMETRY_DISABLED = "1";
for (const args of [["install", "--ignore-scripts", "--no-audit", "--no-fund"], ["run", "build"]]) execFileSync("npm", args, { cwd, stdio: ["ignore", 2, 2] });

// The pages reach the hub through a relay, which counts their connections.
const hub = await startHub();
let connections = 0;
const relay = createServer((socket) => {
  connections++;
  pipeline(socket, connect(hub.port, "127.0.0.1"), socket, () => {});
});
await once(relay.listen(0, "127.0.0.1"), "listening");

const env = { ...process.env, HUB: `ws://127.0.0.1:${relay.address().port}` };
const server = spawn(process.execPath, ["node_modules/next/dist/bin/next", "start", "--hostname", "127.0.0.1", "--port", "0"], { cwd, env, stdio: ["ignore", "pipe", 2] });
process.on("exit", () => server.kill());
let output = "";
await when(() => output.includes("Ready"), (check) => server.stdout.on("data", (text) => ((output += text), check())), "start of Next.js");
const [address] = /http:\/\/127\.0\.0\.1:\d+/.exec(output);
const browser = await launchChromium();
test.after(async () => {
  await Promise.all([browser.close(), hub.stop()]);
  server.kill();
  relay.close();
});

test("30 requests render the loading state, and open no connection", async () => {
  for (let request = 0; request < 30; request++) {
    const response = await fetch(address, { headers: { cookie: `user=${request % 2 ? "alice" : "bob"}` } });
    assert.equal(response.status, 200);
    assert.match(await response.text(), /<p>Loading<\/p>/);
  }
  assert.equal(connections, 0);
});

test("two users share notes, a page that was left keeps its draft, and a reload needs no hub", async () => {
  const complaints = [];
  const says = (page, text) => page.getByText(text, { exact: true }).waitFor();
  const click = (page, text) => page.getByText(text, { exact: true }).filter({ visible: true }).click();
  const [alice, bob] = [await browser.newPage(), await browser.newPage()];
  for (const page of [alice, bob]) {
    page.setDefaultTimeout(DEADLINE);
    page.on("pageerror", (error) => complaints.push(error.stack));
    page.on("console", (message) => message.type() === "error" && !message.text().includes("WebSocket connection") && complaints.push(message.text()));
    await page.goto(address);
  }
  await says(bob, "In the garden: alice, alice");
  await click(bob, "Be bob");
  await says(alice, "In the garden: alice, bob");

  await alice.getByRole("textbox").fill("Dig");
  await click(alice, "Kitchen");
  await says(alice, "In the kitchen: alice");
  await says(bob, "In the garden: bob");
  await bob.getByRole("textbox").fill("Saw");
  await click(bob, "Add");
  await sleep(6000); // longer than the grace period
  await click(alice, "Garden");
  await says(alice, "Saw (bob)");
  await click(alice, "Add");
  await says(bob, "Dig (alice)");
  assert.equal(connections, 3);

  await hub.stop();
  await bob.reload();
  await says(bob, "Saw (bob)");
  assert.deepEqual(complaints, []);
});
