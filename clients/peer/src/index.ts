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

const DEFAULTS: Required<PeerOptions> = {
  connect: [],
  network: "",
  name: "syncline-peer",
  log: logToConsole,
  onStorageError: (error) => console.error(error),
};

function withDefaults(options: PeerOptions): Required<PeerOptions> {
  const wrong = (what: string): Error => new TypeError(`cannot open the peer: ${what}`);
  if (typeof options !== "object" || options === null) throw wrong("the options must be an object");
  const given = Object.entries(options).filter(([, value]) => value !== undefined);
  for (const [key, value] of given) {
    if (!Object.hasOwn(DEFAULTS, key))
      throw wrong(`unknown option "${key}": expected one of ${Object.keys(DEFAULTS).join(", ")}`);
    const type = typeof DEFAULTS[key as keyof PeerOptions];
    if (key !== "connect" && typeof value !== type) throw wrong(`${key} must be a ${type}`);
    if (
      key === "connect" &&
      !(Array.isArray(value) && value.every((text) => typeof text === "string"))
    )
      throw wrong("connect must be an array of strings");
  }
  return { ...DEFAULTS, ...Object.fromEntries(given) };
}

/** Starts this browser's peer, or connects to the tab that runs it. The first call makes its key. */
export async function openPeer(options: PeerOptions = {}): Promise<Peer> {
  const { connect, network, name, ...listeners } = withDefaults(options);
  if (!globalThis.isSecureContext || !navigator.locks)
    throw new Error(
      "cannot open the peer: it needs a browser with Web Locks, and a page from https: or localhost",
    );
  const tab = new Tab({ name, connect: [...connect], network }, listeners);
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
