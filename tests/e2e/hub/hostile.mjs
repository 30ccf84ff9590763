// Programs that write their own frames: whatever they send, the room's rules hold, and nothing that
// was refused is in the object, with anybody else, or on the disk.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { WebSocket } from "ws";
import * as Y from "yjs";
import { decode, encode } from "../../../clients/js/dist/protocol/codec.js";
import { startHub, syncer, temporaryDirectory, unique, when, within } from "../support/support.mjs";

const data = temporaryDirectory();
const hub = await startHub({ data });
const alice = syncer(hub, "alice");
test.after(async () => {
  alice.close();
  assert.equal((await hub.stop()).status, 0, hub.stderr);
});

/** In everything that is forbidden here. */
const FORBIDDEN = "FORBIDDEN";

/** A session without a client's manners. */
class Frames {
  heard = [];
  #request = 0;
  #sequence = 0;
  #listeners = new Set();

  static async open(name) {
    const session = new Frames();
    session.socket = new WebSocket(`${hub.url}/sync`, "syncline.v1");
    session.closed = new Promise((resolve) => session.socket.on("close", resolve));
    session.socket.on("message", (frame) => {
      session.heard.push(decode(new Uint8Array(frame)));
      session.#listeners.forEach((listener) => listener());
    });
    await within(new Promise((resolve) => session.socket.on("open", resolve)), "connection");
    const identity = `hyperty://example.org/${name}`;
    await session.ask("hello", { version: 1, token: "", identity, session: "", features: [] });
    return session;
  }

  async until(find) {
    await when(() => this.heard.some(find), (check) => this.#listeners.add(check), "answer");
    return this.heard.find(find);
  }

  ask(type, fields) {
    const request = ++this.#request;
    this.socket.send(encode({ type, request, ...fields }));
    return this.until((message) => message.request === request && message.type !== "provisional");
  }

  /** Resolves to the object's document, as this session may see it. */
  async subscribe(url) {
    const answer = await this.ask("subscribe", { url, since: null, state_vector: new Uint8Array([0]), live: true });
    this.channel = answer.channel;
    this.#sequence = 0;
    return copyOf(answer.missing.map(({ update }) => update));
  }

  /** Resolves to the room's word on one update. */
  update(update, relayed = false) {
    const [channel, sequence] = [this.channel, ++this.#sequence];
    this.socket.send(encode({ type: "update", request: 0, channel, sequence, relayed, update }));
    return this.until(
      (message) =>
        message.channel === channel &&
        ((message.type === "update_refused" && message.sequence === sequence) ||
          (message.type === "ack" && message.upto >= sequence)),
    );
  }
}

function copyOf(updates) {
  const doc = new Y.Doc();
  updates.forEach((update) => Y.applyUpdate(doc, update));
  return doc;
}

/** What `change` does to a copy of the document, as an update. */
function edit(doc, change, clientID = undefined) {
  const copy = copyOf([Y.encodeStateAsUpdate(doc)]);
  if (clientID !== undefined) copy.clientID = clientID;
  const before = Y.encodeStateVector(copy);
  copy.transact(() => change(copy.getMap("data")));
  return Y.encodeStateAsUpdate(copy, before);
}

function assertNothingForbiddenIsKept() {
  for (const file of readdirSync(data)) assert.ok(!readFileSync(join(data, file)).includes(FORBIDDEN), file);
}

test("a reader changes nothing, by whatever message", async () => {
  const url = unique();
  const mine = await alice.create(url, { title: "Plan", steps: [1, 2, 3] });
  const mallory = await Frames.open("mallory");
  const doc = await mallory.subscribe(url);
  const write = (root) => root.set("title", FORBIDDEN);
  const erase = (root) => [...root.keys()].forEach((key) => root.delete(key));
  for (const relayed of [false, true]) {
    assert.equal((await mallory.update(edit(doc, write), relayed)).code, 403);
    assert.equal((await mallory.update(edit(doc, erase), relayed)).code, 403);
    const forged = await mallory.update(edit(doc, write, mine.doc.clientID), relayed);
    assert.equal(forged.reason, relayed ? "denied" : "client_id_taken");
  }
  const { identity } = alice;
  const requests = {
    edit: { root: "data", kind: "map", ops: [{ op: "set", pointer: "/title", value: FORBIDDEN }] },
    set_access: { access: "open", if_epoch: 0 },
    transfer: { to: "hyperty://example.org/mallory", at_once: true, leave: false, if_epoch: 0 },
    take_over: {},
    invite: { identity },
    kick: { identity, reason: FORBIDDEN },
    delete: {},
  };
  for (const [type, fields] of Object.entries(requests))
    assert.equal((await mallory.ask(type, { url, ...fields })).code, 403, type);
  assert.deepEqual(await alice.read(url), { title: "Plan", steps: [1, 2, 3] });
  assert.deepEqual(mine.toJSON(), { title: "Plan", steps: [1, 2, 3] });
  assertNothingForbiddenIsKept();
  mallory.socket.close();
});

test("what hides among thousands of allowed writes is taken out", async () => {
  const url = unique();
  const rules = [
    { effect: "allow", actions: ["read", "subscribe"], who: "*" },
    { effect: "allow", actions: "write", who: "owner" },
    { effect: "allow", actions: "add", who: "subscriber", path: "/messages/*" },
  ];
  const mine = await alice.create(url, { title: "Plan", messages: { first: "Alice's" } }, { access: { rules } });
  const mallory = await Frames.open("mallory");
  const hidden = edit(await mallory.subscribe(url), (root) => {
    for (let i = 0; i < 2000; ++i) root.get("messages").set(`m${i}`, i);
    root.set("title", FORBIDDEN);
    root.get("messages").set("first", FORBIDDEN);
    for (let i = 2000; i < 4000; ++i) root.get("messages").set(`m${i}`, i);
  });
  const refused = await mallory.update(hidden);
  assert.deepEqual([refused.code, refused.paths.sort()], [403, ["/messages/first", "/title"]]);
  const { title, messages } = await alice.read(url);
  assert.deepEqual([title, messages.first, Object.keys(messages).length], ["Plan", "Alice's", 4001]);
  await when(
    () => mine.toJSON().messages.m3999 === 3999,
    (check) => mine.on("changed", check),
    "the allowed writes",
  );
  assert.equal(mine.toJSON().title, "Plan");
  assertNothingForbiddenIsKept();
  mallory.socket.close();
});

test("a cut frame ends its connection and nobody else's", async () => {
  const frame = encode({ type: "describe", request: 9, url: "comm://example.org/cut" });
  for (let length = 0; length < frame.length; ++length) {
    const mallory = await Frames.open("mallory");
    mallory.socket.send(frame.slice(0, length));
    assert.equal(await within(mallory.closed, "close"), 4400, `${length} bytes`);
  }
  assert.ok((await alice.ping()) >= 0);
});
