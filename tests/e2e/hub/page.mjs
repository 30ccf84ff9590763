// The demo page in a real browser (Debian's Chromium): two tabs, the command line, a refused write
// and the sequence chart.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { DEADLINE, until } from "../../support/until.mjs";
import { launchChromium } from "../support/browser.mjs";
import { asking, killChildren, run, startHub, temporaryDirectory } from "../support/support.mjs";

const demo = await startHub({ mode: "demo" });
const browser = await launchChromium();
const complaints = [];

/** Only `syncline demo` has the page at "/". */
const pathOn = (hub) => (hub === demo ? "/" : "/demo.html");

async function open(hub, path = pathOn(hub)) {
  // Without a GPU, animations cost more than all else here.
  const context = await browser.newContext({ reducedMotion: "reduce" });
  const page = await context.newPage();
  page.setDefaultTimeout(DEADLINE);
  page.on("pageerror", (error) => complaints.push(String(error.stack)));
  page.on("console", (message) => {
    const away = message.text().includes("ERR_CONNECTION_REFUSED"); // its hub, which a test has stopped
    if (message.type() === "error" && !away) complaints.push(message.text());
  });
  page.on("request", (request) => {
    const { hostname, protocol } = new URL(request.url());
    if (hostname !== "127.0.0.1" && protocol !== "data:") complaints.push(`asked outside: ${request.url()}`);
  });
  await page.goto(`http://127.0.0.1:${hub.port}${path}`);
  assert.ok(await page.locator("#board").count(), "this binary was built without the page: build/web comes before CMake");
  return page;
}
const connected = (page) => page.locator('#state[data-state="connected"]').waitFor();
async function tab(hub = demo, path = pathOn(hub)) {
  const page = await open(hub, path);
  await connected(page);
  return page;
}

const a = await tab();
const b = await tab();
const title = (page) => page.getByLabel("Title", { exact: true });
const notes = (page) => page.locator("#board .cm-content");
const valueIs = (locator, text) =>
  until(async () => (await locator.inputValue()) === text, `"${text}" in the page`);

test.after(async () => {
  await browser.close();
  killChildren();
});

test("the page comes from the binary, closed to the outside, and is not sent twice", async () => {
  const url = `http://127.0.0.1:${demo.port}/`;
  const first = await fetch(url);
  assert.match(first.headers.get("content-security-policy"), /default-src 'none'/);
  const again = await fetch(url, { headers: { "If-None-Match": first.headers.get("etag") } });
  assert.equal(again.status, 304);
  const [asset] = (await first.text()).match(/\/assets\/[^"]*\.js/);
  assert.match((await fetch(new URL(asset, url))).headers.get("cache-control"), /immutable/);
});

test("the demo's hub has the inspector beside the page", async () => {
  assert.match(await (await fetch(`http://127.0.0.1:${demo.port}/inspector`)).text(), /<title>Syncline inspector/);
});

test("the board comes first, and its title and steps fit the first screen of a phone", async () => {
  const page = await tab();
  await page.locator("#machine .tile").first().waitFor();
  await page.locator("#board .steps li").first().waitFor();
  const boxes = (...selectors) => Promise.all(selectors.map((selector) => page.locator(selector).boundingBox()));
  const [left, right] = await boxes("#board", "#machine");
  assert.ok(left.x < right.x && left.y === right.y, "the board is left of the machine");
  await page.setViewportSize({ width: 360, height: 640 });
  const [board, machine, list] = await boxes("#board", "#machine", "#board .steps");
  assert.ok(board.y < machine.y, "the board is above the machine");
  assert.ok(list.y + list.height <= 640, `the steps end at ${list.y + list.height} pixels`);
  await page.close();
});

test("the page defines a hyperty, and links to the board in the inspector", async () => {
  for (const path of ["/", "/demo.html"]) {
    const page = await tab(demo, path);
    assert.ok(await page.getByText("A hyperty is a participant").isVisible());
    await page.getByRole("link", { name: "Open the inspector" }).click();
    await page.getByRole("treeitem").filter({ hasText: "steps" }).first().waitFor();
    assert.equal(await page.title(), "comm://local/board · Syncline");
    await page.close();
  }
});

test("the title typed in one tab appears in the other", async () => {
  await title(a).fill("From tab A");
  await valueIs(title(b), "From tab A");
  await title(b).fill("From tab B");
  await valueIs(title(a), "From tab B");
});

/** Types at once, at the start of a line in one tab and at its end in the other: no letter is lost. */
async function typeTogether(find, text) {
  const [inA, inB] = [a, b].map(find);
  await Promise.all([valueIs(inA, text), valueIs(inB, text)]);
  await inA.press("Home");
  await inB.press("End");
  await Promise.all([a.keyboard.type("one two three "), b.keyboard.type(" four five six")]);
  for (const line of [inA, inB]) await valueIs(line, `one two three ${text} four five six`);
}

test("two who type in the title at once keep each other's letters", async () => {
  await typeTogether(title, "From tab B");
});

test("two who type in a step at once keep each other's letters, also in one from a terminal", async () => {
  const step = (page) => page.locator("#board .steps li input[type=text]").last();
  await typeTogether(step, "Change this board in two places");
  const made = await run(["set", "comm://local/board", "/steps/-", '{"text":"Say hello","done":false}'], demo.env);
  assert.equal(made.status, 0, made.stderr);
  // The native side counts it, and makes its text a live one.
  for (const page of [a, b]) await page.locator("#board", { hasText: "1 of 3 done" }).waitFor();
  await typeTogether(step, "Say hello");
});

test("a paste of a megabyte into the title is cut to a line", async () => {
  await title(a).selectText();
  await a.evaluate(() => document.execCommand("insertText", false, "x".repeat(1e6)));
  await valueIs(title(b), "x".repeat(1000));
});

test("steps are added, ticked, edited and removed together", async () => {
  await b.getByLabel("New step").fill("Bring the map");
  await b.getByRole("button", { name: "Add" }).click();
  const inA = a.locator("#board .steps li").last();
  await valueIs(inA.locator("input[type=text]"), "Bring the map");
  await inA.locator("input[type=checkbox]").check();
  await b.locator("#board .steps li.done").last().waitFor();
  await inA.locator("input[type=text]").fill("Bring two maps");
  await valueIs(b.locator("#board .steps li").last().locator("input[type=text]"), "Bring two maps");
  const before = await b.locator("#board .steps li").count();
  await inA.getByRole("button", { name: "Remove step" }).click();
  await b.waitForFunction((n) => document.querySelectorAll("#board .steps li").length === n, before - 1);
});

test("both type in the notes, and see each other's cursor", async () => {
  await notes(a).click();
  await a.keyboard.press("Control+Home");
  await a.keyboard.type("alpha ");
  await notes(b).getByText("alpha").first().waitFor();
  await notes(b).click();
  await b.keyboard.press("Control+End");
  await b.keyboard.type(" omega");
  await notes(a).getByText("omega").first().waitFor();
  await a.locator(".cm-ySelectionCaret").first().waitFor();
  // What is typed at the same time converges.
  await Promise.all([a.keyboard.type("one two three"), b.keyboard.type("four five six")]);
  // A cursor is drawn inside the text; its label and its word joiners are no part of it.
  const textOf = (page) =>
    notes(page).evaluate((content) => {
      const copy = content.cloneNode(true);
      copy.querySelectorAll(".cm-ySelectionCaret").forEach((caret) => caret.remove());
      return copy.textContent;
    });
  const complete = (text) => text.includes("one two three") && text.includes("four five six");
  const same = async () => {
    const [left, right] = await Promise.all([textOf(a), textOf(b)]);
    return left === right && complete(left);
  };
  await until(same, "the same notes in both tabs");
});

test("the machine's figures change by themselves", async () => {
  await a.locator("#machine .tile").first().waitFor();
  const before = await a.locator("#machine .tree").textContent();
  await a.waitForFunction((old) => document.querySelector("#machine .tree").textContent !== old, before);
});

test("writing the machine's object is refused, said, and undone", async () => {
  await a.getByRole("button", { name: "Try to write it" }).click();
  const verdict = a.locator("#machine .verdict.refused");
  await verdict.waitFor();
  assert.match(await verdict.textContent(), /Rejected: 403/);
  assert.doesNotMatch(await a.locator("#machine .tree").textContent(), /graffiti/);
  assert.doesNotMatch(await b.locator("#machine .tree").textContent(), /graffiti/);
  const got = await run(["get", "comm://local/machine", "/graffiti"], demo.env);
  assert.equal(got.status, 1);
  // The copy lives on after it.
  const before = await a.locator("#machine .tree").textContent();
  await a.waitForFunction((old) => document.querySelector("#machine .tree").textContent !== old, before);
});

test("the command that the page names, pasted anywhere, changes the object both tabs show", async () => {
  const named = a.locator("#board .terminal code", { hasText: "set" });
  execFileSync("sh", ["-c", await named.textContent()], { cwd: "/", timeout: DEADLINE });
  await Promise.all([a, b].map((page) => valueIs(title(page), "From the terminal")));
  await title(b).fill("Back in tab B");
  await valueIs(title(a), "Back in tab B");
  await b.locator("#board .saved", { hasText: "stored" }).waitFor();
  const got = await run(["get", "comm://local/board", "/title"], demo.env);
  assert.equal(got.stdout, '"Back in tab B"');
});

test("the sequence chart shows a change of either side as the seed does", async () => {
  await a.locator("#chart select").selectOption("board");
  await title(a).fill("Drawn");
  const drawn = (page) => page.locator("#chart .arrow title").allTextContents();
  const last = a.locator("#chart .arrow title", { hasText: "Object A → Hyperty 1: report change" });
  await last.first().waitFor({ state: "attached" });
  const words = (lines) => lines.map((line) => line.replace(/ \(.*/, ""));
  assert.deepEqual(words(await drawn(a)), [
    "Hyperty 2 → Object A: change",
    "Object A → Syncer 2: report change",
    "Syncer 2 → Hub: post report change",
    "Hub → Syncer 2: acknowledge",
    "Hub → Syncer 1: post report change",
    "Syncer 1 → Object A: change",
    "Object A → Hyperty 1: report change",
  ]);
  await a.locator("#chart select").selectOption("all");
  await a.locator("#chart select").selectOption("board");
  await title(b).fill("Drawn too");
  const theirs = a.locator("#chart .arrow title", { hasText: "Object A → Hyperty 2: report change" });
  await theirs.first().waitFor({ state: "attached" });
  assert.deepEqual(words(await drawn(a)).slice(0, 6), [
    "Hyperty 1 → Object A: change",
    "Object A → Syncer 1: report change",
    "Syncer 1 → Hub: post report change",
    "Hub → Syncer 2: post report change",
    "Syncer 2 → Object A: change",
    "Object A → Hyperty 2: report change",
  ]);
  await a.locator("#chart select").selectOption("machine");
  await a.locator("#chart .arrow.machine").nth(5).waitFor({ state: "attached" });
});

test("the page can open sockets to its own hub alone", async () => {
  const page = await browser.newPage();
  await page.goto(`http://127.0.0.1:${demo.port}/`);
  await connected(page);
  const blocked = await page.evaluate(() => {
    const told = new Promise((resolve) => addEventListener("securitypolicyviolation", resolve, { once: true }));
    new WebSocket("ws://127.0.0.1:9/");
    return told.then(({ violatedDirective }) => violatedDirective);
  });
  assert.equal(blocked, "connect-src");
  await page.close();
});

const BOARD = "comm://local/board";
const steps = (page) => page.locator("#board .steps li");
const newStep = (page) => page.getByLabel("New step");
const stored = (page) => page.locator("#board .saved", { hasText: /^stored$/ }).waitFor();

test("without the hub the page says so, and warns whoever leaves before all is stored", async () => {
  await stored(a);
  await demo.stop();
  await a.getByRole("alert").getByText("The hub cannot be reached").waitFor();
  await title(a).fill("Typed while offline");
  await a.locator("#board .saved.pending").waitFor();
  // Seconds that pass are no news to whoever listens.
  await a.locator("#banner", { hasText: /Next attempt in \d+ s/ }).waitFor();
  assert.doesNotMatch(await a.getByRole("alert").textContent(), /Next attempt/);
  await title(a).click(); // browsers warn of pages that were used
  const asked = a.waitForEvent("dialog");
  const closing = a.close({ runBeforeUnload: true });
  const dialog = await asked;
  assert.equal(dialog.type(), "beforeunload");
  await dialog.dismiss();
  await closing;
  await valueIs(title(a), "Typed while offline");
  // Their live figures would take the CPU from the tests below.
  for (const page of [a, b]) await page.context().close();
});

test("a board that a page creates is there at once", async () => {
  const hub = await startHub();
  const page = await tab(hub);
  const create = page.getByRole("button", { name: "Create it" });
  // Time stands still: what waits for its next look waits for ever.
  await page.clock.install();
  await page.reload();
  await create.waitFor();
  await page.clock.pauseAt(Date.now() + 5000);
  await create.click();
  await page.locator("#board-title-input:enabled").waitFor();
  await page.close();
  await hub.stop();
});

test("an empty board takes a title, steps and notes; plain steps are steps, too", async () => {
  const hub = await startHub();
  const { ok, json } = asking(hub);
  await ok(["create", BOARD, "--access", "open"]);
  const page = await tab(hub);
  await newStep(page).fill("saw it");
  await newStep(page).press("Enter");
  await title(page).fill("Shed");
  await notes(page).click();
  await page.keyboard.type("of wood");
  await valueIs(steps(page).locator("input[type=text]"), "saw it");
  await ok(["set", BOARD, "/steps/-", '"buy timber"']);
  const plain = steps(page).nth(1).locator("input[type=text]");
  await valueIs(plain, "buy timber");
  await plain.press("End");
  await page.keyboard.type(" today");
  await stored(page);
  // Whoever reads texts there still does.
  const sawIt = { text: "saw it", done: false };
  assert.deepEqual(await json(["get", BOARD]), { title: "Shed", steps: [sawIt, "buy timber today"], notes: "of wood" });
  await steps(page).nth(1).locator("input[type=checkbox]").check();
  await stored(page);
  assert.deepEqual(await json(["get", BOARD, "/steps"]), [sawIt, { text: "buy timber today", done: true }]);
  await notes(page).click();
  await page.keyboard.press("Control+Z");
  await until(async () => !(await notes(page).textContent()).includes("of wood"), "the notes undone");
  await page.close();
  await hub.stop();
});

test("what two tabs write while the hub is away stays, also in plain values and where nothing was", async () => {
  const first = await startHub();
  await asking(first).ok(["create", BOARD, "--access", "open", "--data", '{"title":"Plan","steps":["timber"]}']);
  const tabs = [await tab(first), await tab(first)];
  for (const page of tabs) await valueIs(title(page), "Plan");
  await first.stop();
  for (const [page, key, word] of [[tabs[0], "Home", "left "], [tabs[1], "End", " right"]]) {
    for (const input of [title(page), steps(page).first().locator("input[type=text]"), notes(page)]) {
      await input.press(key);
      await page.keyboard.type(word);
    }
    await newStep(page).fill(word);
    await newStep(page).press("Enter");
  }
  const hub = await startHub({ data: first.data, port: first.port });
  for (const page of tabs) {
    // Unless it has done so by itself.
    await page.getByRole("button", { name: "Connect now" }).click({ timeout: 1000 }).catch(() => {});
    await until(async () => (await steps(page).count()) === 3, "three steps");
    await stored(page);
  }
  const board = await asking(hub).json(["get", BOARD]);
  assert.equal(board.title, "left Plan right");
  assert.equal(board.steps[0], "left timber right");
  assert.deepEqual(board.steps.slice(1).map(({ text }) => text).sort(), ["left", "right"]);
  assert.match(board.notes, /^(left  right| rightleft )$/);
  for (const page of tabs) await page.close();
  await hub.stop();
});

test("a hub that asks for tokens gets one from the page, typed or from its address", async () => {
  const auth = join(temporaryDirectory(), "key.json");
  writeFileSync(auth, JSON.stringify({ kty: "oct", k: randomBytes(32).toString("base64url") }));
  const hub = await startHub({ more: ["--auth", auth] });
  const tokenOf = async (name) => {
    const grant = ["--grant", `${BOARD}=writer`];
    const made = await run(["token", "--auth", auth, "--identity", `hyperty://example.org/${name}`, ...grant]);
    return made.stdout;
  };
  const typed = await open(hub);
  const field = typed.getByLabel("Token");
  await field.fill("no token");
  await field.press("Enter");
  await typed.getByRole("alert").getByText("The token").waitFor();
  await field.fill(await tokenOf("alice"));
  await field.press("Enter");
  await connected(typed);
  await typed.getByRole("button", { name: "Create it" }).click();
  await title(typed).fill("Alice's");
  await stored(typed);
  await typed.reload();
  await valueIs(title(typed), "Alice's");
  assert.equal(await typed.locator("#identity").textContent(), "hyperty://example.org/alice");

  const linked = await tab(hub, `/demo.html#token=${await tokenOf("bob")}`);
  assert.equal(linked.url(), `http://127.0.0.1:${hub.port}/demo.html`);
  await valueIs(title(linked), "Alice's");
  assert.equal(await linked.locator("#identity").textContent(), "hyperty://example.org/bob");
  await typed.close();
  await linked.close();
  await hub.stop();
});

test("whoever may not write the board sees it, and is told", async () => {
  const hub = await startHub();
  const { ok } = asking(hub);
  await ok(["create", BOARD, "--data", '{"title":"Mine","notes":"read me"}']);
  const page = await tab(hub);
  await valueIs(title(page), "Mine");
  await notes(page).getByText("read me").waitFor();
  await page.locator("#board .facts", { hasText: "not yours to write" }).waitFor();
  assert.ok(await title(page).isDisabled());
  assert.equal(await notes(page).getAttribute("contenteditable"), "false");
  await ok(["access", BOARD, "open"]);
  await page.locator("#board-title-input:enabled").waitFor();
  await page.close();
  await hub.stop();
});

test("what the rules forbid by path is taken out of its field, and the rule is named", async () => {
  const hub = await startHub();
  const { ok, json } = asking(hub);
  const rules = [
    { effect: "allow", actions: ["read", "subscribe", "presence", "write", "administer"], who: "*" },
    { name: "the seal", effect: "deny", actions: "write", who: "*", path: ["/title", "/notes"] },
  ];
  const file = join(temporaryDirectory(), "rules.json");
  writeFileSync(file, JSON.stringify({ rules }));
  await ok(["create", BOARD, "--data", '{"title":"Mine","notes":"read me"}', "--access", file]);
  const page = await tab(hub);
  await valueIs(title(page), "Mine");
  await title(page).fill("Yours");
  await page.locator("#board .facts", { hasText: /change \/title .* denied by the seal/ }).waitFor();
  await valueIs(title(page), "Mine");
  await notes(page).press("x");
  await page.locator("#board .facts", { hasText: /change \/notes .* denied by the seal/ }).waitFor();
  assert.equal(await notes(page).textContent(), "read me");
  await page.getByLabel("New step").fill("allowed");
  await page.getByLabel("New step").press("Enter");
  await stored(page);
  assert.deepEqual(await json(["get", BOARD]), { title: "Mine", notes: "read me", steps: [{ text: "allowed", done: false }] });
  await page.close();
  await hub.stop();
});

test("the longest words make no page scroll sideways", async () => {
  const hub = await startHub();
  const { ok } = asking(hub);
  const long = "x".repeat(300);
  const figures = { [long]: 1, inner: { [long]: long }, cpu: { [`${long}_percent`]: 5 }, list: [{ [long]: long }] };
  await ok(["create", "comm://local/machine", "--data", JSON.stringify(figures)]);
  await ok(["create", BOARD, "--data", JSON.stringify({ title: long, notes: long, steps: [long] })]);
  const page = await tab(hub);
  await notes(page).getByText(long).waitFor();
  await page.locator("#machine .leaf").first().waitFor();
  for (const width of [360, 1200]) {
    await page.setViewportSize({ width, height: 800 });
    const wide = await page.evaluate(() => document.documentElement.scrollWidth);
    assert.ok(wide <= width, `${wide} pixels on ${width}`);
  }
  await page.close();
  await hub.stop();
});

test("nothing complained, and nothing was asked for outside", () => assert.deepEqual(complaints, []));
