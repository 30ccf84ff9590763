// Chromium with an empty page that has the globals `syncline` (@syncline/client) and `Y`.
import { once } from "node:events";
import { createServer } from "node:http";
import { fileURLToPath } from "node:url";
import { build } from "vite";
import { launchChromium } from "./browser.mjs";

const ENTRY = 'import * as syncline from "@syncline/client"; import * as Y from "yjs"; Object.assign(globalThis, { syncline, Y });';

/** Resolves to the module that defines those globals, and then runs `more`. */
export async function bundleClient(more = "") {
  const input = fileURLToPath(new URL("entry.js", import.meta.url));
  const plugins = [{ name: "entry", resolveId: (id) => (id === input ? id : null), load: (id) => (id === input ? ENTRY + more : null) }];
  const { output } = await build({ configFile: false, logLevel: "error", plugins, build: { write: false, minify: false, rollupOptions: { input } } });
  return output[0].code;
}

/** Resolves to the page's HTTP server. The page runs `program` after the client has loaded. `bundled` may import modules. */
export async function servePage(program = "", bundled = "") {
  const client = await bundleClient(bundled);
  const server = createServer(({ url }, response) => {
    const isScript = url === "/client.js";
    response.setHeader("content-type", isScript ? "text/javascript" : "text/html");
    response.end(isScript ? client : `<!doctype html><script type="module" src="/client.js"></script><script type="module">${program}</script>`);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return server;
}

/** Resolves to `{ origin, tab, stop }`. The pages that `tab()` opens share their IndexedDB. */
export async function startBrowser() {
  const server = await servePage();
  const browser = await launchChromium();
  const context = await browser.newContext();
  const origin = `http://127.0.0.1:${server.address().port}`;
  return {
    origin,
    async tab() {
      const page = await context.newPage();
      await page.goto(origin);
      return page;
    },
    async stop() {
      await browser.close();
      server.close();
    },
  };
}
