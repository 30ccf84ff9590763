// A live copy of one data object: a Yjs document, the queue of its local changes, and its place in
// the room's sequence.
//
// Local changes are queued and sent one by one; the room acknowledges them cumulatively once they
// are stored. After a lost connection the copy subscribes again from its position and sends what
// is still queued; the room skips what it knows. A refused change makes the copy start anew from
// the room's state, once the room has judged what else was sent: a new document under a new client
// id (`rebuilt`).
import { applyAwarenessUpdate } from "y-protocols/awareness";
import type { Awareness } from "y-protocols/awareness";
import * as Y from "yjs";
import { changesOf } from "./changes.js";
import { CORRECTION } from "./codec.js";
import type { Json, Message, MessageOf, Part, Position } from "./codec.js";
import { difference } from "./difference.js";
import { Draft } from "./draft.js";
import { Emitter } from "./emitter.js";
import { SynclineError, undisturbed } from "./error.js";
import type { DataObjectEvents, Refusal } from "./events.js";
import { Foresight } from "./foresight.js";
import { finerHalves } from "./halves.js";
import { clocksOf, hasRefused, isOfAnother, mark, markRefused, unmarked } from "./incarnation.js";
import { Presence } from "./presence.js";
import { Questions } from "./questions.js";
import type { Answerer } from "./questions.js";
import { deletedAlone, hasMore, lacking, merged, replacedIn, replay, takesAway, withoutContent } from "./queue.js";
import type { Queued } from "./queue.js";
import { ANONYMOUS } from "./rules.js";
import type { Trace } from "./trace.js";
import { addWhatBuildsOn, idsOf, pieces, tidiesUp, without } from "./updates.js";
import type { Ids } from "./updates.js";

/** "all": everything; "none": nothing; "paths": the rules decide path by path. */
export type MayWrite = "all" | "none" | "paths";

/** The origin of transactions that bring others' changes. */
export class Remote {
  constructor(
    /** Whose they are; null where nobody can tell. */
    readonly by: string | null,
  ) {}
}

/** What an object needs of its syncer. */
export interface Wire {
  readonly identity: string;
  /** Bytes of the longest message that the hub takes. */
  readonly messageBytesMax: number;
  /** Its token may let this session act as the owner, or above the rules. */
  readonly privileged: boolean;
  /** Whether a request for other rules or another owner of the object waits for its answer. */
  changesRights(url: string): boolean;
  /** Who gets the messages of each channel. Objects enter and remove themselves. */
  readonly channels: Map<number, DataObject>;
  send(message: Message): boolean;
  /** Subscribes on a new channel; the answer comes back through `subscribed` or `refusedToOpen`. */
  resubscribe(object: DataObject): void;
  trace(step: Omit<Trace, "at">): void;
}

/** Milliseconds until an update is sent again that the room could not take. */
const TRY_AGAIN = 1000;
/** So often for others' sake: by then whoever can is back at a hub that was started again. */
const WAIT_FOR_OTHERS = 30;

/** Unsent updates are merged up to this size, far from the limit of a message. */
const MERGE_BYTES = 1024 * 1024;
/** What a message has around its update, at most. */
const AROUND_UPDATE = 64;

const EMPTY_STATE_VECTOR = new Uint8Array([0]);

export class DataObject extends Emitter<DataObjectEvents> {
  owner = "";
  access: Json = null;
  /** The JSON Schema that it keeps to; null for none. */
  schema: Json = null;
  mayWrite: MayWrite = "none";
  /** Counts the changes of owner and access rules. */
  epoch = 0;
  /** False: the object lives in the room's memory only. */
  durable = true;

  private document!: Y.Doc;
  private presence!: Presence;
  private channelNumber = 0;
  private position: Position | null = null;
  private queue: Queued[] = [];
  /** The client ids of this page, and of those before it that kept the document. */
  private readonly own = new Set<number>();
  /** The number of what was queued last. */
  private queued = 0;
  private sequence = 0;
  private rebuilding = false;
  /** The room was asked for all it has. */
  private whole = false;
  /** The rebuild waits until the room has judged what was written up to this number. */
  private judgedFirst = 0;
  /** What was refused since the last rebuild, with what builds on it. */
  private gone: Ids[] = [];
  /** Something does. */
  private lost = false;
  /** Others' changes are being made here. */
  private applying = false;
  /** What Yjs does by itself then, and a room would refuse from somebody who only reads. */
  private tidying: Y.Transaction | null = null;
  /** How often the room was asked again to take what only others can bring back. */
  private waited = 0;
  /** Why something was refused since all was in step: a room that lost something judges that again. */
  private readonly told = new Set<string>();
  private refusals: Omit<Refusal, "doc">[] = [];
  private retry: ReturnType<typeof setTimeout> | undefined;
  private over: SynclineError | null = null;
  private readonly foresight = new Foresight();
  /** The room has other rules or another owner, and is about to tell. */
  private outdated = false;
  private readonly questions = new Questions(
    () => this.channelNumber,
    (message) => this.wire.send(message),
  );

  /** Use Syncer's create() or subscribe(). */
  constructor(
    private readonly wire: Wire,
    readonly url: string,
    doc: Y.Doc,
  ) {
    super();
    this.adopt(doc, {});
  }

  /** The document. Another one after `rebuilt`. */
  get doc(): Y.Doc {
    return this.document;
  }
  /** The JSON tree. */
  get data(): Y.Map<any> {
    return this.document.getMap("data");
  }
  /**
   * Who is here, as y-protocols' awareness; `setLocalStateField("user", …)` says who oneself is.
   * What is longer than 64 KiB of JSON throws `too_large`, and the state stays as it was.
   */
  get awareness(): Awareness {
    return this.presence;
  }
  /** Local changes that are not acknowledged yet. */
  get pending(): number {
    return this.queue.length;
  }
  /** Why the copy follows no longer; null while it does. */
  get ended(): SynclineError | null {
    return this.over;
  }
  toJSON(): Record<string, any> {
    return this.data.toJSON();
  }

  /**
   * Makes changes in one transaction: one message, one `changed`. Throws 403 where the rules are
   * known here to forbid any of them: then none is made, nobody hears of them, and shared types that
   * `body` put in are empty. All else is judged by the room, as are writes to `doc` directly.
   */
  transact<T>(body: (data: Y.Map<any>) => T): T {
    if (this.over) throw this.over;
    if (this.mayWrite === "none" && this.knowsRights) throw this.denied();
    // Within another transaction, or its observers, the room gets more at once than `body` does.
    const alone = this.document._transactionCleanups.length === 0;
    return this.document.transact((transaction) => {
      const result = body(this.data);
      if (alone && transaction.local) this.foresee(transaction);
      return result;
    });
  }

  /** Resolves when every local change so far is acknowledged, or refused; rejects at the end. */
  flush(): Promise<void> {
    if (this.over) return Promise.reject(this.over);
    // What is written from now on may never end.
    const last = this.queued;
    const isSettled = (): boolean => {
      // What a kept document brings is queued once the hub has said what it lacks.
      const isKnown = this.position !== null || this.document.store.clients.size === 0;
      return isKnown && !this.rebuilding && (this.queue[0]?.number ?? Infinity) > last;
    };
    if (isSettled()) return Promise.resolve();
    return new Promise((resolve, reject) => {
      const check = (): unknown => isSettled() && finish();
      const off = [this.on("pending", check), this.on("synced", check), this.on("ended", (error) => finish(error))];
      const finish = (error?: SynclineError): void => {
        off.forEach((end) => end());
        if (error) reject(error);
        else resolve();
      };
    });
  }

  /**
   * Answers in the object's name while this identity owns it, until the returned function is called:
   * "execute:METHOD"; "subscribe", where the rules let in only the invited.
   */
  handle(action: string, answerer: Answerer): () => void {
    return this.questions.handle(action, answerer);
  }

  // ---- For the syncer ----

  /** @internal The number of the channel in use; 0 for none. */
  get channel(): number {
    return this.channelNumber;
  }

  /** @internal What to subscribe with. */
  request(): Pick<MessageOf<"subscribe">, "url" | "since" | "state_vector" | "live"> {
    return {
      url: this.url,
      since: this.whole ? null : this.position,
      state_vector: this.whole ? EMPTY_STATE_VECTOR : Y.encodeStateVector(clocksOf(this.document)),
      live: true,
    };
  }

  /** @internal The connection is gone, and the channel with it. */
  disconnected(): void {
    this.closeChannel();
    this.whole = false;
    this.presence.disconnected();
  }

  /** @internal `before`: perhaps by an earlier request, so the copy may lack something. */
  created(message: MessageOf<"created">, before: boolean): void {
    const { channel, epoch, owner, access, position } = message;
    Object.assign(this, { owner, access, epoch, mayWrite: "all" });
    this.learnRules(!this.wire.privileged); // of its verdict the room says nothing here
    this.belong(this.document, position);
    if (before) return;
    this.position = position;
    this.openChannel(channel);
  }

  /** @internal */
  subscribed(message: MessageOf<"subscribed">): void {
    const { channel, epoch, owner, access, position, durable, schema } = message;
    const { whole } = this;
    this.whole = false;
    const anew = whole && this.rebuilding;
    if (!anew && isOfAnother(this.document.store.clients.keys(), this.url, position.incarnation)) {
      // The object was deleted and created again: nothing from before may be mixed into it.
      this.setChannel(channel);
      this.queue = [];
      this.recreated();
      return;
    }
    const mayWrite = message.may_write as MayWrite;
    // The document was changed before it came here, or an old backup was put back under the hub:
    // then the room may lack deletions, too, which state vectors do not tell.
    const deletions = !anew && !message.complete && this.document.store.clients.size > 0;
    Object.assign(this, { owner, access, epoch, durable, mayWrite, schema });
    this.learnRules();
    if (!message.complete) this.foresight.forgetAuthors();
    const kept = this.position === null;
    this.position = position;
    if (anew) this.startAnew(message.missing, position);
    else {
      this.belong(this.document, position);
      this.apply(message.missing);
    }
    this.setChannel(channel);
    // A room that lost what it took of a refused change gets that from the document, and judges all of it again.
    if (deletions || this.rebuilding) this.queue = this.queue.filter(({ refused, relayed }) => !refused && !relayed);
    const more = hasMore(this.document, message.state_vector, this.queue);
    if (mayWrite !== "none" && (more || deletions)) this.queueWhatLacks(message.state_vector, kept);
    if (this.rebuilding || (mayWrite !== "none" && hasRefused(this.document, this.url))) {
      // The connection, or an earlier page, ended before that.
      this.rebuilding = true;
      this.judgedFirst = this.queued;
      this.openChannel(channel);
      this.reopenOnceJudged();
      return;
    }
    if (mayWrite === "none" && !anew && this.returns(message.missing, more, deletions, whole)) return;
    this.openChannel(channel);
    this.emit("access", null);
    this.reportRefusals();
  }

  /** Whether the copy of somebody who only reads was changed, and has to come again. That is under way then. */
  private returns(missing: Part[], more: boolean, deletions: boolean, whole: boolean): boolean {
    const updates = missing.map(({ update }) => update);
    const queued = this.queue.map(({ update }) => update);
    const alone = deletions ? deletedAlone(this.document, [...updates, ...queued]) : null;
    if (more || (whole && alone && updates.some((update) => takesAway(alone, update)))) {
      this.rebuild({ error: this.denied("; what was changed without the hub is undone here"), paths: [] });
      return true;
    }
    if (whole || !alone) return false;
    // What it is that was deleted only the room knows.
    this.position = null;
    this.reopen(true);
    return true;
  }

  /** @internal One message on this object's channel. */
  received(message: Message): void {
    switch (message.type) {
      case "updated":
        this.updated(message);
        break;
      case "ack":
        this.move(message.seq);
        this.acknowledged(message.upto);
        break;
      case "update_refused":
        this.updateRefused(message);
        break;
      case "current":
        this.move(message.seq);
        break;
      case "presence":
        applyAwarenessUpdate(this.presence, message.awareness, "remote");
        break;
      case "event":
        this.emit("event", { name: message.name, value: message.value, by: message.by });
        break;
      case "asked":
        void this.questions.asked(message);
        break;
      case "changed":
        this.owner = message.owner;
        this.access = message.access;
        this.epoch = message.epoch;
        this.mayWrite = message.may_write as MayWrite;
        this.learnRules();
        this.emit("access", null);
        break;
      case "unsubscribed":
        this.unsubscribed(message);
        break;
      case "deleted":
        this.end(new SynclineError(410, "gone", `${this.url} was deleted`));
        break;
      default:
        break;
    }
  }

  /** @internal A room says `done` first, and `changed` after it. */
  done(asked: Message): void {
    if (asked.type === "set_access") this.outdated = true;
    if (asked.type === "take_over") this.outdated ||= this.owner !== this.wire.identity;
    if (asked.type === "transfer" && asked.at_once && asked.to) this.outdated ||= this.owner !== asked.to;
  }

  /** @internal The copy follows no longer. */
  end(error: SynclineError): void {
    if (this.over) return;
    this.over = error;
    this.closeChannel();
    clearTimeout(this.retry);
    undisturbed(() => this.presence.destroy());
    this.document.off("afterTransaction", this.onTransaction);
    this.document.off("update", this.onUpdate);
    if (error.code === 410) this.emit("deleted", error);
    this.emit("ended", error);
  }

  // ---- Before the room judges ----

  /** Whether what the room said last of rules and owner holds for a write made now. */
  private get knowsRights(): boolean {
    return this.channelNumber !== 0 && !this.outdated && !this.wire.changesRights(this.url);
  }

  private learnRules(byPath = this.mayWrite === "paths"): void {
    const { identity, privileged } = this.wire;
    const owns = identity === this.owner && identity !== ANONYMOUS;
    // What nobody owns may be everybody's.
    const owner = owns || (privileged || ["", ANONYMOUS].includes(this.owner) ? null : false);
    // Whoever creates an object follows it, whatever its rules say.
    const subscriber = this.mayWrite === "paths" || null;
    this.foresight.learn(byPath ? this.access : null, { identity, owner, subscriber });
    this.outdated = false;
  }

  /** Takes an open transaction back and throws, where the room would refuse some of it. */
  private foresee(transaction: Y.Transaction): void {
    if (!this.foresight.judges || this.rebuilding) return;
    const draft = new Draft(transaction);
    const denial = this.foresight.denial(draft, this.url);
    if (!denial || !this.knowsRights || !draft.reversible) return;
    draft.takeBack();
    throw denial;
  }

  // ---- Local changes ----

  private readonly onTransaction = (transaction: Y.Transaction): void => {
    const tidies = this.applying && this.mayWrite === "none" && tidiesUp(transaction);
    this.tidying = tidies ? transaction : null;
  };

  private readonly onUpdate = (update: Uint8Array, origin: unknown, _: Y.Doc, transaction: Y.Transaction): void => {
    if (origin instanceof Remote || transaction === this.tidying) return;
    this.trace("hyperty", "object", "change");
    this.trace("object", "syncer", "report change");
    const clients = [...Y.parseUpdateMeta(update).from.keys()];
    // A storage may bring what it has at any time.
    if (this.position && isOfAnother(clients, this.url, this.position.incarnation)) return this.recreated();
    const relayed = clients.some((client) => client !== this.document.clientID);
    if (relayed) for (const client of clients) this.own.add(client); // as of a document that was kept
    else this.foresight.noteAuthor(update, this.wire.identity);
    this.lost = addWhatBuildsOn(this.gone, update) || this.lost;
    this.queue.push(this.queuedOf(unmarked(update), ++this.queued, relayed));
    this.emit("pending", this.queue.length);
    this.sendQueue();
  };

  private queuedOf(update: Uint8Array, number: number, relayed: boolean): Queued {
    this.own.add(this.document.clientID);
    return { update, number, sequence: 0, sent: false, relayed, own: this.own, refused: false };
  }

  /** Bytes of the longest update that a message can carry. */
  private get bytesMax(): number {
    return this.wire.messageBytesMax - AROUND_UPDATE;
  }

  private sendQueue(): void {
    if (this.channelNumber === 0) return;
    let first = this.queue.length;
    while (this.queue[first - 1]?.sequence === 0) --first;
    // A schema takes all of an update or nothing: each change is judged by itself there.
    if (this.schema === null) this.mergeUnsent(first);
    for (const item of this.queue.slice(first)) if (item.update.length > this.bytesMax) this.refuseTooLarge(item);
    this.send(this.queue.slice(first));
  }

  private send(items: Queued[]): void {
    for (const item of items) {
      const channel = this.channelNumber;
      if (channel === 0) return; // everything is sent again on the next one
      if (item.sequence !== 0) continue; // sent by an observer's change meanwhile
      const { update, relayed } = item;
      const sequence = this.sequence + 1;
      if (!this.wire.send({ type: "update", request: 0, channel, sequence, relayed, update })) return;
      this.sequence = item.sequence = sequence;
      item.sent = true;
      this.trace("syncer", "bus", "post report change");
    }
  }

  private mergeUnsent(from: number): void {
    const unsent = this.queue.slice(from);
    const fewer = merged(unsent, Math.min(this.bytesMax, MERGE_BYTES));
    if (fewer.length === unsent.length) return;
    this.queue.splice(from, Infinity, ...fewer);
    this.emit("pending", this.queue.length);
  }

  /** The hub would end the connection at it, every time. What was made later goes on without it. */
  private refuseTooLarge(item: Queued): void {
    const words = `a change of ${item.update.length} bytes is too large: the hub takes ${this.bytesMax} at once`;
    this.refuse(item, { error: new SynclineError(413, "too_large", words), paths: [] });
  }

  /**
   * Queues what the document has and the room lacks. What is queued already may build on it. `kept`:
   * that is of earlier pages; otherwise the room lost it, and it may be anybody's.
   */
  private queueWhatLacks(roomStateVector: Uint8Array, kept: boolean): void {
    const { update, queue } = lacking(this.document, roomStateVector, this.queue);
    const replaced = hasRefused(this.document, this.url) ? [replacedIn(this.document)] : [];
    const whole = without(update, new Map(), replaced);
    const updates = whole.length > this.bytesMax ? pieces(whole, this.bytesMax) : [whole];
    if (kept) for (const { client } of idsOf(whole)) this.own.add(client);
    this.queue = [...updates.map((each) => this.queuedOf(each, 0, true)), ...queue];
  }

  private acknowledged(upto: number): void {
    const before = this.queue.length;
    this.queue = this.queue.filter((item) => item.sequence === 0 || item.sequence > upto);
    if (this.queue.length === before) return;
    this.trace("bus", "syncer", "acknowledge");
    this.emit("pending", this.queue.length);
    this.reopenOnceJudged();
    this.reportSynced();
  }

  // ---- Others' changes ----

  private updated(message: MessageOf<"updated">): void {
    const at = this.position;
    if (at && message.first > at.seq + 1) {
      // Something between is missing. Asking again from the position brings it.
      this.reopen();
      return;
    }
    this.epoch = message.epoch;
    this.apply(message.parts);
    this.move(message.seq);
  }

  private belong(doc: Y.Doc, { incarnation }: Position): void {
    undisturbed(() => mark(doc, this.url, incarnation, new Remote(null)));
  }

  private apply(parts: Part[]): void {
    for (const { by, update } of parts) {
      this.trace("bus", "syncer", "post report change", by);
      this.trace("syncer", "object", "change", by);
      this.foresight.noteAuthor(update, by);
      this.applying = true;
      undisturbed(() => Y.applyUpdate(this.document, unmarked(update), new Remote(by || null)));
      this.applying = false;
    }
  }

  private move(seq: number): void {
    if (this.position && seq > this.position.seq) this.position = { ...this.position, seq };
  }

  // ---- Refusals ----

  private updateRefused(message: MessageOf<"update_refused">): void {
    const item = this.queue.find(({ sequence }) => sequence === message.sequence);
    if (!item) return;
    this.trace("bus", "syncer", `refuse: ${message.reason}`);
    const { code, reason, message: words, rule, paths } = message;
    // What others wrote and the room has lost they bring back themselves, if they come.
    const others = item.relayed && reason === "client_id_taken" && this.waited++ < WAIT_FOR_OTHERS;
    if (others || message.correction === CORRECTION.none) {
      // Nobody judged it: it goes again, with what it depends on. In halves, so that what depends on nothing gets in.
      const parts = item.relayed && reason === "gap" ? finerHalves(item.update, this.document) : null;
      const items = (parts ?? [item.update]).map((update) => ({ ...item, update, sequence: 0 }));
      this.queue.splice(this.queue.indexOf(item), 1, ...items);
      this.tryAgain();
      return;
    }
    const refusal = { error: new SynclineError(code, reason, words, rule), paths };
    if (message.correction === CORRECTION.rebuild) {
      const parts = item.relayed && code === 422 ? finerHalves(item.update, this.document) : null;
      if (!parts) return this.refuse(item, refusal);
      const items = parts.map((part) => ({ ...item, update: part, sequence: 0 }));
      this.queue.splice(this.queue.indexOf(item), 1, ...items);
      this.send(items);
      // Others may bring its ids first, with nothing under them: then nobody says that it is refused.
      this.rebuild(null);
      return;
    }
    this.queue.splice(this.queue.indexOf(item), 1);
    // An update without structs: the delete set alone.
    const deletes = new Uint8Array([0, ...message.deletes]);
    undisturbed(() => Y.applyUpdate(this.document, deletes, new Remote(null)));
    this.refusals.push(refusal);
    this.reportRefusals();
    this.emit("pending", this.queue.length);
    this.reopenOnceJudged();
    this.reportSynced();
  }

  /** Takes one change back. Its ids stay where later ones count on them: the room judges none of those before. */
  private refuse(item: Queued, refusal: Omit<Refusal, "doc">): void {
    const { code } = refusal.error;
    // At a conflict the room has them, or somebody else; and it may refuse those, too.
    const stay = code !== 409 && !item.refused && this.mayWrite !== "none";
    const rest = stay ? withoutContent(item) : [];
    // Of what the rules forbid the room tells itself what builds on it.
    if (code !== 403) this.gone.push(...rest.flatMap(({ update }) => idsOf(update)));
    const at = this.queue.indexOf(item);
    this.queue.splice(at, 1, ...rest);
    const later = this.queue.slice(at + rest.length);
    for (const { update } of later) this.lost = addWhatBuildsOn(this.gone, update) || this.lost;
    if (!item.relayed && later.some(({ refused }) => !refused)) this.send(rest);
    const isTold = item.relayed && this.told.has(refusal.error.message);
    this.told.add(refusal.error.message);
    // What a document brought may count on others' ids, which do not stay: the room would wait for them.
    this.rebuild(isTold ? null : refusal, item.relayed ? -1 : this.queued);
  }

  /** Drops what was refused: starts anew from the room's state and what is still queued. */
  private rebuild(refusal: Omit<Refusal, "doc"> | null, judgedFirst = this.queued): void {
    if (refusal) this.refusals.push(refusal);
    if (!this.rebuilding || judgedFirst < 0) this.judgedFirst = judgedFirst;
    this.rebuilding = true;
    undisturbed(() => markRefused(this.document, this.url, new Remote(null)));
    this.reopenOnceJudged();
  }

  private recreated(): void {
    if (this.isRecreated) return this.reopenOnceJudged(); // the connection ended before that
    const words = `${this.url} was deleted and created again; local changes to what it was are lost`;
    this.rebuild({ error: new SynclineError(410, "recreated", words), paths: [] });
  }

  private get isRecreated(): boolean {
    return this.refusals.some(({ error }) => error.reason === "recreated");
  }

  /** The whole object comes again: once for all that is refused of what was written until then. */
  private reopenOnceJudged(): void {
    if (!this.rebuilding || this.channelNumber === 0) return;
    const isOut = ({ number, sequence, refused }: Queued): boolean =>
      sequence !== 0 && !refused && number <= this.judgedFirst;
    if (!this.queue.some(isOut)) this.reopen(true);
  }

  /** The rebuild's second half: the room's state is here. */
  private startAnew(missing: Part[], position: Position): void {
    this.rebuilding = false;
    const { gc, gcFilter, guid, meta } = this.document;
    // Who may write nothing may not use up ids either.
    const queue = this.queue.filter(({ refused }) => !refused || this.mayWrite !== "none");
    const base = missing.map(({ update }) => unmarked(update));
    const doc = new Y.Doc({ gc, gcFilter, guid, meta });
    const { kept, lost } = replay(queue, base, this.gone, this.document, doc);
    this.queue = kept;
    this.gone = [];
    if (lost || this.lost) {
      this.lost = false;
      const words = "what built on a refused change went with it";
      this.refusals.push({ error: new SynclineError(409, "depends_on_refused", words), paths: [] });
    }
    const before = this.data;
    this.belong(doc, position);
    this.adopt(doc, this.presence.getLocalState());
    const changes = difference(before, this.data, this.isRecreated ? "recreated" : "refused");
    this.emit("rebuilt", doc);
    if (changes.length > 0) this.emit("changed", changes);
    this.emit("pending", this.queue.length);
  }

  private reportRefusals(): void {
    if (this.rebuilding) return; // they are told with the new document
    for (const refusal of this.refusals.splice(0)) {
      this.trace("object", "hyperty", `refused: ${refusal.error.reason}`);
      this.emit("refused", { ...refusal, doc: this.document });
    }
  }

  // ---- Channel and document ----

  private adopt(doc: Y.Doc, presence: Record<string, any> | null): void {
    if (this.document) {
      this.document.off("afterTransaction", this.onTransaction);
      this.document.off("update", this.onUpdate);
      undisturbed(() => this.presence.destroy());
    }
    this.document = doc;
    doc.on("afterTransaction", this.onTransaction);
    doc.on("update", this.onUpdate);
    this.data.observeDeep((events, transaction) => {
      if (doc !== this.document) return;
      const { origin } = transaction;
      const local = !(origin instanceof Remote);
      const by = local ? this.wire.identity : origin.by;
      if (!local) this.trace("object", "hyperty", "report change", by ?? "");
      const changes = changesOf(events, by, local);
      if (changes.length > 0) this.emit("changed", changes);
    });
    this.presence = new Presence(doc, presence, (awareness) => {
      const channel = this.channelNumber;
      if (channel !== 0) this.wire.send({ type: "presence", request: 0, channel, awareness });
    });
  }

  private setChannel(channel: number): void {
    this.wire.channels.delete(this.channelNumber);
    this.channelNumber = channel;
    if (channel !== 0) this.wire.channels.set(channel, this);
  }

  private openChannel(channel: number): void {
    clearTimeout(this.retry);
    this.retry = undefined;
    this.setChannel(channel);
    this.sequence = 0;
    for (const item of this.queue) item.sequence = 0;
    this.presence.renew();
    this.questions.opened();
    this.sendQueue();
    this.reportSynced();
  }

  private closeChannel(): void {
    this.setChannel(0);
    for (const item of this.queue) item.sequence = 0;
  }

  /** Ends the channel and subscribes on a new one. `whole`: all that the room has is to come. */
  private reopen(whole = false): void {
    this.whole = whole;
    clearTimeout(this.retry);
    this.retry = undefined;
    if (this.channelNumber !== 0) {
      this.wire.send({ type: "unsubscribe", request: 0, channel: this.channelNumber });
    }
    this.closeChannel();
    this.wire.resubscribe(this);
  }

  private tryAgain(): void {
    this.retry ??= setTimeout(() => this.reopen(), TRY_AGAIN);
  }

  private unsubscribed(message: MessageOf<"unsubscribed">): void {
    this.closeChannel();
    const { code, reason } = message;
    if (code === 503) {
      this.tryAgain();
      return;
    }
    // What somebody said may follow the word: "kicked: be kind".
    const words = `the hub ended the subscription of ${this.url} (${reason})`;
    this.end(new SynclineError(code, reason.replace(/:.*/s, ""), words));
  }

  private denied(more = ""): SynclineError {
    const words = `${this.wire.identity} may not write ${this.url}, which ${this.owner || "nobody"} owns${more}`;
    return new SynclineError(403, "denied", words);
  }

  private reportSynced(): void {
    if (this.queue.length > 0 || this.channelNumber === 0 || this.rebuilding) return;
    this.waited = 0;
    this.told.clear();
    this.emit("synced", null);
  }

  private trace(from: Trace["from"], to: Trace["to"], message: string, by?: string): void {
    this.wire.trace({ from, to, message, url: this.url, by: by ?? this.wire.identity });
  }
}
