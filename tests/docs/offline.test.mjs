// Runs the offline guide's listener for a user whose work a sort overtakes.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import { compileFunction } from "node:vm";
import { offlineSyncer } from "../e2e/js_support.mjs";
import { startHub, syncer } from "../e2e/support.mjs";

test("the listener of the offline guide resumes ticks and a removal after a sort", async (t) => {
  const [, code] = readFileSync("docs/guides/offline.md", "utf8").match(/```js\n(.*?)```/s);
  const hub = await startHub();
  const [ann, bob] = [offlineSyncer(hub, "ann"), syncer(hub, "bob")];
  t.after(() => Promise.all([ann.close(), bob.close(), hub.stop()]));
  const his = await bob.create("shopping", { items: ["tea", "rice", "milk", "jam"].map((id) => ({ id })) }, { access: "open" });
  await ann.goOnline();
  const hers = await ann.subscribe("shopping");
  compileFunction(code, ["object", "syncer"])(hers, ann);

  await ann.goOffline();
  hers.value.items.splice(1, 2);
  for (const item of hers.value.items) item.done = true;
  his.value.items.reverse();
  await his.flush();
  await ann.goOnline();
  await hers.flush();

  assert.deepEqual(hers.rejected, []);
  assert.deepEqual(await bob.read("shopping", "/items"), [{ id: "jam", done: true }, { id: "tea", done: true }]);
});
