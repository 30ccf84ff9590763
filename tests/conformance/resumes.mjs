// Runs resume_cases.mjs with the JavaScript client, and with the Python one, which stands for C++.
//
//     node tests/conformance/resumes.mjs build/release/syncline [--sample]
//
// Each case runs with several clients and recoveries. With --sample, only a fifth of these combinations do.
import assert from "node:assert/strict";
import { join } from "node:path";
import test from "node:test";
import { replace, UndoHistory } from "@syncline/client";
import { fileStorage } from "@syncline/client/file-storage";
import * as Y from "yjs";
import { denying, offlineSyncer } from "../e2e/support/js_support.mjs";
import { startHub, syncer, temporaryDirectory, unique } from "../e2e/support/support.mjs";
import { operate, startPython } from "./recover.mjs";
import { CASES, INITIAL } from "./resume_cases.mjs";

const WRITER = "hyperty://example.org/writer";
const hub = await startHub({ data: temporaryDirectory() });
const owner = syncer(hub, "owner", { strictLists: false });
const python = startPython(hub);
test.after(async () => {
  python.stop();
  await owner.close();
  await hub.stop();
});

function perform({ value: board, data }, [operation, pointer, value]) {
  const steps = pointer.split("/").slice(1);
  const parent = steps.slice(0, -1).reduce((view, step) => view[step], board);
  const stored = () => steps.reduce((type, step) => type.get(type instanceof Y.Array ? Number(step) : step), data);
  if (operation === "move") board[value].push(...parent.splice(Number(steps.at(-1)), 1));
  else if (operation === "insert") parent.splice(Number(steps.at(-1)), 0, structuredClone(value));
  else if (operation === "replace") replace(parent, steps.at(-1), structuredClone(value));
  else if (operation === "type") stored().applyDelta(structuredClone(value));
  else if (operation === "type in XML") stored().get(0).get(0).applyDelta(structuredClone(value));
  else operate(board, [operation, pointer, value]);
}

const makeEdit = (object, edit) => object.transact(() => edit.forEach((operation) => perform(object, operation)));

/** The content with its kinds and formats. A counter is its sum. */
function exactly(value, key) {
  if (key === "votes") return [...value.values()].reduce((sum, total) => sum + total, 0);
  if (value instanceof Y.Map) return new Map([...value].map(([name, member]) => [name, exactly(member, name)]).sort());
  if (value instanceof Y.Array) return { list: value.map(exactly) };
  if (value instanceof Y.Text) return { text: value.toDelta().flatMap(({ insert, attributes }) => [...insert].map((letter) => letter + Object.entries(attributes ?? {}).sort())).join(" ") };
  return value instanceof Y.XmlFragment ? { xml: value.toString() } : value;
}

const listed = (reports) => reports.flatMap(({ error, writes }) => writes.map(({ record }) => [error.reason, record ? [record.key, ...record.path] : null]));

/** With a `file`, each call starts a new syncer. */
function javaScriptWriter(t, url, file) {
  let [writer, isKicked, notices] = [undefined, false, 0];
  t.after(() => writer.close());
  const calls = {
    edit(object, edits) {
      const history = edits.includes("undo") && new UndoHistory(object);
      for (const edit of edits) {
        if (typeof edit === "string") history[edit]();
        else makeEdit(object, edit);
        if (history) history.endStep();
      }
    },
    "edit, undo and redo"(object, edits) {
      const history = new UndoHistory(object);
      for (const edit of edits.filter(({ length }) => length > 0)) {
        makeEdit(object, edit);
        history.undo();
        history.redo();
        history.endStep();
      }
    },
    sync: (object) => listed(object.rejected),
    "learn of the kick": async () => listed(await writer.rejected(url)),
    async resume(first, isClosed) {
      const errors = [];
      if (isClosed) await writer.unsubscribe(url);
      for (const edit of await writer.rejected(url)) await writer.resume(edit).catch((error) => errors.push(error.reason ?? error));
      const object = await writer.subscribe(url);
      await object.flush();
      assert.deepEqual(JSON.parse(JSON.stringify(object.value)), await owner.read(url));
      return { errors, kept: object.rejected.length, left: object.rejected.flatMap(({ writes }) => writes.map(({ path }) => path[0])) };
    },
  };
  return async (name, argument) => {
    const isFirst = !writer;
    if (name === "notices") return notices;
    if (file || isFirst) writer = offlineSyncer(hub, "writer", file && fileStorage(file), { strictLists: false });
    const hasCopy = !isFirst && !isKicked;
    if (!hasCopy) await writer.goOnline();
    const object = await writer.subscribe(url);
    if (file || !hasCopy) object.on("rejected", () => ++notices);
    const isOffline = name.startsWith("edit");
    isKicked = name === "learn of the kick";
    if (!isOffline && hasCopy) await Promise.all([object.once(isKicked ? "ended" : "synced"), writer.goOnline({ flush: !isKicked })]);
    const result = await calls[name](object, argument);
    if (file) await writer.close();
    else if (!isOffline) await writer.goOffline();
    return result;
  };
}

const newFile = () => join(temporaryDirectory(), "client.db");
const WRITERS = {
  JavaScript: javaScriptWriter,
  "JavaScript with restarts": (t, url) => javaScriptWriter(t, url, newFile()),
  Python: (t, url, file = newFile()) => (name, argument) => python.call(name, file, url, argument, { strict_lists: false }),
};

async function run(t, makeWriter, recovery, { ours, theirs, later = [], then = [], whole, redo, compact, deny, kick, demote, closed, forbid, records, types, error, left, notices }) {
  const url = unique();
  const create = (at) => owner.create(at, INITIAL, { access: demote ? "members" : "open" });
  const [first, expected] = await Promise.all([url, unique()].map(create));
  if (demote) await owner.setMember(url, WRITER, "editor");
  const call = makeWriter(t, url);
  // Two creations of one member make the writer rebuild its document.
  const rival = recovery === "rebuild" ? [["set", "/new", {}]] : [];
  await call("sync");
  const editsOf = (operations) => [rival, ...(whole ? [operations] : operations.map((operation) => (typeof operation === "string" ? operation : operation.whole ?? [operation])))];
  await call(redo ? "edit, undo and redo" : "edit", editsOf(ours));
  const object = recovery === "recreation" ? await owner.delete(url).then(() => create(url)) : first;
  for (const edit of editsOf(theirs)) makeEdit(object, edit);
  await object.flush();
  if (recovery === "compaction") await owner.compact(url);
  if (deny) await owner.setAccess(url, denying(WRITER, "write", deny));
  if (kick) await owner.kick(url, WRITER);
  if (demote) await owner.setMember(url, WRITER, "viewer");

  const reports = await call(kick ? "learn of the kick" : "sync");
  if (records) assert.deepEqual(reports.map(([, record]) => record).sort(), [...records].sort());
  if (types && makeWriter === WRITERS.Python) assert.deepEqual(reports.map(([, , type]) => type), types);
  if (notices) assert.equal(await call("notices"), notices);
  if (!deny && !kick && !demote && recovery !== "compaction") for (const [reason] of reports) assert.equal(reason, recovery === "recreation" ? "recreated" : "moved_meanwhile");

  if (later.length > 0) {
    makeEdit(object, later);
    await object.flush();
  }
  if (compact) await owner.compact(url);
  if (deny) await owner.setAccess(url, "open");
  if (kick || demote) await owner.setMember(url, WRITER, "editor");
  if (forbid) await owner.setAccess(url, { version: 2, ...denying(WRITER, "write", forbid) });
  const { errors, kept, ...outcome } = await call("resume", closed);
  const reasons = [error ?? []].flat();
  assert.deepEqual({ errors, kept }, { errors: reasons.includes(errors[0]) ? [errors[0]] : reasons.slice(0, 1), kept: error || forbid ? 1 : 0 });
  // JavaScript has no path for a write in a record that it has seen removed.
  if (left) assert.deepEqual([...new Set(outcome.left.map((member) => member ?? "tree"))].sort(), left);
  // Unlike a ping, this is answered by the room, behind its updates.
  await owner.read(url);
  for (const operation of [...rival, ...theirs, ...later, ...then]) makeEdit(expected, [operation]);
  assert.deepEqual(exactly(object.data), exactly(expected.data));
}

const stride = process.argv.includes("--sample") ? 5 : 1;
let count = 0;
function combination(title, ...args) {
  if (count++ % stride === 0) test(title, (t) => run(t, ...args));
}

for (const [name, script] of Object.entries(CASES)) {
  const recoveries = script.recreate ? ["recreation"] : script.kick ? ["kick"] : script.demote ? ["catch-up"] : ["catch-up", "rebuild", ...(script.needsIds ? [] : ["compaction"])];
  for (const [language, makeWriter] of Object.entries(WRITERS)) {
    if ((script.only ?? language) !== language || script.except === language) continue;
    for (const recovery of recoveries) combination(`${name}: ${language}, ${recovery}`, makeWriter, recovery, script);
  }
}
