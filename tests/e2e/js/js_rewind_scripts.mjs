// Draws and runs the scripts of js_rewind.mjs.
import assert from "node:assert/strict";
import { join } from "node:path";
import { UndoHistory } from "@syncline/client";
import { fileStorage } from "@syncline/client/file-storage";
import { offlineSyncer } from "../support/js_support.mjs";
import { syncerDefaults, temporaryDirectory, unique } from "../support/support.mjs";

syncerDefaults.strictLists = false;

const LISTS = ["todo", "done"];
const card = (id, title = id) => ({ id, title, tags: [id], style: { colour: "red" } });
const newBoard = () => ({ todo: ["a", "b", "c", "d"].map((id) => card(id)), done: ["e", "f"].map((id) => card(id)) });

const cards = { items: { properties: { title: { not: { pattern: "^bad" } } } } };
const allow = { effect: "allow", actions: ["read", "subscribe", "write", "administer"], who: "*" };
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
  const undoes = chance.chance(0.3);
  const drawTurn = (_, turn) => {
    let id;
    const writes = Array.from({ length: chance.from(1, 4) }, (_, at) => {
      if (!id || chance.chance(0.6)) id = chance.pick([...board.todo, ...board.done])?.id;
      const kind = chance.pick(["push", "title", "title", "tag", "restyle", "unstyle", "remove", "move", "move"]);
      const write = `${kind} ${id} ${chance.pick(LISTS)} ${chance.chance(0.4) ? "bad" : ""}t${turn}.${at}`;
      apply(board, write);
      return write;
    });
    return { isTransaction: chance.chance(0.3), writes, isUndone: undoes && chance.chance(0.2) };
  };
  const theirs = ["note", "remove"].filter(() => chance.chance(0.3)).map((kind) => `${kind} ${chance.pick(["a", "b", "c"])} todo theirs`);
  const meanwhile = chance.pick([undefined, undefined, "restart", "compaction"]);
  const laterUndos = undoes && !meanwhile ? chance.from(0, 16) : 0;
  return { guard: chance.pick(Object.keys(GUARDS)), theirs, meanwhile, laterUndos, turns: Array.from({ length: chance.from(4, 16) }, drawTurn) };
}

const cardsIn = (board) => LISTS.flatMap((list) => board[list]);
const idsIn = (board) => cardsIn(board).map(({ id }) => id);
const tokensIn = (value) => new Set(JSON.stringify(value).match(/t\d+\.\d/g));

/** Returns a writer with its copy of `url`. */
async function open(hub, url, storage, { isOnline }) {
  const writer = offlineSyncer(hub, "writer", storage);
  if (isOnline) await writer.goOnline();
  const ours = await writer.subscribe(url);
  ours.on("rejected", () => {});
  return { writer, ours };
}

/** Lifts the rule, and resumes the rejected edits in order. */
async function resumeAll(writer, ours, theirs) {
  theirs.value.isLocked = false;
  await theirs.flush();
  await writer.ping();
  const errors = [];
  for (const edit of ours.rejected) await writer.resume(edit).catch(({ reason }) => errors.push(reason));
  await writer.flush();
  return { errors, content: ours.toJSON() };
}

/**
 * A writer makes the turns offline, while `owner` makes `theirs`. The writer then reconnects, and undoes `laterUndos` steps.
 * Checks the result. Returns its content, the reports of the reconnection, and the result of resuming those.
 */
export async function runScript(script, hub, owner) {
  const theirs = await owner.create(unique(), newBoard(), GUARDS[script.guard]);
  const storage = script.meanwhile === "restart" ? fileStorage(join(temporaryDirectory(), "client.db")) : undefined;
  let { writer, ours } = await open(hub, theirs.url, storage, { isOnline: true });
  await writer.goOffline();
  const history = script.laterUndos > 0 || script.turns.some(({ isUndone }) => isUndone) ? new UndoHistory(ours) : null;
  for (const { isTransaction, writes, isUndone } of script.turns) {
    const edit = () => writes.forEach((write) => apply(ours.value, write));
    if (isTransaction) ours.transact(edit);
    else edit();
    await new Promise(setImmediate);
    history?.endStep();
    if (isUndone) history.undo();
  }
  const intended = ours.toJSON();
  const [written, kept] = [tokensIn(intended), idsIn(intended)];
  theirs.value.isLocked = true;
  for (const write of script.theirs) apply(theirs.value, write);
  const originals = idsIn(theirs.toJSON()).filter((id) => kept.includes(id));
  await theirs.flush();
  if (script.meanwhile === "compaction") await owner.compact(theirs.url);
  if (storage) {
    await writer.close();
    ({ writer, ours } = await open(hub, theirs.url, storage, { isOnline: false }));
  }
  await writer.goOnline().catch((error) => writer.close().then(() => assert.fail(`${error.message}: \n${JSON.stringify(script)}`)));

  const content = ours.toJSON();
  const reports = ours.rejected.map(({ error, writes }) => ({ reason: error.reason, writes }));
  for (let left = script.laterUndos; left > 0 && history.canUndo; --left) {
    history.undo();
    await writer.flush();
  }
  const [undone, stored] = [ours.toJSON(), await owner.read(ours.url)];
  const isResumable = script.guard === "rule" && script.theirs.length === 0 && !script.laterUndos;
  const resumed = isResumable ? await resumeAll(writer, ours, theirs) : { errors: [], content: intended };
  await Promise.all([writer.close(), owner.unsubscribe(ours.url)]);
  assert.deepEqual(undone, stored);

  const known = tokensIn([content, reports]);
  const cardsThat = (isFaulty) => [content, undone, resumed.content].flatMap((board) => cardsIn(board).filter(isFaulty));
  const faults = {
    "lost without a report": [...written].filter((token) => !known.has(token)),
    vanished: originals.filter((id) => !idsIn(content).includes(id)),
    "back without a report": reports.length > 0 ? [] : idsIn(content).filter((id) => !kept.includes(id)),
    "without a title or its first tag": cardsThat(({ id, title, tags }) => !title || tags?.[0] !== id),
    "stored although forbidden": [content, undone].flatMap(cardsIn).filter(({ title }) => title?.startsWith("bad")),
    doubled: cardsThat(({ id }, at, all) => all.findIndex((each) => each.id === id) < at),
    "misplaced after resuming": resumed.errors.length > 0 ? [] : LISTS.flatMap((list) => intended[list].filter(({ id }) => !resumed.content[list].some((each) => each.id === id))),
  };
  for (const [fault, values] of Object.entries(faults)) {
    assert.ok(values.length === 0, `${fault}: ${[values, script, undone, reports].map((each) => JSON.stringify(each)).join("\n")}`);
  }
  return { content: undone, reports, intended, resumed };
}
