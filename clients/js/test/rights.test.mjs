// The sources behind useCan and useMembers, and the wait for a share, with answers and time under the test's control.
import assert from "node:assert/strict";
import test from "node:test";
import { Emitter } from "../dist/base/emitter.js";
import { canSource, membersSource } from "../dist/bindings/rights.js";
import { whenShared } from "../dist/bindings/sharing.js";
import { Rules } from "../dist/protocol/rules.js";
import { BOARD, BOB, withoutTimeouts } from "./scenario.mjs";

/** Runs `body` with a fake object and syncer. `answer` settles the oldest of the requests in `asked`. */
function withFakes(name, body) {
  const asked = [];
  const ask = () => new Promise((resolve, reject) => asked.push({ resolve, reject }));
  const hub = Object.assign(new Emitter(), { state: "connected", can: ask, members: ask });
  hub.subscriptions = new Emitter();
  const replica = { rights: { metadata: {} }, lineage: { incarnation: "" } };
  const fields = { url: BOARD, channel: 1, mayWrite: "paths", hub, replica };
  const object = Object.assign(new Emitter(), fields);
  const change = (fields) => Object.assign(object, fields).emit("access");
  test(name, () =>
    withoutTimeouts((clock) => {
      const answer = (value) => {
        asked.shift()[value.code ? "reject" : "resolve"](value);
        return clock.tickAsync(0);
      };
      return body({ object, hub, asked, answer, change, clock });
    }),
  );
}

/** `shown` lists the successive values that a component would render. */
function watch({ subscribe, read }) {
  const shown = [read()];
  return { shown, end: subscribe(() => read() !== shown.at(-1) && shown.push(read())) };
}

withFakes("equal questions share one request", async ({ object, asked, answer, change, clock }) => {
  watch(canSource(object, "history")).end();
  const all = Array.from({ length: 100 }, () => watch(canSource(object, "history")));
  const other = watch(canSource(object, "history", "/title"));
  assert.equal(asked.length, 2);
  await answer(true);
  await answer(false);
  for (const { shown } of all) assert.deepEqual(shown, [false, true]);
  assert.deepEqual(other.shown, [false]);
  for (const { end } of [...all, other]) end();
  await clock.tickAsync(0);
  change();
  assert.equal(asked.length, 0);
});

withFakes(
  "an answer from before a change is dropped",
  async ({ object, asked, answer, change }) => {
    const { shown } = watch(canSource(object, "administer"));
    for (let i = 0; i < 10; ++i) change();
    await answer(true);
    await answer(false);
    assert.deepEqual([shown, asked], [[false], []]);
  },
);

withFakes("mayWrite stands in for a missing answer", async ({ object, asked, answer, change }) => {
  object.channel = 0;
  object.hub.state = "disconnected";
  const { shown } = watch(canSource(object, "write", "/title"));
  assert.deepEqual([shown, asked], [[true], []]);
  object.hub.state = "connected";
  change({ channel: 1 });
  await answer(false);
  change();
  assert.deepEqual(shown, [true, false]);
  change({ mayWrite: "all" });
  change({ mayWrite: "none" });
  assert.deepEqual(shown, [true, false, true, false]);
});

withFakes("online, path rules wait for the answer", async ({ object, answer, change }) => {
  const [title, note] = ["/title", "/note"].map((path) => watch(canSource(object, "write", path)));
  await answer(false);
  await answer(true);
  change({ mayWrite: "none" });
  await answer(false);
  await answer(false);
  change({ mayWrite: "paths" });
  assert.deepEqual([title.shown, note.shown], [[false], [false, true, false]]);
});

withFakes("path rules wait for one connection attempt only", ({ object, hub }) => {
  object.channel = 0;
  hub.state = "connecting";
  const { shown } = watch(canSource(object, "write", "/title"));
  for (const state of ["disconnected", "connecting", "disconnected", "connecting", "connected"])
    Object.assign(hub, { state }).emit("state");
  assert.deepEqual(shown, [false, true]);
});

withFakes("256 answers are remembered, denials first", async ({ object, hub, answer, clock }) => {
  const source = (number) => canSource(object, "history", `/${number}`);
  const ask = async (number, allow) => {
    const { end } = watch(source(number));
    await answer(allow);
    end();
    await clock.tickAsync(0);
  };
  for (let number = 0; number < 257; ++number) await ask(number, number > 0);
  assert.equal(source(2).read(), false, "online, a control waits for the hub");
  hub.state = "disconnected";
  assert.deepEqual([source(1).read(), source(2).read(), source(256).read()], [false, true, true]);
  assert.deepEqual(object.replica.rights.metadata.can.answers[0], ["history", "/0", false]);
});

withFakes("a hidden object is asked for only on a new connection", async (fakes) => {
  const { hub, answer, clock } = fakes;
  let calls = 0;
  whenShared(hub, BOARD, () => ++calls, { polls: false });
  for (const result of [{ code: 404 }, true]) {
    assert.deepEqual([calls, clock.countTimers()], [0, 0]);
    hub.emit("state");
    await clock.tickAsync(0);
    await answer(result);
  }
  assert.equal(calls, 1);
});

withFakes(
  "members outlast a transient error, not the object",
  async ({ object, answer, change, clock }) => {
    const { shown } = watch(membersSource(object));
    const listed = () => ({ members: [{ identity: BOB, role: "editor" }], kicked: null });
    await answer(listed());
    change();
    await answer({ code: 503 });
    await clock.nextAsync();
    await answer(listed());
    change();
    object.emit("ended", { code: 403 });
    await answer(listed());
    assert.deepEqual(shown, [
      { members: [], kicked: null, loading: true, error: null },
      { ...listed(), loading: false, error: null },
      { members: [], kicked: null, loading: false, error: { code: 403 } },
    ]);
  },
);

withFakes("a denied page asks ever less often, and not offline", async ({ hub, answer, clock }) => {
  let calls = 0;
  const end = whenShared(hub, BOARD, () => ++calls);
  for (const seconds of [1, 2, 4, 8, 16, 30, 30]) {
    const before = clock.now;
    assert.equal((await clock.nextAsync()) - before, seconds * 1000);
    await answer(false);
  }
  Object.assign(hub, { state: "disconnected" }).emit("state");
  assert.equal(clock.countTimers(), 0);
  Object.assign(hub, { state: "connected" }).emit("state");
  await clock.tickAsync(0);
  for (const url of [BOARD, `${BOARD}2`]) hub.emit("invitation", { url });
  end();
  await answer(true);
  assert.deepEqual([calls, clock.countTimers()], [1, 0]);
});

test("the client leaves rules about members to the hub", () => {
  const rules = [
    { effect: "allow", actions: ["write"], who: ["member:editor"] },
    { effect: "deny", actions: ["write"], who: ["member:viewer"] },
  ];
  const read = new Rules({ combine: "deny-overrides", rules }, { identity: BOB, owner: false });
  assert.equal(read.forbidding({ root: "data", steps: [{ key: "title" }] }, "change"), null);
});
