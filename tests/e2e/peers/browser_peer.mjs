// @syncline/peer in Chromium, with a native relay and native peers: what a peer can do with a relay works from a page.
/* global board, peer, syncer */
import assert from "node:assert/strict";
import { createHash, randomBytes } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:net";
import test from "node:test";
import { auditSecrecy } from "../../ledger/peers/files.mjs";
import { becomes } from "../../support/until.mjs";
import { command, content, nativePeer, newBrowser, open, PEER_DEADLINE, save, sharedBoard, startRelay } from "../support/browser_peer_support.mjs";
import { makeCertificate } from "../support/identity_provider.mjs";
import { servePeerPage } from "../support/peer_page.mjs";

const site = await servePeerPage();
test.after(() => site.close());

const identityOf = (page) => page.evaluate(() => peer.identity);
/** Resolves to the code of the error that `action` ends with in the page. */
const codeOf = (page, action, argument) => page.evaluate(`(${action})(${JSON.stringify(argument)}).then(() => null, (error) => error.code)`);

test("edits, presence and files cross a relay that cannot read them", async (t) => {
  const { relay, board: native, page } = await sharedBoard(t, site);
  await save(page, { note: "plaintext-of-a-file" });
  native.value.title = "Plan B";
  for (const read of [() => content(page), () => native.toJSON()]) await becomes(read, { title: "Plan B", note: "plaintext-of-a-file" }, PEER_DEADLINE);

  // The module reads and writes numbers with other library functions than a native peer does.
  const numbers = [0.1, -1.5e-7, 1e21, 123456789012345680000, 5e-324];
  await command(page, "publish", { type: "numbers", numbers });
  const messages = await command(page, "read", { feed: (await command(page, "status")).feed });
  assert.ok(JSON.stringify(messages).includes(JSON.stringify(numbers)), JSON.stringify(messages));

  await page.evaluate(() => board.awareness.setLocalState({ name: "Bob" }));
  await becomes(() => [...native.awareness.getStates().values()].filter(({ name }) => name), [{ name: "Bob" }], PEER_DEADLINE);

  const bytes = randomBytes(3 << 20);
  const photo = await native.upload(new Blob([bytes], { type: "image/png" }));
  await becomes(() => page.evaluate(async () => (await board.files()).length), 1, PEER_DEADLINE);
  const { digest, copy } = await page.evaluate(async (photo) => {
    const blob = await board.download(photo);
    return { digest: [...new Uint8Array(await crypto.subtle.digest("SHA-256", await blob.arrayBuffer()))], copy: await board.upload(blob) };
  }, photo);
  assert.deepEqual(Buffer.from(digest), createHash("sha256").update(bytes).digest());
  await becomes(async () => (await native.files()).length, 2, PEER_DEADLINE);
  assert.ok(bytes.equals(Buffer.from(await (await native.download(copy)).arrayBuffer())));
  // No server could answer such a link.
  assert.equal(await codeOf(page, (photo) => board.fileUrl(photo), photo), 400);
  auditSecrecy(relay);
});

test("a page founds a household, gives roles and kicks, and an empty browser recovers it", async (t) => {
  const relay = await startRelay(t);
  const options = { connect: [relay.address] };
  const [annsBrowser, bobsBrowser, newOne] = [1, 2, 3].map(() => newBrowser(t, site));
  const [ann, bob, cat] = await Promise.all([annsBrowser.tab(options), bobsBrowser.tab(), nativePeer(t, [])]);
  const { url, code } = await command(ann, "found", { path: "home", household: true });
  await command(bob, "join", { ticket: await command(ann, "ticket", { url, role: "reader" }) });
  await cat.command("join", { ticket: await command(ann, "ticket", { url, role: "writer" }) });

  const album = await cat.syncer.create(`${url}/album`, { title: "Summer" });
  await cat.command("wait", { url });
  await Promise.all([open(ann, album.url), open(bob, album.url)]);
  assert.deepEqual(await content(bob), { title: "Summer" });
  assert.equal(await bob.evaluate(() => board.mayWrite), "none");
  const [annsIdentity, bobsIdentity] = await Promise.all([identityOf(ann), identityOf(bob)]);
  await command(ann, "invite", { url, identity: bobsIdentity, role: "writer" });
  await becomes(() => bob.evaluate(() => board.mayWrite), "all", PEER_DEADLINE);
  await save(bob, { by: "Bob" });
  await command(bob, "wait", { url });

  await ann.evaluate((call) => syncer.kick(...call), [url, bobsIdentity]);
  await save(ann, { secret: true });
  await command(ann, "wait", { url });
  const expected = { title: "Summer", by: "Bob", secret: true };
  await becomes(() => album.toJSON(), expected, PEER_DEADLINE);
  await becomes(() => bob.evaluate(() => Boolean(board.ended)), true, PEER_DEADLINE);
  assert.equal((await content(bob)).secret, undefined);

  await annsBrowser.close();
  const fresh = await newOne.tab(options);
  const roles = await command(fresh, "recover", { url, code, remove: [annsIdentity] });
  assert.deepEqual([roles[await identityOf(fresh)], roles[cat.identity], roles[annsIdentity]], ["owner", "writer", undefined]);
  await open(fresh, album.url);
  await becomes(() => content(fresh), expected, PEER_DEADLINE);
});

test("an https page reaches a relay that has a certificate, and says what another one lacks", async (t) => {
  const { cert, key } = makeCertificate({ name: "relay" });
  const secure = await servePeerPage({ cert: readFileSync(cert), key: readFileSync(key) });
  t.after(() => secure.close());
  const page = await newBrowser(t, secure, ["--ignore-certificate-errors"]).tab();
  async function join(relay) {
    const ann = await nativePeer(t, ["--connect", relay.address]);
    const { url } = await ann.command("found", { path: "board", data: { title: "Plan" } });
    await open(page, await command(page, "join", { ticket: await ann.command("ticket", { url }) }));
  }
  await join(await startRelay(t, ["--tls-cert", cert, "--tls-key", key]));
  assert.deepEqual(await content(page), { title: "Plan" });

  const plain = await startRelay(t);
  await assert.rejects(join(plain), /run Syncline 0\.7 or later, with a valid certificate/);
  await plain.until(({ stderr }) => stderr.includes("https pages need --tls-cert and --tls-key"), "a warning");
});

test("a page dials the issuer of a ticket only if that names no relay", async (t) => {
  let dials = 0;
  const trap = createServer((socket) => (dials++, socket.destroy()));
  await once(trap.listen(0, "127.0.0.1"), "listening");
  t.after(() => trap.close());
  const relay = await startRelay(t);
  const page = await newBrowser(t, site).tab();
  for (const more of [["--announce", `127.0.0.1:${trap.address().port}`, "--connect", relay.address], []]) {
    const ann = await nativePeer(t, ["--gossip", "127.0.0.1:0", ...more]);
    const { url } = await ann.command("found", { path: "board" });
    await open(page, await command(page, "join", { ticket: await ann.command("ticket", { url, role: "writer" }) }));
    await save(page, { joined: true });
    await becomes(async () => (await ann.syncer.subscribe(url)).toJSON(), { joined: true }, PEER_DEADLINE);
  }
  assert.equal(dials, 0);
  // A ticket's relay stores only that ticket's object.
  const { url } = await command(page, "found", { path: "own" });
  await assert.rejects(command(page, "ticket", { url }), /needs a relay .* pass its address in `connect`/);
});

test("wrong options are named, and a closed peer ends its syncers", async (t) => {
  const browser = newBrowser(t, site);
  await assert.rejects(browser.tab({ connect: ["relay.example.org"] }), /cannot open the peer: .*relay\.example\.org/);
  await assert.rejects(browser.tab({ connect: "net:a:1" }), /connect must be an array of strings/);
  await assert.rejects(browser.tab({ network: "short" }), /cannot open the peer: .*network/);
  await assert.rejects(browser.tab({ conect: [] }), /unknown option "conect"/);
  await assert.rejects(browser.tab({ name: 1 }), /name must be a string/);
  const [page, other] = [await browser.tab(), await browser.tab({ name: "other" })];
  assert.notEqual(await identityOf(page), await identityOf(other));
  await page.evaluate(() => peer.close());
  await becomes(() => page.evaluate(() => syncer.state), "refused", PEER_DEADLINE);
  await assert.rejects(command(page, "status"), /the peer was closed/);
});
