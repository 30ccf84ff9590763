// A byte stream to another peer's gossip port, inside a WebSocket.

/** Milliseconds between looks at the send buffer. A WebSocket has no event for that. */
const DRAIN_POLL = 5;

export class Tunnel {
  readonly opened: Promise<void>;
  private socket: WebSocket | undefined;
  /** A WebSocket cannot stop receiving, so a paused stream's input waits here. */
  private readonly input: ArrayBuffer[] = [];
  private onInput = (): void => {};
  private isClosed = false;

  /** `address` is HOST:PORT. */
  constructor(address: string) {
    const isSecure = location.origin.startsWith("https:");
    const needs = isSecure ? ", with a valid certificate (--tls-cert)" : "";
    this.opened = new Promise((resolve, reject) => {
      const socket = (this.socket = new WebSocket(`${isSecure ? "wss" : "ws"}://${address}/`));
      socket.binaryType = "arraybuffer";
      socket.onopen = () => resolve();
      socket.onmessage = ({ data }: MessageEvent<unknown>) => {
        if (data instanceof ArrayBuffer) this.input.push(data);
        this.onInput();
      };
      socket.onclose = () => {
        // A browser does not tell a script why a connection has failed.
        reject(
          new Error(
            `no WebSocket: that peer must be in reach, and run Syncline 0.7 or later${needs}`,
          ),
        );
        this.isClosed = true;
        this.onInput();
      };
    });
  }

  /** Resolves when there is input, and rejects when none will come. */
  async readable(): Promise<void> {
    while (this.input.length === 0) {
      if (this.isClosed) throw new Error("the WebSocket closed");
      await new Promise<void>((resolve) => (this.onInput = resolve));
    }
  }

  /** Removes the oldest input. */
  take(): Uint8Array {
    return new Uint8Array(this.input.shift() ?? new ArrayBuffer(0));
  }

  write(bytes: Uint8Array<ArrayBuffer>): void {
    if (this.socket?.readyState === WebSocket.OPEN) this.socket.send(bytes);
  }

  queued(): number {
    return this.socket?.bufferedAmount ?? 0;
  }

  async drained(): Promise<void> {
    while (this.queued() > 0) {
      if (this.isClosed) throw new Error("the WebSocket closed");
      await new Promise((resolve) => setTimeout(resolve, DRAIN_POLL));
    }
  }

  /** What is queued still leaves. */
  close(): void {
    this.socket?.close();
  }
}
