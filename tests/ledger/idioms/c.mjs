// The ways to write through the C API. Each names a function of syncline.h, and its arguments after the object.
// The API has no function for `replace`, an OrderedList or a set.
import { alone, byIndex, dependent, transaction, valueAfter } from "./idiom.mjs";

const END = -1;
const json = JSON.stringify;
const write = (...call) => ["write", { calls: [call] }];
const together = (op, ...writes) => [op, { calls: writes.flatMap(([, { calls }]) => calls) }];

const set = (depth) => (edit) => write("set", edit.path.slice(0, depth), json(valueAfter(edit, depth)));
const append = ({ path, element }) => write("insert", path, END, json(element));
const remove = ({ path, index }) => write("remove", [...path, index]);
const TYPING = { text_splice: ({ path, index = 0, letter }) => write("text_splice", path, index, 0, letter) };
const ERASING = { text_splice: ({ path, index }) => write("text_splice", path, index, 1, "") };

export const IDIOMS = {
  any: {
    "set the value": set(),
    "set after a rollback": alone((edit) => together("retry", set()(edit))),
    "set the top member": set(1),
    "set the board": set(0),
  },
  both: {
    transact: transaction(({ halves }) => together("transact", ...halves.map(({ idiom, edit }) => idiom(edit)))),
    "set the common parent": set(),
  },
  "move to the archive": {
    transact: dependent((edit) => together("transact", remove(edit), append({ path: ["archive"], element: edit.archives }))),
    "set the board": set(0),
  },
  "set cell": { "set the element": byIndex(({ path, index, element }) => write("set", [...path, index], json(element))) },
  append: { "insert at the end": append },
  insert: { insert: ({ path, index, element }) => write("insert", path, index, json(element)) },
  remove: { remove },
  put: { "set the member": ({ path, name }) => write("set", [...path, name], json(name)) },
  delete: { remove: ({ path, name }) => write("remove", [...path, name]) },
  type: TYPING,
  erase: ERASING,
  "type in string": TYPING,
  "erase in string": ERASING,
  "create list": { "insert at the end": append },
  "create text": TYPING,
  drop: { remove: ({ path }) => write("remove", path) },
  plant: { tree_insert: ({ path, to, element }) => write("tree_insert", path, null, to, 0, json(element)) },
  reparent: { tree_move: ({ path, id, to }) => write("tree_move", path, id, to, 0) },
  prune: { tree_erase: ({ path, id }) => write("tree_erase", path, id) },
  vote: { counter_add: ({ path, amount }) => write("counter_add", path, amount) },
};
