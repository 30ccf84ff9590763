// The codec against the golden frames that the C++ side reads too, and what is done to updates
// without a document against documents.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import * as Y from "yjs";
import { decode, encode, MalformedFrame } from "../dist/protocol/codec.js";
import { lacking } from "../dist/queue/queue.js";
import { hasRefused, isOfAnother, mark, markRefused, stateOf, unmarked } from "../dist/document/incarnation.js";
import { emptied, idsOf, pieces, without } from "../dist/document/updates.js";

const golden = new URL("../../../tests/unit/bus/golden/messages.json", import.meta.url);
// Only the command sends `maintain`.
const vectors = JSON.parse(readFileSync(golden, "utf8")).filter(({ message }) => message.type !== "maintain");

const bytes = (hex) => new Uint8Array(Buffer.from(hex, "hex"));
const fromGolden = (value) => {
  if (Array.isArray(value)) return value.map(fromGolden);
  if (value === null || typeof value !== "object") return value;
  if (typeof value.$hex === "string") return bytes(value.$hex);
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, fromGolden(item)]));
};

test("there are golden frames", () => assert.ok(vectors.length > 30));

for (const { name, hex, message } of vectors) {
  test(`golden: ${name}`, () => {
    assert.deepEqual(decode(bytes(hex)), fromGolden(message));
    assert.equal(Buffer.from(encode(fromGolden(message))).toString("hex"), hex);
  });
}

test("every cut or lengthened frame is malformed", () => {
  for (const { name, hex } of vectors) {
    const frame = bytes(hex);
    for (let end = 0; end < frame.length; ++end) {
      assert.throws(() => decode(frame.slice(0, end)), MalformedFrame, `${name} cut at ${end}`);
    }
    assert.throws(() => decode(new Uint8Array([...frame, 0])), MalformedFrame, `${name} and a byte`);
  }
});

test("a type nobody knows is told apart from garbage", () => {
  assert.deepEqual(decode(bytes("e80705ffff")), { type: "unknown", number: 1000, request: 5 });
});

/** Three clients who write next to and into each other's work, each in many transactions. */
function written() {
  const docs = [1, 2, 3].map((client) => Object.assign(new Y.Doc(), { clientID: client }));
  const [first] = docs;
  first.getMap("data").set("list", new Y.Array());
  for (let i = 0; i < 60; ++i) {
    const doc = docs[i % 3];
    for (const other of docs) Y.applyUpdate(doc, Y.encodeStateAsUpdate(other));
    const list = doc.getMap("data").get("list");
    list.insert(Math.floor(list.length / 2), [new Y.Map([["text", new Y.Text(`${i} `.repeat(10))]])]);
    list.get(0).get("text").insert(1, "and ");
    if (i % 5 === 4) list.delete(1);
  }
  for (const other of docs) Y.applyUpdate(first, Y.encodeStateAsUpdate(other));
  return first;
}

test("pieces of an update are short, and none waits for a later one", () => {
  const doc = written();
  const whole = Y.encodeStateAsUpdate(doc);
  const cut = pieces(whole, 1000);
  assert.ok(cut.length > whole.length / 1000);
  const copy = new Y.Doc();
  for (const update of cut) {
    assert.ok(update.length <= 1000, `${update.length} bytes`);
    Y.applyUpdate(copy, update);
    assert.equal(copy.store.pendingStructs, null);
    assert.equal(copy.store.pendingDs, null);
  }
  assert.deepEqual(copy.getMap("data").toJSON(), doc.getMap("data").toJSON());
  assert.deepEqual(Y.encodeStateAsUpdate(copy), whole);
});

test("an emptied update lets what came later stand", () => {
  const doc = new Y.Doc();
  const updates = [];
  doc.on("update", (update) => updates.push(update));
  for (const key of ["a", "b", "c"]) doc.getMap("data").set(key, key);
  const copy = new Y.Doc();
  for (const update of [updates[0], emptied(idsOf(updates[1])), updates[2]]) Y.applyUpdate(copy, update);
  assert.deepEqual(copy.getMap("data").toJSON(), { a: "a", c: "c" });
  assert.deepEqual(idsOf(updates[1]), [{ client: doc.clientID, from: 1, to: 2 }]);
});

test("an update is cut where others go on: what they write and delete is theirs", () => {
  const doc = new Y.Doc();
  const updates = [];
  doc.on("update", (update) => updates.push(update));
  const text = doc.getText();
  text.insert(0, "one two");
  text.delete(0, 1);
  text.insert(6, " three"); // one struct with what is before it
  text.delete(2, 2);
  const later = updates.splice(2);
  const ends = Y.parseUpdateMeta(later[0]).from;
  const copy = new Y.Doc();
  Y.applyUpdate(copy, without(Y.encodeStateAsUpdate(doc), ends, later));
  assert.deepEqual(Y.encodeStateVector(copy), Y.encodeStateVectorFromUpdate(Y.mergeUpdates(updates)));
  assert.match(copy.getText().toString(), /^ne.*wo$/);
  for (const update of later) Y.applyUpdate(copy, update);
  assert.deepEqual(Y.encodeStateAsUpdate(copy), Y.encodeStateAsUpdate(doc));
});

test("what a room lacks never waits for the queue, also where others have built on that", () => {
  const [mine, theirs, room] = [new Y.Doc(), new Y.Doc(), new Y.Doc()];
  const nothing = Y.encodeStateVector(room);
  mine.getText().insert(0, "lost ");
  const queue = [];
  mine.on("update", (update, origin) => origin ?? queue.push({ update }));
  mine.getText().insert(5, "queued ");
  Y.applyUpdate(room, lacking(mine, nothing, queue).update);
  assert.equal(room.getText().toString(), "lost ");

  Y.applyUpdate(theirs, Y.encodeStateAsUpdate(mine));
  theirs.getText().insert(12, "theirs ");
  Y.applyUpdate(mine, Y.encodeStateAsUpdate(theirs), "theirs");
  mine.getText().insert(19, "mine");
  const again = new Y.Doc();
  const all = lacking(mine, nothing, queue);
  for (const update of [all.update, ...all.queue.map(({ update }) => update)]) {
    Y.applyUpdate(again, update);
    assert.equal(again.store.pendingStructs, null);
  }
  assert.equal(again.getText().toString(), "lost queued theirs mine");
});

test("a mark stays at home, and nothing else does, whatever its client id", () => {
  const doc = new Y.Doc();
  doc.clientID = 2 ** 52 + 5;
  doc.getText("t").insert(0, "Our plan");
  const before = Y.encodeStateVector(doc);
  const plain = Y.encodeStateAsUpdate(doc);
  mark(doc, "comm://example.org/board", "1234", null);
  assert.notDeepEqual(Y.encodeStateAsUpdate(doc), plain);
  assert.deepEqual(Y.decodeUpdate(stateOf(doc)), Y.decodeUpdate(plain));
  assert.equal(Y.decodeUpdate(stateOf(doc, before)).structs.length, 0);
  let update;
  doc.on("update", (made) => (update = made));
  doc.getText("t").delete(0, 8);
  assert.deepEqual(unmarked(update), update);
  assert.equal(Y.decodeUpdate(update).ds.clients.size, 1);
});

test("that something was refused makes no document one of another incarnation", () => {
  const url = "comm://example.org/board";
  const doc = new Y.Doc();
  mark(doc, url, "1234", null);
  const before = Y.encodeStateVector(doc);
  markRefused(doc, url, null);
  assert.ok(hasRefused(doc, url));
  // As a storage brings it, or another tab.
  const { from } = Y.parseUpdateMeta(Y.encodeStateAsUpdate(doc, before));
  assert.equal(from.size, 1);
  assert.equal(isOfAnother(from.keys(), url, "1234"), false);
  assert.equal(isOfAnother(doc.store.clients.keys(), url, "5678"), true);
});

test("a mark is found at any offset of an update", () => {
  const id = { client: 2 ** 52 + 5, from: 0, to: 1 };
  for (let count = 0; count < 20; ++count) {
    const others = Array.from({ length: count }, (_, at) => ({ client: 5 ** (count - at), from: 0, to: 200 }));
    assert.deepEqual(idsOf(unmarked(emptied([...others, id]))), others);
  }
});
