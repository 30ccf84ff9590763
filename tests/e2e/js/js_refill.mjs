// A bound field in Chromium, which refills it after Back while another user has typed.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import test from "node:test";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { DEADLINE, until } from "../../support/until.mjs";
import { launchChromium } from "../support/browser.mjs";
import { holds, startHub, syncer, unique } from "../support/support.mjs";

const hub = await startHub();
const bob = syncer(hub, "bob");

const APP = `
  import { bindInput, Syncer } from "@syncline/client";
  import { useInput } from "@syncline/client/react";
  import { createElement } from "react";
  import { flushSync } from "react-dom";
  import { createRoot } from "react-dom/client";
  const { url, tag, autocomplete, react } = Object.fromEntries(new URLSearchParams(location.search));
  new Syncer({ url: "${hub.url}", identity: "hyperty://example.org/ann" }).subscribe(url).then(({ value }) => {
    const Field = () => createElement(tag, { id: "field", autoComplete: autocomplete, ref: useInput(value, "notes") });
    if (react) flushSync(() => createRoot(app).render(createElement(Field)));
    else bindInput(field, value, "notes");
    fetch("/bound");
  });`;
const { outputFiles } = await build({ stdin: { contents: APP, resolveDir: fileURLToPath(new URL(".", import.meta.url)) }, alias: { react: "react" }, bundle: true, write: false });

const counts = { loads: 0, bound: 0 };
const server = createServer(async (request, response) => {
  const { pathname, searchParams } = new URL(request.url, "http://127.0.0.1");
  const { tag, autocomplete, react } = Object.fromEntries(searchParams);
  if (pathname === "/") counts.loads++;
  if (pathname === "/bound") counts.bound++;
  // The browser refills when the page has loaded, which is thus after the binding.
  if (pathname === "/slow.js") await until(() => counts.bound === counts.loads, "the binding");
  const field = react ? "" : `<${tag} id="field" ${autocomplete ? `autocomplete="${autocomplete}"` : ""}></${tag}>`;
  const page = `<!doctype html><div id="app">${field}</div><a href="/help">Help</a><script defer src="/app.js"></script><script defer src="/slow.js"></script>`;
  response.writeHead(200, { "content-type": pathname.endsWith(".js") ? "text/javascript" : "text/html", "cache-control": "no-store" });
  response.end({ "/": page, "/app.js": outputFiles[0].text }[pathname] ?? "");
});
await once(server.listen(0, "127.0.0.1"), "listening");
const browser = await launchChromium();
test.after(async () => {
  await Promise.all([browser.close(), bob.close()]);
  server.close();
  await hub.stop();
});

for (const variant of [
  { tag: "textarea" },
  { tag: "textarea", react: true },
  { tag: "input", autocomplete: "street-address" },
  { tag: "textarea", autocomplete: "on", react: true },
]) {
  test(`Back does not overwrite another user's text: ${JSON.stringify(variant)}`, async (t) => {
    const board = await bob.create(unique(), { notes: "Buy timber." }, { access: "open" });
    const page = await browser.newPage();
    t.after(() => page.close());
    page.setDefaultTimeout(DEADLINE);
    const type = async (text) => {
      await page.locator("#field").press("Control+End");
      await page.keyboard.type(text);
      await holds(board, ({ notes }) => notes.endsWith(text), "the typing");
    };
    await page.goto(`http://127.0.0.1:${server.address().port}/?${new URLSearchParams({ url: board.url, ...variant })}`);
    await type(" Dig.");
    await page.goto(new URL("/help", page.url()).href);
    board.value.notes += " Bob paints.";
    await board.flush();
    const { loads } = counts;
    await page.goBack();
    assert.equal(counts.loads, loads + 1, "the page came from a cache");
    await type("!");
    assert.deepEqual([await page.inputValue("#field"), board.toJSON().notes], Array(2).fill("Buy timber. Dig. Bob paints.!"));
    assert.equal(await page.getAttribute("#field", "autocomplete"), variant.autocomplete ?? "off");
  });
}
