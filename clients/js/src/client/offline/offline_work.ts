// Deletes objects, now or later, and carries out a syncer's stored requests.
import { throwIfAborted } from "../../base/abort.js";
import { objectUrl } from "../../base/address.js";
import { SynclineError } from "../../base/error.js";
import { CREATION, decodeRecord, OBJECT } from "../../base/records.js";
import type { Entry, MessageOf } from "../../protocol/codec.js";
import type { Description } from "../../protocol/description.js";
import { isTransient } from "../../protocol/requests.js";
import type { Creation } from "../../document/creation.js";
import { baseOf } from "../../document/incarnation.js";
import { REJECTED } from "../../rejected/rejected.js";
import type { StoredRequest, Target } from "../../rejected/stored_request.js";
import { memoryParts } from "../../storage/file_bytes.js";
import type { Store } from "../../storage/store.js";
import { lacksGrant } from "../../replica/grant.js";
import { PendingDeletion } from "../../replica/pending_deletion.js";
import type { Wire } from "../../replica/wire.js";
import type { LocalCopies } from "../lists/local_copies.js";
import type { Session } from "../subscription.js";
import type { Subscriptions } from "../subscriptions.js";
import { Attachments } from "./attachments.js";
import { StoredRequests } from "./stored_requests.js";

/** @shortKeys */
export interface Surroundings {
  openCopies(): Subscriptions;
  localCopies: LocalCopies;
  /** The hub's entry of an object in some list. */
  findEntry(url: string): Promise<Entry | undefined>;
}

export class OfflineWork {
  readonly requests: StoredRequests;
  readonly attachments: Attachments;
  /** The objects that have a `delete` in progress. */
  private readonly deleting = new Set<string>();

  constructor(
    private readonly session: Session,
    private readonly wire: Wire,
    private readonly store: Store | null,
    private readonly around: Surroundings,
  ) {
    const requests: StoredRequests = (this.requests = new StoredRequests(
      store,
      store ?? memoryParts(),
      {
        isConnected: () => session.state() === "connected",
        carryOut: (request, signal) => this.carryOut(request, signal),
        mustWait: ({ file, url }) => !!file && (this.deleting.has(url) || requests.isDeleting(url)),
        rejects: (request, error) => this.reject(request, error),
      },
    ));
    this.attachments = new Attachments(requests, store, wire);
    requests.on("changed", (url) => {
      // A copy that is being opened finds the deletion itself.
      if (requests.isDeleting(url) && around.openCopies().get(url)?.handedOut)
        around.openCopies().end(url, new PendingDeletion(url));
    });
  }

  /** As `Syncer.delete`. */
  async delete(name: string): Promise<void> {
    const { session, deleting } = this;
    const { localCopies } = this.around;
    const url = objectUrl(name);
    const store = async (): Promise<boolean> =>
      session.state() !== "closed" && this.storeDeletion(url);
    deleting.add(url);
    localCopies.leaving.add(url);
    localCopies.touch(url);
    try {
      if (this.store && session.state() !== "connected") {
        let decide!: () => void;
        this.requests.undecided.set(url, new Promise((resolve) => (decide = resolve)));
        try {
          if ((await session.attempted()) !== "connected" && (await store())) return;
        } finally {
          this.requests.undecided.delete(url);
          decide();
        }
      }
      try {
        await session.requests.send({ type: "delete", url });
      } catch (error) {
        if (isTransient(error as SynclineError) && (await store())) return;
        throw error;
      }
      this.cancelFiles(url);
      localCopies.touch(url, "gone");
      if (!this.around.openCopies().get(url)) await this.deleteCopy(url);
    } finally {
      deleting.delete(url);
      localCopies.leaving.delete(url);
      localCopies.touch(url);
      this.requests.sendNext();
    }
  }

  /** Drops the unsent files of an object. */
  cancelFiles(url: string): void {
    for (const request of this.requests.of(url)) if (request.file) this.attachments.cancel(request);
  }

  /** Resolves to false if the device does not have the object from the hub. */
  private async storeDeletion(url: string): Promise<boolean> {
    const { store, requests } = this;
    if (!store) return false;
    await requests.loading;
    if (requests.isDeleting(url)) return true;
    const added = await requests.add(url, async () => {
      const target = await this.targetOf(url, store);
      return target && [{ file: null, target }, []];
    });
    return added !== null;
  }

  private async targetOf(url: string, store: Store): Promise<Target | null> {
    const records = await store.read(url);
    const [object, creation] = [records.get(OBJECT), records.get(CREATION)];
    // The object at that URL is not the one that a `create` has made.
    if (!object && creation && !decodeRecord<Creation>(creation).orOpen) return null;
    const base = object && baseOf(decodeRecord<{ incarnation: string }>(object).incarnation);
    const about = (await this.around.findEntry(url))?.about as Partial<Description> | undefined;
    return base || about?.created_ms ? { base, createdMs: about?.created_ms } : null;
  }

  private async carryOut(request: StoredRequest, signal: AbortSignal): Promise<() => void> {
    const { url } = request;
    if (request.file) {
      if (await this.isTarget(request)) return this.attachments.send(request, signal);
      throw new SynclineError(410, "recreated", `another object has the URL ${url}`);
    }
    let isGone = true;
    try {
      isGone = await this.isTarget(request);
      if (isGone) await this.session.requests.send({ type: "delete", url }, { overtakes: true });
    } catch (cause) {
      const error = cause as SynclineError;
      if ((error.code !== 404 && error.code !== 410) || lacksGrant(error)) throw error;
    }
    // Another tab has finished it, and the program may have created the object again.
    throwIfAborted(signal);
    await this.deleteCopy(url);
    this.cancelFiles(url);
    const { localCopies } = this.around;
    return () => (isGone ? localCopies.touch(url, "gone") : localCopies.forget(url));
  }

  /** An upload's question waits behind the object's creation. */
  private async isTarget({ url, file, target }: StoredRequest): Promise<boolean> {
    const answer = await this.session.requests.send(
      { type: "describe", url },
      { overtakes: !file },
    );
    const found = (answer as MessageOf<"value">).value as Description;
    return (
      !target ||
      target.base === baseOf(found.incarnation) ||
      target.createdMs === found.created_ms ||
      target.owner === found.owner
    );
  }

  private async deleteCopy(url: string): Promise<void> {
    const copyIn = (keys: string[]): string[] =>
      this.around.openCopies().get(url)?.handedOut
        ? []
        : keys.filter((key) => !key.startsWith(REJECTED));
    await this.store?.deleteAll(url, copyIn).catch(this.store.failed);
  }

  private reject(request: StoredRequest, error: SynclineError): void {
    const { url, file } = request;
    const edit = this.wire.rejected.addRequest(request, error);
    if (!file) this.around.openCopies().sendStored(url);
    const object = this.around.openCopies().get(url)?.object;
    if (!this.wire.reportRejection({ url, error, edit }, object?.reportRejection(edit) ?? false))
      console.warn(
        `syncline: ${file ? "a file" : "the deletion"} of ${url} was rejected (${error.code} ${error.reason}): ${error.message}`,
      );
  }
}
