// Presence and the connection in a hidden page, in virtual time with the timers of Chromium.
import assert from "node:assert/strict";
import test from "node:test";
import { applyAwarenessUpdate } from "y-protocols/awareness";
import * as Y from "yjs";
import { Presence } from "../dist/document/presence.js";
import { Syncer } from "../dist/index.js";
import { decode, encode } from "../dist/protocol/codec.js";

const SECOND = 1000;
const MINUTE = 60 * SECOND;
/** A timer with so many timers before it in its chain runs only at a full minute. */
const THROTTLED_DEPTH = 5;

/** Replaces the timers and messages of this process. The result lets virtual time pass. */
function hiddenPage(t) {
  const [timers, messages] = [new Set(), []];
  let [now, depth] = [0, 0];
  const start = (run, wait, repeats) => {
    const timer = { run, wait, repeats, at: now + wait, depth: depth + 1 };
    return (timers.add(timer), timer);
  };
  t.mock.method(performance, "now", () => now);
  t.mock.method(globalThis, "setTimeout", (run, wait) => start(run, wait, false));
  t.mock.method(globalThis, "setInterval", (run, wait) => start(run, wait, true));
  for (const name of ["clearTimeout", "clearInterval"])
    t.mock.method(globalThis, name, (timer) => timers.delete(timer));
  const { MessageChannel } = globalThis;
  globalThis.MessageChannel = class {
    port1 = { close() {} };
    port2 = { postMessage: () => messages.push(() => this.port1.onmessage()) };
  };
  globalThis.document = { hidden: true };
  t.after(() => Object.assign(globalThis, { MessageChannel, document: undefined }));
  return {
    messages,
    pass(seconds, eachSecond) {
      for (let left = seconds; left > 0; --left) {
        now += SECOND;
        for (const timer of [...timers]) {
          if (timer.at > now || (timer.depth >= THROTTLED_DEPTH && now % MINUTE !== 0)) continue;
          depth = timer.depth++;
          timer.at = now + timer.wait;
          if (!timer.repeats) timers.delete(timer);
          timer.run();
        }
        depth = 0;
        for (const deliver of messages.splice(0)) deliver();
        eachSecond();
      }
    },
  };
}

test("a hidden page renews its presence in time, and drops a silent user in time", (t) => {
  const page = hiddenPage(t);
  let sentAt = 0;
  const ann = new Presence(new Y.Doc(), {}, () => (sentAt = performance.now()));
  ann.setLocalState({ name: "Ann" });
  page.pass(600, () => assert.ok(performance.now() - sentAt < 20 * SECOND));

  const bob = new Presence(new Y.Doc(), {}, (update) =>
    applyAwarenessUpdate(ann, update, "remote"),
  );
  bob.setLocalState({ name: "Bob" });
  bob.off("update", ...bob._observers.get("update"));
  bob.destroy();
  page.pass(29, () => assert.equal(ann.getStates().size, 2));
  page.pass(4, () => {});
  assert.equal(ann.getStates().size, 1);
  ann.destroy();
});

test("a hidden page keeps a quiet connection, and gives up a dead one", (t) => {
  const page = hiddenPage(t);
  const hub = { socket: null, isDead: false };
  const say = (message) =>
    hub.socket.onmessage({ data: encode({ request: 0, ...message }).slice().buffer });
  class WebSocket {
    readyState = 1;
    bufferedAmount = 0;
    constructor() {
      hub.socket = this;
    }
    send(frame) {
      if (!hub.isDead) page.messages.push(() => say({ ...decode(frame), type: "pong" }));
    }
    close() {}
  }
  const syncer = new Syncer({ url: "ws://127.0.0.1", WebSocket });
  say({ type: "welcome", identity: "", session: "", limits: {}, features: ["moves"] });
  page.pass(600, () => assert.equal(syncer.state, "connected"));
  hub.isDead = true;
  page.pass(120, () => {});
  assert.notEqual(syncer.state, "connected");
  syncer.close();
});
