// Files, recovery and invitations on `syncline peer`, through the command, JavaScript and REST.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import test from "node:test";
import { until } from "../../support/until.mjs";
import { startPeer } from "../support/peer_support.mjs";
import { run, syncer, temporaryDirectory } from "../support/support.mjs";

const PHOTO = randomBytes(700_000);

function clientOf(t, peer) {
  const client = syncer(peer, "alice");
  t.after(() => client.close());
  return client;
}

async function pair(t, options) {
  const alice = await startPeer(t, options);
  const bob = await startPeer(t, { more: ["--connect", alice.address] });
  const founded = JSON.parse(await alice.ok(["found", "notes", "--json", "--owner", bob.identity]));
  return { alice, bob, ...founded };
}

test("JavaScript passes a file to another peer, which links, lists and deletes it", async (t) => {
  const data = temporaryDirectory();
  const { alice, bob, url } = await pair(t, { data });
  const [hers, his] = await Promise.all([alice, bob].map((peer) => clientOf(t, peer).subscribe(url)));
  const file = await hers.upload(new Blob([PHOTO], { type: "image/jpeg" }));
  assert.deepEqual(Buffer.from(await (await his.download(file)).arrayBuffer()), PHOTO);
  const part = await fetch(await his.fileUrl(file), { headers: { Range: "bytes=300000-300009" } });
  assert.deepEqual(Buffer.from(await part.arrayBuffer()), PHOTO.subarray(300_000, 300_010));
  assert.deepEqual((await his.files()).map(({ by, type }) => [by, type]), [[alice.identity, "image/jpeg"]]);
  assert.equal(JSON.parse(await bob.ok(["info", url, "--json"])).file_bytes, PHOTO.length);
  await alice.stop();
  assert.equal((await run(["check", "--data", data])).status, 0);
  await his.deleteFile(file);
  await assert.rejects(his.download(file), { code: 404, reason: "no_file" });
});

test("the command takes a recovery code however it was saved", async (t) => {
  const { alice, bob, url, code, founder } = await pair(t);
  const saved = [`\n"${code.replaceAll("-", "\u2013")}"\r\n`, Buffer.from(`\ufeff${code.toUpperCase()}`, "utf16le")];
  for (const input of saved) {
    const { status, stdout, stderr } = await run(["recover", url, "--remove", alice.identity], bob.env, input);
    assert.equal(status, 0, stderr);
    assert.deepEqual(stdout.trim().split("\n").sort(), [`${bob.identity}  owner`, `${founder}  owner (the recovery code)`].sort());
  }
  assert.equal((await run(["recover", url], bob.env, code.slice(1))).status, 2);
});

test("declining an invitation fetches nothing, and accepting one does", async (t) => {
  const { alice, bob } = await pair(t);
  const status = async () => JSON.parse(await bob.ok(["peers", "--json"]));
  const [declined, accepted] = [await alice.ok(["create", "peer://self/a"]), await alice.ok(["create", "peer://self/b"])];
  const isInvited = async (url) => (await status()).invitations.some((one) => one.url === url);
  for (const url of [declined, accepted]) {
    await alice.ok(["invite", url, bob.identity]);
    await until(() => isInvited(url), "the invitation");
  }
  await bob.ok(["decline", declined]);
  await bob.ok(["accept", accepted]);
  const urls = (await status()).objects.map(({ url }) => url);
  assert.deepEqual([urls.includes(declined), urls.includes(accepted)], [false, true]);
  assert.deepEqual([await isInvited(declined), await isInvited(accepted)], [false, false]);
});
