// One user's requests on the wire, without a client that would check them first.
import { once } from "node:events";
import { request } from "node:http";
import { buffer } from "node:stream/consumers";
import { WebSocket } from "ws";
import { decode, encode } from "../../../clients/js/dist/protocol/codec.js";
import { encodeMaintain } from "../../e2e/cli/operators/maintain.mjs";

/** An error that the hub has sent. */
export class Rejection extends Error {
  constructor({ code, reason, message }) {
    super(`${code} ${reason}: ${message}`);
    Object.assign(this, { code, reason });
  }
}

class Session {
  #socket;
  #requests = 0;
  #waits = new Set();

  constructor(socket) {
    this.#socket = socket;
    socket.on("message", (frame) => {
      const message = decode(new Uint8Array(frame));
      for (const wait of this.#waits) wait(message);
    });
  }

  /** Resolves to the next message that passes `test`, or throws it as a Rejection. */
  next(test) {
    return new Promise((resolve, reject) => {
      const wait = (message) => {
        if (message.type === "provisional" || !test(message)) return;
        this.#waits.delete(wait);
        if (message.type.endsWith("refused")) reject(new Rejection(message));
        else resolve(message);
      };
      this.#waits.add(wait);
    });
  }

  send(type, fields) {
    this.#socket.send(encode({ type, request: 0, ...fields }));
  }

  /** Sends a request. `reframe` may change its bytes. */
  call(type, fields, reframe = (frame) => frame) {
    const id = ++this.#requests;
    this.#socket.send(reframe((type === "maintain" ? encodeMaintain : encode)({ type, request: id, ...fields })));
    return this.next((message) => message.request === id);
  }
}

export class User {
  /** All bytes that the hub has sent to this user. */
  received = "";
  #ends = [];
  #sockets = [];
  #session;

  /** `identity` is what it claims on a hub without tokens. */
  constructor(hub, token, identity = "") {
    Object.assign(this, { hub, token, identity });
  }

  /** Resolves to the response's JSON or bytes, or throws a Rejection. */
  async http(method, path, body, headers = {}) {
    const authorization = this.token ? { Authorization: `Bearer ${this.token}` } : {};
    const query = this.identity && `?identity=${this.identity}`;
    const sent = request({ host: "127.0.0.1", port: this.hub.port, method, path: path + query, headers: { ...authorization, ...headers } });
    let response;
    this.#ends.push(() => response ?? sent.destroy());
    await once(sent.on("response", (head) => (response = head)).end(body instanceof Uint8Array ? body : JSON.stringify(body)), "response");
    const bytes = await buffer(response);
    this.received += bytes.toString("latin1");
    const value = response.headers["content-type"]?.includes("json") ? JSON.parse(bytes) : bytes;
    if (response.statusCode >= 400) throw new Rejection({ ...(value.error ?? value), code: response.statusCode });
    return value;
  }

  socket(path, protocol) {
    const socket = new WebSocket(this.hub.url + path, protocol, { perMessageDeflate: false });
    this.#sockets.push(socket);
    return socket.on("message", (frame) => (this.received += frame.toString("latin1"))).on("error", () => {});
  }

  /** Opens a further session of the sync protocol. */
  async connect() {
    const socket = this.socket("/sync", "syncline.v1");
    const session = new Session(socket);
    await once(socket, "open");
    await session.call("hello", { version: 1, token: this.token, identity: this.identity, session: "", features: ["partial", "deadlines"] });
    return session;
  }

  session() {
    return (this.#session ??= this.connect());
  }

  async call(...request) {
    return (await this.session()).call(...request);
  }

  /** Resolves once each socket has received what the hub has sent so far. */
  ping() {
    const open = this.#sockets.filter((socket) => socket.readyState === WebSocket.OPEN);
    return Promise.all(open.map((socket) => new Promise((resolve) => socket.on("pong", resolve).on("close", resolve).ping())));
  }

  close() {
    for (const socket of this.#sockets) socket.terminate();
    for (const end of this.#ends) end();
  }
}
