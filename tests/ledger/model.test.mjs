// The model must fail a hub that breaks the promise, and excuse only the documented exceptions.
import assert from "node:assert/strict";
import test from "node:test";
import * as Y from "yjs";
import { INITIAL, LAYOUT, toYjs } from "./board.mjs";
import { effectsOf } from "./effects.mjs";
import { Ledger } from "./model.mjs";
import { auditPresence } from "./presence.mjs";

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

const budget = (token) => (board) => (board.budget = token);
const both = (...changes) => (board) => changes.forEach((change) => change(board));

test("an edit that the hub may reject is there whole or not at all", () => {
  const transfer = concurrent(both(title("t1"), budget("t2")));
  accepts(transfer, title("t1"), budget("t2"));
  transfer.report("writer0", { root: "data", path: ["title"], content: "t1" });
  transfer.report("writer0", { root: "data", path: ["budget"], content: "t2" });
  accepts(transfer);
  rejects("half an edit", transfer, title("t1"));
  rejects("half an edit", transfer, budget("t2"));

  const seat = (board) => board.seats.push("t1");
  const move = concurrent(both(removeCard, seat));
  move.report("writer0", { root: "data", path: ["seats"], content: ["t1"] });
  accepts(move);
  accepts(move, removeCard, seat);
  rejects("half an edit", move, removeCard);
  rejects("half an edit", move, seat);
});

test("another writer may overwrite one half of an edit", () => {
  accepts(concurrent(both(title("t1"), budget("t2")), title("t3")), title("t3"), budget("t2"));
});

test("an edit inside a rejected one may be rejected too, with a report", () => {
  const create = both((board) => (board.extras = ["t1"]), title("!t2"));
  const ledger = concurrent(create);
  ledger.record("writer0", effectsOf(changed(INITIAL, create), changed(INITIAL, create, (board) => board.extras.push("t3"))));
  ledger.report("writer0", { root: "data", path: ["title"], content: "!t2" });
  ledger.report("writer0", { root: "data", path: ["extras"], content: ["t1"] });
  rejects("lost", ledger);
  ledger.report("writer0", { root: "data", path: ["extras"], content: ["t3"] });
  accepts(ledger);
});

test("a value that the schema or the rules forbid must not be stored", () => {
  const archive = (board) => board.archive.push({ id: "t1" });
  const seat = (token) => (board) => board.seats.push(token);
  rejects("denied value stored", concurrent(title("!t1")), title("!t1"));
  rejects("denied value stored", concurrent(archive), archive);
  rejects("denied value stored", Object.assign(concurrent(seat("t1"), seat("t2")), { hasSchema: true }), seat("t1"), seat("t2"));
});

test("a lock denies the edits that can reach the hub only while it holds", () => {
  const play = (...steps) => {
    const ledger = new Ledger();
    for (const step of steps) step(ledger);
    ledger.synced("ann");
    return ledger;
  };
  const write = (ledger) => ledger.record("ann", effectsOf(INITIAL, changed(INITIAL, budget("t1"))));
  const [lock, unlock] = [(ledger) => ledger.lock("budget"), (ledger) => ledger.unlock()];
  rejects("denied value stored", play(lock, write), budget("t1"));
  accepts(play(write, lock), budget("t1"));
  accepts(play(lock, write, unlock), budget("t1"));
});

test("each client must see the present state of every other, once", () => {
  const [ann, bob] = ["ann", "bob"].map((name) => (round) => ({ name, round }));
  const audit = (round, seenByBob) => auditPresence(new Map([["ann", { states: [bob(round)] }], ["bob", seenByBob]]), round);
  const fails = (...parameters) => assert.throws(() => audit(...parameters), { kind: "wrong presence" });
  audit(1, { states: [ann(1)] });
  fails(1, { states: [] });
  fails(1, { states: [ann(1), ann(1)] });
  fails(2, { states: [ann(1)] });
  audit(1, { states: [], timedOut: ["ann"] });
  fails(2, { states: [], timedOut: ["ann"] });
});
