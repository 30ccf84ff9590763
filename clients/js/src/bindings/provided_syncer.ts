// The syncer of a SyncerProvider. It begins with the first subscription, which a server never makes.
import { logError } from "../base/error.js";
import type { DataObject } from "../client/data_object.js";
import { Syncer } from "../client/syncer.js";
import type { SyncerOptions } from "../client/syncer_options.js";
import { afterGrace, isInUse } from "./grace.js";
import { Lease } from "./leases.js";
import type { Source } from "./sources.js";

/** Changes when `options` may stand for another user or hub. */
export function syncerKey({ url, identity, token }: SyncerOptions): string {
  return JSON.stringify([url, identity, typeof token === "function" || token]);
}

export class ProvidedSyncer implements Source<Syncer | null> {
  private syncer: Syncer | null = null;
  private holders = 0;
  private cancelClosing = (): void => {};
  private lastToken: string | null = null;

  /** Later `options` must have the same `syncerKey`. Only their token function affects an existing syncer. */
  constructor(public options: SyncerOptions) {}

  readonly read = (): Syncer | null => this.syncer;

  /** The syncer does not change while there is a subscription. */
  readonly subscribe = (changed: () => void): (() => void) => {
    const { options } = this;
    const release = this.keep();
    this.syncer ??= new Syncer(
      typeof options.token === "function" ? { ...options, token: () => this.token() } : options,
    );
    changed();
    return release;
  };

  readonly keep = (): (() => void) => {
    this.holders++;
    this.cancelClosing();
    return () => {
      const { syncer } = this;
      if (--this.holders === 0 && syncer)
        this.cancelClosing = afterGrace(
          0,
          () => this.hasWork(syncer),
          () => this.close(syncer),
        );
    };
  };

  /** After the unmount, the program's function may return the next user's token. This user's edits must not be sent with it. */
  private async token(): Promise<string> {
    const fetched =
      this.holders > 0 ? await (this.options.token as () => string | Promise<string>)() : null;
    if (this.holders > 0) this.lastToken = fetched;
    if (this.lastToken === null) throw new Error("the SyncerProvider was unmounted");
    return this.lastToken;
  }

  private hasWork(syncer: Syncer): boolean {
    const { state, requests, subscriptions } = syncer;
    if (state === "closed") return false;
    // A storage keeps offline edits for the user's next syncer.
    const awaitsHub = this.options.storage ? state === "connected" : state !== "refused";
    const isSending = ({ pending, replica }: DataObject): boolean =>
      awaitsHub && pending > 0 && !(this.options.storage && replica.grant.error);
    return (
      Lease.holdsAny(syncer) ||
      requests.unanswered.length > 0 ||
      subscriptions.objects.some((object) => isInUse(syncer, object) || isSending(object))
    );
  }

  private close(syncer: Syncer): void {
    this.syncer = null;
    syncer.close().catch(logError);
  }
}
