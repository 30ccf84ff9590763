// @syncline/peer: a peer in a web page. docs/guides/browser-peer.md explains it.
import type { LogLevel } from "./messages.js";
import type { PeerStorageError } from "./storage_error.js";
import { Tab } from "./tab.js";
import type { TabSocket } from "./tab_socket.js";

export type { LogLevel, PeerStorageError };

/** All tabs that use one `name` should give the same options, because those of the serving tab apply. */
export interface PeerOptions {
  /** The relays to stay connected to, each as `net:HOST:PORT~shs:KEY`. A ticket brings its own. */
  connect?: string[];
  /** The key of a private network, in base64. Default: Syncline's own network. */
  network?: string;
  /** The name of the IndexedDB database. Each has a key of its own. Default: "syncline-peer". */
  name?: string;
  /** Gets the peer's log in the tab that runs it. Default: warnings and errors go to the console. */
  log?: (line: string, level: LogLevel) => void;
  /** Called in every tab. Tell the user, because `flush()` only keeps waiting. Default: `console.error`. */
  onStorageError?: (error: PeerStorageError) => void;
}

export interface Peer {
  /** `hyperty://peer/KEY`, the same in all tabs. */
  readonly identity: string;
  /** Pass these two to a `Syncer`. */
  readonly url: string;
  readonly WebSocket: new () => TabSocket;
  /** Leaves the peer to the other tabs. Close this tab's syncers first. */
  close(): void;
  /** Deletes the key and all objects, including edits that no other peer has. The peer ends in all tabs. */
  erase(): Promise<void>;
}

function logToConsole(line: string, level: LogLevel): void {
  if (level === "warning" || level === "error") console.warn(`syncline: ${line}`);
}

/** Starts this browser's peer, or connects to the tab that runs it. The first call makes its key. */
export async function openPeer(options: PeerOptions = {}): Promise<Peer> {
  const {
    connect = [],
    network = "",
    name = "syncline-peer",
    log = logToConsole,
    onStorageError = console.error,
  } = options;
  if (!globalThis.isSecureContext || !navigator.locks)
    throw new Error(
      "cannot open the peer: it needs a browser with Web Locks, and a page from https: or localhost",
    );
  if (
    !Array.isArray(connect) ||
    [...connect, network, name].some((text) => typeof text !== "string")
  )
    throw new TypeError(
      "cannot open the peer: connect must be an array of strings, and network and name strings",
    );
  const tab = new Tab({ name, connect: [...connect], network }, { log, onStorageError });
  const identity = await tab.opened;
  // Firefox asks its user, so this does not wait for the answer.
  navigator.storage?.persist?.().catch(() => {});
  return {
    identity,
    url: "ws://peer.invalid/sync",
    WebSocket: tab.socketClass(),
    close: () => tab.end("the peer was closed"),
    erase() {
      tab.end("the peer was erased");
      return new Promise((resolve, reject) => {
        const request = indexedDB.deleteDatabase(name);
        request.onsuccess = () => resolve();
        request.onerror = () => reject(request.error ?? new Error("cannot erase the peer"));
      });
    },
  };
}
