// Tokens as providers issue them: algorithms, subjects, required claims and lifetimes.
import assert from "node:assert/strict";
import { createHmac, createSecretKey, randomBytes } from "node:crypto";
import test from "node:test";
import { Syncer } from "@syncline/client";
import { createLocalJWKSet, jwtVerify } from "jose";
import { WebSocket } from "ws";
import { until } from "../../support/until.mjs";
import { makeKey, signToken, startProvider, writeTemporary } from "../support/identity_provider.mjs";
import { identityOf, openRoom, rest, startLoginHub, statusOf } from "../support/login_support.mjs";
import { hocuspocus, yWebsocket } from "../support/providers.mjs";
import { as, run } from "../support/support.mjs";

const secret = randomBytes(48).toString("base64");
const shared = { alg: "HS256", privateKey: createSecretKey(secret, "utf8") };
const rsa = makeKey("RS256");
const RSA_ALGORITHMS = ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512"];

/** Signs JSON text, which may have numbers that JavaScript cannot hold. */
function signText(header, payload) {
  const text = [header, payload].map((part) => Buffer.from(part).toString("base64url")).join(".");
  return `${text}.${createHmac("sha256", secret).update(text).digest("base64url")}`;
}

async function whyRejected(hub, token) {
  const { status, body } = await rest(hub, token);
  assert.equal(status, 401);
  return body.error.message;
}

test("the hub accepts every algorithm of RFC 7518, and names an unknown one", async (t) => {
  const curves = ["ES256", "ES384", "ES512"].map((alg) => makeKey(alg));
  const pinned = makeKey("RS256");
  const provider = await startProvider({ keys: [{ jwk: { ...rsa.jwk, alg: undefined } }, pinned, ...curves] });
  const hub = await startLoginHub(t, { jwks_url: provider.url, secret });
  const keys = [...RSA_ALGORITHMS.map((alg) => ({ ...rsa, alg })), ...["HS256", "HS384", "HS512"].map((alg) => ({ ...shared, alg })), ...curves];
  for (const key of keys) assert.equal(await statusOf(hub, await signToken(key, { sub: "alice" })), 200, key.alg);
  assert.match(await whyRejected(hub, await signToken({ ...pinned, alg: "PS256" }, { sub: "alice" })), /matches none/);
  assert.match(await whyRejected(hub, signText('{"alg":"ES256K"}', "{}")), /unsupported algorithm "ES256K"/);
});

/** Returns a valid token of `bytes` characters, or of one less where base64 has no such length. */
function tokenOfSize(bytes) {
  const padded = (count) => signText('{"alg":"HS256"}', JSON.stringify({ sub: "alice", exp: 4e9, padding: "x".repeat(count) }));
  let count = Math.floor((bytes * 3) / 4);
  while (padded(count).length > bytes) count--;
  return padded(count);
}

test("a token that is too long is called that, on every way in", async (t) => {
  const hub = await startLoginHub(t, { secret });
  const address = `${hub.url.replace("ws", "http")}/api/v1/objects`;
  const answerOf = async (response) => (response.ok ? "accepted" : `${response.status} ${await response.text()}`);
  const ways = {
    header: (token) => fetch(address, { headers: { Authorization: `Bearer ${token}` } }).then(answerOf),
    query: (token) => fetch(`${address}?glob=**&token=${token}`).then(answerOf),
    async command(token) {
      const { status, stderr } = await run(["ls"], { ...hub.env, SYNCLINE_TOKEN: token });
      return status === 0 ? "accepted" : stderr;
    },
    javascript(token) {
      const syncer = new Syncer({ url: hub.url, token, WebSocket });
      return syncer.list("**").then(() => "accepted", ({ message }) => message).finally(() => syncer.close());
    },
    async subprotocol(token) {
      return (await openRoom(t, hub, "notes", ["yjs", token])).closeReason ?? "accepted";
    },
    async "y-websocket"(token) {
      let reason;
      const provider = yWebsocket(t, hub.url, "notes", { token });
      provider.on("connection-close", (event) => (reason ??= event?.reason));
      await until(() => provider.synced || reason, "the hub's answer");
      provider.disconnect();
      return reason || "accepted";
    },
    async hocuspocus(token) {
      let reason;
      const provider = hocuspocus(t, hub.url, "notes", { token, onAuthenticationFailed: (event) => (reason ??= event.reason) });
      await until(() => provider.synced || reason, "the hub's answer");
      return reason ?? "accepted";
    },
  };
  const TOO_LONG = /the token is too long: .*the limit is 16384/;
  for (const [way, send] of Object.entries(ways)) {
    assert.equal(await send(tokenOfSize(16_384)), "accepted", way);
    for (const bytes of [16_386, 60_000]) assert.match(await send(tokenOfSize(bytes)), TOO_LONG, way);
  }
  assert.match(await ways.header(tokenOfSize(16_386)), /^401 /);
  // The hub reads no request head of this size to its end.
  for (const way of ["header", "query", "command", "javascript", "hocuspocus"]) assert.match(await ways[way](tokenOfSize(70_000)), TOO_LONG, way);
  const withCookies = await fetch(address, { headers: { Authorization: `Bearer ${tokenOfSize(500)}`, Cookie: `token=${"x".repeat(17_000)}` } });
  assert.match(await answerOf(withCookies), /^431 the request head exceeds 16384 bytes/);
});

test("another library verifies what the command signs", async () => {
  for (const key of [{ ...rsa, alg: "PS384" }, { ...rsa, alg: "RS512" }, makeKey("ES384"), makeKey("ES512")]) {
    const file = writeTemporary({ ...key.privateKey.export({ format: "jwk" }), alg: key.alg });
    const { stdout } = await run(["token", "--auth", file, ...as("alice")]);
    const { protectedHeader } = await jwtVerify(stdout, createLocalJWKSet({ keys: [{ ...key.jwk, alg: key.alg }] }));
    assert.equal(protectedHeader.alg, key.alg);
  }
});

test("a numeric subject keeps all its digits, also for the command", async (t) => {
  const hub = await startLoginHub(t, { secret });
  for (const sub of ["42", "9007199254740993", "9007199254740992"]) {
    assert.equal(await identityOf(hub, signText('{"alg":"HS256"}', `{"sub":${sub},"exp":4000000000}`)), `hyperty://example.org/${sub}`);
  }
  const { status, stderr } = await run(["create", "by-number"], { ...hub.env, SYNCLINE_TOKEN: await signToken(shared, { sub: 42 }) });
  assert.equal(status, 0, stderr);
});

test("Cognito: no audience, but required claims and another subject", async (t) => {
  const hub = await startLoginHub(t, { secret, subject_claim: "username", required_claims: { client_id: "app", token_use: "access" } });
  const claims = { sub: "5e1b", username: "alice", client_id: "app", token_use: "access" };
  assert.equal(await identityOf(hub, await signToken(shared, claims)), "hyperty://example.org/alice");
  assert.match(await whyRejected(hub, await signToken(shared, { ...claims, token_use: "id" })), /claim "token_use" is "id"/);
  assert.doesNotMatch(hub.stderr, /neither issuer nor audience/);
});

test("a logout token is no login", async (t) => {
  const hub = await startLoginHub(t, { secret });
  const events = { "http://schemas.openid.net/event/backchannel-logout": {} };
  assert.match(await whyRejected(hub, await signToken(shared, { sub: "alice", events })), /logout token/);
  assert.match(await whyRejected(hub, await signToken(shared, { sub: "alice" }, { typ: "logout+jwt" })), /logout token/);
});

test("a token that never expires is rejected", async (t) => {
  const strict = await startLoginHub(t, { secret });
  for (const [exp, why] of [[undefined, /has no expiry/], [Date.now() + 60_000, /in milliseconds/]])
    assert.match(await whyRejected(strict, await signToken(shared, { sub: "alice", exp })), why);
  assert.equal(await statusOf(strict, await signToken(shared, { sub: "alice" })), 200);
});
