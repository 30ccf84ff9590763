// The IndexedDB database of a browser's peer that f2090e4c wrote opens whole, and the peer still syncs.
//
// The browser has founded the household `home`, made Ann a writer, kicked Carol, and issued a ticket. A checkpoint has pruned the child
// `log`. With Ann's tickets, it has joined `board` and `locked`, where a demotion has rejected its edit. Offline, it then edited `board`
// and the child `album`, and created the child `draft` with a file.
// The relay and Ann start with nothing but their keys, so all that they get comes from the browser.
/* global board, peer, syncer */
import assert from "node:assert/strict";
import { createHash, createPrivateKey, createPublicKey } from "node:crypto";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import test from "node:test";
import { gunzipSync } from "node:zlib";
import { command, content, nativePeer, newBrowser, open, PEER_DEADLINE, save } from "../../e2e/support/browser_peer_support.mjs";
import { servePeerPage } from "../../e2e/support/peer_page.mjs";
import { temporaryDirectory } from "../../e2e/support/support.mjs";
import { becomes, until } from "../../support/until.mjs";

/** The stored peer dials its relay there. */
const RELAY_PORT = 24628;
const frozen = (name) => readFileSync(new URL(name, import.meta.url));
const { identities, urls, ticket, objects } = JSON.parse(frozen("expected/browser-peer.json"));
const CONTENT = {
  home: { name: "Home" },
  album: { title: "Winter", carol: 1, secret: 1, photo: "a photo" },
  log: { last: 5 },
  draft: { by: "browser", note: "buy nails" },
  board: { title: "Plan B", notes: "Buy oak timber", cards: ["a", "b", "c"] },
  locked: { title: "Rules" },
};

const soon = (read, expected) => becomes(read, expected, PEER_DEADLINE);

const site = await servePeerPage();
test.after(() => site.close());

/** Returns a browser whose IndexedDB has the dump's records. The dump writes bytes as `{ base64 }`. */
async function storedBrowser(t) {
  const browser = newBrowser(t, site);
  const page = await browser.emptyTab();
  await page.evaluate(async (dump) => {
    const decode = (_, value) => (typeof value?.base64 === "string" ? Uint8Array.from(atob(value.base64), (byte) => byte.charCodeAt(0)) : value);
    const { name, version, stores } = JSON.parse(dump, decode);
    const request = indexedDB.open(name, version);
    request.onupgradeneeded = () => {
      for (const { name, keyPath, records } of stores) {
        const store = request.result.createObjectStore(name, { keyPath });
        for (const { key, value } of records) store.add(value, key);
      }
    };
    await new Promise((resolve, reject) => Object.assign(request, { onsuccess: resolve, onerror: () => reject(request.error) }));
    request.result.close();
  }, gunzipSync(frozen("data/browser-peer.json.gz")).toString());
  await page.close();
  return browser;
}

/** Starts a native peer that has only its key. The key is derived from the name, so it protects nothing. */
function emptyPeer(t, name, more) {
  const seed = createHash("sha256").update(name).digest();
  const der = Buffer.concat([Buffer.from("302e020100300506032b657004220420", "hex"), seed]);
  const key = createPublicKey(createPrivateKey({ key: der, format: "der", type: "pkcs8" })).export({ format: "der", type: "spki" }).subarray(-32);
  const text = (...parts) => `${Buffer.concat(parts).toString("base64")}.ed25519`;
  const data = temporaryDirectory();
  writeFileSync(join(data, "secret"), JSON.stringify({ curve: "ed25519", public: text(key), private: text(seed, key), id: `@${text(key)}` }), { mode: 0o600 });
  return nativePeer(t, more, { data });
}

/** Waits until the relay's port is free, and drops all connections to it until the returned function is called. */
async function blockRelayPort() {
  const server = createServer((socket) => socket.destroy()).unref();
  await until(() => once(server.listen(RELAY_PORT, "127.0.0.1"), "listening").catch(() => false), `port ${RELAY_PORT} to be free`, 120_000);
  return () => once(server.close(), "close");
}

/** Returns an object's content, with each file's text in place of its reference. It also runs in the page. */
async function withFiles(object) {
  const value = object.toJSON();
  for (const key of ["photo", "note"]) if (value[key]) value[key] = await (await object.download(value[key])).text();
  return value;
}

/** Returns the members of the peer's status that the expected `objects` have, by URL. */
async function statusOf(page) {
  const status = await command(page, "status");
  assert.deepEqual(status.forks, []);
  const pick = ({ role, members, keys, files, missing, unsent, rejected_edits }) => ({ role, members, keys, files, missing, unsent, rejected_edits });
  return Object.fromEntries(status.objects.map((object) => [object.url, pick(object)]));
}

test("offline, the peer has its identity, objects, members, keys, files, and unsent and rejected edits", async (t) => {
  const unblock = await blockRelayPort();
  const page = await (await storedBrowser(t)).tab();
  t.after(unblock);
  assert.equal(await page.evaluate(() => peer.identity), identities.browser);
  await soon(() => statusOf(page), objects);
  for (const [name, expected] of Object.entries(CONTENT)) {
    await open(page, urls[name]);
    assert.deepEqual(await page.evaluate(`(${withFiles})(board)`), expected);
  }
  assert.match(JSON.stringify(await command(page, "rejected", { url: urls.locked })), /"no entry"/);
  const { feed } = await command(page, "status");
  assert.match(JSON.stringify(await command(page, "read", { feed })), /"a stored message"/);
});

test("the peer sends all that it has, syncs both ways, and honours its ticket", async (t) => {
  const unblock = await blockRelayPort();
  await unblock();
  const relay = await emptyPeer(t, "relay", ["--relay", "--gossip", `127.0.0.1:${RELAY_PORT}`]);
  const browser = await storedBrowser(t);

  // Without `connect`, the peer knows the relay only from the stored address of Ann's ticket.
  let page = await browser.tab();
  await command(page, "wait", { url: urls.board });
  await browser.close();
  page = await browser.tab({ connect: [relay.address] });
  await command(page, "wait", { url: urls.home });
  await soon(async () => (await relay.command("status")).objects.map(({ url }) => url).sort(), Object.values(urls).sort());

  const ann = await emptyPeer(t, "ann", ["--connect", relay.address]);
  assert.equal(ann.identity, identities.ann);
  const read = (peer, name) => peer.syncer.subscribe(urls[name]).then(withFiles).catch(String);
  for (const [name, expected] of Object.entries(CONTENT)) await soon(() => read(ann, name), expected);

  const album = await ann.syncer.subscribe(urls.album);
  album.value.ann = 1;
  await open(page, urls.album);
  await save(page, { browser: 1 });
  await soon(async () => (await content(page)).ann, 1);
  await soon(() => album.value.browser, 1);

  await ann.command("invite", { url: urls.locked, identity: identities.browser, role: "writer" });
  await open(page, urls.locked);
  await soon(() => page.evaluate(() => board.mayWrite), "all");
  await command(page, "rejected", { url: urls.locked, action: "resume" });
  await soon(() => read(ann, "locked"), { ...CONTENT.locked, mine: "no entry" });

  const erin = await nativePeer(t, []);
  assert.equal(await erin.command("join", { ticket }), urls.home);
  await soon(() => read(erin, "album"), { ...CONTENT.album, ann: 1, browser: 1 });

  await page.evaluate(() => syncer.flush());
  await soon(async () => Object.values(await statusOf(page)).filter(({ unsent, rejected_edits }) => unsent + rejected_edits > 0), []);
});
