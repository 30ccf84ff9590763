// One tab's view of the peer: which worker serves it, and the sockets to that worker.
import { Candidate } from "./candidate.js";
import { peerChannel } from "./messages.js";
import type { LogLevel, PeerMessage, Service, Start, WorkerMessage } from "./messages.js";
import { PeerStorageError } from "./storage_error.js";
import { TabSocket } from "./tab_socket.js";

/** Milliseconds between two pings to the tab with the lock. */
const PING_INTERVAL = 500;
/** A visible tab takes the lock after this many pings without an answer. A phone freezes hidden tabs with their locks. */
const PINGS_MAX = 4;

export interface Listeners {
  log(line: string, level: LogLevel): void;
  onStorageError(error: PeerStorageError): void;
}

export class Tab {
  /** Resolves to the peer's identity. */
  readonly opened: Promise<string>;
  /** Who serves the sockets. It may have ended, if no other has started yet. */
  #service: Service | null = null;
  #ended: Error | null = null;
  #pings = 0;
  readonly #sockets = new Set<TabSocket>();
  readonly #channel: BroadcastChannel;
  readonly #candidate: Candidate;
  readonly #timer = setInterval(() => this.#ping(), PING_INTERVAL);
  #settle!: { resolve(identity: string): void; reject(error: Error): void };

  constructor(
    options: Omit<Start, "mayCreate">,
    private readonly listeners: Listeners,
  ) {
    this.opened = new Promise((resolve, reject) => (this.#settle = { resolve, reject }));
    this.#channel = new BroadcastChannel(peerChannel(options.name));
    this.#channel.onmessage = ({ data }: MessageEvent<PeerMessage>) => this.#onPeerMessage(data);
    const start = (): Start => ({ ...options, mayCreate: !this.#service });
    this.#candidate = new Candidate(start, (message) => this.#onWorkerMessage(message));
    this.#candidate.apply();
    this.#ping();
  }

  /** Its constructor throws once the peer has ended, which makes a syncer give up with that error. */
  socketClass(): new () => TabSocket {
    const check = (): void => {
      if (this.#ended) throw this.#ended;
    };
    const announce = (socket: string): void =>
      this.#post({ type: "connect", service: this.#service!.id, socket });
    const sockets = this.#sockets;
    return class extends TabSocket {
      constructor() {
        check();
        super(sockets, announce);
      }
    };
  }

  end(why: string): void {
    this.#ended ??= new Error(why);
    this.#settle.reject(this.#ended);
    this.#closeSockets(1001, why);
    this.#candidate.withdraw();
    this.#channel.close();
    clearInterval(this.#timer);
  }

  #ping(): void {
    if (this.#candidate.holdsLock) return;
    this.#pings = globalThis.document?.hidden ? 0 : this.#pings + 1;
    this.#post({ type: "ping" });
    if (this.#pings <= PINGS_MAX) return;
    this.#pings = 0;
    this.#candidate.apply({ steal: true });
  }

  #onPeerMessage(message: PeerMessage): void {
    if (message.type === "full") {
      this.listeners.onStorageError(new PeerStorageError("full"));
    } else if (this.#candidate.holdsLock) {
      if (message.type === "ping") this.#post({ type: "pong", service: this.#candidate.service });
    } else if (message.type === "pong") {
      this.#pings = 0;
      if (message.service) this.#use(message.service);
    }
  }

  #onWorkerMessage(message: WorkerMessage): void {
    if (message.type === "log") return this.listeners.log(message.line, message.level);
    if (message.type === "cleared") return this.#onCleared();
    if (message.type === "started") {
      this.#post({ type: "pong", service: message.service });
      return this.#use(message.service);
    }
    if (!this.#service) return this.end(`cannot open the peer: ${message.message}`);
    this.listeners.log(`the peer starts again: ${message.message}`, "warning");
  }

  #use(service: Service): void {
    if (service.identity !== (this.#service ?? service).identity) return this.#onCleared();
    // Syncers then reconnect, and send again what was not acknowledged.
    if (service.id !== this.#service?.id) this.#closeSockets(1012, "the peer has restarted");
    this.#service = service;
    this.#settle.resolve(service.identity);
  }

  #onCleared(): void {
    const error = new PeerStorageError("cleared");
    this.end(error.message);
    this.listeners.onStorageError(error);
  }

  #closeSockets(code: number, reason: string): void {
    for (const socket of this.#sockets) socket.close(code, reason);
  }

  #post(message: PeerMessage): void {
    if (!this.#ended) this.#channel.postMessage(message);
  }
}
