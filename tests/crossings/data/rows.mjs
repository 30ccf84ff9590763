// The rows: each kind of value, with and without its key in `initial`, and the holders of its record.
//
// A piece of work is a small number. `add(work)` is the driver's operation and value that make it.
// `shows(works)` is what the operation `read` returns after these works, in this order.

const word = (work) => `work${work}`;
const record = (work) => ({ id: word(work), tags: [word(work)] });
const run = (work) => ({ insert: word(work), attributes: { comment: work } });
const position = (work = 0) => [work, 50, 60];

/** The C API neither writes nor reads formats. */
const plainText = (start) => ({ read: "read", shows: (works) => start + works.map(word).join("") });

const KINDS = {
  "map": { initial: {}, add: (work) => ["map add", word(work)], shows: (works) => Object.fromEntries(works.map((work) => [word(work), true])) },
  "records": { initial: [], add: (work) => ["list add", record(work)], shows: (works) => works.map(record) },
  "position": { initial: position(), add: (work) => ["assign", position(work)], shows: (works) => position(works.at(-1)), isOneValue: true },
  "text": { initial: { $type: "text" }, add: (work) => ["text add", run(work)], read: "text read", shows: (works) => works.map(run), inC: plainText("") },
  "XML": {
    initial: { $type: "xml-fragment" },
    add: (work) => ["xml add", word(work)],
    read: "xml read",
    shows: (works) => works.map((work) => `<p>${word(work)}</p>`).join(""),
  },
  "Counter": { initial: {}, add: (work) => ["counter add", 10 ** work], read: "counter read", shows: (works) => works.reduce((sum, work) => sum + 10 ** work, 0) },
  "set": { initial: {}, add: (work) => ["set add", word(work)], read: "set read", shows: (works) => works.map(word).sort() },
  "OrderedList": { initial: {}, add: (work) => ["ordered add", record(work)], read: "ordered read", shows: (works) => works.map(record) },
  "Tree": { initial: {}, add: (work) => ["tree add", record(work)], read: "tree read", shows: (works) => works.map(record) },
};

/** A kind whose work is an assignment that adds `item(work)` to each inner list of `initial`. */
const nested = (name, initial, item) => ({
  name,
  initial,
  add: (work) => ["inner add", item(work)],
  shows: (works) => initial.map((list) => [...list, ...works.map(item)]),
  lost: (work) => JSON.stringify(item(work)),
});

export const ROWS = [
  ...Object.entries(KINDS).flatMap(([name, kind]) => [{ ...kind, name }, { ...kind, name: `missing ${name}`, initial: undefined }]),
  // A string becomes a live text with its first edit.
  { ...KINDS.text, name: "string", initial: "Plan", shows: (works) => [{ insert: "Plan" }, ...works.map(run)], inC: plainText("Plan") },
  nested("grid", [["Mon", "saw"], ["Tue", "dig"]], word),
  nested("polygon", [[[0, 0], [9, 0], [0, 9]]], (work) => [work, 50]),
];

const OTHER = { id: "other" };
const entryPath = (id) => ["cards", id, "value"];

/**
 * A row's value is the member `work` of the record "card", and a holder has that record in `cards`.
 * `path(id, cards)` finds the card or its "copy". `move`, `trash`, `remove` and `paste` are the driver's requests.
 */
export const HOLDERS = [
  {
    name: "in a list",
    cards: (card) => [card, OTHER, { id: "last" }],
    path: (id, cards) => ["cards", id === "copy" ? cards.length - 1 : cards.findIndex((card) => card.id === id)],
    move: { op: "list move", path: ["cards"] },
    remove: { op: "remove", path: ["cards", 0] },
    paste: { op: "list paste", path: ["cards"], value: ["cards", 0] },
    movesByCopy: true,
  },
  {
    name: "in a map",
    cards: (card) => ({ card, other: OTHER }),
    path: (id) => ["cards", id],
    remove: { op: "remove", path: ["cards", "card"] },
    paste: { op: "map paste", path: ["cards"], value: ["cards", "card"] },
  },
  {
    name: "in an OrderedList",
    cards: (card) => ({ card: { position: "V", value: card }, other: { position: "W", value: OTHER } }),
    path: entryPath,
    move: { op: "ordered move", path: ["cards"], value: "card" },
    remove: { op: "ordered remove", path: ["cards"], value: "card" },
    paste: { op: "ordered paste", path: ["cards"], value: entryPath("card") },
  },
  {
    // The card is removed with its parent.
    name: "in a Tree",
    cards: (card) => ({ card: { position: "other/V", value: card }, other: { position: "V", value: OTHER }, trash: { position: "W", value: {} } }),
    path: entryPath,
    move: { op: "tree move", path: ["cards"], value: "card" },
    trash: { op: "tree trash", path: ["cards"], value: "card" },
    remove: { op: "tree remove", path: ["cards"], value: "other" },
    paste: { op: "tree paste", path: ["cards"], value: entryPath("card") },
  },
];
