// Makes the requests that name an object wait until the hub has answered that object's creation.
import { CREATION } from "../base/records.js";
import type { Ahead } from "../protocol/requests.js";
import type { UnsentIndex } from "../storage/unsent_index.js";
import type { Subscription } from "./subscription.js";
import type { Subscriptions } from "./subscriptions.js";

export class Creations {
  constructor(
    private readonly copies: Pick<Subscriptions, "get" | "stored">,
    private readonly index: UnsentIndex | undefined,
  ) {}

  /** What a request that is made now must wait for. `deletes`: it cancels a `create` that was never sent. */
  ahead(url: string, deletes: boolean): Ahead {
    const { copies, index } = this;
    const known = copies.get(url);
    if (known?.isCreating) return this.behindCopy(known, deletes);
    const mayBeStored = index?.loading ?? index?.keysOf(url).includes(CREATION);
    return mayBeStored && !known?.handedOut ? this.behindStored(url, deletes) : null;
  }

  private async behindStored(url: string, deletes: boolean): Promise<boolean> {
    if (!(await this.isStored(url))) return false;
    this.copies.stored!.send(url).catch(() => {});
    const copy = this.copies.get(url);
    return copy?.tabs ? this.behindCopy(copy, deletes) : false;
  }

  private async behindCopy(copy: Subscription, deletes: boolean): Promise<boolean> {
    const { object, tabs } = copy;
    const { attachment, lineage } = object.replica;
    await copy.opened.catch(() => {});
    const { creation } = lineage;
    if (deletes && (await tabs?.cancelCreation())) return true;
    // An open channel has sent the edits that were made before the request.
    const isPending = (): boolean =>
      (lineage.creation !== null || object.channel === 0 || object.replica.rebuilding) &&
      !(object.ended ?? object.waiting ?? attachment.conflict);
    while (creation && isPending())
      await Promise.race([
        attachment.once("answered"),
        object.once("access"),
        object.once("ended"),
      ]);
    if (creation && attachment.conflict) throw attachment.conflict;
    if (!object.ended || lineage.confirmed) return false;
    if (await this.isStored(object.url)) {
      // The copy was closed, or a second `create` has found the stored one.
      if (!["unsubscribed", "exists"].includes(object.ended.reason)) throw object.ended;
      return this.behindStored(object.url, deletes);
    }
    // The request of a program that has called `open` is for any object at that URL.
    if (creation ? creation.orOpen : !copy.mustCreate) return false;
    throw object.ended;
  }

  private async isStored(url: string): Promise<boolean> {
    const { index } = this;
    await index?.loading;
    if (!index?.keysOf(url).includes(CREATION)) return false;
    return (await index.verify(url).catch(() => [CREATION])).includes(CREATION);
  }
}
