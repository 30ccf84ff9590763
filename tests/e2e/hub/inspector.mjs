// The inspector in Chromium, on a hub with tokens.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { request } from "node:http";
import { createServer } from "node:https";
import { connect } from "node:net";
import { join } from "node:path";
import test from "node:test";
import { OrderedList, Syncer, Tree } from "@syncline/client";
import { WebSocket } from "ws";
import * as Y from "yjs";
import { until } from "../../support/until.mjs";
import { rest, startBrowser, who } from "../support/inspector_support.mjs";
import { tokenIssuer, yWebsocket } from "../support/providers.mjs";
import { command, startHub, temporaryDirectory } from "../support/support.mjs";

const { keyFile, tokenOf } = tokenIssuer();
const config = join(temporaryDirectory(), "hub.json");
const access = { rules: [{ name: "<b>interns</b> keep objects", effect: "deny", actions: "delete", who: who("ida") }] };
writeFileSync(config, JSON.stringify({ history: ["yjs://local/docs/**"], access }));
const hub = await startHub({ more: ["--auth", keyFile, "--config", config, "--threads", "2"] });
test.after(async () => assert.equal((await hub.stop()).status, 0, hub.stderr));
const open = await startBrowser();

const [alice, bob] = ["alice", "bob"].map((name) => rest(hub, { token: tokenOf(name) }));
const openAs = (t, name, fragment, options) => open(t, hub, { token: tokenOf(name), ...fragment }, options);

test("the list searches content, filters and sorts", async (t) => {
  await alice.create("found/a", { title: "<img src=x> Crème brûlée", stage: "baked" });
  await alice.create("found/b", { title: "Creme", stage: "raw" });
  await alice.create("found/c", { title: "Creme", stage: "raw" }, "private");
  const view = await openAs(t, "bob", { q: "CREME", find: "content", sort: "-created_ms" });
  const shows = (...rows) => until(async () => (await view.objects.allTextContents()).join() === rows.join(), rows.join());
  await shows("found/bCreme", "found/a<img src=x> Crème brûlée");
  await view.sees("2 objects");
  await view.page.getByLabel("How to search").selectOption("where");
  await view.sees("A filter must be JSON");
  await view.page.getByLabel("Search objects").fill('{"/stage": "baked"}');
  await shows("found/aopen");
  await view.objects.click();
  await view.row("baked").waitFor();
  assert.match(view.page.url(), /find=where&sort=-created_ms/);
  for (const name of "abc") await alice.ok("DELETE", `found/${name}`);
});

test("a token signs in, shows only what it may see, and stays out of URLs and snippets", async (t) => {
  await alice.create("seen/public", { a: 1 }, "owner");
  await alice.create("seen/private", { a: 2 }, "private");
  const view = await open(t, hub, { q: "seen/", object: "seen/private" });
  const { page } = view;
  await page.getByLabel("Token").fill("not a token");
  await view.press("Enter");
  await view.sees("The hub rejected the token");
  const token = tokenOf("bob");
  await page.getByLabel("Token").fill(`Bearer ${token}`);
  await view.press("Enter");
  await view.sees("You may not see this object");
  await view.lists(["seen/public"]);

  await view.objects.click();
  await view.tab("Access");
  await view.sees("has the grant writer");
  await view.tab("Connect");
  for (const client of ["y-websocket", "Hocuspocus", "JavaScript", "C++", "Command", "REST"]) {
    await view.tab(client);
    const snippet = await page.locator("pre").textContent();
    assert.match(snippet, /seen(\/|%2F)public/);
    assert.ok(!snippet.includes(token));
    if (client !== "Command" && client !== "REST") continue;
    const script = `syncline() { "${command}" "$@"; }\n${snippet}`;
    assert.deepEqual(
      JSON.parse(execFileSync("sh", ["-c", script], { env: { PATH: process.env.PATH, TOKEN: token }, stdio: "pipe" })),
      { a: 1 },
    );
  }
  assert.deepEqual(
    [page.url(), ...view.requests].filter((url) => url.includes(token)),
    [],
  );

  await page.getByRole("button", { name: "example.org/bob" }).click();
  await page.getByRole("button", { name: "Sign out" }).click();
  await page.getByRole("heading", { name: "Sign in" }).waitFor();
});

test("the keyboard alone finds an object, edits it and visits its tabs", async (t) => {
  await alice.create("keys/board", { steps: ["saw"], title: "Plan" });
  const view = await openAs(t, "alice");
  const { page } = view;
  await view.objects.first().waitFor();
  await view.press("/");
  await page.keyboard.type("s/boa");
  await view.lists(["keys/board"]);
  await view.press("ArrowDown", "Enter");
  await view.row("title").waitFor();
  // Refresh, the tabs, the filter, Add, the tree.
  await view.press("Tab", "Tab", "Tab", "Tab", "Tab", "End");
  const active = page.locator(`#${await view.tree.getAttribute("aria-activedescendant")}`);
  assert.match(await active.textContent(), /title"Plan"/);
  assert.equal(await active.evaluate((row) => getComputedStyle(row).outlineStyle), "solid");

  await view.press("Enter");
  await page.keyboard.type("Plan B\n");
  await view.sees("A string needs double quotes");
  await view.press("Control+a");
  await page.keyboard.type('"Plan B"\n');
  await view.saved();
  await view.press("ArrowUp", "ArrowLeft", "+");
  await page.keyboard.type('{"nails": 40}\n');
  await view.saved();
  await view.press("ArrowRight", "Delete", "Tab", "Enter");
  await view.saved();
  assert.deepEqual(await alice.ok("GET", "keys/board", "data"), { steps: [{ nails: 40 }], title: "Plan B" });

  await page.getByRole("tab", { name: "Data" }).focus();
  await view.press("ArrowLeft", "ArrowLeft");
  await page.getByRole("tabpanel", { name: "Access" }).getByText("open: rule 3").first().waitFor();
  await page.reload();
  await page.getByRole("tab", { name: "Access", selected: true }).waitFor();
  await view.lists(["keys/board"]);
});

test("an editor's roots are shown live with their authors, and can be edited", async (t) => {
  const { doc, awareness } = yWebsocket(t, hub.url, "editor", { token: tokenOf("bob") });
  awareness.setLocalState({ user: { name: "Bob B." } });
  const words = new Y.XmlText();
  const heading = new Y.XmlElement("heading");
  doc.getXmlFragment("default").push([heading]);
  heading.setAttribute("level", 2);
  heading.push([words]);
  words.applyDelta([{ insert: "Hello " }, { insert: "world", attributes: { bold: {} } }]);
  await until(
    async () =>
      (await alice.send("GET", "editor", "data?root=default").then((reply) => reply.text())).includes("world"),
    "the room",
  );

  const view = await open(t, hub, { token: tokenOf("alice", "admin"), object: "editor" });
  await view.row('<heading>"Hello world"').waitFor();
  words.insert(5, ",");
  await view.row('"Hello, world"').waitFor();
  await view.changes.filter({ hasText: /example.org\/bob.*edited default:\/0\/0,/ }).waitFor();
  // As Lexical stores a paragraph: a text in a text, with the properties of its words in an embedded map.
  const paragraph = new Y.XmlText();
  doc.get("root", Y.XmlText).insertEmbed(0, paragraph);
  paragraph.insertEmbed(0, new Y.Map([["__type", "text"]]));
  paragraph.insert(1, "From Lexical");
  await view.row('"From Lexical"').waitFor();
  doc.getText("code").insert(0, "one\ntwo 😀\nthree");
  doc.getMap("meta").set("plain", { tags: ["a", "b"] });

  await view.edit("two", "two 😁");
  await view.saved();
  await view.page.getByLabel("Filter keys and values").fill("b");
  await view.row("two").waitFor({ state: "detached" });
  await view.edit('1"b"', '"c"');
  await view.saved();
  await view.page.getByLabel("Filter keys and values").fill("WORLD");
  await view.row('1"c"').waitFor({ state: "detached" });
  await view.edit("worldbold", "whole world");
  await view.saved();
  await until(() => words.length === 18, "the edits");
  assert.deepEqual(words.toDelta(), [{ insert: "Hello, " }, { insert: "whole world", attributes: { bold: {} } }]);
  assert.equal(doc.getText("code").toString(), "one\ntwo 😁\nthree");
  assert.deepEqual(doc.getMap("meta").get("plain"), { tags: ["a", "c"] });

  await view.tab("Subscribers");
  await view.page.getByRole("row", { name: /example.org\/bob Yjs provider everything .*Bob B\./ }).waitFor();
  await view.page.getByRole("row", { name: /example.org\/alice this page/ }).waitFor();
});

test("an ordered list is shown in its order, follows moves, and is edited by ID", async (t) => {
  // The order of the IDs is the reverse of the list's.
  const cards = {
    a: { position: "X1", value: "paint" },
    b: { position: "W1", value: "<b>nail</b>" },
    c: { position: "V1", value: "saw" },
  };
  const staff = { ann: { position: "tester", value: 1, desk: 4 }, bob: { position: "author", value: 2, desk: 5 } };
  await alice.create("ordered", { cards, staff });
  const syncer = new Syncer({ url: hub.url, token: tokenOf("bob"), WebSocket });
  t.after(() => syncer.close());
  const list = new OrderedList((await syncer.subscribe("yjs://local/ordered")).value.cards);
  const view = await openAs(t, "alice", { object: "ordered" });
  const rows = view.page.locator('[role="treeitem"][aria-level="3"]');
  const shows = (...values) => {
    const expected = [...values.map((value, index) => `${index}"${value}"`), "ann", "bob"];
    const shown = async () => (await rows.allTextContents()).map((text) => text.replace(/ID .*|\{.*/, ""));
    return until(async () => String(await shown()) === String(expected), `the rows ${expected}`);
  };
  await shows("saw", "<b>nail</b>", "paint");
  assert.match(await view.row("staff").textContent(), /map, 2 keys$/);

  list.move("a", 0);
  list.insert(2, "sand");
  await shows("paint", "saw", "sand", "<b>nail</b>");
  await view.row('1"saw"').click();
  await view.press("Delete", "Tab", "Enter");
  await view.saved();
  await view.row('0"paint"').click();
  await view.press("ArrowRight");
  await view.edit(/^value"paint"/, '"oil"');
  await view.saved();
  await until(() => String(list.values()) === "oil,sand,<b>nail</b>", "the edits");

  await view.row("cards").locator(".twisty").click();
  assert.equal(await view.row("cards").textContent(), 'cards["oil", "sand", "<b>nail</b>"]ordered list, 3 items');
});

test("a tree is shown as an outline, and follows moves", async (t) => {
  const node = (position, value) => ({ position, value });
  await alice.create("outline", { nodes: { a: node("c/V", "saw"), b: node("W", "done"), c: node("V", "to do") } });
  const syncer = new Syncer({ url: hub.url, token: tokenOf("bob"), WebSocket });
  t.after(() => syncer.close());
  const tree = new Tree((await syncer.subscribe("yjs://local/outline")).value.nodes);
  const view = await openAs(t, "alice", { object: "outline" });
  const rows = view.page.locator('[role="treeitem"][aria-level="3"]');
  const shows = (expected) => until(async () => String((await rows.allTextContents()).map((text) => text.replace(/ID .*/, ""))) === expected, expected);
  await shows('0"to do",0.0"saw",1"done"');
  tree.move("a", "b", 0);
  await shows('0"to do",1"done",1.0"saw"');
  assert.match(await view.row("nodes").textContent(), /tree, 3 nodes$/);
  const blade = tree.insert("a", 0, "blade");
  await shows('0"to do",1"done",1.0"saw",1.0.0"blade"');
  assert.deepEqual(await rows.evaluateAll((all) => all.map(({ style }) => style.getPropertyValue("--level"))), ["2", "2", "3", "4"]);
  assert.ok((await rows.last().textContent()).endsWith(`ID …${blade.slice(-6)}`));
});

test("the size follows an object beyond a megabyte and back, also without a subscription", async (t) => {
  const rules = [
    { effect: "allow", actions: "read", who: "*" },
    { effect: "allow", actions: ["subscribe", "presence", "write", "administer"], who: who("alice") },
  ];
  await alice.create("growing", {}, { rules });
  const views = [await openAs(t, "alice", { object: "growing" }), await openAs(t, "bob", { object: "growing" })];
  await views[1].sees("You may not subscribe");
  const showSize = (size) => Promise.all(views.map(({ page }) => page.locator(".facts").getByText(size).waitFor()));
  await showSize(/^\d+ B$/);
  for (const [kilobytes, size] of [
    [1536, /^1\.5 MB$/],
    [2048, /^2 MB$/],
    [20, /^20 KB$/],
  ]) {
    await alice.ok("PUT", "growing", "data/filler", "x".repeat(kilobytes * 1024));
    await showSize(size);
  }
});

test("looking neither creates nor writes, even where Yjs would tidy up formats", async (t) => {
  const [left, right] = [new Y.Doc(), new Y.Doc()];
  const textOf = (doc) => doc.getMap("data").get("text");
  left.getMap("data").set("text", new Y.Text("some words"));
  Y.applyUpdate(right, Y.encodeStateAsUpdate(left));
  await alice.ok("POST", "untouched", "update?access=open", Y.encodeStateAsUpdate(left));

  const view = await openAs(t, "alice", { object: "never-created" });
  await view.sees("No such object");
  assert.equal((await alice.send("GET", "never-created")).status, 404);
  await view.page.evaluate(() => (location.hash = "object=untouched"));
  await view.row("some words").waitFor();
  const sent = [left, right].map((doc) => (textOf(doc).format(0, 4, { bold: true }), Y.encodeStateAsUpdate(doc)));
  for (const update of sent) await bob.ok("POST", "untouched", "update", update);
  await view.changes.nth(1).waitFor();
  // Whatever the page has sent arrives before this request of its own.
  await view.page.getByRole("button", { name: "Refresh" }).click();
  await view.tab("Subscribers");
  await view.sees("this page");
  const stored = new Uint8Array(await (await alice.send("GET", "untouched", "update")).arrayBuffer());
  assert.equal(Y.decodeUpdate(stored).ds.clients.size, 0);
});

test("a denied edit shows its reason, and the rules explain it", async (t) => {
  const rules = [
    { effect: "allow", actions: ["read", "subscribe", "presence", "write"], who: "*" },
    { name: "the seal", effect: "deny", actions: "write", who: "*", path: "/sealed" },
    // Only the hub can evaluate a condition.
    { name: "locals", effect: "deny", actions: "write", who: "*", path: "/late", when: { domain: "example.org" } },
  ];
  await alice.create("guarded", { sealed: 1, late: 2, free: 3 }, { rules });
  await alice.create("read-only", { a: 1 }, "owner");
  const view = await openAs(t, "bob", { object: "read-only" });
  const rejects = async (row, reason) => {
    await view.edit(row, "9");
    await view.dialog.getByRole("alert").filter({ hasText: reason }).waitFor();
    await view.press("Escape");
  };
  await rejects("a1", /may not change \/a .* no rule of the object allows it/);
  await view.objects.filter({ hasText: "guarded" }).click();
  await rejects("late2", "denied by locals");
  await rejects("sealed1", "denied by the seal");

  await view.row("free3").dblclick();
  await view.dialog.getByRole("textbox").fill("5");
  await alice.ok("PUT", "guarded", "data/free", 4);
  await view.page.locator(".tree", { hasText: "free4" }).waitFor();
  await view.press("Enter");
  await view.sees("Another client has changed this to 4");
  await view.press("Enter");
  await view.saved();
  assert.deepEqual(await alice.ok("GET", "guarded", "data"), { sealed: 1, late: 2, free: 5 });
  await view.changes.filter({ hasText: "example.org/bob" }).filter({ hasText: "/free" }).waitFor();
  assert.equal(await view.changes.count(), 2);

  await view.row("sealed1").click();
  await view.page.getByRole("button", { name: "Check access" }).click();
  await view.page.getByRole("row", { name: "change at /sealed deny the seal" }).waitFor();
  await view.page.getByLabel("Identity").fill("example.org/alice");
  await view.press("Enter");
  await view.sees("may check only its own rights");
});

test("the hub-wide rules are listed for an admin and on a hub without tokens, but not for an owner", async (t) => {
  const tokenless = await startHub({ more: ["--config", config] });
  t.after(() => tokenless.stop());
  for (const caller of [alice, rest(tokenless, { identity: who("alice") })]) await caller.create("ruled", {});
  const link = { object: "ruled", tab: "access" };
  for (const view of [await open(t, hub, { ...link, token: tokenOf("carol", "admin") }), await open(t, tokenless, link)]) {
    await view.page.getByLabel("Hub-wide rules").getByRole("row", { name: "<b>interns</b> keep objects deny delete" }).waitFor();
  }
  await (await openAs(t, "alice", link)).sees("Listing them needs the grant admin");
});

test("members and kicks are listed, and only an administrator changes a role", async (t) => {
  await alice.create("team", { title: "Plan" }, "members");
  await alice.ok("PUT", "team", `members/${encodeURIComponent(who("bob"))}`, { role: "viewer" });
  await alice.ok("POST", "team", "invite", { identity: who("carol") });
  const link = { object: "team", tab: "access" };
  const [owner, member] = [await openAs(t, "alice", link), await openAs(t, "bob", link)];
  const hasRow = ({ page }, table, name) => page.getByRole("region", { name: table }).getByRole("row", { name }).waitFor();
  await hasRow(owner, "Members", "example.org/carol no role");
  await member.sees("is a member with the role viewer");
  await alice.ok("POST", "team", "kick", { identity: who("eve"), reason: "<b>left</b> the team" });
  await hasRow(owner, "Kicked", "example.org/eve <b>left</b> the team");

  const change = owner.page.getByRole("button", { name: "Change role of example.org/bob" });
  const submit = (role) => owner.dialog.getByRole("textbox", { name: "Role" }).fill(role).then(() => owner.press("Enter"));
  await change.press("Enter");
  await submit("editr");
  await owner.sees('unknown role "editr"');
  await submit("editor");
  for (const view of [owner, member]) await hasRow(view, "Members", "example.org/bob editor");
  await member.sees("is a member with the role editor");
  await bob.ok("PUT", "team", "data/title", "Plan B");
  assert.equal(await member.page.getByText(/Change role|example.org\/eve/).count(), 0);

  await change.and(owner.page.locator(":focus")).press("Enter");
  await submit("");
  await hasRow(owner, "Members", "example.org/bob no role");
});

test("opening the tab Access shows a kick that the hub has not announced", async (t) => {
  await alice.create("quiet", { title: "Plan" });
  const view = await openAs(t, "alice", { object: "quiet" });
  await view.row("title").waitFor();
  await alice.ok("POST", "quiet", "kick", { identity: who("eve"), reason: "spam" });
  await view.tab("Access");
  await view.page.getByRole("row", { name: "example.org/eve spam" }).waitFor();
});

test("the history slider shows, names and restores versions", async (t) => {
  await alice.create("docs/plan", { title: "first" });
  await bob.ok("PUT", "docs/plan", "data/title", "second");
  await alice.ok("PUT", "docs/plan", "data/title", "third");
  const view = await openAs(t, "alice", { object: "docs/plan", tab: "history" });
  const { page } = view;
  await view.row("third").waitFor();
  await page.getByRole("slider").press("ArrowLeft");
  await view.row("second").waitFor();
  await page.locator('[aria-valuetext^="version 2 of 3, by example.org/bob"]').waitFor();
  await page.waitForURL(/at=2/);
  await page.reload();
  await view.row("second").waitFor();

  await page.getByRole("button", { name: "Name" }).click();
  await page.keyboard.type("<i>draft</i>\n");
  await page.getByRole("option", { name: "<i>draft</i>" }).waitFor();
  await page.getByRole("button", { name: "Revert to this version" }).click();
  await view.dialog.getByRole("button", { name: "Revert" }).click();
  await view.sees("Version 4 of 4");
  assert.equal(await alice.ok("GET", "docs/plan", "data/title"), "second");
  await bob.ok("PUT", "docs/plan", "data/title", "fifth");
  await view.row("fifth").waitFor();

  await alice.create("no-history", {});
  await page.evaluate(() => (location.hash = "object=no-history&tab=history"));
  await view.sees("This object has no history");
  await bob.create("docs/of-bob", {});
  await page.evaluate(() => (location.hash = "object=docs/of-bob&tab=history"));
  await view.sees("You may not read the history");
});

test("markup stays text, and long words fit a phone in the dark", async (t) => {
  const markup = `<img src=x onerror=alert(1)><b id=injected>"'&amp;${"w".repeat(150)}`;
  const token = tokenOf(encodeURIComponent(markup));
  const mallory = rest(hub, { token });
  await mallory.create(
    markup,
    { [markup]: markup },
    {
      rules: [
        { name: markup, effect: "allow", actions: ["read", "subscribe", "presence", "write", "administer"], who: "*" },
      ],
    },
  );
  const { doc, awareness } = yWebsocket(t, hub.url, encodeURIComponent(markup), { token });
  awareness.setLocalState({ [markup]: markup });

  const view = await open(
    t,
    hub,
    { token, q: "<img" },
    { viewport: { width: 360, height: 740 }, hasTouch: true, isMobile: true, colorScheme: "dark" },
  );
  const { page } = view;
  const showsAsText = async (locator) => {
    await locator.filter({ hasText: "<b id=injected>" }).first().waitFor();
    assert.equal(await page.locator("img, #injected").count(), 0);
    const overflows = (element) => element.scrollWidth > element.clientWidth || element.clientWidth > 360;
    for (const element of await page.locator("html, .page").all())
      assert.equal(await element.evaluate(overflows), false);
  };
  await showsAsText(view.objects);
  await view.objects.tap();
  await showsAsText(page.getByRole("heading"));
  assert.ok(await page.getByRole("navigation").isHidden());
  doc.getXmlFragment(markup).push([new Y.XmlElement(markup)]);
  await showsAsText(view.changes);
  await view.row('"<img').last().tap();
  await page.getByRole("button", { name: "Edit" }).tap();
  await showsAsText(view.dialog);
  await view.press("Escape");
  for (const tab of ["Subscribers", "Access"]) {
    await view.tab(tab);
    await showsAsText(page.getByRole("cell"));
  }
  assert.equal(await page.evaluate(() => getComputedStyle(document.body).backgroundColor), "rgb(21, 33, 36)");
  await page.getByRole("link", { name: "Objects" }).tap();
  await showsAsText(view.objects);
});

function selfSigned() {
  const [key, cert] = ["key.pem", "cert.pem"].map((name) => join(temporaryDirectory(), name));
  const words = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=127.0.0.1".split(" ");
  execFileSync("openssl", [...words, "-keyout", key, "-out", cert], { stdio: "pipe" });
  return { key, cert };
}

test("it works behind a TLS proxy with a path prefix, and charts the metrics", async (t) => {
  const { key, cert } = selfSigned();
  const pathOf = ({ url }) => /^\/collab(\/.*)/.exec(url)?.[1] ?? "/outside-the-prefix";
  const proxy = createServer({ key: readFileSync(key), cert: readFileSync(cert) }, (incoming, outgoing) => {
    const options = {
      host: "127.0.0.1",
      port: hub.port,
      path: pathOf(incoming),
      method: incoming.method,
      headers: incoming.headers,
    };
    incoming.pipe(request(options, (reply) => reply.pipe(outgoing.writeHead(reply.statusCode, reply.headers))));
  });
  proxy.on("upgrade", (incoming, socket) => {
    const upstream = connect(hub.port, "127.0.0.1");
    const headers = Object.entries(incoming.headers).map(([name, value]) => `${name}: ${value}\r\n`);
    upstream.write(`GET ${pathOf(incoming)} HTTP/1.1\r\n${headers.join("")}\r\n`);
    socket
      .on("error", () => upstream.destroy())
      .pipe(upstream)
      .on("error", () => socket.destroy())
      .pipe(socket);
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  t.after(() => {
    proxy.close();
    proxy.closeAllConnections();
  });
  const prefix = `127.0.0.1:${proxy.address().port}/collab/`;

  await alice.create("proxied/a", { n: 0 });
  const view = await open(
    t,
    `https://${prefix}`,
    { token: tokenOf("alice"), q: "proxied" },
    { ignoreHTTPSErrors: true },
  );
  await view.sees(`wss://${prefix}y`);
  const updates = view.page.locator(".chart", { hasText: "Updates per second" });
  await updates.locator("polyline[points]").waitFor({ state: "attached" });
  await alice.ok("PUT", "proxied/a", "data/n", 1);
  await updates.getByText(/peak (0\.|[1-9])/).waitFor();
  await alice.ok("POST", "proxied/a", "files", new Uint8Array(2048));
  await view.page.locator(".chart", { hasText: "Size of files" }).getByText("peak 2 KB").waitFor();
  await view.objects.click();
  await view.sees("1 (2 KB)");
  await view.row("n1").waitFor();
  await view.tab("Access");
  await view.sees("counts as the owner");
  assert.deepEqual(
    view.requests.filter((url) => !url.startsWith(`https://${prefix}`) && url !== `wss://${prefix}sync`),
    [],
  );
});

test("a hub without tokens: empty, offline, another identity, and a deleted object", async (t) => {
  const first = await startHub();
  const owner = rest(first, { identity: who("alice") });
  const view = await open(t, first);
  await view.sees("No objects");
  await owner.create("mine", { n: 1 }, "owner");
  await view.page.getByRole("button", { name: "Refresh" }).click();
  await view.objects.click();
  await view.sees("Read-only");
  await view.tab("Subscribers");
  await view.page.getByRole("button", { name: "Act as example.org/alice" }).click();
  await view.page.getByRole("row", { name: /example.org\/alice this page everything/ }).waitFor();
  await view.tab("Data");

  await first.stop();
  await view.sees("keeps reconnecting");
  await view.edit("n1", "2");
  await view.dialog.getByText("The hub cannot be reached").waitFor();
  const second = await startHub({ data: first.data, port: first.port });
  t.after(() => second.stop());
  await view.page.locator('#state[data-state="connected"]').waitFor();
  await view.press("Enter");
  await view.saved();
  assert.equal(await owner.ok("GET", "mine", "data/n"), 2);
  await owner.ok("DELETE", "mine");
  await view.sees("This object was deleted");
  await view.sees("No objects");
});

test("it stays open through a new minimum version, shows it, and puts it into the snippets", async (t) => {
  await alice.create("versioned", { title: "Plan" });
  const view = await openAs(t, "alice", { object: "versioned" });
  await view.row("title").waitFor();
  const operations = [{ op: "move", from: "/title", pointer: "/heading" }];
  await alice.ok("PUT", "versioned", "schema", { schema: { required: ["heading"] }, operations, min_app_version: 7 });
  await view.row("heading").waitFor();
  await view.sees(/Minimum app version\s*7/);
  await view.tab("Connect");
  await view.sees("app_version: 7");
  await view.tab("Hocuspocus");
  await view.sees("/hocuspocus?app_version=7");
});

test("it works over the hub's own TLS, and an expired token clears the page", async (t) => {
  const { key, cert } = selfSigned();
  const secure = await startHub({ more: ["--auth", keyFile, "--tls-cert", cert, "--tls-key", key] });
  t.after(() => secure.stop());
  const base = `https://127.0.0.1:${secure.port}/`;
  const token = tokenOf("alice");
  const view = await open(t, base, { token }, { ignoreHTTPSErrors: true });
  const creation = { headers: { Authorization: `Bearer ${token}` }, data: { url: "expiring", data: { secret: 1 } } };
  await view.page.request.post(`${base}api/v1/objects`, creation);
  await view.page.getByRole("button", { name: "Refresh" }).click();
  await view.objects.click();
  await view.row("secret").waitFor();
  await view.page.evaluate(
    (token) => (location.hash = `object=expiring&token=${token}`),
    tokenOf("alice", "writer", 3),
  );
  await view.sees("The hub rejected the token");
  assert.equal(await view.row("secret").count(), 0);
});
