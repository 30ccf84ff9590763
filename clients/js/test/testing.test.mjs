// @syncline/client/testing: objects, hooks and undo without a hub.
import assert from "node:assert/strict";
import test from "node:test";
import { runInNewContext } from "node:vm";
import { createElement as h } from "react";
import { act, create } from "react-test-renderer";
import { UndoHistory } from "../dist/index.js";
import { SyncerProvider, useObject, useSyncer, useValue } from "../dist/react.js";
import { offlineOptions, offlineSyncer } from "../dist/testing.js";
import { ALICE, withoutTimeouts } from "./scenario.mjs";

test("an offline syncer opens, undoes and reopens without a timer, and shares nothing", () =>
  withoutTimeouts(async (clock) => {
    const [syncer, other] = [1, 2].map(() => offlineSyncer({ identity: ALICE }));
    const board = await syncer.open("board", { initial: { title: "Plan" } });
    board.value.title = "Shed";
    const history = new UndoHistory(board);
    board.value.title = "Pond";
    history.undo();
    await syncer.unsubscribe("board");
    assert.equal((await syncer.subscribe("board")).value.title, "Shed");
    assert.deepEqual([board.owner, await other.objects()], [ALICE, []]);
    const reading = syncer.read("board");
    clock.tick(500);
    await assert.rejects(reading, { code: 408 });
    await Promise.all([syncer.close(), other.close()]);
    assert.equal(clock.countTimers(), 0);
  }));

test("a SyncerProvider takes offlineOptions", () =>
  withoutTimeouts(async (clock) => {
    function Title() {
      const { object } = useObject(useSyncer(), "board", { initial: { title: "Plan" } });
      return useValue(object?.value)?.title;
    }
    let root;
    await act(async () => (root = create(h(SyncerProvider, offlineOptions(), h(Title)))));
    await act(() => clock.tickAsync(0));
    assert.equal(root.toJSON(), "Plan");
    await act(async () => root.unmount());
    await clock.runAllAsync();
  }));

test("bytes from another realm, as under jsdom, can be shared", async () => {
  const syncer = offlineSyncer({ timeout: Infinity });
  const { value } = await syncer.open("board", { initial: {} });
  value.bytes = runInNewContext("new Uint8Array([7])");
  assert.deepEqual(value.bytes, new Uint8Array([7]));
  await syncer.close();
});
