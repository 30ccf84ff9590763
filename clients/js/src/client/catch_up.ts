// Brings the device's copy of an object up to date, so that a write comes after all that the program was shown.
import { SynclineError } from "../base/error.js";
import { OBJECT } from "../base/records.js";
import { atMost, isTransient } from "../protocol/requests.js";
import type { Store } from "../storage/store.js";
import type { DataObject } from "./data_object.js";
import type { Session } from "./session.js";
import type { Subscription } from "./subscription.js";
import type { Subscriptions } from "./subscriptions.js";

/** Whether the hub's updates reach the object's document now. */
export const isLive = (object: DataObject | undefined): boolean =>
  !!object?.channel && !object.replica.rebuilding;

export class CatchUp {
  constructor(
    private readonly session: Session,
    private readonly copies: Subscriptions,
    private readonly store: Store | null,
  ) {}

  /** As `refresh`, if the device has a copy. It fails only with an error that may pass. `seq` is the update that it needs, or 0. */
  async ifCopied(url: string, seq = 0): Promise<void> {
    const object = this.copies.get(url)?.object;
    if (seq > 0 && isLive(object)) return object!.valueUpdates.reach(seq);
    const isCopied =
      this.copies.get(url)?.handedOut || (await this.store?.readOne(url, OBJECT).catch(() => null));
    if (isCopied) await this.refresh(url).catch(throwIfPassing);
  }

  /** Resolves when the copy has all that the hub had at this call. `use` gets it before it is closed again. */
  refresh(url: string, use?: (copy: Subscription) => Promise<unknown>): Promise<void> {
    const { session } = this;
    const { requests } = session;
    const wasOpen = this.copies.get(url) !== undefined;
    const wait = (until: Promise<unknown>): Promise<void> =>
      session.offline(atMost(requests.timeout, until));
    return this.copies.borrow(url, async (copy) => {
      const { object } = copy;
      if (!isLive(object) && !object.waiting && !object.ended) await wait(answerFor(object));
      // Its subscription is older than this call.
      if (wasOpen && isLive(object))
        await wait(object.valueUpdates.reach((await requests.describe(url, {})).seq));
      await use?.(copy);
      if (copy.isBorrowed && object.pending > 0) await wait(object.flushEdits());
      const failure = object.ended ?? object.waiting;
      if (failure) throw failure;
      if (!object.channel)
        throw new SynclineError(
          503,
          "unavailable",
          `the device's copy of ${url} could not catch up`,
        );
    });
  }
}

/** A copy that has ended, or that the hub turns away, accepts no write that could be lost. */
export function throwIfPassing(error: SynclineError): void {
  if (isTransient(error) && error.reason !== "unsubscribed") throw error;
}

function answerFor(object: DataObject): Promise<void> {
  return new Promise((resolve) => {
    const check = (): void => {
      if (!isLive(object) && !object.waiting && !object.ended) return;
      for (const off of listeners) off();
      resolve();
    };
    const listeners = (["access", "synced", "waiting", "ended"] as const).map((name) =>
      object.on(name, check),
    );
  });
}
