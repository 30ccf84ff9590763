// A JavaScript client whose network a test switches on and off.
import { WebSocket } from "ws";
import { syncerDefaults, TestSyncer, within } from "./support.mjs";

/** A socket that fails to connect. */
export class NoNetwork {
  constructor() {
    setTimeout(() => this.onclose?.({ code: 1006 }));
  }
  close() {}
}

/** Starts a syncer that has no network until its `goOnline()` is called. `socket` is its last connection. */
export function offlineSyncer(hub, name, storage, options) {
  let online = false;
  function Socket(...all) {
    return online ? (syncer.socket = new WebSocket(...all)) : new NoNetwork();
  }
  const syncer = new TestSyncer({ url: hub.url, identity: `hyperty://example.org/${name}`, WebSocket: Socket, storage, ...syncerDefaults, ...options });
  const reach = async (state) => {
    while (syncer.state !== state) await within(syncer.once("state"), `state "${state}"`);
  };
  syncer.goOnline = async ({ flush = true } = {}) => {
    online = true;
    syncer.reconnect();
    while (syncer.state !== "connected") {
      await within(syncer.once("state"), "a connection");
      if (syncer.state === "disconnected") queueMicrotask(() => syncer.reconnect());
    }
    if (flush) await within(syncer.flush(), "the upload");
  };
  syncer.goOffline = async () => {
    online = false;
    await reach("connected");
    syncer.socket.terminate();
    await reach("disconnected");
  };
  return syncer;
}

/** Rules that allow everything, except that `who` may not do `actions` at `path`. */
export function denying(who, actions, path) {
  const all = { effect: "allow", actions: ["read", "subscribe", "presence", "write", "administer"], who: "*" };
  return { rules: [all, { effect: "deny", actions, who, path }] };
}
