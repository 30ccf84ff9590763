// `backup --only` and `restore --only`, by what the URL has.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { until } from "../../../support/until.mjs";
import { digest, PART } from "../../support/files_support.mjs";
import { temporaryDirectory, within } from "../../support/support.mjs";
import { interrupt } from "./maintain.mjs";
import { FOLD_BYTES, identity, noise, tokenOf, urlOf } from "./site.mjs";

const IN_FILE = "the start of a file";
const TITLE = "Plan of the year";

/** Creates "board" with all that an object can have, and backs it up. */
async function furnish(site) {
  const { ann, bob } = site;
  await site.create("board", { title: TITLE }, { access: "members", schema: { required: ["title"] } });
  await site.setRole("board", "bob", "editor");
  await site.setRole("board", "vera", "viewer");
  await ann("POST", "board/kick", { identity: identity("kim") });
  await bob("PUT", "board/data/archived", noise(FOLD_BYTES));
  await ann("PUT", "board/history/2", { name: "draft" });
  await site.addSubdocument("board", "page");
  await bob("PUT", "board/data/recent", 1);
  const { file } = await bob("POST", "board/files", Buffer.concat([Buffer.from(IN_FILE), randomBytes(2 * PART)]));
  await ann("POST", "board/files", Buffer.from("small"));
  return { file, state: await site.stateOf("board"), backup: await site.backUp("--only", "board") };
}

async function spoil(site, { file }) {
  await site.ann("PUT", "board/schema", { schema: null });
  await site.ann("PUT", "board/data", { spoiled: true });
  await site.ann("PUT", "page/data/text", "spoiled");
  await site.ann("DELETE", `board/files/${file}`);
  await site.setRole("board", "vera", "editor");
  await site.ann("POST", "board/kick", { identity: identity("bob") });
  await site.ann("PUT", "board/access", "open");
}

/** Checks that "board" has `state`, also after a restart, and that its rights apply. */
async function expectRestored(site, state, { addsVersion = true } = {}) {
  const actual = await site.stateOf("board");
  const added = { ...actual.versions.at(-1), version: state.versions.at(-1).version + 1, content: state.content };
  assert.deepEqual(actual, { ...state, versions: addsVersion ? [...state.versions, added] : state.versions });
  assert.deepEqual(await site.bob("GET", "page/data"), { text: "first" });
  for (const room of ["board", "page"]) {
    await assert.rejects(site.user("eve")("GET", `${room}/data`), { code: 403 });
    await assert.rejects(site.user("vera")("PUT", `${room}/data/next`, 1), { code: 403 });
    await site.bob("PUT", `${room}/data/next`, 1);
  }
  await assert.rejects(site.bob("DELETE", "board/data/title"), { code: 422 });
  await site.bob("PUT", "board/data/archived", noise(FOLD_BYTES));
  const written = await site.stateOf("board");
  assert.deepEqual(written.versions.slice(0, -2), actual.versions);
  await site.restart();
  assert.deepEqual(await site.stateOf("board"), written);
  assert.deepEqual(await site.stores([IN_FILE]), [IN_FILE]);
}

async function expectNoOffer(site) {
  await site.bob("POST", "board/accept");
  const { owner, offered_to: offered } = await site.ann("GET", "board");
  assert.deepEqual([owner, offered], [identity("ann"), null]);
}

const interruptAt = (site, { backup }, isLast) => interrupt(site.hub, tokenOf("operator"), ["restore", backup, "--only", "board", "--replace", "--rights"], isLast);
const isCommit = ({ op }) => op === "restore_commit";
const isLargePart = ({ arguments: { key }, bytes }) => key?.startsWith("~files") && bytes.length > PART && !Buffer.from(bytes).includes(IN_FILE);

const overLiveObject = (compactions) => async (site) => {
  const saved = await furnish(site);
  await spoil(site, saved);
  for (let n = 0; n < compactions; n++) await site.ann("POST", "board/compact");
  const newer = await site.ann("POST", "board/files", Buffer.from("newer"));
  const [spoiled, { epoch }] = [await site.stateOf("board"), await site.ann("GET", "board")];
  await site.fails(["restore", saved.backup, "--only", "board"], 1, /local\/board: .*--replace/);
  assert.match(await site.ok("restore", saved.backup, "--only", "board", "--replace", "--rights", "--dry-run"), /board: would be replaced/);
  assert.deepEqual(await site.stateOf("board"), spoiled);

  assert.match(await site.replace(saved.backup), /board: replaced, with the backup's access, members, kicked, schema\n[^]*2 replaced/);
  assert.match(await site.replace(saved.backup), /2 unchanged/);
  assert.ok((await site.ann("GET", "board")).epoch > epoch);
  assert.equal(String(await site.ann("GET", `board/files/${newer.file}`)), "newer");
  await site.ann("DELETE", `board/files/${newer.file}`);
  await expectRestored(site, { ...saved.state, versions: spoiled.versions });
};

const overTombstone = (compactions) => async (site) => {
  const saved = await furnish(site);
  await spoil(site, saved);
  for (let n = 0; n < compactions; n++) await site.ann("POST", "board/compact");
  for (const room of ["page", "board"]) await site.ann("DELETE", room);
  assert.match(await site.ok("restore", saved.backup, "--only", "board"), /2 created/);
  await expectRestored(site, saved.state);
};

export const RESTORE_TESTS = {
  async "a repeat finishes a restore whose command and hubs were killed"(site) {
    const saved = await furnish(site);
    await site.ann("DELETE", "board");
    await interruptAt(site, saved, isLargePart);
    await assert.rejects(site.ann("GET", "board/data"), { code: 503, reason: "restoring" });
    await site.restart("SIGKILL");
    await until(() => site.ann("GET", "board").catch(({ reason }) => reason === "restoring"), "the placeholder");
    await assert.rejects(site.create("board"), { code: 503, reason: "restoring" });
    await interruptAt(site, saved, isCommit);
    await site.ok("check", await site.backUp());
    await site.ok("restore", saved.backup, "--only", "board");
    await expectRestored(site, saved.state);
  },

  async "an interrupted restore leaves a live object in use"(site) {
    const saved = await furnish(site);
    await spoil(site, saved);
    for (const isLast of [isLargePart, isCommit]) {
      await interruptAt(site, saved, isLast);
      await site.ann("PUT", "board/data/note", isLast.name);
      assert.deepEqual(await site.ann("GET", "board/data"), { spoiled: true, note: isLast.name });
      await site.ok("check", ...site.storage);
    }
    const versions = await site.versionsOf("board");
    await site.replace(saved.backup);
    await expectRestored(site, { ...saved.state, versions });
  },

  async "a repeat shows a file that an interrupted restore has stored"(site) {
    await site.create("board");
    const { file } = await site.ann("POST", "board/files", Buffer.from(IN_FILE));
    const saved = { state: await site.stateOf("board"), backup: await site.backUp() };
    await site.ann("DELETE", `board/files/${file}`);
    await interruptAt(site, saved, isCommit);
    await site.replace(saved.backup);
    assert.deepEqual(await site.stateOf("board"), saved.state);
  },

  async "only an operator deletes a placeholder, which erases its files"(site) {
    const saved = await furnish(site);
    await site.ann("DELETE", "board");
    await interruptAt(site, saved, isCommit);
    assert.deepEqual(await site.stores([IN_FILE]), [IN_FILE]);
    assert.deepEqual((await site.ann("GET", "?glob=board")).objects, []);
    await assert.rejects(site.ann("DELETE", "board"), { code: 503, reason: "restoring" });
    await site.operator("DELETE", "board");
    await assert.rejects(site.ann("GET", "board"), { code: 410 });
    await until(async () => (await site.stores([IN_FILE, TITLE])).length === 0, "the erasure");
    await site.create("board");
  },

  async "a free URL gets an exact copy"(site, t) {
    const source = await site.constructor.open(t);
    await source.create("board2", { title: "of another tenant" });
    await source.ann("POST", "board2/files", Buffer.from("of another tenant"));
    const { backup, state } = await furnish(source);
    assert.ok(!readFileSync(backup).includes("of another tenant"));
    assert.match(await site.ok("restore", backup, "--only", "**", "--dry-run"), /2 would be created/);
    await assert.rejects(site.ann("GET", "board"), { code: 404 });
    assert.match(await site.ok("restore", await source.backUp(), "--only", "board"), /2 created/);
    assert.match(await site.ok("restore", backup, "--only", "**"), /2 unchanged/);
    assert.deepEqual(await site.ann("GET", "board/update"), await source.ann("GET", "board/update"));
    await expectRestored(site, state, { addsVersion: false });
  },

  async "a restore drops an offer of ownership"(site) {
    await site.create("board");
    await site.ann("POST", "board/transfer", { to: identity("bob") });
    const backup = await site.backUp();
    await site.ann("POST", "board/transfer", { to: "" });
    await site.ann("PUT", "board/data/note", 1);
    await site.replace(backup);
    await expectNoOffer(site);
    await site.ann("DELETE", "board");
    await site.replace(backup);
    await expectNoOffer(site);
    assert.match(await site.replace(backup), /1 unchanged/);
  },

  async "a whole restore drops an offer of ownership"(site, t) {
    const source = await site.constructor.open(t);
    await source.create("board");
    await source.ann("POST", "board/transfer", { to: identity("bob") });
    await site.stop();
    await site.ok("restore", await source.backUp(), ...site.storage);
    await site.start();
    await expectNoOffer(site);
  },

  async "a tenant's deleted objects stay deleted after its move, and replace nothing"(site, t) {
    const source = await site.constructor.open(t);
    for (const room of ["board", "board-deleted", "board-reused", "plain"]) await source.create(room, { title: TITLE });
    await source.ann("POST", "board-deleted/files", Buffer.from(IN_FILE));
    for (const room of ["board-deleted", "board-reused", "plain"]) await source.ann("DELETE", room);
    await site.create("board-reused", { live: true });
    const restore = ["restore", await source.backUp("--only", "board*"), "--only", "**", "--replace"];
    assert.match((await site.run([...restore, "--dry-run"])).stderr, /1 would be marked as deleted/);
    await assert.rejects(site.ann("GET", "board-deleted"), { code: 404 });
    await site.ok(...restore);
    await site.restart();
    await assert.rejects(site.ann("GET", "board-deleted"), { code: 410 });
    await assert.rejects(site.ann("GET", "plain"), { code: 404 });
    assert.deepEqual(await site.ann("GET", "board-reused/data"), { live: true });
    await site.create("board-deleted");
  },

  "the same object keeps its history and newer files": overLiveObject(0),
  "the same object is restored after compactions": overLiveObject(2),
  "a deleted object returns": overTombstone(0),
  "a deleted object returns after compactions": overTombstone(2),

  async "another object at the URL is deleted first"(site) {
    const saved = await furnish(site);
    await site.ann("DELETE", "board");
    await site.user("eve")("POST", "", { url: "board", data: { title: "of the successor" } });
    await site.user("eve")("POST", "board/files", Buffer.from("of the successor"));
    const ended = (await site.connect("eve").subscribe("board")).once("ended");
    await site.fails(["restore", saved.backup, "--only", "board"], 1, /--replace/);
    assert.match(await site.replace(saved.backup), /board: replaced, with the backup's owner.*deletes another object/);
    await within(ended, "end of the successor's copy");
    await until(async () => (await site.stores(["of the successor"])).length === 0, "the erasure");
    await expectRestored(site, saved.state);
  },

  async "a damaged object is replaced"(site) {
    const saved = await furnish(site);
    await site.ann("PUT", "board/data/note", "on a bad sector");
    await site.stop();
    await site.damage(urlOf("board"), "on a bad sector");
    await site.start();
    await assert.rejects(site.ann("GET", "board/data"), { code: 500 });
    await site.fails(["restore", saved.backup, "--only", "board"], 1, /--replace/);
    await site.replace(saved.backup);
    await expectRestored(site, saved.state, { addsVersion: false });
  },

  async "backups from both sides of a compaction are restored in any order"(site) {
    await site.create("board");
    const backups = [];
    for (const n of [0, 1, 2]) {
      await site.ann("PUT", "board/data", { [`key${n}`]: [n] });
      await site.ann("POST", "board/compact", { erase_history: n === 1 });
      backups.push(await site.backUp());
    }
    for (const n of [0, 2, 1, 0]) {
      if (n === 1) await site.ann("DELETE", "board");
      await site.replace(backups[n]);
      assert.deepEqual(await site.ann("GET", "board/data"), { [`key${n}`]: [n] });
      const { content, versions } = await site.stateOf("board");
      assert.equal(versions.at(-1).content, content);
    }
  },

  async "an object above 16 MiB is restored"(site) {
    await site.create("plain");
    const parts = Array.from({ length: 3 }, () => noise(8 << 20));
    for (const [n, part] of parts.entries()) await site.ann("PUT", `plain/data/part${n}`, part);
    const backup = await site.backUp("--only", "plain");
    await site.ann("DELETE", "plain/data/part1");
    await site.replace(backup, "plain");
    for (const [n, part] of parts.entries()) assert.equal(digest(await site.ann("GET", `plain/data/part${n}`)), digest(part));
  },

  async "live lists, invitations and webhooks follow a restore"(site) {
    const hasEvents = (...types) => until(() => site.receiver.types(urlOf("hooked")).join() === types.map((type) => `object.${type}`).join(), types);
    // The backup has an undelivered event.
    site.receiver.status = 500;
    await site.create("hooked", { title: "Plan" }, { access: "private", invite: [identity("bob")] });
    const backup = await site.backUp();
    site.receiver.status = 204;
    const bob = site.connect("bob");
    const [bobs, eves] = await Promise.all([bob, site.connect("eve")].map((client) => client.watchList(urlOf("*"), { only: ["/title"] })));
    const shows = (list, title) => until(() => list.entries[0]?.value.title === title, `the title ${title} in a list`);
    await hasEvents("created");
    await site.ann("PUT", "hooked/data/title", "Spoiled");
    await site.ann("POST", "hooked/invite", { identity: identity("eve") });
    await Promise.all([shows(bobs, "Spoiled"), shows(eves, "Spoiled"), hasEvents("created", "changed")]);
    await site.replace(backup, "hooked");
    await Promise.all([shows(bobs, "Plan"), shows(eves, undefined), hasEvents("created", "changed", "changed")]);

    await site.ann("DELETE", "hooked");
    await shows(bobs, undefined);
    const invited = bob.once("invitation");
    await site.replace(backup, "hooked");
    await Promise.all([shows(bobs, "Plan"), within(invited, "invitation"), hasEvents("created", "changed", "changed", "deleted", "created")]);
    assert.deepEqual(site.receiver.events.at(-1).data.authors, [identity("operator")]);
  },

  async "import warns only if it has changed nothing"(site) {
    await site.create("board", { title: "Plan" });
    await site.create("board2");
    const file = join(temporaryDirectory(), "board.yjs");
    writeFileSync(file, await site.ann("GET", "board/update"));
    await site.ann("DELETE", "board/data/title");
    for (const room of ["board", "board2", "board3"]) {
      const { status, stderr } = await site.run(["import", room, file]);
      assert.deepEqual([status, /changed nothing.*restore --only/.test(stderr)], [0, room === "board"], stderr);
    }
  },

  async "backup and restore name a bad argument"(site) {
    for (const room of ["plain", "plain2"]) await site.create(room, { title: `Title of ${room}.` });
    const backup = await site.backUp();
    const [missing, damaged] = ["missing.db", "damaged.db"].map((name) => join(temporaryDirectory(), name));
    writeFileSync(damaged, readFileSync(backup, "latin1").replaceAll("Title of plain.", "Title of plain?"), "latin1");
    for (const room of ["plain", "plain2"]) await site.ann("DELETE", room);
    await site.create("plain", {}, { durable: false });
    for (const [words, ...expected] of [
      [["backup", backup, "--only", "**", ...site.storage], 1, /replaces no file/],
      [["backup", missing, "--only", "plain2", ...site.storage], 1, /no stored object matches/],
      [["backup", missing, "--only", "", ...site.storage], 2, /--only/],
      [["restore", backup, "--only", ""], 2, /--only/],
      [["restore", backup, "--replace"], 2, /--only/],
      [["restore", backup, "--dry-run", ...site.storage], 2, /--only/],
      [["restore", backup, "--only", "**", ...site.storage], 2, /--hub/],
      [["restore", backup, "--only", "other"], 1, /no stored object matches/],
      [["restore", missing, "--only", "**"], 1, /missing\.db/],
      [["restore", backup, "--only", "**"], 1, /\*\*=admin/, "ann"],
      [["restore", backup, "--only", "plain", "--replace"], 1, /not durable/],
      [["restore", damaged, "--only", "**"], 1, /plain: it is damaged in the backup/],
    ]) await site.fails(words, ...expected);
    assert.ok(!existsSync(missing));
    assert.deepEqual(await site.ann("GET", "plain2/data"), { title: "Title of plain2." });
  },
};
