// The model must fail a hub that breaks the promise, and excuse only the documented exceptions.
import assert from "node:assert/strict";
import test from "node:test";
import * as Y from "yjs";
import { INITIAL, LAYOUT, toYjs } from "./board.mjs";
import { effectsOf } from "./effects.mjs";
import { Ledger } from "./model.mjs";

function changed(copy, ...changes) {
  const result = structuredClone(copy);
  for (const change of changes) change(result);
  return result;
}

const stored = (copy) => new Y.Doc().getMap().set("data", toYjs(LAYOUT, copy));

/** A ledger in which each change was made to the initial content by another writer. */
function concurrent(...changes) {
  const ledger = new Ledger();
  changes.forEach((change, i) => ledger.record(`writer${i}`, effectsOf(INITIAL, changed(INITIAL, change), change)));
  return ledger;
}

const accepts = (ledger, ...changes) => ledger.audit(stored(changed(INITIAL, ...changes)));
const rejects = (kind, ledger, ...changes) => assert.throws(() => accepts(ledger, ...changes), { kind });

const addTag = (board) => board.cards[0].tags.push("t1");
const removeCard = (board) => board.cards.shift();
const moveCard = Object.assign((board) => board.cards.push(board.cards.shift()), { moved: ["cards/#card1"] });
const title = (token) => (board) => (board.title = token);

test("an edit must be there once, in its record", () => {
  const ledger = concurrent(addTag, title("t2"));
  accepts(ledger, addTag, title("t2"));
  rejects("lost", ledger, title("t2"));
  rejects("duplicated", ledger, addTag, addTag, title("t2"));
  rejects("misplaced", ledger, (board) => board.cards[1].tags.push("t1"), title("t2"));
});

test("a removal must hold, and excuses the edits inside the removed value", () => {
  const ledger = concurrent(removeCard, addTag);
  accepts(ledger, removeCard);
  rejects("removal lost", ledger, addTag);
});

test("one of two concurrent writes wins, and a later write always does", () => {
  const ledger = concurrent(title("t1"), title("t2"));
  accepts(ledger, title("t1"));
  accepts(ledger, title("t2"));
  rejects("removal lost", ledger);
  rejects("missing member", ledger, (board) => delete board.title);
  for (const writer of ["writer0", "writer1", "third"]) ledger.synced(writer);
  ledger.record("third", effectsOf(changed(INITIAL, title("t2")), changed(INITIAL, title("t3"))));
  rejects("lost", ledger, title("t1"));
});

test("a move excuses only concurrent edits of the moved element", () => {
  accepts(concurrent(moveCard, addTag), moveCard);
  rejects("lost", concurrent(moveCard, (board) => board.cards[1].tags.push("t1")), moveCard);
  const ledger = concurrent(moveCard);
  for (const writer of ["writer0", "second"]) ledger.synced(writer);
  ledger.record("second", effectsOf(changed(INITIAL, moveCard), changed(INITIAL, addTag, moveCard)));
  rejects("lost", ledger, moveCard);
});

test("concurrent creations both stay, and concurrent replacements leave one cell", () => {
  const create = (...tokens) => (board) => (board.extras = tokens);
  accepts(concurrent(create("t1"), create("t2")), create("t2", "t1"));
  rejects("lost", concurrent(create("t1"), create("t2")), create("t1"));
  const cell = (...tokens) => (board) => board.cells.splice(0, 1, ...tokens);
  rejects("wrong length", concurrent(cell("t1"), cell("t2")), cell("t1", "t2"));
});

test("a report excuses only an edit that the hub may reject", () => {
  const ledger = concurrent((board) => board.seats.push("t2"), addTag);
  rejects("lost", ledger, addTag);
  ledger.report("writer0", { root: "data", path: ["seats"], content: ["t2"] });
  accepts(ledger, addTag);
  ledger.report("writer1", { root: "data", path: ["cards", 0, "tags"], content: ["t1"] });
  rejects("wrongly rejected", ledger);
});

test("a value must keep its stored kind", () => {
  const data = stored(INITIAL);
  data.set("notes", INITIAL.notes);
  assert.throws(() => new Ledger().audit(data), { kind: "wrong kind" });
});

test("two creations merge, unless a restored hub has lost one", () => {
  const links = (token) => (board) => (board.cards[0].links = [token]);
  const ledger = concurrent(links("t1"), links("t2"));
  rejects("lost", ledger, links("t1"));
  ledger.resent(ledger.edits[1]);
  accepts(ledger, links("t1"));
  accepts(ledger, links("t2"));
});
