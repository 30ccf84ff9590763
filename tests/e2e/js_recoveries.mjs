// Runs tests/conformance/recoveries.json with the JavaScript client, against a real hub.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { fileStorage } from "@syncline/client/file-storage";
import { denying, offlineSyncer } from "./js_support.mjs";
import { startHub, syncer, temporaryDirectory, unique } from "./support.mjs";

const { cases } = JSON.parse(readFileSync(new URL("../conformance/recoveries.json", import.meta.url), "utf8"));
const hub = await startHub();
const owner = syncer(hub, "owner");
test.after(async () => {
  await owner.close();
  await hub.stop();
});

function makeEdit(object, operations) {
  object.transact(() => {
    for (const [operation, pointer, value] of structuredClone(operations)) {
      const steps = pointer.split("/").slice(1);
      const key = steps.pop();
      const parent = steps.reduce((view, step) => view[step], object.value);
      if (operation === "set") parent[key] = value;
      else if (operation === "push") parent[key].push(value);
      else if (Array.isArray(parent)) parent.splice(Number(key), 1);
      else delete parent[key];
    }
  });
}

for (const { name, initial, schema = null, queued, hub: steps, content, rejected } of cases) {
  for (const mode of ["in memory", "with a storage", "after a restart"]) {
    test(`${name}, ${mode}`, async (t) => {
      const [url, file] = [unique(), join(temporaryDirectory(), "client.db")];
      const start = () => offlineSyncer(hub, "writer", mode === "in memory" ? undefined : fileStorage(file));
      const original = await owner.create(url, initial, { access: "open", schema });
      let writer = start();
      t.after(() => writer.close());
      await writer.goOnline();
      let object = await writer.subscribe(url);
      await writer.goOffline();
      for (const edit of queued) makeEdit(object, edit);
      if (mode === "after a restart") {
        await writer.close();
        writer = start();
        object = await writer.subscribe(url);
      }
      for (const { edit, compact, deny } of steps) {
        if (edit) makeEdit(original, edit);
        if (compact) await owner.compact(url);
        if (deny) await owner.setAccess(url, denying(writer.identity, ...deny));
        await original.flush();
      }
      const reasons = new Set();
      object.on("refused", ({ edit }) => reasons.add(edit.error.reason));
      await writer.goOnline();
      assert.deepEqual([await owner.read(url), object.toJSON()], [content, content]);
      assert.deepEqual(reasons, new Set(rejected.map(({ reason }) => reason)));
    });
  }
}
