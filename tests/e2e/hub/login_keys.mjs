// A provider that rotates its keys, withdraws them, or is down. The tests mostly wait, so they overlap.
import assert from "node:assert/strict";
import { createSecretKey, randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { describe, it } from "node:test";
import { Syncer } from "@syncline/client";
import { WebSocket } from "ws";
import { until } from "../../support/until.mjs";
import { makeCertificate, makeKey, reload, signToken, startProvider } from "../support/identity_provider.mjs";
import { answers, configWith, openRoom, rest, startLoginHub, statusOf } from "../support/login_support.mjs";
import { hocuspocus } from "../support/providers.mjs";
import { unique, within } from "../support/support.mjs";

const ALICE = { sub: "alice" };
const logs = (hub, pattern) => hub.until(({ stderr }) => pattern.test(stderr), `${pattern}`);

async function start(t) {
  const provider = await startProvider();
  const hub = await startLoginHub(t, { jwks_url: provider.url });
  await logs(hub, /fetched 1 key/);
  const rotated = () => {
    provider.rotate();
    return provider.sign(ALICE);
  };
  return { provider, hub, rotated };
}

/** A WebSocket class that counts its connections. */
const countingSocket = () =>
  class Counted extends WebSocket {
    static count = 0;
    constructor(...args) {
      super(...args);
      Counted.count++;
    }
  };

describe("a provider's keys", { concurrency: true }, () => {
  it("are fetched for the first request with a new key, also one with a large body", async (t) => {
    const { provider, hub, rotated } = await start(t);
    const token = await rotated();
    const statuses = await Promise.all(Array.from({ length: 10 }, () => statusOf(hub, token)));
    assert.deepEqual(new Set(statuses), new Set([200]));
    const large = { url: unique(), data: { text: "x".repeat(1_500_000) } };
    assert.equal((await rest(hub, await rotated(), "POST", "", large)).status, 201);
    assert.equal((await openRoom(t, hub, `notes?token=${await rotated()}`)).readyState, WebSocket.OPEN);
    assert.equal(provider.fetches, 4);
  });

  it("are fetched for a hello on /sync, also one that renews the token", async (t) => {
    const { provider, hub } = await start(t);
    const Counted = countingSocket();
    const lifetimes = [6, 600];
    const token = () => {
      provider.rotate();
      return provider.sign({ ...ALICE, exp: Date.now() / 1000 + lifetimes.shift() });
    };
    const started = Date.now();
    const syncer = new Syncer({ url: hub.url, token, WebSocket: Counted });
    t.after(() => syncer.close());
    await within(syncer.create(unique(), {}), "an object");
    await until(() => provider.fetches === 3 && Date.now() > started + 7000, "the end of the first token");
    await within(syncer.create(unique(), {}), "another object");
    assert.equal(Counted.count, 1);
  });

  it("are fetched for a Hocuspocus token, and the frames behind it wait", async (t) => {
    const { hub, rotated } = await start(t);
    const Counted = countingSocket();
    const token = await rotated();
    const editor = hocuspocus(t, hub.url, "notes", { token, WebSocketPolyfill: Counted });
    editor.doc.getMap("data").set("n", 1);
    const path = `/${encodeURIComponent("yjs://local/notes")}/data/n`;
    await until(() => editor.synced, "the document");
    await until(async () => (await rest(hub, token, "GET", path)).body === 1, "the edit");
    assert.equal(Counted.count, 1);
  });

  it("are fetched at a limited rate for tokens with made-up key IDs", async (t) => {
    const { provider, hub } = await start(t);
    const stranger = makeKey();
    for (let i = 0; i < 30; i++)
      assert.equal(await statusOf(hub, await signToken({ ...stranger, kid: `key-${i}` }, ALICE)), 401);
    assert.ok(provider.fetches <= 6, `${provider.fetches} fetches`);
    assert.equal(await statusOf(hub, await provider.sign(ALICE)), 200);
  });

  it("stay in use while it is down, and end their sessions once it withdraws them", async (t) => {
    const { provider, hub, rotated } = await start(t);
    const old = await provider.sign(ALICE);
    const socket = await openRoom(t, hub, "notes", [old]);
    provider.status = 500;
    await reload(hub);
    await logs(hub, /cannot fetch keys from .*: HTTP status 500; keeping the cached keys/);
    assert.equal(await statusOf(hub, old), 200);
    await answers(socket);

    const fresh = await rotated();
    provider.keys.shift();
    provider.status = 200;
    assert.equal(await within(socket.closed, "the end of the session"), 4401);
    assert.deepEqual([await statusOf(hub, fresh), await statusOf(hub, old)], [200, 401]);
  });

  it("may be unavailable at the start, which clients are told to retry", async (t) => {
    const provider = await startProvider();
    provider.status = 503;
    const hub = await startLoginHub(t, { jwks_url: `${provider.url}?apikey=hidden` });
    const token = await provider.sign(ALICE);
    const [{ status, body }, socket] = await Promise.all([rest(hub, token), openRoom(t, hub, "notes", [token])]);
    assert.deepEqual([status, body.error.reason, await socket.closed], [503, "keys_unavailable", 1013]);
    const syncer = new Syncer({ url: hub.url, token, WebSocket });
    t.after(() => syncer.close());
    const failed = provider.fetches;
    await until(() => provider.fetches > failed, "another attempt");
    provider.status = 200;
    await within(syncer.create(unique(), {}), "an object");
    assert.doesNotMatch(hub.stderr, /hidden/);
  });

  it("may never come, which holds up neither other clients nor the hub's shutdown", async (t) => {
    const { provider, hub, rotated } = await start(t);
    const old = await provider.sign(ALICE);
    provider.status = null;
    const token = await rotated();
    let answered = false;
    const waiting = statusOf(hub, token).finally(() => (answered = true));
    await until(() => provider.fetches === 2, "the fetch");
    assert.deepEqual([await statusOf(hub, old), answered], [200, false]);
    assert.equal(await waiting, 503);

    const syncer = new Syncer({ url: hub.url, token, WebSocket });
    t.after(() => syncer.close());
    hocuspocus(t, hub.url, "notes", { token });
    const abandoned = new WebSocket(`${hub.url}/y/notes`, [token]).on("error", () => {});
    const last = statusOf(hub, token).catch(() => "closed");
    await until(() => provider.fetches === 3, "another fetch");
    abandoned.terminate();
    assert.equal((await hub.stop()).status, 0, hub.stderr);
    assert.notEqual(await last, 200);
  });

  it("come over HTTPS only from a trusted server, and are never a secret", async (t) => {
    const certificate = makeCertificate();
    const secret = randomBytes(32);
    const shared = { alg: "HS256", kid: "shared", privateKey: createSecretKey(secret) };
    const keys = [{ jwk: { kty: "oct", kid: "shared", k: secret.toString("base64url") } }, makeKey()];
    const provider = await startProvider({ keys, certificate });
    const auth = { jwks_url: provider.url };
    const trusting = await startLoginHub(t, auth, [], ["env", `SSL_CERT_FILE=${certificate.cert}`]);
    assert.equal(await statusOf(trusting, await provider.sign(ALICE)), 200);
    assert.equal(await statusOf(trusting, await signToken(shared, ALICE)), 401);
    const wary = await startLoginHub(t, auth);
    assert.equal(await statusOf(wary, await provider.sign(ALICE)), 503);
    assert.match(wary.stderr, /cannot fetch keys from .*certificate/);
  });

  it("keep sessions at SIGHUP, unless their grants have changed", async (t) => {
    const { provider, hub } = await start(t);
    const [alice, bob] = await Promise.all(
      ["alice", "bob"].map(async (sub) => openRoom(t, hub, sub, [await provider.sign({ sub })])),
    );
    const grants = [{ who: "group:staff", object: "**", role: "writer" }];
    const groups = { staff: ["hyperty://example.org/alice"] };
    writeFileSync(hub.config, JSON.stringify({ groups, ...configWith({ jwks_url: provider.url, grants }) }));
    assert.match(await reload(hub), /configuration reloaded/);
    assert.equal(await within(bob.closed, "the end of the session"), 1012);
    await answers(alice);
  });
});
