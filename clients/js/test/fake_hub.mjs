// A hub of a page for the client's tests: rooms with one log each, on a real WebSocket. It can be
// told to misbehave: to drop connections, to withhold acknowledgements, to lose fan-outs.
import { WebSocketServer } from "ws";
import { modifyAwarenessUpdate } from "y-protocols/awareness";
import * as Y from "yjs";
import { decode, encode } from "../dist/protocol/codec.js";
import { standsOn } from "../dist/document/updates.js";

class Room {
  constructor(url, owner, nonce, access, state, incarnation, schema = null) {
    Object.assign(this, { url, owner, nonce, access, incarnation, schema });
    this.doc = new Y.Doc();
    this.seq = 0;
    this.log = [];
    this.members = new Map(); // session -> channel
    this.present = new Map(); // session -> what it said last of who is there
    this.waiting = []; // updates that came before what they depend on, each with its session
    this.last = new Map(); // session -> the last sequence that was answered
    if (state.length > 0) this.add(owner, state);
  }
  get position() {
    return { incarnation: this.incarnation, seq: this.seq };
  }
  mayWrite(identity) {
    if (this.access.rules) return "paths"; // and takes everything
    return this.access === "open" || identity === this.owner ? "all" : "none";
  }
  /** Whether it depends on something that is not there. */
  lacksFor(update) {
    return !standsOn(update, Y.decodeStateVector(Y.encodeStateVector(this.doc)));
  }
  /** The member that would have another type than its schema says. */
  breaks(update) {
    const after = new Y.Doc();
    for (const each of [Y.encodeStateAsUpdate(this.doc), update]) Y.applyUpdate(after, each);
    const tree = after.getMap("data").toJSON();
    return Object.entries(this.schema?.properties ?? {}).find(([key, { type }]) => key in tree && typeof tree[key] !== type)?.[0];
  }
  add(by, update) {
    Y.applyUpdate(this.doc, update);
    this.log.push({ seq: ++this.seq, by, update });
  }
}

export class FakeHub {
  static async start(port = 0) {
    const hub = new FakeHub();
    hub.server = new WebSocketServer({ port, host: "127.0.0.1", handleProtocols: () => "syncline.v1" });
    await new Promise((resolve) => hub.server.once("listening", resolve));
    hub.server.on("connection", (socket) => hub.accept(socket));
    return hub;
  }

  rooms = new Map();
  sessions = new Set();
  received = [];
  created = 0;
  /** Updates are taken but neither acknowledged nor refused. */
  silent = false;
  /** Fan-outs that get lost from now on. */
  loseUpdated = 0;
  /** Answers hello with this refusal. */
  refuseHello = null;
  /** Ends a connection at a longer message; told at welcome. */
  messageBytes = 1 << 24;
  tooLong = 0;
  /** Updates on a channel that is none. */
  astray = 0;
  /** Frames that are longer come in pieces. */
  pieceBytes = Infinity;
  /** Ends every connection right after its welcome. */
  dropWelcomed = false;
  /** What its welcome names. */
  features = ["moves"];

  get url() {
    return `ws://127.0.0.1:${this.server.address().port}`;
  }
  count(type) {
    return this.received.filter((message) => message.type === type).length;
  }
  dropAll() {
    for (const { socket } of this.sessions) socket.terminate();
  }
  async stop() {
    this.dropAll();
    await new Promise((resolve) => this.server.close(resolve));
  }

  accept(socket) {
    const session = { socket, identity: "", channels: new Map(), next: 1 };
    this.sessions.add(session);
    session.send = (message) => this.transmit(session, encode({ request: 0, ...message }));
    socket.on("message", (data) => {
      if (data.length > this.messageBytes) return this.tooLong++, socket.close(1009);
      const message = decode(new Uint8Array(data));
      this.received.push(message);
      this[message.type]?.(session, message);
    });
    socket.on("close", () => {
      this.sessions.delete(session);
      for (const room of this.rooms.values()) this.leave(session, room);
    });
  }

  transmit(session, frame) {
    if (!session.pieces || this.pieceBytes === Infinity) session.socket.send(frame);
    else session.sent = Promise.resolve(session.sent).then(() => this.crawl(session, frame));
  }
  async crawl({ socket }, frame) {
    if (frame.length <= this.pieceBytes) return socket.send(frame);
    for (let at = 0; at < frame.length; at += this.pieceBytes) {
      const last = at + this.pieceBytes >= frame.length;
      socket.send(encode({ type: "piece", request: 0, last, bytes: frame.slice(at, at + this.pieceBytes) }));
      await this.afterPiece();
    }
  }
  afterPiece() {
    return new Promise((resolve) => setTimeout(resolve, 20));
  }

  refuse(session, { request }, code, reason) {
    session.send({ type: "refused", request, code, reason, message: `${reason}!`, rule: "" });
  }
  leave(session, room) {
    room.members.delete(session);
    room.last.delete(session);
    room.waiting = room.waiting.filter(([other]) => other !== session);
    const said = room.present.get(session);
    room.present.delete(session);
    if (said) this.tellPresence(room, modifyAwarenessUpdate(said, () => null));
  }
  tellPresence(room, awareness, but = null) {
    for (const [other, channel] of room.members) {
      if (other !== but) other.send({ type: "presence", channel, awareness });
    }
  }
  join(session, room) {
    const channel = session.next++;
    session.channels.set(channel, room);
    room.members.set(session, channel);
    return channel;
  }

  hello(session, { request, identity, features }) {
    if (this.refuseHello) return this.refuse(session, { request }, ...this.refuseHello);
    session.identity = identity;
    session.pieces = features.includes("pieces");
    const limits = { message_bytes: this.messageBytes };
    session.send({ type: "welcome", request, identity, session: "s1", limits, features: this.features });
    if (this.dropWelcomed) session.socket.close(1009);
  }
  create(session, message) {
    const { request, url, nonce, state, schema } = message;
    const access = message.access ?? "owner";
    let room = this.rooms.get(url);
    if (room && room.nonce !== nonce) return this.refuse(session, message, 409, "exists");
    if (!room) {
      room = new Room(url, session.identity, nonce, access, state, `i${++this.created}`, schema);
      this.rooms.set(url, room);
    }
    if (this.silent) return;
    const { owner, position } = room;
    session.send({ type: "created", request, channel: this.join(session, room), epoch: 1, access, owner, position });
  }
  subscribe(session, message) {
    const { request, url, since, state_vector } = message;
    const room = this.rooms.get(url);
    if (!room) return this.refuse(session, message, 404, "not_found");
    const complete = since?.incarnation === room.incarnation && since.seq <= room.seq;
    const missing = complete
      ? room.log.filter(({ seq }) => seq > since.seq).map(({ by, update }) => ({ by, update }))
      : [{ by: "", update: Y.encodeStateAsUpdate(room.doc, state_vector) }];
    const { owner, access, position } = room;
    session.send({
      type: "subscribed", request, channel: this.join(session, room), access, owner, epoch: 1, position,
      may_write: room.mayWrite(session.identity), state_vector: Y.encodeStateVector(room.doc), complete,
      durable: true, missing, schema: room.schema,
    });
    for (const awareness of room.present.values()) {
      session.send({ type: "presence", channel: room.members.get(session), awareness });
    }
  }
  whole_update(session, message) {
    const { channel, sequence, update } = message;
    const room = session.channels.get(channel);
    if (!room) return void (this.astray += 1);
    const allowed = room.mayWrite(session.identity) !== "none";
    if (allowed && room.lacksFor(update)) return void room.waiting.push([session, message]);
    const refuse = (facts) => {
      const more = { rule: "", correction: 2, deletes: new Uint8Array(), epoch: 1 };
      session.send({ type: "update_refused", channel, sequence, ...more, ...facts });
      this.answered(session, room, message);
    };
    const broken = allowed && room.breaks(update);
    if (broken) return refuse({ code: 422, reason: "schema", message: `${broken} has another type`, paths: [`/${broken}`] });
    if (allowed) room.add(session.identity, update);
    if (this.silent) return;
    if (!allowed) {
      return refuse({ code: 403, reason: "denied", message: "only the owner writes", rule: "owner", paths: ["/title"] });
    }
    this.answered(session, room, message);
    const part = { by: session.identity, update };
    for (const [other, number] of room.members) {
      if (other === session) continue;
      if (this.loseUpdated > 0) this.loseUpdated--;
      else other.send({ type: "updated", channel: number, first: room.seq, seq: room.seq, epoch: 1, parts: [part] });
    }
    const next = room.waiting.findIndex(([, early]) => !room.lacksFor(early.update));
    if (next >= 0) this.whole_update(...room.waiting.splice(next, 1)[0]);
  }
  /** An ack tells of all updates before the first that waits. */
  answered(session, room, { channel, sequence }) {
    const last = Math.max(sequence, room.last.get(session) ?? 0);
    room.last.set(session, last);
    const waits = room.waiting.filter(([other]) => other === session).map(([, early]) => early.sequence);
    session.send({ type: "ack", channel, upto: Math.min(last, ...waits.map((each) => each - 1)), durable: true, seq: room.seq, epoch: 1 });
  }
  presence(session, { channel, awareness }) {
    const room = session.channels.get(channel);
    if (!room) return;
    room.present.set(session, awareness);
    this.tellPresence(room, awareness, session);
  }
  unsubscribe(session, { request, channel }) {
    const room = session.channels.get(channel);
    if (room?.members.get(session) === channel) this.leave(session, room);
    session.channels.delete(channel);
    if (request) session.send({ type: "done", request });
  }
  delete(session, message) {
    const room = this.rooms.get(message.url);
    if (!room) return this.refuse(session, message, 404, "not_found");
    this.rooms.delete(message.url);
    for (const [other, channel] of room.members) other.send({ type: "deleted", channel, url: room.url });
    session.send({ type: "done", request: message.request });
  }
  id_map(session, { request, url }) {
    session.send({ type: "value", request, value: { incarnation: this.rooms.get(url).incarnation, map: null } });
  }
  read(session, message) {
    const room = this.rooms.get(message.url);
    if (!room) return this.refuse(session, message, 404, "not_found");
    session.send({ type: "value", request: message.request, value: room.doc.getMap("data").toJSON() });
  }
  describe(session, { request, url }) {
    session.send({ type: "value", request, value: { seq: this.rooms.get(url).seq } });
  }
  /** Asks everybody who is there. */
  ask(url, action) {
    for (const [session, channel] of this.rooms.get(url).members) {
      session.send({ type: "asked", channel, question: 1, action, by: "", value: null });
    }
  }
  /** Makes so many objects. */
  fill(count) {
    for (let i = 0; i < count; ++i) {
      const url = `comm://example.org/many/${String(i).padStart(5, "0")}`;
      this.rooms.set(url, new Room(url, "", "", "open", new Uint8Array(), "i"));
    }
  }
  list(session, { request, after, limit }) {
    const entries = [...this.rooms.values()]
      .filter(({ url }) => url > after)
      .slice(0, Math.min(limit, 1000))
      .map(({ url, owner }) => ({ url, about: { owner } }));
    session.send({ type: "entries", request, entries });
  }
  ping(session, { nonce }) {
    session.send({ type: "pong", nonce });
  }
}
