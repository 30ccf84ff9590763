// The "online" event of pages and workers, in virtual time.
import assert from "node:assert/strict";
import { getEventListeners } from "node:events";
import test from "node:test";
import FakeTimers from "@sinonjs/fake-timers";
import { Syncer } from "../dist/index.js";

const page = new EventTarget();
for (const name of ["addEventListener", "removeEventListener"])
  globalThis[name] = page[name].bind(page);
const goOnline = () => page.dispatchEvent(new Event("online"));

/** A syncer in its longest pause, and the sockets of its attempts from now on. */
function backedOff(t) {
  const clock = FakeTimers.install({
    toFake: ["setTimeout", "clearTimeout", "Date", "performance"],
  });
  const sockets = [];
  class WebSocket {
    constructor() {
      sockets.push(this);
    }
    close() {}
  }
  const syncer = new Syncer({ url: "ws://hub", WebSocket });
  t.after(() => syncer.close().finally(() => clock.uninstall()));
  for (let i = 0; i < 8; i++) {
    syncer.reconnect();
    sockets.pop().onclose({ code: 1006 });
  }
  assert.ok(syncer.retryAt - Date.now() >= 7500);
  return { syncer, sockets, clock };
}

test("the event ends a back-off", (t) => {
  const { syncer, sockets } = backedOff(t);
  goOnline();
  assert.deepEqual([syncer.state, syncer.retryAt, sockets.length], ["connecting", 0, 1]);
});

test("an attempt that is under way continues, and the next pause is the shortest", (t) => {
  const { syncer, sockets, clock } = backedOff(t);
  syncer.reconnect();
  goOnline();
  assert.equal(sockets.length, 1);
  sockets[0].onclose({ code: 1006 });
  clock.tick(250);
  assert.equal(sockets.length, 2);
});

test("a rejected syncer ignores the event until reconnect()", (t) => {
  const { syncer, sockets } = backedOff(t);
  goOnline();
  sockets[0].onclose({ code: 4401 });
  goOnline();
  assert.deepEqual([syncer.state, getEventListeners(page, "online")], ["refused", []]);
  syncer.reconnect();
  sockets[1].onclose({ code: 1006 });
  goOnline();
  assert.equal(sockets.length, 3);
});

test("a closed syncer leaves no listener", async (t) => {
  const { syncer } = backedOff(t);
  assert.equal(getEventListeners(page, "online").length, 1);
  await syncer.close();
  assert.deepEqual(getEventListeners(page, "online"), []);
});
