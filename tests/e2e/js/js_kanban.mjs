// examples/kanban as its start command runs it, with Alice and Bob in a browser context each.
// The tests build on each other. The second argument is a Python that can import syncline.
import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { resolve } from "node:path";
import process from "node:process";
import test from "node:test";
import { fileURLToPath } from "node:url";
import { becomes, DEADLINE } from "../../support/until.mjs";
import { launchChromium } from "../support/browser.mjs";
import { freePort } from "../support/free_ports.mjs";
import { asking, command, temporaryDirectory, when, within } from "../support/support.mjs";

// Vite takes 0 for its default port.
const port = await freePort();

const options = ["--syncline", resolve(command), "--python", process.argv[3] ?? "python3", "--listen", "127.0.0.1:0", "--port", `${port}`, "--data", temporaryDirectory()];
const root = fileURLToPath(new URL("../../..", import.meta.url));
// A process group of its own, which receives a signal as it does from a terminal.
const started = spawn("npm", ["start", "--workspace", "examples/kanban", "--", ...options], { cwd: root, detached: true, stdio: ["ignore", "pipe", "pipe"] });
// "close" waits for every process that has inherited the pipes: the hub, the bot and the page's server.
const closed = once(started, "close");
const kill = () => process.kill(-started.pid, "SIGKILL");
process.on("exit", kill);
started.on("close", () => process.off("exit", kill));
let output = "";
for (const stream of [started.stdout, started.stderr]) stream.setEncoding("utf8").on("data", (text) => (output += text));
const browser = await launchChromium();
test.after(async () => {
  await browser.close();
  if (started.exitCode === null && started.signalCode === null) kill();
});
await when(() => output.includes("name=bob"), (check) => started.stdout.on("data", check), "address from the start command").catch((error) => assert.fail(`${error.message}\n${output}`));
const hub = asking({ env: { SYNCLINE_HUB: `ws://${/listening on (127\.0\.0\.1:\d+)/.exec(output)[1]}` } });
const complaints = [];
const callSyncer = (page, method) => page.evaluate(async (name) => (await import("/src/model.ts")).syncer[name](), method);

/** Opens the address that the command has printed for `name`. `page.setOnline` cuts or restores its way to the hub. */
async function visit(name, device = {}) {
  const context = await browser.newContext(device);
  await context.clock.install();
  context.setDefaultTimeout(DEADLINE);
  context.on("weberror", (failure) => complaints.push(failure.error().stack));
  context.on("console", (message) => ["error", "warning"].includes(message.type()) && complaints.push(message.text()));
  let [online, sockets] = [true, []];
  await context.routeWebSocket(/\/sync/, (socket) => {
    if (!online) return socket.close();
    const server = socket.connectToServer();
    // Playwright would pass a late message to the closed socket, which the browser logs as an error.
    socket.onMessage((message) => sockets.includes(server) && server.send(message));
    sockets.push(socket, server);
  });
  const page = await context.newPage();
  page.setOnline = async (value) => {
    online = value;
    if (online) await callSyncer(page, "reconnect"); // instead of a pause of up to 15 s
    else await Promise.all(sockets.splice(0).map((socket) => socket.close()));
  };
  await page.goto(new RegExp(`http\\S+name=${name}`).exec(output)[0], { timeout: 4 * DEADLINE }); // the first visit compiles the page
  return page;
}
const [alice, bob] = [await visit("alice"), await visit("bob")];
const both = (check) => Promise.all([alice, bob].map(check));

const column = (page, title) => page.getByRole("region", { name: title });
const button = (scope, name) => scope.getByRole("button", { name, exact: true });
const card = (page, title) => page.locator("section li").filter({ has: button(page, title) });
const says = (page, text) => page.getByText(text).waitFor();
const lists = (page, ...boards) => becomes(() => page.locator("nav a").allTextContents(), boards);
const describes = (page, html) => becomes(() => page.getByLabel("Description").innerHTML(), html);
const showsPhoto = (page) => page.waitForFunction(() => document.querySelector("li img")?.naturalWidth > 0);
const hasStatus = (page, text) => becomes(() => page.locator("nav").getByRole("status").textContent(), text);
const people = (page, ...rows) => becomes(() => page.locator("dialog li > :not(.avatar)").allTextContents(), rows);
const numbersOf = (page) => page.locator("li footer small").allTextContents();

/** Waits for the columns and their cards, as in "To do: Saw Paint | Done:". */
function shows(page, expected) {
  const describe = (sections) => sections.map((section) => [`${section.ariaLabel}:`, ...[...section.querySelectorAll(".title")].map(({ textContent }) => textContent)].join(" "));
  return becomes(async () => (await page.locator("section").evaluateAll(describe)).join(" | "), expected);
}

async function enter(scope, label, text) {
  await scope.getByLabel(label).fill(text);
  await scope.getByLabel(label).press("Enter");
}

/** Adds a member in the share dialog, with the keyboard. The dialog stays open. */
async function share(page, name, role) {
  await button(page, "Share").and(page.locator(":enabled")).press("Enter");
  await page.keyboard.type(name);
  for (const key of ["Tab", role === "editor" ? "Home" : "End", "Tab", "Enter"]) await page.keyboard.press(key);
  await says(page, `${name} now has the role ${role}.`);
}

async function reload(page) {
  await callSyncer(page, "save");
  await page.reload();
}

async function deleteBoard(page) {
  page.once("dialog", (dialog) => dialog.accept());
  await button(page, "Delete board").click();
}

/** Gives the open card a photo, and resolves to its bytes. */
async function attachPhoto(page) {
  const buffer = await page.locator("section li").first().screenshot();
  await page.locator("input[type=file]").setInputFiles({ name: "card.png", mimeType: "image/png", buffer });
  return buffer;
}

async function append(page, text) {
  await page.getByLabel("Description").evaluate(({ editor }) => {
    editor.commands.setTextSelection(editor.state.doc.content.size);
    editor.view.focus();
  });
  await page.keyboard.type(text);
}

test("the sidebar follows new, renamed and shared boards, and the bot joins them", async () => {
  await both((page) => says(page, "Choose a board, or add one."));
  await enter(alice, "Add a board", "Garden");
  await alice.getByLabel("Board title").fill("Fence");
  await lists(alice, "Fence 0/0 done");
  await lists(bob);
  await share(alice, "bob", "editor");
  await alice.keyboard.press("Escape");
  await button(alice, "Share").and(alice.locator(":focus")).waitFor();
  await lists(bob, "Fence 0/0 done");
  await bob.getByRole("link", { name: "Fence" }).click();
  await both((page) => shows(page, "To do: | Doing: | Done:"));
  await becomes(() => alice.locator("header > .avatar").allTextContents(), ["bob", "bot"]);
});

test("cards that two users add at once get different numbers", async () => {
  await Promise.all([enter(column(alice, "To do"), "Add a card", "Saw"), enter(column(bob, "Doing"), "Add a card", "Dig")]);
  await enter(column(alice, "To do"), "Add a card", "Paint");
  await both((page) => shows(page, "To do: Saw Paint | Doing: Dig | Done:"));
  await both((page) => becomes(async () => (await numbersOf(page)).sort(), ["#1", "#2", "#3"]));
  assert.deepEqual(await numbersOf(alice), await numbersOf(bob));
});

test("the mouse moves cards and columns, and the bot counts the finished cards", async () => {
  await card(alice, "Paint").dragTo(card(alice, "Saw"));
  await both((page) => shows(page, "To do: Paint Saw | Doing: Dig | Done:"));
  await card(bob, "Dig").dragTo(column(bob, "Done"));
  await both((page) => shows(page, "To do: Paint Saw | Doing: | Done: Dig"));
  await both((page) => lists(page, "Fence 1/3 done"));
  await column(bob, "Done").getByRole("heading").dragTo(column(bob, "Doing"));
  await both((page) => shows(page, "To do: Paint Saw | Done: Dig | Doing:"));
});

test("the keyboard moves cards and columns, and the focus stays with them", async () => {
  await column(alice, "Done").getByRole("heading").press("Shift+ArrowRight");
  await shows(alice, "To do: Paint Saw | Doing: | Done: Dig");
  await button(alice, "Paint").focus();
  for (const [key, expected] of [
    ["Down", "To do: Saw Paint | Doing: | Done: Dig"],
    ["Right", "To do: Saw | Doing: Paint | Done: Dig"],
    ["Right", "To do: Saw | Doing: | Done: Dig Paint"],
    ["Up", "To do: Saw | Doing: | Done: Paint Dig"],
    ["Left", "To do: Saw | Doing: Paint | Done: Dig"],
  ]) {
    await alice.keyboard.press(`Shift+Arrow${key}`);
    await both((page) => shows(page, expected));
  }
});

test("votes add up, and a second click takes one back", async () => {
  await both((page) => card(page, "Saw").getByLabel("Votes").click());
  await both((page) => button(card(page, "Saw"), "Votes: 2").waitFor());
  await card(bob, "Saw").getByLabel("Votes").click();
  await card(alice, "Saw").getByRole("button", { name: "Votes: 1", pressed: true }).waitFor();
});

test("two users see each other on a card, and share its description and photo", async () => {
  await both((page) => button(page, "Saw").click());
  await card(alice, "Saw").getByRole("img", { name: "bob" }).waitFor();
  await alice.getByLabel("Description").pressSequentially("Use **oak** ");
  await describes(bob, "<p>Use <strong>oak</strong> </p>");
  await append(bob, "beams");
  await describes(alice, "<p>Use <strong>oak</strong> beams</p>");

  await attachPhoto(bob);
  await both(showsPhoto);
});

test("the titles of a board and a card merge what two users type at once", async () => {
  for (const [label, title] of [["Board title", "Fence"], ["Card title", "Saw"]]) {
    await bob.setOnline(false);
    await alice.getByLabel(label).press("Home");
    await alice.keyboard.type("A ");
    await bob.getByLabel(label).press("End");
    await bob.keyboard.type(" B");
    await bob.setOnline(true);
    await both((page) => becomes(() => page.getByLabel(label).inputValue(), `A ${title} B`));
    for (const page of [alice, bob, alice, bob]) await page.keyboard.press("Backspace");
    await both((page) => becomes(() => page.getByLabel(label).inputValue(), title));
  }
});

test("at 390 px everything fits, a swipe scrolls, and a finger drags cards and columns", async (t) => {
  const phone = await visit("alice", { viewport: { width: 390, height: 664 }, isMobile: true, hasTouch: true });
  t.after(() => phone.context().close());
  await phone.getByRole("link", { name: "Fence" }).tap();
  await showsPhoto(phone);
  const overflowing = () => phone.locator("#root *").evaluateAll((all) => all.filter((each) => each.getBoundingClientRect().right > 390).map((each) => each.outerHTML));
  assert.deepEqual(await overflowing(), []);
  await button(phone, "Saw").tap();
  await describes(phone, "<p>Use <strong>oak</strong> beams</p>");
  assert.deepEqual(await overflowing(), []);
  await button(phone, "Close").tap();
  await button(phone, "Share").tap();
  await button(phone, "Remove bob").waitFor();
  assert.deepEqual(await overflowing(), []);
  await button(phone, "Done").tap();

  const session = await phone.context().newCDPSession(phone);
  const touch = (type, ...touchPoints) => session.send("Input.dispatchTouchEvent", { type, touchPoints });
  const centre = (locator) => locator.boundingBox().then(({ x, y, width, height }) => ({ x: x + width / 2, y: y + height / 2 }));
  const heading = (title) => column(phone, title).getByRole("heading");
  const lift = async (locator) => {
    await touch("touchStart", await centre(locator));
    await phone.locator(".dragged").waitFor();
  };
  const dropOn = async (locator, expected) => {
    await touch("touchMove", await centre(locator));
    await touch("touchEnd");
    await Promise.all([phone, bob].map((page) => shows(page, expected)));
  };
  await lift(button(phone, "Saw"));
  await touch("touchMove", { x: 200, y: 660 });
  await phone.waitForFunction(() => window.scrollY + window.innerHeight >= document.documentElement.scrollHeight - 1);
  await dropOn(heading("Done"), "To do: | Doing: Paint | Done: Dig Saw");
  await phone.setViewportSize({ width: 390, height: 1400 });
  await lift(button(phone, "Saw"));
  await dropOn(heading("To do"), "To do: Saw | Doing: Paint | Done: Dig");
  for (const expected of ["To do: Saw | Done: Dig | Doing: Paint", "To do: Saw | Doing: Paint | Done: Dig"]) {
    await lift(heading("Done"));
    await dropOn(heading("Doing"), expected);
  }

  await phone.setViewportSize({ width: 390, height: 664 });
  // Without timers, a slow machine cannot turn the swipe into a hold.
  await phone.evaluate(() => void (window.setTimeout = () => -1));
  const { x, y } = await centre(button(phone, "Saw"));
  await touch("touchStart", { x, y });
  for (const up of [50, 100, 150]) await touch("touchMove", { x, y: y - up });
  await phone.waitForFunction(() => window.scrollY > 0);
  assert.equal(await phone.locator(".dragged").count(), 0);
});

test("after a reload, the photo comes from the browser's cache", async (t) => {
  const page = await browser.newPage();
  t.after(() => page.close());
  page.setDefaultTimeout(DEADLINE);
  const session = await page.context().newCDPSession(page);
  const [responses, cached, frames] = [[], new Set(), []];
  session.on("Network.requestServedFromCache", ({ requestId }) => cached.add(requestId));
  session.on("Network.responseReceived", ({ requestId, response }) => response.url.includes("/files/") && responses.push({ requestId, ...response }));
  page.on("websocket", (socket) => socket.on("framereceived", ({ payload }) => frames.push(payload)));
  await session.send("Network.enable");
  const load = async (navigate) => {
    await navigate();
    await showsPhoto(page);
    await becomes(() => responses.length > 0, true);
    const all = responses.splice(0);
    return { url: all[0].url, isDownloaded: all.some(({ requestId, fromDiskCache }) => !fromDiskCache && !cached.has(requestId)) };
  };
  const first = await load(() => page.goto(alice.url()));
  let again = await load(() => page.reload());
  // The rounded expiry moves on every 35 minutes.
  if (again.url !== first.url) again = await load(() => page.reload());
  assert.deepEqual([first.isDownloaded, again.isDownloaded], [true, false]);
  assert.ok(frames.length > 0 && !frames.some((frame) => frame.includes("IHDR")), "no PNG on the WebSocket");
});

test("only a lead sets the goal, and an open editor survives the rejection", async () => {
  await enter(alice, "Set the goal", "Finish by May");
  await says(bob, "Goal: Finish by May");
  await enter(bob, "Set the goal", "Take it easy");
  await bob.getByRole("alert").getByText("only leads set the goal").waitFor();
  await says(bob, "Goal: Finish by May");
  assert.equal(await hub.json(["get", `comm://example.org/boards/${new URL(bob.url()).hash.slice(1)}`, "/goal", "--identity", "hyperty://example.org/alice"]), "Finish by May");
  await button(bob, "Discard").click();
  await bob.getByRole("alert").waitFor({ state: "detached" });

  await append(bob, "!");
  await describes(alice, "<p>Use <strong>oak</strong> beams!</p>");
});

test("undo restores a deleted card with all its content", async () => {
  const numbers = await numbersOf(bob);
  const isGone = () => Promise.all([shows(bob, "To do: | Doing: Paint | Done: Dig"), lists(bob, "Fence 1/2 done")]);
  const isBack = () => Promise.all([shows(bob, "To do: Saw | Doing: Paint | Done: Dig"), lists(bob, "Fence 1/3 done")]);
  await alice.clock.fastForward(500); // a later edit is an undo step of its own
  await button(alice, "Delete card").click();
  await isGone();
  await button(alice, "Undo").click();
  await isBack();
  await describes(bob, "<p>Use <strong>oak</strong> beams!</p>");
  await showsPhoto(bob);
  assert.deepEqual(await numbersOf(bob), numbers);
  await button(alice, "Redo").click();
  await isGone();
  await button(alice, "Undo").click();
  await isBack();
});

test("offline edits survive a reload, and merge with those of others", async () => {
  await bob.setOnline(false);
  await says(bob, "Offline. Your edits are saved in this browser.");
  await append(bob, "!");
  await enter(column(bob, "Done"), "Add a card", "Sand");
  await enter(column(alice, "To do"), "Add a card", "Nail");
  await button(alice, "Saw").press("Shift+ArrowRight");
  await says(card(alice, "Nail"), "#4");

  await reload(bob);
  await shows(bob, "To do: Saw | Doing: Paint | Done: Dig Sand");
  await lists(bob, "Fence 1/3 done");
  await hasStatus(bob, "Not synced yet");
  await says(bob, "#…");
  await showsPhoto(bob); // he has attached it
  await column(bob, "Done").getByLabel("Add a card").waitFor();

  await bob.setOnline(true);
  await both((page) => shows(page, "To do: Nail | Doing: Paint Saw | Done: Dig Sand"));
  await both((page) => says(card(page, "Sand"), "#5"));
  await both((page) => lists(page, "Fence 2/5 done"));
  await describes(alice, "<p>Use <strong>oak</strong> beams!!</p>");
  await showsPhoto(bob);
});

test("a viewer's board is read-only, also offline, and follows each change of the role", async () => {
  const layout = "To do: Nail | Doing: Paint Saw | Done: Dig Sand";
  const isReadOnly = async () => {
    await says(bob, "View only");
    await button(bob, "Saw").click();
    await describes(bob, "<p>Use <strong>oak</strong> beams!!</p>");
    assert.equal(await bob.locator("main :is(:read-write, [type=file], li footer button:enabled)").count(), 0);
    assert.equal(await bob.getByRole("button", { name: /Delete|Undo|Share/ }).count(), 0);
    await button(bob, "Nail").press("Shift+ArrowRight");
    await card(bob, "Nail").dragTo(column(bob, "Done"));
    await shows(bob, layout);
  };
  await button(alice, "Share").click();
  await alice.getByLabel("Role of bob").selectOption("Viewer");
  await isReadOnly();
  await showsPhoto(bob);
  await button(bob, "People").click();
  await people(bob, "alice", "Owner", "bot", "Editor", "bob (you)", "Viewer", "Leave");
  await bob.setOnline(false);
  await reload(bob);
  await isReadOnly();
  await bob.setOnline(true);
  await showsPhoto(bob);

  await alice.getByLabel("Role of bob").selectOption("Editor");
  await bob.locator("[contenteditable=true]").waitFor();
  await append(bob, "?");
  await describes(alice, "<p>Use <strong>oak</strong> beams!!?</p>");
  await card(bob, "Nail").dragTo(card(bob, "Paint"));
  await both((page) => shows(page, "To do: | Doing: Nail Paint Saw | Done: Dig Sand"));
});

test("a removed member loses the board, and the same page opens it when it is shared again", async () => {
  await button(alice, "Remove bob").click();
  await says(bob, "You have no access to this board.");
  await lists(bob);
  await enter(alice, "Name", "alice");
  await says(alice.getByRole("alert"), "alice already owns this board.");
  await enter(alice, "Name", "bob");
  await button(alice, "Done").click();
  await column(bob, "Done").getByLabel("Add a card").waitFor();
  await lists(bob, "Fence 2/5 done");
});

test("a member leaves, and gets the board again through his team", async () => {
  await button(bob, "People").click();
  await button(bob, "Leave").click();
  await says(bob, "Choose a board, or add one.");
  await lists(bob);
  await button(alice, "Share").click();
  await button(alice, "Remove bob").waitFor({ state: "detached" });
  await button(alice, "Add team design").click();
  await bob.getByRole("link", { name: "Fence" }).click();
  await says(bob, "View only");
  await alice.getByLabel("Role of team design").selectOption("Editor");
  await column(bob, "Done").getByLabel("Add a card").waitFor();
  await button(bob, "People").click();
  await people(bob, "alice", "Owner", "bot", "Editor", "team design", "Editor");
  await both((page) => button(page, "Done").click());
});

test("a board of version 0.5 stays open to everyone, until its owner limits it", async () => {
  await alice.evaluate(async () => {
    const { BOARDS, syncer } = await import("/src/model.ts");
    await syncer.create(`${BOARDS}0`, { title: "Pond", nodes: {}, numbers: {} }, { access: "open" });
  });
  await both((page) => page.getByRole("link", { name: "Pond 0/0 done" }).click());
  await shows(bob, "");
  await bob.getByLabel("Board title").fill("Lake");
  await lists(alice, "Lake 0/0 done", "Fence 2/5 done");
  await share(alice, "bob", "viewer");
  await button(alice, "Limit to these people").click();
  await says(bob, "View only");
  await alice.getByText("Everyone can edit").waitFor({ state: "detached" });
  await button(alice, "Remove bot").waitFor();
  await button(alice, "Done").click();
  await deleteBoard(alice);
  await says(bob, "This board was deleted.");
});

test("a browser stores boards that it has never opened, and shows them offline", async (t) => {
  const laptop = await visit("alice");
  t.after(() => laptop.context().close());
  await says(laptop, "1 of 1 ready offline");
  await laptop.setOnline(false);
  await reload(laptop);
  await laptop.getByRole("link", { name: "Fence 2/5 done" }).click();
  await shows(laptop, "To do: | Doing: Nail Paint Saw | Done: Dig Sand");
  await says(laptop, "The photo needs a connection");
  await button(laptop, "Saw").click();
  await describes(laptop, "<p>Use <strong>oak</strong> beams!!?</p>");
  await column(laptop, "Done").getByLabel("Add a card").waitFor();
  await hasStatus(laptop, "Synced");
  await laptop.setOnline(true);
  await showsPhoto(laptop);
});

test("a board with a card and a photo is added offline, and reaches the hub while it is closed", async () => {
  await bob.setOnline(false);
  await says(bob, "Offline.");
  await enter(bob, "Add a board", "Shed");
  await shows(bob, "To do: | Doing: | Done:");
  for (const title of ["Roof <img src=x>", "Door"]) await enter(column(bob, "To do"), "Add a card", title);
  await button(bob, "Door").click();
  await button(bob, "Delete card").click();
  await button(bob, "Roof <img src=x>").click();
  const bytes = await attachPhoto(bob);
  await showsPhoto(bob);
  await reload(bob);
  await lists(bob, "Fence 2/5 done", "Shed ");
  await shows(bob, "To do: Roof <img src=x> | Doing: | Done:");
  await showsPhoto(bob);

  await bob.goto(new URL("#", bob.url()).href);
  await reload(bob);
  await hasStatus(bob, "Not synced yet");
  await bob.setOnline(true);
  await hasStatus(bob, "Synced");
  // The bot has been a member since the creation.
  await bob.getByRole("link", { name: "Shed 0/1 done" }).click();
  await share(bob, "alice", "viewer");
  await button(bob, "Done").click();
  await alice.getByRole("link", { name: "Shed 0/1 done" }).click();
  await showsPhoto(alice);
  const response = await fetch(await alice.locator("li img").getAttribute("src"));
  assert.deepEqual(Buffer.from(await response.arrayBuffer()), bytes);
});

test("the search finds titles and descriptions, shows them as text, and works offline", async () => {
  const search = alice.getByLabel("Search");
  await search.pressSequentially("oak bea");
  await lists(alice, "Fence 2/5 doneUse oak beams!!?");
  await search.fill("roo");
  await lists(alice, "Shed 0/1 doneRoof <img src=x>");
  await search.fill("png"); // only in the type of a photo
  await says(alice, "No board matches.");
  await lists(alice);
  await alice.setOnline(false);
  await search.fill("oak");
  await lists(alice, "Fence 2/5 doneUse oak beams!!?");
  await alice.setOnline(true);
  await search.clear();
  await lists(alice, "Fence 2/5 done", "Shed 0/1 done");
});

test("the bot survives as a viewer and its removal, and counts again as an editor", async () => {
  const withDialog = async (change, outcome) => {
    await button(bob, "Share").click();
    await change();
    await says(bob, outcome);
    await button(bob, "Done").click();
  };
  await withDialog(() => bob.getByLabel("Role of bot").selectOption("Viewer"), "bot now has the role viewer.");
  await enter(column(bob, "Done"), "Add a card", "Floor");
  await shows(alice, "To do: Roof <img src=x> | Doing: | Done: Floor");
  await withDialog(() => button(bob, "Remove bot").click(), "bot was removed.");
  await enter(column(bob, "Done"), "Add a card", "Wall");
  await share(bob, "bot", "editor");
  await button(bob, "Done").click();
  await both((page) => lists(page, "Fence 2/5 done", "Shed 2/3 done"));
});

test("boards are deleted offline, also one that the hub has never had", async () => {
  await bob.setOnline(false);
  await says(bob, "Offline.");
  await deleteBoard(bob);
  await says(bob, "This board was deleted.");
  await enter(bob, "Add a board", "Well");
  await lists(bob, "Fence 2/5 done", "Well ");
  await shows(bob, "To do: | Doing: | Done:");
  await deleteBoard(bob);
  await lists(bob, "Fence 2/5 done");
  await reload(bob);
  await lists(bob, "Fence 2/5 done");
  await hasStatus(bob, "Not synced yet");
  await lists(alice, "Fence 2/5 done", "Shed 2/3 done");

  await bob.setOnline(true);
  await says(alice, "This board was deleted.");
  await hasStatus(bob, "Synced");
  await both((page) => lists(page, "Fence 2/5 done"));
  assert.deepEqual(complaints, []);
  assert.doesNotMatch(output, /Traceback|The bot has stopped/);
});

test("a photo that the hub has rejected is sent again", async () => {
  const setRole = async (role) => {
    await button(alice, "Share").click();
    await alice.getByLabel("Role of team design").selectOption(role);
    await says(alice, `team design now has the role ${role}.`);
    await button(alice, "Done").click();
  };
  const retry = (text) => button(bob.getByRole("alert").filter({ hasText: text }), "Try again");
  await both((page) => page.getByRole("link", { name: "Fence" }).click());
  await button(bob, "Dig").click();
  await bob.locator("input[type=file]").waitFor();
  await bob.setOnline(false);
  await attachPhoto(bob);
  await card(bob, "Dig").getByAltText("Photo").waitFor();
  await setRole("viewer");
  await bob.setOnline(true);
  for (const text of ["Your photo was not saved (you have no permission)", "Your change was undone"]) await retry(text).waitFor();
  await hasStatus(bob, "Changes were rejected");

  await setRole("editor");
  await bob.locator("input[type=file]").waitFor();
  await retry("Your photo was not saved").click();
  await retry("Your change was undone").click();
  await hasStatus(bob, "Synced");
  await becomes(() => card(alice, "Dig").getByAltText("Photo").evaluate((image) => image.naturalWidth > 0), true);
});

test("a rejected edit survives a reload, and a sign-out asks before it loses one", async () => {
  await bob.getByRole("link", { name: "Fence 2/5 done" }).click();
  await enter(bob, "Set the goal", "Take it easy");
  await button(bob, "Try again").waitFor();
  await bob.goto(new URL("#", bob.url()).href);
  await reload(bob);
  await says(bob, "Choose a board, or add one.");
  await lists(bob, "Fence 2/5 done");
  await hasStatus(bob, "Changes were rejected");
  await button(bob, "Try again").waitFor();
  const asked = bob.waitForEvent("dialog").then((dialog) => dialog.dismiss());
  await button(bob, "Sign out").click();
  await asked;
  await button(bob, "Discard").click();
  await hasStatus(bob, "Synced");
  await button(bob, "Sign out").click();
  await says(bob, "You have signed out.");
  assert.deepEqual(complaints, []);
});

test("without the Python client, the bot ends with one line that names the remedy", () => {
  // These flags hide PYTHONPATH and the installed packages.
  const { status, stderr } = spawnSync(process.argv[3] ?? "python3", ["-I", "-S", "examples/kanban/bot.py"], { cwd: root, encoding: "utf8" });
  assert.equal(status, 1);
  assert.match(stderr, /^The bot needs the Python client .*pip install \S+\n$/);
});

test("Ctrl-C stops the hub, the bot and the page's server", async () => {
  process.kill(-started.pid, "SIGINT");
  await within(closed, "end of the start command");
  assert.doesNotMatch(output, /Traceback|The bot has stopped/);
});
