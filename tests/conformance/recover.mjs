// Runs a script in the form of recoveries.json with the JavaScript client.
import assert from "node:assert/strict";
import { join } from "node:path";
import { fileStorage } from "@syncline/client/file-storage";
import { denying, offlineSyncer } from "../e2e/js_support.mjs";
import { temporaryDirectory, unique } from "../e2e/support.mjs";

/** Makes one operation in a view, or in plain data. */
export function operate(root, [operation, pointer, value]) {
  const steps = pointer.split("/").slice(1);
  const key = steps.pop();
  const parent = steps.reduce((view, step) => view[step], root);
  if (operation === "set") parent[key] = structuredClone(value);
  else if (operation === "push") parent[key].push(structuredClone(value));
  else if (Array.isArray(parent)) parent.splice(Number(key), 1);
  else delete parent[key];
}

const makeEdit = (object, operations) => object.transact(() => operations.forEach((each) => operate(object.value, each)));

/** Returns the content on which the hub and the writer agree, and the set of reasons in the writer's reports. */
export async function recover(hub, owner, { initial, schema = null, queued, hub: steps, strict_defaults: strictDefaults }, mode) {
  const [url, file] = [unique(), join(temporaryDirectory(), "client.db")];
  const start = () => offlineSyncer(hub, "writer", mode === "in memory" ? undefined : fileStorage(file), { strictDefaults });
  const original = await owner.create(url, initial, { access: "open", schema });
  let writer = start();
  try {
    await writer.goOnline();
    let object = await writer.subscribe(url);
    await writer.goOffline();
    for (const edit of queued) makeEdit(object, edit);
    if (mode === "after a restart") {
      await writer.close();
      writer = start();
      object = await writer.subscribe(url);
    }
    for (const { edit, compact, deny, access } of steps) {
      if (edit) makeEdit(original, edit);
      if (compact) await owner.compact(url);
      if (deny) await owner.setAccess(url, denying(writer.identity, ...deny));
      if (access) await owner.setAccess(url, access);
      await original.flush();
    }
    const reasons = new Set();
    object.on("refused", ({ edit }) => reasons.add(edit.error.reason));
    await writer.goOnline();
    assert.deepEqual(await owner.read(url), object.toJSON());
    return { content: object.toJSON(), reasons };
  } finally {
    await writer.close();
  }
}
