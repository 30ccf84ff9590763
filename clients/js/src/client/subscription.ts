// The life of one local copy: opening it from the hub or the storage, and closing it.
import { SynclineError } from "../base/error.js";
import { atMost } from "../protocol/requests.js";
import { PATHS_MAX } from "../protocol/selection.js";
import type { Only } from "../protocol/selection.js";
import { openRoomError } from "../document/creation.js";
import type { Creation } from "../document/creation.js";
import { StorageFailure } from "../storage/store.js";
import type { AttachmentOwner } from "../replica/attachment.js";
import { PendingDeletion } from "../replica/pending_deletion.js";
import type { CreationOrder } from "./creation_order.js";
import type { DataObject } from "./data_object.js";
import type { StoredRequests } from "./offline/stored_requests.js";
import type { Session } from "./session.js";
import { Tabs } from "./tabs.js";

/** @shortKeys */
export interface Intent {
  /** Creates the object: at once, or with `orOpen` if the hub does not have it. */
  creation: Creation | null;
  /** Waits for the hub without a timeout. */
  patient: boolean;
  /** The paths to subscribe to, or null for all. A stored copy begins with its own. */
  only: Only;
  /** Stands for a holder. Without it, the program subscribes. */
  user?: object | undefined;
}

/**
 * What a copy needs from its syncer.
 * @shortKeys
 */
export interface Surroundings {
  readonly requests: StoredRequests;
  readonly creationOrder: CreationOrder;
  /** Resolves to whether a list has shown the object. */
  isListed(url: string): Promise<boolean>;
}

export class Subscription implements AttachmentOwner {
  readonly object: DataObject;
  /** Resolves when the program may use the object. */
  readonly opened: Promise<DataObject>;
  /** Set while an `unsubscribe` waits for the hub to acknowledge the last edits. */
  closing: Promise<void> | null = null;
  /** Creates the object if the hub does not have it. */
  fallback: Creation | null;
  /** Set during a grace period (bindings/leases.ts). Called when the program needs the URL for another copy. */
  onNeeded: (() => void) | null = null;
  /** Null without a storage. */
  readonly tabs: Tabs | null;

  /** Whether `create` has opened it. */
  readonly mustCreate: boolean;
  readonly isPersistedByProgram: boolean;

  /** Whether the program has not opened the copy. It then ends with its last borrower. */
  isBorrowed = false;
  borrowers = 0;
  handedOut = false;
  /** Resolves if the copy cannot open without the hub. */
  readonly needsHub: Promise<void>;
  readonly creationOrder: CreationOrder;

  /** The paths of each holder, and under undefined those of the subscription. */
  private readonly users = new Map<object | undefined, Only>();
  private asksHub!: () => void;

  constructor(
    readonly session: Session,
    intent: Intent,
    private readonly surroundings: Surroundings,
    makeObject: (owner: AttachmentOwner) => DataObject,
  ) {
    this.creationOrder = surroundings.creationOrder;
    this.needsHub = new Promise((resolve) => (this.asksHub = resolve));
    if (intent.creation) intent.creation.time = this.creationOrder.nextTime();
    const object = (this.object = makeObject(this));
    this.fallback = intent.creation?.orOpen ? intent.creation : null;
    this.mustCreate = intent.creation?.orOpen === false;
    this.isPersistedByProgram = intent.patient;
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

  /** Whether the copy may still create its object. */
  get isCreating(): boolean {
    const intends = this.mustCreate || this.fallback !== null;
    return (intends && !this.handedOut) || this.object.replica.lineage.creation !== null;
  }

  /** Adds a user or changes its paths, and keeps the copy open. It resolves as `select` does. */
  use({ user, only }: Pick<Intent, "user" | "only">): Promise<DataObject> {
    this.users.set(user, only);
    this.closing = null;
    this.isBorrowed = false;
    return this.select(this.usedPaths);
  }

  /** Ends a hold, or without `user` the subscription. The copy closes with the last of them. */
  async release(user?: object): Promise<void> {
    const wasUser = this.users.delete(user);
    if (this.users.size === 0) return wasUser || !user ? this.close() : undefined;
    if (wasUser && this.handedOut) this.select(this.usedPaths).catch(() => {});
    if (wasUser && !user) await this.drain();
  }

  /** Subscribes with the paths that the copy has. */
  keepSubscribed(): void {
    if (!this.users.has(undefined)) this.users.set(undefined, this.object.replica.selection.wanted);
    this.closing = null;
    this.isBorrowed = false;
  }

  private get usedPaths(): Only {
    const all = [...this.users.values()];
    if (all.length === 1) return all[0]!;
    const paths = [...new Set(all.flat())].sort();
    return paths.includes(null) || paths.length > PATHS_MAX ? null : (paths as string[]);
  }

  /** Changes the copy to these paths, and waits for their content while the hub can be reached. A whole stored copy stays whole. */
  async select(only: Only): Promise<DataObject> {
    const { object, session } = this;
    const { replica } = await this.opened;
    replica.journal?.claim();
    const { wanted, held } = replica.selection;
    if (replica.journal && !wanted && !held) return object;
    if (JSON.stringify(only) === JSON.stringify(wanted)) return object;
    replica.selection.wanted = only;
    if (!replica.lineage.creation) replica.reopen();
    let off: (() => void)[] = [];
    await session.offline(
      new Promise<void>(
        (resolve) =>
          (off = [
            object.on("access", () => replica.selection.isHeld && resolve()),
            object.on("ended", () => resolve()),
            replica.attachment.on("turnedAway", () => resolve()),
          ]),
      ),
    );
    off.forEach((end) => end());
    if (object.ended) throw object.ended;
    return object;
  }

  /** Selects all paths if another tab has stored the whole object. This copy would otherwise replace that one. */
  async followWholeCopy(): Promise<void> {
    const { journal, selection } = this.object.replica;
    if (!selection.wanted || !selection.held) return;
    if (await journal?.isStoredWhole()) await this.select(null);
  }

  /** Ends the copy once the hub has its edits, unless `use` is called first. */
  close(): Promise<void> {
    if (this.closing) return this.closing;
    const closing: Promise<void> = this.drain().then(() =>
      this.closing === closing ? this.end() : undefined,
    );
    return (this.closing = closing);
  }

  private async open({ creation, patient, only }: Intent): Promise<void> {
    const { replica } = this.object;
    replica.selection.wanted = only;
    const { requests } = this.session;
    const earlier = requests.heldFor(this.object.url);
    const storedRequests = this.surroundings.requests;
    if ((replica.journal && storedRequests.loading) || storedRequests.isDeleting(this.object.url))
      await this.awaitDeletion(creation !== null);
    const stored = replica.journal && (await replica.journal.load());
    if (stored || replica.journal?.isUnread) replica.selection.wanted = stored?.only ?? null;
    // A `delete` that waits for the storage's index is meant for the object before this one.
    if (earlier && replica.journal && !stored) await atMost(requests.timeout, earlier);
    if (this.object.ended) return;
    if (stored && creation && !creation.orOpen) {
      throw new SynclineError(
        409,
        "exists",
        `${this.object.url} already exists in the storage: use open() or subscribe()`,
      );
    }
    if (creation && !creation.orOpen) {
      replica.lineage.propose(creation);
      if (this.session.state() !== "connected") replica.journal?.drafted(creation);
    }
    if (stored) {
      replica.restore(stored, true);
      if (replica.rebuilding) await this.tabs!.rebase();
      if (this.object.ended) return;
    }
    if (stored || (replica.journal && creation)) await this.openLocally(stored !== null);
    else {
      this.asksHub();
      await Promise.race([
        replica.attachment.open({ repeatable: true, patient }),
        this.object.once("ended"),
      ]);
    }
    this.handedOut = true;
    this.tabs?.catchUp();
  }

  /** Throws if a stored deletion of the object cannot be finished now. */
  private async awaitDeletion(creates: boolean): Promise<void> {
    const storedRequests = this.surroundings.requests;
    const { url } = this.object;
    await storedRequests.loading;
    if (storedRequests.isDeleting(url)) await this.session.offline(storedRequests.flush(url));
    if (!storedRequests.isDeleting(url)) return;
    throw creates
      ? new SynclineError(
          409,
          "deleting",
          `${url} cannot be created until the hub has its deletion`,
        )
      : new PendingDeletion(url);
  }

  /** Attaches in the background. A new object waits for the hub's answer only while there is a connection. */
  private async openLocally(stored: boolean): Promise<void> {
    const { object, session } = this;
    const answered = Promise.race([
      object.replica.attachment.once("answered"),
      object.once("ended"),
    ]);
    object.replica.attachment.openInBackground(stored);
    const { metadata } = object.replica.rights;
    // The room may have got rules since the copy was stored.
    if (stored && !openRoomError(object.url, this.fallback, metadata)) return;
    await session.offline(answered);
    const error = openRoomError(object.url, this.fallback, metadata);
    if (error) throw error;
    const { lineage } = object.replica;
    const isUnknown = (): boolean => !object.ended && !lineage.confirmed && !lineage.creation;
    const mustExist = isUnknown() && (await this.surroundings.isListed(object.url));
    if (isUnknown()) lineage.propose({ ...this.fallback!, ...(mustExist && { mustExist }) });
  }

  fail(error: SynclineError): void {
    const { object } = this;
    if (object.ended) return;
    // The upgraded program continues from the storage.
    const staysStored =
      error.reason === "upgrade_required" && object.replica.journal && this.handedOut;
    if (object.replica.lineage.creation && !object.replica.lineage.confirmed && !staysStored)
      object.replica.abandon(this.handedOut ? error : null);
    object.end(error);
  }

  /** Waits for the hub to acknowledge every edit, including those made meanwhile. */
  private async drain(): Promise<void> {
    const { object, session } = this;
    const flushed = (async () => {
      do await object.flushEdits();
      while (object.pending > 0);
    })();
    await atMost(
      session.requests.timeout,
      object.replica.journal ? session.offline(flushed) : flushed,
    );
  }

  /** Ends the copy without waiting for its edits. */
  async end(): Promise<void> {
    const { object, session } = this;
    if (object.ended) return;
    const { url, pending, channel } = object;
    const { journal } = object.replica;
    object.end(new SynclineError(503, "unsubscribed", `${url} was unsubscribed`));
    // The end of the connection closes the channel too, and the copy must be saved either way.
    if (channel !== 0 && session.state() === "connected")
      await session.requests.send({ type: "unsubscribe", channel }).catch(() => {});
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
