// The worker of the tab that holds the lock. It runs the peer for all tabs, until that tab terminates it.
import loadCore from "./core.js";
import { Database } from "./database.js";
import { peerChannel, socketChannel } from "./messages.js";
import type { LogLevel, PeerMessage, SocketMessage, Start, WorkerMessage } from "./messages.js";
import type { Core } from "./platform.js";
import { PeerStorageError } from "./storage_error.js";
import { Tunnel } from "./tunnel.js";

const LEVELS: LogLevel[] = ["debug", "info", "warning", "error"];

/** Milliseconds between two notices of a full storage. The peer retries its writes more often. */
const FULL_NOTICE_PAUSE = 5000;

function tell(message: WorkerMessage): void {
  postMessage(message);
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Closing drops the worker's queued events, so a module that has trapped gets no further one. */
function fail(error: unknown): void {
  tell({ type: "failed", message: messageOf(error) });
  close();
}

/** Returns `Platform.wake`. A timer of no delay would still wait 4 ms. */
function scheduler(core: Core): (delay: number) => void {
  const soon = new MessageChannel();
  let timer: number | undefined;
  let isPosted = false;
  soon.port1.onmessage = () => {
    isPosted = false;
    core.turn();
  };
  return (delay) => {
    clearTimeout(timer);
    if (delay > 0) timer = setTimeout(() => core.turn(), delay);
    else if (!isPosted) soon.port2.postMessage((isPosted = true));
  };
}

/** Serves one `TabSocket`. */
function accept(core: Core, id: string): void {
  const channel = new BroadcastChannel(socketChannel(id));
  let isOpen = true;
  const post = (message: SocketMessage): void => void (isOpen && channel.postMessage(message));
  const release = (): void => {
    isOpen = false;
    channel.close();
    core.release(id);
  };
  channel.onmessage = ({ data }: MessageEvent<SocketMessage>) => {
    if (data instanceof Uint8Array) core.receive(id, data);
    else release();
  };
  core.accept(id, { send: post, close: (code, reason) => post({ type: "close", code, reason }) });
  post({ type: "open" });
  // The lock is granted when the socket's tab has gone without a word.
  void navigator.locks.request(socketChannel(id), release);
}

/** Returns a function that tells all tabs that the storage is full. */
function fullNotifier(tabs: BroadcastChannel): () => void {
  let last = -Infinity;
  return () => {
    if (performance.now() - last < FULL_NOTICE_PAUSE) return;
    last = performance.now();
    tabs.postMessage({ type: "full" } satisfies PeerMessage);
  };
}

function serve(core: Core, tabs: BroadcastChannel, identity: string): void {
  const service = { id: crypto.randomUUID(), identity };
  tabs.onmessage = ({ data }: MessageEvent<PeerMessage>) => {
    if (data.type === "connect" && data.service === service.id) accept(core, data.socket);
  };
  tell({ type: "started", service });
}

async function start({ name, connect, network, mayCreate }: Start): Promise<void> {
  const [core, database] = await Promise.all([loadCore(), Database.open(name, mayCreate, fail)]);
  if (!database) return tell({ type: "cleared" });
  const tabs = new BroadcastChannel(peerChannel(name));
  const notifyFull = fullNotifier(tabs);
  core.start({
    database,
    connect,
    network,
    wake: scheduler(core),
    watch(promise, id) {
      void promise.then(
        (value) => core.settle(id, true, value),
        (error: unknown) => {
          if (error instanceof PeerStorageError) notifyFull();
          core.settle(id, false, messageOf(error));
        },
      );
    },
    dial: (address) => new Tunnel(address),
    log: (level, line) => tell({ type: "log", level: LEVELS[level] ?? "error", line }),
    started: (identity) => serve(core, tabs, identity),
    failed: fail,
  });
}

addEventListener("message", ({ data }: MessageEvent<Start>) => void start(data));
addEventListener("error", ({ message }) => fail(message));
addEventListener("unhandledrejection", ({ reason }) => fail(reason));
