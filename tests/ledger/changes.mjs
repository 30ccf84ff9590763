// The changes that a user can mean. idioms/ has the ways to write each of them.
//
//   on        selects the nodes that it applies to
//   choose    draws its arguments, which name elements by token so that a shorter script still runs
//   plan      returns the node's `next` value and what idioms need, or nothing if it does not apply
//   like      the change whose idioms it shares
//   weight    how often it is drawn, 1 by default
//   needs     the feature of a profile that it needs
//   reorders  it moves an element of a plain list, so a run with strict lists leaves it out
//   risky     the hub or the client rejects it; an edit at two places prefers it as one half
//   special   assigning `next` does not express it, so the idioms under `any` do not apply
//
// A plan may list the elements that it `moves`, name the element that it `replaces`, or say that it
// `destroys` the node. Concurrent edits of those are the documented exceptions to the promise, unless
// the move is declared.
// It may name a record that it `archives`, which makes it an edit at two places.
import { DEFAULTS, inOrder, isInvalid, nameOf, newRecord, PERMANENT } from "./board.mjs";

const is = (...types) => ({ layout, value }) => types.includes(layout.type) && value !== undefined;
const missing = (type) => ({ layout, value }) => layout.type === type && value === undefined;
const freeList = (node) => is("list")(node) && !node.guarded;

const names = ({ layout, value }) => value.map((element) => nameOf(layout.of, element));
const spliced = (items, index, count, ...inserted) => [...items.slice(0, index), ...inserted, ...items.slice(index + count)];
const without = (members, name) => Object.fromEntries(Object.entries(members).filter(([key]) => key !== name));
const newElement = ({ layout }, token) => (layout.of.name ? newRecord(layout.of, token) : token);
/** Concurrent moves leave two copies of an element. No change picks one of those. */
const uniqueIndex = (items, item) => (items.indexOf(item) === items.lastIndexOf(item) ? items.indexOf(item) : -1);
const canReorder = (node) => new Set(names(node)).size === node.value.length && !names(node).some(isInvalid);

const somewhere = (node, chance) => ({ index: chance.below(node.value.length + 1) });
const removable = (node, chance) => ({ target: chance.pick(names(node).filter((name) => !PERMANENT.has(name))) });
const someCharacter = ({ value }, chance) => ({ target: chance.pick([...value]) });
const someMember = ({ value }, chance) => ({ target: chance.pick(Object.values(value).sort()) });
const someJob = ({ value }, chance) => ({ target: chance.pick(inOrder(value))?.[1].value.id });
const jobId = ({ value }, target) => Object.keys(value).find((id) => value[id].value.id === target);

function insert(node, { token, index = Infinity }) {
  const element = newElement(node, token);
  index = Math.min(index, node.value.length);
  return { index, element, next: spliced(node.value, index, 0, element) };
}

function type({ value = "" }, { letter, index = 0 }) {
  index = Math.min(index, value.length);
  return { index, letter, next: value.slice(0, index) + letter + value.slice(index) };
}

function erase({ value }, { target }) {
  const index = uniqueIndex(value, target);
  return index >= 0 && { index, next: value.replace(target, "") };
}

/** Makes the change `like` with a record that a release may forbid. */
const withOldRecord = (like, on) => ({
  ...COMMON_CHANGES[like],
  on,
  like,
  needs: "old records",
  weight: 20,
  plan: (node, step) => COMMON_CHANGES[like].plan(node, { ...step, token: `old${step.number}` }),
});

const COMMON_CHANGES = {
  set: { on: is("field"), weight: 3, plan: (_, { token }) => ({ next: token }) },
  "set tuple": { on: is("tuple"), plan: (_, { number }) => ({ next: [number, number] }) },
  "set cell": {
    on: is("cells"),
    choose: (_, chance) => ({ index: chance.pick([0, 0, 1, 1, 2]) }),
    plan: ({ value }, { token, index }) => ({ index, element: token, next: spliced(value, index, 1, token) }),
  },

  append: { on: is("list"), weight: 2, plan: insert },
  insert: { on: is("list"), choose: somewhere, plan: insert },
  remove: {
    on: is("list"),
    weight: 2,
    choose: removable,
    plan(node, { target }) {
      const index = uniqueIndex(names(node), target);
      return index >= 0 && { index, next: spliced(node.value, index, 1) };
    },
  },
  replace: {
    on: freeList,
    like: "set cell",
    choose: removable,
    plan(node, { token, target }) {
      const index = uniqueIndex(names(node), target);
      const element = newElement(node, token);
      return index >= 0 && canReorder(node) && { index, element, replaces: target, next: spliced(node.value, index, 1, element) };
    },
  },
  move: {
    reorders: true,
    on: freeList,
    weight: 1.5,
    choose: (node, chance) => ({ target: chance.pick(names(node)), index: chance.below(node.value.length) }),
    plan(node, { target, index: to }) {
      const index = names(node).indexOf(target);
      if (index < 0 || index === to || to >= node.value.length || !canReorder(node)) return null;
      // A diff cannot tell which of two neighbours has moved.
      const moves = Math.abs(index - to) === 1 ? [target, names(node)[to]] : [target];
      return { index, to, moves, next: spliced(spliced(node.value, index, 1), to, 0, node.value[index]) };
    },
  },
  reverse: {
    reorders: true,
    on: freeList,
    weight: 0.3,
    plan: (node) => node.value.length > 1 && canReorder(node) && { moves: names(node), next: [...node.value].reverse() },
  },
  // YKeyValue removes a record that it changes, and appends the new one.
  "set and move shape": {
    reorders: true,
    on: ({ place }) => place === "shapes",
    special: true,
    weight: 3,
    choose: (node, chance) => ({ target: chance.pick(names(node)) }),
    plan({ value }, { token, target }) {
      const index = uniqueIndex(value.map(({ key }) => key), target);
      if (index < 0) return null;
      const element = { key: target, val: { ...value[index].val, fill: token } };
      return { element, moves: [target], next: [...spliced(value, index, 1), element] };
    },
  },

  put: { on: is("dictionary"), plan: ({ value }, { token }) => ({ name: token, next: { ...value, [token]: token } }) },
  delete: {
    on: is("dictionary"),
    choose: someMember,
    plan: ({ value }, { target }) => target in value && { name: target, next: without(value, target) },
  },

  type: { on: is("text"), weight: 2, choose: somewhere, plan: type },
  erase: { on: is("text"), choose: someCharacter, plan: erase },
  "type in string": { on: is("string"), special: true, weight: 2, choose: somewhere, plan: type },
  "erase in string": { on: is("string"), special: true, choose: someCharacter, plan: erase },
  "show string": { on: is("string"), special: true, plan: ({ value }) => ({ next: value }) },

  "create list": { on: missing("list"), weight: 3, plan: (_, { token }) => ({ element: token, next: [token] }) },
  "create map": { on: missing("dictionary"), plan: (_, { token }) => ({ name: token, next: { [token]: token } }) },
  "create text": { on: missing("text"), special: true, plan: type },
  "add the default": {
    on: ({ place, value }) => place in DEFAULTS && value === undefined,
    needs: "defaults",
    special: true,
    weight: 4,
    plan: ({ place }) => ({ next: DEFAULTS[place] }),
  },
  drop: {
    on: ({ layout, value }) => layout.optional && value !== undefined,
    special: true,
    weight: 0.6,
    plan: () => ({ destroys: true, next: undefined }),
  },
  // A stalled writer should often meet a container that came and went.
  "drop early": {
    on: ({ layout, value }) => layout.optional && value !== undefined && Object.keys(value).length <= 1,
    needs: "stalls",
    special: true,
    weight: 3,
    like: "drop",
    plan: () => ({ destroys: true, next: undefined }),
  },
  overwrite: {
    on: (node) => freeList(node) && !node.layout.of.name,
    special: true,
    weight: 0.3,
    plan: (_, { token }) => ({ destroys: true, next: [token] }),
  },

  enqueue: {
    on: is("ordered"),
    special: true,
    plan(node, { token }) {
      const element = newElement(node, token);
      return { element, next: { ...node.value, [token]: { position: "~", value: element } } };
    },
  },
  dequeue: {
    on: is("ordered"),
    special: true,
    choose: someJob,
    plan(node, { target }) {
      const id = jobId(node, target);
      return id && { id, next: without(node.value, id) };
    },
  },
  "move to front": {
    on: is("ordered"),
    special: true,
    choose: someJob,
    plan(node, { target }) {
      const id = jobId(node, target);
      return id && { id, next: { ...node.value, [id]: { ...node.value[id], position: "" } } };
    },
  },
  plant: {
    on: is("tree"),
    special: true,
    choose: (node, chance) => ({ under: chance.pick([null, someJob(node, chance).target]) }),
    plan(node, { token, under }) {
      const [element, to] = [newElement(node, token), under ? jobId(node, under) : null];
      return to !== undefined && { element, to, next: { ...node.value, [token]: { position: "V", value: element } } };
    },
  },
  // The new parent is at the top level, so only concurrent moves make a cycle.
  reparent: {
    on: is("tree"),
    special: true,
    weight: 3,
    choose: (node, chance) => ({ ...someJob(node, chance), under: chance.chance(0.8) ? someJob(node, chance).target : null }),
    plan(node, { target, under }) {
      const [id, to] = [jobId(node, target), under ? jobId(node, under) : null];
      return id && id !== to && (to === null || node.value[to]?.position.includes("/") === false) && { id, to, next: node.value };
    },
  },
  prune: {
    on: is("tree"),
    special: true,
    choose: someJob,
    plan(node, { target }) {
      const id = jobId(node, target);
      return id && !Object.values(node.value).some(({ position }) => position.startsWith(`${id}/`)) && { id, next: without(node.value, id) };
    },
  },
  vote: {
    on: ({ layout }) => layout.type === "counter",
    special: true,
    plan: ({ value }, { number }) => ({ amount: 2 ** number, next: { ...value, added: 2 ** number } }),
  },
  join: {
    on: ({ layout }) => layout.type === "set",
    special: true,
    plan: ({ value }, { token }) => ({ name: token, next: { ...value, [`"${token}"`]: token } }),
  },
  leave: {
    on: is("set"),
    special: true,
    choose: someMember,
    plan: ({ value }, { target }) => `"${target}"` in value && { name: target, next: without(value, `"${target}"`) },
  },

  "set invalid": {
    on: ({ place }) => place === "title" || place === "point/label",
    needs: "schema",
    risky: true,
    weight: 1.5,
    like: "set",
    plan: (_, { token }) => ({ next: `!${token}` }),
  },
  "append invalid": {
    on: ({ place }) => place === "tags",
    needs: "schema",
    risky: true,
    like: "append",
    plan: (node, { token }) => insert(node, { token: `!${token}` }),
  },
  "append denied": {
    on: is("archive"),
    needs: "rules",
    risky: true,
    like: "append",
    plan: ({ value }, { token }) => ({ index: value.length, element: { id: token }, next: [...value, { id: token }] }),
  },
  // The rule denies it by its value, so the rows that are sent with it must stay.
  "append a denied row": {
    on: ({ place }) => place === "rows",
    needs: "rules",
    risky: true,
    weight: 2,
    like: "append",
    plan: (node, { token }) => insert(node, { token: `!${token}` }),
  },
  // A user drags a card to a column that he may not add to.
  "move to the archive": {
    reorders: true,
    on: ({ place }) => place === "cards",
    needs: "rules",
    risky: true,
    special: true,
    weight: 2,
    choose: removable,
    plan(node, { target }) {
      const index = uniqueIndex(names(node), target);
      return index >= 0 && { index, archives: node.value[index], next: spliced(node.value, index, 1) };
    },
  },
  // This would destroy the point's hidden member.
  "overwrite the point": {
    on: ({ place }) => place === "point",
    needs: "hidden paths",
    risky: true,
    special: true,
    like: "overwrite",
    plan: ({ layout }, { token }) => ({ destroys: true, next: newRecord(layout, `!${token}`) }),
  },
};

export const CHANGES = {
  ...COMMON_CHANGES,
  "insert an old record": withOldRecord("insert", (node) => is("list")(node) && node.layout.of.name),
  "enqueue an old record": withOldRecord("enqueue", is("ordered")),
  "plant an old record": withOldRecord("plant", is("tree")),
};
