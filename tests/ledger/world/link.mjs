// The network between one client and the hub. It holds every frame until the script releases it, so
// the seed decides which edits are concurrent.
import { WebSocket } from "ws";

/** Resolves when the other side has read everything that was sent, and has been read in turn. */
export function roundTrip(socket) {
  if (socket?.readyState !== WebSocket.OPEN) return Promise.resolve();
  return new Promise((resolve) => {
    const done = () => {
      socket.off("pong", done).off("close", done);
      resolve();
    };
    socket.on("pong", done).on("close", done).ping();
  });
}

export class Link {
  /** The client's current connection: `{ client, up, down, socket, epoch, isSilent }`, or null. */
  #connection = null;
  /** How many connections the client has made. */
  connections = 0;

  /** `user` gets a token with each connection, if the hub needs one. */
  constructor(hub, user) {
    Object.assign(this, { hub, user });
  }

  get isAttached() {
    return this.#connection !== null;
  }

  /** Whether the client will catch up before it sends its next edit. */
  get isOffline() {
    return !this.#connection?.socket || this.isSilent || this.hub.withoutGrant.has(this.user);
  }

  get isSilent() {
    return Boolean(this.#connection?.isSilent);
  }

  /** The current connection passes no more frames, and stays open. */
  silence() {
    this.#connection.isSilent = true;
  }

  /**
   * Accepts a connection from `client`, which has a `path`, `protocols`, and the callbacks `opened`,
   * `received` and `closed`. Returns its `send` and `close`.
   */
  attach(client) {
    this.#drop();
    this.connections++;
    const connection = (this.#connection = { client, up: [], down: [], socket: null });
    return {
      send: (frame) => connection.up.push(Buffer.from(frame)),
      close: () => this.#connection === connection && this.#drop(),
    };
  }

  /** Passes up to `count` held frames to the hub, and waits until it has stored them. Returns whether there were any. */
  async push(count = Infinity) {
    const connection = this.#connection;
    if (!connection || connection.isSilent) return false;
    if (!connection.socket) await this.#dial(connection);
    const frames = connection.up.splice(0, count);
    if (frames.length === 0 || connection.socket.readyState !== WebSocket.OPEN) return false;
    for (const frame of frames) connection.socket.send(frame);
    await roundTrip(connection.socket);
    this.hub.touch();
    await this.hub.content().catch((error) => error.code === 404 || Promise.reject(error)); // it may have lost the object
    return true;
  }

  /** Passes up to `count` held events to the client. Returns whether there were any. */
  async pull(count = Infinity) {
    const connection = this.#connection;
    if (!connection || connection.isSilent) return false;
    if (connection.epoch !== this.hub.epoch) await roundTrip(connection.socket);
    connection.epoch = this.hub.epoch;
    const events = connection.down.splice(0, count);
    for (const deliver of events) if (this.#connection === connection) await deliver();
    return events.length > 0;
  }

  /** Breaks the connection. Held frames are lost. */
  async cut(code = 1006) {
    await this.#drop()?.client.closed(code);
  }

  #drop() {
    const connection = this.#connection;
    this.#connection = null;
    connection?.socket?.terminate();
    return connection;
  }

  async #dial(connection) {
    const { client, down } = connection;
    const headers = this.hub.credentials(`hyperty://example.org/${this.user}`);
    const socket = (connection.socket = new WebSocket(this.hub.url + client.path, client.protocols, { perMessageDeflate: false, headers }));
    socket.on("error", () => {}); // "close" follows
    socket.on("message", (frame) => down.push(() => client.received(frame)));
    socket.on("message", (frame) => this.hub.secrets?.inspect(frame));
    socket.on("close", (code) => down.push(() => this.cut(code)));
    await new Promise((resolve) => socket.once("open", resolve).once("close", resolve));
    if (socket.readyState === WebSocket.OPEN && this.#connection === connection) await client.opened();
  }
}
