// @syncline/client/testing: a syncer for tests that have no hub.
import type { WebSocketLike } from "./protocol/connection.js";
import { memoryStorage } from "./storage/memory.js";
import { Syncer } from "./client/syncer.js";
import type { SyncerOptions } from "./client/syncer_options.js";

export type OfflineOptions = Omit<SyncerOptions, "url" | "WebSocket">;

/** Fails without a timer, so that `open` does not wait, even under fake timers. */
class UnreachableSocket implements WebSocketLike {
  binaryType = "";
  readonly readyState = 3;
  readonly bufferedAmount = 0;
  onopen = null;
  onmessage = null;
  onerror = null;
  onclose: WebSocketLike["onclose"] = null;

  constructor() {
    void Promise.resolve().then(() => this.onclose?.({ code: 1006 }));
  }
  send(): void {}
  close(): void {}
}

/** The options of an `offlineSyncer`, for a `SyncerProvider`. Each call makes an empty storage. */
export function offlineOptions(options: OfflineOptions = {}): SyncerOptions {
  return {
    identity: "hyperty://example.org/test",
    storage: memoryStorage(),
    // Below the time that test runners allow.
    timeout: 500,
    ...options,
    url: "ws://offline.invalid",
    WebSocket: UnreachableSocket,
  };
}

/**
 * A syncer that stores its objects in memory and never connects. Views, hooks and undo work. No hub checks
 * rules or schemas, requests time out, and `flush` never resolves. Close it after the test.
 */
export function offlineSyncer(options?: OfflineOptions): Syncer {
  return new Syncer(offlineOptions(options));
}
