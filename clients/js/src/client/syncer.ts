// A client of one hub: the public API for objects and requests.
import * as Y from "yjs";
import { applyPatch } from "../rejected/resume/apply.js";
import { objectUrl } from "../base/address.js";
import { Emitter } from "../base/emitter.js";
import {
  closedError,
  errorFrom,
  invalidOption,
  logError,
  malformed,
  refuseUnknown,
  SynclineError,
} from "../base/error.js";
import { COMPACT } from "../protocol/codec.js";
import type {
  EditOp,
  Entry,
  Json,
  JsonInput,
  Message,
  MessageName,
  MessageOf,
  UnknownMessage,
} from "../protocol/codec.js";
import { Connection } from "../protocol/connection.js";
import type { ConnectionState } from "../protocol/connection.js";
import type { Description } from "../protocol/description.js";
import { Files } from "../protocol/files.js";
import type { ObjectMembers } from "../protocol/members.js";
import { placeOf } from "../protocol/place.js";
import type { ReadOptions } from "../protocol/place.js";
import { atMost, expect } from "../protocol/requests.js";
import type { Request, RequestOptions, Requests } from "../protocol/requests.js";
import { ANONYMOUS } from "../protocol/rules.js";
import { selectionOf } from "../protocol/selection.js";
import { sendable } from "../protocol/sendable.js";
import { versionArgument, versionFrom, versionListFrom } from "../protocol/versions.js";
import type {
  RevertOptions,
  RevertResult,
  Version,
  VersionId,
  VersionList,
  VersionQuery,
} from "../protocol/versions.js";
import { creationOf } from "../document/creation.js";
import type { CreateOptions, Initial } from "../document/creation.js";
import { duplicateOf } from "../document/duplicates.js";
import { stateOf } from "../document/incarnation.js";
import { fill, withTypedForms } from "../document/json.js";
import { firstDocument } from "../document/updates.js";
import type { SyncerRejection } from "../rejected/events.js";
import { RejectedEdits } from "../rejected/rejected.js";
import type { RejectedEdit } from "../rejected/rejected.js";
import { UnheardRejections } from "../rejected/unheard.js";
import { deleteParts, memoryParts } from "../storage/file_bytes.js";
import { requireNoLoss, requireNoneDropped } from "../storage/losses.js";
import type { Losses } from "../storage/losses.js";
import type { RecordChange } from "../storage/storage.js";
import type { Store } from "../storage/store.js";
import { holdsUnsent } from "../storage/unsent_index.js";
import { isConditional, mayWrite, sendEdit } from "../replica/edit.js";
import type {
  ConditionalEditResult,
  EditPromise,
  EditResult,
  PlainEditOp,
} from "../replica/edit.js";
import type { Wire } from "../replica/wire.js";
import { CatchUp } from "./catch_up.js";
import { Creations } from "./creations.js";
import type { Content, DataObject } from "./data_object.js";
import { uploadAll } from "./final_upload.js";
import { Holds } from "./holds.js";
import type { ChangeFailure, ChangeFunction, Hold, HoldOptions, OpenOptions } from "./holds.js";
import type { ListResult, LiveList } from "./lists/live_list.js";
import { LiveLists } from "./lists/live_lists.js";
import { Attachments } from "./offline/attachments.js";
import { OfflineWork } from "./offline/offline_work.js";
import { StoredRequests } from "./offline/stored_requests.js";
import type { WatchListOptions } from "../query/list_request.js";
import { changeSchema } from "./schema_change.js";
import type { SetSchemaOptions, SetSchemaResult } from "./schema_change.js";
import { checkStrictLists } from "./strict_operations.js";
import { Session } from "./session.js";
import type { Shown } from "./session.js";
import { Subscriptions } from "./subscriptions.js";
import { StoredWork } from "./stored_work.js";
import type { SyncStatus } from "./sync_status.js";
import { settingsOf } from "./syncer_options.js";
import type { Settings, SyncerOptions } from "./syncer_options.js";
import { UserData } from "./user_data.js";

export interface SubscribeOptions {
  /** A document that the program persists itself. */
  doc?: Y.Doc;
  /** The paths to subscribe to, such as "/rooms/kitchen". By default the whole object. A whole copy in the storage stays whole until `forget`. */
  only?: readonly string[] | null;
}

export interface SignOutOptions {
  /** Milliseconds to wait for the hub to finish the next object. 5 s by default; may be Infinity. */
  timeout?: number;
}

/** The stored size of an object before and after `Syncer.compact`. */
export interface CompactResult {
  bytesBefore: number;
  bytesAfter: number;
}

/** What one identity can offer another. */
export type Asked = "ownership" | "invitation";

export type SyncerEvents = {
  /** The connection's state changed. `error` is the cause of a failure. */
  state: { state: ConnectionState; error: SynclineError | null };
  invitation: { url: string; from: string; schema: Json; summary: Json };
  /** The owner offers an object to this identity. Answer with takeOver() or decline(). */
  offer: { url: string; from: string; until: Date };
  /** An offer or invitation of this identity was declined, possibly while it was offline. */
  declined: { url: string; what: Asked; by: string; reason: string };
  /** The storage failed. Objects work on in memory, and the write is retried. Logged if there is no listener. */
  storageError: SynclineError;
  /** The hub delays this identity's edits because of the quota or the full tenant that `reason` names. No edit is lost. */
  throttled: SynclineError;
  /** `syncStatus` has changed. */
  syncStatus: SyncStatus | null;
  /** An edit of any object was undone, also of one that is not open. It follows the object's own event. */
  rejected: SyncerRejection;
};

// commonjs/format.cts reads this, so that `require` does not load a second client.
Reflect.set(globalThis, Symbol.for("syncline.Doc"), Y.Doc);

const REPEATABLE: RequestOptions = { repeatable: true };
/** The requests that may go on as another user. */
const READS: MessageName[] = [
  "subscribe",
  "partial_subscribe",
  "read",
  "describe",
  "list",
  "watch_query",
];
/** The most entries that the hub returns in one answer. */
const LIST_PAGE = 1000;
/** Milliseconds: a little longer than a hub caches a denial of its authorization backend. */
const CACHED_DENIAL = 3500;
/** Milliseconds for which `close` waits for the hub. */
const CLOSE_WAIT = 2000;

/**
 * Opens shared objects through a hub and keeps them in sync. It connects at once and reconnects by
 * itself. Changes and requests made offline are sent when the hub is reachable. Each request ends
 * with its answer or a SynclineError.
 */
export class Syncer extends Emitter<SyncerEvents> {
  private readonly link: Connection;
  private readonly session: Session;
  /** @internal */
  readonly requests: Requests;
  /** @internal */
  readonly shown: Shown;
  private readonly userData: UserData;
  private readonly store: Store | null;
  private readonly wire: Wire;
  private readonly attachments: Attachments;
  /** @internal */
  readonly subscriptions: Subscriptions;
  /** @internal */
  readonly holds: Holds;
  private readonly catchUp: CatchUp;
  private readonly lists: LiveLists;
  private readonly work: OfflineWork;
  private readonly storedWork: StoredWork;
  /** Whether `close` has ended an object whose edits the hub lacked. */
  private hasLeftEdits = false;
  /** The identity of the last connection, unless that was anonymous. */
  private lastUser = "";
  /** Whether the hub has rejected the last attempt for good, so that no request from before this attempt is waiting. */
  private wasRefused = false;
  /** Repeats the retry of `reconnect`, which a cached denial may have answered. */
  private secondRetry: ReturnType<typeof setTimeout> | undefined;

  /**
   * Throws 400 for an invalid or unknown option. Without a WebSocket class or with an unavailable storage,
   * as in server rendering, the state is "refused" and each request fails with 400.
   */
  constructor(options: SyncerOptions) {
    super({
      state: 1,
      invitation: 1,
      offer: 1,
      declined: 1,
      storageError: 1,
      throttled: 1,
      syncStatus: 1,
      rejected: 1,
    });
    const settings = settingsOf(options);

    // Each part gets only earlier ones.
    this.link = new Connection(settings, {
      state: (state, error) => this.stateChanged(state, error),
      welcome: (welcome) => this.welcomed(welcome),
      message: (message) => this.received(message),
      renewed: () => this.requests.connected(),
      hasUnrepeatable: () => this.requests.hasUnrepeatable,
    });
    const session = (this.session = new Session(this.link, settings.identity, settings.timeout));
    const requests = (this.requests = session.requests);
    this.shown = session.shown;
    this.userData = new UserData(
      session,
      settings,
      (error) => this.emit("storageError", error) || logError(error),
    );
    const store = (this.store = this.userData.store);
    const storedRequests = new StoredRequests(store, store ?? memoryParts());
    const wire = (this.wire = this.makeWire(settings, storedRequests));
    const files = (this.attachments = new Attachments(storedRequests, store, wire));
    const copies = new Subscriptions(session, wire, store, files, (status) =>
      this.emit("syncStatus", status),
    );
    this.subscriptions = copies;
    const creations = new Creations(copies, store?.unsent);
    this.holds = new Holds(session, copies, store, settings.typedForms);
    this.catchUp = new CatchUp(session, copies, store);
    const lists = (this.lists = new LiveLists(session, wire, store, copies, this.catchUp));
    this.work = new OfflineWork(session, wire, store, files, copies, lists);
    this.storedWork = new StoredWork(store, copies, () => lists.loader.reload());

    // The earlier parts tell the later ones.
    requests.handlers = {
      kicked: (url) => copies.kicked(url),
      ahead: (url, deletes) => creations.ahead(url, deletes),
    };
    copies.isListed = async (url) => (await lists.listed(url)) !== undefined;
    this.userData.on("cleared", () => copies.storageCleared());
    this.userData.on("cleared", () => lists.loader.reload());
    this.userData.on("signedIn", () => lists.loader.reload());
    this.userData.on("hidden", () =>
      copies.objects.forEach(({ replica }) => replica.journal?.pageHidden()),
    );
    this.userData.on("signedIn", () => this.storedWork.search());
    this.userData.on("unblocked", () => this.storedWork.unblocked());
    this.userData.on("wiped", () => this.wipedElsewhere());
    store?.watch((records) =>
      [copies, lists.loader].forEach((each) => each.storageChanged(records)),
    );

    this.storedWork.search();
    this.link.open();
  }

  /** This client's identity, as the hub confirmed it. */
  get identity(): string {
    return this.session.identity;
  }
  get state(): ConnectionState {
    return this.link.state;
  }
  /**
   * The unsent and the rejected work of all objects, including closed ones and those of other tabs. A write counts at
   * once. Null until the storage is read. After `close` it stays as it was.
   */
  get syncStatus(): SyncStatus | null {
    return this.subscriptions.status.current;
  }

  override on<N extends keyof SyncerEvents>(
    name: N,
    listener: (event: SyncerEvents[N]) => void,
  ): () => void {
    if (name === "syncStatus") this.subscriptions.status.start();
    return super.on(name, listener);
  }

  /** The time of the next connection attempt, as Date.now() counts; 0 if none is planned. */
  get retryAt(): number {
    return this.link.retryAt;
  }
  /**
   * Connects now instead of after the pause, and replaces a connection that stays silent for 5 s. It also shows the hub a new token from the
   * token function. Call it when the network, or the user's groups or grants, have changed. Later requests have the new rights; objects, lists and hooks follow.
   */
  reconnect(): void {
    this.link.reconnect();
    this.retry();
    clearTimeout(this.secondRetry);
    if (this.state === "connected")
      this.secondRetry = setTimeout(() => this.retry(), CACHED_DENIAL);
  }

  /**
   * Opens an object, and creates it with `initial` if it does not exist. If several clients race, the
   * initial content appears once. With a storage this works offline. Errors: 400, 403, 408, 422.
   */
  async open<T extends object = Content>(
    url: string,
    options: OpenOptions<T> = {},
  ): Promise<DataObject<T>> {
    return (await this.holds.open(url, options as OpenOptions<object>)) as DataObject<T>;
  }

  /**
   * Creates an object that this identity owns. `initial` is its content, or a Y.Doc. The document of an open object
   * or of an editor is copied, and any other is adopted. With a storage this works offline. Errors: 409 (it exists), 400, 403, 408, 422 (it violates its schema).
   */
  async create<T extends object = Content>(
    url: string,
    initial?: Initial<T> | Y.Doc,
    options: CreateOptions = {},
  ): Promise<DataObject<T>> {
    url = objectUrl(url);
    const doc = !(initial instanceof Y.Doc)
      ? firstDocument()
      : this.subscriptions.isInUse(initial)
        ? duplicateOf(initial)
        : initial;
    if (initial !== undefined && !(initial instanceof Y.Doc))
      doc.transact(() =>
        withTypedForms(this.wire.typedForms, () => fill(doc.getMap("data"), initial as object)),
      );
    const creation = creationOf(stateOf(doc), options, false);
    this.wire.trace?.({ from: "hyperty", to: "object", message: "new", url, by: this.identity });
    this.wire.trace?.({
      from: "syncer",
      to: "bus",
      message: "post shared object",
      url,
      by: this.identity,
    });
    return (await this.subscriptions.open(
      url,
      { creation, patient: false, only: null },
      doc,
    )) as DataObject<T>;
  }

  /**
   * Opens an object that exists. The same URL gives the same copy, and a stored copy is returned at
   * once. With `doc`, a document that the program persists itself, the call waits for the hub without
   * a timeout. Each call of `subscribe` or `open` sets the paths of the one copy, and waits for their
   * content unless the hub is out of reach. Errors: 400, 404, 403, 408, 410; 409 if the object is open with another `doc`, or `doc` belongs to another object.
   */
  async subscribe<T extends object = Content>(
    url: string,
    { doc, only = null, ...rest }: SubscribeOptions = {},
  ): Promise<DataObject<T>> {
    url = objectUrl(url);
    refuseUnknown(rest);
    return (await this.subscriptions.open(
      url,
      { creation: null, patient: doc !== undefined, only: selectionOf(only) },
      doc,
    )) as DataObject<T>;
  }

  /**
   * Ends the local copy once the hub has its edits; opening the object before that keeps it, and so does a hold. Without a
   * storage, the copy ends after `timeout` at the latest, and 408 reports unacknowledged edits. With
   * one, it also ends while offline, and the edits are sent on the next connection.
   */
  async unsubscribe(url: string): Promise<void> {
    await this.subscriptions.get(objectUrl(url))?.release();
  }

  /** As `subscribe`, but counted: the copy stays open until each holder has released it, whatever other code does. */
  hold<T extends object = Content>(url: string, options: HoldOptions = {}): Promise<Hold<T>> {
    return this.holds.hold(url, options) as Promise<Hold<T>>;
  }

  /**
   * Edits one object or many, open or not, also offline. `edit` runs as a transaction on each. It resolves when the storage
   * has the edits and the lists show them. A list of URLs gives its failures, and a single URL throws its own.
   * Failures: what `edit` throws; those of `subscribe`; 503 offline without a copy. Errors: those of `save`.
   */
  change<T extends object = Content>(
    urls: string | readonly string[],
    edit: ChangeFunction<T>,
  ): Promise<ChangeFailure[]> {
    return this.holds.change(urls, edit as ChangeFunction);
  }

  /** Ends the local copy at once and deletes it from the storage, with its unsent and rejected edits and files. */
  async forget(url: string): Promise<void> {
    await this.storedWork.searchedAgain();
    await this.subscriptions.forget(objectUrl(url));
    await this.lists.forgot(objectUrl(url));
    await this.store?.save();
  }

  /** The sorted URLs of the open objects and of those in the storage. It does not need the hub. Errors: 500, 503 after `close`. */
  async objects(): Promise<string[]> {
    if (this.state === "closed") throw closedError();
    return this.subscriptions.urls();
  }

  /** The edits that were undone, of one object or of all, oldest first. This includes objects that are not open. */
  async rejected(url?: string): Promise<RejectedEdit[]> {
    await this.storedWork.searchedAgain();
    return this.wire.rejected.list(url === undefined ? url : objectUrl(url));
  }

  /**
   * Repeats a rejected edit and drops it. It opens the object if that is closed. It follows moved records by their
   * keys, and puts back those whose removal has overtaken it. Errors: those of `subscribe`; 403; 404 if its place
   * is gone; 409 `text_changed`, `ambiguous_key`, `moved_meanwhile` or `not_resumable`. The independent edits
   * of a report are repeated one by one, and the report keeps those that fail.
   * A file or a deletion is queued again.
   */
  async resume(edit: RejectedEdit): Promise<void> {
    const { url, id } = edit;
    const { rejected } = this.wire;
    const copy = this.subscriptions.get(url);
    const isOpen = copy && !copy.isBorrowed && !copy.closing;
    const needsCopy = isOpen
      ? !copy.object.replica.lineage.confirmed
      : rejected.list(url).some((each) => each.id === id);
    if (needsCopy && !rejected.isRequest(edit)) {
      await this.subscriptions.reopen(url);
      // The stored copy may be stale.
      if (this.state === "connected")
        await Promise.race([this.subscriptions.get(url)?.object.flushEdits(), this.once("state")]);
    }
    return rejected.resume(edit, (patch) => {
      const object = this.subscriptions.get(url)?.object;
      if (!object?.replica.lineage.confirmed && !object?.replica.lineage.creation)
        throw new SynclineError(
          404,
          "not_found",
          `${url} is not open, so the edit cannot be reapplied`,
        );
      object.transact(() => applyPatch(patch, object.doc));
    });
  }

  /** The bytes of a rejected edit of the kind "file", also if its object is gone. Errors: 400, 410. */
  rejectedFile(edit: RejectedEdit): Promise<Blob> {
    return this.attachments.rejectedBlob(edit);
  }

  /** The same as a `blob:` URL, or in React Native a `data:` URL. */
  rejectedFileUrl(edit: RejectedEdit): Promise<string> {
    return this.attachments.rejectedUrl(edit);
  }

  /** Drops a rejected edit, also from the storage, with the bytes of its file. */
  discard(edit: RejectedEdit): void {
    this.wire.rejected.discard(edit);
  }

  /**
   * Deletes the object everywhere. It cancels a `create` that was never sent, also offline. With a
   * storage, it stores the deletion while offline, if the device has the object from the hub. That spares a newer object.
   */
  delete(url: string): Promise<void> {
    return this.work.delete(url);
  }

  /**
   * Rewrites the object to the size of its content. Open copies carry on with a new document; see the
   * event `rebuilt`. Needs `administer`. Errors: 403, 404.
   */
  async compact(url: string): Promise<CompactResult> {
    const answer = await this.requests.value({ type: "compact", url, mode: COMPACT.now });
    const sizes = answer as { bytes_before: number; bytes_after: number };
    return { bytesBefore: sizes.bytes_before, bytesAfter: sizes.bytes_after };
  }

  /** Lets the hub compact the object by itself, or stops that. Errors: as `compact`. */
  async setAutoCompact(url: string, enabled: boolean): Promise<void> {
    if (typeof enabled !== "boolean")
      throw malformed(`invalid argument "enabled": expected true or false, got ${String(enabled)}`);
    await this.requests.send(
      { type: "compact", url, mode: enabled ? COMPACT.autoOn : COMPACT.autoOff },
      REPEATABLE,
    );
  }

  /**
   * Gives the object other access rules: "owner", "open", "private", "members", or a rule set. `ifEpoch`: only
   * while the object has that epoch; 0: whatever it has. Errors: 403, 400, 409 (`epoch`).
   */
  async setAccess(url: string, access: JsonInput, { ifEpoch = 0, ...rest } = {}): Promise<void> {
    refuseUnknown(rest);
    await this.changeRights({
      type: "set_access",
      url,
      access: sendable(access, "the access rules"),
      if_epoch: ifEpoch,
    });
  }

  /**
   * Replaces the schema, or removes it with null, and applies `operations` in the same step. Needs `administer`.
   * Errors: 422 if the content would not fit; 409 "epoch"; those of `edit`.
   */
  async setSchema(
    url: string,
    schema: JsonInput,
    options: SetSchemaOptions = {},
  ): Promise<SetSchemaResult> {
    return changeSchema(
      this.requests,
      this.wire,
      this.subscriptions.get(objectUrl(url))?.object,
      url,
      schema,
      options,
    );
  }

  /** Lets an identity read a private object, and tells it. */
  async invite(url: string, identity: string): Promise<void> {
    await this.requests.send({ type: "invite", url, identity }, REPEATABLE);
  }

  /** Invites an identity or "group:NAME" with a role, or changes its role; null is none. It lifts a ban. Needs `administer`. Errors: 400, 403. */
  async setMember(url: string, identity: string, role: string | null): Promise<void> {
    await this.requests.send({ type: "set_member", url, identity, role, remove: false });
  }

  /** Withdraws an identity's role and invitation. It neither bans nor lifts a ban. Needs `administer`, unless a member removes itself. */
  async removeMember(url: string, identity: string): Promise<void> {
    await this.requests.send({ type: "set_member", url, identity, role: null, remove: true });
  }

  /** The members with their roles, and the kicked identities. Errors: 403, 404. */
  async members(url: string): Promise<ObjectMembers> {
    const { members, kicked } = await this.describe(url);
    return { members, kicked };
  }

  /** Asks the hub whether this identity may do `action`, such as "write", at `path`. False without the right to read. Errors: 400, 404. */
  async can(url: string, action: string, path = ""): Promise<boolean> {
    // The hub would answer for all actions.
    if (!action) throw malformed('missing argument "action"');
    return this.requests
      .value({ type: "inspect", url, op: "check", arguments: { action, path } }, REPEATABLE)
      .then(
        (answer) => (answer as { decisions: [{ allow: boolean }] }).decisions[0].allow,
        (error: SynclineError) => error.code !== 403 && Promise.reject(error),
      );
  }

  /** Ends an identity's subscriptions and keeps it out until it is invited again. */
  async kick(url: string, identity: string, reason = ""): Promise<void> {
    await this.requests.send({ type: "kick", url, identity, reason }, REPEATABLE);
  }

  /**
   * Offers the object to another owner, who has 24 h to take it over; "" takes the offer back.
   * `atOnce` skips the offer and needs the right to administer. The old owner stays among the invited, who
   * may read a private object, unless they `leave`. Errors: 403, 409 (`pending`, `epoch`).
   */
  async transfer(
    url: string,
    to: string,
    { atOnce = false, leave = false, ifEpoch = 0, ...rest } = {},
  ): Promise<void> {
    refuseUnknown(rest);
    await this.changeRights({
      type: "transfer",
      url,
      to,
      at_once: atOnce,
      leave,
      if_epoch: ifEpoch,
    });
  }

  /** Accepts the ownership that was offered. Errors: 403 where nothing is offered (any more). */
  async takeOver(url: string): Promise<void> {
    await this.changeRights({ type: "take_over", url }, REPEATABLE);
  }

  /** Declines an offer or invitation. The sender receives `declined`, now or when it reconnects. */
  async decline(url: string, what: Asked, reason = ""): Promise<void> {
    await this.requests.send({ type: "decline", url, what, reason }, REPEATABLE);
  }

  /** Calls a method of the object's owner. Errors: 400 (a cycle), 403, 503 (no handler), 408, and the method's own. */
  async execute(url: string, method: string, parameters: JsonInput = null): Promise<Json> {
    let sent = sendable(parameters, `the parameters of ${method}`);
    // Without it, a peer of 0.7 admits a removed key again.
    if (url === "peer://local/commands" && method === "recover")
      sent = { ...(sent as object), strict: true };
    return this.requests.value({ type: "execute", url, method, parameters: sent });
  }

  /** Sends an event to the other subscribers of an object that is open here. It is not stored. Errors: 400 (a cycle), 503. */
  async sendEvent(url: string, name: string, value: JsonInput = null): Promise<void> {
    const sent = sendable(value, `the event ${name}`);
    url = objectUrl(url);
    const object = this.subscriptions.get(url)?.object;
    if (object?.replica.compacted)
      await atMost(this.requests.timeout, this.session.offline(object.once("rebuilt")));
    const channel = object?.channel ?? 0;
    if (channel === 0)
      throw new SynclineError(
        503,
        "unsubscribed",
        `cannot send an event: ${url} is not subscribed or the hub is not connected`,
      );
    await this.requests.send({ type: "event", channel, name, value: sent, by: "" });
  }

  /** The JSON value at a pointer ("" is the whole tree), without subscribing. A copy on the device catches up first. */
  async read(url: string, pointer = "", options: ReadOptions = {}): Promise<Json> {
    const value = await this.requests.value(
      { type: "read", url, ...placeOf(options), pointer },
      REPEATABLE,
    );
    await this.catchUp.ifCopied(objectUrl(url));
    return value;
  }

  /**
   * One page of the object's versions. This and the following calls need the right `history` or `administer`,
   * and see the changes that the hub has: flush() local ones first. Errors: 403, 409 (`no_history`).
   */
  async history(
    url: string,
    { after, before, limit, named, ...rest }: VersionQuery = {},
  ): Promise<VersionList> {
    refuseUnknown(rest);
    return versionListFrom(await this.askHistory(url, "list", { after, before, limit, named }));
  }

  /** As `read`, at a past version. Errors: as `history`; 404 (`no_version`). */
  async readAt(url: string, at: VersionId, pointer = "", options: ReadOptions = {}): Promise<Json> {
    return this.askHistory(url, "read", { at: versionArgument(at), ...placeOf(options), pointer });
  }

  /** All roots at a past version, in a new document that is not connected. Errors: as `readAt`. */
  async docAt(url: string, at: VersionId): Promise<Y.Doc> {
    const update = await this.askHistory(url, "export", { at: versionArgument(at) });
    const doc = new Y.Doc();
    Y.applyUpdate(doc, update as unknown as Uint8Array);
    return doc;
  }

  /** Restores the content of a version as a new change by this identity. Errors: as `readAt`, and those of a write; 400 or 404 for a path of `only`. */
  async revert(
    url: string,
    at: VersionId,
    { only, ...rest }: RevertOptions = {},
  ): Promise<RevertResult> {
    refuseUnknown(rest);
    const result = await this.askHistory(url, "revert", {
      at: versionArgument(at),
      only: only as Json,
    });
    await this.catchUp.ifCopied(objectUrl(url)).catch(() => {});
    return result as unknown as RevertResult;
  }

  /** Names a version, which exempts it from retention. Needs the right to write too. Errors: as `readAt`; 409 (`name_taken`). */
  async nameVersion(url: string, at: VersionId, name: string): Promise<Version> {
    return versionFrom(
      await this.askHistory(url, "name", { at: versionArgument(at), name: name ?? "" }),
    );
  }

  /** Removes the name of a version, if it has one. Errors: as `readAt`. */
  async removeVersionName(url: string, at: VersionId): Promise<void> {
    await this.askHistory(url, "name", { at: versionArgument(at), name: null });
  }

  /** Facts about an object: owner, access, sequence, subscribers, sizes, roots. */
  async describe(url: string): Promise<Description> {
    return this.requests.describe(url, REPEATABLE);
  }

  /** The objects this identity may read, in order of URL: all after `after`, or the first `limit` of them. */
  async list(glob = "**", { after = "", limit = Infinity, ...rest } = {}): Promise<Entry[]> {
    refuseUnknown(rest);
    const entries: Entry[] = [];
    while (entries.length < limit) {
      const page = Math.min(limit - entries.length, LIST_PAGE);
      const from = entries.at(-1)?.url ?? after;
      const answer = await this.requests.send(
        { type: "list", glob, after: from, limit: page },
        REPEATABLE,
      );
      const more = expect(answer, "entries").entries;
      entries.push(...more);
      if (more.length < page) break;
    }
    return entries;
  }

  /**
   * As `list`, but the hub keeps the page current, and each entry has the values at the paths `only`.
   * It can also filter, sort, count and search (docs/guides/lists.md).
   * With a storage, it resolves at once to the page that this query had last. The list shows this user's own work.
   * Close the list when it is no longer needed. Errors: 400, 408; 429 for too many lists.
   */
  async watchList<T extends object = Content>(
    glob = "**",
    options: WatchListOptions = {},
  ): Promise<LiveList<T>> {
    const list = await this.lists.open(glob, options);
    this.shown.add(list);
    return list as LiveList<T>;
  }

  /** As `watchList`, but it resolves to the page once. It needs a connection, unless a kept list covers it. */
  readList<T extends object = Content>(
    glob = "**",
    options: WatchListOptions = {},
  ): Promise<ListResult<T>> {
    return this.lists.read(glob, options) as Promise<ListResult<T>>;
  }

  /**
   * Has the hub apply `ops` in one step, all or none, without a subscription. It is never sent twice.
   * Errors: 409 "test_failed" or "base_conflict"; "unknown_outcome"; those of a write.
   * Its result also passes for a `Promise<void>`.
   */
  edit(url: string, ops: PlainEditOp[], options?: ReadOptions): Promise<EditResult & void>;
  edit<Void = unknown>(
    url: string,
    ops: EditOp[],
    options?: ReadOptions,
  ): EditPromise<ConditionalEditResult & Void>;
  async edit(
    url: string,
    ops: EditOp[],
    options: ReadOptions = {},
  ): Promise<EditResult | ConditionalEditResult> {
    const check = this.wire.strictLists ? checkStrictLists : undefined;
    const { results, warnings, seq } = await sendEdit(
      this.requests,
      url,
      placeOf(options),
      ops,
      this.wire.typedForms,
      check,
    );
    for (const warning of warnings) console.warn(`syncline: ${url}: ${warning}`);
    // The edit is stored even if the copy cannot catch up.
    await this.catchUp
      .ifCopied(objectUrl(url), seq)
      .catch((error: unknown) => mayWrite(ops) || Promise.reject(error));
    return isConditional(ops) ? { results, warnings } : { warnings };
  }

  /**
   * Resolves to the round-trip time to the hub in milliseconds. On a new syncer it waits for the first
   * connection attempt. Errors: 408, 503 without a connection.
   */
  ping(): Promise<number> {
    return this.requests.ping();
  }

  /**
   * Resolves when the hub has acknowledged or rejected every edit of this user so far, including the stored ones of
   * closed objects and other tabs. Rejects if an open copy ends, or if stored edits cannot be read or sent.
   * It also rejects, once, with the hub's error for a rejected edit that neither a listener nor a storage has.
   */
  async flush(): Promise<void> {
    const failure = this.store && (await this.storedWork.searchedAgain());
    if (this.state !== "closed") await this.wire.unheard.after(this.subscriptions.flush());
    else if (this.hasLeftEdits) throw closedError();
    if (failure) throw failure;
  }

  /** Resolves when a reload would find the open objects with every local change so far. Errors: 500, 400 without a storage. */
  async save(): Promise<void> {
    if (!this.store)
      throw malformed('save() needs the option "storage"; flush() waits for the hub');
    for (const object of this.subscriptions.objects) object.seal();
    await this.store.verify();
  }

  /**
   * Waits up to 2 s for the hub, while connected, and then ends every object and the connection. The objects stay readable.
   * Resolves when the storage is closed. Errors, after it has closed: 409 "unsent_edits" if it has dropped edits that no
   * storage has; as `flush` for a rejected edit.
   */
  async close(): Promise<void> {
    const { store, subscriptions } = this;
    if (this.state === "connected" && subscriptions.unsent.length > 0)
      await this.session.offline(atMost(CLOSE_WAIT, subscriptions.drained()));
    if (this.state === "closed") return void (await this.end());
    const unsent = subscriptions.unsentInMemory;
    const unwritten = await this.end();
    requireNoneDropped(store ? unwritten.filter(holdsUnsent).map(({ url }) => url) : unsent);
    const rejection = this.wire.unheard.take();
    if (rejection && (!store || unwritten.length > 0)) throw rejection;
  }

  /** Resolves to the changes that the storage has failed to make. */
  private end(): Promise<RecordChange[]> {
    const error = closedError();
    const { objects, unsent } = this.subscriptions;
    this.subscriptions.status.close();
    this.hasLeftEdits ||= unsent.length > 0;
    for (const object of objects) object.end(error);
    this.storedWork.close();
    this.lists.close();
    this.attachments.requests.close();
    this.attachments.revokeLinks();
    this.wire.files.disconnected(error);
    this.requests.failAll(error);
    this.link.close();
    return Promise.allSettled([
      this.storedWork.searched,
      ...objects.map(({ replica }) => replica.journal?.close()),
    ]).then(() => this.store?.close() ?? []);
  }

  /**
   * Sends all that the hub lacks of this user's edits and copies, and then wipes. If that would lose an edit, it deletes nothing and the syncer goes on.
   * Without a token, it signs out the device's last user. Errors: 409 "unsent_edits" or "rejected_edits"; 401; those of `wipe`.
   */
  async signOut({ timeout = 5000, ...rest }: SignOutOptions = {}): Promise<void> {
    refuseUnknown(rest);
    if (typeof timeout !== "number" || !(timeout >= 0))
      throw invalidOption("timeout", "a number of milliseconds");
    await this.userData.watchdog.awaitOtherTabs(timeout);
    await this.storedWork.searchedAgain();
    const uploads = this.state === "closed" ? new Map() : await this.subscriptions.uploads();
    if (uploads.size > 0) this.link.open();
    const { unanswered, cause } = await uploadAll(
      uploads,
      (until) => this.session.offline(until),
      timeout,
    );
    // Offline, a copy counts as saved unless the hub is known to lack a part of it.
    const inDoubt = this.state === "connected" ? unanswered : [];
    // A closed syncer leaves its storage closed.
    const stored =
      this.state === "closed" ? { unsent: [], rejected: [] } : await this.userData.losses(timeout);
    // The syncer closes in this turn, so no write comes between.
    requireNoLoss(
      {
        ...stored,
        unsent: [...this.subscriptions.unsent, ...stored.unsent, ...inDoubt],
        rejected: [...stored.rejected, ...this.wire.rejected.list().map(({ url }) => url)],
      },
      cause ?? this.session.failure,
    );
    await this.closeAndWipe(requireNoLoss);
  }

  /**
   * Closes the syncer, and deletes its user's objects, unsent edits and rejected edits from the storage, for every hub.
   * That user's other syncers on the storage close too, and all their objects and lists become empty. Errors: 409, 500.
   */
  async wipe(): Promise<void> {
    await this.userData.watchdog.required(async () => this.userData.part?.identified());
    await this.closeAndWipe();
  }

  /** `check` may throw to keep the storage as it is. */
  private async closeAndWipe(check?: (losses: Losses) => void): Promise<void> {
    await this.end();
    await this.userData.wipe(check);
    this.dropContent();
  }

  private dropContent(): void {
    this.wire.rejected.wiped();
    this.attachments.requests.wiped();
    this.subscriptions.status.wiped();
    for (const each of this.shown.take()) each.wiped();
  }

  /** Tries again what the hub has turned away, for one object or for all. */
  private retry(url?: string): void {
    if (this.state !== "connected") return;
    this.subscriptions.retry(url);
    this.sendStored(url);
  }

  private sendStored(url?: string): void {
    if (this.store)
      this.storedWork.searched.then(() => this.subscriptions.sendStored(url)).catch(() => {});
  }

  private wipedElsewhere(): void {
    const { unsent } = this.subscriptions;
    const message = `another tab has wiped the user's data, with this tab's unsent edits of ${unsent.join(", ")}`;
    if (unsent.length > 0) this.store?.failed(new SynclineError(503, "unavailable", message));
    this.end().catch(logError);
    this.dropContent();
  }

  private makeWire({ trace, typedForms, strictLists }: Settings, stored: StoredRequests): Wire {
    const { link, requests, session, store } = this;
    const rejected = new RejectedEdits(store, {
      // A file goes to the object that has the URL now.
      resumed: (request) => stored.repeat(request.file ? { ...request, target: null } : request),
      discarded: ({ url, file }) => file && deleteParts(stored.parts, url, file),
    });
    const unheard = new UnheardRejections(rejected, () => store?.trySave());
    const onTouch: Wire["onTouch"] = [];
    return {
      get identity() {
        return session.identity;
      },
      ...{ link, typedForms, strictLists, rejected, unheard, onTouch },
      hub: this,
      channels: new Map(),
      leaving: new Set(),
      files: new Files(requests, link),
      trace: trace ? (step) => trace({ ...step, at: Date.now() }) : null,
      changesRights: (url) =>
        requests.isWaiting(url, "set_access", "set_member", "transfer", "take_over"),
      touch: (url, change) => onTouch.forEach((listener) => listener(url, change)),
      reportRejection: (event, isHeard) => {
        if (this.emit("rejected", event) || isHeard) return true;
        unheard.add(event);
        return false;
      },
      send: (message) => link.send(message),
      edit: (url, ops) => this.edit(url, ops),
    };
  }

  private async askHistory(
    url: string,
    op: string,
    given: Record<string, Json | undefined>,
  ): Promise<Json> {
    const defined = Object.fromEntries(
      Object.entries(given).filter(([, value]) => value !== undefined),
    ) as Json;
    return this.requests.value(
      { type: "history", url, op, arguments: defined },
      { repeatable: op !== "revert" },
    );
  }

  private changeRights(
    request: Request & { url: string },
    options: RequestOptions = {},
  ): Promise<Message> {
    const answered = (): void =>
      this.subscriptions
        .get(objectUrl(request.url))
        ?.object.replica.rights.done(request as Message);
    return this.requests.send(request, { ...options, answered });
  }

  private stateChanged(state: ConnectionState, error: SynclineError | null): void {
    if (state !== "connecting") {
      this.session.failure = error;
      this.wasRefused = state === "refused";
    }
    if (state !== "connected") {
      const why = error ?? new SynclineError(503, "unavailable", "the connection was lost");
      if (state !== "connecting") this.wire.files.disconnected(why);
      this.requests.disconnected(why, state === "refused");
      this.lists.disconnected(why);
      this.subscriptions.disconnected();
      clearTimeout(this.secondRetry);
    }
    this.emit("state", { state, error });
    this.session.stateChanged();
  }

  private welcomed(welcome: MessageOf<"welcome">): void {
    const identity = welcome.identity || this.session.identity;
    const earlier = this.lastUser !== identity && this.lastUser;
    const hasObjects =
      earlier &&
      (this.attachments.requests.urls.length > 0 ||
        this.subscriptions.objects.some(
          ({ replica }) => replica.lineage.confirmed || replica.pending > 0,
        ));
    const user = hasObjects
      ? earlier
      : this.userData.part?.confirm(
          identity,
          this.link.token,
          this.subscriptions.unsent.length > 0,
        );
    if (user)
      return this.link.refuse(
        new SynclineError(
          401,
          "other_identity",
          `the objects of ${user} are open, but the hub names ${identity}: use a new Syncer`,
        ),
      );
    if (earlier && !this.wasRefused)
      this.requests.failAll(
        new SynclineError(
          401,
          "other_identity",
          `the request was made as ${earlier}, but the hub now names ${identity}`,
        ),
        READS,
      );
    this.lastUser = identity === ANONYMOUS ? "" : identity;
    this.session.identity = identity;
    this.requests.connected();
    this.subscriptions.connected();
    this.lists.connected();
    this.sendStored();
  }

  private received(message: Message | UnknownMessage): void {
    if (message.type === "unknown") return;
    if (message.request !== 0) this.requests.received(message);
    else if (message.type === "pong") this.requests.ponged(message.nonce);
    else if ("list" in message) this.lists.received(message);
    else if (message.type === "invitation") {
      const { url, from, schema, summary } = message;
      this.retry(url);
      this.emit("invitation", { url, from, schema, summary });
    } else if (message.type === "offer") {
      this.emit("offer", {
        url: message.url,
        from: message.from,
        until: new Date(message.until_ms),
      });
    } else if (message.type === "declined") {
      const { url, by, reason } = message;
      if (!this.emit("declined", { url, what: message.what as Asked, by, reason })) return;
      // Until this is confirmed, the hub repeats the notice on each connection.
      this.requests
        .send({ type: "heard", url, what: message.what, by }, REPEATABLE)
        .catch(() => {});
    } else if (message.type === "refused" && message.code === 429) {
      this.emit("throttled", errorFrom(message));
    } else if ("channel" in message) this.wire.channels.get(message.channel)?.received(message);
    // Other objects may inherit the rights of this one.
    if (message.type === "changed") this.sendStored();
  }
}
