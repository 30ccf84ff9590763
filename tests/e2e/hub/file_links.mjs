// Links to files: what they allow, how long they last, and the names of downloads.
import assert from "node:assert/strict";
import { createHash, randomBytes } from "node:crypto";
import { once } from "node:events";
import { rmSync, statSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import test from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { until } from "../../support/until.mjs";
import { writeTemporary } from "../support/identity_provider.mjs";
import { startTokenHub, tokenOf } from "../support/links_support.mjs";
import { objectPath } from "../support/rest_client.mjs";
import { run, startHub, syncer, temporaryDirectory, unique } from "../support/support.mjs";

const PHOTO = new Blob(["a photo"], { type: "image/svg+xml" });
const links = { secret: "the secret of the links in these tests" };

/** The text of a download, or the status and reason of its error. */
async function outcome(link, options) {
  const response = await fetch(link, options);
  return response.ok ? response.text() : `${response.status} ${(await response.json()).error.reason}`;
}

async function album(t, settings, access = "open") {
  const hub = await startTokenHub(t, settings);
  const ann = hub.connect(tokenOf("ann"));
  const board = await ann.create(`${unique()}/a b`, {}, { access });
  const photo = await board.upload(PHOTO);
  const restLink = async (token, query = "") => (await fetch(`${hub.http}${objectPath(board.url)}/link/${photo.file}?token=${token}${query}`)).json();
  return { hub, ann, board, photo, restLink };
}

test("a link holds no token, can be cached, and serves ranges but no page", async (t) => {
  const { hub, board, photo, restLink } = await album(t);
  const token = tokenOf("bob");
  const link = await (await hub.connect(undefined, { url: `${hub.url}/sync?token=${token}` }).subscribe(board.url)).fileUrl(photo);
  assert.ok(token.split(".").every((part) => !link.includes(part)));
  assert.equal(await outcome(link, { headers: { Range: "bytes=2-" } }), "photo");
  const before = Date.now();
  const headers = Object.fromEntries((await fetch(link, { method: "HEAD" })).headers);
  const seconds = Number(/^private, max-age=(\d+), immutable$/.exec(headers["cache-control"])[1]);
  assert.ok(seconds > 1800 && seconds <= 3601, `${seconds}`);
  assert.deepEqual([headers["content-disposition"], headers["content-security-policy"]], ["attachment", "sandbox; default-src 'none'"]);
  for (const date of [headers.date, (await fetch(`${hub.http}/none`)).headers.get("Date")]) {
    assert.equal(new Date(date).toUTCString(), date);
    assert.ok(Date.parse(date) > before - 1000 && Date.parse(date) <= Date.now());
  }
  // Newer tokens give the same link. The rounded expiry may move on once.
  const later = await Promise.all([1, 2, 3, 4].map(async (more) => hub.http + (await restLink(tokenOf("bob", {}, 3600 + more))).url));
  assert.ok(new Set([link, ...later]).size <= 2);
  assert.ok((await restLink(tokenOf("bob", {}, 1e6))).valid_ms <= 7_200_000);
});

test("a link allows only the download of its file", async (t) => {
  const { ann, board, photo, restLink } = await album(t);
  const link = await board.fileUrl(photo.file);
  const [other, elsewhere] = [await board.upload(PHOTO), await ann.create(unique())];
  const bobsClaims = /link=[^.]+/.exec((await restLink(tokenOf("bob"))).url)[0];
  const at = (route) => link.replace(`/files/${photo.file}`, route);
  const changed = [link.slice(0, -1), link.replace(/link=.*/, "link="), link.replace(/link=[^.]+/, bobsClaims), link.replace(/\/api.*(?=\/files)/, objectPath(elsewhere.url))];
  for (const wrong of [...changed, ...["", "/data", "/files", `/files/${other.file}`, `/link/${photo.file}`].map(at)]) assert.equal(await outcome(wrong), "401 invalid_link", wrong);
  assert.equal(await outcome(link, { method: "DELETE" }), "401 invalid_link");
  assert.match(await outcome(at("/files"), { method: "POST", body: "x" }), /^401 /);
  assert.match(await outcome(link.replace("link=", "token=")), /^401 /);
  assert.equal(await outcome(link), "a photo");
  await board.deleteFile(photo);
  assert.equal(await outcome(link), "404 no_file");
  await assert.rejects(board.fileUrl(photo), { reason: "no_file" });
});

test("a link has its token's groups, and ends with a kick or with the token", async (t) => {
  const rules = [
    { effect: "allow", actions: ["read", "subscribe", "write", "administer"], who: "owner" },
    { effect: "allow", actions: ["read"], who: "group:crew" },
  ];
  const { hub, ann, board, restLink } = await album(t, {}, { rules });
  const crew = { syncline: { groups: ["crew"] } };
  assert.equal((await restLink(tokenOf("bob"))).error.reason, "denied");
  const { url } = await restLink(tokenOf("bob", crew));
  assert.equal(await outcome(hub.http + url), "a photo");
  await ann.kick(board.url, "hyperty://example.org/bob");
  assert.equal(await outcome(hub.http + url), "403 kicked");

  const exp = Math.ceil(Date.now() / 1000) + 5;
  const brief = await restLink(tokenOf("carol", { ...crew, exp }));
  assert.ok(brief.expires_ms <= exp * 1000);
  await sleep(brief.valid_ms + 50);
  assert.equal(await outcome(hub.http + brief.url), "401 link_expired");
});

test("a link ends with its holder's configured role, and keeps the grants that remain", async (t) => {
  const TIM = "hyperty://example.org/tim";
  const grants = [{ who: "*", object: "orgs/{claim:org.ids}/**", role: "writer" }, { who: "role:support", object: "**", role: "admin" }];
  const settings = (support) => ({ auth: { grants }, roles: { support } });
  const hub = await startTokenHub(t, settings([TIM]));
  const member = { org: { ids: ["globex", "a&b"] } };
  const { url: object } = await hub.connect(tokenOf("ann", member)).create("yjs://local/orgs/a%26b/album", {}, { access: "owner" });
  const send = async (token, method, path, body) => (await fetch(`${hub.http}${objectPath(object)}/${path}?token=${token}`, { method, body })).text();
  const { file } = JSON.parse(await send(tokenOf("ann", member), "POST", "files", "a photo"));
  const claims = [{}, { org: { ids: "globex" } }, member, { syncline: { grants: [{ object: "**", role: "reader" }] } }];
  const urls = await Promise.all(claims.map(async (own) => JSON.parse(await send(tokenOf("tim", own), "GET", `link/${file}`)).url));
  const statuses = () => Promise.all(urls.map(async (url) => (await fetch(hub.http + url, { method: "HEAD" })).status));
  assert.deepEqual(await statuses(), [200, 200, 200, 200]);
  await hub.reload(settings([]));
  assert.deepEqual(await statuses(), [404, 404, 200, 200]);
  await send(tokenOf("ann", member), "POST", "kick", JSON.stringify({ identity: TIM }));
  assert.deepEqual(await statuses(), [404, 404, 403, 403]);
});

test("a link with its token's own grant needs no configured one, and ends with a kick", async (t) => {
  const { hub, board, photo } = await album(t, { links });
  // Version 0.4 wrote links of this form for every grant.
  const link = await (await hub.connect(tokenOf("bob", { syncline: { grants: [{ object: "**", role: "writer" }] } })).subscribe(board.url)).fileUrl(photo);
  await hub.reload({ links, auth: { grants: [{ who: "hyperty://example.org/ann", object: "**", role: "admin" }] } });
  assert.equal(await outcome(link), "a photo");
  await fetch(`${hub.http}${objectPath(board.url)}/kick?token=${tokenOf("ann")}`, { method: "POST", body: '{"identity": "hyperty://example.org/bob"}' });
  assert.equal(await outcome(link), "403 kicked");
});

test("a link with hundreds of groups fits a proxy's request line, and obeys later deny rules", async (t) => {
  const { hub, ann, board, photo } = await album(t);
  const linkFor = async (groups) => (await hub.connect(tokenOf("bob", { syncline: { groups } })).subscribe(board.url)).fileUrl(photo, { name: "Offer.pdf" });
  const uuid = (i) => createHash("sha256").update(`${i}`).digest("hex").replace(/(.{8})(.{4})(.{3})(.{4})(.{12}).*/, "$1-$2-4$3-$4-$5");
  const allow = { effect: "allow", actions: ["read", "subscribe", "administer"], who: "*" };
  const deny = (group) => ann.setAccess(board.url, { rules: [{ effect: "deny", actions: ["read", "subscribe"], who: `group:${group}` }, allow] });
  for (const groups of [Array.from({ length: 250 }, (_, i) => uuid(i)), Array.from({ length: 600 }, (_, i) => `/Büro/team-${i}`)]) {
    const link = await linkFor(groups);
    assert.ok(`GET ${link} HTTP/1.1\r\n`.length <= 8192);
    for (const group of [groups[0], groups.at(-1)]) {
      await deny(group);
      assert.equal(await outcome(link), "403 denied");
    }
    await deny("others");
    assert.equal(await outcome(link), "a photo");
  }
  const incompressible = Array.from({ length: 200 }, () => randomBytes(36).toString("base64url"));
  await assert.rejects(linkFor(incompressible), { code: 413, message: /fewer groups/ });
});

test("a link ends when the application's backend withdraws the object", async (t) => {
  let role = "writer";
  const backend = createServer((_, response) => response.end(JSON.stringify({ role }))).listen(0, "127.0.0.1").unref();
  await once(backend, "listening");
  const auth = { grants: undefined, authorize_url: `http://127.0.0.1:${backend.address().port}/`, authorize_secret: `whsec_${"A".repeat(32)}`, authorize_cache: 1 };
  const { board, photo } = await album(t, { auth });
  const link = await board.fileUrl(photo);
  assert.equal(await outcome(link), "a photo");
  role = "none";
  // A download that is running when the right ends is cut off, so this asks only for the status.
  await until(async () => !(await fetch(link, { method: "HEAD" })).ok, "the end of the link");
  assert.match(await outcome(link), /^404 /);
});

test("a link survives a restart without links.secret, until links.key is deleted", async (t) => {
  const { hub, board, photo } = await album(t);
  const path = (await board.fileUrl(photo)).replace(/^.*?(?=\/api)/, "");
  await hub.stop();
  const key = join(hub.data, "links.key");
  assert.equal(statSync(key).mode & 0o077, 0);
  for (const expected of ["a photo", "401 invalid_link"]) {
    const next = await startTokenHub(t, {}, { data: hub.data });
    assert.equal(await outcome(next.http + path), expected);
    await next.stop();
    rmSync(key);
  }
});

test("links.secret keeps links across a restart, and another one ends them", async (t) => {
  const { hub, board, photo } = await album(t, { links });
  const link = await board.fileUrl(photo);
  await hub.stop();
  await assert.rejects(board.fileUrl(photo), { code: 503 });

  const open = await startHub({ data: hub.data, more: ["--config", writeTemporary({ links })] });
  const claimed = syncer(open, "ann");
  const unproven = await (await claimed.subscribe(board.url)).fileUrl(photo);
  await Promise.all([claimed.close(), open.stop()]);

  const next = await startTokenHub(t, { links }, { data: hub.data });
  const there = (address) => outcome(address.replace(/^.*?(?=\/api)/, next.http));
  assert.deepEqual([await there(link), await there(unproven)], ["a photo", "401 invalid_link"]);
  await next.reload({ links: { secret: links.secret.toUpperCase() } });
  assert.equal(await there(link), "401 invalid_link");

  for (const section of [{ secret: "brief" }, "brief", {}]) {
    const { stderr } = await run(["hub", "--listen", "127.0.0.1:0", "--data", temporaryDirectory(), "--config", writeTemporary({ links: section })]);
    assert.match(stderr, /links\.secret: expected a string of at least 32 bytes/);
    assert.doesNotMatch(stderr, /brief/);
  }
});

test("a name stays text in its header", async (t) => {
  const { hub, board, photo, restLink } = await album(t);
  for (const name of ["Offer.pdf", "Plän 1+1 & 屋根's #2.pdf", 'a"; b=\\\r\nSet-Cookie: c=%0a\0', "../../x"]) {
    for (const link of [await board.fileUrl(photo, { name }), hub.http + (await restLink(tokenOf("bob"), `&name=${encodeURIComponent(name)}`)).url]) {
      const { headers } = await fetch(link, { method: "HEAD" });
      const [, encoded] = /^attachment; filename="[^"\\/;%]+"; filename\*=UTF-8''([\w.~%-]+)$/.exec(headers.get("Content-Disposition"));
      assert.deepEqual([decodeURIComponent(encoded), headers.get("Set-Cookie")], [name, null]);
    }
  }
  assert.equal(await outcome(`${await board.fileUrl(photo)}&name=%FF`), "400 malformed");
  for (const options of ["a.pdf", { name: 1 }, { filename: "a" }, { name: "n".repeat(5000) }]) await assert.rejects(board.fileUrl(photo, options), { code: 400 });
});

test("a link ends with the key of its token, and outlasts other reloads", async (t) => {
  const { hub, board, photo, restLink } = await album(t, { links });
  const both = [await board.fileUrl(photo), hub.http + (await restLink(tokenOf("bob"))).url];
  await hub.reload({ links });
  for (const link of both) assert.equal(await outcome(link), "a photo");
  await hub.reload({ links, auth: { secret: "another secret of the tokens in these tests" } });
  for (const link of both) assert.equal(await outcome(link), "401 invalid_link");
});
