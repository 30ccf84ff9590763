// A seeded test that an editor's document never diverges from its object, whatever causes a rebuild.
//
// Two users type, format, restructure and undo. Meanwhile they go offline, write invalid titles, create
// the same member and lose their role, and the object is compacted.
import assert from "node:assert/strict";
import process from "node:process";
import test from "node:test";
import { editorDocument } from "@syncline/client";
import * as Y from "yjs";
import { Chance } from "../../property/support.mjs";
import { offlineSyncer } from "../support/js_support.mjs";
import { startHub, syncer, unique } from "../support/support.mjs";

const { SYNCLINE_SEED, SYNCLINE_FIRST_SEED = 1, SYNCLINE_SEEDS = 30 } = process.env;
const SEEDS = SYNCLINE_SEED ? [Number(SYNCLINE_SEED)] : Array.from({ length: SYNCLINE_SEEDS }, (_, i) => Number(SYNCLINE_FIRST_SEED) + i);
const STEPS = 80;
const WORDS = ["a", "oak", "two words", "😀", "😁x", "\n"];

const hub = await startHub();
const owner = syncer(hub, "owner");
test.after(() => owner.close().then(() => hub.stop()));

const rootsOf = (doc) => [doc.getText("text"), doc.getXmlFragment("xml"), doc.getMap("data").get("notes")];

/** One level of a type. A text is a list of its units with their formats. */
function levelOf(type) {
  const attributes = type.getAttributes?.() ?? {};
  if (!(type instanceof Y.Text)) return { attributes, children: type.toArray() };
  const unitsOf = (insert) => (typeof insert === "string" ? insert.split("") : [insert]);
  return { attributes, children: type.toDelta().flatMap(({ insert, attributes }) => unitsOf(insert).map((unit) => ({ unit, ...attributes }))) };
}

function contentOf(type, read = levelOf) {
  const { attributes, children } = read(type);
  return { name: type.nodeName, attributes, children: children.map((child) => (child instanceof Y.AbstractType ? contentOf(child, read) : child)) };
}

/** What an editor shows. It holds on to its types, and reads one again only at its event. */
class Screen {
  levels = new Map();

  constructor(roots) {
    this.roots = roots;
    this.plainText = roots[2].toString();
    for (const root of roots) {
      this.read(root);
      root.observeDeep((events) => events.forEach(({ target }) => this.read(target)));
    }
    roots[2].observe(({ delta }) => this.applyDelta(delta));
  }

  read(type) {
    this.levels.set(type, levelOf(type));
    for (const child of this.levels.get(type).children) if (child instanceof Y.AbstractType && !this.levels.has(child)) this.read(child);
  }

  applyDelta(delta) {
    let at = 0;
    for (const { retain = 0, insert = "", delete: removed = 0 } of delta) {
      this.plainText = this.plainText.slice(0, at) + insert + this.plainText.slice(at + removed);
      at += retain + insert.length;
    }
  }

  get content() {
    return this.roots.map((root) => contentOf(root, (type) => this.levels.get(type)));
  }
}

class User {
  rebuilds = 0;

  static async join(name, url, chance) {
    const user = Object.assign(new User(), { chance, identity: `hyperty://example.org/${name}`, syncer: offlineSyncer(hub, name) });
    await owner.setMember(url, user.identity, "editor");
    await user.syncer.goOnline();
    user.object = await user.syncer.subscribe(url);
    user.object.on("rejected", () => {});
    user.object.on("rebuilt", () => ++user.rebuilds);
    user.editor = editorDocument(user.object);
    user.screen = new Screen(rootsOf(user.editor.doc));
    user.history = new Y.UndoManager(user.screen.roots, { captureTimeout: Infinity, trackedOrigins: new Set([user]) });
    return user;
  }

  get isOnline() {
    return this.syncer.state === "connected";
  }

  /** A read-only editor only types, since its other changes would be withheld. */
  edit() {
    const { chance, editor, history } = this;
    const [text, xml, notes] = this.screen.roots;
    if (chance.chance(0.6)) history.stopCapturing();
    const write = (body) => editor.doc.transact(body, this);
    if (editor.readOnly) return write(() => notes.insert(0, "v"));
    const nodes = [xml, ...xml.createTreeWalker(() => true)];
    const edits = [
      [3, () => write(() => this.editText(text, true))],
      [3, () => write(() => this.editText(notes, false))],
      [5, () => write(() => this.editNode(chance.pick(nodes)))],
      [2, () => history.undo()],
      [1, () => history.redo()],
    ];
    chance.weighted(edits)();
  }

  editText(text, isRich) {
    const { chance } = this;
    const units = levelOf(text).children;
    const places = [...units.keys(), units.length].filter((at) => !/[\udc00-\udfff]/.test(units[at]?.unit));
    const first = chance.below(places.length);
    const at = places[first];
    const length = places[Math.min(first + chance.below(4), places.length - 1)] - at;
    const edits = [
      [5, () => text.insert(at, chance.pick(WORDS))],
      [2, () => text.delete(at, length)],
      [isRich ? 2 : 0, () => text.format(at, length, { bold: chance.pick([true, null]) })],
      [isRich ? 1 : 0, () => text.insertEmbed(at, { image: chance.below(3) })],
    ];
    chance.weighted(edits)();
  }

  editNode(node) {
    const { chance } = this;
    if (node instanceof Y.XmlText) return this.editText(node, true);
    const element = new Y.XmlElement(chance.pick(["paragraph", "heading"]));
    element.insert(0, [new Y.XmlText(chance.pick(WORDS))]);
    const edits = [
      [4, () => node.insert(chance.below(node.length + 1), [element])],
      [node.length > 0 ? 2 : 0, () => node.delete(chance.below(node.length))],
      [node.nodeName ? 2 : 0, () => node.setAttribute("level", chance.below(3))],
    ];
    chance.weighted(edits)();
  }

  /** Writes through the object, unless that is known to be forbidden. */
  write(body) {
    if (this.object.mayWrite !== "none") body(this.object.value);
  }

  /** The object's content, read from a copy so that its roots keep no type. */
  get content() {
    const copy = new Y.Doc();
    Y.applyUpdate(copy, Y.encodeStateAsUpdate(this.object.doc));
    return rootsOf(copy).map((root) => contentOf(root));
  }

  check() {
    const { doc } = this.editor;
    const { content, screen } = this;
    assert.ok(rootsOf(doc).every((root, at) => root === screen.roots[at]), "a root was replaced");
    assert.deepEqual(screen.roots.map((root) => contentOf(root)), content);
    assert.deepEqual(screen.content, content);
    assert.equal(screen.plainText, String(screen.roots[2]));
    assert.deepEqual(doc.getMap("data").toJSON(), this.object.data.toJSON());
    assert.deepEqual(Y.encodeStateVector(doc), Y.encodeStateVector(this.object.doc));
  }
}

async function play(t, seed) {
  const chance = new Chance(seed);
  const schema = { properties: { title: { maxLength: 8 } } };
  const { url } = await owner.create(unique(), { title: "Plan", notes: new Y.Text("Notes") }, { access: "members", schema });
  await owner.unsubscribe(url);
  const users = [await User.join("ann", url, chance), await User.join("bob", url, chance)];
  t.after(() => Promise.all(users.map((user) => user.syncer.close())));
  const settle = async (user) => user.isOnline && (await user.syncer.ping(), await user.object.flush());
  const steps = [
    [24, (user) => user.edit()],
    [3, (user) => user.write((page) => (page.title = chance.pick(["Shed", "A title that is too long"])))],
    [2, (user, step) => user.write((page) => (page[`tags${step >> 4}`] ??= []).push(step))],
    [1, (user) => user.write((page) => (page.notes = `${page.notes}!`))],
    [3, (user) => (user.isOnline ? user.syncer.goOffline() : user.syncer.goOnline())],
    [2, (user) => owner.setMember(url, user.identity, chance.pick(["viewer", "editor", "editor"]))],
    [1, () => owner.compact(url)],
    [8, settle],
  ];
  for (let step = 0; step < STEPS; ++step) {
    await chance.weighted(steps)(chance.pick(users), step);
    for (const user of users) user.check();
  }
  for (const user of users) await owner.setMember(url, user.identity, "editor");
  for (const user of users) if (!user.isOnline) await user.syncer.goOnline();
  // The later rounds bring what Yjs has cleaned up after the first.
  for (const user of [...users, ...users, ...users]) await settle(user);
  for (const user of users) user.check();
  assert.deepEqual(users[0].content, users[1].content);
  assert.equal(await owner.read(url, "/notes"), users[0].screen.plainText);
  return users[0].rebuilds + users[1].rebuilds;
}

let rebuilds = 0;
for (const seed of SEEDS) test(`the documents stay equal with SYNCLINE_SEED=${seed}`, (t) => play(t, seed).then((count) => void (rebuilds += count)));

test("the seeds have caused rebuilds", (t) => {
  t.diagnostic(`${rebuilds} rebuilds in ${SEEDS.length} seeds`);
  assert.ok(rebuilds > 0);
});
