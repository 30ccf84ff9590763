// The ways to write in C++. Each idiom returns an operation of writer.cpp and its parameters.
import { alone, byIndex, dependent, fromCopy, only, transaction, valueAfter } from "./idiom.mjs";

/** The members of the struct Board in writer.cpp. */
const IN_STRUCT = ["title", "point", "position", "tags", "cells", "labels", "notes", "cards", "rows", "shapes", "extras", "index", "seats", "budget"];
const isInStruct = ({ path }) => IN_STRUCT.includes(path[0]);
const isInCard = ({ path }) => path[0] === "cards" && path.length > 2;
const isStrings = ({ next }) => Array.isArray(next) && next.every((element) => typeof element === "string");

/** Assigns the value at the first `depth` steps of the path. */
const assign = (op, depth) => (edit) => [op, { path: edit.path.slice(0, depth), value: valueAfter(edit, depth) }];
const insertText = ({ path, index, letter }) => ["text insert", { path, index, value: letter }];
const eraseText = ({ path, index }) => ["text erase", { path, index }];
const pushBack = ({ path, element }) => ["push_back", { path, value: element }];
/** Makes the write twice: first in a transaction that is rolled back. */
const retried = (idiom) => alone((edit) => {
  const [op, parameters] = idiom(edit);
  return [op, { ...parameters, retried: true }];
});
/** Makes `writes`, which are the results of idioms, in a transaction. */
const inTransaction = (writes) => ["transact", { writes: writes.map(([inner, parameters]) => ({ op: inner, ...parameters })) }];
const inOneTransaction = transaction(({ halves }) => inTransaction(halves.map(({ idiom, edit }) => idiom(edit))));
const archive = dependent(({ path, index, archives }) =>
  inTransaction([["erase", { path, index }], pushBack({ path: ["archive"], element: archives })]));

export const IDIOMS = {
  any: {
    "assign a Value": assign("assign"),
    "assign after a rollback": retried(assign("assign")),
    "assign the top member": assign("assign", 1),
    "assign nlohmann::json": assign("assign json", 1),
    "assign std::vector": only(isStrings, assign("assign vector")),
    "assign the struct": only(isInStruct, assign("assign Board", 0)),
    "View::set": only(isInStruct, assign("set Board", 0)),
    "commit a draft": only(isInStruct, assign("draft Board", 0)),
    "assign std::vector<Card>": only(({ path }) => path[0] === "cards", assign("assign cards", 1)),
    "assign one Card": only(isInCard, assign("assign Card", 2)),
    // A move copies the element as it is now, which the ledger cannot tell from the older copy.
    "assign the copy back": fromCopy(only((edit) => isInStruct(edit) && !edit.moves, assign("assign copy", 0))),
  },
  both: {
    transact: inOneTransaction,
    "assign the common parent": assign("assign"),
    "assign the struct": only(({ halves }) => halves.every(({ edit }) => isInStruct(edit)), assign("assign Board", 0)),
  },
  "move to the archive": {
    transact: archive,
    "assign the board": assign("assign", 0),
  },
  "set cell": { "index assignment": byIndex(({ path, index, element }) => ["assign", { path: [...path, index], value: element }]) },
  append: { push_back: pushBack, "push_back after a rollback": retried(pushBack) },
  insert: { insert: ({ path, index, element }) => ["insert", { path, index, value: element }] },
  remove: {
    erase: ({ path, index }) => ["erase", { path, index }],
    remove: ({ path, index }) => ["remove", { path: [...path, index] }],
  },
  put: {
    "assign the member": ({ path, name }) => ["assign", { path: [...path, name], value: name }],
    "assign std::map": assign("assign map"),
  },
  delete: {
    remove: ({ path, name }) => ["remove", { path: [...path, name] }],
    "assign std::map": assign("assign map"),
  },
  type: { "LiveText::insert": insertText, "insert after a rollback": retried(insertText), "LiveText::assign": assign("text assign") },
  erase: { "LiveText::erase": eraseText, "LiveText::assign": assign("text assign") },
  "type in string": { "LiveText::insert": insertText, "LiveText::assign": assign("text assign") },
  "erase in string": { "LiveText::erase": eraseText },
  "show string": { "LiveText::string": ({ path }) => ["text string", { path }] },
  "create list": { push_back: pushBack },
  "create text": { "LiveText::insert": insertText },
  "add the default": { assign: ({ path, next }) => ["assign", { path, value: typeof next === "string" ? { $type: "text", text: next } : next }] },
  drop: { remove: ({ path }) => ["remove", { path }] },
  overwrite: { replace: assign("replace") },
  enqueue: { OrderedList: ({ path, element }) => ["ordered push_back", { path, value: element }] },
  dequeue: { OrderedList: ({ path, id }) => ["ordered erase", { path, value: id }] },
  "move to front": { OrderedList: ({ path, id }) => ["ordered move", { path, value: id, index: 0 }] },
  move: { "insert the node": dependent(({ path, index, to }) => ["move", { path, index, value: to }]) },
  plant: { Tree: ({ path, to, element }) => ["tree insert", { path, value: [element, to] }] },
  reparent: { Tree: ({ path, id, to }) => ["tree move", { path, value: [id, to] }] },
  prune: { Tree: ({ path, id }) => ["tree erase", { path, value: id }] },
  vote: { Counter: ({ path, amount }) => ["counter add", { path, value: amount }] },
  join: { Set: ({ path, name }) => ["set add", { path, value: name }] },
  leave: { Set: ({ path, name }) => ["set remove", { path, value: name }] },
};
