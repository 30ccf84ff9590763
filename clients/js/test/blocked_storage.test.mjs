// A storage that is blocked or slow, and the stored copies that an object opened meanwhile has not seen.
import assert from "node:assert/strict";
import test from "node:test";
import FakeTimers from "@sinonjs/fake-timers";
import { WebSocket } from "ws";
import { Syncer } from "../dist/index.js";
import { memoryStorage } from "../dist/storage/memory.js";
import { ALICE, BOARD, BOB, connected, scenario, until } from "./scenario.mjs";

class NoNetwork {
  constructor() {
    queueMicrotask(() => this.onclose?.({ code: 1006 }));
  }
  close() {}
}

/** Each call of the result first waits for `wait()`. */
function delayed(storage, wait, mayBlock = true) {
  const late = (name) => [name, async (...given) => (await wait(), storage[name](...given))];
  return { ...storage, mayBlock, ...Object.fromEntries(["keys", "read", "write"].map(late)) };
}

const offline = (storage, url = "ws://127.0.0.1") =>
  new Syncer({ url, identity: ALICE, storage, WebSocket: NoNetwork });

/** Opens the board offline, and stores the edit "stored". */
async function storeEdit(storage, url, open) {
  const syncer = offline(storage, url);
  (await open(syncer)).value.list.push("stored");
  await syncer.close();
}

/** Runs `body` with a syncer whose storage is blocked. Resolves once the storage has all. */
async function whileBlocked(syncer, storage, body) {
  let unblock;
  const block = new Promise((resolve) => (unblock = resolve));
  const alice = syncer(ALICE, { storage: delayed(storage, () => block), timeout: 4500 });
  alice.on("storageError", () => {});
  await connected(alice);
  await body(alice);
  unblock();
  await alice.save();
  await alice.flush();
  await alice.save();
}

/** The writes of the rejected edits that the next start finds. */
async function rejectedText(storage, hub) {
  const later = offline(storage, hub.url);
  const edits = await later.rejected().finally(() => later.close());
  return JSON.stringify(edits.map(({ writes }) => writes));
}

for (const [name, mayBlock, pause, jump] of [
  ["each call takes 20 s", true, 20_000, 0],
  ["the device sleeps during each call", true, 2000, 3_600_000],
  ["no tab can block it, and each call takes an hour", false, 3_600_000, 0],
]) {
  test(`a stored object opens and is saved offline if ${name}`, async (t) => {
    const storage = memoryStorage();
    await storeEdit(storage, undefined, (syncer) => syncer.open(BOARD, { initial: { list: [] } }));
    const clock = FakeTimers.install({
      toFake: ["setTimeout", "clearTimeout", "setInterval", "clearInterval"],
    });
    t.after(() => clock.uninstall());
    let slept = 0;
    t.mock.method(performance, "now", () => clock.now + slept);
    const wait = () => new Promise((resolve) => ((slept += jump), setTimeout(resolve, pause)));
    const alice = offline(delayed(storage, wait, mayBlock));
    const errors = [];
    alice.on("storageError", (error) => errors.push(error));
    let list;
    void alice.subscribe(BOARD).then(async (board) => {
      board.value.list.push("slow");
      await alice.save();
      await alice.close();
      ({ list } = board.toJSON());
    });
    while (!list) await clock.tickAsync(pause);
    assert.deepEqual(list, ["stored", "slow"]);
    assert.equal(errors.length > 0, mayBlock && pause > 10_000);
  });
}

for (const existing of ["no object", "the same initial content", "other content"]) {
  scenario(
    `the stored edit of an offline open survives an unread open, if the hub has ${existing}`,
    async (hub, syncer) => {
      const [storage, initial] = [memoryStorage(), { list: ["initial"] }];
      await storeEdit(storage, hub.url, (alice) => alice.open(BOARD, { initial }));
      const theirs = existing === "other content" ? { list: ["initial"], by: "bob" } : initial;
      if (existing !== "no object")
        await syncer(BOB).open(BOARD, { initial: theirs, access: "open" });
      let board;
      await whileBlocked(syncer, storage, async (alice) => {
        board = await alice.open(BOARD, { initial });
        board.value.list.push("online");
        await assert.rejects(alice.flush(), { code: 500, reason: "storage" });
        assert.equal(board.pending, 0);
      });
      const isRejected = /stored/.test(await rejectedText(storage, hub));
      assert.deepEqual(board.toJSON().list.sort(), [
        "initial",
        "online",
        ...(isRejected ? [] : ["stored"]),
      ]);
      assert.ok(!isRejected || existing === "other content");
    },
  );
}

scenario(
  "an unsent create is kept as rejected if an unread open has created the object",
  async (hub, syncer) => {
    const storage = memoryStorage();
    await storeEdit(storage, hub.url, (alice) => alice.create(BOARD, { list: ["draft"] }));
    await whileBlocked(syncer, storage, (alice) => alice.open(BOARD, { initial: { list: [] } }));
    assert.match(await rejectedText(storage, hub), /"draft","stored"/);
  },
);

scenario(
  "the copy of a lost object is kept as rejected if an unread open has created another",
  async (hub, syncer) => {
    const storage = memoryStorage();
    const earlier = syncer(ALICE, { storage });
    await earlier.create(BOARD, { list: ["only copy"] });
    await earlier.close();
    hub.rooms.clear();
    await whileBlocked(syncer, storage, (alice) => alice.open(BOARD, { initial: { list: [] } }));
    assert.match(await rejectedText(storage, hub), /only copy/);
  },
);

scenario("an unread create that fails leaves the stored copy alone", async (hub, syncer) => {
  const storage = memoryStorage();
  const earlier = syncer(ALICE, { storage });
  await earlier.create(BOARD, { list: [] });
  await earlier.close();
  await storeEdit(storage, hub.url, (alice) => alice.subscribe(BOARD));
  const bob = await syncer(BOB).subscribe(BOARD);
  await whileBlocked(syncer, storage, (alice) =>
    assert.rejects(alice.create(BOARD), { code: 409 }),
  );
  await until(bob, () => bob.value.list.length === 1);
  const later = offline(storage, hub.url);
  assert.deepEqual((await later.subscribe(BOARD)).toJSON(), { list: ["stored"] });
  await later.close();
});

scenario("a rejected edit is not resumed while the storage is blocked", async (hub, syncer) => {
  await whileBlocked(syncer, memoryStorage(), (alice) =>
    assert.rejects(alice.resume({ id: "1", url: BOARD }), { code: 500 }),
  );
});

for (const blocked of [["write"], ["keys", "read", "write"]]) {
  scenario(
    `an offline create is sent, and no other tab cancels it, while the storage blocks ${blocked}`,
    async (hub, syncer) => {
      const storage = memoryStorage();
      let block, unblock;
      let isOnline = false;
      const late = delayed(storage, () => block);
      const alice = syncer(ALICE, {
        storage: {
          ...storage,
          mayBlock: true,
          ...Object.fromEntries(blocked.map((name) => [name, late[name]])),
        },
        timeout: 3_600_000,
        WebSocket: function (...given) {
          return new (isOnline ? WebSocket : NoNetwork)(...given);
        },
      });
      alice.on("storageError", () => {});
      const board = await alice.create(BOARD, { list: [] }, { access: "open" });
      await alice.save();
      block = new Promise((resolve) => (unblock = resolve));
      isOnline = true;
      alice.reconnect();
      const other = new Syncer({
        url: hub.url,
        identity: ALICE,
        storage: { ...storage, mayBlock: true },
        WebSocket: NoNetwork,
        timeout: 2000,
      });
      other.on("storageError", () => {});
      try {
        await board.flush();
        await assert.rejects(other.delete(BOARD), { code: 408 });
      } finally {
        unblock();
        await other.close();
      }
      board.value.list.push("once");
      await alice.flush();
      await alice.save();
      assert.deepEqual((await syncer(BOB).subscribe(BOARD)).toJSON(), { list: ["once"] });
    },
  );
}
