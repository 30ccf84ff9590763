// Live lists at one hub: the JavaScript client and the command.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { becomes, until } from "../../support/until.mjs";
import { seededChance } from "../support/chance.mjs";
import { offlineSyncer } from "../support/js_support.mjs";
import { yWebsocket } from "../support/providers.mjs";
import { as, Running, startHub, syncer, temporaryDirectory, unique } from "../support/support.mjs";

const id = (name) => `hyperty://example.org/${name}`;
const config = join(temporaryDirectory(), "hub.json");
writeFileSync(config, JSON.stringify({ groups: { leads: [id("alice")] } }));
const hub = await startHub({ more: ["--config", config, "--threads", "3"] });
const [alice, bob] = [syncer(hub, "alice"), syncer(hub, "bob")];
test.after(async () => {
  await Promise.all([alice.close(), bob.close()]);
  await hub.stop();
});

const TITLE = { only: ["/title"] };
const values = (list) => list.entries.map(({ value }) => value);
const shows = (list, expected) => becomes(() => values(list), expected, 10_000);
const OWNER = { effect: "allow", actions: ["read", "subscribe", "write", "administer", "delete"], who: "owner" };
const HIDING = { rules: [OWNER, { effect: "allow", actions: ["read"], who: "*" }, { effect: "deny", actions: ["read"], who: id("bob"), path: "/title" }] };

test("a list follows the rights of its caller", async () => {
  const folder = unique();
  const url = `${folder}/plan`;
  const list = await bob.watchList(`${folder}/*`, TITLE);
  await alice.create(url, { title: "Plan", cards: [] }, { access: "private" });
  await alice.create(`${folder}/z`, { title: "Z" });
  await shows(list, [{ title: "Z" }]);
  const [both, one] = [[{ title: "Plan" }, { title: "Z" }], [{ title: "Z" }]];
  await alice.invite(url, id("bob"));
  await shows(list, both);
  assert.deepEqual(list.entries.map((entry) => ({ url: entry.url, about: entry.about })), await bob.list(`${folder}/*`));
  await alice.kick(url, id("bob"));
  await shows(list, one);
  await alice.invite(url, id("bob"));
  await alice.setAccess(url, HIDING);
  await shows(list, [{}, { title: "Z" }]);
  await alice.setAccess(url, { rules: [OWNER, { effect: "allow", actions: ["read"], who: "group:leads" }] });
  await shows(list, one);
  writeFileSync(config, JSON.stringify({ groups: { leads: [id("bob")] } }));
  hub.child.kill("SIGHUP");
  await shows(list, both);
  list.close();
});

test("a list equals what list and read give, after any changes", async () => {
  const [chance, folder] = [seededChance(), unique()];
  const pages = [{ limit: 1 }, { limit: 3 }, { limit: 3, after: `${folder}/2` }, {}];
  const lists = await Promise.all(pages.map((page) => bob.watchList(`${folder}/*`, { ...TITLE, ...page })));
  const access = () => chance.pick(["owner", "owner", "private", HIDING]);
  const changes = [
    (url) => alice.create(url, { title: "new" }, { access: access(), durable: chance.chance(0.8) }),
    (url) => alice.edit(url, [{ op: "set", pointer: chance.pick(["/title", "/other"]), value: chance.pick(["a", "b", { deep: [1] }]) }]),
    (url) => alice.edit(url, [{ op: "delete", pointer: "/title" }]),
    (url) => alice.setAccess(url, access()),
    (url) => alice.compact(url),
    (url) => alice.delete(url),
  ];
  for (let round = 0; round < 40; round++) {
    const burst = Array.from({ length: chance.from(1, 12) }, () => changes[chance.pick([0, 0, 1, 1, 1, 2, 3, 4, 5])](`${folder}/${chance.from(0, 8)}`));
    await Promise.allSettled(burst);
    for (const [i, { after, limit = 1000 }] of pages.entries()) {
      const listed = await bob.list(`${folder}/*`, { after });
      const withValue = async (entry) => {
        const { title } = await bob.read(entry.url);
        return { ...entry, value: title === undefined ? {} : { title } };
      };
      const expected = { entries: await Promise.all(listed.slice(0, limit).map(withValue)), more: listed.length > limit };
      const shown = () => ({ entries: lists[i].entries, more: lists[i].more });
      await becomes(shown, expected, 10_000);
    }
  }
  for (const list of lists) list.close();
});

test("edits outside the selection, and of a closed list, send nothing after the first", async (t) => {
  const [url, carol] = [unique(), offlineSyncer(hub, "carol")];
  t.after(() => carol.close());
  await carol.goOnline();
  const board = await alice.create(url, { title: "A", cards: [] });
  const [list, closed] = await Promise.all([carol.watchList(url, TITLE), carol.watchList(url, { only: ["/cards"] })]);
  closed.close();
  await carol.ping();
  let messages = 0;
  carol.socket.on("message", () => messages++);
  // The hub reads the entry again after the first edit, and sends its new stamp.
  board.value.cards.push(0);
  await until(() => messages === 1, "the stamp");
  for (let i = 1; i < 100; i++) {
    board.value.cards.push(i);
    await board.flush();
  }
  board.value.title = "B";
  await shows(list, [{ title: "B" }]);
  assert.equal(messages, 2);
});

test("a list catches up after a reconnection, and keeps its unchanged entries", async (t) => {
  const [folder, carol] = [unique(), offlineSyncer(hub, "carol")];
  t.after(() => carol.close());
  await carol.goOnline();
  for (const title of "abc") await alice.create(`${folder}/${title}`, { title });
  const list = await carol.watchList(`${folder}/*`, TITLE);
  const [first] = list.entries;
  await carol.goOffline();
  assert.deepEqual([list.error.code, list.entries.length], [503, 3]);
  await alice.delete(`${folder}/b`);
  await alice.edit(`${folder}/c`, [{ op: "set", pointer: "/title", value: "C" }]);
  await carol.goOnline();
  await shows(list, [{ title: "a" }, { title: "C" }]);
  assert.ok(list.error === null && list.entries[0] === first);
});

test("a room of Yjs clients is listed from its first write on", async (t) => {
  const list = await bob.watchList("*es", { ...TITLE, after: "lines" });
  await alice.create("lines", { title: "Lines" });
  const { doc } = yWebsocket(t, hub.url, "notes");
  doc.getMap("data").set("title", "Notes");
  await shows(list, [{ title: "Notes" }]);
  list.close();
});

test("a value that is too large is an error of its entry alone", async () => {
  const folder = unique();
  const board = await alice.create(`${folder}/a`, { title: "x".repeat(20_000) });
  await alice.create(`${folder}/b`, { title: "B" });
  const list = await bob.watchList(`${folder}/*`, TITLE);
  assert.deepEqual(list.entries.map(({ error, value }) => [error?.code, value]), [[413, {}], [undefined, { title: "B" }]]);
  board.value.title = "A";
  await shows(list, [{ title: "A" }, { title: "B" }]);
  assert.equal(list.entries[0].error, undefined);
  list.close();
});

test("a page has 1,000 entries by default, and a connection up to 100 lists", async (t) => {
  const [folder, carol] = [unique(), syncer(hub, "carol")];
  t.after(() => carol.close());
  const growing = await carol.watchList(`${folder}/*`, TITLE);
  const titles = Array.from({ length: 1010 }, (_, i) => ({ title: String(10_000 + i) }));
  for (let end = titles.length; end > 0; end -= 101) await Promise.all(titles.slice(end - 101, end).map((value) => alice.create(`${folder}/${value.title}`, value)));
  await shows(growing, titles.slice(0, 1000));
  const next = await carol.watchList(`${folder}/*`, { ...TITLE, after: growing.entries.at(-1).url });
  assert.deepEqual([growing.more, next.more, values(next)], [true, false, titles.slice(1000)]);

  for (const options of [{ limit: 0 }, { only: ["title"] }, { only: ["notes:"] }, { filter: {} }]) await assert.rejects(carol.watchList("**", options), { code: 400 });
  await Promise.all(Array.from({ length: 98 }, () => carol.watchList("comm://none/*")));
  await assert.rejects(carol.watchList("comm://none/*"), { code: 429, reason: "too_many_lists" });
  next.close();
  await carol.watchList("comm://none/*");
});

test("the lists of one connection have a limit in bytes", async (t) => {
  const [folder, carol] = [unique(), syncer(hub, "carol")];
  t.after(() => carol.close());
  await Promise.all(Array.from({ length: 100 }, (_, i) => alice.create(`${folder}/${i}`, { title: "x".repeat(16_000) })));
  const lists = [];
  const errors = (list) => list.entries.filter(({ error }) => error?.code === 413).length;
  while (lists.length < 22) lists.push(await carol.watchList(`${folder}/*`, TITLE));
  assert.deepEqual([errors(lists[0]), errors(lists[21])], [0, 100]);
  for (const list of lists) list.close();
  assert.equal(errors(await carol.watchList(`${folder}/*`, TITLE)), 0);
});

test("the command prints each entry and each change", async () => {
  const url = unique();
  const board = await alice.create(url, { title: "A", cards: [] });
  const watching = new Running(["ls", url, "--watch", "--only", "/title", ...as("bob")], hub.env);
  const line = async (number) => JSON.parse(await watching.until(({ lines }) => lines[number], `line ${number}`));
  assert.deepEqual((await line(0)).value, { title: "A" });
  board.value.title = "B";
  assert.deepEqual((await line(1)).value, { title: "B" });
  await alice.delete(url);
  assert.deepEqual(await line(2), { url, removed: true });
  assert.equal((await watching.stop("SIGINT")).status, 0);
});
