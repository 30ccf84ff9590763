// Values in events and methods: each arrives as a released client sends it, or fails with 400.
import assert from "node:assert/strict";
import test from "node:test";
import { Syncer } from "@syncline/client";
import { WebSocket } from "ws";
import { releasedClient, skip } from "../support/released_client.mjs";
import { startHub, unique } from "../support/support.mjs";

const hub = await startHub();
test.after(() => hub.stop());

class Point {
  x = 1;
  move = () => {};
}
const point = new Point();
const cycle = {};
cycle.self = cycle;
const BUILT_IN = [
  () => {},
  Symbol("due"),
  new Map([[1, 2]]),
  new Set([1]),
  new ArrayBuffer(1),
  new Float32Array([1]),
  new Date(NaN),
  new Error("no"),
  /a/,
  Promise.resolve(),
  new URL("https://example.org/"),
];
const UNSENDABLE = [1n << 63n, cycle];
const KEPT = {
  points: [point, point],
  bytes: [new Uint8Array(), Buffer.from("a")],
  error: Object.assign(new Error(), { code: 7 }),
  empty: [{}, [], null, undefined, Object.create(null)],
  form: { $type: "text", text: "a" },
};

/** For each way to send a value, a function that resolves to what has arrived. */
async function waysOf(t, Client) {
  const [ann, bob] = ["ann", "bob"].map(
    (name) => new Client({ url: hub.url, identity: `hyperty://example.org/${name}`, WebSocket }),
  );
  t.after(() => Promise.all([ann.close(), bob.close()]));
  const hers = await ann.create(unique(), {}, { access: "open" });
  const { url } = await bob.subscribe(hers.url);
  let held;
  hers.handle("execute:put", ({ value }) => void (held = value));
  hers.handle("execute:get", () => held);
  await ann.describe(url);
  return {
    event: async (value) =>
      (await Promise.all([hers.once("event"), bob.sendEvent(url, "e", value)]))[0].value,
    argument: (value) => bob.execute(url, "put", value).then(() => held),
    result(value) {
      held = value;
      return bob.execute(url, "get");
    },
  };
}

for (const way of ["event", "argument", "result"]) {
  test(`${way}: a cycle, a huge bigint or a built-in object fails with 400`, async (t) => {
    const send = (await waysOf(t, Syncer))[way];
    for (const due of [...UNSENDABLE, ...BUILT_IN])
      await assert.rejects(send([{ due }]), {
        code: 400,
        reason: "malformed",
        message: /\/0\/due/,
      });
    assert.equal(await send(1), 1);
  });

  test(`${way}: a Date arrives as its ISO text`, async (t) => {
    const send = (await waysOf(t, Syncer))[way];
    const dates = [{ due: new Date(0) }];
    assert.deepEqual(await send(dates), [{ due: "1970-01-01T00:00:00.000Z" }]);
    assert.ok(dates[0].due instanceof Date);
  });

  test(`${way}: other values arrive as from a released client`, { skip }, async (t) => {
    const value = { ...KEPT, more: -(1n << 63n) };
    const [current, released] = [
      await waysOf(t, Syncer),
      await waysOf(t, (await releasedClient()).Syncer),
    ];
    assert.deepEqual(await current[way](value), await released[way](value));
  });
}
