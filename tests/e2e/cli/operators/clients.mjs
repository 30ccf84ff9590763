// Clients do not undo a restore, and keep or get back their unsent edits.
import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import { UndoHistory } from "@syncline/client";
import * as Y from "yjs";
import { until } from "../../../support/until.mjs";
import { memoryStorage } from "../../support/memory_storage.mjs";
import { hocuspocus, yWebsocket } from "../../support/providers.mjs";
import { releasedClient, skip } from "../../support/released_client.mjs";
import { within } from "../../support/support.mjs";
import { tokenOf } from "./site.mjs";

const SAVED = { title: "Plan", cards: ["a", "b"], notes: { old: 1, unwanted: 1 } };
const released = skip ? null : await releasedClient();

/** What happens to the object between its backup and the restore. */
const FATES = {
  "edits": () => {},
  "a compaction": (site) => site.ann("POST", "board/compact"),
  "a deletion": (site) => site.ann("DELETE", "board"),
  "a successor": (site) => site.ann("DELETE", "board").then(() => site.create("board")),
};

async function spoil(board) {
  board.value.title = "Spoiled";
  board.value.cards.splice(0, 1);
  board.value.cards.push("spoiled");
  board.value.later = {};
  delete board.value.notes.old;
  await board.flush();
}

/** Returns the content once the copy and the hub agree. */
async function settled(site, board) {
  await within(board.flush(), "flush");
  await until(async () => isDeepStrictEqual(board.toJSON(), await site.ann("GET", "board/data")), "equal copies");
  return board.toJSON();
}

const offline = (fate) => async (site, Client) => {
  await site.create("board", SAVED);
  const backup = await site.backUp();
  const bob = site.connect("bob", { Client, storage: memoryStorage() });
  const board = await bob.subscribe("board");
  await spoil(board);
  await bob.setOnline(false);
  for (const edit of [(value) => (value.unsent = 1), ({ cards }) => cards.push("unsent"), ({ notes }) => delete notes.unwanted, ({ later }) => (later.orphan = 1)]) {
    edit(board.value);
    await bob.save();
  }
  await FATES[fate](site);
  await site.replace(backup);
  await bob.setOnline(true);
  const content = await settled(site, board);
  const reported = board.rejected.flatMap(({ writes }) => writes.map(({ path }) => path[0])).sort();
  // After a compaction, the IDs of the copy have no counterpart in the backup.
  const expected = fate === "a compaction"
    ? { content: { ...SAVED, unsent: 1 }, reported: ["cards", "later", "notes"] }
    : { content: { ...SAVED, unsent: 1, cards: ["a", "b", "unsent"], notes: { old: 1 } }, reported: ["later"] };
  assert.deepEqual({ content, reported }, expected);
};

async function connected(site, Client) {
  await site.create("board", SAVED);
  const backup = await site.backUp();
  const board = await site.connect("bob", { Client }).subscribe("board");
  for (const round of [1, 2]) {
    await spoil(board);
    await site.replace(backup);
    assert.deepEqual(await settled(site, board), SAVED);
    board.value.notes.round = round;
    assert.equal((await settled(site, board)).notes.round, round);
  }
}

async function writing(site, Client) {
  await site.create("board", { cards: [] });
  const backup = await site.backUp();
  const board = await site.connect("bob", { Client }).subscribe("board");
  const written = [];
  const write = () => board.value.cards.push(`card ${written.push(`card ${written.length + 1}`)}`);
  write();
  await board.flush();
  const timer = setInterval(write, 5);
  await site.replace(backup).finally(() => clearInterval(timer));
  write();
  const { cards } = await settled(site, board);
  // Each card is in the version that the restore has replaced, or in the object.
  const { versions } = await site.ann("GET", "board/history?limit=1000");
  const { version } = versions.find(({ by }) => by.endsWith("operator"));
  assert.deepEqual([...(await site.ann("GET", `board/data/cards?at=${version - 1}`)), ...cards], written);
}

const SYNCER_TESTS = {
  "follows two restores": connected,
  "writes during a restore": writing,
  ...Object.fromEntries(Object.keys(FATES).map((fate) => [`is offline during ${fate} and a restore`, offline(fate)])),
};

function copyOf(source) {
  const doc = new Y.Doc();
  Y.applyUpdate(doc, Y.encodeStateAsUpdate(source));
  return doc;
}

/** With a template, the client's only change is a deletion, so its state vector is that of a new page. */
const provider = (connect, hasTemplate) => async (site, t) => {
  const open = (doc) => {
    const client = connect(t, site.hub.url, "board", { doc, token: tokenOf("bob") });
    client.on("authenticationFailed", ({ reason }) => client.closes.push(reason));
    client.on("close", ({ event }) => client.closes.push(event.reason));
    return client;
  };
  const isTurnedAway = (client) => until(() => /4410|compacted/.test(client.closes), "the end of the old copy");
  const hubHas = (data) => until(async () => isDeepStrictEqual(await site.ann("GET", "board/data"), data), JSON.stringify(data));
  await site.create("board");
  const template = new Y.Doc();
  if (hasTemplate) template.getMap("data").set("title", "Plan");
  const first = open(copyOf(template));
  await until(() => first.synced, "the provider");
  if (!hasTemplate) first.doc.getMap("data").set("title", "Plan");
  await hubHas({ title: "Plan" });
  const backup = await site.backUp();
  first.doc.getMap("data").delete("title");
  await hubHas({});
  const stale = copyOf(first.doc);

  await site.replace(backup);
  await isTurnedAway(first);
  await isTurnedAway(open(stale));
  const fresh = open(copyOf(template));
  await until(() => fresh.synced, "a new page");
  fresh.doc.getMap("data").set("next", 1);
  await hubHas({ title: "Plan", next: 1 });
  fresh.doc.getMap("data").delete("title");
  await hubHas({ next: 1 });
};

export const CLIENT_TESTS = {
  // This is a documented limit: the hub does not tell clients which deleted elements it has brought back.
  async "an unsent undo of a removal adds the element beside the restored one"(site) {
    await site.create("board", SAVED);
    const backup = await site.backUp();
    const bob = site.connect("bob");
    const board = await bob.subscribe("board");
    const history = new UndoHistory(board);
    board.value.cards.shift();
    await board.flush();
    await bob.setOnline(false);
    history.undo();
    await site.replace(backup);
    await bob.setOnline(true);
    assert.deepEqual((await settled(site, board)).cards, ["a", "a", "b"]);
  },

  async "a client resends what an exact copy lacks"(site, t) {
    const source = await site.constructor.open(t);
    await source.create("board", SAVED);
    const backup = await source.backUp();
    const [storage, url] = [memoryStorage(), source.hub.url];
    const bob = source.connect("bob", { storage });
    const board = await bob.subscribe("board");
    await spoil(board);
    const latest = board.toJSON();
    await bob.close();
    await site.replace(backup);
    await site.connect("bob", { storage, formerUrls: [url] }).subscribe("board");
    await until(async () => isDeepStrictEqual(await site.ann("GET", "board/data"), latest), "the later edits");
  },
};
for (const [name, body] of Object.entries(SYNCER_TESTS)) {
  CLIENT_TESTS[`a client ${name}`] = (site) => body(site);
  CLIENT_TESTS[`a released client ${name}`] = (site, t) => (skip ? t.skip(skip) : body(site, released.Syncer));
}
for (const [name, connect] of Object.entries({ "y-websocket": yWebsocket, Hocuspocus: hocuspocus })) {
  CLIENT_TESTS[`${name} does not undo a restore`] = provider(connect, false);
  CLIENT_TESTS[`${name} with only a template does not undo a restore`] = provider(connect, true);
}
