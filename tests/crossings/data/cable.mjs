// Ann's network: a TCP proxy with a stable port. Unlike the ledger's Gate, it can break its connections.
import { once } from "node:events";
import { connect, createServer } from "node:net";

export class Cable {
  /** The port at the other end. */
  target;
  #server = createServer({ noDelay: true }, (socket) => this.#accept(socket));
  #sockets = new Set();
  #isPlugged = true;
  #isRefusing = false;

  async listen() {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
    this.port = this.#server.address().port;
  }

  /** Breaks all connections. New ones wait, so that the client's pause between attempts does not grow. */
  unplug() {
    this.#isPlugged = false;
    for (const socket of this.#sockets) socket.destroy();
    this.#sockets.clear();
  }

  /** Breaks all connections, and ends new ones at once, until `plug`. */
  refuse() {
    this.unplug();
    this.#isRefusing = true;
  }

  /** Holds back what Ann would receive, until `plug`. She can still send. */
  stall() {
    for (const socket of this.#sockets) socket.cork();
  }

  plug() {
    this.#isRefusing = false;
    if (this.#isPlugged) return this.#sockets.forEach((socket) => socket.uncork());
    this.#isPlugged = true;
    for (const socket of this.#sockets) this.#forward(socket);
  }

  close() {
    this.unplug();
    this.#server.close();
  }

  #accept(socket) {
    if (this.#isRefusing) return void socket.destroy();
    this.#sockets.add(socket);
    socket.on("error", () => {}).on("close", () => this.#sockets.delete(socket));
    if (this.#isPlugged) this.#forward(socket);
  }

  #forward(near) {
    const far = connect({ host: "127.0.0.1", port: this.target, noDelay: true });
    far.on("error", () => {}).on("close", () => near.destroy());
    near.on("close", () => far.destroy());
    near.pipe(far).pipe(near);
  }
}
