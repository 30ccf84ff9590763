// A database of `sqliteStorage` that f2090e4c wrote opens whole. data/sqlite has it, and the database of its hub.
//
// Bob has a stored and a kept list, a kept file, and a rejected edit, file and deletion. Offline, he attached a photo of two parts,
// created and deleted an object, and edited a kept copy and a board. Carol uses the same database, and has an unsent edit of that
// board. Alice has edited it on the hub meanwhile.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { gunzipSync } from "node:zlib";
import { Counter } from "@syncline/client";
import { sqliteStorage } from "@syncline/client/sqlite-storage";
import { WebSocket } from "ws";
import { SqliteProcess } from "../../e2e/support/sqlite_process.mjs";
import { startHub, syncer, temporaryDirectory, within } from "../../e2e/support/support.mjs";
import { becomes } from "../../support/until.mjs";

const AT = "comm://example.org/";
const PHOTO = Array.from({ length: 300 }, (_, line) => String(line).padEnd(1000, ".")).join("");
const REPORTS = [
  ["deletion", "guarded", "denied"],
  ["edit", "locked", "denied"],
  ["file", "locked", "denied"],
];

/** Returns a new directory with data/sqlite/NAME.db.gz as syncline.db. */
function unpack(name) {
  const directory = temporaryDirectory();
  writeFileSync(join(directory, "syncline.db"), gunzipSync(readFileSync(new URL(`data/sqlite/${name}.db.gz`, import.meta.url))));
  return directory;
}

/** A WebSocket that never connects. */
class Offline {
  constructor() {
    setTimeout(() => this.onclose?.({ code: 1006 }));
  }
  close() {}
}

/** Returns a WebSocket class that leads to `hub`, which the storage knows as hub.invalid. */
const socketTo = (hub) =>
  class extends WebSocket {
    constructor(url, ...rest) {
      super(hub.url + new URL(url).pathname, ...rest);
    }
  };

/** Returns a function that opens a copy of the stored database as a user, runs `body` with that syncer, and closes both. */
function storedDevice(library) {
  const path = join(unpack("device"), "syncline.db");
  return async (name, WebSocket, body) => {
    const database = new SqliteProcess(path);
    const user = syncer({ url: "ws://hub.invalid" }, name, { edition: 1, WebSocket, storage: sqliteStorage(database.libraries[library]) });
    user.on("rejected", () => {});
    try {
      await within(body(user), `end of ${name}'s session`, 120_000);
    } finally {
      await user.close();
      await database.kill();
    }
  };
}

const nameOf = (url) => url.slice(AT.length);
const titles = (list) => list.entries.map(({ value }) => value.title);
const text = async (object, file) => (await object.download(file)).text();
const reports = async (user) => (await user.rejected()).map(({ kind, url, error }) => [kind, nameOf(url), error.reason]).sort();
const openIssues = (user) => user.watchList(`${AT}issues/*`, { only: ["/title"], where: { "/state": "open" }, order: ["/title"], keep: true });

async function board(user) {
  const object = await user.subscribe(`${AT}board`);
  return { ...object.toJSON(), votes: new Counter(object.value, "votes").value };
}

for (const library of ["expo-sqlite", "op-sqlite"]) {
  test(`offline, ${library} has the copies, unsent and rejected edits, files and lists`, async () => {
    const as = storedDevice(library);
    await as("bob", Offline, async (bob) => {
      const names = ["album", "board", "guarded", "issues/1", "issues/2", "issues/4", "locked"];
      assert.deepEqual((await bob.objects()).map(nameOf), names);
      await becomes(() => ({ ...bob.syncStatus }), { unsent: 5, rejected: 3 });
      assert.deepEqual(await reports(bob), REPORTS);
      assert.deepEqual(await board(bob), { title: "Plan B", notes: "Buy oak timber", cards: [{ id: "a", note: "saw" }, { id: "c" }], votes: 3 });
      assert.deepEqual((await bob.subscribe(`${AT}issues/2`)).toJSON(), { title: "Fence", state: "open" });
      await assert.rejects(bob.subscribe(`${AT}trash`), { code: 410 });

      const issues = await openIssues(bob);
      await becomes(() => [titles(issues), issues.confirmed], [["Attic", "Fence", "Gutter"], false]);
      const notes = await bob.watchList(`${AT}notes/*`, { only: ["/title"], order: ["-/title"], count: true, limit: 2 });
      await becomes(() => [titles(notes), notes.more, notes.total], [["C", "B"], true, 3]);

      const album = await bob.subscribe(`${AT}album`);
      assert.equal(await text(album, album.value.manual), "read me");
      assert.ok((await text(album, album.value.photo)) === PHOTO, "the photo differs");
      const file = (await bob.rejected()).find(({ kind }) => kind === "file");
      assert.equal(await (await bob.rejectedFile(file)).text(), "no entry");
    });
    await as("carol", Offline, async (carol) => {
      assert.deepEqual([(await carol.objects()).map(nameOf), await reports(carol)], [["board"], []]);
      assert.deepEqual(await board(carol), { title: "Plan", notes: "Buy timber", cards: [{ id: "a" }, { id: "b" }], votes: 11 });
    });
  });
}

test("the hub gets the unsent work once, and the rejected edits can be resumed", async (t) => {
  const hub = await startHub({ data: unpack("hub") });
  const alice = syncer(hub, "alice", { edition: 1 });
  t.after(async () => {
    await alice.close();
    await hub.stop();
  });
  const as = storedDevice("expo-sqlite");
  const Online = socketTo(hub);
  const merged = { title: "Plan B", notes: "Buy oak timber today", cards: [{ id: "a", note: "saw", due: 5 }, { id: "c" }] };

  // Bob's syncer must not send Carol's 10 votes, and his second session must send nothing again.
  for (const [name, votes] of [["bob", 103], ["bob", 103], ["carol", 113]]) {
    await as(name, Online, async (user) => {
      await user.flush();
      await becomes(() => ({ ...user.syncStatus }), { unsent: 0, rejected: name === "bob" ? 3 : 0 });
    });
    await alice.ping();
    await becomes(() => board(alice), { ...merged, votes });
  }
  assert.deepEqual(await Promise.all(["issues/1", "issues/4", "guarded"].map((name) => alice.read(AT + name, "/title"))), ["Attic", "Gutter", "Plan"]);
  await assert.rejects(alice.read(`${AT}trash`), { code: 410 });
  const album = await alice.subscribe(`${AT}album`);
  assert.deepEqual([album.value.photo.type, (await album.files()).length], ["image/jpeg", 2]);
  assert.ok((await text(album, album.value.photo)) === PHOTO, "the photo differs");

  await alice.setMember(`${AT}locked`, "hyperty://example.org/bob", "editor");
  await as("bob", Online, async (bob) => {
    const issues = await openIssues(bob);
    await becomes(() => [titles(issues), issues.confirmed, issues.kept], [["Attic", "Barn", "Fence", "Gutter"], true, 4]);
    const locked = await bob.subscribe(`${AT}locked`);
    await becomes(() => locked.mayWrite, "all");
    for (const edit of await bob.rejected()) await (edit.kind === "deletion" ? bob.discard(edit) : bob.resume(edit));
    await bob.flush();
    assert.deepEqual(await reports(bob), []);
  });
  const locked = await alice.subscribe(`${AT}locked`);
  assert.deepEqual(locked.toJSON(), { notes: "Dig deep" });
  assert.deepEqual(await Promise.all((await locked.files()).map((file) => text(locked, file))), ["no entry"]);
});
