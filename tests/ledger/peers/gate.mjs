// A TCP proxy with a stable port, which can hold back the traffic in both directions.
import { once } from "node:events";
import { connect, createServer } from "node:net";

export class Gate {
  #server = createServer({ noDelay: true }, (socket) => this.#accept(socket));
  #sockets = new Set();
  #held = [];

  /** `target()` returns the port to connect to, or nothing. Traffic flows while `isOpen()`. */
  constructor(target, isOpen = () => true) {
    Object.assign(this, { target, isOpen });
  }

  async listen() {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
    this.port = this.#server.address().port;
    return this;
  }

  #accept(near) {
    if (!this.target()) return near.destroy();
    const far = connect({ host: "127.0.0.1", port: this.target(), noDelay: true });
    for (const [from, to] of [[near, far], [far, near]]) {
      this.#sockets.add(from);
      from.on("data", (bytes) => {
        this.#held.push([to, bytes]);
        this.release();
      });
      from.on("error", () => {}); // "close" follows
      from.on("close", () => {
        this.#sockets.delete(from);
        to.destroy();
      });
    }
  }

  /** Passes on what was held back, if the gate is open. */
  release() {
    if (this.isOpen()) for (const [to, bytes] of this.#held.splice(0)) if (!to.destroyed) to.write(bytes);
  }

  cut() {
    for (const socket of this.#sockets) socket.destroy();
  }

  close() {
    this.cut();
    this.#server.close();
  }
}
