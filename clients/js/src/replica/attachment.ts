// Gets a channel for a replica: subscribes to its object or creates it, on each connection and for each rebuild.
import * as Y from "yjs";
import { Emitter } from "../base/emitter.js";
import { SynclineError } from "../base/error.js";
import type { Message, MessageOf } from "../protocol/codec.js";
import type { ConnectionState } from "../protocol/connection.js";
import { isTransient, RETRY_PAUSE } from "../protocol/requests.js";
import type { Request, RequestOptions, Requests } from "../protocol/requests.js";
import { openRoomError } from "../document/creation.js";
import type { Creation } from "../document/creation.js";
import { clocksOf } from "../document/incarnation.js";
import { unitsOfView, viewOfDocument } from "../document/view_mark.js";
import type { MapAnswer } from "../recovery/compaction.js";
import { lacksGrant } from "./grant.js";
import type { Want } from "./plan.js";
import type { Replica } from "./replica.js";

type Phase =
  /** The storage is being read, so it is not known yet what to ask for. */
  | "opening"
  /** A request is under way, or waits for another tab. Its answer also serves a later need. */
  | "requesting"
  /** The replica has its channel, or waits for a connection or a retry. */
  | "idle";

/**
 * What an attachment needs from the subscription that owns the object.
 * @shortKeys
 */
export interface AttachmentOwner {
  readonly session: { readonly requests: Requests; state(): ConnectionState };
  readonly object: { readonly url: string; readonly doc: Y.Doc; readonly ended: Error | null };
  /** The other tabs that share the storage, if there is one. */
  readonly tabs: {
    readonly isOvertaken: boolean;
    needsTurn(reconnected: boolean): boolean;
    takeTurn(): Promise<void>;
    postponesRebuild(): boolean;
  } | null;
  /** Creates the object if the hub does not have it. */
  readonly fallback: Creation | null;
  /** Whether the program uses the object already. */
  readonly handedOut: boolean;
  readonly creationOrder: {
    turnOf(url: string): Promise<void> | null;
    note(url: string, step: "sent" | "answered"): void;
  };
  fail(error: SynclineError): void;
}

type AttachmentEvents = {
  /** The hub has answered a `subscribe` or a `create`, and the copy goes on. */
  answered: null;
  /** That answer has left the copy waiting without a channel. */
  turnedAway: null;
};

export class Attachment extends Emitter<AttachmentEvents> {
  /** Set if the hub has answered the last `create` of the program with 409. */
  conflict: SynclineError | null = null;
  /** What the pending or the next request asks for. */
  want: Want = "changes";
  private phase: Phase = "opening";
  /** Whether a `create` may already have reached the hub. */
  private createSent = false;

  constructor(
    private readonly replica: Replica,
    private readonly owner: AttachmentOwner,
  ) {
    super();
  }

  /** Makes the first request of an object that cannot be used without the hub's answer. */
  open(options: RequestOptions): Promise<void> {
    this.phase = "requesting";
    return this.negotiate(options);
  }

  /** Makes it in the background. `isStored`: an earlier session had the object. */
  openInBackground(isStored: boolean): void {
    this.phase = "idle";
    this.createSent = isStored;
    void this.attach(isStored);
  }

  /** Asks for a new channel. `reconnected`: this is the first attempt on a connection. */
  async attach(reconnected = false): Promise<void> {
    const { owner, replica } = this;
    const { session, tabs } = owner;
    if (this.phase !== "idle" || owner.object.ended || session.state() !== "connected") return;
    this.phase = "requesting";
    try {
      if (tabs?.needsTurn(reconnected)) await tabs.takeTurn();
      await this.negotiate({});
    } catch (error) {
      this.phase = "idle";
      if (lacksGrant(error as SynclineError) && replica.lineage.confirmed)
        return this.loseGrant(error as SynclineError);
      const isLost = (error as SynclineError).code === 404 && replica.rights.metadata.durable;
      if (isLost && replica.lineage.confirmed && !owner.object.ended)
        replica.journal?.setLost(true);
      if (this.waitsAfter(error as SynclineError)) return;
      // A stored copy outlives a rejected token.
      const staysOffline = replica.journal && owner.handedOut && session.state() === "refused";
      if (!isTransient(error as SynclineError) && !staysOffline) owner.fail(error as SynclineError);
      else if (session.state() === "connected")
        setTimeout(() => replica.channel.isOpen || void this.attach(reconnected), RETRY_PAUSE);
    } finally {
      owner.creationOrder.note(owner.object.url, "answered");
    }
  }

  /** Handles the hub's answer that no grant covers the object of a confirmed copy. */
  loseGrant(error: SynclineError): void {
    const { owner, replica } = this;
    if (owner.object.ended) return;
    replica.grant.lose(error);
    this.turnAway();
  }

  private turnAway(): void {
    this.emit("answered", null);
    this.emit("turnedAway", null);
  }

  /** Returns true if the replica must subscribe again before it rebuilds. */
  postponesRebuild(): boolean {
    return this.owner.tabs?.postponesRebuild() ?? false;
  }

  /** Creates or subscribes, whichever the object needs. The hub decides races. */
  private async negotiate(options: RequestOptions): Promise<void> {
    const mustCreate = this.replica.lineage.creation?.orOpen === false;
    try {
      if (!mustCreate) return await this.subscribe(options);
    } catch (error) {
      if (!this.proposeAfter(error as SynclineError)) throw error;
    }
    this.conflict = null;
    await this.create(options).catch((error: SynclineError) => {
      // If the program already uses the object, it continues with the one that exists.
      if (error.code !== 409 || (mustCreate && !this.owner.handedOut)) throw error;
      if (mustCreate) {
        this.conflict = error;
        this.emit("answered", null);
      }
      return this.subscribe(options, false);
    });
  }

  /** `mayCreate`: the hub has not just refused a creation. */
  private async subscribe(options: RequestOptions, mayCreate = true): Promise<void> {
    const { replica } = this;
    if (replica.compacted)
      await Promise.all(replica.compactions.wanted.map((from) => this.askIdMap(from)));
    const request = this.request();
    try {
      await this.ask(request, options, (answer) => this.objectionTo(answer, mayCreate));
    } catch (error) {
      if ((error as SynclineError).reason !== "view_changed") throw error;
      replica.viewChanged();
      await this.subscribe(options, mayCreate);
    }
  }

  /** Returns the error that takes the place of `answer`, if the copy must not join that room. */
  private objectionTo(answer: MessageOf<"subscribed">, mayCreate: boolean): SynclineError | null {
    const { lineage } = this.replica;
    const { object, fallback } = this.owner;
    const wanted = lineage.creation?.orOpen ? lineage.creation : fallback;
    return mayCreate && lineage.mustReplace(answer, wanted)
      ? new SynclineError(404, "not_found", `there is no object at ${object.url}`)
      : openRoomError(object.url, wanted, answer);
  }

  private request(): Request {
    const { creation } = this.replica.lineage;
    const { rebuilding, compacted, selection, pending, position, doc } = this.replica;
    if (rebuilding || creation || compacted) this.want = "state";
    selection.ask(compacted && pending > 0);
    const continues = this.want === "changes";
    // A rebuild has the confirmed state, and needs only the rest of the log.
    const since = continues ? position : rebuilding ? this.replica.basePosition : null;
    // The hub continues a partial copy only if it gets the mark of its view.
    const clocks = continues
      ? clocksOf(doc)
      : new Map(
          unitsOfView(since ? viewOfDocument(doc) : "").map(({ client, len }) => [client, len]),
        );
    const fields = {
      url: this.owner.object.url,
      since,
      state_vector: Y.encodeStateVector(clocks),
      live: true,
    };
    return selection.asked
      ? { type: "partial_subscribe", ...fields, only: [...selection.asked] }
      : { type: "subscribe", ...fields };
  }

  /** Returns whether the object is to be created, after the hub has answered a subscription with `error`. */
  private proposeAfter(error: SynclineError): boolean {
    const { code } = error;
    const { object, fallback } = this.owner;
    const { replica } = this;
    if (object.ended || (code !== 404 && code !== 410)) return false;
    if (lacksGrant(error) && replica.lineage.confirmed) return false;
    replica.grant.regain();
    if (replica.lineage.creation) return !replica.lineage.creation.mustExist;
    // A deleted object is not revived from a copy, but one that the hub has lost is.
    if (!fallback || (replica.lineage.confirmed && code === 410)) return false;
    const creation = replica.lineage.confirmed ? replica.lineage.recreation(fallback) : fallback;
    if (creation) replica.lineage.propose(creation);
    return creation !== null;
  }

  /** Asks again later and returns true, if `error` only means that the owner is yet to bring a lost object back. */
  private waitsAfter(error: SynclineError): boolean {
    const { object, fallback } = this.owner;
    const { lineage, ownerWait, channel, rights } = this.replica;
    if (object.ended || !fallback || !lineage.confirmed || !ownerWait.continuesAfter(error))
      return false;
    const pause = ownerWait.note(error, rights.metadata.owner);
    if (!object.ended) channel.retryLater(pause);
    this.turnAway();
    return true;
  }

  private async create(options: RequestOptions): Promise<void> {
    const { object, session, creationOrder } = this.owner;
    const { url } = object;
    const turn = creationOrder.turnOf(url);
    if (turn) await turn;
    if (turn && (session.state() !== "connected" || !this.replica.lineage.creation))
      throw new SynclineError(503, "unavailable", `the creation of ${url} was interrupted`);
    const {
      nonce,
      schema,
      access: rules,
      state,
      invite,
      durable,
      minAppVersion,
    } = this.replica.lineage.creation!;
    // A hub that cannot enforce a minimum version rejects this form of `access`.
    const access = minAppVersion ? { min_app_version: minAppVersion, access: rules } : rules;
    const answered = this.ask(
      { type: "create", url, nonce, schema, access, state, invite, durable },
      options,
    );
    creationOrder.note(url, "sent");
    return answered;
  }

  private async askIdMap(incarnation: string): Promise<void> {
    const { session, object } = this.owner;
    const answer = await session.requests.send({ type: "id_map", url: object.url, incarnation });
    const { value } = answer as MessageOf<"value">;
    this.replica.compactions.answered(incarnation, value as unknown as MapAnswer);
  }

  private async ask(
    request: Request,
    options: RequestOptions,
    objectionTo?: (answer: MessageOf<"subscribed">) => SynclineError | null,
  ): Promise<void> {
    const { owner, replica } = this;
    const { object, session } = owner;
    const createSent = this.createSent || replica.journal?.isSentElsewhere === true;
    if (object.ended) return;
    this.createSent ||= request.type === "create";
    let objection = null as SynclineError | null;
    // A callback, because the channel's first messages may arrive before a promise would settle.
    const answered = (answer: Message, repeated: boolean): void => {
      if (answer.type === "subscribed" && (objection = objectionTo!(answer)))
        return session.requests.closeChannelOf(answer);
      this.phase = "idle";
      if (object.ended || (answer.type === "subscribed" && owner.tabs?.isOvertaken)) {
        session.requests.closeChannelOf(answer);
        void this.attach();
      } else if (answer.type === "created") replica.created(answer, repeated || createSent);
      else if (answer.type === "subscribed") replica.subscribed(answer, owner.fallback);
      this.emit("answered", null);
      replica.ownerWait.end();
      replica.grant.regain();
    };
    await session.requests.send(request, { ...options, answered });
    if (objection) throw objection;
  }
}
