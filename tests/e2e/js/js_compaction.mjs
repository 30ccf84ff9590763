// JavaScript clients carry on by themselves when a real hub compacts their object.
import assert from "node:assert/strict";
import { copyFileSync, cpSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import test from "node:test";
import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";
import { fileStorage } from "@syncline/client/file-storage";
import "@syncline/client/object-observe";
import * as prng from "lib0/prng";
import * as Y from "yjs";
import { offlineSyncer } from "../support/js_support.mjs";
import { holds, startHub, syncer, temporaryDirectory, unique, within } from "../support/support.mjs";

const hub = await startHub();
const owner = syncer(hub, "owner");
const sessions = [owner];
test.after(async () => {
  await Promise.all(sessions.map((each) => each.close()));
  await hub.stop();
});

const newFile = () => join(temporaryDirectory(), "client.db");

function session(file, at = hub) {
  sessions.push(offlineSyncer(at, "alice", file && fileStorage(file)));
  return sessions.at(-1);
}

/** Creates an object, and opens it in a session of Alice's. `theirs` is the owner's copy. */
async function shared(initial, { file, ...options } = {}) {
  const theirs = await owner.create(unique(), initial, { access: "open", ...options });
  const alice = session(file);
  await alice.goOnline();
  const mine = await alice.subscribe(theirs.url);
  const refusals = [];
  mine.on("rejected", ({ error }) => refusals.push(`${error.code} ${error.reason}`));
  return { url: theirs.url, theirs, alice, mine, refusals };
}

/** Compacts the object, and waits until `copies` have followed. */
async function compact(...copies) {
  await copies[0].flush();
  const followed = copies.map((copy) => copy.once("rebuilt"));
  const sizes = await owner.compact(copies[0].url);
  await within(Promise.all(followed), "new documents");
  return sizes;
}

async function assertContent(object, expected) {
  await within(object.flush(), "acknowledgement");
  assert.deepEqual([object.value, object.toJSON(), await owner.read(object.url)], [expected, expected, expected]);
}

test("compact shrinks the object, and an idle copy reports no change", async () => {
  const { url, theirs, alice, mine, refusals } = await shared({ queue: [], nested: { list: [{ a: 1 }, 2], text: new Y.Text("hi") } });
  for (let n = 0; n < 100; ++n) for (const key of "ab") theirs.value.queue.splice(0, theirs.value.queue.push({ [key]: n }, key) - 2);
  theirs.value.done = true;
  await holds(mine, ({ done }) => done, "the last write");
  const [element, before, reports] = [mine.value.nested.list[0], mine.doc, []];
  Object.observe(mine.value, (records) => reports.push(...records), { deep: true });
  mine.on("changed", (changes) => reports.push(...changes));
  mine.awareness.setLocalState({ name: "Alice" });

  const { bytesBefore, bytesAfter } = await compact(theirs, mine);
  assert.ok(bytesAfter > 0 && bytesAfter * 5 < bytesBefore, `${bytesBefore} to ${bytesAfter} bytes`);
  assert.notEqual(mine.doc, before);
  assert.deepEqual([reports, refusals, mine.awareness.getLocalState()], [[], [], { name: "Alice" }]);
  element.a = 2;
  await holds(theirs, ({ nested }) => nested.list[0].a === 2, "a write to a view from before");

  await assert.rejects(alice.compact(url), { code: 403 });
  await assert.rejects(owner.compact(unique()), { code: 404 });
  await assert.rejects(owner.setAutoCompact(url), { code: 400 });
  for (const enabled of [true, false]) {
    await owner.setAutoCompact(url, enabled);
    assert.equal((await owner.describe(url)).auto_compact, enabled);
  }
});

test("online writers lose and repeat nothing during compactions", async () => {
  const file = newFile();
  const { url, mine, theirs } = await shared({ log: [], x: 0, y: 0 }, { file });
  const tab = session(file);
  await tab.goOnline();
  const writers = [mine, theirs, await tab.subscribe(url)];
  let [count, compacting] = [0, true];
  const writing = (async () => {
    for (; compacting; ++count) {
      writers.forEach(({ value }, writer) => value.log.push([writer, (value.x = value.y = count)]));
      // The pause keeps the log short on a slow machine.
      await (count % 4 === 0 ? sleep(count / 10) : nextTurn());
    }
  })();
  for (let round = 0; round < 6; ++round) {
    // Every other compaction overtakes the clients that follow the one before.
    if (round % 2 === 0) await owner.compact(url);
    else await compact(...writers).then(() => Promise.all(writers.map((each) => each.flush())));
  }
  compacting = false;
  await writing;
  await within(Promise.all(writers.map((each) => each.flush())), "acknowledgement");
  const { log } = await owner.read(url);
  for (const [writer, object] of writers.entries()) {
    assert.deepEqual(log.filter(([by]) => by === writer).map(([, n]) => n), [...Array(count).keys()]);
    await holds(object, (content) => content.log.length === log.length, "all elements");
    assert.deepEqual([object.value.log, object.rejected], [log, []]);
  }
});

for (const stored of [false, true]) {
  for (const compactions of [1, 3]) {
    test(`offline edits ${stored ? "in a storage" : "in memory"} merge with others' across ${compactions} compactions`, async () => {
      const file = stored ? newFile() : undefined;
      const { url, theirs, alice, mine } = await shared({ list: ["a", "b", "c", "d"], map: { old: 1, both: 0 }, x: 0, pos: [0, 0] }, { file });
      await alice.goOffline();
      mine.value.list.splice(2, 1, { tags: ["one"] });
      await mine.value.list.unshift("first");
      mine.value.list[3].tags.push("two");
      delete mine.value.map.old;
      await (mine.value.map.both = "mine");
      delete mine.value.map.both;
      for (let n = 1; n <= 100; ++n) await (mine.value.x = mine.value.pos[0] = mine.value.pos[1] = n);
      if (stored) await alice.close();
      theirs.value.list.splice(1, 1);
      theirs.value.map.both = "theirs";
      for (let round = 0; round < compactions; ++round) {
        theirs.value.list.push(round);
        await compact(theirs);
      }
      const back = stored ? session(file) : alice;
      const object = await back.subscribe(url);
      await back.goOnline();
      const list = ["first", "a", { tags: ["one", "two"] }, "d", ...Array(compactions).keys()];
      await assertContent(object, { list, map: { both: "theirs" }, x: 100, pos: [100, 100] });
      assert.deepEqual(object.rejected, []);
    });
  }
}

test("formats, embeds and XML in other roots are reapplied", async () => {
  const { theirs, alice, mine, refusals } = await shared({});
  const paragraph = (words) => {
    const element = new Y.XmlElement("p");
    element.insert(0, [new Y.XmlText(words)]);
    return element;
  };
  theirs.doc.getText("text").insert(0, "plain bold end");
  theirs.doc.getText("text").format(6, 4, { bold: true });
  theirs.doc.getXmlFragment("xml").insert(0, [paragraph("one")]);
  theirs.value.done = true;
  await holds(mine, ({ done }) => done, "the content");
  await alice.goOffline();
  const [text, xml] = [mine.doc.getText("text"), mine.doc.getXmlFragment("xml")];
  text.insert(8, "😀");
  text.format(0, 8, { italic: true });
  text.format(10, 2, { bold: null });
  text.insertEmbed(5, { image: "a.png" }, { width: 3 });
  xml.push([paragraph("two")]);
  xml.get(0).setAttribute("align", "left");
  xml.get(0).get(0).format(1, 2, { em: {} });
  mine.doc.getArray("new").push([new Uint8Array([1]), new Y.Doc({ guid: "sub" })]);
  const read = ({ doc }) => [doc.getText("text").toDelta(), doc.getXmlFragment("xml").toString(), doc.getArray("new").map((each) => each.guid ?? each)];
  const expected = read(mine);
  await compact(theirs);
  await alice.goOnline();
  await compact(theirs, mine);
  assert.deepEqual([read(mine), read(theirs), refusals], [expected, expected, []]);
});

test("an edit whose acknowledgement was lost is not applied again", async () => {
  const { theirs, alice, mine, refusals } = await shared({ list: ["old"] });
  alice.socket.removeAllListeners("message");
  mine.value.list.splice(0, 1, { tags: ["sent"] });
  await holds(theirs, ({ list }) => list[0].tags, "the edit");
  await alice.goOffline();
  mine.value.list[0].tags.push("unsent");
  assert.equal(mine.pending, 2);
  await compact(theirs);
  await alice.goOnline();
  await assertContent(mine, { list: [{ tags: ["sent", "unsent"] }] });
  assert.deepEqual(refusals, []);
});

test("a write into a deleted value, or against the schema, is kept as rejected, and the others stay", async () => {
  const schema = { required: ["pos"], properties: { name: { maxLength: 5 }, pos: { required: ["x"] } } };
  const { theirs, alice, mine, refusals } = await shared({ gone: {}, name: "old", list: [], pos: { x: 0 } }, { schema });
  await alice.goOffline();
  await (mine.value.gone.note = { text: "keep me" });
  await (mine.value.name = "too long");
  for (const x of [1, 2]) mine.transact(() => mine.value.list.push((mine.value.pos = { x })));
  delete theirs.value.gone;
  await compact(theirs);
  await alice.goOnline();
  await assertContent(mine, { name: "old", list: [{ x: 1 }, { x: 2 }], pos: { x: 2 } });
  assert.deepEqual(refusals, ["409 compacted", "422 schema"]);
  assert.deepEqual(mine.rejected.map(({ writes }) => writes), [
    [{ type: "set", root: "data", path: ["gone", "note"], value: { text: "keep me" } }],
    [{ type: "set", root: "data", path: ["name"], value: "too long" }],
  ]);
});

test("of elements that were appended in one turn, only the invalid one is reported", async () => {
  const { theirs, alice, mine } = await shared({ list: [] }, { schema: { properties: { list: { items: { type: "string" } } } } });
  await alice.goOffline();
  for (const element of ["x", 7, "y"]) mine.value.list.push(element);
  await compact(theirs);
  await alice.goOnline();
  await assertContent(mine, { list: ["x", "y"] });
  assert.deepEqual(mine.rejected.flatMap(({ writes }) => writes.map(({ inserted }) => inserted)), [[7]]);
});

function sharedWithLock() {
  // The client cannot foresee a rule with a condition.
  const rules = [
    { effect: "allow", actions: ["read", "subscribe", "write", "administer"], who: "*" },
    { effect: "deny", actions: "write", who: "*", path: "/locked", when: { time: { between: ["00:00", "12:00"] } } },
    { effect: "deny", actions: "write", who: "*", path: "/locked", when: { time: { between: ["12:00", "00:00"] } } },
  ];
  return shared({ list: [], locked: {} }, { access: { rules } });
}

test("a rejection whose answer was lost is reported after a compaction", async () => {
  const { theirs, alice, mine } = await sharedWithLock();
  const answered = new Promise((resolve) => alice.socket.removeAllListeners("message").on("message", resolve));
  mine.value.locked.note = "denied";
  mine.value.list.push("allowed");
  await answered;
  await alice.goOffline();
  await compact(theirs);
  await alice.goOnline();
  await assertContent(mine, { list: ["allowed"], locked: {} });
  assert.deepEqual(mine.rejected.flatMap(({ writes }) => writes), [{ type: "set", root: "data", path: ["locked", "note"], value: "denied" }]);
});

test("edits are kept as rejected if the hub has forgotten their copy", async () => {
  const { theirs, alice, mine, refusals } = await shared({ list: ["old"] });
  const { list } = mine.value;
  await alice.goOffline();
  list.push("offline");
  // Inserting at the front gives each element a run of its own in the map.
  theirs.doc.transact(() => {
    for (let n = 0; n < 70_000; ++n) theirs.doc.getArray("large").unshift([0]);
  });
  for (let round = 0; round < 2; ++round) await compact(theirs);
  await alice.goOnline();
  assert.deepEqual([refusals, mine.rejected[0].writes[0].inserted], [["409 compacted"], ["offline"]]);
  list.push("online");
  await assertContent(mine, { list: ["old", "online"] });
});

test("a crash before the storage has the new copy does not repeat an edit", async () => {
  const [file, backup] = [newFile(), newFile()];
  const { url, theirs, alice, mine } = await shared({ list: [] }, { file });
  await alice.goOffline();
  mine.value.list.push("once");
  await alice.close();
  copyFileSync(file, backup);
  await compact(theirs);
  for (const each of [file, backup]) await session(each).goOnline();
  assert.deepEqual(await owner.read(url), { list: ["once"] });
});

for (const again of [false, true]) {
  test(`a second tab does not repeat an edit${again ? ", even after a further compaction" : ""}`, async () => {
    const file = newFile();
    const { url, theirs, alice, mine, refusals } = await shared({ list: [] }, { file });
    await alice.goOffline();
    mine.value.list.push({ n: 1 });
    await alice.save();
    await compact(theirs);
    const tab = session(file);
    await tab.goOnline();
    await tab.save();
    if (again) await compact(theirs);
    else mine.value.list[0].n = 2;
    mine.value.list.push("later");
    await alice.goOnline();
    await assertContent(mine, { list: [{ n: again ? 1 : 2 }, "later"] });
    assert.deepEqual([refusals, await alice.rejected(url)], [[], []]);
  });
}

test("edits on an object that open() made offline reach its compacted namesake", async () => {
  const [url, alice, options] = [unique(), session(newFile()), { initial: { list: ["a", "b"] }, access: "open" }];
  const mine = await alice.open(url, options);
  mine.value.list.splice(0, 1, "mine");
  const theirs = await owner.open(url, options);
  theirs.value.list.push("theirs");
  await compact(theirs);
  await alice.goOnline();
  await assertContent(mine, { list: ["mine", "b", "theirs"] });
});

test("a document that the program persists itself keeps its offline edits", async () => {
  const { url, theirs, alice, mine } = await shared({ list: ["a", "b"] });
  await compact(theirs, mine);
  const doc = new Y.Doc();
  Y.applyUpdate(doc, Y.encodeStateAsUpdate(mine.doc));
  await alice.unsubscribe(url);
  doc.getMap("data").get("list").delete(0);
  doc.getMap("data").get("list").push(["offline"]);
  await compact(theirs);
  const object = await alice.subscribe(url, { doc });
  await assertContent(object, { list: ["b", "offline"] });
  assert.deepEqual(object.rejected, []);
});

for (const compactsFirst of [false, true]) {
  test(`content that a hub lost in a restore ${compactsFirst ? "after" : "before"} a compaction is reported`, async () => {
    const [data, backup] = [temporaryDirectory(), temporaryDirectory()];
    let own = await startHub({ data });
    const { port } = own;
    const [alice, admin] = [session(undefined, own), session(undefined, own)];
    await alice.goOnline();
    const mine = await alice.create(unique(), { kept: 1 });
    await own.stop();
    cpSync(data, backup, { recursive: true });
    own = await startHub({ data, port });
    await alice.goOnline();
    mine.value.lost = 2;
    await mine.flush();
    if (compactsFirst) await Promise.all([mine.once("rebuilt"), alice.compact(mine.url)]);
    await alice.goOffline();
    await own.stop();
    own = await startHub({ data: backup, port });
    await admin.goOnline();
    if (!compactsFirst) await admin.compact(mine.url);
    const refused = mine.once("rejected");
    await alice.goOnline();
    const { edit } = await within(refused, "a report");
    assert.deepEqual([mine.value, edit.writes.find(({ path }) => path[0] === "lost").value], [{ kept: 1 }, 2]);
    await own.stop();
  });
}

const seeds = Number(process.env.SYNCLINE_SEEDS ?? 10);
test(`${seeds} runs of random offline edits give the same content after a compaction`, async () => {
  const { theirs, alice, mine, refusals } = await shared({ list: [], map: {}, text: new Y.Text() });
  for (let seed = 1; seed <= seeds; ++seed) {
    const random = prng.create(seed);
    const below = (limit) => prng.uint32(random, 0, limit - 1);
    const value = () => prng.oneOf(random, [below(100), { a: below(9) }, [below(9), {}]]);
    const edit = (view) => {
      const key = Array.isArray(view) ? below(view.length + 1) : prng.oneOf(random, ["a", "b", "c"]);
      if (typeof view[key] === "object" && below(3) > 0) edit(view[key]);
      else if (Array.isArray(view)) view.splice(key, below(2), ...Array.from({ length: below(3) }, value));
      else if (below(4) === 0) delete view[key];
      else view[key] = value();
    };
    for (let step = 0; step < 200; ++step) {
      if (step === 40) await mine.flush().then(alice.goOffline);
      const text = mine.data.get("text");
      const at = below(text.length + 1);
      const kind = below(12);
      if (kind > 3) edit(prng.oneOf(random, [mine.value.list, mine.value.map]));
      else if (kind > 1) text.insert(at, prng.word(random, 1, 4));
      else if (kind > 0) text.delete(at, Math.min(3, text.length - at));
      else text.format(at, Math.min(4, text.length - at), { bold: below(2) === 0 || null });
      if (below(2) === 0) await null;
    }
    const [content, delta] = [mine.toJSON(), mine.data.get("text").toDelta()];
    await compact(theirs);
    await alice.goOnline();
    assert.deepEqual([mine.value, await owner.read(mine.url), mine.data.get("text").toDelta(), refusals], [content, content, delta, []], `seed ${seed}`);
  }
});
