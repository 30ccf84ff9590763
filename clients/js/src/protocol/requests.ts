// The requests that wait for an answer from the hub. Each ends with its answer or a SynclineError.
import { objectUrl } from "../base/address.js";
import { monotonicNow } from "../base/clock.js";
import { closedError, malformed, SynclineError } from "../base/error.js";
import { encode, withRequest } from "./codec.js";
import type { Json, Message, MessageName, MessageOf } from "./codec.js";
import type { Connection } from "./connection.js";
import type { Description } from "./description.js";

/** Milliseconds for an answer that another client has to give. That client has 30 s. */
const PROLONGED = 40_000;
/** Milliseconds until a request is repeated that the hub could not process. */
export const RETRY_PAUSE = 1000;

/** The requests with which a copy gets its channel. It makes them again on each connection. */
const ATTACHING: MessageName[] = ["create", "subscribe", "partial_subscribe", "id_map"];
/** The requests whose effect ends with their connection. */
const PER_CONNECTION: MessageName[] = [...ATTACHING, "unsubscribe", "watch_query"];

export type Request = { [N in MessageName]: Omit<MessageOf<N>, "request"> }[MessageName];

/**
 * Null if a request need not wait. Otherwise it resolves when the request may be sent, or to true if the
 * request is done without the hub. A rejection is the request's error.
 */
export type Ahead = Promise<boolean> | null;

/** @shortKeys */
export interface RequestHandlers {
  /** Gets the URL of a request that the hub has rejected because of a kick. */
  kicked(url: string): void;
  ahead(url: string, deletes: boolean): Ahead;
}

/** @shortKeys */
export interface RequestOptions {
  /** It does not wait for the creation of its object. */
  overtakes?: boolean;
  /** It may be sent again on a new connection, because the hub carries it out at most once. */
  repeatable?: boolean;
  /** It has no timeout, and is repeated after a transient error. */
  patient?: boolean;
  /** How an error says that the hub may have carried it out: in its message, or also by the reason "unknown_outcome". */
  unknownOutcome?: "message" | "reason";
  /** Called with the answer before any later message is handled. `repeated`: it was sent more than once. */
  answered?(answer: Message, repeated: boolean): void;
}

/** @shortKeys */
interface Waiting extends RequestOptions {
  message: Message;
  frame: Uint8Array;
  /** The ID under which it was last sent, if a later request had overtaken it. */
  alias?: number;
  /** Whether it waits for the creation of its object. */
  isHeld: boolean;
  sent: boolean;
  repeated: boolean;
  /** When its timeout ends, without extensions. */
  deadline: number;
  timer?: ReturnType<typeof setTimeout> | undefined;
  resolve(answer: Message): void;
  reject(error: SynclineError): void;
}

export class Requests {
  private readonly waiting = new Map<number, Waiting>();
  /** The number of waiting requests, by type and URL. */
  private readonly counts = new Map<string, number>();
  /** By URL: resolves when none of the requests so far is held any more. */
  private readonly holds = new Map<string, Promise<unknown>>();
  private readonly pings = new Map<number, (error: SynclineError | null) => void>();
  /** Sends the pings that wait for the first connection attempt. Null once that has ended. */
  private earlyPings: (() => void)[] | null = [];
  /** Request 1 of every connection is its hello. */
  private nextId = 2;
  /** The hub needs the IDs of a connection to rise. */
  private lastSentId = 0;
  /** The IDs of the waiting requests that have an alias, by alias. */
  private readonly aliases = new Map<number, number>();
  private nextNonce = 1;
  /** Why the hub has rejected this client, or null. */
  private refusal: SynclineError | null = null;
  /** Set before the first request. */
  handlers!: RequestHandlers;

  constructor(
    private readonly link: Connection,
    readonly timeout: number,
  ) {}

  /** Resolves to the value in the answer. */
  async value(body: Request, options?: RequestOptions): Promise<Json> {
    return expect(await this.send(body, options), "value").value;
  }

  describe(url: string, options: RequestOptions): Promise<Description> {
    return this.value({ type: "describe", url }, options) as Promise<Description>;
  }

  /** Sends a request now, or when there is a connection. */
  send(body: Request, options: RequestOptions = {}): Promise<Message> {
    const id = this.nextId++;
    return new Promise((resolve, reject) => {
      if (this.link.state === "closed") throw closedError();
      if (this.refusal) throw this.refusal;
      const message = { ...checked(body), request: id } as Message;
      this.waiting.set(id, {
        ...options,
        message,
        frame: encode(message),
        isHeld: false,
        sent: false,
        repeated: false,
        deadline: options.patient ? Infinity : monotonicNow() + this.timeout,
        resolve,
        reject,
      });
      this.count(message, 1);
      this.allow(id, this.timeout);
      if ("url" in message && !options.overtakes && !ATTACHING.includes(message.type))
        this.hold(id, message.url);
      this.dispatch(id);
    });
  }

  /** Resolves when the requests that are held for `url` now have gone on. */
  heldFor(url: string): Promise<unknown> | undefined {
    return this.holds.get(url);
  }

  /** Resolves to the round-trip time in milliseconds. It waits for the first connection attempt, and for no later one. */
  ping(): Promise<number> {
    const nonce = this.nextNonce++;
    let start = 0;
    return new Promise((resolve, reject) => {
      const timer = after(this.timeout, () => this.ponged(nonce, timedOut("ping", this.timeout)));
      this.pings.set(nonce, (error) => {
        clearTimeout(timer);
        if (error) reject(error);
        else resolve(monotonicNow() - start);
      });
      const send = (): void => {
        start = monotonicNow();
        if (!this.link.send({ type: "ping", request: 0, nonce }))
          this.ponged(nonce, new SynclineError(503, "unavailable", "not connected to the hub"));
      };
      if (this.earlyPings) this.earlyPings.push(send);
      else send();
    });
  }

  /** Whether a request of one of these types is waiting for `url`. */
  isWaiting(url: string, ...types: MessageName[]): boolean {
    return types.some((type) => this.counts.has(`${type} ${url}`));
  }

  /** Whether the end of the connection would fail a call of the program. */
  get hasUnrepeatable(): boolean {
    return [...this.waiting.values()].some(
      ({ sent, repeatable, message }) =>
        sent && !repeatable && !PER_CONNECTION.includes(message.type),
    );
  }

  /** The requests that have no answer yet. */
  get unanswered(): Message[] {
    return Array.from(this.waiting.values(), ({ message }) => message);
  }

  connected(): void {
    this.refusal = null;
    for (const id of [...this.waiting.keys()]) this.dispatch(id);
    this.sendEarlyPings();
  }

  /** Fails the requests that cannot wait for the next connection. `refused`: there will be none. */
  disconnected(error: SynclineError, refused: boolean): void {
    this.refusal = refused ? error : null;
    this.lastSentId = 0;
    for (const [id, waiting] of [...this.waiting]) {
      if (refused || (waiting.sent && !waiting.repeatable)) this.settle(id, error);
      // Each connection extends the timeout while the answer arrives, but none may last long enough.
      else if (waiting.sent && waiting.repeated && monotonicNow() >= waiting.deadline)
        this.settle(id, timedOut(waiting.message.type, this.timeout));
      else if (waiting.sent) Object.assign(waiting, { sent: false, repeated: true });
    }
    if (this.link.state !== "connecting") this.sendEarlyPings();
    for (const nonce of [...this.pings.keys()]) this.ponged(nonce, error);
  }

  /** `except` spares no patient request, since that subscribes with a document that may have edits. */
  failAll(error: SynclineError, except: MessageName[] = []): void {
    for (const [id, { message, patient }] of [...this.waiting])
      if (patient || !except.includes(message.type)) this.settle(id, error);
  }

  ponged(nonce: number, error: SynclineError | null = null): void {
    this.pings.get(nonce)?.(error);
    this.pings.delete(nonce);
  }

  /** Handles a message that carries a request ID. */
  received(message: Message): void {
    const id = this.aliases.get(message.request) ?? message.request;
    const waiting = this.waiting.get(id);
    if (message.type === "provisional") {
      this.allow(id, PROLONGED);
    } else if (!waiting) {
      this.closeChannelOf(message);
    } else if (message.type !== "refused") {
      this.settle(id, message);
      waiting.answered?.(message, waiting.repeated);
    } else if (waiting.patient && isTransient(message)) {
      waiting.sent = false;
      setTimeout(() => this.dispatch(id), RETRY_PAUSE);
    } else {
      if (
        (message.code !== 408 && message.code < 500) ||
        /^(upgrading|memory)$/.test(message.reason)
      )
        delete waiting.unknownOutcome;
      if (message.reason === "kicked" && "url" in waiting.message)
        this.handlers.kicked(waiting.message.url);
      const text =
        message.reason === "unknown_message"
          ? "the hub does not know this request: upgrade the hub"
          : message.message;
      this.settle(id, new SynclineError(message.code, message.reason, text, message.rule));
    }
  }

  /** Closes the channel that an answer opened, because it is no longer wanted. */
  closeChannelOf(answer: Message): void {
    if (answer.type === "subscribed" || answer.type === "created")
      this.link.send({ type: "unsubscribe", request: 0, channel: answer.channel });
  }

  /** Without a connection they fail with 503, as any ping does. */
  private sendEarlyPings(): void {
    const sends = this.earlyPings ?? [];
    this.earlyPings = null;
    for (const send of sends) send();
  }

  /** Keeps a request behind its object's creation, and behind the earlier requests that wait for that. */
  private hold(id: number, url: string): void {
    const waiting = this.waiting.get(id)!;
    const earlier = this.holds.get(url);
    const ahead = this.handlers.ahead(url, waiting.message.type === "delete");
    if (!ahead && !earlier) return;
    waiting.isHeld = true;
    const hold: Promise<unknown> = Promise.allSettled([ahead, earlier]).then(([outcome]) => {
      if (this.holds.get(url) === hold) this.holds.delete(url);
      waiting.isHeld = false;
      if (outcome.status === "rejected") this.settle(id, outcome.reason as SynclineError);
      else if (outcome.value) this.settle(id, { type: "done", request: id });
      else this.dispatch(id);
    });
    this.holds.set(url, hold);
  }

  private dispatch(id: number): void {
    const waiting = this.waiting.get(id);
    if (!waiting || waiting.isHeld || waiting.sent || this.link.state !== "connected") return;
    // The others belong to this connection, which the hub may be about to end.
    if (this.link.renewal && !("channel" in waiting.message) && waiting.message.type !== "file")
      return;
    let { frame } = waiting;
    if (id > this.lastSentId) this.lastSentId = id;
    else {
      this.aliases.delete(waiting.alias ?? 0);
      this.aliases.set((waiting.alias = this.lastSentId = this.nextId++), id);
      frame = withRequest(frame, waiting.alias);
    }
    try {
      waiting.sent = this.link.sendFrame(waiting.message.type, frame);
    } catch (error) {
      this.settle(id, error as SynclineError);
    }
  }

  /** Gives the answer this many milliseconds from now. */
  private allow(id: number, milliseconds: number): void {
    const waiting = this.waiting.get(id);
    if (!waiting || waiting.patient) return;
    clearTimeout(waiting.timer);
    waiting.timer = after(milliseconds, () => {
      // The answer may be behind a large message on a slow connection. Connection notices a dead one.
      if (waiting.sent && this.link.busy) this.allow(id, milliseconds);
      else this.settle(id, timedOut(waiting.message.type, milliseconds));
    });
  }

  private settle(id: number, answer: Message | SynclineError): void {
    const waiting = this.waiting.get(id);
    if (!waiting) return;
    this.waiting.delete(id);
    this.aliases.delete(waiting.alias ?? 0);
    this.count(waiting.message, -1);
    clearTimeout(waiting.timer);
    if (answer instanceof SynclineError)
      waiting.reject(
        waiting.sent && waiting.unknownOutcome
          ? unknownOutcome(answer, waiting.unknownOutcome)
          : answer,
      );
    else waiting.resolve(answer);
  }

  private count(message: Message, step: 1 | -1): void {
    if (!("url" in message)) return;
    const key = `${message.type} ${message.url}`;
    const count = (this.counts.get(key) ?? 0) + step;
    if (count === 0) this.counts.delete(key);
    else this.counts.set(key, count);
  }
}

/** Whether the same request may succeed later. */
export function isTransient({ code }: { code: number }): boolean {
  return code === 408 || code === 429 || code >= 500;
}

/** As setTimeout, but Infinity never fires. setTimeout would fire at once from 2^31 ms. */
export function after(
  milliseconds: number,
  then: () => void,
): ReturnType<typeof setTimeout> | undefined {
  return milliseconds < 2 ** 31 ? setTimeout(then, milliseconds) : undefined;
}

/** Waits until `work` settles, but no longer than `milliseconds`. */
export async function atMost(milliseconds: number, work: Promise<unknown>): Promise<void> {
  let timer: ReturnType<typeof setTimeout> | undefined;
  await Promise.race([
    work.catch(() => {}),
    new Promise<void>((resolve) => (timer = after(milliseconds, resolve))),
  ]);
  clearTimeout(timer);
}

function unknownOutcome(
  { code, reason, message }: SynclineError,
  stated: "message" | "reason",
): SynclineError {
  if (stated === "message")
    return new SynclineError(code, reason, `${message}; the outcome of the edit is unknown`);
  return new SynclineError(
    code === 408 || code >= 500 ? code : 503,
    "unknown_outcome",
    `the outcome of the edit is unknown, so read the value before you repeat it: ${message}`,
  );
}

function timedOut(type: string, milliseconds: number): SynclineError {
  return new SynclineError(408, "timeout", `${type} request timed out after ${milliseconds} ms`);
}

/** Makes the request's URL canonical. Throws 400 if an argument is missing. */
function checked(body: Request): Request {
  const whole = "url" in body ? { ...body, url: objectUrl(body.url) } : body;
  for (const [name, value] of Object.entries(whole)) {
    if (value === undefined) throw malformed(`missing argument "${name}" for ${body.type}`);
  }
  return whole;
}

export function expect<N extends MessageName>(answer: Message, type: N): MessageOf<N> {
  if (answer.type === type) return answer as MessageOf<N>;
  throw new SynclineError(
    500,
    "internal",
    `unexpected answer "${answer.type}" from the hub: expected "${type}"`,
  );
}
