// Files of objects at one hub: the JavaScript client, REST, the command, limits, crashes and backups.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import test from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { fileStorage } from "@syncline/client/file-storage";
import { until } from "../../support/until.mjs";
import { seededChance } from "../support/chance.mjs";
import { digest, digestOf, filesOf, filesPath, PART, postFile, Uploader } from "../support/files_support.mjs";
import { offlineSyncer } from "../support/js_support.mjs";
import { as, asking, command, run, startHub, syncer, temporaryDirectory, unique } from "../support/support.mjs";

const KILLS = Number(process.env.SYNCLINE_KILLS ?? 5);
const PHOTO = randomBytes(5 * PART + 123);
const id = (name) => `hyperty://example.org/${name}`;

async function hubWith(t, settings = {}, options = {}) {
  const config = join(temporaryDirectory(), "hub.json");
  writeFileSync(config, JSON.stringify(settings));
  const hub = await startHub({ more: ["--config", config, "--threads", "2"], ...options });
  t.after(() => hub.stop());
  return hub;
}

function client(t, hub, name, make = syncer, ...more) {
  const made = make(hub, name, ...more);
  t.after(() => made.close());
  return made;
}

function sql(database, statement) {
  const script = "import sqlite3, sys; db = sqlite3.connect(sys.argv[1], timeout=10); print(*(db.execute(sys.argv[2]).fetchone() or [])); db.commit()";
  return execFileSync("python3", ["-c", script, database, statement], { encoding: "utf8" }).trim();
}
const PART_ROWS = "FROM log WHERE object IN (SELECT id FROM object WHERE url LIKE '~files/part/%')";
const storedParts = (hub) => Number(sql(join(hub.data, "syncline.db"), `SELECT count(*) ${PART_ROWS}`));
const hasParts = (hub, count) => until(() => storedParts(hub) === count, `${count} stored parts`);

/** Sends the head of an upload, and `bytes` of its body. */
async function beginUpload(hub, url, length, bytes, headers = "") {
  const socket = connect(hub.port, "127.0.0.1").on("error", () => {});
  socket.write(`POST ${filesPath(url, "alice")} HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: ${length}\r\n${headers}\r\n`);
  await new Promise((resolve) => socket.write(bytes, resolve));
  return socket;
}

test("a file travels between JavaScript, REST and the command, and stays outside its object", async (t) => {
  const [hub, url, folder] = [await hubWith(t), unique(), temporaryDirectory()];
  const hers = await client(t, hub, "alice").create(url, {}, { access: "open" });
  const his = await client(t, hub, "bob").subscribe(url);
  const progress = [];
  hers.value.photo = await hers.upload(new Blob([PHOTO], { type: "image/png" }), { onProgress: (now) => progress.push(now) });
  assert.deepEqual(progress, [1, 2, 3, 4, 5, 6].map((parts) => ({ bytes: Math.min(parts * PART, PHOTO.length), total: PHOTO.length })));
  await until(() => his.value.photo, "the reference");
  assert.match(JSON.stringify(his.value.photo), new RegExp(`^{"file":"[0-9a-f]{32}","size":${PHOTO.length},"type":"image/png"}$`));
  const blob = await his.download(his.value.photo);
  assert.deepEqual([blob.type, await digestOf(blob)], ["image/png", digest(PHOTO)]);
  assert.ok(storedParts(hub) === 6 && (await client(t, hub, "carol").describe(url)).bytes < 500);

  const send = filesOf(hub, url, "bob");
  for (const bytes of [Buffer.alloc(0), PHOTO.subarray(0, PART), PHOTO]) {
    assert.equal(await digestOf(await send("GET", (await hers.upload(bytes)).file)), digest(bytes));
    for (const body of [bytes, new Blob([bytes]).stream()]) assert.equal(await digestOf(await his.download(await postFile(send, body))), digest(bytes));
  }

  const { ok, json, fails } = asking(hub);
  writeFileSync(join(folder, "in"), PHOTO);
  const uploaded = await json(["upload", url, join(folder, "in"), "--type", "text/plain", ...as("alice")]);
  assert.equal((await his.download(uploaded)).type, "text/plain");
  await ok(["download", url, JSON.stringify(uploaded), "-o", join(folder, "out"), ...as("bob")]);
  await fails(["download", url, "none", "-o", join(folder, "out"), ...as("bob")], /no file with this ID/);
  assert.deepEqual([readdirSync(folder), digest(readFileSync(join(folder, "out")))], [["in", "out"], digest(PHOTO)]);
  const piped = JSON.parse(await ok(["upload", url, "-", ...as("alice")], PHOTO));
  assert.equal(digest(execFileSync(command, ["download", url, piped.file, "--hub", hub.url], { maxBuffer: Infinity })), digest(PHOTO));
  assert.match(await ok(["files", url, ...as("alice")]), new RegExp(`${uploaded.file} +${PHOTO.length} +text/plain +${id("alice")} `));
  await ok(["files", url, "--delete", uploaded.file, ...as("alice")]);
  await assert.rejects(his.download(uploaded), { code: 404, reason: "no_file" });
});

test("hundreds of transfers may be started at once", async (t) => {
  const board = await client(t, await hubWith(t), "alice").create(unique());
  const files = await Promise.all(Array.from({ length: 1100 }, (_, i) => board.upload(Buffer.from(`${i}`))));
  const texts = await Promise.all(files.map(async (file) => (await board.download(file)).text()));
  assert.deepEqual(texts, files.map((_, i) => `${i}`));
  assert.equal((await board.files()).length, files.length);
});

test("REST serves ranges and ETags, and never an active page", async (t) => {
  const [hub, url] = [await hubWith(t), unique()];
  await client(t, hub, "alice").create(url);
  const send = filesOf(hub, url, "alice");
  const { file, size } = await postFile(send, PHOTO, { "Content-Type": "text/html" });
  const get = (headers, method = "GET") => send(method, file, { headers });
  for (const [range, from, to] of [["0-0", 0, 0], [`${PART - 1}-${3 * PART}`, PART - 1, 3 * PART], ["-5", size - 5, size - 1], [`${size - 2}-`, size - 2, size - 1], [`7-${"9".repeat(30)}`, 7, size - 1]]) {
    const response = await get({ Range: `bytes=${range}`, "If-Range": `"${file}"` });
    assert.deepEqual([response.status, response.headers.get("Content-Range")], [206, `bytes ${from}-${to}/${size}`]);
    assert.equal(await digestOf(response), digest(PHOTO.subarray(from, to + 1)));
  }
  for (const headers of [{ Range: "bytes=5-1" }, { Range: "bytes=0-1,5-6" }, { Range: "lines=0-1" }, { Range: "bytes=-" }, { Range: "bytes=0-1", "If-Range": '"other"' }]) {
    assert.equal(await digestOf(await get(headers)), digest(PHOTO));
  }
  for (const range of [`${size}-`, "-0"]) assert.equal((await get({ Range: `bytes=${range}` })).status, 416);
  assert.equal((await get({ "If-None-Match": `"${file}"` })).status, 304);
  assert.equal((await get({ "If-Match": '"other"' })).status, 412);

  const headers = Object.fromEntries((await get({}, "HEAD")).headers);
  assert.deepEqual(
    ["content-length", "etag", "content-type", "content-disposition", "content-security-policy", "x-content-type-options"].map((name) => headers[name]),
    [`${size}`, `"${file}"`, "text/html", "attachment", "sandbox; default-src 'none'", "nosniff"],
  );
  const script = await postFile(send, "alert(1)", { "Content-Type": "Text/JavaScript" });
  assert.equal((await send("HEAD", script.file)).headers.get("Content-Type"), "application/octet-stream");
  assert.equal((await send("POST", "", { body: new FormData() })).status, 400);
  assert.equal((await send("POST", "", { body: "x", headers: { "Content-Encoding": "gzip" } })).status, 400);
  assert.equal((await send("POST", file, { body: "x" })).status, 404);
  assert.equal((await send("DELETE", file)).status, 204);
  assert.equal((await get()).status, 404);
});

test("an upload may be followed by another request on its connection", async (t) => {
  const [hub, url] = [await hubWith(t), unique()];
  await client(t, hub, "alice").create(url);
  const socket = await beginUpload(hub, url, 2, "", "Expect: 100-continue\r\n");
  assert.match(String((await once(socket, "data"))[0]), /^HTTP\/1.1 100 /);
  socket.end("hiGET /healthz HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n");
  assert.match((await socket.toArray()).join(""), /^HTTP\/1.1 201 [^]*"size":2[^]*HTTP\/1.1 200 /);
});

test("downloads that are not read hold up no other request", async (t) => {
  const [hub, url] = [await hubWith(t), unique()];
  const { file } = await (await client(t, hub, "alice").create(url)).upload(randomBytes(20e6));
  const stalled = Array.from({ length: 140 }, () => connect(hub.port, "127.0.0.1"));
  for (const socket of stalled) socket.write(`GET ${filesPath(url, "alice", file)} HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n`);
  await Promise.all(stalled.map((socket) => once(socket, "readable")));
  assert.equal((await filesOf(hub, url, "alice").list()).status, 200);
  for (const socket of stalled) socket.destroy();
});

test("the object's rules decide", async (t) => {
  const [hub, url] = [await hubWith(t), unique()];
  const alice = client(t, hub, "alice");
  const rules = [
    { effect: "allow", actions: ["read", "subscribe", "write", "administer"], who: "owner" },
    { effect: "allow", actions: ["read", "subscribe"], who: [id("bob"), id("carol")] },
    { effect: "allow", actions: ["write"], who: id("bob"), path: "/avatars/**" },
    { effect: "deny", actions: ["read"], who: id("bob"), path: "/salary" },
  ];
  const hers = await alice.create(url, {}, { access: { rules } });
  const [his, readers] = await Promise.all(["bob", "carol"].map((name) => client(t, hub, name).subscribe(url)));
  const [secret, own] = [await hers.upload(PHOTO), await his.upload(PHOTO)];
  await assert.rejects(readers.upload(PHOTO), { code: 403 });
  for (const copy of [his, readers]) {
    await assert.rejects(copy.files(), { code: 403 });
    await assert.rejects(copy.deleteFile(secret), { code: 403 });
  }
  for (const method of ["GET", "DELETE"]) assert.equal((await filesOf(hub, url, "mallory")(method, own.file)).status, 403);
  await assert.rejects((await alice.create(unique())).download(secret), { reason: "no_file" });
  await his.deleteFile(own);
  assert.deepEqual((await hers.files()).map(({ file, by }) => [file, by]), [[secret.file, id("alice")]]);
  await assert.rejects((await alice.create(unique(), {}, { durable: false })).upload(PHOTO), { code: 400, reason: "unsupported" });
  await assert.rejects(hers.upload(PHOTO, { type: "text/html\r\nSet-Cookie: a=b" }), { code: 400 });
  await assert.rejects(hers.upload("text"), { code: 400 });
  for (const options of ["image/png", { signal: new AbortController() }, { onProgress: 1 }]) await assert.rejects(hers.upload(PHOTO, options), { code: 400 });
});

test("limits give 413, and a rejected upload leaves nothing", async (t) => {
  const [hub, url] = [await hubWith(t, { limits: { file_bytes: 3 * PART, object_file_bytes: 4 * PART } }), unique()];
  const board = await client(t, hub, "alice").create(url);
  await assert.rejects(board.upload(PHOTO), { code: 413, reason: "file_too_large" });
  for (const body of [PHOTO, new Blob([PHOTO]).stream()]) assert.equal((await filesOf(hub, url, "alice")("POST", "", { body, duplex: "half" })).status, 413);
  await hasParts(hub, 0);
  const largest = PHOTO.subarray(0, 3 * PART);
  const first = await board.upload(largest);
  await assert.rejects(board.upload(largest), { code: 413, reason: "files_full" });
  await board.deleteFile(first);
  await board.upload(largest);
  await hasParts(hub, 3);
});

test("a byte quota slows an upload down, and does not fail it", async (t) => {
  const [hub, url] = [await hubWith(t, { quotas: { bytes: { limit: 4 * PART, seconds: 1 } } }), unique()];
  const alice = client(t, hub, "alice");
  const board = await alice.create(url);
  const throttled = alice.once("throttled");
  for (const file of [await postFile(filesOf(hub, url, "alice"), PHOTO), await board.upload(PHOTO)]) assert.equal(await digestOf(await board.download(file)), digest(PHOTO));
  assert.equal((await throttled).reason, "quota_bytes");
});

test("an interrupted upload leaves nothing", async (t) => {
  const [hub, url] = [await hubWith(t), unique()];
  const alice = client(t, hub, "alice", offlineSyncer);
  await alice.goOnline();
  const board = await alice.create(url);

  const controller = new AbortController();
  await assert.rejects(board.upload(PHOTO, { signal: controller.signal, onProgress: () => controller.abort() }), { name: "AbortError" });
  await hasParts(hub, 0);
  await assert.rejects(board.upload(PHOTO, { onProgress: () => void alice.goOffline() }), { code: 503, reason: "offline" });
  await hasParts(hub, 0);
  for (const call of [board.upload(PHOTO), board.download("0f"), board.files()]) await assert.rejects(call, { reason: "offline" });

  for (const interrupt of [(socket) => socket.destroy(), (socket) => socket.end()]) {
    const socket = await beginUpload(hub, url, 2 * PHOTO.length, PHOTO);
    await hasParts(hub, 5);
    interrupt(socket);
    await hasParts(hub, 0);
  }

  await beginUpload(hub, url, 2 * PHOTO.length, PHOTO);
  await hasParts(hub, 5);
  await hub.stop("SIGKILL");
  await hasParts(await hubWith(t, {}, { data: hub.data }), 0);
});

test("an object that was created offline takes a file once it is connected", async (t) => {
  const alice = client(t, await hubWith(t), "alice", offlineSyncer, fileStorage(join(temporaryDirectory(), "alice")));
  const board = await alice.create(unique());
  const uploaded = new Promise((resolve) => alice.on("state", ({ state }) => state === "connected" && resolve(board.upload(PHOTO))));
  await alice.goOnline();
  assert.equal((await uploaded).size, PHOTO.length);
});

test("files outlast compaction, a revert and a backup, and go with their object", async (t) => {
  const [hub, url] = [await hubWith(t, { history: ["**"] }), unique()];
  const alice = client(t, hub, "alice");
  const board = await alice.create(url);
  for (const photo of [await board.upload(PHOTO), null]) {
    board.value.photo = photo;
    await board.flush();
  }
  const { last } = await alice.history(url);
  await alice.compact(url);
  await alice.revert(url, last - 1);
  const photo = await alice.read(url, "/photo");

  const [{ ok }, backup, data] = [asking(hub), join(temporaryDirectory(), "backup.db"), temporaryDirectory()];
  assert.match(await ok(["backup", backup, "--data", hub.data]), /^backed up 1 object /);
  await ok(["restore", backup, "--data", data]);
  assert.equal(await digestOf(await filesOf(await hubWith(t, {}, { data }), url, "bob")("GET", photo.file)), digest(PHOTO));
  assert.match(await ok(["check", backup]), /^ok: 1 object /);
  sql(backup, `DELETE ${PART_ROWS} AND length(bytes) = 123`);
  const checked = await run(["check", backup]);
  assert.equal(checked.status, 1);
  assert.match(checked.stdout, new RegExp(`damaged: ${url}: a part of a file .*${photo.file}/5`));

  await alice.delete(url);
  await hasParts(hub, 0);
  await assert.rejects((await alice.create(url)).download(photo), { reason: "no_file" });
});

test("no acknowledged file is lost when the hub is killed", async (t) => {
  let hub = await hubWith(t);
  const url = unique();
  const alice = client(t, hub, "alice");
  const [board, send] = [await alice.create(url), filesOf(hub, url, "alice")];
  const chance = seededChance();
  const uploader = new Uploader([(bytes) => board.upload(bytes), (bytes) => postFile(send, bytes)]);
  try {
    for (let kill = 0; kill < KILLS; kill++) {
      const before = uploader.stored.size;
      await until(() => uploader.stored.size > before + 3, "further uploads");
      await sleep(chance.below(50));
      await hub.stop("SIGKILL");
      hub = await hubWith(t, {}, { data: hub.data, port: hub.port });
      alice.reconnect();
    }
  } finally {
    await uploader.stop();
  }
  await uploader.verify(send);
  await until(() => alice.state === "connected", "a connection");
  await hasParts(hub, (await board.files()).reduce((sum, { size }) => sum + Math.ceil(size / PART), 0));
  t.diagnostic(`${uploader.stored.size} files in ${KILLS} kills`);
});
