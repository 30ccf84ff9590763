// What @syncline/client foresees, against what a real room decides: random rules, random transactions.
// One that throws has to leave no trace, and is then made again past the client: the room has to refuse
// it. Where the rules turn on nothing that only the room knows, all that the room refuses has to throw.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { Syncer, toShared } from "@syncline/client";
import { WebSocket } from "ws";
import * as Y from "yjs";
import { command, run, startHub, syncer, temporaryDirectory, unique, within } from "../support/support.mjs";

const { SYNCLINE_SEED, SYNCLINE_FIRST_SEED, SYNCLINE_SEEDS } = process.env;
const FIRST = Number(SYNCLINE_SEED || SYNCLINE_FIRST_SEED || 1);
const SEEDS = SYNCLINE_SEED ? 1 : Number(SYNCLINE_SEEDS || 150);
const WRITES = 12;

const BOB = "hyperty://example.org/bob";
const KEYS = ["a", "b", "c/~"];
const FOLLOW = { effect: "allow", actions: ["read", "subscribe", "administer"], who: "*" };
const SURE = ["*", "*", "*", "owner", "subscriber", "anonymous", BOB, "hyperty://*/b*", "hyperty://**e", "hyperty://*/x*"];
const UNSURE = ["creator", "creator", "creator", "creator", "invited", "group:staff", "role:none"];

function file(content) {
  const path = join(temporaryDirectory(), "file.json");
  writeFileSync(path, JSON.stringify(content));
  return path;
}

function dice(seed) {
  let state = seed | 0;
  const below = (n) => {
    let mixed = (state = (state + 0x9e3779b9) | 0);
    for (const factor of [0x21f0aaad, 0x735a2d97]) mixed = Math.imul(mixed ^ (mixed >>> 15), factor);
    return ((mixed ^ (mixed >>> 15)) >>> 0) % n;
  };
  return { below, pick: (list) => list[below(list.length)], some: (most, make) => Array.from({ length: 1 + below(most) }, make) };
}

function rulesOf({ below, pick, some }, sure) {
  const path = () => (below(12) ? some(3, () => pick(["/a", "/b", "/c~1~0", "/*", "/*", "/**"])).join("") : "");
  const rules = some(6, (_, n) => ({
    effect: pick(["allow", "allow", "deny"]),
    actions: some(2, () => pick(["add", "change", "remove", "write"])),
    who: some(2, () => pick(sure ? SURE : pick([SURE, UNSURE]))),
    priority: below(3) - 1,
    ...(below(5) && { path: some(2, path) }),
    ...(!below(4) && { root: pick(["*", "data", "text", "xml"]) }),
    ...(!below(3) && { name: `name ${n}` }),
    ...(!sure && !below(6) && { when: { domain: { equals: pick(["example.org", "example.com"]) } } }),
  }));
  if (!below(3)) rules.push({ effect: "allow", actions: "write", who: "*", priority: 1 });
  return { combine: pick(["deny-overrides", "allow-overrides", "first-applicable"]), rules: [FOLLOW, ...rules] };
}

function valueOf(random, depth = 2) {
  const inner = () => valueOf(random, depth - 1);
  const map = () => Object.fromEntries(random.some(3, () => [random.pick(KEYS), inner()]));
  const leaves = [() => random.below(100), () => new Y.Text("text")];
  return toShared(random.pick(depth > 0 ? [...leaves, map, map, () => random.some(3, inner)] : leaves)());
}

function typesIn(type) {
  if (!(type instanceof Y.AbstractType)) return [];
  if (type instanceof Y.Map) return [type, ...KEYS.flatMap((key) => typesIn(type.get(key)))];
  return [type, ...(type instanceof Y.Text ? type.toDelta().map(({ insert }) => insert) : type.toArray()).flatMap(typesIn)];
}
const typesOf = (doc) => [doc.getMap("data"), doc.getText("text"), doc.getXmlFragment("xml")].flatMap(typesIn);
const stateOf = (doc) => [Y.encodeSnapshot(Y.snapshot(doc)), typesOf(doc).map((type) => [type.length, type.toJSON()])];

function edit(type, random, sure) {
  const key = random.pick(KEYS);
  const at = random.below((type.length ?? 0) + 1);
  const count = Math.min(1 + random.below(2), type.length - at);
  const set = () => type.set(key, valueOf(random));
  const edits = type instanceof Y.Map ? [set, set, set, () => type.delete(key)] : [() => type.delete(at, count)];
  if (type instanceof Y.Map && type.parent) edits.push(() => type.clear());
  if (type instanceof Y.Array) edits.push(() => type.insert(at, random.some(2, () => valueOf(random))));
  if (type instanceof Y.XmlFragment) edits.push(() => type.insert(at, [random.pick([new Y.XmlElement("p"), new Y.XmlText("x")])]));
  if (type instanceof Y.Text) edits.push(() => type.insert(at, "xy"), () => type.format(at, count, { bold: random.pick([true, null]) }));
  if (type instanceof Y.Text && (type.parent || !sure)) edits.push(() => type.insertEmbed(at, toShared({ a: 1 })));
  if (type.setAttribute) edits.push(() => type.setAttribute(key, "v"));
  random.pick(edits)();
}

/** The same edits for the same seed; often several of one type. */
function write(doc, seed, sure) {
  const random = dice(seed);
  let type;
  random.some(random.pick([1, 4]), () => edit((type = type && random.below(2) ? type : random.pick(typesOf(doc))), random, sure));
}

async function compare(object, seed, sure, counts) {
  const before = stateOf(object.doc);
  let thrown, refused;
  const off = object.on("rejected", (refusal) => (refused ??= refusal));
  try {
    object.transact(() => write(object.doc, seed, sure));
  } catch (error) {
    if (error.code !== 403) throw error;
    thrown = error;
    assert.deepEqual([stateOf(object.doc), object.pending], [before, 0]);
    object.doc.transact(() => write(object.doc, seed, sure));
  }
  await object.flush();
  off();
  if (thrown) assert.equal(refused?.error.code, 403, `the room took it, but: ${thrown.message}`);
  // Only the room compares a new value with the one that it replaces. `paths` then names that value.
  const [, path] = / may not (?:add|change) (\S+) of /.exec(refused?.error.message) ?? [];
  const isInsideNewValue = !thrown && path !== undefined && refused.paths.some((each) => path.startsWith(`${each}/`));
  if (sure && refused?.error.code === 403 && !isInsideNewValue) {
    assert.ok(thrown, `not foreseen: ${refused.error.message}`);
    // Of several forbidden things each may name another.
    const what = ({ message }) => message.split(" of ")[0];
    if (what(thrown) === what(refused.error) && refused.paths.length === 1) {
      assert.equal(thrown.rule, refused.error.rule);
      assert.ok(refused.error.message.startsWith(thrown.message));
      ++counts.inTheSameWords;
    }
  }
  ++counts[thrown ? "thrown" : refused ? "leftToTheRoom" : "taken"];
}

async function play(syncers, seed, counts) {
  const random = dice(seed);
  const sure = seed % 2 === 0;
  const url = unique();
  const doc = new Y.Doc();
  for (const key of KEYS) doc.getMap("data").set(key, valueOf(random, 3));
  doc.getText("text").insert(0, "text");
  doc.getXmlFragment("xml").push([new Y.XmlElement("p")]);
  const access = rulesOf(random, sure);
  await syncers[0].create(url, doc, { access, durable: false, invite: random.pick([[], [BOB]]) });
  // Only a subscription tells its creator the verdict.
  if (sure) await syncers[0].unsubscribe(url);
  const objects = await Promise.all(syncers.map((each) => each.subscribe(url)));
  const settle = async () => {
    // An answer comes after all that the room said before. Yjs may tidy up formats then.
    do await Promise.all(syncers.map((each) => each.flush().then(() => each.describe(url))));
    while (objects.some(({ pending }) => pending > 0));
  };
  for (let n = 0; n < WRITES; ++n) {
    const object = random.pick(objects);
    if (object.mayWrite === "none" || !random.below(12)) await syncers[0].setAccess(url, rulesOf(random, sure));
    else await compare(object, random.below(2 ** 31), sure, counts);
    await settle();
  }
  const tree = await syncers[0].read(url);
  for (const object of objects) assert.deepEqual(object.toJSON(), tree);
  await Promise.all(syncers.map((each) => each.unsubscribe(url)));
}

test("what throws the room would refuse, and what it refuses throws where that can be known", async (t) => {
  const hub = await startHub({ more: ["--config", file({ groups: { staff: [BOB] } })] });
  const syncers = [syncer(hub, "alice"), syncer(hub, "bob"), new Syncer({ url: hub.url, WebSocket })];
  t.after(() => (syncers.forEach((each) => each.close()), hub.stop()));
  const counts = { taken: 0, thrown: 0, inTheSameWords: 0, leftToTheRoom: 0 };
  for (let n = 0; n < SEEDS; ++n) {
    await within(play(syncers, FIRST + n, counts), "end of a seed").catch((error) => {
      console.error(`again: SYNCLINE_SEED=${FIRST + n} node tests/e2e/js/js_foresight.mjs ${command}`);
      throw error;
    });
  }
  t.diagnostic(`${SEEDS} seeds from ${FIRST}: ${JSON.stringify(counts)}`);
  if (SEEDS >= 100) assert.ok(Object.values(counts).every((count) => count > 0));
});

test("who may remove a node needs no right to change what goes with it", async (t) => {
  const hub = await startHub();
  const alice = syncer(hub, "alice");
  t.after(() => (alice.close(), hub.stop()));
  for (const path of [["/a", "/a/b"], ["/a", "/a/other"]]) {
    const rules = [FOLLOW, { effect: "allow", actions: "remove", who: "*", path }];
    const object = await alice.create(unique(), { a: { b: { c: 1 } } }, { access: { rules } });
    object.transact((data) => data.delete("a"));
    await within(object.flush(), "acknowledgement");
    assert.deepEqual(await alice.read(object.url), {});
  }
});

test("a token's role counts, and so do rights that were changed a line before", async (t) => {
  const auth = file({ kty: "oct", k: randomBytes(32).toString("base64url") });
  const hub = await startHub({ more: ["--auth", auth] });
  t.after(() => hub.stop());
  const bearer = async (role) => {
    const { stdout } = await run(["token", "--auth", auth, "--identity", `hyperty://example.org/${role}`, "--grant", `**=${role}`]);
    const made = new Syncer({ url: hub.url, token: stdout, WebSocket });
    t.after(() => made.close());
    return made;
  };
  const [admin, owner, writer] = await Promise.all(["admin", "owner", "writer"].map(bearer));
  const url = unique();
  const allow = (who, path) => ({ effect: "allow", actions: "write", who, path });
  await admin.create(url, {}, { access: { rules: [FOLLOW, allow("owner", "/a"), allow("*", "/b")] } });
  const sets = async (who, key, value) => {
    const object = await who.subscribe(url);
    object.transact((data) => data.set(key, value));
    await within(object.flush(), "acknowledgement");
    assert.equal(await who.read(url, `/${key}`), value);
  };
  await sets(admin, "c", 1);
  await sets(owner, "a", 2);
  await assert.rejects(sets(writer, "a", 3), { code: 403, rule: "default" });
  await admin.transfer(url, writer.identity);
  await writer.takeOver(url);
  await sets(writer, "a", 4);
  await assert.rejects(sets(writer, "c", 5), { code: 403, rule: "default" });
  await Promise.all([writer.setAccess(url, "open"), sets(writer, "c", 6)]);
});
