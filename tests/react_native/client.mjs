// The JavaScript client in Hermes. README.md explains the set-up.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import test from "node:test";
import { isDeepStrictEqual } from "node:util";
import { Syncer } from "@syncline/client";
import { WebSocket } from "ws";
import { tokenIssuer } from "../e2e/support/providers.mjs";
import { startHub, syncer, temporaryDirectory, unique } from "../e2e/support/support.mjs";
import { becomes, until } from "../support/until.mjs";
import { Phone } from "./phone.mjs";
import { bundle, compile, makeProject } from "./project.mjs";

if (process.platform !== "linux" || process.arch !== "x64" || process.versions.node.localeCompare("20.19", "en", { numeric: true }) < 0) {
  console.error("skipped: Hermes needs Linux on x86-64, and Metro needs Node 20.19 or later");
  process.exit(77);
}

const { keyFile, tokenOf } = tokenIssuer();
const project = await makeProject(tokenOf("ann", "writer", 3600));
const runnable = await bundle(project, "default");
const hub = await startHub({ more: ["--auth", keyFile] });
const bob = new Syncer({ url: hub.url, token: tokenOf("bob", "writer", 3600), WebSocket, strictLists: false });
test.after(() => Promise.all([bob.close(), hub.stop()]));

const newDatabase = () => join(temporaryDirectory(), "syncline.db");
const bytesOf = (size) => Buffer.from(new Uint8Array(size).map((_, at) => at % 251));
const fetched = async (url) => Buffer.from(await (await fetch(url)).arrayBuffer());
const reaches = (object, expected) => becomes(() => object.toJSON(), expected);

function newPhone(t, options) {
  const phone = new Phone({ bundle: runnable, database: newDatabase(), hub, ...options });
  t.after(() => phone.kill());
  return phone;
}

async function start(t, options, url = hub.url) {
  const phone = newPhone(t, options);
  await phone.do("start", { url, token: tokenOf("ann") });
  return phone;
}

/** Returns Bob's new object, and Ann's phone that has it open. */
async function share(t, initial, options) {
  const his = await bob.create(unique(), initial, { access: "open" });
  const phone = await start(t, options);
  await phone.do("open", his.url);
  return [his, phone];
}

test("React Native's compiler takes the bundle of a real app", async () => {
  const path = await bundle(project, "hermes-stable");
  assert.notEqual(readFileSync(path, "utf8"), readFileSync(runnable, "utf8"));
  assert.ok((await compile(path)).length > 100_000);
});

test("the guide's app edits offline, restarts, and replaces a dead socket", async (t) => {
  const [laptop, database] = [syncer(hub, "ann", { token: tokenOf("ann") }), newDatabase()];
  t.after(() => laptop.close());
  async function add(phone, name) {
    await phone.do("type", name);
    await phone.shows("typed", name);
    await phone.do("submit");
  }
  const first = newPhone(t, { database, isOnline: false });
  assert.deepEqual(await first.do("lacks"), ["Buffer", "crypto", "document", "TextDecoder"]);
  await first.do("showApp");
  await first.shows("texts", ["Waiting to be sent"]);
  await add(first, "Käse 🧀");
  await first.do("call", "save");
  await first.kill();

  const phone = newPhone(t, { database });
  await phone.do("showApp");
  await phone.shows("texts", ["☐ Käse 🧀", "Saved"]);
  const his = await laptop.subscribe("shopping");
  his.value.items.push({ name: "eggs", done: false });
  await phone.shows("texts", ["☐ Käse 🧀", "☐ eggs", "Saved"]);

  phone.sleepAndWake();
  await phone.do("press", "☐ eggs");
  await reaches(his, { items: [{ name: "Käse 🧀", done: false }, { name: "eggs", done: true }] });
  await laptop.delete("shopping");
  await until(async () => /deleted/.test(await phone.do("texts")), "the error");
});

test("a rejected edit is undone, reported and resumed", async (t) => {
  const initial = { tags: ["red", "blue"], cards: [{ done: false }] };
  const [his, phone] = await share(t, initial);
  await phone.setOnline(false);
  await phone.do("edit", "tick", 0);
  await phone.do("edit", "shift", "tags");
  await bob.setAccess(his.url, "owner");
  his.value.title = "Final";
  await phone.setOnline(true);
  await phone.shows("value", { ...initial, title: "Final" });
  await phone.shows("state", { state: "connected", unsent: 0, rejected: 1 });

  await bob.setAccess(his.url, "open");
  await until(() => phone.do("resume").then(() => true, ({ code }) => code !== 403 && assert.fail(code)), "the right");
  await reaches(his, { tags: ["blue"], cards: [{ done: true }], title: "Final" });
  await phone.do("undo");
  await reaches(his, { ...initial, title: "Final" });
});

test("an edit that a move has overtaken is reported", async (t) => {
  const [his, phone] = await share(t, { cards: [{ id: 1, done: false }, { id: 2, done: false }] });
  await phone.setOnline(false);
  await phone.do("edit", "tick", 0);
  his.value.cards.push(...his.value.cards.splice(0, 1));
  await his.flush();
  await phone.setOnline(true);
  await phone.shows("rejections", ["moved_meanwhile"]);
  await phone.do("resume");
  await reaches(his, { cards: [{ id: 2, done: false }, { id: 1, done: true }] });
});

test("files are uploaded, attached offline, and shown through links", async (t) => {
  const [database, size] = [newDatabase(), 300_000];
  const [his, first] = await share(t, {}, { database });
  const uploaded = await first.do("upload", size);
  assert.deepEqual(await fetched(await first.do("fileUrl", uploaded)), bytesOf(size));
  await assert.rejects(first.do("download", uploaded), { code: 400, message: /fileUrl/ });
  await assert.rejects(first.do("uploadBlob"), { code: 400, message: "a file must be an ArrayBuffer or a typed array" });
  await assert.rejects(first.do("cancelUpload", size), { name: "AbortError" });
  await first.setOnline(false);
  await assert.rejects(first.do("upload", 1), { code: 503, reason: "offline" });
  await first.do("takePhoto", size);
  await first.do("call", "save");
  await first.kill();

  const phone = await start(t, { database, isOnline: false });
  await phone.do("open", his.url);
  await phone.do("showPhoto");
  const local = `data:image/jpeg;base64,${bytesOf(size).toString("base64")}`;
  await until(async () => (await phone.do("photo")) === local, "the photo");
  await phone.setOnline(true);
  await phone.do("call", "flush");
  const { photo } = await bob.read(his.url);
  assert.deepEqual(Buffer.from(await (await his.download(photo)).arrayBuffer()), bytesOf(size));
  await phone.setOnline(false);
  assert.equal(await phone.do("fileUrl", photo), local);

  await phone.do("takePhoto", 10);
  await bob.delete(his.url);
  await phone.setOnline(true);
  await phone.shows("state", { state: "connected", unsent: 0, rejected: 2 });
  await assert.rejects(phone.do("rejectedFile", "rejectedFile"), { code: 400, message: /rejectedFileUrl/ });
  assert.deepEqual(await fetched(await phone.do("rejectedFile", "rejectedFileUrl")), bytesOf(10));
});

test("queries fold and sort as the hub does", async (t) => {
  const { folding, order: orders } = JSON.parse(readFileSync("tests/unit/query/vectors.json", "utf8"));
  const phone = newPhone(t);
  assert.deepEqual(await phone.do("folded", folding.map(([text]) => text)), folding.map(([, folded]) => folded));
  for (const { order, entries, expected } of orders) assert.equal((await phone.do("sorted", order, entries)).join(" "), expected);
});

test("a kept list opens offline, with the user's own work in the hub's order", async (t) => {
  const [folder, database] = [unique(), newDatabase()];
  for (const title of ["zebra", "Éclair", "apple"]) await bob.create(`${folder}/${title}`, { title }, { access: "open" });
  const watch = (phone) => phone.do("watch", `${folder}/*`, { only: ["/title"], order: ["/title"], keep: true });
  const first = await start(t, { database });
  await watch(first);
  await first.shows("entries", { titles: ["apple", "Éclair", "zebra"], kept: 3, confirmed: true });
  await first.do("call", "close");
  await first.kill();

  const phone = await start(t, { database, isOnline: false });
  await watch(phone);
  await phone.do("open", `${folder}/new`, { initial: { title: "Fig" }, access: "open" });
  await phone.do("open", `${folder}/zebra`);
  await phone.do("edit", "set", "title", "Ähre");
  const titles = ["Ähre", "apple", "Éclair", "Fig"];
  await until(async () => isDeepStrictEqual((await phone.do("entries")).titles, titles), "the own work");
  await phone.setOnline(true);
  await phone.do("call", "flush");
  assert.deepEqual((await bob.readList(`${folder}/*`, { only: ["/title"], order: ["/title"] })).entries.map(({ value }) => value.title), titles);
  await phone.do("call", "signOut");
});

test("two hubs have separate parts of one storage", async (t) => {
  const other = await startHub({ more: ["--auth", keyFile] });
  t.after(() => other.stop());
  const [his, phone] = await share(t, { title: "First" });
  await phone.do("call", "close");
  await phone.do("start", { url: other.url, token: tokenOf("ann") });
  await assert.rejects(phone.do("open", his.url), { code: 404 });
  await phone.do("call", "close");
  phone.isOnline = false;
  await phone.do("start", { url: `${hub.url}/sync`, token: tokenOf("ann") });
  await phone.do("open", his.url);
  assert.deepEqual(await phone.do("value"), { title: "First" });
});

test("a kill while it saves loses no saved edit, and doubles none", async (t) => {
  const [database, saved] = [newDatabase(), []];
  let [his, phone] = await share(t, { items: [] }, { database });
  await phone.do("call", "save");
  for (let round = 0; round < 4; round++) {
    const before = saved.length;
    phone.on("saved", ({ item }) => saved.push(item));
    await phone.do("keepSaving", `round ${round}, item `);
    await until(() => saved.length > before + 5, "saved edits");
    await phone.kill();
    phone = await start(t, { database, isOnline: round % 2 === 1 });
    await phone.do("open", his.url);
  }
  await phone.do("call", "flush");
  const { items } = await bob.read(his.url);
  assert.deepEqual(items.filter((item) => saved.includes(item)), saved);
});
