// Draws and runs the scripts of js_rewind.mjs.
import assert from "node:assert/strict";
import { unique } from "./support.mjs";

const LISTS = ["todo", "done"];
const card = (id, title = id) => ({ id, title, tags: [id], style: { colour: "red" } });
const newBoard = () => ({ todo: ["a", "b", "c", "d"].map((id) => card(id)), done: ["e", "f"].map((id) => card(id)) });

const cards = { items: { properties: { title: { not: { pattern: "^bad" } } } } };
const allow = { effect: "allow", actions: ["read", "subscribe", "write"], who: "*" };
const deny = { effect: "deny", actions: ["add", "change"], who: "*", path: "/*/*/title", when: { "at:/isLocked": true, new: { like: "bad*" } } };
/** Both reject a title that starts with "bad". */
const GUARDS = { schema: { access: "open", schema: { properties: { todo: cards, done: cards } } }, rule: { access: { version: 2, rules: [allow, deny] } } };

const WRITES = {
  push: ({ target, token, value }) => target.push(card(token, value)),
  title: ({ record, value }) => (record.title = value),
  note: ({ record, token }) => (record.note = token),
  tag: ({ record, token }) => record.tags.push(token),
  restyle: ({ record, token }) => (record.style = Array.isArray(record.style) ? { [token]: true } : [token]),
  unstyle: ({ record }) => delete record.style,
  remove: ({ list, index }) => list.splice(index, 1),
  move: ({ list, index, target }) => target.push(...list.splice(index, 1)),
};

/** A write is "KIND CARD LIST VALUE". The value is a token such as "t3.1", perhaps behind "bad". */
function apply(board, write) {
  const [kind, id, target, value] = write.split(" ");
  const list = LISTS.map((name) => board[name]).find((each) => each.some((record) => record.id === id)) ?? [];
  const index = list.findIndex((record) => record.id === id);
  if (index >= 0 || kind === "push") WRITES[kind]({ list, index, record: list[index], target: board[target], value, token: value.replace("bad", "") });
}

export function drawScript(chance) {
  const board = newBoard();
  const drawTurn = (_, turn) => {
    let id;
    const writes = Array.from({ length: chance.from(1, 4) }, (_, at) => {
      if (!id || chance.chance(0.6)) id = chance.pick([...board.todo, ...board.done])?.id;
      const kind = chance.pick(["push", "title", "title", "tag", "restyle", "unstyle", "remove", "move", "move"]);
      const write = `${kind} ${id} ${chance.pick(LISTS)} ${chance.chance(0.4) ? "bad" : ""}t${turn}.${at}`;
      apply(board, write);
      return write;
    });
    return { isTransaction: chance.chance(0.3), writes };
  };
  const theirs = ["note", "remove"].filter(() => chance.chance(0.3)).map((kind) => `${kind} ${chance.pick(["a", "b", "c"])} todo theirs`);
  return { guard: chance.pick(Object.keys(GUARDS)), theirs, turns: Array.from({ length: chance.from(4, 16) }, drawTurn) };
}

const tokensIn = (value) => new Set(JSON.stringify(value).match(/t\d+\.\d/g));

/** `writer` makes the turns offline, while `owner` makes `theirs`. Checks the end, and returns its content and reports. */
export async function runScript(script, owner, writer) {
  const theirs = await owner.create(unique(), newBoard(), GUARDS[script.guard]);
  await writer.goOnline();
  const ours = await writer.subscribe(theirs.url);
  ours.on("refused", () => {});
  await writer.goOffline();
  for (const { isTransaction, writes } of script.turns) {
    const edit = () => writes.forEach((write) => apply(ours.value, write));
    if (isTransaction) ours.transact(edit);
    else edit();
    await new Promise(setImmediate);
  }
  theirs.value.isLocked = true;
  for (const write of script.theirs) apply(theirs.value, write);
  await theirs.flush();
  const written = tokensIn(ours.toJSON());
  await writer.goOnline();

  const [content, stored] = [ours.toJSON(), await owner.read(ours.url)];
  const reports = ours.rejected.map(({ error, writes }) => ({ reason: error.reason, writes }));
  await Promise.all([writer.unsubscribe(ours.url), owner.unsubscribe(ours.url)]);
  assert.deepEqual(content, stored);
  const [known, all] = [tokensIn([content, reports]), LISTS.flatMap((list) => content[list])];
  const faults = {
    "lost without a report": [...written].filter((token) => !known.has(token)),
    "without a title": all.filter(({ title }) => !title),
    "stored although forbidden": all.filter(({ title }) => title?.startsWith("bad")),
    doubled: all.filter(({ id }, at) => all.findIndex((each) => each.id === id) < at),
  };
  for (const [fault, values] of Object.entries(faults)) {
    assert.ok(values.length === 0, `${fault}: ${[values, script, content, reports].map((each) => JSON.stringify(each)).join("\n")}`);
  }
  return { content, reports };
}
