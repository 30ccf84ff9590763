// A connection over a line that is slow, in virtual time.
import assert from "node:assert/strict";
import test from "node:test";
import FakeTimers from "@sinonjs/fake-timers";
import { decode, encode } from "../dist/protocol/codec.js";
import { Connection } from "../dist/protocol/connection.js";

const EVENT = { type: "event", request: 0, channel: 1, name: "n", value: "x".repeat(10_000), by: "" };

/** A connection that was welcomed, and its hub's end. */
function connect() {
  const hub = { heard: [] };
  class WebSocket {
    readyState = 1;
    bufferedAmount = 0;
    constructor() {
      hub.say = (message) => this.onmessage({ data: encode(message).slice().buffer });
      hub.open = () => this.onopen();
    }
    send(frame) {
      hub.heard.push(decode(frame));
    }
    close() {}
  }
  const handlers = { state() {}, welcome() {}, message() {} };
  const connection = new Connection({ url: "ws://hub", identity: "", token: "", WebSocket }, handlers);
  connection.open();
  hub.open();
  hub.say({ type: "welcome", request: 1, identity: "", session: "s", limits: {}, features: ["moves"] });
  hub.pong = () => {
    for (const { type, nonce } of hub.heard.splice(0)) if (type === "ping") hub.say({ type: "pong", request: 0, nonce });
  };
  return { connection, hub };
}

// Node 18's own mock timers lack Date.
let clock;
test.beforeEach(() => void (clock = FakeTimers.install({ toFake: ["setTimeout", "clearTimeout", "Date", "performance"] })));
test.afterEach(() => clock.uninstall());

test("answers may be late while a slow line brings others", () => {
  const { connection, hub } = connect();
  for (let i = 0; i < 12; i++) {
    clock.tick(5000);
    hub.say(EVENT);
    if (i > 0) assert.ok(connection.busy);
  }
  assert.ok(hub.heard.length > 2, "the hub hears from it meanwhile");
  while (hub.heard.length > 0) hub.pong();
  assert.ok(!connection.busy);
  connection.close();
});

test("a large message may take long while the hub says that it is coming", () => {
  const { connection, hub } = connect();
  connection.send({ ...EVENT, value: "x".repeat(100_000) });
  for (let i = 0; i < 12; i++) {
    clock.tick(5000);
    hub.say({ type: "ping", request: 0, nonce: 0 });
    assert.equal(connection.state, "connected");
    assert.ok(connection.busy);
  }
  while (hub.heard.length > 0) hub.pong();
  assert.ok(!connection.busy);
  connection.close();
});
