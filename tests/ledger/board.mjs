// The shared object of the ledger: its layout, its initial content, and the tokens in a copy of it.
//
// A *path* leads to a value in one copy: ["cards", 2, "title"]. A *place* names the same value in
// every copy, because it has a record's token where the path has an index: "cards/#c3/title".
import * as Y from "yjs";

/** A string that is one token. Of concurrent writes, one wins. */
const field = { type: "field", kind: "plain" };
/** Two equal numbers that are written together. */
const tuple = { type: "tuple", kind: "list" };
/** A token that is an element of a list. */
const tag = { type: "tag", kind: "plain" };
/** Each character is a token. */
const text = { type: "text", kind: "text" };
/** Each member has its token as name and value. */
const dictionary = { type: "dictionary", kind: "map" };
/** A Counter. Each bit of its sum is a token. */
const counter = { type: "counter", kind: "map" };
/** A Set of tokens. */
const set = { type: "set", kind: "map" };
/** A list to which the rules let no writer add. Each record's ID, after a "!", is a token. */
const archive = { type: "archive", kind: "list" };
const list = (of) => ({ type: "list", kind: "list", of });
const map = (members) => ({ type: "map", kind: "map", members });
/** A map whose member `name` has the token of the whole record. */
const record = (name, members) => ({ ...map(members), name });
/** One plain Yjs value, with everything in it. */
const plain = (layout) => ({ ...layout, kind: "plain" });
/** Missing at first, so that writers create it concurrently. */
const optional = (layout) => ({ ...layout, optional: true });
/** The schema or the rules may reject a write that was valid in the writer's copy. */
const guarded = (layout) => ({ ...layout, guarded: true });
/** Only a release adds or removes it. */
const versioned = (layout) => ({ ...layout, versioned: true });

export const LAYOUT = map({
  title: field,
  point: map({ x: field, y: field, label: field }),
  position: tuple,
  tags: list(tag),
  cells: { type: "cells", kind: "list", length: 3 },
  labels: dictionary,
  notes: text,
  cards: list(record("id", { title: field, tags: list(tag), notes: text, links: optional(list(tag)) })),
  // Syncline does not know `name` as a key, so it must recognise these records by their content.
  rows: list(record("name", { label: field, tags: list(tag) })),
  shapes: list(plain(record("key", { val: map({ fill: field, stroke: field }) }))),
  extras: optional(list(tag)),
  index: optional(dictionary),
  memo: optional(text),
  summary: { type: "string" }, // a plain string until its first edit as a text
  queue: { type: "ordered", kind: "map", of: record("id", { title: field }) },
  outline: { type: "tree", kind: "map", of: record("id", { title: field, tags: list(tag) }) },
  votes: counter,
  likes: optional(counter),
  members: set,
  guests: optional(set),
  seats: guarded(list(tag)),
  budget: guarded(field),
  archive,
  price: versioned(guarded(field)),
  cost: versioned(field),
  draft: versioned(guarded(map({ label: field, tags: list(tag), notes: text }))),
  chores: versioned(guarded(list(tag))),
  prefs: versioned(guarded(dictionary)),
  diary: versioned(guarded(text)),
  caption: versioned(guarded({ type: "string" })),
});

/** The members that a release may move or delete. */
export const RETIRED = ["draft", "chores", "prefs", "diary", "caption"];

/** The members that hold records. */
export const WITH_RECORDS = ["cards", "rows", "shapes", "queue", "outline"];
/** A release may forbid a record with such a name, so that record is guarded. Its siblings are not. */
export const isOldRecord = (name) => /^old\d+$/.test(name);

/** Makes a record whose tokens all start with `name`. */
export function newRecord(layout, name) {
  const members = Object.entries(layout.members).filter(([, member]) => !member.optional);
  const initial = (key, member) =>
    member.type === "map" ? newRecord(member, name) : { field: `${name}.${key}`, list: [], text: "" }[member.type];
  return Object.fromEntries([
    ...(layout.name ? [[layout.name, name]] : []),
    ...members.map(([key, member]) => [key, initial(key, member)]),
  ]);
}

const records = (member, names) => names.map((name) => newRecord(LAYOUT.members[member].of, name));

export const INITIAL = {
  title: "title0",
  point: { x: "x0", y: "y0", label: "label0" },
  position: [0, 0],
  tags: ["tag1", "tag2", "tag3"],
  cells: ["cell1", "cell2", "cell3"],
  labels: { label1: "label1" },
  notes: "123",
  cards: records("cards", ["card1", "card2", "card3"]),
  rows: records("rows", ["row1", "row2", "row3"]),
  shapes: records("shapes", ["shape1", "shape2", "shape3"]),
  summary: "456",
  queue: Object.fromEntries(records("queue", ["job1", "job2"]).map((value, i) => [value.id, { position: `V${i + 1}`, value }])),
  outline: Object.fromEntries(records("outline", ["node1", "node2", "node3"]).map((value, i) => [value.id, { position: `V${i + 1}`, value }])),
  votes: {},
  members: {},
  seats: ["seat1"],
  budget: "budget0",
  archive: [],
};

/** Every writer may create these members with the same tokens. */
export const DEFAULTS = { extras: ["extra1", "extra2"], index: { entry1: "entry1", entry2: "entry2" }, memo: "789" };

/** These records are never removed, so that a new record always has a sibling to take its kinds from. */
export const PERMANENT = new Set(["card3", "row3", "shape3"]);

/** Tokens that start with "!" are written only where the schema or the rules forbid them. */
export const isInvalid = (token) => token.startsWith("!");
const valid = { pattern: "^[^!]" };
export const SEATS_MAX = 2;
export const SCHEMA = {
  properties: { title: valid, point: { properties: { label: valid } }, tags: { items: valid }, seats: { maxItems: SEATS_MAX } },
};

/** The rules of a run with the feature "rules". Only the hub knows the group, so it rejects an addition to the archive or an invalid row late. */
export const RULES = [
  { effect: "allow", actions: ["read", "subscribe", "presence", "write"], who: "*" },
  { effect: "allow", actions: ["delete", "administer"], who: "owner" },
  { effect: "deny", actions: "write", who: "group:writers", path: "/archive" },
  { effect: "deny", actions: "write", who: "group:writers", path: "/rows/*/name", when: { new: { like: "!*" } } },
];

export const isWithin = (place, container) => place === container || place.startsWith(`${container}/`);
export const nameOf = (layout, element) => (layout.name ? element?.[layout.name] : element);

/** The [id, entry] pairs of an OrderedList, in its order. */
export const inOrder = (entries) =>
  Object.entries(entries).sort(([a, x], [b, y]) => (`${x.position} ${a}` < `${y.position} ${b}` ? -1 : 1));

/** The [id, entry] pairs of a Tree by their tokens, since a move changes no token's place. */
const byToken = (entries) => Object.entries(entries).sort(([, x], [, y]) => (x.value?.id < y.value?.id ? -1 : 1));

/** Lists the children of a value as [step of the place, steps of the path, layout, value]. */
function childrenOf(layout, value) {
  const { type, members, of } = layout;
  if (type === "map") return Object.entries(members).map(([key, member]) => [key, [key], member, value[key]]);
  if (type === "list") return value.map((element, i) => [`#${nameOf(of, element)}`, [i], of, element]);
  if (type === "ordered" || type === "tree") return (type === "tree" ? byToken : inOrder)(value).map(([id, entry]) => [`#${entry.value?.id}`, [id, "value"], of, entry.value]);
  return [];
}

/** Remembers the result for each copy, which therefore must not change afterwards. */
function cached(compute) {
  const results = new WeakMap();
  return (copy) => results.get(copy) ?? results.set(copy, compute(copy)).get(copy);
}

/** Lists every value of a copy as `{ layout, value, place, path, plain, guarded }`, parents first. */
export const nodesOf = cached((copy) => {
  const nodes = [];
  const visit = (layout, value, place, path, parent) => {
    const plain = parent?.plain || (layout.kind === "plain" && layout.type === "map");
    const node = { layout, value, place, path, plain, guarded: parent?.guarded || layout.guarded || (layout.name && isOldRecord(value?.[layout.name])) };
    nodes.push(node);
    if (value === undefined || value === null) return;
    for (const [step, steps, inner, child] of childrenOf(layout, value)) visit(inner, child, place ? `${place}/${step}` : step, path.concat(steps), node);
  };
  visit(LAYOUT, copy, "", []);
  return nodes;
});

const bitsOf = (sum) => [...sum.toString(2)].reverse().flatMap((bit, n) => (bit === "1" ? [`vote${n}`] : []));

/** Lists the tokens that a node holds itself. A `register` holds one token at a time. */
function ownTokens({ layout, value, place }) {
  const each = (tokens) => tokens.map((token) => ({ token, place: `${place}/#${token}` }));
  switch (layout.type) {
    case "field": return [{ token: value, place, register: true }];
    case "tuple": return [{ token: `(${value})`, place, register: true }];
    case "cells": return value.map((token, i) => ({ token, place: `${place}/${i}`, register: true }));
    case "tag": return [{ token: value, place }];
    case "map": return layout.name ? [{ token: value[layout.name], place }] : [];
    case "text": case "string": return each([...value]);
    case "dictionary": case "set": return each(Object.values(value).sort());
    case "archive": return each(value.map(({ id }) => `!${id}`));
    case "counter": return each(bitsOf(Object.values(value).reduce((sum, part) => sum + part, 0)));
    default: return [];
  }
}

/** Lists the tokens of a copy as `{ token, place, register, guarded }`, in order. */
export const tokensOf = cached((copy) =>
  nodesOf(copy)
    .filter(({ value }) => value !== undefined && value !== null)
    .flatMap((node) => ownTokens(node).map(({ token, place, register }) => ({ token, place, register, guarded: node.guarded }))),
);

/** Converts a value to the Yjs types that its layout names. */
export function toYjs(layout, value) {
  if (layout.type === "ordered" || layout.type === "tree") {
    const entry = map({ value: layout.of });
    return new Y.Map(Object.entries(value).map(([id, member]) => [id, toYjs(entry, member)]));
  }
  switch (layout.kind) {
    case "text": return new Y.Text(value);
    case "list": return Y.Array.from(value.map((element) => toYjs(layout.of ?? field, element)));
    case "map": return new Y.Map(Object.entries(value).map(([key, member]) => [key, toYjs(layout.members?.[key] ?? field, member)]));
    default: return value;
  }
}

/** The Yjs type or plain value at a path. */
export const storedAt = (data, path) =>
  path.reduce((value, step) => (value instanceof Y.AbstractType ? value.get(step) : value?.[step]), data);

export function kindOf(stored) {
  if (stored instanceof Y.Text) return "text";
  if (stored instanceof Y.Array) return "list";
  return stored instanceof Y.Map ? "map" : "plain";
}
