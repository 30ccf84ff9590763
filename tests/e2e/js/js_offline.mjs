// The storage of @syncline/client against a real hub: restarts, tabs that share a store, and races.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import test from "node:test";
import { Syncer } from "@syncline/client";
import { fileStorage } from "@syncline/client/file-storage";
import { WebSocket } from "ws";
import * as Y from "yjs";
import { NoNetwork, offlineSyncer } from "../support/js_support.mjs";
import { holds, startHub, syncer, temporaryDirectory, unique } from "../support/support.mjs";

const hub = await startHub();
const bob = syncer(hub, "bob");
const sessions = [bob];
test.after(async () => {
  await Promise.all(sessions.map((each) => each.close()));
  await hub.stop();
});

const newFile = () => join(temporaryDirectory(), "client.db");

/** Starts a syncer on `file`. It has no network until its `goOnline()` is called. */
function session(file, name = "alice") {
  sessions.push(offlineSyncer(hub, name, fileStorage(file)));
  return sessions.at(-1);
}

const SCHEMA = { properties: { name: { maxLength: 5 }, list: { items: { maxLength: 5 } } } };
const OPEN = { initial: { name: "old", list: ["first"] }, access: "open" };

test("an object that never saw a hub survives kill -9 and goes up once", async () => {
  const [url, file, backup] = [unique(), newFile(), newFile()];
  const script = `
    import { Syncer } from "@syncline/client";
    import { fileStorage } from "@syncline/client/file-storage";
    const storage = fileStorage(${JSON.stringify(file)});
    const syncer = new Syncer({ url: "${hub.url}", identity: "hyperty://example.org/alice", WebSocket: ${NoNetwork}, storage });
    (await syncer.create("${url}", { list: ["first"] })).value.list.push("second");
    await syncer.save();
    process.kill(process.pid, "SIGKILL");`;
  const { signal, stderr } = spawnSync(process.execPath, ["--input-type=module", "--eval", script], { cwd: new URL(".", import.meta.url) });
  assert.equal(signal, "SIGKILL", String(stderr));

  const second = session(file);
  await assert.rejects(second.create(url), { code: 409 });
  (await second.subscribe(url)).value.list.push("third");
  await second.close();
  copyFileSync(file, backup);
  // Neither session opens the object, and the second one repeats what the first has sent.
  for (const each of [file, backup]) {
    const next = session(each);
    await next.goOnline();
    await next.close();
    assert.deepEqual(await bob.read(url), { list: ["first", "second", "third"] });
  }
  const last = await session(backup).subscribe(url);
  assert.deepEqual([last.value, last.pending, last.rejected], [{ list: ["first", "second", "third"] }, 0, []]);
});

test("a stored copy opens offline with other clients' changes, and catches up", async () => {
  const [url, file] = [unique(), newFile()];
  const theirs = await bob.open(url, OPEN);
  const first = session(file);
  await first.goOnline();
  const mine = await first.subscribe(url);
  theirs.value.name = "seen";
  await holds(mine, ({ name }) => name === "seen", "Bob's change");
  await first.close();
  theirs.value.list.unshift("missed");
  await theirs.flush();

  const second = session(file);
  const again = await second.subscribe(url);
  assert.deepEqual([again.value, again.owner], [{ name: "seen", list: ["first"] }, bob.identity]);
  again.value.list.pop();
  await second.unsubscribe(url);
  const last = await second.subscribe(url);
  await second.goOnline();
  assert.deepEqual([last.value, await bob.read(url)], Array(2).fill({ name: "seen", list: ["missed"] }));
});

for (const [how, create] of [
  ["the same initial content", (url) => bob.open(url, OPEN)],
  ["other content", (url) => bob.create(url, { list: ["first"], name: "old", more: 1 }, { access: "open" })],
]) {
  test(`offline edits after open() merge into an object that was created with ${how}`, async () => {
    const [url, file] = [unique(), newFile()];
    const theirs = await create(url);
    Object.assign(theirs.value, { name: "bob", more: 2 }).list.push("bob");
    await theirs.flush();
    const first = session(file);
    const { value, doc } = await first.open(url, OPEN);
    value.list.push({ tags: ["a"] });
    doc.getText("notes").insert(0, "offline");
    await first.close();

    const tabs = [session(file), session(file)];
    const [object] = await Promise.all(tabs.map((tab) => tab.open(url, OPEN)));
    const { list } = object.value;
    const { tags } = list[1];
    list.shift();
    await Promise.all(tabs.map((tab) => tab.goOnline()));
    tags.push("b");
    await object.flush();
    const content = await bob.read(url);
    assert.deepEqual(object.value, content);
    assert.deepEqual({ ...content, list: new Set(content.list) }, { name: "bob", more: 2, list: new Set(["bob", { tags: ["a", "b"] }]) });
    assert.equal(await bob.read(url, "", { root: "notes", kind: "text" }), "offline");
    assert.deepEqual(object.rejected, []);
    assert.ok([...Y.decodeStateVector(Y.encodeStateVector(theirs.doc)).keys()].every((id) => id < 2 ** 32 || id >= 2 ** 52));
  });
}

test("tabs that share a store send an edit once, and a rejected one harms nothing", async () => {
  const [url, file] = [unique(), newFile()];
  await bob.open(url, { ...OPEN, schema: SCHEMA });
  const first = session(file);
  await first.goOnline();
  await first.subscribe(url);
  await first.close();

  const a = session(file);
  const { value } = await a.subscribe(url);
  for (const word of ["a", "too long", "b"]) await value.list.push(word);
  value.name = "too long";
  await a.save();
  const [b, c] = [session(file), session(file)];
  const objects = await Promise.all([a, b].map((tab) => tab.subscribe(url)));
  objects[1].value.list.push("c");
  await b.save();
  (await c.subscribe(url)).value.closed = true;
  await c.close();
  await Promise.all([a.goOnline(), b.goOnline()]);

  const expected = { name: "old", list: ["first", "a", "b", "c"], closed: true };
  for (const object of objects) await holds(object, ({ list, closed }) => closed && list.length === 4, "the other tabs' edits");
  await Promise.all([a.flush(), b.flush()]);
  assert.deepEqual([await bob.read(url), ...objects.map((object) => object.value)], Array(3).fill(expected));
  await Promise.all([a.close(), b.close()]);
  const last = session(file);
  const object = await last.subscribe(url);
  assert.deepEqual([object.value, object.pending], [expected, 0]);
  const kept = (await last.rejected()).flatMap(({ writes }) => writes.map(({ path }) => path[0]));
  assert.deepEqual(new Set(kept), new Set(["list", "name"]));
});

test("of offline edits, those that the rules forbid are undone and kept", async () => {
  const [url, file] = [unique(), newFile()];
  await bob.open(url, OPEN);
  const first = session(file);
  await first.goOnline();
  await first.subscribe(url);
  await first.close();
  const rule = (effect, actions, path) => ({ effect, actions, who: ["*"], ...(path && { path }) });
  await bob.setAccess(url, { combine: "deny-overrides", rules: [rule("allow", ["subscribe", "read", "write"]), rule("deny", ["write"], ["/name"])] });

  const second = session(file);
  const object = await second.subscribe(url);
  for (const word of ["a", "b"]) await object.value.list.push((object.value.name = word));
  await second.goOnline();
  assert.deepEqual([object.value, await bob.read(url)], Array(2).fill({ name: "old", list: ["first", "a", "b"] }));
  assert.deepEqual(object.rejected.map(({ error, writes }) => [error.code, writes.map(({ value }) => value)]), [[403, ["a", "b"]]]);
});

test("what was created offline is kept as rejected if its URL is taken or the hub rejects it", async () => {
  const [taken, invalid, file] = [unique(), unique(), newFile()];
  await bob.create(taken, { theirs: true });
  const alice = session(file);
  const object = await alice.create(taken, { mine: [1] });
  object.value.mine.push(2);
  const other = await alice.create(invalid, { name: "too long" }, { schema: SCHEMA });
  await alice.goOnline().catch(() => {});
  await object.flush();
  await assert.rejects(other.flush(), { code: 422 });
  assert.deepEqual(object.value, { theirs: true });
  await alice.close();
  const next = session(file);
  const kept = async (url) => (await next.rejected(url)).map(({ error, writes }) => [error.code, writes[0].value]);
  assert.deepEqual([await kept(taken), await kept(invalid)], [[[409, [1, 2]]], [[422, "too long"]]]);
});

test("offline edits of a deleted object are kept as rejected, and never reach its successor", async () => {
  for (const recreate of [false, true]) {
    const [url, file] = [unique(), newFile()];
    await bob.open(url, OPEN);
    const first = session(file);
    await first.goOnline();
    await first.subscribe(url);
    await first.close();
    await bob.delete(url);
    await bob.unsubscribe(url);
    if (recreate) await bob.open(url, OPEN);

    const second = session(file);
    (await second.open(url, OPEN)).value.list.push("late");
    await second.goOnline().catch((error) => assert.equal(error.code, 410));
    assert.deepEqual((await second.rejected(url)).map(({ error, writes }) => [error.code, writes[0].inserted]), [[410, ["late"]]]);
    assert.deepEqual((await second.open(url, OPEN)).value, OPEN.initial);
    assert.deepEqual(await bob.read(url), OPEN.initial);
  }
});

test("open() creates an object again from its stored copy on a hub that never had it", async (t) => {
  const [url, file] = [unique(), newFile()];
  const earlier = await startHub();
  const first = new Syncer({ url: earlier.url, identity: "hyperty://example.org/alice", WebSocket, storage: fileStorage(file) });
  (await first.open(url, OPEN)).value.list.push("kept");
  await first.flush();
  await first.close();
  await earlier.stop();
  const empty = await startHub({ port: earlier.port });
  const start = () => offlineSyncer(empty, "alice", fileStorage(file));
  t.after(() => empty.stop());

  const second = start();
  (await second.open(url, OPEN)).value.list.push("offline");
  await second.goOnline();
  const expected = { name: "old", list: ["first", "kept", "offline"] };
  assert.deepEqual(await second.read(url).finally(() => second.close()), expected);
  const third = start();
  t.after(() => third.close());
  assert.deepEqual((await third.subscribe(url)).value, expected);
});
