// Runs a script in the form of recoveries.json, with the JavaScript or the Python client as its writer.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { Counter, UndoHistory } from "@syncline/client";
import { fileStorage } from "@syncline/client/file-storage";
import { denying, offlineSyncer } from "../e2e/support/js_support.mjs";
import { command, run, temporaryDirectory, unique } from "../e2e/support/support.mjs";

/** Makes one operation in a view, or in plain data. */
export function operate(root, [operation, pointer, value]) {
  const steps = pointer.split("/").slice(1);
  const key = steps.pop();
  const parent = steps.reduce((view, step) => view[step], root);
  if (operation === "set") parent[key] = structuredClone(value);
  else if (operation === "push") parent[key].push(structuredClone(value));
  else if (operation === "count") new Counter(parent, key).add(value);
  else if (Array.isArray(parent)) parent.splice(Number(key), 1);
  else delete parent[key];
}

const makeEdit = (object, operations) => object.transact(() => operations.forEach((each) => operate(object.value, each)));

/** Starts resume.py. `call` takes the members of one of its lines, and returns the answer. */
export function startPython(hub) {
  const [interpreter, program] = ["../../build/python/bin/python", "resume.py"].map((path) => fileURLToPath(new URL(path, import.meta.url)));
  const python = spawn(interpreter, [program, hub.url], { env: { ...process.env, PYTHONPATH: join(dirname(command), "python/site") }, stdio: ["pipe", "pipe", "inherit"] });
  const answers = createInterface({ input: python.stdout })[Symbol.asyncIterator]();
  return {
    async call(name, file, url, argument = null, options = {}) {
      python.stdin.write(`${JSON.stringify([name, file, url, argument, options])}\n`);
      return JSON.parse((await answers.next()).value);
    },
    stop: () => python.kill(),
  };
}

/** A writer makes the script's edits offline, awaits `meanwhile()`, reconnects, and returns its content and reports. */
export const pythonWriter = (python) => async ({ url, file, script, meanwhile }) => {
  const call = (name, argument) => python.call(name, file, url, argument, { strict_lists: false });
  await call("sync");
  await call("edit", script.queued);
  await meanwhile();
  return call("outcome");
};

/** `mode` is "in memory", "with a storage" or "after a restart". */
export const javaScriptWriter = (hub, mode) => async ({ url, file, script, meanwhile }) => {
  const start = () => offlineSyncer(hub, "writer", mode === "in memory" ? undefined : fileStorage(file), { strictLists: false });
  let writer = start();
  try {
    await writer.goOnline();
    let object = await writer.subscribe(url);
    await writer.goOffline();
    const history = script.queued.includes("undo") ? new UndoHistory(object) : null;
    for (const edit of script.queued) {
      if (typeof edit === "string") history[edit]();
      else makeEdit(object, edit);
      history?.endStep();
    }
    if (mode === "after a restart") {
      await writer.close();
      writer = start();
      object = await writer.subscribe(url);
    }
    await meanwhile();
    const reports = [];
    object.on("rejected", ({ error, edit }) => reports.push({ reason: error.reason, paths: edit?.writes.map(({ path }) => path) ?? [] }));
    await writer.goOnline();
    return { content: object.toJSON(), reports };
  } finally {
    await writer.close();
  }
};

async function runCommand(...words) {
  const { status, stderr } = await run(words);
  assert.equal(status, 0, stderr);
}

/**
 * Returns the content on which the hub and the `writer` agree, and the reason and paths of each report.
 * With `isFarBehind`, large writes to another root then push the script's steps out of the hub's log.
 */
export async function recover(hub, owner, script, writer, { isFarBehind = false } = {}) {
  const [url, folder] = [unique(), temporaryDirectory()];
  const create = (initial) => owner.create(url, initial, { access: "open", schema: script.schema ?? null });
  const backup = [join(folder, "backup.db"), "--only", url];
  let original = await create(script.initial);
  if (script.hub.some(({ restore }) => restore)) await runCommand("backup", ...backup, "--data", hub.data);
  if (script.seen) makeEdit(original, script.seen);
  await original.flush();

  async function meanwhile() {
    for (const { edit, compact, deny, access, restore, recreate } of script.hub) {
      if (edit) makeEdit(original, edit);
      if (compact) await owner.compact(url);
      if (deny) await owner.setAccess(url, denying("hyperty://example.org/writer", ...deny));
      if (access) await owner.setAccess(url, access);
      if (restore) await runCommand("restore", ...backup, "--replace", "--hub", hub.url);
      if (recreate) original = await owner.delete(url).then(() => create(recreate));
      await original.flush();
    }
    if (!isFarBehind) return;
    // Together they are larger than both the object and the least size of its log.
    for (const letter of "xy") {
      original.doc.getMap("filler").set("text", letter.repeat(70_000));
      await original.flush();
    }
  }
  const outcome = await writer({ url, file: join(folder, "client.db"), script, meanwhile });
  assert.deepEqual(await owner.read(url), outcome.content);
  return outcome;
}
