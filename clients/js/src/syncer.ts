// A participant's end of the sync-api: requests and their answers, and the objects it follows.
import * as Y from "yjs";
import { identityUrl, objectUrl } from "./address.js";
import { encode } from "./codec.js";
import { Connection } from "./connection.js";
import type { ConnectionState, WebSocketConstructor } from "./connection.js";
import type { EditOp, Entry, Json, Message, MessageName, MessageOf, UnknownMessage } from "./codec.js";
import { DataObject } from "./data_object.js";
import type { Wire } from "./data_object.js";
import { Emitter } from "./emitter.js";
import { refuseUnknown, SynclineError } from "./error.js";
import { stateOf } from "./incarnation.js";
import { fill } from "./json.js";
import type { Shareable } from "./json.js";
import type { Trace } from "./trace.js";

export interface SyncerOptions {
  /** Who this is: `hyperty://domain/name`. With a token that says it, it may be left out. */
  identity?: string;
  /** The hub: `ws://host:port`, or the whole URL of its `/sync`. */
  url: string;
  /** A token, or what fetches one, for hubs that ask for it: at each connection, and before the one in use ends. */
  token?: string | (() => string | Promise<string>);
  /** Where there is no global WebSocket (Node before 22): that of the package `ws`. */
  WebSocket?: WebSocketConstructor;
  /** Milliseconds a request waits for its answer, connecting included; 30 s. Past it: 408. Infinity: as long as it takes. */
  timeout?: number;
  /** Hears every step of every change; for charts and debugging. */
  trace?: (step: Trace) => void;
}

export interface CreateOptions {
  /** "owner" (the default), "open", "private", or a rule set. */
  access?: Json;
  /** A JSON Schema that the object keeps to for good: a write that breaks it is refused, 422. */
  schema?: Json;
  /** Who may read a private object, and is told of this one. */
  invite?: string[];
  /** False: lives in the hub's memory only. */
  durable?: boolean;
}

export interface ReadOptions {
  /** The root's name; "data". */
  root?: string;
  /** What the root is, where its content does not tell: "map", "array", "text" or "xml". */
  kind?: string;
}

/** What one identity can ask another. */
export type Asked = "ownership" | "invitation";

export type SyncerEvents = {
  /** The connection's state changed; `error` says why, where something went wrong. */
  state: { state: ConnectionState; error: SynclineError | null };
  invitation: { url: string; from: string; schema: Json; summary: Json };
  /** Somebody would like this identity to own an object: takeOver() or decline(). */
  offer: { url: string; from: string; until: Date };
  /** Whoever this identity asked said no, perhaps while it was away. */
  declined: { url: string; what: Asked; by: string; reason: string };
};

type Request = {
  [N in MessageName]: Omit<MessageOf<N>, "request">;
}[MessageName];

interface Waiting {
  message: Message;
  /** The message as it is sent. */
  frame: Uint8Array;
  /** It may be sent again on a new connection: the hub does it once, or nothing. */
  repeatable: boolean;
  sent: boolean;
  /** It waits as long as it takes for a yes or a no. */
  patient: boolean;
  /** It went out on an earlier connection, too: what it asks for may have been done then. */
  repeated: boolean;
  timer: ReturnType<typeof setTimeout> | undefined;
  resolve(answer: Message): void;
  reject(error: SynclineError): void;
}

/**
 * Creates, subscribes to and follows data objects through a hub. It connects at once, reconnects by
 * itself, and keeps what was changed meanwhile; requests made while offline are sent when the hub
 * is there. Each gets one answer or a SynclineError: 408 after `timeout`, the hub's word where it
 * does not want this client.
 */
export class Syncer extends Emitter<SyncerEvents> {
  private readonly link: Connection;
  private readonly wire: Wire;
  private readonly timeout: number;
  private readonly objects = new Map<string, DataObject>();
  private readonly opening = new Map<string, Promise<DataObject>>();
  private readonly waiting = new Map<number, Waiting>();
  /** How many of them there are, by type and URL. */
  private readonly asking = new Map<string, number>();
  private readonly pings = new Map<number, (pong: SynclineError | null) => void>();
  /** Request 1 of every connection is its hello. */
  private nextRequest = 2;
  private nextNonce = 1;
  private identityNow: string;
  /** Why the hub does not want this client; null while it may. */
  private refusal: SynclineError | null = null;

  /** Throws 400 where an option is wrong, or none. */
  constructor(options: SyncerOptions) {
    super();
    const { url, identity = "", token = "", timeout = 30_000, trace, ...others } = options ?? {};
    const { WebSocket = globalThis.WebSocket as WebSocketConstructor | undefined, ...rest } = others;
    refuseUnknown(rest);
    const hub = endpoint(url);
    if (!WebSocket) {
      throw new SynclineError(400, "malformed", "no global WebSocket here: pass one, as of the package ws");
    }
    this.identityNow = identity && identityUrl(identity);
    this.timeout = timeout;
    this.link = new Connection(
      { url: hub, identity: this.identityNow, token, WebSocket },
      {
        state: (state, error) => this.stateChanged(state, error),
        welcome: (welcome) => this.welcomed(welcome),
        message: (message) => this.received(message),
      },
    );
    const self = this;
    this.wire = {
      get identity() {
        return self.identityNow;
      },
      get messageBytesMax() {
        return self.link.messageBytesMax;
      },
      get privileged() {
        return self.link.privileged;
      },
      changesRights: (url) => this.isAsking(url, "set_access", "transfer", "take_over"),
      channels: new Map(),
      send: (message) => this.link.send(message),
      resubscribe: (object) => void this.resubscribe(object),
      trace: (step) => trace?.({ ...step, at: Date.now() }),
    };
    this.link.open();
  }

  /** Who the hub says this is. */
  get identity(): string {
    return this.identityNow;
  }
  get state(): ConnectionState {
    return this.link.state;
  }
  /** When the next attempt to connect is made, on the scale of Date.now(); 0 where none is planned. */
  get retryAt(): number {
    return this.link.retryAt;
  }
  /** Connects now instead of when the pause is over. */
  reconnect(): void {
    this.link.open();
  }

  /**
   * Creates an object, owned by this identity. `initial` is its JSON tree, or a document.
   * Errors: 409 (it exists), 400, 403, 422 (it breaks its schema).
   */
  async create(
    url: string,
    initial: { readonly [key: string]: Shareable } | Y.Doc = {},
    options: CreateOptions = {},
  ): Promise<DataObject> {
    url = objectUrl(url);
    const { access = "owner", schema = null, invite = [], durable = true, ...rest } = options;
    refuseUnknown(rest);
    if (!Array.isArray(invite)) throw new SynclineError(400, "malformed", "invite is a list of identities");
    if (this.objects.has(url)) throw new SynclineError(409, "exists", `${url} is followed here already`);
    const doc = initial instanceof Y.Doc ? initial : new Y.Doc();
    if (!(initial instanceof Y.Doc)) doc.transact(() => fill(doc.getMap("data"), initial));
    const object = this.track(new DataObject(this.wire, url, doc));
    this.traceOf(object, "hyperty", "object", "new");
    this.traceOf(object, "syncer", "bus", "post shared object");
    object.schema = schema;
    const create: Omit<MessageOf<"create">, "request"> = {
      type: "create",
      url,
      nonce: randomWord(),
      schema,
      access,
      state: stateOf(doc),
      invite,
      durable,
    };
    return this.open(object, this.request(create, true));
  }

  /**
   * Follows an object. The same object for the same URL. With a `doc` that was kept it waits for the
   * hub as long as it takes; what is written to that meanwhile goes up then. Errors: 404, 403, 410;
   * 409 with another `doc` than it has.
   */
  async subscribe(url: string, { doc, ...rest }: { doc?: Y.Doc } = {}): Promise<DataObject> {
    url = objectUrl(url);
    refuseUnknown(rest);
    const known = this.objects.get(url);
    if (known && doc && doc !== known.doc) {
      throw new SynclineError(409, "exists", `${url} is followed here already, in another document`);
    }
    if (known) return this.opening.get(url) ?? known;
    const object = this.track(new DataObject(this.wire, url, doc ?? new Y.Doc()));
    return this.open(object, this.request({ type: "subscribe", ...object.request() }, true, doc !== undefined));
  }

  /**
   * Ends the copy here, once the hub has what was written to it; the object lives on. After
   * `timeout` it ends all the same, and 408 says that changes are lost.
   */
  async unsubscribe(url: string): Promise<void> {
    url = objectUrl(url);
    const object = this.objects.get(url);
    if (!object) return;
    await this.allowed(flushAll(object));
    if (object.ended) return;
    const { channel, pending } = object;
    object.end(new SynclineError(503, "unsubscribed", `${url} is not followed any more`));
    if (channel !== 0 && this.state === "connected") {
      await this.request({ type: "unsubscribe", channel }, false);
    }
    if (pending > 0) {
      throw new SynclineError(408, "timeout", `${url} ended with ${pending} changes that no hub has acknowledged`);
    }
  }

  /** Deletes the object everywhere. */
  async delete(url: string): Promise<void> {
    await this.request({ type: "delete", url }, false);
  }

  /**
   * Gives the object other access rules: "owner", "open", "private", or a rule set. `ifEpoch`: only
   * while the object has that epoch; 0: whatever it has. Errors: 403, 400, 409 (`epoch`).
   */
  async setAccess(url: string, access: Json, { ifEpoch = 0, ...rest } = {}): Promise<void> {
    refuseUnknown(rest);
    await this.request({ type: "set_access", url, access, if_epoch: ifEpoch }, false);
  }

  /** Lets an identity read a private object, and tells it. */
  async invite(url: string, identity: string): Promise<void> {
    await this.request({ type: "invite", url, identity }, true);
  }

  /** Ends an identity's subscriptions and keeps it out until it is invited again. */
  async kick(url: string, identity: string, reason = ""): Promise<void> {
    await this.request({ type: "kick", url, identity, reason }, true);
  }

  /**
   * Offers the object to another owner, who has 24 h to take it over; "" takes the offer back.
   * `atOnce` asks nobody: for whoever may administer. The old owner stays among the invited, who
   * may read a private object, unless they `leave`. Errors: 403, 409 (`pending`, `epoch`).
   */
  async transfer(
    url: string,
    to: string,
    { atOnce = false, leave = false, ifEpoch = 0, ...rest } = {},
  ): Promise<void> {
    refuseUnknown(rest);
    await this.request({ type: "transfer", url, to, at_once: atOnce, leave, if_epoch: ifEpoch }, false);
  }

  /** Accepts the ownership that was offered. Errors: 403 where nothing is offered (any more). */
  async takeOver(url: string): Promise<void> {
    await this.request({ type: "take_over", url }, true);
  }

  /** Says no; whoever asked hears the reason, at once or when they are back. */
  async decline(url: string, what: Asked, reason = ""): Promise<void> {
    await this.request({ type: "decline", url, what, reason }, true);
  }

  /** Has a method carried out by the object's owner. Errors: 403, 503 (nobody handles it), 408, the method's. */
  async execute(url: string, method: string, parameters: Json = null): Promise<Json> {
    return expect(await this.request({ type: "execute", url, method, parameters }, false), "value").value;
  }

  /** Tells everybody else who follows an object that is followed here; nothing is stored. */
  async sendEvent(url: string, name: string, value: Json = null): Promise<void> {
    url = objectUrl(url);
    const channel = this.objects.get(url)?.channel ?? 0;
    if (channel === 0) throw new SynclineError(503, "unsubscribed", `${url} is not followed here now`);
    await this.request({ type: "event", channel, name, value, by: "" }, false);
  }

  /** The JSON value at a pointer ("" is the whole tree), without following the object. */
  async read(url: string, pointer = "", { root = "data", kind = "", ...rest }: ReadOptions = {}): Promise<Json> {
    refuseUnknown(rest);
    const answer = await this.request({ type: "read", url, root, kind, pointer }, true);
    return expect(answer, "value").value;
  }

  /** Facts about an object: owner, access, sequence, subscribers, sizes, roots. */
  async describe(url: string): Promise<Json> {
    return expect(await this.request({ type: "describe", url }, true), "value").value;
  }

  /** The objects this identity may read, in order of URL: all after `after`, or the first `limit` of them. */
  async list(glob = "**", { after = "", limit = Infinity, ...rest } = {}): Promise<Entry[]> {
    refuseUnknown(rest);
    const entries: Entry[] = [];
    while (entries.length < limit) {
      const page = Math.min(limit - entries.length, LIST_PAGE);
      const from = entries.at(-1)?.url ?? after;
      const answer = await this.request({ type: "list", glob, after: from, limit: page }, true);
      const more = expect(answer, "entries").entries;
      entries.push(...more);
      if (more.length < page) break;
    }
    return entries;
  }

  /** Changes an object without following it: all of the edits, or none. */
  async edit(url: string, ops: EditOp[], { root = "data", kind = "", ...rest }: ReadOptions = {}): Promise<void> {
    refuseUnknown(rest);
    await this.request({ type: "edit", url, root, kind, ops }, false);
  }

  /** Asks the hub for a sign of life; resolves to the milliseconds it took. Errors: 408, 503 without a connection. */
  ping(): Promise<number> {
    const nonce = this.nextNonce++;
    const start = Date.now();
    return new Promise((resolve, reject) => {
      const late = new SynclineError(408, "timeout", "no pong in time");
      const timer = after(this.timeout, () => this.ponged(nonce, late));
      this.pings.set(nonce, (error) => {
        clearTimeout(timer);
        if (error) reject(error);
        else resolve(Date.now() - start);
      });
      const sent = this.link.send({ type: "ping", request: 0, nonce });
      if (!sent) this.ponged(nonce, new SynclineError(503, "unavailable", "not connected"));
    });
  }

  /** Resolves when every local change of every object is acknowledged, or refused. */
  async flush(): Promise<void> {
    await Promise.all([...this.objects.values()].map((object) => object.flush()));
  }

  /** Ends everything; the objects stay readable. */
  close(): void {
    const error = new SynclineError(503, "unavailable", "the syncer was closed");
    for (const object of [...this.objects.values()]) object.end(error);
    for (const id of [...this.waiting.keys()]) this.settle(id, error);
    this.link.close();
  }

  // ---- Requests ----

  /** Until it is done or failed, or `timeout` is over. */
  private async allowed(work: Promise<void>): Promise<void> {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const late = new Promise<void>((resolve) => (timer = after(this.timeout, resolve)));
    await Promise.race([work.catch(() => {}), late]);
    clearTimeout(timer);
  }

  private request(body: Request, repeatable: boolean, patient = false): Promise<Message> {
    const id = this.nextRequest++;
    return new Promise((resolve, reject) => {
      if (this.state === "closed") {
        reject(new SynclineError(503, "unavailable", "the syncer is closed"));
        return;
      }
      if (this.refusal) {
        reject(this.refusal);
        return;
      }
      const message = { ...checked(body), request: id } as Message;
      const frame = encode(message);
      const start = { sent: false, repeated: false, timer: undefined };
      this.waiting.set(id, { message, frame, repeatable, patient, ...start, resolve, reject });
      this.countAsking(message, 1);
      this.allow(id, this.timeout);
      this.dispatch(id);
    });
  }

  private dispatch(id: number): void {
    const waiting = this.waiting.get(id);
    if (!waiting || waiting.sent || this.state !== "connected") return;
    try {
      waiting.sent = this.link.sendFrame(waiting.message.type, waiting.frame);
    } catch (error) {
      this.settle(id, error as SynclineError);
    }
  }

  /** Milliseconds that the answer may take from now on. */
  private allow(id: number, milliseconds: number): void {
    const waiting = this.waiting.get(id);
    if (!waiting || waiting.patient) return;
    clearTimeout(waiting.timer);
    const late = new SynclineError(408, "timeout", `no answer to ${waiting.message.type} in time`);
    waiting.timer = after(milliseconds, () => {
      // It may stand behind a large message on a slow line. A dead one is noticed by the connection.
      if (waiting.sent && this.link.busy) this.allow(id, milliseconds);
      else this.settle(id, late);
    });
  }

  private ponged(nonce: number, error: SynclineError | null): void {
    this.pings.get(nonce)?.(error);
    this.pings.delete(nonce);
  }

  private settle(id: number, answer: Message | SynclineError): void {
    const waiting = this.waiting.get(id);
    if (!waiting) return;
    this.waiting.delete(id);
    this.countAsking(waiting.message, -1);
    clearTimeout(waiting.timer);
    if (answer instanceof SynclineError) waiting.reject(answer);
    else waiting.resolve(answer);
  }

  // ---- Objects ----

  private track(object: DataObject): DataObject {
    this.objects.set(object.url, object);
    object.on("ended", () => {
      if (this.objects.get(object.url) === object) this.objects.delete(object.url);
    });
    return object;
  }

  /** The object, once it is created or subscribed. Its channel was opened when the answer came. */
  private open(object: DataObject, answer: Promise<Message>): Promise<DataObject> {
    const opened = async () => {
      try {
        await answer;
      } catch (error) {
        object.end(error as SynclineError);
      }
      if (object.ended) throw object.ended;
      return object;
    };
    const opening = opened().finally(() => this.opening.delete(object.url));
    this.opening.set(object.url, opening);
    return opening;
  }

  private async resubscribe(object: DataObject): Promise<void> {
    // Without a connection welcomed() does it.
    if (object.ended || this.state !== "connected" || this.isAsking(object.url, "create", "subscribe")) return;
    try {
      await this.request({ type: "subscribe", ...object.request() }, false);
    } catch (error) {
      if (!passes(error as SynclineError)) object.end(error as SynclineError);
      else setTimeout(() => object.channel === 0 && void this.resubscribe(object), RESUBSCRIBE_PAUSE);
    }
  }

  private isAsking(url: string, ...types: MessageName[]): boolean {
    return types.some((type) => this.asking.has(`${type} ${url}`));
  }

  private countAsking(message: Message, more: 1 | -1): void {
    if (!("url" in message)) return;
    const what = `${message.type} ${message.url}`;
    const count = (this.asking.get(what) ?? 0) + more;
    if (count === 0) this.asking.delete(what);
    else this.asking.set(what, count);
  }

  // ---- What the connection says ----

  private stateChanged(state: ConnectionState, error: SynclineError | null): void {
    this.refusal = state === "refused" ? error : null;
    if (state !== "connected") {
      const lost = error ?? new SynclineError(503, "unavailable", "the connection was lost");
      for (const [id, waiting] of [...this.waiting]) {
        if (!waiting.sent && state !== "refused") continue;
        if (waiting.repeatable && state !== "refused") {
          waiting.sent = false;
          waiting.repeated = true;
        } else {
          this.settle(id, lost);
        }
      }
      for (const nonce of [...this.pings.keys()]) this.ponged(nonce, lost);
      for (const object of this.objects.values()) object.disconnected();
    }
    this.emit("state", { state, error });
  }

  private welcomed(welcome: MessageOf<"welcome">): void {
    this.identityNow = welcome.identity || this.identityNow;
    for (const id of [...this.waiting.keys()]) this.dispatch(id);
    for (const object of this.objects.values()) void this.resubscribe(object);
  }

  private received(message: Message | UnknownMessage): void {
    if (message.type === "unknown") return;
    if (message.type === "provisional") {
      this.allow(message.request, PROLONGED);
      return;
    }
    if (message.request !== 0) this.answered(message);
    else if (message.type === "pong") this.ponged(message.nonce, null);
    else if (message.type === "invitation") {
      const { url, from, schema, summary } = message;
      this.emit("invitation", { url, from, schema, summary });
    } else if (message.type === "offer") {
      this.emit("offer", { url: message.url, from: message.from, until: new Date(message.until_ms) });
    } else if (message.type === "declined") {
      const { url, by, reason } = message;
      if (!this.emit("declined", { url, what: message.what as Asked, by, reason })) return;
      // Otherwise it is told again at the next connection.
      this.request({ type: "heard", url, what: message.what, by }, true).catch(() => {});
    } else if ("channel" in message) this.wire.channels.get(message.channel)?.received(message);
  }

  private answered(message: Message): void {
    const waiting = this.waiting.get(message.request);
    if (!waiting) {
      // Nobody waits for it any more: a channel it opens is closed again.
      if (message.type === "subscribed" || message.type === "created") {
        this.link.send({ type: "unsubscribe", request: 0, channel: message.channel });
      }
      return;
    }
    if (message.type === "refused") {
      if (waiting.patient && passes(message)) {
        waiting.sent = false;
        setTimeout(() => this.dispatch(message.request), RESUBSCRIBE_PAUSE);
        return;
      }
      const { code, reason, message: words, rule } = message;
      this.settle(message.request, new SynclineError(code, reason, words, rule));
      return;
    }
    this.settle(message.request, message);
    // Who waits for the answer runs after this: the object is open by then.
    const asked = waiting.message;
    const object = "url" in asked ? this.objects.get(asked.url) : undefined;
    const opens = message.type === "created" || message.type === "subscribed";
    if (opens && !object) {
      // It was given up meanwhile.
      this.link.send({ type: "unsubscribe", request: 0, channel: message.channel });
    }
    if (message.type === "created") object?.created(message, waiting.repeated);
    // Others may have written since it was created.
    if (object && message.type === "created" && waiting.repeated) void this.resubscribe(object);
    if (message.type === "subscribed") object?.subscribed(message);
    if (message.type === "done") object?.done(asked);
  }

  private traceOf(object: DataObject, from: Trace["from"], to: Trace["to"], message: string): void {
    this.wire.trace({ from, to, message, url: object.url, by: this.identityNow });
  }
}

/** Entries that the hub gives in one answer, at most. */
const LIST_PAGE = 1000;

/** Milliseconds for an answer that somebody else has to give, who has 30 s. */
const PROLONGED = 40_000;

/** Milliseconds until an object is asked for again that the hub could not open. */
const RESUBSCRIBE_PAUSE = 1000;

/** Whether the hub may say otherwise soon. */
function passes({ code }: { code: number }): boolean {
  return code === 408 || code === 429 || code >= 500;
}

/** A timer that may be set to Infinity. One of 2^31 ms would be over at once. */
function after(milliseconds: number, then: () => void): ReturnType<typeof setTimeout> | undefined {
  return milliseconds < 2 ** 31 ? setTimeout(then, milliseconds) : undefined;
}

/** Until the hub has also what is written meanwhile. */
async function flushAll(object: DataObject): Promise<void> {
  do await object.flush();
  while (object.pending > 0);
}

/** What is asked, of a URL in its canonical form. Throws 400 where something is not given. */
function checked(body: Request): Request {
  const whole = "url" in body ? { ...body, url: objectUrl(body.url) } : body;
  for (const [name, value] of Object.entries(whole)) {
    if (value === undefined) throw new SynclineError(400, "malformed", `${body.type} needs ${name}`);
  }
  return whole;
}

function expect<N extends MessageName>(answer: Message, type: N): MessageOf<N> {
  if (answer.type === type) return answer as MessageOf<N>;
  throw new SynclineError(500, "internal", `the hub answered ${answer.type} where ${type} was due`);
}

/** The WebSocket URL of a hub: `/sync` where no path is given, http(s) read as ws(s). */
function endpoint(text: string): string {
  let url: URL;
  try {
    url = new URL(text.replace(/^http/, "ws"));
  } catch {
    throw new SynclineError(400, "malformed", `"${text}" is no URL of a hub, as ws://127.0.0.1:4455`);
  }
  if (url.pathname === "/" || url.pathname === "") url.pathname = "/sync";
  return url.href;
}

function randomWord(): string {
  const bytes = globalThis.crypto?.getRandomValues(new Uint8Array(16));
  if (!bytes) return Array.from({ length: 4 }, () => Math.random().toString(36).slice(2)).join("");
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
}
