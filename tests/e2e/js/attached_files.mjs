// Files that are attached offline, and the hub's check of their content.
import assert from "node:assert/strict";
import { resolveObjectURL } from "node:buffer";
import { randomBytes } from "node:crypto";
import test from "node:test";
import "fake-indexeddb/auto";
import { indexedDbStorage } from "@syncline/client";
import { until } from "../../support/until.mjs";
import { offlineSyncer } from "../support/js_support.mjs";
import { startHub, syncer, unique } from "../support/support.mjs";

const hub = await startHub();
const alice = syncer(hub, "alice");
test.after(() => alice.close().then(() => hub.stop()));

/** Ann has a copy of Alice's object, and is offline. `spoil` sees each write to her storage first. */
async function offlineCopy(t, spoil = () => {}) {
  const hers = await alice.create(unique(), {}, { access: "open" });
  const storage = indexedDbStorage(unique());
  const write = storage.write.bind(storage);
  storage.write = async (changes) => {
    spoil(changes);
    return write(changes);
  };
  const ann = offlineSyncer(hub, "ann", storage);
  t.after(() => ann.close());
  await ann.goOnline();
  const copy = await ann.subscribe(hers.url);
  await ann.goOffline();
  const storedParts = async () => {
    await ann.save();
    return (await storage.keys()).filter(([url]) => url.includes("storage/files/")).length;
  };
  return { ann, copy, hers, storedParts };
}

const partsIn = (changes) => changes.filter(({ url, value }) => value && url.includes("storage/files/"));
const textOf = async (object, file) => (await object.download(file)).text();

test("the bytes leave the device after the upload, unless they are kept", async (t) => {
  const { ann, copy, hers, storedParts } = await offlineCopy(t);
  const [plain, kept] = [await copy.attach(new Blob(["plain"])), await copy.attach(new Blob(["kept"]), { keep: true })];
  assert.equal(await textOf(copy, plain), "plain");
  await assert.rejects(hers.download(plain), { reason: "no_file" });
  await ann.goOnline();
  assert.deepEqual([await textOf(hers, plain), await textOf(hers, kept), await storedParts()], ["plain", "kept", 1]);
  await ann.goOffline();
  assert.equal(await textOf(copy, kept), "kept");
  await assert.rejects(copy.download(plain), { reason: "offline" });
  await copy.forgetFile(kept);
  assert.equal(await storedParts(), 0);
});

test("a full device rejects the call, and stores and sends nothing of the file", async (t) => {
  const { ann, copy, hers, storedParts } = await offlineCopy(t, (changes) => {
    if (partsIn(changes).length > 0) throw new DOMException("The quota has been exceeded.", "QuotaExceededError");
  });
  await assert.rejects(copy.attach(new Blob(["photo"])), { code: 500, reason: "storage", message: /quota/ });
  copy.value.title = "Still saved";
  assert.equal(await storedParts(), 0);
  await ann.goOnline();
  assert.deepEqual([await hers.files(), await alice.read(hers.url), ann.syncStatus], [[], { title: "Still saved" }, { unsent: 0, rejected: 0 }]);
});

test("the hub stores no other bytes behind a reference", async (t) => {
  const { ann, copy, hers, storedParts } = await offlineCopy(t, (changes) => partsIn(changes).forEach(({ value }) => (value[value.length - 1] ^= 1)));
  const file = await copy.attach(new Blob(["photo"]));
  await ann.goOnline();
  const [edit] = await ann.rejected();
  assert.deepEqual([edit.kind, edit.file, edit.error.reason], ["file", file, "wrong_content"]);
  await assert.rejects(hers.download(file), { reason: "no_file" });
  ann.discard(edit);
  assert.equal(await storedParts(), 0);
});

test("an upload goes on where its connection broke", async (t) => {
  const { ann, copy, hers } = await offlineCopy(t);
  const video = randomBytes(8 << 20);
  const file = await copy.attach(video);
  let connections = 0;
  // No connection passes the whole file.
  for (; ann.syncStatus.unsent > 0; connections++) {
    await ann.goOnline({ flush: false });
    const { socket } = ann;
    const send = socket.send.bind(socket);
    let left = 3 << 20;
    socket.send = (frame) => ((left -= frame.length) > 0 ? send(frame) : socket.close());
    await until(() => left <= 0 || ann.syncStatus.unsent === 0, "the end of the connection or the upload");
    if (left <= 0) await until(() => ann.socket !== socket || ann.state !== "connected", "the disconnection");
    assert.ok(connections < 50);
  }
  assert.ok(video.equals(Buffer.from(await (await hers.download(file)).arrayBuffer())));
});

test("deleting an unsent file cancels it", async (t) => {
  const { ann, copy, hers, storedParts } = await offlineCopy(t);
  await copy.deleteFile(await copy.attach(new Blob(["photo"])));
  assert.equal(await storedParts(), 0);
  await ann.goOnline();
  assert.deepEqual(await hers.files(), []);
});

test("the link to an unsent file cannot run a script", async (t) => {
  const { copy } = await offlineCopy(t);
  const shownAs = async (type) => resolveObjectURL(await copy.fileUrl(await copy.attach(new Blob(["x"], { type })))).type;
  assert.equal(await shownAs("image/png"), "image/png");
  for (const type of ["image/svg+xml", "text/html", "application/pdf"]) assert.equal(await shownAs(type), "application/octet-stream");
});
