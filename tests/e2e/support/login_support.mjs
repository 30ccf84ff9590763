// What the tests of the section "auth" share.
import assert from "node:assert/strict";
import { once } from "node:events";
import { WebSocket } from "ws";
import { ISSUER, writeTemporary } from "./identity_provider.mjs";
import { startHub, unique, within } from "./support.mjs";

export const EVERYONE_WRITES = [{ who: "*", object: "**", role: "writer" }];

/** Returns a configuration with the domain example.org, in which every user is a writer unless `auth` has grants. */
export const configWith = (auth) => ({ auth: { domain: "example.org", grants: EVERYONE_WRITES, ...(auth.jwks_url && { issuer: ISSUER }), ...auth } });

/** Starts a hub with two threads that ends with the test `t`. `hub.config` is the path of its configuration. */
export async function startLoginHub(t, auth, more = [], through = []) {
  const config = writeTemporary(configWith(auth), "hub.json");
  const hub = await startHub({ more: ["--threads", "2", "--config", config, ...more], through });
  t.after(async () => {
    assert.equal((await hub.stop()).status, 0, hub.stderr);
    assert.doesNotMatch(hub.stderr, /eyJ/, "no token is in the log");
  });
  return Object.assign(hub, { config });
}

/** Sends a request below /api/v1/objects. Resolves to `{ status, body }`. */
export async function rest(hub, token, method = "GET", path = "", body = undefined) {
  const response = await fetch(`${hub.url.replace("ws", "http")}/api/v1/objects${path}`, {
    method,
    headers: { authorization: `Bearer ${token}` },
    body: body === undefined ? undefined : JSON.stringify(body),
  });
  const text = await response.text();
  return { status: response.status, body: text ? JSON.parse(text) : undefined };
}

export const statusOf = async (hub, token) => (await rest(hub, token)).status;

/** Returns the identity that `token` proves, as the owner of a new object. */
export async function identityOf(hub, token) {
  const url = unique();
  const created = await rest(hub, token, "POST", "", { url });
  assert.equal(created.status, 201, JSON.stringify(created.body));
  return (await rest(hub, token, "GET", `/${encodeURIComponent(url)}`)).body.owner;
}

/** Opens a y-websocket room and waits for the hub's first frame. `socket.closed` resolves to the close code. */
export async function openRoom(t, hub, room, protocols, options = {}) {
  const socket = new WebSocket(`${hub.url}/y/${room}`, protocols, options);
  t.after(() => socket.terminate());
  socket.closed = new Promise((resolve) => socket.on("close", resolve));
  socket.on("close", (_, reason) => (socket.closeReason = String(reason)));
  socket.on("open", () => socket.send(Uint8Array.of(0, 0, 1, 0)));
  await within(Promise.race([once(socket, "message"), socket.closed]), `answer from ${room}`);
  return socket;
}

/** Resolves if the hub still answers on `socket`. */
export function answers(socket) {
  socket.ping();
  return within(once(socket, "pong"), "pong");
}
