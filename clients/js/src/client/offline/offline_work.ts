// Deletes objects, now or later, and carries out a syncer's stored requests.
import { throwIfAborted } from "../../base/abort.js";
import { objectUrl } from "../../base/address.js";
import { SynclineError } from "../../base/error.js";
import { CREATION, decodeRecord, OBJECT } from "../../base/records.js";
import type { Description } from "../../protocol/description.js";
import { isTransient } from "../../protocol/requests.js";
import type { Creation } from "../../document/creation.js";
import { baseOf } from "../../document/incarnation.js";
import { REJECTED } from "../../rejected/rejected.js";
import type { StoredRequest, Target } from "../../rejected/stored_request.js";
import type { Store } from "../../storage/store.js";
import { lacksGrant } from "../../replica/grant.js";
import { PendingDeletion } from "../../replica/pending_deletion.js";
import type { Wire } from "../../replica/wire.js";
import type { LiveLists } from "../lists/live_lists.js";
import type { Session } from "../session.js";
import type { Subscriptions } from "../subscriptions.js";
import type { Attachments } from "./attachments.js";
import type { StoredRequests } from "./stored_requests.js";

export class OfflineWork {
  private readonly requests: StoredRequests;

  constructor(
    private readonly session: Session,
    private readonly wire: Wire,
    private readonly store: Store | null,
    private readonly attachments: Attachments,
    private readonly copies: Subscriptions,
    private readonly lists: LiveLists,
  ) {
    const requests = (this.requests = attachments.requests);
    requests.owner = {
      isConnected: () => session.state() === "connected",
      carryOut: (request, signal) => this.carryOut(request, signal),
      mustWait: ({ file, url }) => !!file && (wire.leaving.has(url) || requests.isDeleting(url)),
      rejects: (request, error) => this.reject(request, error),
    };
    requests.on("changed", (url) => {
      // A copy that is being opened finds the deletion itself.
      if (requests.isDeleting(url) && copies.get(url)?.handedOut)
        copies.end(url, new PendingDeletion(url));
    });
  }

  /** As `Syncer.delete`. */
  async delete(name: string): Promise<void> {
    const { session, wire } = this;
    const url = objectUrl(name);
    const store = async (): Promise<boolean> =>
      session.state() !== "closed" && this.storeDeletion(url);
    const object = this.copies.get(url)?.object;
    // The edits of this turn go first.
    object?.seal();
    wire.leaving.add(url);
    wire.touch(url);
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
      if (object?.replica.lineage.confirmed && this.copies.get(url)?.object === object)
        object.end(new SynclineError(410, "gone", `${url} was deleted`));
      wire.touch(url, "gone");
      if (!this.copies.get(url)) await this.deleteCopy(url)?.catch(this.store!.failed);
    } finally {
      wire.leaving.delete(url);
      wire.touch(url);
      this.requests.sendNext();
    }
  }

  /** Drops the unsent files of an object. */
  private cancelFiles(url: string): void {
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
    const about = (await this.lists.listed(url))?.about as Partial<Description> | undefined;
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
    // If this fails, the request is repeated. Edits that outlast it would be sent, and rejected.
    await this.deleteCopy(url);
    this.cancelFiles(url);
    return () =>
      isGone ? this.wire.touch(url, "gone") : void this.lists.forgot(url).catch(() => {});
  }

  /** An upload's question waits behind the object's creation. */
  private async isTarget({ url, file, target }: StoredRequest): Promise<boolean> {
    const found = await this.session.requests.describe(url, { overtakes: !file });
    return (
      !target ||
      target.base === baseOf(found.incarnation) ||
      target.createdMs === found.created_ms ||
      target.owner === found.owner
    );
  }

  private deleteCopy(url: string): Promise<void> | undefined {
    const copyIn = (keys: string[]): string[] =>
      this.copies.get(url)?.handedOut ? [] : keys.filter((key) => !key.startsWith(REJECTED));
    return this.store?.deleteAll(url, copyIn);
  }

  private reject(request: StoredRequest, error: SynclineError): void {
    const { url, file } = request;
    const edit = this.wire.rejected.addRequest(request, error);
    if (!file) this.copies.sendStored(url);
    const object = this.copies.get(url)?.object;
    if (!this.wire.reportRejection({ url, error, edit }, object?.reportRejection(edit) ?? false))
      console.warn(
        `syncline: ${file ? "a file" : "the deletion"} of ${url} was rejected (${error.code} ${error.reason}): ${error.message}`,
      );
  }
}
