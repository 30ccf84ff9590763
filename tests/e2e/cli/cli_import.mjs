// `syncline import --from`: the documents of another Yjs server.
import { window } from "../../editors/dom.mjs"; // first: editors look for a page when they are loaded
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { copyFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import process from "node:process";
import test from "node:test";
import { fileURLToPath } from "node:url";
import * as Y from "yjs";
import { tiptap } from "../../editors/tiptap.mjs";
import { until } from "../../support/until.mjs";
import { hocuspocus, slowLink, tokenIssuer } from "../support/providers.mjs";
import { as, asking, command, run, Running, startHub, temporaryDirectory } from "../support/support.mjs";

const fixture = (name) => fileURLToPath(new URL(`../fixtures/${name}`, import.meta.url));
const FIXTURE = fixture("hocuspocus.sqlite");
const hub = await startHub({ more: ["--threads", "2"] });
const { ok, fails, json } = asking(hub);
test.after(async () => {
  window.close();
  assert.equal((await hub.stop()).status, 0, hub.stderr);
});

function docWith(text) {
  const doc = new Y.Doc();
  doc.getText("body").insert(0, text);
  return doc;
}
const stateWith = (text) => Y.encodeStateAsUpdate(docWith(text));
const bodyOf = (room) => json(["get", room, "--root", "body"]);

function directoryWith(files) {
  const directory = temporaryDirectory();
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), content);
  }
  return directory;
}

test("a Hocuspocus database becomes rooms that Tiptap opens and edits, with tokens", async (t) => {
  const { keyFile, tokenOf } = tokenIssuer();
  const guarded = await startHub({ more: ["--auth", keyFile] });
  t.after(() => guarded.stop());
  const env = { ...guarded.env, SYNCLINE_TOKEN: tokenOf("admin") };
  const args = ["import", "--from", "hocuspocus-sqlite", FIXTURE];
  await asking(guarded).fails(args, /SYNCLINE_TOKEN/);
  const bytes = readFileSync(FIXTURE);
  assert.equal(await asking({ env }).ok(args), "5 documents: 5 created, 0 merged, 0 unchanged, 0 failed");
  assert.deepEqual(readFileSync(FIXTURE), bytes);

  for (const [name, html] of [
    ["docs/Meeting notes 2026", "<p>First line<br>second line</p><pre><code>a &lt; b</code></pre>"],
    ["docs/Übersicht 日本語 🎉", "<p>Grüße 👋</p>"],
    ["50% done?", "<p>Half</p>"],
  ]) {
    const provider = hocuspocus(t, guarded.url, name, { token: tokenOf("bob") });
    await until(() => provider.isSynced, "the first sync");
    const editor = tiptap(provider.doc);
    t.after(() => editor.destroy());
    assert.equal(editor.getHTML(), html);
    editor.commands.insertContentAt(1, "Edited ");
    await until(() => !provider.hasUnsyncedChanges, "an acknowledgement");
  }
  assert.equal(await asking({ env }).ok(args), "5 documents: 0 created, 0 merged, 5 unchanged, 0 failed");
  assert.equal(await asking({ env }).ok(["get", "50% done?", "--as", "xml"]), "<paragraph>Edited Half</paragraph>");
});

test("rows in the write-ahead log count, and damaged ones are reported", async () => {
  const file = join(temporaryDirectory(), "db.sqlite");
  for (const suffix of ["", "-wal"]) copyFileSync(fixture(`running.sqlite${suffix}`), file + suffix);
  const { status, stdout, stderr } = await run(["import", "--from", "hocuspocus-sqlite", file], hub.env);
  assert.equal(status, 1);
  assert.equal(stdout, "6 documents: 5 created, 0 merged, 0 unchanged, 1 failed");
  assert.match(stderr, /^syncline: cannot import "welcome": it is not a valid Yjs update.*\n$/);
  assert.equal(await bodyOf("late"), "in the log");
});

test("a directory's files become rooms, and a later run merges what changed", async () => {
  const [plan, notes] = [docWith("one two"), docWith("format 2")];
  const directory = directoryWith({
    "team a/plan.yjs": Y.encodeStateAsUpdate(plan),
    "v1.2": Y.encodeStateAsUpdateV2(notes),
    "empty.bin": Y.encodeStateAsUpdateV2(new Y.Doc()),
    ".git/config": "hidden",
  });
  const args = ["import", "--from", "directory", directory];
  const first = await run(args, hub.env);
  assert.equal(first.stdout.trim(), "3 documents: 3 created, 0 merged, 0 unchanged, 0 failed");
  assert.match(first.stderr, /skipped ".git\/config": it is hidden/);
  rmSync(join(directory, ".git"), { recursive: true });
  assert.deepEqual([await bodyOf("team a/plan"), await bodyOf("v1.2")], ["one two", "format 2"]);
  plan.getText("body").delete(0, 4);
  writeFileSync(join(directory, "team a/plan.yjs"), Y.encodeStateAsUpdate(plan));
  assert.equal(await ok(args), "3 documents: 0 created, 1 merged, 2 unchanged, 0 failed");
  assert.equal(await bodyOf("team a/plan"), "two");

  await ok(["compact", "v1.2"]);
  const again = await run(args, hub.env);
  assert.match(again.stderr, /cannot import "v1.2": .*compacted/);
  assert.equal(await bodyOf("v1.2"), "format 2");
});

test("each document that fails is named, and the others arrive", async () => {
  await ok(["create", "locked", ...as("alice")]);
  const gappy = docWith("seen");
  const other = docWith("missed");
  const missed = Y.encodeStateVector(other);
  other.getText("body").insert(0, "pending");
  Y.applyUpdate(gappy, Y.encodeStateAsUpdate(other, missed));
  const directory = directoryWith({
    "zeros.yjs": Buffer.alloc(4096),
    "nothing.yjs": "",
    "locked.yjs": stateWith("x"),
    "gappy.yjs": Y.encodeStateAsUpdate(gappy),
    "good.yjs": stateWith("good"),
  });
  const args = ["import", "--from", "directory", directory, "--access", "private", ...as("bob")];
  const { status, stdout, stderr } = await run(args, hub.env);
  assert.equal(status, 1);
  assert.equal(stdout, "5 documents: 2 created, 0 merged, 0 unchanged, 3 failed");
  for (const name of ["zeros", "nothing", "locked"]) assert.ok(stderr.includes(`cannot import "${name}"`), stderr);
  assert.match(stderr, /warning: "gappy": changes that depend on a missing update/);
  assert.equal((await json(["info", "good", "--json", ...as("bob")])).access, "private");
});

test("two files that give one room name are both rejected", async () => {
  const directory = directoryWith({ "same.yjs": stateWith("one"), "same.bin": stateWith("two") });
  const { status, stdout, stderr } = await run(["import", "--from", "directory", directory], hub.env);
  assert.deepEqual([status, stdout], [1, "2 documents: 0 created, 0 merged, 0 unchanged, 2 failed"]);
  assert.match(stderr, /same.bin and another file give this room name/);
});

test("a private document is not merged into a room that an editor has opened for all", async (t) => {
  const editor = hocuspocus(t, hub.url, "early");
  await until(() => editor.isSynced, "the first sync");
  const args = ["import", "--from", "directory", directoryWith({ "early.yjs": stateWith("secret") })];
  assert.match(await ok([...args, "--access", "private"]), / 1 created/);
  await until(() => editor.closes.length > 0, "the end of the editor's connection");
  assert.equal(JSON.parse(await ok(["info", "early", "--json"])).access, "private");

  hocuspocus(t, hub.url, "written").doc.getText("note").insert(0, "public");
  await until(async () => (await ok(["ls", "written"])).includes("written"), "the editor's write");
  const written = ["import", "--from", "directory", directoryWith({ "written.yjs": stateWith("secret") })];
  const { status, stderr } = await run([...written, "--access", "private"], hub.env);
  assert.equal(status, 1);
  assert.match(stderr, /cannot import "written": .* is a Yjs room that is open to all/);
  assert.match(await ok(written), / 1 merged/);
});

test("a repeated import sends only what is new", async (t) => {
  const config = join(directoryWith({ "hub.json": '{"quotas": {"bytes": {"limit": 30000, "seconds": 3600}}}' }), "hub.json");
  const limited = await startHub({ more: ["--config", config] });
  t.after(() => limited.stop());
  const doc = docWith("x".repeat(20_000));
  for (let round = 0; round < 4; round++) {
    doc.getText("body").insert(20_000 + round, "y");
    await asking(limited).ok(["import", "--from", "directory", directoryWith({ long: Y.encodeStateAsUpdate(doc) })]);
  }
  assert.match(await asking(limited).json(["get", "long", "--root", "body"]), /xyyyy$/);
});

test("an interrupted import resumes", async (t) => {
  const names = Array.from({ length: 300 }, (_, i) => `many/${i}`);
  const directory = directoryWith(Object.fromEntries(names.map((name) => [name, stateWith(name)])));
  const args = ["import", "--from", "directory", directory];
  const first = new Running(args, { SYNCLINE_HUB: await slowLink(t, hub, () => 100) });
  const listed = async () => (await (await fetch(`http://127.0.0.1:${hub.port}/api/v1/objects?glob=many/*`)).json()).objects.length;
  await until(async () => (await listed()) > 0, "the first documents");
  await first.stop("SIGKILL");
  const [, created, unchanged] = /^300 documents: (\d+) created, 0 merged, (\d+) unchanged, 0 failed$/.exec(await ok(args));
  assert.ok(created > 0 && unchanged > 0);
  assert.equal(await listed(), 300);
  assert.equal(await bodyOf("many/299"), "many/299");
});

test("an import waits at the hub's quota", async (t) => {
  const config = join(directoryWith({ "hub.json": '{"quotas": {"creates": {"limit": 3, "seconds": 2}}}' }), "hub.json");
  const limited = await startHub({ more: ["--config", config] });
  t.after(() => limited.stop());
  const { status, stdout, stderr } = await run(["import", "--from", "hocuspocus-sqlite", FIXTURE], limited.env);
  assert.equal(status, 0, stderr);
  assert.match(stdout, / 5 created/);
  assert.match(stderr, /^syncline: slowing down: .*creates.*\n$/);
});

test("a terminal shows a progress bar", () => {
  const line = `'${command}' import --from directory '${directoryWith({ "shown.yjs": stateWith("x") })}'`;
  const env = { ...process.env, ...hub.env, TERM: "xterm" };
  const { stdout } = spawnSync("script", ["-qec", line, "/dev/null"], { env, encoding: "utf8" });
  assert.match(stdout, /\[-+\] 0\/1 documents.*1 document: 1 created/s);
});

test("a wrong source fails before anything is sent", async () => {
  const directory = directoryWith({ text: "not a database, but long enough to have a header" });
  await fails(["import", "--from", "hocuspocus-sqlite", join(directory, "text")], /as a Hocuspocus database: file is not a database\n/);
  await fails(["import", "--from", "hocuspocus-sqlite", join(directory, "missing")], /unable to open/);
  await fails(["import", "--from", "directory", join(directory, "missing")], /cannot list .*No such file/);
  assert.equal((await run(["import", "--from", "leveldb", directory])).status, 2);
  assert.equal((await run(["import", "--from", "directory", "room", directory])).status, 2);
});

test("a repeated import stays with a room that has the file's literal name", async () => {
  const doc = docWith("first");
  await ok(["import", "--from", "directory", directoryWith({ "old%20name.yjs": Y.encodeStateAsUpdate(doc) }), "--literal-names"]);
  doc.getText("body").insert(5, ", second");
  await ok(["import", "--from", "directory", directoryWith({ "old%20name.yjs": Y.encodeStateAsUpdate(doc) })]);
  assert.equal(await bodyOf("old%20name"), "first, second");
  await fails(["get", "old name"], /old%20name/);
});
