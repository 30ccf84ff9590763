// Tokens and key sets in the shapes that identity providers document, with the recipes of docs/guides/login.md.
import assert from "node:assert/strict";
import { createSecretKey, randomBytes, X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { Syncer } from "@syncline/client";
import { WebSocket } from "ws";
import { until } from "../../support/until.mjs";
import { makeCertificate, makeKey, signToken, startProvider, writeTemporary } from "../support/identity_provider.mjs";
import { identityOf, openRoom, rest, startLoginHub, statusOf } from "../support/login_support.mjs";
import { hocuspocus, tokenIssuer } from "../support/providers.mjs";
import { asking, startHub, temporaryDirectory, unique, within } from "../support/support.mjs";

const rsa = makeKey("RS256");
const rsaCertificate = readFileSync(makeCertificate({ key: rsa }).cert, "utf8");
const x5c = [new X509Certificate(rsaCertificate).raw.toString("base64")];
const now = () => Math.floor(Date.now() / 1000);
const only = (role) => [{ who: `role:${role}`, object: "**", role: "writer" }];
const create = async (hub, token) => (await rest(hub, token, "POST", "", { url: unique() })).status;

test("Auth0: a list of audiences, a subject with a bar, and a namespaced role claim", async (t) => {
  const provider = await startProvider({ keys: [{ ...rsa, jwk: { ...rsa.jwk, x5c, x5t: "unused" } }] });
  const iss = "https://team.eu.auth0.com/";
  const [audience, roles] = ["https://notes.example.org", "https://example.org/roles"];
  const auth = { jwks_url: provider.url, issuer: iss, audience, roles_claim: roles, grants: only("editor") };
  const hub = await startLoginHub(t, auth);
  const claims = { iss, sub: "auth0|65a3", aud: [audience, `${iss}userinfo`], scope: "openid", [roles]: ["editor"] };
  assert.equal(await identityOf(hub, await provider.sign(claims)), "hyperty://example.org/auth0%7C65a3");
  const machine = await signToken(rsa, { ...claims, sub: "awZf@clients", aud: audience }, { typ: "at+jwt" });
  assert.equal(await identityOf(hub, machine), "hyperty://example.org/awZf%40clients");
  assert.notEqual(await create(hub, await provider.sign({ ...claims, [roles]: [] })), 201);

  for (const [changes, why] of [
    [{ iss: iss.slice(0, -1) }, /has the issuer "https:\/\/team.eu.auth0.com", but auth.issuer is/],
    [{ iss: undefined }, /has no issuer/],
    [{ aud: [`${iss}userinfo`] }, /has the audience/],
    [{ aud: undefined }, /has no audience/],
    [{ exp: now() - 1 }, /has expired/],
    [{ nbf: now() + 300 }, /not valid yet/],
  ]) {
    const { status, body } = await rest(hub, await provider.sign({ ...claims, ...changes }));
    assert.equal(status, 401);
    assert.match(body.error.message, why);
  }
});

test("Keycloak: an encryption key in the set, and realm and client roles", async (t) => {
  const encryption = { jwk: { ...rsa.jwk, kid: "for-encryption", use: "enc", alg: "RSA-OAEP", x5c } };
  const provider = await startProvider({ keys: [encryption, rsa] });
  const iss = "https://login.example.org/realms/team";
  const hub = await startLoginHub(t, {
    jwks_url: provider.url,
    issuer: iss,
    audience: "notes",
    roles_claim: ["realm_access.roles", "resource_access.notes.app.roles"],
    grants: [...only("editor"), { who: "group:/staff", object: "**", role: "writer" }],
  });
  const claims = { iss, sub: "f:5e1b:alice", aud: ["notes", "account"], azp: "notes", typ: "Bearer" };
  for (const rights of [
    { realm_access: { roles: ["offline_access", "editor"] } },
    { resource_access: { "notes.app": { roles: ["editor"] } } },
    { groups: ["/staff"] },
  ])
    assert.equal(await create(hub, await provider.sign({ ...claims, ...rights })), 201);
  const elsewhere = { ...claims, resource_access: { account: { roles: ["editor"] } } };
  assert.notEqual(await create(hub, await provider.sign(elsewhere)), 201);
  assert.equal(await statusOf(hub, await signToken({ ...rsa, kid: "for-encryption" }, claims)), 401);
  assert.equal(hub.stderr.match(/warning auth: .*skipped key "for-encryption": .*not for signatures/g).length, 1);
});

test("Firebase: a map of certificates, and custom claims", async (t) => {
  const provider = await startProvider({ keys: [rsa] });
  provider.body = { [rsa.kid]: rsaCertificate };
  const iss = "https://securetoken.google.com/notes-1";
  const auth = { jwks_url: provider.url, issuer: iss, audience: "notes-1", grants: only("editor") };
  const hub = await startLoginHub(t, auth);
  const claims = { iss, aud: "notes-1", sub: "Xk3Qz", user_id: "Xk3Qz", firebase: { sign_in_provider: "password" } };
  const token = await provider.sign({ ...claims, roles: { editor: true } });
  assert.equal(await identityOf(hub, token), "hyperty://example.org/Xk3Qz");
  assert.notEqual(await create(hub, await provider.sign({ ...claims, roles: { editor: false } })), 201);
  assert.equal(await statusOf(hub, await provider.sign({ ...claims, aud: "another-project" })), 401);
});

test("Supabase: signing keys beside the legacy secret, and one role as a string", async (t) => {
  const key = makeKey("ES256");
  const provider = await startProvider({ keys: [{ ...key, jwk: { ...key.jwk, key_ops: ["verify"], ext: true } }] });
  const secret = randomBytes(64).toString("base64");
  const iss = "https://abcd.supabase.co/auth/v1";
  const auth = { jwks_url: provider.url, secret, issuer: iss, audience: "authenticated", roles_claim: "role" };
  const hub = await startLoginHub(t, { ...auth, grants: only("authenticated") });
  const sub = "123e4567-e89b-12d3-a456-426614174000";
  const claims = { iss, sub, aud: "authenticated", role: "authenticated", amr: [{ method: "password" }] };
  const legacy = { alg: "HS256", kid: "IBZF+pqp", privateKey: createSecretKey(Buffer.from(secret)) };
  for (const signer of [key, legacy])
    assert.equal(await identityOf(hub, await signToken(signer, claims)), `hyperty://example.org/${sub}`);
  const anonKey = await signToken(legacy, { iss: "supabase", ref: "abcd", role: "anon" });
  assert.equal(await statusOf(hub, anonKey), 401);
  assert.ok(!hub.stderr.includes(secret));
});

test("Clerk: no audience, the organization's role, and the key as a PEM file", async (t) => {
  const iss = "https://clerk.example.org";
  const pem = writeTemporary(rsa.publicKey.export({ type: "spki", format: "pem" }));
  const hub = await startLoginHub(t, { key_files: pem, issuer: iss, roles_claim: "o.rol", grants: only("admin") });
  const claims = { iss, sub: "user_2x", azp: "https://app.example.org", nbf: now() + 5, v: 2, fva: [7, -1] };
  const token = await signToken(rsa, { ...claims, o: { id: "org_1", rol: "admin", slg: "team" } });
  assert.equal(await identityOf(hub, token), "hyperty://example.org/user_2x");
  assert.equal(await statusOf(hub, await signToken(rsa, claims)), 200, "a user without an organization");
});

test("key files may have any PEM form, a BOM, CRLF or UTF-16, or only x5c", async (t) => {
  const [ec, ed, last] = [makeKey("ES256"), makeKey("EdDSA"), makeKey("ES256")];
  const spki = ({ publicKey }) => publicKey.export({ type: "spki", format: "pem" });
  const windows = (text) => `\ufeff${text.replaceAll("\n", "\r\n")}`;
  const files = [windows(spki(ec)) + windows(spki(last)), Buffer.from(windows(spki(ed)), "utf16le")];
  const forms = [
    rsaCertificate.replaceAll("\n", "\r"),
    rsa.publicKey.export({ type: "pkcs1", format: "pem" }),
    { keys: [{ kty: "RSA", kid: rsa.kid, x5c }] },
  ];
  for (const form of forms) {
    const hub = await startLoginHub(t, { key_files: [...files, form].map((content) => writeTemporary(content)) });
    for (const key of [ec, last, ed, rsa]) assert.equal(await statusOf(hub, await signToken(key, { sub: "a" })), 200);
    assert.equal(await statusOf(hub, await signToken(makeKey(), { sub: "a" })), 401);
  }
});

test("different subjects have different identities, which cannot use each other's objects", async (t) => {
  const provider = await startProvider();
  const hub = await startLoginHub(t, { jwks_url: provider.url, domain: "local" });
  const subjects = ["alice", "Alice", "%61lice", "alice/", "/alice", "./alice", "a/b", "a%2Fb", "a//b", ".."];
  subjects.push("*", "**", "anonymous", "hyperty://local/alice");
  subjects.push("alice?x", "alice#x", "alice ", "\u00e9", "e\u0301", "100%");
  const tokens = await Promise.all(subjects.map((sub) => provider.sign({ sub })));
  const identities = await Promise.all(tokens.map((token) => identityOf(hub, token)));
  assert.equal(new Set([...identities, "hyperty://local/anonymous"]).size, subjects.length + 1);
  const url = unique();
  await rest(hub, tokens[0], "POST", "", { url, access: "private" });
  const path = `/${encodeURIComponent(url)}/data`;
  for (const token of tokens) assert.equal((await rest(hub, token, "GET", path)).status === 200, token === tokens[0]);
});

test("the command and the JavaScript client learn their identity and grants from the hub", async (t) => {
  const provider = await startProvider();
  const grants = [...only("user"), { who: "role:lead", object: "comm://example.org/**", role: "owner" }];
  const hub = await startLoginHub(t, { jwks_url: provider.url, grants });
  const token = await provider.sign({ sub: "auth0|1", roles: "user" });
  const { ok, json } = asking({ env: { ...hub.env, SYNCLINE_TOKEN: token } });
  const url = unique();
  const rules = [
    { effect: "allow", actions: ["read", "subscribe", "administer"], who: "*" },
    { effect: "allow", actions: "write", who: "owner", path: "/n" },
  ];
  await ok(["create", url, "--data", '{"n":1}', "--access", writeTemporary({ rules }, "rules.json")]);
  assert.equal((await json(["info", url, "--json"])).owner, "hyperty://example.org/auth0%7C1");

  // With a data file, the command checks the rules itself, and so has to know that it acts as the owner.
  const lead = await provider.sign({ sub: "auth0|2", roles: "user lead", syncline: { grants: [] } });
  const data = ["--data", join(temporaryDirectory(), "lead.db")];
  for (const n of ["2", "3"])
    await asking({ env: { ...hub.env, SYNCLINE_TOKEN: lead } }).ok(["set", url, "/n", n, ...data]);
  const syncer = new Syncer({ url: hub.url, token: lead, WebSocket });
  t.after(() => syncer.close());
  const object = await within(syncer.subscribe(url), "the object");
  assert.equal(syncer.identity, "hyperty://example.org/auth0%7C2");
  assert.equal(object.toJSON().n, 3);
  object.value.n = 4;
  await until(async () => (await ok(["get", url, "/n"])) === "4", "the write");
});

test("the command accepts a subject that looks like an identity", async (t) => {
  const provider = await startProvider();
  const hub = await startLoginHub(t, { jwks_url: provider.url });
  const token = await provider.sign({ iss: "https://login.example.org/", sub: "hyperty://example.org/alice" });
  const { ok, json } = asking({ env: { ...hub.env, SYNCLINE_TOKEN: token } });
  await ok(["create", "notes"]);
  assert.equal((await json(["info", "notes", "--json"])).owner, await identityOf(hub, token));
});

test("an access check of another identity applies the configured grants", async (t) => {
  const provider = await startProvider();
  const grants = [
    { who: "hyperty://example.org/boss", object: "**", role: "admin" },
    { who: "hyperty://example.org/rita", object: "notes", role: "reader" },
    ...only("editor"),
  ];
  const hub = await startLoginHub(t, { jwks_url: provider.url, grants });
  const boss = await provider.sign({ sub: "boss" });
  await rest(hub, boss, "POST", "", { url: "notes", access: "open" });
  for (const [name, assumed, grant, writes] of [
    ["rita", {}, "reader", false],
    ["rita", { roles: ["editor"] }, "writer", true],
    ["boss", { grant: "reader" }, "reader", false],
    ["stranger", {}, "none", false],
  ]) {
    const question = { identity: `hyperty://example.org/${name}`, action: "write", ...assumed };
    const { body } = await rest(hub, boss, "POST", "/notes/check", question);
    assert.deepEqual([body.grant, body.decisions[0].allow], [grant, writes], JSON.stringify(question));
  }
});

test("a Hocuspocus provider that sent an expired token is made to ask for another", async (t) => {
  const provider = await startProvider();
  const hub = await startLoginHub(t, { jwks_url: provider.url });
  const [expired, valid] = await Promise.all([-1, 600].map((left) => provider.sign({ sub: "ann", exp: now() + left })));
  const tokens = [expired];
  const editor = hocuspocus(t, hub.url, "notes", { token: () => tokens.shift() ?? valid });
  await until(() => editor.synced, "the document");
  assert.equal(editor.closes[0], 4401);
});

test("the JavaScript client does not blame ownership when the owner may only read", async (t) => {
  const provider = await startProvider();
  const grants = [{ who: "*", object: "**", role: "reader" }, ...only("editor")];
  const hub = await startLoginHub(t, { jwks_url: provider.url, grants });
  await rest(hub, await provider.sign({ sub: "ann", roles: "editor" }), "POST", "", { url: "notes" });
  const syncer = new Syncer({ url: hub.url, token: await provider.sign({ sub: "ann" }), WebSocket });
  t.after(() => syncer.close());
  const object = await within(syncer.subscribe("yjs://local/notes"), "the object");
  assert.throws(() => (object.value.n = 1), /its token or the rules allow only reading/);
});

test("a token may be a subprotocol on every socket route, and is echoed only if it is alone", async (t) => {
  const provider = await startProvider();
  const hub = await startLoginHub(t, { jwks_url: provider.url });
  const token = await provider.sign({ sub: "alice" });
  for (const [offers, chosen] of [
    [[token], token],
    [[token, "yjs"], "yjs"],
    [["access_token", token], "access_token"],
    [[`bearer.${token}`, "org.example.v1"], "org.example.v1"],
  ]) {
    const socket = await openRoom(t, hub, "notes", offers);
    assert.deepEqual([socket.readyState, socket.protocol], [WebSocket.OPEN, chosen]);
  }
  assert.equal(await (await openRoom(t, hub, "notes", [await signToken(makeKey(), { sub: "a" })])).closed, 4401);

  const sockets = [];
  class WithToken extends WebSocket {
    constructor(url, protocol = "yjs") {
      super(url, [token, protocol]);
      sockets.push(this);
    }
  }
  const syncer = new Syncer({ url: hub.url, WebSocket: WithToken });
  t.after(() => syncer.close());
  await within(syncer.create(unique(), {}), "an object");
  assert.equal(syncer.identity, "hyperty://example.org/alice");
  const editor = hocuspocus(t, hub.url, "notes", { WebSocketPolyfill: WithToken });
  await until(() => editor.synced, "the document");
  assert.ok(sockets.length >= 2 && sockets.every(({ protocol }) => !protocol.includes(token)));
});

test("tokens of --auth keep their meaning beside a provider", async (t) => {
  const provider = await startProvider();
  const { keyFile, tokenOf } = tokenIssuer();
  const hub = await startLoginHub(t, { jwks_url: provider.url, issuer: "login" }, ["--auth", keyFile]);
  assert.equal(await identityOf(hub, tokenOf("backend")), "hyperty://example.org/backend");
  assert.equal(await create(hub, tokenOf("backend", "reader")), 403, "the section's grants are not added");
  assert.equal(await identityOf(hub, await provider.sign({ iss: "login", sub: "bob" })), "hyperty://example.org/bob");
});

test("a section without keys uses those of --auth", async (t) => {
  const hub = await startLoginHub(t, { issuer: "login" }, ["--auth", writeTemporary(rsaCertificate)]);
  const token = await signToken(rsa, { iss: "login", sub: "a b" });
  assert.equal(await identityOf(hub, token), "hyperty://example.org/a%20b");
  assert.equal(await statusOf(hub, await signToken(rsa, { sub: "hyperty://example.org/alice" })), 401);
});

test("--auth accepts the algorithm name Ed25519, a kid for a key without one, and an early nbf", async (t) => {
  const key = makeKey("Ed25519");
  const keys = [{ ...key.jwk, kid: undefined }, { kty: "EC", crv: "P-384", kid: "too-large" }];
  const hub = await startHub({ more: ["--auth", writeTemporary({ keys })] });
  t.after(() => hub.stop());
  const sub = "hyperty://example.org/alice";
  for (const alg of ["Ed25519", "EdDSA"])
    assert.equal(await statusOf(hub, await signToken({ ...key, alg }, { sub })), 200);
  assert.equal(await statusOf(hub, await signToken(key, { sub, nbf: now() + 25 })), 200);
  assert.match(hub.stderr, /warning hub: .*skipped key "too-large"/);
});
