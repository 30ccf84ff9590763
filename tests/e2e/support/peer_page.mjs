// Chromium with a profile on disk, and a page that has @syncline/peer. Importing this skips a test if that is not built.
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import { createServer as createTlsServer } from "node:https";
import { basename, join } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { chromium } from "playwright-core";
import { chromiumPath } from "./browser.mjs";
import { bundleClient } from "./client_page.mjs";

export const PACKAGE = fileURLToPath(new URL("../../../build/browser-peer", import.meta.url));
if (!existsSync(PACKAGE)) {
  console.log("skipped: run `make browser-peer`");
  process.exit(77);
}

/** What the package needs of a Content-Security-Policy. */
const POLICY = "default-src 'self'; script-src 'self' 'wasm-unsafe-eval'; connect-src 'self' ws: wss:";

/** Resolves to `{ origin, close }`. With `tls`, the options of an HTTPS server, the page is secure. */
export async function servePeerPage(tls) {
  const client = await bundleClient();
  function answer({ url }, response) {
    const file = join(PACKAGE, basename(url));
    response.setHeader("content-security-policy", POLICY);
    response.setHeader("content-type", url === "/" ? "text/html" : url.endsWith(".wasm") ? "application/wasm" : "text/javascript");
    response.end(url === "/client.js" ? client : url !== "/" && existsSync(file) ? readFileSync(file) : "");
  }
  const server = tls ? createTlsServer(tls, answer) : createServer(answer);
  await once(server.listen(0, "127.0.0.1"), "listening");
  return { origin: `${tls ? "https" : "http"}://127.0.0.1:${server.address().port}`, close: () => server.close().closeAllConnections() };
}

export class PeerBrowser {
  /** The peer's log, and the pages' uncaught errors. */
  log = "";
  errors = [];
  context = null;

  /** `more`: further arguments of the browser. */
  constructor(origin, profile, more = []) {
    Object.assign(this, { origin, profile, more });
  }

  /** A page that has not opened the peer. It starts the browser if necessary. */
  async emptyTab() {
    const args = ["--disable-background-networking", "--disable-gpu", ...this.more];
    this.context ??= await chromium.launchPersistentContext(this.profile, { executablePath: chromiumPath(), chromiumSandbox: false, args });
    const page = await this.context.newPage();
    page.on("console", (message) => (this.log += `${message.text()}\n`));
    page.on("pageerror", (error) => this.errors.push(error));
    await page.goto(this.origin);
    return page;
  }

  /** A page with the globals `peer`, `syncer`, `command(name, parameters)`, `storageErrors` and `syncline`. */
  async tab(options = {}) {
    const page = await this.emptyTab();
    await page.evaluate(async (options) => {
      const [{ openPeer }] = await Promise.all([import("/index.js"), import("/client.js")]);
      const storageErrors = [];
      const peer = await openPeer({ ...options, log: (line) => console.log(line), onStorageError: ({ reason }) => storageErrors.push(reason) });
      const syncer = new globalThis.syncline.Syncer({ url: peer.url, WebSocket: peer.WebSocket });
      const command = (name, parameters) => syncer.execute("peer://local/commands", name, parameters);
      Object.assign(globalThis, { peer, syncer, command, storageErrors });
    }, options);
    return page;
  }

  /** Ends all its processes with SIGKILL. */
  async kill() {
    if (!this.context) return;
    const closed = once(this.context, "close");
    // Playwright gives the browser a process group of its own, whose leader is its oldest process.
    const group = execFileSync("pgrep", ["--oldest", "--full", "--", `--user-data-dir=${this.profile}( |$)`], { encoding: "utf8" });
    process.kill(-Number(group), "SIGKILL");
    await closed;
    this.context = null;
  }

  async close() {
    await this.context?.close();
    this.context = null;
  }
}
