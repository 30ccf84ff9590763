// What a syncer takes for a WebSocket: a channel to the peer's worker, which may be in another tab.
import { socketChannel } from "./messages.js";
import type { SocketMessage } from "./messages.js";

const [CONNECTING, OPEN, CLOSED] = [0, 1, 3];

export class TabSocket {
  binaryType = "arraybuffer";
  readyState = CONNECTING;
  readonly bufferedAmount = 0;
  onopen: ((event: object) => void) | null = null;
  onmessage: ((event: { data: ArrayBufferLike }) => void) | null = null;
  onclose: ((event: { code: number; reason: string }) => void) | null = null;
  onerror: ((event: object) => void) | null = null;

  readonly #channel: BroadcastChannel;
  readonly #all: Set<TabSocket>;
  #unlock = (): void => {};

  /** It is in `all` until it closes. `announce` asks the worker to serve the socket with this ID. */
  constructor(all: Set<TabSocket>, announce: (id: string) => void) {
    const id = crypto.randomUUID();
    this.#all = all.add(this);
    this.#channel = new BroadcastChannel(socketChannel(id));
    this.#channel.onmessage = ({ data }: MessageEvent<SocketMessage>) => this.#receive(data);
    void navigator.locks.request(socketChannel(id), async () => {
      if (this.readyState === CLOSED) return;
      announce(id);
      await new Promise<void>((resolve) => (this.#unlock = resolve));
    });
  }

  send(message: Uint8Array): void {
    // A channel would copy the whole buffer of a view.
    if (this.readyState === OPEN) this.#channel.postMessage(new Uint8Array(message));
  }

  close(code = 1000, reason = ""): void {
    if (this.readyState === CLOSED) return;
    this.readyState = CLOSED;
    this.#all.delete(this);
    this.#channel.postMessage({ type: "close", code, reason } satisfies SocketMessage);
    this.#channel.close();
    // The worker must first get the last messages, and a lock is not ordered with those.
    setTimeout(this.#unlock, 1000);
    queueMicrotask(() => this.onclose?.({ code, reason }));
  }

  #receive(message: SocketMessage): void {
    if (message instanceof Uint8Array) {
      this.onmessage?.({ data: message.buffer });
    } else if (message.type === "open") {
      this.readyState = OPEN;
      this.onopen?.({});
    } else {
      this.close(message.code, message.reason);
    }
  }
}
