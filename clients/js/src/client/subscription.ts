// The life of one local copy: opening it, from the hub or the storage, attaching it to the hub on
// each connection, and closing it.
import type { Message, MessageOf } from "../protocol/codec.js";
import type { ConnectionState } from "../protocol/connection.js";
import type { Creation } from "../document/creation.js";
import type { DataObject } from "./data_object.js";
import { SynclineError } from "../base/error.js";
import { stateOf } from "../document/incarnation.js";
import type { MapAnswer } from "../recovery/compaction.js";
import { atMost, isTransient, RETRY_PAUSE } from "../protocol/requests.js";
import type { Request, RequestOptions, Requests } from "../protocol/requests.js";
import type { Only } from "../protocol/selection.js";
import { StorageFailure } from "../storage/store.js";
import { Tabs } from "./tabs.js";

/** What a subscription needs from its syncer. */
export interface Session {
  readonly requests: Requests;
  state(): ConnectionState;
  /** Resolves when the hub cannot be reached, or when `until` settles. */
  offline(until: Promise<unknown>): Promise<void>;
}

export interface Intent {
  /** Creates the object: at once, or with `orOpen` if the hub does not have it. */
  creation: Creation | null;
  /** Waits for the hub without a timeout. */
  patient: boolean;
  /** The paths to subscribe to, or null for all. A stored copy begins with its own. */
  only: Only;
}

export class Subscription {
  /** Resolves when the program may use the object. */
  readonly opened: Promise<DataObject>;
  /** Set while an `unsubscribe` waits for the hub to acknowledge the last edits. */
  closing: Promise<void> | null = null;
  /** Creates the object if the hub does not have it. */
  fallback: Creation | null;
  /** Set during a grace period (bindings/leases.ts). Called when the program opens the URL, with whether it can use this copy. */
  onOpen: ((isReused: boolean) => void) | null = null;
  /** Null without a storage. */
  readonly tabs: Tabs | null;

  private handedOut = false;
  /** Whether a request for a channel is under way, or will be made when the storage is read. */
  private attaching = true;
  /** Whether a `create` may already have reached the hub. */
  private createSent = false;
  private attached: () => void = () => {};

  constructor(
    private readonly session: Session,
    readonly object: DataObject,
    intent: Intent,
  ) {
    this.fallback = intent.creation?.orOpen ? intent.creation : null;
    this.tabs =
      object.replica.journal &&
      new Tabs(object, () => this.handedOut && session.state() !== "connected");
    this.opened = this.open(intent).then(
      () => (object.ended ? Promise.reject(object.ended) : object),
      (error: SynclineError) => {
        this.fail(error);
        throw object.ended;
      },
    );
  }

  /** Attaches the object on a new channel. `reconnected`: this is the first attempt on a connection. */
  async attach(reconnected = false): Promise<void> {
    const { object, session } = this;
    if (object.ended || this.attaching || session.state() !== "connected") return;
    this.attaching = true;
    try {
      if (this.tabs?.needsTurn(reconnected)) await this.tabs.takeTurn();
      await this.negotiate({});
    } catch (error) {
      this.attaching = false;
      // A stored copy outlives a rejected token.
      const passing =
        isTransient(error as SynclineError) ||
        (object.replica.journal && this.handedOut && session.state() === "refused");
      if (!passing) this.fail(error as SynclineError);
      else if (session.state() === "connected")
        setTimeout(() => object.channel === 0 && void this.attach(reconnected), RETRY_PAUSE);
    }
  }

  /** Changes the copy to these paths, and waits for their content while the hub can be reached. */
  async select(only: Only): Promise<DataObject> {
    const { object, session } = this;
    const { replica } = await this.opened;
    if (JSON.stringify(only) === JSON.stringify(replica.selection.wanted)) return object;
    replica.selection.wanted = only;
    if (!replica.creation) replica.reopen();
    let off: (() => void)[] = [];
    await session.offline(
      new Promise<void>(
        (resolve) =>
          (off = [
            object.on("access", () => replica.selection.isHeld && resolve()),
            object.on("ended", () => resolve()),
          ]),
      ),
    );
    off.forEach((end) => end());
    if (object.ended) throw object.ended;
    return object;
  }

  /** Ends the copy once the hub has its edits, unless `keepOpen` is called first. */
  close(): Promise<void> {
    if (this.closing) return this.closing;
    const closing: Promise<void> = this.drain().then(() =>
      this.closing === closing ? this.end() : undefined,
    );
    return (this.closing = closing);
  }

  keepOpen(): void {
    this.closing = null;
  }

  private async open({ creation, patient, only }: Intent): Promise<void> {
    const { replica } = this.object;
    replica.selection.wanted = only;
    const stored = replica.journal && (await replica.journal.load());
    if (this.object.ended) return;
    if (stored && creation && !creation.orOpen) {
      throw new SynclineError(
        409,
        "exists",
        `${this.object.url} already exists in the storage: use open() or subscribe()`,
      );
    }
    if (creation && !creation.orOpen) replica.propose(creation);
    if (stored) {
      replica.restore(stored, true);
      this.createSent = true;
      if (replica.rebuilding) await this.tabs!.rebase();
      if (this.object.ended) return;
    }
    if (stored || (replica.journal && creation)) await this.openLocally(stored !== null);
    else
      await Promise.race([
        this.negotiate({ repeatable: true, patient }),
        this.object.once("ended"),
      ]);
    this.handedOut = true;
    this.tabs?.catchUp();
  }

  /** Attaches in the background. A new object waits for the hub's answer only while there is a connection. */
  private async openLocally(stored: boolean): Promise<void> {
    const { object, session } = this;
    const answered = Promise.race([
      new Promise<void>((resolve) => (this.attached = resolve)),
      object.once("ended"),
    ]);
    this.attaching = false;
    void this.attach(stored);
    if (stored) return;
    await session.offline(answered);
    if (!object.ended && !object.replica.confirmed && !object.replica.creation)
      object.replica.propose(this.fallback!);
  }

  /** Creates or subscribes, whichever the object needs. The hub decides races. */
  private async negotiate(options: RequestOptions): Promise<void> {
    const { replica } = this.object;
    const subscribe = async (): Promise<void> => {
      if (replica.compacted)
        await Promise.all(
          replica.compactions.wanted.map((incarnation) => this.askIdMap(incarnation)),
        );
      const fields = replica.request();
      const only = replica.selection.asked;
      try {
        await this.ask(
          only
            ? { type: "partial_subscribe", ...fields, only: [...only] }
            : { type: "subscribe", ...fields },
          options,
        );
      } catch (error) {
        if ((error as SynclineError).reason !== "view_changed") throw error;
        replica.viewChanged();
        await subscribe();
      }
    };
    if (replica.creation?.orOpen === false) {
      // If the program already uses the object, it continues with the one that exists.
      return this.create(options).catch((error: SynclineError) =>
        error.code === 409 && this.handedOut ? subscribe() : Promise.reject(error),
      );
    }
    try {
      await subscribe();
    } catch (error) {
      if (!this.proposeAfter(error as SynclineError)) throw error;
      await this.create(options).catch((error: SynclineError) =>
        error.code === 409 ? subscribe() : Promise.reject(error),
      );
    }
  }

  /** Returns whether the object is to be created, after the hub has answered a subscription with `error`. */
  private proposeAfter({ code }: SynclineError): boolean {
    const { object, fallback } = this;
    const { replica } = object;
    if (object.ended || (code !== 404 && code !== 410)) return false;
    if (replica.creation) return true;
    // A deleted object is not revived from a copy, but one that the hub has lost is.
    if (!fallback || (replica.confirmed && code === 410)) return false;
    replica.propose(replica.confirmed ? { ...fallback, state: stateOf(object.doc) } : fallback);
    return true;
  }

  private create(options: RequestOptions): Promise<void> {
    const { nonce, schema, access, state, invite, durable } = this.object.replica.creation!;
    return this.ask(
      { type: "create", url: this.object.url, nonce, schema, access, state, invite, durable },
      options,
    );
  }

  private async askIdMap(incarnation: string): Promise<void> {
    const { replica, url } = this.object;
    const { value } = (await this.session.requests.send({
      type: "id_map",
      url,
      incarnation,
    })) as MessageOf<"value">;
    replica.compactions.answered(incarnation, value as unknown as MapAnswer);
  }

  private async ask(request: Request, options: RequestOptions): Promise<void> {
    const { object, session, createSent } = this;
    if (object.ended) return;
    this.createSent ||= request.type === "create";
    const answered = (answer: Message, repeated: boolean): void => {
      this.attaching = false;
      if (object.ended || (answer.type === "subscribed" && this.tabs?.isOvertaken)) {
        session.requests.closeChannelOf(answer);
        void this.attach();
      } else if (answer.type === "created") object.replica.created(answer, repeated || createSent);
      else if (answer.type === "subscribed") object.replica.subscribed(answer, this.fallback);
      this.attached();
    };
    await session.requests.send(request, { ...options, answered });
  }

  private fail(error: SynclineError): void {
    const { object } = this;
    if (object.ended) return;
    if (object.replica.creation && !object.replica.confirmed)
      object.replica.abandon(error, this.handedOut);
    object.end(error);
  }

  /** Waits for the hub to acknowledge every edit, including those made meanwhile. */
  private async drain(): Promise<void> {
    const { object, session } = this;
    const flushed = (async () => {
      do await object.flush();
      while (object.pending > 0);
    })();
    await atMost(
      session.requests.timeout,
      object.replica.journal ? session.offline(flushed) : flushed,
    );
  }

  private async end(): Promise<void> {
    const { object, session } = this;
    if (object.ended) return;
    const { url, pending, channel } = object;
    const { journal } = object.replica;
    object.end(new SynclineError(503, "unsubscribed", `${url} was unsubscribed`));
    if (channel !== 0 && session.state() === "connected")
      await session.requests.send({ type: "unsubscribe", channel });
    if (journal)
      await journal
        .save()
        .catch((error: unknown) =>
          pending > 0 || !(error instanceof StorageFailure) ? Promise.reject(error) : undefined,
        );
    else if (pending > 0)
      throw new SynclineError(
        408,
        "timeout",
        `${url} was unsubscribed with ${pending} unacknowledged changes`,
      );
  }
}
