// A client's network. It can be down, or hold messages back while another client in this process makes them.
import { host } from "./host.js";

export class Link {
  isDown = false;
  readonly Socket: typeof WebSocket;
  private socket: WebSocket | undefined;
  private held: (() => void)[] | null = null;

  constructor() {
    const checked = (url: string | URL): string | URL => {
      if (this.isDown) throw new Error("offline");
      return url;
    };
    const opened = (socket: WebSocket): unknown => (this.socket = socket);
    const pass = (deliver: () => void): unknown => (this.held ? this.held.push(deliver) : deliver());
    this.Socket = class extends WebSocket {
      constructor(url: string | URL, protocols?: string | string[]) {
        super(checked(url), protocols);
        Object.defineProperty(this, "onmessage", { value: null, writable: true });
        this.addEventListener("message", (event) => pass(() => this.onmessage?.(event)));
        opened(this);
      }
    };
  }

  cut(): void {
    this.isDown = true;
    this.socket?.close();
  }

  hold(): void {
    this.held = [];
  }

  /** Delivers each held message in a task of its own. */
  async release(): Promise<void> {
    for (const deliver of this.held ?? []) {
      deliver();
      await host.nextTurn();
    }
    this.held = null;
  }
}
