// The ways to write in Python. Each idiom is a statement that writer.py runs. In it, `view` is the
// node's value, which is `parent[key]`. The other variables are those of the change's plan.
import { alone, byIndex, copying, dependent, only, transaction } from "./idiom.mjs";

const isNested = ({ path }) => path.length > 1;
const isInList = ({ path, place }) => typeof path[1] === "number" && path.length === 3 && !place.startsWith("cells");

const python = (statement, { retried = false } = {}) => ({ path, after, next, element, index, to, name, letter, amount, id }) =>
  ["write", { statement, retried, variables: { path, after, next, element, index, to, name, letter, amount, id } }];
/** Makes the write twice: first in a transaction that is rolled back. */
const retried = (statement) => alone(python(statement, { retried: true }));

const insertText = "parent.text(key).insert(index, letter)";
const TYPING = { insert: python(insertText), slice: python("parent.text(key)[index:index] = letter"), assign: python("parent.text(key).assign(next)") };
const ERASING = { del: python("del parent.text(key)[index]") };

export const IDIOMS = {
  any: {
    "assign the value": python("parent[key] = next"),
    "assign after a rollback": retried("parent[key] = next"),
    "assign the top member": only(isNested, python("board[path[0]] = after[path[0]]")),
    "update the board": python("board.update(after)"),
    "comprehension and **": only(isInList, python("board[path[0]] = [{**one, key: next} if one is parent else one for one in board[path[0]]]")),
    "| on the record": only(isInList, python("board[path[0]][path[1]] = parent | {key: next}")),
  },
  both: {
    transaction: transaction(({ halves }) => ["transaction", { writes: halves.map(({ idiom, edit }) => idiom(edit)[1]) }]),
    "update the board": (edit) => python("board.update(after)")({ ...edit, path: edit.halves[0].edit.path }),
  },
  "move to the archive": {
    transaction: dependent(python("with board.transaction(): board['archive'].append(view.pop(index))")),
    "update the board": python("board.update(after)"),
  },
  set: { "|=": python("parent |= {key: next}") },
  "set cell": {
    "index assignment": byIndex(python("view[index] = element")),
    "negative index": byIndex(python("view[index - len(view)] = element")),
    "slice assignment": python("view[index:index + 1] = [element]"),
  },
  append: {
    append: python("view.append(element)"),
    "append after a rollback": retried("view.append(element)"),
    extend: python("view.extend([element])"),
    "+=": python("parent[key] += [element]"),
    "+": python("parent[key] = view + [element]"),
    "[:]": python("view[:] = [*view, element]"),
  },
  insert: {
    insert: python("view.insert(index, element)"),
    "slice assignment": python("view[index:index] = [element]"),
    slices: python("parent[key] = view[:index] + [element] + view[index:]"),
  },
  remove: {
    del: python("del view[index]"),
    pop: python("view.pop(index)"),
    remove: python("view.remove(view[index])"),
    "del with a step": python("del view[index::len(view) + 1]"),
    comprehension: python("parent[key] = [one for at, one in enumerate(view) if at != index]"),
  },
  move: {
    "insert and pop": copying(python("view.insert(to, view.pop(index))"), { ofRecords: true }),
    transaction: copying(dependent(python("with board.transaction(): view.insert(to, view.pop(index))"))),
    sort: python("order = iter(range(len(view))); view.sort(key=lambda _: to + (to > index) - 0.5 if (at := order.__next__()) == index else at)"),
  },
  reverse: { reverse: python("view.reverse()"), "[::-1]": python("view[:] = view[::-1]") },
  put: {
    "assign the member": python("view[name] = name"),
    setdefault: python("view.setdefault(name, name)"),
    "|=": python("parent[key] |= {name: name}"),
    "**": python("parent[key] = {**view, name: name}"),
  },
  delete: { del: python("del view[name]"), pop: python("view.pop(name)") },
  type: { ...TYPING, "insert after a rollback": retried(insertText) },
  erase: ERASING,
  "type in string": TYPING,
  "erase in string": ERASING,
  "show string": { str: python("str(parent.text(key))") },
  "create list": { setdefault: python("parent.setdefault(key, []).append(element)") },
  "create map": { setdefault: python("parent.setdefault(key, {})[name] = name") },
  "create text": { insert: python(insertText) },
  "add the default": { setdefault: python("parent.setdefault(key, {'$type': 'text', 'text': next} if isinstance(next, str) else next)") },
  drop: { del: python("del parent[key]"), pop: python("parent.pop(key)") },
  overwrite: { replace: python("parent.replace(key, next)") },
  enqueue: { OrderedList: python("OrderedList(parent, key).append(element)") },
  dequeue: { OrderedList: python("del OrderedList(parent, key)[id]") },
  "move to front": { OrderedList: python("OrderedList(parent, key).move(id, 0)") },
  plant: { Tree: python("Tree(parent, key).insert(to, 0, element)") },
  reparent: { Tree: python("Tree(parent, key).move(id, to, 0)") },
  prune: { Tree: python("del Tree(parent, key)[id]") },
  vote: { Counter: python("Counter(parent, key).add(amount)") },
  join: { SharedSet: python("SharedSet(parent, key).add(name)") },
  leave: { SharedSet: python("SharedSet(parent, key).remove(name)") },
};
