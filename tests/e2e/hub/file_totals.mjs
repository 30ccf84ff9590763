// What operators see of files: `info`, the metrics, the warning of `export`, and `files --unused`.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import * as Y from "yjs";
import { until } from "../../support/until.mjs";
import { filesOf, postFile } from "../support/files_support.mjs";
import { metric } from "../support/rest_client.mjs";
import { as, asking, killChildren, run, startHub, syncer, temporaryDirectory } from "../support/support.mjs";

const config = join(temporaryDirectory(), "hub.json");
writeFileSync(config, JSON.stringify({ history: ["all/*", { objects: "few/*", keep_versions: 3 }] }));
const hub = await startHub({ more: ["--config", config] });
const ann = syncer(hub, "ann");
test.after(async () => {
  await ann.close();
  killChildren();
});

const upload = (board, count) => Promise.all(Array.from({ length: count }, async () => (await board.upload(new Uint8Array(5))).file));
const search = (board, ...more) => run(["files", board.url, "--unused", "--json", ...more, ...as("ann")], hub.env);
async function assertUnused(board, files) {
  await board.flush();
  const { status, stdout, stderr } = await search(board, "--older-than", "0");
  assert.equal(status, 0, stderr);
  assert.deepEqual(stdout.split("\n").filter(Boolean).map((line) => JSON.parse(line).file), [...files].sort());
  assert.match(stderr, /nothing was deleted.*cannot see other objects/);
  return stderr;
}

test("the totals follow uploads, a restart and deletions", async () => {
  let own = await startHub({ more: ["--threads", "3"] });
  const metricsAre = (files, bytes) => until(async () => (await metric(own, "files")) === files && (await metric(own, "file_bytes")) === bytes, "the metrics");
  for (const name of ["a", "b"]) await asking(own).ok(["create", name, ...as("ann")]);
  await metricsAre(0, 0);
  await asking(own).ok(["export", "a"]);
  const [{ file }] = await Promise.all([["a", "1"], ["a", "22"], ["b", "4444"]].map(([name, body]) => postFile(filesOf(own, name, "ann"), body)));
  await own.stop("SIGKILL");
  own = await startHub({ data: own.data });
  const { ok } = asking(own);
  await metricsAre(3, 7);
  assert.match(await ok(["info", "a"]), /^files +2\nfile bytes +3$/m);
  for (const output of [[], ["-o", join(temporaryDirectory(), "a.yjs")]])
    assert.match((await run(["export", "a", ...output], own.env)).stderr, /warning.*leaves out 2 files \(3 bytes\)/);
  await ok(["files", "a", "--delete", file, ...as("ann")]);
  await ok(["delete", "b", ...as("ann")]);
  assert.match(await ok(["info", "a"]), /^files +1\nfile bytes +2$/m);
  await metricsAre(1, 2);
});

test("a reader of a part learns nothing about files", async () => {
  const rules = [{ effect: "allow", actions: ["read", "subscribe", "write", "administer"], who: "*" }, { effect: "deny", actions: ["read"], who: "hyperty://example.org/bob", path: "/secret" }];
  const board = await ann.create("all/hiding", { title: "Plan" }, { access: { rules } });
  const seen = () => Promise.all([["info", "--json"], ["export"], ["files", "--unused"]].map((args) => run([...args, board.url, ...as("bob")], hub.env)));
  const [info, exported, listed] = await seen();
  await upload(board, 2);
  assert.deepEqual(await seen(), [info, exported, listed]);
  assert.deepEqual([JSON.parse(info.stdout).files, exported.status, listed.status], [null, 0, 1]);
  assert.match(exported.stderr, /leaves out files, if the object has any/);
});

/** The ways to refer to a file. Each writes one or more versions, the last of which has the ID. */
const REFERENCES = [
  async (doc, file) => doc.getMap("data").set("photo", { file }),
  async (doc, file) => doc.getMap("byId").set(file, true),
  async (doc, file) => {
    const image = new Y.XmlElement("image");
    image.setAttribute("src", `/files/${file}?name=a`);
    doc.getXmlFragment("page").push([image]);
  },
  async (doc, file) => doc.getText("notes").insertEmbed(0, { image: file }),
  async (doc, file) => doc.getText("notes").insert(0, "plan", { link: file }),
  async (doc, file, flush) => {
    for (const piece of [`${file.slice(20)}😀`, file.slice(9, 20), `😀${file.slice(0, 9)}`]) await flush(doc.getText("notes").insert(0, piece, { size: piece.length }));
  },
  async (doc, file, flush) => {
    await flush(doc.getText("notes").insert(0, `${file.slice(0, 9)}--${file.slice(9)}`));
    doc.getText("notes").delete(9, 2);
  },
];

for (const hasHistory of [false, true]) {
  test(`an ID counts in every kind of root, ${hasHistory ? "and in past versions" : "until it is deleted"}`, async () => {
    const board = await ann.create(hasHistory ? "all/kinds" : "kinds", { title: "Plan" });
    const { doc } = board;
    const [unused, ...used] = await upload(board, REFERENCES.length + 1);
    for (const [i, refer] of REFERENCES.entries()) await refer(doc, used[i], () => board.flush());
    assert.equal(/history is off/.test(await assertUnused(board, [unused])), !hasHistory);
    for (const map of ["data", "byId"]) doc.getMap(map).clear();
    for (const list of [doc.getXmlFragment("page"), doc.getText("notes")]) list.delete(0, list.length);
    await assertUnused(board, hasHistory ? [unused] : [unused, ...used]);
    assert.equal((await board.files()).length, used.length + 1);
  });
}

test("named and archived versions keep a file, and expired ones do not", async () => {
  for (const name of ["few/board", "all/board"]) {
    const board = await ann.create(name, { title: "Plan" });
    const [expired, named, archived, recent, unused] = await upload(board, 5);
    const set = (value) => ann.edit(name, [{ op: "set", pointer: "/photo", value }]);
    await set(named);
    await ann.nameVersion(name, 2, "draft");
    await set(expired);
    await set(archived);
    await ann.compact(name);
    await set(recent);
    await set(null);
    await assertUnused(board, name === "few/board" ? [expired, unused] : [unused]);
  }
});

test("recent files are skipped, and wrong options are rejected", async () => {
  const board = await ann.create("recent");
  const [file] = await upload(board, 1);
  const { stdout, stderr } = await search(board);
  assert.equal(stdout, "");
  assert.match(stderr, /skipped 1 recent file;/);
  await until(async () => (await search(board, "--older-than", "1s")).stdout.includes(file), "the file to age");
  for (const wrong of [["--older-than", "soon"], ["--delete", file]]) assert.equal((await search(board, ...wrong)).status, 2);
});
