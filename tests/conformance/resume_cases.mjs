// The cases of resumes.mjs. The writer makes the edits `ours` offline, and the owner `theirs`. Then the writer resumes
// every report. The result must equal `theirs` followed by `then`, with all kinds and formats.
//
//   records   the key and inner path of each reported write
//   types     the types of those writes in Python
//   needsIds  it does not hold after a compaction
//   only      the one language for which it holds
//   except    the one language for which it does not
//   recreate  the owner deletes the object and creates it again before `theirs`
//   later     the owner's edits between the report and resuming
//   compact   the owner compacts the object after `later`
//   error     the reason with which resuming fails
//   deny      a path that the writer may not write until it resumes
//   kick      the writer is kicked until it resumes, so all of `ours` is one report; "undo" and "redo" may be among them
//   forbid    a path that the writer may not write when it resumes; the hub rejects one edit for that
//   redo      the writer undoes and redoes each of `ours`
//   whole     `ours` and `theirs` are one transaction each
//   demote    the writer is a viewer until it resumes
//   left      the top-level members of the writes that stay rejected
//   notices   how often the writer is told of a rejection
//   closed    the writer has no open copy when it resumes
//
// `{ whole }` among `ours` is one transaction.
import { Chance } from "../property/support.mjs";
import { randomSession } from "./random_session.mjs";

const text = (insert) => ({ $type: "text", delta: [{ insert, attributes: { link: "here" } }, { insert: " it" }] });
const body = { $type: "xml-fragment", children: [{ $type: "xml-element", name: "p", attributes: { level: "1" }, children: [{ $type: "xml-text", text: "draft" }] }] };
const card = (id) => ({ id, done: false, tags: [`${id}1`, `${id}2`], notes: text("see"), body, steps: [{ id: 1, done: false }], votes: {}, size: { $type: "value", value: { w: 1 } } });
const node = { position: "a", value: { title: "Intro", notes: text("read") } };
const column = { id: "week", title: "", cards: [card("k")] };
const texts = { plain: { $type: "text", text: "check pump" }, rich: { $type: "text", delta: [{ insert: "check", attributes: { link: "here" } }, { insert: " pump" }] } };
// Each of these lists has its element twice: [twin, other, twin, other].
const TWINS = { numbers: [5, 1, 7], strings: ["tea", "milk", "jam"], points: [{ x: 0 }, { x: 1 }, { x: 2 }] };
const twins = Object.fromEntries(Object.entries(TWINS).map(([name, [twin, other]]) => [name, [twin, other, twin, other]]));
const tally = Array.from({ length: 30 }, (_, index) => Number(index % 3 === 0));
export const INITIAL = { todo: ["a", "b", "c"].map(card), done: [], columns: [column], tree: { n: node }, rows: [{ n: 1 }, { n: 2 }], words: ["x", "y"], at: [0, 0], locked: 0, ...texts, ...twins, tally };

const UNCLEAR = { error: "ambiguous_key", whole: true };
const TICK = ["set", "/todo/0/done", true];
const TICK_ALL = [2, 1, 0].map((index) => ["set", `/todo/${index}/done`, true]);
const MOVE = ["move", "/todo/0", "done"];
const TO_END = ["move", "/todo/0", "todo"];
const REMOVE = ["remove", "/todo/0"];
const RETYPE = ["type", "/done/0/notes", [{ insert: "do " }]];
const TYPING = [{ retain: 1 }, { delete: 1 }, { insert: "EE", attributes: { bold: true } }];
const BOLD = [{ retain: 2, attributes: { bold: true } }];
const workIn = (at) => [
  ["set", `${at}/done`, "maybe"],
  ["set", `${at}/done`, true],
  ["set", `${at}/summary`, text("new")],
  ["remove", `${at}/size`],
  ["push", `${at}/tags`, "urgent"],
  ["type", `${at}/notes`, [{ insert: "typo" }]],
  ["type", `${at}/notes`, [{ delete: 4 }]],
  ["type", `${at}/notes`, TYPING],
  ["type in XML", `${at}/body`, TYPING],
  ["set", `${at}/steps/0/done`, true],
  ["count", `${at}/votes`, 2],
  ["count", `${at}/votes`, 3],
];

export const CASES = {
  "a write follows its record in its list": { ours: [TICK], theirs: [["move", "/todo/0", "todo"]], records: [["a", "done"]], types: ["update"], then: [["set", "/todo/2/done", true]] },
  "all kinds of work follow a record to another list": { ours: workIn("/todo/0"), theirs: [MOVE, ["set", "/done/0/by", "owner"]], then: workIn("/done/0") },
  "a removal of a string does not follow its record to another list": { ours: [["remove", "/todo/0/tags/0"]], theirs: [MOVE], ...UNCLEAR },
  "a format follows its record": { ours: [["type", "/todo/0/notes", BOLD]], theirs: [MOVE], records: [["a", "notes"]], then: [["type", "/done/0/notes", BOLD]] },
  "a record is removed from a moved one": { ours: [["set", "/todo/0/steps/0/done", true], ["remove", "/todo/0/steps/0"]], theirs: [MOVE], then: [["remove", "/done/0/steps/0"]] },
  "an edit may change the key": { ours: [["set", "/todo/0/id", "z"], ["push", "/todo/0/tags", "t"]], theirs: [MOVE], then: [["set", "/done/0/id", "z"], ["push", "/done/0/tags", "t"]] },
  "a changed text fails": { ours: [TICK, ["type", "/todo/0/notes", TYPING]], theirs: [MOVE, ["type", "/done/0/notes", [{ insert: "do " }]]], error: "text_changed" },
  "changed XML fails": { ours: [TICK, ["type in XML", "/todo/0/body", TYPING]], theirs: [MOVE, ["type in XML", "/done/0/body", [{ insert: "a " }]]], error: "text_changed" },
  "a doubled key fails": { ours: [TICK], theirs: [MOVE, ["push", "/done", card("a")]], error: "ambiguous_key" },
  "a note with the key is not the record": { ours: [TICK], theirs: [MOVE, ["push", "/rows", { id: "a" }]], then: [["set", "/done/0/done", true]] },
  "a record without a key fails": { ours: [["set", "/rows/0/n", 5]], theirs: [["move", "/rows/0", "done"]], records: [null], error: "not_found" },
  "a removed record is put back": { ours: workIn("/todo/2"), theirs: [["remove", "/todo/2"]], then: [["push", "/todo", card("c")], ...workIn("/todo/2")] },
  "another list's record with the key is left alone": {
    ours: [["set", "/todo/0/steps/0/done", true]], theirs: [["remove", "/todo/0/steps/0"]], records: [[1, "done"]], then: [["push", "/todo/0/steps", { id: 1, done: true }]],
  },
  "a removed tree node is put back": {
    ours: [["type", "/tree/n/value/notes", TYPING]], theirs: [["remove", "/tree/n"]], then: [["set", "/tree/n", node], ["type", "/tree/n/value/notes", TYPING]],
  },
  "a removed list is put back with the edited record": { ours: [TICK], theirs: [["remove", "/todo"]], then: [["set", "/todo", [card("a")]], TICK] },
  "a record is followed out of a removed one": {
    ours: [["set", "/columns/0/cards/0/done", true]], theirs: [["move", "/columns/0/cards/0", "done"], ["remove", "/columns/0"]], then: [["set", "/done/0/done", true]],
  },
  "a record is not put back with one that has left it": {
    ours: [["set", "/columns/0/title", "Week"]], whole: true, theirs: [["move", "/columns/0/cards/0", "done"], ["remove", "/columns/0"]], error: "ambiguous_key",
  },
  "a removal follows its record": { ours: [TICK, ["remove", "/todo/0"]], theirs: [MOVE, ["set", "/done/0/by", "owner"]], records: [["a"]], then: [["remove", "/done/0"]] },
  "a removal follows an unchanged value": {
    ours: [["remove", "/words/0"], ["remove", "/rows/0"]], theirs: [["move", "/words/0", "words"], ["move", "/rows/0", "done"]],
    ...UNCLEAR,
  },
  "two removals of a record give no report": { ours: [["remove", "/todo/0"]], theirs: [["remove", "/todo/0"], ["push", "/done", { id: "a" }]], records: [] },
  "a move is overtaken by a removal in its record": { ours: [MOVE], theirs: [["remove", "/todo/0/tags/0"]], error: "moved_meanwhile" },
  "a push behind a removed element outlasts an overtaken move": {
    ours: [["push", "/todo/0/tags", "t"], MOVE], theirs: [["remove", "/todo/0/tags/1"]], needsIds: true, error: "moved_meanwhile", then: [["push", "/todo/0/tags", "t"]],
  },
  "an overtaken move fails": { ours: [MOVE], theirs: [TICK], error: "moved_meanwhile" },
  "a changed text blocks no other record": {
    ours: [["type", "/todo/0/notes", TYPING], ["set", "/todo/1/done", true]], theirs: [MOVE, MOVE, RETYPE], error: "text_changed", then: [["set", "/done/1/done", true]],
  },
  "the records of one edit fail together": { ours: [["type", "/todo/0/notes", TYPING], ["set", "/todo/1/done", true]], whole: true, theirs: [MOVE, MOVE, RETYPE], error: "text_changed" },
  "an ambiguous removal blocks no other": { ours: [REMOVE, REMOVE], theirs: [MOVE, MOVE, ["push", "/done", card("a")]], error: "ambiguous_key", then: [["remove", "/done/1"]] },
  "a denied write blocks no other record": {
    ours: [TICK, ["set", "/todo/1/by", "writer"]], theirs: [REMOVE, REMOVE, REMOVE], forbid: "/todo/*/by", then: [["push", "/todo", card("a")], TICK],
  },
  "removed records come back in their order": {
    ours: TICK_ALL, theirs: [["remove", "/todo"]], then: [["set", "/todo", INITIAL.todo], ...TICK_ALL],
  },
  "work before an overtaken move follows its record": { ours: [...workIn("/todo/0"), MOVE], theirs: [TO_END], error: "moved_meanwhile", then: workIn("/todo/2") },
  "work after an overtaken move follows its record": { ours: [MOVE, ...workIn("/done/0")], theirs: [TO_END], error: "moved_meanwhile", then: workIn("/todo/2") },
  "work around an overtaken move keeps its order": {
    ours: [...workIn("/todo/0"), MOVE, ["set", "/done/0/done", "later"], ["type", "/done/0/notes", TYPING]], theirs: [TO_END], error: "moved_meanwhile",
    then: [...workIn("/todo/2"), ["set", "/todo/2/done", "later"], ["type", "/todo/2/notes", TYPING]],
  },
  "work before a move puts a removed record back": {
    ours: [...workIn("/todo/2"), ["move", "/todo/2", "done"]], theirs: [["remove", "/todo/2"]], error: "moved_meanwhile", then: [["push", "/todo", card("c")], ...workIn("/todo/2")],
  },
  "work after a move puts a removed record back": { ours: [MOVE, ...workIn("/done/0")], theirs: [REMOVE], error: "moved_meanwhile", then: [["push", "/done", card("a")], ...workIn("/done/0")] },
  "a write in the edit of an overtaken move fails with it": { ours: [TICK, MOVE], whole: true, theirs: [TO_END], error: "moved_meanwhile" },
  "a denied move is made": { ours: [MOVE], theirs: [], deny: "/done", then: [MOVE] },
  "a denied move leaves a record that was moved on": {
    ours: [["move", "/rows/0", "done"], ["move", "/done/0", "rows"]], theirs: [], deny: "/done", then: [["move", "/rows/0", "rows"]],
  },
  "a denied record keeps its kinds": { ours: [["push", "/todo", card("d")]], theirs: [], deny: "/todo", then: [["push", "/todo", card("d")]] },
  "a denied position overwrites a newer one": { ours: [["set", "/at", [1, 2]]], theirs: [["set", "/at", [3, 4]]], deny: "/at", then: [["set", "/at", [1, 2]]] },
  "a denied number keeps its slot beside an equal one": { ours: [["set", "/at/1", 7]], theirs: [], later: [["set", "/at/1", 20]], deny: "/at", ...UNCLEAR },
  "a denied removal follows the move of a unique value": {
    ours: [["remove", "/words/0"]], theirs: [], later: [["move", "/words/0", "words"]], deny: "/words", ...UNCLEAR,
  },
  "a denied position overwrites a shifted number after a compaction": {
    ours: [["set", "/numbers/0", 7]], theirs: [], later: [["remove", "/numbers/0"], ["push", "/numbers", 9]], compact: true, deny: "/numbers", ...UNCLEAR,
  },
  "a denied position outlasts a compaction": { ours: [["set", "/at", [1, 2]]], theirs: [], compact: true, deny: "/at", then: [["set", "/at", [1, 2]]] },
  "a denied number overwrites its author's earlier one": { ours: [["set", "/at/1", 7], ["set", "/at/1", 8]], theirs: [], deny: "/at", then: [["set", "/at/1", 8]] },
  "a denied write goes to its author's own record": {
    ours: [["push", "/rows", { n: 3 }], ["set", "/rows/2/y", 1]], theirs: [], compact: true, deny: "/rows", then: [["push", "/rows", { n: 3, y: 1 }]],
  },
  "a denied write meets a new equal record after a compaction": {
    ours: [["set", "/rows/1/y", 1]], theirs: [], later: [["remove", "/rows/1"], ["push", "/rows", { n: 2 }]], compact: true, deny: "/rows", ...UNCLEAR,
  },
  "a denied removal follows a key after a compaction": { ours: [REMOVE], theirs: [], later: [TO_END], compact: true, deny: "/todo", then: [["remove", "/todo/2"]] },
  "a denied removal leaves a new record that equals the one before its change": {
    ours: [["remove", "/rows/0"]], theirs: [], later: [["set", "/rows/0/n", 3], ["push", "/rows", { n: 1 }]], deny: "/rows",
  },
  "a denied edit removes what a compaction has left of two": {
    ours: [REMOVE, REMOVE], whole: true, theirs: [], later: [REMOVE], compact: true, deny: "/todo", then: [REMOVE],
  },
  "a write meets an equal record after a compaction": {
    ours: [["set", "/points/2/y", 1]], theirs: [], later: [["remove", "/points/2"]], compact: true, deny: "/points", ...UNCLEAR,
  },
  "a write in one of equal records outlasts an append and a compaction": {
    ours: [["set", "/points/2/y", 1]], theirs: [], later: [["push", "/points", { x: 9 }]], compact: true, deny: "/points", ...UNCLEAR,
  },
  "a write does not go to an equal record that has taken its index": {
    ours: [["set", "/points/0/y", 1]], theirs: [], later: [["remove", "/points/0"], ["remove", "/points/0"], ["push", "/points", { x: 8 }], ["push", "/points", { x: 9 }]],
    compact: true, deny: "/points", ...UNCLEAR,
  },
  "writes in equal records build on each other after a compaction": {
    ...UNCLEAR,
    ours: [0, 1, 2].map((index) => ["set", `/points/${index}/y`, 1]), theirs: [], compact: true, deny: "/points",
  },
  "an overtaken write does not go to an equal record": { ours: [["set", "/points/2/y", 1]], theirs: [["remove", "/points/2"]], needsIds: true, error: "not_found" },
  "a write finds one of equal records in an unshifted list": {
    ...UNCLEAR,
    ours: [["push", "/points", { x: 9 }], ["set", "/points/2/y", 1]], theirs: [], compact: true, deny: "/points",
  },
  "a write follows a unique record after a compaction": {
    ...UNCLEAR,
    ours: [["set", "/rows/1/y", 1]], theirs: [], later: [["remove", "/rows/0"]], compact: true, deny: "/rows",
  },
  "a denied insertion does not take the place of a removal with its index": {
    ours: [["remove", "/strings/0"], ["remove", "/strings/1"], ["push", "/strings", "jam"]], whole: true, theirs: [], deny: "/strings", then: [["set", "/strings", ["milk", "milk", "jam"]]],
  },
  "a denied new text does not replace a newer one": {
    ours: [["set", "/todo/0/summary", text("new")]], theirs: [], later: [["set", "/todo/0/summary", text("newer")]], deny: "/todo", error: "text_changed",
  },
  "denied work keeps its kinds": { ours: workIn("/todo/0"), theirs: [["remove", "/todo/1"]], deny: "/todo", then: workIn("/todo/0") },
  "denied typing keeps its place": {
    ours: [["type", "/todo/0/notes", TYPING]], theirs: [["type", "/todo/0/notes", [{ insert: "do " }]]], deny: "/todo", needsIds: true, then: [["type", "/todo/0/notes", [{ retain: 3 }, ...TYPING]]],
  },
  "a record is put back with a member that was changed before its removal": {
    ours: [["push", "/todo/2/tags", "t"]], theirs: [["set", "/todo/2/done", true], ["remove", "/todo/2"]], then: [["push", "/todo", card("c")], ["push", "/todo/2/tags", "t"]],
  },
  "an insertion into a removed list is kept as a report": { ours: [["push", "/words", "z"]], theirs: [["remove", "/words"]], records: [null], types: ["splice"], error: "not_found" },
  "a removal from a removed list is kept as a report": { ours: [["remove", "/words/0"]], theirs: [["remove", "/words"]], records: [null], error: "not_found" },
  "typing in a removed text is kept as a report": { ours: [["type", "/plain", [{ insert: "do " }]]], theirs: [["remove", "/plain"]], records: [null], error: "not_found" },
  "formats in a removed text are kept as a report": { ours: [["type", "/rich", BOLD]], theirs: [["remove", "/rich"]], records: [null], error: "not_found" },
  "typing in a record's removed XML is kept as a report": { ours: [["type in XML", "/todo/0/body", [{ insert: "a " }]]], theirs: [["remove", "/todo/0/body"]], records: [["a", "body", 0, 0]], error: "not_found" },
  "typing does not enter another text with the name": {
    ours: [["type", "/plain", [{ insert: "do " }]]], theirs: [["remove", "/plain"], ["set", "/plain", text("new")]], records: [null], error: ["not_found", "text_changed"],
  },
  "an insertion does not enter another list with the name": {
    ours: [["push", "/words", "z"]], theirs: [["remove", "/words"], ["set", "/words", ["w"]]], records: [null], error: "not_found",
  },
  "an edit of a removed list blocks none of its records": {
    ours: [["remove", "/todo/2"], TICK], theirs: [["remove", "/todo"]], error: "not_found", then: [["set", "/todo", [card("a")]], TICK],
  },
  "a write is reported once if its edit is also denied": {
    ours: [["push", "/todo/0/tags", "t"], ["set", "/locked", 1]], whole: true, theirs: [MOVE], deny: "/locked", records: [["a", "tags"], null], then: [["push", "/done/0/tags", "t"], ["set", "/locked", 1]],
  },
};

// Both texts read "check pump", and the owner puts 8 characters before that.
for (const kind of Object.keys(texts)) {
  const typing = (index, ...delta) => ["type", `/${kind}`, [...(index > 0 ? [{ retain: index }] : []), ...delta]];
  const theirs = [typing(0, { insert: "Prepare " })];
  const [today, cold, up] = [" today", "cold ", " up"].map((insert) => ({ insert }));
  const replacement = [{ delete: 2 }, { insert: "la" }];
  const recreated = {
    "an appended word stays at the end": { ours: [typing(10, today)], then: [typing(18, today)] },
    "words that resemble their neighbours stay whole": { ours: [typing(10, up), typing(0, cold)], then: [typing(18, up), typing(0, cold)] },
    "a replaced last word stays before a new suffix": { ours: [typing(6, { delete: 4 }, { insert: "valve" })], theirs: [typing(10, today)], then: [typing(6, { delete: 4 }, { insert: "valve" })] },
    "a removal that both have made is skipped": { only: "Python", ours: [typing(5, { delete: 2 })], theirs: [typing(5, { delete: 2 })] },
    "a shifted replacement fails": { ours: [typing(6, ...replacement)], error: "text_changed" },
    "a shifted removal of a repeated letter fails": { ours: [typing(6, { delete: 1 })], error: "text_changed" },
    "a shifted format fails": { ours: [typing(6, ...BOLD)], error: "text_changed" },
    "edits before a change keep their index": { ours: [typing(6, ...replacement), typing(0, ...BOLD)], theirs: [typing(10, today)], then: [typing(6, ...replacement), typing(0, ...BOLD)] },
  };
  for (const [name, script] of Object.entries(recreated)) CASES[`${kind} text: ${name}`] = { theirs, recreate: true, ...script };
  if (kind === "plain") CASES["plain text: a shifted removal is found beside an appended word"] = { theirs, recreate: true, ours: [typing(0, { delete: 6 }), typing(4, today)], then: [typing(8, { delete: 6 }), typing(12, today)] };
  const denied = { ours: [typing(6, { delete: 1 })], theirs: [], deny: `/${kind}` };
  CASES[`${kind} text: a denied removal follows its letter`] = { ...denied, later: theirs, then: [typing(14, { delete: 1 })] };
  CASES[`${kind} text: a denied removal takes no other letter`] = { ...denied, later: denied.ours };
}

for (const [name, [twin, other, fresh]] of Object.entries(TWINS)) {
  const list = `/${name}`;
  const remove = (index) => ["remove", `${list}/${index}`];
  const [replace, push] = [["set", `${list}/2`, fresh], ["push", list, other]];
  const overwrite = ["set", `${list}/2`, other];
  const scripts = {
    "a removal that both have made leaves the equal one": { ours: [remove(2)], later: [remove(2)] },
    "a removal of a changed one leaves the equal one": { ours: [remove(2)], later: [overwrite] },
    "a removal finds its own after the equal one has gone": { ours: [remove(2)], later: [remove(0)], then: [remove(1)] },
    "one edit removes what is left of two": { ours: [remove(1), remove(1)], whole: true, later: [remove(2)], then: [remove(1)] },
    "a compaction has hidden which one is gone": { ours: [remove(2)], later: [remove(2)], compact: true, ...UNCLEAR },
    "a compaction has hidden a shift": { ours: [remove(2)], later: [["push", list, twin], ["push", list, twin], push, remove(0), remove(0)], compact: true, ...UNCLEAR },
    "a compaction has hidden that the equal one has taken its index": {
      ours: [remove(0)], later: [remove(0), remove(0), push, push], compact: true, ...UNCLEAR,
    },
    "two removals outlast a compaction": { ours: [remove(0), remove(1)], compact: true, ...UNCLEAR },
    "a removal outlasts a compaction": { ours: [remove(2)], compact: true, ...UNCLEAR },
    "a removal finds its own behind an equal one at its index": { ours: [remove(2)], later: [["push", list, twin], remove(0), remove(0)], then: [remove(0)] },
    "a removal follows a move beside the equal one": { ours: [remove(2)], later: [["move", `${list}/2`, name]], ...UNCLEAR },
    "a removal outlasts an append and a compaction": { ours: [remove(2)], later: [push], compact: true, ...UNCLEAR },
    "two removals take both": { ours: [remove(2), remove(0)], then: [remove(2), remove(0)] },
    "a removal takes its author's own insertion": { ours: [["push", list, twin], remove(4)] },
  };
  if (name !== "points") {
    scripts["a replacement finds its own behind an equal one at its index"] = { ours: [replace], later: [["push", list, twin], remove(0), remove(0)], then: [["set", `${list}/0`, fresh]] };
    scripts["a replacement keeps its index after a compaction"] = { ours: [replace], later: name === "numbers" ? [["set", `${list}/0`, other]] : [], compact: true, ...UNCLEAR };
    const slid = { ours: [replace], later: [remove(2), push] };
    scripts["a replacement does not take the neighbour that has its index"] = { ...slid, except: "Python", error: "not_found" };
    scripts["a replacement goes before the neighbour that has its index"] = { ...slid, only: "Python", ...UNCLEAR };
    const removed = { ours: [replace], later: [remove(2)] };
    scripts["a replacement of a removed one fails"] = { ...removed, except: "Python", error: "not_found" };
    scripts["a replacement of a removed one is inserted"] = { ...removed, only: "Python", ...UNCLEAR };
  }
  for (const [title, script] of Object.entries(scripts)) CASES[`equal ${name}: ${title}`] = { theirs: [], deny: list, ...script };
}

// A new element that equals a unique one may be its moved copy, or not.
for (const name of ["words", "rows"]) {
  const [list, [first, second]] = [`/${name}`, INITIAL[name]];
  const remove = (index) => ["remove", `${list}/${index}`];
  const again = [remove(0), ["push", list, first]];
  const scripts = {
    "a removal meets a new equal one": { later: again, ...UNCLEAR },
    "a removal meets a new equal one after a compaction": { later: again, compact: true, ...UNCLEAR },
    "a removal meets a new equal one at its index": { ours: [remove(1)], later: [remove(1), ["push", list, second]], ...UNCLEAR },
    "an offline removal meets a new equal one": { deny: undefined, theirs: again, ...UNCLEAR },
    "a removal leaves a new equal one beside its own": { later: [["push", list, first]], then: [remove(0)] },
    "a removal follows a shift": { ours: [remove(1)], later: [remove(0)], then: [remove(0)] },
    "a removal that both have made succeeds": { later: [remove(0)] },
    "a removal meets a list that only looks unchanged": { ours: [remove(1)], later: [remove(1), ["push", list, second]], compact: true, ...UNCLEAR },
    "a removal takes its author's own insertion after a compaction": { ours: [["push", list, "own"], remove(2)], compact: true },
    "a redone removal is made once": { redo: true, then: [remove(0)] },
  };
  for (const [title, script] of Object.entries(scripts)) CASES[`unique ${name}: ${title}`] = { ours: [remove(0)], theirs: [], deny: list, ...script };
}

// In a list of zeros and ones, the writer's removals take their own elements and no others, whatever the owner has done.
for (let seed = 1; seed <= 20; ++seed) {
  const chance = new Chance(seed);
  const [seen, now] = [[...tally.keys()], [...tally.keys()]];
  const remove = (list, index) => (list.splice(index, 1), ["remove", `/tally/${index}`]);
  const ours = Array.from({ length: 6 }, () => remove(seen, chance.below(6)));
  const later = Array.from({ length: 6 }, (_, step) => {
    const index = chance.below(8);
    if (chance.below(2) === 0) return remove(now, index);
    now[index] = "new";
    return ["set", `/tally/${index}`, 2 + step];
  });
  const then = now.filter((id) => id !== "new" && !seen.includes(id)).map((id) => remove(now, now.indexOf(id)));
  CASES[`equal numbers: seed ${seed}`] = { ours, whole: seed % 2 === 0, theirs: [], deny: "/tally", later, then };
}

// An edit that was undone and redone has one report, which repeats it once.
const REDONE = {
  typing: [(at) => ["type", `${at}/notes`, [{ insert: "do ", attributes: { bold: true } }]], "notes"],
  "an insertion": [(at) => ["push", `${at}/tags`, "urgent"], "tags"],
  "a new member": [(at) => ["set", `${at}/summary`, text("new")], "summary"],
  "an overwrite": [(at) => ["set", `${at}/done`, true], "done"],
  "a removal": [(at) => ["remove", `${at}/tags/0`], "tags"],
};
const ALSO_REDONE = [
  "a push behind a removed element outlasts an overtaken move",
  "denied work keeps its kinds",
  "a removed record is put back",
  "a record is removed from a moved one",
  "a removal from a removed list is kept as a report",
  "a removal follows its record",
  "a removal follows an unchanged value",
  "a move is overtaken by a removal in its record",
  "work before an overtaken move follows its record",
  "work after an overtaken move follows its record",
  "work around an overtaken move keeps its order",
  "work before a move puts a removed record back",
  "work after a move puts a removed record back",
];
for (const name of ALSO_REDONE) CASES[`${name}, also if it was redone`] = { ...CASES[name], redo: true };
for (const [name, [editIn, member]] of Object.entries(REDONE)) {
  const [edit, records] = [editIn("/todo/2"), [["c", member]]];
  const redone = { ours: [edit], redo: true, records };
  CASES[`${name} that was redone puts a removed record back`] = {
    ...redone, theirs: [["remove", "/todo/2"], ["push", "/words", "z"]], then: [["push", "/todo", card("c")], edit],
  };
  CASES[`${name} that was redone is denied`] = { ...redone, theirs: [], deny: "/todo", then: [edit] };
  CASES[`${name} that was redone is denied beside another's edit`] = { ...redone, theirs: [["push", "/words", "z"]], deny: "/todo", needsIds: true, then: [edit] };
}

// A report lists and repeats only what its edits have changed as a whole. Each session also ticks the first record.
const [ADD, EDIT, DELETE] = [["set", "/tree/k", { a: 1 }], ["set", "/tree/k/a", 2], ["remove", "/tree/k"]];
const [PUSH, RENAME, POP] = [["push", "/done", { id: 9, t: "" }], ["set", "/done/0/t", "B"], ["remove", "/done/0"]];
const lock = (value) => ["set", "/locked", value];
const SESSIONS = {
  "a member is added, edited, removed and added": { ours: [ADD, EDIT, DELETE, ["set", "/tree/k", { a: 3 }]], then: [["set", "/tree/k", { a: 3 }]], records: undefined },
  "a member is added, edited, removed and brought back": { ours: [ADD, EDIT, DELETE, "undo"], then: [ADD, EDIT], records: undefined },
  "a member is added, edited and removed": { ours: [ADD, EDIT, DELETE] },
  "a record is added, edited and removed": { ours: [PUSH, RENAME, POP] },
  "a record is added and edited, and both are undone": { ours: [PUSH, RENAME, "undo", "undo"] },
  "an element is added and removed before another": { ours: [["push", "/words", "no"], ["remove", "/words/2"], ["push", "/words", "z"]], then: [["push", "/words", "z"]], records: [["a", "done"], null] },
  "an undone overwrite leaves a newer value": { ours: [lock(1), "undo"], later: [lock(2)] },
  "a value that was set back leaves a newer one": { ours: [lock(1), lock(0)], later: [lock(2)] },
  "an undone addition leaves a newer member": { ours: [["set", "/z", "writer"], "undo"], later: [["set", "/z", "owner"]] },
  "an undone removal of a member leaves newer work in it": { ours: [["set", "/tree/n/position", "b"], ["remove", "/tree/n"], "undo", "undo"], later: [["set", "/tree/n/position", "c"]] },
  "an undone removal of a record leaves newer work in it": { ours: [["remove", "/todo/1"], "undo", "redo", "undo"], later: [["set", "/todo/1/done", "owner"]] },
  "an undone removal of a record does not bring it back": { ours: [["remove", "/todo/1"], "undo"], later: [["remove", "/todo/1"]] },
  "an element stays behind one that an undo has brought back": {
    ours: [["remove", "/words/1"], "undo", ["push", "/words", "z"]], then: [["push", "/words", "z"]], records: [["a", "done"], null],
  },
  "typing stays behind characters that an undo has brought back": {
    ours: [["type", "/plain", [{ delete: 5 }]], "undo", ["type", "/plain", [{ retain: 5 }, { insert: "ed" }]]], later: [["type", "/plain", [{ insert: "we " }]]],
    then: [["type", "/plain", [{ retain: 8 }, { insert: "ed" }]]], records: [["a", "done"], null],
  },
  "an undone removal of characters does not bring them back": { ours: [["type", "/plain", [{ delete: 6 }]], "undo"], later: [["type", "/plain", [{ delete: 6 }]]] },
};
for (const [name, { ours, then = [], ...script }] of Object.entries(SESSIONS)) {
  CASES[`one report: ${name}`] = { ours: [TICK, ...ours], theirs: [], kick: true, records: [["a", "done"]], ...script, then: [TICK, ...then] };
}
CASES["one report: a denied batch leaves out an element that it has removed again"] = {
  ours: [["push", "/todo/0/tags", "no"], ["remove", "/todo/0/tags/2"], ["push", "/todo/0/tags", "t"]], theirs: [], deny: "/todo", records: [["a", "tags"]], then: [["push", "/todo/0/tags", "t"]],
};
CASES["one report: nothing is left of it"] = { ours: [lock(1), "undo"], theirs: [], kick: true, records: [], later: [lock(2)] };

// A replacement is one step, whatever its elements are.
const REPLACED = { todo: { id: "new" }, rows: { n: 9 }, words: ["new"] };
for (const [name, fresh] of Object.entries(REPLACED)) {
  const list = `/${name}`;
  const at = (index, value) => ["replace", `${list}/${index}`, value];
  const [shift, rival] = [[["remove", `${list}/0`]], [at(1, { id: "rival" })]];
  const fails = { error: ["not_found", "ambiguous_key"], then: [] };
  const scripts = {
    "follows a shift": { later: shift, then: [at(0, fresh)] },
    "follows a shift before the report": { theirs: shift, then: [at(0, fresh)] },
    "follows a shift beside an insertion": { ours: [at(1, fresh), ["insert", `${list}/0`, 0]], whole: true, later: [["insert", `${list}/1`, 1]], then: [at(2, fresh), ["insert", `${list}/0`, 0]] },
    "fails beside a rival": { later: rival, ...fails },
    "fails if its element was removed before the report": { theirs: [["remove", `${list}/1`]], ...fails },
  };
  if (name === "todo") scripts["fails if its record was changed before the report"] = { theirs: [["set", "/todo/1/done", true]], ...fails };
  for (const [title, script] of Object.entries(scripts)) {
    CASES[`a replacement in ${name} ${title}`] = { ours: [at(1, fresh)], theirs: [], demote: true, needsIds: true, ...script };
  }
}

// An edit that fails holds back only those that write the same place.
const NOTES = [..."crack"].map((letter, at) => ["type", "/plain", [...(at > 0 ? [{ retain: at }] : []), { insert: letter }]]);
const DAY = [...NOTES, lock(1), ["push", "/words", "z"], ["remove", "/todo/2"], ["insert", "/todo/0", { id: "first" }], ["set", "/todo/2/done", true]];
const IN_NODE = ["set", "/tree/n/position", "b"];
const [NO_NODE, NODE_FAILS] = [[["remove", "/tree/n"]], { error: "not_found" }];
const rename = (index, id) => ["replace", `/todo/${index}`, { id }];
const DAYS = {
  "one removed record": { ours: [...DAY.slice(0, 3), IN_NODE, ...DAY.slice(3)], theirs: NO_NODE, ...NODE_FAILS, then: DAY, left: ["tree"] },
  "a transaction stays whole": { ours: [lock(1), { whole: [IN_NODE, ["push", "/words", "z"]] }], theirs: NO_NODE, ...NODE_FAILS, then: [lock(1)], left: ["tree", "words"] },
  "an overwritten transaction stays whole": {
    ours: [{ whole: [lock(1), ["push", "/words", "z"]] }, { whole: [lock(2), IN_NODE] }, TICK], theirs: NO_NODE, ...NODE_FAILS, then: [TICK], left: ["locked", "tree", "words"],
  },
  "one of several replacements": {
    ours: [rename(2, "z"), rename(1, "y"), rename(0, "x")], theirs: [], later: [["remove", "/todo/1"]],
    error: ["not_found", "ambiguous_key"], then: [rename(0, "x"), rename(1, "z")], left: ["todo"],
  },
  "no failure": { ours: [...DAY, "undo", ["insert", "/words/1", "m"], ["remove", "/words/0"], ["insert", "/words/0", "n"]], theirs: [], then: [...DAY.slice(0, -1), ["insert", "/words/1", "m"], ["replace", "/words/0", "n"]] },
};
for (const [name, script] of Object.entries(DAYS)) {
  CASES[`a day's work, kicked: ${name}`] = { kick: true, notices: 1, ...script };
  CASES[`a day's work, demoted: ${name}`] = { demote: true, needsIds: true, notices: 1, ...script };
}

// An edit stays out of a new list or text with the old name.
const NEW_ROUNDS = {
  "a push": [["push", "/words", "z"], ["replace", "/words", []]],
  "typing": [["type", "/plain", [{ retain: 10 }, { insert: "!" }]], ["replace", "/plain", texts.plain]],
  "a write in a record": [TICK, ["replace", "/todo", [card("a")]]],
  "a push in a new map": [["type", "/tree/n/value/notes", [{ insert: "do " }]], ["replace", "/tree/n", node]],
};
for (const [name, [edit, round]] of Object.entries(NEW_ROUNDS)) {
  const script = { ours: [edit], error: "not_found" };
  CASES[`a new round: ${name} is overtaken`] = { ...script, theirs: [["remove", round[1]], round] };
  CASES[`a new round: ${name} is denied afterwards`] = { ...script, theirs: [round], demote: true };
  CASES[`a new round: ${name} is denied`] = { ...script, theirs: [], demote: true, needsIds: true, later: [round] };
}
CASES["a new round: a removed record is not put back"] = { ours: [TICK], theirs: [["replace", "/todo", []]], error: "not_found" };
CASES["a new round: the records of a removed list return"] = {
  ours: TICK_ALL.slice(1), theirs: [["remove", "/todo"]], then: [["set", "/todo", ["a", "b"].map(card)], ...TICK_ALL.slice(1)],
};
CASES["a new round: a moved record keeps its lists"] = { ours: [["push", "/todo/0/tags", "t"]], theirs: [MOVE], then: [["push", "/done/0/tags", "t"]] };

// Edits that were undone offline cancel out, also if no other user has written.
const word = (index, value) => ["insert", `/words/${index}`, value];
const [SWAP, KEY, VOTE] = [["replace", "/words/0", "p"], ["type", "/plain", [{ retain: 1 }, { insert: "H" }]], ["count", "/columns/0/cards/0/votes", 1]];
const UNDONE = {
  "a removal": [[["remove", "/todo/0"], "undo"], []],
  "a new member": [[["set", "/todo/0/due", 1], "undo"], []],
  "a replacement is redone twice": [[SWAP, "undo", "redo", "undo", "redo"], [SWAP]],
  "a key is redone twice": [[KEY, "undo", "redo", "undo", "redo"], [KEY]],
  "an amount is redone": [[VOTE, "undo", "redo", VOTE], [VOTE, VOTE]],
  "insertions behind a restored element": [[word(0, "p"), ["remove", "/words/1"], "undo", word(2, "q"), word(2, "r")], [word(0, "p"), word(2, "q"), word(2, "r")]],
};
for (const [name, [ours, then]] of Object.entries(UNDONE)) {
  CASES[`undone offline: ${name}`] = { ours: [lock(1), ...ours], theirs: [], demote: true, then: [lock(1), ...then], notices: 1 };
}

CASES["resume opens its object"] = { ours: [TICK], theirs: [], kick: true, closed: true, then: [TICK] };

// If no other user has written, resuming any session gives the content that its author had.
const [firstSeed, seeds] = [Number(process.env.SYNCLINE_FIRST_SEED ?? 1), Number(process.env.SYNCLINE_SEEDS ?? 20)];
for (let seed = firstSeed; seed < firstSeed + seeds; ++seed) {
  const session = { ...randomSession(new Chance(seed), INITIAL), theirs: [] };
  CASES[`one report: SYNCLINE_FIRST_SEED=${seed}`] = { ...session, kick: true };
  CASES[`one report, demoted: SYNCLINE_FIRST_SEED=${seed}`] = { ...session, demote: true, notices: 1 };
}
