// A peer that runs in Chromium. The ledger's client reaches it through a bridge in the page.
/* global peer */
import assert from "node:assert/strict";
import { once } from "node:events";
import { join } from "node:path";
import { createWebSocketStream, WebSocketServer } from "ws";
import { PeerBrowser, servePeerPage } from "../../e2e/support/peer_page.mjs";
import { clientAt, Peer } from "./peer.mjs";

const site = await servePeerPage();

function pipeInPage(url) {
  const inner = new peer.WebSocket();
  inner.onopen = () => {
    const outer = Object.assign(new globalThis.WebSocket(url), { binaryType: "arraybuffer" });
    outer.onmessage = ({ data }) => inner.send(new Uint8Array(data));
    inner.onmessage = ({ data }) => outer.send(data);
    outer.onclose = () => inner.close();
    inner.onclose = () => outer.close();
  };
  inner.onclose = () => setTimeout(() => globalThis.pipeInPage(url), 50);
}

export class BrowserPeer extends Peer {
  isBrowser = true;
  #browser = new PeerBrowser(site.origin, join(this.data, "profile"));
  #page = null;
  #bridge = null;
  /** By number, the client's sockets that wait for their half in the page. */
  #waiting = [];

  get isRunning() {
    return this.#page !== null;
  }

  async start() {
    if (this.isRunning) return;
    this.#page = await this.#openTab();
    this.identity = await this.#page.evaluate(() => peer.identity);
    if (!this.#bridge) {
      this.#bridge = new WebSocketServer({ host: "127.0.0.1", port: 0 }).on("connection", (socket, { url }) => this.#accept(socket, url));
      await once(this.#bridge, "listening");
    }
    this.syncer?.reconnect();
    this.syncer ??= clientAt(`${this.#url}/sync`);
  }

  /** Moves the client to a new tab, which then takes the peer over. */
  async changeTab() {
    const old = this.#page;
    this.#page = await this.#openTab();
    await old.close();
    await this.#page.evaluate(() => globalThis.syncer.reconnect());
    // A request that is under way when its connection ends is not repeated.
    while (!(await this.command("status").catch(() => null))) this.syncer.reconnect();
  }

  async stop(options) {
    await super.stop(options);
    this.#page = null;
    await this.#browser.kill();
    this.log = this.#browser.log;
    assert.deepEqual(this.#browser.errors, []);
  }

  async close() {
    this.#bridge?.close();
    await super.close();
  }

  get #url() {
    return `ws://127.0.0.1:${this.#bridge.address().port}`;
  }

  async #openTab() {
    const page = await this.#browser.tab({ connect: this.options.filter((word) => word !== "--connect") });
    await page.evaluate(`globalThis.pipeInPage = ${pipeInPage}; null`);
    return page;
  }

  #accept(socket, path) {
    const stream = createWebSocketStream(socket, { readableObjectMode: true }).on("error", () => {});
    if (path === "/sync") {
      const url = `${this.#url}/${this.#waiting.push({ socket, stream }) - 1}`;
      if (this.#page) this.#page.evaluate((url) => globalThis.pipeInPage(url), url).catch(() => socket.terminate());
      else socket.terminate();
      return;
    }
    const client = this.#waiting[Number(path.slice(1))];
    client.stream.pipe(stream).pipe(client.stream);
    socket.on("close", () => client.socket.terminate());
    client.socket.on("close", () => socket.terminate());
  }
}
