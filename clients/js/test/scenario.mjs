// What the client's tests share: a hub and syncers that end with the test, and how to wait.
import test from "node:test";
import FakeTimers from "@sinonjs/fake-timers";
import { WebSocket } from "ws";
import { Syncer } from "../dist/index.js";
import { FakeHub } from "./fake_hub.mjs";

export const BOARD = "comm://example.org/board";
export const ALICE = "hyperty://example.org/alice";
export const BOB = "hyperty://example.org/bob";

/** Runs `body` with a hub and a function that makes syncers; ends all of them. */
export function scenario(name, body) {
  test(name, async () => {
    const hub = await FakeHub.start();
    const { url } = hub;
    const syncers = [];
    const syncer = (identity, more = {}) => {
      const made = new Syncer({ identity, url, WebSocket, ...more });
      syncers.push(made);
      return made;
    };
    let timer;
    const late = new Promise((_, reject) => {
      timer = setTimeout(() => reject(new Error("no end within 120 s")), 120_000);
    });
    try {
      await Promise.race([body(hub, syncer), late]);
    } finally {
      clearTimeout(timer);
      // A test may leave unsent or rejected edits behind.
      for (const each of syncers) each.close().catch(() => {});
      await hub.stop();
    }
  });
}

/** Resolves when `condition` holds; asked again at every event of the object. */
export function until(object, condition) {
  return new Promise((resolve) => {
    const check = () => condition() && (off.forEach((end) => end()), resolve());
    const off = ["changed", "synced", "pending", "rebuilt", "access"].map((name) => object.on(name, check));
    check();
  });
}
/** Does to plain JSON what a change record says. */
export function repeat(tree, change) {
  const path = [...change.path];
  const last = path.pop();
  const parent = path.reduce((node, step) => node[step], tree);
  if (change.type === "delete") delete parent[last];
  else if (change.type !== "splice") parent[last] = change.new;
  else {
    const { index, removed, inserted } = change;
    const old = parent[last];
    const rest = [old.slice(0, index), old.slice(index + removed)];
    parent[last] = typeof old === "string" ? rest.join(inserted) : [...rest[0], ...inserted, ...rest[1]];
  }
}
/** Runs `body`; returns what was reported as uncaught meanwhile. */
export async function uncaught(body) {
  const { queueMicrotask } = globalThis;
  const errors = [];
  globalThis.queueMicrotask = (task) =>
    queueMicrotask(() => {
      try {
        task();
      } catch (error) {
        errors.push(error.message);
      }
    });
  try {
    await body();
  } finally {
    globalThis.queueMicrotask = queueMicrotask;
  }
  return errors;
}
export const connected = (syncer) =>
  new Promise((resolve) => {
    const off = syncer.on("state", ({ state }) => state === "connected" && (off(), resolve()));
    if (syncer.state === "connected") (off(), resolve());
  });

/** Runs `body` while new timers stand still, so that no short timeout expires. It can advance them with its argument. */
export async function withoutTimeouts(body) {
  const clock = FakeTimers.install({ toFake: ["setTimeout", "clearTimeout"], shouldClearNativeTimers: true });
  try {
    return await body(clock);
  } finally {
    clock.uninstall();
  }
}
