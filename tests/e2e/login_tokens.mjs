// Tokens as providers issue them: algorithms, subjects, required claims and lifetimes.
import assert from "node:assert/strict";
import { createHmac, createSecretKey, randomBytes } from "node:crypto";
import test from "node:test";
import { createLocalJWKSet, jwtVerify } from "jose";
import { makeKey, signToken, startProvider, writeTemporary } from "./identity_provider.mjs";
import { identityOf, rest, startLoginHub, statusOf } from "./login_support.mjs";
import { as, run } from "./support.mjs";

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
    assert.equal(await identityOf(hub, signText('{"alg":"HS256"}', `{"sub":${sub}}`)), `hyperty://example.org/${sub}`);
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

test("a token that never expires is logged, and max_token_age rejects it", async (t) => {
  const [lenient, strict] = await Promise.all([{}, { max_token_age: "1h" }].map((more) => startLoginHub(t, { secret, ...more })));
  for (const [exp, why] of [[undefined, /has no expiry/], [Date.now() + 60_000, /in milliseconds/]]) {
    const token = await signToken(shared, { sub: "alice", exp });
    assert.equal(await statusOf(lenient, token), 200);
    await lenient.until(({ stderr }) => why.test(stderr), "a warning");
    assert.match(await whyRejected(strict, token), why);
  }
  assert.equal(await statusOf(strict, await signToken(shared, { sub: "alice" })), 200);
});
