// `reconnect()` on a connection that is silent or slow, and while a token is being fetched. Time is virtual.
import assert from "node:assert/strict";
import test from "node:test";
import FakeTimers from "@sinonjs/fake-timers";
import { Syncer } from "../dist/index.js";
import { decode, encode } from "../dist/protocol/codec.js";

const WELCOME = { type: "welcome", identity: "", session: "", limits: {}, features: ["moves"] };

/** A syncer whose first attempt is under way. Its hub sends only what the test says. */
function start(t, options = {}) {
  const clock = FakeTimers.install({
    toFake: ["setTimeout", "clearTimeout", "Date", "performance"],
  });
  const sockets = [];
  class WebSocket {
    readyState = 1;
    bufferedAmount = 0;
    received = [];
    constructor() {
      sockets.push(this);
    }
    send(frame) {
      this.received.push(decode(frame));
    }
    close() {}
    say(message) {
      this.onmessage({ data: encode({ request: 0, ...message }).slice().buffer });
    }
    count(type) {
      return this.received.filter((message) => message.type === type).length;
    }
  }
  const syncer = new Syncer({ url: "ws://127.0.0.1", WebSocket, ...options });
  t.after(() => syncer.close().finally(() => clock.uninstall()));
  /** Checks that the first socket lasts for `milliseconds` more, and no longer. */
  async function isReplacedAfter(milliseconds) {
    await clock.tickAsync(milliseconds - 20);
    assert.equal(sockets.length, 1);
    await clock.tickAsync(40);
    assert.equal(sockets.length, 2);
  }
  return { syncer, sockets, socket: sockets[0], clock, isReplacedAfter };
}

function connect(t, options) {
  const started = start(t, options);
  started.socket.say(WELCOME);
  return started;
}

/** A token function whose calls the test answers. */
function slowTokens() {
  const calls = [];
  return { calls, token: () => new Promise((resolve) => calls.push(resolve)) };
}

test("a silent connection is replaced after 5 s, however often the program calls and writes", async (t) => {
  const { syncer, socket, clock, isReplacedAfter } = connect(t);
  for (let second = 0; second < 4; second++) {
    syncer.reconnect();
    syncer.read("map").catch(() => {});
    await clock.tickAsync(1000);
  }
  assert.equal(socket.count("ping"), 1);
  await isReplacedAfter(1000);
});

test("a connection on which anything arrives is kept", async (t) => {
  const { syncer, socket, sockets, clock } = connect(t);
  syncer.reconnect();
  await clock.tickAsync(4000);
  socket.say({ type: "piece", last: false, bytes: new Uint8Array(1) });
  await clock.tickAsync(20_000);
  assert.deepEqual([syncer.state, sockets.length], ["connected", 1]);
});

test("a connection is kept while bytes leave it", async (t) => {
  const { syncer, socket, clock, isReplacedAfter } = connect(t);
  socket.bufferedAmount = 16_000;
  syncer.reconnect();
  for (const wait of [6000, 5000]) {
    socket.bufferedAmount -= 100;
    await clock.tickAsync(wait);
  }
  await isReplacedAfter(5000);
});

test("a socket without bufferedAmount gets time for what was sent, and no more", async (t) => {
  const { syncer, socket, isReplacedAfter } = connect(t);
  delete socket.bufferedAmount;
  for (let i = 0; i < 2; i++) syncer.read("map", "x".repeat(32_000)).catch(() => {});
  syncer.reconnect();
  await isReplacedAfter(4000 + 5000);
});

test("a request that cannot be repeated keeps its connection until the usual deadline", async (t) => {
  const { syncer, clock } = connect(t, { timeout: Infinity });
  const failed = assert.rejects(syncer.execute("map", "pay"), { code: 503 });
  syncer.reconnect();
  await clock.tickAsync(29_000);
  assert.equal(syncer.state, "connected");
  await clock.tickAsync(1000);
  await failed;
});

test("an attempt that hangs is replaced", async (t) => {
  const { syncer, isReplacedAfter } = start(t);
  syncer.reconnect();
  await isReplacedAfter(5000);
});

test("a greeting is replaced 5 s after it was sent, and not while its token is being fetched", async (t) => {
  const { calls, token } = slowTokens();
  const { syncer, socket, clock, isReplacedAfter } = start(t, { token });
  socket.onopen();
  syncer.reconnect();
  await clock.tickAsync(3000);
  calls[0]("token");
  await isReplacedAfter(5000);
});

test("calls during the fetch of a token share one further fetch, for which requests wait", async (t) => {
  const { calls, token } = slowTokens();
  const { syncer, socket, clock } = connect(t, { token });
  for (let i = 0; i < 10; i++) syncer.reconnect();
  syncer.read("map").catch(() => {});
  for (const expected of [1, 2]) {
    assert.deepEqual([calls.length, socket.count("read")], [expected, 0]);
    calls.at(-1)("token");
    await clock.tickAsync(0);
    socket.say({ ...WELCOME, request: 1 });
  }
  assert.deepEqual([calls.length, socket.count("read")], [2, 1]);
});
