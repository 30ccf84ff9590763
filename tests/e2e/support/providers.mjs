// Yjs providers, tokens and a throttled link, for the tests with real clients.
import { createHmac, randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { HocuspocusProvider } from "@hocuspocus/provider";
import { WebSocket } from "ws";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";
import { until } from "../../support/until.mjs";
import { temporaryDirectory } from "./support.mjs";

// Each provider listens for the end of the process.
process.setMaxListeners(0);

function closeWith(t, provider, doc) {
  t.after(() => {
    provider.destroy();
    provider.configuration?.websocketProvider.destroy();
    doc.destroy();
  });
  return provider;
}

/** A y-websocket provider that ends with the test `t`. `closes` lists the close codes it got. */
export function yWebsocket(t, url, room, { doc = new Y.Doc(), token, params = {}, Provider = WebsocketProvider } = {}) {
  const provider = new Provider(`${url}/y`, room, doc, {
    WebSocketPolyfill: WebSocket,
    disableBc: true,
    params: token ? { ...params, token } : params,
  });
  provider.closes = [];
  provider.on("connection-close", (event) => event && provider.closes.push(event.code));
  return closeWith(t, provider, doc);
}

/** The same for Hocuspocus. */
export function hocuspocus(t, url, name, { doc = new Y.Doc(), Provider = HocuspocusProvider, ...more } = {}) {
  const closes = [];
  const provider = new Provider({
    url: `${url}/hocuspocus`,
    name,
    document: doc,
    WebSocketPolyfill: WebSocket,
    broadcast: false,
    onClose: ({ event }) => closes.push(event.code),
    ...more,
  });
  return closeWith(t, Object.assign(provider, { doc, closes }), doc);
}

/** Disconnects a Hocuspocus provider. Its connect() does nothing until the socket has closed. */
export async function goOffline(provider) {
  provider.disconnect();
  await until(() => provider.configuration.websocketProvider.status === "disconnected", "the disconnection");
}

/** A key file for `--auth`, and a function that signs tokens with it. */
export function tokenIssuer() {
  const secret = randomBytes(32);
  const keyFile = join(temporaryDirectory(), "key.json");
  writeFileSync(keyFile, JSON.stringify({ kty: "oct", k: secret.toString("base64url") }), { mode: 0o600 });
  const tokenOf = (name, role = "writer", seconds = 600, rights = {}) => {
    const claims = {
      sub: `hyperty://example.org/${name}`,
      exp: Math.floor(Date.now() / 1000) + seconds,
      syncline: { grants: [{ object: "**", role }], ...rights },
    };
    const signed = [{ alg: "HS256" }, claims]
      .map((part) => Buffer.from(JSON.stringify(part)).toString("base64url"))
      .join(".");
    return `${signed}.${createHmac("sha256", secret).update(signed).digest("base64url")}`;
  };
  return { keyFile, tokenOf };
}

/**
 * A proxy in front of a hub. `delay(bytes, link, chunk)` returns the milliseconds for which a chunk from
 * the hub is held; `link.passed` counts the bytes so far, and `link.cut()` breaks the connection.
 */
export async function slowLink(t, hub, delay) {
  const server = createServer(async (client) => {
    const upstream = connect(hub.port, hub.host ?? "127.0.0.1");
    const link = { passed: 0, cut: () => [client, upstream].forEach((socket) => socket.destroy()) };
    client.on("error", link.cut).on("close", link.cut).pipe(upstream);
    try {
      for await (const chunk of upstream) {
        const ms = delay(chunk.length, link, chunk);
        if (ms > 0) await sleep(ms);
        link.passed += chunk.length;
        client.write(chunk);
      }
      client.end();
    } catch {
      link.cut();
    }
  }).listen(0, "127.0.0.1");
  t.after(() => server.close());
  await new Promise((resolve) => server.once("listening", resolve));
  return `ws://127.0.0.1:${server.address().port}`;
}
