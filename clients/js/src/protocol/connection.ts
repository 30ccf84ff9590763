// One WebSocket after the other to the same hub: connects, says hello, reconnects with growing,
// jittered pauses, and notices a silent hub. It knows frames and hello; requests and objects are
// syncer.ts's.
import { monotonicNow } from "../base/clock.js";
import { errorFrom, logError, malformed, reportUncaught, SynclineError, undisturbed } from "../base/error.js";
import { RELEASE } from "../base/release.js";
import { decode, encode, SUBPROTOCOL, VERSION } from "./codec.js";
import type { Message, MessageOf, UnknownMessage } from "./codec.js";
import { ANONYMOUS } from "./rules.js";

/** The part of the WebSocket interface that is used: a browser's, Node's, or that of `ws`. */
export interface WebSocketLike {
  binaryType: string;
  readonly readyState: number;
  /** React Native has none. */
  readonly bufferedAmount?: number;
  onopen: ((event: any) => void) | null;
  onmessage: ((event: any) => void) | null;
  onclose: ((event: any) => void) | null;
  onerror: ((event: any) => void) | null;
  send(data: any): void;
  close(code?: number, reason?: string): void;
}
export type WebSocketConstructor = new (url: string, protocols?: string | string[]) => WebSocketLike;

export type ConnectionState =
  /** No connection; the next attempt is planned. */
  | "disconnected"
  /** An attempt is under way. */
  | "connecting"
  | "connected"
  /** The hub does not want this client. Further attempts are made only after a 401, with a token function. */
  | "refused"
  /** Ended by close(). */
  | "closed";

export interface ConnectionOptions {
  url: string;
  identity: string;
  token: string | (() => string | Promise<string>);
  appVersion: number;
  /** The class, or why no connection can be made in this environment. */
  WebSocket: WebSocketConstructor | string;
}

/** Milliseconds. The pause before attempt n is drawn from half to all of first * 2^n. */
const RETRY_FIRST = 250;
const RETRY_MAX = 15_000;
/** A connection that lasted so long was a good one: the next pauses begin small again. */
const HEALTHY = 15_000;
/** The hub has this long to answer hello. */
const HELLO_TIMEOUT = 10_000;
/** After this much silence the hub is asked for a sign of life; after as much again it is given up. */
const SILENCE = 15_000;
/** After `reconnect`, a connection or an attempt that is silent for this long is replaced. */
const PROBE_SILENCE = 5000;
/** Bytes a millisecond: a line that is slower is taken for one that is dead. */
const SLOWEST = 16;
/** Bytes behind which a ping goes: its answer says when a slow line has carried them. */
const PING_BEHIND = 16 * 1024;
/** A new token is shown this long before the old one ends, or at half of its time, if that is later. */
const TOKEN_AHEAD = 30_000;
/** A token that lasts longer is renewed after a day: timers hold no more than 24 days. */
const TOKEN_MAX = 24 * 60 * 60 * 1000;

/** Requests wait this long for the token that `reconnect` has asked for. Then they go with the old one. */
const RENEWAL_WAIT = 10_000;

/** Requests wait while a token function is asked this many times. Then they fail with the hub's 401. */
const TOKEN_TRIES = 3;

/** The id of every connection's first request, and of its repetitions. */
const HELLO = 1;

const OPEN = 1;

function joined(parts: Uint8Array[]): Uint8Array {
  const whole = new Uint8Array(parts.reduce((bytes, part) => bytes + part.length, 0));
  let at = 0;
  for (const part of parts) {
    whole.set(part, at);
    at += part.length;
  }
  return whole;
}

/**
 * `url` with a slash after its path, if the path may be a proxy's prefix: a proxy that serves the hub
 * below `/prefix/` redirects `/prefix`, and WebSockets follow no redirects.
 */
function withSlash(url: string): string | null {
  const [, base, rest] = /^(wss?:\/\/[^/?#]+\/[^?#]*[^/?#])([?#].*)?$/.exec(url) ?? [];
  return base && !base.endsWith("/sync") ? `${base}/${rest ?? ""}` : null;
}

/**
 * Who hears what happens on a connection.
 * @shortKeys
 */
export interface ConnectionHandlers {
  /** The state changed; `error` says why, where something went wrong. */
  state(state: ConnectionState, error: SynclineError | null): void;
  /** The hub said welcome; comes before the state "connected". */
  welcome(welcome: MessageOf<"welcome">): void;
  message(message: Message | UnknownMessage): void;
  /** `renewal` has ended, and the connection goes on. */
  renewed(): void;
  /** Whether a request would fail if the connection ended now. */
  hasUnrepeatable(): boolean;
}

export class Connection {
  /** Whether the hub gives the entries of lists their stamps. */
  hasStamps = true;
  /** Set while requests wait for the hub's answer to the token that `reconnect` has asked for. */
  renewal: ReturnType<typeof setTimeout> | undefined;

  private socket: WebSocketLike | null = null;
  private attempts = 0;
  /** The tokens that the hub has rejected since its last welcome. */
  private badTokens = 0;
  private timer: ReturnType<typeof setTimeout> | undefined;
  private tokenTimer: ReturnType<typeof setTimeout> | undefined;
  /** Runs from `reconnect` until the next frame arrives. */
  private probe: ReturnType<typeof setTimeout> | undefined;
  private heardAt = 0;
  private asked = false;
  private session = "";
  /** The token of the last hello. */
  private shown = "";
  /** Whether `reconnect` was called after the last request for a token. */
  private wantsToken = false;
  /** What the last hello waits for. Null once the hub has answered it. */
  private greeting: "token" | "answer" | null = null;
  private mayOwn = false;
  private current: ConnectionState = "disconnected";
  private planned = 0;
  private connectedAt = 0;
  private bytesMax = Infinity;
  /** Of a message that is not whole yet. */
  private arriving: Uint8Array[] = [];
  /** When all that was sent has left, if the line is no slower than SLOWEST. */
  private leftBy = 0;
  /** Pings without an answer, and when the first of them left. */
  private pings = 0;
  private pingedAt = 0;
  /** Bytes of messages since then, there and back. */
  private carried = 0;

  constructor(
    private readonly options: ConnectionOptions,
    private readonly handlers: ConnectionHandlers,
  ) {}

  get state(): ConnectionState {
    return this.current;
  }
  /** When the next attempt is made (Date.now() scale); 0 where none is planned. */
  get retryAt(): number {
    return this.planned;
  }

  /** Bytes of the longest message that the hub takes, as it said last. Past it, it ends the connection. */
  get messageBytesMax(): number {
    return this.bytesMax;
  }

  get url(): string {
    return this.options.url;
  }
  /** The token of the last hello, or else of the URL. */
  get token(): string {
    return this.shown || (new URL(this.options.url).searchParams.get("token") ?? "");
  }
  get hasToken(): boolean {
    return !!this.token;
  }
  /** Whether the session's token may grant more than `writer` on something. */
  get privileged(): boolean {
    return this.mayOwn;
  }

  /** Whether answers may be late: a large message is on its way, or what came since a ping was not its answer. */
  get busy(): boolean {
    const behind = this.pings > 0 && this.heardAt >= this.pingedAt;
    return behind || this.arriving.length > 0 || monotonicNow() < this.leftBy;
  }

  /** Connects now, whatever pause was planned. */
  open(): void {
    if (this.current === "disconnected" || this.current === "refused") this.connect();
  }

  /**
   * As `open`. It replaces a connection or an attempt that stays silent. On a live connection, it shows the hub a
   * new token. The hub ends the connection if that has other rights.
   */
  reconnect(): void {
    this.wantsToken = typeof this.options.token === "function";
    if (!this.socket) return this.open();
    this.attempts = 0;
    if (!this.probe) {
      if (this.ready) this.ping();
      this.awaitFrame();
    }
    this.renewIfWanted();
  }

  /** Starts the probe. Its time counts from when all that was sent so far should have left. */
  private awaitFrame(wait = PROBE_SILENCE + Math.max(this.leftBy - monotonicNow(), 0)): void {
    const buffered = (): number => this.socket!.bufferedAmount ?? 0;
    const before = buffered();
    clearTimeout(this.probe);
    this.probe = setTimeout(() => {
      const isSending = buffered() > 0 && buffered() < before;
      const isKept = this.current === "connecting" ? this.greeting === "token" : isSending || this.handlers.hasUnrepeatable();
      if (isKept) return this.awaitFrame(PROBE_SILENCE);
      this.lost("the hub has gone silent");
      this.open();
    }, wait);
  }

  private endProbe(): void {
    clearTimeout(this.probe);
    this.probe = undefined;
  }

  private renewIfWanted(): void {
    if (!this.wantsToken || !this.ready) return;
    this.attempts = 0;
    this.renewal ??= setTimeout(() => {
      this.greeting = null;
      this.endRenewal();
      this.renewIfWanted();
    }, RENEWAL_WAIT);
    this.renew(this.socket!);
  }

  /** One hello runs at a time. The calls of `reconnect` meanwhile share the next. */
  private renew(socket: WebSocketLike): void {
    if (!this.greeting) this.hello(socket).catch((error: unknown) => this.socket === socket && this.greeted(error));
  }

  /** A hello on a live connection has ended. */
  private greeted(error?: unknown): void {
    this.greeting = null;
    if (error && this.renewal) logError(error);
    if (this.wantsToken) this.renewIfWanted();
    else this.endRenewal();
  }

  private endRenewal(): void {
    if (!this.renewal) return;
    clearTimeout(this.renewal);
    this.renewal = undefined;
    this.handlers.renewed();
  }

  close(): void {
    this.drop("done");
    this.enter("closed", null);
  }

  /** Sends, where there is a connection; says whether. Throws 413 where the hub would end it for that. */
  send(message: Message): boolean {
    return this.ready && this.sendFrame(message.type, encode(message));
  }

  /** The same, of a message that is encoded already. */
  sendFrame(type: string, frame: Uint8Array): boolean {
    if (!this.ready) return false;
    if (frame.length > this.bytesMax) {
      const words = `${type} has ${frame.length} bytes: the hub takes ${this.bytesMax} at once`;
      throw new SynclineError(413, "too_large", words);
    }
    const socket = this.socket!;
    socket.send(frame);
    const now = monotonicNow();
    const buffered = socket.bufferedAmount ?? Math.max(this.leftBy - now, 0) * SLOWEST + frame.length;
    this.leftBy = Math.max(this.leftBy, now + buffered / SLOWEST);
    this.count(frame.length);
    return true;
  }

  private ping(): boolean {
    if (this.pings++ === 0) this.pingedAt = monotonicNow();
    this.carried = 0;
    return this.send({ type: "ping", request: 0, nonce: 0 });
  }

  private count(bytes: number): void {
    this.carried += bytes;
    if (this.ready && this.pings === 0 && this.carried >= PING_BEHIND) this.ping();
  }

  private get ready(): boolean {
    return this.current === "connected" && this.socket?.readyState === OPEN;
  }

  /** Ends a back-off. If this attempt fails, or one that is under way, the pauses begin small again. */
  private readonly networkReturned = (): void => {
    this.attempts = 0;
    if (this.planned !== 0) this.open();
  };

  private connect(): void {
    globalThis.addEventListener?.("online", this.networkReturned);
    this.plan(HELLO_TIMEOUT, () => this.lost("the hub did not answer in time"));
    this.enter("connecting", null);
    if (this.current !== "connecting") return; // whoever heard it closed the connection
    this.dial(this.options.url);
  }

  private dial(url: string): void {
    const { WebSocket } = this.options;
    if (typeof WebSocket === "string") return this.refuse(malformed(WebSocket));
    let socket: WebSocketLike;
    try {
      socket = new WebSocket(url, SUBPROTOCOL);
    } catch (error) {
      this.refuse(malformed(String(error)));
      return;
    }
    socket.binaryType = "arraybuffer";
    this.socket = socket;
    const mine = (handler: (event: any) => void) => (event: any) => {
      if (this.socket === socket) handler(event);
    };
    let fallback = withSlash(url);
    socket.onopen = mine(() => {
      fallback = null;
      this.hello(socket).catch(mine((error) => this.lost(`no token: ${String(error)}`)));
    });
    socket.onmessage = mine((event) => this.frame(event.data));
    socket.onerror = () => {}; // a close event follows
    socket.onclose = mine((event) => {
      if (fallback) return this.dial(fallback);
      const said = `${event.code}${event.reason ? ` ${event.reason}` : ""}`;
      // A token that let this client in has ended: whoever fetches tokens comes back with the next.
      const renewed = this.current === "connected" && typeof this.options.token === "function";
      if (event.code === 4401 && !renewed) this.refuse(new SynclineError(401, "unauthenticated", said));
      else this.lost(`the connection ended (${said})`);
    });
  }

  private async hello(socket: WebSocketLike): Promise<void> {
    const { token, identity, appVersion } = this.options;
    this.wantsToken = false;
    this.greeting = "token";
    const word = typeof token === "function" ? await token() : token;
    if (this.socket !== socket) return;
    this.shown = word;
    this.greeting = "answer";
    if (this.probe && !this.ready) this.awaitFrame();
    const { session } = this;
    const features = ["pieces", "partial", "warnings", "read_paths", "lost_grants", "stamps", `app_version=${appVersion}`, `release=${RELEASE}`];
    socket.send(encode({ type: "hello", request: HELLO, version: VERSION, token: word, identity, session, features }));
  }

  /** Shows the hub another token before the one in use ends. Without one the hub ends the connection. */
  private watchToken({ limits, identity }: MessageOf<"welcome">): void {
    clearTimeout(this.tokenTimer);
    const socket = this.socket;
    const left = (limits as { token_ms?: number } | null)?.token_ms;
    const { token } = this;
    // One that a proxy added shows only by its end, or by whom it names.
    this.mayOwn = token ? grantsMore(token) : left !== undefined || identity !== (this.options.identity || ANONYMOUS);
    // The hub's configuration may add to the token's grants.
    this.mayOwn ||= (limits as { grants?: Grant[] } | null)?.grants?.some(exceedsWriter) ?? false;
    if (!socket || typeof this.options.token !== "function" || typeof left !== "number") return;
    const whole = Math.min(Math.max(left, 0), TOKEN_MAX);
    this.tokenTimer = setTimeout(() => this.renew(socket), Math.max(whole / 2, whole - TOKEN_AHEAD));
  }

  private frame(data: ArrayBuffer | string): void {
    this.heardAt = monotonicNow();
    this.endProbe();
    let message: Message | UnknownMessage;
    try {
      if (typeof data === "string") throw new TypeError("a text frame");
      this.count(data.byteLength);
      message = decode(new Uint8Array(data));
      if (message.type === "piece") {
        this.arriving.push(message.bytes);
        if (!message.last) return;
        message = decode(joined(this.arriving.splice(0)));
      }
    } catch (error) {
      reportUncaught(error);
      this.lost("the hub sent a frame that is not one");
      return;
    }
    if (message.type === "subscribed_to_part") message = { ...message, type: "subscribed" };
    if (message.type === "pong" && message.nonce === 0 && --this.pings === 0) {
      this.leftBy = 0; // what was sent before the ping has arrived
      this.count(0);
    }
    this.asked = false;
    if (this.current === "connecting") this.answered(message);
    else if (message.type === "ping") this.send({ ...message, type: "pong" });
    else if (message.type === "welcome") {
      this.watchToken(message);
      this.greeted();
    } else if (message.type === "refused" && message.request === HELLO) this.greeted(errorFrom(message));
    else undisturbed(() => this.handlers.message(message));
  }

  /** The hub's answer to hello. */
  private answered(message: Message | UnknownMessage): void {
    if (message.type === "welcome" && !message.features.includes("moves")) {
      this.refuse(new SynclineError(400, "version", "the hub is too old for this client: upgrade the hub"));
    } else if (message.type === "welcome") {
      this.connectedAt = monotonicNow();
      this.session = message.session;
      this.hasStamps = message.features.includes("stamps");
      const { message_bytes } = (message.limits ?? {}) as { message_bytes?: unknown };
      if (typeof message_bytes === "number") this.bytesMax = message_bytes;
      this.listen();
      this.watchToken(message);
      this.current = "connected";
      this.greeting = null;
      this.renewIfWanted();
      this.handlers.welcome(message);
      if (this.current !== "connected") return; // the handler has refused it
      this.badTokens = 0;
      this.handlers.state("connected", null);
    } else if (message.type === "refused") {
      const error = errorFrom(message);
      if (error.code === 429 || error.code >= 500) this.lost(error.message);
      else this.refuse(error);
    } else {
      this.lost(`${message.type} instead of welcome`);
    }
  }

  /** Watches for silence. */
  private listen(): void {
    this.plan(SILENCE, () => {
      // Counted from the question, not from the last frame: timers of hidden tabs run late.
      if (this.asked && monotonicNow() >= this.leftBy) {
        this.lost("the hub has gone silent");
        return;
      }
      if (monotonicNow() - this.heardAt >= SILENCE) {
        this.asked = this.ping();
      } else if (this.pings > 0) {
        this.ping(); // while it sends, the hub hears nothing else from us
      }
      this.listen();
    });
  }

  private lost(why: string, error = new SynclineError(503, "unavailable", why), state: ConnectionState = "disconnected"): void {
    this.drop();
    // A welcome alone says little: what ended the last connection may end this one.
    if (this.current === "connected" && monotonicNow() - this.connectedAt >= HEALTHY) this.attempts = 0;
    const pause = Math.min(RETRY_MAX, RETRY_FIRST * 2 ** Math.min(this.attempts++, 10));
    const wait = pause * (0.5 + Math.random() / 2);
    this.plan(wait, () => this.connect());
    this.planned = Date.now() + wait;
    this.enter(state, error);
  }

  /** Ends the connection because of `error`. A token function may have a better token later. */
  refuse(error: SynclineError): void {
    if (error.code === 401 && typeof this.options.token === "function") {
      return this.lost(error.message, error, ++this.badTokens < TOKEN_TRIES ? "disconnected" : "refused");
    }
    this.drop();
    this.planned = 0;
    this.enter("refused", error);
  }

  private drop(reason = ""): void {
    clearTimeout(this.timer);
    clearTimeout(this.tokenTimer);
    clearTimeout(this.renewal);
    this.renewal = undefined;
    this.greeting = null;
    this.endProbe();
    this.arriving = [];
    this.leftBy = this.pings = this.carried = 0;
    const socket = this.socket;
    this.socket = null;
    if (!socket) return;
    try {
      socket.close(1000, reason);
    } catch {
      // Some implementations throw while connecting; there is nothing to close then.
    }
  }

  private plan(ms: number, then: () => void): void {
    clearTimeout(this.timer);
    this.planned = 0;
    this.timer = setTimeout(then, ms);
  }

  private enter(state: ConnectionState, error: SynclineError | null): void {
    if (this.current === "closed") return;
    if (state === "closed") this.planned = 0;
    const isFinal = state === "closed" || (state === "refused" && this.planned === 0);
    if (isFinal) globalThis.removeEventListener?.("online", this.networkReturned);
    this.current = state;
    this.handlers.state(state, error);
  }
}

interface Grant {
  role: string;
}

function exceedsWriter({ role }: Grant): boolean {
  return role !== "reader" && role !== "writer";
}

/** Whether a token grants more than `writer` on something, or cannot be read. */
function grantsMore(token: string): boolean {
  try {
    const claims = JSON.parse(atob(token.split(".")[1]!.replaceAll("-", "+").replaceAll("_", "/")));
    return claims.syncline.grants.some(exceedsWriter);
  } catch {
    return true;
  }
}
