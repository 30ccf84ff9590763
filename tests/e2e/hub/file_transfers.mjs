// A transfer holds up nothing else, and a small file takes one round trip.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import test from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { WebSocket } from "ws";
import { decode, encode } from "../../../clients/js/dist/protocol/codec.js";
import { becomes, until } from "../../support/until.mjs";
import { digest, digestOf, PART } from "../support/files_support.mjs";
import { startTokenHub, tokenOf } from "../support/links_support.mjs";
import { objectPath } from "../support/rest_client.mjs";
import { unique, within } from "../support/support.mjs";

const LARGE = randomBytes(8 * PART);
const SMALL = randomBytes(5000);

/** A WebSocket class whose file requests pass through `tap(message, send)`. */
const tapped = (tap) =>
  class extends WebSocket {
    send(data) {
      const message = decode(data);
      if (message.type === "file") tap(message, (changed = message) => super.send(encode(changed)));
      else super.send(data);
    }
  };

/** A board whose file requests wait in `held` while `holds` is true. */
async function heldBoard(t) {
  const line = { held: [], holds: false, release: () => line.held.splice(0).forEach(({ send }) => send()) };
  const socket = tapped((message, send) => (line.holds ? line.held.push({ ...message, send }) : send()));
  return [await (await startTokenHub(t)).connect(tokenOf("ann"), { WebSocket: socket }).create(unique()), line];
}

test("16 small files take one round trip, up and down", async (t) => {
  const [board, line] = await heldBoard(t);
  line.holds = true;
  const inOneTrip = async (calls, requests) => {
    await until(() => line.held.length === requests, "all requests");
    line.release();
    return within(Promise.all(calls), "all transfers");
  };
  const files = await inOneTrip(Array.from({ length: 16 }, () => board.upload(SMALL)), 16);
  for (const blob of await inOneTrip(files.map((file) => board.download(file)), 32)) assert.equal(await digestOf(blob), digest(SMALL));
});

test("a slow connection carries one part at a time, so that a token's renewal gets through", async (t) => {
  const [board, line] = await heldBoard(t);
  await board.upload(LARGE);
  line.holds = true;
  const uploads = [board.upload(LARGE), board.upload(LARGE)];
  await until(() => line.held.length === 2, "both beginnings");
  for (const most of [3, 1]) {
    line.release();
    await until(() => line.held.length > 0, "a part");
    await sleep(1100);
    assert.ok(line.held.length <= most, `${line.held.length} parts`);
  }
  line.holds = false;
  line.release();
  for (const file of await Promise.all(uploads)) assert.equal(await digestOf(await board.download(file)), digest(LARGE));
});

test("small files pass large ones, whatever size a reference claims", async (t) => {
  const [board] = await heldBoard(t);
  const contents = [LARGE, SMALL, Buffer.alloc(0)];
  const files = await Promise.all(contents.map((bytes) => board.upload(bytes)));
  let done = 0;
  const large = Array.from({ length: 7 }, () => [board.upload(LARGE), board.download(files[0])]).flat().map((transfer) => transfer.then(() => done++));
  await board.download(files[1]);
  assert.ok(done < 4, `after ${done} large transfers`);
  await Promise.all(large);
  for (const [i, { file }] of files.entries()) {
    for (const size of [1, 1e9, -1, "x"]) assert.equal(await digestOf(await board.download({ file, size })), digest(contents[i]));
  }
});

test("a cancelled small upload leaves nothing", async (t) => {
  const [board] = await heldBoard(t);
  const stop = new AbortController();
  await assert.rejects(board.upload(SMALL, { signal: stop.signal, onProgress: () => stop.abort() }), { name: "AbortError" });
  await becomes(() => board.files(), []);
});

test("uploads that wait for a quota hold up no edit and no download", async (t) => {
  const hub = await startTokenHub(t, { quotas: { bytes: { limit: 100_000, seconds: 3600 } } });
  const ann = hub.connect(tokenOf("ann"));
  const board = await ann.create(unique());
  const rest = (method, route, body) => fetch(`${hub.http}${objectPath(board.url)}/${route}?token=${tokenOf("ann")}`, { method, body });
  const thumbnail = await board.upload(SMALL);
  const [throttled, stop] = [ann.once("throttled"), new AbortController()];
  let stored = 0;
  const uploads = [board.upload(LARGE), rest("POST", "files", LARGE)];
  const cancelled = assert.rejects(board.upload(LARGE, { signal: stop.signal }), { name: "AbortError" });
  assert.match((await throttled).message, /uploads are delayed/);
  uploads.push(board.upload(SMALL));
  const all = Promise.all(uploads.map((upload) => upload.then(() => stored++)));

  board.value.title = "Roof";
  await within(board.flush(), "the edit");
  assert.equal((await rest("PUT", "data/title", '"Shed"')).status, 204);
  assert.equal(await digestOf(await board.download(thumbnail)), digest(SMALL));
  assert.equal(stored, 0);
  stop.abort();
  await hub.reload({});
  await Promise.all([all, cancelled]);
  assert.equal((await board.files()).length, 4);
});

test("an upload with Content-Range must be the whole file", async (t) => {
  const hub = await startTokenHub(t);
  const board = await hub.connect(tokenOf("ann")).create(unique());
  const post = (range) => fetch(`${hub.http}${objectPath(board.url)}/files?token=${tokenOf("ann")}`, { method: "POST", body: "12345", headers: { "Content-Range": range } });
  for (const range of ["bytes 5-9/10", "bytes 0-4/10", "bytes 0-4/*", "bytes 0-9/10", "bytes */5", "bytes */0", "x"]) assert.equal((await post(range)).status, 400, range);
  assert.deepEqual(await board.files(), []);
  assert.equal((await post("bytes 0-4/5")).status, 201);
});
