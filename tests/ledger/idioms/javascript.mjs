// The ways to write through a JavaScript view. `view` is the node's view, which is `parent[key]`.
import { Counter, editorDocument, OrderedList, replace, SharedSet, Tree, writeBack } from "@syncline/client";
import { Immer, produce } from "immer";
import _ from "lodash";
import * as Y from "yjs";
import { enter } from "../../e2e/support/field_support.mjs";
import { alone, byIndex, copying, dependent, fromCopy, only, transaction, valueAfter } from "./idiom.mjs";

const unfrozen = new Immer({ autoFreeze: false }); // a view cannot be frozen
const isNested = ({ path }) => path.length > 1;
const isInList = ({ path, place }) => typeof path[1] === "number" && path.length === 3 && !place.startsWith("cells");
const hasCopyingMethods = () => "toSpliced" in Array.prototype; // since Node 20

/** Makes an idiom that assigns the result of `compute` to the node. */
const assigning = (compute) => (edit) => (edit.parent[edit.key] = compute(edit));
/** Makes an idiom that runs `mutate` on an immer draft of the node, and assigns the result. */
const immer = (mutate) => assigning((edit) => unfrozen.produce(edit.view, (draft) => void mutate(draft, edit)));

/** Converts the string to a text if necessary, and edits that. */
function editAsText({ object, parent, key, next }) {
  if (typeof object.data.get(key) === "string") parent[key] = new Y.Text(parent[key]);
  parent[key] = next;
}

const typeInField = dependent(({ parent, key, next }) => enter(parent, key, next));

/** Makes an idiom that runs `change` on the node's text in the editor document. */
const inEditor = (change) =>
  alone((edit) => change(edit.path.reduce((type, step) => type.get(step), editorDocument(edit.object).doc.getMap("data")), edit));

export const IDIOMS = {
  any: {
    writeBack: fromCopy(dependent(({ snapshot, after }) => writeBack(snapshot, after))),
    "assign the value": assigning(({ next }) => next),
    "assign the top member": only(isNested, (edit) => (edit.board[edit.path[0]] = valueAfter(edit, 1))),
    "Object.assign the board": ({ board, after }) => Object.assign(board, after),
    "immer on toJSON": ({ object, board, path, next }) =>
      (board[path[0]] = produce(object.toJSON(), (draft) => void _.set(draft, path, next))[path[0]]),
    "map and spread": only(isInList, ({ board, path: [list, index], key, next }) =>
      (board[list] = board[list].map((record, i) => (i === index ? { ...record, [key]: next } : record)))),
    "spread the record": only(isInList, ({ board, path: [list, index], key, next }) =>
      (board[list][index] = { ...board[list][index], [key]: next })),
  },
  both: {
    transact: transaction(({ object, halves }) => object.transact(() => halves.forEach((write) => write()))),
    "transact without undo": transaction(({ object, halves }) => object.transact(() => halves.forEach((write) => write()), { undo: false })),
    "assign the top member": only(({ path }) => path.length > 0, (edit) => (edit.board[edit.path[0]] = valueAfter(edit, 1))),
  },
  set: {
    "_.set": ({ board, path, next }) => _.set(board, path, next),
    "_.merge": ({ parent, key, next }) => _.merge(parent, { [key]: next }),
    transact: dependent(({ object, parent, key, next }) => object.transact(() => (parent[key] = next))),
    "transact without undo": alone(dependent(({ object, parent, key, next }) => object.transact(() => (parent[key] = next), { undo: false }))),
    "bindInput without merge": only(({ path }) => typeof path.at(-1) === "string", ({ parent, key, next }) => enter(parent, key, next, { merge: false })),
    // After three overwrites, the key gets a client ID of its own.
    "hot key": only(({ next, guarded }) => !next.startsWith("!") && !guarded, ({ parent, key, next }) => {
      for (const value of ["hot1", "hot2", "hot3", "hot4", next]) parent[key] = value;
    }),
  },
  "set cell": {
    "index assignment": byIndex(({ view, index, element }) => (view[index] = element)),
    splice: ({ view, index, element }) => view.splice(index, 1, element),
    map: assigning(({ view, index, element }) => view.map((old, i) => (i === index ? element : old))),
    with: only(hasCopyingMethods, assigning(({ view, index, element }) => view.with(index, element))),
    immer: immer((draft, { index, element }) => (draft[index] = element)),
  },
  append: {
    push: ({ view, element }) => view.push(element),
    "Array.prototype.push": ({ view, element }) => Array.prototype.push.call(view, element),
    "assign at length": ({ view, element }) => (view[view.length] = element),
    spread: assigning(({ view, element }) => [...view, element]),
    concat: assigning(({ view, element }) => view.concat([element])),
    immer: immer((draft, { element }) => draft.push(element)),
  },
  insert: {
    splice: ({ view, index, element }) => view.splice(index, 0, element),
    "Array.prototype.splice": ({ view, index, element }) => Array.prototype.splice.call(view, index, 0, element),
    "Array.prototype.unshift": only(({ index }) => index === 0, ({ view, element }) => Array.prototype.unshift.call(view, element)),
    toSpliced: only(hasCopyingMethods, assigning(({ view, index, element }) => view.toSpliced(index, 0, element))),
    "slice and spread": assigning(({ view, index, element }) => [...view.slice(0, index), element, ...view.slice(index)]),
  },
  remove: {
    splice: ({ view, index }) => view.splice(index, 1),
    "Array.prototype.splice": ({ view, index }) => Array.prototype.splice.call(view, index, 1),
    "Array.prototype.shift": only(({ index }) => index === 0, ({ view }) => Array.prototype.shift.call(view)),
    filter: assigning(({ view, index }) => view.filter((_element, i) => i !== index)),
    toSpliced: only(hasCopyingMethods, assigning(({ view, index }) => view.toSpliced(index, 1))),
    "_.remove": ({ view, index }) => _.remove(view, (_element, i) => i === index),
    "_.pull": ({ view, index }) => _.pull(view, view[index]),
    "_.without": assigning(({ view, index }) => _.without(view, view[index])),
    immer: immer((draft, { index }) => draft.splice(index, 1)),
  },
  move: {
    "splice twice": copying(({ view, index, to }) => view.splice(to, 0, ...view.splice(index, 1))),
    sort: ({ view, index, to }) => {
      const rank = new Map(view.map((element, at) => [element, at === index ? to + Math.sign(to - index) / 2 : at]));
      view.sort((a, b) => rank.get(a) - rank.get(b));
    },
    "_.sortBy": assigning(({ view, index, to }) =>
      _.sortBy(view, (element) => (element === view[index] ? to + Math.sign(to - index) / 2 : view.indexOf(element)))),
  },
  "move to the archive": {
    "splice and push": ({ board, view, index }) => board.archive.push(...view.splice(index, 1)),
    "push and splice": ({ board, view, index }) => {
      board.archive.push(view[index]);
      view.splice(index, 1);
    },
    transact: dependent(({ object, board, view, index }) => object.transact(() => board.archive.push(...view.splice(index, 1)))),
  },
  reverse: {
    reverse: ({ view }) => view.reverse(),
    "_.reverse": ({ view }) => _.reverse(view),
  },
  put: {
    "assign the member": ({ view, name }) => (view[name] = name),
    spread: assigning(({ view, name }) => ({ ...view, [name]: name })),
  },
  delete: {
    delete: ({ view, name }) => delete view[name],
    "_.omit": assigning(({ view, name }) => _.omit(view, name)),
  },
  type: { editorDocument: inEditor((text, { index, letter }) => text.insert(index, letter)) },
  erase: { editorDocument: inEditor((text, { index }) => text.delete(index, 1)) },
  "type in string": { "new Y.Text": editAsText, bindInput: typeInField },
  "erase in string": { "new Y.Text": editAsText, bindInput: typeInField },
  "create list": {
    "??= and push": ({ parent, key, element }) => (parent[key] ??= []).push(element),
    "?? and spread": assigning(({ view, element }) => [...(view ?? []), element]),
  },
  "create map": {
    "??= and assign": ({ parent, key, name }) => ((parent[key] ??= {})[name] = name),
    "_.set": ({ board, path, name }) => _.set(board, [...path, name], name),
  },
  "create text": { "new Y.Text": assigning(({ next }) => new Y.Text(next)), bindInput: typeInField },
  "add the default": { "??=": ({ parent, key, next }) => (parent[key] ??= typeof next === "string" ? new Y.Text(next) : next) },
  drop: { delete: ({ parent, key }) => delete parent[key] },
  overwrite: { replace: ({ parent, key, next }) => replace(parent, key, next) },
  enqueue: { OrderedList: ({ view, element }) => new OrderedList(view).push(element) },
  dequeue: { OrderedList: ({ view, id }) => new OrderedList(view).delete(id) },
  "move to front": { OrderedList: ({ view, id }) => new OrderedList(view).move(id, 0) },
  plant: { Tree: ({ view, to, element }) => new Tree(view).insert(to, 0, element) },
  reparent: { Tree: ({ view, id, to }) => new Tree(view).move(id, to, 0) },
  prune: { Tree: ({ view, id }) => new Tree(view).delete(id) },
  vote: { Counter: ({ parent, key, amount }) => new Counter((parent[key] ??= {})).add(amount) },
  join: { SharedSet: ({ parent, key, name }) => new SharedSet((parent[key] ??= {})).add(name) },
  leave: { SharedSet: ({ view, name }) => new SharedSet(view).delete(name) },
};
