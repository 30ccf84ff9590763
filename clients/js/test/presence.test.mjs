// What presence costs while nothing happens, in virtual time.
import assert from "node:assert/strict";
import test from "node:test";

// Before the imports: lib0 keeps the Date.now that it finds.
let now = 0;
const timers = new Set();
Date.now = () => now;
// Node 18 forbids assigning it.
Object.defineProperty(performance, "now", { value: Date.now, writable: true, configurable: true });
globalThis.setInterval = (tick) => (timers.add(tick), tick);
globalThis.clearInterval = (tick) => timers.delete(tick);
function pass(seconds) {
  for (const end = now + seconds * 1000; now < end; ) {
    now += 3000;
    for (const tick of [...timers]) tick();
  }
}

const Y = await import("yjs");
const { applyAwarenessUpdate } = await import("y-protocols/awareness");
const { Presence } = await import("../dist/document/presence.js");
const { ALICE, BOARD, scenario } = await import("./scenario.mjs");

scenario("idle objects have no timer and send nothing; those with a presence share one", async (hub, syncer) => {
  const alice = syncer(ALICE);
  const objects = await Promise.all(Array.from({ length: 50 }, (_, n) => alice.create(`${BOARD}/${n}`)));
  assert.equal(timers.size, 0);
  for (const { awareness } of objects.slice(0, 3)) awareness.setLocalStateField("user", "Alice");
  assert.equal(timers.size, 1);
  pass(15);
  await alice.ping();
  assert.equal(hub.count("presence"), 50 + 6, "each claimed its client id; three were shown, and renewed once");
  alice.close();
  assert.equal(timers.size, 0);
});

test("who renews stays, who is silent for 30 s is gone, and the timer ends with the last", () => {
  let heard = true;
  const bob = new Presence(new Y.Doc(), {}, () => assert.fail("nothing to show"));
  const alice = new Presence(new Y.Doc(), {}, (update) => heard && applyAwarenessUpdate(bob, update, "remote"));
  alice.setLocalState({ user: "Alice" });
  pass(60);
  heard = false;
  alice.setLocalState(null);
  pass(27);
  assert.ok(bob.getStates().has(alice.clientID));
  pass(3);
  assert.ok(!bob.getStates().has(alice.clientID));
  assert.equal(timers.size, 0);
});
