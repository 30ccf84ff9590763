// JavaScript's { merge: false } and { undo: false }, beside rejections, reloads, other users and undo.
import assert from "node:assert/strict";
import { join } from "node:path";
import test from "node:test";
import { Counter, OrderedList, UndoHistory } from "@syncline/client";
import { fileStorage } from "@syncline/client/file-storage";
import { enter } from "../e2e/support/field_support.mjs";
import { denying, offlineSyncer } from "../e2e/support/js_support.mjs";
import { startHub, syncer, temporaryDirectory, unique } from "../e2e/support/support.mjs";

const hub = await startHub();
const bob = syncer(hub, "bob");
test.after(() => bob.close().then(() => hub.stop()));

const SCHEMA = { properties: { row: { properties: { city: { maxLength: 12 }, name: { maxLength: 12 } } } } };
const INVALID = "Llanfairpwllgwyngyll";

const withoutUndo = (object, body) => object.transact(body, { undo: false });
const enterCity = (object, city) => enter(object.value.row, "city", city, { merge: false });
const assignCity = (object, city) => (object.value.row.city = city);

/** Each row writes the city. `isStep`: undo takes that back. */
const ROWS = {
  "a cell": { isStep: true, write: enterCity },
  "a cell over a text": { isStep: true, write: enterCity, initial: { $type: "text", text: "Nara" } },
  "a cell in a transaction": { isStep: true, write: (object, city) => object.transact(() => enterCity(object, city)) },
  "a cell without undo": { write: (object, city) => withoutUndo(object, () => enterCity(object, city)) },
  "a view without undo": { write: (object, city) => withoutUndo(object, () => assignCity(object, city)) },
  "a Y.Map without undo": { write: (object, city) => withoutUndo(object, (data) => data.get("row").set("city", city)) },
  "nested transactions without undo": {
    write: (object, city) => withoutUndo(object, () => object.transact(() => withoutUndo(object, () => assignCity(object, city)))),
  },
};

/** Ann's program, with a row that starts as "Oak in Nara". */
class Ann {
  file = join(temporaryDirectory(), "ann.db");

  static async start(t, { initial = "Nara", write, isStep } = {}) {
    const ann = Object.assign(new Ann(), { write: (city) => write(ann.object, city), isStep });
    ann.theirs = await bob.create(unique(), { row: { name: "Oak", city: initial } }, { access: "open", schema: SCHEMA });
    await ann.open({ isOnline: true });
    t.after(() => ann.syncer.close());
    return ann;
  }

  async open({ isOnline }) {
    this.syncer = offlineSyncer(hub, "ann", fileStorage(this.file));
    if (isOnline) await this.syncer.goOnline();
    this.object = await this.syncer.subscribe(this.theirs.url);
    this.object.on("rejected", () => {});
    this.history = new UndoHistory(this.object);
  }

  async reload() {
    await this.syncer.save();
    await this.syncer.close();
    await this.open({ isOnline: false });
  }

  rename(name) {
    this.object.value.row.name = name;
  }

  undoAll() {
    while (this.history.canUndo) this.history.undo();
  }

  /** Checks her copy and the hub's. */
  async has(expected, { rejected = 0 } = {}) {
    if (this.syncer.state !== "connected") await this.syncer.goOnline();
    await this.object.flush();
    const { row } = await bob.read(this.theirs.url);
    assert.deepEqual(this.object.toJSON().row, row);
    assert.match(`${row.name} in ${row.city}`, new RegExp(`^${expected}$`));
    assert.equal(this.object.rejected.length, rejected);
  }
}

const undone = ({ isStep }) => (isStep ? "Oak in Nara" : "Oak in Rome");

const COLUMNS = {
  async "undo and redo of the writes around it"(ann) {
    ann.rename("Ash");
    ann.write("Rome");
    ann.rename("Elm");
    ann.undoAll();
    await ann.has(undone(ann));
    while (ann.history.canRedo) ann.history.redo();
    await ann.has("Elm in Rome");
  },
  async "undo of an earlier write of the member"(ann) {
    enterCity(ann.object, "Graz");
    ann.write("Rome");
    ann.undoAll();
    await ann.has(undone(ann));
  },
  async "undo of a later write of the member"(ann) {
    ann.write("Rome");
    ann.history.endStep();
    enterCity(ann.object, "Graz");
    ann.history.undo();
    await ann.has("Oak in Rome");
  },
  async "a step to redo"(ann) {
    ann.rename("Ash");
    ann.history.undo();
    ann.write("Rome");
    ann.history.redo();
    await ann.has(ann.isStep ? "Oak in Rome" : "Ash in Rome");
  },
  async "a listener that also makes a step"(ann) {
    const off = ann.object.on("changed", () => {
      off();
      ann.rename("Elm");
      ann.write("Rome");
    });
    ann.rename("Ash");
    await ann.has("Elm in Rome");
    ann.undoAll();
    await ann.has(undone(ann));
  },
  async "a known rule"(ann) {
    await Promise.all([ann.object.once("access"), bob.setAccess(ann.theirs.url, denying(ann.syncer.identity, "write", "/row/city"))]);
    assert.throws(() => ann.write("Rome"), { code: 403 });
    assert.equal(ann.history.canUndo, false);
    await ann.has("Oak in Nara");
  },
  async "a rule that is set while offline"(ann) {
    await ann.syncer.goOffline();
    await bob.setAccess(ann.theirs.url, denying(ann.syncer.identity, "write", "/row/city"));
    ann.write("Rome");
    ann.rename("Ash");
    await ann.has("Ash in Nara", { rejected: 1 });
    ann.undoAll();
    await bob.setAccess(ann.theirs.url, "open");
    await ann.syncer.ping();
    await ann.syncer.resume(ann.object.rejected[0]);
    await ann.has("Oak in Rome");
  },
  async "a schema"(ann) {
    ann.write(INVALID);
    await ann.has("Oak in Nara", { rejected: 1 });
    ann.write("Rome");
    await ann.has("Oak in Rome", { rejected: 1 });
  },
  async "undo after another write's rejection"(ann) {
    await ann.syncer.goOffline();
    ann.rename(INVALID);
    enterCity(ann.object, "Graz");
    ann.write("Rome");
    await ann.has("Oak in Rome", { rejected: 1 });
    ann.undoAll();
    await ann.has(undone(ann), { rejected: 1 });
  },
  async "offline undo and a reload"(ann) {
    await ann.syncer.goOffline();
    ann.rename("Ash");
    ann.write("Rome");
    ann.undoAll();
    await ann.reload();
    ann.theirs.value.count = 1;
    await ann.theirs.flush();
    await ann.has(undone(ann));
  },
  async "a concurrent cell and a reload"(ann) {
    await ann.syncer.goOffline();
    for (const city of ["R", "Ro", "Rom", "Rome"]) ann.write(city);
    await ann.reload();
    assert.equal(ann.object.value.row.city, "Rome");
    enterCity(ann.theirs, "Paris");
    await ann.theirs.flush();
    await ann.has("Oak in (Rome|Paris)");
  },
};

for (const [column, play] of Object.entries(COLUMNS))
  for (const [name, row] of Object.entries(ROWS)) test(`${column}: ${name}`, async (t) => play(await Ann.start(t, row)));

test("a part of a transaction cannot stay out of the history", async (t) => {
  const ann = await Ann.start(t);
  const body = () => {
    ann.rename("Ash");
    withoutUndo(ann.object, () => assignCity(ann.object, "Rome"));
  };
  assert.throws(() => ann.object.transact(body), { code: 400, message: /outermost/ });
  await ann.has("Oak in Nara");
});

test("undoing an addition removes the writes in it, and leaves those beside it", async (t) => {
  const { object, history } = await Ann.start(t);
  const rows = new OrderedList(object.value, "rows");
  rows.push({ note: { $type: "text", text: "a" } });
  withoutUndo(object, () => {
    rows.at(0).note = "a b";
    rows.push({ note: "c" });
  });
  history.undo();
  assert.deepEqual(rows.values(), [{ note: "c" }]);
  history.redo();
  assert.deepEqual(rows.values(), [{ note: "a b" }, { note: "c" }]);
});

test("undo takes back a counter's recorded additions, and leaves those without undo", async () => {
  const object = await bob.create(unique(), { votes: {} });
  const [history, votes] = [new UndoHistory(object), new Counter(object.value.votes)];
  votes.add(1);
  withoutUndo(object, () => votes.add(10));
  history.undo();
  assert.equal(votes.value, 10);
  history.redo();
  assert.equal(votes.value, 11);
});
