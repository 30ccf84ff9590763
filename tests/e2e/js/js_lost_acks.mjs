// A JavaScript client sends an edit, gets no answer, and reloads. It then catches up without the hub's log.
import assert from "node:assert/strict";
import { join } from "node:path";
import test from "node:test";
import { liveText } from "@syncline/client";
import { fileStorage } from "@syncline/client/file-storage";
import { offlineSyncer } from "../support/js_support.mjs";
import { holds, startHub, syncer, syncerDefaults, temporaryDirectory, unique } from "../support/support.mjs";

syncerDefaults.strictLists = false;

const hub = await startHub();
const owner = syncer(hub, "owner");
test.after(async () => {
  await owner.close();
  await hub.stop();
});

/** Alice's steps, and the owner's. Each acts on the last card. */
const HERS = {
  add: ({ todo }) => todo.push({ id: "b", title: "Saw" }),
  rename: ({ todo }) => (todo.at(-1).title = "Cut"),
  type: ({ todo }) => (todo.at(-1).note = "sent"),
};
const HIS = {
  move: ({ todo, done }) => done.push(todo.pop()),
  remove: ({ todo }) => todo.pop(),
};

async function play(t, steps, offline) {
  const file = join(temporaryDirectory(), "client.db");
  const his = await owner.create(unique(), { todo: [{ id: "a", title: "Saw", note: liveText("") }], done: [] }, { access: "open" });
  let alice = offlineSyncer(hub, "alice", fileStorage(file));
  t.after(() => alice.close());
  await alice.goOnline();
  let hers = await alice.subscribe(his.url);
  alice.socket.removeAllListeners("message");
  for (const step of steps) {
    if (step in HIS) {
      HIS[step](his.value);
      await his.flush();
    } else {
      hers.transact(() => HERS[step](hers.value));
      hers.value.step = step;
      await holds(his, (content) => content.step === step, "her edit");
    }
  }
  await alice.goOffline();
  offline?.(hers.value);
  await alice.close();

  alice = offlineSyncer(hub, "alice", fileStorage(file));
  hers = await alice.subscribe(his.url);
  hers.on("rejected", () => {});
  await alice.goOnline();
  return { alice, hers };
}

/** The steps in the hub's order, and the values that Alice must be told are lost. */
const CASES = [
  [["move", "rename"], ["Cut"]],
  [["remove", "rename"], ["Cut"]],
  [["add", "move", "rename"], ["Cut"]],
  [["rename", "move"], []],
  [["add", "rename", "move"], []],
  [["add", "remove"], []],
];

for (const [steps, lost] of CASES) {
  test(`${steps.join(", ")}: ${lost.length} reports after a reload`, async (t) => {
    const { alice, hers } = await play(t, steps);
    assert.deepEqual(hers.rejected.flatMap(({ writes }) => writes.map(({ value }) => value)), lost);
    for (const edit of hers.rejected) await alice.resume(edit);
    assert.equal(JSON.stringify(hers).includes("Cut"), steps.includes("rename"));
  });
}

for (const steps of [["type", "move"], ["move", "type"], ["type", "remove"], ["remove", "type"]]) {
  test(`${steps.join(", ")}: an unsent edit is resumed apart from the unacknowledged one`, async (t) => {
    const { alice, hers } = await play(t, steps, ({ todo }) => (todo[0].note += " unsent"));
    assert.deepEqual(hers.rejected.map(({ error }) => error.reason), ["maybe_overtaken", "moved_meanwhile"]);
    for (const edit of hers.rejected.slice(steps[0] === "type" ? 1 : 0)) await alice.resume(edit);
    assert.deepEqual([...hers.value.todo, ...hers.value.done].map(({ note }) => note), ["sent unsent"]);
  });
}

test("an edit that arrived before the removal is not reported as moved_meanwhile", async (t) => {
  const { hers } = await play(t, ["rename", "remove"]);
  assert.deepEqual(hers.rejected.map(({ error }) => error.reason), ["maybe_overtaken"]);
});
