// Timeouts across lost connections and corrections of the wall clock, in virtual time.
import assert from "node:assert/strict";
import test from "node:test";
import FakeTimers from "@sinonjs/fake-timers";
import { applyAwarenessUpdate } from "y-protocols/awareness";
import * as Y from "yjs";
import { Presence } from "../dist/document/presence.js";
import { Syncer } from "../dist/index.js";
import { decode, encode } from "../dist/protocol/codec.js";

const HOUR = 3_600_000;
const toFake = [
  "setTimeout",
  "clearTimeout",
  "setInterval",
  "clearInterval",
  "Date",
  "performance",
];
let clock;
test.beforeEach(() => void (clock = FakeTimers.install({ toFake, now: Date.now() })));
test.afterEach(() => clock.uninstall());

/** A connected syncer, and a hub that sends only what the test says. */
function connect() {
  class WebSocket {
    readyState = 1;
    bufferedAmount = 0;
    constructor() {
      hub.socket = this;
    }
    send(frame) {
      hub.last = decode(frame);
    }
    close() {}
  }
  const hub = {
    say: (message) =>
      hub.socket.onmessage({ data: encode({ request: 0, ...message }).slice().buffer }),
    welcome: () =>
      hub.say({ type: "welcome", identity: "", session: "", limits: {}, features: ["moves"] }),
    /** Sends pieces of a message for that long, and then replaces the connection. */
    async dropAfter(seconds) {
      for (let i = 0; i < seconds; i++) {
        hub.say({ type: "piece", last: false, bytes: new Uint8Array(1) });
        await clock.tickAsync(1000);
      }
      hub.socket.onclose({ code: 1006 });
      syncer.reconnect();
      hub.welcome();
      await clock.tickAsync(0);
    },
  };
  const syncer = new Syncer({ url: "ws://127.0.0.1", WebSocket });
  hub.welcome();
  return { syncer, hub };
}

for (const call of ["subscribe", "open", "read"]) {
  test(`${call} times out if no connection lasts for its answer`, async () => {
    const { syncer, hub } = connect();
    let code;
    syncer[call]("map").catch((error) => (code = error.code));
    for (let i = 0; i < 3; i++) await hub.dropAfter(9);
    assert.equal(code, undefined);
    await hub.dropAfter(9);
    assert.equal(code, 408);
  });
}

test("a download that outlasts its timeout may start again once", async () => {
  const { syncer, hub } = connect();
  const reading = syncer.read("map");
  await hub.dropAfter(100);
  hub.say({ type: "value", request: hub.last.request, value: "tiles" });
  assert.equal(await reading, "tiles");
});

for (const [direction, step] of Object.entries({ back: -HOUR, ahead: HOUR })) {
  const correct = () => clock.setSystemTime(Date.now() + step);

  test(`a dead connection ends after the wall clock was set ${direction}`, () => {
    const { syncer } = connect();
    correct();
    clock.tick(29_000);
    assert.equal(syncer.state, "connected");
    clock.tick(1000);
    assert.equal(syncer.state, "disconnected");
    assert.ok(Math.abs(syncer.retryAt - Date.now()) <= 250);
  });

  test(`a ping measures its round trip while the wall clock is set ${direction}`, async () => {
    const { syncer, hub } = connect();
    const ping = syncer.ping();
    correct();
    clock.tick(7);
    hub.say({ ...hub.last, type: "pong" });
    assert.equal(await ping, 7);
  });

  test(`presence is renewed and expires after the wall clock was set ${direction}`, () => {
    const sent = [];
    const alice = new Presence(new Y.Doc(), {}, (update) => sent.push(update));
    const bob = new Presence(new Y.Doc(), {}, () => {});
    alice.setLocalState({ user: "Alice" });
    applyAwarenessUpdate(bob, sent[0], "remote");
    correct();
    clock.tick(27_000);
    assert.deepEqual([sent.length, bob.getStates().size], [2, 2]);
    clock.tick(3000);
    assert.equal(bob.getStates().size, 1);
    alice.destroy();
  });
}
